//! The state variables that a goal prescribes. Two missions conflict if they share one.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Domain, GroundAtom};
use lamma_planner::GroundCondition;
use lamma_planner::interpreter::GroundExpr;

use crate::actions::{changes, fluents};
use crate::invariants::{Invariant, complete, key_without};
use crate::subjects::Subjects;

/// The variables that objects name.
#[derive(Debug)]
pub struct Variables {
    invariants: BTreeSet<Invariant>,
    changing: BTreeSet<Name>,
    /// Predicates whose facts can become false, and of whose groups nothing is known.
    unexplained: BTreeSet<Name>,
    /// What each fact is about.
    pub subjects: Subjects,
}

impl Variables {
    /// Those of a domain.
    pub fn of(domain: &Domain) -> Self {
        let mut changing = fluents(&domain.actions);
        let mut invariants = BTreeSet::new();
        let mut unexplained = BTreeSet::new();
        for predicate in domain.predicates.iter().filter(|predicate| changing.contains(&predicate.name)) {
            let arity = predicate.params.len();
            let mut explained = false;
            // Each argument in turn is the variable's value; last, none is.
            for value in 0..=arity {
                let key = key_without(value, arity);
                if !key.is_empty()
                    && let Some(invariant) = complete(&domain.actions, [(predicate.name.clone(), key)].into())
                {
                    explained |= value < arity;
                    invariants.insert(invariant);
                }
            }
            let mut deleted = domain.actions.iter().flat_map(|action| changes(action).1);
            if !explained && arity > 1 && deleted.any(|atom| atom.predicate == predicate.name) {
                unexplained.insert(predicate.name.clone());
            }
        }
        let derived = domain.axioms.iter().map(|axiom| axiom.head.name.clone());
        unexplained.extend(derived.clone());
        changing.extend(derived);
        Variables { invariants, changing, unexplained, subjects: Subjects::of(domain) }
    }

    /// Adds the names of the variables in a goal.
    pub fn collect(&self, goal: &GroundCondition, names: &mut BTreeSet<String>) {
        match goal {
            GroundCondition::And(parts) | GroundCondition::Or(parts) => {
                for part in parts {
                    self.collect(part, names);
                }
            }
            GroundCondition::Literal(literal) => self.of_atom(&literal.atom, literal.holds, names),
            GroundCondition::Compare(_, left, right) => {
                self.of_number(left, names);
                self.of_number(right, names);
            }
        }
    }

    fn of_number(&self, number: &GroundExpr, names: &mut BTreeSet<String>) {
        match number {
            GroundExpr::Number(_) => {}
            GroundExpr::Value(term) => self.of_atom(term, false, names),
            GroundExpr::Operation(_, operands) => {
                for operand in operands {
                    self.of_number(operand, names);
                }
            }
        }
    }

    fn of_atom(&self, atom: &GroundAtom, holds: bool, names: &mut BTreeSet<String>) {
        if !self.changing.contains(&atom.predicate) {
            return;
        }
        names.insert(atom.to_string().to_lowercase());
        if self.unexplained.contains(&atom.predicate) {
            let subject = self.subjects.among(&atom.predicate, &atom.args);
            names.extend(subject.map(|subject| subject.as_str().to_lowercase()));
        }
        for invariant in self.invariants.iter().filter(|_| holds) {
            let Some(key) = invariant.get(&atom.predicate) else { continue };
            let objects: Vec<&str> = key.iter().filter_map(|&at| Some(atom.args.get(at)?.as_str())).collect();
            let predicates: Vec<&str> = invariant.keys().map(Name::as_str).collect();
            names.insert(format!("{} ({})", objects.join(" "), predicates.join(", ")).to_lowercase());
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::TypedName;
    use lamma_pddl::{Source, parse_condition, parse_domain};
    use lamma_planner::Interpreter;

    use super::*;

    /// Whether two goals conflict where dropping a crate has these further effects, and picking it up their opposites.
    fn conflict(drop: &str, pick: &str, goals: [&str; 2]) -> bool {
        let text = format!(
            "(define (domain d) (:predicates (lies ?s ?c) (holds ?r ?c) (free ?s) (seen ?r ?s))
              (:action look :parameters (?r ?s) :effect (seen ?r ?s))
              (:action pick :parameters (?r ?c ?s) :effect (and (not (lies ?s ?c)) (holds ?r ?c) {pick}))
              (:action drop :parameters (?r ?c ?s) :effect (and (not (holds ?r ?c)) (lies ?s ?c) {drop})))"
        );
        let domain = parse_domain(&Source::new("d", text)).unwrap().value;
        let objects = ["r", "c1", "c2", "s1", "s2"].map(|name| TypedName::new(name, "object"));
        let interpreter = Interpreter::new(&domain, &objects).unwrap();
        let [first, second] = goals.map(|goal| {
            let mut names = BTreeSet::new();
            let goal = interpreter.ground_condition(&parse_condition(goal).unwrap()).unwrap();
            Variables::of(&domain).collect(&goal, &mut names);
            names
        });
        !first.is_disjoint(&second)
    }

    #[test]
    fn goals_conflict_if_they_give_one_variable_two_values() {
        assert!(conflict("", "", ["(lies s1 c1)", "(lies s2 c1)"]));
        assert!(conflict("", "", ["(lies s1 c1)", "(holds r c1)"]));
        assert!(conflict("", "", ["(lies s1 c1)", "(not (lies s1 c1))"]));
        assert!(!conflict("", "", ["(lies s1 c1)", "(lies s1 c2)"]));
        assert!(!conflict("", "", ["(seen r s1)", "(seen r s2)"]));
        assert!(conflict("(not (free ?s))", "(free ?s)", ["(lies s1 c1)", "(lies s1 c2)"]));
    }
}
