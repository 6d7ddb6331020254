//! What a plan's initial state only assumes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_pddl::{Hidden, Name};
use lamma_planner::{Interpreter, WorldState};

/// The hidden state of a world, as the team knows it now.
#[derive(Clone, Debug)]
pub struct Uncertainty {
    pub hidden: Arc<Hidden>,
    pub unknown: BTreeSet<GroundAtom>,
    /// The groups that have no candidate left.
    pub not_found: Vec<String>,
    /// A proof about this state is one about the task. After steps on assumptions it is not.
    pub may_prove: bool,
    /// The plan is carried out, so robots can go and look.
    pub may_search: bool,
}

impl Uncertainty {
    /// The condition under which the fact is seen.
    pub fn view(&self, fact: &GroundAtom) -> Condition {
        self.hidden.of(fact).map_or(Condition::TRUE, |hidden| hidden.bound(&hidden.seen_when, fact))
    }

    /// The candidates of the wanted groups, each with its probability.
    pub(crate) fn candidates(
        &self,
        state: &WorldState,
        is_wanted: impl Fn(&GroundAtom) -> bool,
    ) -> Vec<(GroundAtom, f64)> {
        let mut groups: BTreeMap<GroundAtom, Vec<(GroundAtom, f64)>> = BTreeMap::new();
        for fact in &self.unknown {
            if let Some((hidden, group)) =
                self.hidden.of(fact).zip(self.hidden.group(fact).filter(&is_wanted))
            {
                groups.entry(group).or_default().push((fact.clone(), hidden.weight(fact, &state.values)));
            }
        }
        let normalised = |candidates: Vec<(GroundAtom, f64)>| {
            let total: f64 = candidates.iter().map(|(_, weight)| weight).sum();
            candidates.into_iter().map(move |(fact, weight)| (fact, weight / total.max(f64::MIN_POSITIVE)))
        };
        groups.into_values().flat_map(normalised).collect()
    }

    /// The candidates of the groups that are about objects of these goals.
    pub fn sought<'a>(
        &self,
        goals: impl Iterator<Item = &'a Condition>,
        interpreter: &Interpreter,
        state: &WorldState,
    ) -> Vec<(GroundAtom, f64)> {
        let mut objects: BTreeSet<Name> = BTreeSet::new();
        for goal in goals.filter_map(|goal| interpreter.ground_condition(goal).ok()) {
            objects.extend(goal.literals().into_iter().flat_map(|literal| literal.atom.args.iter().cloned()));
        }
        let is_named = |arg: &Name| arg.as_str().starts_with('?') || objects.contains(arg);
        self.candidates(state, |group| group.args.iter().all(is_named))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

    use lamma_pddl::ast::TypedName;
    use lamma_pddl::{Assumption, HiddenPredicate, Prior, Source, parse_condition, parse_domain};

    use super::*;

    #[test]
    fn only_what_the_goal_names_is_sought_and_its_weights_are_probabilities() {
        let text = "(define (domain d) (:constants t1 t2 a b c) (:predicates (at ?t ?p)))";
        let interpreter =
            Interpreter::new(&parse_domain(&Source::new("d", text)).unwrap().value, &[]).unwrap();
        let at = |tote: &str, place: &str| GroundAtom::new("at", [tote, place]);
        let weights =
            [(at("t1", "a"), 3.0), (at("t1", "b"), 1.0), (at("t2", "a"), 1.0), (at("t2", "b"), 1.0)];
        let predicate = HiddenPredicate {
            params: vec![TypedName::new("t", "object"), TypedName::new("p", "object")],
            among: Condition::TRUE,
            prior: Prior::Listed(weights.clone().into()),
            assumption: Assumption::OneOf(1),
            listed_groups: BTreeMap::new(),
            seen_when: Condition::TRUE,
        };
        let uncertainty = Uncertainty {
            hidden: Arc::new(Hidden([("at".into(), predicate)].into())),
            unknown: weights.map(|(fact, _)| fact).into(),
            not_found: Vec::new(),
            may_prove: true,
            may_search: true,
        };
        let goal = parse_condition("(at t1 c)").unwrap();
        let sought = uncertainty.sought([&goal].into_iter(), &interpreter, &WorldState::default());
        assert_eq!(sought, [(at("t1", "a"), 0.75), (at("t1", "b"), 0.25)]);
    }
}
