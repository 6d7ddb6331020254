//! Steps that are granted while the robot's earlier ones are open, and what an executor is ready to take.
//!
//! An executor may ask for steps ahead, so that its robot need not stop between them. The arbiter publishes an open
//! step's `Stage` and an executor's `Readiness` with the world state, unless they are the defaults.

use serde::{Deserialize, Serialize};

use crate::hold::Hold;

/// The most open steps of one robot.
pub const MAX_AHEAD: usize = 16;

/// How far an open step is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Stage {
    /// It has had its start effects.
    #[default]
    Running,
    /// It has its reservations, and begins when the step before it has succeeded.
    Queued,
    /// A step before it has failed. It keeps its reservations until the executor has ended it.
    Void,
}

/// What a robot's executor has said that it takes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Readiness {
    /// How many steps may be open at once.
    pub ahead: usize,
    /// Why it takes none for now.
    pub unavailable: Option<String>,
    /// It reports the hidden facts that it sees, so one that it does not report is absent.
    #[serde(default)]
    pub senses: bool,
    /// The predicates whose facts about its robot it compares with what the robot reports.
    #[serde(default)]
    pub watches: Vec<String>,
    /// The facts of `watches` about the robot, as they were before its running step. Only the arbiter sets them.
    #[serde(default)]
    pub watched: Vec<String>,
    /// Its answer, while the operator has its robot hold.
    #[serde(default)]
    pub hold: Option<Hold>,
}

impl Default for Readiness {
    fn default() -> Self {
        Readiness {
            ahead: 1,
            unavailable: None,
            senses: false,
            watches: Vec::new(),
            watched: Vec::new(),
            hold: None,
        }
    }
}
