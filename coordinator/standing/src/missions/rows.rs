//! A mission's rows in the team's table of jobs.

use std::collections::BTreeSet;

use lamma_machine::machine::service::Shortfall;
use lamma_pddl::ast::Condition;
use lamma_planning::mission::result::JobResult;
use serde::{Deserialize, Serialize};

/// One job of an open mission.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Row {
    pub goal: Condition,
    /// Its state is that of an open job, and its times are those of the steps so far. Its reason is why it is left out.
    pub result: JobResult,
    /// The executors' steps for it that have not ended.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub attempts: BTreeSet<String>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Rows(pub Vec<Row>);

impl Rows {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Takes up what a new plan leaves out of the mission. A job keeps its first reason until a plan has it again.
    pub fn note_left_out(&mut self, parts: &[&Shortfall]) {
        for Row { goal, result, .. } in &mut self.0 {
            let own = parts.iter().find_map(|part| part.reasons.get(goal));
            result.reason = own.map(|why| result.reason.take().unwrap_or_else(|| why.clone()));
        }
    }
}
