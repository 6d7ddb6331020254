//! A mission's own invariants bind the whole team like rules, for as long as it is under way.

use lamma_pddl::internal::Formula;
use lamma_planner::WorldState;

use crate::dispatch::Restraints;
use crate::mission::constraints::MissionConstraint;
use crate::standing::Standing;
use crate::standing::state::store::Open;

fn invariants_of(mission: &Open) -> impl Iterator<Item = Formula> {
    let constraints = mission.bans().iter().filter_map(|ban| ban.constraint());
    constraints.filter(|it| matches!(it, MissionConstraint::Always { .. })).map(|it| it.formula())
}

impl Standing {
    /// The missions whose invariants are in force. One that waits behind another has to let that one pass.
    pub(super) fn guarding(&self) -> impl Iterator<Item = &Open> {
        self.store.submitted().filter(|mission| {
            (mission.is_planned || mission.has_begun())
                && mission.competes()
                && invariants_of(mission).next().is_some()
                && self.store.ahead_of(mission).is_none()
        })
    }

    /// Takes note of the invariants in force. Says whether they are others, which needs a new epoch.
    pub(super) fn renew_invariants(&mut self) -> bool {
        let invariants = Vec::from_iter(self.guarding().flat_map(invariants_of));
        std::mem::replace(&mut self.dispatching.invariants, invariants) != self.dispatching.invariants
    }

    /// What binds the dispatched steps that follow a state.
    pub(super) fn restraints(&self, state: &WorldState) -> Restraints {
        let restraints = self.core.restraints(state);
        match self.core.semantics() {
            Some(semantics) => {
                restraints.with_invariants(&self.dispatching.invariants, semantics.snapshot(state))
            }
            None => restraints,
        }
    }
}
