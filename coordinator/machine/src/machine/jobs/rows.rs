//! The result's rows: what has become of each job.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Name, Urgency};
use lamma_planner::WorldState;
use lamma_planning::jobs::index::{JobIndex, only_fact};
use lamma_planning::jobs::{Cause, Job, JobId, Jobs, Need, Reason, Wording};
use lamma_planning::mission::result::{ActionResult, JobResult, JobState};
use lamma_protocol::timing::{Rounding, Time};

use crate::machine::Coordinator;

impl Coordinator {
    pub(crate) fn job_results(&self, state: &WorldState) -> Vec<JobResult> {
        let (index, mut steps) = (self.job_index(), self.steps_by_job());
        let members =
            BTreeMap::from_iter(self.config.team.members.iter().map(|it| (&it.name, it.name.as_str())));
        let mut rows = Vec::new();
        for (id, job) in self.jobs().iter().filter(|(_, job)| !matches!(job.need, Need::FinalPlace(_))) {
            let is_done = self.is_certain(state, &job.ground);
            let steps = steps.remove(&id).filter(|_| is_done).unwrap_or_default();
            let mut robots = Vec::new();
            for name in steps.iter().flat_map(|step| std::iter::once(&step.robot).chain(&step.args)) {
                let member = members.get(&Name::new(name)).map(|&member| member.to_owned());
                robots.extend(member.filter(|member| !robots.contains(member)));
            }
            let mut end = steps.iter().map(|step| step.end()).reduce(f64::max);
            if is_aboard(job, &steps, &index) {
                end = Some(self.mission.jobs.dropped.get(&id).copied().unwrap_or(self.fleet.view.time()));
            }
            let arrived = self.arrival_of(job);
            let job_state = match job.need {
                _ if is_done => JobState::Done,
                _ if arrived.is_none() => JobState::Undiscovered,
                Need::Optional => JobState::Skipped,
                _ => JobState::Missed,
            };
            let start = steps.iter().map(|step| step.start).reduce(f64::min);
            let row = JobResult {
                state: job_state,
                robots,
                start,
                end,
                arrived,
                ..self.open_row(&index, job, &state.facts, state)
            };
            let reason =
                if is_done { self.lateness_of(&row) } else { Some(self.why_undone(id, job, arrived)) };
            rows.push(JobResult { reason, ..row });
        }
        rows
    }

    /// The row of a job for which nothing has been done.
    pub(crate) fn open_row(
        &self,
        index: &JobIndex,
        job: &Job,
        facts: &BTreeSet<GroundAtom>,
        numbers: &WorldState,
    ) -> JobResult {
        let fact = only_fact(&job.goal);
        let deadline = fact.as_ref().and_then(|fact| index.deadline(fact, numbers, 0.0)).map(|it| it.time);
        JobResult {
            name: job.name.clone(),
            state: JobState::Open,
            place: fact.as_ref().and_then(|fact| index.place(fact, facts)).map(Name::to_string),
            robots: Vec::new(),
            start: None,
            end: None,
            arrived: None,
            deadline: deadline.map(|time| Time::from_units(time - self.timing.gap_allowance).units()),
            reward: job.reward,
            reason: None,
            due: fact.and_then(|fact| self.timing.urgencies.get(&fact)?.due),
            mission: None,
            expected_end: None,
        }
    }

    /// Says how late a job has ended, or is expected to.
    pub(crate) fn lateness_of(&self, job: &JobResult) -> Option<String> {
        let (ends, end) =
            job.end.map(|end| ("ended", end)).or(job.expected_end.map(|end| ("will end", end)))?;
        let late = end - job.due?;
        let rounding = Rounding { is_in_seconds: self.timing.is_in_seconds };
        let wording = Wording { jobs: &Jobs::default(), rounding, gap_allowance: 0.0 };
        let unit = if self.timing.is_in_seconds { "" } else { " time units" };
        (late > Urgency::GRACE)
            .then(|| format!("{} {ends} {}{unit} after it was due", job.name, wording.span(late)))
    }

    fn steps_by_job(&self) -> BTreeMap<JobId, Vec<&ActionResult>> {
        let mut steps: BTreeMap<JobId, Vec<&ActionResult>> = BTreeMap::new();
        for step in &self.mission.history {
            step.jobs.iter().for_each(|&job| steps.entry(job).or_default().push(step));
        }
        steps
    }

    fn why_undone(&self, id: JobId, job: &Job, arrived: Option<f64>) -> String {
        let (wording, now) = (self.wording(), self.fleet.view.time());
        let Some(arrived) = arrived else {
            let finder = job.found_by.map_or("the job that finds it", |finder| &self.jobs()[finder].name);
            return format!("{finder} was not done");
        };
        match (self.mission.jobs.given_up.get(&id), job.subgoal) {
            // Once the rewards are given up, that holds for a job from its arrival on.
            (Some(reason), _) => {
                wording.reason(&job.name, &Reason { at: reason.at.max(arrived), ..reason.clone() })
            }
            _ if self.mission.first_plan.is_none() && now == 0.0 => "no plan was made".into(),
            (None, None) if job.need == Need::Optional => {
                wording.reason(&job.name, &Reason::new(0.0, Cause::NotWorthIt))
            }
            (None, None) if !self.subgoals().is_empty() => {
                "the reading of the instruction does not ask for it".into()
            }
            (None, _) => wording.unfinished(now, &self.lost_robots_of(id)),
        }
    }

    /// Notes the loads that have reached their places because their robots were lost there.
    pub(crate) fn note_dropped_loads(&mut self) {
        // The last plan need not have the job: a running step counts as done, until its robot is lost.
        let gone = self.lost_robots(self.fleet.roster.lost().iter().map(|agent| agent.index()));
        if gone.is_empty() {
            return;
        }
        let mut steps = self.steps_by_job();
        steps.retain(|job, steps| {
            let is_gone = |step: &&ActionResult| gone.iter().any(|robot| *robot == step.robot.as_str());
            !self.mission.jobs.dropped.contains_key(job) && steps.last().is_some_and(is_gone)
        });
        let (index, jobs) = (self.job_index(), self.jobs());
        let mut lost = Vec::from_iter(
            steps.iter().filter(|(job, steps)| is_aboard(&jobs[**job], steps, &index)).map(|it| *it.0),
        );
        let Some(state) =
            (!lost.is_empty()).then(|| self.fleet.view.world_state(&self.config.team)).flatten()
        else {
            return;
        };
        lost.retain(|&job| self.interpreter.holds(&state, &jobs[job].ground));
        let now = self.fleet.view.time();
        self.mission.jobs.dropped.extend(lost.into_iter().map(|job| (job, now)));
    }
}

/// Whether a job is a delivery, and the last of its steps has picked its load up.
fn is_aboard(job: &Job, steps: &[&ActionResult], index: &JobIndex) -> bool {
    let last = steps.iter().max_by(|a, b| a.end().total_cmp(&b.end()));
    last.is_some_and(|step| index.only_picks_loads_up(&Name::new(&step.action)))
        && job.ground.literals().iter().all(|literal| literal.holds && index.load(&literal.atom).is_some())
}
