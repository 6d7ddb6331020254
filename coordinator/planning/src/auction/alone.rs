//! Runs the auction in one process: calls for bids are answered by a local `Bidder`, and not sent to the robots.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lamma_planner::{MakespanLimits, WorldState};

use crate::bidding::exchange::Exchange;
use crate::bidding::local::with_local_bids;
use crate::mission::understand::Subgoal;
use crate::pipeline::sorted;
use crate::plan::allocation::NoAllocation;
use crate::plan::request::{Planned, Request};
use crate::plan::team_plan::TeamPlan;
use crate::proof::mutex::refute_by_mutex;
use crate::proof::refute::refute_by_relaxation;
use crate::team::Team;

/// A whole auction, with every bid computed here.
pub fn plan_alone(request: Request, cancel: &AtomicBool) -> Result<Box<Planned>, NoAllocation> {
    if request.is_online
        && let Some(why) = refute_by_mutex(&request)
    {
        return Err(NoAllocation::Infeasible(why));
    }
    // The allocators would use up all their time on a goal that is cut off.
    if request.has_closures
        && let Some(why) = refute_by_relaxation(&request, cancel)
    {
        return Err(NoAllocation::Infeasible(why));
    }
    let exchange = Exchange::default();
    with_local_bids(sorted::plan(request.clone(), &exchange, cancel), &exchange, &request, cancel)
        .map(Box::new)
}

/// The plan that a run would carry out, with or without central improvement.
pub fn plan(
    team: &Arc<Team>,
    state: WorldState,
    subgoals: &[Subgoal],
    improvement: Option<MakespanLimits>,
) -> Result<TeamPlan, NoAllocation> {
    const EXPANSIONS: u64 = 20_000;
    let request = Request {
        subgoals: subgoals.to_vec(),
        expansions: EXPANSIONS,
        improvement,
        ..Request::new(team.clone(), state)
    };
    Ok(plan_alone(request, &AtomicBool::new(false))?.plan)
}
