//! Sends steps as orders and updates, and repeats a message until the vehicle has taken or rejected it.

use std::collections::{BTreeSet, VecDeque};
use std::time::Duration;

use super::{Master, Open, Stage};
use crate::message::{Limits, OrderMessage, Publication, State, VehicleError};
use crate::report::Failure;
use crate::step::{Node, Step, StepKind};

/// No order is sent before this time. By then each vehicle's place is observed, and steps into it are stopped.
pub(super) const FIRST_ORDER: Duration = Duration::from_secs(1);
/// The vehicle is asked after so long without showing a message, and after twice as long with each repetition.
const CONFIRMATION: Duration = Duration::from_millis(250);
const LONGEST_CONFIRMATION: Duration = Duration::from_secs(4);
/// A message is given up after so long.
const DELIVERY: Duration = Duration::from_secs(30);
/// A message that is still not taken after so long is rejected, if the vehicle keeps showing an earlier rejection.
const SAME_REJECTION: Duration = Duration::from_secs(2);
const ORDER_PREFIX: &str = "lamma-";
const LEVEL_MARK: &str = ":from-";
/// The errors with which a vehicle rejects an order before 3.0. They need not name it.
const REJECTIONS: [&str; 4] = ["validationError", "orderError", "orderUpdateError", "noRouteError"];

/// The id of the order that begins with this step.
///
/// Where the step's target depends on the battery's level, the id has that level too. So the vehicle's state still shows
/// it after a restart of the master control.
fn order_id(step: &Step, battery: Option<f64>) -> String {
    let is_relative = matches!(&step.kind, StepKind::Work(work) if work.refill.factor != 0.0);
    let level = battery.filter(|_| is_relative).map(|level| format!("{LEVEL_MARK}{level:.1}"));
    format!("{ORDER_PREFIX}{}{}", step.id, level.unwrap_or_default())
}

/// Whether the vehicle shows the order that begins with this step.
pub(super) fn shows_order_of(state: &State, step: &Step) -> bool {
    let id = state.order_id.rsplit_once(LEVEL_MARK).map_or(state.order_id.as_str(), |(id, _)| id);
    id.strip_prefix(ORDER_PREFIX) == Some(&step.id)
}

/// The battery's level when the vehicle's order was sent, if its id has it.
pub(super) fn level_in_order(state: &State) -> Option<f64> {
    state.order_id.rsplit_once(LEVEL_MARK)?.1.parse().ok()
}

pub(super) fn is_own_order(id: &str) -> bool {
    id.starts_with(ORDER_PREFIX)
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
    publication: Publication,
    /// The least sequence id at which one of its steps ends.
    first_end: u64,
    /// The vehicle's order and errors when it was sent.
    order_before: String,
    errors_before: Vec<VehicleError>,
    first_sent_at: Duration,
    sent_at: Duration,
    patience: Duration,
}

impl Unconfirmed {
    /// A vehicle shows a rejection until it takes an order. A second one in the same words may change nothing in its state.
    fn rejection<'a>(
        &self,
        now: Duration,
        id: &str,
        update: u64,
        state: &'a State,
    ) -> Option<&'a VehicleError> {
        let mut rejections = state.errors.iter().filter(|error| {
            let is_of_update = error.reference("orderUpdateId").is_none_or(|it| it == update.to_string());
            match error.reference("orderId") {
                Some(order) => order == id && is_of_update,
                None => REJECTIONS.contains(&error.error_type.as_str()),
            }
        });
        let new = rejections.clone().find(|error| !self.errors_before.contains(error));
        new.or_else(|| rejections.next_back().filter(|_| now >= self.first_sent_at + SAME_REJECTION))
    }
}

impl Master {
    /// From now on the steps that were sent are judged by what the vehicle shows when it has come to rest.
    pub(super) fn lose_track(&mut self) {
        if self.order.take().is_none() {
            return;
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
        }
        match &order.unconfirmed {
            Some(message) if is_shown || state.order_id == message.order_before => self.insist(now, state),
            None if is_shown => {}
            // The vehicle was restarted, or has taken another order.
            _ => self.lose_track(),
        }
    }

    /// Only a current state proves that the last copy is lost. So no two copies can both be carried out.
    fn insist(&mut self, now: Duration, state: &State) {
        let may_repeat = self.may_repeat(state);
        let Some(order) = &mut self.order else { return };
        let Some(message) = &mut order.unconfirmed else { return };
        let rejection = message.rejection(now, &order.id, order.update, state);
        let is_due = rejection.is_some() || now >= message.sent_at + message.patience;
        if !is_due || !self.contact.require_current(now) {
            return;
        }
        if let Some(error) = rejection {
            let first_end = message.first_end;
            order.unconfirmed = None;
            for open in &mut self.steps {
                if matches!(open.stage, Stage::Sent(end) if end >= first_end) {
                    open.stage = Stage::Withheld(Failure::Rejected(error.to_string()));
                }
            }
        } else if now >= message.first_sent_at + DELIVERY {
            self.lose_track();
        } else if may_repeat && now >= self.next_order_at {
            message.sent_at = now;
            message.patience = LONGEST_CONFIRMATION.min(2 * message.patience);
            self.next_order_at = now + self.contact.limits.order_interval;
            self.contact.send(message.publication.clone());
        }
    }

    fn may_repeat(&self, state: &State) -> bool {
        let (Some(order), Some(first)) = (&self.order, self.steps.front()) else { return false };
        if order.update > 0 {
            return state.is_automatic();
        }
        // A vehicle that shows no order at all may have done the work, and been restarted since.
        let is_safe = matches!(first.step.kind, StepKind::Drive(_)) || !state.order_id.is_empty();
        let is_at_origin = |node: &Node| first.step.kind.origin().is_none_or(|it| it.place == node.place);
        is_safe && state.is_automatic() && self.stands_at(state).is_some_and(is_at_origin)
    }

    /// Sends what waits and can be sent.
    pub(super) fn send_steps(&mut self, now: Duration, state: &State) {
        let is_confirmed = self.order.as_ref().is_none_or(|order| order.unconfirmed.is_none());
        let sent = self.steps.iter().take_while(|open| matches!(open.stage, Stage::Sent(_))).count();
        let is_waiting = self.steps.get(sent).is_some_and(|open| open.stage == Stage::Waiting);
        if !is_confirmed || !is_waiting || now < self.next_order_at {
            return;
        }
        // Vehicles reject orders in either case.
        if state.battery.charging {
            self.contact.stop_charging(now);
        } else if !state.safety.field_violation {
            self.send_from(now, sent, state);
        }
    }

    /// The node at which the next message begins, with its sequence id: the end of the base, or where the vehicle stands.
    fn start_of_message(&self, sent: usize, state: &State) -> Option<(Node, u64)> {
        let Some(last) = sent.checked_sub(1).map(|last| &self.steps[last]) else {
            return Some((self.stands_at(state)?.clone(), 0));
        };
        let (StepKind::Drive(drive), Stage::Sent(end)) = (&last.step.kind, &last.stage) else { return None };
        Some((drive.to.clone(), *end))
    }

    fn send_from(&mut self, now: Duration, sent: usize, state: &State) {
        let Some((first, sequence)) = self.start_of_message(sent, state) else { return };
        let next = &self.steps[sent].step;
        let (id, update) = match &self.order {
            Some(order) => (order.id.clone(), order.update + 1),
            None => (order_id(next, state.battery.percent), 0),
        };
        let legs = match &next.kind {
            StepKind::Work(_) if sent == 0 => vec![next],
            _ => route(&self.steps, sent, &first, self.contact.limits, state),
        };
        if legs.is_empty() {
            return;
        }
        let ends = (sequence + 2..).step_by(2).take(legs.len());
        let message = OrderMessage { id: &id, update, first: &first, sequence, legs };
        let Some(publication) = self.contact.send_order(now, &message, state) else { return };
        for (open, end) in self.steps.range_mut(sent..).zip(ends) {
            open.stage = Stage::Sent(end);
            open.waits_since = None;
            open.loads_before = state.load_count();
            open.battery_before = state.battery.percent;
        }
        let unconfirmed = Unconfirmed {
            publication,
            first_end: sequence + 2,
            order_before: state.order_id.clone(),
            errors_before: state.errors.clone(),
            first_sent_at: now,
            sent_at: now,
            patience: CONFIRMATION,
        };
        self.order = Some(Order { id, update, unconfirmed: Some(unconfirmed) });
        self.next_order_at = now + self.contact.limits.order_interval;
    }

    /// Whether the vehicle has taken all of its order, and dropped what was left of it.
    pub(super) fn is_cancelled(&self, state: &State) -> bool {
        state.is_idle() && self.order.as_ref().is_some_and(|order| order.unconfirmed.is_none())
    }
}

/// The waiting moves that follow the sent ones and lead on from a node.
///
/// The base gets no loop. A vehicle that is restarted or stopped at its beginning would seem to be at its end.
fn route<'a>(
    steps: &'a VecDeque<Open>,
    sent: usize,
    first: &'a Node,
    limits: Limits,
    state: &State,
) -> Vec<&'a Step> {
    let origins = steps.range(..sent).filter_map(|open| open.step.kind.origin());
    let mut left = BTreeSet::from_iter(origins.map(|node| &node.place));
    let base = steps.iter().take(limits.edges.unwrap_or(usize::MAX));
    let mut route = Vec::new();
    let mut end = first;
    for open in base.skip(sent).take_while(|open| open.stage == Stage::Waiting) {
        let StepKind::Drive(drive) = &open.step.kind else { break };
        if drive.from.place != end.place || left.contains(&drive.to.place) || state.edge_for(drive).is_none()
        {
            break;
        }
        left.insert(&drive.from.place);
        route.push(&open.step);
        end = &drive.to;
    }
    route
}
