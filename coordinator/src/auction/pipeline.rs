//! The course of an auction: attempts from the most local to the most central.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_planner::Countdown;

use super::exchange::{Exchange, Stage};
use super::market::Market;
use super::sale::{Method, Reached};
use super::tender;
use crate::mission::result::Origin;
use crate::operations::stranding;
use crate::optimise::{self, Hints};
use crate::plan::Plan;
use crate::plan::allocation::{Cut, NoAllocation};
use crate::plan::eliminate::without_needless_steps;
use crate::plan::keep::kept_plan;
use crate::plan::lots::{Lot, depths, lots};
use crate::plan::model::Model;
use crate::plan::request::{LeftOut, Planned, Request, Scope};
use crate::plan::task::Task;

/// The limit of one search in the first attempts. What takes more is tightly coupled, or impossible.
const QUICK: u64 = 5_000;
/// Up to so many robots times lots, joint search is worth its time.
const SMALL: usize = 1_000;
/// The largest task beyond that for which it is tried, in instances of actions and effects.
const INSTANCES: usize = 2_000_000;
/// How long joint search may take when a plan for a part of the goal is at hand.
const WITH_A_PLAN: Duration = Duration::from_secs(5);
/// How often lots that came too late are moved to the front.
const REORDERINGS: usize = 2;

/// A plan, and the bids that it came from.
struct Sold<'a> {
    market: Market<'a>,
    plan: Plan,
}

/// What one attempt learns for the next.
struct Attempts<'a> {
    request: &'a Request,
    model: &'a Model,
    exchange: &'a Exchange,
    cancel: &'a AtomicBool,
    cut: Cut,
    lots: Vec<Lot>,
    /// Lots that are not offered again.
    dropped: BTreeMap<usize, LeftOut>,
    /// Lots that have failed, the latest failure first.
    failed: Vec<usize>,
    why: String,
    /// The plan that leaves out least, of those that leave out what may be reachable.
    partial: Option<Sold<'a>>,
    /// Whether the last attempt has used the scheduler.
    has_scheduled: bool,
}

pub(super) async fn plan(
    request: &Request,
    exchange: &Exchange,
    cancel: &AtomicBool,
) -> Result<Planned, NoAllocation> {
    let countdown = Countdown::from(request.time);
    let model = &Model::new(request).map_err(|error| NoAllocation::GaveUp(error.to_string()))?;
    // A team of one has nothing to divide.
    let cut = if request.ma_pddl && request.team.members.len() == 1 { Cut::Whole } else { request.cut };
    let lots = lots(model, &request.subgoals, cut)?;
    let (dropped, failed, why, partial) = Default::default();
    let attempts = Attempts {
        request,
        model,
        exchange,
        cancel,
        cut,
        lots,
        dropped,
        failed,
        why,
        partial,
        has_scheduled: false,
    };
    let Sold { market, mut plan } = attempts.run(countdown).await?;
    // The scheduler's own steps keep the reserves.
    if request.is_online
        && market.scheduled_steps != plan.steps.len()
        && let Some(why) = stranding(request, model, &plan.end)
    {
        return Err(NoAllocation::GaveUp(why));
    }
    exchange.enter(Stage::Combining).await;
    // A plan with a bound comes from joint search, which has improved it. Optimisers know nothing of delays.
    if plan.bound == 0.0 && request.scope != Scope::KeptOnly && request.delays.is_empty() {
        let hints =
            Hints { focus: &market.focus, bidders: market.bidders(), is_scheduled: market.is_scheduled };
        plan = optimise::improve(&market.task, plan, &hints, countdown);
    }
    Ok(market.explain(plan))
}

impl<'a> Attempts<'a> {
    async fn run(mut self, countdown: Countdown) -> Result<Sold<'a>, NoAllocation> {
        let request = self.request;
        let small = request.available.len() * self.lots.len() <= SMALL;
        let retries =
            if request.scope == Scope::KeptOnly || small && request.ma_pddl { 0 } else { REORDERINGS };
        let is_late = |attempts: &Self| {
            attempts.partial.is_some() && countdown.left().is_some_and(|left| left < request.time / 2)
        };
        // Agents of a factored task do not know each other's names for things, so their steps cannot be compared.
        let is_divisible =
            request.knowledge.is_empty() && request.scope != Scope::KeptOnly && self.cut == Cut::Parts;
        let method = if is_divisible { Method::Scheduled(countdown) } else { Method::Sequential };
        let first = self.attempt(true, Reached::MayBeUndone, method).await?;
        let has_scheduled = self.has_scheduled;
        match first {
            Some(done) if has_scheduled && small && request.ma_pddl && request.delays.is_empty() => {
                let other = self.attempt(true, Reached::MayBeUndone, Method::Sequential).await.ok().flatten();
                return Ok(other.filter(|other| other.plan.beats(&done.plan, self.model)).unwrap_or(done));
            }
            Some(done) => return Ok(done),
            None if has_scheduled && !small && self.partial.is_some() => {
                return self.partial.ok_or(NoAllocation::GaveUp(self.why));
            }
            None => {}
        }
        for attempt in usize::from(!has_scheduled)..=retries {
            let failed = self.failed.clone();
            if is_late(&self) {
                break;
            }
            if let Some(done) = self.attempt(attempt == 0, Reached::MayBeUndone, Method::Sequential).await? {
                return Ok(done);
            }
            if attempt > 0 && failed == self.failed {
                break;
            }
        }
        if request.scope != Scope::KeptOnly
            && !is_late(&self)
            && let Some(done) = self.centrally(small, countdown).await?
        {
            return Ok(done);
        }
        // What misses its deadline is given up, for the sake of the rest.
        while self.partial.is_none() && request.scope != Scope::Everything && !self.failed.is_empty() {
            let late = std::mem::take(&mut self.failed)[0];
            if self.dropped.insert(late, LeftOut { why: self.why.clone(), proved: false }).is_none() {
                self.attempt(true, Reached::MayBeUndone, Method::Sequential).await?;
            }
        }
        self.partial.ok_or(NoAllocation::GaveUp(self.why))
    }

    fn market(&self) -> Market<'a> {
        let task = Task::new(self.request, self.model, self.lots.clone(), self.cancel);
        let mut market = Market::new(Task { left_out: self.dropped.clone(), ..task }, self.exchange);
        market.expansions = market.expansions.min(QUICK);
        market
    }

    /// A plan for all that is not proved unreachable, if this attempt finds one.
    async fn attempt(
        &mut self,
        keep: bool,
        reached: Reached,
        mut method: Method,
    ) -> Result<Option<Sold<'a>>, NoAllocation> {
        let (request, mut market) = (self.request, self.market());
        // Without an order among the sub-goals, kept steps are scheduled anew with the rest. With one, each wave of lots is
        // scheduled after the steps before it.
        if let Method::Scheduled(countdown) = method
            && depths(&request.subgoals).iter().all(|&depth| depth == 0)
            && (request.is_online || request.subgoals.iter().all(|subgoal| subgoal.lasting))
        {
            let lots = Vec::from_iter(market.task.wanted());
            tender::hold(&mut market, &lots, &lots, &request.kept, countdown).await;
            method = Method::Sequential;
        }
        if keep && !market.is_scheduled {
            market.draft =
                kept_plan(request, self.model, &self.lots, &self.dropped.keys().copied().collect());
        }
        let (fresh, protected) = (market.draft.steps.is_empty(), reached == Reached::Protected);
        if protected && self.partial.is_none() {
            market.expansions = request.expansions;
        }
        let sold = market.sell_all(if protected { &[] } else { &self.failed }, reached, method).await;
        self.has_scheduled = market.is_scheduled;
        let mut complete = true;
        for (&lot, left_out) in market.task.left_out.range(..self.lots.len()).rev() {
            if !left_out.proved {
                complete = false;
                self.fail(lot, &left_out.why);
            } else if sold.is_err() {
                let whole = market.prover().refute_subgoal(&self.lots[lot]);
                return Err(NoAllocation::Infeasible(whole.unwrap_or_else(|| left_out.why.clone())));
            } else {
                self.dropped.insert(lot, left_out.clone());
            }
        }
        if sold.is_err() {
            return Ok(None);
        }
        // A bundle's plan knows nothing of deadlines.
        if fresh
            && !market.is_scheduled
            && request.is_unconstrained()
            && self.model.timing.literals.is_empty()
        {
            market.bundle().await;
        }
        let mut draft = market.draft.clone();
        // Recharging for later work is not needless.
        if draft.state.values.is_empty() && !market.is_scheduled {
            draft = without_needless_steps(&market.task, draft);
        }
        match Plan::new(&market.task, draft, if market.joint { Origin::Joint } else { Origin::Robots }) {
            Ok(plan) if complete => return Ok(Some(Sold { market, plan })),
            Ok(plan) => {
                let reached = |market: &Market<'_>| market.task.wanted().count();
                if self.partial.as_ref().is_none_or(|best| reached(&best.market) < reached(&market)) {
                    self.partial = Some(Sold { market, plan });
                }
            }
            Err(invalid) => {
                for &lot in invalid.lots.range(..self.lots.len()) {
                    self.fail(lot, "");
                }
                self.why = invalid.why;
            }
        }
        Ok(None)
    }

    fn fail(&mut self, lot: usize, why: &str) {
        self.failed.retain(|other| *other != lot);
        self.failed.insert(0, lot);
        why.clone_into(&mut self.why);
    }

    /// Joint search. It knows only the final state, so an order or named robots get one lot after the other instead.
    async fn centrally(
        &mut self,
        small: bool,
        countdown: Countdown,
    ) -> Result<Option<Sold<'a>>, NoAllocation> {
        let (request, market) = (self.request, self.market());
        let all_or_nothing = request.scope == Scope::Everything;
        let proof = (!request.ma_pddl)
            .then(|| market.prover().refute_together(market.task.lasting().collect()))
            .flatten();
        let result = match proof {
            Some(why) => Err(NoAllocation::Infeasible(why)),
            None if !request.is_unconstrained() => {
                return self.attempt(false, Reached::Protected, Method::Sequential).await;
            }
            None if !small
                && market.prover().joint_task(&market.task.final_goal().goal, INSTANCES).is_none() =>
            {
                return Ok(None);
            }
            None => {
                self.exchange.enter(Stage::Planning).await;
                let left = countdown.left().unwrap_or(Duration::MAX);
                let most = if self.partial.is_some() { WITH_A_PLAN } else { Duration::MAX };
                let time = if all_or_nothing { left } else { most.min(left / 2) };
                optimise::plan_jointly(&market.task, Countdown::from(time))
            }
        };
        match result {
            Ok(plan) => return Ok(Some(Sold { market, plan })),
            Err(NoAllocation::Infeasible(why)) if all_or_nothing => {
                return Err(NoAllocation::Infeasible(why));
            }
            Err(NoAllocation::Infeasible(why)) => {
                let mut left_out =
                    self.partial.iter_mut().flat_map(|sold| sold.market.task.left_out.values_mut());
                if let Some(first) = left_out.find(|left| !left.proved) {
                    *first = LeftOut { why, proved: true };
                }
            }
            Err(NoAllocation::GaveUp(why) | NoAllocation::NotThisWay(why)) => {
                self.why = format!("{}; joint planning: {why}", self.why);
            }
        }
        Ok(None)
    }
}
