//! Holds the vehicle where it is with `startPause`, and lets it proceed with `stopPause`.
//!
//! Staff may pause a vehicle too, and only they may end such a pause. No state shows who has paused it, so that is the one
//! thing that a master control must remember across a restart: see [`Master::owns_pause`].
//!
//! This is the part of the master control that serves the operator's hold. Its tick calls `follow_hold` with
//! the vehicle's state, and each change of the answer becomes a `Report::Held`.

use std::time::Duration;

use super::Master;
use super::pause_requests::Progress;
use crate::message::{Scope, State, excerpt};
use crate::report::{Refusal, Report, Trouble};

/// The time between two requests to pause or to proceed. A shorter time would make up sooner for a lost one,
/// and fill a slow vehicle's list of actions.
const REPETITION: Duration = Duration::from_secs(1);
/// A vehicle that has not reacted after this long is reported. It is then asked only once in this time.
const REACTION: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum Wish {
    /// This process has had neither `hold` nor `proceed` yet, so a pause from before its start stays.
    #[default]
    Unknown,
    Hold,
    Proceed,
}

#[derive(Debug, Default)]
pub(super) struct Hold {
    wish: Wish,
    /// The vehicle's pause, if it has one or is about to, is this master control's.
    owns_pause: bool,
    /// Since when the vehicle could have done as wished, and has not.
    open_since: Option<Duration>,
    next_request_at: Duration,
    /// What has been reported since the last `hold`.
    answer: Option<Result<(), Refusal>>,
}

impl Hold {
    /// Whether the vehicle gets no order. The time of its steps does not run meanwhile.
    pub(crate) fn is_on(&self) -> bool {
        self.wish == Wish::Hold || self.owns_pause
    }

    fn is_overdue(&mut self, now: Duration) -> bool {
        now >= *self.open_since.get_or_insert(now) + REACTION
    }
}

impl Master {
    /// Whether the vehicle may be paused by this master control. It turns true before `startPause` is put out.
    pub(crate) fn owns_pause(&self) -> bool {
        self.hold.owns_pause
    }

    /// Takes over the pause of the process before this one.
    pub(crate) fn inherit_pause(&mut self) {
        self.hold.owns_pause = true;
    }

    pub(super) fn wish_hold(&mut self) {
        self.change_wish(Wish::Hold);
        // Each `hold` is answered, and one that the vehicle has failed is tried again.
        if matches!(self.hold.answer.take(), Some(Err(Refusal::Failed(_)))) {
            self.contact.forget_pause_request();
        }
    }

    pub(super) fn wish_proceed(&mut self) {
        self.change_wish(Wish::Proceed);
    }

    fn change_wish(&mut self, wish: Wish) {
        if self.hold.wish != wish {
            self.hold = Hold { wish, owns_pause: self.hold.owns_pause, ..Hold::default() };
            self.contact.forget_pause_request();
        }
    }

    pub(super) fn follow_hold(&mut self, now: Duration, state: Result<&State, &Trouble>) {
        match (self.hold.wish, state) {
            (Wish::Hold, Ok(state)) => self.keep_paused(now, state),
            (Wish::Hold, Err(trouble)) => self.refuse_for(trouble.clone()),
            (_, Ok(state)) if self.hold.owns_pause => self.end_pause(now, state),
            _ => self.hold.open_since = None,
        }
    }

    fn keep_paused(&mut self, now: Duration, state: &State) {
        if state.paused && !state.driving {
            self.hold.open_since = None;
            self.contact.forget_pause_request();
            // A `stopPause` may still be on its way.
            if self.hold.answer == Some(Ok(())) || self.contact.require_current(now, Duration::ZERO) {
                self.answer_hold(Ok(()));
            }
            return;
        }
        if !state.is_automatic() {
            return self.refuse_for(Trouble::Mode(excerpt(&state.operating_mode)));
        }
        if !state.paused && !self.contact.factsheet.takes("startPause", Scope::Instant) {
            return self.answer_hold(Err(Refusal::Unsupported));
        }
        if let Progress::Failed(words) = self.contact.pause_progress()
            && !state.paused
        {
            self.hold.owns_pause = false;
            return self.answer_hold(Err(Refusal::Failed(words)));
        }
        if self.hold.is_overdue(now) {
            self.answer_hold(Err(Refusal::Ignored));
        } else if self.hold.answer == Some(Ok(())) {
            self.answer_hold(Err(Refusal::Resumed));
        }
        if !state.paused {
            self.hold.owns_pause = true;
            self.request(now, "startPause");
        }
    }

    fn end_pause(&mut self, now: Duration, state: &State) {
        if !state.paused {
            // A `startPause` may still be on its way, or the vehicle may be braking for it.
            let is_over =
                self.contact.require_current(now, Duration::ZERO) && !self.contact.runs_instant_action();
            self.hold.owns_pause = !is_over && !self.hold.is_overdue(now);
        } else if self.hold.wish == Wish::Unknown || !state.is_automatic() {
            self.hold.open_since = None;
        } else if matches!(self.contact.pause_progress(), Progress::Failed(_)) || self.hold.is_overdue(now) {
            // The pause now counts as one by staff. The vehicle is then off duty, so that a person sees to
            // it.
            self.hold.owns_pause = false;
        } else {
            self.request(now, "stopPause");
        }
    }

    fn request(&mut self, now: Duration, action_type: &str) {
        let is_due = now >= self.hold.next_request_at || self.contact.needs_other_blocking_type(now);
        if !is_due || self.contact.pause_progress() == Progress::Running {
            return;
        }
        self.hold.next_request_at = now + if self.hold.is_overdue(now) { REACTION } else { REPETITION };
        self.contact.request_pause(now, action_type);
    }

    fn refuse_for(&mut self, trouble: Trouble) {
        self.hold.open_since = None;
        self.hold.next_request_at = Duration::ZERO;
        self.answer_hold(Err(Refusal::Unavailable(trouble)));
    }

    fn answer_hold(&mut self, answer: Result<(), Refusal>) {
        if self.hold.answer.as_ref() != Some(&answer) {
            self.hold.answer = Some(answer.clone());
            self.reports.push_back(Report::Held(answer));
        }
    }
}
