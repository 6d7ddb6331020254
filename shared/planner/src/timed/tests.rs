//! The rules for plans with times, one by one.

use std::sync::atomic::AtomicBool;

use lamma_pddl::ast::Problem;
use lamma_pddl::{Source, TimedDomain, parse_problem, parse_timed_domain};

use super::*;
use crate::plan::GroundAct;
use crate::search::Limits;
use crate::search::Unsolvable;
use crate::validate::read_timed_plan;

fn task(domain: &str, problem: &str) -> (TimedDomain, Problem) {
    let domain = Source::new("domain", format!("(define (domain d) {domain})"));
    let problem = Source::new("problem", format!("(define (problem p) (:domain d) {problem})"));
    let domain = parse_timed_domain(&domain).unwrap_or_else(|report| panic!("{report}")).value;
    (domain, parse_problem(&problem).unwrap_or_else(|report| panic!("{report}")).value)
}

/// Validates a plan of a task without timed literals, at the default tolerance.
fn validate_timed(
    timed: &TimedDomain,
    problem: &Problem,
    steps: &[crate::plan::TimedStep],
) -> Result<TimedVerdict, crate::interpreter::InterpretError> {
    let timing = lamma_pddl::Timing::new(timed.durative.clone(), Vec::new());
    let timed = TimedInterpreter::new(&timed.domain, &problem.objects, &timing)?;
    Ok(timed.validate(problem, steps, SEPARATION)?.verdict)
}

/// What the validator says of a plan.
fn told(domain: &str, problem: &str, plan: &str) -> String {
    let (domain, problem) = task(domain, problem);
    let steps = read_timed_plan(&Source::new("plan", plan)).expect("a plan").expect("times");
    validate_timed(&domain, &problem, &steps).expect("a meaningful task").to_string()
}

fn valid(domain: &str, problem: &str, plan: &str) -> bool {
    told(domain, problem, plan).starts_with("the plan is valid")
}

/// A pump that fills a tank, a tap that empties it and wants it not empty, and a lamp.
const TANK: &str = "(:predicates (open) (lit) (done) (was-lit))
    (:functions (level))
    (:durative-action fill :parameters () :duration (and (>= ?duration 2) (<= ?duration 4))
      :condition () :effect (at end (increase (level) (* 2 ?duration))))
    (:durative-action drain :parameters () :duration (= ?duration (level))
      :condition (over all (open)) :effect (at end (assign (level) 0)))
    (:durative-action watch :parameters () :duration (= ?duration 3) :condition ()
      :effect (and (at end (done)) (when (at start (lit)) (at end (was-lit)))))
    (:action light :parameters () :effect (lit))
    (:action dim :parameters () :precondition (lit) :effect (not (lit)))
    (:action turn :parameters () :effect (open))
    (:action shut :parameters () :effect (not (open)))
    (:action leak :parameters () :effect (decrease (level) 1))
    (:action spill :parameters () :effect (decrease (level) 2))
    (:action check :parameters () :precondition (>= (level) 4) :effect (done))";

#[test]
fn durations_keep_to_their_bounds_and_count_in_effects() {
    let goal = "(:init (= (level) 0)) (:goal (= (level) 6))";
    assert!(valid(TANK, goal, "0: (fill) [3]"));
    assert_eq!(told(TANK, goal, "0: (fill) [2]"), "the goal is not reached: (= (level) 6) does not hold");
    let long = "step 1 (fill) at 0.000: its duration is 5, but the domain requires (<= ?duration 4)";
    assert_eq!(told(TANK, goal, "0: (fill) [5]"), long);
    let short = "step 1 (fill) at 0.000: its duration is 1, but the domain requires (>= ?duration 2)";
    assert_eq!(told(TANK, goal, "0: (fill) [1]"), short);
    // Without a duration it is the least; plans are written with three decimals.
    assert!(valid(TANK, "(:init (= (level) 0)) (:goal (= (level) 4))", "0: (fill)"));
    let third = "(:init (= (level) 3.33333) (open)) (:goal (= (level) 0))";
    assert!(valid(TANK, third, "0: (drain) [3.333]"));
}

#[test]
fn what_must_hold_all_the_time_is_looked_at_all_the_time() {
    let goal = "(:init (= (level) 4) (open)) (:goal (= (level) 0))";
    assert!(valid(TANK, goal, "0: (drain) [4]\n4: (shut)"), "after the end nothing is asked");
    let broken = "step 1 (drain) at 0.000: (open) does not hold throughout the step (violated after 2.000)";
    assert_eq!(told(TANK, goal, "0: (drain) [4]\n2: (shut)\n3: (turn)"), broken);
}

#[test]
fn an_effect_at_the_end_may_depend_on_the_start() {
    let goal = "(:init (lit) (= (level) 0)) (:goal (was-lit))";
    assert!(valid(TANK, goal, "0: (watch) [3]\n1: (dim)"));
    assert!(!valid(TANK, goal, "0: (dim)\n1: (watch) [3]\n2: (light)"));
}

#[test]
fn at_one_moment_nothing_touches_what_another_needs() {
    let goal = "(:init (= (level) 5)) (:goal (lit))";
    let together = |a: &str, b: &str| valid(TANK, goal, &format!("0: (light)\n1: ({a})\n1.0005: ({b})"));
    assert!(together("leak", "spill"), "both only lower it");
    assert!(together("check", "watch"), "both only add");
    assert!(!together("leak", "check") && !together("check", "leak"), "one reads what the other changes");
    assert!(!together("turn", "shut"), "one adds what the other deletes");
    let full = "(:init (= (level) 5) (open)) (:goal (open))";
    assert!(valid(TANK, full, "0: (drain) [5]\n0.001: (leak)"));
    assert!(!valid(TANK, full, "0: (drain) [5]\n0: (leak)"), "one changes what the other's duration reads");
    let told = told(TANK, goal, "0: (light)\n0: (dim)");
    assert_eq!(told, "step 2 (dim) at 0.000: (lit) does not hold when it starts");
}

/// Matches that burn for different times, and a fuse that takes two.
const CELLAR: &str =
    "(:types match fuse) (:predicates (light ?m - match) (unused ?m - match) (mended ?f - fuse) (free))
    (:functions (burns ?m - match))
    (:durative-action strike :parameters (?m - match) :duration (= ?duration (burns ?m))
      :condition (at start (unused ?m))
      :effect (and (at start (not (unused ?m))) (at start (light ?m)) (at end (not (light ?m)))))
    (:durative-action mend :parameters (?f - fuse ?m - match) :duration (= ?duration 2)
      :condition (and (at start (free)) (over all (light ?m)))
      :effect (and (at start (not (free))) (at end (mended ?f)) (at end (free))))";

fn overlapping(burns: &[f64], fuses: usize) -> TemporalOutcome {
    let matches: String = (0..burns.len()).map(|m| format!("m{m} ")).collect();
    let names: String = (0..fuses).map(|f| format!("f{f} ")).collect();
    let facts = burns.iter().enumerate().map(|(m, burns)| format!("(unused m{m}) (= (burns m{m}) {burns})"));
    let goal: String = (0..fuses).map(|f| format!("(mended f{f})")).collect();
    let problem = format!(
        "(:objects {matches} - match {names} - fuse) (:init (free) {}) (:goal (and {goal}))",
        facts.collect::<String>()
    );
    let (domain, problem) = task(CELLAR, &problem);
    let limits = Limits { expansions: Some(20_000), ..Limits::default() };
    let timing = lamma_pddl::Timing::new(domain.durative.clone(), Vec::new());
    TemporalPlanner::new(&domain.domain, &problem, &timing)
        .plan(&limits, &AtomicBool::new(false))
        .expect("a meaningful task")
}

#[test]
fn a_match_that_burns_long_enough_is_struck() {
    let TemporalOutcome::Found(TimedPlan { steps, .. }) = overlapping(&[1.0, 1.5, 3.0], 1) else {
        panic!("no plan")
    };
    let acts: Vec<String> = steps.iter().map(|step| step.act.to_string()).collect();
    assert_eq!(acts, ["(strike m2)", "(mend f0 m2)"]);
    let TemporalOutcome::Found(TimedPlan { steps, .. }) = overlapping(&[5.0; 6], 8) else {
        panic!("no plan")
    };
    assert!(steps.len() >= 12, "a match is enough for two fuses: {steps:?}");
}

#[test]
fn only_what_is_out_of_reach_is_called_unsolvable() {
    assert!(
        matches!(overlapping(&[1.0], 1), TemporalOutcome::NotFound),
        "too short, which this does not prove"
    );
    let TemporalOutcome::Unsolvable(Unsolvable::Unreachable(parts)) = overlapping(&[], 1) else {
        panic!("not proved")
    };
    assert_eq!(parts, ["(mended f0)"]);
}

#[test]
fn acts_one_after_the_other_are_done_as_early_as_they_can_be() {
    let (domain, problem) = task(TANK, "(:init (= (level) 0)) (:goal (was-lit))");
    let acts =
        ["fill", "light", "watch", "check"].map(|name| GroundAct { action: name.into(), args: vec![] });
    let steps = schedule(&domain, &problem, &acts).expect("a meaningful task").expect("times");
    let starts: Vec<(String, f64)> =
        steps.iter().map(|step| (step.act.action.to_string(), step.start)).collect();
    let expected = [("fill", 0.0), ("light", 0.0), ("watch", 0.001), ("check", 2.001)];
    assert_eq!(starts, expected.map(|(name, start)| (name.to_owned(), start)));
    assert!(validate_timed(&domain, &problem, &steps).expect("a meaningful task").is_valid());
}

/// The starts of the first valid plan with more room.
fn moved_apart(domain: &str, problem: &str, plan: &str) -> Option<Vec<f64>> {
    let (domain, problem) = task(domain, problem);
    let steps = read_timed_plan(&Source::new("plan", plan)).expect("a plan").expect("times");
    let timing = lamma_pddl::Timing::new(domain.durative.clone(), Vec::new());
    let timed = TimedInterpreter::new(&domain.domain, &problem.objects, &timing).expect("a domain");
    let start = timed.interpreter().initial(&problem.init).expect("a state");
    let is_valid = |steps: &Vec<_>| validate_timed(&domain, &problem, steps).is_ok_and(|it| it.is_valid());
    let moved = spacing::spaced_out(&timed, &start, &steps, SEPARATION).into_iter().find(is_valid)?;
    Some(moved.iter().map(|step| step.start).collect())
}

#[test]
fn crowded_steps_are_moved_apart_in_their_order() {
    let domain = "(:predicates (a) (b) (c) (lit))
        (:durative-action first :parameters () :duration (= ?duration (/ 10 3)) :condition () :effect (at end (a)))
        (:durative-action second :parameters () :duration (= ?duration 2)
          :condition (at start (a)) :effect (at end (b)))
        (:durative-action shine :parameters () :duration (= ?duration 3) :condition (at end (b))
          :effect (and (at start (lit)) (at end (not (lit)))))
        (:action look :parameters () :precondition (lit) :effect (c))";
    let starts = |plan: &str| moved_apart(domain, "(:init) (:goal (b))", plan);
    assert_eq!(starts("0.0003: (first) [3.3333] 3.3339: (second) [2]"), Some(vec![0.0, 3.335]));
    // No gap, and a start that is rounded to just before the end.
    assert_eq!(starts("0: (first) [3.333] 3.333: (second) [2]"), Some(vec![0.0, 3.334]));
    assert_eq!(starts("0: (first) 3.3333: (second)"), Some(vec![0.0, 3.335]));
    // An end that must wait moves its start, and what follows that start.
    let enclosing = "0: (first) [3.3333] 3.3335: (second) [2] 2.3337: (shine) [3] 2.3339: (look)";
    assert_eq!(starts(enclosing), Some(vec![0.0, 3.335, 2.336, 2.337]));
    // The order is never changed, and a plan with room is left alone.
    assert_eq!(starts("0: (first) [3.3333] 3.3: (second) [2]"), None);
    assert_eq!(starts("0: (first) [3.3333] 4: (second) [2]"), None);
}
