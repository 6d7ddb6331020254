//! The layer of the auction that handles PDDL 3 constraints. It is called by `search`, and plans through `delays`.
//!
//! Constraints are compiled into *hints*: further preconditions, effects and goals that guide the planners. The request
//! without hints is called `written`. The monitors judge the resulting plan, and no proof rests on a hint that may
//! exclude valid plans. The mission's [`Guards`] are added to the hints.

use std::sync::atomic::AtomicBool;

use lamma_pddl::Formula;
use lamma_pddl::{Hints, TimedLiteral, Timing};
use lamma_planner::{Countdown, Invalid};
use lamma_protocol::Awaited;

use super::delays;
use crate::bidding::exchange::{Course, Exchange};
use crate::optimise::{BRIEF_SEARCH, plan_jointly_within};
use crate::plan::allocation::NoAllocation;
use crate::plan::constraints::judge;
use crate::plan::guards::Guards;
use crate::plan::lots::lots;
use crate::plan::model::Model;
use crate::plan::request::ActiveConstraints;
use crate::plan::request::{Hinted, Planned, Request};
use crate::plan::task::DecomposedTask;
use crate::plan::team_plan::TeamPlan;
use crate::proof::refute::refute;

pub fn plan<'a>(
    request: Request,
    exchange: &'a Exchange,
    cancel: &'a AtomicBool,
) -> Course<'a, Result<Planned, NoAllocation>> {
    Box::pin(async move {
        let written = request.with_invariants_monitored().map_err(gave_up)?;
        let (guards, countdown) = (Guards::of(&written), Countdown::from(written.time));
        let Some(relaxed) = guards.relaxed() else {
            return plan_under(written, &guards, exchange, cancel).await;
        };
        let mut strict = plan_under(written.clone(), &guards, exchange, cancel).await;
        if let Ok(planned) = &mut strict {
            planned.allocation.kept_to.extend(guards.crews.clone());
        }
        if left_out(&strict) == 0 {
            return strict;
        }
        // The earlier work may need a load, and no crew may be possible with a named robot.
        let time = countdown.left().unwrap_or(written.time);
        match (strict, plan_under(Request { time, ..written }, &relaxed, exchange, cancel).await) {
            (Ok(mut strict), Ok(loose)) if strict.left_out.len() <= loose.left_out.len() => {
                for part in &mut strict.left_out {
                    if let Some(proof) = loose.left_out.iter().find(|it| it.proved && it.name == part.name) {
                        part.clone_from(proof);
                    }
                }
                Ok(strict)
            }
            (_, Ok(mut loose)) => {
                loose.allocation.notes.extend(guards.loads.iter().map(|load| {
                    format!("{load} may be picked up before the earlier work is done, since no other plan was found")
                }));
                Ok(loose)
            }
            (strict, Err(why)) => strict.or(Err(why)),
        }
    })
}

fn left_out(planned: &Result<Planned, NoAllocation>) -> usize {
    planned.as_ref().map_or(usize::MAX, |it| it.left_out.len())
}

fn plan_under<'a>(
    written: Request,
    guards: &'a Guards,
    exchange: &'a Exchange,
    cancel: &'a AtomicBool,
) -> Course<'a, Result<Planned, NoAllocation>> {
    Box::pin(async move {
        let ActiveConstraints { monitors, preferred, .. } = &written.constraints;
        let is_hard = |formula: &Formula| !formula.hard().is_empty();
        let has_hard = monitors.iter().any(|monitor| monitor.formulas().iter().any(is_hard));
        if preferred.is_empty() && !has_hard && guards.is_empty() {
            return delays::plan(written, exchange, cancel).await;
        }
        let countdown = Countdown::from(written.time);
        // A count of steps makes every action change a number, which slows the search greatly. Most plans keep the bound anyway.
        if let Some(mut request) = written.with_hints_but_step_counts(Hints::Reserving).map_err(gave_up)? {
            request.time = written.time / 4;
            let planned = attempt(&written, request.guarded(guards), exchange, cancel).await;
            if planned.as_ref().is_ok_and(|it| it.left_out.is_empty()) {
                return planned;
            }
        }
        let mut request = written.with_hints(Hints::Reserving).map_err(gave_up)?.guarded(guards);
        request.time = countdown.left().unwrap_or(written.time);
        if !request.hinted.as_ref().is_some_and(|hinted| hinted.compiled.reserves) {
            return attempt(&written, request, exchange, cancel).await;
        }
        // Reserving a place before it is reached is stricter than the constraint.
        request.time = request.time / 4 * 3;
        let reserving = attempt(&written, request, exchange, cancel).await;
        if left_out(&reserving) == 0 || matches!(reserving, Err(NoAllocation::Infeasible(_))) {
            return reserving;
        }
        let mut request = written.with_hints(Hints::All).map_err(gave_up)?.guarded(guards);
        request.time = countdown.left().unwrap_or(written.time);
        let exact = attempt(&written, request, exchange, cancel).await;
        if left_out(&reserving) < left_out(&exact) { reserving } else { exact }
    })
}

/// Plans for `request`, which is `written` with hints.
async fn attempt(
    written: &Request,
    request: Request,
    exchange: &Exchange,
    cancel: &AtomicBool,
) -> Result<Planned, NoAllocation> {
    let (timing, Some(hinted)) = (request.timing.clone(), request.hinted.clone()) else {
        return Err(gave_up("the constraints were not compiled"));
    };
    let is_exact = !hinted.compiled.loses_plans && written.constraints.preferred.is_empty();
    let mut planned =
        match delays::plan(request, exchange, cancel).await {
            Ok(planned) => planned,
            Err(NoAllocation::Infeasible(why)) if is_exact => {
                return Err(NoAllocation::Infeasible(hinted.explain(&why)));
            }
            Err(NoAllocation::Infeasible(why)) => {
                return Err(match refute(written, cancel).or_else(|| refute_in_time(written, cancel)) {
                    Some(proof) => NoAllocation::Infeasible(proof),
                    None => gave_up(hinted.explain(&format!(
                        "no plan was found, which does not prove that there is none: {why}"
                    ))),
                });
            }
            Err(NoAllocation::GaveUp(why) | NoAllocation::NotThisWay(why)) => {
                return Err(gave_up(hinted.explain(&why)));
            }
        };
    for part in &mut planned.left_out {
        part.proved &= is_exact;
        part.reword(|why| hinted.explain(why));
    }
    for declined in &mut planned.declined {
        declined.reason = hinted.compiled.in_users_terms(&declined.reason);
    }
    if !is_exact {
        planned.allocation.lower_bound = 0.0;
    }
    let judgement = judge(written, &planned.plan).map_err(gave_up)?;
    match judgement.verdict {
        // What a plan leaves out, or leaves to a later one, need not be met at its end.
        Err(Invalid::Constraint(breach, None))
            if !planned.left_out.is_empty() || written.is_online && breach.time.is_none() => {}
        Err(invalid) => {
            return Err(gave_up(format!(
                "no plan was found that satisfies the constraints: in the best plan, {invalid}"
            )));
        }
        Ok(_) => {}
    }
    planned.end.facts.retain(|fact| !hinted.has(&fact.predicate));
    planned.end.values.retain(|term, _| !hinted.functions.contains(&term.predicate));
    renumber_literals(&mut planned.plan, &timing, &hinted);
    Ok(planned)
}

/// A proof from joint search with only the hints that lose no plan. [`refute`] does not search in a temporal task.
fn refute_in_time(written: &Request, cancel: &AtomicBool) -> Option<String> {
    let request = (!written.timing.is_empty()).then(|| written.with_hints(Hints::Necessary))?.ok()?;
    let model = Model::new(&request).ok()?;
    let task =
        DecomposedTask::new(&request, &model, lots(&model, &request.subgoals, request.cut).ok()?, cancel);
    match plan_jointly_within(&task, BRIEF_SEARCH, Countdown::from(written.time / 4)) {
        Err(NoAllocation::Infeasible(why)) => Some(request.hinted.as_ref()?.explain(&why)),
        _ => None,
    }
}

fn gave_up(why: impl ToString) -> NoAllocation {
    NoAllocation::GaveUp(why.to_string())
}

/// Corrects the numbers of the timed literals that steps wait for. Literals are numbered in order of time, and the
/// arbiter does not know those that the hints have added.
fn renumber_literals(plan: &mut TeamPlan, timing: &Timing, hinted: &Hinted) {
    let is_real = |literal: &&TimedLiteral| !hinted.has(&literal.atom.predicate);
    let mut literals = timing.literals.clone();
    if literals.iter().all(|literal| is_real(&literal)) {
        return;
    }
    literals.sort_by(|a, b| a.time.total_cmp(&b.time));
    let renumbered = |awaited: Awaited| match awaited {
        Awaited::Literal(at) => literals
            .get(at)
            .filter(is_real)
            .map(|_| Awaited::Literal(literals[..at].iter().filter(is_real).count())),
        other => Some(other),
    };
    for step in plan.steps.iter_mut().flatten() {
        for awaited in [&mut step.waits.begin, &mut step.waits.end] {
            *awaited = awaited.iter().copied().filter_map(renumbered).collect();
        }
    }
}
