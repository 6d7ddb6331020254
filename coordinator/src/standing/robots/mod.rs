//! The robots as the scheduler and its clients see them.

pub(super) mod failures;
pub(super) mod idle;
pub(super) mod range;

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Name, suggest};
use lamma_planner::WorldState;
use lamma_protocol::AgentId;
use lamma_protocol::internal::is_channel;

use super::Standing;
use super::api::{Answer, Rejection, RobotState, RobotStatus};
use super::state::store::idle_key;

/// How often robots without work are looked at while the world state changes, and while it does not.
const LOOK_MS: u64 = 200;
const LOOK_AGAIN_MS: u64 = 1_000;

/// What a robot's range depends on: the facts and numbers that name it.
#[derive(Debug, Default, PartialEq)]
struct Situation {
    facts: Vec<GroundAtom>,
    values: Vec<f64>,
}

/// Which robots are stranded.
#[derive(Debug, Default)]
pub(super) struct Ranges {
    situations: BTreeMap<AgentId, Situation>,
    /// Robots whose situation has changed at the last look. Most get work before the next, and need no check.
    moved: BTreeSet<AgentId>,
    /// Robots that have stayed in a new situation.
    pub unchecked: BTreeSet<AgentId>,
    pub stranded: BTreeMap<AgentId, String>,
}

impl Ranges {
    pub fn forget(&mut self, agent: AgentId) {
        self.situations.remove(&agent);
        self.moved.remove(&agent);
        self.unchecked.remove(&agent);
        self.stranded.remove(&agent);
    }
}

impl Standing {
    /// The robots that exist.
    pub(super) fn agents(&self) -> Vec<AgentId> {
        let slots = (0..).map(AgentId).zip(&self.core.team().members);
        // Before the first fact table, vacant slots are those without a name.
        let named =
            slots.filter(|(_, member)| !member.name.as_str().is_empty() && !is_channel(member.name.as_str()));
        named.map(|(agent, _)| agent).filter(|agent| !self.core.roster().is_vacant(*agent)).collect()
    }

    /// The robots, and those channels of the equipment that need an operator.
    pub(super) fn listed_agents(&self) -> Vec<AgentId> {
        let roster = self.core.roster();
        let available = roster.available_channels();
        let out = self.core.team().channels().filter(|channel| !available.contains(channel));
        let is_news = |agent: &AgentId| roster.in_doubt.contains(agent) || !roster.is_further_channel(*agent);
        self.agents().into_iter().chain(out.map(|channel| AgentId(channel as u16)).filter(is_news)).collect()
    }

    pub(super) fn has_attempt(&self, agent: AgentId) -> bool {
        self.core.running_attempts().any(|attempt| attempt.agent == agent)
    }

    /// The robots that could begin a mission now. An idle job does not count as work.
    pub(super) fn free_robots(&self) -> Vec<AgentId> {
        let is_working = |agent: AgentId| {
            let idle_job = self.store.get(idle_key(agent));
            let mut own = self.core.running_attempts().filter(|attempt| attempt.agent == agent);
            self.keeps_steps(agent)
                || own.any(|attempt| idle_job.is_none_or(|job| !job.attempts.contains(&attempt.id)))
        };
        let available = self.core.roster().available().into_iter().map(|member| AgentId(member as u16));
        available.filter(|agent| !self.leaving.contains(agent) && !is_working(*agent)).collect()
    }

    /// Applies the idle rule, and notes whose range has to be checked.
    pub(super) fn look_at_robots(&mut self) {
        let now = self.core.now();
        let version = self.core.view().frame().map(|frame| frame.version());
        let interval_ms =
            if version == self.looked.1 && self.ranges.moved.is_empty() { LOOK_AGAIN_MS } else { LOOK_MS };
        let has_rules = self.rules.idle.is_some() || !self.structure.consumables.is_empty();
        if !has_rules || now < self.looked.0.after_ms(interval_ms) || self.stopping.is_some() {
            return;
        }
        let Some(state) = self.core.world_state() else { return };
        self.looked = (now, version);
        self.apply_idle_rule(&state);
        if !self.structure.consumables.is_empty() {
            for agent in self.agents() {
                self.note_situation(agent, &state);
            }
        }
    }

    fn note_situation(&mut self, agent: AgentId, state: &WorldState) {
        // A robot with work has no step while it waits for its turn in traffic.
        if self.has_attempt(agent) || self.has_work(agent) || self.next_step(agent).is_some() {
            return self.ranges.forget(agent);
        }
        let name = &self.core.team().members[agent.index()].name;
        let situation = Situation {
            facts: state.facts.iter().filter(|fact| fact.args.contains(name)).cloned().collect(),
            values: state
                .values
                .iter()
                .filter(|(term, _)| term.args.contains(name))
                .map(|(_, v)| *v)
                .collect(),
        };
        if self.ranges.situations.get(&agent) != Some(&situation) {
            self.ranges.situations.insert(agent, situation);
            self.ranges.moved.insert(agent);
        } else if self.ranges.moved.remove(&agent) {
            self.ranges.unchecked.insert(agent);
        }
    }

    pub(super) fn robot_statuses(&self, agents: &[AgentId]) -> Vec<RobotStatus> {
        let loads = self.loads(self.core.view().last_known_facts());
        agents.iter().map(|agent| self.robot_status(*agent, &loads)).collect()
    }

    fn robot_status(&self, agent: AgentId, loads: &[(AgentId, Name)]) -> RobotStatus {
        let roster = self.core.roster();
        let view = self.core.view();
        let attempt = view.status().attempts.iter().find(|attempt| attempt.agent == agent);
        let step = attempt.map(|attempt| &attempt.act).or_else(|| self.next_step(agent));
        let lost = roster.lost_reason(agent);
        let idle_job = self.store.get(idle_key(agent)).map(|job| job.status.submission.objective.text());
        let idle_job = idle_job.map(|goal| format!("by the idle rule: {goal}"));
        let (state, reason) = if let Some(doubt) = attempt.and_then(|attempt| attempt.doubt.clone()) {
            (RobotState::InDoubt, Some(doubt))
        } else if let Some(why) = lost {
            (RobotState::Lost, Some(why.into()))
        } else if roster.is_joining(agent) || view.frame().is_none() || view.generation().is_none() {
            (RobotState::Joining, None)
        } else if roster.off_duty.contains(&agent) {
            (RobotState::OffDuty, self.ranges.stranded.get(&agent).cloned())
        } else if let Some(why) = roster.unavailable.get(&agent) {
            (RobotState::OffDuty, Some(format!("its executor is not available: {why}")))
        } else if self.leaving.contains(&agent) {
            (RobotState::Leaving, None)
        } else if let Some(why) = self.failures.rest_reason(agent) {
            (RobotState::Resting, Some(why.into()))
        } else if step.is_some() {
            (RobotState::Busy, idle_job)
        } else if let Some(why) = self.ranges.stranded.get(&agent) {
            (RobotState::Stranded, Some(why.clone()))
        } else {
            let setback =
                self.setbacks.get(&agent).map(|setback| format!("its idle job has no plan: {}", setback.why));
            (RobotState::Idle, idle_job.or(setback))
        };
        RobotStatus {
            name: self.core.name_of(agent),
            state,
            reason,
            pid: roster.report(agent).filter(|_| lost.is_none()).map(|report| report.pid),
            step: step.map(|act| self.core.team().describe(act)),
            attempt: attempt.map(|attempt| attempt.id.clone()),
            load: loads
                .iter()
                .filter(|(carrier, _)| *carrier == agent)
                .map(|(_, object)| object.to_string())
                .collect(),
        }
    }

    pub(super) fn set_duty(&mut self, robot: &str, on: bool) -> Result<Answer, Rejection> {
        let team = self.core.team();
        let agents = self.agents();
        let name_of = |agent: &AgentId| team.members[agent.index()].name.as_str();
        let Some(&agent) = agents.iter().find(|agent| name_of(agent).eq_ignore_ascii_case(robot)) else {
            let hint = hint(robot, agents.iter().map(|agent| &team.members[agent.index()].name));
            return Err(Rejection::NotFound(format!("the world has no robot {robot:?}{hint}")));
        };
        if on {
            self.leaving.remove(&agent);
            self.core.set_off_duty(agent, false);
            self.failures.pardon(agent);
            self.setbacks.remove(&agent);
        } else {
            self.leaving.insert(agent);
        }
        self.duty_changed();
        self.schedule();
        Ok(Answer { robots: self.robot_statuses(&[agent]), ..Answer::default() })
    }

    pub(super) fn release_leavers(&mut self) {
        // The job for a load may be out for bids.
        let has_wanted_load = |agent: AgentId| {
            let Some(facts) = self.core.view().state() else { return true };
            let mut own = self.loads(&facts).into_iter().filter(|(carrier, _)| *carrier == agent);
            own.any(|(_, load)| {
                self.store.submitted().any(|mission| mission.competes() && mission.names(&load))
            })
        };
        let is_done =
            |agent: &AgentId| !self.has_work(*agent) && !self.has_attempt(*agent) && !has_wanted_load(*agent);
        let done: Vec<AgentId> = self.leaving.iter().copied().filter(is_done).collect();
        for agent in done {
            self.leaving.remove(&agent);
            self.core.set_off_duty(agent, true);
            self.duty_changed();
        }
    }

    pub(super) fn duty_changed(&mut self) {
        self.journalled.duty_changed = true;
        self.scheduling.stale = true;
    }
}

/// The end of a message about an unknown name.
pub(super) fn hint<'a>(unknown: &str, known: impl IntoIterator<Item = &'a Name>) -> String {
    suggest::nearest(unknown, known).map(|name| format!("; did you mean `{name}`?")).unwrap_or_default()
}
