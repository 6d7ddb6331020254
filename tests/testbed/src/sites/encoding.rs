//! How the PDDL of a testbed's random site is written: the names of its predicates, the order of their arguments, and
//! whether a fact or its opposite is stated. A seed draws these, to test that lamma does not depend on one way of
//! writing a world.

use std::collections::BTreeMap;

use lamma_pddl::parse_ground_atom;
use lamma_planner::WorldState;

use crate::rng::Rng;

/// Each predicate with the types of its arguments.
const PREDICATES: [(&str, &[&str]); 20] = [
    ("robot-at", &["robot", "place"]),
    ("tote-at", &["tote", "place"]),
    ("carries", &["robot", "tote"]),
    ("empty", &["robot"]),
    ("free", &["place"]),
    ("open", &["door"]),
    ("closed", &["door"]),
    ("clear", &["zone"]),
    ("lane", &["place", "place"]),
    ("doorway", &["door", "place", "place"]),
    ("shaft", &["lift", "place", "place"]),
    ("entry", &["zone", "place", "place"]),
    ("exit", &["zone", "place", "place"]),
    ("lift-at", &["lift", "place"]),
    ("may-use", &["robot", "place"]),
    ("charger", &["place"]),
    ("wrapper", &["place"]),
    ("wrapped", &["tote"]),
    ("on-shelf", &["tote", "place"]),
    ("mounted", &["robot", "place"]),
];
/// Only a site whose robots turn has these.
const OF_HEADINGS: [(&str, &[&str]); 3] = [
    ("faces", &["robot", "heading"]),
    ("beside", &["heading", "heading"]),
    ("bearing", &["place", "place", "heading"]),
];
/// The predicates whose opposite is as natural to state.
const NEGATABLE: [&str; 4] = ["empty", "free", "open", "clear"];

#[derive(Debug)]
struct Predicate {
    name: String,
    is_reversed: bool,
    is_negated: bool,
}

#[derive(Debug)]
pub(super) struct Encoding(BTreeMap<&'static str, Predicate>);

impl Encoding {
    pub(crate) fn draw(rng: &mut Rng) -> Encoding {
        let has_names = rng.chance(0.5);
        let numbers = rng.shuffled(0..PREDICATES.len());
        let predicates = PREDICATES.iter().zip(numbers).map(|(&(name, _), number)| {
            let is_negated = NEGATABLE.contains(&name) && rng.chance(0.4);
            let own = match (has_names, is_negated) {
                (true, false) => name.to_owned(),
                (true, true) => format!("not-{name}"),
                (false, _) => format!("fact{number}"),
            };
            (name, Predicate { name: own, is_reversed: rng.chance(0.4), is_negated })
        });
        Encoding(predicates.collect())
    }

    pub(crate) fn add_headings(&mut self, rng: &mut Rng) {
        let has_names = rng.chance(0.5);
        for (number, (name, _)) in (PREDICATES.len()..).zip(OF_HEADINGS) {
            let own = if has_names { name.to_owned() } else { format!("fact{number}") };
            self.0.insert(name, Predicate { name: own, is_reversed: rng.chance(0.4), is_negated: false });
        }
    }

    fn atom(&self, predicate: &str, args: &[impl AsRef<str>]) -> String {
        let Predicate { name, is_reversed, .. } = &self.0[predicate];
        let mut args = Vec::from_iter(args.iter().map(AsRef::as_ref));
        if *is_reversed {
            args.reverse();
        }
        format!("({name} {})", args.join(" "))
    }

    fn literal(&self, predicate: &str, args: &[&str], holds: bool) -> String {
        let atom = self.atom(predicate, args);
        if holds == self.0[predicate].is_negated { format!("(not {atom})") } else { atom }
    }

    /// The condition or effect that a fact holds.
    pub(crate) fn holds(&self, predicate: &str, args: &[&str]) -> String {
        self.literal(predicate, args, true)
    }

    pub(crate) fn lacks(&self, predicate: &str, args: &[&str]) -> String {
        self.literal(predicate, args, false)
    }

    pub(crate) fn is_true(&self, state: &WorldState, predicate: &str, args: &[&str]) -> bool {
        let atom = parse_ground_atom(&self.atom(predicate, args)).expect("the fact parses");
        state.facts.contains(&atom) != self.0[predicate].is_negated
    }

    /// What the initial state has to say for a fact to hold or not.
    pub(crate) fn initially(&self, predicate: &str, args: &[impl AsRef<str>], holds: bool) -> Option<String> {
        (holds != self.0[predicate].is_negated).then(|| self.atom(predicate, args))
    }

    pub(crate) fn declarations(&self) -> String {
        let declaration = |(predicate, types): &(&str, &[&str])| {
            let params = types.iter().enumerate().map(|(number, kind)| format!("?x{number} - {kind}"));
            self.atom(predicate, &Vec::from_iter(params))
        };
        let used = PREDICATES.iter().chain(&OF_HEADINGS).filter(|(name, _)| self.0.contains_key(name));
        Vec::from_iter(used.map(declaration)).join("\n    ")
    }
}
