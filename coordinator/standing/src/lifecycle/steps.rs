//! Follows a standing team's steps as they begin, end and fail, and books them to their missions and robots.
//!
//! `Standing` calls `follow` when its turn finds a new *frame*, a published version of the world state. A step's
//! *owners* are the missions that it serves. A robot whose steps keep failing *rests* for a while. A step is *carried
//! over* if it keeps running into a new epoch.

use std::collections::BTreeSet;

use lamma_machine::machine::service::{Activity, Service, ServiceView};
use lamma_pddl::Name;
use lamma_planning::conduct::ledger::Ledger;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::attempt::{LOW_BATTERY, begins_with, is_obstructed};
use lamma_protocol::message::{Act, Cause as RefusalCause, Refusal};
use lamma_protocol::status::Attempt;
use lamma_protocol::{AgentId, Epoch};
use lamma_rolling::{FailingStep, Outage, RollingPlan};

use super::endings::fail;
use super::followers::bind_followers;
use super::full_batteries::{follow_refills, full_level, give_up_on_charge};
use super::jobs::{note_ends, note_step};
use super::stays::note_worker;
use super::tidying::book;
use super::verdicts::obstruct;
use super::workers::{add_worker, close_grants, drop_revoked_grants};
use crate::api::Notice;
use crate::context::Context;
use crate::epochs::Cause;
use crate::missions::retry::AfterFailedStep;
use crate::missions::{Event, Key, Mission, Missions, Phase};
use crate::outbox::Outbox;
use crate::progress::{PlannedStep, Progress};
use crate::unavailable::{Streaks, Unavailable};
use crate::vocabulary::Vocabulary;

/// Takes note of what a new frame shows.
pub(crate) fn follow(
    cx: &mut Context,
    missions: &mut Missions,
    outbox: &mut Outbox,
    plan: Option<&RollingPlan>,
) {
    let ended = follow_ended_steps(&cx.core, &mut cx.progress, missions, outbox);
    if let Some(plan) = plan {
        follow_refills(cx, missions, plan, &ended);
    }
    for (agent, PlannedStep { act, .. }) in ended {
        cx.progress.steps_ended += 1;
        cx.robots.failures.succeeded(agent, &act);
        cx.robots.errors.succeeded(agent, &act);
        if !cx.robots.chargers.is_empty() {
            cx.robots.chargers.succeeded(&ground_act(&act));
        }
        if plan.is_some_and(|plan| plan.is_refill(&Name::new(&act.action))) {
            cx.robots.ranges.set(agent, None);
        }
        note_success(&mut cx.core, &cx.unavailable, &mut cx.streaks, &act);
    }
    follow_failures(cx, missions, plan);
    follow_attempts(&cx.core, &mut cx.progress, missions);
    adopt_attempts(cx, missions);
    drop_revoked_grants(&cx.core, &cx.progress, missions);
    close_grants(&cx.core, &mut cx.progress, missions);
}

/// Gives the steps that have ended since the last look.
fn follow_ended_steps(
    core: &ServiceView,
    progress: &mut Progress,
    missions: &mut Missions,
    outbox: &mut Outbox,
) -> Vec<(AgentId, PlannedStep)> {
    let mut ended = Vec::new();
    let epoch = progress.epoch();
    for agent in progress.members() {
        let done = match core.view().frame() {
            Some(frame) if frame.epoch() == epoch => frame.progress(agent).index(),
            Some(frame) if frame.epoch() == epoch.next() => {
                // A simulated step that continues is sure to end as planned.
                frame.closed(agent).index() + usize::from(core.has_continuing_step(epoch, agent))
            }
            _ => break,
        };
        let before = progress.set_done(agent, done);
        if before == Some(done) {
            continue;
        }
        for index in before.unwrap_or(0)..done {
            let Some(step) = progress.nth(agent, index).cloned() else { break };
            let is_restored = before.is_none() && progress.restored >= Some(epoch);
            if progress.count_end(agent, index) && !is_restored {
                count(missions, &step);
                note_step(core, progress, missions, &step, None);
            }
            credit(core, progress, missions, &step, agent);
            bind_followers(core, missions, &step);
            book(core, missions, (&step.act, step.owners.iter().copied()), Ledger::note_done);
            ended.push((agent, step));
        }
        for index in before.map_or(0, |before| before + 1)..=done {
            let step = progress.nth(agent, index).and_then(|step| {
                let mission = missions.get(*step.owners.first()?)?;
                Some((mission.id().to_owned(), core.team().describe(&step.act)))
            });
            outbox.notices.push_back(Notice::Step { robot: core.name_of(agent), step });
        }
    }
    ended
}

fn note_success(core: &mut Service, unavailable: &Unavailable, streaks: &mut Streaks, act: &Act) {
    core.note_success(act);
    streaks.succeeded(act);
    let failing = unavailable.failing_steps().map(|(step, _)| step);
    let mended = Vec::<FailingStep>::from_iter(failing.filter(|step| step.is(&ground_act(act))).cloned());
    for step in mended {
        core.forget_failures(|other| step.is(&ground_act(other)));
    }
}

/// Raises the step count of the step's missions. That alone is not worth a record in the journal.
fn count(missions: &mut Missions, step: &PlannedStep) {
    for &key in step.owners.iter().filter(|_| !step.gives_way) {
        missions.note(key, |mission| mission.status.steps = mission.status.steps.map(|steps| steps + 1));
    }
}

/// Notes that the robot works on the step's missions.
fn credit(
    core: &ServiceView,
    progress: &Progress,
    missions: &mut Missions,
    step: &PlannedStep,
    agent: AgentId,
) {
    if step.gives_way || core.team().is_channel(agent.index()) {
        return;
    }
    for &key in &step.owners {
        if !step.is_transient && missions.is(key, Mission::stays) {
            note_worker(progress, missions, key, agent);
        }
        add_worker(core, missions, key, agent);
        for partner in core.robots_in(&step.act).iter().skip(1).filter_map(|name| core.team().member(name)) {
            add_worker(core, missions, key, AgentId(partner as u16));
        }
    }
}

fn follow_attempts(core: &ServiceView, progress: &mut Progress, missions: &mut Missions) {
    let attempts = &core.view().status().attempts;
    let open = BTreeSet::from_iter(attempts.iter().map(|attempt| attempt.id.as_str()));
    let is_open = |id: &String| open.contains(id.as_str());
    // Ended attempts are dropped without a journal record: a restarted team drops them here again.
    for key in missions.keys(|mission| !mission.attempts.iter().all(is_open)) {
        missions.note(key, |mission| {
            mission.attempts.retain(is_open);
            note_ends(core, mission);
        });
        if !progress.is_dispatched() || !missions.is(key, Mission::is_running) {
            missions.touch();
        }
    }
    let is_new = |step: &&PlannedStep, id: &String| {
        let mut owners = step.owners.iter().filter_map(|key| missions.get(*key));
        !(step.gives_way && step.is_transient) && owners.any(|mission| !mission.attempts.contains(id))
    };
    let begun = attempts.iter().filter_map(|Attempt { id, epoch, agent, step, .. }| {
        let planned = progress.step(*epoch, *agent, *step).filter(|step| is_new(step, id))?;
        Some((id.clone(), *agent, step.index(), planned.clone()))
    });
    for (id, agent, index, step) in Vec::from_iter(begun) {
        if progress.count_begin(agent, index) {
            count(missions, &step);
        }
        note_step(core, progress, missions, &step, Some(&id));
        credit(core, progress, missions, &step, agent);
        for &key in &step.owners {
            let add = |mission: &mut Mission| mission.attempts.extend([id.clone()]);
            if step.is_transient { missions.note(key, add) } else { missions.edit(key, add) }
        }
    }
}

/// Work that was dispatched before a restart belongs to the missions that name its objects.
fn adopt_attempts(cx: &Context, missions: &mut Missions) {
    if !cx.progress.is_unknown() {
        return;
    }
    let is_unknown = |attempt: &&Attempt| {
        !cx.vocabulary.is_move(&attempt.act.action)
            && missions.open().all(|it| !it.attempts.contains(&attempt.id))
    };
    let unknown = Vec::from_iter(cx.core.view().status().attempts.iter().filter(is_unknown).cloned());
    let Some(facts) = unknown.first().and_then(|_| cx.core.view().state()) else { return };
    let loads = cx.loads(&facts);
    for Attempt { id, agent, act, .. } in unknown {
        let robot = Name::new(cx.core.name_of(agent));
        // The robot's own place is left out, since other missions name it too.
        let own =
            facts.iter().filter(|it| it.args.contains(&robot) && loads.iter().all(|load| load.fact != **it));
        let others = BTreeSet::from_iter(own.flat_map(|fact| &fact.args).chain([&robot]));
        let objects =
            Vec::from_iter(act.args.iter().map(Name::new).filter(|object| !others.contains(object)));
        for key in missions.keys(|mission| objects.iter().any(|object| mission.names(object))) {
            missions.edit(key, |mission| mission.attempts.extend([id.clone()]));
        }
    }
}

/// Marks the missions as running whose last step runs from before a restart. The dispatcher would not start them, since
/// it has no further step to hand out for them.
pub(super) fn start_carried_missions(core: &ServiceView, missions: &mut Missions) {
    if core.activity() != Activity::Dispatching {
        return;
    }
    let is_under_way = |mission: &Mission| {
        matches!(mission.phase(), Phase::Ready(None))
            && !mission.is_chore()
            && (mission.has_begun() || !mission.granted.is_empty())
            && core.running_attempts().any(|attempt| may_serve(core, attempt, mission))
    };
    for key in missions.keys(is_under_way) {
        missions.apply(key, Event::Started);
    }
}

/// Whether a step is the mission's, or may be: the journal does not say which mission a move from before a restart serves.
pub(super) fn may_serve(core: &ServiceView, attempt: &Attempt, mission: &Mission) -> bool {
    if !mission.attempts.is_empty() {
        return mission.attempts.contains(&attempt.id);
    }
    let robot = core.team().members[attempt.agent.index()].name.as_str();
    attempt.epoch < core.epoch()
        && (mission.granted.robots.contains_key(&attempt.agent)
            || mission.status.robots.iter().any(|it| it == robot))
}

/// Counts the executors' failures that the newest frame shows for the first time.
fn follow_failures(cx: &mut Context, missions: &mut Missions, plan: Option<&RollingPlan>) {
    for (attempt, reason) in cx.core.view().status().failed.clone() {
        if !cx.robots.failures.is_new(attempt.agent, &attempt.id) {
            continue;
        }
        let mut owners = cx.progress.owners(attempt.epoch, attempt.agent, attempt.step);
        owners.extend(missions.keys(|mission| mission.attempts.contains(&attempt.id)));
        if let Some((plan, level)) =
            plan.and_then(|plan| Some((plan, full_level(cx, plan, &attempt, &reason)?)))
        {
            cx.robots.ceilings.note(attempt.agent, level, cx.core.now());
            cx.core.note_success(&attempt.act);
            cx.core.forget_failures(|act| *act == attempt.act);
            cx.core.forget_replans();
            cx.epochs.request(&mut cx.core, Cause::Outcome);
            give_up_on_charge(cx, missions, plan, attempt.agent, &owners);
            // A planner knows nothing of the ceiling, and might ask for the same step for ever.
            owners.retain(|key| missions.is(*key, |it| !it.is_withdrawing()));
            charge(&cx.core, &cx.vocabulary, &mut cx.unavailable, missions, &owners, &attempt.act, &reason);
            continue;
        }
        if begins_with(&reason, LOW_BATTERY)
            && let Some(level) =
                plan.and_then(|plan| plan.level(attempt.agent.index(), &cx.core.world_state()?))
        {
            cx.robots.critical_levels.insert(attempt.agent, level);
        }
        if !attempt.stop {
            cx.robots.errors.failed(attempt.agent, &attempt.act, &reason);
        }
        let act = ground_act(&attempt.act);
        if !attempt.stop && cx.progress.is_dispatched() && plan.is_some_and(|plan| plan.is_charging(&act)) {
            cx.robots.chargers.failed(&act, cx.core.now());
            cx.robots.ceilings.forget(attempt.agent);
            cx.core.forget_replans();
            cx.epochs.request(&mut cx.core, Cause::Outcome);
            cx.list_outages(missions);
            continue;
        }
        // Any robot may take a failing step that one mission is trying again, so the failure counts for that mission.
        // Otherwise a robot that takes the step to refill would fail at it without end.
        owners.extend(cx.unavailable.mission_trying(&act));
        owners.retain(|key| missions.get(*key).is_some());
        if owners.is_empty() {
            continue;
        }
        // The present plan has counted on a step that was carried over.
        if attempt.epoch < cx.core.epoch() {
            // A vehicle is off duty before its order is cancelled, so that step has always been carried over.
            if is_obstructed(&reason) {
                cx.core.count_failure(&attempt.act, &reason);
            }
            cx.epochs.request(&mut cx.core, Cause::Outcome);
        }
        if !attempt.stop {
            let failed = cx.streaks.failed(&attempt.act, cx.core.now());
            if !failed.is_empty() {
                cx.core.avoid(failed);
                cx.list_outages(missions);
            }
            charge(&cx.core, &cx.vocabulary, &mut cx.unavailable, missions, &owners, &attempt.act, &reason);
            rest(cx, missions, &attempt, &reason, &owners);
        }
    }
}

fn rest(cx: &mut Context, missions: &mut Missions, attempt: &Attempt, reason: &str, owners: &BTreeSet<Key>) {
    let (agent, now) = (attempt.agent, cx.now());
    let mut loads = cx.loads(cx.core.view().last_known_facts());
    loads.retain(|load| load.carrier == agent);
    let act = ground_act(&attempt.act);
    let is_avoided = cx.unavailable.failing_steps().any(|(step, _)| step.is_but_for_the_actor(&act));
    let handles_load = loads.iter().any(|load| act.args.contains(&load.object));
    // The step's arguments name the door or lift, which may be what is broken.
    let last = format!("{}: {reason}", cx.core.team().describe(&attempt.act));
    // Neither a channel nor a robot is to blame for a door that keeps failing, and a robot would rest in the others' way.
    if cx.core.team().is_channel(agent.index())
        || is_avoided && !handles_load
        || !cx.robots.failures.count(agent, &attempt.act.action, &last, now)
    {
        return;
    }
    cx.core.set_resting(cx.robots.failures.resting(now));
    cx.list_outages(missions);
    // No other robot can take over a load.
    if !loads.is_empty() {
        for &key in owners {
            if missions.is(key, |mission| mission.is_running() && !mission.is_chore()) {
                obstruct(cx, missions, key, vec![Outage::Resting(agent)]);
            }
        }
    }
}

/// A refused step counts against the missions that it served, and no others.
pub(crate) fn charge_refusal(
    core: &mut Service,
    vocabulary: &Vocabulary,
    progress: &Progress,
    unavailable: &mut Unavailable,
    missions: &mut Missions,
    (epoch, agent, refusal): (Epoch, AgentId, Refusal),
) {
    let owners = progress.owners(epoch, agent, refusal.step);
    if !owners.is_empty() {
        core.forget_replans();
    }
    let is_counted = refusal.cause == RefusalCause::Failed && core.view().status().has_executors;
    // Nothing is wrong with a step that was only late, so later plans need not avoid it.
    if !is_counted && refusal.cause != RefusalCause::TooLate {
        charge(core, vocabulary, unavailable, missions, &owners, &refusal.act, &refusal.reason());
    }
}

fn charge(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    unavailable: &mut Unavailable,
    missions: &mut Missions,
    owners: &BTreeSet<Key>,
    act: &Act,
    reason: &str,
) {
    unavailable.note_failure(&ground_act(act), core.now());
    for &key in owners {
        let mut next = AfterFailedStep::NewPlan;
        missions.edit(key, |mission| next = mission.history.retry.after_failed_step());
        if let AfterFailedStep::GiveUp { failed_steps } = next {
            let why = format!(
                "{failed_steps} steps have failed; the last was {}: {reason}",
                core.team().describe(act)
            );
            fail(core, vocabulary, missions, key, OutcomeKind::GaveUp, why);
        }
    }
}
