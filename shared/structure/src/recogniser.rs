//! Keeps the last structure that was recognised, since finding a map grounds every move, and few repairs change any.
//!
//! It is used again only if recognising would give the same, so a process that has lost it plans alike.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::{Mutex, PoisonError};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Domain, Effect, GroundAtom, Term, TypedName};

use crate::actions::{atoms, own_changes, symbols};
use crate::clock::Clock;
use crate::map::Map;
use crate::objective::Objective;
use crate::structure::Structure;
use crate::unfit::Unfit;
use crate::windows::Windows;
use crate::world::{World, fillers};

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

/// The actions with which robots get around.
fn ways<'a>(map: &Map, world: &World<'a>) -> impl Iterator<Item = &'a Action> {
    world.domain.actions.iter().filter(|action| !map.roles.is_work(&action.name))
}

/// The predicates and functions that those actions read.
fn read<'a>(map: &Map, world: &World<'a>) -> BTreeSet<&'a Name> {
    let mut read = BTreeSet::new();
    for action in ways(map, world) {
        read.extend(symbols(action));
        read.extend(action.effect.conditions().into_iter().flat_map(atoms).map(|atom| &atom.predicate));
    }
    read
}

/// The changing predicates and functions that a map depends on. Where the robots are matters only if they can be in each
/// other's way, and the levels of their batteries never do.
fn watched<'a>(map: &Map, world: &World<'a>) -> BTreeSet<&'a Name> {
    let (roles, mut watched) = (&map.roles, read(map, world));
    let has_room =
        map.has_traffic() || map.has_poses() || !map.vehicles.is_empty() || roles.positions.is_empty();
    watched.retain(|symbol| {
        !roles.batteries.contains_key(*symbol)
            && !roles.tallies.contains(*symbol)
            && (has_room || !roles.positions.contains_key(*symbol))
    });
    watched
}

/// Whether a map may depend on the objects, static facts and static numbers of the jobs. Most do not, and so outlast new jobs.
fn depends_on_jobs(map: &Map, world: &World<'_>) -> bool {
    let is_quantified = |action: &Action| {
        action.precondition.has_quantifier()
            || action.effect.conjuncts().iter().any(|it| matches!(it, Effect::Forall(..) | Effect::When(..)))
    };
    let is_limited_by_work = map.roles.batteries.values().any(|sign| *sign < 0.0);
    is_limited_by_work
        || !world.domain.axioms.is_empty()
        || !map.roles.postures.symbols.is_empty()
        || map.roles.positions.is_empty()
        || ways(map, world).any(is_quantified)
}

/// The parameters whose objects are on a map, or decide which of a robot's states is its position.
fn parameters<'a>(map: &Map, world: &World<'a>) -> Vec<&'a TypedName> {
    let mut parameters = Vec::from_iter(ways(map, world).flat_map(|action| &action.params));
    for action in &world.domain.actions {
        let (deleted, added) = own_changes(action);
        for atom in added.iter().filter(|new| deleted.iter().any(|old| old.predicate == new.predicate)) {
            let is_named = |param: &&TypedName| atom.args.contains(&Term::Variable(param.name.clone()));
            parameters.extend(action.params.iter().filter(is_named));
        }
    }
    parameters
}

fn inputs(map: &Map, world: &World<'_>, windows: &Windows, objective: &Objective) -> u64 {
    let (watched, mut hasher) = (watched(map, world), DefaultHasher::new());
    // Any fact may be a premise of a derived one.
    let is_watched =
        |atom: &&GroundAtom| !world.domain.axioms.is_empty() || watched.contains(&atom.predicate);
    let (statics, read, has_jobs) = (world.statics.state, read(map, world), depends_on_jobs(map, world));
    let is_read = |atom: &&GroundAtom| has_jobs || read.contains(&atom.predicate);
    for fact in statics.facts.iter().filter(is_read).chain(world.state.facts.iter().filter(is_watched)) {
        fact.hash(&mut hasher);
    }
    let values = world.state.values.iter().filter(|(function, _)| is_watched(function));
    let static_values = statics.values.iter().filter(|(function, _)| is_read(function));
    for (function, value) in static_values.chain(values).chain(&objective.prices) {
        (function, value.to_bits()).hash(&mut hasher);
    }
    Vec::from_iter(windows.facts().filter(is_watched)).hash(&mut hasher);
    for robot in &world.robots {
        (&robot.name, &robot.skills, world.paces.get(&robot.name).map(|pace| pace.to_bits()))
            .hash(&mut hasher);
    }
    for object in world.objects.iter().filter(|_| has_jobs) {
        (&object.name, &object.types).hash(&mut hasher);
    }
    for parameter in parameters(map, world) {
        fillers(world.interpreter, parameter).hash(&mut hasher);
    }
    world.statics.changing.hash(&mut hasher);
    objective.time.to_bits().hash(&mut hasher);
    hasher.finish()
}
