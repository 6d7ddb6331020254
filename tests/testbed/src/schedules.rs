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
    let start = || (Vec::from_iter(scenarios.iter().map(|_| PlanCache::new())), Summary::default());
    let run = |(plans, summary): &mut (Vec<PlanCache>, Summary), seed| {
        let scenario = scenario_of(scenarios, seed);
        summary.add(&run_seed(&scenarios[scenario], seed, &mut plans[scenario]));
    };
    let mut all = Summary::default();
    in_threads(seeds, threads, done, stop, start, run).into_iter().for_each(|(_, summary)| all.join(summary));
    all
}

/// Shares the seeds among threads, each with a state of its own, and gives these states.
pub(crate) fn in_threads<S: Send>(
    seeds: Range<u64>,
    threads: usize,
    done: &AtomicU64,
    stop: &AtomicBool,
    start: impl Fn() -> S + Sync,
    run: impl Fn(&mut S, u64) + Sync,
) -> Vec<S> {
    let next = AtomicU64::new(seeds.start);
    let work = || {
        let mut state = start();
        loop {
            let first = next.fetch_add(SHARE, Ordering::Relaxed);
            if first >= seeds.end {
                return state;
            }
            for seed in first..(first + SHARE).min(seeds.end) {
                if stop.load(Ordering::Relaxed) {
                    return state;
                }
                run(&mut state, seed);
                done.fetch_add(1, Ordering::Relaxed);
            }
        }
    };
    std::thread::scope(|scope| {
        let threads: Vec<_> = (0..threads.max(1)).map(|_| scope.spawn(work)).collect();
        let ended = threads.into_iter().map(|thread| thread.join());
        ended.map(|state| state.unwrap_or_else(|panic| std::panic::resume_unwind(panic))).collect()
    })
}
