//! `--combiner lm`: a language model says which of the robots' plans waits for which.

use lamma_planner::WorldState;

use crate::job::{CombineInput, CoordinatorJob};
use crate::machine::Coordinator;
use crate::machine::phase::Phase;
use crate::mission::result::OutcomeKind;
use crate::optimise::shorten::{Combined, Shorten};
use crate::plan::allocation::Allocation;
use crate::plan::merge::Merger;

impl Coordinator {
    /// The job of combining the allocated plans from this state, if they can be taken one after the other.
    pub(crate) fn combining_job(&self, state: WorldState, allocation: &Allocation) -> Option<CoordinatorJob> {
        let mut merger = Merger::new(state);
        for (index, package) in allocation.packages.iter().enumerate() {
            let goal = self.interpreter.ground_condition(&package.goal).ok()?;
            merger.merge(&self.interpreter, index, package.member, package.fallback.as_ref()?, &goal).ok()?;
        }
        let (available, limits) = (self.fleet.roster.available(), self.config.makespan.clone());
        Some(CoordinatorJob::Combine(Box::new(CombineInput {
            team: self.config.team.clone(),
            merger,
            packages: allocation.packages.clone(),
            goal: self.final_goal(),
            shorten: Shorten { available, bound: allocation.lower_bound, wanted: None, limits },
            model_combines: true,
        })))
    }

    pub(crate) fn combined(&mut self, combined: Result<Box<Combined>, String>) {
        let Phase::Combining(_, allocation) = self.take_phase() else { return };
        match combined.map(|combined| *combined) {
            Ok(Combined { plan, end, bound, note, .. }) => {
                note.into_iter().for_each(|note| self.remark(note));
                self.carry_out(plan, &allocation, end, bound);
            }
            Err(why) => self.finish(OutcomeKind::Error, Some(format!("the combined plan fails: {why}"))),
        }
    }
}
