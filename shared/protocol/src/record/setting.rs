//! What a run is about, and where and when it is.

use serde::{Deserialize, Serialize};

/// See [`Entry::Begin`](super::Entry::Begin).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Begin {
    /// [`VERSION`](super::VERSION).
    pub record: u32,
    /// The version of the program.
    pub lamma: String,
    /// The run's id.
    pub run: String,
    /// What time 0 is.
    pub clock: Clock,
}

/// When a file's time 0 was, on clocks that others have.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Clock {
    /// Microseconds since 1970, UTC.
    pub unix_us: u64,
    /// Microseconds of the host's monotonic clock.
    pub monotonic_us: u64,
    /// Which start of which host that clock belongs to.
    pub boot: String,
}

/// See [`Entry::Task`](super::Entry::Task).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Task {
    /// The words of the command, without secrets: keys come from the environment alone.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub command: Vec<String>,
    /// The task's name in its suite.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// What the person said.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub instruction: Option<String>,
    /// The floor plan.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scene: Option<String>,
    /// The PDDL files.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<String>,
    /// Of everything drawn by chance.
    pub seed: u64,
    /// The transport.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bus: Option<String>,
    /// The language model.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lm: Option<String>,
    /// Who takes part.
    pub team: Vec<Robot>,
}

/// A member of the team.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Robot {
    /// `robot1`
    pub name: String,
    /// What it can do.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub skills: Vec<String>,
    /// What it lifts, in kilograms.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub capacity_kg: Option<f64>,
}

/// See [`Entry::Room`](super::Entry::Room). Positions are in metres, `[x, z]` as AI2-THOR has them.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Room {
    /// Where the first character of the first row is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub corner: Option<[f64; 2]>,
    /// The side of a character's square.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cell: Option<f64>,
    /// `.` can be walked on. A row has one `z`, a character one `x`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rows: Vec<String>,
    /// What has a place.
    pub things: Vec<Placed>,
    /// The actions that take a robot to another place.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub moves: Vec<String>,
}

/// A thing with its place.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Placed {
    /// `Fridge_1`
    pub name: String,
    /// Where it is at the start.
    pub at: [f64; 2],
    /// Where a robot stands that uses it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stand: Option<[f64; 2]>,
}
