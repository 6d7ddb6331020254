//! The event log of a run: one [`Line`] for each thing that happened, in the names that people use.
//!
//! Machines give entries to their driver as [`Output::Record`](crate::Output::Record); whoever has a clock makes lines
//! of them. A reader skips kinds and keys that it does not know, so both may be added within a version.
//!
//! To add an event or a key, change [`Entry`] and `docs/record.md`. The report, `logs` and rotation match every kind,
//! so they do not compile until they handle a new one.

mod deeds;
mod details;
mod jobs;
mod line;
mod map;
mod setting;
mod thoughts;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::outage::OutageCause;
pub use deeds::{Applied, Change, Happened, Injected, Ordered, Refused, TimedFact};
pub use details::{ApiObject, Restriction, RestrictionCause, StageEntry};
pub use jobs::{JobResult, JobState};
pub use line::{Line, RawLine};
pub use map::MapEntry;
pub use setting::{Begin, Clock, Placed, Robot, Room, Task};
pub use thoughts::{Awarded, Bid, Gate, Model, Outcome, Plan, PlannedStep, Subtask, Unable, Understood};

/// The version of the format, stated by the first line.
pub const VERSION: u32 = 1;

/// Declares [`Entry`], which is written with its `kind` among its fields, and `ByKind`, which reads the fields of a kind
/// that is already known. serde's own reading of such a tag would first copy every line into a buffer.
macro_rules! with_serde {
    ($(#[$meta:meta])* pub enum Entry $variants:tt) => {
        $(#[$meta])*
        #[derive(Serialize)]
        #[serde(tag = "kind", rename_all = "snake_case")]
        pub enum Entry $variants

        #[derive(Deserialize)]
        #[serde(remote = "Entry", rename_all = "snake_case")]
        enum ByKind $variants
    };
}

with_serde! {
/// What happened. `docs/record.md` describes the keys of each kind.
#[derive(Clone, Debug, PartialEq)]
pub enum Entry {
    /// The first line of a file.
    Begin(Begin),
    /// What the run is about.
    Task(Task),
    /// Where things are, seen from above.
    Room(Room),
    /// A process was started.
    Started {
        role: String,
        name: String,
        pid: u32,
        #[serde(default, skip_serializing_if = "is_zero")]
        restarts: u32,
    },
    /// A process ended before the run did.
    Died { name: String, how: String },
    /// A fault was brought about on purpose, or could not be.
    Injected(Injected),
    /// What holds in the world at the start; facts of a kind that nothing changes are left out.
    World {
        facts: Vec<String>,
        #[serde(default, skip_serializing_if = "is_zero")]
        left_out: u32,
    },
    /// How the world at the end of the run differs from that at the start.
    WorldEnd(Change),
    /// The arbiter opened an epoch: requests of earlier ones are void.
    Epoch {
        epoch: u64,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        lost: Vec<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        time: Option<f64>,
    },
    /// A robot took an order that it did not know.
    Ordered { epoch: u64, order: Ordered, count: u32 },
    /// A robot has planned, or found that it cannot.
    Planned {
        epoch: u64,
        steps: Option<u32>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        why: Option<String>,
        us: u64,
    },
    /// A robot asks for a step.
    Requested { epoch: u64, step: u32 },
    /// The world has changed as a robot asked.
    Applied(Applied),
    /// The world has not changed: a step was refused.
    Refused(Refused),
    /// The world has changed, or should have, without the team.
    Happened {
        #[serde(flatten)]
        event: Happened,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        time: Option<f64>,
    },
    /// The coordinator entered a phase.
    Phase { phase: String },
    /// The coordinator heard something new of a robot.
    Heard { robot: String, epoch: u64, planned: u32, done: u32 },
    /// A line for the person who watches.
    Note { text: String },
    /// The coordinator counts a robot as gone.
    Lost { robot: String, why: String },
    /// Something went wrong.
    Fault { text: String },
    /// The team is planned for anew.
    Replanned { why: String },
    /// What the instruction means.
    Understood(Understood),
    /// Who could have done a part of a sub-task, and who shall.
    Awarded(Awarded),
    /// The plan that the team carries out from here.
    Plan(Plan),
    /// A language model was asked.
    Model(Model),
    /// The outcome, judged on the simulator's state.
    Outcome(Outcome),
    /// The run is over and nothing of it is left.
    End {
        outcome: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
    },
    /// A durative action or an executor's step began. An `applied` or `aborted` entry follows.
    Begun {
        #[serde(flatten)]
        step: Applied,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        attempt: Option<String>,
    },
    /// A step that had begun ended without its end effects.
    Aborted {
        #[serde(flatten)]
        step: Applied,
        reason: String,
    },
    /// The outcome of an executor's step is unknown.
    InDoubt { robot: String, attempt: String, reason: String },
    /// An executor reported progress.
    Progress { attempt: String, text: String },
    /// An observation changed the world state.
    Observed {
        source: String,
        #[serde(flatten)]
        change: Change,
    },
    /// Samples of numeric functions. A value is linear between two samples; a jump is two samples at one time.
    Numbers { time: f64, values: BTreeMap<String, f64> },
    /// The problem's timed initial literals.
    TimedLiterals { literals: Vec<TimedFact> },
    /// The facts of hidden predicates that hold at the start. The team does not get them.
    Truth { facts: Vec<String> },
    /// The team's belief about hidden predicates has changed. Before the first of these, it has none.
    Belief {
        time: f64,
        #[serde(flatten)]
        change: Change,
        unknown: Vec<String>,
        known: Vec<String>,
    },
    /// What a picture of the run needs of its world.
    Map(Box<MapEntry>),
    /// A robot is no longer part of a standing team.
    Removed { name: String },
    /// Something happened that nobody asked for, and that may have changed the result.
    Deviation { code: String, text: String },
    /// A goal arrived during the run.
    Arrived { time: f64, subtask: String, goal: String },
    /// A robot or the coordinator fell silent for a span of logical time.
    Outage {
        member: String,
        cause: OutageCause,
        fault: u32,
        start: f64,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        end: Option<f64>,
    },
    /// A fault has killed a robot, and the team notices that at once.
    Killed { robot: String, time: f64 },
    /// A silent robot counts as lost from this logical time on.
    Detected { robot: String, time: f64 },
    /// Such a robot has rejoined the team.
    Returned { robot: String, time: f64 },
    /// The mission, restated in English.
    ReadBack { text: String },
    /// A stage of planning finished.
    Stage(StageEntry),
    /// The `MissionStatus` of a standing team's mission, after a change.
    Mission(ApiObject),
    /// A standing team's `Metrics`.
    Metrics(ApiObject),
    /// The jobs of a standing team's open missions. Those of a finished mission are in its status.
    OpenJobs { jobs: Vec<JobResult> },
    /// Everything that restricts a standing team now.
    Restrictions { restrictions: Vec<Restriction> },
    /// A kind of a later version.
    #[serde(other)]
    Unknown,
}
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes references")]
pub(crate) fn is_zero(n: &u32) -> bool {
    *n == 0
}
