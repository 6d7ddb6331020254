//! What each stage of planning has gained and cost, on its way into the event log.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;

use lamma_planner::Countdown;
pub(crate) use lamma_protocol::record::StageEntry;

use crate::plan::cut_short::CutShort;
use crate::plan::stages::PlanningStage;

/// The auction adds entries, and the coordinator takes them whenever the auction has stopped.
#[derive(Clone, Debug, Default)]
pub struct StageLog {
    entries: Arc<Mutex<Vec<StageEntry>>>,
    /// Whether a time limit has ended a search in any stage so far.
    pub cut_short: CutShort,
    /// The first failure of the user's allocator or planner.
    pub method_failure: Arc<OnceLock<String>>,
}

impl StageLog {
    pub(crate) fn add(&self, entry: StageEntry) {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner).push(entry);
    }

    pub fn take(&self) -> Vec<StageEntry> {
        std::mem::take(&mut *self.entries.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

/// A stage's time on the wall clock, with its waiting for bids. No decision depends on it.
pub(crate) struct StageTimer(Countdown);

impl StageTimer {
    /// Elapsed time is read off a countdown from this duration, which no stage reaches.
    const LONGEST: Duration = Duration::from_secs(1 << 24);

    pub fn start() -> Self {
        StageTimer(Countdown::from(Self::LONGEST))
    }

    pub fn entry(&self, stage: PlanningStage) -> StageEntry {
        self.entry_named(stage.name())
    }

    pub(crate) fn entry_named(&self, stage: &'static str) -> StageEntry {
        let elapsed = Self::LONGEST.saturating_sub(self.0.left().unwrap_or(Self::LONGEST));
        StageEntry { stage: stage.into(), us: elapsed.as_micros() as u64, ..StageEntry::default() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_has_only_the_keys_that_apply_and_is_taken_once() {
        let log = StageLog::default();
        log.add(StageEntry {
            us: 7,
            gain: Some(0.5),
            ..StageTimer::start().entry(PlanningStage::Relocation)
        });
        let text = serde_json::to_string(&log.take()).unwrap();
        assert_eq!(text, r#"[{"stage":"relocation","us":7,"gain":0.5}]"#);
        assert!(log.take().is_empty());
    }
}
