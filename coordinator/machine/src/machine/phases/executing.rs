//! The coordinator's executing phase: follows the plan's progress, replans after a refused step or a disturbance, and
//! checks the goal at the end. It also keeps the history of executed steps.
//!
//! `advance` calls `follow` after inputs. A *frame* is one published version of the world state, a *gate* is a
//! precedence constraint, and a *disturbance* is a change of the world that the plan did not foresee.

use std::collections::BTreeSet;

use lamma_pddl::multi_agent::own_name;
use lamma_planner::timed::SEPARATION;
use lamma_planner::{GroundCondition, WorldState};
use lamma_planning::conduct::ledger::Ledger;
use lamma_planning::mission::result::{ActionResult, OutcomeKind};
use lamma_planning::plan::team_plan::{TeamPlan, TimedStep, ground_act};
use lamma_protocol::message::{Act, Cause, EventKind, Refusal, Step};
use lamma_protocol::{AgentId, Setback, StepIndex};
use lamma_structure::requirements;

use crate::machine::Coordinator;
use crate::machine::phase::{Following, Phase};

impl Coordinator {
    /// Reports the newly applied steps, and reacts to the plan's end, a refusal or a disturbance.
    pub(crate) fn follow(&mut self) {
        let Phase::Executing(mut following) = self.take_phase() else { return };
        let moved = self.tell_steps(&mut following);
        if moved {
            following.last_progress = self.now;
            self.mission.stopwatch.step(self.now);
        }
        if self.fleet.view.epoch() == self.fleet.epoch {
            self.watch_steps(&following.plan, &following.told);
        }
        let setbacks = self.continuity().filter(|_| self.fleet.view.epoch() == self.fleet.epoch);
        if let Some((first, others)) = setbacks.and_then(|it| it.setbacks.split_first()) {
            let (first, others) = (first.clone(), others.to_vec());
            self.put_phase(Phase::Executing(following));
            return self.after_setbacks(first, others);
        }
        let done = following.told.iter().zip(&following.plan.steps).all(|(t, s)| t.index() >= s.len())
            && !self.is_busy();
        let refusal = self.refusal();
        if self.is_written() && !done {
            self.go_on();
            let skipped = self.skipped(&following);
            self.put_phase(Phase::Executing(following));
            return self.skip(skipped);
        }
        self.put_phase(Phase::Executing(following));
        // What is decided at a pause may depend on facts that the fact table does not name yet.
        if self.undecided_pause().is_some() && !self.fleet.view.is_readable() {
            return;
        }
        if refusal.is_none()
            && (self.is_arrival_due() && !self.can_arrival_wait() || self.are_deferred_jobs_due())
        {
            return self.begin_epoch();
        }
        let Phase::Executing(following) = self.take_phase() else { return };
        let broken = !done && self.is_broken(&following);
        let goes_on = !done && !broken && refusal.is_none();
        let held_up = if goes_on { self.hold_up(&following) } else { None };
        let drift = if !broken && refusal.is_none() { self.drift(&following, done) } else { None };
        self.put_phase(Phase::Executing(following));
        if done && drift.is_none() {
            return self.executed();
        }
        if let Some((agent, refusal)) = refusal {
            self.step_refused(agent, refusal);
        } else if broken && self.has_hidden_state() {
            self.replan_on_discovery("the team has observed something that affects the plan");
        } else if broken {
            self.note_cause("the world changed");
            self.replan("the world has changed and the plan no longer works");
        } else if let Some(why) = held_up {
            self.let_pass(why);
        } else if let Some((why, reopened)) = drift {
            self.replan_for_drift(&why, reopened);
        } else if !self.has_hidden_state() || self.fleet.disturbances == self.fleet.view.status().disturbances
        {
            self.go_on();
        }
    }

    /// A step of this epoch that a robot reports as refused.
    pub(crate) fn refusal(&self) -> Option<(AgentId, Refusal)> {
        let reports =
            self.fleet.roster.alive().filter_map(|agent| Some((agent, self.fleet.roster.report(agent)?)));
        let mut current = reports.filter(|(_, report)| report.epoch == self.fleet.epoch);
        // Where steps continue, the world state has all that the arbiter has refused, in a fixed order.
        let is_news = |refusal: &Refusal| self.continuity().is_none() || refusal.cause == Cause::NotAllowed;
        current.find_map(|(agent, report)| Some((agent, report.refused.clone().filter(is_news)?)))
    }

    /// The steps that were refused or aborted at one time lead to one repair.
    fn after_setbacks(&mut self, first: Setback, others: Vec<Setback>) {
        if self.is_written() {
            let (own, earlier): (Vec<_>, Vec<_>) =
                [first].into_iter().chain(others).partition(|it| it.epoch == self.fleet.epoch);
            earlier.iter().for_each(|it| self.report_refusal(it.agent, &it.refusal));
            if own.is_empty() {
                return self.begin_epoch();
            }
            return self.skip(own.into_iter().map(|it| (it.agent, it.refusal)).collect());
        }
        others.iter().for_each(|it| self.report_refusal(it.agent, &it.refusal));
        self.step_refused(first.agent, first.refusal);
    }

    fn refusal_text(&self, agent: AgentId, refusal: &Refusal) -> String {
        let step = self.config.team.describe(&refusal.act);
        format!("{}: {step} was refused: {}", self.name_of(agent), refusal.reason())
    }

    fn report_refusal(&mut self, agent: AgentId, refusal: &Refusal) {
        self.fault(self.refusal_text(agent, refusal));
        self.note_refusal(refusal);
    }

    pub(crate) fn step_refused(&mut self, agent: AgentId, refusal: Refusal) {
        if matches!(refusal.cause, Cause::Assumption | Cause::Unseen) {
            return self.replan_on_discovery(&self.refusal_text(agent, &refusal));
        }
        self.report_refusal(agent, &refusal);
        let is_expected = match refusal.cause {
            Cause::Failed => self.options.has_failure_rate || self.continuity().is_some(),
            // An overloaded team misses many deadlines. But a plan that is late from its start is at fault.
            Cause::TooLate => self.fleet.view.time() > self.mission.plan_start + 2.0 * SEPARATION,
            _ => false,
        };
        self.outbox.refused = Some((self.fleet.epoch, agent, refusal));
        self.mission.expected_replans += u32::from(is_expected);
        self.replan("a step was refused");
    }

    /// After a disturbance: whether the rest of the plan fails.
    fn is_broken(&mut self, following: &Following) -> bool {
        let disturbances = self.fleet.view.status().disturbances;
        if disturbances == self.fleet.disturbances || self.fleet.view.epoch() != self.fleet.epoch {
            return false;
        }
        // On the common clock, a discovery counts from the pause at the end of its step.
        if self.has_hidden_state() && self.continuity().is_some() && self.undecided_pause().is_none() {
            return false;
        }
        let Some(mut state) = self.expected_state() else { return false };
        self.fleet.disturbances = disturbances;
        if self.is_recharging() {
            // That plan is not meant to reach the goal, and a step that has become impossible is refused.
            return false;
        }
        if self.can_search_better(following)
            || self.would_miss_milestone(&following.plan, &following.told, &state)
        {
            return true;
        }
        if following.plan.steps.iter().flatten().any(|step| step.slot.is_some()) {
            return self.has_hidden_state() && self.lacks_hidden_fact(&state, following)
                || self.lacks_for_good(&state, following);
        }
        let mut rest =
            following.plan.timeline.iter().filter(|step| step.index >= following.told[step.member]);
        !(rest.all(|step| self.simulate(&mut state, &step.act))
            && self.would_reach(&state, &self.final_goal()))
    }

    /// A temporal plan cannot be replayed as a sequence. It fails for certain if a step that has not begun requires what is
    /// not so, and what no step or timed literal brings about.
    fn lacks_for_good(&self, state: &WorldState, following: &Following) -> bool {
        let rest = following.plan.timeline.iter().filter(|step| step.index >= following.told[step.member]);
        let action = |step: &TimedStep| self.interpreter.instantiate(&ground_act(&step.act)).ok();
        let steps = Vec::from_iter(rest.filter_map(|step| Some((step, action(step)?))));
        let effects = steps.iter().flat_map(|(_, action)| action.literal_effects());
        let mut changed = BTreeSet::from_iter(effects.map(|(_, literal)| &literal.atom));
        changed.extend(self.timing.literals.iter().map(|literal| &literal.atom));
        let is_open = |step: &TimedStep| {
            self.running_attempts().any(|it| (it.agent.index(), it.step) == (step.member, step.index))
        };
        let mut required = steps
            .iter()
            .filter(|(step, _)| !is_open(step))
            .flat_map(|(_, it)| requirements(&it.precondition));
        required.any(|literal| {
            !changed.contains(&literal.atom)
                && !self.interpreter.holds(state, &GroundCondition::Literal(literal.clone()))
                && !self
                    .config
                    .team
                    .domain
                    .axioms
                    .iter()
                    .any(|axiom| axiom.head.name == literal.atom.predicate)
        })
    }

    pub(crate) fn tell_steps(&mut self, following: &mut Following) -> bool {
        if self.fleet.view.epoch() != self.fleet.epoch {
            return false;
        }
        let total = following.plan.timeline.len() as u32;
        // After a restart, the plan may have robots that were added and that the fact table has not named yet.
        let members = (0..following.told.len() as u16).map(AgentId);
        let done = Vec::from_iter(members.map(|agent| self.fleet.view.progress(agent)));
        // A frame may show several new steps. The plan's times are an order that its gates allow.
        let new = self.mission.watch.steps_between(&following.plan, &following.told, &done);
        let before: u32 = following.told.iter().map(|t| t.0).sum();
        for (told, step) in (before + 1..).zip(&new) {
            following.told[step.member] = following.told[step.member].next();
            self.note_success(&step.act);
            let args: Vec<&str> = step.act.args.iter().skip(1).map(String::as_str).collect();
            let name = self.name_of(AgentId(step.member as u16));
            let text = format!("{name} {} {}", step.act.action, args.join(" "));
            self.event(EventKind::Step { done: told, total }, text);
        }
        !new.is_empty()
    }

    /// Every step is applied: is the goal reached?
    pub(crate) fn executed(&mut self) {
        if self.running_attempts().next().is_some() {
            return;
        }
        if self.is_recharging() {
            return self.end_recharges();
        }
        let has_waited =
            self.mission.carried.waits.as_ref().is_some_and(|(epoch, _)| *epoch == self.fleet.epoch);
        if has_waited
            || self.mission.envelopes_epoch == Some(self.fleet.epoch)
            || !self.newly_found().is_empty()
        {
            return self.begin_epoch();
        }
        let has_acted = self.mission.carried.was_busy
            || matches!(&self.phase, Phase::Executing(following) if !following.plan.timeline.is_empty());
        if self.mission.has_deferred && has_acted {
            return self.offer_deferred_jobs();
        }
        if self.next_arrival().is_some() {
            // The clock runs on to the arrival only in an epoch without steps.
            if has_acted {
                self.begin_epoch();
            }
            return;
        }
        let Some(state) = self.fleet.view.world_state(&self.config.team) else { return };
        let missed = self.missed_milestone();
        let reached = self.reaches(&state, &self.final_goal())
            && missed.is_none()
            && (!self.fleet.policy.has_final_state || self.constraint_outcome().unmet.is_none());
        let is_over = self.is_written() && self.fleet.roster.living_robots().next().is_some();
        if reached && self.mission.left_out.is_empty() || is_over || self.mission.reveal.is_some() {
            return self.succeed();
        }
        if self.mission.expects_return {
            // The clock runs on to the return only in an epoch without steps.
            if has_acted || !self.is_return_due() {
                self.begin_epoch();
            }
            return;
        }
        if missed.is_some_and(|it| self.mission.left_out.is_empty() && self.is_overtaken(it, &state)) {
            return self.finish(OutcomeKind::GoalNotReached, self.missed_subgoal(&state));
        }
        // What is left out may be within reach after what the steps have shown.
        if self.has_hidden_state() && (has_acted || self.mission.left_out.is_empty()) {
            return self.replan_on_discovery("all steps are done, but the goal does not hold yet");
        }
        if !self.mission.left_out.is_empty() && self.facts_reached(&state) >= self.mission.expected {
            return self.finish_in_part();
        }
        self.fault("all steps are done, but the goal does not hold: the world changed during execution");
        self.note_cause("the goal did not hold after the last step");
        self.replan("the goal has not been reached");
    }

    /// The members whose next step is ready to begin, but has not been applied.
    pub(crate) fn stuck(&self, steps: &[Vec<Step>]) -> Vec<AgentId> {
        let Some(frame) = self.fleet.view.frame() else { return Vec::new() };
        self.fleet
            .roster
            .alive()
            .filter(|agent| {
                let done: StepIndex = frame.progress(*agent);
                steps
                    .get(agent.index())
                    .and_then(|own| own.get(done.index()))
                    .is_some_and(|step| self.fleet.view.is_ready(step))
            })
            .collect()
    }

    /// Steps that were applied go into the history, later than everything there.
    pub(crate) fn record(&mut self, plan: &TeamPlan, done: &[StepIndex]) {
        self.watch_steps(plan, done);
        self.add_to_history(plan, done);
    }

    pub(crate) fn add_to_history(&mut self, plan: &TeamPlan, done: &[StepIndex]) {
        for step in self.as_carried_out(plan).iter().filter(|s| s.index < done[s.member]) {
            self.record_ended(&step.act, self.action_result(step));
        }
    }

    /// Enters a step into the history, and into the ledger of what is to be put back.
    pub(crate) fn record_ended(&mut self, act: &Act, result: ActionResult) {
        self.book(std::iter::once(act), Ledger::note_done);
        self.mission.history.push(result);
    }

    /// A step of the last plan as the history has it.
    pub(crate) fn action_result(&self, step: &TimedStep) -> ActionResult {
        let robot = self.config.team.members[step.member].name.to_string();
        ActionResult {
            start: self.mission.plan_start + step.start,
            duration: step.duration,
            action: own_name(&step.act.action, &robot).to_string(),
            args: step.act.args.iter().skip(1).map(|a| own_name(a, &robot).to_string()).collect(),
            jobs: self.duties_of(step).collect(),
            robot,
        }
    }

    /// A step that was carried over into a new epoch entered the history while it ran. If it fails, it is removed
    /// again, with the robot's later steps.
    pub(crate) fn forget_failed_steps(&mut self) {
        for (attempt, _) in &self.fleet.view.status().failed {
            let failed = (attempt.agent, attempt.epoch, attempt.step);
            if !self.fleet.carried_over.contains(&failed) {
                continue;
            }
            let robot = self.name_of(attempt.agent);
            let later = self.fleet.carried_over.range(failed..).filter(|(agent, ..)| *agent == attempt.agent);
            for step in Vec::from_iter(later.copied()) {
                self.fleet.carried_over.remove(&step);
                if let Some(at) = self.mission.history.iter().rposition(|step| step.robot == robot) {
                    self.mission.history.remove(at);
                    self.journal.steps = self.journal.steps.min(at);
                }
            }
        }
    }

    pub(crate) fn progress(&self) -> Vec<StepIndex> {
        (0..self.outbox.directives.agents() as u16).map(|a| self.fleet.view.progress(AgentId(a))).collect()
    }
}
