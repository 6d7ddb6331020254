//! What came of one task of a suite.

use lamma_planning::mission::result::{Deviation, OutcomeKind, RunResult};
use lamma_team::run::model_usage::ModelUsage;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::bench::evaluator::Compat;
use crate::engine::deviations::{RunRecord, in_json};
use crate::engine::method::{Repeatable, figures_of, is_logical};

/// One finished task.
#[derive(Serialize, Deserialize)]
pub struct Finished {
    /// Which.
    pub index: usize,
    /// Its result.
    pub result: RunResult,
    /// As the contract prints it.
    pub json: Value,
    /// What the chat model did, where one was asked.
    pub model: Option<ModelUsage>,
    /// What the released evaluator would say, where it was asked for.
    pub compat: Option<Compat>,
}

impl RunRecord for Finished {
    fn deviations(&self) -> Vec<Deviation> {
        in_json(&self.json)
    }
}

impl Repeatable for Finished {
    fn figures(&self) -> Option<String> {
        let is_solved = self.result.outcome == OutcomeKind::Success;
        is_logical(&self.deviations()).then(|| figures_of(is_solved.then_some(self.result.plan.makespan)))
    }
}
