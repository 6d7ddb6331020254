//! Insertion on timelines, as an allocator and as an improver.
//!
//! A few robots each get the whole task with a seed of their own. They insert the jobs, remove a few and bid for them
//! again, many times over, and answer with the team's plan. The interpreter checks the answers, and the best one counts.
//!
//! The search itself is in `lamma_timeline`. A *lot* is one job's part of the goal. *Whole bids* are the plans of the
//! sequential auction, one for each lot. A *probe* is a short run of the search in the coordinator, which tells whether
//! a full run by the robots is worth its time.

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
use super::improver::{Improvement, Improver, Improving};
use super::prospects::{IDLE_TEAM, Prospects};
use crate::auction::bidding::exchange::Stage;
use crate::auction::bidding::market::{BYTES_PER_ROBOT, Market};
use crate::mission::result::Origin;
use crate::operations::Unfit;
use crate::plan::Plan;
use crate::plan::allocation::Cut;
use crate::plan::request::{KeptStep, Request, Scope};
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
/// The effort of a probe: per step of the plan, and at least. Longer probes miss fewer gains, and delay plans that
/// cannot be improved.
const PROBE_PER_STEP: u64 = 2_500;
const LEAST_PROBE: u64 = 400_000;
/// A plan whose probe would take more is not probed. With an idle team or optional goals, the effort is capped here
/// instead, and then multiplied by four.
const MOST_PROBE: u64 = 5_000_000;
/// A plan that the scheduler has made for the least makespan is not probed if its robots work more than this share of
/// the time, unless it has optional goals.
const BUSY_TEAM: f64 = 0.8;
/// A new plan counts as better only if its value is below this share of the old plan's value.
const WORTHWHILE: f64 = 0.98;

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
        let mut market = Market { allocator: Insertion.name(), ..attempts.market_with_kept_steps() };
        market.exchange.enter(Stage::Planning).await;
        let rest = rest_of_last_plan(&market);
        let kept = rest.as_ref().map_or_else(|| market.draft.planned_steps(), |(steps, _)| steps.clone());
        if !kept.is_empty() {
            let repair = ask(&market, Start::Kept(kept), attempts.countdown).await;
            match repair.or_else(|why| rest.map(|(_, checked)| checked).ok_or(why)) {
                Ok(repair) => {
                    let plan = accept(&mut market, repair);
                    return Ok(Sold { market, plan });
                }
                Err(why) if attempts.is_late() || has_unreachable_goal(&market) => {
                    return Err(Failure::Declined(why));
                }
                // The kept steps may be what is in the way, so a repair gives up only where a first plan would.
                Err(_) => market = Market { allocator: Insertion.name(), ..attempts.market() },
            }
        }
        let start =
            if attempts.rival.is_empty() { Start::Empty } else { Start::Rival(attempts.rival.clone()) };
        let fresh = ask(&market, start, attempts.countdown).await.map_err(Failure::Declined)?;
        let plan = accept(&mut market, fresh);
        Ok(Sold { market, plan })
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
fn rest_of_last_plan<'a>(market: &Market<'a>) -> Option<(Vec<PlannedStep>, Checked<'a>)> {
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
fn suits(request: &Request, lots: usize) -> bool {
    let effects = request.written().team.domain.actions.iter().flat_map(|action| effects(&action.effect));
    // One lot, such as a total, may be work for many robots. The sequential auction would give it to one, or search jointly.
    let is_large_team = request.available.len() >= LARGE_TEAM && !request.is_provisional();
    let has_amounts = !request.state.values.is_empty() || !request.timing.is_empty();
    (lots > FEW_LOTS || is_large_team && has_amounts)
        && effects.filter(|effect| matches!(effect, Effect::When(..))).count() <= MANY_CONDITIONAL_EFFECTS
}

/// Why insertion cannot be used for the task, if it cannot.
fn objection(request: &Request, model: &crate::plan::model::Model, cut: Cut) -> Option<String> {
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

/// Insertion that starts from another allocator's plan.
pub(crate) struct Reinsertion;

impl Improver for Reinsertion {
    fn stage(&self) -> PlanningStage {
        PlanningStage::Reinsertion
    }

    fn improve<'s>(&'s self, work: &'s mut Improvement<'_, '_>) -> Improving<'s> {
        // No later improver needs the grounded task, and this search may need its memory.
        work.grounded = None;
        Box::pin(improve(work.market, &mut work.plan, &work.prospects, work.countdown))
    }
}

/// Probes, and has the robots search in full if the probe gains. A poor plan gets the full search in any case, since
/// the probe may end before it has a plan of its own. Returns whether any search has run.
async fn improve(
    market: &mut Market<'_>,
    plan: &mut Plan,
    prospects: &Prospects<'_, '_>,
    countdown: Countdown,
) -> bool {
    let (request, model) = (market.request, market.model);
    let is_optimal =
        model.minimises_makespan() && plan.makespan() <= plan.bound || prospects.is_at_the_bound(plan);
    let is_open =
        request.improvement.is_some() && (market.task.left_out.is_empty() || request.replanning.is_some());
    let has_choice = !market.task.optional_goals().is_empty();
    let is_wanted = is_open && (has_choice || !is_optimal) && !market.has_inserted;
    if !is_wanted || objection(request, model, request.cut).is_some() {
        return false;
    }
    if !request.kept.is_empty() {
        return resume(market, plan, countdown);
    }
    if !suits(request, market.task.lots.len()) && market.task.has_demands() && model.paces.is_empty() {
        return false;
    }
    let Some(limit) = probe_effort(market, plan, prospects.utilisation(plan), has_choice) else {
        return false;
    };
    let mut rebid = call(market, Start::Rival(plan.planned_steps()), countdown);
    rebid.options.limit = Some(limit);
    let to_beat = to_beat(&market.task, plan);
    let probed = check(market, &rebid, rebid.answer(market.task.cancel), Origin::Improved).ok();
    let probed = probed.filter(|probed| probed.value < to_beat);
    if probed.is_none() && !prospects.is_poor(plan) {
        return true;
    }
    let rival = probed.as_ref().map_or(&*plan, |probed| &probed.plan).planned_steps();
    let searched = ask(market, Start::Rival(rival), countdown).await.ok();
    let better = searched.into_iter().chain(probed).filter(|found| found.value < to_beat);
    let Some(best) = better.min_by(|a, b| a.value.total_cmp(&b.value)) else { return true };
    market.allocator = Insertion.name();
    market.is_scheduled = false;
    *plan = accept(market, best);
    true
}

/// Goes on with the last plan where that is still possible, and better than another allocator's repair. Such a repair
/// lacks what the improvers had done for that plan.
pub(crate) fn resume(market: &mut Market<'_>, plan: &mut Plan, countdown: Countdown) -> bool {
    let Market { request, model, .. } = *market;
    let is_as_short =
        model.objective.is_makespan() && WORTHWHILE * plan.makespan() <= time_left(&request.kept);
    if is_as_short || market.has_inserted || objection(request, model, request.cut).is_some() {
        return false;
    }
    let Some((steps, mut resumed)) = rest_of_last_plan(market) else { return false };
    if PROBE_PER_STEP * steps.len() as u64 <= MOST_PROBE {
        // The search moves the steps to their earliest times.
        let rebid = call(market, Start::Kept(steps), countdown);
        resumed =
            check(market, &rebid, rebid.answer(market.task.cancel), Origin::Improved).unwrap_or(resumed);
    }
    if resumed.value < WORTHWHILE * value(&market.task, plan) {
        market.allocator = Insertion.name();
        market.is_scheduled = false;
        *plan = accept(market, resumed);
    }
    true
}

/// How long the rest of the last plan would have taken.
pub(crate) fn time_left(kept: &[KeptStep]) -> f64 {
    let start = kept.iter().map(|step| step.start).fold(f64::INFINITY, f64::min);
    kept.iter().map(|step| step.start + step.duration - start).fold(0.0, f64::max)
}

/// The effort for a probe of this plan; `None` where a better plan is unlikely.
fn probe_effort(market: &Market<'_>, plan: &Plan, utilisation: f64, has_choice: bool) -> Option<u64> {
    let effort = (PROBE_PER_STEP * plan.steps.len() as u64).max(LEAST_PROBE);
    if utilisation < IDLE_TEAM || has_choice {
        return Some(4 * effort.min(MOST_PROBE));
    }
    let is_tight = utilisation > BUSY_TEAM && market.is_scheduled && market.model.minimises_makespan();
    (!is_tight && effort <= MOST_PROBE).then_some(effort)
}

/// A valid plan, and the task that it reaches.
struct Checked<'a> {
    task: DecomposedTask<'a>,
    plan: Plan,
    value: f64,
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

fn call(market: &Market<'_>, start: Start, countdown: Countdown) -> Rebid {
    let request = market.request;
    let bought = request.extra_time().map_or(1.0, |time| time.as_secs_f64().max(1.0));
    let part = if request.is_provisional() || matches!(start, Start::Kept(_)) { REPAIR } else { 1.0 };
    let options = Options {
        seed: 0,
        share: request.effort_factor() * bought * part,
        limit: None,
        keeps_reserve: request.is_online || market.is_scheduled,
        uses_forward_search: !PlanningStage::ForwardSearch.is_off(),
    };
    let time = countdown.left().map_or(Duration::MAX, |left| left / 2);
    Rebid { task: market.task.on_timelines(), start, options, time }
}

/// The best of the searchers' answers.
async fn ask<'a>(market: &Market<'a>, start: Start, countdown: Countdown) -> Result<Checked<'a>, String> {
    // Each searcher begins with a first plan of its own, which would take most of the effort for a replanning.
    let count = if market.request.replanning.is_some() { 1 } else { SEARCHERS };
    let searchers = Vec::from_iter(market.request.available.iter().copied().take(count));
    let mut rebid = call(market, start, countdown);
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

fn check<'a>(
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
fn accept<'a>(market: &mut Market<'a>, Checked { task, plan, .. }: Checked<'a>) -> Plan {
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
    market.has_inserted = true;
    plan
}
