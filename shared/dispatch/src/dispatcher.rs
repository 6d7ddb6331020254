//! The dispatcher's state, and what its caller can change and ask.
//!
//! `Dispatcher::advance` assigns jobs, finds routes and commits steps to the *floor*, the caller's model of the world.
//! A job has alternative *recipes*, each a list of stops. A robot's *agenda* is the stops that it will visit. A *tier*
//! is the jobs that are matched together: those of one priority, split by whether they are pressed for time. A
//! *setback* is a refused step for a job, or a search that finds no route for it.

use std::collections::{BTreeMap, BTreeSet};

use lamma_roadmap::{ANY_POSE, Random};

use crate::assignment::{Assignment, Scope};
use crate::effort::{Allowance, TRIAL};
use crate::floor::{Floor, Refusal};
use crate::ids::{JobId, Place, RobotId};
use crate::job::{BeforeWork, Begun, Entry, Job, Obstruction, Purpose, Stop, Tier, Urgency, Visit};
use crate::roadmap::{Closures, LinkId, Roadmap, Time};
use crate::robot::{Duty, Position, Robot};
use crate::traffic::Traffic;

/// Jobs are assigned again after so many steps for each robot, even if nothing else has changed. Fewer steps follow the traffic
/// more closely, and cost more matchings.
const REASSIGN_STEPS: u64 = 4;
/// After changes, jobs are assigned at most so often while each robot takes one step.
const ASSIGNMENTS_PER_STEP: u64 = 4;
/// From so many robots on, the matching is only repaired between full assignments, and routes are looked at once for each
/// call. That gives up a little throughput for much less computing.
pub(crate) const LARGE_TEAM: usize = 128;
/// From so many robots on, routes are long and meet many others, so the searches for them are cut shorter.
pub(crate) const CROWD: usize = 512;
/// A job with so many setbacks is stalled. Fewer would call a planner for passing jams; more would let a real one last longer.
const MOST_SETBACKS: usize = 6;
/// Rounds without a step before robots that all stand count as stalled. In each, a job may go to another robot.
const IDLE_ROUNDS: usize = 4;
/// Bounds the work of one call, since a refused step is followed by another try.
const MOST_ROUNDS: usize = 64;

/// How a job stands.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Prospect {
    /// A robot has it on its agenda, and ends it in about this time.
    Assigned(RobotId, Time),
    /// It waits for a robot.
    Waiting,
    /// No robot on duty that may do it can get to its places.
    Unreachable,
    /// Its way leads through a place or move that is closed for now.
    Closed,
    /// None of those that can has the charge for it.
    OutOfRange,
    /// A robot would have, if a charger that is out worked.
    AwaitsCharger,
}

/// How often [`Dispatcher::advance`] has planned and committed, and how often of that all robots stood.
#[derive(Clone, Copy, Default)]
struct Rounds {
    all: usize,
    idle: usize,
}

/// What has changed since jobs were assigned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Changes {
    None,
    /// Jobs have come, got on or ended. The pairs of the matching are as good as they were.
    Jobs,
    Any,
}

/// Jobs, robots and their map.
pub struct Dispatcher {
    pub(crate) roadmap: Roadmap,
    pub(crate) robots: Vec<Robot>,
    pub(crate) jobs: BTreeMap<JobId, Entry>,
    pub(crate) traffic: Traffic,
    /// How many robots may be at work, and when that was last adjusted.
    pub(crate) admitted: Option<(f64, Time)>,
    /// Whether robots can be in each other's way.
    pub(crate) has_traffic: bool,
    /// Whether robots are pushed aside for one that has no route. Benchmarks switch it off.
    pub uses_pebble_motion: bool,
    pub(crate) random: Random,
    /// How many steps have been committed so far.
    pub(crate) steps: u64,
    /// The value of `steps` when jobs were last assigned, and when all of them were.
    assigned_at: u64,
    reassigned_at: u64,
    changes: Changes,
    pub(crate) allowance: Allowance,
    /// The assignment and the rounds that the next call goes on with, since the effort of the last one has run out.
    assignment: Option<Assignment>,
    interrupted: Option<Rounds>,
    is_at_standstill: bool,
}

impl Dispatcher {
    /// A dispatcher for robots that move on these graphs of the map. They are all out, and nowhere.
    pub fn new(roadmap: Roadmap, graphs: &[usize]) -> Dispatcher {
        Dispatcher {
            has_traffic: roadmap.has_traffic(graphs.len()),
            uses_pebble_motion: true,
            traffic: Traffic::new(&roadmap),
            admitted: None,
            roadmap,
            robots: graphs
                .iter()
                .map(|&graph| Robot {
                    graph,
                    open_graph: graph,
                    pace: 1.0,
                    pose: ANY_POSE,
                    charge: f64::INFINITY,
                    ..Robot::default()
                })
                .collect(),
            jobs: BTreeMap::new(),
            random: Random::new(0),
            steps: 0,
            assigned_at: 0,
            reassigned_at: 0,
            changes: Changes::Any,
            allowance: Allowance::of_team(graphs.len()),
            assignment: None,
            interrupted: None,
            is_at_standstill: false,
        }
    }

    /// Says where the robots are after their committed steps, and makes them try again what they were unable to do.
    /// Says whether one is elsewhere than expected, so that all steps are forgotten.
    pub fn locate(&mut self, places: &[Option<Place>]) -> bool {
        let is_surprise = self.robots.iter().map(|robot| robot.place).ne(places.iter().copied());
        if is_surprise {
            self.forget_steps();
            self.note_change();
        }
        for (robot, &place) in self.robots.iter_mut().zip(places) {
            robot.place = place;
            robot.refusals = 0;
        }
        self.forget_refusals();
        self.note_local_change();
        is_surprise
    }

    pub(crate) fn note_change(&mut self) {
        self.changes = Changes::Any;
        self.traffic.routed_at = None;
    }

    /// A change of the jobs that leaves every route as it is.
    fn note_progress(&mut self) {
        if self.robots.len() < LARGE_TEAM {
            self.note_change();
        }
        self.changes = self.changes.max(Changes::Jobs);
    }

    /// A change for which single robots need other jobs or routes.
    fn note_local_change(&mut self) {
        self.note_progress();
        self.traffic.routed_at = None;
    }

    /// Forgets what robots have turned out to be unable to do, since the world has changed.
    pub fn try_again(&mut self) {
        self.forget_refusals();
        self.note_change();
    }

    fn forget_refusals(&mut self) {
        for robot in &mut self.robots {
            robot.unable.clear();
            robot.barred.clear();
            if robot.lacks_route() {
                robot.review_at = 0.0;
            }
        }
    }

    /// Says what a robot may be asked to do, and the multiple of the usual times that it takes.
    pub fn set_duty(&mut self, robot: RobotId, duty: Duty, pace: f64) {
        let robot = &mut self.robots[robot.0];
        if (robot.duty, robot.pace) != (duty, pace) {
            if robot.duty.moves() != duty.moves() {
                self.traffic.invalidate_times();
            }
            robot.duty = duty;
            robot.pace = pace;
            self.note_change();
        }
    }

    /// Keeps robots out of these places and moves, and opens all others.
    pub fn close(&mut self, closures: Closures) {
        let known = &self.roadmap.closed;
        if (&closures.chargers, &closures.doubtful_chargers) != (&known.chargers, &known.doubtful_chargers) {
            // Who may try a charger that has failed is decided anew.
            let is_void = |visit: &Visit| {
                visit.purpose == Purpose::Recharge
                    && visit.stop.place.is_some_and(|it| !closures.is_reliable(it))
            };
            self.robots.iter_mut().for_each(|robot| robot.agenda.retain(|visit| !is_void(visit)));
        }
        if self.roadmap.close(closures) {
            self.jobs.values_mut().for_each(|entry| entry.setbacks = 0);
            self.traffic.invalidate_times();
            self.try_again();
        }
    }

    /// Adds a job, or replaces it. One that a robot has begun stays with it.
    pub fn insert(&mut self, id: JobId, job: Job, begun: Option<Begun>) {
        self.remove(id);
        // Without a map, work gives the scale of time that a typical move gives otherwise.
        let shortest = job.recipes.iter().flatten().map(|stop| stop.duration).reduce(Time::min);
        if let Some(duration) = shortest.filter(|it| *it > 0.0 && self.roadmap.places() == 0) {
            self.roadmap.step = duration;
        }
        let entry = Entry {
            job,
            robot: begun.map(|begun| begun.robot),
            has_begun: begun.is_some(),
            is_at_risk: false,
            is_refused: false,
            refused_by: BTreeSet::new(),
            setbacks: 0,
            moves: 0,
            wasted_moves: 0,
            obstruction: None,
        };
        if let Some(Begun { robot, recipe, stops }) = begun {
            self.resume(robot, &entry.visits(id, recipe)[stops..]);
            self.note_change();
        }
        self.jobs.insert(id, entry);
    }

    /// Puts the rest of a job on a robot's agenda, where that adds least.
    fn resume(&mut self, id: RobotId, visits: &[Visit]) {
        let robot = &self.robots[id.0];
        let with = |at: usize| [&robot.agenda[..at], visits, &robot.agenda[at..]].concat();
        let time = |agenda: &Vec<Visit>| self.travel(robot, robot.place, agenda).0;
        let has_begun = |visit: &&Visit| self.jobs.get(&visit.job).is_some_and(|entry| entry.has_begun);
        let begun = robot.agenda.iter().take_while(has_begun).count();
        let best = (0..=begun).map(with).min_by(|a, b| time(a).total_cmp(&time(b)));
        self.robots[id.0].agenda = best.unwrap_or_default();
    }

    /// Forgets a job.
    pub fn remove(&mut self, id: JobId) {
        self.take_out(id);
    }

    fn take_out(&mut self, id: JobId) -> Option<Entry> {
        self.note_progress();
        let entry = self.jobs.remove(&id)?;
        if let Some(robot) = entry.robot.filter(|robot| self.robots[robot.0].has_job(id)) {
            self.robots[robot.0].drop_job(id);
            self.note_local_change();
        }
        for robot in &entry.refused_by {
            self.robots[robot.0].unable.retain(|(job, ..)| *job != id);
        }
        Some(entry)
    }

    /// Changes how soon a job is wanted.
    pub fn set_urgency(&mut self, id: JobId, urgency: Urgency) {
        if let Some(entry) = self.jobs.get_mut(&id).filter(|entry| entry.job.urgency != urgency) {
            entry.job.urgency = urgency;
            self.note_change();
        }
    }

    /// Commits the steps that are due, up to `horizon` pending ones for each robot. Its effort is bounded, so it may leave the
    /// dispatcher [behind](Dispatcher::is_behind).
    pub fn advance(&mut self, floor: &mut dyn Floor, horizon: usize) {
        self.follow(floor);
        let mut allowance = self.allowance;
        let Rounds { all: first, mut idle } = self.interrupted.take().unwrap_or_default();
        self.is_at_standstill = false;
        for round in first..MOST_ROUNDS {
            if round == first || self.robots.len() < LARGE_TEAM || self.traffic.routed_at.is_none() {
                if allowance.is_used_up() {
                    self.interrupted = Some(Rounds { all: round, idle });
                    return;
                }
                self.plan(floor, &mut allowance);
            }
            let needs_another_round = self.commit(floor, horizon, &mut allowance.steps);
            if allowance.steps == 0 {
                self.interrupted = Some(Rounds { all: round, idle });
                return;
            }
            if needs_another_round {
                continue;
            }
            let is_moving =
                floor.has_early_work() || self.all_robots().any(|id| self.has_steps_ahead(floor, id));
            if is_moving || self.jobs.is_empty() || self.all_robots().any(|robot| !floor.takes_steps(robot)) {
                return;
            }
            // A lack of effort is no standstill.
            if self.is_behind() {
                self.interrupted = Some(Rounds { all: round, idle });
                return;
            }
            // Another robot's work may have made possible what was not.
            if idle == 0 {
                self.try_again();
            }
            idle += 1;
            if idle == IDLE_ROUNDS {
                self.is_at_standstill = true;
                return;
            }
        }
    }

    /// Whether a robot has pending steps, or a route that waits for the end of a step from an earlier epoch.
    fn has_steps_ahead(&self, floor: &dyn Floor, id: RobotId) -> bool {
        floor.progress(id).pending() > 0
            || floor.busy_for(id) > 0.0 && !self.robots[id.0].route.steps.is_empty()
    }

    /// Whether the last call of [`Dispatcher::advance`] has left work to the next one, which should then come soon.
    pub fn is_behind(&self) -> bool {
        self.interrupted.is_some() || self.assignment.is_some() || self.traffic.is_behind()
    }

    /// Assigns jobs and finds routes, as far as that is due.
    fn plan(&mut self, floor: &mut dyn Floor, allowance: &mut Allowance) {
        let assignment = self.assignment.take().or_else(|| self.begin_assignment(floor));
        if assignment.is_none() && !self.needs_routing() {
            return;
        }
        self.charge(&mut allowance.routing, |own, _| own.update_times(floor));
        if let Some(mut assignment) = assignment {
            if self.charge(&mut allowance.matching, |own, left| own.assign(floor, &mut assignment, left)) {
                self.assignment = Some(assignment);
            }
            // A job whose pair has come to nothing has then had no second try.
            if allowance.matching == 0 {
                self.changes = self.changes.max(Changes::Jobs);
            }
        }
        // However long retiming takes, one robot gets its turn.
        self.charge(&mut allowance.routing, |own, left| own.route(floor, left.max(1)));
    }

    /// Does some work with what is `left` of an allowance, and deducts its effort from that.
    fn charge<T>(&mut self, left: &mut usize, work: impl FnOnce(&mut Dispatcher, usize) -> T) -> T {
        let start = self.roadmap.effort.spent();
        let result = work(self, *left);
        *left = left.saturating_sub(self.roadmap.effort.spent() - start);
        result
    }

    fn begin_assignment(&mut self, floor: &dyn Floor) -> Option<Assignment> {
        let scope = self.assignment_due(floor)?;
        self.assigned_at = self.steps;
        if scope == Scope::All {
            self.reassigned_at = self.steps;
        }
        self.changes = Changes::None;
        Some(Assignment::new(scope))
    }

    /// In a large team that is at work, changes are collected for a fraction of a step.
    fn assignment_due(&self, floor: &dyn Floor) -> Option<Scope> {
        let robots = self.robots.len();
        if self.steps >= self.reassigned_at + REASSIGN_STEPS * robots as u64 {
            return Some(Scope::All);
        }
        let is_busy =
            || self.all_robots().map(|robot| floor.progress(robot).pending()).sum::<usize>() > 2 * robots;
        let is_due = || self.steps >= self.assigned_at + robots as u64 / ASSIGNMENTS_PER_STEP || !is_busy();
        // A more urgent job may take a robot from another one.
        let has_one_tier = || {
            let mut tiers = self.jobs.values().map(Entry::tier);
            tiers.next().is_none_or(|first| tiers.all(|tier| tier == first))
        };
        match self.changes {
            Changes::Jobs if is_due() && has_one_tier() => Some(Scope::Unpaired),
            Changes::Jobs | Changes::Any if is_due() => Some(Scope::All),
            _ => None,
        }
    }

    /// The jobs that are within reach and yet do not get on. Unless they `are_complete`, one that no robot can begin may
    /// just wait for another.
    pub fn stalled(&self, are_complete: bool) -> Vec<JobId> {
        let is_stalled = |job: JobId, entry: &Entry| {
            let is_stuck = are_complete && self.is_at_standstill || entry.setbacks >= MOST_SETBACKS;
            are_complete && entry.is_refused && entry.robot.is_none()
                || is_stuck && !matches!(self.prospect(job), Prospect::Unreachable | Prospect::Closed)
        };
        self.jobs.iter().filter(|(job, entry)| is_stalled(**job, entry)).map(|(job, _)| *job).collect()
    }

    /// How many jobs have no robot.
    pub fn waiting(&self) -> usize {
        self.jobs.values().filter(|entry| entry.robot.is_none()).count()
    }

    /// What is in the way of a job for which no route was found.
    pub fn obstruction(&self, job: JobId) -> Option<&Obstruction> {
        self.jobs.get(&job)?.obstruction.as_ref()
    }

    pub(crate) fn note_setback(&mut self, job: JobId) {
        self.jobs.entry(job).and_modify(|entry| entry.setbacks += 1);
    }

    /// Leaves a job to other robots, if this one has not begun it.
    pub(crate) fn give_back(&mut self, id: RobotId, visit: &Visit) {
        let is_new = self.jobs.get(&visit.job).is_some_and(|entry| !entry.has_begun);
        if let (Purpose::Stop { recipe, .. }, true) = (visit.purpose, is_new) {
            for position in [Position::First, Position::Last] {
                self.note_unable(id, visit.job, recipe, position);
            }
            self.note_change();
        }
    }

    pub(crate) fn note_unable(&mut self, robot: RobotId, job: JobId, recipe: usize, position: Position) {
        self.robots[robot.0].unable.insert((job, recipe, position));
        if let Some(entry) = self.jobs.get_mut(&job) {
            entry.refused_by.insert(robot);
        }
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
                _ if self.is_stopped_by_chargers(robot) => Prospect::AwaitsCharger,
                _ if entry.setbacks >= MOST_SETBACKS && self.awaits_repair(robot) => Prospect::AwaitsCharger,
                _ if time.is_finite() => Prospect::Assigned(id, time + self.delay(robot, last + 1)),
                _ if self.has_way_when_open(robot, stops) => Prospect::Closed,
                _ => Prospect::Unreachable,
            };
        }
        let mut prospect = Prospect::Unreachable;
        for id in self.all_robots().filter(|&id| self.robots[id.0].duty.takes_jobs() && entry.allows(id)) {
            let robot = &self.robots[id.0];
            for stops in &entry.job.recipes {
                let places = stops.iter().filter(|stop| stop.place.is_some()).map(|stop| stop.place);
                let mut legs = [robot.place].into_iter().chain(places.clone()).zip(places);
                if !legs.all(|(from, to)| self.roadmap.connects(robot.graph, from, to)) {
                    if prospect != Prospect::Closed && self.has_way_when_open(robot, stops.iter()) {
                        prospect = Prospect::Closed;
                    }
                    continue;
                }
                if self.is_in_range(robot, stops) {
                    return Prospect::Waiting;
                }
                if self.awaits_repair(robot) && prospect != Prospect::Closed {
                    prospect = Prospect::AwaitsCharger;
                } else if prospect == Prospect::Unreachable {
                    prospect = Prospect::OutOfRange;
                }
            }
        }
        prospect
    }

    /// A closed move that cuts a job off.
    pub fn barrier(&self, job: JobId) -> Option<LinkId> {
        let entry = self.jobs.get(&job)?;
        let on_way = |robot: &Robot, stops: Vec<Stop>| {
            let places =
                Vec::from_iter(robot.place.into_iter().chain(stops.iter().filter_map(|it| it.place)));
            places.windows(2).find_map(|leg| self.roadmap.barrier(robot.graph, leg[0], leg[1]))
        };
        if let Some(id) = entry.robot {
            let robot = &self.robots[id.0];
            return on_way(robot, robot.agenda.iter().map(|visit| visit.stop).collect());
        }
        let mut able =
            self.all_robots().filter(|&id| self.robots[id.0].duty.takes_jobs() && entry.allows(id));
        able.find_map(|id| {
            entry.job.recipes.iter().find_map(|stops| on_way(&self.robots[id.0], stops.clone()))
        })
    }

    /// The places that a robot can get to, the nearest first, up to so many.
    pub fn places_near(&self, id: RobotId, most: usize) -> Vec<Place> {
        let robot = &self.robots[id.0];
        let mut places = Vec::new();
        self.roadmap.explore_from(robot.graph, robot.place, |place, _| {
            places.extend((places.len() < most).then_some(place));
            places.len() < most
        });
        places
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
        (time * robot.pace, place)
    }

    /// The highest tier among a robot's jobs.
    pub(crate) fn tier_of(&self, robot: &Robot) -> Option<Tier> {
        robot.agenda.iter().filter_map(|visit| self.jobs.get(&visit.job)).map(Entry::tier).max()
    }

    /// Has the floor try out visits.
    pub(crate) fn can_do(&self, floor: &mut dyn Floor, id: RobotId, visits: &[Visit]) -> bool {
        self.roadmap.effort.add(TRIAL * visits.len());
        floor.can_do(id, visits)
    }

    /// Has a robot do the work of its next visit, where it is.
    pub(crate) fn work(
        &mut self,
        floor: &mut dyn Floor,
        id: RobotId,
        visit: &Visit,
    ) -> Result<(Time, BeforeWork), Refusal> {
        debug_assert_eq!(self.robots[id.0].agenda.first(), Some(visit));
        let duration = match visit.purpose {
            Purpose::Recharge => floor.recharge(id, visit, self.wanted_charge(&self.robots[id.0], visit))?,
            Purpose::Stop { .. } | Purpose::SetDown => floor.work(id, visit)?,
        };
        self.note_progress();
        let mut before = BeforeWork::default();
        let is_circling = self.returns_to_charger(&self.robots[id.0], visit);
        if let Some(entry) = self.jobs.get_mut(&visit.job) {
            entry.setbacks = if is_circling { entry.setbacks + MOST_SETBACKS / 2 } else { 0 };
            before.has_begun = entry.has_begun;
        }
        let robot = &mut self.robots[id.0];
        robot.agenda.remove(0);
        robot.goals.retain(|goal| goal != visit);
        robot.since = robot.ready;
        robot.has_moved = false;
        robot.unable.clear();
        robot.barred.clear();
        robot.refusals = 0;
        match visit.purpose {
            Purpose::Stop { .. } if robot.has_job(visit.job) => {
                self.jobs.entry(visit.job).and_modify(|entry| entry.has_begun = true);
            }
            Purpose::Stop { .. } | Purpose::SetDown => {
                robot.recharged_to.clear();
                before.finished = self.take_out(visit.job).map(Box::new);
            }
            Purpose::Recharge => {
                (robot.must_recharge, robot.waives_fallback) = (false, false);
                robot.charger = None;
                // A robot that was too full to start has learnt nothing about the charger.
                if visit.job != JobId::NONE && robot.charge <= robot.limits.start {
                    robot.recharged_to.insert(visit.stop.place, floor.charge(id));
                }
            }
        }
        Ok((duration, before))
    }
}
