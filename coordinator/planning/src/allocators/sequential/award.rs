//! Awarding lots: the winner's bid becomes part of the team's plan.

use std::collections::BTreeSet;

use super::assignment::Slot;
use crate::bidding::classes::own_states;
use crate::bidding::market::{Market, View};
use crate::plan::draft::Draft;
use crate::plan::lots::Lot;

/// Robots that are asked at once in an open call.
const OPEN_CALL: usize = 4;
/// A bid that takes this much longer than estimated has to compete in an open call.
const OVERRUN: f64 = 1.5;

impl Market<'_> {
    /// Has the robots of these slots bid from where the plan leaves them, and awards. Gives the lots without a bid.
    /// A bid of the survey stands, unless its robot has `moved` since.
    pub(crate) async fn award_slots(&mut self, mut slots: &[Slot], mut moved: BTreeSet<usize>) -> Vec<usize> {
        let mut unsold = Vec::new();
        while !slots.is_empty() {
            // Different robots bid side by side, from the same state.
            let mut robots = BTreeSet::new();
            let (batch, rest) =
                slots.split_at(slots.iter().take_while(|slot| robots.insert(slot.robot)).count());
            slots = rest;
            let stale = |slot: &&Slot| {
                !moved.insert(slot.robot) || !self.bid_records[slot.job].bids.contains_key(&slot.robot)
            };
            let stale: Vec<&Slot> = batch.iter().filter(stale).collect();
            let calls: Vec<(usize, &Lot)> =
                stale.iter().map(|slot| (slot.robot, &self.task.lots[slot.job])).collect();
            let bids = self.ask(&calls, &self.draft.state, View::Focused).await;
            for (slot, bid) in stale.into_iter().zip(bids) {
                self.enter(slot.job, &self.task.lots[slot.job].clone(), slot.robot, bid);
            }
            for slot in batch {
                match self.winning_bid(slot).await {
                    Some(trial) => self.award(slot.job, trial),
                    None => unsold.push(slot.job),
                }
            }
        }
        unsold
    }

    async fn winning_bid(&mut self, slot: &Slot) -> Option<Draft> {
        let lot = self.task.lots[slot.job].clone();
        if lot.holds(self.model, &self.draft.state) {
            return self.trial(&lot, &[]);
        }
        let bid = self.bid_records[slot.job].bids.get(&slot.robot);
        let mut trial = bid.and_then(|(acts, _)| self.trial(&lot, acts));
        if trial.is_none() && bid.is_some() {
            // It conflicts with a plan awarded since. Only this robot plans again.
            trial = self.best_of(slot.job, &lot, &[slot.robot], View::Focused).await;
        }
        let pace = self.model.pace(slot.robot);
        if trial.as_ref().is_some_and(|trial| pace * trial.work() <= slot.time * OVERRUN + 2.0) {
            return trial;
        }
        let other = self.open_call(slot.job, &lot, View::Focused).await;
        Draft::best(self.model, trial.into_iter().chain(other))
    }

    /// The bid that ends first, of the robots that are expected to end first and those that the lot is tied to.
    pub(crate) async fn open_call(&mut self, index: usize, lot: &Lot, view: View) -> Option<Draft> {
        let own = own_states(self.model, &self.draft.state);
        let twin = self.twins(&own);
        let eligible = self.contenders(index);
        let mut ranked: Vec<(bool, f64, usize)> = Vec::new();
        for &member in &eligible {
            let profile = self.profile_for(index, member, &own[member]);
            let time = profile
                .map(|p| self.classes.estimate(&self.bid_records[index].profiles[p], &own[member].facts));
            ranked.push((
                time.is_none(),
                self.draft.free(member) + self.model.pace(member) * time.unwrap_or(0.0),
                member,
            ));
        }
        ranked.sort_by(|a, b| a.0.cmp(&b.0).then(a.1.total_cmp(&b.1)));
        // Of robots that nothing is known to speak for, one of each kind.
        let (mut twins, mut kinds) = (BTreeSet::new(), BTreeSet::new());
        let few = eligible.len() <= OPEN_CALL;
        ranked.retain(|&(unknown, _, m)| {
            twins.insert(twin[m]) && (few || !unknown || kinds.insert(self.classes.kind[m]))
        });
        let tied = self.tied(lot, &self.draft.state).into_iter().filter(|member| eligible.contains(member));
        let members: BTreeSet<usize> =
            tied.take(OPEN_CALL).chain(ranked.iter().map(|r| r.2).take(OPEN_CALL)).collect();
        self.best_of(index, lot, &Vec::from_iter(members), view).await
    }

    async fn best_of(&mut self, index: usize, lot: &Lot, members: &[usize], view: View) -> Option<Draft> {
        let calls: Vec<(usize, &Lot)> = members.iter().map(|&member| (member, lot)).collect();
        loop {
            let (model, showed_all) = (self.model, self.focus.all_robots);
            let bids = self.ask(&calls, &self.draft.state, view).await;
            let trials =
                members.iter().zip(bids).filter_map(|(&member, bid)| self.enter(index, lot, member, bid));
            let best = Draft::best(model, trials);
            if best.is_some() || self.focus.all_robots == showed_all {
                return best;
            }
        }
    }
}
