//! Collects what the account needs from the event log, line by line, so that a live page can follow a run.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::OutageCause;
use lamma_protocol::record::{Applied, Entry, JobResult, Line, Plan, PlannedStep};
use lamma_protocol::timing::Time;

use super::incidents::Incidents;
use super::names::{Names, words};
use super::spans::{Span, Spans};
use super::steps::{Delay, Kind, SIMULTANEOUS, Step, StepId, Steps};
use super::stored;

/// A robot or a channel of the equipment.
#[derive(Clone, Default)]
pub struct Member {
    /// When it was dead or counted as lost.
    pub absent: Spans,
    /// Whether the log lacks the time of a loss. That span then begins after the robot's last step.
    pub has_untimed_loss: bool,
    /// When an outage made it stand still.
    pub standstills: Spans,
    /// When it had an outage of any kind.
    pub silences: Spans,
    /// Whether the team has lost it, and no outage's end has brought it back.
    pub(super) is_lost: bool,
    pub(super) travel: Time,
    /// Whether the open epoch counts it as lost.
    is_fenced: bool,
    last_step: Option<usize>,
    /// The last step that it has asked for.
    requested: Option<StepId>,
}

/// What the coordinator has planned in one epoch.
#[derive(Default)]
pub(super) struct Planned {
    /// From the epoch's start.
    pub makespan: f64,
    /// Microseconds from the start of the run.
    pub t: u64,
    pub replanning: Option<Replanning>,
    pub steps: Vec<StepId>,
}

/// The coordinator's decision to give a plan up.
pub(super) struct Replanning {
    /// Microseconds from the start of the run.
    pub t: u64,
    pub why: String,
    /// The hidden facts that the team has learnt of under that plan.
    pub discovered: BTreeSet<String>,
}

/// A `fault` event.
pub(super) struct ReportedError {
    /// Microseconds from the start of the run.
    pub t: u64,
    pub is_of_coordinator: bool,
}

/// A run as far as its event log has been read.
#[derive(Default)]
pub struct History {
    /// Of the members, whose indices they give.
    pub names: Names,
    pub members: Vec<Member>,
    pub steps: Steps,
    pub is_household: bool,
    /// Whether the first steps were in log files that are deleted.
    pub lacks_start: bool,
    pub(super) incidents: Incidents,
    pub(super) plans: BTreeMap<u64, Planned>,
    /// The call for a plan that has not been made yet.
    pub(super) open_replanning: Option<Replanning>,
    /// The hidden facts that the team has learnt of under the newest plan.
    discovered: BTreeSet<String>,
    pub(super) errors: Vec<ReportedError>,
    /// Whether a goal has arrived after the start.
    pub(super) has_arrivals: bool,
    pub(super) jobs: Vec<JobResult>,
    pub(super) makespan: Option<f64>,
    pub(super) has_missions: bool,
    /// The predicates that say where a robot is, with the index of its argument.
    pub(super) positions: BTreeMap<String, usize>,
    moves: BTreeSet<String>,
    has_world: bool,
    has_timed_literals: bool,
    /// Then the simulator says when a robot is absent, and the deaths of processes do not.
    has_outages: bool,
}

impl History {
    /// Of a whole log. Processes append concurrently, so the lines are sorted first.
    pub fn of(mut lines: Vec<Line>) -> History {
        lines.sort_by_key(|line| line.t);
        let mut history = History::default();
        for Line { t, by, entry } in lines {
            history.learn(t, &by, entry);
        }
        history
    }

    /// Takes the next line. For a step's line, gives the index of that step.
    pub fn learn(&mut self, t: u64, by: &str, entry: Entry) -> Option<usize> {
        // A log may have the ends of threads after the outcome.
        if matches!(entry, Entry::Died { .. }) && self.makespan.is_some() && !self.has_missions {
            return None;
        }
        self.incidents.learn(t, &entry);
        match entry {
            Entry::Begun { step, .. } => return Some(self.step(t, Kind::Open, step)),
            Entry::Applied(step) => return Some(self.step(t, Kind::Working, step)),
            Entry::Aborted { step, .. } => return Some(self.step(t, Kind::Aborted, step)),
            Entry::Task(task) => {
                self.is_household = task.scene.is_some();
                self.moves.extend(self.is_household.then(|| stored::HOUSEHOLD_MOVE.to_owned()));
                for robot in &task.team {
                    self.member(&robot.name);
                }
            }
            Entry::Room(room) if !room.moves.is_empty() => self.moves = BTreeSet::from_iter(room.moves),
            Entry::Map(map) => (self.positions, self.moves) = (map.robot_at, map.moves),
            Entry::World { .. } if !self.has_world => {
                (self.has_world, self.lacks_start) = (true, self.steps.epoch().is_some());
            }
            Entry::TimedLiterals { .. } => self.has_timed_literals = true,
            Entry::Mission(_) => self.has_missions = true,
            Entry::Plan(plan) => self.plan(t, plan),
            Entry::Replanned { why } => {
                let t = self.open_replanning.as_ref().map_or(t, |first| first.t);
                self.open_replanning = Some(Replanning { t, why, discovered: self.discovered.clone() });
            }
            // The first plan knows of all that was seen before it.
            Entry::Belief { change, known, .. } if !self.plans.is_empty() => {
                self.discovered.extend([change.added, change.deleted, known].into_iter().flatten());
            }
            Entry::Fault { .. } => {
                self.errors.push(ReportedError { t, is_of_coordinator: by == "coordinator" })
            }
            Entry::Epoch { epoch, lost, time } => self.open_epoch(epoch, &lost, time),
            Entry::Arrived { time, .. } => {
                self.has_arrivals |= time > 0.0;
                self.steps.postpone_epoch(time);
            }
            Entry::Outcome(outcome) => (self.jobs, self.makespan) = (outcome.jobs, Some(outcome.makespan)),
            Entry::Requested { epoch, step } => {
                let robot = self.names.find(by)?;
                self.members[robot].requested = Some(StepId { epoch, robot, number: step });
            }
            Entry::Refused(refused) if !refused.is_transient() => {
                self.members[self.names.find(&refused.robot)?].requested = None;
            }
            entry => self.follow_presence(entry),
        }
        None
    }

    fn follow_presence(&mut self, entry: Entry) {
        match entry {
            Entry::Outage { member, cause, start, end, .. } => {
                self.has_outages = true;
                self.steps.reach(start);
                let Some(robot) = self.names.find(&member) else { return };
                let (member, span) = (&mut self.members[robot], Span { from: start, to: end });
                member.silences.add(span);
                if cause != OutageCause::Cut {
                    member.standstills.add(span);
                }
            }
            Entry::Killed { robot, time } | Entry::Detected { robot, time } => {
                self.set_absent(&robot, time, true);
            }
            Entry::Returned { robot, time } => self.set_absent(&robot, time, false).is_lost = false,
            Entry::Injected(injected) if !self.has_outages => {
                if let Some((robot, time)) = stored::timed_kill(&injected) {
                    self.set_absent(robot, time, true);
                }
            }
            Entry::Died { name, .. } => drop(self.lose(&name)),
            Entry::Lost { robot, .. } => {
                if let Some(member) = self.lose(&robot) {
                    member.is_lost = true;
                }
            }
            Entry::Started { role, name, .. } if role == "robot" => {
                let robot = self.member(&name);
                if !self.has_outages {
                    self.members[robot].absent.set(self.steps.now(), false);
                }
            }
            _ => {}
        }
    }

    fn member(&mut self, name: &str) -> usize {
        let index = self.names.insert(name);
        self.members.resize_with(self.names.all().len(), Member::default);
        index
    }

    fn set_absent(&mut self, name: &str, time: f64, is_absent: bool) -> &mut Member {
        let robot = self.member(name);
        self.steps.reach(time);
        self.members[robot].absent.set(time, is_absent);
        &mut self.members[robot]
    }

    /// A loss that has no logical time of its own. `None` for a process that is no robot.
    fn lose(&mut self, name: &str) -> Option<&mut Member> {
        let robot = self.names.find(name)?;
        let time = self.time_of(robot);
        let member = &mut self.members[robot];
        if !self.has_outages && !member.absent.lasts() {
            member.absent.set(time, true);
            member.has_untimed_loss = true;
        }
        Some(member)
    }

    fn open_epoch(&mut self, epoch: u64, lost: &[String], time: Option<f64>) {
        self.steps.open_epoch(epoch, time);
        let lost = BTreeSet::from_iter(lost.iter().filter_map(|name| self.names.find(name)));
        let start = self.steps.epoch_start(epoch).min(self.steps.now());
        for (index, member) in self.members.iter_mut().enumerate() {
            let is_fenced = lost.contains(&index);
            if std::mem::replace(&mut member.is_fenced, is_fenced) != is_fenced {
                member.has_untimed_loss |= time.is_none() && member.absent.lasts() != is_fenced;
                member.absent.set(start, is_fenced);
            }
        }
    }

    fn plan(&mut self, t: u64, plan: Plan) {
        self.discovered.clear();
        let planned = self.plans.entry(plan.epoch).or_insert_with(|| Planned { t, ..Planned::default() });
        planned.makespan = planned.makespan.max(plan.makespan);
        planned.replanning = planned.replanning.take().or(self.open_replanning.take());
        for step in &plan.steps {
            let robot = self.names.insert(&step.robot);
            planned.steps.push(StepId { epoch: plan.epoch, robot, number: step.step });
        }
        self.steps.add_plan(plan, &mut self.names);
        self.members.resize_with(self.names.all().len(), Member::default);
    }

    fn step(&mut self, t: u64, kind: Kind, applied: Applied) -> usize {
        let id = StepId { epoch: applied.epoch, robot: self.member(&applied.robot), number: applied.step };
        let index = self.steps.record(id, t, kind, applied, &self.names);
        self.members[id.robot].last_step = Some(index);
        match kind {
            Kind::Working => self.note_travel(index),
            Kind::Aborted => self.postpone_untimed_losses(index),
            Kind::Driving | Kind::Open => {}
        }
        index
    }

    /// A robot is not lost before the end of the step that its loss aborts.
    fn postpone_untimed_losses(&mut self, index: usize) {
        let step = &self.steps.all[index];
        for robot in step.crew() {
            let member = &mut self.members[robot];
            if let Some(Span { from, to: None }) =
                member.absent.0.last_mut().filter(|_| member.has_untimed_loss)
            {
                *from = from.max(step.applied.end);
            }
        }
    }

    fn note_travel(&mut self, index: usize) {
        let step = &mut self.steps.all[index];
        let mut moved = BTreeSet::new();
        if self.is_household && self.moves.iter().any(|it| it.eq_ignore_ascii_case(&step.applied.action)) {
            moved.insert(step.id.robot);
        }
        for fact in &step.applied.change.added {
            let predicate = fact.trim_start_matches('(').split(' ').next().unwrap_or_default();
            let position = self.positions.iter().find(|(name, _)| name.eq_ignore_ascii_case(predicate));
            // The predicate may give the places of loads too.
            moved.extend(position.and_then(|(_, at)| self.names.find(words(fact).1.get(*at)?)));
        }
        let time = Time::from_units(step.active_time());
        for &robot in &moved {
            self.members[robot].travel = self.members[robot].travel + time;
        }
        if moved.remove(&step.id.robot) {
            step.kind = Kind::Driving;
            if !self.moves.contains(&step.applied.action) {
                self.moves.insert(step.applied.action.clone());
            }
        }
        step.passengers = Vec::from_iter(moved);
    }

    /// Whether an action takes its robot to another place, for a step that has not shown that.
    pub fn is_move(&self, action: &str) -> bool {
        self.moves.contains(action)
    }

    /// For each step, why it began no earlier.
    pub fn delays(&self) -> Vec<Delay> {
        self.steps.delays(&self.names, |time| self.returning(time).is_some())
    }

    /// A robot whose outage ends at this logical time.
    pub fn returning(&self, time: f64) -> Option<usize> {
        let ends = |silences: &Spans| silences.contains(time - SIMULTANEOUS) && !silences.contains(time);
        self.members.iter().position(|member| ends(&member.silences))
    }

    /// The logical time of the first step that is known.
    pub fn start(&self) -> f64 {
        let starts = self.steps.all.iter().filter(|_| self.lacks_start).map(|step| step.applied.start);
        starts.reduce(f64::min).unwrap_or(0.0)
    }

    /// The steps of the newest plan, in its order.
    pub fn last_plan(&self) -> impl Iterator<Item = (StepId, &PlannedStep)> {
        let ids = self.plans.values().next_back().into_iter().flat_map(|plan| &plan.steps);
        ids.map(|id| (*id, &self.steps.planned[id]))
    }

    pub(super) fn last_step(&self, robot: usize) -> Option<&Step> {
        self.members[robot].last_step.map(|index| &self.steps.all[index])
    }

    /// The robot's first step of the current plan that has not begun.
    pub(super) fn next_step(&self, robot: usize) -> Option<(StepId, &PlannedStep)> {
        let epoch = self.steps.epoch().unwrap_or(0);
        let begun =
            self.last_step(robot).filter(|step| step.id.epoch == epoch).map_or(0, |step| step.id.number);
        let id = StepId { epoch, robot, number: begun + 1 };
        Some((id, self.steps.planned.get(&id)?))
    }

    /// The step that a robot is taking although the simulator has not logged its begin, with that logical time. A simulated
    /// step that takes real time is logged only when it ends.
    pub fn held_step(&self, robot: usize) -> Option<(&PlannedStep, f64)> {
        let ((id, planned), member) = (self.next_step(robot)?, &self.members[robot]);
        let is_requested = member.requested.is_some_and(|it| it.epoch == id.epoch && it.number >= id.number);
        let is_free =
            !member.absent.lasts() && self.last_step(robot).is_none_or(|step| step.kind != Kind::Open);
        let is_due = self.steps.epoch_start(id.epoch) + planned.start <= self.steps.now() + SIMULTANEOUS;
        if !is_requested || !is_free || self.has_timed_literals && !is_due {
            return None;
        }
        let mut start = self.time_of(robot);
        for gate in self.steps.gates(id, &self.names) {
            start = start.max(self.steps.find(gate).filter(|step| step.is_done())?.applied.end);
        }
        Some((planned, start))
    }

    /// Robots need not keep to a common clock: one with steps left is as far as its own last step.
    fn time_of(&self, robot: usize) -> f64 {
        let Some((next, _)) = self.next_step(robot) else { return self.steps.now() };
        let own = self.last_step(robot).map_or(0.0, |step| step.applied.end);
        own.max(self.steps.epoch_start(next.epoch)).min(self.steps.now())
    }
}
