//! The course of an auction: allocators until one has a plan, and then the optimisers.

use std::sync::atomic::AtomicBool;

use lamma_planner::Countdown;

use super::allocator::Allocator;
use super::allocators::{CarefulAuction, JointSearch, Scheduler, SequentialAuction};
use super::attempts::{Attempts, Failure, Sold};
use super::exchange::{Exchange, Stage};
use super::insertion::{self, Insertion};
use crate::mission::result::Declined;
use crate::operations::stranding;
use crate::optimise::{self, Hints};
use crate::plan::allocation::NoAllocation;
use crate::plan::model::Model;
use crate::plan::request::{Effort, LeftOut, Planned, Request, Scope};

/// The allocators, in the order of their use.
fn allocators(attempts: &Attempts<'_>) -> &'static [&'static dyn Allocator] {
    if attempts.request.has_own_planner {
        // The others plan steps themselves.
        &[&SequentialAuction, &CarefulAuction]
    } else if attempts.request.allocator.is_some() {
        // The others choose robots themselves.
        &[&Scheduler, &SequentialAuction, &CarefulAuction]
    } else if Insertion::comes_first(attempts) {
        &[&Scheduler, &Insertion, &SequentialAuction, &JointSearch]
    } else {
        &[&Scheduler, &SequentialAuction, &Insertion, &JointSearch]
    }
}

pub(super) async fn plan(
    request: &Request,
    exchange: &Exchange,
    cancel: &AtomicBool,
) -> Result<Planned, NoAllocation> {
    let countdown = Countdown::from(request.time);
    let model = &Model::new(request).map_err(|error| NoAllocation::GaveUp(error.to_string()))?;
    let mut declined = Vec::new();
    let attempts = Attempts::new(request, model, exchange, cancel, countdown)?;
    let Sold { mut market, mut plan } = allocate(attempts, &mut declined).await?;
    // The scheduler's own steps keep the reserves.
    if request.is_online
        && market.scheduled_steps != plan.steps.len()
        && let Some(why) = stranding(request, model, &plan.end)
    {
        return Err(NoAllocation::GaveUp(why));
    }
    exchange.enter(Stage::Combining).await;
    // A plan with a bound comes from joint search, which has improved it. Optimisers know nothing of delays.
    let may_change = request.scope != Scope::KeptOnly && !request.has_own_method();
    if plan.bound == 0.0 && may_change && request.delays.is_empty() {
        let hints =
            Hints { focus: &market.focus, bidders: market.bidders(), is_scheduled: market.is_scheduled };
        if market.task.left_out.is_empty() || market.allocator != Insertion.name() {
            plan = optimise::improve(&market.task, plan, &hints, countdown);
        }
        plan = insertion::improve(&mut market, plan, countdown).await;
        if !market.has_traffic {
            plan = optimise::improve_locally(&market.task, plan, market.is_scheduled, countdown);
        }
    }
    declined.retain(|other| other.allocator != market.allocator);
    if let Some(unfit) = &market.unscheduled {
        declined.insert(0, Declined::new(Scheduler.name(), unfit.to_string()));
    }
    Ok(market.explain(plan, declined))
}

/// The plan of the first allocator that has one, or else the one that leaves out least.
async fn allocate<'a>(
    mut attempts: Attempts<'a>,
    declined: &mut Vec<Declined>,
) -> Result<Sold<'a>, NoAllocation> {
    for allocator in allocators(&attempts) {
        if let Some(why) = attempts.exchange.failure() {
            return Err(NoAllocation::GaveUp(why));
        }
        attempts.allocator = allocator.name();
        match allocator.allocate(&mut attempts).await {
            Ok(sold) => return Ok(with_second_opinion(&mut attempts, sold).await),
            Err(Failure::Declined(reason)) => declined.push(Declined::new(allocator.name(), reason)),
            Err(Failure::Final(end)) => return Err(end),
        }
    }
    // What misses its deadline is given up, for the sake of the rest.
    while attempts.partial.is_none()
        && attempts.request.scope != Scope::Everything
        && !attempts.failed.is_empty()
    {
        let late = std::mem::take(&mut attempts.failed)[0];
        if attempts.dropped.insert(late, LeftOut { why: attempts.why.clone(), proved: false }).is_none()
            && let Err(Failure::Final(end)) = SequentialAuction::once(&mut attempts).await
        {
            return Err(end);
        }
    }
    attempts.partial.ok_or(NoAllocation::GaveUp(attempts.why))
}

/// With thorough effort, the scheduler's plan for a small task has to beat that of the sequential auction.
async fn with_second_opinion<'a>(attempts: &mut Attempts<'a>, sold: Sold<'a>) -> Sold<'a> {
    let request = attempts.request;
    let is_wanted = request.effort == Effort::Thorough && attempts.is_small() && request.delays.is_empty();
    if !is_wanted || !sold.market.is_scheduled {
        return sold;
    }
    match SequentialAuction::once(attempts).await {
        Ok(other) if other.plan.beats(&sold.plan, attempts.model) => other,
        Ok(_) | Err(_) => sold,
    }
}
