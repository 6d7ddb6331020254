use lamma_pddl::ast::{Domain, Problem};
use lamma_pddl::{Source, Timing, parse_ground_atom, parse_timed_domain, parse_timed_problem};
use lamma_tiers::{Tier, in_both_tiers};

use super::{Explainer, explain_failure};
use crate::random::Random;
use crate::search::{Limits, Outcome, plan};

fn task(domain: &str, problem: &str) -> (Domain, Problem, Timing) {
    let domain = Source::new("d", format!("(define (domain d) {domain})"));
    let problem = Source::new("p", format!("(define (problem p) (:domain d) {problem})"));
    let domain = parse_timed_domain(&domain).expect("a domain").value;
    let problem = parse_timed_problem(&problem).expect("a problem").value;
    (domain.domain, problem.problem, Timing::new(domain.durative, problem.literals))
}

fn failure(domain: &str, problem: &str) -> String {
    let (domain, problem, timing) = task(domain, problem);
    explain_failure(&domain, &problem, &timing).unwrap_or_default()
}

#[test]
fn the_cause_is_followed_to_where_it_lies() {
    let domain = "(:types cup stove) (:predicates (hot ?x) (heats ?y) (on ?y) (at ?x ?y) (lit)) (:functions (gas ?y))
        (:action heat :parameters (?x - cup ?y - stove) :precondition (and (at ?x ?y) (on ?y)) :effect (hot ?x))
        (:action switch :parameters (?y - stove) :precondition (and (heats ?y) (> (gas ?y) 0)) :effect (on ?y))";
    for (init, fact, cause) in [
        (
            "(at c s) (= (gas s) 1)",
            "(hot c)",
            "`heat` needs (on ?y) (`switch` needs (heats ?y) (no action adds it and it is not in `:init`))",
        ),
        (
            "(at c s) (heats s)",
            "(hot c)",
            "`heat` needs (on ?y) (`switch` needs (gas ?y), which has no value in `:init` and is never assigned one)",
        ),
        (
            "(heats s) (= (gas s) 1)",
            "(hot c)",
            "`heat` needs (at c ?y) (no action adds it and it is not in `:init`)",
        ),
        ("(heats s)", "(hot s)", "no action adds it for these objects, since s is not of type cup"),
        (
            "(at c s) (heats s) (= (gas s) 0)",
            "(hot c)",
            "`heat` needs (on ?y) (`switch` needs (> (gas ?y) 0) ((gas ?y) is always 0))",
        ),
        ("(at c s) (heats s) (= (gas s) 1)", "(hot c)", ""),
        ("", "(wet c)", "the domain does not declare this predicate"),
    ] {
        let (domain, problem, _) =
            task(domain, &format!("(:objects c - cup s - stove) (:init {init}) (:goal (and))"));
        let found = Explainer::new(&domain, &problem, &Timing::default())
            .why_never(&parse_ground_atom(fact).expect("a fact"));
        assert_eq!(found.unwrap_or_default(), cause);
    }
}

const SITE: &str = "(:types thing place - object robot box - thing)
    (:predicates (at ?x - thing ?p - place) (lane ?a ?b - place) (locked ?p - place) (in ?b - box ?r - robot)
      (empty ?r - robot) (charger ?p - place) (key ?r - robot))
    (:functions (charge ?r - robot) (length ?a ?b - place))
    (:durative-action drive :parameters (?r - robot ?a ?b - place) :duration (= ?duration (length ?a ?b))
      :condition (and (at start (at ?r ?a)) (at start (lane ?a ?b)) (over all (not (locked ?b)))
        (at start (>= (charge ?r) (length ?a ?b))))
      :effect (and (at start (not (at ?r ?a))) (at end (at ?r ?b)) (at end (decrease (charge ?r) (length ?a ?b)))))
    (:action unlock :parameters (?r - robot ?p - place) :precondition (key ?r) :effect (not (locked ?p)))
    (:action plug :parameters (?r - robot ?p - place) :precondition (and (at ?r ?p) (charger ?p))
      :effect (assign (charge ?r) 20))
    (:action load :parameters (?r - robot ?b - box ?p - place) :precondition (and (at ?r ?p) (at ?b ?p) (empty ?r))
      :effect (and (not (at ?b ?p)) (not (empty ?r)) (in ?b ?r)))
    (:action unload :parameters (?r - robot ?b - box ?p - place) :precondition (and (at ?r ?p) (in ?b ?r))
      :effect (and (not (in ?b ?r)) (empty ?r) (at ?b ?p)))";
const FETCH: &str = "(:objects r - robot x y - box a b c d - place)
    (:init (lane a b) (lane b a) (lane b c) (lane c b) (lane c d) (lane d c)
      (= (length a b) 2) (= (length b a) 2) (= (length b c) 2) (= (length c b) 2) (= (length c d) 2) (= (length d c) 2)
      (at r a) (empty r) (at x d) (at y b) (charger a) (= (charge r) 5))
    (:goal (and (at x a) (at y a)))";

#[test]
fn a_cause_is_found_through_durative_actions_and_along_a_map() {
    assert_eq!(failure(SITE, FETCH), "");
    for (right, wrong, cause) in [
        ("(lane b c)", "", "neither this fact nor (at ?r c), and no `lane` leads there from elsewhere"),
        ("(= (length b c) 2)", "", "`drive` needs (length b c), which has no value"),
        (
            "(= (length b c) 2)",
            "(= (length b c) 50)",
            "(charge ?r) is at most 20, and (length b c) is always 50",
        ),
        (
            "(at r a)",
            "(at r a) (locked c)",
            "`drive` needs (not (locked c)) (`unlock` needs (key ?r) (no action",
        ),
        ("(at r a)", "", "(it is not in `:init`, and every action that adds it already requires it)"),
        ("(at x d)", "", "`unload` needs (in x ?r) (`:init` contains neither this fact nor (at x ?p)"),
        ("(empty r)", "", "(empty ?r)"),
    ] {
        let found = failure(SITE, &FETCH.replace(right, wrong));
        assert!(found.starts_with("(at x a) never holds: ") && found.contains(cause), "{right}: {found}");
    }
}

#[test]
fn a_long_corridor_does_not_overflow_the_stack() {
    let domain = "(:predicates (at ?p) (lane ?a ?b))
        (:action go :parameters (?a ?b) :precondition (and (at ?a) (lane ?a ?b)) :effect (and (not (at ?a)) (at ?b)))";
    let places = String::from_iter((0..=400).map(|n| format!("p{n} ")));
    let lanes = String::from_iter((0..400).map(|n| format!("(lane p{n} p{0}) (lane p{0} p{n})", n + 1)));
    let found =
        failure(domain, &format!("(:objects start {places}) (:init (at start) {lanes}) (:goal (at p0))"));
    assert!(found.is_empty() || found.contains("no `lane` leads there"), "{found}");
}

#[test]
fn what_holds_only_for_a_while_is_not_missing() {
    let domain = "(:predicates (open) (day) (through))
        (:durative-action hold :duration (= ?duration 5) :effect (and (at start (open)) (at end (not (open)))))
        (:action pass :precondition (and (open) (day)) :effect (through))";
    assert_eq!(failure(domain, "(:init (at 3 (day))) (:goal (through))"), "");
    assert!(failure(domain, "(:init) (:goal (through))").contains("`pass` needs (day)"));
}

#[test]
fn the_resource_that_runs_out_is_named() {
    let found = failure(SITE, &FETCH.replace("(charger a)", ""));
    assert!(found.starts_with("`charge` runs out") && found.contains("`plug` needs (charger ?p)"), "{found}");
    let found = failure(&SITE.replace("20", "6"), FETCH);
    assert!(found.starts_with("`charge` runs out") && found.contains("(drive r "), "{found}");
    assert!(found.contains("since the charge of r is"), "{found}");
    let found = failure(&SITE.replace("(empty ?r) (at ?b ?p)", "(at ?b ?p)"), FETCH);
    assert!(found.ends_with("(empty r) does not hold; no action replenishes it"), "{found}");
}

#[test]
fn in_a_large_task_a_resource_that_is_never_renewed_is_named() {
    let domain = "(:types plant crate) (:predicates (ripe ?p - plant) (empty ?c - crate) (picked ?p - plant))
        (:action harvest :parameters (?p - plant ?c - crate) :precondition (and (ripe ?p) (empty ?c))
          :effect (and (not (ripe ?p)) (not (empty ?c)) (picked ?p)))";
    let each =
        |count: usize, text: &str| String::from_iter((0..count).map(|n| text.replace('#', &n.to_string())));
    let problem = format!(
        "(:objects {} {}) (:init {} {}) (:goal (and {}))",
        each(200, "p# - plant "),
        each(199, "c# - crate "),
        each(200, "(ripe p#)"),
        each(199, "(empty c#)"),
        each(200, "(picked p#)"),
    );
    let found = failure(domain, &problem);
    assert_eq!(
        found,
        "`empty` may run out: no action replenishes it, and there are only 199 such facts for 200 goals"
    );
    // There are fewer ripe plants than goals too, but those are the jobs.
    let found = failure(domain, &problem.replace("(:goal (and", "(:goal (and (picked p0)"));
    assert!(found.starts_with("`empty` may run out"), "{found}");
}

in_both_tiers!(no_goal_that_has_a_plan_is_said_never_to_hold);
fn no_goal_that_has_a_plan_is_said_never_to_hold(tier: Tier) {
    let (mut domain, whole, _) =
        task(SITE, &FETCH.replace("(at r a)", "(at r a) (locked c) (key r) (lane a d) (= (length a d) 9)"));
    domain.actions.iter_mut().for_each(|action| action.duration = None);
    let mut random = Random::new(1);
    let mut explained = 0;
    for _ in 0..tier.pick(10, 300) {
        let mut problem = whole.clone();
        problem.init.retain(|_| random.below(10) > 0);
        let cause = explain_failure(&domain, &problem, &Timing::default());
        let outcome = plan(&domain, &problem, &Limits::default(), &false.into());
        assert!(cause.is_none() || !matches!(outcome, Ok(Outcome::Found(_))), "{cause:?}: {problem}");
        explained += usize::from(cause.is_some());
    }
    assert!(tier.is_quick() || explained > 100, "{explained}");
}
