//! The typed messages of the state machines. The module `convert` turns them into envelopes and back.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::attempt::ExecutorReport;
use crate::id::AgentId;
use crate::liveness::Liveness;
use crate::message::{Ack, Directive, Grant, Outcome, Report, Request};
use crate::timing::Time;

/// A message, with the robot that it is from or for.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Payload {
    /// From the supervisor: the run is to end.
    Stop,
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
    },
    /// From the arbiter to a robot.
    Ack(AgentId, Ack),
    /// From the arbiter to the coordinator.
    FactTable {
        /// Bit `i` of a frame is `facts[i]`. Within a generation the list only grows.
        facts: Vec<String>,
        /// The objects that the facts are about.
        objects: ObjectChanges,
    },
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
    /// Rises with each change, and the fact table is then numbered afresh.
    pub generation: u64,
    /// Declared objects that were removed. One that was added again is in both lists.
    pub removed: BTreeSet<String>,
    /// Objects that were added and not removed since.
    pub added: Vec<Object>,
    /// The robots among them.
    pub robots: Vec<AddedRobot>,
}

/// A robot that was added while the team was up.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddedRobot {
    /// Its place in the roster. A name keeps its place for ever.
    pub agent: AgentId,
    /// Its name.
    pub name: String,
    /// The actions that it can do.
    pub skills: Vec<String>,
}

/// Why a step was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Cause {
    /// Another epoch is open.
    StaleEpoch,
    /// A gate is closed, or an earlier step is not done.
    TooEarly,
    /// The robot has no such skill, or the action is somebody else's.
    NotAllowed,
    /// A condition does not hold.
    Precondition,
    /// The step was applicable, and failed when it was tried.
    Failed,
}
