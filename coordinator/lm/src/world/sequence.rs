//! Commands about one object run in the order in which they are given: "sterilise cart 1 and bring it to the theatre"
//! does not deliver a dirty cart first. A *step* here is a sub-goal.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Term};

use super::effects::literals;
use super::meaning::Step;
use super::vocabulary::Vocabulary;

/// Makes each step wait for the earlier ones that another clause asks of the same object. `is_command` says by their
/// indices which steps take part.
pub fn order_by_object(steps: &mut [Step], vocabulary: &Vocabulary, is_command: impl Fn(usize) -> bool) {
    let goals = Vec::from_iter(steps.iter().map(|step| step.goal.clone()));
    let mut by_object: BTreeMap<&Name, Vec<(usize, &Name)>> = BTreeMap::new();
    for (at, goal) in goals.iter().enumerate().filter(|(at, _)| is_command(*at)) {
        let Some((object, property)) = subject(goal, vocabulary) else { continue };
        let known = by_object.entry(object).or_default();
        for &(earlier, other_property) in known.iter().rev() {
            // Facts of one predicate are a list, such as the dishes for one table, unless they undo each other.
            let is_sequel = other_property != property && steps[earlier].text != steps[at].text;
            if is_sequel && !waits_for(steps, at, earlier) {
                steps[at].after.push(earlier);
                steps[at].after.sort_unstable();
            }
        }
        known.push((at, property));
    }
}

/// Whether a step waits for another, directly or not.
pub fn waits_for(steps: &[Step], later: usize, earlier: usize) -> bool {
    let mut open = BTreeSet::from_iter(steps[later].after.iter().copied());
    while !open.contains(&earlier) {
        let Some(last) = open.pop_last().filter(|last| *last > earlier) else { return false };
        open.extend(&steps[last].after);
    }
    true
}

/// The object that a goal is about, and the predicate or function that it asks for. Robots are no such objects.
fn subject<'g>(goal: &'g Condition, vocabulary: &Vocabulary) -> Option<(&'g Name, &'g Name)> {
    let object = |term: &'g Term| match term {
        Term::Constant(name) if !vocabulary.robots.contains(name) => Some(name),
        _ => None,
    };
    if let Some(Condition::Compare(_, left, _)) = goal.leaves().first().copied() {
        let function = *left.functions().first()?;
        return Some((object(function.args.first()?)?, &function.function));
    }
    let [(atom, _)] = literals(goal)[..] else { return None };
    let subject = match &atom.args[..] {
        [_, second] if vocabulary.has_place_first(&atom.predicate) => object(second),
        // What a robot holds is the subject, but not the place where it stands.
        [first, second, ..] if object(first).is_none() => {
            object(second).filter(|_| !is_place_of(first, &atom.predicate, vocabulary))
        }
        args => object(args.first()?),
    };
    Some((subject?, &atom.predicate))
}

/// Whether a predicate gives the place of its first argument, which is a robot or left to be chosen.
fn is_place_of(first: &Term, predicate: &Name, vocabulary: &Vocabulary) -> bool {
    matches!(first, Term::Variable(_)) || vocabulary.is_position(predicate)
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_condition, parse_domain};

    use super::*;
    use crate::world::meaning::step;

    /// What each of these goals waits for, if each has a clause of its own.
    fn order(goals: &[&str]) -> Vec<Vec<usize>> {
        let text = "(define (domain d) (:constants tug cart1 cart2 ward lab)
            (:predicates (at ?r ?p) (cart-at ?c ?p) (tows ?r ?c) (clean ?x) (lane ?a ?b)) (:functions (load ?c))
            (:action drive :parameters (?r ?a ?b) :precondition (lane ?a ?b) :effect (and (not (at ?r ?a)) (at ?r ?b))))";
        let domain = parse_domain(&Source::new("d", text)).unwrap().value;
        let vocabulary = Vocabulary::new(&domain, &[], &[Name::new("tug")]);
        let mut steps = Vec::from_iter(goals.iter().map(|goal| step(parse_condition(goal).unwrap())));
        order_by_object(&mut steps, &vocabulary, |_| true);
        steps.into_iter().map(|step| step.after).collect()
    }

    #[test]
    fn each_object_has_its_own_sequence() {
        let goals = [
            "(clean cart1)",
            "(clean cart2)",
            "(>= (load cart1) 3)",
            "(cart-at cart1 ward)",
            "(tows tug cart2)",
        ];
        assert_eq!(order(&goals), [vec![], vec![], vec![0], vec![2], vec![1]]);
    }

    #[test]
    fn a_shared_destination_or_robot_orders_nothing() {
        let goals =
            ["(clean ward)", "(cart-at cart1 ward)", "(cart-at cart2 ward)", "(clean tug)", "(at tug ward)"];
        assert!(order(&goals).iter().all(Vec::is_empty));
    }
}
