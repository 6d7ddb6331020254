//! A truth for statements that depend on each other, by backtracking over the statement with the fewest ways left.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;

use super::statement::{Kind, Statement};

/// How many literals the search may look at.
const MOST_WORK: usize = 20_000_000;

/// A fact's number, and its value.
type Literal = (usize, bool);

/// Why there is no truth.
#[derive(Debug, PartialEq)]
pub(super) enum NoTruth {
    Contradiction,
    TooHard,
}

/// The facts that satisfy all statements together with the `stated` ones. None, if those do so alone.
pub(super) fn further_facts(
    statements: &[&Statement],
    stated: &BTreeSet<GroundAtom>,
) -> Result<Vec<GroundAtom>, NoTruth> {
    let holds = |statement: &&Statement| {
        let count = statement.literals.iter().filter(|(fact, holds)| stated.contains(fact) == *holds).count();
        count == 1 || count > 1 && statement.kind != Kind::OneOf
    };
    if statements.iter().all(holds) {
        return Ok(Vec::new());
    }
    let facts = BTreeSet::from_iter(statements.iter().flat_map(|statement| statement.facts()));
    let numbers: BTreeMap<&GroundAtom, usize> = facts.into_iter().zip(0..).collect();
    let clause = |statement: &&Statement| Clause {
        is_exclusive: statement.kind == Kind::OneOf,
        literals: statement.literals.iter().map(|(fact, holds)| (numbers[fact], *holds)).collect(),
    };
    let clauses = Vec::from_iter(statements.iter().map(clause));
    let values = numbers.keys().map(|&fact| stated.contains(fact).then_some(true)).collect();
    let mut search = Search { clauses: &clauses, values, work: 0 };
    search.complete()?;
    let holding = numbers.into_iter().filter(|&(_, number)| search.values[number] == Some(true));
    Ok(holding.map(|(fact, _)| fact).filter(|fact| !stated.contains(fact)).cloned().collect())
}

/// At least one literal holds; if it is exclusive, exactly one.
struct Clause {
    is_exclusive: bool,
    literals: Vec<Literal>,
}

impl Clause {
    /// The values with which it holds through one of its literals.
    fn way(&self, chosen: usize) -> impl Iterator<Item = Literal> {
        let affected = if self.is_exclusive { 0..self.literals.len() } else { chosen..chosen + 1 };
        affected.map(move |at| (self.literals[at].0, self.literals[at].1 == (at == chosen)))
    }
}

struct Search<'a> {
    clauses: &'a [Clause],
    values: Vec<Option<bool>>,
    work: usize,
}

impl Search<'_> {
    fn complete(&mut self) -> Result<(), NoTruth> {
        let clauses = self.clauses;
        let open = clauses.iter().filter_map(|clause| Some((clause, self.ways_left(clause)?)));
        let Some((clause, mut ways)) = open.min_by_key(|(_, ways)| ways.len()) else { return Ok(()) };
        if self.work > MOST_WORK {
            return Err(NoTruth::TooHard);
        }
        // A truth that the problem states whole gets no further fact.
        let is_new = |&(fact, holds): &Literal| holds && self.values[fact].is_none();
        ways.sort_by_key(|&way| clause.way(way).filter(is_new).count());
        for way in ways {
            let before = self.values.clone();
            if self.assign(clause.way(way)) {
                match self.complete() {
                    Err(NoTruth::Contradiction) => {}
                    decided => return decided,
                }
            }
            self.values = before;
        }
        Err(NoTruth::Contradiction)
    }

    /// False if a fact has the other value, as when a clause names it twice.
    fn assign(&mut self, mut literals: impl Iterator<Item = Literal>) -> bool {
        literals.all(|(fact, holds)| *self.values[fact].get_or_insert(holds) == holds)
    }

    /// The literals through which a clause can still hold; `None` if it holds already.
    fn ways_left(&mut self, clause: &Clause) -> Option<Vec<usize>> {
        self.work += clause.literals.len();
        let ways = 0..clause.literals.len();
        let is_taken = |way| clause.way(way).all(|(fact, holds)| self.values[fact] == Some(holds));
        if ways.clone().any(is_taken) {
            return None;
        }
        let is_possible =
            |way: &usize| clause.way(*way).all(|(fact, holds)| self.values[fact] != Some(!holds));
        Some(ways.filter(is_possible).collect())
    }
}
