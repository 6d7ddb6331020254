//! The auction in one process: for programs that want an allocation without starting a team.

use std::sync::atomic::AtomicBool;

use lamma_bidding::Bidder;
use lamma_planner::MakespanLimits;

use crate::auction::{Auction, Planned, Progress, Request};
use crate::plan::allocation::{AllocateInput, Allocation, NoAllocation};
use crate::plan::team_plan::TeamPlan;
use crate::proof::bound::makespan_lower_bound;

/// Allocates, with every member's bids computed here. Deterministic; the same input gives the same packages.
pub fn allocate(input: &AllocateInput, cancel: &AtomicBool) -> Result<Allocation, NoAllocation> {
    let allocation = auction(input, None, cancel)?.allocation;
    let bound = makespan_lower_bound(&input.team, &input.available, &input.facts, &input.final_goal);
    Ok(Allocation { lower_bound: f64::from(bound.unwrap_or(0)), ..allocation })
}

/// The plan that a run would carry out, with or without central improvement.
#[doc(hidden)]
pub fn plan(
    input: &AllocateInput,
    improvement: Option<MakespanLimits>,
    cancel: &AtomicBool,
) -> Result<TeamPlan, NoAllocation> {
    Ok(auction(input, improvement, cancel)?.plan)
}

fn auction(
    input: &AllocateInput,
    improvement: Option<MakespanLimits>,
    cancel: &AtomicBool,
) -> Result<Planned, NoAllocation> {
    let team = &input.team;
    let mut request = Request {
        improvement,
        available: input.available.clone(),
        subgoals: input.subgoals.clone(),
        excluded: input.excluded.clone(),
        rule: input.rule,
        cut: input.cut,
        expansions: input.expansions,
        ..Request::new(team.clone(), team.state(input.facts.clone()))
    };
    request.available.sort_unstable();
    let mut bidder = Bidder::default();
    let mut bid = |(member, call): (usize, String)| {
        bidder.bid(&team.members[member].domain, &call, input.expansions, cancel)
    };
    let mut progress = Auction::new(request, cancel).resume(Vec::new());
    loop {
        progress = match progress {
            Progress::Calls(auction, calls) => auction.resume(calls.into_iter().map(&mut bid).collect()),
            Progress::Stage(auction, _) => auction.resume(Vec::new()),
            Progress::Done(planned) => return Ok(*planned?),
        };
    }
}
