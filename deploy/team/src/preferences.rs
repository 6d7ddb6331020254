//! Chooses which preferences of a PDDL 3 problem to keep, by planning for sets of them and comparing the metric.
//!
//! The chosen ones become goals. The choice rests on bounded searches, so it is not proved to be the best.

use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use lamma_pddl::Timing;
use lamma_pddl::ast::{Condition, Domain, Problem};
use lamma_pddl::internal::{Preferences, all};
use lamma_planner::timed::{TemporalOutcome, TemporalPlanner};
use lamma_planner::{Limits, Outcome, Verdict, ground, solve_anytime, validate};

/// Up to so many preferences every set is tried. Of more, one at a time is added or dropped while that pays.
const EXHAUSTIVE: usize = 5;
const EXPANSIONS: u64 = 20_000;
const ONE_SEARCH: Duration = Duration::from_secs(2);
const ALL_SEARCHES: Duration = Duration::from_secs(20);

/// The problem in which these preferences are goals and the others are violated.
pub fn keeping(problem: &Problem, preferences: &Preferences, kept: &[bool]) -> Problem {
    let goals = preferences.all.iter().zip(kept).filter(|(_, kept)| **kept).map(|(it, _)| it.kept.clone());
    let goal = all(std::iter::once(problem.goal.clone()).chain(goals));
    Problem { goal, metric: preferences.metric(&|at| kept[at]), ..problem.clone() }
}

/// Which preferences a goal includes.
pub fn kept_by(goal: &Condition, preferences: &Preferences) -> Vec<bool> {
    let parts = goal.conjuncts();
    preferences.all.iter().map(|it| it.kept.conjuncts().iter().all(|part| parts.contains(part))).collect()
}

/// For each preference, whether to keep it. Without a metric, or a plan, none is.
pub fn choose(domain: &Domain, problem: &Problem, timing: &Timing, preferences: &Preferences) -> Vec<bool> {
    let (count, started) = (preferences.all.len(), Instant::now());
    let Some(metric) = problem.metric.as_ref().filter(|_| count > 0) else { return vec![false; count] };
    let sign = if metric.minimize { 1.0 } else { -1.0 };
    let mut best = (f64::INFINITY, vec![false; count]);
    let improves = |kept: Vec<bool>, best: &mut (f64, Vec<bool>)| {
        let value = (started.elapsed() < ALL_SEARCHES)
            .then(|| cost(domain, &keeping(problem, preferences, &kept), timing));
        let better = value.flatten().map(|value| sign * value).filter(|value| *value < best.0);
        better.map(|value| *best = (value, kept)).is_some()
    };
    if count <= EXHAUSTIVE {
        for set in 0..1_usize << count {
            improves((0..count).map(|at| set >> at & 1 == 1).collect(), &mut best);
        }
        return best.1;
    }
    improves(vec![false; count], &mut best);
    improves(vec![true; count], &mut best);
    // Until a whole round has changed nothing.
    let (mut at, mut unchanged) = (0, 0);
    while unchanged < count {
        let mut kept = best.1.clone();
        kept[at] = !kept[at];
        unchanged = if improves(kept, &mut best) { 1 } else { unchanged + 1 };
        at = (at + 1) % count;
    }
    best.1
}

/// The metric of the best plan that a short search finds.
fn cost(domain: &Domain, problem: &Problem, timing: &Timing) -> Option<f64> {
    let limits = Limits { expansions: Some(EXPANSIONS), time: Some(ONE_SEARCH), ..Limits::default() };
    let cancel = AtomicBool::new(false);
    if !timing.is_empty() {
        let outcome =
            TemporalPlanner::new(domain, problem, timing).plan_reporting(&limits, &cancel, &mut |_| {});
        return if let Ok(TemporalOutcome::Found(plan)) = outcome { Some(plan.cost) } else { None };
    }
    let grounding = limits.for_grounding(&cancel);
    let task = ground(domain, problem, &grounding).ok()?;
    let Outcome::Found(plan) = solve_anytime(&task, &limits.after(&grounding), &cancel, &mut |_| {}).outcome
    else {
        return None;
    };
    if let Ok(Verdict::Valid { cost, .. }) = validate(domain, problem, &plan.acts) {
        Some(cost)
    } else {
        None
    }
}
