//! The household from outside.

mod common;
mod goals;
mod joint;
mod matthor;
mod robots;
mod rules;
mod scenes;
mod suite;
mod ways;
mod worlds;
