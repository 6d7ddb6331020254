//! What an instruction is read against while nobody has seen some of the items.

use std::collections::BTreeSet;

use lamma_domains::view::ObjectView;
use lamma_domains::world::{Thing, WorldSetup};
use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Name, marked};

/// The state with which a chat model is told of an item that nobody has seen.
const UNSEEN: &str = "not seen yet, place unknown";

/// A fact table, split by its markers.
pub(super) struct Knowledge {
    /// Known or assumed.
    pub believed: BTreeSet<GroundAtom>,
    unknown: BTreeSet<GroundAtom>,
}

impl Knowledge {
    pub fn of(facts: &BTreeSet<GroundAtom>) -> Knowledge {
        let mut knowledge = Knowledge { believed: BTreeSet::new(), unknown: BTreeSet::new() };
        for fact in facts {
            match marked(&fact.to_string()) {
                Some(unknown) => knowledge.unknown.insert(unknown),
                None => knowledge.believed.insert(fact.clone()),
            };
        }
        knowledge
    }

    pub fn is_complete(&self) -> bool {
        self.unknown.is_empty()
    }

    /// The believed facts without the assumed ones.
    pub fn known(&self) -> BTreeSet<GroundAtom> {
        self.believed.difference(&self.unknown).cloned().collect()
    }

    /// Says of each unseen item that it is.
    pub fn label(&self, objects: &mut [ObjectView]) {
        for object in objects.iter_mut().filter(|it| self.candidates().any(|(item, _)| *item == *it.name)) {
            object.states.push(UNSEEN.to_owned());
        }
    }

    /// Other states that may be true, for a text that could speak of them: for one place of each type, and for each
    /// that the text names, the state in which it holds all that it may.
    pub fn alternatives(&self, world: &WorldSetup, text: &str) -> Vec<BTreeSet<GroundAtom>> {
        let text = letters(text);
        let mut kinds = BTreeSet::new();
        let places = world.things.iter().filter(|it| self.candidates().any(|(_, place)| *place == *it.name));
        let tried = places.filter(|it| kinds.insert(&it.kind) || text.contains(&letters(&it.name)));
        tried.map(|place| self.with_all_in(place)).collect()
    }

    fn with_all_in(&self, place: &Thing) -> BTreeSet<GroundAtom> {
        let mut facts = self.believed.clone();
        for (item, there) in self.candidates().filter(|(_, there)| **there == *place.name) {
            facts.retain(|fact| place_in(fact).is_none_or(|(other, _)| other != item));
            facts.insert(GroundAtom::new("in", [item.clone(), there.clone()]));
        }
        facts
    }

    /// Each unseen item with each place where it may be.
    fn candidates(&self) -> impl Iterator<Item = (&Name, &Name)> {
        self.unknown.iter().filter_map(place_in)
    }
}

/// The item and its place, if the fact is about that.
fn place_in(fact: &GroundAtom) -> Option<(&Name, &Name)> {
    match (fact.predicate.as_str(), fact.args.as_slice()) {
        ("in", [item, place]) => Some((item, place)),
        _ => None,
    }
}

/// `Drawer_2` and "drawer 2" are the same.
fn letters(text: &str) -> String {
    text.to_lowercase().replace([' ', '_'], "")
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

    use lamma_domains::view::views;
    use lamma_pddl::marker;

    use super::*;

    fn cup_in(place: &str) -> GroundAtom {
        GroundAtom::new("in", ["Cup_1", place])
    }

    #[test]
    fn an_unseen_item_has_no_place_and_may_be_in_each_kind_of_candidate() {
        let world = lamma_domains::setup("FloorPlan6", &[], None, 0).unwrap();
        let markers = ["Cabinet_1", "Cabinet_2", "CounterTop_1"].map(|place| marker(&cup_in(place)));
        let knowledge = Knowledge::of(&markers.into_iter().chain([cup_in("CounterTop_1")]).collect());
        let mut objects = views(&world, &knowledge.known());
        knowledge.label(&mut objects);
        let told = Vec::from_iter(objects.iter().filter(|it| !it.states.is_empty()));
        assert!(matches!(told[..], [cup] if cup.name == "Cup_1" && cup.parents.is_empty()), "{told:?}");
        let states = |places: &[&str]| Vec::from_iter(places.iter().map(|it| BTreeSet::from([cup_in(it)])));
        assert_eq!(knowledge.alternatives(&world, "Wash the cup"), states(&["Cabinet_1", "CounterTop_1"]));
        assert_eq!(
            knowledge.alternatives(&world, "Empty cabinet 2"),
            states(&["Cabinet_1", "Cabinet_2", "CounterTop_1"])
        );
    }
}
