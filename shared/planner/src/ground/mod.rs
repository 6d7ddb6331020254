//! Grounding: from a lifted task to a finite-domain one.
//!
//! The stages, each a file: what can matter for the goal ([`relevance`]), the rules' fixpoint without deletes
//! ([`reach`], over [`relation`] and [`join`]), its instances as propositional operators ([`instantiate`], [`quantified`]), the removal of what is
//! constant or irrelevant ([`simplify`]), mutex groups ([`invariant`]) and finite-domain packing ([`encode`]).

mod arithmetic;
mod bounds;
mod encode;
mod inline;
mod instantiate;
mod invariant;
mod join;
mod layers;
mod limits;
mod literal;
mod needed;
mod numbers;
mod patterns;
mod propositional;
mod quantified;
mod reach;
mod relation;
mod relevance;
mod simplify;
mod world;

use lamma_pddl::ast::{Domain, Problem};

pub use crate::ground_error::GroundError;
pub use limits::GroundLimits;

use invariant::Groups;

use crate::lifted;
use crate::task::Task;

/// Grounds a task. A goal that can never hold is not an error: the task then says so
/// ([`Task::impossible`]).
pub fn ground(domain: &Domain, problem: &Problem, limits: &GroundLimits<'_>) -> Result<Task, GroundError> {
    let lifted = lifted::lift(domain, problem)?;
    let filters = relevance::filters(&lifted);
    let reached = reach::reach(&lifted, &filters, limits)?;
    let mut ground = instantiate::instantiate(&lifted, &reached, limits)?;
    simplify::simplify(&mut ground);
    limits.check_time()?;
    let possible = ground.impossible.is_empty();
    let groups = if possible {
        invariant::mutex_groups(&ground, &reached.relations, limits)?
    } else {
        Groups::default()
    };
    encode::encode(lifted, &reached.relations, ground, &groups, limits)
}
