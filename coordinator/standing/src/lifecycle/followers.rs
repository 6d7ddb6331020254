//! Binds a mission's [followers](lamma_planning::mission::same_robot), such as "then return to the dock", to the robots
//! that do its earlier work.

use std::collections::BTreeSet;

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::Name;
use lamma_planner::WorldState;
use lamma_planning::mission::same_robot::{Followers, is_open};
use lamma_planning::mission::understand::Subgoal;
use lamma_planning::plan::team_plan::ground_act;

use crate::missions::{Key, Missions};
use crate::progress::PlannedStep;

/// Takes note of a step that has ended.
pub(super) fn bind_followers(core: &ServiceView, missions: &mut Missions, step: &PlannedStep) {
    for &key in step.owners.iter().filter(|_| !step.gives_way) {
        update(core, missions, key, |followers, subgoals, past| {
            let act = ground_act(&step.act);
            let change = followers.change_of(&act, core.view().last_known_facts());
            followers.note_step(subgoals, (&act, &change), |leader| past.contains(&leader));
        });
    }
}

/// Settles the followers of the stage that a dispatched mission has just reached.
pub(crate) fn settle_followers(core: &ServiceView, missions: &mut Missions, key: Key) {
    let workers = Vec::from_iter(missions.get(key).iter().flat_map(|it| &it.status.robots).map(Name::new));
    update(core, missions, key, |followers, subgoals, past| {
        let is_past = |leader: usize| past.contains(&leader);
        let state: WorldState = core.world_state().unwrap_or_default();
        followers.settle(subgoals, &state, is_past);
        // Steps that end while the coordinator is down are not followed, but the journal has their robots.
        let is_due = |subgoal: &&Subgoal| is_open(subgoal) && subgoal.after.iter().all(|&it| is_past(it));
        let unbound = subgoals.iter().filter(is_due).flat_map(|subgoal| subgoal.after.clone());
        for leader in BTreeSet::from_iter(unbound) {
            workers.iter().for_each(|robot| followers.bind(subgoals, leader, robot));
        }
        followers.settle(subgoals, &state, is_past);
    });
}

/// Lets `change` bind the open followers of a mission, given the sub-goals that are reached.
fn update(
    core: &ServiceView,
    missions: &mut Missions,
    key: Key,
    change: impl FnOnce(&Followers<'_>, &mut [Subgoal], &BTreeSet<usize>),
) {
    let Some(mission) = missions.get(key).filter(|mission| mission.subgoals().any(is_open)) else { return };
    let mut subgoals = Vec::from_iter(mission.subgoals().cloned());
    let followers = Followers::of(&subgoals, core.team(), core.interpreter());
    change(&followers, &mut subgoals, &(&mission.reached | &mission.past));
    if !mission.subgoals().eq(&subgoals) {
        missions.keep(key, |mission| {
            if let Some(understanding) = &mut mission.understanding {
                understanding.subgoals = subgoals;
            }
        });
    }
}
