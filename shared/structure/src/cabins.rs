//! Vehicles that a robot boards, rides and leaves in separate steps.
//!
//! Such a cabin is a place whose exits each need it to be somewhere else, which the robot inside brings about. Boarding,
//! riding and leaving become one move, so that the scheduler sees the vehicle as the resource that it is.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_planner::Literal;

use crate::enablers::Enablers;
use crate::ids::Place;
use crate::map::Edge;

/// An edge with the changing literals that it requires beside position, room and vehicle.
pub(crate) type Gated = (Edge, Vec<Literal>);

/// A way through a cabin.
pub(crate) struct Trip {
    pub cabin: Place,
    pub edge: Gated,
    /// Where the vehicle is before and after.
    pub from: Literal,
    pub to: Literal,
}

/// The trips through all cabins. `places` has the fact of each place.
pub(crate) fn trips(gated: &[Gated], places: &[GroundAtom], enablers: &Enablers) -> Vec<Trip> {
    let mut entrances: BTreeMap<Place, Vec<&Gated>> = BTreeMap::new();
    let mut exits: BTreeMap<Place, Vec<&Gated>> = BTreeMap::new();
    for edge in gated.iter().filter(|(_, gates)| gates.iter().any(|gate| enablers.can_make(gate))) {
        entrances.entry(edge.0.to).or_default().push(edge);
        exits.entry(edge.0.from).or_default().push(edge);
    }
    let mut trips = Vec::new();
    for (&cabin, exits) in &exits {
        for (leave, gates) in exits {
            for to in gates {
                let times = enablers.times(&places[cabin], to);
                for (board, gates) in entrances.get(&cabin).into_iter().flatten() {
                    let ride = |from: &Literal| Some((from.clone(), *times.get(&Some(from.clone()))?));
                    let Some((from, time)) = gates.iter().filter(|from| *from != to).find_map(ride) else {
                        continue;
                    };
                    if leave.to == board.from {
                        continue;
                    }
                    let edge = Edge {
                        to: leave.to,
                        time: board.time + time + leave.time,
                        cost: board.cost + leave.cost,
                        energy: board.energy + leave.energy,
                        leaving: Some(leave.act.clone()),
                        ..board.clone()
                    };
                    let gates = gates.iter().filter(|gate| **gate != from).cloned().collect();
                    trips.push(Trip { cabin, edge: (edge, gates), from, to: to.clone() });
                }
            }
        }
    }
    // A cabin that is a place of its own on each level has its rides as moves already.
    let cabins = BTreeSet::from_iter(trips.iter().map(|trip| trip.cabin));
    let leads_on = |trip: &&Trip| cabins.contains(&trip.edge.0.from) || cabins.contains(&trip.edge.0.to);
    let linked = BTreeSet::from_iter(trips.iter().filter(leads_on).map(|trip| trip.cabin));
    trips.retain(|trip| !linked.contains(&trip.cabin));
    trips
}
