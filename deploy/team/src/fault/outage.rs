//! Outages in logical time, which the released [`Fault`](super::grammar::Fault) has no variant for.

use std::fmt;

use lamma_domains::seed::Seed;
use lamma_protocol::internal::OutageCause;

use super::grammar::{Moment, Point};
use super::target::Target;

/// The longest outage and the longest detection delay, in logical time.
pub const LONGEST_OUTAGE: f64 = 1e6;

/// Members are silent for a span of logical time.
#[derive(Clone, Debug, PartialEq)]
pub struct Outage {
    /// Why.
    pub cause: OutageCause,
    /// Who.
    pub members: Members,
    /// From when.
    pub onset: Onset,
    /// For how long, if not for ever.
    pub length: Option<f64>,
}

/// Whom an outage silences.
#[derive(Clone, Debug, PartialEq)]
pub enum Members {
    /// One robot, or a share of them.
    Robots(Target),
    /// The coordinator.
    Coordinator,
    /// The robots and the coordinator.
    All,
}

/// When an outage begins.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Onset {
    /// At a logical time.
    Time(f64),
    /// At a step of its robot.
    Step(Moment, u64),
    /// So often in a unit of logical time on average, for each member independently.
    Rate(f64),
}

impl Outage {
    /// The silent robots.
    pub fn robots<'a>(&self, team: &[&'a str], seed: u64) -> Vec<&'a str> {
        match &self.members {
            Members::Robots(target) => target.robots(team, Seed::new(seed, &[self.cause.name()])),
            Members::Coordinator => Vec::new(),
            Members::All => team.to_vec(),
        }
    }

    /// The member that it names, which may also be the equipment.
    pub fn robot(&self) -> Option<&str> {
        if let Members::Robots(Target::Robot(name)) = &self.members { Some(name) } else { None }
    }

    /// Whether the coordinator is silent.
    pub fn hits_coordinator(&self) -> bool {
        matches!(self.members, Members::Coordinator | Members::All)
    }

    /// Whether the seed has a part in it.
    pub fn is_drawn(&self) -> bool {
        matches!(self.onset, Onset::Rate(rate) if rate > 0.0)
            || matches!(self.members, Members::Robots(Target::Share(share)) if share > 0.0 && share < 1.0)
    }
}

impl fmt::Display for Outage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ", self.cause.name())?;
        match (&self.members, self.onset) {
            (Members::Robots(Target::Share(1.0)), Onset::Rate(_)) => f.write_str("each")?,
            (Members::Robots(target), _) => target.fmt(f)?,
            (Members::Coordinator, _) => f.write_str("coordinator")?,
            (Members::All, _) => f.write_str("all")?,
        }
        match self.onset {
            Onset::Time(time) => write!(f, " at time {time}")?,
            Onset::Step(moment, step) => Point::Step(moment, step).fmt(f)?,
            Onset::Rate(rate) => write!(f, " at rate {rate}")?,
        }
        let word = if self.cause == OutageCause::Kill { "back" } else { "for" };
        self.length.map_or(Ok(()), |length| write!(f, " {word} {length}"))
    }
}
