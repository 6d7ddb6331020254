//! The table of jobs: the work that a world's own goal lists. The coordinator derives it from the PDDL.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition};

/// An entry of the table.
#[derive(Clone, Debug, PartialEq)]
pub struct Job {
    /// Such as `wash panel1`.
    pub name: String,
    /// What holds when it is done.
    pub goal: Condition,
    /// The positions of the jobs that must be done before it.
    pub after: Vec<usize>,
    /// Only another job asks for it.
    pub is_implied: bool,
}

impl Job {
    /// Its goal, if that is one fact.
    pub(super) fn fact(&self) -> Option<&Atom> {
        if let Condition::Atom(atom) = &self.goal { Some(atom) } else { None }
    }
}

#[derive(Debug, Default)]
pub(super) struct Table {
    pub all: Vec<Job>,
    pub by_subject: BTreeMap<Name, Vec<usize>>,
    /// By predicate.
    pub subjects: BTreeMap<Name, Subjects>,
}

/// What the objects have in common for which one kind of work is listed.
#[derive(Debug, Default)]
pub(super) struct Subjects {
    pub types: BTreeSet<BTreeSet<Name>>,
    pub nouns: BTreeSet<String>,
}
