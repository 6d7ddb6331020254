//! The coordinator's side of dispatching: an epoch in which a standing team hands out a few steps at a time.
//!
//! `standing/dispatching` chooses the steps. The methods here send them and calls for bids to the robots, log them, and
//! keep count of failing actions.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::multi_agent::own_name;
use lamma_planning::auction::Addressed;
use lamma_planning::mission::Mission;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::allocation::AllocationRule;
use lamma_planning::plan::stages::PlanningStage;
use lamma_protocol::message::{Act, Answer, Order, Package};
use lamma_protocol::record::{Entry, Gate, Plan, PlannedStep};
use lamma_protocol::{AgentId, Epoch, PackageId, StepIndex};
use lamma_rolling::{Committed, Semantics};

use super::{Service, ServiceView};
use crate::machine::phase::{HandedOut, Phase};
use crate::machine::{Coordinator, Recovery};

impl Coordinator {
    /// Notes progress. A refused step ends the epoch.
    pub(crate) fn watch_dispatched_steps(&mut self) {
        let done = self.progress().iter().map(|index| index.index()).sum();
        if let Phase::Dispatching(handed_out) = &mut self.phase
            && handed_out.done != done
        {
            handed_out.done = done;
            handed_out.last_progress = handed_out.last_progress.max(self.now);
        }
        if let Some((agent, refusal)) = self.refusal() {
            self.step_refused(agent, refusal);
        }
    }
}

impl ServiceView {
    /// Why steps may not be chosen one by one: the baselines and the policy without recovery are defined on whole plans.
    pub fn objection_to_dispatching(&self) -> Option<&'static str> {
        if PlanningStage::Dispatcher.is_off() {
            return Some("the dispatcher is disabled");
        }
        let core = &self.core;
        if !matches!(core.config.mission, Mission::Divide(_)) {
            return Some("the dispatcher requires a world: pass --world, or --pddl with --agent-type");
        }
        let is_usual_method = !core.is_written()
            && !self.has_own_method()
            && core.config.method.divide
            && core.config.rule == AllocationRule::Shortest
            && core.options.recovery != Recovery::None;
        (!is_usual_method).then_some("the team's method or recovery policy requires whole plans")
    }

    /// Whether the language model has chosen a mission's robots, and may be asked again after `tries` attempts.
    pub fn may_reallocate(&self, mission: &MissionSpec, tries: u32) -> bool {
        self.core.may_reallocate(mission, tries)
    }

    /// Whether the user's allocator or planner is at work. Only a round uses them.
    pub fn has_own_method(&self) -> bool {
        !self.core.options.own_methods.is_empty()
    }

    pub fn semantics(&self) -> Option<Semantics<'_>> {
        let core = &self.core;
        Some(Semantics {
            team: &core.config.team,
            timing: &core.timing,
            interpreter: &core.interpreter,
            timed: core.timed()?,
            now: if core.timing.is_empty() { core.constraint_time() } else { self.logical_time() },
        })
    }

    pub fn bid(&self, call: &(AgentId, PackageId)) -> Option<&Answer> {
        self.core.bid(call)
    }

    /// A test of whether a committed step of `epoch` is an open attempt that is not in doubt.
    pub fn is_open_in(&self, epoch: Epoch) -> impl Fn(&Committed) -> bool + use<> {
        let open = self.running_attempts().filter(|attempt| attempt.epoch == epoch);
        let open = BTreeSet::from_iter(open.map(|attempt| (attempt.agent, attempt.step)));
        move |step| open.contains(&(step.agent, step.index))
    }

    /// The steps that have failed so often in a row that plans avoid them.
    pub fn avoided(&self) -> &BTreeSet<Act> {
        &self.core.mission.forbidden
    }
}

impl Service {
    /// Enters the dispatching phase in the open epoch, with no steps handed out.
    pub fn begin_dispatching(&mut self) {
        self.clear_task();
        let steps = vec![Vec::new(); self.team().members.len()];
        self.state.core.enter(Phase::Dispatching(HandedOut {
            steps,
            done: 0,
            last_progress: self.state.core.now,
        }));
    }

    /// Hands out further steps. `subtask` names the part of a mission that a step serves, for the record.
    pub fn extend(&mut self, committed: &[Committed], subtask: impl Fn(&Committed) -> Option<String>) {
        // A robot whose step waits for the wall clock is not stalled meanwhile.
        let starts = committed.iter().filter_map(|it| Some(it.step.slot?.start.units()));
        let wait = starts.fold(0.0, f64::max) - self.logical_time();
        let wait_us = self.view().status().time_unit_us.map_or(0.0, |unit| wait.max(0.0) * unit as f64);
        let Phase::Dispatching(handed_out) = &mut self.state.core.phase else { return };
        handed_out.last_progress = handed_out.last_progress.max(self.state.core.now.after_us(wait_us as u64));
        committed.iter().for_each(|it| handed_out.steps[it.agent.index()].push(it.step.clone()));
        let steps = committed.iter().map(|it| self.planned_step(it, subtask(it))).collect();
        let makespan = committed.iter().map(|it| it.start + it.duration).fold(0.0, f64::max);
        self.state.core.write(Entry::Plan(Plan { epoch: self.epoch().0, makespan, bound: 0.0, steps }));
        self.repeat_steps(committed.iter().map(|it| it.agent).collect());
    }

    fn planned_step(&self, committed: &Committed, subtask: Option<String>) -> PlannedStep {
        let robot = self.name_of(committed.agent);
        let own = |text: &String| own_name(text, &robot).to_string();
        let gates = committed.step.gates.iter();
        PlannedStep {
            step: committed.index.0 + 1,
            start: committed.start,
            duration: committed.duration,
            action: own(&committed.step.act.action),
            args: committed.step.act.args.iter().skip(1).map(own).collect(),
            after: gates.map(|gate| Gate { robot: self.name_of(gate.agent), step: gate.done.0 }).collect(),
            subtasks: subtask.into_iter().collect(),
            jobs: Vec::new(),
            robot,
        }
    }

    /// Tells robots their steps that are not done. That also withdraws their calls for bids.
    pub fn repeat_steps(&mut self, agents: BTreeSet<AgentId>) {
        for agent in agents {
            let Phase::Dispatching(handed_out) = &self.state.core.phase else { return };
            let all = handed_out.steps.get(agent.index()).map_or(&[][..], Vec::as_slice);
            let done =
                if self.view().epoch() == self.epoch() { self.view().progress(agent).index() } else { 0 };
            // One step stays, by which a robot can tell that the directive is for another one in its slot.
            let first = done.min(all.len().saturating_sub(1));
            let steps = all[first..].to_vec();
            let order = match first {
                0 => Order::Execute(steps),
                _ => Order::Continue { first: StepIndex(first as u32), steps },
            };
            self.state.core.direct(agent, order);
        }
    }

    /// Sends calls for bids, under numbers that `round` sets apart. The robots go on with the steps that they have, and must
    /// be given no others before they have answered.
    pub fn call(&mut self, calls: &[Addressed], round: u32) -> Vec<(AgentId, PackageId)> {
        let mut orders: BTreeMap<AgentId, Vec<Package>> = BTreeMap::new();
        let mut ids = Vec::new();
        for (member, call) in calls {
            let agent = AgentId(*member as u16);
            let package = Package::new(call.clone(), round);
            ids.push((agent, package.id));
            orders.entry(agent).or_default().push(package);
        }
        orders.into_iter().for_each(|(agent, packages)| self.state.core.direct(agent, Order::Plan(packages)));
        ids
    }

    /// Has plans avoid these steps, however often each has failed.
    pub fn avoid(&mut self, acts: Vec<Act>) {
        self.state.core.mission.forbidden.extend(acts);
    }

    /// Lets plans use these steps again, as if they had never failed.
    pub fn forget_failures(&mut self, is_forgotten: impl Fn(&Act) -> bool) {
        let mission = &mut self.state.core.mission;
        for act in mission.forbidden.iter().filter(|act| is_forgotten(act)) {
            mission.failures.remove(&act.to_string());
        }
        mission.forbidden.retain(|act| !is_forgotten(act));
    }

    /// Counts the failure of a step that was carried over, which no refusal tells of.
    pub fn count_failure(&mut self, act: &Act, reason: &str) {
        self.state.core.count_failure(act.clone(), reason);
    }

    /// An action has worked, so its failures are no longer in a row.
    pub fn note_success(&mut self, act: &Act) {
        self.state.core.note_success(act);
    }
}
