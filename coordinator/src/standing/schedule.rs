//! The scheduler: when to interrupt the plan, what to plan next, and what a failed plan means for each mission.

use std::collections::BTreeSet;

use lamma_protocol::internal::OperatorInput;
use lamma_protocol::{AgentId, Epoch, Tick};

use super::Standing;
use super::admission::{Admission, admit};
use super::api::State;
use super::lineup::Lineup;
use super::store::{Key, Open};
use crate::mission::state::MissionState;
use crate::phase::Phase;
use crate::result::OutcomeKind;

/// Failed or refused steps after which a mission is given up.
const MAX_FAILURES: u32 = 24;
/// How long several missions may be planned for together. One alone has the team's time limit.
const SHARED_PLANNING_MS: u64 = 10_000;
/// Missions that run at once for each robot, and the bounds on their number.
const RUNNING_PER_ROBOT: usize = 2;
const MIN_RUNNING: usize = 4;
const MAX_RUNNING: usize = 128;

#[derive(Debug, Default)]
pub(super) struct Scheduling {
    /// The last epoch in which planning began. An epoch has one plan.
    pub used_epoch: Epoch,
    /// When the plan is interrupted for the missions that can be admitted.
    pub interrupt_at: Option<Tick>,
    /// Counts the changes of `circumstances`.
    pub generation: u64,
    /// What may unblock a mission: the count of disturbances, the available robots, and those in doubt.
    circumstances: Option<(u64, Vec<usize>, BTreeSet<AgentId>)>,
    planned_generation: u64,
    /// A robot has been lost or in doubt since planning began. It may be back by the time the verdict is read.
    short_handed: bool,
    /// Running missions that have not been part of a plan since their admission.
    newcomers: BTreeSet<Key>,
    /// A plan runs at least as long as it took to make, so that a stream of missions cannot keep the robots planning.
    protected_until: Tick,
    /// Admission has to be decided again although no mission has changed.
    pub stale: bool,
    planning_limit_ms: u64,
}

impl Scheduling {
    pub fn new(planning_limit_ms: u64) -> Self {
        Scheduling { planning_limit_ms, ..Scheduling::default() }
    }
}

impl Standing {
    pub(super) fn schedule(&mut self) {
        if self.core.fleet.view.frame().is_none() {
            return;
        }
        self.scheduling.short_handed |= self.is_short_handed();
        self.release_leavers();
        self.watch_circumstances();
        if matches!(self.core.phase, Phase::Idle) {
            self.close_plan();
            self.open_plan();
        }
        self.wind_up();
        if !matches!(self.core.phase, Phase::Executing(_)) {
            self.scheduling.interrupt_at = None;
            return;
        }
        if std::mem::take(&mut self.scheduling.stale) || self.store.has_changes() {
            let waiting = !self.admission().admitted.is_empty();
            self.scheduling.interrupt_at = waiting.then_some(self.scheduling.protected_until);
        }
        if self.scheduling.interrupt_at.take_if(|at| *at <= self.core.now).is_some() {
            self.interrupt();
        }
    }

    /// Ends the present plan. Steps in flight go on.
    pub(super) fn interrupt(&mut self) {
        if self.core.phase.has_plan() {
            self.core.begin_epoch();
        }
    }

    /// A plan for the running missions has been handed out.
    pub(super) fn planned(&mut self) {
        let took = self.core.now.since_us(self.core.mission.began);
        self.scheduling.protected_until = self.core.now.after_us(took.clamp(2_000, 1_000_000));
        self.scheduling.stale = true;
        for key in std::mem::take(&mut self.scheduling.newcomers) {
            if self.store.get(key).is_some_and(|mission| mission.misfits > 0) {
                self.store.edit(key, |mission| (mission.misfits, mission.behind) = Default::default());
            }
        }
    }

    fn running(&self) -> Vec<Key> {
        self.store.keys(|mission| mission.is(State::Running))
    }

    fn admission(&mut self) -> Admission {
        // A robot that is leaving would be given more work.
        if !self.leaving.is_empty() {
            return Admission::default();
        }
        let capacity = RUNNING_PER_ROBOT * self.core.config.team.members.len();
        let mut admission = admit(&self.store, capacity.clamp(MIN_RUNNING, MAX_RUNNING));
        for (key, why) in admission.held.drain(..) {
            self.store.set(key, State::Queued, Some(why), self.core.now);
        }
        admission
    }

    /// Takes stock of the plan of the epoch that has closed.
    fn close_plan(&mut self) {
        for subgoal in std::mem::take(&mut self.core.mission.reached_on_the_way) {
            if let Some((key, index)) = self.lineup.owner(subgoal) {
                self.store.edit(key, |mission| mission.reached.extend([index]));
            }
        }
        let ended = self.core.outbox.ended.take();
        let succeeded = matches!(ended, Some((OutcomeKind::Success, _)));
        let past_the_way = |mission: &Open| {
            let mut subgoals = mission.understanding.iter().flat_map(|u| &u.subgoals).enumerate();
            succeeded || subgoals.all(|(index, subgoal)| subgoal.lasting || mission.reached.contains(&index))
        };
        let keys = self.store.keys(|mission| mission.is(State::Running) && past_the_way(mission));
        self.complete_reached(keys.into_iter().collect());
        self.charge_refusal();
        match ended {
            // The goal holds, but a step in doubt may have undone it.
            Some((OutcomeKind::Success, _)) => {
                if let Some(doubt) = self.core.doubt(|_| true) {
                    self.no_plan(OutcomeKind::GaveUp, doubt);
                }
            }
            Some((kind, why)) => self.no_plan(kind, why.unwrap_or_default()),
            None => {}
        }
    }

    /// A failed step counts against the missions that it served, and no others.
    fn charge_refusal(&mut self) {
        let Some((epoch, agent, refusal)) = self.core.outbox.refused.take() else { return };
        for key in self.progress.owners(epoch, agent, refusal.step) {
            self.core.mission.replans = 0;
            self.store.edit(key, |mission| mission.failures += 1);
            if self.store.get(key).is_some_and(|mission| mission.failures >= MAX_FAILURES) {
                let why =
                    format!("{MAX_FAILURES} steps have failed; last: {}: {}", refusal.act, refusal.reason);
                self.store.end(key, State::Failed, OutcomeKind::GaveUp, Some(why), self.core.now);
            }
        }
    }

    /// One mission alone bears the verdict. Of several, the newest are suspected and tried again one by one.
    fn no_plan(&mut self, kind: OutcomeKind, why: String) {
        let (running, now) = (self.running(), self.core.now);
        let newcomers = std::mem::take(&mut self.scheduling.newcomers);
        self.core.mission.replans = 0;
        if let [key] = running[..] {
            return match kind == OutcomeKind::Infeasible || self.scheduling.short_handed {
                true => self.block(key, why, self.scheduling.planned_generation),
                false => self.store.end(key, State::Failed, kind, Some(why), now),
            };
        }
        let (mut suspects, mut others): (BTreeSet<Key>, _) =
            running.iter().partition(|key| newcomers.contains(key));
        if suspects.is_empty() {
            suspects = std::mem::take(&mut others);
        }
        let behind = if suspects.len() == 1 { others } else { BTreeSet::new() };
        for key in suspects {
            self.store.set(key, State::Queued, None, now);
            self.store.edit(key, |mission| {
                mission.misfits += 1;
                (mission.behind, mission.needs_check) = (behind.clone(), true);
            });
        }
    }

    /// Admits missions and has the coordinator plan for all that run.
    fn open_plan(&mut self) {
        let fleet = &self.core.fleet;
        if fleet.epoch == self.scheduling.used_epoch || fleet.roster.lost() != fleet.granted_lost {
            return self.core.begin_epoch();
        }
        let has_work =
            self.store.open().any(|mission| mission.is(State::Queued) || mission.is(State::Running));
        if !has_work || self.stopping.is_some() || fleet.view.state().is_none() {
            return;
        }
        let now = self.core.now;
        if self.running().is_empty() {
            self.core.mission = MissionState::new(None);
            self.lineup = Lineup::default();
        }
        let mut admission = self.admission();
        if admission.preempts {
            for key in self.running() {
                self.store.set(key, State::Queued, Some("preempted by a more urgent mission".into()), now);
            }
            admission = self.admission();
        }
        for key in admission.admitted {
            self.store.set(key, State::Running, None, now);
            self.scheduling.newcomers.insert(key);
        }
        let running = self.running();
        if self.core.fleet.roster.available().is_empty() {
            for key in running {
                self.block(key, "no robot is available".into(), self.scheduling.generation);
            }
        } else if !running.is_empty() {
            self.plan_for(&running);
        }
    }

    fn plan_for(&mut self, running: &[Key]) {
        let (lineup, task, reached) = Lineup::of(running.iter().filter_map(|key| self.store.get(*key)));
        self.scheduling.short_handed = self.is_short_handed();
        let core = &mut self.core;
        let old = std::mem::replace(&mut core.mission, MissionState::new(Some(task)));
        (core.mission.reached_on_the_way, core.mission.began) = (reached, core.now);
        (core.mission.failures, core.mission.forbidden) = (old.failures, old.forbidden);
        core.mission.replans = old.replans;
        core.mission.kept = old.kept;
        for step in &mut core.mission.kept {
            step.subgoals =
                step.subgoals.iter().filter_map(|&s| lineup.position(self.lineup.owner(s)?)).collect();
        }
        if lineup != self.lineup {
            core.write_understanding();
        }
        self.lineup = lineup;
        let limit = self.scheduling.planning_limit_ms;
        core.config.time_limit_ms = if running.len() > 1 { limit.min(SHARED_PLANNING_MS) } else { limit };
        self.scheduling.used_epoch = core.fleet.epoch;
        self.scheduling.planned_generation = self.scheduling.generation;
        core.plan_for_team();
        core.advance();
        self.follow();
    }

    fn is_short_handed(&self) -> bool {
        let roster = &self.core.fleet.roster;
        !roster.lost().is_empty() || !roster.in_doubt.is_empty()
    }

    /// No plan was found for the mission in the circumstances of `generation`.
    pub(super) fn block(&mut self, key: Key, why: String, generation: u64) {
        let outdated = generation != self.scheduling.generation;
        let settled = !outdated && !self.is_short_handed();
        self.store.set(key, State::Blocked, Some(why), self.core.now);
        self.store.edit(key, |mission| {
            (mission.misfits, mission.needs_check) = (1, outdated);
            mission.status.outcome = mission.status.outcome.or(settled.then_some(OutcomeKind::Infeasible));
        });
    }

    fn watch_circumstances(&mut self) {
        let (fleet, now) = (&self.core.fleet, self.core.now);
        let present =
            (fleet.view.status().disturbances, fleet.roster.available(), fleet.roster.in_doubt.clone());
        let before = self.scheduling.circumstances.replace(present.clone());
        if before.as_ref() == Some(&present) {
            return;
        }
        self.scheduling.generation += 1;
        if before.map_or(!present.2.is_empty(), |before| before.1 != present.1) {
            self.interrupt();
        }
        for key in self.store.keys(|mission| !mission.is(State::Cancelling)) {
            let Some(mission) = self.store.get(key) else { continue };
            if let Some(doubt) = self.core.doubt(|attempt| mission.attempts.contains(&attempt.id)) {
                if mission.is(State::Running) {
                    self.interrupt();
                }
                let why = format!("{doubt}; settle it with `lamma resolve`");
                self.store.set(key, State::Blocked, Some(why), now);
            } else if mission.is(State::Blocked) && mission.misfits == 0 {
                // It had a plan, and waited only for its step to be settled.
                self.store.set(key, State::Queued, None, now);
            } else if mission.is(State::Blocked) && !mission.needs_check {
                self.store.edit(key, |mission| (mission.needs_check, mission.status.outcome) = (true, None));
            }
        }
    }

    fn release_leavers(&mut self) {
        let working = |agent: &AgentId| {
            self.next_step(*agent).is_some()
                || self.core.running_attempts().any(|attempt| attempt.agent == *agent)
        };
        let free: Vec<AgentId> = self.leaving.iter().copied().filter(|agent| !working(agent)).collect();
        for agent in free {
            self.leaving.remove(&agent);
            self.core.fleet.roster.off_duty.insert(agent);
            (self.journalled.duty_changed, self.scheduling.stale) = (true, true);
        }
    }

    /// Takes a mission out of the plan; [`Standing::wind_up`] ends it. With a reason it fails, without it is cancelled.
    pub(super) fn withdraw(&mut self, key: Key, reason: Option<String>) {
        if self.store.is(key, State::Running) {
            self.interrupt();
        }
        self.store.set(key, State::Cancelling, reason, self.core.now);
        self.wind_up();
    }

    /// Asks the steps of withdrawn missions to stop, and ends those missions when no step of theirs runs or can begin.
    fn wind_up(&mut self) {
        for key in self.store.keys(|mission| mission.is(State::Cancelling)) {
            let Some(mission) = self.store.get(key) else { continue };
            let unfenced =
                matches!(self.core.phase, Phase::Granting) && self.lineup.missions().contains(&key);
            if mission.attempts.is_empty() && !unfenced {
                let reason = mission.status.reason.clone();
                let state = if reason.is_some() { State::Failed } else { State::Cancelled };
                let reason = reason.unwrap_or_else(|| "cancelled on request".into());
                self.store.end(key, state, OutcomeKind::GaveUp, Some(reason), self.core.now);
                continue;
            }
            let own = self.core.running_attempts().filter(|a| !a.stop && mission.attempts.contains(&a.id));
            let stops: Vec<_> = own.map(|a| OperatorInput::Stop { attempt: a.id.clone() }).collect();
            for stop in stops {
                if !self.core.fleet.interventions.iter().any(|(_, pending)| *pending == stop) {
                    // If the list is full it is asked at the next input.
                    self.core.intervene(stop);
                }
            }
        }
    }

    pub(super) fn enforce_time_limits(&mut self) {
        let now = self.core.now;
        for key in self.store.keys(|mission| mission.is_overdue(now) && !mission.is(State::Cancelling)) {
            self.withdraw(key, Some("its time limit has passed".into()));
        }
        // Who waits for a blocked mission is answered once the lost robots have had their time to return.
        let timeout = self.core.options.return_timeout_ms;
        let unsettled = |mission: &Open| mission.is(State::Blocked) && mission.status.outcome.is_none();
        if self.core.fleet.roster.in_doubt.is_empty() {
            for key in self.store.keys(|m| unsettled(m) && !m.needs_check && m.since.after_ms(timeout) <= now)
            {
                self.store.edit(key, |mission| mission.status.outcome = Some(OutcomeKind::GaveUp));
            }
        }
    }
}
