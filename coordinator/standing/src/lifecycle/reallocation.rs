//! A standing team's mission has no plan with the robots that a chat model has allocated: the model is told why, and
//! allocates again. `verdicts` calls `reallocate`, and the model's answer comes to `reallocated`.

use lamma_lm::Rejection;
use lamma_machine::language::turn::Verdict;
use lamma_machine::machine::service::ServiceView;

use crate::missions::{Event, Key, Missions, Phase};

/// Holds a mission back until the model has answered. False if the model is not asked.
pub(crate) fn reallocate(core: &ServiceView, missions: &mut Missions, key: Key, why: &str) -> bool {
    let Some(mission) = missions.get(key) else { return false };
    let tries = mission.history.failed_allocations.len() as u32;
    let may_ask = mission.understanding.as_ref().is_some_and(|task| core.may_reallocate(task, tries));
    // While a step is in doubt, no other choice of robots would have a plan either.
    if !may_ask || mission.is_chore() || core.doubt(|_| true).is_some() {
        return false;
    }
    missions.edit(key, |it| it.history.failed_allocations.push(Rejection::Allocation.encode(why)));
    missions.apply(key, Event::Misallocated(why.into()))
}

/// Takes only the robots from the model's answer, since the user has already been shown the mission's meaning. If the
/// answer has none, the mission is tried with the old robots.
pub(crate) fn reallocated(missions: &mut Missions, key: Key, verdict: Verdict) {
    let directives = match verdict {
        Verdict::Act(directive) => vec![*directive],
        Verdict::Ask(_, offered) => offered,
        Verdict::Fail(..) => Vec::new(),
    };
    missions.edit(key, |mission| {
        if let Some(task) = &mut mission.understanding {
            task.take_allocation(directives.into_iter().filter_map(|directive| directive.mission));
        }
    });
    if missions.is(key, |mission| matches!(mission.phase(), Phase::Allocating(_))) {
        missions.apply(key, Event::Released);
    }
}
