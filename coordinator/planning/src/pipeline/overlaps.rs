//! Optional goals in a world where a robot's steps may overlap.
//!
//! Insertion weighs such goals, but gives a robot one step at a time. The searches that let steps overlap know only required
//! goals. So a plan that misses an optional goal is compared with one for which all are required.

use lamma_structure::Objective;

use crate::plan::request::{Planned, Request};

/// `None` unless the plan misses an optional goal that overlapping steps may reach.
pub(super) fn with_all_goals_required(request: &Request, planned: &Planned) -> Option<Request> {
    if !request.timing.overlapping_steps || planned.left_out.is_empty() || forgone(request, planned) == 0.0 {
        return None;
    }
    let mut all = request.clone();
    all.constraints.optional.clear();
    Some(all)
}

/// Whether one plan leaves out less than another, and is better by the metric.
pub(super) fn is_cheaper(request: &Request, one: &Planned, other: &Planned) -> bool {
    let cost = |planned: &Planned| {
        let metric =
            request.metric.as_ref().and_then(|it| Objective::value(it, &planned.end, planned.plan.makespan));
        metric.unwrap_or(0.0) + forgone(request, planned)
    };
    one.left_out.len() < other.left_out.len() && cost(one) < cost(other)
}

/// What the optional goals cost that a plan leaves out.
fn forgone(request: &Request, planned: &Planned) -> f64 {
    let Ok(interpreter) = request.team.interpreter() else { return 0.0 };
    let mut sum = 0.0;
    for (goal, price) in &request.constraints.optional {
        if !interpreter.ground_condition(goal).is_ok_and(|goal| interpreter.holds(&planned.end, &goal)) {
            sum += price;
        }
    }
    sum
}
