//! Robots that stay where they have reached a mission's goal, and are given no steps meanwhile.
//!
//! This is a submission's option `stay_ms`. `endings` calls `begin_stay` when the goal holds. `Stays::follow` then
//! reports the stays that are over, and fails a mission whose robot is observed elsewhere.

use std::collections::BTreeSet;

use lamma_machine::machine::service::{Activity, ServiceView};
use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundCondition, WorldState};
use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::AgentId;

use super::goals::supporting_facts;
use crate::api::{State, Stay};
use crate::context::Context;
use crate::missions::{Event, Key, Mission, Missions, Reason, Staying};
use crate::progress::Progress;
use crate::vocabulary::Vocabulary;

/// Notes that a robot works on a mission whose robots are to stay. This is journalled, since the dispatcher's plan does
/// not outlive a restart.
pub(super) fn note_worker(progress: &Progress, missions: &mut Missions, key: Key, agent: AgentId) {
    // The dispatcher may send earlier workers elsewhere, so only the last one stays. In a round the mission is planned
    // alone, and all of its workers stay.
    let is_only_one = progress.is_dispatched();
    missions.edit(key, |mission| {
        mission.arrived.retain(|_| !is_only_one);
        mission.arrived.insert(agent);
    });
}

/// The robots that have been handed the last steps for these missions in an earlier epoch, so that their goals hold in the
/// `projected` state. A restarted dispatcher does not know that, and would send them on before their stay begins.
pub(crate) fn arriving_robots(
    core: &ServiceView,
    progress: &Progress,
    missions: &Missions,
    keys: &BTreeSet<Key>,
    projected: &WorldState,
) -> Vec<(Key, AgentId)> {
    let mut arriving = Vec::new();
    for mission in keys.difference(&progress.granted).filter_map(|key| missions.get(*key)) {
        let robots =
            if mission.granted.staying.is_empty() { &mission.arrived } else { &mission.granted.staying };
        let Some(task) = mission.understanding.as_ref().filter(|_| !robots.is_empty()) else { continue };
        let reaches_stage = mission.stage().all(|(_, subgoal)| core.reaches(projected, &subgoal.goal));
        if reaches_stage && core.hold_despite_open_steps(projected, &[task.final_goal()]) == [true] {
            arriving.extend(robots.iter().map(|agent| (mission.key, *agent)));
        }
    }
    arriving
}

/// A mission has reached its goal in this state. Its robots now stay for it; without any it fails.
pub(super) fn begin_stay(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    progress: &Progress,
    missions: &mut Missions,
    key: Key,
    state: &WorldState,
) {
    let Some(mission) = missions.get(key) else { return };
    let Some(stay) = mission.status.submission.stay_ms else { return };
    let robots = robots_at_goal(core, mission, state);
    if robots.is_empty() {
        let why = "its goal is already satisfied, but no robot worked on it, so no robot can be told to \
            stay: specify a robot and a place, or ask for the work to be done again";
        missions.end(key, State::Failed, OutcomeKind::GaveUp, Some(why.into()));
        return;
    }
    let names = Vec::from_iter(robots.iter().map(|agent| core.name_of(*agent))).join(" and ");
    let until = match stay {
        Stay::For(ms) => Some(core.now().after_ms(ms)),
        Stay::Forever => None,
    };
    missions.apply(key, Event::Arrived(Staying { robots, names, stay, until, doubt: None }));
    note_places(core, vocabulary, progress, missions, key);
}

/// The robots that the goal is about, and those that have done the last of its work.
fn robots_at_goal(core: &ServiceView, mission: &Mission, state: &WorldState) -> BTreeSet<AgentId> {
    let Some(goal) = final_goal(core, mission) else { return mission.arrived.clone() };
    let facts = supporting_facts(core, state, &goal);
    let mut robots = BTreeSet::from_iter(facts.iter().flat_map(|fact| robots_in(core, &fact.args)));
    let has_worked = |agent: &AgentId| mission.status.robots.contains(&core.name_of(*agent));
    // The dispatcher assigns a robot also to a job that the equipment does alone, such as opening a door.
    robots.extend(mission.arrived.iter().copied().filter(has_worked));
    if robots.is_empty() {
        // A goal such as "not in the barn" has no fact that holds.
        let denied = goal.literals().into_iter().filter(|literal| !literal.holds);

        robots.extend(denied.flat_map(|literal| robots_in(core, &literal.atom.args)).filter(has_worked));
    }
    if robots.is_empty() {
        // A comparison has no supporting fact, and a negative goal may have held from the start, without any worker.
        robots.extend(robots_in(core, &Vec::from_iter(mission.objects())));
    }
    robots
}

fn final_goal(core: &ServiceView, mission: &Mission) -> Option<GroundCondition> {
    core.interpreter().ground_condition(&mission.understanding.as_ref()?.final_goal()).ok()
}

fn robots_in(core: &ServiceView, objects: &[Name]) -> Vec<AgentId> {
    objects.iter().filter_map(|name| core.team().member(name)).map(|member| AgentId(member as u16)).collect()
}

/// Whether no step of a halted robot runs, or can still begin.
fn is_at_rest(core: &ServiceView, progress: &Progress, agent: AgentId) -> bool {
    let has_no_steps = matches!(core.activity(), Activity::Idle | Activity::Planning)
        || !progress.is_unknown() && progress.rest(agent).is_empty();
    has_no_steps && core.view().status().attempts.iter().all(|attempt| attempt.agent != agent)
}

fn positions_of(core: &ServiceView, vocabulary: &Vocabulary, agent: AgentId) -> Vec<GroundAtom> {
    let robot = &core.team().members[agent.index()].name;
    vocabulary.positions_of(core.view().last_known_facts(), robot)
}

/// Notes where a mission's robots stay, once they are at rest: a step that was handed out before may yet move one.
fn note_places(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    progress: &Progress,
    missions: &mut Missions,
    key: Key,
) {
    let Some(mission) = missions.get(key).filter(|mission| mission.places.is_none()) else { return };
    let Some(stay) = mission.staying() else { return };
    if !stay.robots.iter().all(|agent| is_at_rest(core, progress, *agent)) {
        return;
    }
    let goal = final_goal(core, mission);
    let literals = goal.iter().flat_map(|goal| goal.literals());
    let asked = BTreeSet::from_iter(literals.map(|literal| literal.atom.predicate.clone()));
    let mut places =
        Vec::from_iter(stay.robots.iter().flat_map(|agent| positions_of(core, vocabulary, *agent)));
    places.retain(|fact| vocabulary.roles.is_position(&fact.predicate) || asked.contains(&fact.predicate));
    missions.keep(key, |mission| mission.places = Some(places));
}

/// A robot that stays for this mission, and is not at its place now. The world's `on_lost` may take a lost robot
/// off the map, so that alone counts only once the stay is over.
fn moved_robot(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    mission: &Mission,
    is_over: bool,
) -> Option<AgentId> {
    let (stay, places) = mission.staying().zip(mission.places.as_ref())?;
    let has_left = |agent: AgentId, place: &GroundAtom| {
        let is_new = |fact: &GroundAtom| fact.predicate == place.predicate && !places.contains(fact);
        let is_in_contact = core.roster().lost_reason(agent).is_none();
        stay.robots.contains(&agent)
            && (is_over || is_in_contact || positions_of(core, vocabulary, agent).iter().any(is_new))
    };
    let mut left = places.iter().filter(|place| !core.view().last_known_facts().contains(*place));
    left.find_map(|place| robots_in(core, &place.args).into_iter().find(|agent| has_left(*agent, place)))
}

/// A robot that was to stay for this mission, and is no longer as its goal says.
fn absent_robot(core: &ServiceView, mission: &Mission, state: &WorldState) -> Option<AgentId> {
    let stay = mission.staying()?;
    let goal = final_goal(core, mission).filter(|goal| !core.interpreter().holds(state, goal))?;
    let literals = goal.literals();
    let broken = literals.iter().filter(|literal| state.facts.contains(&literal.atom) != literal.holds);
    broken.flat_map(|literal| robots_in(core, &literal.atom.args)).find(|agent| stay.robots.contains(agent))
}

/// Why it is not known that a mission's robots are still there: one is lost or not available, as in manual mode, and may
/// have been moved. Its executor tells where it is when it is back.
fn unconfirmed(core: &ServiceView, mission: &Mission) -> Option<String> {
    let roster = core.roster();
    mission.staying()?.robots.iter().find_map(|agent| {
        let lost = roster.lost_reason(*agent).map(|why| format!("it {why}"));
        let (why, name) = (lost.or_else(|| roster.unavailable.get(agent).cloned())?, core.name_of(*agent));
        Some(format!("the stay is over, but {name} has not confirmed that it stayed in place: {why}"))
    })
}

/// How many disturbances the arbiter had counted when the places of the staying robots were last checked.
#[derive(Debug, Default)]
pub(crate) struct Stays {
    disturbances: Option<u64>,
}

impl Stays {
    /// Fails the missions whose robots have been observed elsewhere. Gives those whose robots have stayed long enough.
    pub(crate) fn follow(&mut self, cx: &Context, missions: &mut Missions) -> Vec<Key> {
        let mut kept = Vec::new();
        if !cx.core.view().is_readable() {
            return kept;
        }
        let disturbances = cx.core.view().status().disturbances;
        let is_disturbed = self.disturbances.replace(disturbances) != Some(disturbances);
        let now = cx.now();
        let is_over = |it: &Mission| it.staying().and_then(|stay| stay.until).is_some_and(|end| end <= now);
        let is_due =
            |it: &Mission| it.staying().is_some() && (is_disturbed || it.places.is_none() || is_over(it));
        for key in missions.unusual_keys(is_due) {
            note_places(&cx.core, &cx.vocabulary, &cx.progress, missions, key);
            let Some(mission) = missions.get(key) else { continue };
            let doubt = is_over(mission).then(|| unconfirmed(&cx.core, mission)).flatten();
            let has_waited = mission.staying().is_some_and(|stay| stay.doubt.is_some())
                && mission.since().after_ms(cx.core.durations().return_ms) <= now;
            let end_state = if is_over(mission) && doubt.is_none() { cx.core.world_state() } else { None };
            let absent = moved_robot(&cx.core, &cx.vocabulary, mission, end_state.is_some())
                .or_else(|| absent_robot(&cx.core, mission, end_state.as_ref()?));
            if let Some(agent) = absent {
                let why = format!("{} did not stay: it was observed elsewhere", cx.core.name_of(agent));
                missions.end(key, State::Failed, OutcomeKind::GaveUp, Some(why));
            } else if end_state.is_some() {
                kept.push(key);
            } else if has_waited && doubt.is_some() {
                missions.end(key, State::Failed, OutcomeKind::GaveUp, doubt);
            } else {
                missions.apply(key, Event::Explained(doubt.map(Reason::Unconfirmed)));
            }
        }
        kept
    }
}
