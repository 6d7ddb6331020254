//! What happens to a standing team's mission between its submission and its end, however it is planned. Each module
//! reacts to one kind of news, such as a failed step, by sending the missions the events that change their phases.

pub(crate) mod booked;
pub(super) mod circumstances;
pub(super) mod endings;
pub(super) mod extent;
pub(super) mod followers;
mod full_batteries;
pub(super) mod goals;
pub(super) mod jobs;
pub(super) mod left_out;
pub(super) mod loads;
pub(super) mod outages;
pub(super) mod reallocation;
pub(super) mod renewal;
pub(super) mod restoration;
pub(super) mod series;
pub(super) mod stays;
pub(super) mod steps;
pub(super) mod submission;
pub(super) mod tidying;
pub(super) mod verdicts;
pub(super) mod waiting;
pub(super) mod workers;
