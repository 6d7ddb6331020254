//! Planning for a task as its files state it, without a team: for `lamma plan`, and for the choice among preferences.

pub mod constrained_task;
pub mod preferences;
