//! The built-in household. Nothing else in this crate knows it.

pub mod decompose;
mod fixtures;
mod grounding;
mod needs;
mod read_back;
mod restrictions;
mod rinsing;
mod same_robot;
mod switches;
pub mod team;
mod unseen;
mod worktops;
