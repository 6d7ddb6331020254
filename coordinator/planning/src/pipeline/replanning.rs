//! A repair as a first plan from a later state.
//!
//! The *quick repair* keeps what still works of the last plan, and adds the other jobs. The allocators and improvers of
//! a first plan then start from it, with an effort that follows the share of new jobs. Their plan replaces the quick
//! repair for the robots that the event concerns, and only if it is clearly better. In a project, the scheduler does all this
//! by itself, on one problem.

use std::collections::BTreeSet;

use lamma_planner::Countdown;

use super::concern::{self, work_steps};
use super::{allocators, improve};
use crate::allocators::attempts::{Attempts, Failure, Sold};
use crate::allocators::insertion::{WORTHWHILE, to_beat, value};
use crate::allocators::report::{Report, ScheduleReport, Shape};
use crate::allocators::scheduler::effort::{REPAIR, earned_effort};
use crate::bidding::market::Market;
use crate::bidding::stage_log::{StageEntry, StageTimer};
use crate::improvers::reinsertion::time_left;
use crate::operations::stranding;
use crate::plan::Plan;
use crate::plan::request::{Request, Scope};
use crate::plan::stages::PlanningStage;
use crate::plan::team_plan::ground_act;

/// In a plan of more steps, replaying them costs more than the search does.
const MANY_STEPS: usize = 2_000;

/// The request for the quick repair alone. `None` if the request is no repair, or if its repair is not to be improved.
pub(super) fn quick_request(request: &Request) -> Option<Request> {
    let is_repair = !request.kept.is_empty() || !request.arrived.is_empty();
    let may_replan =
        request.improvement.is_some() && request.scope != Scope::KeptOnly && !request.has_own_method();
    (is_repair && may_replan).then(|| Request { improvement: None, may_revise: true, ..request.clone() })
}

/// The robots and lots of a plan's work that the last plan did not have.
pub(super) struct NewWork {
    robots: BTreeSet<usize>,
    lots: BTreeSet<usize>,
}

impl NewWork {
    pub fn of(market: &Market<'_>, plan: &Plan) -> Self {
        let kept = BTreeSet::from_iter(market.request.kept.iter().map(|step| ground_act(&step.act)));
        let mut new = NewWork { robots: BTreeSet::new(), lots: BTreeSet::new() };
        for step in work_steps(market.model, plan).into_iter().filter(|step| !kept.contains(step.act)) {
            new.robots.extend(step.robots);
            new.lots.extend(step.lots);
        }
        new
    }
}

/// The request for a new plan. `None` where none could be clearly better than the quick repair.
pub(super) fn request(
    asked: &Request,
    Sold { market, plan, report }: &Sold<'_>,
    countdown: Countdown,
) -> Option<Request> {
    let new = NewWork::of(market, plan);
    // Searching again for a goal that is not proved unreachable would take as long as the quick repair has, in vain.
    let is_complete = market.task.left_out.values().all(|part| part.proved);
    // After an arrival, the scheduler moves kept jobs itself, so it has tried all that a new plan could do with such jobs.
    let is_searched = report.is_scheduled_as(Shape::Plain) && !asked.arrived.is_empty()
        || report.unscheduled.is_none() && report.schedule.as_ref().is_some_and(|it| it.is_revised);
    // To be clearly better, a new plan would have to beat the last one, which had less to cope with.
    let is_free = market.model.minimises_makespan() && WORTHWHILE * plan.makespan() <= time_left(&asked.kept);
    // A new plan would be shorter only because it keeps a late load on board.
    let sets_loads_down = report.schedule.as_ref().is_some_and(|it| it.sets_loads_down);
    if new.robots.is_empty() || !is_complete || is_searched || is_free || sets_loads_down || asked.is_ranked()
    {
        return None;
    }
    let open =
        market.task.wanted().filter(|&lot| !market.task.lots[lot].holds(market.model, &market.model.start));
    let share = earned_effort(new.lots.len(), open.count()).max(REPAIR);
    Some(Request {
        kept: Vec::new(),
        may_resume: false,
        replanning: Some(share),
        // In a small task, the improvers may make more of a plan that is longer at first.
        to_beat: (market.model.minimises_makespan() && plan.steps.len() > MANY_STEPS)
            .then(|| WORTHWHILE * plan.makespan()),
        // Half of the time is kept for carrying out the quick repair, in case no better plan is found.
        time: countdown.left().map_or(asked.time, |left| left / 2),
        ..asked.clone()
    })
}

/// The plan to carry out: the quick repair, or a clearly better one for the `afresh` request.
pub(super) async fn replan<'a>(quick: Sold<'a>, afresh: &'a Request) -> Sold<'a> {
    let timer = StageTimer::start();
    let before = value(&quick.market.task, &quick.plan);
    let new = search(&quick, afresh).await;
    let (chosen, who) = match new.and_then(|new| limited(&quick, new)) {
        Some(new) => (new, "a new plan replaces the quick repair"),
        None => (quick, "keeping the quick repair, since no new plan is clearly better"),
    };
    let saved = before - value(&chosen.market.task, &chosen.plan);
    chosen.market.exchange.stage_log().add(StageEntry {
        makespan: Some(chosen.plan.makespan()),
        gain: Some(if saved > 0.0 { saved / before.abs() } else { 0.0 }),
        who: Some(who.into()),
        ..timer.entry_named("replanning")
    });
    chosen
}

/// The improvers' result for the better of the quick repair and the allocators' plan.
async fn search<'a>(quick: &Sold<'a>, afresh: &'a Request) -> Option<Sold<'a>> {
    let Market { model, exchange, task, .. } = &quick.market;
    let countdown = Countdown::from(afresh.time);
    let mut attempts = Attempts::new(afresh, model, exchange, task.cancel, countdown).ok()?;
    attempts.lots.clone_from(&task.lots);
    attempts.dropped.clone_from(&task.left_out);
    attempts.rival = quick.plan.planned_steps();
    let allocated = allocate(&mut attempts, quick).await;
    let is_better = |new: &Sold<'_>| {
        new.market.task.left_out.len() == task.left_out.len()
            && value(task, &new.plan) < value(task, &quick.plan)
    };
    let has_inserted = allocated.as_ref().is_some_and(|new| new.report.has_inserted);
    let mut sold = allocated.filter(is_better).unwrap_or_else(|| {
        // The lots that the quick repair has passed over are not offered again.
        let is_project = quick.report.is_scheduled_as(Shape::Project);
        let shape = if is_project { Shape::Project } else { Shape::Other };
        let schedule =
            quick.report.schedule.is_some().then(|| ScheduleReport { shape, ..ScheduleReport::default() });
        let report = Report { schedule, unscheduled: None, ..quick.report.clone() };
        Sold { market: attempts.market(), plan: quick.plan.clone(), report }
    });
    sold.report.has_inserted = has_inserted;
    sold.plan = improve(&mut sold.market, &mut sold.report, sold.plan, countdown).await;
    Some(sold)
}

/// The plan of the first allocator that has one. Joint search is left out: it is the last resort where no plan is known.
async fn allocate<'a>(attempts: &mut Attempts<'a>, quick: &Sold<'a>) -> Option<Sold<'a>> {
    for allocator in allocators(attempts) {
        let stage = allocator.stage();
        // Without kept steps, the quick repair was this allocator's plan already.
        let is_known = quick.market.request.kept.is_empty() && allocator.name() == quick.report.allocator;
        if stage == PlanningStage::Joint || is_known && stage == PlanningStage::Sequential {
            break;
        } else if stage.is_off() {
            continue;
        }
        match allocator.allocate(attempts).await {
            Ok(sold) => return Some(sold),
            Err(Failure::Final(_)) if attempts.request.to_beat.is_some() => break,
            Err(_) => {}
        }
    }
    None
}

/// The new plan for the concerned robots only, if that is clearly better than the quick repair.
fn limited<'a>(quick: &Sold<'a>, Sold { mut market, plan, report }: Sold<'a>) -> Option<Sold<'a>> {
    let (task, request) = (&quick.market.task, quick.market.request);
    let limit = to_beat(task, &quick.plan);
    if market.task.left_out.len() != task.left_out.len() || value(task, &plan) >= limit {
        return None;
    }
    let plan = concern::limited(task, &quick.plan, plan, &NewWork::of(&quick.market, &quick.plan).robots)?;
    if value(task, &plan) >= limit || stranding(request, task.model, &plan, request.energy).is_some() {
        return None;
    }
    // Only the jobs that have changed are reported as awarded.
    let changed = NewWork::of(&quick.market, &plan).lots;
    market.bid_records.iter_mut().for_each(|record| record.winners.clear());
    for step in work_steps(task.model, &plan) {
        for &lot in step.lots.intersection(&changed) {
            market.bid_records[lot].winners.extend(&step.robots);
        }
    }
    Some(Sold { market, plan, report })
}
