//! Outages in logical time.

use lamma_bus::faulty::Moment;
use lamma_domains::seed::Seed;
use lamma_protocol::OutageCause;

use super::robots::Robots;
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
    /// One robot, a kind, or a share of them.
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
    pub fn robots<'a>(&self, team: &Robots<'a>, seed: u64) -> Vec<&'a str> {
        match &self.members {
            Members::Robots(target) => target.robots(team, Seed::new(seed, &[self.cause.name()])),
            Members::Coordinator => Vec::new(),
            Members::All => team.names().to_vec(),
        }
    }

    /// The member or the kind that it names. The member may also be the equipment.
    pub fn robot(&self) -> Option<&str> {
        if let Members::Robots(Target::Robot(name)) = &self.members { Some(name) } else { None }
    }

    /// Whether the coordinator is silent.
    pub(crate) fn hits_coordinator(&self) -> bool {
        matches!(self.members, Members::Coordinator | Members::All)
    }

    /// Whether the seed has a part in it.
    pub fn is_drawn(&self) -> bool {
        matches!(self.onset, Onset::Rate(rate) if rate > 0.0)
            || matches!(self.members, Members::Robots(Target::Share(share)) if share > 0.0 && share < 1.0)
    }
}
