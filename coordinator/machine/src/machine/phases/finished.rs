//! Ends a run: judges the goal on the final state, and builds the result with its metrics.
//!
//! Any phase may call `finish`. For a standing team, `finish` only notes how the plan ended and opens the next epoch.

use lamma_pddl::Name;
use lamma_planner::{GroundAct, WorldState};
use lamma_planning::mission::deadlines::late;
use lamma_planning::mission::result::{
    ActionResult, DeviationCode, GoalResult, Metrics, OutcomeKind, PlanResult, Reference, RunResult,
    SubtaskResult, UnderstoodResult,
};
use lamma_planning::mission::result::{Details, JobResult, JobState, PlanDetails, UnderstoodDetails};
use lamma_planning::mission::understand::ScoreGoal;
use lamma_protocol::message::Order;
use lamma_protocol::{AgentId, StepIndex, is_channel};
use lamma_structure::Objective;

use crate::machine::Coordinator;
use crate::machine::phase::Phase;

impl Coordinator {
    pub(crate) fn finish(&mut self, kind: OutcomeKind, reason: Option<String>) {
        self.finish_with(kind, reason, None);
    }

    pub(crate) fn finish_with(
        &mut self,
        kind: OutcomeKind,
        reason: Option<String>,
        ask: Option<serde_json::Value>,
    ) {
        let (kind, reason) = self.qualify(kind, reason);
        if !self.fleet.policy.gives_result {
            self.outbox.ended = Some((kind, reason));
            return self.begin_epoch();
        }
        self.mission.details.plan.cut_short |= self.has_time_limit_ended_planning();
        if self.mission.details.plan.cut_short {
            self.deviate(
                DeviationCode::CutShort,
                "a search timed out, so the plan depends on the host: raise --time-limit or \
                 --makespan-limit",
            );
        }
        if self.continuity().is_some_and(|continuity| continuity.instant_failures > 0) {
            let text = "a step failed instantly, since the equipment could not wait for it";
            self.deviate(DeviationCode::TeamWaited, text);
        }
        self.note_holdups();
        self.record_last_plan();
        let (kind, reason) = self.despite_tidying(kind, reason);
        self.report_tidying();
        let constraints = self.constraint_outcome();
        let given_up = self.given_up(&constraints);
        if kind == OutcomeKind::Success && !given_up.is_empty() && !self.has_timed_rewards() {
            self.remark(format!("preferences given up: {}", given_up.join(", ")));
        }
        self.enter(Phase::Finished);
        let mut result = self.build_result(kind, reason, ask);
        self.write_outcome(&result);
        self.mission.details.understood.ignored =
            self.mission.understanding.iter().flat_map(|u| u.ignored()).collect();
        let metric = self.final_metric(&constraints).filter(|_| self.mission.first_plan.is_some());
        self.mission.details.plan.cost =
            metric.and_then(|metric| Objective::value(&metric, &self.final_state(), result.plan.makespan));
        let Details { plan, understood, deviations, tidy } = self.mission.details.clone();
        (result.plan.details, result.understood.details) = (plan, understood);
        (result.deviations, result.tidy) = (deviations, tidy);
        self.mission.result = serde_json::to_string(&result).ok();
        for agent in (0..self.outbox.directives.agents() as u16).map(AgentId) {
            self.direct(agent, Order::Leave);
        }
        self.outbox.untold = true;
    }

    /// Adds to the history what was done of a plan that no new epoch has closed.
    pub(crate) fn record_last_plan(&mut self) {
        self.record_carried_steps();
        let is_unclosed = match self.phase {
            Phase::Waiting => true,
            Phase::Granting => self.fleet.view.epoch() == self.mission.plan_epoch,
            _ => false,
        };
        if let Phase::Executing(following) = &self.phase {
            let plan = following.plan.clone();
            let done: Vec<StepIndex> = self.progress();
            self.record(&plan, &done);
        } else if let Some(plan) = self.mission.closing.take_if(|_| is_unclosed) {
            self.record(&plan, &self.progress());
        }
    }

    pub(crate) fn build_result(
        &self,
        kind: OutcomeKind,
        reason: Option<String>,
        clarification: Option<serde_json::Value>,
    ) -> RunResult {
        let state = self.final_state();
        let (goal, reached) = self.score().map_or((GoalResult::default(), false), |s| self.judge(s, &state));
        let (kind, reason) = match kind {
            // The simulator's state has the last word.
            OutcomeKind::Success if !reached => {
                let missing = goal.missing.join(", ");
                (OutcomeKind::GoalNotReached, Some(format!("goals not met at the end: {missing}")))
            }
            OutcomeKind::Success => {
                // A benchmark judges by its own goal, and not by what was understood.
                let missed = self.missed_subgoal(&state).filter(|_| self.config.score.is_none());
                match missed.or_else(|| self.missed_deadline()).or_else(|| self.broken_constraint()) {
                    Some(why) => (OutcomeKind::GoalNotReached, Some(why)),
                    None => (kind, reason),
                }
            }
            kind => (kind, reason),
        };
        let mut time_ms = self.mission.stopwatch.read(self.now);
        let choice_ms = self.options.choice_ms.unwrap_or(0) as f64;
        time_ms.plan += choice_ms;
        time_ms.total += choice_ms;
        let jobs = self.job_results(&state);
        RunResult {
            outcome: kind,
            reason: reason
                .map(|why| if kind == OutcomeKind::Error { why } else { self.wording().explanation(&why) }),
            metrics: self.metrics(kind, &goal),
            goal,
            understood: self.understood_result(),
            plan: self.plan_result(&jobs),
            jobs,
            time_ms,
            faults: self.mission.faults.clone(),
            recoveries: self.mission.recoveries.clone(),
            clarification,
            deviations: Vec::new(),
            tidy: None,
            is_interrupted: false,
        }
    }

    /// What the outcome is judged by.
    pub(crate) fn score(&self) -> Option<&ScoreGoal> {
        self.config.score.as_ref().or(self.mission.understanding.as_ref().map(|mission| &mission.goal))
    }

    fn broken_constraint(&self) -> Option<String> {
        let outcome = self.fleet.policy.has_final_state.then(|| self.constraint_outcome())?;
        outcome.broken.or(outcome.unmet)
    }

    /// Why a deadline is not kept.
    fn missed_deadline(&self) -> Option<String> {
        let ended = |step: &ActionResult| {
            // A channel is no object, so its step is spelt with any robot that has the action.
            let (action, mut members) = (Name::new(&step.action), self.config.team.members.iter());
            let able = is_channel(&step.robot).then(|| members.find(|member| member.can(&action))).flatten();
            let actor = able.map_or(step.robot.as_str(), |member| member.name.as_str());
            let args = std::iter::once(actor).chain(step.args.iter().map(String::as_str));
            (GroundAct::new(&step.action, args), step.end())
        };
        let steps = self.mission.history.iter().map(ended);
        late(self.mission.understanding.as_ref()?, &self.interpreter, steps).first().map(ToString::to_string)
    }

    pub(crate) fn final_state(&self) -> WorldState {
        let planned = self.mission.planned_state.clone();
        planned.or_else(|| self.fleet.view.world_state(&self.config.team)).unwrap_or_default()
    }

    pub(crate) fn judge(&self, score: &ScoreGoal, state: &WorldState) -> (GoalResult, bool) {
        let result = score.judge(|condition| self.reaches(state, condition));
        let reached = result.missing.is_empty();
        (result, reached)
    }

    pub(crate) fn metrics(&self, kind: OutcomeKind, goal: &GoalResult) -> Metrics {
        let success = kind == OutcomeKind::Success;
        let (requested, applied) = self.fleet.view.frame().map_or((0, 0), |f| (f.requested(), f.applied()));
        let makespan = if self.config.solve_only { self.plan_makespan() } else { self.fleet.view.makespan() };
        let timed = self.config.team.travel.is_some()
            || self.mission.history.iter().any(|action| action.duration != 1.0);
        let used = match self.config.solve_only || timed {
            true => self.mission.history.iter().map(|action| action.duration).sum(),
            false => applied as f64,
        };
        let (measured_against, reference) = self.reference().filter(|_| success).unzip();
        let share = |best: f64, used: f64| if used > 0.0 { best / used } else { 1.0 };
        Metrics {
            sr: f64::from(u8::from(success)),
            gcr: if goal.total == 0 {
                f64::from(u8::from(success))
            } else {
                goal.reached as f64 / goal.total as f64
            },
            exe: if requested == 0 { 1.0 } else { applied as f64 / requested as f64 },
            ru: reference.map(|(_, busy)| share(busy, used)),
            eff: reference.map(|(best, _)| share(best, makespan)),
            measured_against,
        }
    }

    /// The reference for the scores of efficiency and robot utilisation: a makespan and the sum of the steps'
    /// durations. The run's own first plan serves only if it is proved shortest or the team has replanned, since the
    /// run would otherwise be compared with itself.
    fn reference(&self) -> Option<(Reference, (f64, f64))> {
        let known = self.config.reference.map(|known| (Reference::BestKnown, known));
        // Where nothing had to be done there is nothing to measure.
        // A plan on assumptions, or for the first arrivals, is no measure either.
        let first_plan = self.mission.first_plan.filter(|_| !self.has_hidden_state() && !self.has_arrivals());
        let own = first_plan.filter(|first| first.0 > 0.0).and_then(|first| {
            let proved = self.mission.lower_bound.is_some_and(|bound| first.0 <= bound);
            match () {
                () if proved => Some((Reference::ProvedShortest, first)),
                () if self.mission.replans > 0 => Some((Reference::FirstPlan, first)),
                () => None,
            }
        });
        known.or(own)
    }

    pub(crate) fn plan_makespan(&self) -> f64 {
        self.mission.history.iter().map(ActionResult::end).fold(0.0, f64::max)
    }

    fn plan_result(&self, jobs: &[JobResult]) -> PlanResult {
        let without_jobs = |step: &ActionResult| ActionResult { jobs: Vec::new(), ..step.clone() };
        let mut actions = Vec::from_iter(self.mission.history.iter().map(without_jobs));
        actions.sort_by(|a, b| a.start.total_cmp(&b.start).then_with(|| a.robot.cmp(&b.robot)));
        let mut makespan =
            if self.config.solve_only { self.plan_makespan() } else { self.fleet.view.makespan() };
        let mut bound = self.mission.lower_bound.unwrap_or(0.0);
        // A lost robot may complete a delivery without a step, and sooner than any plan could.
        let last_step = self.plan_makespan();
        if let Some(end) =
            jobs.iter().filter_map(|job| job.end).filter(|end| *end > last_step).reduce(f64::max)
        {
            makespan = makespan.max(end);
        }
        if jobs.iter().all(|job| job.state == JobState::Done)
            && makespan < bound
            && !self.mission.faults.is_empty()
        {
            bound = 0.0;
        }
        PlanResult {
            length: actions.len(),
            makespan,
            makespan_lower_bound: bound,
            actions,
            details: PlanDetails::default(),
        }
    }

    pub(crate) fn understood_result(&self) -> UnderstoodResult {
        let Some(understanding) = &self.mission.understanding else { return UnderstoodResult::default() };
        let id = |s: usize| understanding.subgoals[s].id.clone();
        let robots = |s: usize| {
            let members = self.mission.who.get(&s).into_iter().flatten();
            members.map(|&m| self.name_of(AgentId(m as u16))).collect()
        };
        let jobs =
            understanding.subgoals.iter().enumerate().filter(|(_, subgoal)| subgoal.final_place.is_none());
        let subtasks = jobs.map(|(s, subgoal)| SubtaskResult {
            id: subgoal.id.clone(),
            text: subgoal.text.clone(),
            goal: vec![subgoal.goal.to_string()],
            after: subgoal.after.iter().map(|&p| id(p)).collect(),
            robots: robots(s),
        });
        UnderstoodResult {
            subtasks: subtasks.collect(),
            assumptions: understanding.assumptions.iter().map(ToString::to_string).collect(),
            details: UnderstoodDetails::default(),
        }
    }
}
