//! The service times of a run: for each job that was done, the time from its arrival to its end.

use lamma_planning::mission::result::{JobResult, JobState, RunResult};
use lamma_protocol::timing::Time;
use lamma_team::account::RunAccount;

use crate::monitor::Part;

/// What the measures of a run are computed from.
pub struct EndedRun<'a> {
    pub result: &'a RunResult,
    pub account: &'a RunAccount,
    pub parts: &'a [Part],
    pub optional: &'a [Part],
}

#[derive(Clone, Copy)]
pub struct ServiceTimes {
    pub mean: f64,
    pub longest: f64,
}

impl ServiceTimes {
    /// A job that holds when it arrives takes no time. `None` if no job was done.
    pub fn of(jobs: &[JobResult]) -> Option<ServiceTimes> {
        let mut times = Vec::new();
        for job in jobs.iter().filter(|job| job.state == JobState::Done) {
            times.push((job.end.unwrap_or(0.0) - job.arrived.unwrap_or(0.0)).max(0.0));
        }
        let longest = times.iter().copied().reduce(f64::max)?;
        let rounded = |time: f64| Time::from_units(time).units();
        Some(ServiceTimes {
            mean: rounded(times.iter().sum::<f64>() / times.len() as f64),
            longest: rounded(longest),
        })
    }
}
