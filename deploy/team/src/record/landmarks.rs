//! What a map marks: levels, stations for loads, doors and lifts. They are told by what the actions read and write.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Effect, Term};
use lamma_roles::Roles;
use lamma_structure::actions::{atoms, conjuncts, effects, has_actor, needs_no_robot};
use lamma_structure::{Layout, Structure, World};

/// The indices of places.
pub(super) type Places = BTreeMap<String, BTreeSet<usize>>;
/// The indices of the lanes' ends.
pub(super) type Lanes = BTreeMap<String, BTreeSet<(usize, usize)>>;

/// The lanes with a door or a lift.
#[derive(Default)]
pub(super) struct LaneMarks {
    /// Under `door` and `lift`.
    pub by_sort: Lanes,
    /// Under the name of the door or the lift.
    pub by_name: Lanes,
}

/// The index of each place that is one object.
pub(super) fn indices(layout: &Layout) -> BTreeMap<&Name, usize> {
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

/// `station` where loads are handled, and under its predicate's name what a derived predicate asks of a robot's place.
pub(super) fn of_places(world: &World<'_>, roles: &Roles, layout: &Layout) -> Places {
    let mut marks: BTreeMap<&Name, String> = BTreeMap::new();
    for axiom in &world.domain.axioms {
        if atoms(&axiom.body).any(|atom| layout.positions.contains_key(&atom.predicate)) {
            marks.extend(atoms(&axiom.body).map(|atom| (&atom.predicate, atom.predicate.to_string())));
        }
    }
    for action in world.domain.actions.iter().filter(|action| roles.handling(&action.name).is_some()) {
        marks.extend(properties(action).map(|atom| (&atom.predicate, "station".to_owned())));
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

fn added_predicates<'a>(actions: impl Iterator<Item = &'a Action>) -> BTreeSet<&'a Name> {
    let added = actions.flat_map(|action| effects(&action.effect)).filter_map(|effect| match effect {
        Effect::Add(atom) => Some(&atom.predicate),
        _ => None,
    });
    added.collect()
}

/// The facts that an action needs and the equipment brings about.
fn needed_of_equipment<'a>(world: &World<'_>, action: &'a Action) -> Vec<&'a Atom> {
    let made = added_predicates(world.domain.actions.iter().filter(|it| needs_no_robot(it)));
    atoms(&action.precondition).filter(|atom| made.contains(&atom.predicate)).collect()
}

/// The indices of a predicate's arguments that some action replaces by another, such as the level that a lift is at.
fn changing_arguments(world: &World<'_>, predicate: &Name) -> BTreeSet<usize> {
    let mut changing = BTreeSet::new();
    for action in &world.domain.actions {
        let all = effects(&action.effect);
        for pair in all.iter().flat_map(|first| all.iter().map(move |second| (*first, *second))) {
            if let (Effect::Delete(old), Effect::Add(new)) = pair
                && old.predicate == *predicate
                && new.predicate == *predicate
            {
                changing.extend((0..old.args.len()).filter(|at| old.args.get(*at) != new.args.get(*at)));
            }
        }
    }
    changing
}

/// The terms of a move that may be its doors or its lift. They may also be places.
fn equipment_terms<'a>(world: &World<'_>, action: &'a Action) -> Vec<&'a Term> {
    let mut needed = needed_of_equipment(world, action);
    let mut levels = Vec::new();
    for atom in atoms(&action.precondition).filter(|it| it.args.len() > 1 && !has_actor(action, &it.args)) {
        for at in changing_arguments(world, &atom.predicate) {
            levels.extend(atom.args.get(at));
            needed.push(atom);
        }
    }
    if needed.is_empty() {
        needed.extend(properties(action));
    }
    needed.into_iter().flat_map(|atom| &atom.args).filter(|term| !levels.contains(term)).collect()
}

/// The object that a term of an action stands for in a step with these arguments.
fn object_of<'a>(term: &'a Term, action: &Action, args: &'a [Name]) -> Option<&'a Name> {
    match term {
        Term::Variable(name) => args.get(action.params.iter().position(|param| param.name == *name)?),
        Term::Constant(name) => Some(name),
    }
}

/// For a move that needs the equipment's work: `lift` if that has brought one object to another and lasts, and else `door`.
fn equipment_mark(world: &World<'_>, action: &Action) -> Option<&'static str> {
    let needed = needed_of_equipment(world, action);
    let is_used_up = |effect: &&Effect| matches!(effect, Effect::Delete(atom) if needed.contains(&atom));
    let is_ride =
        needed.iter().any(|atom| atom.args.len() > 1) && !effects(&action.effect).iter().any(is_used_up);
    (!needed.is_empty()).then_some(if is_ride { "lift" } else { "door" })
}

/// Whether a lane leads through the door of a room that has no door object: the moves in and out both need the same
/// fact about the room, which robots can bring about.
fn has_room_door(needs: &[BTreeSet<(&Name, &Name)>; 2]) -> bool {
    needs[0].intersection(&needs[1]).count() == 1
}

/// `lift` for a move in a shared vehicle, and `door` for one that needs something of an object that is no place, or
/// that passes a room's door.
pub(super) fn of_lanes(world: &World<'_>, layout: &Layout) -> LaneMarks {
    let mut lanes = LaneMarks::default();
    let moves = layout.moves.iter().filter_map(|name| world.action(name));
    let controlled = moves.clone().filter_map(|action| Some((&action.name, equipment_mark(world, action)?)));
    let controlled = BTreeMap::from_iter(controlled);
    // Recognising the map again takes long on a large one, and most have neither.
    if controlled.is_empty() && layout.resources.is_empty() && moves.flat_map(properties).next().is_none() {
        return lanes;
    }
    let map = Structure::at_start(world).unwrap_or_default().map;
    let indices = indices(layout);
    let mut terms = BTreeMap::new();
    let works = world.domain.actions.iter().filter(|action| !layout.moves.contains(&action.name));
    let made = added_predicates(works);
    // For each lane and direction, the predicates and objects of what a move needs and work brings about.
    let mut needs: BTreeMap<(usize, usize), [BTreeSet<(&Name, &Name)>; 2]> = BTreeMap::new();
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
        let (Some(from), Some(to)) = (from, to) else { continue };
        let ends = (from.min(to), from.max(to));
        if let Some(mark) = mark {
            lanes.by_sort.entry(mark.to_owned()).or_default().insert(ends);
            let terms = terms.entry(&action.name).or_insert_with(|| equipment_terms(world, action));
            let objects = terms.iter().filter_map(|term| object_of(term, action, &edge.act.args));
            for object in objects.filter(|object| !indices.contains_key(object)) {
                lanes.by_name.entry(object.to_string()).or_default().insert(ends);
            }
        } else {
            for atom in properties(action).filter(|atom| made.contains(&atom.predicate)) {
                let fact =
                    object_of(&atom.args[0], action, &edge.act.args).map(|room| (&atom.predicate, room));
                needs.entry(ends).or_default()[usize::from(from < to)].extend(fact);
            }
        }
    }
    for (ends, _) in needs.iter().filter(|(_, needs)| has_room_door(needs)) {
        lanes.by_sort.entry("door".into()).or_default().insert(*ends);
    }
    lanes
}

/// The places on each of the vehicles' maps, if there are several.
pub(super) fn levels(settings: &lamma_world::Settings, places: &[String]) -> Places {
    let layout = lamma_world::layout(settings);
    let maps = BTreeMap::from_iter(layout.places.iter().map(|(name, node)| (Name::new(name), &node.map)));
    let mut levels = Places::new();
    for (index, place) in places.iter().enumerate() {
        if let Some(map) = maps.get(&Name::new(place)).and_then(|map| map.as_ref()).or(layout.map.as_ref()) {
            levels.entry(map.clone()).or_default().insert(index);
        }
    }
    if levels.len() > 1 { levels } else { Places::new() }
}
