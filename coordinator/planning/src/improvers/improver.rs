//! The [`Improver`] trait, through which the auction's pipeline runs each search for a better plan, and the adapters
//! for the searches in `optimise`.

use std::pin::Pin;

use lamma_planner::Countdown;

use super::prospects::{IDLE_TEAM, Prospects};
use crate::allocators::report::{Report, Shape};
use crate::bidding::market::Market;
use crate::optimise::{self, GroundedTask, Hints, Optimiser};
use crate::plan::Plan;
use crate::plan::request::Effort;
use crate::plan::stages::PlanningStage;
use crate::plan::task::DecomposedTask;

/// An improver at work. It pauses whenever it needs the robots, and says in the end whether it has searched at all.
pub(crate) type Improving<'s> = Pin<Box<dyn Future<Output = bool> + Send + 's>>;

/// A way to a better plan, or to a better lower bound.
pub(crate) trait Improver: Sync {
    fn stage(&self) -> PlanningStage;

    /// Whether it suits the objective, and what the allocator has reported.
    fn applies(&self, work: &Improvement<'_, '_>) -> bool {
        work.has_plain_objective()
    }

    /// Replaces the plan only by a valid and better one. It leaves a task alone that it does not suit.
    fn improve<'s>(&'s self, work: &'s mut Improvement<'_, '_>) -> Improving<'s>;
}

/// The best plan so far, and what the improvers share.
pub(crate) struct Improvement<'w, 'a> {
    pub plan: Plan,
    pub market: &'w mut Market<'a>,
    pub report: &'w mut Report,
    /// The task as the allocator has left it. The market's may lose or gain preferences.
    pub task: &'w DecomposedTask<'a>,
    pub grounded: Option<GroundedTask<'w>>,
    pub prospects: Prospects<'w, 'a>,
    pub countdown: Countdown,
}

impl Improvement<'_, '_> {
    /// Whether the plan is judged by its own steps at the robots' usual speeds, which most searches assume.
    fn has_plain_objective(&self) -> bool {
        !self.task.model.minimises_service && self.task.model.paces.is_empty()
    }

    /// False if the plan comes from a search that prices waiting. The scheduler does not see the waits in traffic.
    pub(super) fn is_open_to_small_moves(&self) -> bool {
        !self.report.is_scheduled_as(Shape::Project)
            || self.report.has_traffic
            || self.task.request.effort == Effort::Thorough
    }
}

/// Grounds a small task once for all [`Optimiser`]s, which gives a first lower bound.
pub(crate) struct Grounding;

impl Improver for Grounding {
    fn stage(&self) -> PlanningStage {
        PlanningStage::Grounding
    }

    fn improve<'s>(&'s self, work: &'s mut Improvement<'_, '_>) -> Improving<'s> {
        let market = &*work.market;
        // Insertion has weighed the preferences that it leaves out, and a search for a fixed goal would not.
        let has_chosen_goals =
            work.report.allocator == PlanningStage::Insertion.name() && !market.task.left_out.is_empty();
        if !has_chosen_goals {
            let hints = Hints {
                focus: &market.focus,
                bidders: market.bidders(),
                is_scheduled: work.report.is_scheduled(),
            };
            work.grounded = GroundedTask::around(work.task, &mut work.plan, &hints, work.countdown);
        }
        Box::pin(std::future::ready(work.grounded.is_some()))
    }
}

impl<T: Optimiser> Improver for T {
    fn stage(&self) -> PlanningStage {
        Optimiser::stage(self)
    }

    fn improve<'s>(&'s self, work: &'s mut Improvement<'_, '_>) -> Improving<'s> {
        let has_searched = work.grounded.as_mut().is_some_and(|task| task.optimise(self, &mut work.plan));
        Box::pin(std::future::ready(has_searched))
    }
}

/// The temporal planner's local search.
pub(crate) struct LocalSearch;

impl Improver for LocalSearch {
    fn stage(&self) -> PlanningStage {
        PlanningStage::LocalSearch
    }

    /// It does not see the running steps, and would take longer than all other stages of an arrival together.
    fn applies(&self, work: &Improvement<'_, '_>) -> bool {
        work.has_plain_objective() && work.is_open_to_small_moves() && !work.task.request.is_online
    }

    fn improve<'s>(&'s self, work: &'s mut Improvement<'_, '_>) -> Improving<'s> {
        let market = &*work.market;
        let is_idle = work.prospects.utilisation(&work.plan) < IDLE_TEAM;
        // In traffic, nearly every edit of a single step makes robots collide.
        let has_searched = !work.report.has_traffic
            && !work.prospects.is_at_the_bound(&work.plan)
            && optimise::improve_locally(
                &market.task,
                &mut work.plan,
                work.report.is_scheduled(),
                is_idle,
                work.countdown,
            );
        Box::pin(std::future::ready(has_searched))
    }
}
