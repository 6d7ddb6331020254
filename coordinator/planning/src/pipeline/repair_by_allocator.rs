//! Prepares the request of an allocator that is asked only about what has changed, as a language model is.

use crate::allocators::attempts::Attempts;
use crate::allocators::sequential::allocator::SequentialAuction;
use crate::plan::request::{Request, Scope};

/// Has each job whose kept steps still work stay with its robots. The result is the request without these steps, since the
/// new jobs may go between them.
pub(super) fn hold_kept_jobs(attempts: &Attempts<'_>) -> Option<Request> {
    let (request, model) = (attempts.request, attempts.model);
    if request.allocator.is_none() || request.scope == Scope::KeptOnly || request.kept.is_empty() {
        return None;
    }
    let draft = attempts.market_with_kept_steps().draft;
    for (lot, achievers) in
        attempts.lots.iter().zip(draft.trace(model, &request.subgoals, &attempts.lots).achievers)
    {
        if let Some(&last) = achievers.as_ref().and_then(|steps| steps.last()) {
            let step = &draft.steps[last];
            let partners = model.members_in(&step.action.act.args).filter(|member| *member != step.agent);
            attempts.exchange.hold(lot, std::iter::once(step.agent).chain(partners).collect());
        }
    }
    Some(Request { kept: Vec::new(), settled: Default::default(), ..request.clone() })
}

/// Asks a language model about ordered sub-goals in one question. The bids for each depend on those before it, so they come
/// from a trial auction, in which the lowest bids win.
pub(super) async fn ask_at_once(attempts: &Attempts<'_>) {
    let Attempts { request, model, exchange, cancel, countdown, .. } = *attempts;
    let is_ordered = request.subgoals.iter().any(|subgoal| !subgoal.after.is_empty());
    if !is_ordered
        || !request.asks_model()
        || request.scope == Scope::KeptOnly
        || exchange.assigned_count() > 0
    {
        return;
    }
    let Ok(mut trial) = Attempts::new(request, model, exchange, cancel, countdown) else { return };
    trial.dropped.clone_from(&attempts.dropped);
    exchange.begin_trial();
    // Only its bids count.
    let _ = SequentialAuction::once(&mut trial).await;
    let mut jobs = exchange.end_trial();
    jobs.retain(|&lot, _| lot < attempts.lots.len());
    attempts.market().ask_allocator(jobs, None);
}
