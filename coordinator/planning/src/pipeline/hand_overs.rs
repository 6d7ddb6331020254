//! Loads that get to their places in time only if robots hand them over.
//!
//! The scheduler chooses the jobs where time is short, and gives each load to one robot. The allocators that find hand-overs
//! plan for a fixed goal. So they get the scheduler's choice and such a load as their goal.

use lamma_pddl::ast::Condition;

use crate::plan::request::{Planned, Request, Scope};

/// Each try is a search for the whole team.
const MOST_TRIES: usize = 2;

/// The goals that are tried, the required ones first.
pub(super) fn candidates(request: &Request, planned: &Planned) -> Vec<Condition> {
    let is_optional = |goal: &Condition| {
        planned
            .left_out
            .iter()
            .any(|part| part.is_optional && part.facts.iter().any(|(fact, _)| fact == goal))
    };
    let mut goals = if request.has_own_method() { Vec::new() } else { planned.relays.clone() };
    goals.sort_by_key(is_optional);
    goals.truncate(MOST_TRIES);
    goals
}

/// The request for all that a plan reaches, and for one more goal.
pub(super) fn request_with(request: &Request, planned: &Planned, goal: &Condition) -> Request {
    let missed = planned.left_out.iter().flat_map(|part| &part.facts).map(|(fact, _)| fact);
    let missed = Vec::from_iter(missed.filter(|fact| *fact != goal));
    let mut wider = Request {
        scope: Scope::Everything,
        kept: Vec::new(),
        routed: Vec::new(),
        may_resume: false,
        ..request.clone()
    };
    wider.constraints.optional.clear();
    for subgoal in &mut wider.subgoals {
        let parts = subgoal.goal.conjuncts();
        if parts.iter().any(|part| missed.contains(part)) {
            subgoal.goal =
                Condition::And(parts.into_iter().filter(|it| !missed.contains(it)).cloned().collect());
        }
    }
    wider
}

/// The plan that was `found` for that request, with the reasons for what is still left out.
pub(super) fn adopted(planned: Planned, mut found: Planned, goal: &Condition) -> Planned {
    if !found.left_out.is_empty() {
        return planned;
    }
    for mut part in planned.left_out {
        let count = part.facts.len();
        part.facts.retain(|(fact, _)| fact != goal);
        if count == 0 || !part.facts.is_empty() {
            found.left_out.push(part);
        }
    }
    // The bound is that of a goal with these optional jobs.
    found.allocation.lower_bound = 0.0;
    Planned { has_chosen: planned.has_chosen, ..found }
}
