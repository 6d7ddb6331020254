//! Which of a robot's numbers its actions use up and fill again.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, AssignOp, Domain, Effect, FunctionTerm};
use lamma_roles::Roles;

use crate::actions::has_actor;
use crate::schema::compared;

/// An action's use of a number of its robot.
pub(crate) struct Use<'a> {
    pub function: &'a Name,
    /// 1 if the function counts what is left, -1 if what is used.
    pub sign: f64,
    /// Whether the action's precondition compares it.
    pub is_checked: bool,
}

/// The numbers of its robot that an action raises or lowers.
pub(crate) fn uses(action: &Action) -> Vec<Use<'_>> {
    let compared = compared(action);
    let uses = own_assignments(action).filter_map(|(op, term)| {
        let sign = match op {
            AssignOp::Decrease => 1.0,
            AssignOp::Increase => -1.0,
            AssignOp::Assign | AssignOp::ScaleUp | AssignOp::ScaleDown => return None,
        };
        Some(Use { function: &term.function, sign, is_checked: compared.contains(&term) })
    });
    uses.collect()
}

fn own_assignments(action: &Action) -> impl Iterator<Item = (AssignOp, &FunctionTerm)> {
    action.effect.leaves().into_iter().filter_map(move |effect| match effect {
        Effect::Assign(op, term, _) if has_actor(action, &term.args) => Some((*op, term)),
        _ => None,
    })
}

/// The functions that moving uses up and that can be refilled. Unlike a [`Battery`](crate::Battery), they need no map.
#[derive(Clone, Debug, Default)]
pub struct Consumables {
    signs: BTreeMap<Name, f64>,
}

impl Consumables {
    /// Those of a domain whose actions have their actor first.
    pub fn of(domain: &Domain) -> Self {
        let roles = Roles::of(domain);
        let moves = domain.actions.iter().filter(|action| !roles.switches(&action.name).is_empty());
        // A number that only grows is a tally, unless the move sets it a limit.
        let used = moves.flat_map(uses).filter(|used| used.is_checked || used.sign > 0.0);
        let used = Consumables { signs: used.map(|used| (used.function.clone(), used.sign)).collect() };
        let refilled = domain.actions.iter().flat_map(|action| used.refilled_by(action));
        Consumables { signs: refilled.map(|function| (function.clone(), used.signs[function])).collect() }
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.signs.is_empty()
    }

    /// For one of them: 1 if it counts what is left, -1 if what is used.
    pub fn sign(&self, function: &Name) -> Option<f64> {
        self.signs.get(function).copied()
    }

    /// Whether an action refills one, whatever else it does.
    pub fn is_refill(&self, action: &Action) -> bool {
        self.refilled_by(action).next().is_some()
    }

    fn refilled_by<'a>(&'a self, action: &'a Action) -> impl Iterator<Item = &'a Name> {
        own_assignments(action).filter_map(|(op, term)| {
            let raises =
                if self.sign(&term.function)? > 0.0 { AssignOp::Increase } else { AssignOp::Decrease };
            (op == raises || op == AssignOp::Assign).then_some(&term.function)
        })
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_domain};

    use super::*;

    /// The sign of `n`, where driving has this precondition and effect, and resting that effect.
    fn sign(precondition: &str, drive: &str, rest: &str) -> Option<f64> {
        let text = format!(
            "(define (domain d) (:predicates (at ?r ?p)) (:functions (n ?r))
              (:action drive :parameters (?r ?a ?b) :precondition (and (at ?r ?a) {precondition})
                :effect (and (not (at ?r ?a)) (at ?r ?b) {drive}))
              (:action rest :parameters (?r) :effect (and {rest})))"
        );
        Consumables::of(&parse_domain(&Source::new("d", text)).unwrap().value).sign(&Name::new("n"))
    }

    #[test]
    fn a_consumable_counts_what_is_left_or_what_is_used() {
        assert_eq!(sign("(> (n ?r) 0)", "(decrease (n ?r) 1)", "(increase (n ?r) 9)"), Some(1.0));
        assert_eq!(sign("(< (n ?r) 9)", "(increase (n ?r) 1)", "(assign (n ?r) 0)"), Some(-1.0));
    }

    #[test]
    fn a_tally_and_what_cannot_be_refilled_are_none() {
        assert_eq!(sign("", "(increase (n ?r) 1)", "(assign (n ?r) 0)"), None);
        assert_eq!(sign("(> (n ?r) 0)", "(decrease (n ?r) 1)", ""), None);
    }
}
