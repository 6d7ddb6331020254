//! The blocked missions that the rounds of a project try again.

use lamma_machine::machine::service::ServiceView;

use crate::missions::{Mission, Missions, Phase};

/// Whether a mission is blocked, and rounds try it again. Any other one has to pass a check first.
pub(crate) fn is_left_out(core: &ServiceView, mission: &Mission) -> bool {
    core.is_project()
        && matches!(mission.phase(), Phase::Blocked { .. })
        && mission.bans().is_empty()
        && !mission.is_ordered()
        && !mission.stays()
        && !core.roster().available().is_empty()
}

/// Whether the world or the team has changed since such a mission was last tried.
pub(crate) fn has_new_chances(core: &ServiceView, missions: &Missions) -> bool {
    core.is_project() && missions.has_unusual(|it| it.phase().needs_check() && is_left_out(core, it))
}
