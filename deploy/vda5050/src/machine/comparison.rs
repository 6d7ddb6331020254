//! Compares the vehicle's state with the world state. Every state passes through here, whatever is being waited for.
//!
//! The master control's tick calls [`Master::compare`]. Its `belief` is what the world state says about this
//! robot. A `Trouble` is a reason why the vehicle takes no steps.

use std::time::Duration;

use super::Master;
use super::ids::shows_own_order;
use crate::message::{State, excerpt};
use crate::report::{Reading, Trouble};
use crate::step::Node;

/// Each observation is journalled, so an idle vehicle's battery is observed only in steps of this many
/// percent.
const BATTERY_STEP: f64 = 5.0;
/// A protective field that is violated for less than this is somebody passing by.
const PASSING: Duration = Duration::from_secs(5);

/// What a valid state means for the world.
#[derive(Debug)]
pub(super) struct Comparison {
    /// The node at which the vehicle stands without an order.
    pub node: Option<Node>,
    /// The place that must be closed to others. `None` while it drives on its steps' places or between nodes, or is off the lanes.
    pub occupied: Option<String>,
    /// How many more loads it lists than the world state has, if both say.
    pub gained_loads: Option<i64>,
    /// What the world state must be told.
    pub news: Reading,
    /// Why it gets no order.
    pub trouble: Option<Trouble>,
    /// Why the steps that it was sent may never end, or end otherwise than it says.
    pub doubt: Option<Trouble>,
}

impl Master {
    /// Gives an error if nothing may be concluded from the state.
    pub(super) fn compare(&self, now: Duration, state: &State) -> Result<Comparison, Trouble> {
        if state.operating_mode == "STARTUP" {
            return Err(Trouble::Mode(state.operating_mode.clone()));
        }
        if !state.is_localised() {
            return Err(Trouble::NotLocalised);
        }
        let takeover = self.takeover(state);
        let at = self.floor.locate(state);
        let is_off_order = state.stands() || takeover.is_some();
        let blocked = || self.blocked_node(state);
        // No step holds the places of a vehicle that drives by itself, so it is followed from node to node.
        let passed = at.filter(|node| self.has_no_sent_step() && node.id == state.last_node_id);
        let occupied = if is_off_order { at.or_else(blocked) } else { passed };
        let occupied = occupied.map(|node| node.place.clone());
        let off_node = (state.stands() && at.is_none()).then(|| Trouble::NotAtNode(state.whereabouts()));
        let doubt = takeover.or(off_node);
        let trouble =
            doubt.clone().or_else(|| self.standstill(now, state)).or_else(|| self.wrong_load(state));
        let trouble = trouble.or_else(|| self.flat_battery(state));

        let is_new_level =
            |level: &f64| self.told.battery.is_none_or(|old| (level - old).abs() >= BATTERY_STEP);
        let news = Reading {
            place: occupied.clone().filter(|place| !self.is_closed(place)),
            // The end of a step brings the level anyway.
            battery: state.battery.percent.filter(is_new_level).filter(|_| self.steps.is_empty()),
        };
        let node = at.filter(|_| state.stands()).cloned();
        Ok(Comparison { node, occupied, gained_loads: self.gained_loads(state), news, trouble, doubt })
    }

    /// The node that keeps others away from a vehicle that is at none: an end of its lane, since a move needs both.
    ///
    /// A free end comes first: an end with another robot on it would leave the lane open to that robot. Among
    /// equals it is the nearer end, or near the middle the end that is closed already.
    fn blocked_node(&self, state: &State) -> Option<&Node> {
        let is_taken = |node: &Node| self.belief.as_ref().is_some_and(|it| it.occupied.contains(&node.place));
        let remoteness = |node: &Node| {
            let slack = if self.is_closed(&node.place) { Node::TOLERANCE } else { 0.0 };
            state.distance_to(node).unwrap_or(0.0) - slack
        };
        let ends = self.floor.lane_of(state)?.into_iter();
        ends.min_by(|a, b| is_taken(a).cmp(&is_taken(b)).then(remoteness(a).total_cmp(&remoteness(b))))
    }

    /// Whether the world state keeps other robots from this place: the robot is there, or a step has reserved it.
    fn is_closed(&self, place: &str) -> bool {
        let believed = self.belief.as_ref().map_or(&[][..], |belief| &belief.places);
        if self.steps.is_empty() {
            return believed == [place];
        }
        let mut reserved = self.steps.iter().flat_map(|open| open.step.kind.nodes());
        believed.iter().any(|known| known == place) || reserved.any(|node| node.place == place)
    }

    pub(super) fn gained_loads(&self, state: &State) -> Option<i64> {
        Some(state.load_count()? - self.belief.as_ref()?.loads?)
    }

    /// A difference between the vehicle's loads and the world state's that no pick or drop under way accounts
    /// for.
    fn wrong_load(&self, state: &State) -> Option<Trouble> {
        let (listed, gained) = (state.load_count()?, self.gained_loads(state)?);
        let mut begun = self.steps.iter().filter(|open| open.may_be_sent());
        let is_expected = gained == 0 || begun.any(|open| open.step.kind.load_change() == gained);
        (!is_expected).then_some(Trouble::Load { listed, believed: listed - gained })
    }

    /// Why the vehicle stands still for now, with whatever order it has.
    fn standstill(&self, now: Duration, state: &State) -> Option<Trouble> {
        if state.is_emergency_stopped() {
            Some(Trouble::EmergencyStop)
        } else if state.paused && !self.owns_pause() {
            Some(Trouble::Paused)
        } else if self.field_violated_at.is_some_and(|since| now >= since + PASSING) {
            Some(Trouble::FieldViolation)
        } else {
            self.halt.as_ref()?.trouble(now)
        }
    }

    pub(super) fn has_own_order(&self, state: &State) -> bool {
        shows_own_order(state, self.contact.factsheet.ids)
    }

    /// Who or what has the vehicle instead of this master control.
    pub(super) fn takeover(&self, state: &State) -> Option<Trouble> {
        if !state.is_automatic() {
            return Some(Trouble::Mode(excerpt(&state.operating_mode)));
        }
        if let Some(error) = state.fatal_error() {
            return Some(Trouble::Error(error.to_string()));
        }
        let is_foreign = !state.is_idle() && !state.order_id.is_empty() && !self.has_own_order(state);
        is_foreign.then(|| Trouble::ForeignOrder(excerpt(&state.order_id)))
    }
}
