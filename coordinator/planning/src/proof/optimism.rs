//! The best case of hidden state. What is impossible there is impossible whatever the unknown facts are.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Condition, Effect};
use lamma_pddl::{Name, normalised};
use lamma_structure::actions::{atoms, effects};

use crate::plan::request::Request;

/// The predicates that conditions need to be true, and those that they need to be false.
#[derive(Default)]
pub(crate) struct Polarities {
    pub positive: BTreeSet<Name>,
    pub negative: BTreeSet<Name>,
}

impl Polarities {
    /// Of the preconditions and the goals.
    pub fn of(request: &Request) -> Polarities {
        let mut polarities = Polarities::default();
        let preconditions = request.team.domain.actions.iter().map(|action| &action.precondition);
        let timed = request.timing.durative.iter().flat_map(|it| [&it.at_start, &it.over_all, &it.at_end]);
        for condition in
            preconditions.chain(timed).chain(request.subgoals.iter().map(|subgoal| &subgoal.goal))
        {
            polarities.add(&normalised(condition));
        }
        polarities
    }

    fn add(&mut self, condition: &Condition) {
        match condition {
            Condition::And(parts) | Condition::Or(parts) => parts.iter().for_each(|part| self.add(part)),
            Condition::Exists(_, inner) | Condition::Forall(_, inner) => self.add(inner),
            Condition::Not(inner) => self.negative.extend(atoms(inner).map(|atom| atom.predicate.clone())),
            other => self.positive.extend(atoms(other).map(|atom| atom.predicate.clone())),
        }
    }
}

/// The request with every unknown fact as plans would like it; `None` if there is no such value, or nothing may be proved.
pub(super) fn best_case(request: &Request) -> Option<Request> {
    let mut best = request.clone();
    let Some(uncertainty) = best.uncertainty.take() else { return Some(best) };
    // What was not found is somewhere else.
    if !uncertainty.may_prove || !uncertainty.not_found.is_empty() {
        return None;
    }
    let mut polarities = Polarities::of(request);
    for effect in request.team.domain.actions.iter().flat_map(|action| effects(&action.effect)) {
        if let Effect::When(condition, _) = effect {
            polarities.positive.extend(atoms(condition).map(|atom| atom.predicate.clone()));
            polarities.negative.extend(atoms(condition).map(|atom| atom.predicate.clone()));
        }
    }
    for fact in &uncertainty.unknown {
        match (polarities.positive.contains(&fact.predicate), polarities.negative.contains(&fact.predicate)) {
            (true, true) => return None,
            (_, false) => best.state.facts.insert(fact.clone()),
            (false, true) => best.state.facts.remove(fact),
        };
    }
    Some(best)
}
