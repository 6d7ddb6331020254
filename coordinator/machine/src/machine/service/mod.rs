//! The coordinator as a standing team drives it: one plan in each epoch, for a task that the caller puts together.
//!
//! `Service` has the commands, and `ServiceView` what may be read.

mod conduct;
mod dispatch;
mod open_steps;
mod queries;
mod rules;

use std::collections::BTreeSet;
use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::WorldState;
use lamma_planning::auction::{KeptStep, Request};
use lamma_planning::conduct::restore::Restore;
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
pub use queries::{Activity, Envelopes};

const POLICY: Policy = Policy {
    gives_result: false,
    plans_by_itself: false,
    has_final_state: false,
    improves_plans: false,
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
    /// Whether the plan gets the effort and the improvers of a single run.
    pub is_improved: bool,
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
        self.state.core.input(self.state.core.now, input);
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
    /// Plans for a round, and carries the plan out. The world state must be readable.
    pub fn plan_round(&mut self, round: Round) {
        let Some(mut request) = self.request_for(&round.task, &round.reached) else { return };
        let core = &mut self.state.core;
        let old = std::mem::replace(&mut core.mission, MissionState::new(Some(round.task)));
        core.mission.failures = old.failures;
        core.mission.forbidden = old.forbidden;
        core.mission.replans = old.replans;
        core.mission.allowance = old.allowance;
        core.mission.began = core.now;
        core.mission.reached_on_the_way = round.reached;
        core.mission.kept.clone_from(&round.kept);
        core.config.time_limit_ms = round.time_limit_ms;
        if round.is_new_task {
            core.write_understanding();
        }
        request.bans.extend(round.avoided);
        request.restore = round.restore;
        if round.is_improved {
            request.effort = core.options.effort;
            let may_improve = core.options.improve && core.fleet.view.unknown().is_empty();
            request.improvement = may_improve.then(|| core.config.makespan.clone());
        }
        if core.is_written() {
            core.plan_for_team();
        } else {
            let limit = Duration::from_millis(round.time_limit_ms);
            // Searches end before the round does, so that their reasons are heard.
            let time = limit - Duration::from_secs(1).min(limit / 2);
            core.start_auction(Request { kept: round.kept, excluded: round.excluded, time, ..request });
        }
        core.advance();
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

    /// Forgets the task and its plans. Only what is known of failing actions and of delays stays.
    pub fn clear_task(&mut self) {
        let old = std::mem::replace(&mut self.state.core.mission, MissionState::new(None));
        self.state.core.mission.failures = old.failures;
        self.state.core.mission.forbidden = old.forbidden;
        self.state.core.mission.allowance = old.allowance;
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
    pub fn restore_overdue(&mut self, attempts: std::collections::BTreeMap<String, Tick>) {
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
