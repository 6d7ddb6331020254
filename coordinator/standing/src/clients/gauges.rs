//! What `status` adds about each robot's place and battery.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_protocol::AgentId;
use lamma_roles::Role;
use lamma_rolling::RollingPlan;

use crate::api::{RobotState, RobotStatus};
use crate::context::Context;

/// Fills in the places, charges and reserves, and says of an idle robot that it has no charger. `agents` are those of the
/// statuses.
pub(super) fn add_gauges(
    cx: &Context,
    plan: Option<&RollingPlan>,
    agents: &[AgentId],
    statuses: &mut [RobotStatus],
) {
    let Some(facts) = cx.core.view().facts() else { return };
    // Only batteries need a copy of the whole state.
    let has_batteries = !cx.vocabulary.structure.consumables.is_empty();
    let state = has_batteries.then(|| cx.core.world_state()).flatten().unwrap_or_default();
    let (team, vocabulary) = (cx.core.team(), &cx.vocabulary);
    let members = BTreeMap::from_iter(team.members.iter().map(|member| &member.name).zip(0_usize..));
    let positions = vocabulary.roles.facts(facts, |role| *role == Role::Position);
    let mut places: BTreeMap<usize, Vec<&str>> = BTreeMap::new();
    for position in
        positions.filter_map(|fact| vocabulary.roles.position(fact, |name| members.contains_key(name)))
    {
        let own = members.get(position.object()).map(|&member| places.entry(member).or_default());
        own.into_iter().for_each(|own| own.extend(position.place().into_iter().map(Name::as_str)));
    }
    let mut charges = BTreeMap::new();
    for (term, &value) in state
        .values
        .iter()
        .filter(|(term, _)| vocabulary.structure.consumables.sign(&term.predicate).is_some())
    {
        if let Some(&member) = term.args.iter().find_map(|arg| members.get(arg)) {
            charges.entry(member).or_insert(value);
        }
    }
    let reserves = plan.filter(|_| !charges.is_empty()).map(|plan| plan.reserves(&state)).unwrap_or_default();
    let dead = cx.unavailable.dead_chargers();
    for (member, status) in agents.iter().map(|agent| agent.index()).zip(statuses) {
        status.place = places.get(&member).map(|words| words.join(" ")).filter(|place| !place.is_empty());
        status.charge = charges.get(&member).copied();
        // A strict bound of a rule adds a tiny amount.
        status.reserve = reserves.get(&member).map(|reserve| (reserve * 100.0).round() / 100.0);
        if status.state == RobotState::Idle
            && !dead.is_empty()
            && plan.is_some_and(|plan| plan.lacks_charger(member))
        {
            status.reason = Some(format!("it cannot recharge: {}", cx.unavailable.describe(&dead)));
        }
    }
}
