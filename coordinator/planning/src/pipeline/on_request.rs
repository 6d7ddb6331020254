//! The layer of the auction that explains a refusal which is due to `[on_request]`. It is called by `same_robot`, and plans
//! through `sparing`. The plan with the forbidden steps is only quoted, and never carried out.

use std::sync::atomic::AtomicBool;

use lamma_planner::Countdown;

use super::sparing;
use crate::bidding::exchange::{Course, Exchange};
use crate::bidding::local::with_local_bids;
use crate::jobs::Cause;
use crate::plan::allocation::NoAllocation;
use crate::plan::cut_short::CutShort;
use crate::plan::request::{Planned, Request, Scope};
use crate::proof::refute::Proof;

/// The most states that one search for the explanation expands.
const EXPANSIONS: u64 = 5_000;

pub fn plan<'a>(
    request: Request,
    exchange: &'a Exchange,
    cancel: &'a AtomicBool,
) -> Course<'a, Result<Planned, NoAllocation>> {
    Box::pin(async move {
        if request.on_request.is_empty() {
            return sparing::plan(request, exchange, cancel).await;
        }
        let countdown = Countdown::from(request.time);
        let mut planned = sparing::plan(request.clone(), exchange, cancel).await;
        let is_refuted = match &planned {
            Err(refusal) => matches!(refusal, NoAllocation::Infeasible(_)),
            Ok(planned) => planned.left_out.iter().any(|part| part.proved),
        };
        let time = countdown.left().map_or(request.time, |left| left / 2);
        if is_refuted && let Some(step) = step_that_would_help(Request { time, ..request }, cancel) {
            let text = format!(
                "the goal cannot be reached without a step such as {step}, which this world allows only when a goal \
                 asks for its effect"
            );
            match &mut planned {
                Ok(planned) => {
                    let first = planned.left_out.iter_mut().find(|part| part.proved);
                    first
                        .into_iter()
                        .for_each(|part| part.set_cause(&Cause::Explained { text: text.clone() }));
                }
                Err(refusal) => *refusal = NoAllocation::Infeasible(text),
            }
        }
        planned
    })
}

/// A forbidden step of a plan that reaches the whole goal once all of `[on_request]` is allowed.
fn step_that_would_help(mut request: Request, cancel: &AtomicBool) -> Option<String> {
    let forbidden = std::mem::take(&mut request.on_request);
    request.bans.retain(|ban| !forbidden.contains(ban));
    let request = Request {
        scope: Scope::Everything,
        kept: Vec::new(),
        expansions: request.expansions.min(EXPANSIONS),
        improvement: None,
        restore: None,
        allocator: None,
        has_own_planner: false,
        cut_short: CutShort::default(),
        ..request
    };
    // Most refusals are for a missing skill, which this shows without a search.
    if Proof::Relaxation.refutes(&request, cancel) {
        return None;
    }
    let exchange = Exchange::default();
    let course = sparing::plan(request.clone(), &exchange, cancel);
    let planned = with_local_bids(course, &exchange, &request, cancel).ok()?;
    let mut acts = planned.plan.timeline.iter().map(|step| &step.act);
    acts.find(|act| forbidden.iter().any(|ban| ban.forbids(act))).map(|act| request.team.describe(act))
}
