//! Written scenarios in virtual time: a standing team whose operator and executor do as each test says, and single runs
//! with arrivals and faults at logical times.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

mod achievements;
mod batteries;
mod charging;
mod continuity;
mod corridors;
mod deferring;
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
mod silences;
mod time_bounds;
mod workshops;
