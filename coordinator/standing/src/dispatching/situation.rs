//! Collects what the dispatcher's plan has to know before it commits steps: each member's duty and pace, what is unavailable,
//! and the *horizon*, which is how many steps a robot is given ahead.

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::machine::service::ServiceView;
use lamma_planner::{GroundAct, Literal};
use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::{AgentId, Stage};
use lamma_rolling::{Availability, Duty, FailingStep, Outage, RollingPlan, Situation, Unended};
use lamma_structure::requirements;

use crate::context::Context;
use crate::lifecycle::outages::culprits;
use crate::missions::{Mission, Missions};
use crate::unavailable::{Sources, Unavailable};

/// A robot has steps for about this long, in microseconds, so that it does not wait for the coordinator. `HORIZON` has the
/// least and the most steps. A longer horizon makes robots slower to react, since committed steps cannot change.
const HORIZON_US: f64 = 250_000.0;
const HORIZON: (usize, usize) = (4, 8);

/// How many committed steps a robot may have that have not ended.
pub(super) fn horizon(core: &ServiceView) -> usize {
    let step_us = match core.view().status().has_executors {
        true => core.tempo().usual().map_or(HORIZON_US, |usual| usual.step_us),
        false => 1e3 * core.durations().step_ms as f64,
    };
    let status = core.view().status();
    // An executor that takes steps ahead has them open, and needs further ones behind those.
    let ahead = status.readiness.keys().map(|&agent| status.ahead(agent) + 2).max().unwrap_or(0);
    ((HORIZON_US / step_us.max(1.0)) as usize).clamp(HORIZON.0, HORIZON.1).max(ahead)
}

pub(super) fn situation(cx: &Context, missions: &Missions, plan: &RollingPlan) -> Situation {
    let reserving =
        missions.unusual(|mission| mission.is_active() && !mission.escalation.reserved.is_empty());
    let is_awaited = |step: &FailingStep| {
        missions.has_unusual(|mission| {
            culprits(mission).iter().any(|it| matches!(it, Outage::Charger(own) if own == step))
        })
    };
    Situation {
        availability: availability(cx, missions, plan),
        outages: cx.unavailable.in_force().cloned().collect(),
        failed_chargers: cx.robots.chargers.retries(cx.now(), is_awaited),
        unended: unended(&cx.core, &cx.unavailable),
        carried: carried(&cx.core, &cx.unavailable),
        long_step: Sources::long_step(&cx.core),
        staying: missions.unusual_keys(|it| it.stays() && !it.has_later_stage()).into_iter().collect(),
        reserved: reserving.flat_map(|mission| &mission.escalation.reserved).cloned().collect(),
    }
}

/// The steps of earlier epochs that can be waited for. A void one has no effects, and never becomes overdue.
fn carried(core: &ServiceView, unavailable: &Unavailable) -> Vec<(AgentId, GroundAct)> {
    let stuck = BTreeSet::from_iter(unavailable.stuck_steps());
    let valid = core.carried_attempts().filter(|attempt| core.view().status().stage(attempt) != Stage::Void);
    let steps = valid.map(|attempt| (attempt.agent, ground_act(&attempt.act)));
    steps.filter(|(_, act)| !stuck.contains(act)).collect()
}

/// The steps that hang or are held, and so count as done in the plan.
fn unended(core: &ServiceView, unavailable: &Unavailable) -> Vec<Unended> {
    let stuck = BTreeSet::from_iter(unavailable.stuck_steps());
    if stuck.is_empty() {
        return Vec::new();
    }
    let present = core.view().last_known_facts();
    let mut by_robot: BTreeMap<AgentId, Vec<Vec<Literal>>> = BTreeMap::new();
    for attempt in core.running_attempts() {
        let act = Some(ground_act(&attempt.act)).filter(|act| stuck.contains(act));
        let Some(action) = act.and_then(|act| core.interpreter().instantiate(&act).ok()) else { continue };
        let required = requirements(&action.precondition);
        let opposites = action.literal_effects().map(|(_, it)| Literal { holds: !it.holds, ..it.clone() });
        // A robot that has only begun to leave a place may still be there.
        let may_hold = |it: &Literal| present.contains(&it.atom) == it.holds || required.contains(&it);
        by_robot.entry(attempt.agent).or_default().insert(0, opposites.filter(may_hold).collect());
    }
    by_robot.into_values().map(Unended).collect()
}

/// The availability of each member.
fn availability(cx: &Context, missions: &Missions, plan: &RollingPlan) -> Vec<Availability> {
    let (tempo, now) = (cx.core.tempo(), cx.now());
    let mut all = vec![Availability { pace: 1.0, ..Availability::default() }; cx.core.team().members.len()];
    for member in cx.core.roster().available() {
        let agent = AgentId(member as u16);
        all[member].duty = if cx.robots.leaving.contains(&agent) { Duty::Leaving } else { Duty::Working };
        all[member].pace = tempo.pace(agent);
        all[member].ceiling = cx.robots.ceilings.of(agent, now);
        all[member].critical_level = cx.robots.critical_levels.get(&agent).copied();
    }
    for channel in cx.core.roster().available_channels() {
        all[channel].duty = Duty::Working;
    }
    for attempt in cx.core.carried_attempts() {
        let own = &mut all[attempt.agent.index()];
        own.busy_for = tempo.time_left(attempt.agent, now).unwrap_or(0.0);
        own.has_carried_step = true;
    }
    for attempt in tempo.overdue(now) {
        let duty = &mut all[attempt.agent.index()].duty;
        *duty = if *duty == Duty::Working { Duty::Stuck } else { Duty::Out };
    }
    let is_restricted = |mission: &Mission| !mission.bans().is_empty() || !mission.revoked.is_empty();
    let restricted = Vec::from_iter(missions.unusual(is_restricted));
    let loads = if restricted.is_empty() { Vec::new() } else { cx.loads(&plan.state().facts) };
    for mission in restricted {
        let objects = BTreeSet::from_iter(mission.objects());
        for load in loads.iter().filter(|load| objects.contains(&load.object)) {
            let own = &mut all[load.carrier.index()];
            own.load_bans.extend_from_slice(mission.bans());
            own.revoked.extend(mission.revoked_facts());
        }
    }
    all
}
