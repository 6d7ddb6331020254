//! Action schemas over numbered objects and symbols, in negation normal form and without derived predicates.

use std::rc::Rc;

use lamma_pddl::Name;
use lamma_pddl::ast::{ArithmeticOp, AssignOp, Comparison};
use lamma_pddl::durative::Moment;
use smallvec::SmallVec;

use crate::ids::{Object, RobotId, Symbol, Table};

/// The objects of a schema's parameters and quantified variables, by slot.
pub(crate) type Binding = SmallVec<Object, 6>;
pub(crate) type Arguments = SmallVec<Object, 4>;

/// When a condition must hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    Start,
    During,
    End,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Term {
    Object(Object),
    Slot(usize),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Atom {
    pub symbol: Symbol,
    pub args: Vec<Term>,
}

/// A parameter or a quantified variable.
#[derive(Clone, Debug)]
pub(crate) struct Parameter {
    pub slot: usize,
    /// The objects of its type, ascending.
    pub objects: Rc<[Object]>,
}

#[derive(Clone, Debug)]
pub(crate) enum Formula {
    And(Vec<Formula>),
    Or(Vec<Formula>),
    Forall(Parameter, Box<Formula>),
    Exists(Parameter, Box<Formula>),
    Literal(Atom, bool),
    Equal(Term, Term, bool),
    /// How the expression compares to zero.
    Compare(Comparison, Expression),
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Expression {
    Number(f64),
    Function(Atom),
    Duration,
    Operation(ArithmeticOp, Vec<Expression>),
}

#[derive(Clone, Debug)]
pub(crate) enum Outcome {
    Fact(bool),
    Number(AssignOp, Expression),
}

/// Outcomes under the same quantifiers and conditions.
#[derive(Clone, Debug)]
pub(crate) struct Effect {
    pub variables: Vec<Parameter>,
    pub conditions: Vec<(Phase, Formula)>,
    pub outcomes: Vec<(Moment, Atom, Outcome)>,
}

#[derive(Clone, Debug)]
pub(crate) struct Schema {
    pub name: Name,
    pub parameters: Vec<Parameter>,
    /// The length of a binding.
    pub slots: usize,
    /// Conjuncts.
    pub conditions: Vec<(Phase, Formula)>,
    /// `None` for an instantaneous action.
    pub duration: Option<Expression>,
    pub effects: Vec<Effect>,
    pub is_skill_of: Table<RobotId, bool>,
    /// It does not occupy its actor.
    pub is_equipment: bool,
}

impl Term {
    pub fn object(self, binding: &[Object]) -> Object {
        match self {
            Term::Object(object) => object,
            Term::Slot(slot) => binding[slot],
        }
    }
}

impl Atom {
    pub(crate) fn arguments(&self, binding: &[Object]) -> Arguments {
        self.args.iter().map(|term| term.object(binding)).collect()
    }

    pub(crate) fn mentions(&self, slot: usize) -> bool {
        self.args.contains(&Term::Slot(slot))
    }
}

impl Outcome {
    fn is_opposite_of(&self, other: &Outcome) -> bool {
        use AssignOp::{Decrease, Increase};
        match (self, other) {
            (Outcome::Fact(own), Outcome::Fact(other)) => own != other,
            (Outcome::Number(Increase, own), Outcome::Number(Decrease, other))
            | (Outcome::Number(Decrease, own), Outcome::Number(Increase, other)) => own == other,
            _ => false,
        }
    }

    /// Whether it can make a fact true or a number greater, or else the opposite.
    pub(crate) fn moves(&self, is_up: bool) -> bool {
        match self {
            Outcome::Fact(holds) => *holds == is_up,
            Outcome::Number(AssignOp::Assign, _) => true,
            Outcome::Number(AssignOp::Increase | AssignOp::ScaleUp, _) => is_up,
            Outcome::Number(AssignOp::Decrease | AssignOp::ScaleDown, _) => !is_up,
        }
    }
}

impl Formula {
    pub(crate) fn into_conjuncts(self) -> Vec<Formula> {
        match self {
            Formula::And(parts) => parts.into_iter().flat_map(Formula::into_conjuncts).collect(),
            Formula::Or(mut parts) if parts.len() == 1 => parts.remove(0).into_conjuncts(),
            other => vec![other],
        }
    }

    fn is_conjunctive(&self) -> bool {
        match self {
            Formula::Or(parts) if parts.len() > 1 => false,
            Formula::And(parts) | Formula::Or(parts) => parts.iter().all(Formula::is_conjunctive),
            Formula::Forall(_, body) => body.is_conjunctive(),
            Formula::Exists(..) => false,
            Formula::Literal(..) | Formula::Equal(..) | Formula::Compare(..) => true,
        }
    }

    pub(crate) fn mentions(&self, slot: usize) -> bool {
        match self {
            Formula::And(parts) | Formula::Or(parts) => parts.iter().any(|part| part.mentions(slot)),
            Formula::Forall(_, body) | Formula::Exists(_, body) => body.mentions(slot),
            Formula::Literal(atom, _) => atom.mentions(slot),
            Formula::Equal(left, right, _) => [*left, *right].contains(&Term::Slot(slot)),
            Formula::Compare(_, expression) => expression.mentions(slot),
        }
    }

    /// Whether it asks anywhere for a fact of this predicate to hold, or else not to hold.
    fn has_literal(&self, symbol: Symbol, holds: bool) -> bool {
        match self {
            Formula::And(parts) | Formula::Or(parts) => {
                parts.iter().any(|part| part.has_literal(symbol, holds))
            }
            Formula::Forall(_, body) | Formula::Exists(_, body) => body.has_literal(symbol, holds),
            Formula::Literal(atom, own) => atom.symbol == symbol && *own == holds,
            Formula::Equal(..) | Formula::Compare(..) => false,
        }
    }

    pub(crate) fn visit_symbols(&self, visit: &mut dyn FnMut(Symbol)) {
        match self {
            Formula::And(parts) | Formula::Or(parts) => {
                parts.iter().for_each(|part| part.visit_symbols(visit));
            }
            Formula::Forall(_, body) | Formula::Exists(_, body) => body.visit_symbols(visit),
            Formula::Literal(atom, _) => visit(atom.symbol),
            Formula::Equal(..) => {}
            Formula::Compare(_, expression) => expression.visit_symbols(visit),
        }
    }

    /// How many leaves it has once its quantifiers are written out.
    pub(crate) fn size(&self) -> usize {
        match self {
            Formula::And(parts) | Formula::Or(parts) => {
                parts.iter().fold(0, |sum, part| sum.saturating_add(part.size()))
            }
            Formula::Forall(variable, body) | Formula::Exists(variable, body) => {
                variable.objects.len().saturating_mul(body.size())
            }
            _ => 1,
        }
    }
}

impl Expression {
    pub(crate) fn mentions(&self, slot: usize) -> bool {
        match self {
            Expression::Function(atom) => atom.mentions(slot),
            Expression::Operation(_, operands) => operands.iter().any(|operand| operand.mentions(slot)),
            Expression::Number(_) | Expression::Duration => false,
        }
    }

    pub(crate) fn visit_symbols(&self, visit: &mut dyn FnMut(Symbol)) {
        match self {
            Expression::Function(atom) => visit(atom.symbol),
            Expression::Operation(_, operands) => {
                operands.iter().for_each(|operand| operand.visit_symbols(visit));
            }
            Expression::Number(_) | Expression::Duration => {}
        }
    }
}

impl Schema {
    pub(crate) fn outcomes(&self) -> impl Iterator<Item = &(Moment, Atom, Outcome)> {
        self.effects.iter().flat_map(|effect| &effect.outcomes)
    }

    /// Whether its other end takes back one of its outcomes.
    pub(crate) fn is_passing(&self, (at, atom, outcome): &(Moment, Atom, Outcome)) -> bool {
        self.outcomes().any(|other| other.0 != *at && other.1 == *atom && other.2.is_opposite_of(outcome))
    }

    /// Whether it provides, only while it runs, a fact that the other action needs.
    pub(crate) fn encloses(&self, other: &Schema) -> bool {
        self.outcomes().any(|own| match own {
            (Moment::Start, atom, Outcome::Fact(holds)) if self.is_passing(own) => {
                other.conditions.iter().any(|(_, formula)| formula.has_literal(atom.symbol, *holds))
            }
            _ => false,
        })
    }

    /// Visits what its conditions, its duration and the amounts of its effects read.
    pub(crate) fn visit_read_symbols(&self, visit: &mut dyn FnMut(Symbol)) {
        let guards = self.effects.iter().flat_map(|effect| &effect.conditions);
        self.conditions.iter().chain(guards).for_each(|(_, formula)| formula.visit_symbols(visit));
        self.duration.iter().for_each(|duration| duration.visit_symbols(visit));
        for (.., outcome) in self.outcomes() {
            if let Outcome::Number(_, amount) = outcome {
                amount.visit_symbols(visit);
            }
        }
    }

    /// Whether an `over all` condition has a disjunction, and so mentions more than it needs.
    pub(crate) fn has_compound_invariant(&self) -> bool {
        self.conditions.iter().any(|(phase, formula)| *phase == Phase::During && !formula.is_conjunctive())
    }

    /// Visits what one of its ends mentions without always needing it: in disjunctions and in the conditions of effects.
    pub(crate) fn visit_mentioned_symbols(&self, at: Moment, visit: &mut dyn FnMut(Symbol)) {
        let own = if at == Moment::Start { Phase::Start } else { Phase::End };
        let compound = self.conditions.iter().filter(|(_, formula)| !formula.is_conjunctive());
        let guards = self.effects.iter().flat_map(|effect| &effect.conditions);
        for (_, formula) in compound.chain(guards).filter(|(phase, _)| *phase == own) {
            formula.visit_symbols(visit);
        }
    }

    /// How many leaves its conditions and effects have once their quantifiers are written out.
    pub(crate) fn size(&self) -> usize {
        let leaves = |conditions: &[(Phase, Formula)]| {
            conditions.iter().fold(1_usize, |sum, (_, formula)| sum.saturating_add(formula.size()))
        };
        let effects = self.effects.iter().map(|effect| {
            let counts = effect.variables.iter().map(|variable| variable.objects.len());
            counts.fold(leaves(&effect.conditions), usize::saturating_mul)
        });
        effects.fold(leaves(&self.conditions), usize::saturating_add)
    }
}
