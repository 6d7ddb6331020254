//! A refill that adds nothing to a nearly full battery. Neither the charger nor the robot has failed, but a mission that asks
//! for more charge cannot be done.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::AgentId;
use lamma_protocol::attempt::{FULL_BATTERY, FUTILE, begins_with};
use lamma_protocol::status::Attempt;
use lamma_rolling::RollingPlan;

use super::endings::fail;
use crate::context::Context;
use crate::missions::{Key, Mission, Missions};
use crate::progress::PlannedStep;

/// The level of the robot's battery, if a failed attempt is such a refill.
pub(super) fn full_level(cx: &Context, plan: &RollingPlan, attempt: &Attempt, reason: &str) -> Option<f64> {
    let is_refill = !attempt.stop && plan.is_refill(&Name::new(&attempt.act.action));
    let state = is_refill.then(|| cx.core.world_state())??;
    if begins_with(reason, FULL_BATTERY) {
        return plan.level(attempt.agent.index(), &state);
    }
    let ceiling = cx.robots.ceilings.of(attempt.agent, cx.now());
    plan.full_level(attempt.agent.index(), &state, ceiling, reason.ends_with(FUTILE))
}

/// Takes note of the steps that have ended, each with its missions. A robot that uses charge while it stands gains a little by
/// every refill. Its battery is full all the same if two recharges in a row lead no higher.
pub(super) fn follow_refills(
    cx: &mut Context,
    missions: &mut Missions,
    plan: &RollingPlan,
    ended: &[(AgentId, PlannedStep)],
) {
    let is_refill = |step: &PlannedStep| plan.is_refill(&Name::new(&step.act.action));
    let mut refilled = BTreeMap::new();
    for (agent, step) in ended {
        if is_refill(step) {
            refilled.insert(*agent, &step.owners);
        } else if !plan.is_docking(&Name::new(&step.act.action)) {
            refilled.remove(agent);
            cx.robots.ceilings.reached.remove(agent);
        }
    }
    refilled.retain(|agent, owners| !owners.is_empty() && !cx.progress.rest(*agent).iter().any(is_refill));
    let Some(state) = refilled.first_key_value().and_then(|_| cx.core.world_state()) else { return };
    for (agent, owners) in refilled {
        let Some(level) = plan.full_level(agent.index(), &state, None, false) else { continue };
        if cx.robots.ceilings.reached.insert(agent, level).is_some_and(|before| level <= before) {
            give_up_on_charge(cx, missions, plan, agent, owners);
        }
    }
}

/// Fails those of some missions whose goals ask for more charge than the robot has.
pub(super) fn give_up_on_charge(
    cx: &Context,
    missions: &mut Missions,
    plan: &RollingPlan,
    agent: AgentId,
    keys: &BTreeSet<Key>,
) {
    let Some(state) = cx.core.world_state() else { return };
    let Some((battery, value)) = plan.battery_of(agent.index(), &state) else { return };
    let is_unmet = |part: &Condition| {
        let ground =
            matches!(part, Condition::Compare(..)).then(|| cx.core.interpreter().ground_condition(part));
        let is_about_it = |it: &_| lamma_structure::compared(it).any(|function| function == battery);
        ground.is_some_and(|it| it.as_ref().is_ok_and(is_about_it)) && !cx.core.reaches(&state, part)
    };
    let asks_for_more =
        |it: &Mission| it.stage().flat_map(|(_, subgoal)| subgoal.goal.conjuncts()).any(is_unmet);
    for &key in keys {
        if missions.is(key, asks_for_more) {
            let why = format!(
                "{battery} is {value}, which is less than the goal asks for, but the battery takes no more charge"
            );
            fail(&cx.core, &cx.vocabulary, missions, key, OutcomeKind::GaveUp, why);
        }
    }
}
