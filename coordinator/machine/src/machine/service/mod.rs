//! The coordinator as a standing team drives it: one plan in each epoch, for a task that the caller puts together.
//!
//! `Service` has the commands, and `ServiceView` what may be read.

mod conduct;
mod dispatch;
mod jobs;
mod open_steps;
mod project;
mod queries;
mod rules;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::WorldState;
use lamma_planning::auction::{KeptStep, Request};
use lamma_planning::conduct::restore::Restore;
use lamma_planning::jobs::index::JobIndex;
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::result::{OutcomeKind, RunResult};
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::goal_facts::GoalFacts;
use lamma_protocol::message::{OperatorInput, Refusal};
use lamma_protocol::record::Entry;
use lamma_protocol::{AgentId, Epoch, Input, Output, Tick};

use crate::fleet::policy::Policy;
use crate::machine::Coordinator;
use crate::machine::state::MissionState;
use crate::machine::work::{Done, Work};

pub use crate::fleet::members::Members;
pub use crate::machine::jobs::Shortfall;
pub use crate::machine::terms::Orders;
pub use queries::{Activity, Envelopes};

const POLICY: Policy = Policy {
    gives_result: false,
    plans_by_itself: false,
    has_final_state: false,
    improves_plans: false,
    plans_projects: false,
    keeps_history: false,
    limits_execution: false,
    tells_supervisor: false,
    always_carries_over: true,
    watches_idle_members: true,
    always_readmits: true,
};

/// A coordinator that stays up. Its owner sees nothing of it but these commands, and its [`ServiceView`].
pub struct Service {
    state: ServiceView,
}

impl Deref for Service {
    type Target = ServiceView;

    fn deref(&self) -> &ServiceView {
        &self.state
    }
}

/// What may be read of a [`Service`]. None of its methods changes anything.
pub struct ServiceView {
    core: Coordinator,
    planning_limit_ms: u64,
    /// Temporary prohibitions that bind every plan beside the standing rules. The arbiter does not know them.
    passing_bans: Vec<Ban>,
    /// The steps of `[on_request]` that no open mission asks for.
    on_request: Vec<Ban>,
    goal_facts: GoalFacts,
    /// What `world.toml` sets.
    drain_factor: Option<f64>,
    /// Built when they are first needed.
    index: OnceLock<JobIndex>,
    rewards: OnceLock<BTreeMap<Condition, f64>>,
}

/// What to plan in the open epoch.
pub struct Round {
    pub task: MissionSpec,
    /// Whether the task differs from the last round's, and so goes into the record.
    pub is_new_task: bool,
    /// Intermediate sub-goals that are reached already.
    pub reached: BTreeSet<usize>,
    /// Steps to keep where they still work.
    pub kept: Vec<KeptStep>,
    /// Pairs of a sub-goal and a member that must not get it.
    pub excluded: BTreeSet<(usize, usize)>,
    /// The steps that keep failing.
    pub avoided: Vec<Ban>,
    /// What the plan puts back, if any of its missions tidies.
    pub restore: Option<Restore>,
    pub time_limit_ms: u64,
}

/// What became of the last plan.
pub struct PlanEnd {
    /// The intermediate sub-goals that it has reached.
    pub reached: BTreeSet<usize>,
    /// `None` if it was interrupted.
    pub outcome: Option<(OutcomeKind, Option<String>)>,
    pub refused: Option<(Epoch, AgentId, Refusal)>,
}

/// The state machine.
impl Service {
    /// `core` is new. Its mission is ignored, and its time limit bounds each round.
    pub fn new(mut core: Coordinator, now: Tick) -> Self {
        core.fleet.policy = POLICY;
        core.note_channels();
        core.mission.understanding = None;
        core.now = now;
        let planning_limit_ms = core.config.time_limit_ms;
        Service {
            state: ServiceView {
                core,
                planning_limit_ms,
                passing_bans: Vec::new(),
                on_request: Vec::new(),
                goal_facts: GoalFacts::default(),
                drain_factor: None,
                index: OnceLock::new(),
                rewards: OnceLock::new(),
            },
        }
    }

    /// Goes on from a snapshot. Losses are not taken over: every process may be new, and who is still gone is found out
    /// again.
    pub fn restore(&mut self, record: &str) -> Result<(), String> {
        let core = &mut self.state.core;
        let kept = Coordinator::resume(core.config.clone(), [record], core.now)?;
        core.fleet.epoch = kept.fleet.epoch;
        core.fleet.granted_lost = kept.fleet.granted_lost;
        core.mission = MissionState { result: None, ..kept.mission };
        core.phase = kept.phase;
        core.outbox = kept.outbox;
        Ok(())
    }

    pub fn set_now(&mut self, now: Tick) {
        self.state.core.set_now(now);
    }

    pub fn input(&mut self, input: Input<'_, Done>) {
        let serial = self.book().map(|book| book.serial);
        self.state.core.input(self.state.core.now, input);
        if self.book().map(|book| book.serial) != serial {
            (self.state.index, self.state.rewards) = Default::default();
        }
    }

    pub fn next_output(&mut self) -> Option<Output<Work>> {
        self.state.core.outbox.outputs.pop_front()
    }

    /// Adds an entry to the run's record.
    pub fn write(&mut self, entry: Entry) {
        self.state.core.write(entry);
    }

    /// Publishes a result, which makes the supervisor end the processes.
    pub fn shut_down(&mut self) {
        if self.state.core.mission.result.is_none() {
            let result = RunResult::unfinished(OutcomeKind::Success, "the team is down");
            self.state.core.mission.result = serde_json::to_string(&result).ok();
            self.state.core.say_outcome();
        }
    }
}

/// Plans.
impl Service {
    /// Plans for a round, and carries the plan out. The world state must be readable. A project's round has `orders`.
    pub fn plan_round(&mut self, round: Round, orders: Option<Orders>) {
        let Some(request) = self.standing_request(&round) else { return };
        let (mission, request) = match &orders {
            Some(orders) if !self.core.is_written() => (self.project_state(&round, request, orders), None),
            _ => (MissionState::new(Some(round.task)), Some(request)),
        };
        let replans = self.core.mission.replans;
        let causes = self.replace_task(mission).causes;
        let core = &mut self.state.core;
        (core.mission.replans, core.mission.causes) = (replans, causes);
        core.mission.began = core.now;
        core.mission.reached_on_the_way = round.reached;
        core.mission.kept.clone_from(&round.kept);
        core.config.time_limit_ms = round.time_limit_ms;
        if round.is_new_task {
            core.write_understanding();
        }
        for id in orders.iter().flat_map(|orders| &orders.news) {
            core.note_cause(format!("{id} arrived"));
        }
        core.date_causes();
        match request.filter(|_| !core.is_written()) {
            Some(request) => {
                let limit = Duration::from_millis(round.time_limit_ms);
                // Searches end before the round does, so that their reasons are heard.
                let time = limit - Duration::from_secs(1).min(limit / 2);
                core.start_auction(Request { kept: round.kept, time, ..request });
            }
            None => core.plan_for_team(),
        }
        core.advance();
    }

    /// The request for a round, with the team's rules and reserves.
    fn standing_request(&self, round: &Round) -> Option<Request> {
        let mut request = self.request_for(&round.task, &round.reached)?;
        request.bans.extend_from_slice(&round.avoided);
        Some(Request { restore: round.restore.clone(), excluded: round.excluded.clone(), ..request })
    }

    /// Gives the rest of the last task. What is known of failing actions, delays and running steps stays.
    fn replace_task(&mut self, task: MissionState) -> MissionState {
        let mut old = std::mem::replace(&mut self.state.core.mission, task);
        let new = &mut self.state.core.mission;
        std::mem::swap(&mut new.failures, &mut old.failures);
        std::mem::swap(&mut new.forbidden, &mut old.forbidden);
        std::mem::swap(&mut new.allowance, &mut old.allowance);
        std::mem::swap(&mut new.carried, &mut old.carried);
        // They name the sub-goals of the last task.
        new.carried.steps.iter_mut().for_each(|step| step.work.kept = None);
        new.plan_start = old.plan_start;
        old
    }

    /// Asks for the next epoch, which ends the present plan or its making. Steps in flight go on.
    pub fn begin_epoch(&mut self) {
        self.state.core.begin_epoch();
    }

    /// Allows the avoided actions that have tries left again, and opens an epoch to plan with them. False if there are
    /// none.
    pub fn retry_avoided(&mut self) -> bool {
        self.state.core.retry_avoided()
    }

    pub fn take_plan_end(&mut self) -> PlanEnd {
        PlanEnd {
            reached: std::mem::take(&mut self.state.core.mission.reached_on_the_way),
            outcome: self.state.core.outbox.ended.take(),
            refused: self.state.core.outbox.refused.take(),
        }
    }

    /// What is left of the last plan.
    pub fn take_kept_steps(&mut self) -> Vec<KeptStep> {
        std::mem::take(&mut self.state.core.mission.kept)
    }

    /// Makes these sub-goals trivially true, so that the running plan is no longer judged by them.
    pub fn retire(&mut self, subgoals: impl Iterator<Item = usize>) {
        let Some(task) = &mut self.state.core.mission.understanding else { return };
        for index in subgoals {
            if let Some(subgoal) = task.subgoals.get_mut(index) {
                subgoal.goal = Condition::TRUE;
            }
        }
    }

    /// The plans that have failed so far do not count against the next ones.
    pub fn forget_replans(&mut self) {
        self.state.core.mission.replans = 0;
    }

    /// Forgets the task and its plans.
    pub fn clear_task(&mut self) {
        self.replace_task(MissionState::new(None));
    }
}

/// The fleet and the world.
impl Service {
    pub fn set_off_duty(&mut self, agent: AgentId, is_off: bool) {
        let off_duty = &mut self.state.core.fleet.roster.off_duty;
        if is_off {
            off_duty.insert(agent);
        } else {
            off_duty.remove(&agent);
        }
    }

    pub fn set_drain_factor(&mut self, factor: Option<f64>) {
        self.state.drain_factor = factor;
    }

    pub fn set_time_unit(&mut self, unit: Option<std::time::Duration>) {
        self.state.core.fleet.tempo.declared_rate = unit.map(|unit| (unit.as_secs_f64() * 1e6).max(1.0));
    }

    /// Names the attempts that were overdue before a restart, each with since when.
    pub fn restore_overdue(&mut self, attempts: BTreeMap<String, Tick>) {
        self.state.core.fleet.tempo.overdue_before = attempts;
    }

    pub fn set_resting(&mut self, resting: BTreeSet<AgentId>) {
        self.state.core.fleet.roster.resting = resting;
    }

    pub fn set_halted(&mut self, halted: BTreeSet<AgentId>) {
        self.state.core.fleet.roster.halted = halted;
    }

    /// Replaces what is forbidden for a while. Says whether that is a change.
    pub fn set_passing_bans(&mut self, bans: Vec<Ban>) -> bool {
        std::mem::replace(&mut self.state.passing_bans, bans) != self.state.passing_bans
    }

    /// Takes note of facts that missions ask for, which the plans for others should leave true.
    pub fn note_goal_facts(&mut self, facts: Vec<GroundAtom>) {
        self.state.goal_facts.note(facts);
    }

    /// Like `world_state`, but without a copy of the facts, for a reader that is done before the next frame.
    pub fn shared_state(&mut self) -> Option<Arc<WorldState>> {
        self.state.core.fleet.view.shared_state(&self.state.core.config.team)
    }

    /// Sends input to the arbiter and returns its number; `None` if too much is waiting.
    pub fn intervene(&mut self, input: OperatorInput) -> Option<u64> {
        self.state.core.intervene(input)
    }

    /// Stops repeating the input that the arbiter has acknowledged.
    pub fn drop_handled_inputs(&mut self) {
        let handled = self.state.core.fleet.view.status().handled;
        self.state.core.fleet.interventions.retain(|(number, _)| *number > handled);
    }
}
