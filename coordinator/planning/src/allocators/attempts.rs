//! What the allocators of one auction share, and what each attempt learns for the next.
//!
//! Here an *attempt* is one try to award (*sell*) all *lots*, the parts of the goal, on a fresh [`Market`]. It is
//! unrelated to an executor's attempt at a step.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_planner::Countdown;
use lamma_timeline::PlannedStep;

use super::report::Report;
use crate::bidding::barred::Bar;
use crate::bidding::exchange::Exchange;
use crate::bidding::market::Market;
use crate::jobs::Cause;
use crate::operations::Unfit;
use crate::plan::Plan;
use crate::plan::allocation::{Cut, NoAllocation};
use crate::plan::keep::kept_plan;
use crate::plan::left_out::LeftOut;
use crate::plan::lots::{Lot, lots};
use crate::plan::model::Model;
use crate::plan::project::{Order, divided, separated};
use crate::plan::request::{Request, Scope};
use crate::plan::task::DecomposedTask;

/// The most states that one search expands in the first attempts. A lot that takes more is tightly coupled or
/// impossible, and is left to later attempts.
const QUICK: u64 = 5_000;
/// Up to so many robots times lots, joint search is worth its time.
const SMALL: usize = 1_000;

/// A plan, the bids that it came from, and what its allocator says about it.
pub(crate) struct Sold<'a> {
    pub market: Market<'a>,
    pub plan: Plan,
    pub report: Report,
}

/// Why an allocator has no plan.
pub(crate) enum Failure {
    /// The next allocator is tried. The user is told this reason.
    Declined(String),
    /// No other allocator can do better.
    Final(NoAllocation),
}

impl From<Unfit> for Failure {
    fn from(unfit: Unfit) -> Self {
        Failure::Declined(unfit.to_string())
    }
}

pub(crate) struct Attempts<'a> {
    pub request: &'a Request,
    pub model: &'a Model,
    pub exchange: &'a Exchange,
    pub cancel: &'a AtomicBool,
    pub countdown: Countdown,
    pub cut: Cut,
    pub lots: Vec<Lot>,
    /// The order among the lots of a user's allocator.
    pub order: Order,
    /// The steps of a plan that is to be beaten, if there is one.
    pub rival: Vec<PlannedStep>,
    /// Lots that are not offered again.
    pub dropped: BTreeMap<usize, LeftOut>,
    /// Lots that have failed, the latest failure first.
    pub failed: Vec<usize>,
    /// The award that has made a lot of the latest attempt unreachable, if one was looked for and found.
    pub dead_end: Option<Bar>,
    /// The reason of the latest failure.
    pub why: String,
    /// Why the trials of a goal that has crews gave no schedule.
    pub no_crews: Option<Unfit>,
    /// The jobs that the scheduler could not fit in time, in words. It is the reason if no allocator finds a plan.
    pub lateness: Option<String>,
    /// The best incomplete plan so far: it leaves out the fewest required lots, of which some are not proved unreachable.
    pub partial: Option<Sold<'a>>,
}

fn unreached_settled_lots(request: &Request, model: &Model, lots: &[Lot]) -> BTreeMap<usize, LeftOut> {
    let mut dropped = BTreeMap::new();
    if request.settled.is_empty() {
        return dropped;
    }
    let trace = kept_plan(request, model, lots, &BTreeSet::new()).trace(model, &request.subgoals, lots);
    for (at, lot) in lots.iter().enumerate() {
        if trace.achievers[at].is_none() && request.settled.contains(&request.subgoals[lot.subgoal].id) {
            dropped.insert(at, LeftOut::new(Cause::NotReplanned, false));
        }
    }
    dropped
}

impl<'a> Attempts<'a> {
    pub fn new(
        request: &'a Request,
        model: &'a Model,
        exchange: &'a Exchange,
        cancel: &'a AtomicBool,
        countdown: Countdown,
    ) -> Result<Self, NoAllocation> {
        // A team of one has nothing to divide.
        let cut = if request.ma_pddl && request.team.members.len() == 1 { Cut::Whole } else { request.cut };
        let mut lots = lots(model, &request.subgoals, cut)?;
        if cut == Cut::Parts {
            lots = separated(DecomposedTask::new(request, model, lots, cancel));
        }
        let is_divided = request.allocator.is_some() && cut == Cut::Parts && request.scope != Scope::KeptOnly;
        let (lots, order) =
            if is_divided { divided(model, &request.subgoals, lots) } else { (lots, Order::new()) };
        Ok(Attempts {
            dropped: unreached_settled_lots(request, model, &lots),
            lots,
            order,
            rival: Vec::new(),
            request,
            model,
            exchange,
            cancel,
            countdown,
            cut,
            failed: Vec::new(),
            dead_end: None,
            why: String::new(),
            no_crews: None,
            lateness: None,
            partial: None,
        })
    }

    /// Whether searching for the whole team at once is worth its time.
    pub(crate) fn is_small(&self) -> bool {
        self.request.available.len() * self.lots.len() <= SMALL
    }

    /// Whether the caller should try no more: half of the time is used up and there is a plan for a part of the goal, or
    /// all of it is.
    pub(crate) fn is_late(&self) -> bool {
        let is_half_over = self.countdown.left().is_some_and(|left| left < self.request.time / 2);
        self.request.cut_short.set_if(self.partial.is_some() && is_half_over) || self.is_out_of_time()
    }

    /// Whether an online search has used up its time. A standing team has no deadline that would end it.
    pub(crate) fn is_out_of_time(&self) -> bool {
        self.request.cut_short.set_if(self.request.is_online && self.countdown.left() == Some(Duration::ZERO))
    }

    /// A market without bids or steps.
    pub(crate) fn market(&self) -> Market<'a> {
        let task = DecomposedTask::new(self.request, self.model, self.lots.clone(), self.cancel);
        let mut market =
            Market::new(DecomposedTask { left_out: self.dropped.clone(), ..task }, self.exchange);
        market.expansions = market.expansions.min(QUICK);
        market.order.clone_from(&self.order);
        market
    }

    /// A market that begins with what still works of the last plan.
    pub(crate) fn market_with_kept_steps(&self) -> Market<'a> {
        let mut market = self.market();
        market.draft =
            kept_plan(self.request, self.model, &self.lots, &self.dropped.keys().copied().collect());
        market
    }

    /// The latest failure, as the reason to try the next allocator.
    pub(crate) fn declined(&self) -> Failure {
        Failure::Declined(self.why.clone())
    }
}
