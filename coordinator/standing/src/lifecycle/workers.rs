//! Which robots have worked on a standing team's mission, also across a restart of the coordinator.
//!
//! A robot counts once one of its steps is seen to begin or to end. A coordinator that is down sees neither, and
//! dispatched steps are not journalled. So each *grant*, the handing of a mission's step to a robot, is journalled. If
//! the goal then comes to hold without any other step, the granted robots have done the work.

use std::collections::BTreeSet;

use lamma_machine::machine::service::ServiceView;
use lamma_protocol::AgentId;
use lamma_rolling::RollingPlan;

use crate::missions::{Granted, Key, Missions};
use crate::progress::{Grant, Progress};

/// Lists a robot among those that work on a mission.
pub(super) fn add_worker(core: &ServiceView, missions: &mut Missions, key: Key, agent: AgentId) {
    let name = core.name_of(agent);
    if !missions.is(key, |mission| !mission.status.robots.contains(&name)) {
        return;
    }
    let now = core.now();
    let members = &core.team().members;
    // Only a mission that names its robots gets a note about them.
    let names_robots = missions
        .is(key, |it| it.understanding.iter().any(|task| !task.notes_on_absent(&name, &[]).is_empty()));
    let available = if names_robots { core.roster().available() } else { Vec::new() };
    let available = Vec::from_iter(available.into_iter().map(|member| members[member].name.clone()));
    missions.edit(key, |mission| {
        let notes = mission.understanding.iter().flat_map(|it| it.notes_on_absent(&name, &available));
        let new = Vec::from_iter(notes.filter(|note| !mission.status.assumptions.contains(note)));
        mission.status.assumptions.extend(new);
        mission.status.robots.push(name.clone());
        mission.status.first_step_ms = mission.status.first_step_ms.or(Some(mission.age_ms(now)));
        // Steps taken while the coordinator was down are not counted, and a count of 0 would say that the mission
        // needed no step.
        mission.status.steps = mission.status.steps.map(|steps| steps.max(1));
        mission.granted.robots.remove(&agent);
    });
}

/// Records the new grants in their missions. The journal has them before the robots hear of the steps.
pub(crate) fn note_grants(
    core: &ServiceView,
    progress: &mut Progress,
    missions: &mut Missions,
    plan: Option<&RollingPlan>,
) {
    for Grant { key, agent, step, is_first } in std::mem::take(&mut progress.new_grants) {
        // Earlier grants are void: their steps have not reached the goal, if they were taken at all.
        if is_first {
            forget_grants(missions, key);
        }
        let Some(mission) = missions.get(key) else { continue };
        if mission.is_chore() || core.team().is_channel(agent.index()) {
            continue;
        }
        if mission.stays() {
            let staying: BTreeSet<AgentId> = match plan.filter(|_| progress.is_dispatched()) {
                Some(plan) => plan.arrivals(key).map(|member| AgentId(member as u16)).collect(),
                // A mission that stays has a round to itself, and all of its robots stay.
                None => mission.granted.staying.iter().copied().chain([agent]).collect(),
            };
            if staying != mission.granted.staying {
                missions.keep(key, |mission| mission.granted.staying = staying);
            }
        }
        let name = core.name_of(agent);
        if missions.is(key, |it| !it.granted.robots.contains_key(&agent) && !it.status.robots.contains(&name))
        {
            missions.keep(key, |mission| mission.granted.robots.extend([(agent, step)]));
        }
    }
}

fn forget_grants(missions: &mut Missions, key: Key) {
    if missions.is(key, |mission| !mission.granted.is_empty()) {
        missions.keep(key, |mission| mission.granted = Granted::default());
    }
}

/// Once an epoch is over, its steps that have not been seen were taken back.
pub(super) fn close_grants(core: &ServiceView, progress: &mut Progress, missions: &mut Missions) {
    let followed = progress.epoch();
    let present = core.view().frame().map(|frame| frame.epoch());
    let Some(present) = present.filter(|epoch| *epoch > followed) else { return };
    let keys = std::mem::take(&mut progress.granted);
    // Only the frames of the very next epoch say how far the robots have got.
    if present == followed.next() {
        keys.into_iter().for_each(|key| forget_grants(missions, key));
    }
}

/// After a restart: drops the grants whose steps the next epoch has taken back, so that their robots get no credit if
/// an observation makes the goal true.
pub(super) fn drop_revoked_grants(core: &ServiceView, progress: &Progress, missions: &mut Missions) {
    let Some(frame) = core.view().frame().filter(|_| progress.is_unknown()) else { return };
    let status = core.view().status();
    let mut revoked = Vec::new();
    for mission in missions.submitted() {
        for (&agent, &(epoch, step)) in &mission.granted.robots {
            // Steps that were open when their epoch closed may have ended since. Only its executor says how many there can be.
            let is_known = !status.has_executors || status.readiness.contains_key(&agent);
            let first_revoked = frame.closed(agent).index() + status.ahead(agent).max(1);
            if is_known && frame.epoch() == epoch.next() && step.index() >= first_revoked {
                revoked.push((mission.key, agent));
            }
        }
    }
    for (key, agent) in revoked {
        missions.keep(key, |mission| {
            mission.granted.robots.remove(&agent);
            mission.granted.staying.remove(&agent);
        });
    }
}

/// Called when a mission's goal holds. If its last steps could not be followed, credits the robots that were granted
/// them.
pub(super) fn credit_unseen_steps(
    core: &ServiceView,
    progress: &Progress,
    missions: &mut Missions,
    key: Key,
) {
    let unseen = missions.get(key).filter(|_| !progress.granted.contains(&key));
    let Some(Granted { robots, staying }) = unseen.map(|mission| mission.granted.clone()) else { return };
    let robots = BTreeSet::from_iter(robots.into_keys());
    for &agent in &robots {
        add_worker(core, missions, key, agent);
    }
    missions.note(key, |mission| {
        if !staying.is_empty() {
            mission.arrived = staying;
        } else if mission.arrived.is_empty() {
            mission.arrived = robots;
        }
    });
}
