//! The auction in one process.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lamma_bidding::Bidder;
use lamma_planner::{MakespanLimits, WorldState};

use super::{Auction, Progress};
use crate::mission::understand::Subgoal;
use crate::plan::allocation::NoAllocation;
use crate::plan::request::{Effort, Planned, Request};
use crate::plan::team_plan::TeamPlan;
use crate::team::Team;

/// A whole auction, with every bid computed here.
pub(crate) fn plan_alone(request: Request, cancel: &AtomicBool) -> Result<Box<Planned>, NoAllocation> {
    let (team, expansions) = (request.team.clone(), request.expansions);
    let mut bidder = Bidder::default();
    let mut progress = Auction::new(request, cancel).resume(Vec::new());
    loop {
        progress = match progress {
            Progress::Calls(auction, calls) => {
                let bids = calls.iter().map(|(member, call)| {
                    bidder.bid(&team.members[*member].domain, call, expansions, cancel)
                });
                auction.resume(bids.collect())
            }
            Progress::Stage(auction, _) => auction.resume(Vec::new()),
            Progress::Done(planned) => return planned,
        };
    }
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
        improvement: improvement.map(|limits| Effort { limits, is_thorough: false }),
        ..Request::new(team.clone(), state)
    };
    Ok(plan_alone(request, &AtomicBool::new(false))?.plan)
}
