//! `--execute-plan`: the user's plan is the run's first. Later plans repair it as they would any other.

use std::sync::Arc;

use lamma_planning::plan::given::GivenPlan;

use crate::machine::Coordinator;
use crate::machine::phase::Phase;

impl Coordinator {
    /// Sets the plan that its options hold as text, before the first input.
    #[must_use]
    pub fn with_given_plan(self, plan: Option<GivenPlan>) -> Self {
        Coordinator { given_plan: plan.map(Arc::new), ..self }
    }

    /// The user's plan, unless it has been handed out.
    pub(crate) fn pending_given_plan(&self) -> Option<Arc<GivenPlan>> {
        self.given_plan.clone().filter(|_| self.mission.first_plan.is_none())
    }

    /// A robot that was lost before the given plan began is treated like one that is lost at its start.
    pub(crate) fn repair_for_absent_robots(&mut self) {
        let Phase::Executing(following) = &self.phase else { return };
        let available = self.fleet.roster.available();
        let is_absent =
            |member| !self.config.team.is_channel(member) && available.binary_search(&member).is_err();
        if following.plan.timeline.iter().any(|step| is_absent(step.member)) {
            self.replan("a robot in the supplied plan is not available");
        }
    }
}
