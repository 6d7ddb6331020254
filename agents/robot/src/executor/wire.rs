//! The messages between a robot and its executor: one JSON object on each line. See `docs/executors.md`.

use serde::{Deserialize, Serialize};

/// The version of this protocol.
pub const VERSION: u32 = 1;

/// A step in the words of the robot's own domain.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Assignment {
    /// The attempt's id.
    pub id: String,
    /// Who acts.
    pub robot: String,
    /// The action.
    pub action: String,
    /// Its arguments, without the robot.
    pub args: Vec<String>,
    /// Its planned duration, in the domain's unit.
    pub duration: f64,
    /// The open attempt that must succeed before this one begins.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
    /// All robots that do it together, if it takes several.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub crew: Vec<String>,
}

/// From the robot to its executor.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum ToExecutor {
    /// Carry out this step. Sent at most once for an id.
    Start(Assignment),
    /// Report what became of this attempt.
    Recover(Assignment),
    /// End this attempt early, if that is possible.
    Stop {
        /// Its id.
        id: String,
    },
    /// Bring the running steps to a stand, and begin no other, until [`ToExecutor::Proceed`].
    Hold,
    /// Go on after [`ToExecutor::Hold`].
    Proceed,
    /// What the world state says. Only the built-in executor for vehicles gets it, before the steps of the same state.
    Watched {
        /// The ids of the robot's open attempts.
        attempts: Vec<String>,
        /// The facts about the robot that the executor compares with its vehicle, as they were before the
        /// first open attempt.
        facts: Vec<String>,
        /// The facts that other robots' executors compare. Sent while an attempt is asked to stop or the
        /// robot is not available.
        others: Vec<String>,
    },
}

/// What an executor supports beyond `start` and `end`.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
pub struct Hello {
    /// The version that it speaks.
    pub version: Option<u32>,
    /// It takes [`ToExecutor::Stop`].
    pub stop: bool,
    /// It answers [`ToExecutor::Recover`].
    pub recover: bool,
    /// Seconds between its heartbeats.
    pub heartbeat: Option<f64>,
    /// How many open steps it takes at once; one if it does not say.
    pub ahead: Option<u64>,
    /// With each `end` it reports the hidden facts that have come into view and hold.
    pub senses: bool,
    /// It takes [`ToExecutor::Hold`] and [`ToExecutor::Proceed`].
    pub hold: bool,
}

/// From an executor to its robot.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub enum FromExecutor {
    /// The optional first message of a connection.
    Hello(Hello),
    /// An attempt is running.
    Progress {
        /// Its id.
        id: String,
        /// A description of the progress, for people.
        text: Option<String>,
        /// From 0 to 1.
        fraction: Option<f64>,
    },
    /// An attempt is over.
    End {
        /// Its id.
        id: String,
        /// Whether the action had its effects.
        ok: bool,
        /// Why the action has failed.
        reason: Option<String>,
        /// PDDL literals and assignments that hold now.
        #[serde(default)]
        observations: Vec<String>,
    },
    /// The executor does not know what became of an attempt.
    Unknown {
        /// Its id.
        id: String,
        /// Why the outcome is not known.
        reason: Option<String>,
    },
    /// An observation of the present state.
    Observe {
        /// PDDL literals and assignments.
        observations: Vec<String>,
    },
    /// Whether the robot takes steps.
    Available {
        /// True if the robot takes steps.
        ok: bool,
        /// Why the robot takes no steps.
        reason: Option<String>,
    },
    /// The optional answer to [`ToExecutor::Hold`].
    Held {
        /// The robot stands.
        #[serde(default = "yes")]
        ok: bool,
        /// Why the robot cannot be held.
        reason: Option<String>,
    },
    /// A sign of life, as is any message of an unknown type.
    #[serde(other)]
    Heartbeat,
}

fn yes() -> bool {
    true
}

/// What happens on the connection to an executor.
#[derive(Clone, Debug, PartialEq)]
pub enum LinkEvent {
    /// A new connection is open.
    Connected,
    /// A message has arrived.
    Message(FromExecutor),
    /// A message has arrived that cannot be read, for this reason. It may have been an `end`.
    Malformed(String),
    /// The connection has ended, for this reason.
    Closed(String),
    /// No connection can be made for now, for this reason.
    Unavailable(String),
    /// The executor has compared the watched facts with its robot for the first time, and has reported what differs.
    Surveyed,
}
