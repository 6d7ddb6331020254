//! Writes the coordinator's entries of the event log: reports heard, the understood mission, plans and the outcome.

use lamma_pddl::multi_agent::own_name;
use lamma_planning::jobs::index::JobIndex;
use lamma_planning::jobs::index::only_fact;
use lamma_planning::mission::result::RunResult;
use lamma_planning::plan::team_plan::{PackageEnd, TeamPlan, TimedStep};
use lamma_protocol::Output;
use lamma_protocol::message::{Report, Step};
use lamma_protocol::record::{Entry, Gate, Outcome, Plan, PlannedStep, Subtask, Understood};

use crate::machine::Coordinator;

impl Coordinator {
    pub(crate) fn write(&mut self, entry: Entry) {
        self.outbox.outputs.push_back(Output::Record(Box::new(entry)));
    }

    /// Logs a robot's report that differs from its last one.
    pub(crate) fn write_heard(&mut self, robot: String, report: &Report) {
        let (planned, done) = (report.plans.len() as u32, report.done.0);
        self.write(Entry::Heard { robot, epoch: report.epoch.0, planned, done });
    }

    /// Logs the understood mission, if there is one.
    pub(crate) fn write_understanding(&mut self) {
        let Some(understanding) = &self.mission.understanding else { return };
        let id = |&s: &usize| understanding.subgoals[s].id.clone();
        let subtasks = understanding.subgoals.iter().map(|subgoal| Subtask {
            id: subgoal.id.clone(),
            text: subgoal.text.clone(),
            goal: subgoal.goal.to_string(),
            after: subgoal.after.iter().map(id).collect(),
            words: subgoal.words.clone(),
        });
        self.write(Entry::Understood(Understood {
            subtasks: subtasks.collect(),
            assumptions: understanding.assumptions.iter().map(ToString::to_string).collect(),
            bans: understanding.bans.iter().map(ToString::to_string).collect(),
        }));
        if let Some(text) = &self.mission.details.understood.read_back {
            self.write(Entry::ReadBack { text: text.clone() });
        }
    }

    fn subtask(&self, subgoal: usize) -> String {
        let subgoals = self.mission.understanding.as_ref().map_or(&[][..], |u| &u.subgoals);
        subgoals.get(subgoal).map_or_else(String::new, |s| s.id.clone())
    }

    /// Logs the plan that is about to be carried out, with its duties.
    pub(crate) fn write_team_plan(&mut self, plan: &TeamPlan, bound: f64, index: &JobIndex) {
        let mut ends: Vec<Vec<&PackageEnd>> = vec![Vec::new(); plan.steps.len()];
        plan.ends.iter().filter(|end| !end.idle).for_each(|end| ends[end.member].push(end));
        let mut steps = Vec::new();
        for timed in &plan.timeline {
            // The way to a place is no job, even if the goal names that place.
            let own = self.duties_of(timed).map(|job| &self.jobs()[job]);
            let work = own.filter(|job| !only_fact(&job.goal).is_some_and(|fact| index.is_position(&fact)));
            let jobs = work.map(|job| job.name.clone()).collect();
            steps.push(PlannedStep { jobs, ..self.planned_step(plan, timed, &ends[timed.member]) });
        }
        self.write(Entry::Plan(Plan { epoch: self.fleet.epoch.0, makespan: plan.makespan, bound, steps }));
    }

    /// A step as the log has it. `ends` tell where each job (*package*) of the step's member ends.
    fn planned_step(&self, plan: &TeamPlan, timed: &TimedStep, ends: &[&PackageEnd]) -> PlannedStep {
        let robot = self.config.team.members[timed.member].name.to_string();
        let own = |text: &String| own_name(text, &robot).to_string();
        let step: Option<&Step> = plan.steps[timed.member].get(timed.index.index());
        let gates = step.into_iter().flat_map(|step| &step.gates);
        let gate = |gate: &lamma_protocol::message::Gate| Gate {
            robot: self.name_of(gate.agent),
            step: gate.done.0,
        };
        // The package that it is part of is the first of its member that ends after it.
        let package = ends.iter().filter(|end| end.done > timed.index).min_by_key(|end| end.done);
        let served = package.map_or(&[][..], |end| match &end.restores {
            Some(subgoal) => std::slice::from_ref(subgoal),
            None => &end.subgoals,
        });
        PlannedStep {
            step: timed.index.0 + 1,
            start: timed.start,
            duration: timed.duration,
            action: own(&timed.act.action),
            args: timed.act.args.iter().skip(1).map(own).collect(),
            after: gates.map(gate).collect(),
            subtasks: served.iter().map(|&s| self.subtask(s)).collect(),
            jobs: Vec::new(),
            robot,
        }
    }

    pub(crate) fn write_outcome(&mut self, result: &RunResult) {
        let metrics = &result.metrics;
        let always = [("sr", Some(metrics.sr)), ("gcr", Some(metrics.gcr)), ("exe", Some(metrics.exe))];
        let metrics = always.into_iter().chain([("ru", metrics.ru), ("eff", metrics.eff)]);
        self.write(Entry::Outcome(Outcome {
            outcome: result.outcome.name().into(),
            reason: result.reason.clone(),
            total: result.goal.total as u32,
            reached: result.goal.reached as u32,
            missing: result.goal.missing.clone(),
            makespan: result.plan.makespan,
            bound: result.plan.makespan_lower_bound,
            metrics: metrics.filter_map(|(name, value)| Some((name.to_string(), value?))).collect(),
            jobs: result.jobs.clone(),
        }));
    }
}
