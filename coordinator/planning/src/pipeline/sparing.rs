//! The layer of the auction that keeps a standing team's plan from undoing what other missions have asked for. It is
//! called by `on_request`, and plans through `search`.
//!
//! Few plans touch that, and constraints slow a search. So only a plan that does is sought again, with those facts
//! *spared*. If that fails, the first plan will do.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_bidding::schema::{fluents, named_objects};
use lamma_planner::{Countdown, Literal};

use super::search;
use crate::bidding::exchange::{Course, Exchange};
use crate::bidding::local::with_local_bids;
use crate::mission::constraints::MissionConstraint;
use crate::mission::parts::condition_of;
use crate::plan::allocation::NoAllocation;
use crate::plan::request::{Planned, Request};
use crate::plan::team_plan::ground_act;

/// The time for all further searches. It is less than the budget after which a standing team ends a search for others.
const TIME: Duration = Duration::from_secs(1);

pub fn plan<'a>(
    request: Request,
    exchange: &'a Exchange,
    cancel: &'a AtomicBool,
) -> Course<'a, Result<Planned, NoAllocation>> {
    Box::pin(async move {
        if request.goal_facts.is_empty() || request.has_own_method() {
            return search::plan(request, exchange, cancel).await;
        }
        let countdown = Countdown::from(request.time);
        let first = search::plan(request.clone(), exchange, cancel).await?;
        let time = countdown.left().map_or(TIME, |left| TIME.min(left / 2));
        Ok(sparing_plan(Request { time, ..request }, &first, cancel).unwrap_or(first))
    })
}

/// A plan that undoes nothing; `None` if the first is such a plan, or if none is found.
fn sparing_plan(mut request: Request, first: &Planned, cancel: &AtomicBool) -> Option<Planned> {
    let countdown = Countdown::from(request.time);
    let mut better: Option<Planned> = None;
    loop {
        let undone = undone_by(&request, better.as_ref().unwrap_or(first));
        if undone.is_empty() {
            return better;
        }
        request
            .bans
            .extend(undone.iter().map(|it| MissionConstraint::Always { condition: condition_of(it) }.into()));
        request.time = countdown.left().filter(|left| !left.is_zero())?;
        // The robots' own searches would not keep this short time.
        let exchange = Exchange::default();
        let course = search::plan(request.clone(), &exchange, cancel);
        better = Some(with_local_bids(course, &exchange, &request, cancel).ok()?);
    }
}

fn undone_by(request: &Request, planned: &Planned) -> Vec<Literal> {
    // The state after a plan has no static facts.
    let changing = fluents(&request.team.domain.actions);
    let lost = request
        .state
        .facts
        .iter()
        .filter(|it| changing.contains(&it.predicate) && !planned.end.facts.contains(it));
    let own = BTreeSet::from_iter(request.subgoals.iter().flat_map(|subgoal| named_objects(&subgoal.goal)));
    let mut undone = request.to_be_spared(lost.cloned(), &own);
    // What the steps of an earlier plan undo has been found necessary then.
    if !undone.is_empty()
        && let Ok(interpreter) = request.team.interpreter()
    {
        for action in
            request.kept.iter().filter_map(|step| interpreter.instantiate(&ground_act(&step.act)).ok())
        {
            undone.retain(|fact| action.literal_effects().all(|(_, effect)| effect.atom != *fact));
        }
    }
    undone.into_iter().map(|atom| Literal { atom, holds: true }).collect()
}
