//! What a run has achieved and used, in logical terms.

use std::collections::BTreeSet;
use std::path::Path;

use lamma_protocol::record::{Entry, Line};
use lamma_protocol::timing::Time;
use lamma_team::error::Failure;
use lamma_team::job_totals::JobTotals;
use lamma_team::run::model_usage::ModelUsage;
use serde::{Deserialize, Serialize};

use crate::monitor::scored;
use crate::service::{EndedRun, ServiceTimes};

/// Columns of `runs.csv`, as `docs/studies.md` describes them.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct RunMeasures {
    cost: Option<f64>,
    goal_share: f64,
    travel: Option<f64>,
    travel_max: Option<f64>,
    pub service_time: Option<f64>,
    /// Only a single run reports it.
    #[serde(default)]
    pub service_time_max: Option<f64>,
    replans: usize,
    robots_lost: usize,
    tokens: u64,
    unrequested: Option<usize>,
    /// Stored runs may lack these.
    jobs_done: Option<usize>,
    job_share: Option<f64>,
    reward: Option<f64>,
    reward_share: Option<f64>,
}

impl RunMeasures {
    /// For a run whose logical times do not show what its faults have cost.
    pub fn without_service_times(self) -> Self {
        RunMeasures { service_time: None, service_time_max: None, ..self }
    }

    pub fn of(run: &EndedRun<'_>, is_completed: bool, folder: &Path) -> Result<Self, Failure> {
        let (robots, parts) = (&run.account.robots, scored(run.parts, run.optional));
        let travel = Vec::from_iter(robots.iter().filter_map(|robot| robot.travel).map(Time::from_units));
        let reached = parts.iter().filter(|part| part.reached).count();
        let share =
            |some: usize, all: usize| if all == 0 { is_completed.into() } else { some as f64 / all as f64 };
        let (service, jobs) = (ServiceTimes::of(&run.result.jobs), job_totals(run));
        let reward = jobs.reward.filter(|reward| reward.offered > 0.0);
        Ok(RunMeasures {
            cost: run.result.plan.details.cost,
            goal_share: if is_completed && !run.parts.is_empty() { 1.0 } else { share(reached, parts.len()) },
            travel: travel.iter().copied().reduce(|sum, time| sum + time).map(Time::units),
            travel_max: travel.iter().copied().max().map(Time::units),
            service_time: service.map(|times| times.mean),
            service_time_max: service.map(|times| times.longest),
            replans: run.account.replans.len(),
            robots_lost: robots.iter().filter(|robot| robot.is_lost).count(),
            tokens: ModelUsage::read(folder).map_or(0, |account| account.tokens()),
            unrequested: run.result.understood.details.unrequested.as_ref().map(Vec::len),
            jobs_done: Some(jobs.done),
            job_share: Some(share(jobs.done, jobs.total)),
            reward: jobs.collected(),
            reward_share: reward.map(|reward| reward.collected / reward.offered),
        })
    }
}

/// A run that its coordinator has not ended lists no jobs, and must not drop out of a study's means for that.
fn job_totals(run: &EndedRun<'_>) -> JobTotals {
    if !run.result.jobs.is_empty() {
        return JobTotals::of(&run.result.jobs);
    }
    let parts = || run.parts.iter().chain(run.optional);
    JobTotals { done: parts().filter(|part| part.reached).count(), total: parts().count(), reward: None }
}

/// The robots that an outage has left lost at the end of the run.
pub fn absent_at_end(lines: &[Line]) -> BTreeSet<&str> {
    let mut absent = BTreeSet::new();
    for line in lines {
        match &line.entry {
            Entry::Detected { robot, .. } => absent.insert(robot.as_str()),
            Entry::Returned { robot, .. } => absent.remove(robot.as_str()),
            _ => continue,
        };
    }
    absent
}
