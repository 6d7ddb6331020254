//! One attempt to sell all lots, in the order that the sub-goals ask for.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;

use lamma_planner::{Countdown, GroundAct};

use super::named::{Reservation, step_of_other};
use crate::allocators::report::Report;
use crate::bidding::exchange::{Course, Stage};
use crate::bidding::market::{BidRecord, Market, View};
use crate::jobs::Cause;
use crate::operations::Unfit;
use crate::plan::allocation::AllocationRule;
use crate::plan::draft::Draft;
use crate::plan::left_out::LeftOut;
use crate::plan::lots::{Lot, depths};
use crate::plan::milestone::needs_milestone;
use crate::plan::request::Scope;
use crate::plan::stages::PlanningStage;
use crate::plan::trace::Trace;
use crate::proof::unreachable::is_unreachable;

/// Lots that are assigned together: the table of estimates grows with the square.
const MOST_AT_ONCE: usize = 1_000;
/// Refusals of the user's planners in the reason for one lot.
const MOST_REFUSALS: usize = 3;

/// Why an attempt has ended early.
pub(crate) enum Unsold {
    /// A lot is left out, and all are needed.
    LeftOut,
    /// The scheduler has taken none of the lots.
    Unfit(Unfit),
}

/// How a plan for one lot treats the lots reached before.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Reached {
    /// They may be undone, and are then done again at the end: a drawer is closed once, after everybody has used it.
    MayBeUndone,
    Protected,
}

/// Has the scheduler extend a market's plan by a wave of lots. The second list has the lots whose final places count.
pub(crate) type ScheduleWave = for<'s, 'a> fn(
    &'s mut Market<'a>,
    &'s [usize],
    &'s [usize],
    Countdown,
) -> Course<'s, Result<Report, Unfit>>;

/// How lots are awarded.
#[derive(Clone, Copy)]
pub(crate) enum Method {
    /// All at once by the scheduler, where the world has a structure that it knows. Its search ends with this countdown.
    Scheduled(ScheduleWave, Countdown),
    /// One after the other, each as its robot has planned it.
    Sequential,
}

impl Market<'_> {
    /// Extends the plan until it reaches every lot that is not left out. The lots in `first` go before their peers.
    pub(crate) async fn sell_all(
        &mut self,
        first: &[usize],
        reached: Reached,
        method: Method,
        report: &mut Report,
    ) -> Result<(), Unsold> {
        let subgoals = &self.request.subgoals;
        // Tracing takes long in a large plan, and lots that hold are not sold in any case.
        let is_done = self.task.wanted().all(|lot| self.task.lots[lot].holds(self.model, &self.draft.state));
        let kept = match is_done {
            true => Trace::new(self.model, subgoals, &self.task.lots, &[]).achievers,
            false => self.draft.trace(self.model, subgoals, &self.task.lots).achievers,
        };
        let (depths, needs_milestone) = (depths(subgoals), needs_milestone(subgoals));
        let deepest = depths.iter().copied().max().unwrap_or(0);
        for depth in 0..=deepest {
            for subgoal in (0..subgoals.len()).filter(|&it| depths[it] + 1 == depth && needs_milestone[it]) {
                self.sell_together(subgoal, reached).await?;
            }
            // A robot goes to its final place after all its work.
            let depth_of = |it: usize| if subgoals[it].final_place.is_some() { deepest } else { depths[it] };
            let due = |&lot: &usize| {
                depth_of(self.task.lots[lot].subgoal) == depth && kept.get(lot).is_none_or(Option::is_none)
            };
            let mut wave: Vec<usize> = self.task.wanted().filter(due).collect();
            wave.retain(|&lot| {
                self.may_start(lot) && !self.task.lots[lot].holds(self.model, &self.draft.state)
            });
            let stages = self.stages(wave).await;
            let count = stages.len();
            for (number, stage) in (1..).zip(stages) {
                self.sell_stage(stage, depth == deepest && number == count, first, reached, method, report)
                    .await?;
            }
        }
        self.exchange.enter(Stage::Planning).await;
        while let Some(undone) = self.undone() {
            self.sell(undone, Reached::Protected).await?;
        }
        Ok(())
    }

    /// Sells lots that need not follow each other.
    async fn sell_stage(
        &mut self,
        mut wave: Vec<usize>,
        is_last: bool,
        first: &[usize],
        reached: Reached,
        method: Method,
        report: &mut Report,
    ) -> Result<(), Unsold> {
        if let Method::Scheduled(schedule, countdown) = method
            && !wave.is_empty()
        {
            let staying = self.task.lasting().filter(|_| is_last);
            let ending: Vec<usize> = wave.iter().copied().chain(staying).collect();
            match schedule(self, &wave, &ending, countdown).await {
                Ok(scheduled) => report.extend(scheduled),
                Err(unfit) if !report.is_scheduled() && (unfit.is_of_the_world() || is_last) => {
                    return Err(Unsold::Unfit(unfit));
                }
                Err(unfit) => {
                    let total = self.task.lots.len();
                    let cause = Box::new(unfit);
                    report.unscheduled.get_or_insert(Unfit::SomeJobs { count: wave.len(), total, cause });
                }
            }
            wave.retain(|&lot| {
                !self.task.left_out.contains_key(&lot)
                    && !self.task.lots[lot].holds(self.model, &self.draft.state)
            });
        }
        for &lot in first.iter().filter(|lot| wave.contains(lot)) {
            self.sell(lot, reached).await?;
        }
        wave.retain(|lot| !first.contains(lot));
        // Where a robot shall be in the end is seen to after its other work.
        let (work, own): (Vec<usize>, Vec<usize>) = wave
            .iter()
            .partition(|&&lot| self.model.members_in(&self.task.lots[lot].objects).next().is_none());
        for lots in work.chunks(MOST_AT_ONCE).chain(own.chunks(MOST_AT_ONCE)) {
            self.sell_wave(lots, reached).await?;
        }
        Ok(())
    }

    /// Sells the lots of a sub-goal as one, if the work for some has undone others before all have held together.
    async fn sell_together(&mut self, subgoal: usize, reached: Reached) -> Result<(), Unsold> {
        let lots = &self.task.lots;
        let own = Vec::from_iter((0..lots.len()).filter(|&lot| lots[lot].subgoal == subgoal));
        if own.iter().any(|lot| self.task.left_out.contains_key(lot))
            || own.iter().all(|&lot| lots[lot].holds(self.model, &self.draft.state))
        {
            return Ok(());
        }
        let trace = self.draft.trace(self.model, &self.request.subgoals, lots);
        let Some(&missed) = own.iter().find(|&&lot| trace.achievers[lot].is_none()) else { return Ok(()) };
        if !self.may_start(missed) {
            return Ok(());
        }
        self.sell_as(missed, Lot::all(own.iter().map(|&lot| &self.task.lots[lot])), reached).await
    }

    fn undone(&self) -> Option<usize> {
        self.task.lasting().find(|&lot| !self.task.lots[lot].holds(self.model, &self.draft.state))
    }

    /// Leaves out a lot that is to follow one that is left out.
    fn may_start(&mut self, lot: usize) -> bool {
        let after = &self.request.subgoals[self.task.lots[lot].subgoal].after;
        let task = &mut self.task;
        let earlier = task.left_out.iter().find(|(other, _)| after.contains(&task.lots[**other].subgoal));
        let Some((&other, LeftOut { cause, proved, .. })) = earlier else { return true };
        let cause =
            Cause::Predecessor { name: task.job_name(&task.lots[other]), cause: Box::new(cause.clone()) };
        task.left_out.insert(lot, LeftOut::new(cause, *proved));
        false
    }

    async fn sell_wave(&mut self, lots: &[usize], reached: Reached) -> Result<(), Unsold> {
        self.assign_lots(lots).await;
        let lots = &Vec::from_iter(lots.iter().copied().filter(|&lot| self.withheld(lot).is_none()));
        let mut rest = lots.clone();
        let is_open = reached == Reached::MayBeUndone && self.request.scope != Scope::KeptOnly;
        if lots.iter().any(|&lot| self.turn(lot).is_some()) {
            rest.sort_by_cached_key(|&lot| self.turn(lot));
        } else if is_open && !PlanningStage::Survey.is_off() {
            self.survey(lots).await;
            self.exchange.enter(Stage::Planning).await;
            let surveyed = self.draft.steps.len();
            let deadline =
                |record: &BidRecord| record.profiles.iter().map(|p| p.deadline).fold(f64::INFINITY, f64::min);
            let (mut solo, shared): (Vec<usize>, Vec<usize>) =
                lots.iter().partition(|&&l| !self.bid_records[l].profiles.is_empty());
            solo.sort_by(|&a, &b| deadline(&self.bid_records[a]).total_cmp(&deadline(&self.bid_records[b])));
            // Earliest deadline first. What has the latest one, or none, is assigned together.
            let latest = solo.last().map(|&lot| deadline(&self.bid_records[lot]));
            let urgent =
                solo.iter().take_while(|&&lot| Some(deadline(&self.bid_records[lot])) != latest).count();
            // Lots with hand-overs go before the rest: they are long, and open doors for others.
            for &lot in solo[..urgent].iter().chain(&shared) {
                self.sell(lot, reached).await?;
            }
            let slots =
                if PlanningStage::Assignment.is_off() { Vec::new() } else { self.assign(&solo[urgent..]) };
            let routed: BTreeSet<usize> = slots.iter().map(|slot| slot.job).collect();
            let moved = self.draft.steps[surveyed..].iter().map(|step| step.agent).collect();
            rest = self.award_slots(&slots, moved).await;
            rest.extend(solo[urgent..].iter().filter(|lot| !routed.contains(lot)));
        }
        for lot in rest {
            self.sell(lot, reached).await?;
        }
        Ok(())
    }

    /// Awards one lot, or leaves it out.
    async fn sell(&mut self, index: usize, reached: Reached) -> Result<(), Unsold> {
        self.sell_as(index, self.task.lots[index].clone(), reached).await
    }

    /// The same, where the winner has to reach the wider `lot`.
    async fn sell_as(&mut self, index: usize, mut lot: Lot, reached: Reached) -> Result<(), Unsold> {
        let left_out = loop {
            let trial = match self.offer_to_named(index, &lot).await {
                Ok(trial) => trial,
                Err(left_out) => break left_out,
            };
            let protected = self
                .task
                .lasting()
                .filter(|_| reached == Reached::Protected)
                .map(|other| &self.task.lots[other]);
            let undone = |other: &&Lot| {
                other.holds(self.model, &self.draft.state) && !other.holds(self.model, &trial.state)
            };
            // What is to follow this lot gets its turn anyway.
            let is_due = |other: &&Lot| self.is_done(index) || other.subgoal <= lot.subgoal;
            let undone: Vec<&Lot> = protected.filter(undone).filter(is_due).collect();
            if undone.is_empty() {
                self.award(index, trial);
                return Ok(());
            }
            lot = Lot::all([&lot].into_iter().chain(undone));
        };
        self.task.leave_out(index, left_out);
        if self.request.scope == Scope::Everything || self.task.cancel.load(Ordering::Relaxed) {
            return Err(Unsold::LeftOut);
        }
        // Some of its facts may be reachable all the same.
        for part in self.task.lots[index]
            .split(self.model)
            .into_iter()
            .filter(|_| self.request.scope == Scope::BestEffort)
        {
            if let Some(cause) = self.prover().refute_quickly(&part) {
                let cause = self.task.plainest(&part, cause);
                self.task.left_out.entry(index).or_default().facts.push((part.goal, cause));
                continue;
            }
            self.task.lots.push(part);
            self.bid_records.push(BidRecord::default());
            Box::pin(self.sell(self.task.lots.len() - 1, Reached::Protected)).await?;
        }
        Ok(())
    }

    /// Whether the lot has been awarded before.
    fn is_done(&self, lot: usize) -> bool {
        !self.bid_records[lot].winners.is_empty()
    }

    /// Where those whom the instruction names cannot do it alone, others prepare for them. What they cannot do even
    /// then, others do, and a note says so.
    async fn offer_to_named(&mut self, index: usize, lot: &Lot) -> Result<Draft, LeftOut> {
        let offer = self.offer(index, lot).await;
        let unproved = offer.as_ref().is_err_and(|left_out| !left_out.proved);
        let Some(named) = self.task.named.get(&lot.subgoal).filter(|_| unproved).cloned() else {
            return offer;
        };
        let own = self.task.lots[index].clone();
        let trial = match self.offer_with_helpers(lot, &own, &named).await {
            Some(trial) if step_of_other(self.model, &own, (&self.draft.state, &trial), &named).is_none() => {
                return Ok(trial);
            }
            Some(trial) => {
                self.task.named.remove(&lot.subgoal);
                trial
            }
            None => {
                self.task.named.remove(&lot.subgoal);
                self.offer(index, lot).await?
            }
        };
        let taken_over = step_of_other(self.model, &own, (&self.draft.state, &trial), &named);
        let is_lacking =
            |act: &&GroundAct| !named.iter().any(|&m| self.model.team.members[m].can(&act.action));
        let lacking = taken_over.into_iter().chain(trial.acts()).find(is_lacking);
        let why = lacking.map_or("it alone", |act| act.action.as_str());
        let names: Vec<&str> = named.iter().map(|&member| self.model.name(member).as_str()).collect();
        let text = &self.request.subgoals[lot.subgoal].text;
        self.task.notes.push(format!(
            "\"{text}\" was meant for {}, who cannot do {why}: other robots will do it",
            names.join(" and ")
        ));
        Ok(trial)
    }

    /// A plan for `lot` in which only the named robots bring about the facts of its `own` part that they have actions for.
    async fn offer_with_helpers(&mut self, lot: &Lot, own: &Lot, named: &BTreeSet<usize>) -> Option<Draft> {
        if self.request.scope == Scope::KeptOnly || self.exchange.failure().is_some() {
            return None;
        }
        let reserved = Reservation::new(self.model, own, &self.draft.state, named)?;
        for view in [View::Focused, View::Whole] {
            let Some(central) = self.plan_coalition(lot, view, Some(&reserved)) else { continue };
            let legs = self.auction_legs(lot, &central, view).await;
            let is_theirs =
                |trial: &Draft| step_of_other(self.model, own, (&self.draft.state, trial), named).is_none();
            let legs = legs.filter(|legs| is_theirs(legs) || !is_theirs(&central));
            if legs.is_none() && self.request.has_own_planner {
                return None;
            }
            self.joint |= legs.is_none();
            return Some(legs.unwrap_or(central));
        }
        None
    }

    /// One robot if possible, else several; with few objects if possible, else with all.
    async fn offer(&mut self, index: usize, lot: &Lot) -> Result<Draft, LeftOut> {
        if let Some(nothing) = self.trial(lot, &[]) {
            return Ok(nothing);
        }
        let unproved = |why| LeftOut::explained(why, false);
        let proved = |why| LeftOut::explained(why, true);
        let own = self.task.lots[index].clone();
        if self.request.scope == Scope::KeptOnly {
            return Err(LeftOut::new(Cause::NotReplanned, false));
        }
        if let Some(member) = self.task.absent_in(&own)
            && is_unreachable(self.model, &self.focus, &own.goal, &self.request.available)
        {
            return Err(proved(format!(
                "the goal {} belongs to {}, which has been lost",
                self.task.text(&own),
                self.model.name(member)
            )));
        }
        self.assign_lots(&[index]).await;
        if let Some(trial) = self.open_call(index, lot, View::Focused).await {
            return Ok(trial);
        }
        if let Some(why) = self.exchange.failure() {
            return Err(unproved(why));
        }
        if let Some(cause) = self.prover().refute_quickly(&own) {
            return Err(LeftOut::new(cause, true));
        }
        if let Some(trial) = self.offer_to_coalition(index, lot, View::Focused).await {
            return Ok(trial);
        }
        if self.barred.may_grow && self.barred.next.is_none() {
            self.barred.next = self.bar_for(&own);
            if self.barred.next.is_some() {
                return Err(unproved(self.why_unsold(index)));
            }
        }
        if !self.focus.unrelated(self.model, &self.draft.state, &lot.objects, &[]).is_empty() {
            let mut trial = self.open_call(index, lot, View::Whole).await;
            if trial.is_none() {
                trial = self.offer_to_coalition(index, lot, View::Whole).await;
            }
            if let Some(trial) = trial {
                return Ok(trial);
            }
        }
        // The work that was awarded since its bid may keep the chosen robot from it.
        if self.request.asks_model() && self.exchange.reopen(&own) {
            return Box::pin(self.offer(index, lot)).await;
        }
        // For MA-PDDL the joint search comes next, and proves what can be proved.
        let searched = !self.request.ma_pddl || self.request.scope == Scope::BestEffort;
        if searched && let Some(why) = self.prover().refute(&own) {
            return Err(proved(why));
        }
        Err(unproved(self.why_unsold(index)))
    }

    fn why_unsold(&self, index: usize) -> String {
        let lot = &self.task.lots[index];
        let (text, advice) = (self.task.text(lot), &self.request.subgoals[lot.subgoal].advice);
        if self.request.rule == AllocationRule::AsAdvised && !advice.is_empty() {
            return format!("{text} was assigned to {}, who cannot do it", advice.join(" and "));
        }
        let mut why = format!("no plan was found for {text}");
        if let Some(member) = self.assignee(index) {
            why += &format!(", which the allocator has assigned to {}", self.model.name(member));
        }
        if self.request.has_own_planner && !self.bid_records[index].refusals.is_empty() {
            let refusals = self.bid_records[index].refusals.values().map(String::as_str);
            let distinct = BTreeSet::from_iter(refusals).into_iter().take(MOST_REFUSALS);
            why += &format!(" ({})", Vec::from_iter(distinct).join("; "));
        }
        why
    }

    async fn offer_to_coalition(&mut self, index: usize, lot: &Lot, view: View) -> Option<Draft> {
        if self.assignee(index).is_some() {
            return None;
        }
        let central = self.plan_coalition(lot, view, None)?;
        let legs = self.auction_legs(lot, &central, view).await;
        if legs.is_none() && self.request.has_own_planner {
            return None;
        }
        if self.request.allocator.is_some() {
            let text = self.task.text(&self.task.lots[index]);
            self.task
                .notes
                .push(format!("no robot can do {text} alone, so the allocator was not asked to assign it"));
        }
        self.joint |= legs.is_none();
        Some(legs.unwrap_or(central))
    }
}
