//! Written scenarios: a standing team in virtual time, with an operator and an executor that do as each test says.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

mod achievements;
mod batteries;
mod corridors;
mod effort;
mod epochs;
mod fleet;
mod independence;
mod layouts;
mod map;
mod operator;
mod outages;
mod pddl;
mod planners;
mod reasons;
mod routines;
mod time_bounds;
