//! Bids for several lots at once: a robot that can carry two things may do two errands on one way.

use std::collections::BTreeSet;

use crate::bidding::market::{Market, View};
use crate::plan::draft::Draft;
use crate::plan::lots::Lot;

/// Lots in one bundle, and steps replayed for all bundles together.
const MOST_LOTS: usize = 8;
const REPLAYED: usize = 200_000;

impl Market<'_> {
    /// Has the robot that ends last bid for all its lots together, for as long as that helps.
    pub(crate) async fn bundle(&mut self) {
        let (mut asked, goal) = (BTreeSet::new(), self.task.final_goal());
        for _ in 0..REPLAYED / self.draft.steps.len().max(1) {
            let members = self.request.available.iter().copied();
            let Some(last) = members.max_by(|&a, &b| self.draft.free(a).total_cmp(&self.draft.free(b)))
            else {
                return;
            };
            let own: Vec<usize> =
                self.task.wanted().filter(|&lot| self.bid_records[lot].winners.contains(&last)).collect();
            if !asked.insert(last) || !(2..=MOST_LOTS).contains(&own.len()) {
                return;
            }
            let others = self.draft.acts().filter(|act| act.args[0] != *self.model.name(last));
            let Some(mut draft) = Draft::of(self.model, others) else { return };
            let bundle = Lot::all(own.iter().map(|&lot| &self.task.lots[lot]));
            let bids = self.ask(&[(last, &bundle)], &draft.state, View::Focused).await;
            match bids.iter().flatten().find_map(|acts| draft.trial(self.model, acts)) {
                Some(trial)
                    if goal.holds(self.model, &trial.state)
                        && trial.end < self.draft.free(last)
                        && draft.cost + trial.cost <= self.draft.cost =>
                {
                    draft.append(trial);
                    self.draft = draft;
                }
                _ => return,
            }
        }
    }
}
