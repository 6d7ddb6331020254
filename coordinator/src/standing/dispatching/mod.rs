//! Continuous dispatching: missions are bid for, assigned and driven while the robots work.
//!
//! In a world with a map, a mission's steps come from bids, or else from a plan that is made beside the others. Steps are only
//! ever added within an epoch: taking one back needs a new epoch, which the jobs and their assignment outlast.

mod deferral;
mod endings;
mod enquiries;
mod escalation;
mod invariants;
pub(super) mod long_plans;
mod review;
mod whole_plans;

use std::collections::BTreeSet;

use lamma_pddl::internal::Formula;
use lamma_protocol::message::Act;
use lamma_protocol::{AgentId, Epoch, Tick};

use super::Standing;
use super::api::State;
use super::missions::admission::independent;
use super::state::approach::Approach;
use super::state::lineup::Lineup;
use super::state::store::{Key, Open, is_idle_key};
use crate::dispatch::{Availability, Committed, Duty, Kind, RollingPlan};
use crate::machine::service::Activity;
use enquiries::Enquiries;

/// A robot has steps for about this long, in microseconds, so that it does not wait for the coordinator. These are the
/// least and the most steps for that.
const HORIZON_US: f64 = 250_000.0;
const HORIZON: (usize, usize) = (4, 8);
/// A robot is always told all its steps of the epoch. With this many, the next epoch is opened.
const STEPS_PER_EPOCH: usize = 128;
/// The same while a whole plan runs, which would have to be made again.
const STEPS_BESIDE_WHOLE_PLAN: usize = 1024;
/// Dispatching reads the whole state after each observation. So with executors it collects the inputs of so many
/// microseconds for each fact, but of no more than this share of a step.
const INTERVAL_PER_FACT_US: u64 = 15;
const INTERVAL_PER_STEP: f64 = 1.0 / 3.0;

#[derive(Default)]
pub(super) struct Dispatching {
    /// From the first survey on.
    pub plan: Option<RollingPlan>,
    /// That of its committed steps.
    epoch: Epoch,
    pub enquiries: Enquiries,
    /// The missions that nothing holds back, the most urgent first.
    pub eligible: Vec<Key>,
    /// Those of missions that bind the committed steps.
    pub invariants: Vec<Formula>,
    /// Counted by the arbiter, when the plan last took note of them; `None` before the plan has begun an epoch.
    pub disturbances: Option<u64>,
    /// The open steps that hang or are in doubt.
    pub stuck: BTreeSet<String>,
    /// The version of the world state when steps were last committed; `None` if something else has changed since.
    pub advanced_at: Option<u64>,
    pub reviewed_at: Tick,
    /// A mission may lack jobs, or the survey may be out of date.
    pub has_news: bool,
    /// The record lacks some missions' goals, and may get them from this time on.
    pub has_new_goals: bool,
    pub records_goals_at: Tick,
    /// The end of the interval after the last dispatching, and whether there has been input since.
    free_at: Tick,
    is_owed: bool,
}

impl Standing {
    /// Whether the missions that compete now are dispatched, and not planned in rounds.
    pub(super) fn wants_dispatching(&self) -> bool {
        !self.core.roster().available().is_empty() && self.why_rounds().is_none()
    }

    /// What keeps the dispatcher from the missions that compete now.
    pub(super) fn why_rounds(&self) -> Option<String> {
        if let Some(why) = self.core.objection_to_dispatching().or_else(|| self.refusal()) {
            return Some(why.into());
        }
        // An idle job gets its round when no mission needs the team.
        let is_idle = !self.store.submitted().any(Open::competes);
        let is_ready =
            |it: &&Open| it.competes() && it.hold.is_none() && !it.needs_check && it.is_idle_job() == is_idle;
        let mission =
            self.store.open().filter(is_ready).find(|it| it.escalation.approach == Approach::Round)?;
        Some(format!("{} needs a plan for the whole team", mission.id()))
    }

    pub(super) fn begin_dispatching(&mut self) {
        self.core.begin_dispatching(self.store.open().any(|mission| mission.failures > 0));
        self.lineup = Lineup::default();
        self.rounds = Default::default();
        self.progress.begin(self.core.epoch(), self.core.team().members.len());
        self.dispatching.stuck = self.stuck_steps().map(|(id, _)| id.clone()).collect();
        self.restart_plan();
        self.call_again();
        self.scheduling.stale = true;
    }

    /// Has the plan go on from the present state, without the steps that have not begun.
    fn restart_plan(&mut self) {
        self.renew_invariants();
        let Some((state, semantics)) = self.core.expected_state().zip(self.core.semantics()) else { return };
        let restraints = self.restraints(&state);
        let Some(plan) = &mut self.dispatching.plan else { return };
        let epoch = std::mem::replace(&mut self.dispatching.epoch, self.core.epoch());
        let changed = plan.restart(semantics, state, restraints, |step| self.core.is_open(epoch, step));
        self.dispatching.enquiries.note_changes(changed);
        self.dispatching.disturbances = Some(self.core.view().status().disturbances);
        self.dispatching.advanced_at = None;
    }

    /// Forgets all jobs, since the missions are planned in a round.
    pub(super) fn stop_dispatching(&mut self) {
        self.end_enquiry();
        for key in self.store.keys(Open::is_planned_while_running) {
            self.plan_aside(key);
        }
        for key in self.store.keys(|mission| mission.not_before.is_some()) {
            self.end_deferral(key);
        }
        if let Some(plan) = &mut self.dispatching.plan {
            for key in Vec::from_iter(plan.missions()) {
                plan.withdraw(key);
            }
        }
    }

    /// Does what has become possible. It may end the epoch.
    pub(super) fn dispatch(&mut self) {
        self.collect_bids();
        self.dispatching.is_owed = self.core.now() < self.dispatching.free_at;
        if self.dispatching.is_owed {
            return;
        }
        self.dispatching.free_at = self.core.now().after_us(self.interval_us());
        // A whole plan would keep to its detour.
        let has_whole_plan = self.dispatching.plan.as_ref().is_some_and(RollingPlan::has_whole_plan);
        if has_whole_plan && !self.core.has_envelopes_left() && self.has_new_way() || !self.follow_world() {
            return self.core.interrupt();
        }
        if self.is_catching_up() {
            return;
        }
        self.end_spent_missions();
        self.defer_early_missions();
        if std::mem::take(&mut self.scheduling.stale) || self.store.has_changes() {
            let is_revoked = self.choose_missions();
            let is_over = !self.store.open().any(Open::competes) || !self.wants_dispatching();
            if is_revoked || is_over || self.renew_invariants() {
                return self.core.interrupt();
            }
        }
        self.choose_approaches();
        if self.core.activity() != Activity::Dispatching {
            return;
        }
        self.commit_whole_plans();
        self.record_goals();
        if !self.holds_logical_clock() {
            self.commit_steps();
        }
        self.end_spent_missions();
        self.review();
        self.choose_approaches();
        if self.core.activity() == Activity::Dispatching {
            self.enquire();
        }
        if self.is_epoch_full() && !self.core.has_envelopes_left() {
            self.core.interrupt();
        }
    }

    fn interval_us(&self) -> u64 {
        let step_us = self.core.tempo().usual().map_or(0.0, |usual| usual.step_us);
        let facts = self.core.view().last_known_facts().len() as u64;
        (INTERVAL_PER_FACT_US * facts).min((INTERVAL_PER_STEP * step_us) as u64)
    }

    /// When the input is looked at that has come during the interval.
    pub(super) fn dispatches_at(&self) -> Option<Tick> {
        let is_owed = self.dispatching.is_owed && self.core.activity() == Activity::Dispatching;
        is_owed.then_some(self.dispatching.free_at)
    }

    /// Whether the newest frame shows a change whose facts cannot be read yet.
    fn is_catching_up(&self) -> bool {
        self.dispatching.plan.is_some()
            && self.dispatching.disturbances != Some(self.core.view().status().disturbances)
    }

    /// The open steps that hang or are in doubt, each with its attempt's id.
    pub(super) fn stuck_steps(&self) -> impl Iterator<Item = (&String, &Act)> {
        let in_doubt = self.core.view().status().attempts.iter().filter(|attempt| attempt.doubt.is_some());
        in_doubt.chain(self.core.tempo().overdue(self.core.now())).map(|attempt| (&attempt.id, &attempt.act))
    }

    /// Takes note of ended steps and of observations. False if committed steps have to be taken back.
    fn follow_world(&mut self) -> bool {
        let stuck = BTreeSet::from_iter(self.stuck_steps().map(|(id, _)| id.clone()));
        if !stuck.is_subset(&self.dispatching.stuck) {
            // The steps behind one that hangs would hold up their robots. But the work inside an open envelope would be
            // lost for good, so the new epoch waits for that to end.
            if !self.core.has_open_envelope() {
                return false;
            }
        } else if stuck != self.dispatching.stuck {
            self.dispatching.stuck = stuck;
            self.dispatching.advanced_at = None;
        }
        if self.dispatching.disturbances.is_none() {
            self.restart_plan();
            return true;
        }
        if self.has_missed_literal() && !self.core.has_envelopes_left() {
            return false;
        }
        let view = self.core.view();
        let Some(plan) = &mut self.dispatching.plan else { return true };
        plan.follow(self.core.semantics().map_or(0.0, |semantics| semantics.now), |agent| {
            view.progress(agent)
        });
        if self.dispatching.disturbances == Some(view.status().disturbances) {
            return true;
        }
        let Some((state, semantics)) = self.core.state_after_open_steps().zip(self.core.semantics()) else {
            return true;
        };
        let has_begun = |step: &Committed| self.core.is_open(view.epoch(), step);
        let restraints = self.restraints(&state);
        let plan = self.dispatching.plan.as_mut();
        let Some(changed) = plan.and_then(|plan| plan.observe(semantics, state, restraints, has_begun))
        else {
            return false;
        };
        self.dispatching.enquiries.note_changes(changed);
        self.dispatching.disturbances = Some(view.status().disturbances);
        self.dispatching.has_news = true;
        self.dispatching.advanced_at = None;
        true
    }

    /// Decides which missions may have jobs. Says whether steps of another one have to be taken back.
    fn choose_missions(&mut self) -> bool {
        let now = self.core.now();
        let (eligible, held) = independent(&self.store);
        let wanted = BTreeSet::from_iter(eligible.iter().copied());
        self.dispatching.eligible = eligible;
        self.dispatching.has_news = true;
        for (key, why) in held {
            // The mission that it waits for may need them.
            self.store.edit_in_memory(key, |mission| mission.escalation.reserved.clear());
            self.store.set(key, State::Queued, Some(why), now);
        }
        let Some(plan) = &mut self.dispatching.plan else { return false };
        let unwanted = BTreeSet::from_iter(plan.missions().filter(|key| !wanted.contains(key)));
        for &key in &unwanted {
            plan.withdraw(key);
        }
        self.dispatching.advanced_at = None;
        // The rest of an idle job does less harm than an envelope that is cut short.
        let may_go_on = |key: &Key| is_idle_key(*key) && self.core.has_envelopes_left();
        plan.moving().intersection(&unwanted).any(|key| !may_go_on(key))
    }

    /// Whether a timed literal has happened that the plan will only take note of in the next epoch.
    pub(super) fn has_missed_literal(&self) -> bool {
        let next = self.dispatching.plan.as_ref().and_then(RollingPlan::next_literal);
        next.is_some_and(|time| time <= self.core.logical_time())
    }

    /// Whether a robot has all the steps that an epoch holds.
    pub(super) fn is_epoch_full(&self) -> bool {
        self.dispatching.plan.as_ref().is_some_and(|plan| {
            plan.most_steps() > if plan.has_whole_plan() { STEPS_BESIDE_WHOLE_PLAN } else { STEPS_PER_EPOCH }
        })
    }

    /// Gives further steps to the robots that run short of them.
    fn commit_steps(&mut self) {
        let version = self.core.view().frame().map(|frame| frame.version());
        if version == std::mem::replace(&mut self.dispatching.advanced_at, version) {
            return;
        }
        self.set_duties();
        let horizon = self.horizon();
        let bidders = self.dispatching.enquiries.bidders();
        let (Some(plan), Some(semantics)) = (&mut self.dispatching.plan, self.core.semantics()) else {
            return;
        };
        let committed = plan.advance(semantics, &bidders, horizon);
        self.hand_out_steps(&committed);
    }

    pub(super) fn set_duties(&mut self) {
        let availability = self.availability();
        let stuck = Vec::from_iter(self.stuck_steps().map(|(_, act)| act.clone()));
        let reserved = self.reserved();
        if let (Some(plan), Some(semantics)) = (&mut self.dispatching.plan, self.core.semantics()) {
            plan.set_duties(semantics, availability, &stuck, &reserved);
        }
    }

    pub(super) fn hand_out_steps(&mut self, committed: &[Committed]) {
        if committed.is_empty() {
            return;
        }
        self.dispatching.has_news |= committed.iter().any(|step| step.kind == Kind::Work);
        for step in committed {
            self.progress.append(step);
            if let Some(key) = step.mission.filter(|_| step.kind != Kind::MakingWay) {
                self.set_running(key);
                self.store.edit_in_memory(key, |mission| mission.obstruction = None);
            }
        }
        let subtask = |step: &Committed| Some(self.store.get(step.mission?)?.subtask_id());
        self.core.extend(committed, subtask);
    }

    pub(super) fn set_running(&mut self, key: Key) {
        if self.store.is(key, State::Queued) {
            self.store.set(key, State::Running, None, self.core.now());
            self.store.edit(key, |mission| mission.failed_planning_rounds = 0);
        }
    }

    /// How many steps a robot has pending.
    fn horizon(&self) -> usize {
        let step_us = match self.core.view().status().has_executors {
            true => self.core.tempo().usual().map_or(HORIZON_US, |usual| usual.step_us),
            false => 1e3 * self.core.durations().step_ms as f64,
        };
        let status = self.core.view().status();
        // An executor that takes steps ahead has them open, and needs further ones behind those.
        let ahead = status.readiness.keys().map(|&agent| status.ahead(agent) + 2).max().unwrap_or(0);
        ((HORIZON_US / step_us.max(1.0)) as usize).clamp(HORIZON.0, HORIZON.1).max(ahead)
    }

    /// By member.
    fn availability(&self) -> Vec<Availability> {
        let (tempo, now) = (self.core.tempo(), self.core.now());
        let mut all =
            vec![Availability { pace: 1.0, ..Availability::default() }; self.core.team().members.len()];
        for member in self.core.roster().available() {
            let agent = AgentId(member as u16);
            all[member].duty = if self.leaving.contains(&agent) { Duty::Leaving } else { Duty::Working };
            all[member].pace = tempo.pace(agent);
        }
        for channel in self.core.roster().available_channels() {
            all[channel].duty = Duty::Working;
        }
        for attempt in self.core.running_attempts().filter(|attempt| attempt.epoch < self.core.epoch()) {
            all[attempt.agent.index()].busy_for = tempo.time_left(attempt.agent, now).unwrap_or(0.0);
        }
        for attempt in tempo.overdue(now) {
            let duty = &mut all[attempt.agent.index()].duty;
            *duty = if *duty == Duty::Working { Duty::Stuck } else { Duty::Out };
        }
        let is_restricted = |mission: &&Open| !mission.bans().is_empty() || !mission.revoked.is_empty();
        let restricted = Vec::from_iter(self.store.submitted().filter(is_restricted));
        let plan = self.dispatching.plan.as_ref().filter(|_| !restricted.is_empty());
        for (carrier, load) in plan.into_iter().flat_map(|plan| self.loads(&plan.state().facts)) {
            let own = &mut all[carrier.index()];
            for mission in restricted.iter().filter(|mission| mission.names(&load)) {
                own.load_bans.extend_from_slice(mission.bans());
                own.revoked.extend(mission.revoked_facts());
            }
        }
        all
    }
}
