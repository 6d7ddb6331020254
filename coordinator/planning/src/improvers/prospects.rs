//! Cheap signs of how much an improver can gain on a plan: its distance from a lower bound, and how busy its robots
//! are. The improvers ask them before they start a costly search.

use std::sync::OnceLock;

use super::bottleneck;
use crate::plan::Plan;
use crate::plan::task::DecomposedTask;
use crate::proof::bound::critical_path::critical_path;

/// Below this share of the time at work, a team stands idle.
pub(super) const IDLE_TEAM: f64 = 0.35;
/// A plan of so many times the critical path, or the load of its bottleneck, is far above it. A lower value starts more
/// full searches that gain nothing.
const FAR_ABOVE: f64 = 2.0;
/// A makespan within this multiple of the lower bound is not worth a search: the excess is the gaps of 0.001 between
/// dependent steps.
const AT_THE_BOUND: f64 = 1.01;
/// A job with more work steps than a pick and a drop may be shared among robots.
const STEPS_OF_A_TRIP: usize = 2;

/// The [`critical_path`] of a task, worked out when it is first needed.
pub(crate) struct Prospects<'w, 'a> {
    task: &'w DecomposedTask<'a>,
    critical_path: OnceLock<Option<f64>>,
}

impl<'w, 'a> Prospects<'w, 'a> {
    pub fn new(task: &'w DecomposedTask<'a>) -> Self {
        Prospects { task, critical_path: OnceLock::new() }
    }

    fn critical_path(&self) -> Option<f64> {
        *self.critical_path.get_or_init(|| critical_path(self.task))
    }

    /// The lower bound of a first plan in a world with durations, or 0. Other worlds get theirs from the grounded task.
    pub fn bound(&self) -> f64 {
        let is_wanted = !self.task.model.timing.is_empty() && !self.task.request.is_repair();
        is_wanted.then(|| self.critical_path()).flatten().unwrap_or(0.0)
    }

    /// Whether no plan is noticeably better.
    pub(crate) fn is_at_the_bound(&self, plan: &Plan) -> bool {
        self.task.model.minimises_makespan() && plan.makespan() <= AT_THE_BOUND * self.bound()
    }

    /// Whether a plan is far above the critical path while robots stand idle, and no bottleneck explains that.
    pub(crate) fn is_poor(&self, plan: &Plan) -> bool {
        self.task.model.objective.is_makespan()
            && self.utilisation(plan) < IDLE_TEAM
            && self.critical_path().is_some_and(|bound| bound > 0.0 && plan.makespan() > FAR_ABOVE * bound)
            && plan.makespan() > FAR_ABOVE * bottleneck::load(self.task, plan)
    }

    /// The share of the makespan in which the robots work. No more robots are counted than there are trips (pairs of
    /// work steps, or lots), so that spare robots do not lower it.
    pub(crate) fn utilisation(&self, plan: &Plan) -> f64 {
        let DecomposedTask { model, request, lots, .. } = self.task;
        let work = plan.steps.iter().filter(|step| !model.is_move(&step.action.act));
        let trips = lots.len().max(work.count() / STEPS_OF_A_TRIP);
        let robots = request.available.len().min(trips).max(1);
        plan.score(model).work / (robots as f64 * plan.makespan())
    }
}
