//! What happens to a mission between its submission and its end, however it is planned. Each function here sends it the
//! events that follow from one kind of news.

pub(super) mod circumstances;
pub(super) mod endings;
pub(super) mod extent;
pub(super) mod goals;
pub(super) mod loads;
pub(super) mod outages;
pub(super) mod reallocation;
pub(super) mod renewal;
pub(super) mod series;
pub(super) mod stays;
pub(super) mod steps;
pub(super) mod submission;
pub(super) mod verdicts;
pub(super) mod waiting;
pub(super) mod workers;
