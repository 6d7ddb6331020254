//! A plan that can be edited: jobs with their steps, on timelines.

pub(crate) mod retime;
pub(crate) mod timeline;
pub(crate) mod timelines;

use crate::ground::Grounder;
use crate::ids::{Fluent, JobId, Map, RobotId, StepId, Table};
use crate::value::{Range, Ticks};
use timelines::{Step, Timelines};

/// How a job is done.
#[derive(Clone, Debug, Default)]
pub(crate) struct Work {
    pub steps: Vec<Step>,
    /// The final values that make its goal hold.
    pub protected: Vec<(Fluent, Range)>,
    /// The robot that begins it; none if it needs no step.
    pub lead: Option<RobotId>,
    /// Whether the robots at hand did not suffice.
    pub has_called_all: bool,
    /// Steps of other jobs, each with a step of this one that starts after its end.
    pub orderings: Vec<(StepId, StepId)>,
}

/// The work of each job; `None` while it is open.
pub(crate) type Assignment = Table<JobId, Option<Work>>;

pub(crate) struct Plan {
    pub timelines: Timelines,
    jobs: Assignment,
    /// The sum of the steps' costs.
    cost: Ticks,
    /// What the jobs were that have changed since the last commit.
    journal: Map<JobId, Option<Work>>,
}

impl Work {
    pub fn start(&self) -> Ticks {
        self.steps.iter().map(|step| step.start).min().unwrap_or(0)
    }

    pub(crate) fn end(&self) -> Ticks {
        self.steps.iter().map(Step::end).max().unwrap_or(0)
    }
}

impl Plan {
    /// All jobs are open.
    pub fn new(ground: &Grounder, jobs: usize) -> Self {
        let jobs = (0..jobs).map(|_| None).collect();
        Plan { timelines: Timelines::new(ground), jobs, cost: 0, journal: Map::default() }
    }

    /// Adds a job that is done without steps.
    pub(crate) fn add_job(&mut self) {
        self.jobs.push(Some(Work::default()));
    }

    pub(crate) fn jobs(&self) -> &Assignment {
        &self.jobs
    }

    pub fn steps(&self) -> impl Iterator<Item = &Step> {
        self.jobs.values().flatten().flat_map(|work| &work.steps)
    }

    pub fn makespan(&self) -> Ticks {
        self.timelines.makespan()
    }

    pub(crate) fn cost(&self) -> Ticks {
        self.cost
    }

    /// Replaces a job's work, and returns what it was.
    pub fn set(&mut self, ground: &Grounder, job: JobId, work: Option<Work>) -> Option<Work> {
        let old = self.lift(ground, job);
        self.journal.entry(job).or_insert_with(|| old.clone());
        self.put(ground, job, work);
        old
    }

    /// Gives a job that is done one more step.
    pub(crate) fn adopt(&mut self, ground: &Grounder, job: JobId, step: Step) {
        self.journal.entry(job).or_insert_with(|| self.jobs[job].clone());
        let step = Step { job, ..step };
        self.timelines.insert(ground, &step);
        self.cost += step.operator.cost;
        self.jobs[job].get_or_insert_default().steps.push(step);
    }

    /// Replaces all jobs' work.
    pub(crate) fn set_all(&mut self, ground: &Grounder, jobs: &Assignment) {
        let known = jobs.ids().count();
        for (position, job) in self.jobs.ids().enumerate() {
            // A part that has been split off since is done by its whole job there.
            self.set(ground, job, (position >= known).then(Work::default));
        }
        for (job, work) in jobs.iter() {
            self.put(ground, job, work.clone());
        }
    }

    /// Keeps the edits so far.
    pub(crate) fn commit(&mut self) {
        self.journal.clear();
    }

    /// Undoes the edits since the last commit.
    pub(crate) fn roll_back(&mut self, ground: &Grounder) {
        let journal = std::mem::take(&mut self.journal);
        for &job in journal.keys() {
            self.lift(ground, job);
        }
        for (job, work) in journal {
            self.put(ground, job, work);
        }
    }

    fn lift(&mut self, ground: &Grounder, job: JobId) -> Option<Work> {
        let work = self.jobs[job].take()?;
        for step in work.steps.iter().rev() {
            self.timelines.remove(ground, step);
            self.cost -= step.operator.cost;
        }
        for &(fluent, _) in &work.protected {
            self.timelines.unprotect(job, fluent);
        }
        Some(work)
    }

    fn put(&mut self, ground: &Grounder, job: JobId, work: Option<Work>) {
        for step in work.iter().flat_map(|work| &work.steps) {
            self.timelines.insert(ground, step);
            self.cost += step.operator.cost;
        }
        for &(fluent, range) in work.iter().flat_map(|work| &work.protected) {
            self.timelines.protect(job, fluent, range);
        }
        self.jobs[job] = work;
    }
}
