//! Joint search as an allocator.

use std::time::Duration;

use lamma_planner::Countdown;

use super::allocator::{Allocating, Allocator};
use super::attempts::{Attempts, Failure, Sold};
use super::report::Report;
use super::sequential::allocator::give_up_late_lots;
use super::sequential::sale::Reached;
use crate::bidding::exchange::Stage;
use crate::jobs::Cause;
use crate::operations::Unfit;
use crate::optimise;
use crate::plan::allocation::NoAllocation;
use crate::plan::left_out::LeftOut;
use crate::plan::request::Scope;
use crate::plan::stages::PlanningStage;

/// The work of joint search when a plan for a part of the goal is at hand, and when that plan misses only deadlines. More
/// work finds more whole plans, and keeps the robots waiting where there is none.
const WITH_A_PLAN: u64 = optimise::BRIEF_SEARCH;
const WITH_A_PUNCTUAL_PART: u64 = 3 * optimise::BRIEF_SEARCH;
/// The work of joint search where the scheduler has missed a deadline.
const WHEN_LATE: u64 = optimise::BRIEF_SEARCH / 4;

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
            return attempts.sell_in_turn(attempts.market(), Reached::Protected).await;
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
        Ok(plan) => Ok(Sold { market, plan, report: Report::of(JointSearch.name()) }),
        Err(NoAllocation::Infeasible(why)) if is_all_or_nothing => {
            Err(Failure::Final(NoAllocation::Infeasible(attempts.lateness.take().unwrap_or(why))))
        }
        Err(NoAllocation::Infeasible(why)) => {
            let mut left_out = attempts.partial.iter_mut().flat_map(|sold| &mut sold.market.task.left_out);
            if let Some((&lot, first)) = left_out.find(|(_, left)| !left.proved) {
                // The proof is about the whole goal, so a job keeps the cause that is its own.
                let mut facts = std::mem::take(&mut first.facts);
                if facts.is_empty() && !matches!(first.cause, Cause::Explained { .. }) {
                    facts.extend(attempts.lots.get(lot).map(|lot| (lot.goal.clone(), first.cause.clone())));
                }
                *first = LeftOut { facts, ..LeftOut::explained(why.clone(), true) };
            }
            Err(Failure::Declined(why))
        }
        Err(NoAllocation::GaveUp(why) | NoAllocation::NotThisWay(why)) => {
            attempts.why = format!("{}; joint planning: {why}", attempts.why);
            Err(Failure::Declined(why))
        }
    }
}
