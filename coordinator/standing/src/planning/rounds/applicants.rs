//! Which of a standing team's waiting missions join the next round. It gives `missions::admission` the team's capacity
//! and free robots, and applies the decision. A *chore* is a mission that the team gives itself.

use std::collections::BTreeMap;

use super::lookahead::takers;
use crate::context::Context;
use crate::missions::admission::{Admission, Room, admit};
use crate::missions::{Chore, Event, Key, Mission, Missions, Reason};
use crate::progress::Progress;

/// Missions that a round plans at once: for each robot, and at least. Higher limits give the planner more to combine,
/// but make planning slower.
const RUNNING_PER_ROBOT: usize = 2;
const MIN_RUNNING: usize = 4;

pub(super) fn room(cx: &Context, missions: &Missions) -> Room {
    let capacity = (RUNNING_PER_ROBOT * cx.core.team().robot_count()).max(MIN_RUNNING);
    if cx.core.is_project() {
        return Room { capacity: usize::MAX, free_robots: usize::MAX, mixes_ranks: true };
    }
    // Without any robot, missions are admitted all the same, so that the round reports them as blocked.
    if !cx.core.view().status().has_executors || cx.core.roster().available().is_empty() {
        return Room { capacity, free_robots: usize::MAX, mixes_ranks: false };
    }
    let none_running = !missions.submitted().any(Mission::is_running);
    Room {
        capacity,
        free_robots: takers(cx, missions).len().max(usize::from(none_running)),
        mixes_ranks: false,
    }
}

/// Decides which missions are admitted, and gives each of the others its reason for waiting.
pub(super) fn admission(cx: &Context, missions: &mut Missions) -> Admission {
    let mut admission = admit(missions, room(cx, missions), &displaced(cx, missions));
    for (key, why) in admission.held.drain(..) {
        missions.apply(key, Event::Waits(Some(why)));
    }
    admission
}

/// The waiting missions whose load is on a robot that works for a more urgent mission. A carried load is delivered
/// first, so admitting them would undo the preemption.
fn displaced(cx: &Context, missions: &Missions) -> BTreeMap<Key, Reason> {
    let queued = Vec::from_iter(
        missions
            .submitted()
            .filter(|it| !cx.core.is_project() && it.is_active() && !it.is_running() && it.has_begun()),
    );
    let state = (!queued.is_empty()).then(|| cx.core.expected_state()).flatten();
    let mut displaced = BTreeMap::new();
    for load in state.iter().flat_map(|state| cx.loads(&state.facts)) {
        for mission in queued.iter().filter(|mission| mission.names(&load.object)) {
            if let Some(urgent) =
                cx.progress.missions_of(missions, load.carrier).find(|other| other.rank() > mission.rank())
            {
                let robot = cx.core.name_of(load.carrier);
                displaced.insert(mission.key, Reason::Displaced { mission: urgent.id().into(), robot });
            }
        }
    }
    displaced
}

/// The next chore to admit. One at a time, so that it is clear which has no plan.
pub(super) fn waiting_chore(progress: &Progress, missions: &Missions) -> Option<Key> {
    let is_free = |chore: Chore| chore.robot().is_none_or(|robot| !progress.has_work(missions, robot));
    let mut waiting = missions.chores().filter(|it| it.phase().is_admissible() && !it.is_running());
    waiting.find(|it| Chore::of(it.key).is_some_and(is_free)).map(|chore| chore.key)
}
