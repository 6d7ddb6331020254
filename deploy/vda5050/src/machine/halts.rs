//! Cancels an order that the vehicle cannot or must not finish. Until then its steps could not end, and it would take no
//! other order.
//!
//! The master control calls `watch_for_halt` at each tick at which it has a valid state. A reason to cancel
//! must last for its *patience* first, since many pass by themselves. A vehicle that then stands on a lane is
//! sent back to the lane's origin, if it may drive that way. A step is *stopped* if the team has asked to end
//! it early.

use std::mem::discriminant;
use std::time::Duration;

use super::charging::Supply;
use super::comparison::Comparison;
use super::ids::{return_order_id, shows_return_of};
use super::orders::{ACCEPTANCE, WorkForm};
use super::{Master, Open, Stage};
use crate::message::{ActionStatus, Factsheet, OrderMessage, State};
use crate::report::{Failure, Trouble};
use crate::step::{Action, Drive, Step, StepKind};

/// How long a vehicle may stand after an error or a failed action before it is taken to have given up.
pub(super) const HALT: Duration = Duration::from_secs(2);
/// The state may list the rest of an order for a moment after its last step is done.
const LEFTOVER: Duration = Duration::from_millis(500);
/// How long an obstacle is waited for: at a node, and on a lane, from which the vehicle must first return.
const OBSTACLE_AT_NODE: Duration = Duration::from_secs(3);
const OBSTACLE_ON_LANE: Duration = Duration::from_secs(10);
/// How long a halt is tolerated if the only warning is older than the order, and so seldom its reason.
const OLD_WARNING: Duration = Duration::from_secs(60);
/// How long an action may wait if nothing else suggests that the vehicle has skipped it, and how long an action or a ride
/// may last before a new warning counts as the reason for that.
const SLOW_ACTION: Duration = Duration::from_secs(60);
/// The position of a vehicle that stands may vary by this many metres.
const JITTER: f64 = 0.2;
/// How many times the order back to the lane's origin is sent, at most.
const RETURN_ORDERS: u32 = 3;

/// A reason to cancel the order, which has held since some time.
#[derive(Debug)]
pub(super) struct Halt {
    reason: Failure,
    since: Duration,
    /// The sequence id of the vehicle's last node, and its position, at `since`. They show movement, since
    /// some vehicles never say that they drive.
    sequence: u64,
    position: Option<[f64; 2]>,
}

impl Halt {
    fn has_moved(&self, state: &State) -> bool {
        self.position.zip(state.position()).is_some_and(|([a, b], [x, y])| (a - x).hypot(b - y) > JITTER)
    }

    /// The trouble to report, in the vehicle's own words, once it has been blocked for `HALT`.
    pub(crate) fn trouble(&self, now: Duration) -> Option<Trouble> {
        let Failure::Blocked(words) = &self.reason else { return None };
        (now >= self.since + HALT).then(|| Trouble::Blocked(words.clone()))
    }
}

/// An order that was cancelled, while its steps are open.
#[derive(Debug)]
pub(super) struct Cancellation {
    pub reason: Failure,
    return_orders_left: u32,
}

impl Master {
    /// An update of the order may erase the states of ended actions, so failures are noted at once.
    pub(super) fn note_failed_edge_actions(&mut self, state: &State) {
        for open in &mut self.steps {
            if open.may_be_sent() && open.step.kind.drive().is_some() && open.action_failure.is_none() {
                let failed = state.action(&open.step.id).filter(|it| it.action_status.has_failed());
                open.action_failure = failed.map(|action| state.explain(action));
            }
        }
    }

    pub(super) fn watch_for_halt(&mut self, now: Duration, state: &State) {
        self.old_errors.retain(|error| state.errors.contains(error));
        if self.takeover(state).is_some()
            && let Some(cancellation) = &mut self.cancellation
        {
            // Whoever has taken it may have left it anywhere.
            cancellation.return_orders_left = 0;
        }
        let Some((reason, patience)) = self.reason_to_cancel(now, state) else {
            self.halt = None;
            return;
        };
        let sequence = state.last_node_sequence_id;
        // The rest of an order without steps is cancelled also while the vehicle moves.
        let is_leftover = self.has_no_sent_step();
        let is_same = |halt: &Halt| {
            discriminant(&halt.reason) == discriminant(&reason)
                && halt.sequence == sequence
                && (is_leftover || !halt.has_moved(state))
        };
        let earlier = self.halt.take().filter(is_same);
        let (since, position) = earlier.map_or((now, state.position()), |halt| (halt.since, halt.position));
        self.halt = Some(Halt { reason: reason.clone(), since, sequence, position });
        // Without a world state, as when vehicles are only asked for their places, nothing is cancelled.
        if self.belief.is_none() || patience.is_none_or(|patience| now < since + patience) {
            return;
        }
        self.contact.cancel_order(now);
        if reason == Failure::NotBegun {
            self.work_form = WorkForm::RepeatedNode;
        }
        if self.steps.iter().any(Open::may_be_sent) {
            self.cancellation.get_or_insert(Cancellation { reason, return_orders_left: RETURN_ORDERS });
        }
    }

    /// A reason to cancel the order, and how long it must last first. The time is `None` if cancelling would
    /// not help.
    fn reason_to_cancel(&self, now: Duration, state: &State) -> Option<(Failure, Option<Duration>)> {
        if state.is_idle() || !self.has_own_order(state) || self.takeover(state).is_some() {
            return None;
        }
        if self.has_no_sent_step() {
            return Some((Failure::Withdrawn, Some(LEFTOVER)));
        }
        if let Some(place) = self.occupied_target(state) {
            return Some((Failure::Occupied(place.to_owned()), Some(Duration::ZERO)));
        }
        if state.driving || state.paused || state.is_emergency_stopped() || state.safety.field_violation {
            return None;
        }
        if let Some(words) = self.steps.iter().find_map(|open| open.action_failure.clone()) {
            return Some((Failure::Action(words), Some(HALT)));
        }
        if let Some(error) =
            state.errors.iter().find(|error| error.is_critical() && !error.is_about_message())
        {
            return Some((Failure::Blocked(error.to_string()), Some(HALT)));
        }
        let Some(first) = self.steps.front() else {
            return state.errors.first().map(|error| (Failure::Blocked(error.to_string()), None));
        };
        let action = state.action(&first.step.id);
        if let Some(action) = action.filter(|it| it.action_status == ActionStatus::Retriable) {
            // The team decides who tries again, and when.
            return Some((Failure::Action(state.explain(action)), Some(HALT)));
        }
        let status = action.map(|action| action.action_status);
        match &first.step.kind {
            StepKind::Drive(drive) if may_stand(drive, status) => {
                self.reason_to_cancel_slow_step(now, first, state)
            }
            StepKind::Drive(drive) => self.reason_to_cancel_move(first, drive, state),
            kind if kind.is_charge() && first.is_stopped => {
                let awaits_stop = state.battery.charging && self.supply != Supply::Lasting;
                (!awaits_stop).then_some((Failure::Withdrawn, Some(HALT)))
            }
            // vda5050-sdk takes the first node for traversed if it has the sequence id of its last one.
            StepKind::Work(_) if status == Some(ActionStatus::Waiting) && state.is_at_only_node() => {
                let is_likely = first.was_at_first_node && self.work_form != WorkForm::OneNodeAgain;
                Some((Failure::NotBegun, Some(if is_likely { HALT } else { SLOW_ACTION })))
            }
            StepKind::Work(_) => self.reason_to_cancel_slow_step(now, first, state),
        }
    }

    /// No state shows whether an action or a ride advances, so one that is still wanted is left to the vehicle.
    fn reason_to_cancel_slow_step(
        &self,
        now: Duration,
        first: &Open,
        state: &State,
    ) -> Option<(Failure, Option<Duration>)> {
        if first.step.kind.is_charge() && state.battery.charging || now < first.runs_since? + SLOW_ACTION {
            return None;
        }
        let warning = state
            .errors
            .iter()
            .find(|error| !error.is_about_message() && !self.old_errors.contains(error))?;
        Some((Failure::Blocked(warning.to_string()), first.is_stopped.then_some(HALT)))
    }

    /// The place of another robot to which a stopped move would take the vehicle.
    fn occupied_target(&self, state: &State) -> Option<&str> {
        let is_returning = self.steps.front().is_some_and(|open| shows_return_of(state, &open.step));
        let stopped = self.steps.iter().filter(|open| open.is_stopped && open.may_be_sent() && !is_returning);
        let occupied = &self.belief.as_ref()?.occupied;
        let mut targets = stopped.filter_map(|open| Some(&open.step.kind.drive()?.to.place));
        targets.find(|place| occupied.contains(place)).map(String::as_str)
    }

    fn reason_to_cancel_move(
        &self,
        first: &Open,
        drive: &Drive,
        state: &State,
    ) -> Option<(Failure, Option<Duration>)> {
        let is_at_node = self.floor.locate(state).is_some();
        let patience = if is_at_node { OBSTACLE_AT_NODE } else { OBSTACLE_ON_LANE };
        let warnings = state.errors.iter().filter(|error| !error.is_about_message());
        let Some(warning) = warnings.min_by_key(|error| self.old_errors.contains(error)) else {
            return first.is_stopped.then_some((Failure::Withdrawn, Some(patience)));
        };
        let patience = if first.is_stopped {
            Some(patience)
        } else if !is_at_node && way_back(drive, state, &self.contact.factsheet).is_none() {
            // Without its order it would need a person, while the obstacle may go by itself.
            None
        } else if self.old_errors.contains(warning) {
            Some(OLD_WARNING)
        } else {
            Some(patience)
        };
        Some((Failure::Blocked(warning.to_string()), patience))
    }

    /// Takes a vehicle whose order was cancelled on a lane back to the lane's origin. Its move still holds both ends.
    ///
    /// The order begins at the far end, with a deviation that covers the vehicle. So it has only ids of the layout.
    pub(super) fn return_to_node(&mut self, now: Duration, state: &State, seen: &Comparison) {
        let (Some(first), Some(cancellation)) = (self.steps.front(), &mut self.cancellation) else { return };
        let Some(drive) = first.step.kind.drive() else { return };
        let Some(back) = way_back(drive, state, &self.contact.factsheet) else { return };
        let id = return_order_id(&first.step, self.contact.factsheet.ids);
        let is_on_lane = matches!(seen.doubt, Some(Trouble::NotAtNode(_)))
            && state.last_node_id == back.to.id
            && [&back.from, &back.to].iter().any(|end| seen.occupied.as_ref() == Some(&end.place));
        let is_due =
            first.stage == Stage::Untracked && cancellation.return_orders_left > 0 && state.order_id != id;
        if !is_on_lane || !is_due || !self.contact.require_current(now, self.decided_at) {
            return;
        }
        cancellation.return_orders_left -= 1;
        let step = Step { id: id.clone(), after: None, kind: StepKind::Drive(back.clone()) };
        let steps = vec![&step];
        let order =
            OrderMessage { id: &id, update: 0, first: &back.from, sequence: 0, steps, repeats_node: false };
        self.contact.send_order(now, &order, state);
        self.decided_at = now + ACCEPTANCE;
    }
}

/// Whether the move itself is a reason to stand: in a lift, or for the action on its edge.
fn may_stand(drive: &Drive, status: Option<ActionStatus>) -> bool {
    let blocks = |action: &Action| action.blocking.as_deref() != Some("NONE");
    let is_acting = status == Some(ActionStatus::Running) && drive.action.as_ref().is_some_and(blocks);
    is_acting || drive.from.map != drive.to.map
}

/// The move back, if the vehicle can be sent on it from the middle of the lane. That needs a deviation that covers it.
fn way_back<'a>(drive: &'a Drive, state: &State, factsheet: &Factsheet) -> Option<&'a Drive> {
    let is_covered = state.distance_to(&drive.to).is_some() && factsheet.takes_deviation();
    drive.way_back.as_deref().filter(|_| is_covered)
}
