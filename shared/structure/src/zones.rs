//! Several places that together hold only so many robots: an aisle, a room, a bridge.
//!
//! Moves into a zone take a shared fact or a unit of a counter, and moves out of it give that back.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_planner::Literal;

use crate::ids::Place;
use crate::map::{Map, Zone};

/// A fact or a counter, and whether a move makes it true or greater.
pub(crate) type Change = (GroundAtom, bool);

/// The moves that change something which may count the robots in a zone.
#[derive(Default)]
pub(crate) struct Borders {
    /// The origin and target of each.
    moves: BTreeMap<Change, BTreeSet<(Place, Place)>>,
    /// How often a change is possible from now on, if it has a limit.
    limits: BTreeMap<Change, u32>,
    /// The other way round: what the moves between two places change.
    changed: BTreeMap<(Place, Place), BTreeSet<GroundAtom>>,
}

impl Borders {
    pub fn add(&mut self, way: (Place, Place), change: Change, limit: Option<u32>) {
        self.limits.extend(limit.map(|limit| (change.clone(), limit)));
        self.changed.entry(way).or_default().insert(change.0.clone());
        self.moves.entry(change).or_default().insert(way);
    }

    /// The zones of a map. Of two that overlap, the smaller one counts.
    pub fn zones(&self, map: &Map) -> Vec<Zone> {
        let mut leaving = vec![Vec::new(); if self.limits.is_empty() { 0 } else { map.places.len() }];
        let edges = map.graphs.iter().flat_map(|graph| &graph.edges).filter(|_| !self.limits.is_empty());
        for edge in edges {
            leaving[edge.from].push(edge.to);
        }
        let zone = |(change, &room): (&Change, &u32)| {
            let entries = &self.moves[change];
            let exits = self.moves.get(&(change.0.clone(), !change.1))?;
            let mut places = BTreeSet::new();
            let mut open = Vec::from_iter(entries.iter().map(|way| way.1));
            while let Some(place) = open.pop() {
                if places.insert(place) {
                    open.extend(leaving[place].iter().filter(|&&to| !exits.contains(&(place, to))));
                }
            }
            let is_closed = entries.iter().all(|(from, _)| !places.contains(from));
            is_closed.then(|| Zone { places, room, vacancy: self.vacancy(change, map) })
        };
        let mut zones: Vec<Zone> = self.limits.iter().filter_map(zone).collect();
        zones.sort_by_key(|zone| zone.places.len());
        let mut taken = BTreeSet::new();
        zones.retain(|zone| {
            let is_apart = zone.places.is_disjoint(&taken);
            taken.extend(zone.places.iter().filter(|_| is_apart));
            is_apart
        });
        zones
    }

    /// The fact that entering takes, unless it is one level of a counter made of objects.
    fn vacancy(&self, (atom, holds): &Change, map: &Map) -> Option<Literal> {
        let ways = |atom: &GroundAtom, holds: bool| self.moves.get(&(atom.clone(), holds));
        let includes = |other: &GroundAtom, own: bool| {
            ways(other, !own).zip(ways(atom, own)).is_some_and(|(others, own)| others.is_superset(own))
        };
        let is_next_level = |other: &GroundAtom| {
            other.predicate == atom.predicate
                && other != atom
                && includes(other, true)
                && includes(other, false)
        };
        let entry = ways(atom, *holds)?.first()?;
        let is_alone =
            map.roles.zones.contains(&atom.predicate) && !self.changed[entry].iter().any(is_next_level);
        is_alone.then(|| Literal { atom: atom.clone(), holds: !holds })
    }
}
