//! Sends steps as orders and updates, and repeats a message until the vehicle has taken or rejected it.
//!
//! This is a part of one vehicle's master control, called at each tick. The *base* is the released part of an
//! order, and *work* is any step but a move. A state is *current* if it answers a request that was sent after
//! the last message. The *tracked* order is the one whose progress is being followed.

use std::collections::{BTreeSet, VecDeque};
use std::time::Duration;

use serde_json::Value;

use super::charging::{Charge, Supply};
use super::comparison::Comparison;
use super::ids::order_id;
use super::{Master, Open, Stage};
use crate::message::{Factsheet, OrderMessage, State, VehicleError};
use crate::report::Failure;
use crate::step::{Node, Step, StepKind};

/// A vehicle may answer a request before it has decided on an earlier order. It is given this long for that.
pub(super) const ACCEPTANCE: Duration = Duration::from_secs(5);
/// How long a message may go unconfirmed before the state is requested and the message repeated. It doubles
/// with each repetition, up to `LONGEST_CONFIRMATION`.
const CONFIRMATION: Duration = Duration::from_millis(250);
const LONGEST_CONFIRMATION: Duration = Duration::from_secs(4);
/// How long a message is repeated before it is given up.
const DELIVERY: Duration = Duration::from_secs(30);

/// Where an order has the action of work.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum WorkForm {
    /// On its only node, as the standard has it.
    OneNode,
    /// On a repetition of the node. Some vehicles begin no action on a node that they have traversed already.
    RepeatedNode,
    /// The vehicle has rejected an order with a repeated node.
    OneNodeAgain,
}

/// The order that the vehicle has or is being sent.
#[derive(Debug)]
pub(super) struct Order {
    pub id: String,
    update: u64,
    /// At most one message is on its way, since the update after a lost one is rejected.
    unconfirmed: Option<Unconfirmed>,
}

#[derive(Debug)]
struct Unconfirmed {
    body: Value,
    /// The least sequence id at which one of its steps ends.
    first_end: u64,
    /// The vehicle's order and errors when it was sent.
    order_before: String,
    errors_before: Vec<VehicleError>,
    first_sent_at: Duration,
    sent_at: Duration,
    patience: Duration,
    /// The vehicle's rejection, and when it will have decided on the later copies too.
    rejected: Option<(String, Duration)>,
}

/// Whether this error says that the vehicle has not taken a message.
fn rejects(error: &VehicleError, id: &str, update: u64) -> bool {
    let is_of_update = match error.reference("orderUpdateId") {
        Some(named) => named == update.to_string(),
        // Any error of a running order may name that order.
        None => update == 0 || error.is_rejection(),
    };
    error.reference("orderId").map_or(error.is_rejection(), |named| named == id && is_of_update)
}

impl Master {
    /// Stops tracking the order. From now on the steps that were sent are judged by what the vehicle shows
    /// when it has come to rest.
    pub(super) fn lose_track(&mut self) {
        let Some(order) = self.order.take() else { return };
        if let Some(message) = order.unconfirmed {
            self.decided_at = message.sent_at + ACCEPTANCE;
        }
        for open in self.steps.iter_mut().filter(|open| matches!(open.stage, Stage::Sent(_))) {
            open.stage = Stage::Untracked;
        }
        self.contact.outdate();
    }

    pub(super) fn track_order(&mut self, now: Duration, state: &State) {
        let Some(order) = &mut self.order else { return };
        let is_shown = state.order_id == order.id;
        if is_shown && state.order_update_id >= order.update {
            order.unconfirmed = None;
            // A vehicle decides on its orders in turn.
            self.decided_at = Duration::ZERO;
        }
        match &order.unconfirmed {
            Some(message) if is_shown || state.order_id == message.order_before => self.insist(now, state),
            None if is_shown => {}
            // The vehicle was restarted, or has taken another order.
            _ => self.lose_track(),
        }
    }

    /// Handles an unconfirmed message: notes its rejection, gives it up, or repeats it. Only a current state
    /// suggests that the last copy is lost. A vehicle that was only slow ignores the repetition.
    fn insist(&mut self, now: Duration, state: &State) {
        let may_repeat = self.may_repeat(state);
        let Some(Order { id, update, unconfirmed: Some(message) }) = &mut self.order else { return };
        let mut rejections = state.errors.iter().filter(|error| rejects(error, id, *update));
        if let Some(error) = rejections.clone().find(|error| !message.errors_before.contains(error)) {
            // A slow vehicle decides on the copies as far apart as they were sent, and may take a later one.
            let copies = message.sent_at - message.first_sent_at;
            // An error that names no order may also be the answer to an earlier one that is no longer tracked.
            let is_certain = copies.is_zero() && self.decided_at.is_zero();
            let decided_at =
                if is_certain { now } else { (now + 2 * copies).max(message.sent_at + ACCEPTANCE) };
            message.rejected.get_or_insert_with(|| (error.to_string(), decided_at));
        }
        if let Some((words, decided_at)) = message.rejected.clone() {
            let first_end = message.first_end;
            if self.contact.require_current(now, decided_at) {
                self.fail_rejected(first_end, &words);
            }
        } else if now >= message.first_sent_at + DELIVERY {
            // A vehicle shows a rejection until it takes an order, so a second one in the same words changes nothing.
            let failure =
                rejections.next_back().map_or(Failure::NotTaken, |it| Failure::Rejected(it.to_string()));
            let first_end = message.first_end;
            for open in self.steps.iter_mut().filter(|open| open.is_sent_from(first_end)) {
                open.unanswered = Some(failure.clone());
            }
            self.lose_track();
        } else if now >= message.sent_at + message.patience
            && self.contact.require_current(now, Duration::ZERO)
            && may_repeat
            && now >= self.next_order_at
        {
            message.sent_at = now;
            message.patience = LONGEST_CONFIRMATION.min(2 * message.patience);
            self.next_order_at = now + self.contact.factsheet.order_interval;
            self.contact.send(now, message.body.clone());
        }
    }

    fn fail_rejected(&mut self, first_end: u64, words: &str) {
        // Its charging may be the reason, so it is asked to stop before the next order.
        self.supply = Supply::default();
        if let Some(order) = &mut self.order {
            order.unconfirmed = None;
        }
        for open in self.steps.iter_mut().filter(|open| open.is_sent_from(first_end)) {
            open.stage = Stage::Withheld(Failure::Rejected(words.to_owned()));
            let may_be_for_edge =
                open.step.kind.drive().is_none() && self.work_form == WorkForm::RepeatedNode;
            if may_be_for_edge {
                self.work_form = WorkForm::OneNodeAgain;
            }
        }
    }

    fn may_repeat(&self, state: &State) -> bool {
        let (Some(order), Some(first)) = (&self.order, self.steps.front()) else { return false };
        if self.cancellation.is_some() {
            return false;
        }
        if order.update > 0 {
            return true;
        }
        // A vehicle that shows no order at all may have done the work, and been restarted since.
        let is_safe = matches!(first.step.kind, StepKind::Drive(_)) || !state.order_id.is_empty();
        let is_at_origin = |node: &Node| first.step.kind.origin().is_none_or(|it| it.place == node.place);
        let is_load_unchanged = self.gained_loads(state).is_none_or(|gained| gained == 0);
        is_safe && is_load_unchanged && state.stands() && self.floor.locate(state).is_some_and(is_at_origin)
    }

    /// Sends what waits and can be sent.
    pub(super) fn send_steps(&mut self, now: Duration, state: &State, seen: &Comparison) {
        let is_confirmed = self.order.as_ref().is_none_or(|order| order.unconfirmed.is_none());
        let sent = self.steps.iter().take_while(|open| matches!(open.stage, Stage::Sent(_))).count();
        let Some(next) = self.steps.get(sent).filter(|open| open.stage == Stage::Waiting) else { return };
        let is_due = now >= self.next_order_at && !self.contact.awaits_factsheet(now);
        if !is_confirmed || self.cancellation.is_some() || !is_due {
            return;
        }
        if let Err(why) = self.contact.factsheet.check(&next.step.kind, state) {
            return self.steps[sent].withhold(Failure::Unsupported(why));
        }
        if let Some(failure) = self.battery_refusal(&next.step.kind, state) {
            self.has_told_low_battery |= matches!(failure, Failure::LowBattery(_));
            return self.steps[sent].withhold(failure);
        }
        let waits_since = next.waits_since;
        // The state in which a load came or went may have been lost.
        let rests_on_loads = next.step.kind.load_change() != 0 && seen.gained_loads.is_some();
        // A vehicle that has a base may be on a charging lane.
        if state.battery.charging && sent == 0 && state.stands() && self.stop_charging(now) {
            return;
        }
        if rests_on_loads && !waits_since.is_some_and(|since| self.contact.require_current(now, since)) {
            return;
        }
        // Vehicles reject orders while their field is violated.
        if !state.safety.field_violation {
            self.send_from(now, sent, state, seen);
        }
    }

    /// The node at which the next message begins, with its sequence id: the end of the base, or where the vehicle stands.
    fn start_of_message(&self, sent: usize, seen: &Comparison) -> Option<(Node, u64)> {
        let Some(last) = sent.checked_sub(1).map(|last| &self.steps[last]) else {
            return Some((seen.node.clone()?, 0));
        };
        let (StepKind::Drive(drive), Stage::Sent(end)) = (&last.step.kind, &last.stage) else { return None };
        Some((drive.to.clone(), *end))
    }

    fn send_from(&mut self, now: Duration, sent: usize, state: &State, seen: &Comparison) {
        let Some((first, sequence)) = self.start_of_message(sent, seen) else { return };
        let next = &self.steps[sent].step;
        let (id, update) = match &self.order {
            Some(order) => (order.id.clone(), order.update + 1),
            None => (order_id(next, state.battery.percent, self.contact.factsheet.ids), 0),
        };
        // Two steps may have one numeral. The vehicle would ignore the second, and its state would show the first as done.
        if update == 0 && id == state.order_id {
            return self.steps[sent].withhold(Failure::RepeatedId);
        }
        if next.kind.is_charge() {
            self.supply = Supply::default();
        }
        let steps = match &next.kind {
            StepKind::Work(_) if sent == 0 => vec![next],
            _ => route(&self.steps, sent, &first, &self.contact.factsheet, state),
        };
        if steps.is_empty() {
            return;
        }
        let ends = (sequence + 2..).step_by(2).take(steps.len());
        let repeats_node = self.work_form == WorkForm::RepeatedNode;
        let message = OrderMessage { id: &id, update, first: &first, sequence, steps, repeats_node };
        let Some(body) = self.contact.send_order(now, &message, state) else { return };
        for (open, end) in self.steps.range_mut(sent..).zip(ends) {
            open.stage = Stage::Sent(end);
            open.waits_since = None;
            open.charge = Some(Charge::new(now, state, None));
            open.was_sent = true;
            open.was_at_first_node = state.last_node_sequence_id == 0;
        }
        if update == 0 {
            self.old_errors.clone_from(&state.errors);
        }
        let unconfirmed = Unconfirmed {
            body,
            first_end: sequence + 2,
            order_before: state.order_id.clone(),
            errors_before: state.errors.clone(),
            first_sent_at: now,
            sent_at: now,
            patience: CONFIRMATION,
            rejected: None,
        };
        self.order = Some(Order { id, update, unconfirmed: Some(unconfirmed) });
        self.next_order_at = now + self.contact.factsheet.order_interval;
    }

    /// Whether the vehicle has dropped what was left of its order, and no more of that will be sent.
    pub(super) fn is_cancelled(&self, state: &State) -> bool {
        let is_complete = |order: &Order| order.unconfirmed.is_none() || self.cancellation.is_some();
        state.is_idle() && self.order.as_ref().is_some_and(is_complete)
    }
}

/// The waiting moves that follow the sent ones and lead on from a node.
///
/// The base gets no loop. A vehicle that is restarted or stopped at its beginning would seem to be at its end.
fn route<'a>(
    steps: &'a VecDeque<Open>,
    sent: usize,
    first: &'a Node,
    factsheet: &Factsheet,
    state: &State,
) -> Vec<&'a Step> {
    let origins = steps.range(..sent).filter_map(|open| open.step.kind.origin());
    let mut left = BTreeSet::from_iter(origins.map(|node| &node.place));
    let base = steps.iter().take(factsheet.edges.unwrap_or(usize::MAX));
    let mut route = Vec::new();
    let mut end = first;
    for open in base.skip(sent).take_while(|open| open.stage == Stage::Waiting) {
        let StepKind::Drive(drive) = &open.step.kind else { break };
        let can_be_sent = state.edge_for(drive).is_some() && factsheet.check(&open.step.kind, state).is_ok();
        if drive.from.place != end.place || left.contains(&drive.to.place) || !can_be_sent {
            break;
        }
        left.insert(&drive.from.place);
        route.push(&open.step);
        end = &drive.to;
    }
    route
}
