//! Missions: sub-goals with their order, prohibitions and constraints, and the result of a run.
//!
//! This file has `Mission`, which tells a coordinator what is wanted, and makes a `MissionSpec` of a PDDL goal.

pub mod action_ban;
pub mod bans;
pub mod constraints;
pub mod deadlines;
pub mod instruction;
pub mod method;
pub mod parts;
pub(crate) mod patterns;
mod preferences;
pub mod reading;
pub mod result;
pub mod same_robot;
mod stand_ins;
mod stored;
pub mod text;
pub mod understand;

use std::collections::BTreeMap;

use lamma_bidding::schema::{atoms, conjuncts};
use lamma_pddl::ast::{Condition, Term};
pub use lamma_structure::Subjects;

use understand::{GoalGroup, GoalItem, MissionSpec, ScoreGoal, Subgoal};

/// What is wanted, and how the coordinator comes to a plan for it.
#[derive(Clone, Debug)]
pub enum Mission {
    /// Sub-tasks are allocated, planned by each robot on its own and combined: the paper's way. Without an
    /// understanding the language model is asked for one.
    Divide(Option<MissionSpec>),
    /// An MA-PDDL task that the coordinator knows. It is auctioned too, and falls back on joint search sooner.
    Joint(MissionSpec),
    /// Like `Joint`, but the coordinator knows nothing except the names: the agents, who trust it, tell it their parts
    /// when they join.
    JointAsTold,
}

impl Mission {
    /// What is known to be wanted from the start.
    pub fn understanding(&self) -> Option<MissionSpec> {
        match self {
            Mission::Divide(given) => given.clone(),
            Mission::Joint(understanding) => Some(understanding.clone()),
            Mission::JointAsTold => None,
        }
    }
}

impl MissionSpec {
    /// A goal with a sub-task for each conjunct. Facts about one subject stay together.
    pub fn of_parts(goal: &Condition, subjects: &Subjects) -> Self {
        let whole = MissionSpec::of_goal(goal);
        let (mut parts, mut part_of): (Vec<Vec<Condition>>, _) = (Vec::new(), BTreeMap::new());
        for conjunct in conjuncts(goal) {
            let subject = atoms(conjunct).next().and_then(|atom| subjects.among(&atom.predicate, &atom.args));
            let subject = subject.filter(|term| matches!(term, Term::Constant(_)));
            let at = subject.map_or(parts.len(), |subject| *part_of.entry(subject).or_insert(parts.len()));
            parts.resize(parts.len().max(at + 1), Vec::new());
            parts[at].push(conjunct.clone());
        }
        let subgoals = parts.into_iter().zip(1..).map(|(part, number)| {
            let goal = <[_; 1]>::try_from(part).map_or_else(Condition::And, |[only]| only);
            Subgoal::new(format!("s{number}"), goal.to_string(), goal)
        });
        MissionSpec { subgoals: subgoals.collect(), ..whole }
    }

    /// A goal as one task of the whole team; each of its conjuncts counts as a fact of the goal.
    pub fn of_goal(goal: &Condition) -> Self {
        let mut conjuncts = Vec::new();
        let mut open = vec![goal];
        while let Some(condition) = open.pop() {
            match condition {
                Condition::And(parts) => open.extend(parts.iter().rev()),
                other => conjuncts.push(other.clone()),
            }
        }
        let group = |condition: Condition| GoalGroup {
            items: vec![GoalItem { text: condition.to_string(), condition: condition.clone() }],
            joint: condition,
        };
        let subgoal = Subgoal::new("s1", "the goal of the task", goal.clone());
        MissionSpec {
            subgoals: vec![subgoal],
            goal: ScoreGoal { groups: conjuncts.into_iter().map(group).collect() },
            assumptions: Vec::new(),
            bans: Vec::new(),
            preferences: Vec::new(),
            extent: understand::Extent::default(),
        }
    }
}
