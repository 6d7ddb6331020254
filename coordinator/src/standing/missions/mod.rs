//! A mission's way from its submission to its end, however it is planned.

pub(super) mod admission;
pub(super) mod deadlines;
pub(super) mod jobs;
pub(super) mod loads;
pub(super) mod progress;
mod reallocation;
pub(super) mod timers;
mod waiting;
