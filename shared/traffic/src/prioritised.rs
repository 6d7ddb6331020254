//! First routes by prioritised planning (Erdmann and Lozano-Pérez, 1987), one leg at a time, the most urgent first.
//!
//! Each robot always has a committed route, and after it a provisional escape to a place where it can stay for ever.
//! A new leg yields to committed routes only; the robots whose escapes it crosses get new ones. A robot that finds no
//! escape gets out of the way first. So no robot is ever trapped, and idle robots make way.

use crate::model::{self, FOREVER, Model, Route, State};
use crate::problem::Time;
use crate::random::Random;
use crate::reservations::{Hold, Reservations, holds};
use crate::search::{Criterion, Goal, Query, Search, Window};
use crate::work::Work;

/// How often a leg is planned again after a robot got out of its way.
const RETRIES: usize = 8;
/// How long a chain of robots may be that get out of each other's way.
const DEPTH: usize = 3;
/// An attempt ends after planning so many times as many legs as there are.
const ROUNDS: usize = 4;

/// Later attempts perturb the priorities more.
pub(crate) fn plan<'m>(
    model: &'m Model,
    attempt: usize,
    work: &Work,
    random: &mut Random,
) -> Option<Vec<Route<'m>>> {
    let robots = model.robots.len();
    let noise = model.timing.lower_bound as f64 * attempt.min(10) as f64 / 10.0;
    let offsets: Vec<Time> = (0..robots).map(|_| (noise * random.fraction()) as Time).collect();
    let mut planner = Planner::new(model, work, random);
    let mut blocked = vec![false; robots];
    for _ in 0..ROUNDS * model.leg_count() {
        work.spend(1 + robots / 8);
        let candidates = (0..robots).filter(|&robot| !blocked[robot] && planner.can_go_on(robot));
        let Some(robot) = candidates.min_by_key(|&robot| planner.priority(robot, offsets[robot])) else {
            break;
        };
        if planner.plan_leg(robot) {
            blocked.fill(false);
        } else {
            blocked[robot] = true;
        }
    }
    let complete = (0..robots).all(|robot| planner.is_done(robot));
    let joined = |progress: Progress<'m>| [progress.committed, progress.escape].concat();
    complete.then(|| planner.progress.into_iter().map(joined).collect())
}

struct Progress<'m> {
    committed: Route<'m>,
    /// After the committed route.
    state: State,
    stop_ends: Vec<Time>,
    escape: Route<'m>,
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
            committed.add(robot, &[Hold::departure(model, robot, &state)]);
            all.add(robot, &holds(&state, &[], FOREVER));
            progress.push(Progress {
                committed: Vec::new(),
                state,
                stop_ends: Vec::new(),
                escape: Vec::new(),
            });
        }
        Planner { model, search: Search::new(model, work, random), progress, committed, all }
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
    fn priority(&self, robot: usize, offset: Time) -> (Time, Time) {
        let State { leg, place, .. } = self.progress[robot].state;
        let timing = &self.model.timing;
        let arrival = timing.latest[robot][leg].min(timing.lower_bound - timing.remaining[robot][leg]);
        let planned = self.model.robots[robot].stops.get(leg).map_or(FOREVER, |stop| stop.planned);
        (arrival - self.model.legs[robot][leg].time_from(place) + offset, planned)
    }

    fn plan_leg(&mut self, robot: usize) -> bool {
        let leg = self.progress[robot].state.leg;
        let Some(stop) = self.model.robots[robot].stops.get(leg) else {
            return self.advance(robot, &[], Goal::End, DEPTH);
        };
        let ends = stop.after.iter().map(|id| self.progress[id.robot].stop_ends[id.stop]);
        let earliest = ends.fold(stop.earliest, Time::max);
        let window = Window { earliest, latest: self.model.timing.latest[robot][leg] };
        self.advance(robot, &[window], Goal::Park { avoid: &[] }, DEPTH)
    }

    /// Extends the robot's committed route through a stop, or without one to `goal`.
    fn advance(&mut self, robot: usize, windows: &[Window], goal: Goal, depth: usize) -> bool {
        for _ in 0..RETRIES {
            let query = self.query(robot, windows, goal);
            let departure = [Hold::departure(self.model, robot, &query.from)];
            self.committed.remove(robot, &departure);
            let found = self.search.run(&self.committed, &query);
            self.committed.add(robot, &departure);
            let Some(route) = found else { return false };
            let mut avoid: Vec<usize> = route.iter().map(|action| action.link.to).collect();
            let Err(trapped) = self.replace_escape(robot, route) else {
                self.commit(robot);
                return true;
            };
            avoid.push(query.from.place);
            avoid.sort_unstable();
            if depth == 0 || !self.advance(trapped, &[], Goal::Park { avoid: &avoid }, depth - 1) {
                return false;
            }
        }
        false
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
    fn replace_escape(&mut self, robot: usize, route: Route<'m>) -> Result<(), usize> {
        let mut replaced = vec![(robot, self.take_escape(robot))];
        let mut displaced = Vec::new();
        for hold in holds(&self.progress[robot].state, &route, FOREVER) {
            for other in self.all.blockers(&hold) {
                if other != robot && !displaced.contains(&other) {
                    displaced.push(other);
                }
            }
        }
        replaced.extend(displaced.iter().map(|&other| (other, self.take_escape(other))));
        self.put_escape(robot, route);
        for (done, &other) in displaced.iter().enumerate() {
            let query = self.query(other, &[], Goal::Park { avoid: &[] });
            let departure = [Hold::departure(self.model, other, &query.from)];
            self.all.remove(other, &departure);
            let found = self.search.run(&self.all, &query);
            self.all.add(other, &departure);
            let Some(escape) = found else {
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
        self.all.remove(robot, &holds(state, escape, FOREVER));
        self.all.add(robot, &[Hold::departure(self.model, robot, state)]);
        std::mem::take(escape)
    }

    fn put_escape(&mut self, robot: usize, escape: Route<'m>) {
        let state = &self.progress[robot].state;
        self.all.remove(robot, &[Hold::departure(self.model, robot, state)]);
        self.all.add(robot, &holds(state, &escape, FOREVER));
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
        progress.stop_ends.extend(stop.map(|_| model::finish(&route)));
        for reservations in [&mut self.committed, &mut self.all] {
            reservations.remove(robot, &[Hold::departure(self.model, robot, &before)]);
            reservations.add(robot, &holds(&before, &route, progress.state.time));
            reservations.add(robot, &[Hold::departure(self.model, robot, &progress.state)]);
        }
        progress.committed.extend(route);
        self.put_escape(robot, escape);
    }
}
