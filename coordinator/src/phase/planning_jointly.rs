//! The whole team is planned for at once.

use lamma_protocol::AgentId;
use lamma_protocol::message::EventKind;

use crate::allocation::NoAllocation;
use crate::costs::{changes_numbers, compares_numbers};
use crate::job::CoordinatorJob;
use crate::joint::{JointInput, JointPlan};
use crate::machine::Coordinator;
use crate::phase::Phase;
use crate::result::{Origin, OutcomeKind};

/// What is kept back from the time limit to carry the plan out and to tell of it, in milliseconds.
const RESERVE_MS: u64 = 1_000;

impl Coordinator {
    pub(crate) fn plan_jointly(&mut self) {
        let (Some(understanding), Some(facts)) = (&self.mission.understanding, self.fleet.view.state())
        else {
            return;
        };
        // A frame shows facts and no numbers.
        let begun = self.fleet.view.frame().is_some_and(|frame| frame.applied() > 0);
        if begun && changes_numbers(&self.config.team.domain) {
            let why = "a plan that changes numbers has failed, and what they are now is not known";
            return self.finish(OutcomeKind::GaveUp, Some(why.into()));
        }
        if compares_numbers(&understanding.final_goal()) {
            let why = "the goal compares numbers: plan it with `lamma plan`, a team cannot be planned for it";
            return self.finish(OutcomeKind::GaveUp, Some(why.into()));
        }
        let spent = self.now.since_us(self.mission.began) / 1_000 + RESERVE_MS;
        let left = self.config.time_limit_ms.saturating_sub(spent).max(1);
        let input = JointInput {
            team: self.config.team.clone(),
            available: self.fleet.roster.available(),
            facts,
            goal: understanding.final_goal(),
            time_ms: left,
            makespan: self.config.makespan.clone(),
        };
        let job = self.spawn(CoordinatorJob::PlanJointly(Box::new(input)));
        self.enter(Phase::PlanningJointly(job));
    }

    pub(crate) fn planned_jointly(&mut self, plan: Result<Box<JointPlan>, NoAllocation>) {
        match plan {
            Ok(plan) => {
                let JointPlan { plan, allocation, end } = *plan;
                let bound = allocation.lower_bound;
                let acting = allocation.members_of(0);
                let names: Vec<String> = acting.iter().map(|&m| self.name_of(AgentId(m as u16))).collect();
                if !names.is_empty() {
                    self.event(EventKind::Note, format!("taking part: {}", names.join(", ")));
                }
                self.mission.details.plan.origin = Some(Origin::Joint);
                self.carry_out(plan, &allocation, end, bound);
            }
            Err(NoAllocation::Infeasible(why)) => self.infeasible(&why),
            Err(NoAllocation::NotThisWay(why) | NoAllocation::GaveUp(why)) => {
                self.finish(OutcomeKind::GaveUp, Some(why));
            }
        }
    }
}
