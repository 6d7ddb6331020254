//! Recognises actions that take a robot off the map. Staff do that to a lost robot, so no plan may: loading a
//! world gives such an action to no robot.

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Effect, Term};

/// Whether an action with the robot as its only parameter leaves it nowhere, wherever it is and without any precondition.
/// A position is a predicate that another of `actions` moves from one value to another.
pub fn removes_robot(action: &Action, actions: &[Action]) -> bool {
    let [robot] = &action.params[..] else { return false };
    let robot = Term::Variable(robot.name.clone());
    let is_lost_position = |atom: &Atom| {
        let is_quantified = |arg: &Term| matches!(arg, Term::Variable(_)) && *arg != robot;
        let is_about_any_place = atom.args.contains(&robot) && atom.args.iter().any(is_quantified);
        is_about_any_place
            && !adds(action, &atom.predicate)
            && actions.iter().any(|other| moves(other, &atom.predicate))
    };
    action.precondition.conjuncts().is_empty() && deleted(action).any(is_lost_position)
}

fn deleted(action: &Action) -> impl Iterator<Item = &Atom> {
    let leaves = action.effect.leaves().into_iter();
    leaves.filter_map(|leaf| if let Effect::Delete(atom) = leaf { Some(atom) } else { None })
}

fn adds(action: &Action, predicate: &Name) -> bool {
    action
        .effect
        .leaves()
        .into_iter()
        .any(|leaf| matches!(leaf, Effect::Add(atom) if atom.predicate == *predicate))
}

fn moves(action: &Action, predicate: &Name) -> bool {
    adds(action, predicate) && deleted(action).any(|atom| atom.predicate == *predicate)
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_timed_domain};

    use super::*;

    #[test]
    fn only_an_action_that_leaves_its_robot_nowhere_is_a_removal() {
        let text = "(define (domain d) (:requirements :adl) (:constants home)
          (:predicates (at ?r ?p) (holds ?r ?t) (done ?r))
          (:action go :parameters (?r ?a ?b) :precondition (at ?r ?a) :effect (and (not (at ?r ?a)) (at ?r ?b)))
          (:action clear :parameters (?r) :effect (forall (?p) (when (at ?r ?p) (not (at ?r ?p)))))
          (:action go-home :parameters (?r) :effect (and (forall (?p) (not (at ?r ?p))) (at ?r home)))
          (:action drop-all :parameters (?r) :effect (forall (?t) (not (holds ?r ?t))))
          (:action leave :parameters (?r) :precondition (done ?r) :effect (forall (?p) (not (at ?r ?p)))))";
        let domain = parse_timed_domain(&Source::new("d", text)).expect("the domain parses").value.domain;
        let removals = domain.actions.iter().filter(|action| removes_robot(action, &domain.actions));
        assert_eq!(Vec::from_iter(removals.map(|action| action.name.as_str())), ["clear"]);
    }
}
