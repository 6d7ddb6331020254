//! What becomes of a standing team's mission for which a search has found no plan. Rounds and the searches for single
//! missions both end here.
//!
//! A `Verdict` is the search's result. The mission is *obstructed* if it waits for something that is unavailable for
//! now, its *culprits*. A *closure* is a static fact that an observation has changed, such as a closed lane.
//!
//! ```text
//! no plan ─┬▶ the language model allocates again
//!          ├▶ something is unavailable: a check ─┬▶ it is the cause: obstructed, or blocked by a closure
//!          │                                     ▼
//!          └────────────────────────────────▶ back to bids, if these have not failed as things are now;
//!                                             blocked if that is proved or may change, and else failed
//! ```

use std::collections::BTreeSet;

use lamma_machine::machine::service::{Activity, ServiceView};
use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::{AgentId, MonitorRecord};
use lamma_rolling::{Outage, RollingPlan};

use super::endings::fail;
use super::loads::{NO_PLACE, divert_load};
use super::reallocation::reallocate;
use crate::context::Context;
use crate::missions::escalation::{Approach, Escalation};
use crate::missions::{Chore, Event, Key, Mission, Missions, Reason, Verdict};
use crate::unavailable::Unavailable;

/// So many rules are named in a reason.
const MOST_RULES: usize = 5;

/// Puts a mission into the queue of the planners.
pub(crate) fn request_plan(core: &ServiceView, missions: &mut Missions, key: Key) {
    let is_only_one = missions.active_count() == 1 && missions.is(key, |it| it.is_active() && !it.is_chore());
    let is_alone = is_only_one && core.activity() == Activity::Dispatching;
    missions.apply(key, Event::NeedsPlan { is_alone });
}

/// A search for this mission alone has ended without a plan. `plan` tells where the robots are in the way.
pub(crate) fn no_plan(
    cx: &Context,
    missions: &mut Missions,
    plan: Option<&RollingPlan>,
    key: Key,
    verdict: Verdict,
) {
    if verdict.kind == OutcomeKind::GaveUp && reallocate(&cx.core, missions, key, &verdict.why) {
        return;
    }
    if Chore::of(key).is_none() && cx.unavailable.suspects_of(key).next().is_some() {
        missions.apply(key, Event::Suspected(Some(verdict)));
    } else {
        settle(cx, missions, plan, key, verdict);
    }
}

/// Blocks or fails a mission whose verdict is not explained by anything unavailable.
pub(crate) fn settle(
    cx: &Context,
    missions: &mut Missions,
    plan: Option<&RollingPlan>,
    key: Key,
    verdict: Verdict,
) {
    if verdict.kind == OutcomeKind::GaveUp && return_to_bids(cx, missions, plan, key) {
        return;
    }
    if verdict.kind == OutcomeKind::Infeasible || verdict.was_restricted || cx.is_restricted() {
        block(cx, missions, plan, key, verdict);
    } else {
        give_up(cx, missions, plan, key, verdict.kind, verdict.why);
    }
}

/// Gives a mission back to the dispatcher, unless its bids have failed in the present circumstances. What sent it to the
/// planners, such as a failing step or a resting robot, may be over.
pub(crate) fn return_to_bids(
    cx: &Context,
    missions: &mut Missions,
    plan: Option<&RollingPlan>,
    key: Key,
) -> bool {
    let may_return = |it: &Mission| {
        let approach = it.escalation.approach;
        let was_dispatched =
            approach == Approach::Scheduled || it.history.has_had_jobs && approach != Approach::Round;
        was_dispatched && !it.is_chore() && it.history.retry.may_return_to_bids(cx.generation)
    };
    if plan.is_none_or(RollingPlan::has_obligations) || !missions.is(key, may_return) {
        return false;
    }
    missions.note(key, |mission| {
        mission.history.retry.note_return_to_bids(cx.generation);
        mission.history.has_had_jobs = true;
    });
    forget_escalation(missions, key);
    missions.apply(key, Event::Released);
    true
}

/// The verdict in the present circumstances.
pub(crate) fn verdict(cx: &Context, kind: OutcomeKind, why: String) -> Verdict {
    Verdict {
        kind,
        why,
        generation: cx.generation,
        steps_ended: cx.progress.steps_ended,
        was_restricted: false,
    }
}

pub(crate) fn give_up(
    cx: &Context,
    missions: &mut Missions,
    plan: Option<&RollingPlan>,
    key: Key,
    kind: OutcomeKind,
    why: String,
) {
    // A mission that robots stood in the way of is only blocked: they may be moved, or go off duty.
    if missions.is(key, |it| it.history.obstruction.is_some() && !it.history.retry.has_failed_step()) {
        block(cx, missions, plan, key, verdict(cx, kind, why));
    } else {
        fail(&cx.core, &cx.vocabulary, missions, key, kind, why);
    }
}

/// Why a mission is taken to need something that is unavailable.
#[derive(Clone, Copy)]
pub(crate) enum Evidence {
    /// A proof, or the mission's own steps wait for it.
    Certain,
    /// With the team's count of ended steps when the search began.
    SearchGaveUp(u64),
}

/// A mission has no plan without these things, which are unavailable.
pub(crate) fn hindered(
    cx: &Context,
    missions: &mut Missions,
    plan: Option<&RollingPlan>,
    key: Key,
    mut culprits: Vec<Outage>,
    generation: u64,
    evidence: Evidence,
) {
    let words = cx.unavailable.describe(&culprits);
    let is_failing = culprits.iter().any(|outage| matches!(outage, Outage::Failing(_)));
    if !culprits.iter().all(|outage| cx.unavailable.lists(outage)) {
        missions.apply(key, Event::Released);
    } else if culprits.iter().any(|it| matches!(it, Outage::Closed(_)) || it.absent_robot().is_some()) {
        let why = format!("no plan exists while this condition lasts: {words}");
        block(cx, missions, plan, key, Verdict { generation, ..verdict(cx, OutcomeKind::Infeasible, why) });
    } else if culprits.contains(&Outage::Equipment) && cx.core.roster().available_channels().is_empty() {
        // Absent equipment blocks the mission, as an absent robot does. Equipment that only hangs may go on at any
        // moment.
        block(cx, missions, plan, key, Verdict { generation, ..verdict(cx, OutcomeKind::GaveUp, words) });
    } else if is_failing && missions.is(key, |mission| mission.history.retry.has_tried_enough()) {
        let why = match evidence {
            Evidence::Certain => format!("{words}, and no alternative exists"),
            Evidence::SearchGaveUp(_) => format!("{words}, and no alternative was found"),
        };
        fail(&cx.core, &cx.vocabulary, missions, key, OutcomeKind::GaveUp, why);
    } else {
        // The mission goes back to plain bids, unless a constraint waits for its whole plan.
        if !plan.is_some_and(RollingPlan::has_obligations) {
            forget_escalation(missions, key);
        }
        // Its trial has only led to further failing steps. The next has to allow them all, or it would never try one.
        if culprits.iter().all(|outage| matches!(outage, Outage::Failing(_))) {
            let tried = cx.unavailable.tried_by(key).iter().filter(|it| cx.unavailable.lists(it));
            culprits = Vec::from_iter(BTreeSet::from_iter(tried.cloned().chain(culprits)));
        }
        await_repair(cx, missions, key, culprits, evidence);
    }
}

fn forget_escalation(missions: &mut Missions, key: Key) {
    if missions.is(key, |mission| mission.escalation.approach != Approach::Round) {
        missions.note(key, |mission| mission.escalation = Escalation::default());
    }
}

/// Has a mission wait until one of these things is available again.
pub(crate) fn obstruct(cx: &Context, missions: &mut Missions, key: Key, culprits: Vec<Outage>) {
    await_repair(cx, missions, key, culprits, Evidence::Certain);
}

/// Dead chargers have cut a mission off. While another charger works, that does not prove that the mission needs them.
pub(crate) fn await_chargers(cx: &Context, missions: &mut Missions, plan: Option<&RollingPlan>, key: Key) {
    let dead = cx.unavailable.dead_chargers();
    if Chore::of(key).is_some() || !plan.is_some_and(RollingPlan::has_working_charger) {
        obstruct(cx, missions, key, dead);
    } else if missions.is(key, |mission| mission.history.retry.may_try_other_charger()) {
        missions.note(key, |mission| mission.history.retry.note_other_charger());
        missions.apply(key, Event::Suspected(None));
    } else {
        await_repair(cx, missions, key, dead, Evidence::SearchGaveUp(cx.progress.steps_ended));
    }
}

fn await_repair(cx: &Context, missions: &mut Missions, key: Key, culprits: Vec<Outage>, evidence: Evidence) {
    let words = cx.unavailable.describe(&culprits);
    if Chore::of(key).is_some() {
        return fail(&cx.core, &cx.vocabulary, missions, key, OutcomeKind::GaveUp, words);
    }
    // The wait may be long, and other missions may need what is reserved.
    missions.note(key, |mission| mission.escalation.reserved.clear());
    let why = match evidence {
        Evidence::Certain => {
            missions.note(key, |mission| mission.history.retry.cancel());
            Reason::Unavailable(words)
        }
        Evidence::SearchGaveUp(steps_ended) => {
            missions.note(key, |mission| mission.history.retry.schedule(cx.now(), steps_ended));
            Reason::NoPlanMeanwhile(words)
        }
    };
    missions.apply(key, Event::CutOff(culprits, why));
}

/// A mission has no plan as things are.
pub(crate) fn block(
    cx: &Context,
    missions: &mut Missions,
    plan: Option<&RollingPlan>,
    key: Key,
    verdict: Verdict,
) {
    let Verdict { kind, why, generation, .. } = verdict;
    if Chore::of(key).is_some() {
        return fail(&cx.core, &cx.vocabulary, missions, key, kind, why);
    }
    let task = missions.get(key).and_then(|mission| mission.understanding.as_ref());
    let (kind, why) = match task.and_then(|task| task.unproved(&why)) {
        Some(why) if kind == OutcomeKind::Infeasible => (OutcomeKind::GaveUp, why),
        _ => (kind, why),
    };
    let is_stale = generation != cx.generation;
    let is_settled = !is_stale && !cx.robots.is_short_handed(cx.core.roster());
    let is_proved = kind == OutcomeKind::Infeasible;
    if is_settled
        && is_proved
        && cx.core.roster().off_duty.is_empty()
        && divert_load(&cx.core, &cx.vocabulary, missions, key)
    {
        return;
    }
    let Some(mission) = missions.get(key) else { return };
    let why = Reason::NoPlan(in_full(&cx.core, &cx.unavailable, plan, mission, why));
    let outcome = is_settled.then_some(kind);
    missions.note(key, |mission| {
        mission.history.retry.note_blocked();
        mission.escalation = Escalation::default();
    });
    missions.apply(key, Event::NoPlan { why, is_proved, outcome, is_stale });
}

/// The reason why a mission has no plan, with the robots and rules that may be the cause.
fn in_full(
    core: &ServiceView,
    unavailable: &Unavailable,
    plan: Option<&RollingPlan>,
    mission: &Mission,
    mut why: String,
) -> String {
    let roster = core.roster();
    let is_named = |outage: &&Outage| why.contains(&unavailable.describe(std::slice::from_ref(outage)));
    let names_outage = unavailable.in_force().any(|outage| is_named(&outage));
    let absences = unavailable.in_force().filter(|outage| outage.absent_robot().is_some());
    let named = BTreeSet::from_iter(absences.filter(is_named).filter_map(Outage::absent_robot));
    let away = roster.off_duty.iter().chain(&roster.resting).chain(roster.unavailable.keys());
    let away = BTreeSet::from_iter(away.filter(|it| !roster.is_further_channel(**it) && !named.contains(it)));
    if !away.is_empty() {
        let names = Vec::from_iter(away.into_iter().map(|agent| core.name_of(*agent)));
        why = format!("{why} (off duty or resting: {})", names.join(", "));
    }
    if roster.available().is_empty() {
        return with_obstruction(mission, why);
    }

    let out = BTreeSet::<AgentId>::from_iter(unavailable.in_force().filter_map(|outage| match outage {
        Outage::Robot(agent) => Some(*agent),
        other => other.absent_robot(),
    }));
    let names = Vec::from_iter(out.iter().filter_map(|it| Some(&core.team().members.get(it.index())?.name)));
    let in_the_way = plan.map(|plan| plan.whereabouts(&names)).unwrap_or_default();
    if !in_the_way.is_empty() {
        why = format!("{why} (cannot make way: {})", in_the_way.join(", "));
    }
    let (why, rules) = (with_obstruction(mission, why), rules_in_words(core).join("; "));
    if rules.is_empty() {
        why
    } else if names_outage || mission.is_diverted {
        format!("{why} (in force: {rules})")
    } else {
        // A rule may be the cause, and is what the operator can change.
        format!("with {rules} in force: {why}")
    }
}

fn with_obstruction(mission: &Mission, why: String) -> String {
    match &mission.history.obstruction {
        _ if mission.is_diverted => format!("{NO_PLACE}: {why}"),
        Some(obstruction) => format!("{obstruction}: {why}"),
        None => why,
    }
}

fn rules_in_words(core: &ServiceView) -> Vec<String> {
    // A formula would bury the rest of the reason.
    let describe = |rule: &MonitorRecord| match &rule.source {
        Some(words) => format!("rule {} (\"{words}\")", rule.id),
        None => format!("rule {}", rule.id),
    };
    let mut rules = Vec::from_iter(core.rules().map(describe));
    if rules.len() > MOST_RULES {
        let more = format!("{} more in `lamma rule list`", rules.len() - MOST_RULES);
        rules.splice(MOST_RULES.., [more]);
    }
    rules
}
