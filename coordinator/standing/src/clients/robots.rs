//! A standing team's robots as `status` shows them, and how they go on and off duty for `join` and `leave`.

use std::collections::BTreeMap;

use lamma_machine::machine::service::{Service, ServiceView};
use lamma_pddl::ast::{Comparison, Condition, NumericExpr};
use lamma_pddl::{Name, suggest};
use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::status::Attempt;
use lamma_protocol::{AgentId, Hold};
use lamma_rolling::Outage;

use crate::api::{HoldState, Rejection, RobotState, RobotStatus};
use crate::context::Context;
use crate::missions::{Chore, Mission, Missions, Phase, Reason};
use crate::progress::Progress;
use crate::robots::Robots;
use crate::vocabulary::Vocabulary;

/// The robots, and those channels of the equipment that need an operator.
pub(super) fn listed_agents(core: &ServiceView) -> Vec<AgentId> {
    let roster = core.roster();
    let available = roster.available_channels();
    let overdue = Vec::from_iter(core.tempo().overdue(core.now()).map(|attempt| attempt.agent));
    let is_news = |agent: &AgentId| {
        let is_out = !available.contains(&agent.index());
        overdue.contains(agent)
            || is_out && (roster.in_doubt.contains(agent) || !roster.is_further_channel(*agent))
    };
    let channels = core.team().channels().map(|channel| AgentId(channel as u16));
    core.agents().into_iter().chain(channels.filter(is_news)).collect()
}

pub(super) fn robot_statuses(cx: &Context, missions: &Missions, agents: &[AgentId]) -> Vec<RobotStatus> {
    let loads = cx.loads(cx.core.view().last_known_facts());
    let mut parts = BTreeMap::from_iter(agents.iter().map(|agent| (*agent, Parts::default())));
    for load in &loads {
        parts.entry(load.carrier).and_modify(|own| own.load.push(&load.object));
    }
    for attempt in cx.core.view().status().attempts.iter().rev() {
        parts.entry(attempt.agent).and_modify(|own| own.attempt = Some(attempt));
    }
    for agent in cx.core.view().status().shares.iter().map(|share| share.attempt.agent) {
        parts.entry(agent).and_modify(|own| own.attempt = cx.core.attempt_of(agent));
    }
    let held_up = held_up_missions(missions);
    agents.iter().map(|agent| robot_status(cx, missions, *agent, &parts[agent], &held_up)).collect()
}

/// A robot's part of the world state.
#[derive(Default)]
struct Parts<'a> {
    /// The first that is open.
    attempt: Option<&'a Attempt>,
    load: Vec<&'a Name>,
}

fn chore_of(missions: &Missions, agent: AgentId) -> Option<String> {
    let tell = |chore: Chore, what: &str| {
        let parts = missions.get(chore.key())?.subgoals().flat_map(|subgoal| subgoal.goal.conjuncts());
        let aims = parts.map(aim_in_words).collect::<Option<Vec<String>>>();
        Some(aims.map_or_else(|| what.to_owned(), |aims| format!("{what}: {}", aims.join(", "))))
    };
    tell(Chore::SetDown(agent), "setting down a load that cannot be delivered")
        .or_else(|| tell(Chore::Idle(agent), "following the idle rule"))
}

/// A part of a chore's goal, such as "r1 parked" or "charge at least 30". `None` unless it is that simple.
fn aim_in_words(part: &Condition) -> Option<String> {
    match part {
        Condition::Atom(atom) => {
            let mut words = Vec::from_iter(atom.args.iter().map(ToString::to_string));
            words.insert(words.len().min(1), atom.predicate.to_string());
            Some(words.join(" "))
        }
        Condition::Compare(comparison, NumericExpr::Function(term), NumericExpr::Number(number)) => {
            let relation = match comparison {
                Comparison::Less => "below",
                Comparison::LessEqual => "at most",
                Comparison::Equal => "exactly",
                Comparison::GreaterEqual => "at least",
                Comparison::Greater => "above",
            };
            Some(format!("{} {relation} {number}", term.function))
        }
        _ => None,
    }
}

/// The missions that robots have begun, and that a fault or a long search keeps from going on.
fn held_up_missions(missions: &Missions) -> Vec<&Mission> {
    let is_held_up = |it: &Mission| {
        it.phase().awaits_repair()
            || matches!(it.phase(), Phase::Planning { .. } | Phase::Checking(_))
            || matches!(it.phase(), Phase::Running(Some(Reason::OtherStepOverdue(_))))
    };
    missions.submitted().filter(|it| it.has_begun() && it.status.reason.is_some() && is_held_up(it)).collect()
}

/// The state of a robot without a step whose mission is held up. It is busy if no other robot can take its part.
fn waiting_state(name: &Name, load: &[&Name], held_up: &[&Mission]) -> Option<(RobotState, Option<String>)> {
    let own = held_up.iter().filter(|it| it.status.robots.iter().any(|robot| name == robot.as_str()));
    let is_bound = |mission: &Mission| mission.names(name) || load.iter().any(|it| mission.names(it));
    let mission = own.max_by_key(|mission| is_bound(mission))?;
    let state = if is_bound(mission) { RobotState::Busy } else { RobotState::Idle };
    Some((
        state,
        Some(format!("its mission {} is delayed: {}", mission.id(), mission.status.reason.as_ref()?)),
    ))
}

fn robot_status(
    cx: &Context,
    missions: &Missions,
    agent: AgentId,
    Parts { attempt, load }: &Parts<'_>,
    held_up: &[&Mission],
) -> RobotStatus {
    let (roster, view, robots) = (cx.core.roster(), cx.core.view(), &cx.robots);

    let step =
        attempt.map(|attempt| &attempt.act).or_else(|| cx.progress.steps_ahead(missions, agent).next());
    let lost = roster.lost_reason(agent);
    let name = cx.core.name_of(agent);

    let (state, reason) = if let Some(doubt) = attempt.and_then(|attempt| attempt.doubt.clone()) {
        (RobotState::InDoubt, Some(doubt))
    } else if let Some(why) = lost {
        (RobotState::Lost, Some(why.into()))
    } else if roster.is_joining(agent) || view.frame().is_none() || view.generation().is_none() {
        (RobotState::Joining, None)
    } else if robots.paused.contains(&agent) {
        (RobotState::Paused, None)
    } else if roster.off_duty.contains(&agent) && attempt.is_some() {
        (RobotState::Leaving, None)
    } else if roster.off_duty.contains(&agent) {
        (RobotState::OffDuty, robots.ranges.why_stranded(agent).map(String::from))
    } else if let Some(why) = roster.unavailable.get(&agent) {
        (RobotState::OffDuty, Some(format!("its executor is not available: {why}")))
    } else if let Some(mission) = roster.halted.get(&agent).and_then(|_| missions.keeping(agent)) {
        (RobotState::Staying, Some(format!("for {}", mission.id())))
    } else if robots.leaving.contains(&agent) {
        (RobotState::Leaving, None)
    } else if let Some(why) = robots.failures.rest_reason(agent) {
        (RobotState::Resting, Some(why.into()))
    } else if step.is_some() {
        (RobotState::Busy, chore_of(missions, agent))
    } else if let Some(why) = robots.ranges.why_stranded(agent) {
        (RobotState::Stranded, Some(why.into()))
    } else if let Some(waiting) = waiting_state(&Name::new(&name), load, held_up) {
        waiting
    } else {
        let setback = missions
            .leftovers
            .setbacks
            .get(&agent)
            .map(|setback| format!("no plan was found for its idle job: {}", setback.why));
        (RobotState::Idle, chore_of(missions, agent).or(setback))
    };
    let hung = attempt.filter(|attempt| cx.unavailable.lists(&Outage::Hung(ground_act(&attempt.act))));
    let overdue_since = hung.and_then(|attempt| robots.overdue.get(&attempt.id).copied());
    let (hold, of_hold) = hold_status(&cx.core, &cx.robots, agent).unzip();
    RobotStatus {
        name,
        state,
        reason: reason.into_iter().chain(of_hold).reduce(|first, second| format!("{first}; {second}")),
        hold,
        pid: roster.report(agent).filter(|_| lost.is_none()).map(|report| report.pid),
        step: step.map(|act| cx.core.team().describe(act)),
        attempt: attempt.map(|attempt| attempt.id.clone()),
        load: load.iter().map(ToString::to_string).collect(),
        place: None,
        charge: None,
        reserve: None,
        overdue_ms: overdue_since.map(|since| cx.now().since_us(since) / 1_000),
        last_error: robots
            .errors
            .of_robot(agent)
            .map(|(act, error)| format!("{}: {error}", cx.core.team().describe(act))),
    }
}

/// How far a robot is with its hold; `None` if it is not to hold.
pub(super) fn hold_of(core: &ServiceView, robots: &Robots, agent: AgentId) -> Option<Hold> {
    robots.held.get(&agent)?;
    let status = core.view().status();
    let readiness = status.readiness.get(&agent).filter(|_| status.held.contains(&agent));
    Some(readiness.and_then(|readiness| readiness.hold.clone()).unwrap_or(Hold::Asked))
}

/// The robot's hold as clients see it, with the words for the robot's reason.
fn hold_status(core: &ServiceView, robots: &Robots, agent: AgentId) -> Option<(HoldState, String)> {
    Some(match hold_of(core, robots, agent)? {
        Hold::Asked => (HoldState::Asked, "it was asked to hold, but has not confirmed".into()),
        Hold::Held => (HoldState::Held, "it has confirmed the hold".into()),
        Hold::Unable(why) => (HoldState::Unable, format!("it cannot be held: {why}")),
    })
}

pub(super) fn find_robot(core: &ServiceView, robot: &str) -> Result<AgentId, Rejection> {
    let agents = core.agents();
    let name_of = |agent: &AgentId| &core.team().members[agent.index()].name;
    let found = agents.iter().find(|agent| name_of(agent).as_str().eq_ignore_ascii_case(robot));
    found.copied().ok_or_else(|| {
        let hint = hint(robot, agents.iter().map(name_of));
        Rejection::NotFound(format!("the world has no robot {robot:?}{hint}"))
    })
}

pub(super) fn join(core: &mut Service, robots: &mut Robots, missions: &mut Missions, agent: AgentId) {
    robots.pardon(agent);
    robots.chargers.retry_all();
    missions.leftovers.setbacks.remove(&agent);
    core.set_off_duty(agent, false);
}

/// Takes the robots off duty that are leaving and have done their steps.
pub(super) fn release_leavers(
    core: &mut Service,
    vocabulary: &Vocabulary,
    robots: &mut Robots,
    progress: &Progress,
    missions: &mut Missions,
) {
    // A robot with a wanted load is not done even without steps: the job for that load may be out for bids.
    let has_wanted_load = |agent: AgentId| {
        let Some(facts) = core.view().facts() else { return true };
        let mut own = vocabulary.loads(core, facts).into_iter().filter(|load| load.carrier == agent);
        own.any(|load| missions.naming(&load.object).any(Mission::competes))
    };
    // A project's plan may last all day, so a real robot only ends its step. The next plan then goes without it.
    let is_done = |agent: &AgentId| {
        let mut own = core.running_attempts().filter(|attempt| attempt.agent == *agent);
        let is_needed = match core.is_project() && core.view().status().has_executors {
            true => own.any(|attempt| core.job_index().handles_loads(&Name::new(&attempt.act.action))),
            false => progress.has_work(missions, *agent) || core.has_attempt(*agent),
        };
        !is_needed && !has_wanted_load(*agent)
    };
    for agent in Vec::from_iter(robots.leaving.iter().copied().filter(is_done)) {
        robots.leaving.remove(&agent);
        core.set_off_duty(agent, true);
        missions.touch();
    }
}

/// A "did you mean" suffix for a message about an unknown name; empty if no known name is near.
pub(super) fn hint<'a>(unknown: &str, known: impl IntoIterator<Item = &'a Name>) -> String {
    suggest::nearest(unknown, known).map(|name| format!("; did you mean `{name}`?")).unwrap_or_default()
}
