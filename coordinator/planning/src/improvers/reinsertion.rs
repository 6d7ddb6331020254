//! Insertion as an improver.
//!
//! A *probe* is a short run of the search in the coordinator, which tells whether a full run by the robots is worth its time.

use lamma_planner::Countdown;
use lamma_timeline::Start;

use super::improver::{Improvement, Improver, Improving};
use super::prospects::{IDLE_TEAM, Prospects};
use crate::allocators::insertion::{
    WORTHWHILE, accept, ask, call, check, objection, rest_of_last_plan, suits, to_beat, value,
};
use crate::allocators::report::Report;
use crate::bidding::market::Market;
use crate::mission::result::Origin;
use crate::plan::Plan;
use crate::plan::request::KeptStep;
use crate::plan::stages::PlanningStage;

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

/// Insertion that starts from another allocator's plan.
pub(crate) struct Reinsertion;

impl Improver for Reinsertion {
    fn stage(&self) -> PlanningStage {
        PlanningStage::Reinsertion
    }

    /// It moves one job at a time, which seldom beats a search that prices waiting, and takes longer.
    fn applies(&self, work: &Improvement<'_, '_>) -> bool {
        work.is_open_to_small_moves()
    }

    fn improve<'s>(&'s self, work: &'s mut Improvement<'_, '_>) -> Improving<'s> {
        // No later improver needs the grounded task, and this search may need its memory.
        work.grounded = None;
        Box::pin(improve(work.market, work.report, &mut work.plan, &work.prospects, work.countdown))
    }
}

/// Probes, and has the robots search in full if the probe gains. A poor plan gets the full search in any case, since
/// the probe may end before it has a plan of its own. Returns whether any search has run.
async fn improve(
    market: &mut Market<'_>,
    report: &mut Report,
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
    let is_wanted = is_open && (has_choice || !is_optimal) && !report.has_inserted;
    if !is_wanted || objection(request, model, request.cut).is_some() {
        return false;
    }
    if !request.kept.is_empty() {
        return resume(market, report, plan, countdown);
    }
    if !suits(request, market.task.lots.len()) && market.task.has_demands() && model.paces.is_empty() {
        return false;
    }
    let Some(limit) = probe_effort(market, report, plan, prospects.utilisation(plan), has_choice) else {
        return false;
    };
    let mut rebid = call(market, report, Start::Rival(plan.planned_steps()), countdown);
    rebid.options.limit = Some(limit);
    let to_beat = to_beat(&market.task, plan);
    let probed = check(market, &rebid, rebid.answer(market.task.cancel), Origin::Improved).ok();
    let probed = probed.filter(|probed| probed.value < to_beat);
    if probed.is_none() && !prospects.is_poor(plan) {
        return true;
    }
    let rival = probed.as_ref().map_or(&*plan, |probed| &probed.plan).planned_steps();
    let searched = ask(market, report, Start::Rival(rival), countdown).await.ok();
    let better = searched.into_iter().chain(probed).filter(|found| found.value < to_beat);
    let Some(best) = better.min_by(|a, b| a.value.total_cmp(&b.value)) else { return true };
    report.replace_by_insertion();
    *plan = accept(market, best);
    true
}

/// Goes on with the last plan where that is still possible, and better than another allocator's repair. Such a repair
/// lacks what the improvers had done for that plan.
pub(crate) fn resume(
    market: &mut Market<'_>,
    report: &mut Report,
    plan: &mut Plan,
    countdown: Countdown,
) -> bool {
    let Market { request, model, .. } = *market;
    let is_as_short =
        model.objective.is_makespan() && WORTHWHILE * plan.makespan() <= time_left(&request.kept);
    if is_as_short || report.has_inserted || objection(request, model, request.cut).is_some() {
        return false;
    }
    let Some((steps, mut resumed)) = rest_of_last_plan(market) else { return false };
    if PROBE_PER_STEP * steps.len() as u64 <= MOST_PROBE {
        // The search moves the steps to their earliest times.
        let rebid = call(market, report, Start::Kept(steps), countdown);
        resumed =
            check(market, &rebid, rebid.answer(market.task.cancel), Origin::Improved).unwrap_or(resumed);
    }
    if resumed.value < WORTHWHILE * value(&market.task, plan) {
        report.replace_by_insertion();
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
fn probe_effort(
    market: &Market<'_>,
    report: &Report,
    plan: &Plan,
    utilisation: f64,
    has_choice: bool,
) -> Option<u64> {
    let effort = (PROBE_PER_STEP * plan.steps.len() as u64).max(LEAST_PROBE);
    if utilisation < IDLE_TEAM || has_choice {
        return Some(4 * effort.min(MOST_PROBE));
    }
    let is_tight = utilisation > BUSY_TEAM && report.is_scheduled() && market.model.minimises_makespan();
    (!is_tight && effort <= MOST_PROBE).then_some(effort)
}
