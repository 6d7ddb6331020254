//! The fault `slow`.

use std::fmt;

use lamma_domains::seed::Seed;

use super::robots::Robots;
use super::target::Target;

/// Steps take longer than planned.
#[derive(Clone, Debug, PartialEq)]
pub struct Slowdown {
    /// Whose steps.
    pub target: Target,
    /// Steps that start from this logical time on.
    pub from: f64,
    /// For so many units, or to the end of the run.
    pub length: Option<f64>,
    /// How many times as long they take.
    pub factor: f64,
}

impl Slowdown {
    /// Whether a step that starts at this logical time is slow.
    pub(crate) fn covers(&self, start: f64) -> bool {
        self.starts().contains(&start)
    }

    /// The logical times at which slow steps start.
    pub(crate) fn starts(&self) -> std::ops::Range<f64> {
        self.from..self.length.map_or(f64::INFINITY, |length| self.from + length)
    }

    /// The slow robots.
    pub fn robots<'a>(&self, team: &Robots<'a>, seed: u64) -> Vec<&'a str> {
        self.target.robots(team, Seed::new(seed, &["slow"]))
    }
}

impl fmt::Display for Slowdown {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "slow {} at time {} by {}", self.target, self.from, self.factor)?;
        self.length.map_or(Ok(()), |length| write!(f, " for {length}"))
    }
}
