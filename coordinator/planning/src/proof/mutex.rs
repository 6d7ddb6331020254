//! A proof without grounding that facts of a goal cannot hold together, such as one tote in two places.
//!
//! `lamma_structure` proposes groups of facts. A group counts here only if every step that adds one of its facts has
//! required and deleted another by then. The number of its true facts can then never grow.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::schema::conjuncts;
use lamma_pddl::Timing;
use lamma_pddl::ast::{Action, Atom, Condition, Domain, Effect, GroundAtom, Term};
use lamma_pddl::durative::Moment;
use lamma_structure::{Invariant, invariants};

use super::relaxation::effect_at;
use crate::plan::request::Request;

/// Why the final goal of a request cannot hold, if it asks for more facts of a group than there can be.
pub(crate) fn refute_by_mutex(request: &Request) -> Option<String> {
    if request.uncertainty.is_some() || !request.constraints.optional.is_empty() {
        return None;
    }
    let lasting = request.subgoals.iter().filter(|subgoal| subgoal.lasting);
    let goal = lasting.flat_map(|subgoal| required(&subgoal.goal)).map(ground).collect();
    let facts = exclusive_facts(&request.team.domain, &request.timing, &request.state.facts, &goal)?;
    Some(format!("{}: no plan can make them hold at the same time", conflict(&facts)))
}

/// Says that some goals cannot be combined.
pub(super) fn conflict(goals: &[String]) -> String {
    let all = goals.join(" and ");
    match goals.len() {
        2 => format!("{all} are mutually exclusive"),
        // Any two of them may be possible together.
        _ => format!("{all} cannot all be achieved together"),
    }
}

fn exclusive_facts(
    domain: &Domain,
    timing: &Timing,
    state: &BTreeSet<GroundAtom>,
    goal: &BTreeSet<GroundAtom>,
) -> Option<Vec<String>> {
    if goal.len() < 2 {
        return None;
    }
    let is_proved = |group: &Invariant| {
        timing.literals.iter().all(|literal| !group.contains_key(&literal.atom.predicate))
            && domain.actions.iter().all(|action| is_balanced(group, &happenings(action, timing)))
    };
    invariants(domain).into_iter().filter(is_proved).find_map(|group| {
        let key_of = |fact: &GroundAtom| Some(select(group.get(&fact.predicate)?, &fact.args));
        let mut wanted: BTreeMap<_, Vec<String>> = BTreeMap::new();
        for fact in goal.iter().filter(|fact| group.contains_key(&fact.predicate)) {
            wanted.entry(key_of(fact)).or_default().push(fact.to_string());
        }
        wanted.retain(|_, facts| facts.len() > 1);
        // With none at the start, the cause is a missing fact, which the relaxation names.
        wanted.retain(|key, facts| {
            (1..facts.len()).contains(&state.iter().filter(|it| key_of(it) == *key).count())
        });
        wanted.into_values().next()
    })
}

/// The condition and the effect of an action, or of its start and then its end.
fn happenings<'a>(action: &'a Action, timing: &'a Timing) -> Vec<(&'a Condition, Effect)> {
    match timing.durative.iter().find(|durative| durative.name == action.name) {
        Some(it) => {
            vec![(&it.at_start, effect_at(it, Moment::Start)), (&it.at_end, effect_at(it, Moment::End))]
        }
        None => vec![(&action.precondition, action.effect.clone())],
    }
}

fn is_balanced(group: &Invariant, happenings: &[(&Condition, Effect)]) -> bool {
    let key_of = |atom: &Atom| Some(select(group.get(&atom.predicate)?, &atom.args));
    let mut deleted: Vec<&Atom> = Vec::new();
    // Two atoms of one predicate may be the same fact, so each predicate makes up for only one addition.
    let mut spent = BTreeSet::new();
    for (condition, effect) in happenings {
        let parts = effect.conjuncts();
        let is_deleted =
            |atom: &&Atom| parts.iter().any(|part| matches!(part, Effect::Delete(it) if it == *atom));
        deleted.extend(required(condition).filter(is_deleted));
        for part in parts {
            let adds =
                |leaf: &Effect| matches!(leaf, Effect::Add(atom) if group.contains_key(&atom.predicate));
            if !part.leaves().into_iter().any(adds) {
                continue;
            }
            let Effect::Add(added) = part else { return false };
            if !deleted.iter().any(|atom| key_of(atom) == key_of(added) && spent.insert(&atom.predicate)) {
                return false;
            }
        }
    }
    true
}

fn required(condition: &Condition) -> impl Iterator<Item = &Atom> {
    conjuncts(condition)
        .into_iter()
        .filter_map(|part| if let Condition::Atom(atom) = part { Some(atom) } else { None })
}

fn ground(atom: &Atom) -> GroundAtom {
    let args = atom.args.iter().map(|(Term::Constant(name) | Term::Variable(name))| name.clone());
    GroundAtom::new(atom.predicate.clone(), args)
}

fn select<T: Clone>(positions: &[usize], args: &[T]) -> Vec<T> {
    positions.iter().filter_map(|&at| args.get(at).cloned()).collect()
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_domain, parse_ground_atom};

    use super::*;

    /// Whether x cannot be at both a and b.
    fn is_refuted(precondition: &str, effect: &str, state: &[&str]) -> bool {
        let text = format!(
            "(define (domain d) (:predicates (at ?x ?p) (wet ?p))
             (:action go :parameters (?x ?a ?b ?c ?d) :precondition (and {precondition}) :effect (and {effect})))"
        );
        let domain = parse_domain(&Source::new("d", text)).unwrap().value;
        let facts = |texts: &[&str]| texts.iter().map(|text| parse_ground_atom(text).unwrap()).collect();
        exclusive_facts(&domain, &Timing::default(), &facts(state), &facts(&["(at x a)", "(at x b)"]))
            .is_some()
    }

    #[test]
    fn only_a_pair_is_called_mutually_exclusive() {
        let facts = ["(at x a)", "(at x b)", "(at x c)"].map(String::from);
        assert!(conflict(&facts[..2]).contains("mutually exclusive"));
        assert_eq!(conflict(&facts), "(at x a) and (at x b) and (at x c) cannot all be achieved together");
    }

    #[test]
    fn only_a_count_that_no_step_can_raise_is_a_proof() {
        let (moves, once) = ("(not (at ?x ?a)) (at ?x ?b)", &["(at x c)"]);
        assert!(is_refuted("(at ?x ?a)", moves, once));
        assert!(!is_refuted("(at ?x ?a)", moves, &["(at x c)", "(at x d)"]));
        assert!(!is_refuted("", moves, once));
        assert!(!is_refuted("(at ?x ?a)", "(when (wet ?a) (not (at ?x ?a))) (at ?x ?b)", once));
        assert!(!is_refuted("(at ?x ?a) (at ?x ?c)", &format!("{moves} (not (at ?x ?c)) (at ?x ?d)"), once));
    }
}
