//! Collision-free routes in space and time for robots that share a map.
//!
//! This crate is internal to lamma and is no interface: any item may change in any release.
//!
//! # Rules
//!
//! - A move takes its target at its start, and frees its origin [`Edge::vacates`] later. Intervals are half-open.
//!   So a robot never enters a place at the moment another starts to leave it: no following, swaps or rotations.
//! - A robot occupies its start from time 0 and its last place for ever. Robots with nothing left to do make way,
//!   and return to their [`Robot::end`].
//! - Nobody enters a place where more robots start than it holds.
//! - Charge never falls below 0.
//!
//! All steps, sorted by start, are therefore also valid one after the other.
//!
//! # Method
//!
//! Prioritised planning finds the first routes, and large neighbourhood search improves them. Both plan one robot at
//! a time by safe-interval search. The result depends only on the arguments.

mod critical_path;
mod distances;
mod improve;
mod model;
mod neighbourhood;
mod prioritised;
mod problem;
mod random;
mod reservations;
mod retime;
mod search;
#[cfg(test)]
mod tests;
mod work;

pub use problem::{
    Edge, Graph, NoRoutes, Objective, Place, Problem, Robot, Routes, Step, Stop, StopId, Time, UNLIMITED,
};

use model::{Model, Route};
use random::Random;
use work::Work;

/// The effort allowed for the first routes: this much, and [`FIRST_EFFORT_PER_LEG`] for each leg.
const FIRST_EFFORT: u64 = 10_000_000;
const FIRST_EFFORT_PER_LEG: u64 = 200_000;

/// Routes every robot through its stops to its end.
///
/// `effort` bounds the improvement of the first routes, in units of work of about 100 ns. The search for the first
/// routes has a bound of its own. `cancelled` is polled about every millisecond.
pub fn route(
    problem: &Problem,
    effort: u64,
    cancelled: &(dyn Fn() -> bool + Sync),
) -> Result<Routes, NoRoutes> {
    let work = Work::new(cancelled);
    let routes = Model::new(problem, &work).and_then(|model| {
        let mut random = Random::default();
        let first = first_routes(&model, &work, &mut random).ok_or(NoRoutes::GaveUp)?;
        let routes = improve::improve(&model, first, effort, &work, &mut random);
        let steps = routes.iter().map(|route| route.iter().map(|action| action.step()).collect()).collect();
        Ok(Routes { steps, makespan: model::makespan(&routes) })
    });
    if work.was_cancelled() { Err(NoRoutes::Cancelled) } else { routes }
}

fn first_routes<'m>(model: &'m Model, work: &Work, random: &mut Random) -> Option<Vec<Route<'m>>> {
    work.allow(FIRST_EFFORT + FIRST_EFFORT_PER_LEG * model.leg_count() as u64);
    (0..).take_while(|_| !work.is_over()).find_map(|attempt| prioritised::plan(model, attempt, work, random))
}
