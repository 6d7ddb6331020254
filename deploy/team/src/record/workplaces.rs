//! What a map shows of work that is not a delivery: the objects that are worked on, stations, chargers and tools.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Effect, Term};
use lamma_roles::Roles;
use lamma_structure::actions::{conjuncts, effects, has_actor, own_changes};
use lamma_structure::{Layout, World};

use super::landmarks::{Places, indices};

#[derive(Default)]
pub(super) struct Workplaces {
    /// The places under `station`, `charger`, `refill` and `tool rack`.
    pub marks: Places,
    /// The place of each object that is worked on and never moves.
    pub targets: BTreeMap<String, usize>,
    /// The predicates that give a robot's tool, each with the tools that racks offer, if any.
    pub tools: BTreeMap<String, BTreeSet<String>>,
}

struct Reader<'a> {
    world: &'a World<'a>,
    layout: &'a Layout,
    places: BTreeMap<&'a Name, usize>,
}

pub(super) fn of(world: &World<'_>, roles: &Roles, layout: &Layout) -> Workplaces {
    let structure = lamma_structure::Roles::new(world, &BTreeSet::new());
    let reader = Reader { world, layout, places: indices(layout) };
    let mut found = Workplaces::default();
    for action in &world.domain.actions {
        let Some(place) = reader.place_term(action) else { continue };
        if structure.refills.contains(&action.name) {
            let mark = if reader.refills_for_travel(action) { "charger" } else { "refill" };
            found.mark(mark, reader.places_for(action, place, true));
        } else if !structure.is_work(&action.name) || roles.handling(&action.name).is_some() {
            continue;
        } else if let Some(tool) = reader.new_tool(action) {
            let racks = Vec::from_iter(tool.args.iter().flat_map(|term| reader.placed(action, term, place)));
            let offered = found.tools.entry(tool.predicate.to_string()).or_default();
            offered.extend(racks.iter().map(|(name, _)| name.to_string()));
            let places = racks.iter().map(|(_, place)| *place).chain(reader.places_for(action, place, false));
            found.mark("tool rack", places.collect());
        } else {
            let changed = lasting_changes(action);
            // If the work changes the place itself, its conditions say where work is needed.
            if !changed.contains(&place) {
                found.mark("station", reader.places_for(action, place, false));
            }
            for term in changed {
                let placed = reader.placed(action, term, place);
                found.targets.extend(placed.into_iter().map(|(name, place)| (name.to_string(), place)));
            }
        }
    }
    // What holds everywhere tells no place from another.
    found.marks.retain(|_, marked| !marked.is_empty() && marked.len() < layout.places.len());
    found
}

impl Workplaces {
    fn mark(&mut self, name: &str, places: BTreeSet<usize>) {
        self.marks.entry(name.to_owned()).or_default().extend(places);
    }
}

/// The atoms that an action needs in any case.
fn needs(action: &Action) -> impl Iterator<Item = &Atom> {
    conjuncts(&action.precondition).into_iter().filter_map(|part| match part {
        Condition::Atom(atom) => Some(atom),
        _ => None,
    })
}

/// The terms of the facts that an action changes for good, rather than taking them and giving them back.
fn lasting_changes(action: &Action) -> Vec<&Term> {
    let all = effects(&action.effect);
    let is_added = |atom: &Atom| all.iter().any(|it| matches!(it, Effect::Add(own) if own == atom));
    let mut terms = Vec::new();
    for effect in &all {
        match effect {
            Effect::Add(atom) if !needs(action).any(|needed| needed == atom) => terms.extend(&atom.args),
            Effect::Delete(atom) if !is_added(atom) => terms.extend(&atom.args),
            _ => {}
        }
    }
    terms
}

impl<'a> Reader<'a> {
    /// The term for the place at which the action's robot must be.
    fn place_term<'t>(&self, action: &'t Action) -> Option<&'t Term> {
        let mut positions =
            needs(action).filter(|atom| atom.args.len() == 2 && has_actor(action, &atom.args));
        positions.find_map(|atom| atom.args.get(1 - self.layout.positions.get(&atom.predicate)?))
    }

    fn is_static(&self, atom: &Atom) -> bool {
        !self.world.statics.changing.contains(&atom.predicate)
    }

    /// The places that meet all of the action's conditions on its place alone. Without such a condition, none.
    fn places_for(&self, action: &Action, place: &Term, counts_changing: bool) -> BTreeSet<usize> {
        let conditions = needs(action).filter(|atom| matches!(&atom.args[..], [only] if only == place));
        let each = conditions.filter(|atom| counts_changing || self.is_static(atom)).map(|atom| {
            let facts = self.world.state.facts.iter().filter(|fact| fact.predicate == atom.predicate);
            BTreeSet::from_iter(facts.filter_map(|fact| self.places.get(fact.args.first()?).copied()))
        });
        each.reduce(|a, b| &a & &b).unwrap_or_default()
    }

    /// The objects that `term` may stand for, with the places that a static condition of the action gives them.
    fn placed(&self, action: &Action, term: &Term, place: &Term) -> Vec<(&'a Name, usize)> {
        let mut placed = Vec::new();
        for atom in needs(action).filter(|atom| self.is_static(atom) && !has_actor(action, &atom.args)) {
            let Some(at) = [[term, place], [place, term]].iter().position(|pair| atom.args.iter().eq(*pair))
            else {
                continue;
            };
            for fact in self.world.state.facts.iter().filter(|fact| fact.predicate == atom.predicate) {
                if let (Some(object), Some(place)) = (fact.args.get(at), fact.args.get(1 - at))
                    && !self.places.contains_key(object)
                {
                    placed.extend(self.places.get(place).map(|place| (object, *place)));
                }
            }
        }
        placed
    }

    /// The fact that an action puts in the place of another about its robot, if other work needs such a fact.
    fn new_tool<'t>(&self, action: &'t Action) -> Option<&'t Atom> {
        let (deleted, added) = own_changes(action);
        let is_needed = |new: &Atom| {
            self.world.domain.actions.iter().any(|other| {
                let keeps = own_changes(other).0.iter().all(|old| old.predicate != new.predicate);
                keeps && needs(other).any(|atom| atom.predicate == new.predicate)
            })
        };
        added.into_iter().find(|new| {
            let replaces = deleted.iter().any(|old| old.predicate == new.predicate && old != new);
            new.args.len() == 2
                && replaces
                && !self.layout.positions.contains_key(&new.predicate)
                && is_needed(new)
        })
    }

    /// Whether the action fills something that moving uses up, rather than a tank or a hopper.
    fn refills_for_travel(&self, action: &Action) -> bool {
        let written = |action: &Action| {
            BTreeSet::from_iter(effects(&action.effect).into_iter().filter_map(|effect| match effect {
                Effect::Assign(_, term, _) => Some(term.function.clone()),
                _ => None,
            }))
        };
        let filled = &written(action) & &self.layout.batteries;
        let mut moves = self.layout.moves.iter().filter_map(|name| self.world.action(name));
        moves.any(|travel| !written(travel).is_disjoint(&filled))
    }
}
