//! The protocol under drawn faults: the real machines, thousands of schedules.
#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use std::sync::atomic::{AtomicBool, AtomicU64};

use lamma_planning::mission::result::{OutcomeKind, RunResult};
use lamma_testbed::bugs::Bug;
use lamma_testbed::faults::FaultPlan;
use lamma_testbed::rng::Rng;
use lamma_testbed::scenario::Scenario;
use lamma_testbed::schedules::{run_all, scenario_of};
use lamma_testbed::testbed::{End, PlanCache, retell, run_seed, run_with, run_with_bug};
use lamma_tiers::{Tier, in_both_tiers};

/// Schedules in the long tier; `LAMMA_SCHEDULES=1000000` does more.
const SCHEDULES: u64 = 800;

fn undisturbed(scenario: &Scenario) -> RunResult {
    let run = run_with(scenario, 0, Rng::new(0), FaultPlan::none(), None, &mut PlanCache::new());
    match run.end.unwrap() {
        End::Told(result) => *result,
        End::Refused(why) => panic!("{why}"),
    }
}

#[test]
fn without_faults_the_team_reaches_its_goal_in_the_shortest_time() {
    let result = undisturbed(&Scenario::hand_over());
    assert_eq!(result.outcome, OutcomeKind::Success, "{result:#?}");
    assert_eq!(result.metrics.exe, 1.0);
    assert!(result.faults.is_empty());
    assert!(result.plan.makespan >= result.plan.makespan_lower_bound);
    insta::assert_yaml_snapshot!(result.plan.actions);
}

#[test]
fn an_order_is_kept_across_a_sub_task_that_needs_nothing() {
    let result = undisturbed(&Scenario::chain());
    assert_eq!(result.outcome, OutcomeKind::Success, "{result:#?}");
    let start = |action: &str| result.plan.actions.iter().find(|a| a.action == action).unwrap().start;
    assert!(start("Darken") > start("Put"), "{:#?}", result.plan.actions);
}

in_both_tiers!(thousands_of_faulty_schedules_keep_every_invariant);
/// No invariant is violated, and every run ends.
fn thousands_of_faulty_schedules_keep_every_invariant(tier: Tier) {
    let schedules =
        std::env::var("LAMMA_SCHEDULES").ok().and_then(|n| n.parse().ok()).unwrap_or(tier.pick(4, SCHEDULES));
    let start = std::time::Instant::now();
    let (done, stop) = (AtomicU64::new(0), AtomicBool::new(false));
    let summary = run_all(&Scenario::all(), 0..schedules, 2, &done, &stop);
    println!("{:.1} s: {summary:#?}", start.elapsed().as_secs_f64());
    for (seed, violation) in summary.violations.iter().take(10) {
        println!("seed {seed}: {violation}\nagain: lamma fault sim --seeds {seed}..{}", seed + 1);
    }
    assert!(summary.violations.is_empty(), "{} of {schedules} runs", summary.violations.len());
    for end in ["Success", "Infeasible", "Refused"] {
        assert!(tier.is_quick() || summary.ends.contains_key(end), "{end} never came up: {:?}", summary.ends);
    }
}

in_both_tiers!(schedules_of_robots_that_turn_keep_every_invariant);
fn schedules_of_robots_that_turn_keep_every_invariant(tier: Tier) {
    let scenarios = [0, 1].map(Scenario::with_headings);
    let result = undisturbed(&scenarios[0]);
    assert_eq!(result.outcome, OutcomeKind::Success, "{result:#?}");
    assert!(result.plan.actions.iter().any(|step| step.action == "turn"), "{:#?}", result.plan.actions);
    let (done, stop) = (AtomicU64::new(0), AtomicBool::new(false));
    let summary = run_all(&scenarios, 0..tier.pick(1, 64), 1, &done, &stop);
    assert!(summary.violations.is_empty() && (tier.is_quick() || summary.restarts > 0), "{summary:#?}");
}

/// Only the scenarios with hidden state. `LAMMA_SCHEDULES` sets how many.
#[test]
#[ignore = "on demand: it takes minutes"]
fn schedules_with_hidden_state_keep_every_invariant() {
    let schedules = std::env::var("LAMMA_SCHEDULES").ok().and_then(|n| n.parse().ok()).unwrap_or(20_000);
    let (done, stop) = (AtomicU64::new(0), AtomicBool::new(false));
    let scenarios = Scenario::with_hidden_state();
    let summary = run_all(&scenarios, 0..schedules, 2, &done, &stop);
    println!("{summary:#?}");
    // `lamma fault sim` has another scenario for the same seed.
    if let Some((seed, _)) = summary.violations.first_key_value() {
        println!("{}", retell(&scenarios[scenario_of(&scenarios, *seed)], *seed).story.join("\n"));
    }
    assert!(summary.violations.is_empty() && summary.restarts > 0);
}

in_both_tiers!(the_same_seed_gives_the_same_trace);
fn the_same_seed_gives_the_same_trace(tier: Tier) {
    let scenarios = Scenario::all();
    for seed in (0..tier.pick(1, 1000)).step_by(37) {
        let scenario = &scenarios[scenario_of(&scenarios, seed)];
        let hash = || run_seed(scenario, seed, &mut PlanCache::new()).trace_hash;
        assert_eq!(hash(), hash(), "seed {seed}");
    }
}

/// Mistakes that are made on purpose are found, each within these many schedules.
#[test]
#[ignore = "long"]
fn every_seeded_bug_is_found() {
    let scenario = Scenario::hand_over();
    let mut missed = Vec::new();
    for bug in Bug::ALL {
        let mut plans = PlanCache::new();
        let found = (0..4_000).find_map(|seed| {
            let run = run_with_bug(&scenario, seed, Some(bug), &mut plans);
            run.end.err().map(|violation| (seed, violation))
        });
        match found {
            Some((seed, violation)) => println!("{bug:?}: seed {seed}: {violation}"),
            None => missed.push(bug),
        }
    }
    assert!(missed.is_empty(), "not found: {missed:?}");
}

/// Replays the seed in `LAMMA_SEED`, by default 1.
#[test]
fn one_seed() {
    let seed = std::env::var("LAMMA_SEED").map_or(1, |seed| seed.parse().expect("LAMMA_SEED is a number"));
    let scenarios = Scenario::all();
    let run = retell(&scenarios[scenario_of(&scenarios, seed)], seed);
    run.story.iter().for_each(|line| println!("{line}"));
    println!("{:#?}\n{:?}", run.faults, run.end);
    run.end.unwrap();
}
