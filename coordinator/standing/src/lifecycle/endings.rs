//! How a standing team's mission ends: done when its goal holds, failed, cancelled, or out of time.
//!
//! A mission that is cancelled or aborted is first *withdrawn*, and ends once its open steps have ended. A *chore* is a
//! mission that the team gives itself, and a *stay* keeps robots at a goal that they have reached.

use std::collections::BTreeSet;

use lamma_machine::machine::service::{Activity, Service, ServiceView};
use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::AgentId;

use super::goals::{has_open_work, note_goal_facts};
use super::jobs::rows_of;
use super::loads::return_loads;
use super::series::open_turn;
use super::stays::{Stays, begin_stay};
use super::tidying::settle;
use super::workers::credit_unseen_steps;
use crate::api::State;
use crate::commands::Commands;
use crate::context::Context;
use crate::epochs::Cause;
use crate::missions::admission::age;
use crate::missions::{Chore, Event, Key, Mission, Missions, Phase, Reason, Setback};
use crate::progress::Progress;
use crate::robots::Robots;
use crate::vocabulary::Vocabulary;

/// Ends those of the running missions whose goal holds, and will hold after the steps in flight. `None` if the world
/// state cannot be read yet.
pub(crate) fn complete_reached(
    core: &mut Service,
    vocabulary: &Vocabulary,
    robots: &Robots,
    progress: &Progress,
    missions: &mut Missions,
    mut keys: BTreeSet<Key>,
) -> Option<()> {
    keys.retain(|key| missions.is(*key, |it| it.is_running() && !has_open_work(core, it)));
    if keys.is_empty() {
        return Some(());
    }
    let state = core.shared_state()?;
    let final_goal = |key: &Key| Some(missions.get(*key)?.understanding.as_ref()?.final_goal());
    let goals = keys.iter().map(final_goal).collect::<Option<Vec<_>>>()?;
    let reached = core.hold_despite_open_steps(&state, &goals);
    for ((key, goal), is_reached) in keys.into_iter().zip(goals).zip(reached) {
        if !is_reached {
            continue;
        }
        match core.unconfirmed(&goal) {
            // A vehicle does not confirm the goal. It is judged again after the next change, such as that robot's return.
            Some(why) => {
                missions.apply(key, Event::Doubted(Reason::Unconfirmed(why)));
            }
            None => {
                core.forget_replans();
                // The plan no longer answers for this goal, so a later step that undoes it causes no replanning.
                core.retire(progress.lineup.subgoals(key));
                credit_unseen_steps(core, progress, missions, key);
                if missions.is(key, Mission::stays) {
                    begin_stay(core, vocabulary, progress, missions, key, &state);
                    // The dispatcher may give out further steps in this very turn.
                    core.set_halted(robots.halted(core.roster(), missions));
                } else {
                    complete(core, missions, key);
                }
            }
        }
    }
    Some(())
}

pub(crate) fn complete_stays(cx: &Context, missions: &mut Missions, stays: &mut Stays) {
    for key in stays.follow(cx, missions) {
        complete(&cx.core, missions, key);
    }
}

fn complete(core: &ServiceView, missions: &mut Missions, key: Key) {
    let notes = missions.get(key).and_then(|Mission { understanding, status, .. }| {
        Some(understanding.as_ref()?.notes_on_replaced(&status.robots, &status.assumptions))
    });
    if let Some(notes) = notes.filter(|notes| !notes.is_empty()) {
        missions.edit(key, |mission| mission.status.assumptions.extend(notes));
    }
    age(missions, key);
    let Some(mission) = missions.get(key) else { return };
    let jobs = rows_of(core, mission, Some(None));
    // The wall clock says nothing about a simulated project.
    let late = mission.lateness(mission.age_ms(core.now())).filter(|_| !core.has_common_clock());
    let late = late.map(|late| format!("done {late:.1} s after its deadline"));
    let late = late.or_else(|| jobs.iter().find_map(|job| job.reason.clone()));
    let was_reached = mission.status.steps == Some(0) && !mission.has_begun();
    note_goal_facts(core, missions, key);
    if !was_reached {
        renew_again_after(missions, key);
    }
    let idle = was_reached.then(|| "no steps were needed: its goal already held".to_owned());
    settle(core, missions, key, true);
    let outcome = if late.is_some() { OutcomeKind::GoalNotReached } else { OutcomeKind::Success };
    missions.note(key, |mission| mission.status.jobs = jobs);
    missions.end(key, State::Done, outcome, late.or(idle));
}

/// Repeats the renewal of the waiting `again` missions that share facts with `done`. If `done` was blocked for a while,
/// they may have withdrawn these facts too early, and would now take its work for their own.
fn renew_again_after(missions: &mut Missions, done: Key) {
    let Some(subjects) = missions.get(done).map(|mission| mission.subjects.clone()) else { return };
    let is_too_early = |it: &Mission| {
        let has_renewed = it.status.submission.again && !it.owes_renewal && !it.is_series();
        let waits = matches!(it.status.state, State::Queued | State::Blocked);
        has_renewed && waits && !it.subjects.is_disjoint(&subjects)
    };
    for key in missions.unusual_keys(is_too_early) {
        missions.edit(key, |mission| mission.owes_renewal = true);
        // A round may admit it in this very turn, so it must not stay ready. One with a step in doubt renews afterwards.
        if !missions.is(key, |mission| matches!(mission.phase(), Phase::Unsettled { .. })) {
            missions.apply(key, Event::Released);
            missions.apply(key, Event::Repeats);
        }
    }
}

/// Ends a mission as failed, and sees to its loads. A chore is tried again later.
pub(crate) fn fail(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &mut Missions,
    key: Key,
    kind: OutcomeKind,
    why: String,
) {
    if let Some(Chore::Idle(agent)) = Chore::of(key) {
        let setback = Setback::after(missions.leftovers.setbacks.get(&agent), why.clone(), core.now());
        missions.leftovers.setbacks.insert(agent, setback);
    }
    settle(core, missions, key, false);
    missions.note(key, |mission| mission.status.jobs = rows_of(core, mission, Some(Some(&why))));
    let Some(mission) = missions.end(key, State::Failed, kind, Some(why)) else { return };
    if mission.has_begun() && !mission.is_chore() {
        let after_open_steps = core.state_after_open_steps().map(|state| state.facts);
        let facts = after_open_steps.unwrap_or_else(|| core.view().last_known_facts().clone());
        return_loads(core, vocabulary, missions, &mission, &facts);
    }
}

/// Takes a mission out of the plan. It ends once its steps have: with a reason as failed, and else as cancelled.
pub(crate) fn withdraw(
    core: &ServiceView,
    progress: &Progress,
    missions: &mut Missions,
    key: Key,
    reason: Option<Reason>,
) -> Commands {
    let mut commands = Commands::default();
    let has_steps = || core.activity() == Activity::Dispatching && progress.has_steps_for(key);
    if missions.is(key, Mission::is_running) || has_steps() {
        commands.request_epoch(Cause::Withdrawal);
    }
    missions.apply(key, Event::Withdrawn(reason));
    commands
}

/// Withdraws an open mission, and with a series its open turn, which may be a series itself.
pub(crate) fn cancel(cx: &Context, missions: &mut Missions, id: &str) -> Commands {
    let mut commands = Commands::default();
    let mut next = missions.with_id(id).map(|mission| mission.key);
    while let Some(mission) = next.and_then(|key| missions.get(key)) {
        next = open_turn(missions, mission);
        if !mission.is_withdrawing() {
            commands.append(withdraw(&cx.core, &cx.progress, missions, mission.key, None));
        }
    }
    wind_up(cx, missions, commands)
}

/// Asks the steps of withdrawn missions to stop, and ends those missions when no step of theirs runs or can begin.
/// The stops are added to `commands`, which have not been carried out yet.
pub(crate) fn wind_up(cx: &Context, missions: &mut Missions, mut commands: Commands) -> Commands {
    let activity = cx.core.activity();
    let awaits_epoch =
        activity == Activity::Granting || activity.has_plan() && commands.requests_epoch(Cause::Withdrawal);
    for key in missions.unusual_keys(Mission::is_withdrawing) {
        let Some(mission) = missions.get(key) else { continue };
        // After a restart it is not known which steps were dispatched.
        let has_steps = || {
            cx.progress.lineup.missions().contains(&key)
                || cx.progress.has_steps_for(key)
                || cx.progress.is_unknown()
        };
        let unfenced = awaits_epoch && has_steps();
        if mission.attempts.is_empty() && !unfenced {
            end_withdrawn(&cx.core, &cx.vocabulary, missions, key);
            continue;
        }
        let own = cx.core.running_attempts().filter(|it| !it.stop && mission.attempts.contains(&it.id));
        // If too many inputs are waiting, the stop is requested again in the next turn.
        own.for_each(|attempt| commands.stop(attempt.id.clone()));
    }
    commands
}

fn end_withdrawn(core: &ServiceView, vocabulary: &Vocabulary, missions: &mut Missions, key: Key) {
    let Some(mission) = missions.get(key) else { return };
    // What its robots carry is known only from the world state.
    let facts = match mission.has_begun() && !mission.is_series() {
        true if core.is_busy() => core.expected_state().map(|state| state.facts),
        true => core.view().state(),
        false => Some(BTreeSet::new()),
    };
    let Some(facts) = facts else { return };
    let (state, reason) = match mission.phase().reason() {
        Some(reason) => (State::Failed, reason.to_string()),
        None => (State::Cancelled, "cancelled on request".into()),
    };
    settle(core, missions, key, false);
    missions.note(key, |mission| mission.status.jobs = rows_of(core, mission, Some(Some(&reason))));
    if let Some(mission) = missions.end(key, state, OutcomeKind::GaveUp, Some(reason)) {
        return_loads(core, vocabulary, missions, &mission, &facts);
    }
}

pub(crate) fn enforce_time_limits(
    core: &ServiceView,
    progress: &Progress,
    missions: &mut Missions,
) -> Commands {
    let mut commands = Commands::default();
    let now = core.now();
    let mut late = missions.out_of_time(now);
    late.retain(|key| !missions.is(*key, Mission::is_withdrawing));
    for key in late {
        commands.append(withdraw(core, progress, missions, key, Some(Reason::TimeLimit)));
    }
    // A client that waits for a blocked mission is answered once the lost robots have had their time to return.
    let roster = core.roster();
    let timeout = core.durations().return_ms;
    let has_waited = |mission: &Mission| {
        let is_awaited = mission.status.state == State::Blocked && mission.status.outcome.is_none();
        let awaits_rest = mission.history.retry.has_failed_step() && !roster.resting.is_empty();
        is_awaited && !awaits_rest && mission.since().after_ms(timeout) <= now
    };
    // An executor that cannot be started will settle no doubt.
    let is_broken = |agent: &AgentId| roster.report(*agent).is_some_and(|report| report.broken.is_some());
    if roster.in_doubt.iter().all(is_broken) {
        for key in missions.unusual_keys(has_waited) {
            missions.apply(key, Event::WaitedOut);
        }
    }
    commands
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{add, goal, yard};

    #[test]
    fn only_a_running_mission_needs_an_epoch_to_be_withdrawn() {
        let ((core, _), mut missions) = (yard(&[]), Missions::default());
        let keys = ["(swept a)", "(swept b)"].map(|text| add(&core, &mut missions, goal(text)));
        missions.apply(keys[0], Event::Started);
        let commands = keys.map(|key| withdraw(&core, &Progress::default(), &mut missions, key, None));
        assert_eq!(commands.map(|it| it.requests_epoch(Cause::Withdrawal)), [true, false]);
        assert!(missions.open().all(Mission::is_withdrawing));
    }

    #[test]
    fn the_load_of_a_failed_mission_goes_back() {
        let ((core, vocabulary), mut missions) = (yard(&["(carries r1 t)"]), Missions::default());
        let key = add(&core, &mut missions, goal("(in t b)"));
        missions.edit(key, |mission| {
            mission.status.robots.push("r1".into());
            mission.origins = Some(vec!["(in t a)".into()]);
        });
        fail(&core, &vocabulary, &mut missions, key, OutcomeKind::GaveUp, "jammed".into());
        assert_eq!(missions.find("(in t b)/return").unwrap().submission.objective.text(), "(in t a)");
    }
}
