//! Bindings in which some parameters are still open, so that robots can be chosen one at a time.

use std::ops::ControlFlow;

use super::Grounder;
pub(crate) use super::join::unbound;
use super::lifted::{Atom, Binding, Expression, Formula, Term};
use crate::ids::{Object, SchemaId};

/// A set of a schema's first slots.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Slots(u64);

impl Slots {
    pub const MOST: usize = u64::BITS as usize;

    pub fn contains(self, slot: usize) -> bool {
        slot < Slots::MOST && self.0 & (1 << slot) != 0
    }

    pub fn meets(self, other: Slots) -> bool {
        self.0 & other.0 != 0
    }

    pub fn iter(self) -> impl Iterator<Item = usize> {
        (0..(u64::BITS - self.0.leading_zeros()) as usize).filter(move |&slot| self.contains(slot))
    }

    fn of_terms(terms: &[Term]) -> Self {
        terms.iter().filter_map(|term| if let Term::Slot(slot) = term { Some(*slot) } else { None }).collect()
    }

    fn union(self, other: Slots) -> Self {
        Slots(self.0 | other.0)
    }

    pub fn of_formula(formula: &Formula) -> Self {
        match formula {
            Formula::And(parts) | Formula::Or(parts) => {
                parts.iter().map(Slots::of_formula).fold(Slots::default(), Slots::union)
            }
            Formula::Forall(_, body) | Formula::Exists(_, body) => Slots::of_formula(body),
            Formula::Literal(atom, _) => Slots::of_terms(&atom.args),
            Formula::Equal(left, right, _) => Slots::of_terms(&[*left, *right]),
            Formula::Compare(_, expression) => Slots::of_expression(expression),
        }
    }

    pub fn of_expression(expression: &Expression) -> Self {
        match expression {
            Expression::Function(atom) => Slots::of_terms(&atom.args),
            Expression::Operation(_, operands) => {
                operands.iter().map(Slots::of_expression).fold(Slots::default(), Slots::union)
            }
            Expression::Number(_) | Expression::Duration => Slots::default(),
        }
    }
}

impl FromIterator<usize> for Slots {
    fn from_iter<I: IntoIterator<Item = usize>>(slots: I) -> Self {
        Slots(slots.into_iter().filter(|&slot| slot < Slots::MOST).fold(0, |all, slot| all | 1 << slot))
    }
}

impl Grounder {
    /// At most so many bindings that have these arguments and that static facts allow. The `open` slots stay unbound.
    pub fn completions(
        &mut self,
        schema: SchemaId,
        args: &[Option<Object>],
        open: Slots,
        most: usize,
    ) -> Vec<Binding> {
        let mut binding = Binding::from_elem(unbound(), self.schemas[schema].slots);
        let mut join = self.join(schema, None);
        let mut known = args.iter().enumerate().filter_map(|(slot, object)| Some((slot, (*object)?)));
        let mut completions = Vec::new();
        if known.all(|(slot, object)| join.unify(Term::Slot(slot), object, &mut binding)) {
            join.atoms.retain(|atom: &&Atom| !Slots::of_terms(&atom.args).meets(open));
            join.parameters.retain(|parameter| !open.contains(parameter.slot));
            let _ = join.extend(&binding, &mut |binding| {
                completions.push(binding.clone());
                if completions.len() < most { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            });
        }
        self.effort += 4 + completions.len() as u64;
        completions
    }
}
