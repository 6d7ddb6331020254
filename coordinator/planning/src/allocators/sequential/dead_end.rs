//! Finds the award that has led the auction into a dead end, so that the next attempt can take it back.
//!
//! A robot that cannot put things down may have the best bid for slicing, and then keeps the knife that another lot
//! needs. Another order of the lots does not help there, but another winner does.

use std::collections::BTreeSet;

use lamma_planner::WorldState;

use crate::bidding::barred::Bar;
use crate::bidding::market::Market;
use crate::plan::draft::Draft;
use crate::plan::lots::Lot;
use crate::proof::unreachable::{is_unreachable, is_unreachable_from};

impl Market<'_> {
    /// The bar on the step after which the lot is unreachable, if other robots may be able to do that step's work.
    pub(super) fn bar_for(&self, lot: &Lot) -> Option<Bar> {
        let position = self.fatal_step(lot)?;
        let (step, lots) = (&self.draft.steps[position], &self.task.lots);
        let trace = self.draft.trace(self.model, &self.request.subgoals, lots);
        let served = Vec::from_iter(trace.serves[position].iter().map(|&served| &lots[served]));
        let is_alike = |member: &usize| self.classes.class[*member] == self.classes.class[step.agent];
        let members = BTreeSet::from_iter(self.request.available.iter().copied().filter(is_alike));
        let has_other_robots = |served: &&Lot| {
            let mut others = self.task.eligible(served.subgoal);
            others.retain(|member| !members.contains(member));
            !others.is_empty() && !is_unreachable(self.model, &self.focus, &served.goal, &others)
        };
        let subgoals = served.iter().map(|served| served.subgoal).collect();
        let is_replaceable = served.iter().all(has_other_robots);
        is_replaceable.then(|| Bar { act: step.action.act.clone(), members, subgoals })
    }

    /// The position of the first step after which the lot is unreachable in the relaxation.
    fn fatal_step(&self, lot: &Lot) -> Option<usize> {
        let is_open = |state: &WorldState| {
            !is_unreachable_from(self.model, &self.focus, state, &lot.goal, &self.request.available)
        };
        if self.draft.steps.is_empty() || is_open(&self.draft.state) {
            return None;
        }
        // No step makes more reachable in the relaxation, so the steps can be bisected.
        let lengths = Vec::from_iter(0..self.draft.steps.len());
        let open = lengths.partition_point(|&length| {
            Draft::of(self.model, self.draft.acts().take(length)).is_some_and(|prefix| is_open(&prefix.state))
        });
        open.checked_sub(1)
    }
}
