//! The most recent events, numbered without gaps. They are journalled with the changes that they tell of.

use std::collections::VecDeque;

use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::Tick;

use crate::api::{Event, EventKind, MissionStatus, Rejection, State};

/// Events that stay in memory and in the journal.
const MAX_EVENTS: usize = 5_000;
/// Events in one answer.
const PAGE: usize = 1_000;
/// `status` has the whole reason.
const MAX_REASON_CHARS: usize = 300;

#[derive(Debug, Default)]
pub(crate) struct EventLog {
    kept: VecDeque<Event>,
    /// Those that are not journalled yet. They have no cursor, and no client sees them.
    new: Vec<EventKind>,
}

impl EventLog {
    pub fn push(&mut self, kind: EventKind) {
        self.new.push(kind);
    }

    /// A mission has entered its state.
    pub(crate) fn push_mission(&mut self, mission: &MissionStatus) {
        let reason = mission.reason.as_ref().map(|reason| reason.chars().take(MAX_REASON_CHARS).collect());
        let (id, state) = (mission.submission.id.clone(), mission.state);
        let is_done = state == State::Done;
        let (steps, turns) = (mission.steps.filter(|_| is_done), mission.turns.filter(|_| state.is_final()));
        let late = is_done && mission.outcome == Some(OutcomeKind::GoalNotReached);
        self.push(EventKind::Mission { id, state, reason, steps, turns, late });
    }

    pub(crate) fn has_new(&self) -> bool {
        !self.new.is_empty()
    }

    /// Numbers the new events, and gives them for the journal.
    pub(crate) fn take_new(&mut self, now: Tick) -> Vec<Event> {
        let cursors = self.last_cursor() + 1..;
        let event = |(cursor, kind)| Event { cursor, time_ms: now.0 / 1_000, kind };
        let events = Vec::from_iter(cursors.zip(self.new.drain(..)).map(event));
        self.restore(events.clone());
        events
    }

    pub fn restore(&mut self, events: Vec<Event>) {
        self.kept.extend(events);
        self.kept.drain(..self.kept.len().saturating_sub(MAX_EVENTS));
    }

    pub fn snapshot(&self) -> Vec<Event> {
        self.kept.iter().cloned().collect()
    }

    /// The time from which no event is missing.
    pub(crate) fn complete_since_ms(&self) -> u64 {
        self.kept.front().filter(|oldest| oldest.cursor > 1).map_or(0, |oldest| oldest.time_ms)
    }

    /// What has happened from this time on, newest first.
    pub fn since(&self, time_ms: u64) -> impl Iterator<Item = &EventKind> {
        self.kept.iter().rev().take_while(move |event| event.time_ms >= time_ms).map(|event| &event.kind)
    }

    pub(crate) fn last_cursor(&self) -> u64 {
        self.kept.back().map_or(0, |event| event.cursor)
    }

    /// The first events after a cursor; without one, the oldest that are kept.
    pub fn after(&self, cursor: Option<u64>) -> Result<Vec<Event>, Rejection> {
        let last = self.last_cursor();
        let dropped = last - self.kept.len() as u64;
        let cursor = cursor.unwrap_or(dropped);
        if cursor < dropped {
            return Err(Rejection::NotFound(format!(
                "the cursor {cursor} is too old (only the last {MAX_EVENTS} events are kept): check `lamma \
                 status`, then resume from cursor {last}"
            )));
        }
        if cursor > last {
            return Err(Rejection::BadRequest(format!(
                "the cursor {cursor} does not belong to this team, whose latest cursor is {last}"
            )));
        }
        Ok(self.kept.range((cursor - dropped) as usize..).take(PAGE).cloned().collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cursor_gives_the_next_event_or_an_error_but_never_a_gap() {
        let mut log = EventLog::default();
        assert_eq!(log.after(Some(0)), Ok(Vec::new()));
        for _ in 0..MAX_EVENTS + 10 {
            log.push(EventKind::Team { paused: true });
        }
        assert_eq!(log.after(None), Ok(Vec::new()), "they are not journalled");
        log.take_new(Tick(0));

        let mut restarted = EventLog::default();
        restarted.restore(log.snapshot());
        restarted.push(EventKind::Team { paused: false });
        let last = restarted.take_new(Tick(0))[0].cursor;
        assert_eq!(last, MAX_EVENTS as u64 + 11);
        let first = |cursor| restarted.after(cursor).map(|events| events.first().map(|event| event.cursor));
        assert_eq!([first(None), first(Some(11)), first(Some(last))], [Ok(Some(12)), Ok(Some(12)), Ok(None)]);
        assert!(matches!(first(Some(10)), Err(Rejection::NotFound(_))));
        assert!(matches!(first(Some(last + 1)), Err(Rejection::BadRequest(_))));
    }
}
