//! A mission's own invariants bind the whole team like rules, for as long as it is under way.
//!
//! An invariant is an `always` constraint. `Restraints` are the prohibitions and monitors that each dispatched step is judged by.

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::Formula;
use lamma_planner::WorldState;
use lamma_planning::mission::constraints::MissionConstraint;
use lamma_rolling::Restraints;

use crate::missions::{Mission, Missions};

fn invariants_of(mission: &Mission) -> impl Iterator<Item = Formula> {
    let constraints = mission.bans().iter().filter_map(|ban| ban.constraint());
    constraints.filter(|it| matches!(it, MissionConstraint::Always { .. })).map(|it| it.formula())
}

/// The missions whose invariants are in force. One that waits behind another has to let that one pass.
pub(super) fn guarding(missions: &Missions) -> impl Iterator<Item = &Mission> {
    missions.unusual(|mission| {
        (mission.history.has_had_plan || mission.has_begun())
            && mission.competes()
            && invariants_of(mission).next().is_some()
            && missions.ahead_of(mission).is_none()
    })
}

/// The invariants that bind the committed steps.
#[derive(Default)]
pub(super) struct Invariants(Vec<Formula>);

impl Invariants {
    /// Takes note of the invariants in force. Says whether they have changed, which needs a new epoch.
    pub(crate) fn renew(&mut self, missions: &Missions) -> bool {
        let invariants = Vec::from_iter(guarding(missions).flat_map(invariants_of));
        std::mem::replace(&mut self.0, invariants) != self.0
    }

    /// What binds the dispatched steps that follow a state.
    pub(crate) fn restraints(&self, core: &ServiceView, state: &WorldState) -> Restraints {
        let restraints = core.restraints(state);
        match core.semantics() {
            Some(semantics) => restraints.with_invariants(&self.0, semantics.snapshot(state)),
            None => restraints,
        }
    }
}
