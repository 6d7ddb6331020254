//! Constraints taken apart into clauses: one operator under universal variables.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Condition, GroundAtom, Term, TypedName};
use lamma_pddl::{Constraint, Formula, Name, ground, normalised, reads};

use crate::interpreter::Interpreter;

/// One operator. Each way to give objects to its variables is an instance with a phase of its own.
#[derive(Debug)]
pub(super) struct Clause {
    /// Those of the `forall` around it, the outermost first; then those of a `forall` directly inside an `always`.
    pub variables: Vec<TypedName>,
    /// How many of them stand around it.
    pub outer: usize,
    /// In negation normal form, with the times of the task's clock.
    pub constraint: Constraint,
    /// The position of the constraint as written.
    pub stated: usize,
    /// The position of its preference, if it is part of one.
    pub preference: Option<usize>,
}

/// A preference with the variables around it.
#[derive(Debug)]
pub(super) struct Soft {
    pub variables: Vec<TypedName>,
    pub name: Name,
    pub formula: Formula,
    pub clauses: Vec<usize>,
}

/// An argument of a fact or number that a clause reads.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Argument {
    Object(Name),
    /// The clause's variable at this position.
    Variable(usize),
    /// A variable of a quantifier inside the condition.
    Any,
}

/// The clauses of some formulas, and which of them read each fact or number.
#[derive(Debug, Default)]
pub(super) struct Clauses {
    pub all: Vec<Clause>,
    pub stated: Vec<Constraint>,
    pub preferences: Vec<Soft>,
    /// Those that read a derived predicate, which any change may affect.
    pub derived: Vec<usize>,
    by_atom: BTreeMap<GroundAtom, BTreeSet<usize>>,
    by_symbol: BTreeMap<Name, BTreeSet<(usize, Vec<Argument>)>>,
}

/// Objects for some of a clause's variables.
pub(super) type Partial = Vec<Option<Name>>;

impl Clauses {
    pub fn new(formulas: &[Formula], origin: f64, interpreter: &Interpreter) -> Self {
        let mut clauses = Clauses::default();
        for formula in formulas {
            clauses.add(formula, &[], None, origin);
        }
        for at in 0..clauses.all.len() {
            clauses.index(at, interpreter);
        }
        clauses
    }

    fn add(&mut self, formula: &Formula, variables: &[TypedName], preference: Option<usize>, origin: f64) {
        match formula {
            Formula::And(parts) => {
                parts.iter().for_each(|part| self.add(part, variables, preference, origin))
            }
            Formula::Forall(own, inner) => self.add(inner, &[variables, own].concat(), preference, origin),
            Formula::Preference(name, body) => {
                let formula = Formula::clone(body);
                self.preferences.push(Soft {
                    variables: variables.to_vec(),
                    name: name.clone(),
                    formula,
                    clauses: Vec::new(),
                });
                self.add(body, variables, Some(self.preferences.len() - 1), origin);
            }
            Formula::Is(stated) => {
                let mut parts = Vec::new();
                match stated.delayed(origin).map(&mut normalised) {
                    Constraint::Always(condition) => split(condition, variables.to_vec(), &mut parts),
                    other => parts.push((variables.to_vec(), other)),
                }
                for (all, constraint) in parts {
                    if let Some(preference) = preference {
                        self.preferences[preference].clauses.push(self.all.len());
                    }
                    let (outer, stated) = (variables.len(), self.stated.len());
                    self.all.push(Clause { variables: all, outer, constraint, stated, preference });
                }
                self.stated.push(stated.clone());
            }
        }
    }

    fn index(&mut self, at: usize, interpreter: &Interpreter) {
        let clause = &self.all[at];
        if matches!(clause.constraint, Constraint::AtEnd(_)) {
            return;
        }
        let mut read = Vec::new();
        for condition in clause.constraint.conditions() {
            leaves(condition, &[], &mut read);
        }
        for (leaf, inner) in read {
            for (name, args) in reads(leaf) {
                let argument = |term: &Term| match term {
                    Term::Constant(object) => Argument::Object(object.clone()),
                    Term::Variable(name) if inner.contains(name) => Argument::Any,
                    Term::Variable(name) => {
                        let position = clause.variables.iter().rposition(|variable| variable.name == *name);
                        position.map_or(Argument::Any, Argument::Variable)
                    }
                };
                if interpreter.axioms.derives(name) {
                    self.derived.extend((self.derived.last() != Some(&at)).then_some(at));
                } else if let Some(atom) = ground(name, args) {
                    self.by_atom.entry(atom).or_default().insert(at);
                } else {
                    self.by_symbol
                        .entry(name.clone())
                        .or_default()
                        .insert((at, args.iter().map(argument).collect()));
                }
            }
        }
    }

    /// Every clause, with no variable fixed.
    pub(crate) fn everything(&self) -> BTreeSet<(usize, Partial)> {
        (0..self.all.len()).map(|at| self.whole(at)).collect()
    }

    fn whole(&self, at: usize) -> (usize, Partial) {
        (at, vec![None; self.all[at].variables.len()])
    }

    /// The instances that may read one of these facts and numbers.
    pub(crate) fn readers(&self, atoms: &[&GroundAtom]) -> BTreeSet<(usize, Partial)> {
        let mut found = BTreeSet::from_iter(self.derived.iter().map(|&at| self.whole(at)));
        for atom in atoms {
            found.extend(self.by_atom.get(atom).into_iter().flatten().map(|&at| self.whole(at)));
            for (at, pattern) in self.by_symbol.get(&atom.predicate).into_iter().flatten() {
                let (_, mut values) = self.whole(*at);
                let matches = pattern.iter().zip(&atom.args).all(|(argument, object)| match argument {
                    Argument::Object(own) => own == object,
                    Argument::Variable(position) => values[*position].get_or_insert(object.clone()) == object,
                    Argument::Any => true,
                });
                found.extend(matches.then_some((*at, values)));
            }
        }
        found
    }
}

/// An invariant is one for each conjunct, so that a part that is broken does not excuse the others.
fn split(condition: Condition, mut variables: Vec<TypedName>, into: &mut Vec<(Vec<TypedName>, Constraint)>) {
    match condition {
        Condition::And(parts) => parts.into_iter().for_each(|part| split(part, variables.clone(), into)),
        Condition::Forall(own, inner) => {
            variables.extend(own);
            split(*inner, variables, into);
        }
        other => into.push((variables, Constraint::Always(other))),
    }
}

/// Each leaf with the variables that quantifiers around it bind.
fn leaves<'c>(condition: &'c Condition, bound: &[Name], into: &mut Vec<(&'c Condition, Vec<Name>)>) {
    match condition {
        Condition::And(parts) | Condition::Or(parts) => {
            parts.iter().for_each(|part| leaves(part, bound, into))
        }
        Condition::Not(inner) => leaves(inner, bound, into),
        Condition::Exists(own, inner) | Condition::Forall(own, inner) => {
            let bound = bound.iter().cloned().chain(own.iter().map(|variable| variable.name.clone()));
            leaves(inner, &Vec::from_iter(bound), into);
        }
        leaf => into.push((leaf, bound.to_vec())),
    }
}
