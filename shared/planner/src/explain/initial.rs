//! The objects and the initial state of a task, for looking up patterns.
//!
//! A *pattern* is a fact in which some arguments are any object of a type. The explanation of a failed search does
//! these look-ups, and they count its work so that it can be bounded.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Domain, GroundAtom, Init, Problem};
use lamma_pddl::{Name, Timing};

use super::pattern::{Pattern, Value};

pub(super) struct Initial<'a> {
    /// Each distinct set of an object's types with their supertypes.
    type_sets: Vec<BTreeSet<Name>>,
    /// The index into `type_sets` of each object.
    objects: BTreeMap<&'a Name, usize>,
    /// By predicate. Facts that a timed literal adds are among them.
    facts: BTreeMap<&'a Name, Vec<&'a GroundAtom>>,
    numbers: BTreeMap<&'a Name, Vec<(&'a GroundAtom, f64)>>,
    /// The predicates that timed literals change.
    timed: BTreeSet<&'a Name>,
    /// How many facts and numbers were looked at so far.
    work: Cell<usize>,
}

impl<'a> Initial<'a> {
    pub fn new(domain: &'a Domain, problem: &'a Problem, timing: &'a Timing) -> Self {
        // An object that is declared twice has the types of both declarations.
        let mut declared: BTreeMap<&Name, Vec<&Name>> = BTreeMap::new();
        for object in domain.constants.iter().chain(&problem.objects) {
            declared.entry(&object.name).or_default().extend(&object.types);
        }
        let mut type_sets = Vec::new();
        let mut indices = BTreeMap::new();
        let mut objects = BTreeMap::new();
        for (object, types) in declared {
            let index = indices.entry(types).or_insert_with_key(|types| {
                type_sets.push(with_supertypes(domain, types));
                type_sets.len() - 1
            });
            objects.insert(object, *index);
        }
        let mut facts: BTreeMap<_, Vec<_>> = BTreeMap::new();
        let mut numbers: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for item in &problem.init {
            match item {
                Init::Fact(fact) => facts.entry(&fact.predicate).or_default().push(fact),
                Init::Value(term, value) => {
                    numbers.entry(&term.predicate).or_default().push((term, value.value()))
                }
            }
        }
        for literal in timing.literals.iter().filter(|literal| literal.holds) {
            facts.entry(&literal.atom.predicate).or_default().push(&literal.atom);
        }
        let timed = timing.literals.iter().map(|literal| &literal.atom.predicate).collect();
        Initial { type_sets, objects, facts, numbers, timed, work: Cell::new(0) }
    }

    pub fn work(&self) -> usize {
        self.work.get()
    }

    pub fn add_work(&self, amount: usize) {
        self.work.set(self.work.get() + amount);
    }

    pub fn is_timed(&self, predicate: &Name) -> bool {
        self.timed.contains(predicate)
    }

    pub fn facts(&self, pattern: &Pattern) -> impl Iterator<Item = &'a GroundAtom> {
        let all = self.facts.get(&pattern.name).into_iter().flatten().copied();
        all.filter(|fact| self.matches(pattern, fact))
    }

    pub fn numbers(&self, pattern: &Pattern) -> impl Iterator<Item = f64> {
        let all = self.numbers.get(&pattern.name).into_iter().flatten();
        all.filter(|(term, _)| self.matches(pattern, term)).map(|(_, value)| *value)
    }

    fn matches(&self, pattern: &Pattern, atom: &GroundAtom) -> bool {
        self.add_work(1);
        let pairs = || pattern.args.iter().zip(&atom.args);
        // Objects are compared first, since a type needs a look-up.
        pairs().all(|(value, object)| !matches!(value, Value::Object(other) if other != object))
            && pairs()
                .all(|(value, object)| !matches!(value, Value::Any(types) if !self.is_of(object, types)))
    }

    pub fn is_of(&self, object: &Name, types: &[Name]) -> bool {
        self.objects.get(object).is_none_or(|&index| fits(&self.type_sets[index], types))
    }

    /// Whether some object is of one of the first types, and of one of the second.
    pub fn overlap(&self, first: &[Name], second: &[Name]) -> bool {
        self.type_sets.iter().any(|set| fits(set, first) && fits(set, second))
    }

    /// Whether every object of the narrow types is of the wide types.
    pub fn is_within(&self, narrow: &[Name], wide: &[Name]) -> bool {
        self.type_sets.iter().all(|set| !fits(set, narrow) || fits(set, wide))
    }
}

fn fits(type_set: &BTreeSet<Name>, types: &[Name]) -> bool {
    types.is_empty() || types.iter().any(|name| type_set.contains(name))
}

fn with_supertypes(domain: &Domain, types: &[&Name]) -> BTreeSet<Name> {
    let mut open = Vec::from_iter(types.iter().copied().cloned().chain([Name::new("object")]));
    let mut all = BTreeSet::new();
    while let Some(name) = open.pop() {
        if all.insert(name.clone()) {
            let declared = domain.types.iter().filter(|declared| declared.name == name);
            open.extend(declared.flat_map(|declared| declared.types.iter().cloned()));
        }
    }
    all
}
