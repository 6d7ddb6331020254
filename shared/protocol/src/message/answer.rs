//! A robot's answer to a call for bids, and the report that carries it.

use serde::{Deserialize, Serialize};

use super::steps::{Refusal, Share};
use crate::act::Act;
use crate::id::{Epoch, PackageId, StepIndex};
use crate::timing::Slot;

/// What a reason for giving up ends with if the time limit was the cause.
const OUT_OF_TIME: &str = " (the time limit ended the search)";

/// How planning a package ended.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum PlanResult {
    /// A plan, in order.
    Found(Vec<Act>),
    /// There is none, and why.
    Infeasible(String),
    /// None was found within the limits.
    GaveUp(String),
    /// The problem text was not understood.
    Malformed(String),
}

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

/// How far a robot is.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Report {
    /// The epoch of the directive that it follows; 0 while it joins.
    pub epoch: Epoch,
    /// Its process, for the record.
    pub pid: u32,
    /// What became of each package of this epoch so far, in order of completion.
    pub plans: Vec<PackageReport>,
    /// The steps of this epoch that it knows to be applied.
    pub done: StepIndex,
    /// Set when a step was refused: the robot stands still until the next epoch.
    pub refused: Option<Refusal>,
    /// Set when the robot cannot work at all, such as when its domain does not parse.
    pub broken: Option<String>,
    /// What it tells the coordinator of its own task while it joins.
    pub share: Option<Share>,
}
