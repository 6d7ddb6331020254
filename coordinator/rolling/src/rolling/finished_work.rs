//! Takes work out of the jobs once another mission has done it, so that no robot sets out for it.

use lamma_planning::operations::{Errand, Stage};

use super::RollingPlan;

impl RollingPlan {
    /// Drops the stages whose result holds for good in the projection. If the step that has achieved it is taken back and
    /// not done again, a job that lacks the stage comes to nothing, and its mission is bid for again.
    pub(super) fn drop_finished_work(&mut self) {
        if !self.results.has_permanent() {
            return;
        }
        let is_finished = |stage: &Stage| matches!(&stage.errand, Errand::Act(act) if self.results.is_done_for_good(act, &self.projection.state));
        let mut changed = Vec::new();
        // Other jobs count on the very stages of a hand-over and of the sequence.
        for (&id, job) in self.jobs.iter_mut().filter(|(_, job)| job.partner.is_none()) {
            let (mut is_changed, mut is_over) = (false, false);
            for (recipe, stages) in job.offer.recipes.iter_mut().enumerate() {
                let first = match job.begun {
                    Some(begun) if begun.recipe != recipe => continue,
                    Some(begun) => begun.stages,
                    None => 0,
                };
                if stages[first..].iter().any(is_finished) && !self.sequence.has(id) {
                    let rest = stages.split_off(first);
                    stages.extend(rest.into_iter().filter(|stage| !is_finished(stage)));
                    is_changed = true;
                    is_over |= stages.len() == first;
                }
            }
            if is_changed {
                changed.push((id, job.mission, is_over));
            }
        }
        for (id, mission, is_over) in changed {
            self.work_log.forget(mission);
            if is_over {
                self.jobs.remove(id);
                self.dispatcher.remove(id);
            } else {
                self.enter(id);
            }
        }
    }
}
