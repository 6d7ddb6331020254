//! What is written down of a run: one [`Line`] for each thing that happened, in the names that people use.
//!
//! Machines give entries to their driver as [`Output::Record`](crate::Output::Record); whoever has a clock makes lines
//! of them. The format is documented in `docs/record.md`. A reader skips kinds and fields it does not know, so both may
//! be added within a version.

mod deeds;
mod setting;
mod steps;
mod thoughts;

use serde::{Deserialize, Serialize};

pub use deeds::{Applied, Change, Happened, Injected, Ordered, Refused};
pub use setting::{Begin, Clock, Placed, Robot, Room, Task};
pub use steps::{StepEntry, TimedFact};
pub use thoughts::{Awarded, Bid, Gate, Model, Outcome, Plan, PlannedStep, Subtask, Unable, Understood};

/// The version of the format, stated by the first line.
pub const VERSION: u32 = 1;

/// One line of a record.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Line {
    /// Microseconds since the run began, on the clock of the first line.
    pub t: u64,
    /// Who wrote it: `launcher`, `coordinator`, `simulator` or a robot's name.
    pub by: String,
    /// What happened.
    #[serde(flatten)]
    pub entry: Entry,
}

/// What happened. Steps count from 1, within their epoch; names are those of the run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self", tag = "kind", rename_all = "snake_case")]
pub enum Entry {
    /// The first line of a file.
    Begin(Begin),
    /// What the run is about.
    Task(Task),
    /// Where things are, seen from above.
    Room(Room),
    /// A process was started.
    Started {
        /// `robot`, `coordinator`, `simulator` or `bridge`.
        role: String,
        /// `robot1`, or the role.
        name: String,
        /// Its process number.
        pid: u32,
        /// How often it had been started before.
        #[serde(default, skip_serializing_if = "is_zero")]
        restarts: u32,
    },
    /// A process ended before the run did.
    Died {
        /// Its name.
        name: String,
        /// `was killed by signal 9`, `ended with status 30`.
        how: String,
    },
    /// A fault was brought about on purpose, or could not be.
    Injected(Injected),
    /// What holds in the world at the start; facts of a kind that nothing changes are left out.
    World {
        /// In PDDL.
        facts: Vec<String>,
        /// Facts beyond what a record holds.
        #[serde(default, skip_serializing_if = "is_zero")]
        left_out: u32,
    },
    /// How the world at the end of the run differs from that at the start.
    WorldEnd(Change),
    /// The arbiter opened an epoch: requests of earlier ones are void.
    Epoch {
        /// Its number.
        epoch: u64,
        /// Robots that are counted as gone.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        lost: Vec<String>,
    },
    /// A robot took an order that it did not know.
    Ordered {
        /// The epoch of the order.
        epoch: u64,
        /// What to do.
        order: Ordered,
        /// Packages to plan, or steps to carry out.
        count: u32,
    },
    /// A robot has planned, or found that it cannot.
    Planned {
        /// The epoch.
        epoch: u64,
        /// Steps of its plan.
        steps: Option<u32>,
        /// Why there is none.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        why: Option<String>,
        /// How long it took, in microseconds.
        us: u64,
    },
    /// A robot asks for a step.
    Requested {
        /// The epoch.
        epoch: u64,
        /// Which of its steps.
        step: u32,
    },
    /// The world has changed as a robot asked.
    Applied(Applied),
    /// The world has not changed: a step was refused.
    Refused(Refused),
    /// The world has changed, or should have, without the team.
    Happened(Happened),
    /// The coordinator entered a phase.
    Phase {
        /// `joining`, `decomposing`, `allocating`, `planning`, `combining`, `executing`, `finished`.
        phase: String,
    },
    /// The coordinator heard something new of a robot.
    Heard {
        /// Whom.
        robot: String,
        /// The epoch that it is in.
        epoch: u64,
        /// Packages that it has planned.
        planned: u32,
        /// Steps that it has done.
        done: u32,
    },
    /// A line for the person who watches.
    Note {
        /// The line.
        text: String,
    },
    /// The coordinator counts a robot as gone.
    Lost {
        /// Whom.
        robot: String,
        /// Why.
        why: String,
    },
    /// Something went wrong.
    Fault {
        /// What.
        text: String,
    },
    /// The team is planned for anew.
    Replanned {
        /// Why.
        why: String,
    },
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
        /// As in [`Outcome::outcome`].
        outcome: String,
        /// Why, unless it is a success.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<String>,
    },
    /// A kind of a later version.
    #[serde(other)]
    Unknown,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes references")]
pub(crate) fn is_zero(n: &u32) -> bool {
    *n == 0
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(text: &str) -> Line {
        serde_json::from_str(text).expect(text)
    }

    #[test]
    fn a_line_is_one_flat_object_and_is_read_as_it_was_written() {
        let applied = Applied { robot: "robot1".into(), epoch: 1, step: 2, ..Applied::default() };
        let written = Line { t: 17, by: "simulator".into(), entry: Entry::Applied(applied) };
        let text = serde_json::to_string(&written).expect("plain data");
        assert!(text.starts_with(r#"{"t":17,"by":"simulator","kind":"applied","robot":"robot1""#), "{text}");
        assert_eq!(line(&text), written);
    }

    #[test]
    fn kinds_and_fields_of_later_versions_are_passed_over() {
        let later = line(r#"{"t":1,"by":"robot1","kind":"sang","song":"daisy"}"#);
        assert_eq!(later.entry, Entry::Unknown);
        let more = line(r#"{"t":1,"by":"coordinator","kind":"note","text":"x","louder":true}"#);
        assert_eq!(more.entry, Entry::Note { text: "x".into() });
    }
}
