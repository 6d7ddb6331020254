//! What `:init` says about facts that the team does not know.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Span;
use lamma_pddl::ast::GroundAtom;

/// The first word of a statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Unknown,
    OneOf,
    Or,
}

/// One `unknown`, `oneof` or `or`.
#[derive(Clone, Debug)]
pub(crate) struct Statement {
    pub kind: Kind,
    pub span: Span,
    /// Its facts, each with false where it is negated.
    pub literals: BTreeSet<(GroundAtom, bool)>,
    /// Whether the team reasons with it: it is a `oneof` of plain facts of one predicate, which no other `oneof` or
    /// `or` names. The facts of all other statements count as independent.
    pub is_group: bool,
}

impl Statement {
    pub fn facts(&self) -> impl Iterator<Item = &GroundAtom> {
        self.literals.iter().map(|(fact, _)| fact)
    }

    fn is_plain_one_of(&self) -> bool {
        let predicates = BTreeSet::from_iter(self.facts().map(|fact| &fact.predicate));
        self.kind == Kind::OneOf && predicates.len() == 1 && self.literals.iter().all(|(_, holds)| *holds)
    }
}

/// Sets [`Statement::is_group`].
pub(super) fn find_groups(statements: &mut [Statement]) {
    let mut firsts: BTreeMap<&GroundAtom, &Statement> = BTreeMap::new();
    let mut shared = BTreeSet::new();
    for statement in statements.iter().filter(|statement| statement.kind != Kind::Unknown) {
        for fact in statement.facts() {
            let first = *firsts.entry(fact).or_insert(statement);
            let is_same = std::ptr::eq(first, statement)
                || (first.kind, &first.literals) == (statement.kind, &statement.literals);
            if !is_same {
                shared.insert(fact.clone());
            }
        }
    }
    for statement in statements {
        statement.is_group =
            statement.is_plain_one_of() && !statement.facts().any(|fact| shared.contains(fact));
    }
}
