//! The map as the router and the dispatcher take it. Kinds of robot may have different facts for one spot, which is one
//! *cell* for all of them.

use std::collections::BTreeMap;

use lamma_roadmap::{self as roadmap, UNLIMITED};

use crate::clock::Time;
use crate::map::{Edge, Map, Zone};

impl Map {
    /// For each place: the first that is the same spot. What counts the room says that it is the same.
    pub fn cells(&self) -> Vec<roadmap::Place> {
        let mut first = BTreeMap::new();
        let cell = |place| {
            self.room.get(&place).map_or(place, |(counter, _)| *first.entry(counter).or_insert(place)).0
        };
        self.all_places().map(cell).collect()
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
}
