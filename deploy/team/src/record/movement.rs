//! Sorts a map's moves into those that follow lanes and those that go straight, such as flights.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::multi_agent::own_name;
use lamma_structure::{Layout, Structure, World};

use super::landmarks::{Lanes, indices};

/// With more lanes per place, robots in effect drive straight from any place to any other.
pub(super) const MOST_LANES_PER_PLACE: usize = 12;

/// The kinds of movement in a world whose robots move in different ways. Otherwise it is empty.
#[derive(Default)]
pub(super) struct Movement {
    /// The actions that go straight, while others follow lanes.
    pub straight: BTreeSet<String>,
    /// The one-way lanes of those others, if `straight` is not empty.
    pub lanes: BTreeSet<(usize, usize)>,
    /// The ends of the lanes of each action, if different robots have different lanes.
    pub by_action: Lanes,
}

#[derive(Default)]
struct Move {
    lanes: BTreeSet<(usize, usize)>,
    /// The graphs that have it. Robots that move alike share a graph.
    graphs: BTreeSet<usize>,
}

/// Whether so many one-way lanes amount to moving straight between the places.
pub(super) fn is_direct(lanes: usize, places: usize) -> bool {
    lanes > MOST_LANES_PER_PLACE * places || places > 4 && lanes >= places * (places - 1)
}

pub(super) fn of(world: &World<'_>, layout: &Layout) -> Movement {
    let (indices, count) = (indices(layout), layout.places.len());
    // Recognising the map again takes long on a large one, and most have a single move.
    if layout.moves.len() < 2 || indices.len() < count {
        return Movement::default();
    }
    let map = Structure::at_start(world).unwrap_or_default().map;
    let index = |place| indices.get(map.objects(place).next()?).copied();
    let mut moves: BTreeMap<&str, Move> = BTreeMap::new();
    for (number, graph) in map.graphs.iter().enumerate() {
        for edge in &graph.edges {
            let own = moves.entry(own_name(edge.act.action.as_str(), "")).or_default();
            own.lanes.extend(index(edge.from).zip(index(edge.to)).filter(|(from, to)| from != to));
            own.graphs.insert(number);
        }
    }
    let (straight, bound): (Vec<_>, Vec<_>) = moves.into_iter().partition(|(_, own)| {
        is_direct(own.lanes.len(), count) || count > 2 && own.lanes.len() == count * (count - 1)
    });
    let mut movement = Movement::default();
    if !straight.is_empty() && !bound.is_empty() {
        movement.straight = straight.iter().map(|(name, _)| (*name).to_owned()).collect();
        movement.lanes = bound.iter().flat_map(|(_, own)| &own.lanes).copied().collect();
    }
    // A door or a lift that the same robots use is part of the same network.
    let are_apart = |a: &Move, b: &Move| a.graphs.is_disjoint(&b.graphs) && a.lanes != b.lanes;
    for (name, own) in &bound {
        if bound.iter().any(|(_, other)| are_apart(own, other)) {
            let ends = own.lanes.iter().map(|&(from, to)| (from.min(to), from.max(to)));
            movement.by_action.insert((*name).to_owned(), ends.collect());
        }
    }
    movement
}
