//! Tells whether the result of a work step is there already.
//!
//! A mission's bid includes all that its goal depends on, such as the inspection before a wash. Another mission may do the
//! same step first. If the domain does not forbid a second one, only its effects show that it is of no use.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, AssignOp, Atom, Condition, Domain, Effect, GroundAtom, Term};
use lamma_planner::{GroundAct, WorldState};
use lamma_structure::Roles;
use lamma_structure::actions::atoms;

/// The lasting effects of an action, which are the same whichever robot takes it.
#[derive(Debug)]
struct WorkResult {
    params: Vec<Term>,
    literals: Vec<(Atom, bool)>,
    /// No action undoes any of them.
    is_permanent: bool,
}

/// By action. An action that does something for its robot has none.
#[derive(Debug, Default)]
pub(super) struct Results(BTreeMap<Name, WorkResult>);

impl Results {
    pub fn of(domain: &Domain, roles: &Roles) -> Results {
        let effects = domain.actions.iter().flat_map(|action| action.effect.leaves());
        let changes =
            BTreeSet::from_iter(effects.filter_map(literal).map(|(it, holds)| (&it.predicate, holds)));
        let tested = domain.actions.iter().flat_map(|action| atoms(&action.precondition));
        let tested = BTreeSet::from_iter(tested.map(|atom| &atom.predicate));
        let result = |action: &Action| {
            let literals = lasting_literals(action, roles, &tested)?;
            if literals.iter().any(|(atom, holds)| !holds && may_provide(domain, action, atom)) {
                return None;
            }
            let is_permanent =
                literals.iter().all(|(atom, holds)| !changes.contains(&(&atom.predicate, !holds)));
            let params = action.params.iter().map(|param| Term::Variable(param.name.clone())).collect();
            Some((action.name.clone(), WorkResult { params, literals, is_permanent }))
        };
        Results(domain.actions.iter().filter(|it| roles.is_work(&it.name)).filter_map(result).collect())
    }

    /// Whether the step would achieve nothing in this state.
    pub(crate) fn is_done(&self, act: &GroundAct, state: &WorldState) -> bool {
        self.0.get(&act.action).is_some_and(|result| result.holds(act, state))
    }

    /// The same in all later states.
    pub(crate) fn is_done_for_good(&self, act: &GroundAct, state: &WorldState) -> bool {
        self.0.get(&act.action).is_some_and(|result| result.is_permanent && result.holds(act, state))
    }

    pub(crate) fn has_permanent(&self) -> bool {
        self.0.values().any(|result| result.is_permanent)
    }
}

impl WorkResult {
    fn holds(&self, act: &GroundAct, state: &WorldState) -> bool {
        let object = |term: &Term| match term {
            Term::Constant(name) => Some(name.clone()),
            Term::Variable(_) => act.args.get(self.params.iter().position(|param| param == term)?).cloned(),
        };
        self.literals.iter().all(|(atom, holds)| {
            let Some(args) = atom.args.iter().map(object).collect() else { return false };
            state.facts.contains(&GroundAtom { predicate: atom.predicate.clone(), args }) == *holds
        })
    }
}

fn literal(effect: &Effect) -> Option<(&Atom, bool)> {
    match effect {
        Effect::Add(atom) => Some((atom, true)),
        Effect::Delete(atom) => Some((atom, false)),
        _ => None,
    }
}

/// `None` if the action may be taken for the sake of anything but these literals. `tested` are the predicates that
/// preconditions read.
fn lasting_literals(action: &Action, roles: &Roles, tested: &BTreeSet<&Name>) -> Option<Vec<(Atom, bool)>> {
    let actor = Term::Variable(action.params.first()?.name.clone());
    let effects = action.effect.conjuncts();
    let all = Vec::from_iter(effects.iter().copied().filter_map(literal));
    // A lock is given back at the step's end. So is a fact that the step provides for others meanwhile, but only a lock is
    // tested.
    let is_temporary = |atom: &Atom| all.contains(&(atom, true)) && all.contains(&(atom, false));
    let mut lasting = Vec::new();
    for &(atom, holds) in &all {
        let is_lock = is_temporary(atom) && atoms(&action.precondition).any(|it| it == atom)
            || !holds && is_required_false(action, atom);
        if !is_lock {
            lasting.push((atom.clone(), holds));
        }
    }
    let is_prerequisite = lasting.iter().any(|(atom, _)| tested.contains(&atom.predicate));
    let is_side_effect = |effect: &&Effect| match effect {
        Effect::Add(_) | Effect::Delete(_) => true,
        Effect::Assign(_, term, _) if roles.tallies.contains(&term.function) => true,
        // The robot's charge or water is what the work costs.
        Effect::Assign(op, term, _) if term.args.contains(&actor) => {
            match roles.batteries.get(&term.function) {
                Some(sign) => *op == if *sign > 0.0 { AssignOp::Decrease } else { AssignOp::Increase },
                None => *op == AssignOp::Decrease && is_prerequisite,
            }
        }
        _ => false,
    };
    let is_result = !lasting.is_empty()
        && lasting.iter().all(|(atom, _)| !atom.args.contains(&actor) && !is_temporary(atom))
        && effects.iter().all(is_side_effect);
    is_result.then_some(lasting)
}

/// Whether a fact that the action deletes may hold while it runs, for another action's sake. A flat step shows only its end.
fn may_provide(domain: &Domain, action: &Action, deleted: &Atom) -> bool {
    let needs = |action: &Action| {
        let conditions = action.precondition.conjuncts();
        conditions.iter().any(|it| matches!(it, Condition::Atom(atom) if atom.predicate == deleted.predicate))
    };
    !needs(action) && domain.actions.iter().any(needs)
}

/// A flat step keeps only the end of a lock such as `(busy ?r)`, which it sets at its start.
fn is_required_false(action: &Action, atom: &Atom) -> bool {
    let negation = Condition::Not(Box::new(Condition::Atom(atom.clone())));
    action.precondition.conjuncts().contains(&&negation)
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_ground_atom, parse_timed_domain};

    use super::*;

    /// Whether `(work r1 x)` with this effect is done while `(seen x)` and `(idle r1)` hold, and whether for good.
    fn is_done(effect: &str) -> [bool; 2] {
        let text = format!(
            "(define (domain d) (:action work :parameters (?r ?x) :precondition (idle ?r) :effect (and {effect}))
               (:action wash :parameters (?r ?x) :precondition (seen ?x) :effect (wet ?x)))"
        );
        let domain = parse_timed_domain(&Source::new("d", text)).unwrap().value.domain;
        let facts = ["(seen x)", "(idle r1)"].map(|fact| parse_ground_atom(fact).unwrap());
        let state = WorldState { facts: facts.into(), ..WorldState::default() };
        let (results, act) = (Results::of(&domain, &Roles::default()), GroundAct::new("work", ["r1", "x"]));
        [results.is_done(&act, &state), results.is_done_for_good(&act, &state)]
    }

    #[test]
    fn a_step_is_done_if_it_would_change_nothing_but_what_it_costs() {
        for effect in
            ["(seen ?x)", "(seen ?x) (not (idle ?r)) (idle ?r)", "(seen ?x) (decrease (water ?r) 1)"]
        {
            assert_eq!(is_done(effect), [true, true], "{effect}");
        }
        assert_eq!(is_done("(not (wet ?x))"), [true, false]);
        for effect in
            ["", "(seen ?x) (dry ?x)", "(seen ?x) (increase (level ?x) 1)", "(seen ?x) (not (has ?r ?x))"]
        {
            assert_eq!(is_done(effect), [false, false], "{effect}");
        }
    }
}
