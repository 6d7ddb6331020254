//! Where a language model does the work of a planner, for comparison.

pub(crate) mod waiting;
pub(crate) mod written;
