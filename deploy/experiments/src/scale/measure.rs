//! The measurements of `lamma scale`: the figures of its transport benchmark, and the memory of processes from `/proc`.
//!
//! In that benchmark all robots repeatedly wait for each other at a barrier, and one robot, the *lead*, notes the
//! times.

use std::path::Path;

use lamma_team::error::Failure;
use serde::{Deserialize, Serialize};

use super::coordinator::Outcomes;

/// One size of a team, as measured.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Level {
    /// Robots.
    pub agents: u16,
    /// Processes that hosted them.
    pub processes: usize,
    /// From the first process to the last robot's report, in seconds.
    pub start_s: f64,
    /// Until all robots had planned, in seconds.
    pub plan_s: f64,
    /// Until all had acted, in seconds.
    pub act_s: f64,
    /// Private memory per robot, in KiB: that of a process, divided by the robots that it hosts.
    pub private_kib: Spread,
    /// The time from one barrier to the next, in microseconds.
    pub barrier_us: Spread,
    /// The number of barriers measured.
    pub barriers: usize,
    /// Steps of all robots.
    pub actions: u64,
    /// Steps applied in a second.
    pub actions_per_s: f64,
    /// From the call to the end of the teardown, in seconds.
    pub total_s: f64,
    /// Processor time of all processes of the run, in seconds.
    pub cpu_s: f64,
    /// Processes of the run that still live after it.
    pub processes_left: usize,
    /// Files of the run that are still in shared memory after it.
    pub files_left: usize,
}

/// The median, the 99th percentile and the maximum of some figures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Spread {
    /// The median.
    pub p50: f64,
    /// The 99th percentile; of fewer than a hundred figures the greatest.
    pub p99: f64,
    /// The greatest.
    pub max: f64,
}

impl Spread {
    /// Of these figures, in any order; all 0 if there are none.
    pub fn of(mut figures: Vec<f64>) -> Spread {
        figures.sort_by(f64::total_cmp);
        let at = |share: f64| {
            let index = (share * figures.len() as f64).ceil() as usize;
            figures.get(index.clamp(1, figures.len().max(1)) - 1).copied().unwrap_or(0.0)
        };
        Spread { p50: at(0.5), p99: at(0.99), max: at(1.0) }
    }
}

/// Private memory of a process (`Private_Clean` and `Private_Dirty` of all its mappings), in KiB.
pub fn private_kib(pid: u32) -> Result<f64, Failure> {
    let path = format!("/proc/{pid}/smaps_rollup");
    let text = std::fs::read_to_string(&path).map_err(|e| Failure::io("read", Path::new(&path), &e))?;
    let private = text.lines().filter(|l| l.starts_with("Private_Clean:") || l.starts_with("Private_Dirty:"));
    Ok(private.filter_map(|l| l.split_whitespace().nth(1)?.parse::<f64>().ok()).sum())
}

/// A process's proportional set size with its page tables, in KiB; `None` if it has ended.
pub fn proportional_kib(pid: u32) -> Option<f64> {
    let field = |file: &str, key: &str| {
        let text = std::fs::read_to_string(format!("/proc/{pid}/{file}")).ok()?;
        text.lines().find_map(|line| line.strip_prefix(key))?.split_whitespace().next()?.parse::<f64>().ok()
    };
    Some(field("smaps_rollup", "Pss:")? + field("status", "VmPTE:")?)
}

/// How many of the processes live.
pub fn alive(pids: &[u32]) -> usize {
    pids.iter().filter(|pid| Path::new(&format!("/proc/{pid}")).exists()).count()
}

/// The time that each barrier took. `asked` has the time at which the lead requested each of its steps; the first
/// `lead_before` of them precede the barriers.
pub fn barriers_us(asked: &[u64], outcomes: &Outcomes) -> Vec<f64> {
    let entries = asked.get(outcomes.lead_before as usize..).unwrap_or_default();
    entries.windows(2).map(|w| w[1].saturating_sub(w[0]) as f64).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_are_figures_that_were_measured() {
        let spread = Spread::of((1..=200).rev().map(f64::from).collect());
        assert_eq!(spread, Spread { p50: 100.0, p99: 198.0, max: 200.0 });
        assert_eq!(Spread::of(vec![3.0]), Spread { p50: 3.0, p99: 3.0, max: 3.0 });
        assert_eq!(Spread::of(vec![]), Spread::default());
    }

    #[test]
    fn only_the_corridor_counts_for_the_meetings() {
        let outcomes = Outcomes { lead_before: 2, ..Outcomes::default() };
        assert_eq!(barriers_us(&[0, 5, 10, 14, 20], &outcomes), [4.0, 6.0]);
        assert_eq!(barriers_us(&[0], &outcomes), [0.0; 0]);
    }

    #[test]
    fn this_process_has_memory_of_its_own() {
        assert!(private_kib(std::process::id()).expect("/proc is there") > 0.0);
        assert!(proportional_kib(std::process::id()) > Some(0.0) && proportional_kib(0).is_none());
        assert_eq!(alive(&[std::process::id(), 0]), 1);
    }
}
