//! A first plan: the open jobs are inserted in a few ways, and the best result is kept.

use super::insert::{Offer, Style};
use super::{Editor, Incumbent};
use crate::ids::JobId;
use crate::plan::timeline::Owner;
use crate::plan::timelines::Step;
use crate::value::{Change, NEVER, Ticks};

/// How often a first plan is begun anew, with the jobs that have failed in front.
const MOST_RESTARTS: usize = 4;
/// A first plan may take so much search effort, and more for each job that has got a bid. Deliveries take a small
/// part of that. Where bids cost more, few edits would fit into the effort, and forward search does better.
const PATIENCE: u64 = 2_000_000;

/// Each job goes to the best of a few bidders.
const BY_BIDS: Style = Style {
    bidders: 3,
    noise: 0.0,
    horizon: NEVER,
    uses_own_gaps: false,
    gap: None,
    keeps_reserve: true,
    has_helper: false,
    is_chronological: false,
    is_persistent: true,
    budget: 400_000,
};

impl Editor<'_> {
    /// With `may_give_up`, nothing is inserted where bids fail or are costly, and the result is `false`.
    pub(crate) fn construct(&mut self, may_give_up: bool) -> bool {
        self.patience = may_give_up.then(|| self.model.ground.search_effort() + PATIENCE);
        let has_tried_all = self.try_first_plans(may_give_up);
        self.patience = None;
        has_tried_all
    }

    fn try_first_plans(&mut self, may_give_up: bool) -> bool {
        let mut order = self.open_jobs();
        let Some(ends) = self.survey(&offers(&order), Style { keeps_reserve: false, ..BY_BIDS }, may_give_up)
        else {
            return false;
        };
        let load = ends.iter().sum::<Ticks>() / ends.len().max(1) as Ticks * order.len() as Ticks
            / self.scorer.robots as Ticks;
        self.scorer.reference = ends.into_iter().fold(load.max(1), Ticks::max) as f64;
        // Goals that hold come first, so that they are protected.
        order.sort_by_cached_key(|&job| {
            let holds = self.jobs[job]
                .goal
                .evaluate(&|fluent| self.plan.timelines.final_value(fluent), &mut Vec::new());
            (!holds, self.jobs[job].penalty.is_some(), self.rank(job))
        });
        let mut best = self.incumbent();
        for _ in 0..=MOST_RESTARTS {
            let plan = self.first_plan(&order, BY_BIDS);
            let before = order.clone();
            order.sort_by_key(|&job| plan.jobs[job].is_some() || self.jobs[job].penalty.is_some());
            let is_last = plan.score.missing == 0 || order == before;
            if plan.score < best.score {
                best = plan;
            }
            if is_last {
                break;
            }
        }
        if self.patience.is_some_and(|patience| self.model.ground.search_effort() >= patience) {
            return false;
        }
        let plan = self.first_plan(&order, Style { is_chronological: true, ..BY_BIDS });
        if plan.score < best.score {
            best = plan;
        }
        if self.speeds_differ() {
            let plan = self.first_plan(&order, Style { has_helper: true, is_chronological: true, ..BY_BIDS });
            self.hands_over = plan.score < best.score;
            if self.hands_over {
                best = plan;
            }
        }
        self.restore(&best);
        true
    }

    /// Whether robots wait for each other or for machines, share out a total, or jobs undo what others restore.
    pub(crate) fn has_teamwork(&self) -> bool {
        self.plan.jobs().iter().filter(|&(job, _)| !self.is_fixed[job]).any(|(job, work)| {
            let own = &self.jobs[job];
            let Some(work) = work else { return false };
            let is_shared = |step: &Step| step.operator.robots[..] != work.lead.as_slice()[..];
            let restores = |step: &Step| {
                step.operator.writes.iter().any(|write| {
                    let goals = self.plan.timelines.of(write.fluent).reads().iter().rev();
                    goals.take_while(|read| read.until == NEVER).any(|read| {
                        matches!(write.change, Change::Set(value) if !read.range.contains(value))
                            && read.owner != Owner::Goal(job)
                            && self.model.ground.robot_in(write.fluent).is_none()
                    })
                })
            };
            own.is_landmark
                || own.is_part
                || own.increment.is_some()
                || work.steps.iter().any(|step| is_shared(step) || restores(step))
        })
    }

    /// The plan with these jobs inserted. The present one stays as it is.
    fn first_plan(&mut self, order: &[JobId], style: Style) -> Incumbent {
        self.insert(&offers(order), style);
        let plan = self.incumbent();
        self.plan.roll_back(&self.model.ground);
        if plan.score.missing == 0 {
            self.patience = None;
        }
        plan
    }

    /// Whether some robot usually takes half as long again as another to get somewhere.
    fn speeds_differ(&self) -> bool {
        let paces = || self.model.paces();
        paces().min().zip(paces().max()).is_some_and(|(least, most)| 2 * most > 3 * least)
    }
}

fn offers(jobs: &[JobId]) -> Vec<Offer> {
    jobs.iter().map(|&job| Offer { job, lead: None, is_displaced: false }).collect()
}
