//! Tells from their arguments alone that some steps neither read nor write a fact. Most observations, such as that of a
//! new load, then need no step to be judged again.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Domain, Effect, GroundAtom};
use lamma_protocol::message::Act;

/// False also where the arguments cannot tell.
pub(super) fn are_independent<'a>(
    domain: &Domain,
    mut facts: impl Iterator<Item = &'a GroundAtom> + Clone,
    steps: &[&Act],
) -> bool {
    let objects = facts.clone().flat_map(|fact| &fact.args);
    let mut unused = BTreeSet::from_iter(objects.map(|object| object.as_str().to_ascii_lowercase()));
    let constants = domain.constants.iter().map(|constant| constant.name.as_str());
    let mut lowercase = String::new();
    for used in constants.chain(steps.iter().flat_map(|step| &step.args).map(String::as_str)) {
        used.clone_into(&mut lowercase);
        lowercase.make_ascii_lowercase();
        unused.remove(&lowercase);
    }
    domain.axioms.is_empty()
        && domain.actions.iter().all(|it| !it.precondition.has_quantifier() && is_unconditional(&it.effect))
        && facts
            .all(|fact| fact.args.iter().any(|object| unused.contains(&object.as_str().to_ascii_lowercase())))
}

/// With a conditional effect, a step that has ended since the observation may have done something else than planned.
fn is_unconditional(effect: &Effect) -> bool {
    effect.conjuncts().into_iter().all(|part| !matches!(part, Effect::Forall(..) | Effect::When(..)))
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_domain, parse_ground_atom};

    use super::*;

    fn is_independent(body: &str, fact: &str) -> bool {
        let text = format!(
            "(define (domain d) (:requirements :adl) (:constants hall) (:predicates (at ?x ?p) (alarm))
               (:action go :parameters (?r ?p) {body}))"
        );
        let domain = parse_domain(&Source::new("domain.pddl", text)).unwrap().value;
        let fact = parse_ground_atom(fact).unwrap();
        are_independent(&domain, [&fact].into_iter(), &[&Act::new("go", ["R1", "a"])])
    }

    #[test]
    fn a_fact_is_independent_only_with_an_object_that_no_step_can_reach() {
        let plain = ":effect (at ?r ?p)";
        assert!(is_independent(plain, "(at box a)"));
        for fact in ["(at r1 a)", "(at r1 hall)", "(alarm)"] {
            assert!(!is_independent(plain, fact), "{fact}");
        }
        for body in [
            ":precondition (not (exists (?x) (at ?x ?p))) :effect (at ?r ?p)",
            ":effect (and (at ?r ?p) (forall (?x) (not (at ?x ?p))))",
            ":effect (when (at ?r ?p) (alarm))",
        ] {
            assert!(!is_independent(body, "(at box a)"), "{body}");
        }
    }
}
