//! What came of one task of a set.

use lamma_planning::mission::result::{Deviation, OutcomeKind, RunResult};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::engine::deviations::{RunRecord, in_json};
use crate::engine::method::{Repeatable, figures_of, is_logical};

/// One finished task.
#[derive(Serialize, Deserialize)]
pub struct Finished {
    /// Its result.
    pub result: RunResult,
    /// As the contract prints it.
    pub json: Value,
    /// From the call to the end of the teardown, in seconds.
    pub wall_s: f64,
    /// Processor time of all processes, in seconds; only where one task runs at a time.
    pub cpu_s: Option<f64>,
    /// Why the plan is none, if a validator says so.
    pub invalid: Option<String>,
}

impl Finished {
    /// Solved, with a plan that stands.
    pub fn is_solved(&self) -> bool {
        self.result.outcome == OutcomeKind::Success && self.invalid.is_none()
    }
}

impl RunRecord for Finished {
    fn deviations(&self) -> Vec<Deviation> {
        in_json(&self.json)
    }
}

impl Repeatable for Finished {
    fn figures(&self) -> Option<String> {
        is_logical(&self.deviations())
            .then(|| figures_of(self.is_solved().then_some(self.result.plan.makespan)))
    }
}
