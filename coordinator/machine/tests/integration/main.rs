//! The coordinator's tests, in one binary.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

mod advice;
mod improvement;
mod instructions;
mod interleavings;
mod named;
mod orderings;
mod reasons;

use std::sync::Arc;

use lamma_domains::world::WorldSetup;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::request::Request;

/// The request to plan a mission for a household's whole team.
fn request(world: &WorldSetup, mission: &MissionSpec) -> Request {
    let team = Arc::new(lamma_machine::household::team::team(world));
    let state = team.state(world.facts().cloned().collect());
    Request { subgoals: mission.subgoals.clone(), expansions: 2_000, ..Request::new(team, state) }
}
