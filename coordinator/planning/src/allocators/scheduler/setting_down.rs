//! What becomes of a load that its robot cannot deliver in time.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundAct;
use lamma_structure::Join;

use super::lateness::GivenUp;
use crate::bidding::market::Market;
use crate::jobs::index::only_fact;
use crate::operations::world;
use crate::plan::draft::Draft;
use crate::plan::lots::Lot;

/// The most instances of an action that are tried for setting a load down.
const MOST_INSTANCES: usize = 1_000;

/// Has each robot that carries the load of one of these lots set it down where it is. A load without a deadline is then offered
/// again, since another robot may have the time. Says whether there was one.
pub(super) fn set_loads_down<'l>(
    market: &mut Market<'_>,
    lots: impl Iterator<Item = &'l Lot>,
    given_up: &mut GivenUp,
) -> bool {
    let steps = market.draft.steps.len();
    for lot in lots {
        let Some(fact) = only_fact(&lot.goal) else { continue };
        let Some(load) = market.task.index().load(&fact) else { continue };
        let Some(trial) = setting_down(market, &fact, load) else { continue };
        if market.task.deadline(lot).is_none() {
            given_up.reopen(lot);
        }
        market.draft.append(trial);
    }
    market.draft.steps.len() > steps
}

/// A step that ends within its robot's shift, and that no other window limits.
fn setting_down(market: &Market<'_>, goal: &GroundAtom, load: &Name) -> Option<Draft> {
    let (request, model, index, state) =
        (market.request, market.model, market.task.index(), &market.draft.state);
    let is_member = |name: &Name| model.member(name).is_some();
    let held = model.roles.loads(&state.facts, &model.roles.parts(&request.state.facts), is_member);
    let hold = held.into_iter().find(|it| it.object == load)?;
    let member = model.member(hold.carrier).filter(|member| request.available.contains(member))?;
    let mut actions = Vec::from_iter(model.skills(member));
    actions.retain(|action| model.roles.handling(&action.name).is_some_and(|it| it.dropped > 0));
    // After such an action, the load can be picked up again.
    actions.sort_by_key(|action| !index.may_add(&action.name, &goal.predicate));
    let world = &world(model, state);
    for action in actions {
        let join =
            Join { world, action, state: Some(state), positions: &BTreeMap::new(), most: MOST_INSTANCES };
        let is_alone = |act: &GroundAct| act.args.contains(load) && model.members_in(&act.args).count() == 1;
        for act in join.acts_of(hold.carrier).into_iter().flatten().filter(is_alone) {
            let Some(trial) = market.draft.trial(model, [&act]) else { continue };
            let end = request.now + trial.end;
            let is_in_time =
                |(window, closes): (GroundAtom, f64)| !window.args.contains(load) && end < closes;
            if !trial.state.facts.contains(hold.fact)
                && index.closing_windows(&act).into_iter().all(is_in_time)
            {
                return Some(trial);
            }
        }
    }
    None
}
