//! Team plans for tasks with durations, numbers or timed literals, under the validator's semantics.

mod dispatch;
mod task;

pub use dispatch::schedule;
pub(crate) use dispatch::{dispatch, earliest};
pub(crate) use task::TimedTask;
pub use task::{ScheduleError, end_state};
