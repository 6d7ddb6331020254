//! What a report shows of a run besides its account, built up line by line: facts, places, missions and notes.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::record::{Change, Entry, MapEntry, RawLine, Room, StageEntry};
use lamma_team::account::{History, Kind, words};
use serde_json::Value;

use super::beliefs::Beliefs;
use super::facts::Facts;
use super::household;
use super::missions::Missions;
use super::motion::{Motion, Move, Predicates};
use super::notes::Notes;
use super::resources::Resources;
use super::restrictions::{Moment, Restrictions};
use super::site::Site;
use crate::look::lifecycle::Lifecycle;

/// Where a step's robot is when the step begins, and when it ends.
#[derive(Clone, Copy, Default)]
pub(crate) struct Whereabouts {
    pub origin: Option<usize>,
    pub place: Option<usize>,
}

#[derive(Default)]
pub(crate) struct Run {
    pub history: History,
    /// For each step.
    pub whereabouts: Vec<Whereabouts>,
    /// For each robot: when it was taken out of a standing team.
    pub removals: Vec<Option<f64>>,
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
    room: Option<Room>,
    phase: Option<(String, u64)>,
    has_map: bool,
    has_world: bool,
}

impl Run {
    pub(crate) fn with_missions(missions: Missions) -> Run {
        Run { missions, ..Run::default() }
    }

    /// `None` for a line that no report shows, or that lacks what its kind needs.
    pub(super) fn learn(&mut self, line: &RawLine) -> Option<()> {
        let entry = line.entry()?;
        self.lifecycle.learn(&entry);
        self.note(line, &entry)?;
        // The history keeps only a step's net change.
        let change = match &entry {
            Entry::Begun { step, .. } | Entry::Applied(step) | Entry::Aborted { step, .. } => {
                step.change.clone()
            }
            _ => Change::default(),
        };
        let step = self.history.learn(line.t, &line.by, entry);
        self.admit_robots();
        if let Some(index) = step {
            self.step(index, &change);
        }
        Some(())
    }

    fn note(&mut self, line: &RawLine, entry: &Entry) -> Option<()> {
        let (t, now) = (line.t, self.history.steps.now());
        match entry {
            Entry::Observed { change, .. } => self.observed(change),
            Entry::Happened { event, time } => {
                self.change(time.map_or(now, |time| time.max(now)), &event.change)
            }
            Entry::Numbers { time, values } => self.sample(*time, values),
            Entry::Truth { facts } => self.beliefs.start(now, facts.clone(), &mut self.facts),
            Entry::Belief { time, change, unknown, known } => {
                self.beliefs.change(
                    *time,
                    change,
                    &Change { added: unknown.clone(), deleted: known.clone() },
                );
            }
            Entry::Map(map) => self.map(map),
            Entry::Room(room) => self.room = Some(room.clone()),
            Entry::World { facts, .. } => self.world(facts),
            Entry::Phase { phase } => self.enter_phase(phase, t),
            Entry::Started { name, .. } => {
                self.notes.remove("end");
                if let Some(robot) = self.history.names.find(name) {
                    self.removals[robot] = None;
                }
            }
            Entry::End { .. } => {
                self.enter_phase("", t);
                self.notes.replace(line.json()?);
            }
            Entry::Understood(understood) => {
                self.facts.pursue(now, &self.missions.wanted(understood.clone()));
                self.notes.replace(line.json()?);
            }
            Entry::Arrived { time, goal, .. } => {
                self.facts.arrive(*time, goal, &self.history.names);
                self.notes.add("arrived", || line.json());
            }
            Entry::Restrictions { restrictions } => {
                self.restrictions.update(Moment { logical: now, wall_us: t }, restrictions.clone());
            }
            Entry::Mission(_) => self.mission(&line.json()?),
            Entry::OpenJobs { jobs } => self.missions.open_jobs.clone_from(jobs),
            Entry::Stage(stage) => self.stage(line, stage),
            Entry::Awarded(_) | Entry::Model(_) | Entry::Deviation { .. } | Entry::Replanned { .. } => {
                self.notes.add(line.kind(), || line.json());
            }
            Entry::Begin(_)
            | Entry::Task(_)
            | Entry::Outcome(_)
            | Entry::ReadBack { .. }
            | Entry::WorldEnd(_)
            | Entry::TimedLiterals { .. }
            | Entry::Metrics(_) => self.notes.replace(line.json()?),
            // The account has these.
            Entry::Aborted { .. }
            | Entry::Applied(_)
            | Entry::Begun { .. }
            | Entry::Detected { .. }
            | Entry::Died { .. }
            | Entry::Epoch { .. }
            | Entry::InDoubt { .. }
            | Entry::Injected(_)
            | Entry::Killed { .. }
            | Entry::Lost { .. }
            | Entry::Outage { .. }
            | Entry::Plan(_)
            | Entry::Refused(_)
            | Entry::Requested { .. }
            | Entry::Returned { .. } => {}
            // Every kind is named, so that a new one is not forgotten here.
            Entry::Fault { .. }
            | Entry::Heard { .. }
            | Entry::Note { .. }
            | Entry::Ordered { .. }
            | Entry::Planned { .. }
            | Entry::Progress { .. }
            | Entry::Removed { .. }
            | Entry::Unknown => return None,
        }
        Some(())
    }

    fn admit_robots(&mut self) {
        for (index, name) in self.history.names.all().iter().enumerate().skip(self.removals.len()) {
            self.removals.push(None);
            if let Some(motion) = &mut self.motion {
                motion.becomes_robot(name, index, self.history.steps.now());
            }
        }
    }

    /// A stage counts its makespan from the start of its epoch. The note has the logical time at which its plan ends.
    fn stage(&mut self, line: &RawLine, stage: &StageEntry) {
        let steps = &self.history.steps;
        let start = steps.epoch().map_or(Some(0.0), |epoch| steps.stated_start(epoch));
        let end = start.zip(stage.makespan).map(|(start, makespan)| start + makespan);
        self.notes.add("stage", || {
            let mut note = line.json()?;
            note["end"] = end.into();
            Some(note)
        });
    }

    /// A resumed team writes the world state again, and may have new objects.
    fn world(&mut self, facts: &[String]) {
        if !std::mem::replace(&mut self.has_world, true) {
            if let Some(room) = self.room.take() {
                self.motion = Some(household::motion(&room, facts, self.history.members.len()));
            }
            facts.iter().for_each(|fact| self.resources.start_with_fact(fact, &self.history.names));
        }
        self.change(self.history.steps.now(), &Change { added: facts.to_vec(), deleted: Vec::new() });
    }

    fn mission(&mut self, status: &Value) {
        self.missions.update(status);
        if !self.missions.any_open() {
            self.facts.drop_goals(self.history.steps.now());
        } else if let Some(wanted) = self.missions.wanted_after(status) {
            self.facts.pursue(self.history.steps.now(), &wanted);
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

    fn map(&mut self, map: &MapEntry) {
        // A team that is resumed writes its map again.
        if std::mem::replace(&mut self.has_map, true) {
            return;
        }
        let predicates = Predicates {
            robot_at: map.robot_at.clone(),
            object_at: map.object_at.clone(),
            load_at: map.load_at.clone(),
            grippers: map
                .grippers
                .iter()
                .map(|(gripper, robot)| (gripper.to_lowercase(), robot.clone()))
                .collect(),
            loads_ride: map.loads_ride,
            nested: false,
        };
        self.motion = Site::of_map(map).map(|site| Motion::new(site, predicates));
        self.resources = Resources::new(&map.resources);
        self.batteries.clone_from(&map.batteries);
        self.change(0.0, &Change { added: map.facts.clone(), deleted: Vec::new() });
    }

    fn sample(&mut self, time: f64, values: &BTreeMap<String, f64>) {
        for (term, &value) in values {
            self.resources.start_with_number(term, value, &self.history.names);
            self.numbers.entry(term.clone()).or_default().push((time, value));
        }
    }

    /// A robot is removed when an observation takes the last fact about it.
    fn observed(&mut self, change: &Change) {
        let now = self.history.steps.now();
        self.change(now, change);
        let (facts, names) = (change.deleted.iter().chain(&change.added), &self.history.names);
        let named =
            BTreeSet::from_iter(facts.flat_map(|fact| words(fact).1).filter_map(|arg| names.find(arg)));
        for robot in named {
            self.removals[robot] = (!self.facts.mention(&names.all()[robot])).then_some(now);
        }
    }

    /// A change that is no step's.
    fn change(&mut self, time: f64, change: &Change) {
        self.facts.apply(time, change);
        if let Some(motion) = &mut self.motion {
            motion.apply(time, time, change, &self.history.names);
        }
    }

    /// `change` is that of the step's begin or of its end, whichever has just been read.
    fn step(&mut self, index: usize, change: &Change) {
        let (step, names) = (&self.history.steps.all[index], &self.history.names);
        let (robot, start, end) = (step.id.robot, step.applied.start, step.applied.end);
        self.facts.apply(if step.kind == Kind::Open { start } else { end }, change);
        self.removals[robot] = None;
        self.resources.apply(index, start, end, change, names);
        self.whereabouts.resize_with(self.history.steps.all.len(), Whereabouts::default);
        let Some(motion) = self.motion.as_mut().filter(|_| step.kind != Kind::Open) else { return };
        let origin = motion.place_of_robot(robot);
        let destination = household::destination(motion, &step.applied).filter(|_| self.history.is_household);
        if let Some(place) = destination.filter(|_| step.is_done()) {
            motion.move_robot(robot, Move::new(start, end, place));
        }
        if step.kind == Kind::Aborted
            && self.history.is_move(&step.applied.action)
            && !self.history.is_household
        {
            let stood: f64 =
                self.history.members[robot].standstills.within(start, end).map(|(a, b)| b - a).sum();
            let share = (end - start - stood) / step.full_duration();
            if share > 0.0 {
                motion.abort_move(robot, &step.applied, share.min(1.0));
            }
        }
        motion.apply(start, end, &step.applied.change, names);
        self.whereabouts[index] = Whereabouts { origin, place: motion.place_of_robot(robot) };
    }
}
