//! A run as its event log tells it, built up line by line.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::record::{Applied, Change, Entry, Line, Plan, Room, StepEntry};
use lamma_team::record::internal::MapEntry;
use serde_json::Value;

use super::beliefs::Beliefs;
use super::facts::{Arrival, Facts, Spans};
use super::household;
use super::log::RawLine;
use super::missions::Missions;
use super::motion::{Motion, Move, Predicates};
use super::names::{Names, words};
use super::notes::Notes;
use super::resources::Resources;
use super::restrictions::{Moment, Restrictions};
use super::site::Site;
use super::steps::{Kind, Step, StepId, Steps};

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
    /// The starts of processes and the end of the run.
    pub lifecycle: Vec<Line>,
    pub is_household: bool,
    /// Whether the first steps were in log files that are deleted.
    pub lacks_start: bool,
    room: Option<Room>,
    phase: Option<(String, u64)>,
    epoch: Option<u64>,
    has_map: bool,
    has_world: bool,
}

impl Run {
    pub fn with_missions(missions: Missions) -> Run {
        Run { missions, ..Run::default() }
    }

    /// The logical time of the first step that is known.
    pub fn start(&self) -> f64 {
        let starts = self.steps.all.iter().filter(|_| self.lacks_start).map(|step| step.applied.start);
        starts.reduce(f64::min).unwrap_or(0.0)
    }

    /// A line that lacks what its kind needs is skipped.
    pub(super) fn learn(&mut self, line: &RawLine) -> Option<()> {
        let now = self.steps.now();
        match line.kind.as_str() {
            "begun" => self.step(line.t, Kind::Open, line.parse()?),
            "applied" => self.step(line.t, Kind::Working, line.parse()?),
            "aborted" => {
                self.step(line.t, Kind::Aborted, line.parse()?);
                self.failure(&line.kind, line.parse()?);
            }
            "observed" => self.observed(&line.parse()?),
            "happened" => {
                self.change(now, &line.parse()?);
                self.happened(line.parse()?);
            }
            "numbers" => self.sample(line.parse()?),
            "truth" | "belief" => self.beliefs.learn(now, line.parse()?, &mut self.facts),
            "plan" => self.plan(line.t, line.parse()?),
            "map" => self.map(line.parse()?),
            "room" => self.room = line.parse(),
            "world" | "epoch" | "phase" | "started" => self.entry(line.parse()?),
            "task" | "end" => {
                self.entry(line.parse()?);
                self.notes.replace(&line.kind, line.parse()?);
            }
            "understood" => {
                self.facts.pursue(now, &self.missions.wanted(line.parse()?));
                self.notes.replace(&line.kind, line.parse()?);
            }
            "arrived" => {
                let arrival: Arrival = line.parse()?;
                self.facts.arrive(&arrival);
                self.steps.postpone_epoch(arrival.time);
                self.notes.add(&line.kind, line.parse()?);
            }
            "restrictions" => {
                self.restrictions.update(Moment { logical: now, wall_us: line.t }, line.parse()?)
            }
            "mission" => {
                let status: Value = line.parse()?;
                self.missions.update(&status);
                if !self.missions.any_open() {
                    self.facts.drop_goals(now);
                } else if let Some(wanted) = self.missions.wanted_after(&status) {
                    self.facts.pursue(now, &wanted);
                }
            }
            // Logs up to 15a6256 have the ends of threads after the outcome.
            "died" if self.notes.has("outcome") && !self.missions.exist() => return None,
            "lost" | "died" | "refused" | "in_doubt" | "injected" | "replanned" => {
                self.failure(&line.kind, line.parse()?);
            }
            "awarded" | "model" | "stage" | "deviation" => self.notes.add(&line.kind, line.parse()?),
            "begin" | "outcome" | "read_back" | "world_end" | "timed_literals" | "metrics" => {
                self.notes.replace(&line.kind, line.parse()?)
            }
            _ => return None,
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

    fn entry(&mut self, line: Line) {
        let now = self.steps.now();
        match &line.entry {
            Entry::Task(task) => {
                self.is_household = task.scene.is_some();
                for robot in &task.team {
                    self.robot(&robot.name);
                }
            }
            Entry::World { facts, .. } if !self.has_world => {
                self.has_world = true;
                self.lacks_start = self.epoch.is_some();
                if let Some(room) = self.room.take() {
                    self.motion = Some(household::motion(&room, facts, self.robots.len()));
                }
                facts.iter().for_each(|fact| self.resources.start_with_fact(fact, &self.robot_names));
                self.change(now, &Change { added: facts.clone(), deleted: Vec::new() });
            }
            // A resumed team may have new objects.
            Entry::World { facts, .. } => {
                self.change(now, &Change { added: facts.clone(), deleted: Vec::new() })
            }
            Entry::Epoch { epoch, lost } => self.open_epoch(*epoch, lost),
            Entry::Phase { phase } => self.enter_phase(phase, line.t),
            Entry::Started { role, name, restarts, .. } => {
                self.notes.remove("end");
                if role == "robot" {
                    let robot = self.robot(name);
                    self.robots[robot].absent.set(now, false);
                    self.robots[robot].removed = None;
                }
                if *restarts > 0 {
                    self.notes.add("started", serde_json::to_value(&line).unwrap_or_default());
                }
                self.lifecycle.push(line);
            }
            Entry::End { .. } => {
                self.enter_phase("", line.t);
                self.lifecycle.push(line);
            }
            _ => {}
        }
    }

    fn open_epoch(&mut self, epoch: u64, lost: &[String]) {
        self.epoch = Some(epoch);
        self.steps.open_epoch(epoch);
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

    fn sample(&mut self, entry: StepEntry) {
        if let StepEntry::Numbers { time, values } = entry {
            for (term, value) in values {
                self.resources.start_with_number(&term, value, &self.robot_names);
                self.numbers.entry(term).or_default().push((time, value));
            }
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
    pub fn has_steps_left(&self, robot: usize) -> bool {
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
    fn failure(&mut self, kind: &str, mut line: Value) {
        // These refusals pass by themselves.
        if kind == "refused" && ["too_early", "stale_epoch"].iter().any(|cause| line["cause"] == *cause) {
            return;
        }
        let robot =
            line["robot"].as_str().or(line["name"].as_str()).and_then(|name| self.robot_names.find(name));
        let at = robot.map_or(self.steps.now(), |robot| self.time_of(robot));
        line["at"] = at.into();
        match (kind, robot.map(|robot| &mut self.robots[robot])) {
            ("lost" | "died", Some(robot)) => {
                robot.absent.set(at, true);
                line["steps_done"] = robot.steps_done.into();
            }
            ("aborted", Some(robot)) => line["of_loss"] = robot.absent.lasts().into(),
            _ => {}
        }
        self.notes.add(kind, line);
    }

    fn happened(&mut self, mut line: Value) {
        let what = line["what"].as_str().unwrap_or_default().to_owned();
        // A timed literal, `at 150 (…)`, is part of the task.
        if what.starts_with("at ") {
            return;
        }
        let is_absent =
            |name: &&str| self.robot_names.find(name).is_some_and(|r| self.robots[r].absent.lasts());
        if let Some(robot) = words(&what).1.into_iter().next().filter(is_absent) {
            line["of_loss"] = robot.into();
        }
        self.notes.add("happened", line);
    }
}
