//! What a map marks: levels, stations, chargers, doors and lifts. They are told by what the actions read and write.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Effect, Term};
use lamma_structure::actions::{atoms, conjuncts, effects, has_actor, needs_no_robot, own_changes};
use lamma_structure::{DomainStructure, Layout, Roles, Structure, World};

/// The indices of places.
pub(super) type Places = BTreeMap<String, BTreeSet<usize>>;
/// The indices of the lanes' ends.
pub(super) type Lanes = BTreeMap<String, BTreeSet<(usize, usize)>>;

/// The index of each place that is one object.
fn indices(layout: &Layout) -> BTreeMap<&Name, usize> {
    let single = layout.places.iter().zip(0..).filter(|(objects, _)| objects.len() == 1);
    single.map(|(objects, index)| (&objects[0], index)).collect()
}

/// The facts about one other object that an action needs and leaves as they are.
fn properties(action: &Action) -> impl Iterator<Item = &Atom> {
    let is_deleted = |atom: &Atom| {
        effects(&action.effect).iter().any(|it| matches!(it, Effect::Delete(own) if own == atom))
    };
    conjuncts(&action.precondition).into_iter().filter_map(move |part| match part {
        Condition::Atom(atom)
            if atom.args.len() == 1 && !has_actor(action, &atom.args) && !is_deleted(atom) =>
        {
            Some(atom)
        }
        _ => None,
    })
}

/// `station`, `charger`, and under its predicate's name what a derived predicate asks of a robot's place.
pub(super) fn of_places(world: &World<'_>, layout: &Layout) -> Places {
    let refills = Roles::new(world, &BTreeSet::new()).refills;
    let carrying = DomainStructure::of(world.domain).carrying;
    let mut marks: BTreeMap<&Name, String> = BTreeMap::new();
    for axiom in &world.domain.axioms {
        if atoms(&axiom.body).any(|atom| layout.positions.contains_key(&atom.predicate)) {
            marks.extend(atoms(&axiom.body).map(|atom| (&atom.predicate, atom.predicate.to_string())));
        }
    }
    for action in &world.domain.actions {
        let (deleted, added) = own_changes(action);
        let handles_load = deleted.iter().chain(&added).any(|atom| carrying.contains(&atom.predicate));
        let mark =
            if refills.contains(&action.name) { Some("charger") } else { handles_load.then_some("station") };
        if let Some(mark) = mark {
            marks.extend(properties(action).map(|atom| (&atom.predicate, mark.to_owned())));
        }
    }
    let indices = indices(layout);
    let mut places = Places::new();
    for fact in world.state.facts.iter().filter(|fact| fact.args.len() == 1) {
        if let (Some(mark), Some(place)) = (marks.get(&fact.predicate), indices.get(&fact.args[0])) {
            places.entry(mark.clone()).or_default().insert(*place);
        }
    }
    // What holds everywhere tells no place from another.
    places.retain(|_, marked| marked.len() < layout.places.len());
    places
}

/// For a move that needs the equipment's work: `lift` if that has brought one object to another and lasts, and else `door`.
fn equipment_mark(world: &World<'_>, action: &Action) -> Option<&'static str> {
    let made = world.domain.actions.iter().filter(|it| needs_no_robot(it)).flat_map(|it| effects(&it.effect));
    let made = BTreeSet::from_iter(made.filter_map(|effect| match effect {
        Effect::Add(atom) => Some(&atom.predicate),
        _ => None,
    }));
    let needed = Vec::from_iter(atoms(&action.precondition).filter(|atom| made.contains(&atom.predicate)));
    let is_used_up = |effect: &&Effect| matches!(effect, Effect::Delete(atom) if needed.contains(&atom));
    let is_ride =
        needed.iter().any(|atom| atom.args.len() > 1) && !effects(&action.effect).iter().any(is_used_up);
    (!needed.is_empty()).then_some(if is_ride { "lift" } else { "door" })
}

/// `lift` for a move in a shared vehicle, and `door` for one that needs something of an object that is no place.
pub(super) fn of_lanes(world: &World<'_>, layout: &Layout) -> Lanes {
    let mut lanes = Lanes::new();
    let moves = layout.moves.iter().filter_map(|name| world.action(name));
    let controlled = moves.clone().filter_map(|action| Some((&action.name, equipment_mark(world, action)?)));
    let controlled = BTreeMap::from_iter(controlled);
    // Recognising the map again takes long on a large one, and most have neither.
    if controlled.is_empty() && layout.resources.is_empty() && moves.flat_map(properties).next().is_none() {
        return lanes;
    }
    let map = Structure::at_start(world).unwrap_or_default().map;
    let indices = indices(layout);
    for edge in map.graphs.iter().flat_map(|graph| &graph.edges) {
        let Some(action) = world.action(&edge.act.action) else { continue };
        let is_door = |atom: &Atom| {
            let at =
                action.params.iter().position(|param| Term::Variable(param.name.clone()) == atom.args[0]);
            at.and_then(|at| edge.act.args.get(at)).is_some_and(|object| !indices.contains_key(object))
        };
        let mark = if edge.ride.is_some() {
            Some("lift")
        } else {
            controlled.get(&action.name).copied().or(properties(action).any(is_door).then_some("door"))
        };
        let [from, to] = [edge.from, edge.to].map(|end| indices.get(map.objects(end).next()?).copied());
        if let (Some(mark), Some(from), Some(to)) = (mark, from, to) {
            lanes.entry(mark.to_owned()).or_default().insert((from.min(to), from.max(to)));
        }
    }
    lanes
}

/// The places on each of the vehicles' maps, if there are several.
pub(super) fn levels(settings: &lamma_world::Settings, places: &[String]) -> Places {
    let layout = lamma_world::internal::layout(settings);
    let maps = BTreeMap::from_iter(layout.places.iter().map(|(name, node)| (Name::new(name), &node.map)));
    let mut levels = Places::new();
    for (index, place) in places.iter().enumerate() {
        if let Some(map) = maps.get(&Name::new(place)).and_then(|map| map.as_ref()).or(layout.map.as_ref()) {
            levels.entry(map.clone()).or_default().insert(index);
        }
    }
    if levels.len() > 1 { levels } else { Places::new() }
}
