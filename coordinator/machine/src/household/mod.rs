//! The built-in household. Nothing else in this crate knows it.

pub mod decompose;
mod fixtures;
mod grounding;
mod implied_order;
mod needs;
mod placements;
mod progress;
mod read_back;
mod restrictions;
mod rinsing;
mod same_robot;
mod switches;
pub mod team;
mod unseen;
mod worktops;
