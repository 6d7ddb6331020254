//! The ways from lots to a first plan.
//!
//! The pipeline tries allocators in turn on shared `Attempts`. Each returns a plan with a `Report`, declines with a reason, or
//! ends the auction. A *lot* is one job's part of the goal, and to *sell* it is to award it to robots.

pub(crate) mod allocator;
pub(crate) mod attempts;
pub(crate) mod insertion;
pub(crate) mod joint;
pub(crate) mod report;
pub(crate) mod scheduler;
pub(crate) mod sequential;
