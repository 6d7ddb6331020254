//! Objects grouped into kinds that no action can tell apart by type, so that typed and untyped PDDL are checked alike.
//!
//! The checks of a world use a set of kinds where a type would do in typed PDDL: for what a variable or an argument can
//! be.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Atom, GroundAtom, Term, TypedName};
use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::{Name, Objects};

/// The initial facts, by predicate.
pub(crate) type Facts<'w> = BTreeMap<&'w Name, Vec<&'w GroundAtom>>;

/// A set of kinds, by their indices.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct KindSet(BTreeSet<usize>);

impl KindSet {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn overlaps(&self, other: &KindSet) -> bool {
        !self.0.is_disjoint(&other.0)
    }

    /// Whether this is a subset of `other`. False for the empty set, so that a type without objects matches nothing.
    pub(crate) fn is_within(&self, other: &KindSet) -> bool {
        !self.0.is_empty() && self.0.is_subset(&other.0)
    }

    pub fn add(&mut self, other: &KindSet) {
        self.0.extend(&other.0);
    }

    pub fn common(&self, other: &KindSet) -> KindSet {
        KindSet(&self.0 & &other.0)
    }
}

/// What the objects of one kind share.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Kind<'w> {
    types: &'w [Name],
    /// The static predicates of one argument that hold of them. For objects without a type, also the other static
    /// predicates that name them, each with the argument's index.
    marks: BTreeSet<(&'w Name, usize)>,
    /// A robot's actions. Other objects have none.
    actions: &'w [Name],
}

pub(crate) struct Kinds<'w> {
    kinds: Vec<Kind<'w>>,
    /// One object of each kind, named by the kind's index, for testing types.
    samples: Objects,
    of_object: BTreeMap<&'w Name, usize>,
    /// The kinds that the initial facts have in each argument of a predicate. It is empty where all objects have types.
    in_argument: BTreeMap<(&'w Name, usize), KindSet>,
    pub robots: KindSet,
}

fn is_untyped(declared: &TypedName) -> bool {
    declared.types.iter().all(|name| name == "object")
}

impl<'w> Kinds<'w> {
    pub fn of(task: &'w TeamTask, facts: &Facts<'w>, changing: &BTreeSet<Name>) -> Self {
        let declared = || task.domain.constants.iter().chain(&task.objects);
        let has_untyped = declared().any(is_untyped);
        let mut marks: BTreeMap<&Name, BTreeSet<(&Name, usize)>> = BTreeMap::new();
        for (&predicate, facts) in facts.iter().filter(|(predicate, _)| !changing.contains(**predicate)) {
            for fact in facts.iter().take_while(|fact| has_untyped || fact.args.len() == 1) {
                for (index, object) in fact.args.iter().enumerate() {
                    marks.entry(object).or_default().insert((predicate, index));
                }
            }
        }
        let actions = BTreeMap::from_iter(task.agents.iter().map(|agent| (&agent.name, &agent.actions[..])));
        let mut kinds = Vec::new();
        let mut indices = BTreeMap::new();
        let mut of_object = Vec::new();
        for object in declared() {
            let kind = Kind {
                types: &object.types,
                marks: marks.remove(&object.name).unwrap_or_default(),
                actions: actions.get(&object.name).copied().unwrap_or_default(),
            };
            let index = indices.entry(kind).or_insert_with_key(|kind| {
                kinds.push(kind.clone());
                kinds.len() - 1
            });
            of_object.push((&object.name, *index));
        }
        let sample = |(index, kind): (usize, &Kind<'_>)| TypedName {
            name: Name::new(index.to_string()),
            types: kind.types.to_vec(),
            private_to: None,
        };
        let samples = Vec::from_iter(kinds.iter().enumerate().map(sample));
        let mut all = Kinds {
            kinds,
            samples: Objects::new(&task.domain.types, &samples),
            of_object: of_object.into_iter().collect(),
            in_argument: BTreeMap::new(),
            robots: KindSet::default(),
        };
        all.robots = all.filtered(|_, kind| !kind.actions.is_empty());
        for fact in facts.values().flatten().take_while(|_| has_untyped) {
            for (index, object) in fact.args.iter().enumerate() {
                let kind = all.of_object(object);
                all.in_argument.entry((&fact.predicate, index)).or_default().add(&kind);
            }
        }
        all
    }

    fn filtered(&self, keeps: impl Fn(usize, &Kind<'_>) -> bool) -> KindSet {
        KindSet((0..self.kinds.len()).filter(|&index| keeps(index, &self.kinds[index])).collect())
    }

    pub(crate) fn of_object(&self, object: &Name) -> KindSet {
        KindSet(self.of_object.get(object).copied().into_iter().collect())
    }

    pub fn contains(&self, set: &KindSet, object: &Name) -> bool {
        self.of_object.get(object).is_some_and(|index| set.0.contains(index))
    }

    pub fn objects(&self, set: &KindSet) -> impl Iterator<Item = &'w Name> {
        self.of_object.iter().filter(|(_, index)| set.0.contains(index)).map(|(object, _)| *object)
    }

    /// The objects of these kinds, but for the first `count` of each.
    pub(crate) fn beyond(&self, set: &KindSet, count: usize) -> BTreeSet<&'w Name> {
        let mut seen = vec![0; self.kinds.len()];
        let later = self.of_object.iter().filter(|(_, index)| {
            seen[**index] += 1;
            set.0.contains(index) && seen[**index] > count
        });
        later.map(|(object, _)| *object).collect()
    }

    /// The robots that have this action.
    pub(crate) fn able_to(&self, action: &Name) -> KindSet {
        self.filtered(|_, kind| kind.actions.contains(action))
    }

    /// What a variable can stand for in an action that requires these static facts, and names these atoms.
    pub(crate) fn of_variable(&self, variable: &TypedName, statics: &[&Atom], atoms: &[&Atom]) -> KindSet {
        let term = Term::Variable(variable.name.clone());
        let demanded = Vec::from_iter(statics.iter().filter(|atom| atom.args == [term.clone()]));
        let mut set = self.filtered(|index, kind| {
            self.samples.fits(&self.samples.declared[index].name, variable)
                && demanded.iter().all(|atom| kind.marks.contains(&(&atom.predicate, 0)))
        });
        if is_untyped(variable) && demanded.is_empty() {
            // Only the use of the variable says what it is.
            for atom in atoms {
                let index = atom.args.iter().position(|arg| *arg == term);
                let seen = index.and_then(|index| self.in_argument.get(&(&atom.predicate, index)));
                if let Some(seen) = seen.filter(|seen| seen.overlaps(&set)) {
                    set = set.common(seen);
                }
            }
        }
        set
    }
}
