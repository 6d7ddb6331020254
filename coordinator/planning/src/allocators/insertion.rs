//! Insertion on timelines, as an allocator. `improvers/reinsertion.rs` uses it to improve a plan.
//!
//! A few robots each get the whole task with a seed of their own. They insert the jobs, remove a few and bid for them
//! again, many times over, and answer with the team's plan. The interpreter checks the answers, and the best one counts.
//!
//! The search itself is in `lamma_timeline`. A *lot* is one job's part of the goal. *Whole bids* are the plans of the
//! sequential auction, one for each lot.

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_bidding::schema::effects;
use lamma_bidding::{Rebid, planned_steps};
use lamma_pddl::ast::Effect;
use lamma_planner::Countdown;
use lamma_protocol::message::{Answer, PlanResult};
use lamma_timeline::{Options, PlannedStep, Start};

use super::allocator::{Allocating, Allocator};
use super::attempts::{Attempts, Failure, Sold};
use super::report::Report;
use crate::bidding::exchange::Stage;
use crate::bidding::market::{BYTES_PER_ROBOT, Market};
use crate::mission::result::Origin;
use crate::operations::Unfit;
use crate::plan::Plan;
use crate::plan::allocation::Cut;
use crate::plan::request::{Request, Scope};
use crate::plan::round_trips::without_round_trips;
use crate::plan::stages::PlanningStage;
use crate::plan::task::DecomposedTask;
use crate::plan::team_plan::ground_act;
use crate::proof::unreachable::are_unreachable;

/// How many robots search side by side. They share the effort.
const SEARCHERS: usize = 2;
/// The share of the effort where most of the plan is kept, or more work follows soon.
const REPAIR: f64 = 0.05;
/// Up to so many lots, whole bids with joint improvement are quicker and as good.
const FEW_LOTS: usize = 4;
/// From this size of a team on, insertion comes first even for few lots, if the task has durations or numbers.
const LARGE_TEAM: usize = 8;
/// With more conditional effects than this, steps are slow to place and the robots' planners are the better guide.
const MANY_CONDITIONAL_EFFECTS: usize = 16;
/// A new plan counts as better only if its value is below this share of the old plan's value.
pub(crate) const WORTHWHILE: f64 = 0.98;

/// Inserts each job into the gaps that the others leave. It needs no recognised structure.
pub(crate) struct Insertion;

impl Allocator for Insertion {
    fn stage(&self) -> PlanningStage {
        PlanningStage::Insertion
    }

    fn allocate<'s, 'a>(&self, attempts: &'s mut Attempts<'a>) -> Allocating<'s, 'a> {
        Box::pin(Insertion::sell(attempts))
    }
}

impl Insertion {
    /// Whether it is tried before the sequential auction.
    pub(crate) fn comes_first(attempts: &Attempts<'_>) -> bool {
        !PlanningStage::Insertion.is_off()
            && suits(attempts.request, attempts.lots.len())
            && objection(attempts.request, attempts.model, attempts.cut).is_none()
    }

    pub(crate) async fn sell<'a>(attempts: &mut Attempts<'a>) -> Result<Sold<'a>, Failure> {
        if let Some(why) = objection(attempts.request, attempts.model, attempts.cut) {
            return Err(Failure::Declined(why));
        } else if attempts.is_late() {
            return Err(Failure::Declined("half of the time limit has already elapsed".into()));
        }
        let mut market = attempts.market_with_kept_steps();
        let report = Report { has_inserted: true, ..Report::of(Insertion.name()) };
        market.exchange.enter(Stage::Planning).await;
        let rest = rest_of_last_plan(&market);
        let kept = rest.as_ref().map_or_else(|| market.draft.planned_steps(), |(steps, _)| steps.clone());
        if !kept.is_empty() {
            let repair = ask(&market, &report, Start::Kept(kept), attempts.countdown).await;
            match repair.or_else(|why| rest.map(|(_, checked)| checked).ok_or(why)) {
                Ok(repair) => {
                    let plan = accept(&mut market, repair);
                    return Ok(Sold { market, plan, report });
                }
                Err(why) if attempts.is_late() || has_unreachable_goal(&market) => {
                    return Err(Failure::Declined(why));
                }
                // The kept steps may be what is in the way, so a repair gives up only where a first plan would.
                Err(_) => market = attempts.market(),
            }
        }
        let start =
            if attempts.rival.is_empty() { Start::Empty } else { Start::Rival(attempts.rival.clone()) };
        let fresh = ask(&market, &report, start, attempts.countdown).await.map_err(Failure::Declined)?;
        let plan = accept(&mut market, fresh);
        Ok(Sold { market, plan, report })
    }
}

fn has_unreachable_goal(market: &Market<'_>) -> bool {
    let Market { task, model, focus, request, .. } = market;
    let goals = Vec::from_iter(task.wanted().map(|lot| &task.lots[lot].goal));
    task.optional_goals().is_empty()
        && are_unreachable(model, focus, &goals, &request.available).contains(&true)
}

/// The remaining steps of the last plan with their old spacing in time, and the checked plan that they make. `None` if
/// they no longer reach the goal.
///
/// They still reach it where a failed step can simply be repeated. The market's draft may lack some of them: it is
/// replayed one step after the other, and so loses steps that have to overlap.
pub(crate) fn rest_of_last_plan<'a>(market: &Market<'a>) -> Option<(Vec<PlannedStep>, Checked<'a>)> {
    let kept = &market.request.kept;
    let first_start = kept.iter().map(|step| step.start).reduce(f64::min)?;
    let is_timed = !market.model.timing.is_empty();
    let steps = Vec::from_iter(kept.iter().map(|step| {
        let act = ground_act(&step.act);
        let duration = (is_timed && step.duration > 0.0).then_some(step.duration);
        PlannedStep { action: act.action, args: act.args, start: step.start - first_start, duration }
    }));
    let mut task = market.task.clone();
    let goals = task.goals();
    let plan = task.plan_of(&steps, &goals, Origin::Robots).ok()?;
    Some((steps, Checked { value: value(&task, &plan), task, plan }))
}

/// Whether insertion is likely to do better than whole bids. Conditional effects that were compiled from constraints
/// are not counted, since each concerns only a few instances.
pub(crate) fn suits(request: &Request, lots: usize) -> bool {
    let effects = request.written().team.domain.actions.iter().flat_map(|action| effects(&action.effect));
    // One lot, such as a total, may be work for many robots. The sequential auction would give it to one, or search jointly.
    let is_large_team = request.available.len() >= LARGE_TEAM && !request.is_provisional();
    let has_amounts = !request.state.values.is_empty() || !request.timing.is_empty();
    (lots > FEW_LOTS || is_large_team && has_amounts)
        && effects.filter(|effect| matches!(effect, Effect::When(..))).count() <= MANY_CONDITIONAL_EFFECTS
}

/// Why insertion cannot be used for the task, if it cannot.
pub(crate) fn objection(request: &Request, model: &crate::plan::model::Model, cut: Cut) -> Option<String> {
    if request.has_own_method() {
        Some("it would override the choices of the specified allocator or planner".into())
    } else if !request.knowledge.is_empty() {
        Some(Unfit::Factored.to_string())
    } else if request.scope == Scope::KeptOnly {
        Some(Unfit::KeptOnly.to_string())
    } else if cut != Cut::Parts {
        Some(Unfit::Undivided.to_string())
    } else if model.timing.is_empty() && !model.has_unit_steps() {
        Some("the step durations are not defined in the domain".into())
    } else {
        None
    }
}

/// A valid plan, and the task that it reaches.
pub(crate) struct Checked<'a> {
    task: DecomposedTask<'a>,
    pub plan: Plan,
    pub value: f64,
}

/// The objective with the penalties, and the makespan as the tie-break.
pub(crate) fn value(task: &DecomposedTask<'_>, plan: &Plan) -> f64 {
    let score = plan.score(task.model);
    score.objective + task.penalties(&plan.end) + 1e-9 * score.makespan
}

/// The [`value`] below which another plan is clearly better. Under service time, the margin is that of one job, however many
/// others are open.
pub(crate) fn to_beat(task: &DecomposedTask<'_>, plan: &Plan) -> f64 {
    match task.model.minimises_service {
        true => {
            value(task, plan)
                - (1.0 - WORTHWHILE) * task.model.objective.time * plan.expected_makespan(task.model)
        }
        false => WORTHWHILE * value(task, plan),
    }
}

pub(crate) fn call(market: &Market<'_>, report: &Report, start: Start, countdown: Countdown) -> Rebid {
    let request = market.request;
    let bought = request.extra_time().map_or(1.0, |time| time.as_secs_f64().max(1.0));
    let part = if request.is_provisional() || matches!(start, Start::Kept(_)) { REPAIR } else { 1.0 };
    let options = Options {
        seed: 0,
        share: request.effort_factor() * bought * part,
        limit: None,
        keeps_reserve: request.is_online || report.is_scheduled(),
        uses_forward_search: !PlanningStage::ForwardSearch.is_off(),
    };
    let time = countdown.left().map_or(Duration::MAX, |left| left / 2);
    Rebid { task: market.task.on_timelines(), start, options, time }
}

/// The best of the searchers' answers.
pub(crate) async fn ask<'a>(
    market: &Market<'a>,
    report: &Report,
    start: Start,
    countdown: Countdown,
) -> Result<Checked<'a>, String> {
    // Each searcher begins with a first plan of its own, which would take most of the effort for a replanning.
    let count = if market.request.replanning.is_some() { 1 } else { SEARCHERS };
    let searchers = Vec::from_iter(market.request.available.iter().copied().take(count));
    let mut rebid = call(market, report, start, countdown);
    rebid.options.share /= searchers.len().max(1) as f64;
    // Searchers that share a process take turns. With half of the time each, the last would be too late, and count as lost.
    if let Some(left) = countdown.left() {
        rebid.time = left / (searchers.len().max(1) as u32 + 1);
    }
    let mut calls = Vec::new();
    for (seed, &member) in (1..).zip(&searchers) {
        rebid.options.seed = seed;
        calls.push((member, rebid.call()));
    }
    let (answers, origin) = if calls.iter().all(|(_, call)| call.size() <= 4 * BYTES_PER_ROBOT) {
        (market.exchange.ask(calls).await, Origin::Robots)
    } else {
        (vec![rebid.answer(market.task.cancel)], Origin::Joint)
    };
    let mut best = Err("no robot is available".to_owned());
    for answer in answers {
        let checked = check(market, &rebid, answer, origin);
        let is_better = match (&checked, &best) {
            (Ok(new), Ok(Checked { value, .. })) => new.value < *value,
            (_, old) => old.is_err(),
        };
        if is_better {
            best = checked;
        }
    }
    best
}

pub(crate) fn check<'a>(
    market: &Market<'a>,
    rebid: &Rebid,
    answer: Answer,
    origin: Origin,
) -> Result<Checked<'a>, String> {
    market.request.cut_short.set_if(answer.is_cut_short);
    let steps = match answer.result {
        PlanResult::Found(acts) => {
            planned_steps(&acts, &answer.slots).ok_or("the robot's plan has no step times")?
        }
        PlanResult::Infeasible(why) | PlanResult::GaveUp(why) | PlanResult::Malformed(why) => {
            return Err(why);
        }
    };
    let checked = |steps: &[PlannedStep]| {
        let mut task = market.task.clone();
        let plan = task.plan_of(steps, &rebid.task.goals, origin);
        let plan = plan.map_err(|why| format!("its plan is not valid: {why}"))?;
        Ok::<_, String>(Checked { value: value(&task, &plan), task, plan })
    };
    let whole = checked(&steps)?;
    let candidates = without_round_trips(market.model, &steps);
    let mut shorter = candidates.iter().filter_map(|steps| checked(steps).ok());
    Ok(shorter.find(|shorter| shorter.value <= whole.value).unwrap_or(whole))
}

/// Enters who has won each lot. Lots that only kept steps serve have no winners.
pub(crate) fn accept<'a>(market: &mut Market<'a>, Checked { task, plan, .. }: Checked<'a>) -> Plan {
    let is_kept = Vec::from_iter(
        task.lots
            .iter()
            .map(|lot| !market.request.kept.is_empty() && lot.holds(market.model, &market.draft.state)),
    );
    market.bid_records.iter_mut().for_each(|record| record.winners = BTreeSet::new());
    for (step, lots) in plan.steps.iter().zip(&plan.trace.serves) {
        for &lot in lots.iter().filter(|&&lot| !is_kept[lot]) {
            market.bid_records[lot].winners.insert(step.agent);
        }
    }
    market.task = task;
    plan
}
