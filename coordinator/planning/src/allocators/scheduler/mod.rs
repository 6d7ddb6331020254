//! The scheduler as an allocator: it awards all jobs at once.

pub(crate) mod effort;
mod final_places;
pub(crate) mod lateness;
mod project;
mod setting_down;
pub(crate) mod tender;

use lamma_planner::Countdown;

use self::lateness::MOST_LATE_LOTS;
use super::allocator::{Allocating, Allocator};
use super::attempts::{Attempts, Failure, Sold};
use super::insertion::Insertion;
use super::report::{Report, ScheduleReport, Shape};
use super::sequential::sale::{Method, Reached};
use crate::bidding::exchange::Course;
use crate::bidding::market::Market;
use crate::operations::{Budget, Unfit, crew_actions, crews};
use crate::plan::allocation::{Cut, NoAllocation};
use crate::plan::lots::depths;
use crate::plan::request::Scope;
use crate::plan::stages::PlanningStage;
use crate::plan::task::DecomposedTask;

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
        Ok(mut sold) if sold.report.unscheduled.is_some() => {
            sold.report.unscheduled = no_crews.or(sold.report.unscheduled);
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
    let sold = if let Some((market, report)) = at_once {
        // Jobs that the scheduler cannot represent are better inserted among the others than appended to them.
        if let Some(unfit) = report.unscheduled.clone().filter(|_| Insertion::comes_first(attempts))
            && let Ok(sold) = Insertion::sell(attempts).await
        {
            let cause = if let Unfit::SomeJobs { cause, .. } = unfit { *cause } else { unfit };
            return Ok(Sold { report: Report { unscheduled: Some(cause), ..sold.report }, ..sold });
        }
        attempts.sell(market, report, Reached::MayBeUndone, Method::Sequential).await
    } else {
        let market = attempts.market_with_kept_steps();
        let method = Method::Scheduled(schedule_wave, attempts.countdown);
        attempts.sell(market, Report::of(Scheduler.name()), Reached::MayBeUndone, method).await
    };
    match sold {
        // In a large task, no other allocator would leave out less.
        Err(Failure::Declined(why)) if !attempts.is_small() => {
            attempts.partial.take_if(|partial| partial.report.is_scheduled()).ok_or(Failure::Declined(why))
        }
        sold => sold,
    }
}

fn schedule_wave<'s>(
    market: &'s mut Market<'_>,
    lots: &'s [usize],
    ending: &'s [usize],
    countdown: Countdown,
) -> Course<'s, Result<Report, Unfit>> {
    Box::pin(tender::hold(market, lots, ending, &[], countdown))
}

/// The market with a schedule for all lots. `None` if the ordered jobs of a user's allocator have to be planned in stages.
async fn schedule_at_once<'a>(attempts: &mut Attempts<'a>) -> Result<Option<(Market<'a>, Report)>, Failure> {
    let mut market = attempts.market();
    let lots = Vec::from_iter(market.task.wanted());
    match tender::hold(&mut market, &lots, &lots, &attempts.request.kept, attempts.countdown).await {
        Ok(report) => Ok(Some((market, report))),
        Err(Unfit::Late { why, is_proved: true }) => Err(Failure::Final(NoAllocation::Infeasible(why))),
        Err(Unfit::Late { why, .. }) if lots.len() > MOST_LATE_LOTS || !attempts.is_small() => {
            Err(Failure::Final(NoAllocation::GaveUp(why)))
        }
        Err(Unfit::Late { why, .. }) => Err(Failure::Declined(attempts.lateness.insert(why).clone())),
        Err(unfit @ Unfit::NoBetter) => Err(Failure::Final(NoAllocation::GaveUp(unfit.to_string()))),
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
    let report = Report::of_schedule(ScheduleReport { shape: Shape::Project, ..ScheduleReport::default() });
    Some(Sold { market: attempts.market(), plan, report })
}
