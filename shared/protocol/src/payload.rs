//! The messages of the state machines, as they are on the wire. The *supervisor* is the launcher, and a *frame* is one
//! published version of the world state.
//!
//! The encoding is positional, so these types cannot use serde's `skip_serializing_if`, `flatten` or `tag`.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::attempt::ExecutorReport;
use crate::id::{AgentId, Revision};
use crate::liveness::Liveness;
use crate::look_ahead::Readiness;
use crate::message::{Grant, Message, Outcome};
use crate::prohibition::Prohibition;
use crate::timing::Time;
use crate::topic::Topic;
use crate::wire::{Ack, Directive, Report, Request, Verdict};

/// A message with its place in the sender's sequence.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Packet {
    /// Orders it among the messages of its publisher.
    pub revision: Revision,
    /// The message.
    pub payload: Payload,
}

/// A message, with the robot that it is from or for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
#[allow(clippy::large_enum_variant, reason = "a box would cost each executor's report an allocation")]
pub enum Payload {
    /// From a program that uses [`Message`]. Its receiver, which knows the topic, turns it into another variant if it has
    /// a meaning there.
    Released(Message),
    /// From the supervisor: the run is to end.
    Stop(Liveness),
    /// From the supervisor: which robots' processes do not run.
    Liveness(Liveness),
    /// From the coordinator to the supervisor.
    Outcome(Outcome),
    /// From the coordinator to the arbiter.
    Control {
        /// The epoch to open.
        grant: Grant,
        /// Open it without waiting for executors' steps, which keep their reservations.
        carry_over: bool,
        /// Numbered in increasing order, and repeated until a frame shows that they are handled.
        inputs: Vec<(u64, OperatorInput)>,
    },
    /// From the coordinator to a robot.
    Directive(AgentId, Directive),
    /// From a robot to the coordinator.
    Report(AgentId, Report),
    /// From a simulated robot to the arbiter.
    Request(AgentId, Request),
    /// From a robot with an executor to the arbiter.
    ExecutorReport {
        /// The robot.
        agent: AgentId,
        /// What it knows of its executor.
        report: ExecutorReport,
        /// The step that it wants to begin.
        step: Option<Request>,
        /// The open attempt that this step is to follow.
        after: Option<String>,
        /// What its executor takes, where the newest frame says otherwise.
        readiness: Option<Readiness>,
    },
    /// From the arbiter to a robot.
    Ack(AgentId, Ack),
    /// From the arbiter to the coordinator.
    FactTable {
        /// Bit `i` of a frame is `facts[i]`. Within a numbering the list only grows.
        facts: Vec<String>,
        /// Rises when facts that no longer hold are dropped. Each generation of objects counts from 0.
        numbering: u64,
        /// The objects that the facts are about.
        objects: ObjectChanges,
    },
    /// From the arbiter to a robot with an executor: the frame of this version has news of its attempts.
    Wake(AgentId, u64),
}

impl Payload {
    /// The topic that carries it. [`Payload::Released`] names none, and gives the topic that carries no message.
    pub fn topic(&self) -> Topic {
        match self {
            Payload::Released(_) => Topic::Frame,
            Payload::Stop(_) | Payload::Liveness(_) => Topic::Command,
            Payload::Outcome(_) => Topic::Outcome,
            Payload::Control { .. } => Topic::Grant,
            Payload::Directive(agent, _) => Topic::Directive(*agent),
            Payload::Report(agent, _) => Topic::Report(*agent),
            Payload::Request(agent, _) | Payload::ExecutorReport { agent, .. } => Topic::Request(*agent),
            Payload::Ack(agent, _) | Payload::Wake(agent, _) => Topic::Ack(*agent),
            Payload::FactTable { .. } => Topic::Vocabulary,
        }
    }

    /// Whether a frame with the same news comes with this message, so that its reader need not be woken twice.
    pub fn is_shown_by_a_frame(&self) -> bool {
        matches!(self, Payload::Ack(_, Ack { verdict: Verdict::Applied { .. }, .. }))
    }
}

/// Input to the world state from outside the plan. Its serde form is that of the journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum OperatorInput {
    /// PDDL literals and assignments that are so; all are applied, or none.
    Observe(Vec<String>),
    /// Settles an attempt that is in doubt.
    Resolve {
        /// Its id.
        attempt: String,
        /// Whether the action had its effects.
        done: bool,
        /// Corrections, applied afterwards.
        observed: Vec<String>,
    },
    /// Asks an executor to stop.
    Stop {
        /// The attempt's id.
        attempt: String,
    },
    /// A new object.
    Add {
        /// Its name and type.
        object: Object,
        /// As for [`OperatorInput::Observe`].
        facts: Vec<String>,
    },
    /// Forgets an object with its facts.
    Remove {
        /// Its name.
        name: String,
    },
    /// The plan goes on from the time at which [it was paused](crate::Status::paused_at).
    GoOn(Time),
    /// A constraint that binds from now on.
    AddRule {
        /// What it is listed and removed by.
        id: String,
        /// In PDDL 3.
        constraint: String,
        /// The user's own words, if it was given so.
        source: Option<String>,
        /// The actions that it forbids beside that.
        prohibitions: Vec<Prohibition>,
    },
    /// Forgets a rule.
    RemoveRule {
        /// Its id.
        id: String,
    },
    /// The run is over, and is judged on the truth: nothing is hidden any more.
    Reveal,
    /// From now on these robots, and no others, are to hold their running steps.
    Hold(BTreeSet<AgentId>),
    /// Makes these facts false, so that their work is done again.
    Withdraw(Vec<String>),
    /// Makes withdrawn facts true again, but for those that have been observed since.
    Restore(Vec<String>),
    /// Settles an attempt that still runs, since the operator has seen it come to a stop.
    Overrule {
        /// Its id.
        attempt: String,
        /// Whether the action had its effects.
        done: bool,
        /// Corrections, applied afterwards.
        observed: Vec<String>,
    },
}

/// An object that the world's files do not declare.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Object {
    /// Its name.
    pub name: String,
    /// Its PDDL type.
    pub object_type: String,
}

/// How the objects differ from those that the world's files declare.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObjectChanges {
    /// Rises with each change.
    pub generation: u64,
    /// Declared objects that were removed. One that was added again is in both lists.
    pub removed: BTreeSet<String>,
    /// Objects that were added and not removed since.
    pub added: Vec<Object>,
    /// The robots among them.
    pub robots: Vec<AddedRobot>,
}

/// A change of an object that is no robot, and that the world's files do not declare.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ObjectEdit {
    /// It was added.
    Added(Object),
    /// The object of this name was removed.
    Removed(String),
}

impl ObjectChanges {
    /// Advances to `generation` by the `edits` that led up to it. Does nothing if they do not reach back far enough.
    pub fn catch_up(&mut self, generation: u64, edits: &[ObjectEdit]) {
        let missed = generation.checked_sub(self.generation).and_then(|it| usize::try_from(it).ok());
        let Some(first) = missed.and_then(|missed| edits.len().checked_sub(missed)) else { return };
        for edit in &edits[first..] {
            match edit {
                ObjectEdit::Added(object) => self.added.push(object.clone()),
                ObjectEdit::Removed(name) => self.added.retain(|object| object.name != *name),
            }
        }
        self.generation = generation;
    }
}

/// A robot that was added while the team was up.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddedRobot {
    /// Its place in the roster. A declared robot gets its old place back; any other robot gets the first free place.
    pub agent: AgentId,
    /// Its name.
    pub name: String,
    /// The actions that it can do.
    pub skills: Vec<String>,
}
