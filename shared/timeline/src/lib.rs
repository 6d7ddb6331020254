//! A team plan that can be edited. Internal to lamma, and no interface.
//!
//! Each fact and number has a timeline of values and readers, and a step goes into any gap where it fits. Doors, lifts,
//! machines, cells and precedence are then one mechanism, and nothing has to be recognised. A plan is built by inserting
//! one job after the other, and improved by removing a few jobs and bidding for them again.
//!
//! Where that finds no steps, or robots have to take turns within a job, a general planner takes over: a forward search
//! that is guided by relaxed plans.
//!
//! The search is incomplete and proves nothing, and its plans are checked by the interpreter. Effort is counted, so the
//! same task and seed give the same plan, unless a time limit ends the search.

mod forward;
mod ground;
mod ids;
mod improve;
mod jobs;
mod plan;
mod search;
mod stages;
mod task;
#[cfg(test)]
mod tests;
mod time_limit;
mod value;

pub use stages::search;
pub use task::{Failure, Goal, Invariant, Options, Pending, PlannedStep, Prices, Robot, Start, Task};
pub use time_limit::TimeLimit;
