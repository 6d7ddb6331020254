//! Collision-free routes in space and time for robots that share a map.
//!
//! This crate is internal to lamma and is no interface: any item may change in any release.
//!
//! # Rules
//!
//! - A move takes its target at its start, and frees its origin [`vacates`](lamma_roadmap::Edge::vacates) later. Intervals are half-open.
//!   So a robot never enters a place at the moment another starts to leave it: no following, swaps or rotations.
//! - A robot occupies its start from time 0 and its last place for ever. Robots with nothing left to do make way,
//!   and return to their [`Robot::end`].
//! - A move into or out of a [`Zone`] takes and frees room there in the same way.
//! - Nobody enters a place where more robots start than it holds.
//! - A robot [turns](lamma_roadmap::Turn) at the origin of a move, before the move starts.
//! - Charge never falls below 0.
//!
//! All steps, sorted by start, are therefore also valid one after the other.
//!
//! # Method
//!
//! Prioritised planning finds the first routes, or LaCAM where that fails. Restarts with other priorities and then
//! large neighbourhood search improve them. On a crowded map, [`reassign`] also chooses who does which stops.
//! [`reroute`] starts from the routes of an earlier plan instead. The result depends only on the arguments.

mod action;
mod attempts;
mod critical_path;
mod improve;
mod kept;
mod lacam;
mod leg;
mod model;
mod neighbourhood;
mod pibt;
mod prioritised;
mod problem;
mod reassign;
mod reservations;
mod retime;
mod search;
mod service;
mod target;
#[cfg(test)]
mod tests;
mod trips;
mod turns;
mod work;

pub use problem::{
    ANY_POSE, Edge, Graph, KeptStep, NoRoutes, Objective, Place, Problem, Robot, Routes, Step, Stop, StopId,
    Time, UNLIMITED, Zone,
};
pub use reassign::reassign;
pub use trips::{CanHandOver, Reassigned, Trip, Visit};

use lamma_roadmap::Random;
use model::Model;
use work::Work;

/// Routes every robot through its stops to its end.
///
/// `effort` bounds the improvement of the first routes, in units of work of about 100 ns. The search for the first
/// routes has a bound of its own. `cancelled` is polled about every millisecond.
pub fn route(
    problem: &Problem,
    effort: u64,
    cancelled: &(dyn Fn() -> bool + Sync),
) -> Result<Routes, NoRoutes> {
    reroute(problem, &[], effort, cancelled)
}

/// Like [`route`], starting from what is left of an earlier plan: steps with their robots, valid one after the other.
pub fn reroute(
    problem: &Problem,
    kept: &[(usize, KeptStep)],
    effort: u64,
    cancelled: &(dyn Fn() -> bool + Sync),
) -> Result<Routes, NoRoutes> {
    let work = Work::new(cancelled);
    let routes = Model::new(problem, &work).and_then(|model| {
        let mut random = Random::new(0);
        let kept = if kept.is_empty() { None } else { kept::replay(&model, kept) };
        let repaired = kept.and_then(|kept| {
            Some((attempts::repaired(&model, &kept, &work, &mut random)?, kept.is_concerned))
        });
        let everybody = vec![true; problem.robots.len()];
        let (mut routes, mut concerned) = match repaired {
            Some(repaired) => repaired,
            None => (attempts::first(&model, &work, &mut random).ok_or(NoRoutes::GaveUp)?, everybody.clone()),
        };
        let spent = work.spent();
        // A restart changes every route.
        if model.objective != Objective::Service
            || concerned == everybody
            || service::is_poor(&model, &routes)
        {
            routes = attempts::best(&model, routes, effort / 3, &work, &mut random);
            concerned = everybody;
        }
        let effort = effort.saturating_sub(work.spent() - spent);
        Ok(action::to_routes(&improve::improve_concerned(
            &model,
            routes,
            concerned,
            effort,
            &work,
            &mut random,
        )))
    });
    if work.was_cancelled() { Err(NoRoutes::Cancelled) } else { routes }
}
