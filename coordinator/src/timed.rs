//! Team plans for tasks with durations, numbers or timed literals, under the validator's semantics.

mod dispatch;
mod joint;
mod task;

pub use dispatch::schedule;
pub use joint::plan_jointly;
pub(crate) use joint::plan_within;
pub use task::{ScheduleError, end_state};
