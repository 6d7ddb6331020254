//! How the journals of earlier releases are taken up.

use lamma_planner::GroundAct;
use lamma_planning::jobs::{Cause, Reason};
use lamma_planning::plan::team_plan::TeamPlan;
use lamma_protocol::StepIndex;

use crate::machine::Coordinator;
use crate::machine::phase::Phase;

impl Coordinator {
    /// Journals up to edec5973 do not say which job a step does, and have each reason as text. This makes up for that once
    /// the world state is known.
    pub(super) fn attribute_stored_steps(&mut self) {
        if !self.journal.lacks_jobs || !self.fleet.view.is_readable() {
            return;
        }
        self.journal.lacks_jobs = false;
        let (index, jobs) = (self.job_index(), self.jobs().clone());
        let history = self.mission.history.iter();
        let acts = Vec::from_iter(
            history.map(|it| GroundAct::new(&it.action, std::iter::once(&it.robot).chain(&it.args))),
        );
        for (position, job) in self.sure_duties(&acts, None, &index) {
            self.mission.history[position].jobs.push(job);
        }
        self.journal.steps = 0;
        let running =
            if let Phase::Executing(following) = &self.phase { Some(&following.plan) } else { None };
        if let Some(plan) = running.or(self.mission.closing.as_ref()).cloned() {
            self.note_duties(&plan, None, &index);
        }
        for part in &self.mission.left_out {
            for job in part.facts.iter().filter_map(|fact| jobs.find(fact)) {
                self.mission
                    .jobs
                    .given_up
                    .insert(job, Reason::new(0.0, Cause::Explained { text: part.why.clone() }));
            }
        }
    }

    /// A journal of 0.1.8 has no state to replay from. For the plan that it ends in, an intermediate sub-goal counts as
    /// reached once its packages are done.
    pub(super) fn trust_plan(&mut self, plan: &TeamPlan, done: &[StepIndex]) {
        let Some(understanding) = &self.mission.understanding else { return };
        for (s, _) in understanding.subgoals.iter().enumerate().filter(|(_, subgoal)| !subgoal.lasting) {
            let mut ends = plan.ends.iter().filter(|e| e.subgoals.contains(&s)).peekable();
            if ends.peek().is_some() && ends.all(|e| done.get(e.member) >= Some(&e.done)) {
                self.mission.reached_on_the_way.insert(s);
            }
        }
    }
}
