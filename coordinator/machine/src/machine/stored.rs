//! How the journals of earlier releases are taken up.

use lamma_planning::plan::team_plan::TeamPlan;
use lamma_protocol::StepIndex;

use crate::machine::Coordinator;

impl Coordinator {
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
