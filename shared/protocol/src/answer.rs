//! A robot's answer to a call for bids.

use serde::{Deserialize, Serialize};

use crate::id::PackageId;
use crate::message::PlanResult;
use crate::timing::Slot;

/// What a reason for giving up ends with if the time limit was the cause.
pub(crate) const OUT_OF_TIME: &str = " (the time limit ended the search)";

/// How planning for a call ended.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Answer {
    /// The plan, or why there is none.
    pub result: PlanResult,
    /// The time of each step, in a plan for the whole team. Empty in any other answer.
    pub slots: Vec<Slot>,
    /// Whether the time limit has ended the search.
    pub is_cut_short: bool,
}

impl Answer {
    /// An answer without times, from a search that no clock has ended.
    pub fn new(result: PlanResult) -> Answer {
        Answer { result, slots: Vec::new(), is_cut_short: false }
    }

    /// The same answer from a search that the time limit has ended. A proof and an error stay as they are.
    pub fn cut_short(mut self) -> Answer {
        match &mut self.result {
            PlanResult::Found(_) => {}
            PlanResult::GaveUp(why) => why.push_str(OUT_OF_TIME),
            PlanResult::Infeasible(_) | PlanResult::Malformed(_) => return self,
        }
        Answer { is_cut_short: true, ..self }
    }
}

/// What became of a package.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PackageReport {
    /// Which.
    pub id: PackageId,
    /// How planning ended.
    pub answer: Answer,
    /// How long it took in the robot's process, in microseconds.
    pub elapsed_us: u64,
}
