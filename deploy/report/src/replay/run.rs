//! A run as its event log tells it, built up line by line.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::record::{Applied, Change, Entry, MapEntry, Plan, RawLine, Refused, Room};
use serde_json::Value;

use super::beliefs::Beliefs;
use super::facts::{Facts, Spans};
use super::household;
use super::missions::Missions;
use super::motion::{Motion, Move, Predicates};
use super::names::{Names, words};
use super::notes::Notes;
use super::resources::Resources;
use super::restrictions::{Moment, Restrictions};
use super::site::Site;
use super::steps::{Kind, Step, StepId, Steps};
use crate::look::lifecycle::Lifecycle;

#[derive(Clone, Default)]
pub(crate) struct Robot {
    /// When it was dead or counted as lost.
    pub absent: Spans,
    /// When it was taken out of a standing team.
    pub removed: Option<f64>,
    /// Whether the current epoch counts it as lost.
    fenced: bool,
    last_step: Option<usize>,
    steps_done: usize,
}

#[derive(Default)]
pub(crate) struct Run {
    pub robot_names: Names,
    pub robots: Vec<Robot>,
    pub steps: Steps,
    pub facts: Facts,
    pub beliefs: Beliefs,
    /// `None` in a world without places.
    pub motion: Option<Motion>,
    pub resources: Resources,
    /// The functions of a robot that are its charge.
    pub batteries: Vec<String>,
    /// Samples of time and value, by function term.
    pub numbers: BTreeMap<String, Vec<(f64, f64)>>,
    pub missions: Missions,
    pub restrictions: Restrictions,
    pub notes: Notes,
    /// Microseconds in each phase of the coordinator.
    pub phases: Vec<(String, u64)>,
    pub lifecycle: Lifecycle,
    pub is_household: bool,
    /// Whether the first steps were in log files that are deleted.
    pub lacks_start: bool,
    room: Option<Room>,
    phase: Option<(String, u64)>,
    epoch: Option<u64>,
    has_map: bool,
    has_world: bool,
    /// Then the simulator says when a robot is absent, and the deaths of processes do not.
    has_outages: bool,
    /// The last time at which an outage has changed the team.
    team_changed_at: f64,
}

impl Run {
    pub(crate) fn with_missions(missions: Missions) -> Run {
        Run { missions, ..Run::default() }
    }

    /// The logical time of the first step that is known.
    pub fn start(&self) -> f64 {
        let starts = self.steps.all.iter().filter(|_| self.lacks_start).map(|step| step.applied.start);
        starts.reduce(f64::min).unwrap_or(0.0)
    }

    /// `None` for a line that no report shows, or that lacks what its kind needs.
    pub(super) fn learn(&mut self, line: &RawLine) -> Option<()> {
        let (t, now, entry) = (line.t, self.steps.now(), line.entry()?);
        self.lifecycle.learn(&entry);
        match entry {
            Entry::Begun { step, .. } => self.step(t, Kind::Open, step),
            Entry::Applied(step) => self.step(t, Kind::Working, step),
            Entry::Aborted { step, .. } => {
                let robot = self.robot(&step.robot);
                self.step(t, Kind::Aborted, step);
                let mut note = line.json()?;
                note["of_loss"] = self.robots[robot].absent.lasts().into();
                self.failure(Some(robot), note);
            }
            Entry::Observed { change, .. } => self.observed(&change),
            Entry::Happened { event, time } => {
                self.change(time.map_or(now, |time| time.max(now)), &event.change);
                let mut note = line.json()?;
                if let Some(time) = time {
                    note["at"] = time.into();
                }
                self.happened(&event.what, note);
            }
            Entry::Outage { .. } => {
                self.has_outages = true;
                self.notes.add(line.json()?);
            }
            Entry::Detected { robot, time } => self.absence(&robot, time, true, line.json()?),
            Entry::Returned { robot, time } => self.absence(&robot, time, false, line.json()?),
            Entry::Numbers { time, values } => self.sample(time, values),
            Entry::Truth { facts } => self.beliefs.start(now, facts, &mut self.facts),
            Entry::Belief { time, change, unknown, known } => {
                self.beliefs.change(time, &change, &Change { added: unknown, deleted: known });
            }
            Entry::Plan(plan) => self.plan(t, plan),
            Entry::Map(map) => self.map(*map),
            Entry::Room(room) => self.room = Some(room),
            Entry::World { facts, .. } => self.world(facts),
            Entry::Epoch { epoch, lost } => self.open_epoch(epoch, &lost),
            Entry::Phase { phase } => self.enter_phase(&phase, t),
            Entry::Started { role, name, restarts, .. } => {
                self.started(&role, &name);
                if restarts > 0 {
                    self.notes.add(line.json()?);
                }
            }
            Entry::Task(task) => {
                self.is_household = task.scene.is_some();
                for robot in &task.team {
                    self.robot(&robot.name);
                }
                self.notes.replace(line.json()?);
            }
            Entry::End { .. } => {
                self.enter_phase("", t);
                self.notes.replace(line.json()?);
            }
            Entry::Understood(understood) => {
                self.facts.pursue(now, &self.missions.wanted(understood));
                self.notes.replace(line.json()?);
            }
            Entry::Arrived { time, goal, .. } => {
                self.facts.arrive(time, &goal);
                self.steps.postpone_epoch(time);
                self.notes.add(line.json()?);
            }
            Entry::Restrictions { restrictions } => {
                self.restrictions.update(Moment { logical: now, wall_us: t }, restrictions);
            }
            Entry::Mission(_) => self.mission(&line.json()?),
            // A log may have the ends of threads after the outcome.
            Entry::Died { .. } if self.notes.has("outcome") && !self.missions.exist() => return None,
            Entry::Died { name, .. } | Entry::Lost { robot: name, .. } => self.loss(&name, line.json()?),
            // These refusals pass by themselves.
            Entry::Refused(refused) if matches!(refused.cause.as_str(), "too_early" | "stale_epoch") => {}
            Entry::Refused(Refused { robot, .. }) | Entry::InDoubt { robot, .. } => {
                self.failure(self.robot_names.find(&robot), line.json()?);
            }
            Entry::Injected(_) | Entry::Replanned { .. } => self.failure(None, line.json()?),
            Entry::Awarded(_) | Entry::Model(_) | Entry::Stage(_) | Entry::Deviation { .. } => {
                self.notes.add(line.json()?);
            }
            Entry::Begin(_)
            | Entry::Outcome(_)
            | Entry::ReadBack { .. }
            | Entry::WorldEnd(_)
            | Entry::TimedLiterals { .. }
            | Entry::Metrics(_) => self.notes.replace(line.json()?),
            // Every kind is named, so that a new one is not forgotten here.
            Entry::Fault { .. }
            | Entry::Heard { .. }
            | Entry::Note { .. }
            | Entry::Ordered { .. }
            | Entry::Planned { .. }
            | Entry::Progress { .. }
            | Entry::Removed { .. }
            | Entry::Requested { .. }
            | Entry::Unknown => return None,
        }
        Some(())
    }

    fn robot(&mut self, name: &str) -> usize {
        let index = self.robot_names.insert(name);
        if index >= self.robots.len() {
            self.robots.resize_with(index + 1, Robot::default);
            if let Some(motion) = &mut self.motion {
                motion.becomes_robot(name, index, self.steps.now());
            }
        }
        index
    }

    /// A resumed team writes the world state again, and may have new objects.
    fn world(&mut self, facts: Vec<String>) {
        if !std::mem::replace(&mut self.has_world, true) {
            self.lacks_start = self.epoch.is_some();
            if let Some(room) = self.room.take() {
                self.motion = Some(household::motion(&room, &facts, self.robots.len()));
            }
            facts.iter().for_each(|fact| self.resources.start_with_fact(fact, &self.robot_names));
        }
        self.change(self.steps.now(), &Change { added: facts, deleted: Vec::new() });
    }

    fn started(&mut self, role: &str, name: &str) {
        self.notes.remove("end");
        if role == "robot" {
            let robot = self.robot(name);
            if !self.has_outages {
                self.robots[robot].absent.set(self.steps.now(), false);
            }
            self.robots[robot].removed = None;
        }
    }

    fn mission(&mut self, status: &Value) {
        self.missions.update(status);
        if !self.missions.any_open() {
            self.facts.drop_goals(self.steps.now());
        } else if let Some(wanted) = self.missions.wanted_after(status) {
            self.facts.pursue(self.steps.now(), &wanted);
        }
    }

    fn open_epoch(&mut self, epoch: u64, lost: &[String]) {
        self.epoch = Some(epoch);
        self.steps.open_epoch(epoch);
        self.steps.postpone_epoch(self.team_changed_at);
        let lost: Vec<usize> = lost.iter().filter_map(|name| self.robot_names.find(name)).collect();
        for (index, robot) in self.robots.iter_mut().enumerate() {
            let fenced = lost.contains(&index);
            if fenced != robot.fenced {
                robot.fenced = fenced;
                robot.absent.set(self.steps.now(), fenced);
            }
        }
    }

    /// An empty name ends the last phase.
    fn enter_phase(&mut self, name: &str, t: u64) {
        let name = if name == "finished" { "ending" } else { name };
        let (left, since) = self.phase.replace((name.into(), t)).unwrap_or(("starting".into(), 0));
        match self.phases.iter_mut().find(|(known, _)| *known == left) {
            Some((_, spent)) => *spent += t.saturating_sub(since),
            None if left.is_empty() => {}
            None => self.phases.push((left, t.saturating_sub(since))),
        }
    }

    fn map(&mut self, map: MapEntry) {
        // A team that is resumed writes its map again.
        if std::mem::replace(&mut self.has_map, true) {
            return;
        }
        let site = Site::of_map(&map);
        let predicates = Predicates {
            robot_at: map.robot_at,
            object_at: map.object_at,
            load_at: map.load_at,
            grippers: map
                .grippers
                .into_iter()
                .map(|(gripper, robot)| (gripper.to_lowercase(), robot))
                .collect(),
            loads_ride: map.loads_ride,
            nested: false,
        };
        self.motion = site.map(|site| Motion::new(site, predicates));
        self.resources = Resources::new(&map.resources);
        self.batteries = map.batteries;
        self.change(0.0, &Change { added: map.facts, deleted: Vec::new() });
    }

    fn plan(&mut self, t: u64, plan: Plan) {
        self.notes.add_plan(t, &plan);
        self.steps.add_plan(plan, &mut self.robot_names);
        self.robots.resize_with(self.robot_names.all().len(), Robot::default);
    }

    fn sample(&mut self, time: f64, values: BTreeMap<String, f64>) {
        for (term, value) in values {
            self.resources.start_with_number(&term, value, &self.robot_names);
            self.numbers.entry(term).or_default().push((time, value));
        }
    }

    /// A robot is removed when an observation takes the last fact about it.
    fn observed(&mut self, change: &Change) {
        let now = self.steps.now();
        self.change(now, change);
        let facts = change.deleted.iter().chain(&change.added);
        let named: BTreeSet<usize> =
            facts.flat_map(|fact| words(fact).1).filter_map(|arg| self.robot_names.find(arg)).collect();
        for robot in named {
            self.robots[robot].removed = (!self.facts.mention(&self.robot_names.all()[robot])).then_some(now);
        }
    }

    /// A change that is no step's.
    fn change(&mut self, time: f64, change: &Change) {
        self.facts.apply(time, change);
        if let Some(motion) = &mut self.motion {
            motion.apply(time, time, change, &self.robot_names);
        }
    }

    fn step(&mut self, t: u64, kind: Kind, applied: Applied) {
        let robot = self.robot(&applied.robot);
        let (start, end, change) = (applied.start, applied.end, applied.change.clone());
        let index = self.steps.record(robot, t, kind, applied);
        let time = if kind == Kind::Open { start } else { end };
        self.facts.apply(time, &change);
        self.robots[robot].last_step = Some(index);
        self.robots[robot].removed = None;
        let step = &mut self.steps.all[index];
        self.resources.apply(index, start, end, &change, &self.robot_names);
        if kind == Kind::Working {
            self.notes.count("applied");
            self.robots[robot].steps_done += 1;
        }
        let Some(motion) = self.motion.as_mut().filter(|_| kind != Kind::Open) else { return };
        step.origin = motion.place_of_robot(robot);
        let destination = household::destination(motion, &step.applied).filter(|_| self.is_household);
        if let Some(place) = destination.filter(|_| kind == Kind::Working) {
            motion.move_robot(robot, Move { start, end, place });
        }
        motion.apply(start, end, &step.applied.change, &self.robot_names);
        step.place = motion.place_of_robot(robot);
        if kind == Kind::Working && (step.place != step.origin || destination.is_some()) {
            step.kind = Kind::Driving;
        }
    }

    fn last_step(&self, robot: usize) -> Option<&Step> {
        self.robots[robot].last_step.map(|index| &self.steps.all[index])
    }

    /// Whether the current plan has a step of the robot that has not begun.
    pub(crate) fn has_steps_left(&self, robot: usize) -> bool {
        let epoch = self.epoch.unwrap_or(0);
        let begun =
            self.last_step(robot).filter(|step| step.id.epoch == epoch).map_or(0, |step| step.id.number);
        self.steps.planned.contains_key(&StepId { epoch, robot, number: begun + 1 })
    }

    /// Robots do not keep to a common clock: one with steps left is as far as its own last step.
    fn time_of(&self, robot: usize) -> f64 {
        if !self.has_steps_left(robot) {
            return self.steps.now();
        }
        let own = self.last_step(robot).map_or(0.0, |step| step.applied.end);
        own.max(self.steps.epoch_start(self.epoch.unwrap_or(0))).min(self.steps.now())
    }

    /// Notes the line with its logical time as `at`.
    fn failure(&mut self, robot: Option<usize>, mut line: Value) {
        let at = robot.map_or(self.steps.now(), |robot| self.time_of(robot));
        line["at"] = at.max(self.team_changed_at).into();
        self.notes.add(line);
    }

    /// A silent robot is lost, or returns.
    fn absence(&mut self, name: &str, time: f64, is_absent: bool, line: Value) {
        let robot = self.robot(name);
        self.robots[robot].absent.set(time, is_absent);
        self.team_changed_at = time;
        self.notes.add(line);
    }

    /// `name` is that of a robot or of another process.
    fn loss(&mut self, name: &str, mut line: Value) {
        let robot = self.robot_names.find(name);
        if let Some(robot) = robot {
            if !self.has_outages {
                let at = self.time_of(robot);
                self.robots[robot].absent.set(at, true);
            }
            line["steps_done"] = self.robots[robot].steps_done.into();
        }
        self.failure(robot, line);
    }

    fn happened(&mut self, what: &str, mut line: Value) {
        // A timed literal, `at 150 (…)`, is part of the task.
        if what.starts_with("at ") {
            return;
        }
        let is_absent =
            |name: &&str| self.robot_names.find(name).is_some_and(|r| self.robots[r].absent.lasts());
        if let Some(robot) = words(what).1.into_iter().next().filter(is_absent) {
            line["of_loss"] = robot.into();
        }
        self.notes.add(line);
    }
}
