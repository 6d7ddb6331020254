//! A standing team with executors, in a true world apart from the arbiter's belief.
//!
//! The seed draws the team, whether actions are durative, the missions, whether an object is removed and added again,
//! the executors' abilities and failures, and the faults of [`crate::faults`].

mod executors;
mod invariants;
mod operator;
mod schedule;
mod truth;

pub use invariants::{Invariant, SeededBug, Totals, Violation};
pub use schedule::Schedules;
