//! Robots that stay where they have reached a mission's goal, and are given no steps meanwhile.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_planner::{GroundCondition, WorldState};
use lamma_protocol::AgentId;

use super::goals::supporting_facts;
use crate::mission::result::OutcomeKind;
use crate::standing::api::{State, Stay};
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

/// The robots that have been handed the last steps for these missions in an earlier epoch, so that their goals hold in the
/// `projected` state. A restarted dispatcher does not know that, and would send them on before their stay begins.
pub(crate) fn arriving_robots(
    cx: &Context,
    keys: &BTreeSet<Key>,
    projected: &WorldState,
) -> Vec<(Key, AgentId)> {
    let mut arriving = Vec::new();
    for mission in keys.difference(&cx.progress.granted).filter_map(|key| cx.missions.get(*key)) {
        let robots =
            if mission.granted.staying.is_empty() { &mission.arrived } else { &mission.granted.staying };
        let Some(task) = mission.understanding.as_ref().filter(|_| !robots.is_empty()) else { continue };
        let reaches_stage = mission.stage().all(|(_, subgoal)| cx.core.reaches(projected, &subgoal.goal));
        if reaches_stage && cx.core.holds_despite_open_steps(projected, &task.final_goal()) {
            arriving.extend(robots.iter().map(|agent| (mission.key, *agent)));
        }
    }
    arriving
}

/// A mission has reached its goal in this state. Its robots now stay for it; without any it fails.
pub(super) fn begin_stay(cx: &mut Context, key: Key, state: &WorldState) {
    let Some(mission) = cx.missions.get(key) else { return };
    let Some(stay) = mission.status.submission.stay_ms else { return };
    let robots = robots_at_goal(cx, mission, state);
    if robots.is_empty() {
        let why = "its goal holds, but no robot has worked on it, so none is there to stay: name a robot and a place, \
                   or have the work done again";
        cx.missions.end(key, State::Failed, OutcomeKind::GaveUp, Some(why.into()));
        return;
    }
    let names = Vec::from_iter(robots.iter().map(|agent| cx.core.name_of(*agent))).join(" and ");
    let until = match stay {
        Stay::For(ms) => Some(cx.now().after_ms(ms)),
        Stay::Forever => None,
    };
    cx.missions.apply(key, Event::Arrived(Staying { robots, names, stay, until }));
    // The dispatcher may give out further steps in this very turn.
    cx.halt_robots();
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
    if robots.is_empty() {
        // Nor has a comparison, and either may have held from the start.
        robots.extend(robots_in(cx, &Vec::from_iter(mission.objects())));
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
