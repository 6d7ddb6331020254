//! The scheduler, the sequential auction and joint search as allocators.
//!
//! The pipeline tries allocators in turn on shared [`Attempts`]. Each returns a plan, declines with a reason, or ends
//! the auction. A *lot* is one job's part of the goal, and to *sell* it is to award it to robots.

use std::time::Duration;

use lamma_planner::Countdown;

use super::allocator::{Allocating, Allocator};
use super::attempts::{Attempts, Failure, Sold};
use super::insertion::Insertion;
use super::take_back::sell_around_dead_ends;
use crate::auction::bidding::exchange::Stage;
use crate::auction::bidding::market::Market;
use crate::auction::lateness::crowded_out;
use crate::auction::sequential::sale::{Method, Reached};
use crate::auction::tender;
use crate::operations::{Budget, Unfit, crew_actions, crews};
use crate::optimise;
use crate::plan::allocation::{Cut, NoAllocation};
use crate::plan::lots::depths;
use crate::plan::request::{Effort, LeftOut, Scope};
use crate::plan::stages::PlanningStage;
use crate::plan::task::DecomposedTask;

/// How often the sequential auction starts again with the failed lots first. Each time costs a whole further auction.
const REORDERINGS: usize = 2;
/// The work of joint search when a plan for a part of the goal is at hand, and when that plan misses only deadlines. More
/// work finds more whole plans, and keeps the robots waiting where there is none.
const WITH_A_PLAN: u64 = optimise::BRIEF_SEARCH;
const WITH_A_PUNCTUAL_PART: u64 = 3 * optimise::BRIEF_SEARCH;
/// Where the scheduler misses a deadline, a hand-over or an overlap of steps may keep it. The other allocators look for one
/// among up to so many lots, and joint search with so much work.
const MOST_LATE_LOTS: usize = 20;
const WHEN_LATE: u64 = optimise::BRIEF_SEARCH / 4;

/// Awards all jobs at once, where the world has a structure that it knows.
pub(crate) struct Scheduler;

impl Allocator for Scheduler {
    fn stage(&self) -> PlanningStage {
        PlanningStage::Scheduler
    }

    fn allocate<'s, 'a>(&self, attempts: &'s mut Attempts<'a>) -> Allocating<'s, 'a> {
        Box::pin(schedule(attempts))
    }
}

async fn schedule<'a>(attempts: &mut Attempts<'a>) -> Result<Sold<'a>, Failure> {
    let request = attempts.request;
    if !request.knowledge.is_empty() {
        return Err(Unfit::Factored.into());
    } else if request.scope == Scope::KeptOnly {
        return Err(Unfit::KeptOnly.into());
    } else if attempts.cut != Cut::Parts {
        return Err(Unfit::Undivided.into());
    }
    // A crew that acts in one step needs no trial, unless its job has further steps.
    let has_crew_steps = !crew_actions(attempts.model).is_empty();
    if !has_crew_steps && let Some(sold) = schedule_trials(attempts) {
        return Ok(sold);
    }
    let no_crews = attempts.no_crews.clone();
    match Box::pin(schedule_bids(attempts)).await {
        Err(Failure::Declined(why)) if has_crew_steps => {
            schedule_trials(attempts).ok_or(Failure::Declined(why))
        }
        Err(Failure::Declined(why)) => Err(no_crews.map_or(Failure::Declined(why), Failure::from)),
        Ok(mut sold) if sold.market.unscheduled.is_some() => {
            sold.market.unscheduled = no_crews.or(sold.market.unscheduled);
            Ok(sold)
        }
        sold => sold,
    }
}

async fn schedule_bids<'a>(attempts: &mut Attempts<'a>) -> Result<Sold<'a>, Failure> {
    let request = attempts.request;
    // Without an order among the sub-goals, kept steps are scheduled anew with the rest. With one, each wave of lots is
    // scheduled after the steps before it.
    let is_one_wave = depths(&request.subgoals).iter().all(|&depth| depth == 0)
        && (request.is_online || request.subgoals.iter().all(|subgoal| subgoal.lasting));
    let at_once = if is_one_wave { schedule_at_once(attempts).await? } else { None };
    let sold = if let Some(market) = at_once {
        // Jobs that the scheduler cannot represent are better inserted among the others than appended to them.
        if let Some(unfit) = market.unscheduled.clone().filter(|_| Insertion::comes_first(attempts))
            && let Ok(sold) = Insertion::sell(attempts).await
        {
            let cause = if let Unfit::SomeJobs { cause, .. } = unfit { *cause } else { unfit };
            return Ok(Sold { market: Market { unscheduled: Some(cause), ..sold.market }, ..sold });
        }
        attempts.sell(market, Reached::MayBeUndone, Method::Sequential).await
    } else {
        let market = attempts.market_with_kept_steps();
        attempts.sell(market, Reached::MayBeUndone, Method::Scheduled(attempts.countdown)).await
    };
    match sold {
        // In a large task, no other allocator would leave out less.
        Err(Failure::Declined(why)) if !attempts.is_small() => {
            attempts.partial.take_if(|partial| partial.market.is_scheduled).ok_or(Failure::Declined(why))
        }
        sold => sold,
    }
}

/// The market with a schedule for all lots. `None` if the ordered jobs of a user's allocator have to be planned in stages.
async fn schedule_at_once<'a>(attempts: &mut Attempts<'a>) -> Result<Option<Market<'a>>, Failure> {
    let mut market = attempts.market();
    let lots = Vec::from_iter(market.task.wanted());
    match tender::hold(&mut market, &lots, &lots, &attempts.request.kept, attempts.countdown).await {
        Ok(()) => Ok(Some(market)),
        Err(Unfit::Late { why, is_proved: true }) => Err(Failure::Final(NoAllocation::Infeasible(why))),
        Err(Unfit::Late { why, .. }) if lots.len() > MOST_LATE_LOTS || !attempts.is_small() => {
            Err(Failure::Final(NoAllocation::GaveUp(why)))
        }
        Err(Unfit::Late { why, .. }) => Err(Failure::Declined(attempts.lateness.insert(why).clone())),
        Err(_) if !attempts.order.is_empty() => Ok(None),
        Err(unfit) => Err(unfit.into()),
    }
}

/// The plan for a goal whose crews are found by trying its tasks, since no single robot can bid for them.
fn schedule_trials<'a>(attempts: &mut Attempts<'a>) -> Option<Sold<'a>> {
    let Attempts { request, model, cancel, countdown, .. } = *attempts;
    let mut task = DecomposedTask::new(request, model, attempts.lots.clone(), cancel);
    let planned = crews::plan(&mut task, Budget::new(request, countdown, cancel));
    attempts.no_crews = planned.as_ref().err().map(|why| Unfit::Crew(why.to_string()));
    let plan = planned.ok()??;
    let market = Market { is_scheduled: true, is_project: true, has_chosen: true, ..attempts.market() };
    Some(Sold { market, plan })
}

/// Awards one job after the other, each with its winner's whole plan.
pub(crate) struct SequentialAuction;

impl SequentialAuction {
    /// One attempt, after what still works of the last plan.
    pub async fn once<'a>(attempts: &mut Attempts<'a>) -> Result<Sold<'a>, Failure> {
        if PlanningStage::Sequential.is_off() {
            return Err(attempts.declined());
        }
        attempts.allocator = SequentialAuction.name();
        attempts.sell(attempts.market_with_kept_steps(), Reached::MayBeUndone, Method::Sequential).await
    }
}

impl Allocator for SequentialAuction {
    fn stage(&self) -> PlanningStage {
        PlanningStage::Sequential
    }

    fn allocate<'s, 'a>(&self, attempts: &'s mut Attempts<'a>) -> Allocating<'s, 'a> {
        Box::pin(sell_in_turn(attempts))
    }
}

async fn sell_in_turn<'a>(attempts: &mut Attempts<'a>) -> Result<Sold<'a>, Failure> {
    let request = attempts.request;
    // Joint search, which comes next, finds better plans than another order of the lots does.
    let prefers_joint_search = attempts.is_small() && request.effort == Effort::Thorough;
    let reorderings = if request.scope == Scope::KeptOnly || prefers_joint_search { 0 } else { REORDERINGS };
    for attempt in 0..=reorderings {
        if attempts.is_late() {
            break;
        }
        let failed = attempts.failed.clone();
        let sold = match attempt {
            0 => sell_around_dead_ends(attempts).await,
            _ => attempts.sell(attempts.market(), Reached::MayBeUndone, Method::Sequential).await,
        };
        match sold {
            Err(Failure::Declined(_)) if attempt > 0 && failed == attempts.failed => break,
            Err(Failure::Declined(_)) => {}
            result => return result,
        }
    }
    Err(attempts.declined())
}

/// Where a part of the goal is enough and no attempt has given a plan: gives up what misses its deadline, one lot after
/// the other, until [`Attempts::partial`] has a plan for the rest. Later attempts are offered these lots again.
pub(crate) async fn give_up_late_lots(attempts: &mut Attempts<'_>) -> Result<(), Failure> {
    let (dropped_before, allocator) = (attempts.dropped.clone(), attempts.allocator);
    while attempts.partial.is_none() && attempts.request.scope != Scope::Everything {
        // A late step may serve several lots, such as a goal and its `within`. It stays until all of them are given up.
        let failed = std::mem::take(&mut attempts.failed);
        let Some(late) = failed.into_iter().find(|lot| !attempts.dropped.contains_key(lot)) else { break };
        let (task, lot) = (attempts.market().task, &attempts.lots[late]);
        let reason = match task.deadline(lot) {
            Some(due) => {
                crowded_out(&task.job_name(lot), &task.jobs().time_text(due.time), task.model.has_shifts())
            }
            None => LeftOut::new(attempts.why.clone(), false),
        };
        attempts.dropped.insert(late, reason);
        if let Err(Failure::Final(end)) = SequentialAuction::once(attempts).await {
            return Err(Failure::Final(end));
        }
    }
    attempts.dropped = dropped_before;
    attempts.allocator = allocator;
    Ok(())
}

/// The sequential auction with full search limits, in which no plan may undo what is reached.
pub(crate) struct CarefulAuction;

impl Allocator for CarefulAuction {
    fn stage(&self) -> PlanningStage {
        PlanningStage::Sequential
    }

    fn allocate<'s, 'a>(&self, attempts: &'s mut Attempts<'a>) -> Allocating<'s, 'a> {
        Box::pin(async {
            if attempts.request.scope == Scope::KeptOnly || attempts.is_late() {
                return Err(attempts.declined());
            }
            attempts.sell(attempts.market(), Reached::Protected, Method::Sequential).await
        })
    }
}

/// Plans centrally for all robots at once.
pub struct JointSearch;

impl Allocator for JointSearch {
    fn stage(&self) -> PlanningStage {
        PlanningStage::Joint
    }

    fn allocate<'s, 'a>(&self, attempts: &'s mut Attempts<'a>) -> Allocating<'s, 'a> {
        Box::pin(search_jointly(attempts))
    }
}

async fn search_jointly<'a>(attempts: &mut Attempts<'a>) -> Result<Sold<'a>, Failure> {
    let request = attempts.request;
    if request.scope == Scope::KeptOnly {
        return Err(Unfit::KeptOnly.into());
    } else if attempts.is_late() {
        return Err(Failure::Declined("half of the time limit has already elapsed".into()));
    }
    let market = attempts.market();
    let is_all_or_nothing = request.scope == Scope::Everything;
    let proof = (!request.ma_pddl)
        .then(|| market.prover().refute_together(market.task.lasting().collect()))
        .flatten();
    let result = match proof {
        Some(why) => Err(NoAllocation::Infeasible(why)),
        // Joint search knows only the final state, so an order or named robots get one lot after the other instead.
        None if !request.is_unconstrained() => {
            if PlanningStage::Sequential.is_off() || attempts.lateness.is_some() {
                return Err(attempts.declined());
            }
            attempts.allocator = SequentialAuction.name();
            return attempts.sell(attempts.market(), Reached::Protected, Method::Sequential).await;
        }
        None if !attempts.is_small()
            && market.prover().joint_task(&market.task.final_goal().goal, optimise::INSTANCES).is_none() =>
        {
            return Err(Failure::Declined("the task is too large".into()));
        }
        None => {
            // Without a plan at hand, a search that cannot keep a deadline would use up half of the time limit.
            let had_plan = attempts.partial.is_some();
            give_up_late_lots(attempts).await?;
            attempts.exchange.enter(Stage::Planning).await;
            let left = attempts.countdown.left().unwrap_or(Duration::MAX);
            let countdown = Countdown::from(if is_all_or_nothing { left } else { left / 2 });
            if attempts.lateness.is_some() {
                optimise::plan_jointly_within(&market.task, WHEN_LATE, countdown)
            } else if is_all_or_nothing || attempts.partial.is_none() {
                optimise::plan_jointly(&market.task, countdown)
            } else {
                let work = if had_plan { WITH_A_PLAN } else { WITH_A_PUNCTUAL_PART };
                optimise::plan_jointly_within(&market.task, work, countdown)
            }
        }
    };
    match result {
        Ok(plan) => Ok(Sold { market, plan }),
        Err(NoAllocation::Infeasible(why)) if is_all_or_nothing => {
            Err(Failure::Final(NoAllocation::Infeasible(attempts.lateness.take().unwrap_or(why))))
        }
        Err(NoAllocation::Infeasible(why)) => {
            let mut left_out =
                attempts.partial.iter_mut().flat_map(|sold| sold.market.task.left_out.values_mut());
            if let Some(first) = left_out.find(|left| !left.proved) {
                *first = LeftOut::new(why.clone(), true);
            }
            Err(Failure::Declined(why))
        }
        Err(NoAllocation::GaveUp(why) | NoAllocation::NotThisWay(why)) => {
            attempts.why = format!("{}; joint planning: {why}", attempts.why);
            Err(Failure::Declined(why))
        }
    }
}
