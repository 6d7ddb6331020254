//! Many schedules at once.

use std::collections::BTreeMap;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, AtomicU64};

use super::{Schedules, Totals};
use crate::schedules::in_threads;

/// What came of them.
#[derive(Debug, Default)]
pub struct Batch {
    /// Schedules that were run.
    pub runs: u64,
    /// What they have exercised.
    pub totals: Totals,
    /// What was violated, by seed.
    pub violations: BTreeMap<u64, String>,
}

/// Runs each seed, on so many threads; `done` counts along, `stop` ends it early.
pub fn run_batch(seeds: Range<u64>, threads: usize, done: &AtomicU64, stop: &AtomicBool) -> Batch {
    let run = |(schedules, batch): &mut (Schedules, Batch), seed| {
        batch.runs += 1;
        let violation = match catch_unwind(AssertUnwindSafe(|| schedules.run(seed, None))) {
            Ok(end) => end.err().map(|(invariant, how)| format!("{invariant:?}: {how}")),
            Err(_) => Some("a state machine has panicked".to_owned()),
        };
        batch.violations.extend(violation.map(|violation| (seed, violation)));
    };
    let mut all = Batch::default();
    for (schedules, batch) in in_threads(seeds, threads, done, stop, Default::default, run) {
        all.runs += batch.runs;
        all.totals.add(schedules.totals);
        all.violations.extend(batch.violations);
    }
    all
}
