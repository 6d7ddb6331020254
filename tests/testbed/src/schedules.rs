//! Many runs at once: the same seeds give the same summary, however many threads share them.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use crate::scenario::Scenario;
use crate::testbed::{End, PlanCache, Run, run_seed};

/// Seeds that a thread takes at a time.
const SHARE: u64 = 64;

/// What came of them.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Summary {
    /// Runs.
    pub runs: u64,
    /// How they ended, and how many so.
    pub ends: BTreeMap<String, u64>,
    /// Inputs that machines were given.
    pub inputs: u64,
    /// Processes that were started again.
    pub restarts: u64,
    /// Of all runs together, whatever their order.
    pub hash: u64,
    /// The longest run, in virtual microseconds.
    pub longest_us: u64,
    /// What was violated, by seed.
    pub violations: BTreeMap<u64, String>,
}

impl Summary {
    fn add(&mut self, run: &Run) {
        self.runs += 1;
        self.inputs += run.inputs;
        self.restarts += u64::from(run.restarts);
        self.hash = self.hash.wrapping_add(run.trace_hash);
        self.longest_us = self.longest_us.max(run.ended_us);
        let end = match &run.end {
            Ok(End::Told(result)) => format!("{:?}", result.outcome),
            Ok(End::Refused(_)) => "Refused".into(),
            Err(violation) => {
                self.violations.insert(run.seed, violation.clone());
                "Violation".into()
            }
        };
        *self.ends.entry(end).or_default() += 1;
    }

    fn join(&mut self, other: Summary) {
        self.runs += other.runs;
        self.inputs += other.inputs;
        self.restarts += other.restarts;
        self.hash = self.hash.wrapping_add(other.hash);
        self.longest_us = self.longest_us.max(other.longest_us);
        self.violations.extend(other.violations);
        other.ends.into_iter().for_each(|(end, count)| *self.ends.entry(end).or_default() += count);
    }
}

/// The world and team that a seed draws.
pub fn scenario_of(scenarios: &[Scenario], seed: u64) -> usize {
    (seed % scenarios.len() as u64) as usize
}

/// Runs each seed on its scenario, on so many threads; `done` counts along, `stop` ends it early.
pub fn run_all(
    scenarios: &[Scenario],
    seeds: Range<u64>,
    threads: usize,
    done: &AtomicU64,
    stop: &AtomicBool,
) -> Summary {
    let next = AtomicU64::new(seeds.start);
    let work = || {
        let mut plans: Vec<PlanCache> = scenarios.iter().map(|_| PlanCache::new()).collect();
        let mut summary = Summary::default();
        loop {
            let first = next.fetch_add(SHARE, Ordering::Relaxed);
            if first >= seeds.end {
                return summary;
            }
            for seed in first..(first + SHARE).min(seeds.end) {
                if stop.load(Ordering::Relaxed) {
                    return summary;
                }
                let scenario = scenario_of(scenarios, seed);
                summary.add(&run_seed(&scenarios[scenario], seed, &mut plans[scenario]));
                done.fetch_add(1, Ordering::Relaxed);
            }
        }
    };
    let mut all = Summary::default();
    std::thread::scope(|scope| {
        let threads: Vec<_> = (0..threads.max(1)).map(|_| scope.spawn(work)).collect();
        for thread in threads {
            match thread.join() {
                Ok(summary) => all.join(summary),
                Err(panic) => std::panic::resume_unwind(panic),
            }
        }
    });
    all
}
