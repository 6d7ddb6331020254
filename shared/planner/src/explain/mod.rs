//! Why a task has no plan, in words that a person can act on: a fact that is missing, or a resource that runs out.

mod achievers;
mod bounds;
mod initial;
mod missing;
mod pattern;
mod shortage;
#[cfg(test)]
mod tests;

use lamma_pddl::Timing;
use lamma_pddl::ast::{Domain, Problem};

pub use missing::Explainer;

/// The likely cause of a search's finding no plan: a part of the goal that never holds, or else a resource that runs out.
/// The work is bounded, and does not depend on a clock.
pub fn explain_failure(domain: &Domain, problem: &Problem, timing: &Timing) -> Option<String> {
    let mut explainer = Explainer::new(domain, problem, timing);
    explainer
        .unreachable_part(&problem.goal)
        .or_else(|| shortage::find(domain, problem, timing, &mut explainer))
}
