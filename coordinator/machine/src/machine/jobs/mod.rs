//! The mission's table of jobs in the coordinator: which steps do each job, why one was given up, and the result's rows.

mod duties;
mod reasons;
mod rows;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_pddl::Formula;
use lamma_planning::jobs::index::JobIndex;
use lamma_planning::jobs::{JobId, Jobs, Reason, Scene, Wording};
use lamma_planning::mission::Mission;
use lamma_planning::mission::understand::MissionSpec;
use lamma_protocol::StepIndex;
use lamma_protocol::timing::Rounding;
use serde::{Deserialize, Serialize};

use super::Coordinator;

pub use reasons::Shortfall;

/// What the plans so far have made of the jobs. The table itself follows from the mission, and is not journalled.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct JobProgress {
    /// The steps of the last plan that do a job, sorted: the member, its step and the job.
    pub duties: Vec<(usize, StepIndex, JobId)>,
    /// The robots of each job in the last plan that had any.
    pub robots: BTreeMap<JobId, BTreeSet<usize>>,
    pub given_up: BTreeMap<JobId, Reason>,
    /// The loads that a lost robot has delivered by dropping them, each with the time of that.
    pub dropped: BTreeMap<JobId, f64>,
}

impl Coordinator {
    /// Says, before the first input, that the task was generated from a site file.
    #[must_use]
    pub fn with_site(self, is_site: bool) -> Self {
        Coordinator { is_site, ..self }
    }

    /// The table, which is built when it is first needed. That must be after the team has joined.
    pub(crate) fn jobs(&self) -> &Arc<Jobs> {
        self.mission.table.get_or_init(|| Arc::new(self.table()))
    }

    pub(crate) fn job_index(&self) -> JobIndex {
        JobIndex::new(&self.config.team, &self.timing)
    }

    pub(crate) fn wording(&self) -> Wording<'_> {
        Wording {
            jobs: self.jobs(),
            rounding: Rounding { is_in_seconds: self.timing.is_in_seconds },
            gap_allowance: self.timing.gap_allowance,
        }
    }

    /// The reward of each job of the world that has one, by its goal.
    pub(crate) fn rewards(&self) -> BTreeMap<lamma_pddl::ast::Condition, f64> {
        let prices = self.constraints.prices();
        let formulas = self.constraints.formulas.iter().filter(|_| self.has_timed_rewards());
        let preferences = formulas.flat_map(Formula::preferences);
        preferences.filter_map(|(_, name, formula)| Some((formula.as_goal()?, *prices.get(name)?))).collect()
    }

    pub(crate) fn set_mission(&mut self, mission: MissionSpec) {
        self.mission.understanding = Some(mission);
        self.mission.table.take();
    }

    fn table(&self) -> Jobs {
        let (mission, team) = (self.mission.understanding.as_ref(), &self.config.team);
        let scene = Scene {
            interpreter: &self.interpreter,
            index: &self.job_index(),
            state: &|| self.fleet.view.world_state(team),
            hidden: self.hidden.0.keys().cloned().collect(),
        };
        let is_own_goal = self.has_preferences() || self.options.given_plan.is_some();
        let mut rewards = Cow::Borrowed(&*self.constraints);
        if is_own_goal && matches!(self.config.mission, Mission::Divide(None)) {
            // An instruction selects its optional jobs.
            let preference = |(name, formula): (_, Formula)| Formula::Preference(name, Box::new(formula));
            rewards.to_mut().formulas = self.preferences().iter().cloned().map(preference).collect();
        }
        let jobs = match self.score() {
            Some(required) => Jobs::of(&scene, required, is_own_goal.then_some(&*rewards)),
            None => Jobs::default(),
        };
        let subgoals = mission.map_or(&[][..], |mission| &mission.subgoals);
        let jobs = jobs.planned_as(&scene, subgoals, self.arrivals.times()).found_by(&self.found_by);
        if self.is_site { jobs.of_site(&team.domain) } else { jobs }
    }
}
