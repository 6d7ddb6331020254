//! Decides from a vehicle's state whether its first open step is done, has failed, is still open or is in
//! doubt. The master control asks at each tick. A step is done only if the state shows that.
//!
//! *Work* is any step but a move. A step is *tracked* while its order's progress is being followed, and
//! *untracked* once that has ended, as after a restart, a loss of contact or a takeover by staff. A state is
//! *current* if it answers a request that was sent after the last message.

use std::time::Duration;

use super::comparison::Comparison;
use super::halts::HALT;
use super::ids::shows_order_of;
use super::orders::WorkForm;
use super::{Master, Open, Outcome, Stage};
use crate::message::{ActionStatus, State, is_left_to_charger};
use crate::report::{Failure, Trouble};
use crate::step::{Action, Drive, Node, StepKind, Work};

/// How long a step waits for a vehicle that has no trouble and still cannot be sent an order.
const READINESS: Duration = Duration::from_secs(30);
/// How long after a pick or drop has finished the vehicle's loads must show it.
const LOAD_SENSOR: Duration = Duration::from_secs(5);

impl Master {
    pub(super) fn outcome(&mut self, now: Duration, state: &State, seen: &Comparison) -> Outcome {
        let Some(first) = self.steps.front_mut() else { return Outcome::Open };
        if self.hold.is_on() {
            first.runs_since = None;
            first.waits_since = None;
        } else if first.may_be_sent() {
            first.runs_since.get_or_insert(now);
        }
        match (first.stage.clone(), first.step.kind.clone()) {
            (Stage::Withheld(failure), _) => Outcome::Failed(failure),
            (Stage::Waiting, kind) => self.waiting(now, &kind, state, seen),
            (Stage::Sent(_), StepKind::Drive(_)) => self.tracked_move(state, seen),
            (Stage::Untracked, StepKind::Drive(drive)) => self.untracked_move(now, &drive, state, seen),
            (Stage::Sent(_) | Stage::Untracked, StepKind::Work(work)) => self.work(now, &work, state, seen),
        }
    }

    /// Whether the first step has waited for `time`. The first call starts its timer.
    pub(super) fn has_waited(&mut self, now: Duration, time: Duration) -> bool {
        now >= *self.steps[0].waits_since.get_or_insert(now) + time
    }

    fn waiting(&mut self, now: Duration, kind: &StepKind, state: &State, seen: &Comparison) -> Outcome {
        if let Some(trouble) = &seen.trouble {
            return Outcome::Failed(Failure::Unavailable(trouble.clone()));
        }
        if let Some(cancellation) = &self.cancellation {
            return Outcome::Failed(cancellation.reason.clone());
        }
        if let (Some(node), Some(origin)) = (&seen.node, kind.origin())
            && node.place != origin.place
        {
            return Outcome::Failed(Failure::Elsewhere(node.place.clone()));
        }
        if matches!(kind, StepKind::Drive(drive) if state.edge_for(drive).is_none()) {
            return Outcome::Failed(Failure::UnknownLoad);
        }
        if self.hold.is_on() {
            return Outcome::Open;
        }
        if kind.load_change() != 0 && self.steps[0].waits_since.is_none() {
            // Its loads are asked for anew. The time alone does not show that a request came after this moment.
            self.contact.outdate();
        }
        match self.has_waited(now, READINESS) {
            true if state.battery.charging && state.stands() => Outcome::Failed(Failure::StillCharging),
            true => Outcome::Failed(Failure::NotReady),
            false => Outcome::Open,
        }
    }

    fn tracked_move(&mut self, state: &State, seen: &Comparison) -> Outcome {
        let is_passed = |open: &Open| match (&open.step.kind, &open.stage) {
            (StepKind::Drive(drive), Stage::Sent(end)) => {
                // At the end of its order, the vehicle must also be where it says that it has come.
                let is_there = seen.node.as_ref().is_some_and(|node| node.place == drive.to.place);
                let has_driven_on = !state.stands() || self.cancellation.is_some();
                state.has_just_passed(&drive.to, *end) && (is_there || has_driven_on)
            }
            _ => false,
        };
        let is_shown = self.order.as_ref().is_some_and(|order| order.id == state.order_id);
        let has_failed = self.steps[0].action_failure.is_some();
        if is_shown && !has_failed && state.is_automatic() && self.steps.iter().any(is_passed) {
            return Outcome::Done;
        }
        if has_failed || self.is_cancelled(state) {
            self.lose_track();
        }
        Outcome::Open
    }

    /// The vehicle finishes whatever base it has. Where it then stands shows which moves it has made.
    fn untracked_move(&mut self, now: Duration, drive: &Drive, state: &State, seen: &Comparison) -> Outcome {
        let is_begun_work =
            |open: &Open| open.step.kind.drive().is_none() && shows_order_of(state, &open.step);
        if self.steps.iter().any(is_begun_work) {
            return Outcome::Done;
        }
        let Some(Node { place, .. }) = &seen.node else { return Outcome::Open };
        let ends_here = |open: &Open| {
            open.stage == Stage::Untracked && open.step.kind.drive().is_some_and(|it| it.to.place == *place)
        };
        let action_failure = self.steps[0].action_failure.clone().map(Failure::Action);
        let is_made =
            action_failure.is_none() && *place != drive.from.place && self.steps.iter().any(ends_here);
        // A failure frees the places, so no order may be left that the vehicle could still take.
        // Nor may an order to return, which begins at the move's target.
        let since = if is_made && self.cancellation.is_none() { Duration::ZERO } else { self.decided_at };
        if !self.contact.require_current(now, since) {
            return Outcome::Open;
        }
        if is_made {
            return Outcome::Done;
        }
        let cancelled = self.cancellation.as_ref().map(|cancellation| cancellation.reason.clone());
        let failure = cancelled.or(action_failure).or(self.steps[0].unanswered.clone());
        Outcome::Failed(failure.unwrap_or_else(|| Failure::Elsewhere(place.clone())))
    }

    fn work(&mut self, now: Duration, work: &Work, state: &State, seen: &Comparison) -> Outcome {
        self.steps[0].was_taken_over |= !state.is_automatic();
        let step = &self.steps[0].step;
        let is_unprompted = is_left_to_charger(&work.action, &self.contact.factsheet);
        let implied = (is_unprompted && shows_order_of(state, step)).then_some(ActionStatus::Finished);
        let Some(status) = state.action(&step.id).map(|action| action.action_status).or(implied) else {
            return self.unlisted_work(now, work, state, seen);
        };
        self.steps[0].was_listed = true;
        if work.action.action_type == Action::CHARGE {
            return self.charge(now, work, status, state);
        }
        let is_load_changed = is_load_changed(work, seen);
        match status {
            // A retriable action may still be made, until its order has been cancelled.
            ActionStatus::Waiting | ActionStatus::Running | ActionStatus::Retriable => Outcome::Open,
            ActionStatus::Finished if is_load_changed != Some(false) => Outcome::Done,
            ActionStatus::Finished if self.has_waited(now, LOAD_SENSOR) => {
                Outcome::Unknown(Trouble::LoadUnchanged)
            }
            ActionStatus::Finished => Outcome::Open,
            // A change of mode fails the action, and staff may then complete a pick. A load that is gone may be anywhere.
            ActionStatus::Failed => {
                let may_be_completed =
                    self.steps[0].was_taken_over && work.load_change > 0 && is_at(work, seen);
                match is_load_changed.filter(|_| may_be_completed) {
                    Some(true) => Outcome::Done,
                    Some(false) if !state.is_automatic() => Outcome::Open,
                    Some(false) | None => self.failed_action(state),
                }
            }
        }
    }

    pub(super) fn failed_action(&self, state: &State) -> Outcome {
        let cancelled = self.cancellation.as_ref().map(|cancellation| cancellation.reason.clone());
        let words = || state.action(&self.steps[0].step.id).map(|action| state.explain(action));
        Outcome::Failed(cancelled.unwrap_or_else(|| Failure::Action(words().unwrap_or_default())))
    }

    /// The vehicle does not list the action: it has not taken the order yet, has skipped the action, or was restarted.
    fn unlisted_work(&mut self, now: Duration, work: &Work, state: &State, seen: &Comparison) -> Outcome {
        let first = &self.steps[0];
        let is_shown = shows_order_of(state, &first.step);
        let is_tracked = first.stage != Stage::Untracked;
        let may_be_skipped = is_tracked && !first.was_listed && self.work_form != WorkForm::RepeatedNode;
        // Loads that changed before the order was sent say nothing about it.
        let was_sent = first.was_sent;
        let unanswered = first.unanswered.clone();
        let is_open = is_tracked && (!is_shown || !self.has_waited(now, HALT)) || !state.stands();
        if is_open || !state.is_automatic() || !self.contact.require_current(now, self.decided_at) {
            return Outcome::Open;
        }
        let is_load_changed = is_load_changed(work, seen);
        // No order follows open work, so the order that the vehicle shows is older than this step.
        let is_not_taken = !is_shown && self.has_own_order(state);
        match unanswered {
            _ if was_sent && is_load_changed == Some(true) && is_at(work, seen) && !is_not_taken => {
                Outcome::Done
            }
            // A pick that may still be made is never failed, since it would be repeated.
            Some(failure) if work.load_change != 0 => {
                Outcome::Unknown(Trouble::Unanswered(failure.to_string()))
            }
            Some(failure) if is_not_taken => Outcome::Failed(failure),
            _ if is_not_taken => Outcome::Failed(Failure::NotTaken),
            _ if may_be_skipped && is_load_changed != Some(true) => {
                self.work_form = WorkForm::RepeatedNode;
                Outcome::Failed(Failure::NotBegun)
            }
            _ if work.action.action_type == Action::CHARGE => {
                Outcome::Failed(Failure::NotCharged(state.battery.percent.unwrap_or(0.0)))
            }
            _ if is_load_changed.is_some() && seen.gained_loads == Some(0) => {
                Outcome::Failed(Failure::Interrupted)
            }
            _ => Outcome::Unknown(Trouble::Forgotten),
        }
    }
}

/// Whether the vehicle's loads are as the work leaves them. `None` if they say nothing about it.
fn is_load_changed(work: &Work, seen: &Comparison) -> Option<bool> {
    seen.gained_loads.filter(|_| work.load_change != 0).map(|gained| gained == work.load_change)
}

fn is_at(work: &Work, seen: &Comparison) -> bool {
    work.at.as_ref().is_some_and(|node| seen.occupied.as_ref() == Some(&node.place))
}
