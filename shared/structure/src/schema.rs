//! What a flat action requires and changes.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, AssignOp, Atom, Condition, Effect, FunctionTerm, Term};

/// An atom and a truth value.
pub(crate) type Valued<'a> = (&'a Atom, bool);

pub(crate) struct Schema<'a> {
    pub action: &'a Action,
    /// What it requires, if only where static facts say so.
    pub requires: Vec<Valued<'a>>,
    /// The changes that last.
    pub writes: Vec<Valued<'a>>,
    /// What it takes at its start and gives back at its end.
    pub holds: Vec<&'a Atom>,
    pub assigns: Vec<(&'a FunctionTerm, AssignOp)>,
    /// Whether it has no quantified effects, and none with a condition that may change. A move may use more of its robot's
    /// numbers under any condition, as it does with a load.
    pub is_plain: bool,
}

impl<'a> Schema<'a> {
    pub fn new(action: &'a Action, changing: &BTreeSet<Name>) -> Self {
        let is_static = |condition: &Condition| {
            condition.leaves().into_iter().all(|leaf| match leaf {
                Condition::Atom(atom) => !changing.contains(&atom.predicate),
                Condition::Compare(_, left, right) => [left, right]
                    .iter()
                    .flat_map(|side| side.functions())
                    .all(|f| !changing.contains(&f.function)),
                _ => true,
            })
        };
        let required = |conjunct: &'a Condition| match conjunct {
            Condition::Or(parts) => {
                let mut changing = parts.iter().filter(|part| !is_static(part));
                changing.next().filter(|_| changing.next().is_none()).and_then(literal)
            }
            Condition::Imply(left, right) if is_static(left) => literal(right),
            _ => literal(conjunct),
        };
        let requires: Vec<Valued<'a>> =
            action.precondition.conjuncts().into_iter().filter_map(required).collect();
        let mut all = Vec::new();
        let mut assigns = Vec::new();
        for effect in action.effect.leaves() {
            match effect {
                Effect::Add(atom) => all.push((atom, true)),
                Effect::Delete(atom) => all.push((atom, false)),
                Effect::Assign(op, term, _) => assigns.push((term, *op)),
                Effect::And(_) | Effect::Forall(..) | Effect::When(..) => {}
            }
        }
        // Flattening leaves of a hold either both effects, or the one that restores what was required.
        let is_hold =
            |&(atom, value): &Valued<'a>| all.contains(&(atom, !value)) || requires.contains(&(atom, value));
        let (holds, writes): (Vec<Valued<'a>>, _) = all.iter().partition(|write| is_hold(write));
        let is_simple = |effect: &&Effect| !matches!(effect, Effect::Forall(..) | Effect::When(..));
        let holds = holds.into_iter().map(|(atom, _)| atom).collect();
        let schema = Schema { action, requires, writes, holds, assigns, is_plain: false };
        let is_extra_use = |effect: &&Effect| {
            matches!(effect, Effect::Assign(AssignOp::Decrease | AssignOp::Increase, term, _) if schema.is_own(&term.args))
                && schema.transitions().iter().any(|(from, to)| from.predicate == to.predicate)
        };
        let is_plain = action.effect.conjuncts().iter().all(|effect| match effect {
            Effect::When(condition, inner) if is_static(condition) => inner.conjuncts().iter().all(is_simple),
            Effect::When(_, inner) => inner.conjuncts().iter().all(is_extra_use),
            _ => is_simple(effect),
        });
        Schema { is_plain, ..schema }
    }

    /// Whether it changes a whole set of facts.
    pub(crate) fn is_quantified(&self) -> bool {
        self.action.effect.conjuncts().iter().any(|effect| matches!(effect, Effect::Forall(..)))
    }

    /// The position of the actor among the terms.
    pub(crate) fn actor_in(&self, terms: &[Term]) -> Option<usize> {
        let actor = &self.action.params.first()?.name;
        terms.iter().position(|term| matches!(term, Term::Variable(name) if name == actor))
    }

    pub(crate) fn is_own(&self, terms: &[Term]) -> bool {
        self.actor_in(terms).is_some()
    }

    /// The pairs of an own fact that it requires and deletes, and one that it adds.
    pub(crate) fn transitions(&self) -> Vec<(&'a Atom, &'a Atom)> {
        let own = |value: bool| {
            self.writes.iter().filter(move |w| w.1 == value && self.is_own(&w.0.args)).map(|w| w.0)
        };
        let left = own(false).filter(|atom| self.requires.contains(&(atom, true)));
        left.flat_map(|from| own(true).map(move |to| (from, to))).collect()
    }
}

/// The functions that an action's precondition compares.
pub(crate) fn compared(action: &Action) -> Vec<&FunctionTerm> {
    let sides = action.precondition.leaves().into_iter().flat_map(|leaf| match leaf {
        Condition::Compare(_, left, right) => vec![left, right],
        _ => Vec::new(),
    });
    sides.flat_map(|side| side.functions()).collect()
}

/// The condition as an atom and its truth value, if it is a literal.
pub(crate) fn literal(condition: &Condition) -> Option<Valued<'_>> {
    match condition {
        Condition::Atom(atom) => Some((atom, true)),
        Condition::Not(inner) => literal(inner).map(|(atom, value)| (atom, !value)),
        _ => None,
    }
}

pub(crate) fn name_of(term: &Term) -> &Name {
    let (Term::Constant(name) | Term::Variable(name)) = term;
    name
}
