//! The dispatcher's state, and what its caller can change and ask.

use std::collections::{BTreeMap, BTreeSet};

use lamma_schedule::Random;

use crate::floor::Floor;
use crate::guidance::Flows;
use crate::ids::{JobId, Place, RobotId};
use crate::job::{Begun, Entry, Job, Purpose, Stop, Tier, Urgency, Visit};
use crate::roadmap::{Roadmap, Time};
use crate::robot::{Duty, Position, Robot};

/// Jobs are assigned again after so many steps for each robot, even if nothing else has changed.
const REASSIGN_STEPS: u64 = 4;
/// After changes they are assigned at most so often while each robot takes one step.
const ASSIGNMENTS_PER_STEP: u64 = 4;
/// A robot is stalled if it gets no closer to its next visit during so many steps for each robot.
const STALL_STEPS: u64 = 150;
/// Rounds without a step before robots that all stand count as stalled. Ties are broken differently in each.
const IDLE_ROUNDS: usize = 4;

/// How a job stands.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Prospect {
    /// A robot has it on its agenda, and ends it in about this time.
    Assigned(RobotId, Time),
    /// It waits for a robot.
    Waiting,
    /// No robot on duty that may do it can get to its places.
    Unreachable,
    /// Its way leads through a place that is closed for now.
    Closed,
    /// None of those that can has the charge for it.
    OutOfRange,
}

/// Jobs, robots and their map.
pub struct Dispatcher {
    pub(crate) roadmap: Roadmap,
    pub(crate) robots: Vec<Robot>,
    pub(crate) jobs: BTreeMap<JobId, Entry>,
    /// By place.
    pub(crate) occupants: Vec<Vec<RobotId>>,
    /// By place: the last robot to leave it, and how many steps it has done by then.
    pub(crate) departures: Vec<Option<(RobotId, usize)>>,
    pub(crate) flows: Flows,
    /// Whether robots can be in each other's way.
    pub(crate) has_traffic: bool,
    pub(crate) random: Random,
    /// All steps so far.
    pub(crate) steps: u64,
    /// That count when jobs were last assigned.
    assigned_at: u64,
    /// Something has changed since.
    has_changes: bool,
    /// That count when any robot last did some work, or a job was added.
    worked_at: u64,
    is_at_standstill: bool,
}

impl Dispatcher {
    /// A dispatcher for robots that move on these graphs of the map. They are all out, and nowhere.
    pub fn new(roadmap: Roadmap, graphs: &[usize]) -> Dispatcher {
        let places = roadmap.places();
        Dispatcher {
            has_traffic: !roadmap.zones.is_empty()
                || (0..places).any(|place| roadmap.capacity(place) < graphs.len()),
            roadmap,
            robots: graphs
                .iter()
                .map(|&graph| Robot {
                    graph,
                    open_graph: graph,
                    pace: 1.0,
                    charge: f64::INFINITY,
                    ..Robot::default()
                })
                .collect(),
            jobs: BTreeMap::new(),
            occupants: vec![Vec::new(); places],
            departures: vec![None; places],
            flows: Flows::new(places),
            random: Random::new(0),
            steps: 0,
            assigned_at: 0,
            has_changes: true,
            worked_at: 0,
            is_at_standstill: false,
        }
    }

    /// Says where the robots are after their committed steps, and makes them try again what they were unable to do.
    pub fn locate(&mut self, places: &[Option<Place>]) {
        self.occupants.iter_mut().for_each(Vec::clear);
        self.departures.fill(None);
        for (index, (robot, &place)) in self.robots.iter_mut().zip(places).enumerate() {
            robot.place = place;
            robot.unable.clear();
            robot.refusals = 0;
            place.into_iter().for_each(|place| self.occupants[place].push(RobotId(index)));
        }
        self.has_changes = true;
    }

    /// Says what a robot may be asked to do, and the multiple of the usual times that it takes.
    pub fn set_duty(&mut self, robot: RobotId, duty: Duty, pace: f64) {
        let robot = &mut self.robots[robot.0];
        if (robot.duty, robot.pace) != (duty, pace) {
            robot.duty = duty;
            robot.pace = pace;
            self.has_changes = true;
        }
    }

    /// Keeps robots out of these places, and opens all others.
    pub fn close(&mut self, places: BTreeSet<Place>) {
        if self.roadmap.close(places) {
            for robot in &mut self.robots {
                robot.guide.take().into_iter().for_each(|guide| self.flows.withdraw(&guide));
                robot.closest = None;
                robot.permit = None;
            }
            self.has_changes = true;
        }
    }

    /// Adds a job, or replaces it. One that a robot has begun stays with it.
    pub fn insert(&mut self, id: JobId, job: Job, begun: Option<Begun>) {
        self.remove(id);
        self.worked_at = self.steps;
        let entry = Entry {
            job,
            robot: begun.map(|begun| begun.robot),
            has_begun: begun.is_some(),
            is_at_risk: false,
            is_refused: false,
        };
        if let Some(Begun { robot, recipe, stops }) = begun {
            self.resume(robot, &entry.visits(id, recipe)[stops..]);
        }
        self.jobs.insert(id, entry);
    }

    /// Puts the rest of a job on a robot's agenda, where that adds least.
    fn resume(&mut self, id: RobotId, visits: &[Visit]) {
        let robot = &self.robots[id.0];
        let with = |at: usize| [&robot.agenda[..at], visits, &robot.agenda[at..]].concat();
        let time = |agenda: &Vec<Visit>| self.travel(robot, robot.place, agenda).0;
        let begun = robot.agenda.iter().take_while(|visit| self.jobs[&visit.job].has_begun).count();
        let best = (0..=begun).map(with).min_by(|a, b| time(a).total_cmp(&time(b)));
        self.robots[id.0].agenda = best.unwrap_or_default();
    }

    /// Forgets a job.
    pub fn remove(&mut self, id: JobId) {
        self.has_changes = true;
        let Some(entry) = self.jobs.remove(&id) else { return };
        if let Some(robot) = entry.robot {
            self.robots[robot.0].drop_job(id);
        }
        self.robots.iter_mut().for_each(|robot| robot.unable.retain(|(job, ..)| *job != id));
    }

    /// Changes how soon a job is wanted.
    pub fn set_urgency(&mut self, id: JobId, urgency: Urgency) {
        if let Some(entry) = self.jobs.get_mut(&id).filter(|entry| entry.job.urgency != urgency) {
            entry.job.urgency = urgency;
            self.has_changes = true;
        }
    }

    /// Commits steps until every robot that has work and can get on has `horizon` of them pending.
    pub fn advance(&mut self, floor: &mut dyn Floor, horizon: usize) {
        let mut idle_rounds = 0;
        while idle_rounds < IDLE_ROUNDS {
            if self.needs_assignment(floor) {
                self.assign(floor);
                self.assigned_at = self.steps;
                self.has_changes = false;
            }
            if self.round(floor, horizon) {
                continue;
            }
            let is_moving = self.all_robots().any(|robot| floor.progress(robot).pending() > 0);
            if is_moving || self.all_robots().any(|robot| !floor.takes_steps(robot)) {
                break;
            }
            // Another robot's work may have made possible what was not.
            if idle_rounds == 0 && self.robots.iter().any(|robot| !robot.unable.is_empty()) {
                self.robots.iter_mut().for_each(|robot| robot.unable.clear());
                self.has_changes = true;
            }
            idle_rounds += 1;
        }
        self.is_at_standstill = idle_rounds == IDLE_ROUNDS;
    }

    /// In a large team that is at work, changes are collected for a fraction of a step.
    fn needs_assignment(&self, floor: &dyn Floor) -> bool {
        let robots = self.robots.len();
        let steps = self.steps - self.assigned_at;
        let is_busy =
            || self.all_robots().map(|robot| floor.progress(robot).pending()).sum::<usize>() > 2 * robots;
        match self.has_changes {
            false => steps >= REASSIGN_STEPS * robots as u64,
            true => steps >= robots as u64 / ASSIGNMENTS_PER_STEP || !is_busy(),
        }
    }

    /// The jobs that are within reach and yet do not get on.
    pub fn stalled(&self) -> Vec<JobId> {
        let patience = STALL_STEPS * self.robots.len() as u64;
        let longest_trips = (self.roadmap.places() * self.robots.len()) as u64;
        if self.is_at_standstill || self.steps > self.worked_at + patience + longest_trips {
            return self
                .jobs
                .keys()
                .copied()
                .filter(|&job| !matches!(self.prospect(job), Prospect::Unreachable | Prospect::Closed))
                .collect();
        }
        let stalled =
            self.robots.iter().filter(|robot| robot.closest.is_some_and(|it| self.steps > it.1 + patience));
        let refused = self.jobs.iter().filter(|(_, entry)| entry.is_refused && entry.robot.is_none());
        stalled
            .filter_map(|robot| Some(robot.agenda.first()?.job))
            .chain(refused.map(|(&job, _)| job))
            .collect()
    }

    /// Where a robot is after its committed steps.
    pub fn place(&self, robot: RobotId) -> Option<Place> {
        self.robots[robot.0].place
    }

    /// What a robot is going to do, in order.
    pub fn agenda(&self, robot: RobotId) -> &[Visit] {
        &self.robots[robot.0].agenda
    }

    /// How a job stands. Times count from the end of its robot's committed steps.
    pub fn prospect(&self, job: JobId) -> Prospect {
        let Some(entry) = self.jobs.get(&job) else { return Prospect::Waiting };
        if let Some(id) = entry.robot {
            let robot = &self.robots[id.0];
            let last = robot.agenda.iter().rposition(|visit| visit.job == job).unwrap_or(0);
            let (time, _) = self.travel(robot, robot.place, robot.agenda.get(..=last).unwrap_or_default());
            let stops = robot.agenda.iter().map(|visit| &visit.stop);
            return match robot.duty {
                Duty::Out => Prospect::Unreachable,
                _ if time.is_finite() => Prospect::Assigned(id, time),
                _ if self.has_way_when_open(robot, stops) => Prospect::Closed,
                _ => Prospect::Unreachable,
            };
        }
        let mut prospect = Prospect::Unreachable;
        for id in self.all_robots().filter(|&id| self.robots[id.0].duty.takes_jobs() && entry.allows(id)) {
            let robot = &self.robots[id.0];
            for stops in &entry.job.recipes {
                let first = stops.iter().find_map(|stop| stop.place);
                let approach = self.roadmap.distance(robot.graph, robot.place, first);
                let length = self.length(robot.graph, first, stops) * robot.pace as Time;
                if (approach + length).is_infinite() {
                    if prospect != Prospect::Closed && self.has_way_when_open(robot, stops.iter()) {
                        prospect = Prospect::Closed;
                    }
                    continue;
                }
                if self.is_in_range(robot, stops, approach, length) {
                    return Prospect::Waiting;
                }
                if prospect == Prospect::Unreachable {
                    prospect = Prospect::OutOfRange;
                }
            }
        }
        prospect
    }

    fn has_way_when_open<'a>(&self, robot: &Robot, stops: impl Iterator<Item = &'a Stop>) -> bool {
        let places = Vec::from_iter(robot.place.into_iter().chain(stops.filter_map(|stop| stop.place)));
        robot.place.is_some()
            && places.windows(2).all(|leg| self.roadmap.connects_when_open(robot.graph, leg[0], leg[1]))
    }

    pub(crate) fn all_robots(&self) -> impl Iterator<Item = RobotId> + use<> {
        (0..self.robots.len()).map(RobotId)
    }

    /// The time that a robot takes for some visits without traffic, and where it is then.
    pub(crate) fn travel(
        &self,
        robot: &Robot,
        from: Option<Place>,
        visits: &[Visit],
    ) -> (Time, Option<Place>) {
        let mut time = 0.0;
        let mut place = from;
        for Visit { stop, .. } in visits {
            time += self.roadmap.distance(robot.graph, place, stop.place) + stop.duration;
            place = stop.place.or(place);
        }
        (time * robot.pace as Time, place)
    }

    /// The highest tier among a robot's jobs.
    pub(crate) fn tier_of(&self, robot: &Robot) -> Option<Tier> {
        robot.agenda.iter().filter_map(|visit| self.jobs.get(&visit.job)).map(Entry::tier).max()
    }

    /// Has a robot do the work of its next visit, where it is. Says whether the floor has committed it.
    pub(crate) fn work(&mut self, floor: &mut dyn Floor, id: RobotId) -> bool {
        let robot = &mut self.robots[id.0];
        let Some(&visit) = robot.agenda.first() else { return false };
        if !floor.work(id, &visit) {
            let is_new = self.jobs.get(&visit.job).is_some_and(|entry| !entry.has_begun);
            if let (Purpose::Stop { recipe, .. }, true) =
                (visit.purpose, is_new && !floor.can_do(id, &[visit]))
            {
                robot.unable.extend([Position::First, Position::Last].map(|at| (visit.job, recipe, at)));
                self.has_changes = true;
            }
            return false;
        }
        self.steps += 1;
        self.worked_at = self.steps;
        self.has_changes = true;
        robot.agenda.remove(0);
        robot.since = self.steps;
        robot.closest = None;
        robot.escape = None;
        robot.unable.clear();
        robot.refusals = 0;
        match visit.purpose {
            Purpose::Stop { .. } if robot.has_job(visit.job) => {
                self.jobs.entry(visit.job).and_modify(|entry| entry.has_begun = true);
            }
            Purpose::Stop { .. } | Purpose::SetDown => self.remove(visit.job),
            Purpose::Recharge => robot.recharged_at = robot.place,
        }
        true
    }
}
