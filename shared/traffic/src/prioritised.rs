//! First routes by prioritised planning (Erdmann and Lozano-Pérez, 1987), one leg at a time, the most urgent first.
//!
//! Each robot always has a committed route, and after it a provisional escape to a place where it can stay for ever.
//! A new leg yields to committed routes only; the robots whose escapes it crosses get new ones. A robot that finds no
//! escape gets out of the way first. So no robot is ever trapped, and idle robots make way.

use lamma_roadmap::Random;

use crate::action::{self, FOREVER, Route, State};
use crate::kept::Kept;
use crate::model::Model;
use crate::problem::{Objective, StopId, Time};
use crate::reservations::{Hold, Reservations, holds};
use crate::search::{Criterion, Goal, Query, Search, Window};
use crate::work::Work;

/// How often a leg is planned again after a robot got out of its way.
const RETRIES: usize = 8;
/// How long a chain of robots may be that get out of each other's way.
const DEPTH: usize = 3;
/// A robot that has made way more often than this returns to its end last, and in random order. That breaks cycles.
const PROMPT_RETURNS: usize = 4;
/// An attempt ends after planning so many times as many legs as there are.
const ROUNDS: usize = 4;

/// Legs count as more urgent by their `head_starts`. On failure, returns the legs at which robots got stuck.
pub(crate) fn plan<'m>(
    model: &'m Model,
    head_starts: &[Vec<Time>],
    work: &Work,
    random: &mut Random,
) -> Result<Vec<Route<'m>>, Vec<StopId>> {
    complete(Planner::new(model, work, random), head_starts, work, random)
}

/// Plans the legs that the kept routes lack. Their stops stay as they are.
pub(crate) fn repair<'m>(
    model: &'m Model,
    kept: &Kept<'m>,
    work: &Work,
    random: &mut Random,
) -> Option<Vec<Route<'m>>> {
    let mut planner = Planner::new(model, work, random);
    planner.adopt(kept);
    let head_starts: Vec<Vec<Time>> = model.legs.iter().map(|legs| vec![0; legs.len()]).collect();
    complete(planner, &head_starts, work, random).ok()
}

fn complete<'m>(
    mut planner: Planner<'m, '_>,
    head_starts: &[Vec<Time>],
    work: &Work,
    random: &mut Random,
) -> Result<Vec<Route<'m>>, Vec<StopId>> {
    let (model, robots) = (planner.model, planner.model.robots.len());
    let mut blocked = vec![false; robots];
    for _ in 0..ROUNDS * model.leg_count() {
        work.spend(1 + robots / 8);
        let candidates = (0..robots).filter(|&robot| !blocked[robot] && planner.can_go_on(robot));
        let next = candidates.min_by_key(|&robot| planner.priority(robot, &head_starts[robot], random));
        let Some(robot) = next.filter(|_| !work.is_over()) else { break };
        if planner.plan_leg(robot) {
            // The robot that has moved on may be the one that blocked the others.
            blocked.fill(false);
        } else {
            blocked[robot] = true;
        }
    }
    let stuck = (0..robots).filter(|&robot| planner.can_go_on(robot));
    let stuck: Vec<_> =
        stuck.map(|robot| StopId { robot, stop: planner.progress[robot].state.leg }).collect();
    if !stuck.is_empty() {
        return Err(stuck);
    }
    Ok(planner.progress.into_iter().map(|progress| [progress.committed, progress.escape].concat()).collect())
}

struct Progress<'m> {
    committed: Route<'m>,
    /// After the committed route.
    state: State,
    stop_ends: Vec<Time>,
    escape: Route<'m>,
    /// How often its last leg has been planned.
    arrivals: usize,
}

struct Planner<'m, 'w> {
    model: &'m Model<'m>,
    search: Search<'m, 'w>,
    progress: Vec<Progress<'m>>,
    /// The committed routes, each with the departure that must follow it.
    committed: Reservations<'w>,
    /// The committed routes and the escapes.
    all: Reservations<'w>,
}

impl<'m, 'w> Planner<'m, 'w> {
    fn new(model: &'m Model, work: &'w Work, random: &mut Random) -> Self {
        let mut committed = Reservations::new(model, work);
        let mut all = committed.clone();
        let mut progress = Vec::new();
        for robot in 0..model.robots.len() {
            let state = model.start(robot);
            // A robot that is not planned yet can be told to make way, but needs the time to leave.
            committed.add(robot, &Hold::departure(model, robot, &state));
            all.add(robot, &holds(model, &state, &[], FOREVER));
            progress.push(Progress {
                committed: Vec::new(),
                state,
                stop_ends: Vec::new(),
                escape: Vec::new(),
                arrivals: 0,
            });
        }
        Planner { model, search: Search::new(model, work, random), progress, committed, all }
    }

    /// Commits each kept route up to its last stop, and makes the rest its escape.
    fn adopt(&mut self, kept: &Kept<'m>) {
        let robots = 0..kept.routes.len();
        robots.clone().for_each(|robot| drop(self.take_escape(robot)));
        robots.clone().for_each(|robot| self.put_escape(robot, kept.routes[robot].clone()));
        for robot in robots.clone() {
            while self.progress[robot].escape.iter().any(|action| action.stop().is_some()) {
                self.commit(robot);
            }
        }
        // The way to work that the robot has lost gives way to the nearest place where it can stay.
        for robot in robots.filter(|&robot| kept.is_concerned[robot]) {
            let old = self.take_escape(robot);
            let nearest = self.search_among_all(robot, Goal::Park { avoid: &|_| false });
            self.put_escape(robot, nearest.unwrap_or(old));
        }
    }

    fn is_done(&self, robot: usize) -> bool {
        let Progress { state, escape, .. } = &self.progress[robot];
        self.model.is_done(robot, state.leg, escape.last().map_or(state.place, |action| action.link.to))
    }

    /// Whether the robot has a next leg, and the stops that it depends on are planned.
    fn can_go_on(&self, robot: usize) -> bool {
        match self.model.robots[robot].stops.get(self.progress[robot].state.leg) {
            Some(stop) => stop.after.iter().all(|id| id.stop < self.progress[id.robot].state.leg),
            None => !self.is_done(robot),
        }
    }

    /// The latest departure that delays nothing. The smallest goes first.
    fn priority(&self, robot: usize, head_starts: &[Time], random: &mut Random) -> (Time, Time) {
        if self.progress[robot].arrivals > PROMPT_RETURNS {
            return (Time::MAX, random.bits().into());
        }
        let State { leg, place, .. } = self.progress[robot].state;
        let timing = &self.model.timing;
        let arrival = timing.latest[robot][leg].min(timing.lower_bound - timing.remaining[robot][leg]);
        let planned = self.model.robots[robot].stops.get(leg).map_or(FOREVER, |stop| stop.planned);
        if self.model.objective == Objective::Service {
            return (planned - head_starts[leg], planned);
        }
        let way = &self.model.legs[robot][leg];
        let travel = if place == way.origin { way.travel() } else { way.least_time_from(place) };
        (arrival - travel - head_starts[leg], planned)
    }

    fn plan_leg(&mut self, robot: usize) -> bool {
        let leg = self.progress[robot].state.leg;
        let Some(stop) = self.model.robots[robot].stops.get(leg) else {
            self.progress[robot].arrivals += 1;
            let returns = self.progress[robot].arrivals > 1;
            return returns && self.return_around_others(robot) || self.advance(robot, &[], Goal::End, DEPTH);
        };
        let ends = stop.after.iter().map(|id| self.progress[id.robot].stop_ends[id.stop]);
        let earliest = ends.fold(stop.earliest, Time::max);
        let window = Window { earliest, latest: self.model.timing.latest[robot][leg] };
        self.advance(robot, &[window], Goal::Park { avoid: &|_| false }, DEPTH)
    }

    /// Two robots that return to their ends through each other's could go on doing so for ever.
    fn return_around_others(&mut self, robot: usize) -> bool {
        let old = self.take_escape(robot);
        let found = self.search_among_all(robot, Goal::End);
        let returns = found.is_some();
        self.put_escape(robot, found.unwrap_or(old));
        returns
    }

    /// A route that disturbs nobody, for a robot whose escape is taken.
    fn search_among_all(&mut self, robot: usize, goal: Goal) -> Option<Route<'m>> {
        let query = self.query(robot, &[], goal);
        let departure = Hold::departure(self.model, robot, &query.from);
        self.all.remove(robot, &departure);
        let found = self.search.run(&self.all, &query);
        self.all.add(robot, &departure);
        found
    }

    /// Extends the robot's committed route through a stop, or without one to `goal`.
    fn advance(&mut self, robot: usize, windows: &[Window], goal: Goal, depth: usize) -> bool {
        for _ in 0..RETRIES {
            let query = self.query(robot, windows, goal);
            let departure = Hold::departure(self.model, robot, &query.from);
            self.committed.remove(robot, &departure);
            let found = self.search.run(&self.committed, &query);
            self.committed.add(robot, &departure);
            let Some(route) = found else { return false };
            let mut passed: Vec<usize> = route.iter().map(|action| action.link.to).collect();
            let Err(trapped) = self.replace_escape(robot, route, goal) else {
                self.commit(robot);
                return true;
            };
            passed.push(query.from.place);
            let shut_out = self.shut_out(trapped, robot, goal);
            let avoid = |place| passed.contains(&place) || shut_out(place);
            if depth == 0 || !self.make_way(trapped, robot, Goal::Park { avoid: &avoid }, depth - 1) {
                return false;
            }
        }
        false
    }

    /// Sends `robot` to `goal`, out of the way of `other`: if possible without displacing that one in turn.
    fn make_way(&mut self, robot: usize, other: usize, goal: Goal, depth: usize) -> bool {
        let Progress { state, escape, .. } = &self.progress[other];
        let escape = holds(self.model, state, escape, FOREVER);
        // Under a name of its own, so that removing it leaves the robot's other holds.
        let name = self.progress.len() + depth;
        self.committed.add(name, &escape);
        let passes = self.advance(robot, &[], goal, depth);
        self.committed.remove(name, &escape);
        passes || self.advance(robot, &[], goal, depth)
    }

    /// Tells the places from which `robot` would return to its end through the end of `other`, if that is heading
    /// there. Parked at one of them, the two would push each other back and forth for ever.
    fn shut_out(&self, robot: usize, other: usize, goal: Goal) -> impl Fn(usize) -> bool + use<'m> {
        let model = self.model;
        let [own, others] = [robot, other].map(|robot| &model.legs[robot][self.progress[robot].state.leg]);
        let applies = matches!(goal, Goal::End) && own.stop.is_none();
        let end = model.robots[other].end;
        let end = end.filter(|&end| applies && model.capacity[end] == 1);
        move |place| {
            end.is_some_and(|end| own.time_from(place) >= others.time_from(place) + own.time_from(end))
        }
    }

    fn query<'a>(&self, robot: usize, windows: &'a [Window], goal: Goal<'a>) -> Query<'a> {
        let from = self.progress[robot].state;
        Query {
            robot,
            from,
            windows,
            goal,
            criterion: Criterion::Time,
            deadline: FOREVER,
            cost_limit: f64::INFINITY,
        }
    }

    /// Makes `route` the robot's escape, and finds new escapes for those in its way. If one of them has none, this
    /// changes nothing and returns that robot.
    fn replace_escape(&mut self, robot: usize, route: Route<'m>, goal: Goal) -> Result<(), usize> {
        let mut replaced = vec![(robot, self.take_escape(robot))];
        let mut displaced = Vec::new();
        for hold in holds(self.model, &self.progress[robot].state, &route, FOREVER) {
            for other in self.all.blockers(&hold) {
                if other != robot && !displaced.contains(&other) {
                    displaced.push(other);
                }
            }
        }
        replaced.extend(displaced.iter().map(|&other| (other, self.take_escape(other))));
        self.put_escape(robot, route);
        for (done, &other) in displaced.iter().enumerate() {
            let Some(escape) =
                self.search_among_all(other, Goal::Park { avoid: &self.shut_out(other, robot, goal) })
            else {
                replaced[..=done].iter().for_each(|(robot, _)| drop(self.take_escape(*robot)));
                replaced.into_iter().for_each(|(robot, escape)| self.put_escape(robot, escape));
                return Err(other);
            };
            self.put_escape(other, escape);
        }
        Ok(())
    }

    /// Leaves only the robot's departure in its place.
    fn take_escape(&mut self, robot: usize) -> Route<'m> {
        let Progress { state, escape, .. } = &mut self.progress[robot];
        self.all.remove(robot, &holds(self.model, state, escape, FOREVER));
        self.all.add(robot, &Hold::departure(self.model, robot, state));
        std::mem::take(escape)
    }

    fn put_escape(&mut self, robot: usize, escape: Route<'m>) {
        let state = &self.progress[robot].state;
        self.all.remove(robot, &Hold::departure(self.model, robot, state));
        self.all.add(robot, &holds(self.model, state, &escape, FOREVER));
        self.progress[robot].escape = escape;
    }

    /// Commits the robot's escape up to its stop, or all of it if it has none.
    fn commit(&mut self, robot: usize) {
        let mut route = self.take_escape(robot);
        let stop = route.iter().position(|action| action.stop().is_some());
        let escape = route.split_off(stop.map_or(route.len(), |stop| stop + 1));
        let progress = &mut self.progress[robot];
        let before = progress.state;
        progress.state = route.iter().fold(before, |state, action| state.after(action));
        progress.stop_ends.extend(stop.map(|_| action::finish(&route)));
        for reservations in [&mut self.committed, &mut self.all] {
            reservations.remove(robot, &Hold::departure(self.model, robot, &before));
            reservations.add(robot, &holds(self.model, &before, &route, progress.state.time));
            reservations.add(robot, &Hold::departure(self.model, robot, &progress.state));
        }
        progress.committed.extend(route);
        self.put_escape(robot, escape);
    }
}
