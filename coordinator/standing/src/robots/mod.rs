//! What a standing team knows of its robots beyond the roster: who is leaving, paused, resting or stranded.

mod alarms;
mod ceilings;
mod chargers;
mod errors;
mod failures;
pub(super) mod range;
mod ranges;

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::machine::service::Members;
use lamma_protocol::{AgentId, Tick};

use crate::api::Alarm;
use crate::missions::{Mission, Missions};
use ceilings::Ceilings;
use chargers::Chargers;
use errors::Errors;
use failures::Failures;
pub(super) use failures::backoff_ms;
use ranges::Ranges;

#[derive(Debug, Default)]
pub(super) struct Robots {
    /// Those that go off duty when their steps are done.
    pub leaving: BTreeSet<AgentId>,
    /// Those that the operator has paused by name.
    pub paused: BTreeSet<AgentId>,
    /// Those whose running steps are to hold, by name or with the whole team.
    pub held: BTreeSet<AgentId>,
    pub failures: Failures,
    pub errors: Errors,
    /// The overdue attempts that an event has told of, each with since when it is overdue.
    pub overdue: BTreeMap<String, Tick>,
    pub ranges: Ranges,
    pub chargers: Chargers,
    pub ceilings: Ceilings,
    /// The level at which each robot has last refused a step until it has recharged. After a restart, it refuses again.
    pub critical_levels: BTreeMap<AgentId, f64>,
    /// The active ones, oldest first.
    pub alarms: Vec<Alarm>,
}

impl Robots {
    /// The robot gets work again at once.
    pub(crate) fn pardon(&mut self, agent: AgentId) {
        self.leaving.remove(&agent);
        self.failures.pardon(agent);
        self.ceilings.forget(agent);
        self.critical_levels.remove(&agent);
    }

    /// The robots that get no steps: those that are paused, or stay for a mission.
    pub(crate) fn halted(&self, roster: &Members, missions: &Missions) -> BTreeSet<AgentId> {
        let staying = missions
            .unusual(|it| it.staying().is_some())
            .filter_map(Mission::staying)
            .flat_map(|stay| &stay.robots);
        self.paused.iter().chain(staying).copied().filter(|agent| !roster.is_vacant(*agent)).collect()
    }

    /// Whether a robot is out that may return by itself.
    pub(crate) fn is_short_handed(&self, roster: &Members) -> bool {
        roster.is_short_handed() || !self.leaving.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{R1, R2};

    #[test]
    fn a_pardon_ends_leaving_but_no_pause() {
        let roster = Members::new(2);
        let mut robots = Robots { leaving: [R1].into(), paused: [R1, R2].into(), ..Robots::default() };
        assert!(robots.is_short_handed(&roster));
        robots.pardon(R1);
        assert!(!robots.is_short_handed(&roster));
        assert_eq!(robots.halted(&roster, &Missions::default()), [R1, R2].into());
    }
}
