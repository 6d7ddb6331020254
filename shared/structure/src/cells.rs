//! The map as the router and the dispatcher take it. Kinds of robot may have different facts for one spot, which is one
//! *cell* for all of them.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_roadmap::{self as roadmap, PoseGraph, Turn, Turns, UNLIMITED};

use crate::clock::Time;
use crate::ids::Place;
use crate::map::{Edge, Map, Zone};

impl Map {
    /// The cell of each place: the number of the first place at the same spot. Places are at the same spot if one fact
    /// or number limits the room of both.
    pub fn cells(&self) -> Vec<roadmap::Place> {
        let mut first = BTreeMap::new();
        let cell = |place| {
            self.room.get(&place).map_or(place, |(counter, _)| *first.entry(counter).or_insert(place)).0
        };
        self.all_places().map(cell).collect()
    }

    /// Gives a place that no move enters, such as a heading towards a wall, the room of the others that name the same spot.
    pub(crate) fn share_room(&mut self) {
        let has_heading = |place: &Place| self.objects(*place).count() > 1;
        let rooms = self.room.iter().filter(|(place, _)| has_heading(place));
        let spot = |(&place, room): (&Place, &(GroundAtom, u32))| match &room.0.args[..] {
            [spot] => Some(((self.places[place].predicate.clone(), spot.clone()), room.clone())),
            _ => None,
        };
        let by_spot = BTreeMap::from_iter(rooms.filter_map(spot));
        let shared = self.all_places().filter(has_heading).filter_map(|place| {
            let room = |spot: &Name| by_spot.get(&(self.places[place].predicate.clone(), spot.clone()));
            Some((place, self.objects(place).find_map(room)?.clone()))
        });
        for (place, room) in Vec::from_iter(shared) {
            self.room.entry(place).or_insert(room);
        }
    }

    /// How many robots each cell holds, and the zones.
    pub fn capacities(&self, cells: &[roadmap::Place]) -> (Vec<u32>, Vec<roadmap::Zone>) {
        let mut capacity = vec![UNLIMITED; cells.len()];
        for (&place, (_, room)) in &self.room {
            capacity[cells[place]] = *room;
        }
        // The state counts the room that is left, which the robots add to as they leave.
        for &start in self.starts.iter().flatten() {
            capacity[cells[start]] = capacity[cells[start]].saturating_add(1);
        }
        let zone = |zone: &Zone| roadmap::Zone {
            places: zone.places.iter().map(|&place| cells[place]).collect(),
            capacity: (zone.room + self.robots_in(zone)) as usize,
        };
        (capacity, self.zones.iter().map(zone).collect())
    }

    /// The edges of a graph that lead to another cell, each with its move. A move's id is the number of its edge.
    pub fn moves<'a, T>(
        &'a self,
        graph: usize,
        cells: &'a [roadmap::Place],
        in_units: impl Fn(Time) -> T,
    ) -> impl Iterator<Item = (&'a Edge, roadmap::Edge<T>)> {
        let edges = &self.graphs[graph].edges;
        let moves = edges.iter().enumerate().map(move |(id, edge)| roadmap::Edge {
            id,
            from: cells[edge.from],
            to: cells[edge.to],
            duration: in_units(edge.preparation + edge.time),
            vacates: in_units(edge.preparation + if edge.vacates_at_start { 1 } else { edge.time }),
            lane: edge.lane,
            cost: edge.cost,
            energy: edge.energy,
        });
        edges.iter().zip(moves).filter(|(_, it)| it.from != it.to)
    }

    /// Whether a turn on a graph uses the battery.
    pub fn turns_use_energy(&self, graph: usize) -> bool {
        let mut turns = self.graphs[graph].edges.iter().flat_map(|edge| edge.turns.iter().flatten());
        turns.any(|turn| turn.energy > 0.0)
    }

    /// The moves of a graph from each pose; `None` if no turn uses the battery.
    pub fn pose_graph(&self, graph: usize, cells: &[roadmap::Place]) -> Option<PoseGraph> {
        if !self.turns_use_energy(graph) {
            return None;
        }
        let mut own =
            roadmap::Graph::new(cells.len(), self.moves(graph, cells, |ticks| ticks).map(|(_, it)| it));
        own.turns = self.turns(graph, |ticks| ticks);
        PoseGraph::new(&own, cells.len())
    }

    /// By edge of a graph: the turns before it. Empty if no move needs a pose.
    pub fn turns<T: Default>(&self, graph: usize, in_units: impl Fn(Time) -> T) -> Vec<Turns<T>> {
        let convert = |&Turn { duration, cost, energy, arrival }: &Turn<Time>| {
            let duration = if duration == 0 { T::default() } else { in_units(duration) };
            Turn { duration, cost, energy, arrival }
        };
        let edges = if self.has_poses() { &self.graphs[graph].edges[..] } else { &[] };
        edges.iter().map(|edge| edge.turns.iter().map(|turn| turn.as_ref().map(convert)).collect()).collect()
    }
}
