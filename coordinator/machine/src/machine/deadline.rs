//! The coordinator's timeouts: the mission's time limit, each phase's deadline, and the silence after which a robot is
//! lost.
//!
//! The event loop's timer leads to `timeout`. The *supervisor* is the launcher, which reports processes that have
//! ended.

use std::collections::BTreeSet;

use lamma_planning::mission::result::{DeviationCode, OutcomeKind};
use lamma_protocol::{AgentId, Tick};

use crate::machine::Coordinator;
use crate::machine::phase::Phase;

/// How long the arbiter may take to open an epoch. The supervisor reports a dead arbiter at once, so this only catches
/// a hung arbiter. It is long, so that a busy host is not mistaken for a hang.
const GRANT_MS: u64 = 30_000;
/// The silence after which a robot is suspect. A live robot reports at least every two seconds.
const SILENT_MS: u64 = 2_500;
/// How long the simulator may hold back the steps of robots that all report. It does so from a kill until that is known.
const HELD_MS: u64 = 30_000;
/// A coordinator that wakes this much later than it has asked to has stood still itself.
const OWN_STALL_US: u64 = 1_000_000;

impl Coordinator {
    /// Takes the time of an input. The time in which this process did not run, as on a suspended host or in a long turn, is
    /// nobody's silence and makes no step overdue.
    pub(crate) fn set_now(&mut self, now: Tick) {
        let stall_us = now.since_us(self.now.max(self.outbox.repeat_at));
        // A new process has not asked to be woken yet.
        if stall_us > OWN_STALL_US && self.outbox.repeat_at > Tick(0) {
            for heard_at in self.fleet.heard_at.values_mut() {
                *heard_at = heard_at.after_us(stall_us);
            }
            self.fleet.tempo.skip(stall_us);
            self.fleet.woken_at = Some(now);
        }
        self.now = now;
    }

    /// When the mission's time is up. In a standing team only planning is limited.
    pub(crate) fn time_limit(&self) -> Option<Tick> {
        let limited = match self.phase {
            Phase::Finished | Phase::Dispatching(_) => false,
            Phase::Executing(_) => self.fleet.policy.limits_execution,
            _ => self.fleet.policy.limits_execution || self.phase.has_plan(),
        };
        limited.then(|| self.mission.began.after_ms(self.config.time_limit_ms))
    }

    /// When to wake up for the phase's deadline. This is asked after each input, so it must not look at each robot.
    pub(crate) fn phase_deadline(&self) -> Option<Tick> {
        // While no step is awaited, a dispatcher's deadline passes without effect. Each repetition then checks it.
        self.deadline()
            .filter(|&deadline| deadline > self.now || !matches!(self.phase, Phase::Dispatching(_)))
    }

    fn is_overdue(&self) -> bool {
        let is_awaited = || match &self.phase {
            Phase::Dispatching(handed_out) => !self.stuck(&handed_out.steps).is_empty(),
            _ => true,
        };
        self.deadline().is_some_and(|deadline| self.now >= deadline) && is_awaited()
    }

    fn deadline(&self) -> Option<Tick> {
        let after_stall = self.fleet.woken_at.map(|at| at.after_ms(SILENT_MS + self.repeat_pause_ms()));
        self.usual_phase_deadline().map(|deadline| deadline.max(after_stall.unwrap_or(deadline)))
    }

    fn usual_phase_deadline(&self) -> Option<Tick> {
        let after = |ms| Some(self.mission.stopwatch.since().after_ms(ms));
        match &self.phase {
            Phase::Joining => after(self.config.patience.join_ms),
            Phase::Waiting => after(self.options.return_timeout_ms.saturating_add(self.repeat_pause_ms())),
            Phase::Granting if !self.fleet.policy.limits_execution => None,
            // An executor's step takes as long as it takes, and any other step may be waiting for it.
            Phase::Granting => {
                // In a large team, the arbiter may have thousands of lost robots to see to.
                let limit = GRANT_MS + 3 * self.repeat_pause_ms();
                after(limit).max(Some(self.fleet.active_at.after_ms(limit)))
            }
            Phase::Bidding(bidding) => self.bid_deadlines(bidding).into_values().min(),
            Phase::Executing(following) => Some(self.stalls_at(following.last_progress)),
            Phase::Dispatching(handed_out) => {
                (!self.fleet.view.has_open_attempts()).then(|| self.stalls_at(handed_out.last_progress))
            }
            Phase::Decomposing(_)
            | Phase::Combining(..)
            | Phase::Writing(..)
            | Phase::Idle
            | Phase::Finished => None,
        }
    }

    fn stalls_at(&self, last_progress: Tick) -> Tick {
        last_progress
            .max(self.fleet.active_at)
            .after_ms(self.config.patience.stall_ms + 2 * (self.config.step_ms + self.repeat_pause_ms()))
    }

    pub(crate) fn timeout(&mut self) {
        if self.now >= self.outbox.repeat_at {
            self.repeat();
        }
        if matches!(self.phase, Phase::Finished) {
            return;
        }
        if self.time_limit().is_some_and(|limit| self.now >= limit) {
            let awaited = self.awaited_attempt().map(|attempt| format!(": {attempt}")).unwrap_or_default();
            let reason = format!("out of time while {}{awaited}", self.phase.label());
            self.deviate(DeviationCode::CutShort, &reason);
            return self.finish(OutcomeKind::GaveUp, Some(reason));
        }
        if self.is_overdue() {
            self.overdue();
        }
        if self.fleet.policy.watches_idle_members && !matches!(self.phase, Phase::Joining) {
            self.lose_the_silent();
        }
    }

    /// No supervisor tells of a host that is cut off, and the next mission should not have to find that out.
    fn lose_the_silent(&mut self) {
        let (limit, now, mut news) = (self.longest_silence_ms(), self.now, false);
        for agent in Vec::from_iter(self.fleet.roster.alive()) {
            if self.fleet.heard_at.entry(agent).or_insert(now).after_ms(limit) <= now {
                news |= self.lose(agent, format!("has been silent for {} s", limit / 1_000));
            }
        }
        if news {
            self.after_loss();
        }
    }

    /// Under hidden state, simulated steps happen in the order of logical time, so one silent robot holds up all.
    fn silent_or_all(&self, stuck: Vec<AgentId>) -> Vec<AgentId> {
        let Some(latest) = stuck.iter().filter_map(|agent| self.fleet.heard_at.get(agent)).max() else {
            return stuck;
        };
        let silent_ms = SILENT_MS.max(self.repeat_pause_ms() * 5 / 4);
        let is_silent = |agent: &AgentId| {
            self.fleet.heard_at.get(agent).is_none_or(|heard| heard.after_ms(silent_ms) < *latest)
        };
        let silent = Vec::from_iter(stuck.iter().copied().filter(is_silent));
        if self.has_hidden_state() && !silent.is_empty() { silent } else { stuck }
    }

    /// Those of `stuck` that have stopped reporting, or else any that have: a robot may be killed while it has no step.
    fn silent_members(&self, stuck: &[AgentId]) -> Vec<AgentId> {
        let silent = self.fleet.roster.alive().filter(|agent| self.is_silent(*agent));
        let stuck = BTreeSet::from_iter(stuck);
        let (ready, others): (Vec<_>, Vec<_>) = silent.partition(|agent| stuck.contains(agent));
        if ready.is_empty() { others } else { ready }
    }

    fn is_silent(&self, agent: AgentId) -> bool {
        let silent_ms = self.config.patience.stall_ms.max(SILENT_MS).max(self.repeat_pause_ms() * 5 / 4);
        self.fleet.heard_at.get(&agent).is_none_or(|heard| heard.after_ms(silent_ms) <= self.now)
    }

    /// The robots that a fault has killed, and of whose death no supervisor has told.
    fn silent_victims(&self) -> Vec<AgentId> {
        let is_unnoticed =
            |agent: &AgentId| self.fleet.roster.lost_reason(*agent).is_none() && self.is_silent(*agent);
        self.fleet.view.status().dying.iter().copied().filter(is_unnoticed).collect()
    }

    /// All robots report, so it is the simulator that holds their steps back.
    fn wait_for_simulator(&mut self, last_progress: Tick) {
        if self.now < last_progress.after_ms(HELD_MS + 2 * self.config.step_ms) {
            self.fleet.active_at = self.now;
            return;
        }
        let seconds = HELD_MS / 1_000;
        let why = format!(
            "the simulator has held back every step for {seconds} s, although all robots are responding"
        );
        self.finish_without_simulator(&why);
    }

    pub(crate) fn overdue(&mut self) {
        let late: Vec<AgentId> = match &self.phase {
            Phase::Waiting => return self.give_up_absent(),
            Phase::Granting => {
                let victims = self.silent_victims();
                if victims.is_empty() {
                    return self.finish_without_simulator("the simulator is not responding");
                }
                victims
            }
            Phase::Joining => {
                if self.fleet.view.state().is_none() {
                    return self.finish_without_simulator("no world state: the simulator has not joined");
                }
                self.fleet.roster.alive().filter(|a| self.fleet.roster.report(*a).is_none()).collect()
            }
            Phase::Bidding(bidding) => {
                let deadlines = self.bid_deadlines(bidding).into_iter();
                deadlines.filter(|(_, at)| *at <= self.now).map(|(agent, _)| agent).collect()
            }
            Phase::Executing(_) if self.fleet.view.has_open_attempts() => {
                return self.finish(OutcomeKind::GaveUp, self.doubt(|_| true));
            }
            Phase::Executing(following) if self.options.is_sequenced => {
                let mut silent = self.silent_members(&self.stuck(&following.plan.steps));
                silent.extend(self.silent_victims());
                if silent.is_empty() {
                    return self.wait_for_simulator(following.last_progress);
                }
                silent
            }
            Phase::Executing(following) => self.silent_or_all(self.stuck(&following.plan.steps)),
            Phase::Dispatching(handed_out) => self.stuck(&handed_out.steps),
            Phase::Decomposing(_)
            | Phase::Combining(..)
            | Phase::Writing(..)
            | Phase::Idle
            | Phase::Finished => return,
        };
        if late.is_empty() {
            let reason = format!("stalled while {}, although no robot is overdue", self.phase.label());
            return self.finish_without_simulator(&reason);
        }
        for agent in late {
            self.lose(agent, format!("does not answer while {}", self.phase.label()));
        }
        self.after_loss();
    }
}
