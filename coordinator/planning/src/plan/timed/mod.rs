//! Team plans for tasks with durations, numbers or timed literals, under the validator's semantics.

mod dispatch;
mod network;
mod task;

pub use dispatch::earliest;
pub(crate) use dispatch::{dispatch, earliest_under};
pub use task::ScheduleError;
pub use task::{TimedTask, end_state};
