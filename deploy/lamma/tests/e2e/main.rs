//! The command as a person uses it: real processes over shared memory, right and wrong input, kills.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

mod any_world;
mod bad_input;
mod bench;
mod browser;
mod comebacks;
mod commands;
mod conduct;
mod constraints;
mod dialogue;
mod endpoint;
mod equipment;
mod executors;
mod experiments;
mod export;
mod faults;
mod files;
mod fleet_property;
mod fleets;
mod hidden;
mod hidden_household;
mod host;
mod ill_models;
mod instructions;
mod interfaces;
mod layouts;
mod library;
mod looking;
mod manual;
mod methods;
mod models;
mod modules;
mod orders;
mod own_methods;
mod patterns;
mod pauses;
mod pddl;
mod pddl3;
mod picture;
mod pipeline;
mod planner;
#[cfg(feature = "zenoh")]
mod privacy;
mod ranking;
mod released;
mod report;
mod resuming;
mod runs;
mod scale;
mod storm;
mod team;
mod team_limits;
mod team_tasks;
mod temporal;
mod timed_property;
mod timed_teams;
mod tools;
mod traffic;
mod vehicles;
mod verdicts;
mod watching;
mod world_faults;
mod worlds;
#[cfg(feature = "zenoh")]
mod zenoh;
