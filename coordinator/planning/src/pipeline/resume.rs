//! Going on with the last plan. If its remaining steps still reach the goal, as when a failed step can be repeated, no robot
//! gets other work, and only the steps that depend on the trouble start later.

use std::collections::BTreeSet;

use lamma_timeline::PlannedStep;

use crate::allocators::attempts::{Attempts, Sold};
use crate::allocators::report::Report;
use crate::mission::result::Origin;
use crate::plan::Plan;
use crate::plan::draft::Draft;
use crate::plan::lots::Lot;
use crate::plan::request::KeptStep;
use crate::plan::team_plan::ground_act;

/// Stands for the allocator of such a plan.
pub(super) const RESUMED: &str = "resumed";

pub(super) fn resume<'a>(attempts: &Attempts<'a>) -> Option<Sold<'a>> {
    let (request, model) = (attempts.request, attempts.model);
    let is_users = request.has_own_planner || request.allocator.is_some() && !request.asks_model();
    if !request.may_resume || is_users || request.delays.values().any(|delay| delay.is_new) {
        return None;
    }
    let served = BTreeSet::from_iter(request.kept.iter().flat_map(|step| &step.subgoals));
    let is_new = |lot: &Lot| !served.contains(&lot.subgoal) && !lot.holds(model, &model.start);
    if !request.arrived.is_empty() && attempts.lots.iter().any(is_new) {
        return None;
    }
    let planned = |step: &KeptStep| {
        let act = ground_act(&step.act);
        let duration = (!model.timing.is_empty() && step.duration > 0.0).then_some(step.duration);
        PlannedStep { action: act.action, args: act.args, start: step.start, duration }
    };
    let steps = Vec::from_iter(request.kept.iter().map(planned));
    let mut market = attempts.market();
    let goals = market.task.goals();
    let plan = market.task.plan_of(&steps, &goals, Origin::Robots).ok().or_else(|| {
        // A time window may have closed, so that the same steps need other times.
        let is_available = |step: &KeptStep| request.available.binary_search(&step.member).is_ok();
        let may_retime = !model.timing.is_empty() && request.kept.iter().all(is_available);
        let acts =
            may_retime.then(|| Vec::from_iter(request.kept.iter().map(|step| ground_act(&step.act))))?;
        Plan::new(&market.task, Draft::of(model, &acts)?, Origin::Robots).ok()
    })?;
    let reaches_all = market.task.left_out.is_empty() && plan.trace.achievers.iter().all(Option::is_some);
    reaches_all.then_some(Sold { market, plan, report: Report::of(RESUMED) })
}
