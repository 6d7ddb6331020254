//! Obstructed missions go on when what they need is back. A failing step is tried again now and then, since nothing else
//! tells of its repair.
//!
//! An *outage* is something that cannot be used now, such as a hanging step or a resting robot. A mission is
//! *obstructed* while it waits for outages, its *culprits*. In a *trial*, one mission may use a failing step again. A
//! standing team calls `follow_outages` in each turn.

use std::collections::BTreeSet;

use lamma_machine::machine::service::{Service, ServiceView};
use lamma_planning::plan::team_plan::ground_act;
use lamma_rolling::{FailingStep, Outage};

use crate::api::EventKind;
use crate::context::Context;
use crate::missions::escalation::Approach;
use crate::missions::{Event, Mission, Missions, Phase};
use crate::robots::{Robots, backoff_ms};
use crate::unavailable::Unavailable;

/// A failing step that has a way round it is avoided for at least this long. Each try may cost a robot a detour.
const AVOIDED_MS: u64 = 60_000;

pub(crate) fn culprits(mission: &Mission) -> &[Outage] {
    match mission.phase() {
        Phase::Obstructed { culprits, .. } => culprits,
        _ => &[],
    }
}

pub(crate) fn follow_outages(cx: &mut Context, missions: &mut Missions) {
    let resting = cx.robots.failures.resting(cx.core.now());
    cx.core.set_resting(resting);
    cx.core.set_halted(cx.robots.halted(cx.core.roster(), missions));
    forget_old_failures(&mut cx.core, &cx.unavailable, missions);
    let chargers = &cx.robots.chargers;
    if !chargers.is_empty() {
        cx.core.forget_failures(|act| chargers.is_dispatched(&FailingStep::by_anyone(&ground_act(act))));
    }
    cx.list_outages(missions);
    tell_of_overdue_steps(&cx.core, &mut cx.robots, missions);
    cx.robots.follow_alarms(&cx.core).into_iter().for_each(|event| missions.events.push(event));
    for key in missions.unusual_keys(|it| !culprits(it).iter().all(|outage| cx.unavailable.lists(outage))) {
        missions.apply(key, Event::Released);
    }
    // Checks run one at a time, and none is needed once the cause is over.
    let is_free_again = |it: &Mission| {
        matches!(it.phase(), Phase::Checking(None))
            && it.history.cut_off_by.as_ref().is_some_and(|outage| !cx.unavailable.lists(outage))
    };
    for key in missions.unusual_keys(is_free_again) {
        missions.note(key, |mission| mission.history.cut_off_by = None);
        missions.set_approach(key, Approach::Bids);
        missions.apply(key, Event::Released);
    }
    // Any repair may help: if two lifts hang, a mission names only one as its culprit, but can use either.
    if cx.unavailable.take_repair() {
        for key in missions.unusual_keys(|mission| !culprits(mission).is_empty()) {
            missions.apply(key, Event::CircumstancesChanged);
        }
        // After a repair, missions that a fault had sent to a planner try bids again: a search may take far longer, or
        // give up.
        let awaits_planner = |it: &Mission| it.is_being_planned() || matches!(it.phase(), Phase::Checking(_));
        for key in
            missions.unusual_keys(|mission| mission.escalation.is_due_to_fault && awaits_planner(mission))
        {
            missions.set_approach(key, Approach::Bids);
        }
    }
    retry_unproved(cx, missions);
    match cx.unavailable.mission_on_trial() {
        Some(key) if missions.is(key, Mission::is_active) => {}
        Some(_) => cx.unavailable.end_trial(cx.core.now()),
        None => begin_trial(&cx.core, &mut cx.unavailable, missions),
    }
}

fn tell_of_overdue_steps(core: &ServiceView, robots: &mut Robots, missions: &mut Missions) {
    if !robots.overdue.is_empty() {
        let open = BTreeSet::from_iter(core.view().status().attempts.iter().map(|attempt| &attempt.id));
        robots.overdue.retain(|id, _| open.contains(id));
    }
    for attempt in core.tempo().overdue(core.now()) {
        if robots.overdue.contains_key(&attempt.id) {
            continue;
        }
        robots.overdue.insert(attempt.id.clone(), core.now());
        let (robot, step) = (core.name_of(attempt.agent), core.team().describe(&attempt.act));
        missions.events.push(EventKind::Overdue { robot, step, attempt: attempt.id.clone() });
    }
}

/// Releases one mission in a turn, so that in an idle team each has the robots to itself.
fn retry_unproved(cx: &Context, missions: &mut Missions) {
    if !cx.unavailable.in_force().any(Outage::is_fault) {
        return;
    }
    let is_idle = missions.open().all(|it| !it.is_active() || it.phase().awaits_repair());
    let is_due = |it: &Mission| {
        !culprits(it).is_empty() && it.history.retry.is_due(cx.now(), cx.progress.steps_ended, is_idle)
    };
    let due = missions.unusual(is_due).next().map(|mission| mission.key);
    if let Some(key) = due {
        missions.apply(key, Event::Released);
    }
}

fn forget_old_failures(core: &mut Service, unavailable: &Unavailable, missions: &Missions) {
    let now = core.now();
    let old = unavailable.failing_steps().filter(|(_, tried_at)| tried_at.after_ms(AVOIDED_MS) <= now);
    let old: Vec<FailingStep> = old.map(|(step, _)| step.clone()).collect();
    // A mission that has met a failure may still be on its way round it.
    if !old.is_empty() && !missions.open().any(|it| it.is_active() && it.history.retry.has_failed_step()) {
        core.forget_failures(|act| old.iter().any(|step| step.is(&ground_act(act))));
    }
}

/// Starts a trial for one of the missions that wait only for failing steps.
fn begin_trial(core: &ServiceView, unavailable: &mut Unavailable, missions: &mut Missions) {
    if unavailable.failing_steps().next().is_none() {
        return;
    }
    let waits_for_repair = |mission: &Mission| {
        !culprits(mission).is_empty() && culprits(mission).iter().all(|it| matches!(it, Outage::Failing(_)))
    };
    let waiting = Vec::from_iter(missions.unusual(waits_for_repair));
    let is_due = |mission: &&Mission| {
        culprits(mission).iter().all(|outage| {
            // A mission that waits alone may have been submitted because of the repair, so only its own failures count.
            let own_pauses = mission.history.retry.pauses();
            let pauses = if waiting.len() == 1 { own_pauses } else { unavailable.trials(outage) };
            unavailable.since(outage).is_some_and(|at| at.after_ms(backoff_ms(pauses)) <= core.now())
        })
    };
    let chosen = waiting
        .iter()
        .copied()
        .rev()
        .filter(is_due)
        .max_by_key(|mission| mission.history.retry.trial_priority());
    let Some((key, steps)) = chosen.map(|mission| (mission.key, culprits(mission).to_vec())) else { return };
    unavailable.begin_trial(key, steps);
    missions.apply(key, Event::Released);
}
