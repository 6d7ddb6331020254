//! `--combiner lm`: a language model says which of the robots' plans waits for which.

use lamma_pddl::all;
use lamma_planner::WorldState;
use lamma_planning::mission::result::{DeviationCode, OutcomeKind};
use lamma_planning::plan::allocation::Allocation;

use crate::baselines::combiner::{Combination, Plans, combined_without_model};
use crate::baselines::merge::Merger;
use crate::language::question::Question;
use crate::machine::Coordinator;
use crate::machine::phase::Phase;

impl Coordinator {
    /// The job of combining the allocated plans from this state, if they can be taken one after the other.
    pub(crate) fn combining_job(&self, state: WorldState, allocation: &Allocation) -> Option<Question> {
        let mut merger = Merger::new(state);
        for (index, package) in allocation.packages.iter().enumerate() {
            let goal = self.interpreter.ground_condition(&package.goal).ok()?;
            merger.merge(&self.interpreter, index, package.member, package.fallback.as_ref()?, &goal).ok()?;
        }
        let (team, packages) = (self.config.team.clone(), allocation.packages.clone());
        let mut goal = self.final_goal();
        if self.has_arrivals() {
            goal =
                all(goal.conjuncts().into_iter().filter(|it| self.would_reach(&merger.state, it)).cloned());
        }
        let why = self.mission.first_plan.is_some().then(|| self.why());
        Some(Question::Combine(Box::new(Plans { team, merger, packages, goal }), why))
    }

    pub(crate) fn combined(&mut self, combined: Result<Box<Combination>, String>) {
        let Phase::Combining(_, allocation) = self.take_phase() else { return };
        match combined.map(|combined| *combined) {
            Ok(Combination { note: Some(why), .. }) if self.options.is_model_alone => {
                self.finish_without_model(
                    OutcomeKind::GaveUp,
                    format!("the language model did not combine the plans: {why}"),
                );
            }
            Ok(Combination { plan, end, note }) => {
                if let Some(why) = note {
                    let text = combined_without_model(&why);
                    self.deviate(DeviationCode::ModelReplaced, &text);
                    self.remark(text);
                }
                self.carry_out(plan, &allocation, end, allocation.lower_bound);
            }
            Err(why) => self.finish(OutcomeKind::Error, Some(format!("the combined plan is invalid: {why}"))),
        }
    }
}
