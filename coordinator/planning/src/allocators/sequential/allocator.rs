//! The sequential auction as an allocator: which attempts it makes.

use super::sale::Reached;
use super::take_back::sell_around_dead_ends;
use crate::allocators::allocator::{Allocating, Allocator};
use crate::allocators::attempts::{Attempts, Failure, Sold};
use crate::jobs::Cause;
use crate::plan::left_out::LeftOut;
use crate::plan::request::{Effort, Scope};
use crate::plan::stages::PlanningStage;

/// How often the sequential auction starts again with the failed lots first. Each time costs a whole further auction.
const REORDERINGS: usize = 2;

/// Awards one job after the other, each with its winner's whole plan.
pub(crate) struct SequentialAuction;

impl SequentialAuction {
    /// One attempt, after what still works of the last plan.
    pub async fn once<'a>(attempts: &mut Attempts<'a>) -> Result<Sold<'a>, Failure> {
        if PlanningStage::Sequential.is_off() {
            return Err(attempts.declined());
        }
        attempts.sell_in_turn(attempts.market_with_kept_steps(), Reached::MayBeUndone).await
    }
}

impl Allocator for SequentialAuction {
    fn stage(&self) -> PlanningStage {
        PlanningStage::Sequential
    }

    fn allocate<'s, 'a>(&self, attempts: &'s mut Attempts<'a>) -> Allocating<'s, 'a> {
        Box::pin(sell_in_any_order(attempts))
    }
}

async fn sell_in_any_order<'a>(attempts: &mut Attempts<'a>) -> Result<Sold<'a>, Failure> {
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
            _ => attempts.sell_in_turn(attempts.market(), Reached::MayBeUndone).await,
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
    let dropped_before = attempts.dropped.clone();
    while attempts.partial.is_none() && attempts.request.scope != Scope::Everything {
        // A late step may serve several lots, such as a goal and its `within`. It stays until all of them are given up.
        let failed = std::mem::take(&mut attempts.failed);
        let Some(late) = failed.into_iter().find(|lot| !attempts.dropped.contains_key(lot)) else { break };
        let (task, lot) = (attempts.market().task, &attempts.lots[late]);
        let cause = match task.deadline(lot) {
            Some(_) => task.does_not_fit(lot, false),
            None => task.plainest(lot, Cause::Explained { text: attempts.why.clone() }),
        };
        attempts.dropped.insert(late, LeftOut::new(cause, false));
        if let Err(Failure::Final(end)) = SequentialAuction::once(attempts).await {
            return Err(Failure::Final(end));
        }
    }
    attempts.dropped = dropped_before;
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
            attempts.sell_in_turn(attempts.market(), Reached::Protected).await
        })
    }
}
