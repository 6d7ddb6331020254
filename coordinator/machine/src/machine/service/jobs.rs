//! What a standing team needs for its table of jobs.

use std::collections::BTreeSet;

use lamma_bidding::schema::named_objects;
use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_planning::jobs::index::JobIndex;
use lamma_planning::jobs::{Jobs, Scene};
use lamma_planning::mission::result::JobResult;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::AgentId;
use lamma_protocol::message::{Act, Book};
use lamma_protocol::status::{Attempt, ShareStage};

use super::{Activity, ServiceView};

impl ServiceView {
    /// The rows that the team has accepted, once the arbiter has told of them.
    pub fn book(&self) -> Option<&Book> {
        Some(&self.view().objects()?.book)
    }

    /// The objects that the task of the present plan names.
    pub fn planned_objects(&self) -> BTreeSet<Name> {
        let task = self.core.mission.understanding.as_ref().filter(|_| self.activity() != Activity::Idle);
        task.map_or_default(|task| named_objects(&task.goal.joint()))
    }

    pub fn job_index(&self) -> &JobIndex {
        self.index.get_or_init(|| self.core.job_index())
    }

    /// The wall time of a unit of [`Self::site_time`], in milliseconds.
    pub fn site_unit_ms(&self) -> f64 {
        self.tempo().declared_rate.map_or(1e3, |unit_us| unit_us / 1e3)
    }

    /// The logical time of a simulated team. With executors, it is the real time since the team's first start.
    pub fn site_time(&self) -> f64 {
        match self.view().status().has_executors {
            true => self.now().0 as f64 / 1e3 / self.site_unit_ms(),
            false => self.logical_time(),
        }
    }

    /// The jobs of a mission, each with its goal and its row while it is open.
    pub fn jobs_of(&self, mission: &MissionSpec) -> Vec<(Condition, JobResult)> {
        let (core, index) = (&self.core, self.job_index());
        let state = || self.world_state();
        let hidden = core.hidden.0.keys().cloned().collect();
        let scene = Scene { interpreter: &core.interpreter, index, state: &state, hidden };
        let jobs = Jobs::of(&scene, &mission.goal, None);
        let rewards = self.rewards.get_or_init(|| core.rewards());
        let facts = self.view().last_known_facts();
        let row = |(_, job): (_, &lamma_planning::jobs::Job)| {
            let row = JobResult {
                reward: rewards.get(&job.goal).copied(),
                ..core.open_row(index, job, facts, &Default::default())
            };
            (job.goal.clone(), row)
        };
        jobs.iter().map(row).collect()
    }

    /// For each goal: whether it holds in the newest frame.
    pub fn hold_now(&self, goals: &[&Condition]) -> Vec<bool> {
        let (facts, state) =
            (self.view().last_known_facts(), std::cell::LazyCell::new(|| self.world_state()));
        let holds = |goal: &&Condition| match lamma_planning::jobs::index::only_fact(goal) {
            // A copy of a large world's state takes long.
            Some(fact) if !self.interpreter().has_axioms() => facts.contains(&fact),
            _ => state.as_ref().is_some_and(|state| self.reaches(state, goal)),
        };
        goals.iter().map(holds).collect()
    }

    /// Says how late a job has ended, or is expected to.
    pub fn lateness_of(&self, job: &JobResult) -> Option<String> {
        self.core.lateness_of(job)
    }

    /// The open attempt that occupies a robot: its own first one, or that of a crew in which its share has not ended.
    pub fn attempt_of(&self, agent: AgentId) -> Option<&Attempt> {
        let status = self.view().status();
        let share =
            status.shares.iter().find(|it| it.attempt.agent == agent && it.stage != ShareStage::Ended);
        status.attempts.iter().find(|it| it.agent == agent || share.is_some_and(|share| share.of == it.id))
    }

    /// The robots that take part in a step.
    pub fn robots_in(&self, act: &Act) -> Vec<Name> {
        let act = ground_act(act);
        let participants = self.team().participants(&act).iter();
        let crew = participants
            .enumerate()
            .filter(|(seat, it)| *seat == 0 || self.is_project() && self.team().member(it).is_some());
        let mut robots = Vec::new();
        for (_, robot) in crew.filter(|_| !self.team().is_equipment_action(&act.action)) {
            if !robots.contains(robot) {
                robots.push(robot.clone());
            }
        }
        robots
    }
}
