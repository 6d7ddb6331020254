//! The facts by which a world keeps two robots out of one zone.

use std::collections::BTreeSet;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::interpreter::Outcome;
use lamma_structure::{Edge, Map, World, requirements};

use super::site::Zone;

/// A fact with its value.
type Literal = (GroundAtom, bool);

/// A zone's facts are those that all moves into it take, and no other moves.
pub(super) fn zones(world: &World<'_>, map: &Map) -> Vec<Zone> {
    if map.zones.is_empty() {
        return Vec::new();
    }
    let edges = map.graphs.iter().flat_map(|graph| &graph.edges);
    let edges = Vec::from_iter(edges.map(|edge| (edge, taken(world, map, edge))));
    let mut zones = Vec::new();
    for zone in map.zones.iter().filter(|zone| zone.room == 1) {
        let enters = |edge: &Edge| zone.places.contains(&edge.to) && !zone.places.contains(&edge.from);
        let Some((_, candidates)) = edges.iter().find(|(edge, _)| enters(edge)) else { continue };
        let is_own =
            |literal: &&Literal| edges.iter().all(|(edge, all)| all.contains(literal) == enters(edge));
        let places = zone.places.iter().flat_map(|place| map.objects(*place));
        let places = BTreeSet::from_iter(places.map(|place| place.as_str().to_lowercase()));
        for (fact, holds) in candidates.iter().filter(is_own) {
            let written = |holds: bool| if holds { fact.to_string() } else { format!("(not {fact})") };
            zones.push(Zone { places: places.clone(), taken: written(*holds), vacant: written(!holds) });
        }
    }
    zones
}

/// What a move reverses for good, of the facts that name neither its robot nor its places.
fn taken(world: &World<'_>, map: &Map, edge: &Edge) -> BTreeSet<Literal> {
    let Some(action) = world.instantiate(&edge.act) else { return BTreeSet::new() };
    let written = action.effects.iter().filter_map(|effect| match &effect.outcome {
        Outcome::Literal(literal) => Some((literal.atom.clone(), literal.holds)),
        Outcome::Assign(..) => None,
    });
    let written = BTreeSet::from_iter(written);
    let named =
        Vec::from_iter(map.objects(edge.from).chain(map.objects(edge.to)).chain(edge.act.args.first()));
    let required = requirements(&action.precondition).into_iter();
    let kept = required.filter(|it| {
        written.contains(&(it.atom.clone(), !it.holds)) && !written.contains(&(it.atom.clone(), it.holds))
    });
    let shared = kept.filter(|it| it.atom.args.iter().all(|arg| !named.contains(&arg)));
    shared.map(|it| (it.atom.clone(), !it.holds)).collect()
}
