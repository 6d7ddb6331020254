//! How many of its jobs a run has done, and what they were worth.

use std::fmt;

use lamma_planning::mission::result::{JobResult, JobState};
use lamma_protocol::counted;

/// The sums over a result's `jobs`. It is displayed as `10 of 12 jobs, reward 68 of 88`.
#[derive(Clone, Copy, Debug, Default)]
pub struct JobTotals {
    /// The jobs that were done.
    pub done: usize,
    /// All jobs.
    pub total: usize,
    /// `None` if no job has a reward.
    pub reward: Option<Reward>,
}

/// See [`JobTotals::reward`].
#[derive(Clone, Copy, Debug, Default)]
pub struct Reward {
    /// Of the jobs that were done.
    pub collected: f64,
    /// Of all jobs.
    pub offered: f64,
}

impl JobTotals {
    /// Sums the rows.
    pub fn of(jobs: &[JobResult]) -> JobTotals {
        let mut totals = JobTotals { total: jobs.len(), ..JobTotals::default() };
        for job in jobs {
            let is_done = job.state == JobState::Done;
            totals.done += usize::from(is_done);
            if let Some(reward) = job.reward {
                let sums = totals.reward.get_or_insert_default();
                sums.offered = add(sums.offered, reward);
                sums.collected = add(sums.collected, if is_done { reward } else { 0.0 });
            }
        }
        totals
    }

    /// The reward of the jobs that were done, if any job has one.
    pub fn collected(&self) -> Option<f64> {
        self.reward.map(|reward| reward.collected)
    }
}

/// The sum to 12 significant digits, so that 0.1 and 0.2 are worth as much as 0.3.
fn add(sum: f64, reward: f64) -> f64 {
    format!("{:.11e}", sum + reward).parse().unwrap_or(sum + reward)
}

impl fmt::Display for JobTotals {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {}", self.done, counted(self.total, "job"))?;
        match self.reward {
            Some(Reward { collected, offered }) => write!(f, ", reward {collected} of {offered}"),
            None => Ok(()),
        }
    }
}

#[test]
fn only_jobs_that_are_done_collect_their_rewards() {
    let job = |state, reward| JobResult {
        due: None,
        mission: None,
        expected_end: None,
        name: String::new(),
        state,
        robots: Vec::new(),
        start: None,
        end: None,
        arrived: None,
        place: None,
        deadline: None,
        reward,
        reason: None,
    };
    let jobs = [
        job(JobState::Missed, None),
        job(JobState::Done, Some(0.1)),
        job(JobState::Done, Some(0.2)),
        job(JobState::Skipped, Some(5.0)),
    ];
    assert_eq!(JobTotals::of(&jobs).to_string(), "2 of 4 jobs, reward 0.3 of 5.3");
    assert_eq!(JobTotals::of(&jobs[..1]).to_string(), "0 of 1 job");
}
