//! The repair of a plan that strands a robot. Only the scheduler plans with the reserve, so the other allocators are told
//! that the robot is nearly flat. They then recharge it first, or choose another robot.

use std::sync::atomic::AtomicBool;

use lamma_planner::Countdown;
use lamma_structure::energy::EnergyPolicy;

use super::allocate;
use crate::allocators::attempts::Attempts;
use crate::allocators::report::Report;
use crate::bidding::market::Market;
use crate::mission::bans::Ban;
use crate::operations::{Analysis, stranding};
use crate::plan::Plan;
use crate::plan::allocation::NoAllocation;
use crate::plan::draft::Draft;
use crate::plan::model::Model;
use crate::plan::request::{Request, Sequel};

/// Each repair is for one robot, and takes a whole auction.
const MOST_REPAIRS: usize = 4;

/// The plan, or in a standing team another one in its place, which leaves each robot its reserve. If there is none at the
/// team's drain factor, one at the model's own drain has to do. A run that cannot wait for a better plan takes this one.
pub(super) async fn with_reserves(
    market: &Market<'_>,
    report: &Report,
    mut plan: Plan,
    cancel: &AtomicBool,
    countdown: Countdown,
) -> Result<Plan, NoAllocation> {
    let (request, model) = (market.request, market.model);
    let repaired = with_all_chargers(request, model).map(Box::new);
    // Only steps from the scheduler are sure to leave each robot the charge to reach a charger, if it may use one.
    if repaired.is_none() && report.schedule.as_ref().map_or(0, |it| it.steps) == plan.steps.len() {
        return Ok(plan);
    }
    let strands = |plan: &Plan, policy| {
        stranding(request, model, plan, policy).or_else(|| {
            let (request, model) = repaired.as_deref()?;
            stranding(request, model, plan, policy)
        })
    };
    let Some(mut stranded) = strands(&plan, request.energy) else { return Ok(plan) };
    if request.sequel == Sequel::Possible {
        return Ok(plan);
    }
    let mut last_resort = None;
    let mut lowered = request.clone();
    for _ in 0..request.energy.map_or(0, |_| MOST_REPAIRS) {
        if strands(&plan, Some(EnergyPolicy::EXACT)).is_none() {
            last_resort = Some(plan);
        }
        let (battery, level) = stranded.at_reserve.clone();
        if lowered.state.values.insert(battery, level) == Some(level) {
            break;
        }
        let Some(other) = plan_from(&lowered, market, cancel, countdown).await else { break };
        match strands(&other, request.energy) {
            Some(next) => (plan, stranded) = (other, next),
            None => return Ok(other),
        }
    }
    last_resort.ok_or(NoAllocation::GaveUp(stranded.why))
}

/// A standing team's task without its bans on recharging, if it has any. The map lacks the chargers that a plan has to avoid,
/// but a robot that reaches no other must be able to get back to one of them.
fn with_all_chargers(request: &Request, model: &Model) -> Option<(Request, Model)> {
    let keeps_reserves =
        request.energy.is_some() && !request.leaves_charge_to_dispatcher && !model.start.values.is_empty();
    if !keeps_reserves || request.bans.iter().all(|ban| ban.action().is_none()) {
        return None;
    }
    let roles = Analysis::new(request, model, &model.start, &[]).ok()?.into_map().roles;
    let is_on_charger = |ban: &Ban| {
        let mut charging = roles.refills.iter().chain(&roles.docking.actions);
        ban.action().is_some_and(|ban| charging.any(|action| *action == ban.skill.as_str()))
    };
    let mut repaired = request.bans.iter().any(is_on_charger).then(|| request.clone())?;
    repaired.bans.retain(|ban| !is_on_charger(ban));
    let model = Model::new(&repaired).ok()?;
    Some((repaired, model))
}

/// A plan for the request with lower charges, if its steps are valid with the true ones too.
async fn plan_from(
    lowered: &Request,
    market: &Market<'_>,
    cancel: &AtomicBool,
    countdown: Countdown,
) -> Option<Plan> {
    let model = Model::new(lowered).ok()?;
    let attempts = Attempts::new(lowered, &model, market.exchange, cancel, countdown).ok()?;
    let found = allocate(attempts, &mut Vec::new()).await.ok()?.plan;
    Plan::new(&market.task, Draft::of(market.model, &found.acts())?, found.origin).ok()
}
