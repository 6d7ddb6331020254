//! The fault `slow`, which the released [`Fault`] has no variant for.

use std::fmt;

use lamma_domains::seed::Seed;

use super::grammar::Fault;
use super::outage::{Members, Onset, Outage};
use super::rate::FailureRate;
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

/// Anything that `--fault` takes.
#[derive(Clone, Debug, PartialEq)]
pub enum Injection {
    /// Any other fault.
    Fault(Fault),
    /// Such a fault with its time rounded down, and the exact time.
    Fractional(Fault, f64),
    /// An outage in logical time.
    Outage(Outage),
    /// `slow`.
    Slowdown(Slowdown),
    /// `fail` at a rate.
    Failures(FailureRate),
}

impl Slowdown {
    /// Whether a step that starts at this logical time is slow.
    pub fn covers(&self, start: f64) -> bool {
        self.starts().contains(&start)
    }

    /// The logical times at which slow steps start.
    pub(crate) fn starts(&self) -> std::ops::Range<f64> {
        self.from..self.length.map_or(f64::INFINITY, |length| self.from + length)
    }

    /// The slow robots.
    pub fn robots<'a>(&self, team: &[&'a str], seed: u64) -> Vec<&'a str> {
        self.target.robots(team, Seed::new(seed, &["slow"]))
    }
}

impl Injection {
    /// The [`Fault`] that it is, with its time rounded down.
    pub fn fault(&self) -> Option<&Fault> {
        match self {
            Injection::Fault(fault) | Injection::Fractional(fault, _) => Some(fault),
            Injection::Outage(_) | Injection::Slowdown(_) | Injection::Failures(_) => None,
        }
    }

    /// The robot that it names.
    pub fn robot(&self) -> Option<&str> {
        match self {
            Injection::Fault(fault) | Injection::Fractional(fault, _) => fault.robot(),
            Injection::Outage(Outage { members: Members::Robots(Target::Robot(name)), .. })
            | Injection::Slowdown(Slowdown { target: Target::Robot(name), .. })
            | Injection::Failures(FailureRate { target: Target::Robot(name), .. }) => Some(name),
            Injection::Outage(_) | Injection::Slowdown(_) | Injection::Failures(_) => None,
        }
    }

    /// Its logical time, if it has one.
    pub fn time(&self) -> Option<f64> {
        match self {
            Injection::Fault(fault) => fault.time().map(|time| time as f64),
            Injection::Fractional(_, time) | Injection::Outage(Outage { onset: Onset::Time(time), .. }) => {
                Some(*time)
            }
            Injection::Outage(Outage { onset: Onset::Step(..), .. }) => None,
            Injection::Slowdown(slowdown) => Some(slowdown.from),
            Injection::Failures(_) | Injection::Outage(Outage { onset: Onset::Rate(_), .. }) => Some(0.0),
        }
    }
}

impl fmt::Display for Slowdown {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "slow {} at time {} by {}", self.target, self.from, self.factor)?;
        self.length.map_or(Ok(()), |length| write!(f, " for {length}"))
    }
}

impl fmt::Display for Injection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Injection::Fault(fault) => fault.fmt(f),
            Injection::Fractional(fault, time) => {
                let (rounded, exact) = (format!(" at time {}", time.floor()), format!(" at time {time}"));
                f.write_str(&fault.to_string().replacen(&rounded, &exact, 1))
            }
            Injection::Outage(outage) => outage.fmt(f),
            Injection::Slowdown(slowdown) => slowdown.fmt(f),
            Injection::Failures(failures) => failures.fmt(f),
        }
    }
}
