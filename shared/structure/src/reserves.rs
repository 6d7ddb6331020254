//! The energy that gets a robot to a refill.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::map::{Graph, Map};

/// The values of `Battery::reserves` on a graph, by Dijkstra's algorithm.
pub(crate) fn reserves(map: &Map, graph: &Graph) -> Vec<f64> {
    let mut least = vec![f64::INFINITY; map.places.len()];
    // The bits of floats that are not negative are ordered as their values.
    let mut open = BinaryHeap::new();
    for refill in graph.battery.iter().flat_map(|battery| &battery.refills) {
        let Some(fact) = &refill.place else { return vec![0.0; least.len()] };
        open.extend(map.place(fact).map(|place| Reverse((0, place))));
    }
    while let Some(Reverse((bits, place))) = open.pop() {
        if least[place].is_infinite() {
            least[place] = f64::from_bits(bits);
            for edge in graph.incoming[place].iter().map(|&edge| &graph.edges[edge]) {
                open.push(Reverse(((least[place] + edge.energy.max(0.0)).to_bits(), edge.from)));
            }
        }
    }
    least.into_iter().map(|energy| if energy.is_finite() { energy } else { 0.0 }).collect()
}
