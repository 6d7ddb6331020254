//! A standing team with executors, in a true world apart from the arbiter's belief.
//!
//! The seed draws the team, the missions, the executors' abilities and failures, and the faults of [`crate::faults`].

mod executors;
mod invariants;
mod operator;
mod schedule;
mod truth;

pub use invariants::{Invariant, SeededBug, Totals, Violation};
pub use schedule::Schedules;
