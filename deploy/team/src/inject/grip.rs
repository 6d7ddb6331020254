//! How a robot comes to be the `holder of` a thing in a household.

use std::collections::BTreeMap;

use lamma_bus::faulty::Grip;
use lamma_pddl::ast::{Domain, Effect, Term};

/// The predicate, of a robot and a thing.
pub(super) const HOLDING: &str = "holding";

/// A process that strikes itself does not know the world's state, so it watches for the actions that change that fact.
pub(super) fn grip(domain: &Domain, thing: &str) -> Grip {
    let mut grip = Grip { thing: thing.into(), takes: BTreeMap::new(), leaves: BTreeMap::new() };
    for action in &domain.actions {
        let parameter = |term: &Term| {
            action.params.iter().position(|it| matches!(term, Term::Variable(name) if *name == it.name))
        };
        for effect in action.effect.leaves() {
            let (atom, actions) = match effect {
                Effect::Add(atom) => (atom, &mut grip.takes),
                Effect::Delete(atom) => (atom, &mut grip.leaves),
                _ => continue,
            };
            if let [robot, held] = &atom.args[..]
                && atom.predicate == *HOLDING
                && parameter(robot) == Some(0)
                && let Some(at) = parameter(held)
            {
                actions.insert(action.name.to_string(), at);
            }
        }
    }
    grip
}

#[test]
fn the_thing_may_be_any_argument_of_an_action_with_any_name() {
    let source = lamma_pddl::Source::new(
        "domain.pddl",
        "(define (domain d) (:predicates (holding ?r ?x) (near ?r ?x))
           (:action heave :parameters (?r ?crew ?x) :effect (holding ?r ?x))
           (:action toss :parameters (?r ?x) :effect (and (not (holding ?r ?x)) (near ?r ?x)))
           (:action fall :parameters (?r) :effect (forall (?x) (not (holding ?r ?x)))))",
    );
    let grip = grip(&lamma_pddl::parse_domain(&source).unwrap().value, "pot");
    assert_eq!((grip.takes, grip.leaves), ([("heave".into(), 2)].into(), [("toss".into(), 1)].into()));
}
