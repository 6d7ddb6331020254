//! Where on the site a vehicle is.

use std::sync::Arc;

use super::ids::first_step_of_order;
use crate::message::State;
use crate::step::{Node, Vehicle};

/// So far an action may take the vehicle from its node, as into a station, in metres.
const DOCKING: f64 = 1.5;
/// A vehicle that is further from every lane is in nobody's way, in metres.
const CLEARANCE: f64 = 2.0;

#[derive(Debug)]
pub(super) struct Floor {
    nodes: Arc<[Node]>,
    lanes: Arc<[[usize; 2]]>,
    /// The nodes of steps that the site did not have at the start.
    added: Vec<Node>,
}

impl Floor {
    pub fn of(vehicle: &Vehicle) -> Floor {
        Floor { nodes: vehicle.nodes.clone(), lanes: vehicle.lanes.clone(), added: Vec::new() }
    }

    pub fn add(&mut self, node: &Node) {
        if !self.nodes.iter().chain(&self.added).any(|known| known.place == node.place) {
            self.added.push(node.clone());
        }
    }

    fn nodes_on_map(&self, state: &State) -> impl Iterator<Item = &Node> {
        self.nodes.iter().chain(&self.added).filter(|node| is_on_map(node, state))
    }

    fn last_node(&self, state: &State) -> Option<&Node> {
        self.nodes_on_map(state).find(|node| node.id == state.last_node_id)
    }

    /// The node at which the vehicle is: its last one, unless its position says otherwise.
    pub(crate) fn locate(&self, state: &State) -> Option<&Node> {
        let last = self.last_node(state);
        let is_within = |node: &Node, metres: f64| {
            state.distance_to(node).or(state.distance_since_last_node).is_none_or(|far| far <= metres)
        };
        if last.is_some_and(|node| is_within(node, node.tolerance)) {
            return last;
        }
        let distances = self.nodes_on_map(state).filter_map(|node| Some((node, state.distance_to(node)?)));
        let nearest =
            distances.filter(|(node, far)| *far <= node.tolerance).min_by(|a, b| a.1.total_cmp(&b.1));
        let has_worked =
            state.is_automatic() && first_step_of_order(state).is_some_and(|id| state.action(id).is_some());
        nearest.map(|(node, _)| node).or(last.filter(|node| has_worked && is_within(node, DOCKING)))
    }

    /// The ends of the nearest lane, for a vehicle that is at no node.
    pub(crate) fn lane_of(&self, state: &State) -> Option<[&Node; 2]> {
        let Some(position) = state.position() else { return self.last_node(state).map(|node| [node, node]) };
        let lanes = self.lanes.iter().filter_map(|&[a, b]| Some([self.nodes.get(a)?, self.nodes.get(b)?]));
        let lanes = lanes.filter(|ends| ends.iter().all(|node| is_on_map(node, state)));
        let spots = self.nodes_on_map(state).map(|node| [node, node]);
        let distance = |[a, b]: [&Node; 2]| Some(distance_to_segment(position, a.position?, b.position?));
        let near = lanes.chain(spots).filter_map(|ends| Some((ends, distance(ends)?)));
        let (ends, _) = near.filter(|(_, far)| *far <= CLEARANCE).min_by(|a, b| a.1.total_cmp(&b.1))?;
        Some(ends)
    }
}

fn is_on_map(node: &Node, state: &State) -> bool {
    node.map.as_deref().zip(state.map()).is_none_or(|(a, b)| a == b)
}

fn distance_to_segment([x, y]: [f64; 2], [from_x, from_y]: [f64; 2], [to_x, to_y]: [f64; 2]) -> f64 {
    let (dx, dy) = (to_x - from_x, to_y - from_y);
    let squared = dx * dx + dy * dy;
    let along = if squared > 0.0 { ((x - from_x) * dx + (y - from_y) * dy) / squared } else { 0.0 };
    let along = along.clamp(0.0, 1.0);
    (x - from_x - along * dx).hypot(y - from_y - along * dy)
}
