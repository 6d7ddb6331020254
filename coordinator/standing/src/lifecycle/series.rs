//! Missions that start later, and series: missions that recur as the turns `ID/1`, `ID/2`, ….
//!
//! A series takes no steps itself: it submits each turn as a mission of its own, either with a period or when the last
//! turn has ended. An instruction with a period is read anew at each turn, unless the user has confirmed a reading or
//! answered a question: the series then keeps that reading.

use lamma_machine::machine::service::ServiceView;
use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::Tick;

use super::extent::{extended, in_force};
use super::goals::understand;
use super::submission::{MIN_PERIOD_MS, awaits_first_reading, store};
use crate::api::{Rejection, State, Submission};
use crate::context::Context;
use crate::missions::{Event, Key, Mission, Missions, Phase, Reason};
use crate::vocabulary::Vocabulary;

/// The first time after `now` that is a whole number of periods after `due`. Missed ones are not made up for.
fn next_due(due: Tick, period_ms: u64, now: Tick) -> Tick {
    let missed = now.since_us(due) / 1_000 / period_ms;
    due.after_ms((missed + 1) * period_ms)
}

fn turn_id(series: &Mission, number: u64) -> String {
    format!("{}/{number}", series.id())
}

/// Lets a series with a period begin, whose reading needs no confirmation.
pub(crate) fn read_each_turn(missions: &mut Missions, key: Key, read_back: String) {
    let Some(series) = missions.get(key) else { return };
    let Submission { every_ms: Some(period_ms), times, .. } = series.status.submission else { return };
    missions.edit(key, |series| series.status.read_back = Some(read_back));
    missions.apply(key, Event::Postponed(Reason::Recurs { period_ms, times }));
}

/// Wakes the missions whose time has come, and lets each series submit its next turn or end. With a `storage_fault`, no
/// mission can be stored, so none recurs.
pub(crate) fn start_due_missions(cx: &Context, missions: &mut Missions, storage_fault: Option<&str>) {
    end_unclear_series(missions);
    let now = cx.now();
    // A goal is checked against the objects, which the arbiter has to name first.
    if cx.objects.is_none() || cx.stopping.is_some() {
        return;
    }
    let is_due = |mission: &Mission| match mission.phase() {
        Phase::Dormant(_) => mission.submitted <= now,
        Phase::Recurring { .. } => true,
        Phase::Ready(_) => mission.is_series(),
        _ => false,
    };
    for key in missions.unusual_keys(is_due) {
        let Some(mission) = missions.get(key) else { continue };
        let (period_ms, is_read) = (mission.status.submission.every_ms, mission.understanding.is_some());
        let is_unseen = !is_read && mission.status.read_back.is_none();
        match period_ms {
            Some(_) if is_unseen && awaits_first_reading(&cx.core, &mission.status.submission) => {
                missions.apply(key, Event::Due { is_read });
            }
            Some(period_ms) => recur(cx, missions, key, period_ms, storage_fault),
            None if is_read && mission.is_series() => {
                go_on(&cx.core, &cx.vocabulary, missions, key, storage_fault)
            }
            None => drop(missions.apply(key, Event::Due { is_read })),
        }
    }
    for key in missions.unusual_keys(|mission| mission.has_had_all_turns() && !mission.is_withdrawing()) {
        end_series(missions, key);
    }
}

/// Ends a series whose instruction was not understood: each turn would ask the same question.
fn end_unclear_series(missions: &mut Missions) {
    let unclear = missions.news().iter().filter(|mission| mission.state == State::NeedsClarification);
    for mission in Vec::from_iter(unclear.cloned()) {
        let id = &mission.submission.id;
        let question = mission.reason.unwrap_or_default();
        let why = format!("{id} was not understood, so rephrase the series and submit it again: {question}");
        let is_its_series =
            |series: &Mission| series.turns.last > 0 && turn_id(series, series.turns.last) == *id;
        for key in missions.unusual_keys(is_its_series) {
            missions.end(key, State::Failed, OutcomeKind::NeedsClarification, Some(why.clone()));
        }
    }
}

/// A series with a period submits its next turn, unless the last one is still open, or the queue or the disk is full.
fn recur(cx: &Context, missions: &mut Missions, key: Key, period_ms: u64, storage_fault: Option<&str>) {
    let Some(series) = missions.get(key) else { return };
    let next = next_due(series.submitted, period_ms, cx.now());
    let is_free =
        storage_fault.is_none() && open_turn(missions, series).is_none() && !series.has_had_all_turns();
    let recurs = Reason::Recurs { period_ms, times: series.status.submission.times };
    missions.apply(key, Event::Postponed(storage_fault.map_or(recurs, |why| Reason::SkipsTurns(why.into()))));
    missions.edit(key, |series| series.submitted = next);
    if is_free {
        begin_turn(&cx.core, &cx.vocabulary, missions, key);
    }
}

/// A series without a period submits its next turn when the last has ended, and shows how that turn stands.
fn go_on(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &mut Missions,
    key: Key,
    storage_fault: Option<&str>,
) {
    let Some(series) = missions.get(key) else { return };
    let times = series.status.submission.times;
    // Cancelling the turn of an endless series ends it.
    if let (None, Some(why)) = (times, series.turns.last_failure.clone()) {
        missions.end(key, State::Failed, OutcomeKind::GaveUp, Some(why));
        return;
    }
    if let Some(setback) = series.turns.setback.as_ref().filter(|setback| core.now() < setback.retry_at) {
        let (why, outcome) = (Reason::TriesAgain(setback.why.clone()), Some(OutcomeKind::GaveUp));
        missions.apply(key, Event::Recurs { why, outcome, is_under_way: false });
        return;
    }
    // Turns that need no step would follow each other as fast as the coordinator runs.
    let is_rested = series.turns.idle_at.is_none_or(|at| at.after_ms(MIN_PERIOD_MS) <= core.now());
    if is_rested
        && storage_fault.is_none()
        && open_turn(missions, series).is_none()
        && !series.has_had_all_turns()
    {
        begin_turn(core, vocabulary, missions, key);
    }
    let Some(series) = missions.get(key) else { return };
    let turn = open_turn(missions, series).and_then(|turn| missions.get(turn));
    // It does not fall back to `queued` for the moment between two turns.
    let was_running = series.status.state == State::Running;
    let is_under_way = turn.map_or(was_running, |turn| {
        let is_held_up = !turn.is_active() || turn.phase().awaits_repair();
        turn.status.state == State::Running || was_running && !is_held_up
    });
    let turn = turn.map(|turn| &turn.status);
    let outcome = turn.and_then(|turn| turn.outcome);
    let blocked = turn.filter(|_| outcome.is_some()).and_then(|turn| turn.reason.clone());
    let why = match storage_fault.filter(|_| turn.is_none()) {
        Some(why) => Reason::SkipsTurns(why.into()),
        None => Reason::AtTurn { number: series.turns.ended + 1, times, blocked },
    };
    if !series.has_had_all_turns() {
        missions.apply(key, Event::Recurs { why, outcome, is_under_way });
    }
}

fn begin_turn(core: &ServiceView, vocabulary: &Vocabulary, missions: &mut Missions, key: Key) {
    let Some(series) = missions.get(key).cloned() else { return };
    // A user's own mission, open or finished, may have the id that comes next.
    let mut number = series.turns.last + 1;
    while missions.find(&turn_id(&series, number)).is_some() {
        number += 1;
    }
    let whole = &series.status.submission;
    let mut submission = Submission {
        id: turn_id(&series, number),
        after_ms: None,
        every_ms: None,
        times: None,
        // Work that is asked for twice is done twice, whatever was done before.
        again: whole.again || series.turns.last > 0 || whole.times.is_some_and(|times| times > 1),
        ..whole.clone()
    };
    if let Some(task) = series.understanding.as_ref().filter(|_| whole.every_ms.is_some()) {
        let extent = in_force(task.extent, &submission, true);
        submission = extended(submission, extent);
    }
    let turn = match store(core, vocabulary, missions, submission) {
        Ok(turn) => turn,
        Err(Rejection::Limit(_)) => return,
        Err(rejection) => {
            missions.apply(key, Event::Withdrawn(Some(Reason::Invalid(rejection.to_string()))));
            return;
        }
    };
    missions.edit(key, |series| {
        series.status.turns = series.status.turns.or((series.turns.last == 0).then_some(0));
        series.turns.last = number;
    });
    missions.edit(turn, |turn| {
        turn.series = Some(key);
        turn.status.read_back = series.understanding.as_ref().and(series.status.read_back.clone());
    });
    if let Some(task) = series.understanding.filter(|_| missions.is(turn, |it| it.understanding.is_none())) {
        understand(core, vocabulary, missions, turn, task);
    }
}

fn end_series(missions: &mut Missions, key: Key) {
    let Some(series) = missions.get(key) else { return };
    let (ended, done) = (series.turns.ended, series.status.turns.unwrap_or(0));
    match &series.turns.last_failure {
        Some(last) => {
            let why = format!("only {done} of its {ended} turns were completed; most recently, {last}");
            missions.end(key, State::Failed, OutcomeKind::GaveUp, Some(why));
        }
        None => {
            let idle = series.turns.without_steps;
            let note = (idle > 0).then(|| format!("{idle} of its {ended} turns needed no steps"));
            missions.end(key, State::Done, OutcomeKind::Success, note);
        }
    }
}

pub(crate) fn open_turn(missions: &Missions, series: &Mission) -> Option<Key> {
    let id = (series.turns.last > 0).then(|| turn_id(series, series.turns.last))?;
    missions.with_id(&id).map(|mission| mission.key)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_series_keeps_its_phase_and_skips_what_it_has_missed() {
        let due = Tick(5_000_000);
        assert_eq!(next_due(due, 2_000, due), Tick(7_000_000));
        assert_eq!(next_due(due, 2_000, Tick(6_999_999)), Tick(7_000_000));
        assert_eq!(next_due(due, 2_000, Tick(60_000_000)), Tick(61_000_000));
    }
}
