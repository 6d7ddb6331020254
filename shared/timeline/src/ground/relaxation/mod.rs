//! The delete relaxation of the whole task, as a graph of conditions and the rules that bring them about.
//!
//! Where an effect is not about a robot of its action, one node says that some robot is ready for that role. So the graph
//! grows with the number of robots, and not with a power of it, unless a condition or the duration links two of them.

mod build;
mod template;

use smallvec::SmallVec;

use super::condition::Condition;
use super::lifted::Binding;
use crate::ids::{Fluent, Map, NodeId, Object, RobotId, RuleId, SchemaId, Table};
use crate::value::Ticks;

/// A shift by so much shows which way a condition depends on a number.
const NUDGE: f64 = 1e-3;

/// What an effect does to a fluent, without the amount of a shift.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Direction {
    Up,
    Down,
    To(f64),
}

impl Direction {
    pub(crate) fn applied_to(self, value: f64) -> f64 {
        match self {
            Direction::Up => value + NUDGE,
            Direction::Down => value - NUDGE,
            Direction::To(new) => new,
        }
    }
}

pub(crate) enum Node {
    /// A literal or a comparison.
    Simple(Condition),
    Disjunction(Condition),
    /// Some step changes a number so.
    Change(Fluent, Direction),
    /// The robot has done its steps.
    Free(RobotId),
    /// Some robot is ready for a role.
    Role,
    /// The need of a rule that has no other.
    Always,
}

/// Once all its needs are reached, its head is.
pub(crate) struct Rule {
    pub needs: SmallVec<NodeId, 4>,
    pub head: NodeId,
    /// From the start of its step to the effect.
    pub delay: Ticks,
    /// Of its step, or of the step in which a robot has a role if that depends on the robot. Otherwise 0.
    pub duration: Ticks,
    pub source: Source,
}

pub(crate) enum Source {
    Action(Box<Action>),
    /// A part of a disjunction holds.
    Part,
    /// This robot is ready for a role.
    Robot(Object),
    /// A change brings a comparison nearer, if the present values say so. How many it takes is not counted.
    Approach(Fluent, Direction),
}

/// An action with all its arguments but the robots for its roles.
pub(crate) struct Action {
    pub schema: SchemaId,
    pub binding: Binding,
    /// The open slots, each with its node.
    pub roles: SmallVec<(usize, NodeId), 2>,
    /// What it does for good to fluents that are about no robot.
    pub changes: Vec<(Fluent, Direction)>,
    /// Whether other steps have to run during it.
    pub is_envelope: bool,
    /// What the end of an envelope needs. The steps inside may bring it about.
    pub final_needs: Vec<NodeId>,
}

#[derive(Default)]
pub(crate) struct Relaxation {
    pub nodes: Table<NodeId, Node>,
    /// Whether a node is about a robot's own place or state.
    pub is_own: Table<NodeId, bool>,
    pub rules: Table<RuleId, Rule>,
    /// The rules that need a node, and those that reach it.
    pub users: Table<NodeId, Vec<RuleId>>,
    pub achievers: Table<NodeId, Vec<RuleId>>,
    /// The simple nodes that read a fluent.
    readers: Map<Fluent, Vec<NodeId>>,
    /// The rules whose actions change a shared fluent for good, by what they do to it.
    writers: Map<Fluent, Vec<(Direction, Vec<RuleId>)>>,
    /// For each number that a robot uses up by moving: the change that refills it.
    pub refills: Map<Fluent, NodeId>,
    pub free: Table<RobotId, NodeId>,
    /// The conjuncts of each of the task's goals. An optional one has none.
    pub goals: Vec<Vec<NodeId>>,
}

impl Relaxation {
    pub(crate) fn readers(&self, fluent: Fluent) -> &[NodeId] {
        self.readers.get(&fluent).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn writers(&self, fluent: Fluent) -> &[(Direction, Vec<RuleId>)] {
        self.writers.get(&fluent).map_or(&[], Vec::as_slice)
    }

    pub fn action(&self, rule: RuleId) -> Option<&Action> {
        if let Source::Action(action) = &self.rules[rule].source { Some(action) } else { None }
    }

    pub(crate) fn schema(&self, rule: RuleId) -> Option<SchemaId> {
        self.action(rule).map(|action| action.schema)
    }

    pub(crate) fn changes(&self, rule: RuleId) -> &[(Fluent, Direction)] {
        self.action(rule).map_or(&[], |action| &action.changes)
    }

    pub(crate) fn is_envelope(&self, rule: RuleId) -> bool {
        self.action(rule).is_some_and(|action| action.is_envelope)
    }

    pub(crate) fn final_needs(&self, rule: RuleId) -> &[NodeId] {
        self.action(rule).map_or(&[], |action| &action.final_needs)
    }

    /// The fluent that a node changes, or that is all it reads.
    pub(crate) fn fluent(&self, node: NodeId) -> Option<Fluent> {
        match self.nodes[node] {
            Node::Simple(Condition::Within(fluent, _)) | Node::Change(fluent, _) => Some(fluent),
            _ => None,
        }
    }
}
