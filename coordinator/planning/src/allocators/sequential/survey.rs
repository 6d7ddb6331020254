//! The first round of bids for many lots, and the assignment that they suggest.
//!
//! In a small market every robot bids for every lot, but interchangeable robots only once. In a large one a single robot
//! bids for all that have the same skills and traits; their times are estimated from the distances.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;

use super::assignment::{Assignment, Estimate, Slot, Start};
use crate::bidding::classes::{Own, numbered, own_states};
use crate::bidding::market::{Market, View};
use crate::plan::lots::Lot;

/// Up to so many bids, everybody is asked.
const SMALL: usize = 32;
/// In a large market: how many robots are asked for a lot in each round.
const ROUNDS: [usize; 3] = [1, 3, 12];

impl Market<'_> {
    /// Collects bids for these lots from the end of the plan.
    pub async fn survey(&mut self, lots: &[usize]) {
        let state = self.draft.state.clone();
        let own = own_states(self.model, &state);
        let twin = self.twins(&own);
        let distinct: BTreeSet<usize> = self.request.available.iter().map(|&m| twin[m]).collect();
        let small = self.task.lots.len() * distinct.len() <= SMALL;
        for (round, most) in ROUNDS.into_iter().enumerate().take(if small { 1 } else { ROUNDS.len() }) {
            let mut calls: Vec<(usize, usize)> = Vec::new();
            for (turn, &lot) in lots.iter().enumerate() {
                let (mut members, personal) = self.candidates(lot);
                let (record, mut seen) = (&self.bid_records[lot], BTreeSet::new());
                let asked = || record.bids.keys().chain(record.refusals.keys());
                // The robots take turns, so that they plan in parallel.
                let first = turn % members.len().max(1);
                members.rotate_left(first);
                if personal {
                    members.retain(|member| !asked().any(|m| m == member));
                } else if small {
                    members.retain(|&member| seen.insert(twin[member]));
                } else {
                    seen.extend(asked().map(|&member| self.classes.class[member]));
                    let settled = round + 1 == ROUNDS.len() && !record.profiles.is_empty();
                    members.retain(|&member| !settled && seen.insert(self.classes.class[member]));
                    members.retain(|&member| {
                        let like = self.profile_for(lot, member, &own[member]);
                        like.is_none_or(|p| {
                            !self.classes.same_numbers(self.bid_records[lot].profiles[p].bidder, member)
                        })
                    });
                }
                calls.extend(
                    members.into_iter().take(if small { SMALL } else { most }).map(|member| (member, lot)),
                );
            }
            let asked: Vec<(usize, &Lot)> =
                calls.iter().map(|&(member, lot)| (member, &self.task.lots[lot])).collect();
            let bids = self.ask(&asked, &state, View::Focused).await;
            for ((member, index), bid) in calls.into_iter().zip(bids) {
                let lot = self.task.lots[index].clone();
                if let Some(trial) = self.enter(index, &lot, member, bid) {
                    let profile = self.profile(&lot, &state, member, &trial);
                    self.bid_records[index].profiles.push(profile);
                }
                if small {
                    self.copy_to_twins(index, member, &twin);
                }
            }
        }
    }

    /// Who is asked for a lot, and whether that is because it is about these robots themselves.
    fn candidates(&self, lot: usize) -> (Vec<usize>, bool) {
        self.named_among(lot, self.contenders(lot))
    }

    fn copy_to_twins(&mut self, lot: usize, member: usize, twin: &[usize]) {
        let (members, false) = self.candidates(lot) else { return };
        let record = &mut self.bid_records[lot];
        for other in members.into_iter().filter(|&other| other != member && twin[other] == twin[member]) {
            if let Some((mut acts, time)) = record.bids.get(&member).cloned() {
                acts.iter_mut().for_each(|act| act.args[0] = self.model.name(other).clone());
                record.bids.insert(other, (acts, time));
            }
            record.refusals.extend(record.refusals.get(&member).cloned().map(|why| (other, why)));
        }
    }

    /// Which bid for a lot says most about a member: its own, one of its class, or one that it could carry out too.
    pub(crate) fn profile_for(&mut self, lot: usize, member: usize, own: &Own) -> Option<usize> {
        let (record, classes) = (&self.bid_records[lot], &mut self.classes);
        if record.refusals.contains_key(&member) {
            return None;
        }
        let alike = |other: usize| classes.class[other] == classes.class[member];
        let mut profiles = record.profiles.iter();
        let near = profiles
            .clone()
            .position(|p| p.bidder == member)
            .or(profiles.clone().position(|p| alike(p.bidder)));
        if near.is_some() || record.refusals.keys().any(|&other| alike(other)) {
            return near;
        }
        profiles
            .position(|p| classes.suits(self.model, p, member) && classes.estimate(p, &own.facts).is_finite())
    }

    /// Who should do which of these lots when, by the estimates. A slot's job is a lot, and its robot a member.
    pub fn assign(&mut self, lots: &[usize]) -> Vec<Slot> {
        let own = own_states(self.model, &self.draft.state);
        let mut jobs = Vec::with_capacity(lots.len());
        let mut first_way = 0;
        for &lot in lots {
            let (members, personal) = self.candidates(lot);
            let (mut ways, mut by_class) = (vec![None; own.len()], BTreeMap::new());
            for member in members {
                let record = &self.bid_records[lot];
                let profile = if record.bids.contains_key(&member) || record.refusals.contains_key(&member) {
                    self.profile_for(lot, member, &own[member])
                } else if personal {
                    None
                } else {
                    let class = self.classes.class[member];
                    *by_class.entry(class).or_insert_with(|| self.profile_for(lot, member, &own[member]))
                };
                ways[member] = profile.map(|profile| (first_way + profile) as u32);
            }
            jobs.push(ways);
            first_way += self.bid_records[lot].profiles.len();
        }
        let profiles = || lots.iter().flat_map(|&lot| &self.bid_records[lot].profiles);
        let situations: Vec<&Vec<GroundAtom>> =
            own.iter().map(|o| &o.facts).chain(profiles().map(|p| &p.exit)).collect();
        let number = numbered(&situations);
        let distinct: BTreeMap<usize, &Vec<GroundAtom>> = number.iter().copied().zip(situations).collect();
        let ways = profiles().zip(&number[own.len()..]).map(|(profile, &exit)| Estimate {
            cost: profile.cost,
            times: distinct.values().map(|own| self.classes.estimate(profile, own) as f32).collect(),
            exit,
        });
        let estimates = ways.collect();
        let robots = (0..own.len())
            .map(|member| Start { ready: self.draft.free(member), situation: number[member] })
            .collect();
        let minimises_service = self.model.minimises_service;
        let slots =
            Assignment { robots, jobs, estimates, time_price: self.model.objective.time, minimises_service }
                .solve(self.task.cancel);
        slots.into_iter().map(|slot| Slot { job: lots[slot.job], ..slot }).collect()
    }
}
