//! An auction in which some robots are late.

use std::sync::atomic::AtomicBool;

use lamma_planner::Countdown;

use crate::bidding::exchange::{Course, Exchange};
use crate::pipeline;
use crate::plan::allocation::NoAllocation;
use crate::plan::request::{Planned, Request};

/// Offers the jobs of newly late robots again. Delays are estimates, so a plan that allows for them never costs a part of
/// the goal: if it would, the team plans as if nobody were late.
pub fn plan<'a>(
    mut request: Request,
    exchange: &'a Exchange,
    cancel: &'a AtomicBool,
) -> Course<'a, Result<Planned, NoAllocation>> {
    Box::pin(async move {
        if !request.delays.is_empty() {
            let countdown = Countdown::from(request.time);
            let mut allowing = Request { time: request.time / 2, ..request.clone() };
            allowing.kept.retain(|step| request.delays.get(&step.member).is_none_or(|delay| !delay.is_new));
            match pipeline::plan(&allowing, exchange, cancel).await {
                Ok(planned) if planned.left_out.iter().all(|part| part.proved) => return Ok(planned),
                Err(proof @ NoAllocation::Infeasible(_)) => return Err(proof),
                Ok(_) | Err(_) => {}
            }
            request.delays.clear();
            request.time = countdown.left().unwrap_or(request.time);
        }
        pipeline::plan(&request, exchange, cancel).await
    })
}
