//! The energy that gets a robot to a refill.

use lamma_roadmap::{ANY_POSE, distances};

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

/// Raises the reserves by the turns on the way. They leave out one before the first move, which depends on the pose.
pub(crate) fn add_turns(map: &mut Map) {
    let cells = map.cells();
    for graph in 0..map.graphs.len() {
        let Some(poses) = map.pose_graph(graph, &cells) else { continue };
        let refills = map.graphs[graph].battery.iter().flat_map(|battery| &battery.refills);
        let chargers = refills.filter_map(|refill| map.place(refill.place.as_ref()?));
        let ways = Vec::from_iter(chargers.map(|charger| poses.least_charge(cells[charger.0], |_| 0.0)));
        let battery = &mut std::sync::Arc::make_mut(&mut map.graphs[graph]).battery;
        let reserves = battery.iter_mut().flat_map(|battery| &mut battery.reserves);
        for (reserve, &cell) in reserves.zip(&cells).filter(|(reserve, _)| **reserve > 0.0) {
            let least = ways.iter().map(|way| way.at(cell, ANY_POSE)).fold(f64::INFINITY, f64::min);
            if least.is_finite() {
                *reserve = reserve.max(least);
            }
        }
    }
}
