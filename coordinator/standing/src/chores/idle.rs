//! A standing team's robots without work. The *idle rule* of `world.toml` is a condition and a goal, such as "if low on
//! charge, recharge". A robot whose condition holds gets the goal as a *chore*: an internal mission that any submitted
//! mission preempts. Otherwise a robot that has a *final place* gets the chore of going there.
//!
//! `Standing` calls `IdleRobots::look` in each turn. It also notes the robots whose *range* has to be checked: whether
//! they can still reach a place to refill.

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::machine::service::{Activity, ServiceView};
use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_planner::WorldState;
use lamma_planning::mission::understand::MissionSpec;
use lamma_protocol::status::Attempt;
use lamma_protocol::{AgentId, Tick};
use lamma_rolling::RollingPlan;

use crate::api::{Objective, Submission};
use crate::commands::Commands;
use crate::context::Context;
use crate::epochs::Cause;
use crate::lifecycle::goals::parse_goal;
use crate::missions::{Chore, Key, Mission, Missions, Phase};
use crate::progress::Progress;
use crate::vocabulary::Vocabulary;

/// Stands for the robot in the conditions of an [`IdleRule`].
pub const IDLE_ROBOT: &str = "lamma-idle-robot";

/// How often robots without work are looked at while the world state changes, and while it does not. Shorter intervals
/// start a chore sooner, but evaluate the rule for every robot more often.
const LOOK_MS: u64 = 200;
const LOOK_AGAIN_MS: u64 = 1_000;

/// Two PDDL conditions about [`IDLE_ROBOT`].
#[derive(Clone, Debug)]
pub struct IdleRule {
    /// When a robot without work gets the job.
    pub when: String,
    /// What the job is to achieve.
    pub goal: String,
}

/// When the robots without work were last looked at, and in which version of the world state.
#[derive(Debug, Default)]
pub(crate) struct IdleRobots {
    looked_at: Tick,
    version: Option<u64>,
    called_away: CalledAway,
}

/// The robots that the idle rule has called away from their final places, each with the key that the next mission had
/// then. Until that mission comes they do not return, since the rule might call them away again without end.
type CalledAway = BTreeMap<AgentId, Key>;

impl IdleRobots {
    /// Applies the idle rule, and notes whose range has to be checked.
    pub fn look(&mut self, cx: &mut Context, missions: &mut Missions, plan: Option<&RollingPlan>) {
        let version = cx.core.view().frame().map(|frame| frame.version());
        let is_calm = version == self.version && !cx.robots.ranges.has_moved_robots();
        let is_due = cx.now() >= self.looked_at.after_ms(if is_calm { LOOK_AGAIN_MS } else { LOOK_MS });
        let has_batteries = !cx.vocabulary.structure.consumables.is_empty();
        if !(has_idle_jobs(cx) || has_batteries) || !is_due || cx.stopping.is_some() {
            return;
        }
        let Some(state) = cx.core.shared_state() else { return };
        (self.looked_at, self.version) = (cx.now(), version);
        hand_out_idle_jobs(cx, missions, plan, &state, &mut self.called_away)
            .carry_out(&mut cx.core, &mut cx.epochs);
        for (step, _) in cx.unavailable.failing_steps() {
            let mut schemas = cx.core.team().domain.actions.iter().filter(|it| it.name == step.action);
            if schemas.any(|action| cx.vocabulary.structure.consumables.is_refill(action)) {
                cx.robots.chargers.keeps_failing(step);
            }
        }
        cx.robots
            .ranges
            .follow_limits(cx.robots.chargers.dead(), cx.core.rules().map(|rule| rule.id.clone()).collect());
        let in_step = cx.core.members_in_step();
        for agent in cx.core.agents().into_iter().filter(|_| has_batteries) {
            // A robot with work has no step while it waits for its turn in traffic.
            if in_step.contains(&agent)
                || cx.progress.has_work(missions, agent)
                || cx.progress.steps_ahead(missions, agent).next().is_some()
            {
                cx.robots.ranges.forget(agent);
            } else {
                cx.robots.ranges.note(agent, &cx.core.team().members[agent.index()].name, &state);
            }
        }
    }
}

fn has_idle_jobs(cx: &Context) -> bool {
    cx.settings.idle.is_some() || !cx.settings.final_places.is_empty()
}

/// The goal of the idle rule, if its condition holds for the robot.
fn goal_by_rule(cx: &Context, state: &WorldState, robot: &str) -> Option<Condition> {
    let rule = cx.settings.idle.as_ref()?;
    // The rule may not fit this kind of robot.
    let [when, goal] =
        [&rule.when, &rule.goal].map(|text| parse_goal(&cx.core, &text.replace(IDLE_ROBOT, robot)).ok());
    if cx.core.reaches(state, &when?) { goal } else { None }
}

/// What a robot without work has yet to achieve.
fn idle_goal(
    cx: &Context,
    missions: &Missions,
    state: &WorldState,
    agent: AgentId,
    called_away: &mut CalledAway,
) -> Option<Condition> {
    let name = cx.core.name_of(agent);
    let place = cx.settings.final_places.get(&Name::new(&name));
    let goal = match goal_by_rule(cx, state, &name) {
        Some(goal) => {
            if place.is_some_and(|place| cx.core.reaches(state, place)) {
                called_away.insert(agent, missions.next_key());
            }
            goal
        }
        // The plan of a project brings its robots home.
        None if cx.core.is_project()
            && (missions.active_count() > 0
                || !cx.progress.rest(agent).is_empty() && cx.core.activity().has_plan()) =>
        {
            return None;
        }
        None if called_away.get(&agent) == Some(&missions.next_key()) => return None,
        None => place?.clone(),
    };
    (!cx.core.reaches(state, &goal)).then_some(goal)
}

/// Gives each robot without work its idle job, or takes it from one that has got work.
fn hand_out_idle_jobs(
    cx: &Context,
    missions: &mut Missions,
    plan: Option<&RollingPlan>,
    state: &WorldState,
    called_away: &mut CalledAway,
) -> Commands {
    let mut commands = Commands::default();
    // A robot may be about to get work.
    if !has_idle_jobs(cx) || cx.core.is_project() && cx.core.activity() == Activity::Planning {
        return commands;
    }
    let available = cx.core.roster().available();
    let in_step = cx.core.members_in_step();
    let between_turns = robots_between_turns(&cx.progress, missions);
    for agent in cx.core.agents() {
        let chore = Chore::Idle(agent);
        if available.binary_search(&agent.index()).is_err()
            || cx.robots.leaving.contains(&agent)
            || cx.progress.has_work(missions, agent)
        {
            if missions.is(chore.key(), Mission::is_running) {
                commands.request_epoch(Cause::Chore);
            }
            if let Some(attempt) = stoppable_recharge(&cx.core, &cx.vocabulary, missions, agent) {
                commands.stop(attempt);
            }
            missions.end_chore(chore);
            continue;
        }
        let has_chore = [chore, Chore::SetDown(agent)].iter().any(|it| missions.get(it.key()).is_some());
        let name = cx.core.name_of(agent);
        let will_recharge = plan.is_some_and(|plan| plan.is_bound_for_charger(agent.index()));
        if has_chore || will_recharge || in_step.contains(&agent) || between_turns.contains(&name) {
            continue;
        }
        let Some(goal) = idle_goal(cx, missions, state, agent, called_away) else {
            missions.leftovers.setbacks.remove(&agent);
            continue;
        };
        if missions.leftovers.setbacks.get(&agent).is_none_or(|setback| setback.retry_at <= cx.now()) {
            let mut task = MissionSpec::of_goal(&goal);
            task.subgoals[0].text = goal.to_string();
            task.subgoals[0].meant_for = vec![name.clone()];
            // The goal need not last: the robot may have to leave the charger to the next one.
            task.subgoals[0].lasting = false;
            let submission = Submission::new(format!("idle/{name}"), Objective::Goal(goal.to_string()));
            missions.add_chore(chore, submission, task);
        }
    }
    commands
}

/// The robots that work for a series without a period, whose turn is about to end or to get steps. An idle job would be a
/// detour.
fn robots_between_turns(progress: &Progress, missions: &Missions) -> BTreeSet<String> {
    let mut robots = BTreeSet::new();
    for turn in missions.unusual(|mission| mission.series.is_some()) {
        let Some(series) = turn.series.and_then(|key| missions.get(key)) else { continue };
        let mut own = series.status.robots.iter().chain(&turn.status.robots).peekable();
        if own.peek().is_some()
            && matches!(series.phase(), Phase::Recurring { .. })
            && matches!(turn.phase(), Phase::Renewing(None) | Phase::Ready(None) | Phase::Running(None))
            && !progress.has_steps_for(turn.key)
        {
            robots.extend(own.cloned());
        }
    }
    robots
}

/// The idle job's running recharge, if it may be stopped early. Only a robot that reports its own facts is stopped,
/// since any other would lose the charge gained so far.
fn stoppable_recharge(
    core: &ServiceView,
    vocabulary: &Vocabulary,
    missions: &Missions,
    agent: AgentId,
) -> Option<String> {
    let job = missions.get(Chore::Idle(agent).key())?;
    let readiness = core.view().status().readiness.get(&agent);
    let actions = &core.team().domain.actions;
    let is_recharge = |attempt: &&Attempt| {
        let mut own = actions.iter().filter(|action| action.name == attempt.act.action.as_str());
        job.attempts.contains(&attempt.id)
            && own.any(|action| vocabulary.structure.consumables.is_refill(action))
    };
    let attempt = core.running_attempts().find(is_recharge).map(|attempt| attempt.id.clone());
    attempt.filter(|_| readiness.is_some_and(|it| !it.watches.is_empty()))
}
