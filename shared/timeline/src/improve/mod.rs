//! Large-neighbourhood search (Shaw, CP 1998): a few jobs are removed and bid for again, with all else fixed.
//!
//! This file has the [`Editor`], which holds the plan, its jobs and the budget; the submodules add its operations, and
//! `stages` drives it. *Effort* is counted work, not time. To *bid* for a job is to search for a robot's steps in the
//! gaps of the plan.

mod anneal;
mod bidders;
mod construct;
mod exchange;
mod insert;
mod neighbourhood;
mod order;
mod remove;
mod score;
mod subdivide;

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use crate::ground::Grounder;
use crate::ids::{JobId, RobotId, Table};
use crate::jobs::{Job, cut};
use crate::plan::retime::Spacing;
use crate::plan::{Assignment, Plan};
use crate::search::model::Model;
use crate::task::{Failure, Options, Task};
use crate::time_limit::TimeLimit;
use crate::value::Ticks;
use bidders::Experience;
pub(crate) use score::service_time;
use score::{Score, Scorer};

/// A plan with all that is needed to edit it.
pub(crate) struct Editor<'a> {
    model: Model,
    plan: Plan,
    jobs: Table<JobId, Job>,
    experience: Table<JobId, Experience>,
    /// Jobs that stay as they are.
    is_fixed: Table<JobId, bool>,
    /// The jobs that are about each robot's final state.
    parking: Table<RobotId, Vec<JobId>>,
    scorer: Scorer,
    spacing: Spacing,
    keeps_reserve: bool,
    /// Whether the first plan was better for letting second robots take over.
    hands_over: bool,
    time_limit: &'a TimeLimit<'a>,
    cancel: &'a AtomicBool,
    /// No stage goes on beyond this effort.
    pub most_effort: u64,
    /// The time that is left to a later stage.
    spared: Duration,
    /// The search effort at which a first plan is given up, while that is allowed.
    patience: Option<u64>,
}

/// The best plan so far.
pub(crate) struct Incumbent {
    pub score: Score,
    jobs: Assignment,
}

impl<'a> Editor<'a> {
    pub fn new(
        task: &Task,
        options: Options,
        time_limit: &'a TimeLimit<'a>,
        cancel: &'a AtomicBool,
    ) -> Result<Self, Failure> {
        let mut ground = Grounder::new(task)?;
        let jobs = cut(task, &mut ground);
        let mut parking: Table<RobotId, Vec<JobId>> = ground.robots.ids().map(|_| Vec::new()).collect();
        for (id, job) in jobs.iter() {
            job.parks.into_iter().for_each(|robot| parking[robot].push(id));
        }
        Ok(Editor {
            plan: Plan::new(&ground, jobs.len()),
            experience: jobs.ids().map(|_| Experience::default()).collect(),
            is_fixed: jobs.ids().map(|_| false).collect(),
            scorer: Scorer {
                reference: 1.0,
                robots: ground.robots.len().min(jobs.len()).max(1) as f64,
                minimises_service: !ground.served.is_empty(),
            },
            model: Model::new(ground, options.seed),
            jobs,
            parking,
            spacing: Spacing::Loose,
            keeps_reserve: options.keeps_reserve,
            hands_over: false,
            time_limit,
            cancel,
            most_effort: u64::MAX,
            spared: Duration::ZERO,
            patience: None,
        })
    }

    pub(crate) fn effort(&self) -> u64 {
        self.model.ground.effort
    }

    pub(crate) fn job_count(&self) -> usize {
        self.jobs.len()
    }

    /// What it costs to leave all optional jobs open.
    pub(crate) fn penalties(&self) -> Ticks {
        self.jobs.values().filter_map(|job| job.penalty).sum()
    }

    /// The share of the robots' time that they spend on steps.
    pub(crate) fn utilisation(&self) -> f64 {
        let busy: Ticks =
            self.plan.timelines.robots.values().flatten().map(|step| step.end + 1 - step.start).sum();
        busy as f64 / (self.plan.makespan() as f64 * self.model.ground.robots.len() as f64).max(1.0)
    }

    /// Whether each job is only where some robot ends, so that there is no work to share out.
    pub(crate) fn only_moves_robots(&self) -> bool {
        self.jobs.values().all(|job| job.parks.is_some())
    }

    pub(crate) fn step_count(&self) -> usize {
        self.plan.jobs().values().flatten().map(|work| work.steps.len()).sum()
    }

    /// Limits the next stage to this much further effort.
    pub(crate) fn allow(&mut self, effort: u64) {
        self.model.effort_limit = self.effort().saturating_add(effort).min(self.most_effort);
    }

    /// Limits the next stage to this share of the time that is left.
    pub(crate) fn allow_time(&mut self, share: f64) {
        self.spared =
            self.time_limit.left().min(Duration::from_secs(u64::from(u32::MAX))).mul_f64(1.0 - share);
    }

    pub(crate) fn is_over(&self) -> bool {
        self.effort() >= self.model.effort_limit
            || self.patience.is_some_and(|patience| self.model.ground.search_effort() >= patience)
            || self.time_limit.ends_stage(self.spared)
            || self.cancel.load(Ordering::Relaxed)
    }

    /// Runs a search that has timelines of its own. It gets the model, and a test of whether its time is over.
    pub(crate) fn with_model<T>(&mut self, search: impl FnOnce(&mut Model, &dyn Fn() -> bool) -> T) -> T {
        let is_late = || self.time_limit.ends_stage(self.spared) || self.cancel.load(Ordering::Relaxed);
        search(&mut self.model, &is_late)
    }

    pub(crate) fn score(&self) -> Score {
        self.scorer.score(&self.plan, &self.jobs, &self.model.ground.served)
    }

    pub(crate) fn incumbent(&self) -> Incumbent {
        Incumbent { score: self.score(), jobs: self.plan.jobs().clone() }
    }

    pub fn restore(&mut self, incumbent: &Incumbent) {
        self.plan.set_all(&self.model.ground, &incumbent.jobs);
        self.plan.commit();
    }

    /// Lower for a job that is better done early: a long one for the makespan, and a short one for service time.
    fn rank(&self, job: JobId) -> Ticks {
        let length = self.experience[job].length;
        if self.scorer.minimises_service { length } else { -length }
    }

    fn open_jobs(&self) -> Vec<JobId> {
        self.plan.jobs().iter().filter(|(_, work)| work.is_none()).map(|(job, _)| job).collect()
    }

    fn compact(&mut self) {
        self.plan.compact(&mut self.model.ground, self.spacing);
        self.plan.commit();
        self.scorer.reference = self.plan.makespan().max(1) as f64;
    }
}
