//! Keeps the last structure that was recognised, since finding a map grounds every move, and few repairs change any.
//!
//! It is used again only if recognising would give the same, so a process that has lost it plans alike.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::{Mutex, PoisonError};

use lamma_pddl::Name;
use lamma_pddl::ast::{Domain, GroundAtom};

use crate::actions::{atoms, symbols};
use crate::clock::Clock;
use crate::map::Map;
use crate::objective::Objective;
use crate::structure::Structure;
use crate::unfit::Unfit;
use crate::windows::Windows;
use crate::world::World;

/// Recognises the structures of a world's successive states.
#[derive(Debug, Default)]
pub struct Recogniser(Mutex<Option<Known>>);

#[derive(Debug)]
struct Known {
    map: Map,
    domain: Domain,
    clock: Clock,
    /// A hash of all else that the map depends on.
    inputs: u64,
}

impl Recogniser {
    /// The same as [`Structure::of`].
    pub fn structure_of(
        &self,
        world: &World<'_>,
        windows: Windows,
        objective: &Objective,
    ) -> Result<Structure, Unfit> {
        let mut last = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(map) = last.as_ref().and_then(|known| known.map_for(world, &windows, objective)) {
            return Ok(Structure { map, windows });
        }
        *last = None;
        let structure = Structure::of(world, windows, objective)?;
        let inputs = inputs(&structure.map, world, &structure.windows, objective);
        *last = Some(Known {
            map: structure.map.clone(),
            domain: world.domain.clone(),
            clock: world.clock,
            inputs,
        });
        Ok(structure)
    }
}

impl Known {
    fn map_for(&self, world: &World<'_>, windows: &Windows, objective: &Objective) -> Option<Map> {
        let is_same = self.clock == world.clock
            && self.domain == *world.domain
            && self.inputs == inputs(&self.map, world, windows, objective);
        let mut map = is_same.then(|| self.map.clone())?;
        let starts = map.locate(&Vec::from_iter(world.robots.iter().map(|robot| &robot.name)), world.state);
        // A place without moves is on the map only while a robot is there.
        let is_alike = |(new, old): (&Option<_>, &Option<_>)| new.is_some() == old.is_some();
        starts.iter().zip(&map.starts).all(is_alike).then_some(())?;
        map.starts = starts;
        map.find_shifts(world, windows);
        Some(map)
    }
}

/// The changing predicates and functions that a map depends on. Where the robots are matters only if they can be in each
/// other's way, and the levels of their batteries never do.
fn watched<'a>(map: &Map, world: &World<'a>) -> BTreeSet<&'a Name> {
    let (roles, mut watched) = (&map.roles, BTreeSet::new());
    for action in world.domain.actions.iter().filter(|action| !roles.is_work(&action.name)) {
        watched.extend(symbols(action));
        watched.extend(action.effect.conditions().into_iter().flat_map(atoms).map(|atom| &atom.predicate));
    }
    let has_room =
        map.has_traffic() || map.has_poses() || !map.vehicles.is_empty() || roles.positions.is_empty();
    watched.retain(|symbol| {
        !roles.batteries.contains_key(*symbol)
            && !roles.tallies.contains(*symbol)
            && (has_room || !roles.positions.contains_key(*symbol))
    });
    watched
}

fn inputs(map: &Map, world: &World<'_>, windows: &Windows, objective: &Objective) -> u64 {
    let (watched, mut hasher) = (watched(map, world), DefaultHasher::new());
    // Any fact may be a premise of a derived one.
    let is_watched =
        |atom: &&GroundAtom| !world.domain.axioms.is_empty() || watched.contains(&atom.predicate);
    let statics = world.statics.state;
    for fact in statics.facts.iter().chain(world.state.facts.iter().filter(is_watched)) {
        fact.hash(&mut hasher);
    }
    let values = world.state.values.iter().filter(|(function, _)| is_watched(function));
    for (function, value) in statics.values.iter().chain(values).chain(&objective.prices) {
        (function, value.to_bits()).hash(&mut hasher);
    }
    Vec::from_iter(windows.facts().filter(is_watched)).hash(&mut hasher);
    for robot in &world.robots {
        (&robot.name, &robot.skills, world.paces.get(&robot.name).map(|pace| pace.to_bits()))
            .hash(&mut hasher);
    }
    for object in world.objects {
        (&object.name, &object.types).hash(&mut hasher);
    }
    objective.time.to_bits().hash(&mut hasher);
    hasher.finish()
}
