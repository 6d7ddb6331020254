//! The scheduler: when to interrupt the plan, which missions to admit, and how missions are blocked and withdrawn.

use std::collections::BTreeSet;

use lamma_protocol::internal::OperatorInput;
use lamma_protocol::{AgentId, Tick};

use super::Standing;
use super::api::State;
use super::missions::admission::{Admission, Room, admit};
use super::missions::loads::NO_PLACE;
use super::state::approach::{Approach, Escalation};
use super::state::lineup::Lineup;
use super::state::store::{Key, Open};
use crate::machine::service::Activity;
use crate::mission::result::OutcomeKind;

/// Missions that a round plans at once: for each robot, and at least.
const RUNNING_PER_ROBOT: usize = 2;
const MIN_RUNNING: usize = 4;

/// What may unblock a mission.
#[derive(Clone, Debug, PartialEq)]
struct Circumstances {
    disturbances: u64,
    available: Vec<usize>,
    in_doubt: BTreeSet<AgentId>,
    /// Nothing is proved impossible while a robot may still return.
    is_short_handed: bool,
}

#[derive(Debug, Default)]
pub(super) struct Scheduling {
    /// When the plan is interrupted for the missions that can be admitted.
    pub interrupt_at: Option<Tick>,
    /// Counts the changes of `circumstances`.
    pub generation: u64,
    circumstances: Option<Circumstances>,
    /// How many missions could begin when admission was last decided.
    free_robots: usize,
    /// A plan runs at least as long as it took to make, so that a stream of missions cannot keep the robots planning.
    pub protected_until: Tick,
    /// Admission has to be decided again although no mission has changed.
    pub stale: bool,
    /// When the running missions last got their reasons.
    pub explained_at: Tick,
}

impl Standing {
    pub(super) fn schedule(&mut self) {
        if self.core.view().frame().is_none() {
            return;
        }
        self.end_rests();
        self.guard_diverted_loads();
        self.rounds.is_restricted |= self.is_restricted();
        self.release_leavers();
        self.watch_circumstances();
        self.look_at_robots();
        match self.core.activity() {
            Activity::Idle if self.core.view().is_readable() => {
                self.close_plan();
                self.open_plan();
            }
            Activity::Planning => self.enforce_budget(),
            Activity::Executing if self.core.has_envelopes_left() => self.explain_running(),
            Activity::Executing => {
                if self.has_new_way() {
                    self.rounds.starts_afresh = true;
                    self.core.interrupt();
                }
                self.release_waiting();
                self.explain_running();
            }
            _ => {}
        }
        self.wind_up();
        if self.core.activity() == Activity::Dispatching {
            self.dispatch();
        }
        if self.core.activity() != Activity::Executing || self.core.has_envelopes_left() {
            self.scheduling.interrupt_at = None;
            return;
        }
        let stale = std::mem::take(&mut self.scheduling.stale);
        if stale || self.store.has_changes() || self.room().free_robots != self.scheduling.free_robots {
            let waiting = !self.admission().admitted.is_empty() || self.queued_idle_job().is_some();
            self.scheduling.interrupt_at = waiting.then_some(self.scheduling.protected_until);
        }
        if self.scheduling.interrupt_at.take_if(|at| *at <= self.core.now()).is_some() {
            self.core.interrupt();
        }
    }

    fn room(&self) -> Room {
        let capacity = (RUNNING_PER_ROBOT * self.core.team().robot_count()).max(MIN_RUNNING);
        // Without any robot, missions are admitted so that they are blocked.
        if !self.core.view().status().has_executors || self.core.roster().available().is_empty() {
            return Room { capacity, free_robots: usize::MAX };
        }
        let none_running = !self.store.submitted().any(|mission| mission.is(State::Running));
        Room { capacity, free_robots: self.takers().len().max(usize::from(none_running)) }
    }

    pub(super) fn admission(&mut self) -> Admission {
        let room = self.room();
        self.scheduling.free_robots = room.free_robots;
        let mut admission = admit(&self.store, room, &self.displaced());
        for (key, why) in admission.held.drain(..) {
            self.store.set(key, State::Queued, Some(why), self.core.now());
        }
        admission
    }

    /// Admits missions and has the coordinator plan for all that run.
    fn open_plan(&mut self) {
        if !self.core.prepare_epoch() {
            return;
        }
        if !self.store.open().any(Open::competes) || self.stopping.is_some() || self.pause.is_on {
            return;
        }
        if !self.is_offering_again() && self.wants_dispatching() {
            return self.begin_dispatching();
        }
        self.stop_dispatching();
        let now = self.core.now();
        // A round has one set of prohibitions, where the dispatcher has one for each mission.
        let running = self.store.submitted().filter(|mission| mission.is(State::Running));
        let bans = running.map(Open::bans).find(|bans| !bans.is_empty()).unwrap_or_default().to_vec();
        let waits =
            |mission: &Open| mission.awaits_own_step() || !mission.is_idle_job() && mission.bans() != bans;
        for key in self.store.keys(|mission| mission.is(State::Running) && waits(mission)) {
            self.store.set(key, State::Queued, None, now);
        }
        // With a further mission in that round, its failure would never single one out.
        if self.is_offering_again() && !self.core.roster().available().is_empty() {
            return self.plan_round();
        }
        if self.running().is_empty() {
            self.core.clear_task();
            self.lineup = Lineup::default();
        }
        let mut admission = self.admission();
        if admission.preempts {
            for key in self.running() {
                self.store.set(key, State::Queued, Some("preempted by a more urgent mission".into()), now);
            }
            admission = self.admission();
        }
        if admission.admitted.is_empty() {
            if let Some(key) = self.queued_idle_job() {
                self.begin(key);
            }
        } else {
            let facts = self.core.view().state().unwrap_or_default();
            for key in admission.admitted {
                self.note_origins(key, &facts);
                self.begin(key);
            }
        }
        let running = self.running();
        if self.core.roster().available().is_empty() {
            for key in running {
                self.block(key, OutcomeKind::Infeasible, self.why_no_robot(), self.scheduling.generation);
            }
        } else if !running.is_empty() {
            self.plan_round();
        }
    }

    fn why_no_robot(&self) -> String {
        let resting =
            self.agents().into_iter().find_map(|agent| Some((agent, self.failures.rest_reason(agent)?)));
        match resting {
            Some((agent, why)) => format!("no robot is available: {} {why}", self.core.name_of(agent)),
            None => "no robot is available".into(),
        }
    }

    /// Whether a robot is out that may return by itself.
    fn is_short_handed(&self) -> bool {
        self.core.roster().is_short_handed() || !self.leaving.is_empty()
    }

    /// Whether a robot is out or a rule is in force. A search that gives up then ends no mission, since that may change.
    pub(super) fn is_restricted(&self) -> bool {
        self.is_short_handed()
            || !self.core.roster().off_duty.is_empty()
            || self.core.rules().next().is_some()
    }

    /// No plan was found for the mission in the circumstances of `generation`.
    pub(super) fn block(&mut self, key: Key, kind: OutcomeKind, why: String, generation: u64) {
        if let Some(agent) = self.store.get(key).and_then(Open::idle_robot) {
            return self.set_back(agent, why);
        }
        let task = self.store.get(key).and_then(|mission| mission.understanding.as_ref());
        let (kind, why) = match task.and_then(|task| task.unproved(&why)) {
            Some(why) if kind == OutcomeKind::Infeasible => (OutcomeKind::GaveUp, why),
            _ => (kind, why),
        };
        let roster = self.core.roster();
        let out = roster.off_duty.iter().chain(&roster.resting).chain(roster.unavailable.keys());
        let out = out.filter(|agent| !roster.is_further_channel(**agent));
        let out = Vec::from_iter(BTreeSet::from_iter(out).into_iter().map(|agent| self.core.name_of(*agent)));
        let why =
            if out.is_empty() { why } else { format!("{why} (off duty or resting: {})", out.join(", ")) };
        let why = if self.core.roster().available().is_empty() { why } else { self.with_rules_named(why) };
        let why = self.with_obstacles_named(why);
        let outdated = generation != self.scheduling.generation;
        let settled = !outdated && !self.is_short_handed();
        let is_final = settled && kind == OutcomeKind::Infeasible && self.core.roster().off_duty.is_empty();
        if is_final && self.divert_load(key) {
            return;
        }
        let why = match self.store.get(key) {
            Some(Open { is_diverted: true, .. }) => format!("{NO_PLACE}: {why}"),
            Some(Open { obstruction: Some(obstruction), .. }) => format!("{obstruction}: {why}"),
            _ => why,
        };
        self.store.set(key, State::Blocked, Some(why), self.core.now());
        self.store.edit(key, |mission| {
            mission.failed_planning_rounds = 1;
            mission.needs_check = outdated;
            mission.status.outcome = mission.status.outcome.or(settled.then_some(kind));
            mission.is_unproved = kind != OutcomeKind::Infeasible;
            mission.escalation = Escalation::default();
            mission.prepared = None;
        });
    }

    /// Adds to the reason why a mission has no plan where the robots stand that cannot make way.
    fn with_obstacles_named(&self, why: String) -> String {
        let available = self.core.roster().available();
        let is_stuck =
            |agent: &AgentId| !available.contains(&agent.index()) || self.ranges.stranded.contains_key(agent);
        let out = self.agents().into_iter().filter(is_stuck);
        let out = Vec::from_iter(out.map(|agent| &self.core.team().members[agent.index()].name));
        let plan = self.dispatching.plan.as_ref().filter(|_| !available.is_empty());
        let obstacles = plan.map(|plan| plan.whereabouts(&out)).unwrap_or_default();
        if obstacles.is_empty() { why } else { format!("{why} (cannot make way: {})", obstacles.join(", ")) }
    }

    pub(super) fn give_up(&mut self, key: Key, kind: OutcomeKind, why: String) {
        let Some(mission) = self.store.get(key) else { return };
        match mission.idle_robot() {
            Some(agent) => self.set_back(agent, why),
            // The robots in its way may be moved, or go off duty.
            None if mission.obstruction.is_some() && mission.failures == 0 => {
                self.block(key, kind, why, self.scheduling.generation);
            }
            None => self.store.end(key, State::Failed, kind, Some(why), self.core.now()),
        }
    }

    /// Has them checked again, although the world and the team are as they were.
    pub(super) fn recheck_blocked_missions(&mut self) {
        self.scheduling.circumstances = None;
    }

    fn watch_circumstances(&mut self) {
        let roster = self.core.roster();
        let now = self.core.now();
        let present = Circumstances {
            disturbances: self.core.view().status().disturbances,
            available: [roster.available(), roster.available_channels()].concat(),
            in_doubt: roster.in_doubt.clone(),
            is_short_handed: self.is_short_handed(),
        };
        let before = self.scheduling.circumstances.replace(present.clone());
        if before.as_ref() == Some(&present) {
            return;
        }
        self.scheduling.generation += 1;
        if before.map_or(!present.in_doubt.is_empty(), |before| before.available != present.available) {
            self.core.interrupt();
            // With other robots, bids may serve the missions that they have failed.
            for key in self.store.keys(|mission| mission.escalation.approach == Approach::PlannedWork) {
                self.set_approach(key, Approach::Bids);
                self.store.edit(key, |mission| mission.prepared = None);
            }
        }
        for key in self.store.keys(|mission| !mission.is(State::Cancelling) && !mission.is_idle_job()) {
            let Some(mission) = self.store.get(key) else { continue };
            if let Some(doubt) = self.core.doubt(|attempt| mission.attempts.contains(&attempt.id)) {
                if mission.is(State::Running) {
                    self.core.interrupt();
                }
                let why = format!("{doubt}; settle it with `lamma resolve`");
                self.store.set(key, State::Blocked, Some(why), now);
            } else if mission.is(State::Blocked) && mission.failed_planning_rounds == 0 {
                // It had a plan, and waited only for its step to be settled.
                self.store.set(key, State::Queued, None, now);
            } else if mission.is(State::Blocked) && !mission.needs_check {
                self.store.edit(key, |mission| {
                    mission.needs_check = true;
                    mission.status.outcome = None;
                });
            }
        }
    }

    /// Takes a mission out of the plan; [`Standing::wind_up`] ends it. With a reason it fails, without it is cancelled.
    pub(super) fn withdraw(&mut self, key: Key, reason: Option<String>) {
        let has_steps = self.core.activity() == Activity::Dispatching && self.progress.has_steps_for(key);
        if self.store.is(key, State::Running) || has_steps {
            self.core.interrupt();
        }
        self.store.set(key, State::Cancelling, reason, self.core.now());
        self.wind_up();
    }

    /// Asks the steps of withdrawn missions to stop, and ends those missions when no step of theirs runs or can begin.
    fn wind_up(&mut self) {
        for key in self.store.keys(|mission| mission.is(State::Cancelling)) {
            let Some(mission) = self.store.get(key) else { continue };
            // After a restart it is not known which steps were dispatched.
            let has_steps = || {
                self.lineup.missions().contains(&key)
                    || self.progress.has_steps_for(key)
                    || self.progress.is_unknown()
            };
            let unfenced = self.core.activity() == Activity::Granting && has_steps();
            if mission.attempts.is_empty() && !unfenced {
                self.end_withdrawn(mission.clone());
                continue;
            }
            let own = self.core.running_attempts().filter(|a| !a.stop && mission.attempts.contains(&a.id));
            let stops: Vec<_> = own.map(|a| OperatorInput::Stop { attempt: a.id.clone() }).collect();
            for stop in stops {
                if !self.core.pending_inputs().any(|pending| *pending == stop) {
                    // If the list is full it is asked at the next input.
                    self.core.intervene(stop);
                }
            }
        }
    }

    fn end_withdrawn(&mut self, mission: Open) {
        // What its robots carry is known only from the world state.
        let facts = if mission.has_begun() { self.core.view().state() } else { Some(BTreeSet::new()) };
        let Some(facts) = facts else { return };
        let reason = mission.status.reason.clone();
        let state = if reason.is_some() { State::Failed } else { State::Cancelled };
        let reason = reason.unwrap_or_else(|| "cancelled on request".into());
        self.store.end(mission.key, state, OutcomeKind::GaveUp, Some(reason), self.core.now());
        self.return_loads(&mission, &facts);
    }

    pub(super) fn enforce_time_limits(&mut self) {
        let now = self.core.now();
        for key in self.store.keys(|mission| mission.is_overdue(now) && !mission.is(State::Cancelling)) {
            self.withdraw(key, Some("its time limit has passed".into()));
        }
        // Who waits for a blocked mission is answered once the lost robots have had their time to return.
        let roster = self.core.roster();
        let timeout = self.core.durations().return_ms;
        let is_settled = |mission: &Open| {
            let awaits_rest = mission.failures > 0 && !roster.resting.is_empty();
            !mission.needs_check && !awaits_rest && mission.since.after_ms(timeout) <= now
        };
        if roster.in_doubt.is_empty() {
            for key in
                self.store.keys(|m| m.is(State::Blocked) && m.status.outcome.is_none() && is_settled(m))
            {
                self.store.edit(key, |mission| mission.status.outcome = Some(OutcomeKind::GaveUp));
            }
        }
    }
}
