//! The repair of a plan that strands a robot. Only the scheduler plans with the reserve, so the other allocators are told
//! that the robot is nearly flat. They then recharge it first, or choose another robot.

use std::sync::atomic::AtomicBool;

use lamma_planner::Countdown;
use lamma_structure::energy::EnergyPolicy;

use super::allocate;
use crate::auction::bidding::market::Market;
use crate::auction::stages::attempts::Attempts;
use crate::operations::stranding;
use crate::plan::Plan;
use crate::plan::allocation::NoAllocation;
use crate::plan::draft::Draft;
use crate::plan::model::Model;
use crate::plan::request::Request;

/// Each repair is for one robot, and takes a whole auction.
const MOST_REPAIRS: usize = 4;

/// The plan, or in a standing team another one in its place, which leaves each robot its reserve. If there is none at the
/// team's drain factor, one at the model's own drain has to do.
pub(super) async fn with_reserves(
    market: &Market<'_>,
    mut plan: Plan,
    cancel: &AtomicBool,
    countdown: Countdown,
) -> Result<Plan, NoAllocation> {
    let (request, model) = (market.request, market.model);
    let Some(mut stranded) = stranding(request, model, &plan, request.energy) else { return Ok(plan) };
    let mut last_resort = None;
    let mut lowered = request.clone();
    for _ in 0..request.energy.map_or(0, |_| MOST_REPAIRS) {
        if stranding(request, model, &plan, Some(EnergyPolicy::EXACT)).is_none() {
            last_resort = Some(plan);
        }
        let (battery, level) = stranded.at_reserve.clone();
        if lowered.state.values.insert(battery, level) == Some(level) {
            break;
        }
        let Some(other) = plan_from(&lowered, market, cancel, countdown).await else { break };
        match stranding(request, model, &other, request.energy) {
            Some(next) => (plan, stranded) = (other, next),
            None => return Ok(other),
        }
    }
    last_resort.ok_or(NoAllocation::GaveUp(stranded.why))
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
