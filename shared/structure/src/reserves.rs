//! The energy that gets a robot to a refill.

use lamma_roadmap::distances;

use crate::map::{Graph, Map};

/// The values of `Battery::reserves` on a graph.
pub(crate) fn reserves(map: &Map, graph: &Graph) -> Vec<f64> {
    let mut chargers = Vec::new();
    for refill in graph.battery.iter().flat_map(|battery| &battery.refills) {
        let Some(fact) = &refill.place else { return vec![0.0; map.places.len()] };
        chargers.extend(map.place(fact).map(|place| place.0));
    }
    let incoming = |place: usize| {
        graph.incoming[place].iter().map(|&edge| (graph.edges[edge].from.0, graph.edges[edge].energy))
    };
    let least = distances(map.places.len(), chargers, incoming);
    least.into_iter().map(|energy| if energy.is_finite() { energy } else { 0.0 }).collect()
}
