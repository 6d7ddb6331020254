//! Which facts a rule reads together.
//!
//! The monitors judge the committed steps one after the other, but robots work at the same time. So two steps have to keep
//! their order if they change what one instance of a rule reads. Rules are not grounded, since one about every pair of robots
//! and places would have millions of instances. The two facts are matched with the rule's atoms instead.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Atom, Condition, Domain, GroundAtom, Term, TypedName};
use lamma_pddl::{Constraint, Formula, Name, normalised, reads};
use lamma_planner::WorldState;

#[derive(Clone, Debug)]
enum Argument {
    Object(Name),
    Variable(usize),
}

/// A static literal without which an atom does not matter: `(ward ?p)` in `(imply (ward ?p) (free ?p))`.
#[derive(Clone, Debug)]
struct Guard {
    /// `None` for equality.
    predicate: Option<Name>,
    args: Vec<Argument>,
    holds: bool,
}

/// A changing fact or number in a rule.
#[derive(Debug)]
struct Leaf {
    /// The part of a rule whose instances are independent of all others.
    clause: usize,
    /// The variables that name an instance. Any other is quantified within it.
    outer: Vec<usize>,
    args: Vec<Argument>,
    guards: Vec<Guard>,
}

type Binding = BTreeMap<usize, Name>;

/// A fact or number where a rule reads it.
#[derive(Debug)]
pub(super) struct Occurrence {
    leaf: usize,
    binding: Binding,
}

#[derive(Debug, Default)]
pub(super) struct Scope {
    leaves: Vec<Leaf>,
    by_symbol: BTreeMap<Name, Vec<usize>>,
}

/// What surrounds a part of a rule.
#[derive(Clone, Default)]
struct Context {
    variables: BTreeMap<Name, Argument>,
    outer: Vec<usize>,
    guards: Vec<Guard>,
    /// The derived predicates that it is in the definition of.
    derived: Vec<Name>,
}

struct Builder<'a> {
    domain: &'a Domain,
    changing: &'a BTreeSet<Name>,
    scope: Scope,
    clauses: usize,
    variables: usize,
}

impl Scope {
    pub fn new<'f>(
        formulas: impl Iterator<Item = &'f Formula>,
        domain: &Domain,
        changing: &BTreeSet<Name>,
    ) -> Scope {
        let mut builder = Builder { domain, changing, scope: Scope::default(), clauses: 0, variables: 0 };
        for formula in formulas {
            builder.formula(formula, &Context::default());
        }
        builder.scope
    }

    /// Where the rules read a fact or number. The state has the static facts.
    pub(crate) fn occurrences(&self, atom: &GroundAtom, state: &WorldState) -> Vec<Occurrence> {
        let occurrence = |&leaf: &usize| {
            let mut binding = Binding::new();
            let matches = self.leaves[leaf].args.iter().zip(&atom.args).all(|(arg, object)| match arg {
                Argument::Object(own) => own == object,
                Argument::Variable(variable) => binding.entry(*variable).or_insert(object.clone()) == object,
            });
            (matches && self.leaves[leaf].may_matter(&binding, state)).then_some(Occurrence { leaf, binding })
        };
        self.by_symbol.get(&atom.predicate).into_iter().flatten().filter_map(occurrence).collect()
    }

    /// Whether one instance of a rule may read both.
    pub(crate) fn are_related(&self, a: &Occurrence, b: &Occurrence, state: &WorldState) -> bool {
        let matters_with = |own: &Occurrence, other: &Occurrence| {
            let leaf = &self.leaves[own.leaf];
            let mut binding = own.binding.clone();
            let mut shared = other.binding.iter().filter(|(variable, _)| leaf.outer.contains(variable));
            shared.all(|(variable, object)| binding.entry(*variable).or_insert(object.clone()) == object)
                && leaf.may_matter(&binding, state)
        };
        self.leaves[a.leaf].clause == self.leaves[b.leaf].clause && matters_with(a, b) && matters_with(b, a)
    }
}

impl Leaf {
    /// False only if a guard fails whatever the other variables are.
    fn may_matter(&self, binding: &Binding, state: &WorldState) -> bool {
        self.guards.iter().all(|guard| {
            let objects = guard.args.iter().map(|arg| match arg {
                Argument::Object(object) => Some(object.clone()),
                Argument::Variable(variable) => binding.get(variable).cloned(),
            });
            let Some(args) = objects.collect::<Option<Vec<Name>>>() else { return true };
            let holds = match &guard.predicate {
                Some(predicate) => state.facts.contains(&GroundAtom { predicate: predicate.clone(), args }),
                None => args[0] == args[1],
            };
            holds == guard.holds
        })
    }
}

impl Context {
    fn arguments<'t>(&self, terms: impl IntoIterator<Item = &'t Term>) -> Vec<Argument> {
        let argument = |term: &Term| match term {
            Term::Variable(name) if self.variables.contains_key(name) => self.variables[name].clone(),
            Term::Variable(name) | Term::Constant(name) => Argument::Object(name.clone()),
        };
        terms.into_iter().map(argument).collect()
    }
}

impl Builder<'_> {
    /// The context within a quantifier.
    fn within(&mut self, context: &Context, variables: &[TypedName], is_outer: bool) -> Context {
        let mut inner = context.clone();
        for variable in variables {
            inner.variables.insert(variable.name.clone(), Argument::Variable(self.variables));
            if is_outer {
                inner.outer.push(self.variables);
            }
            self.variables += 1;
        }
        inner
    }

    fn formula(&mut self, formula: &Formula, context: &Context) {
        match formula {
            Formula::And(parts) => parts.iter().for_each(|part| self.formula(part, context)),
            Formula::Forall(variables, inner) => {
                let context = self.within(context, variables, true);
                self.formula(inner, &context);
            }
            Formula::Is(Constraint::Always(condition)) => self.invariant(&normalised(condition), context),
            Formula::Is(constraint) => {
                self.clauses += 1;
                for condition in constraint.conditions() {
                    self.condition(&normalised(condition), context);
                }
            }
            Formula::Preference(..) => {}
        }
    }

    /// Each conjunct of an invariant is kept or broken by itself.
    fn invariant(&mut self, condition: &Condition, context: &Context) {
        match condition {
            Condition::And(parts) => parts.iter().for_each(|part| self.invariant(part, context)),
            Condition::Forall(variables, inner) => {
                let context = self.within(context, variables, true);
                self.invariant(inner, &context);
            }
            _ => {
                self.clauses += 1;
                self.condition(condition, context);
            }
        }
    }

    /// Adds the leaves of a condition in negation normal form to the last clause.
    fn condition(&mut self, condition: &Condition, context: &Context) {
        match condition {
            Condition::And(parts) | Condition::Or(parts) => {
                // A part matters only if the other parts of a conjunction hold, or those of a disjunction do not.
                let holds = matches!(condition, Condition::And(_));
                let mut inner = context.clone();
                inner.guards.extend(parts.iter().filter_map(|part| self.guard(part, holds, context)));
                parts.iter().for_each(|part| self.condition(part, &inner));
            }
            Condition::Not(inner) => self.condition(inner, context),
            Condition::Exists(variables, inner) | Condition::Forall(variables, inner) => {
                let context = self.within(context, variables, false);
                self.condition(inner, &context);
            }
            Condition::Atom(atom) if self.domain.axioms.iter().any(|it| it.head.name == atom.predicate) => {
                self.definition(atom, context);
            }
            leaf => {
                for (symbol, terms) in reads(leaf).into_iter().filter(|(it, _)| self.changing.contains(*it)) {
                    self.scope.by_symbol.entry(symbol.clone()).or_default().push(self.scope.leaves.len());
                    self.scope.leaves.push(Leaf {
                        clause: self.clauses,
                        outer: context.outer.clone(),
                        args: context.arguments(terms),
                        guards: context.guards.clone(),
                    });
                }
            }
        }
    }

    /// Adds the leaves that a derived atom depends on.
    fn definition(&mut self, atom: &Atom, context: &Context) {
        let depth = context.derived.iter().filter(|outer| **outer == atom.predicate).count();
        let domain = self.domain;
        for axiom in domain.axioms.iter().filter(|axiom| axiom.head.name == atom.predicate && depth < 2) {
            let mut inner = self.within(context, &axiom.head.params, false);
            inner.derived.push(atom.predicate.clone());
            // A recursion is followed once more, with variables that stand for every deeper level.
            if depth == 0 {
                let names = axiom.head.params.iter().map(|param| param.name.clone());
                inner.variables.extend(names.zip(context.arguments(&atom.args)));
            }
            self.condition(&normalised(&axiom.body), &inner);
        }
    }

    fn guard(&self, part: &Condition, holds: bool, context: &Context) -> Option<Guard> {
        match part {
            Condition::Not(inner) => self.guard(inner, !holds, context),
            Condition::Equal(a, b) => Some(Guard { predicate: None, args: context.arguments([a, b]), holds }),
            Condition::Atom(atom) if !self.changing.contains(&atom.predicate) => Some(Guard {
                predicate: Some(atom.predicate.clone()),
                args: context.arguments(&atom.args),
                holds,
            }),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_constraint, parse_domain, parse_ground_atom};

    use super::*;

    /// Whether changes of two facts keep their order under a rule, where `a` and `b` are in the ward and near each other.
    fn are_ordered(rule: &str, facts: [&str; 2]) -> bool {
        let text = "(define (domain d) (:predicates (at ?r ?p) (ward ?p) (near ?p ?q) (inside ?r))
          (:derived (inside ?r) (exists (?p) (and (ward ?p) (at ?r ?p)))))";
        let domain = parse_domain(&Source::new("d", text)).unwrap().value;
        let statics = ["(ward a)", "(ward b)", "(near a b)"].map(|fact| parse_ground_atom(fact).unwrap());
        let state = WorldState { facts: statics.into(), ..WorldState::default() };
        let changing = ["at", "inside"].map(Name::new).into();
        let scope = Scope::new([parse_constraint(rule).unwrap()].iter(), &domain, &changing);
        let [first, second] = facts.map(|fact| scope.occurrences(&parse_ground_atom(fact).unwrap(), &state));
        first.iter().any(|a| second.iter().any(|b| scope.are_related(a, b, &state)))
    }

    #[test]
    fn a_rule_about_each_robot_orders_no_two_robots() {
        let rule = "(forall (?r) (always (not (and (at ?r a) (at ?r b)))))";
        assert!(are_ordered(rule, ["(at r1 a)", "(at r1 b)"]));
        assert!(!are_ordered(rule, ["(at r1 a)", "(at r2 b)"]));
    }

    #[test]
    fn a_rule_about_pairs_orders_only_the_steps_at_its_places() {
        let near = "(always (forall (?r ?s ?p ?q) (not (and (near ?p ?q) (at ?r ?p) (at ?s ?q)))))";
        assert!(are_ordered(near, ["(at r1 a)", "(at r2 b)"]));
        assert!(!are_ordered(near, ["(at r1 a)", "(at r2 c)"]));
        let alone = "(forall (?r ?s) (always (imply (and (inside ?r) (inside ?s)) (= ?r ?s))))";
        assert!(are_ordered(alone, ["(at r1 a)", "(at r2 b)"]));
        assert!(!are_ordered(alone, ["(at r1 a)", "(at r2 c)"]));
    }

    #[test]
    fn the_robots_that_an_inner_quantifier_ranges_over_are_ordered() {
        assert!(are_ordered("(always (exists (?r) (at ?r a)))", ["(at r1 a)", "(at r2 a)"]));
    }
}
