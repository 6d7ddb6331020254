//! The candidates and the assumption of each predicate that `oneof` and `unknown` name.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Condition, Domain, GroundAtom};
use lamma_pddl::internal::{Assumption, Prior};
use lamma_pddl::{Name, Source};

use crate::contingent::{Statement, unsupported};
use crate::error::WorldError;

const WITHOUT_GROUP: &str = "or write `(unknown ...)` for each fact instead, and state the true one";

/// The `oneof`s of one predicate.
struct Groups<'a> {
    /// The argument in which the facts of each differ.
    position: usize,
    /// By their other arguments.
    members: BTreeMap<Vec<Name>, &'a BTreeSet<GroundAtom>>,
}

pub(super) fn by_predicate(
    statements: &[Statement],
    domain: &Domain,
    problem: &Source,
) -> Result<BTreeMap<Name, (Prior, Assumption)>, WorldError> {
    let mut grouped: BTreeMap<&Name, Groups<'_>> = BTreeMap::new();
    let one_ofs = || statements.iter().filter(|statement| statement.is_one_of);
    // The only fact of a `oneof` is known.
    for statement in one_ofs().filter(|statement| statement.facts.len() > 1) {
        add_group(&statement.facts, &mut grouped).map_err(|(message, advice)| {
            unsupported(problem, statement.span, message, &format!("{advice}; {WITHOUT_GROUP}"))
        })?;
    }
    let in_groups = BTreeSet::from_iter(one_ofs().flat_map(|statement| &statement.facts));
    let mut independent: BTreeMap<&Name, Vec<&GroundAtom>> = BTreeMap::new();
    for statement in statements {
        for fact in statement.facts.iter().filter(|fact| !in_groups.contains(fact)) {
            if grouped.contains_key(&fact.predicate) {
                let message = format!("{fact} is in no `oneof`, but other facts of `{}` are", fact.predicate);
                let help =
                    "a predicate has groups or independent facts: add it to a `oneof`, or use two predicates";
                return Err(unsupported(problem, statement.span, message, help));
            }
            independent.entry(&fact.predicate).or_default().push(fact);
        }
    }
    let groups = grouped.into_iter().map(|(name, Groups { position, members })| {
        (name.clone(), (alike(members.into_values().flatten()), Assumption::OneOf(position)))
    });
    let independent = independent.into_iter().map(|(name, facts)| {
        (name.clone(), (alike(facts), Assumption::Each(!is_only_negated(name, domain))))
    });
    Ok(groups.chain(independent).collect())
}

/// An error is a message and advice.
fn add_group<'a>(
    facts: &'a BTreeSet<GroundAtom>,
    grouped: &mut BTreeMap<&'a Name, Groups<'a>>,
) -> Result<(), (&'static str, &'static str)> {
    let Some(first) = facts.first() else { return Ok(()) };
    if facts.iter().any(|fact| fact.predicate != first.predicate) {
        return Err((
            "a `oneof` across predicates is not supported",
            "use one predicate with an argument for the case",
        ));
    }
    let differs = |&at: &usize| facts.iter().any(|fact| fact.args.get(at) != first.args.get(at));
    let [position] = Vec::from_iter((0..first.args.len()).filter(differs))[..] else {
        return Err(("the facts of a `oneof` must differ in one argument", "name each case by one object"));
    };
    let groups = grouped.entry(&first.predicate).or_insert(Groups { position, members: BTreeMap::new() });
    if groups.position != position {
        return Err((
            "an earlier `oneof` of this predicate varies another argument",
            "vary the same one in all",
        ));
    }
    let mut others = first.args.clone();
    others.remove(position);
    if groups.members.insert(others, facts).is_some_and(|earlier| earlier != facts) {
        return Err((
            "an earlier `oneof` of this predicate has the same other arguments",
            "give the predicate an argument that tells the groups apart",
        ));
    }
    Ok(())
}

fn alike<'a>(facts: impl IntoIterator<Item = &'a GroundAtom>) -> Prior {
    Prior::Listed(facts.into_iter().map(|fact| (fact.clone(), 1.0)).collect())
}

/// Whether some action requires a fact of the predicate to be false, and none requires one to be true.
fn is_only_negated(predicate: &Name, domain: &Domain) -> bool {
    let (plain, negated) = (Cell::new(false), Cell::new(false));
    let note = |leaf: &Condition, is_positive: bool| {
        if matches!(leaf, Condition::Atom(atom) if atom.predicate == *predicate) {
            let found = if is_positive { &plain } else { &negated };
            found.set(true);
        }
        Condition::TRUE
    };
    for action in &domain.actions {
        action.precondition.map_leaves(true, &note);
    }
    negated.get() && !plain.get()
}
