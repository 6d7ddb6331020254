//! Robots that stay where they have reached a mission's goal, and are given no steps meanwhile.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_planner::{GroundCondition, WorldState};
use lamma_protocol::AgentId;

use super::goals::supporting_facts;
use crate::standing::api::Stay;
use crate::standing::context::Context;
use crate::standing::missions::{Event, Key, Mission, Phase, Staying};

/// A robot works on a mission whose robots are to stay. The journal has that, since the rolling plan does not outlive a restart.
pub(super) fn note_worker(cx: &mut Context, key: Key, agent: AgentId) {
    // The dispatcher may send earlier workers elsewhere. A mission has a round to itself, so there they all stay.
    let is_only_one = cx.progress.is_dispatched();
    cx.missions.edit(key, |mission| {
        mission.arrived.retain(|_| !is_only_one);
        mission.arrived.insert(agent);
    });
}

/// A mission has reached its goal in this state. Says whether robots now stay for it.
pub(super) fn begin_stay(cx: &mut Context, key: Key, state: &WorldState) -> bool {
    let Some(mission) = cx.missions.get(key) else { return false };
    let Some(stay) = mission.status.submission.stay_ms else { return false };
    let robots = robots_at_goal(cx, mission, state);
    if robots.is_empty() {
        cx.missions.edit(key, |mission| mission.status.assumptions.push("no robot was there to stay".into()));
        return false;
    }
    let names = Vec::from_iter(robots.iter().map(|agent| cx.core.name_of(*agent))).join(" and ");
    let until = match stay {
        Stay::For(ms) => Some(cx.now().after_ms(ms)),
        Stay::Forever => None,
    };
    cx.missions.apply(key, Event::Arrived(Staying { robots, names, stay, until }));
    // The dispatcher may give out further steps in this very turn.
    cx.halt_robots();
    true
}

/// The robots that the goal is about, and those that have done the last of its work.
fn robots_at_goal(cx: &Context, mission: &Mission, state: &WorldState) -> BTreeSet<AgentId> {
    let Some(goal) = final_goal(cx, mission) else { return mission.arrived.clone() };
    let facts = supporting_facts(cx, state, &goal);
    let mut robots = BTreeSet::from_iter(facts.iter().flat_map(|fact| robots_in(cx, &fact.args)));
    robots.extend(&mission.arrived);
    if robots.is_empty() {
        // A goal such as "not in the barn" has no fact that holds.
        let denied = goal.literals().into_iter().filter(|literal| !literal.holds);
        let has_worked = |agent: &AgentId| mission.status.robots.contains(&cx.core.name_of(*agent));
        robots.extend(denied.flat_map(|literal| robots_in(cx, &literal.atom.args)).filter(has_worked));
    }
    robots
}

fn final_goal(cx: &Context, mission: &Mission) -> Option<GroundCondition> {
    cx.core.interpreter().ground_condition(&mission.understanding.as_ref()?.final_goal()).ok()
}

fn robots_in(cx: &Context, objects: &[Name]) -> Vec<AgentId> {
    objects
        .iter()
        .filter_map(|name| cx.core.team().member(name))
        .map(|member| AgentId(member as u16))
        .collect()
}

/// A robot that was to stay for this mission, and is no longer as its goal says: somebody has observed it elsewhere.
pub(super) fn absent_robot(cx: &Context, key: Key, state: &WorldState) -> Option<AgentId> {
    let mission = cx.missions.get(key)?;
    let Phase::Staying(stay) = mission.phase() else { return None };
    let goal = final_goal(cx, mission).filter(|goal| !cx.core.interpreter().holds(state, goal))?;
    let literals = goal.literals();
    let broken = literals.iter().filter(|literal| state.facts.contains(&literal.atom) != literal.holds);
    broken.flat_map(|literal| robots_in(cx, &literal.atom.args)).find(|agent| stay.robots.contains(agent))
}

/// The missions whose robots have stayed long enough.
pub(super) fn ended_stays(cx: &Context) -> Vec<Key> {
    let has_ended = |stay: &Staying| stay.until.is_some_and(|until| until <= cx.now());
    cx.missions.keys(|mission| matches!(mission.phase(), Phase::Staying(stay) if has_ended(stay)))
}
