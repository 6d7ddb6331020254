//! The methods by which a standing team drives the coordinator.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use lamma_pddl::ast::Condition;
use lamma_planner::WorldState;
use lamma_planner::interpreter::Interpreter;
use lamma_protocol::internal::OperatorInput;
use lamma_protocol::message::Refusal;
use lamma_protocol::{AgentId, Epoch, Output, Tick};

use crate::auction::{KeptStep, Request};
use crate::fleet::roster::Roster;
use crate::fleet::world_view::WorldView;
use crate::machine::phase::Phase;
use crate::machine::state::MissionState;
use crate::machine::work::Work;
use crate::machine::{Coordinator, CoordinatorConfig, Options};
use crate::mission::Mission;
use crate::mission::bans::Ban;
use crate::mission::result::{OutcomeKind, RunResult};
use crate::mission::understand::Understanding;
use crate::plan::allocation::Cut;
use crate::plan::team_plan::TeamPlan;
use crate::team::Team;

/// What the coordinator is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Activity {
    Joining,
    /// It waits for the next epoch.
    Granting,
    /// An epoch is open, and nothing is planned in it.
    Idle,
    Planning,
    Executing,
}

/// What became of the last plan.
pub(crate) struct PlanEnd {
    /// The intermediate sub-goals that it has reached.
    pub reached: BTreeSet<usize>,
    /// `None` if it was interrupted.
    pub outcome: Option<(OutcomeKind, Option<String>)>,
    pub refused: Option<(Epoch, AgentId, Refusal)>,
}

/// What to plan in the open epoch.
pub(crate) struct Round {
    pub task: Understanding,
    /// Intermediate sub-goals that are reached already.
    pub reached: BTreeSet<usize>,
    /// Steps to keep where they still work.
    pub kept: Vec<KeptStep>,
    /// Pairs of a sub-goal and a member that must not get it.
    pub excluded: BTreeSet<(usize, usize)>,
    pub time_limit_ms: u64,
}

impl Coordinator {
    /// Makes a new coordinator that of a standing team.
    pub(crate) fn stand(&mut self, now: Tick) {
        self.fleet.standing = true;
        self.mission.understanding = None;
        self.now = now;
    }

    /// Goes on from a [`Coordinator::snapshot`]. Losses are not taken over: every process may be new, and who is still
    /// gone is found out again.
    pub(crate) fn restore(&mut self, record: &str) -> Result<(), String> {
        let kept = Coordinator::resume(self.config.clone(), [record], self.now)?;
        self.fleet.epoch = kept.fleet.epoch;
        self.fleet.granted_lost = kept.fleet.granted_lost;
        self.mission = MissionState { result: None, ..kept.mission };
        self.phase = kept.phase;
        self.outbox = kept.outbox;
        Ok(())
    }

    pub(crate) fn now(&self) -> Tick {
        self.now
    }

    pub(crate) fn set_now(&mut self, now: Tick) {
        self.now = now;
    }

    pub(crate) fn settings(&self) -> (&CoordinatorConfig, &Options) {
        (&self.config, &self.options)
    }

    pub(crate) fn team(&self) -> &Arc<Team> {
        &self.config.team
    }

    pub(crate) fn interpreter(&self) -> &Interpreter {
        &self.interpreter
    }

    pub(crate) fn roster(&self) -> &Roster {
        &self.fleet.roster
    }

    pub(crate) fn roster_mut(&mut self) -> &mut Roster {
        &mut self.fleet.roster
    }

    pub(crate) fn view(&self) -> &WorldView {
        &self.fleet.view
    }

    /// The epoch last requested.
    pub(crate) fn epoch(&self) -> Epoch {
        self.fleet.epoch
    }

    /// The state of the newest frame, once it can be read.
    pub(crate) fn world_state(&self) -> Option<WorldState> {
        self.fleet.view.world_state(&self.config.team)
    }

    pub(crate) fn activity(&self) -> Activity {
        match &self.phase {
            Phase::Joining => Activity::Joining,
            Phase::Idle => Activity::Idle,
            Phase::Executing(_) => Activity::Executing,
            phase if phase.has_plan() => Activity::Planning,
            _ => Activity::Granting,
        }
    }

    /// Whether the epoch last requested names exactly the robots that are lost.
    pub(crate) fn has_granted_losses(&self) -> bool {
        self.fleet.roster.lost() == self.fleet.granted_lost
    }

    /// Ends the present plan, or its making. Steps in flight go on.
    pub(crate) fn interrupt(&mut self) {
        if self.phase.has_plan() {
            self.begin_epoch();
        }
    }

    /// The plan that is being carried out.
    pub(crate) fn running_plan(&self) -> Option<&TeamPlan> {
        let Phase::Executing(following) = &self.phase else { return None };
        Some(&following.plan)
    }

    /// The plan of the epoch that is being closed.
    pub(crate) fn closing_plan(&self) -> Option<&TeamPlan> {
        self.mission.closing.as_ref()
    }

    /// The sub-goals for which the running plan has steps left.
    pub(crate) fn open_subgoals(&self) -> Option<Vec<usize>> {
        let Phase::Executing(following) = &self.phase else { return None };
        let open = following.plan.ends.iter().filter(|end| following.told[end.member] < end.done);
        Some(open.flat_map(|end| end.subgoals.iter().copied()).collect())
    }

    pub(crate) fn take_plan_end(&mut self) -> PlanEnd {
        PlanEnd {
            reached: std::mem::take(&mut self.mission.reached_on_the_way),
            outcome: self.outbox.ended.take(),
            refused: self.outbox.refused.take(),
        }
    }

    /// What is left of the last plan.
    pub(crate) fn take_kept_steps(&mut self) -> Vec<KeptStep> {
        std::mem::take(&mut self.mission.kept)
    }

    /// The plan no longer answers for this sub-goal.
    pub(crate) fn retire(&mut self, subgoal: usize) {
        if let Some(subgoal) =
            self.mission.understanding.as_mut().and_then(|task| task.subgoals.get_mut(subgoal))
        {
            subgoal.goal = Condition::TRUE;
        }
    }

    /// The plans that have failed so far do not count against the next ones.
    pub(crate) fn forget_replans(&mut self) {
        self.mission.replans = 0;
    }

    /// No action is avoided any more.
    pub(crate) fn forget_failures(&mut self) {
        self.mission.failures.clear();
        self.mission.forbidden.clear();
    }

    /// Begins another task. Only what is known of failures is carried over.
    pub(crate) fn set_task(&mut self, task: Option<Understanding>) {
        let old = std::mem::replace(&mut self.mission, MissionState::new(task));
        self.mission.failures = old.failures;
        self.mission.forbidden = old.forbidden;
        self.mission.replans = old.replans;
        self.mission.began = self.now;
    }

    /// The request for a task from the expected state, with all available robots.
    pub(crate) fn request_for(&self, task: &Understanding, reached: &BTreeSet<usize>) -> Option<Request> {
        let mut subgoals = task.subgoals.clone();
        for &index in reached {
            subgoals[index].goal = Condition::TRUE;
            subgoals[index].after.clear();
        }
        let status = self.fleet.view.status();
        let since_frame =
            status.time_unit_us.map(|unit| self.now.since_us(self.fleet.seen_at) as f64 / unit as f64);
        Some(Request {
            timing: self.timing.clone(),
            available: self.fleet.roster.available(),
            now: status.time + since_frame.unwrap_or(0.0),
            subgoals,
            bans: task.bans.clone(),
            rule: self.config.rule,
            cut: if self.config.method.divide { Cut::Parts } else { Cut::Whole },
            ma_pddl: !matches!(self.config.mission, Mission::Divide(_)),
            expansions: self.config.expansions,
            ..Request::new(self.config.team.clone(), self.expected_state()?)
        })
    }

    /// Plans for a round, and carries the plan out. The world state must be readable.
    pub(crate) fn plan_round(&mut self, round: Round) {
        let Some(mut request) = self.request_for(&round.task, &round.reached) else { return };
        self.set_task(Some(round.task));
        self.mission.reached_on_the_way = round.reached;
        self.mission.kept.clone_from(&round.kept);
        self.config.time_limit_ms = round.time_limit_ms;
        if self.is_written() {
            self.plan_for_team();
        } else {
            let failing = self.mission.forbidden.iter();
            request.bans.extend(
                failing.map(|act| Ban::matching(&act.action, &Vec::from_iter(act.args.iter().map(Some)))),
            );
            let limit = Duration::from_millis(round.time_limit_ms);
            // Searches end before the round does, so that their reasons are heard.
            let time = limit - Duration::from_secs(1).min(limit / 2);
            self.start_auction(Request { kept: round.kept, excluded: round.excluded, time, ..request });
        }
        self.advance();
    }

    /// Input that the arbiter has not acknowledged.
    pub(crate) fn pending_inputs(&self) -> impl Iterator<Item = &OperatorInput> {
        self.fleet.interventions.iter().map(|(_, input)| input)
    }

    pub(crate) fn drop_handled_inputs(&mut self) {
        let handled = self.fleet.view.status().handled;
        self.fleet.interventions.retain(|(number, _)| *number > handled);
    }

    /// Publishes a result, which makes the supervisor end the processes.
    pub(crate) fn shut_down(&mut self) {
        if self.mission.result.is_none() {
            let result = RunResult::unfinished(OutcomeKind::Success, "the team is down");
            self.mission.result = serde_json::to_string(&result).ok();
            self.say_outcome();
        }
    }

    pub(crate) fn next_output(&mut self) -> Option<Output<Work>> {
        self.outbox.outputs.pop_front()
    }
}
