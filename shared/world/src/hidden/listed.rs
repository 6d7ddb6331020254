//! The candidates and the assumption of each predicate that `oneof` and `unknown` name.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Condition, Domain, GroundAtom, Init};
use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::{Assumption, Name, Prior, Source};

use crate::contingent::{Statement, unsupported};
use crate::error::WorldError;

type Facts<'a> = BTreeSet<&'a GroundAtom>;

/// What is unknown of a predicate. See `HiddenPredicate`.
pub(super) struct Listed {
    pub prior: Prior,
    pub assumption: Assumption,
    pub groups: BTreeMap<GroundAtom, GroundAtom>,
}

/// What the statements say of one predicate.
#[derive(Default)]
struct Stated<'a> {
    groups: Vec<Facts<'a>>,
    independent: Facts<'a>,
}

pub(super) fn by_predicate(
    statements: &[Statement],
    task: &TeamTask,
    problem: &Source,
) -> Result<BTreeMap<Name, Listed>, WorldError> {
    if statements.is_empty() {
        return Ok(BTreeMap::new());
    }
    let mut stated: BTreeMap<&Name, Stated<'_>> = BTreeMap::new();
    let truth = Facts::from_iter(true_facts(task));
    let mut in_groups = Facts::new();
    for statement in statements.iter().filter(|statement| statement.is_group) {
        let facts = Facts::from_iter(statement.facts());
        let Some(first) = facts.first().copied().filter(|first| !in_groups.contains(first)) else { continue };
        in_groups.extend(&facts);
        if let [one, other, ..] = Vec::from_iter(facts.intersection(&truth))[..] {
            let message =
                format!("{one} and {other} are both true in :init, but this `oneof` allows only one");
            return Err(unsupported(problem, statement.span, message, "state at most one of them in :init"));
        }
        // The only fact of a `oneof` is known.
        if facts.len() > 1 {
            stated.entry(&first.predicate).or_default().groups.push(facts);
        }
    }
    for fact in statements.iter().flat_map(Statement::facts) {
        if !in_groups.contains(fact) {
            stated.entry(&fact.predicate).or_default().independent.insert(fact);
        }
    }
    Ok(stated.into_iter().map(|(name, stated)| (name.clone(), stated.listed(name, task))).collect())
}

impl Stated<'_> {
    fn listed(&self, predicate: &Name, task: &TeamTask) -> Listed {
        let candidates = self.groups.iter().flatten().chain(&self.independent);
        let prior = Prior::Listed(candidates.map(|&fact| (fact.clone(), 1.0)).collect());
        // Such a group also has the facts that are not listed, as when a thing is carried to another place.
        if let Some(position) = self.varied_argument(predicate, task) {
            return Listed { prior, assumption: Assumption::OneOf(position), groups: BTreeMap::new() };
        }
        let mut groups = BTreeMap::new();
        for (index, facts) in self.groups.iter().enumerate() {
            let Some(mut name) = facts.first().map(|&first| first.clone()) else { continue };
            for position in varied(facts) {
                name.args[position] = Name::new(format!("?oneof-{}", index + 1));
            }
            groups.extend(facts.iter().map(|&fact| (fact.clone(), name.clone())));
        }
        Listed { prior, assumption: Assumption::Each(!is_only_negated(predicate, &task.domain)), groups }
    }

    /// The argument in which the facts of each group differ, if the other arguments tell the groups from each other and
    /// from all else that holds.
    fn varied_argument(&self, predicate: &Name, task: &TeamTask) -> Option<usize> {
        let [position] = varied(self.groups.first()?)[..] else { return None };
        let others = |fact: &GroundAtom| {
            let mut args = fact.args.clone();
            args.remove(position);
            args
        };
        let mut groups = BTreeMap::new();
        for facts in &self.groups {
            if varied(facts) != [position] || groups.insert(others(facts.first()?), facts).is_some() {
                return None;
            }
        }
        let is_unlisted = |fact: &GroundAtom| {
            fact.predicate == *predicate
                && groups.get(&others(fact)).is_some_and(|facts| !facts.contains(fact))
        };
        (self.independent.is_empty() && !true_facts(task).any(is_unlisted)).then_some(position)
    }
}

/// The positions in which the facts differ.
fn varied(facts: &Facts<'_>) -> Vec<usize> {
    let Some(first) = facts.first() else { return Vec::new() };
    let differs = |&at: &usize| facts.iter().any(|fact| fact.args.get(at) != first.args.get(at));
    (0..first.args.len()).filter(differs).collect()
}

fn true_facts(task: &TeamTask) -> impl Iterator<Item = &GroundAtom> {
    task.init.iter().filter_map(|item| match item {
        Init::Fact(fact) => Some(fact),
        Init::Value(..) => None,
    })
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
