//! The course of an auction: allocators until one has a plan, and then the improvers.

mod concern;
mod constrained;
mod delays;
mod explain;
mod hand_overs;
mod on_request;
mod overlaps;
mod recharging;
mod repair_by_allocator;
mod replanning;
mod resume;
mod same_robot;
mod search;
pub(crate) mod sorted;
mod sparing;
mod tidy;

use std::sync::OnceLock;
use std::sync::atomic::AtomicBool;

use lamma_planner::Countdown;
use lamma_structure::ALLOW_OVERLAPS;

use crate::allocators::allocator::Allocator;
use crate::allocators::attempts::{Attempts, Failure, Sold};
use crate::allocators::insertion::{Insertion, value};
use crate::allocators::joint::JointSearch;
use crate::allocators::report::Report;
use crate::allocators::scheduler::Scheduler;
use crate::allocators::sequential::allocator::{CarefulAuction, SequentialAuction, give_up_late_lots};
use crate::bidding::exchange::{Course, Exchange, Stage};
use crate::bidding::local::OUT_OF_TIME;
use crate::bidding::market::Market;
use crate::bidding::stage_log::{StageEntry, StageTimer};
use crate::conduct::restore::Unrestored;
use crate::improvers::improver::{Grounding, Improvement, Improver, LocalSearch};
use crate::improvers::prospects::Prospects;
use crate::improvers::reinsertion::{self, Reinsertion};
use crate::mission::bans::Ban;
use crate::mission::result::Declined;
use crate::operations::stranding;
use crate::optimise::{self, Relocation, Shortest, Windows};
use crate::plan::Plan;
use crate::plan::advance::LONG;
use crate::plan::allocation::NoAllocation;
use crate::plan::model::Model;
use crate::plan::request::{Effort, Planned, Request, Scope};
use crate::plan::side_effects::without_side_effects;
use crate::plan::stages::PlanningStage;
use tidy::Tidier;

/// The allocators, in the order of their use.
fn allocators(attempts: &Attempts<'_>) -> &'static [&'static dyn Allocator] {
    if attempts.request.has_own_planner {
        // The other allocators would plan steps without the user's planner.
        &[&SequentialAuction, &CarefulAuction]
    } else if attempts.request.allocator.is_some() {
        // The other allocators would choose robots without the user's allocator.
        &[&Scheduler, &SequentialAuction, &CarefulAuction]
    } else if Insertion::comes_first(attempts) {
        &[&Scheduler, &Insertion, &SequentialAuction, &JointSearch]
    } else {
        &[&Scheduler, &SequentialAuction, &Insertion, &JointSearch]
    }
}

/// The improvers, in the order of their use. Exact searches come first: a plan that they prove shortest needs no more.
const IMPROVERS: [&dyn Improver; 7] =
    [&Grounding, &optimise::JointSearch, &Windows, &Shortest, &Relocation, &Reinsertion, &LocalSearch];

/// Allocates and improves. For a repair, see [`replanning`].
fn plan<'a>(
    request: &'a Request,
    exchange: &'a Exchange,
    cancel: &'a AtomicBool,
) -> Course<'a, Result<Planned, NoAllocation>> {
    Box::pin(async move {
        let countdown = Countdown::from(request.time);
        let mut planned = allocate_and_improve(request, Search::Full, exchange, cancel).await?;
        if let Some(mut all) = overlaps::with_all_goals_required(request, &planned) {
            all.time = countdown.left().map_or(request.time, |left| left / 2);
            if let Ok(whole) = allocate_and_improve(&all, Search::Full, exchange, cancel).await
                && overlaps::is_cheaper(request, &whole, &planned)
            {
                planned = whole;
            }
        }
        for goal in hand_overs::candidates(request, &planned) {
            let mut wider = hand_overs::request_with(request, &planned, &goal);
            wider.time = countdown.left().map_or(request.time, |left| left / 2);
            if let Ok(found) = allocate_and_improve(&wider, Search::Full, exchange, cancel).await {
                planned = hand_overs::adopted(planned, found, &goal);
            }
        }
        if let Some(mut other) = tidy::with_other_robots(request, &planned) {
            other.time = countdown.left().map_or(request.time, |left| left / 2);
            let tidier = allocate_and_improve(&other, Search::OneAttempt, exchange, cancel).await.ok();
            let is_tidier =
                |it: &Planned| it.left_out.is_empty() && it.unrestored.len() < planned.unrestored.len();
            planned = tidier.filter(is_tidier).unwrap_or(planned);
        }
        Ok(planned)
    })
}

/// How hard a first plan is looked for.
#[derive(Clone, Copy)]
enum Search {
    Full,
    /// One sequential auction, where a plan is at hand already.
    OneAttempt,
}

fn allocate_and_improve<'a>(
    request: &'a Request,
    search: Search,
    exchange: &'a Exchange,
    cancel: &'a AtomicBool,
) -> Course<'a, Result<Planned, NoAllocation>> {
    Box::pin(async move {
        let countdown = Countdown::from(request.time);
        let model = &Model::new(request).map_err(|error| NoAllocation::GaveUp(error.to_string()))?;
        let (asked, quick, afresh) = (request, replanning::quick_request(request), OnceLock::new());
        let request = quick.as_ref().unwrap_or(asked);
        let (mut declined, released) = (Vec::new(), OnceLock::new());
        let mut attempts = Attempts::new(request, model, exchange, cancel, countdown)?;
        if let Some(Sold { market, plan, report }) = resume::resume(&attempts) {
            let (plan, unrestored) = tidy::go_on(&market, plan).await;
            return Ok(explained(Sold { market, plan, report }, declined, unrestored));
        }
        if let Some(request) = repair_by_allocator::hold_kept_jobs(&attempts) {
            attempts.request = released.get_or_init(|| request);
        }
        Box::pin(repair_by_allocator::ask_at_once(&attempts)).await;
        let Sold { market, plan, report } = match search {
            Search::Full => allocate(attempts, &mut declined).await?,
            Search::OneAttempt => {
                let sold = SequentialAuction::once(&mut attempts).await;
                sold.map_err(|_| NoAllocation::GaveUp(attempts.why))?
            }
        };
        let plan = recharging::with_reserves(&market, &report, plan, cancel, countdown).await?;
        let mut sold = Sold { market, plan, report };
        if quick.is_some() {
            // Where steps continue, `resume` has tried the rest of the last plan already.
            if !request.may_resume && !request.is_ranked() {
                reinsertion::resume(&mut sold.market, &mut sold.report, &mut sold.plan, countdown);
            }
            if let Some(request) = replanning::request(asked, &sold, countdown) {
                sold = replanning::replan(sold, afresh.get_or_init(|| request)).await;
            }
        }
        let Sold { mut market, plan, mut report } = sold;
        exchange.enter(Stage::Combining).await;
        let (plan, unrestored) = polish_and_tidy(&mut market, &mut report, plan, countdown).await;
        declined.retain(|other| other.allocator != report.allocator);
        if let Some(unfit) = &report.unscheduled {
            declined.insert(0, Declined::new(Scheduler.name(), unfit.to_string()));
        }
        Ok(explained(Sold { market, plan, report }, declined, unrestored))
    })
}

fn explained(
    Sold { market, plan, report }: Sold<'_>,
    declined: Vec<Declined>,
    unrestored: Vec<Unrestored>,
) -> Planned {
    let mut planned = Planned { unrestored, ..market.explain(plan, &report, declined) };
    if market.request.restore.is_some() {
        tidy::assign_restoring_steps(&mut planned, market.request);
    }
    planned
}

/// The final plan, and what it does not put back.
async fn polish_and_tidy(
    market: &mut Market<'_>,
    report: &mut Report,
    plan: Plan,
    countdown: Countdown,
) -> (Plan, Vec<Unrestored>) {
    let extended = tidy::extended(market.request);
    let tidier = extended.as_ref().and_then(|request| Tidier::new(request, &market.task, market.exchange));
    let Some(mut tidier) = tidier else { return (polish(market, report, plan, countdown).await, Vec::new()) };
    // The shortest tidy plan may reach a goal later than the shortest literal one.
    let has_deadlines = market.request.bans.iter().any(Ban::is_deadline);
    // Restoring steps at the end of a large plan leave most robots idle, and improvers would search long in vain.
    let is_small = !report.is_scheduled() && plan.steps.len() <= LONG;
    let is_improved_tidy = is_to_be_improved(market.request, &plan) && is_small && !has_deadlines;
    let completed = if is_improved_tidy { tidier.completed(&plan).await } else { None };
    let plan = match completed.and_then(|completed| tidier.market_for(market, &completed)) {
        Some((mut wider, completed)) => {
            let mut report = Report { has_traffic: report.has_traffic, ..Report::of(report.allocator) };
            let plan = polish(&mut wider, &mut report, completed, countdown).await;
            tidier.follow(&wider.task);
            market.task.left_out = wider.task.left_out;
            market.task.left_out.retain(|&lot, _| lot < market.task.lots.len());
            plan
        }
        None => {
            let plan = polish(market, report, plan, countdown).await;
            tidier.follow(&market.task);
            plan
        }
    };
    tidier.finish(plan).await
}

fn may_change(request: &Request) -> bool {
    request.scope != Scope::KeptOnly && !request.has_own_method()
}

/// A plan with a bound comes from joint search, which has improved it. So has replanning.
fn is_to_be_improved(request: &Request, plan: &Plan) -> bool {
    let is_improved = plan.bound > 0.0 || request.replanning.is_some();
    may_change(request) && request.improvement.is_some() && !is_improved && !request.is_ranked()
}

/// The plan after the improvers, without needless side effects.
async fn polish(market: &mut Market<'_>, report: &mut Report, mut plan: Plan, countdown: Countdown) -> Plan {
    let (request, model) = (market.request, market.model);
    // The improvers know a fixed goal, and would drop the steps that set a late load down.
    if is_to_be_improved(request, &plan) && report.passed_over().is_empty() {
        // They would also drop a recharge that only keeps a reserve.
        let safe = request.keeps_reserves().then(|| plan.clone());
        plan = improve(market, report, plan, countdown).await;
        if let Some(safe) = safe.filter(|_| stranding(request, model, &plan, request.energy).is_some()) {
            plan = safe;
        }
    }
    if may_change(request)
        && let Some(replaced) = without_side_effects(&market.task, &plan)
        && stranding(request, model, &replaced, request.energy).is_none()
    {
        plan = replaced;
    }
    plan
}

/// The plan after all improvers.
async fn improve(market: &mut Market<'_>, report: &mut Report, plan: Plan, countdown: Countdown) -> Plan {
    let task = market.task.clone();
    let prospects = Prospects::new(&task);
    let mut work = Improvement { plan, market, report, task: &task, grounded: None, prospects, countdown };
    for improver in IMPROVERS {
        let stage = improver.stage();
        if stage.is_off() || !improver.applies(&work) {
            continue;
        }
        let (timer, before) = (StageTimer::start(), value(&work.market.task, &work.plan));
        if !improver.improve(&mut work).await {
            continue;
        }
        let saved = before - value(&work.market.task, &work.plan);
        work.market.exchange.stage_log().add(StageEntry {
            makespan: Some(work.plan.makespan()),
            bound: (work.plan.bound > 0.0).then_some(work.plan.bound),
            gain: Some(if before == 0.0 { 0.0 } else { saved / before.abs() }),
            who: (saved > 0.0).then(|| stage.planners(work.plan.origin).into()),
            ..timer.entry(stage)
        });
    }
    let bound = work.plan.bound.max(work.prospects.bound()).min(work.plan.makespan());
    Plan { bound, ..work.plan }
}

/// The plan of the first allocator that has one, or else the one that leaves out least.
fn allocate<'s, 'a: 's>(
    mut attempts: Attempts<'a>,
    declined: &'s mut Vec<Declined>,
) -> Course<'s, Result<Sold<'a>, NoAllocation>> {
    Box::pin(async move {
        for allocator in allocators(&attempts) {
            if let Some(why) = attempts.exchange.failure() {
                return Err(NoAllocation::GaveUp(why));
            }
            // Awarding one job after the other cannot keep deadlines that the scheduler has missed.
            if attempts.lateness.is_some() && allocator.stage() == PlanningStage::Sequential {
                continue;
            } else if allocator.stage().is_off() {
                if attempts.why.is_empty() {
                    attempts.why = format!("the {} allocator is disabled", allocator.name());
                }
                continue;
            }
            let timer = StageTimer::start();
            let allocated = allocator.allocate(&mut attempts).await;
            match allocated {
                Ok(sold) => {
                    let sold = with_second_opinion(&mut attempts, sold).await;
                    log_first_plan(&sold, &timer);
                    return Ok(sold);
                }
                Err(Failure::Declined(reason)) => {
                    let entry = StageEntry { why: Some(reason.clone()), ..timer.entry(allocator.stage()) };
                    attempts.exchange.stage_log().add(entry);
                    declined.push(Declined::new(allocator.name(), reason));
                    if attempts.is_out_of_time() && attempts.partial.is_none() {
                        if !attempts.why.contains(OUT_OF_TIME) {
                            let separator = if attempts.why.is_empty() { "" } else { ": " };
                            attempts.why = format!("{OUT_OF_TIME}{separator}{}", attempts.why);
                        }
                        break;
                    }
                }
                Err(Failure::Final(end)) => return Err(end),
            }
        }
        if let Some(mut why) = attempts.lateness {
            if attempts.why.contains(ALLOW_OVERLAPS) {
                why = format!("{why}. A robot would have to do several steps at once: {ALLOW_OVERLAPS}");
            }
            return Err(NoAllocation::GaveUp(why));
        }
        let timer = StageTimer::start();
        if let Err(Failure::Final(end)) = give_up_late_lots(&mut attempts).await {
            return Err(end);
        }
        let no_crews = attempts.no_crews.map(|why| format!("; {why}")).unwrap_or_default();
        let sold = attempts.partial.ok_or(NoAllocation::GaveUp(attempts.why + &no_crews))?;
        log_first_plan(&sold, &timer);
        Ok(sold)
    })
}

/// An allocator may have called on another, so the report says whose plan it is.
fn log_first_plan(Sold { market, plan, report }: &Sold<'_>, timer: &StageTimer) {
    let Some(stage) = PlanningStage::named(report.allocator) else { return };
    market.exchange.stage_log().add(StageEntry {
        makespan: Some(plan.makespan()),
        bound: (plan.bound > 0.0).then_some(plan.bound),
        who: Some(stage.planners(plan.origin).into()),
        ..timer.entry(stage)
    });
}

/// With thorough effort, the scheduler's plan for a small task has to beat that of the sequential auction.
async fn with_second_opinion<'a>(attempts: &mut Attempts<'a>, sold: Sold<'a>) -> Sold<'a> {
    let request = attempts.request;
    let is_wanted = request.effort == Effort::Thorough
        && attempts.is_small()
        && request.delays.is_empty()
        && !request.is_ranked();
    if !is_wanted || !sold.report.is_scheduled() {
        return sold;
    }
    match SequentialAuction::once(attempts).await {
        Ok(other) if other.plan.beats(&sold.plan, attempts.model) => other,
        Ok(_) | Err(_) => sold,
    }
}
