//! Missions that the dispatcher cannot take are planned together with all others, in rounds.
//!
//! Plans for single missions cannot group the work by tools or crews, and one robot's wait would close the windows of the
//! others' jobs. But no step begins while a round is planned, so a few missions without bids among many others get their
//! plans beside the dispatcher's work.

use std::collections::BTreeSet;

use lamma_machine::machine::service::{Service, ServiceView};
use lamma_rolling::RollingPlan;

use super::Dispatching;
use crate::epochs::{Cause, Epochs};
use crate::missions::escalation::Approach;
use crate::missions::{Event, Key, Mission, Missions, Phase};

/// Missions without bids are many if at least one in so many active missions is such a one.
const ONE_IN: usize = 4;

fn may_join(mission: &Mission) -> bool {
    let is_under_way = mission.phase().is_admissible()
        || matches!(mission.phase(), Phase::Checking(_) | Phase::Planning { .. } | Phase::Deferred(_));
    // A round has one set of prohibitions, and keeps an ordered mission for good. One whose robots stay needs it alone.
    let fits_a_round = mission.bans().is_empty() && !mission.is_ordered() && !mission.stays();
    is_under_way
        && fits_a_round
        && !mission.escalation.approach.needs_round()
        && mission.history.retry.may_be_planned_together()
}

/// The missions whose bids gave no jobs, if they are many.
fn many_without_bids(missions: &Missions) -> Vec<Key> {
    let keys = missions.unusual(|it| it.escalation.is_beyond_bids && may_join(it)).map(|mission| mission.key);
    let keys = Vec::from_iter(keys);
    if keys.len() > 1 && ONE_IN * keys.len() >= missions.active_count() { keys } else { Vec::new() }
}

/// The missions about an object whose facts a timed literal is yet to change. A robot's shift concerns them all.
fn with_windows(core: &ServiceView, missions: &Missions) -> Vec<Key> {
    let literals = core.semantics().into_iter().flat_map(|semantics| &semantics.timing.literals);
    let coming = literals.filter(|literal| literal.time > core.logical_time());
    let timed = BTreeSet::from_iter(coming.flat_map(|literal| &literal.atom.args));
    if timed.is_empty() {
        return Vec::new();
    }
    let has_shifts = timed.iter().any(|object| core.team().members.iter().any(|it| it.name == **object));
    let has_window = |mission: &&Mission| {
        may_join(mission) && (has_shifts || mission.objects().any(|it| timed.contains(&it)))
    };
    missions.submitted().filter(has_window).map(|mission| mission.key).collect()
}

impl Dispatching {
    /// Leaves the missions to rounds that the dispatcher cannot take. Says whether there were any.
    pub(super) fn plan_together(&self, core: &Service, epochs: &Epochs, missions: &mut Missions) -> bool {
        // Without a map, planned missions overlap as on a flow line already. In traffic, the dispatcher routes their work
        // better than a round, whose plan would also hold the places on its way while it waits.
        let suits = |plan: &RollingPlan| plan.has_map() && !plan.survey().structure.map.has_traffic();
        if missions.active_count() < 2
            || !self.plan.as_ref().is_some_and(suits)
            || !epochs.allows(core, Cause::Admission)
        {
            return false;
        }
        let keys = [many_without_bids(missions), with_windows(core, missions)].concat();
        for &key in &keys {
            missions.set_approach(key, Approach::Together);
            missions.apply(key, Event::Released);
        }
        !keys.is_empty()
    }
}
