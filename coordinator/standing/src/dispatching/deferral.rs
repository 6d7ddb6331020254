//! Missions whose plan would stand still until a timed literal, such as an opening hour.
//!
//! A committed plan holds the places on its way. So beside other missions, such a mission stays queued until it is nearly due.

use lamma_machine::machine::service::ServiceView;
use lamma_rolling::RollingPlan;

use crate::missions::admission::independent;
use crate::missions::{Event, Key, Mission, Missions, Phase};
use crate::unavailable::Unavailable;

/// Whether other missions are under way or being planned, or are put off and due sooner.
pub(super) fn has_company(missions: &Missions, key: Key) -> bool {
    let (eligible, _) = independent(missions);
    let due = missions.get(key).and_then(|mission| mission.not_before);
    let is_under_way = |it: &Mission| match it.phase() {
        Phase::Planning { .. } => true,
        Phase::Deferred(_) => it.not_before < due,
        _ => eligible.contains(&it.key),
    };
    missions.submitted().any(|it| it.key != key && is_under_way(it))
}

/// Defers the missions that are not due while others have work, and releases them otherwise. A logical clock advances
/// only by steps, so there the plan itself has to bring the time about.
pub(super) fn defer_early_missions(core: &ServiceView, missions: &mut Missions) {
    let now = core.logical_time();
    let due_later = |mission: &Mission| mission.not_before.filter(|due| *due > now);
    for key in missions.unusual_keys(|it| it.phase().is_admissible() && due_later(it).is_some()) {
        if let Some(due) = missions.get(key).and_then(due_later).filter(|_| has_company(missions, key)) {
            missions.note(key, |mission| mission.escalation.reserved.clear());
            missions.apply(key, Event::TooEarly(due));
        }
    }
    for key in missions.unusual_keys(|mission| matches!(mission.phase(), Phase::Deferred(_))) {
        if missions.get(key).and_then(due_later).is_none() || !has_company(missions, key) {
            missions.apply(key, Event::Released);
        }
    }
}

/// Whether the robots have to wait for a mission's plan, since their steps would take the logical clock past its time.
pub(super) fn holds_logical_clock(
    core: &ServiceView,
    unavailable: &Unavailable,
    missions: &Missions,
    plan: Option<&RollingPlan>,
    eligible: &[Key],
) -> bool {
    if plan.is_some_and(RollingPlan::has_timed_obligations) {
        let is_next = |it: &Mission| it.escalation.approach.is_whole() && eligible.contains(&it.key);
        // A step that hangs may keep that plan waiting for good.
        return unavailable.stuck_steps().next().is_none()
            && missions.has_unusual(|it| it.is_being_planned() || is_next(it));
    }
    // Simulated steps need not take any longer than a search.
    let is_due = |it: &Mission| it.is_being_planned() && it.not_before.is_some();
    !core.view().status().has_executors && missions.has_unusual(is_due)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{add, goal, yard};

    #[test]
    fn an_early_mission_is_deferred_only_while_another_has_work() {
        let ((core, _), mut missions) = (yard(&[]), Missions::default());
        let [early, other] = ["(swept a)", "(swept b)"].map(|text| add(&core, &mut missions, goal(text)));
        missions.note(early, |mission| mission.not_before = Some(9.0));
        for (event, is_deferred) in [(Event::Started, true), (Event::Withdrawn(None), false)] {
            missions.apply(other, event);
            defer_early_missions(&core, &mut missions);
            assert_eq!(missions.is(early, |it| matches!(it.phase(), Phase::Deferred(_))), is_deferred);
        }
    }
}
