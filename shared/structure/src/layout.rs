//! What a picture of a world needs.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;

use crate::schema::Schema;
use crate::structure::Structure;
use crate::world::World;

/// Places and lanes, and the roles of some names. It has no places if the robots do not move.
#[derive(Clone, Debug, Default)]
pub struct Layout {
    /// The arguments of a position fact other than the robot; usually one object.
    pub places: Vec<Vec<Name>>,
    /// Origin, target and time of each move of any robot.
    pub lanes: Vec<(usize, usize, f64)>,
    /// The places with limited room.
    pub exclusive: BTreeSet<usize>,
    /// Predicates that say where a robot is, each with the position of the robot among its arguments.
    pub positions: BTreeMap<Name, usize>,
    /// Actions that only move their robot.
    pub moves: BTreeSet<Name>,
    /// Functions of a robot that are used up.
    pub batteries: BTreeSet<Name>,
    /// Predicates and functions that actions take and give back, other than room at a place.
    pub resources: BTreeSet<Name>,
}

impl Layout {
    /// The layout of a world at its start.
    pub fn of(world: &World<'_>) -> Layout {
        let map = Structure::at_start(world).unwrap_or_default().map;
        let mut layout = Layout::default();
        let mut numbers: BTreeMap<Vec<Name>, usize> = BTreeMap::new();
        let number = map.all_places().map(|place| {
            *numbers.entry(map.objects(place).cloned().collect()).or_insert_with_key(|objects| {
                layout.places.push(objects.clone());
                layout.places.len() - 1
            })
        });
        let number: Vec<usize> = number.collect();
        let edges = map.graphs.iter().flat_map(|graph| &graph.edges);
        let separation = i64::from(!world.timing.is_empty());
        let lanes: BTreeMap<_, _> =
            edges.map(|edge| ((number[edge.from], number[edge.to]), edge.time - separation)).collect();
        layout.lanes =
            lanes.into_iter().map(|((from, to), time)| (from, to, map.clock.units(time))).collect();
        layout.exclusive = map.room.keys().map(|&place| number[place]).collect();
        for schema in world.domain.actions.iter().map(|action| Schema::new(action, world.statics.changing)) {
            let shared = schema.holds.iter().filter(|atom| !schema.is_own(&atom.args));
            layout.resources.extend(shared.map(|atom| atom.predicate.clone()));
        }
        let roles = map.roles;
        layout.resources.extend(roles.vehicles);
        Layout {
            positions: roles.positions,
            moves: roles.moves,
            batteries: roles.batteries.into_keys().collect(),
            ..layout
        }
    }
}
