//! Routes for one trip at a time, from where the trips before it have left the robots.

use lamma_roadmap::Random;

use crate::action::{Link, Route};
use crate::model::Model;
use crate::problem::{Place, Problem, Step, Time, UNLIMITED};
use crate::trips::{CanHandOver, Trip, Visit};
use crate::work::Work;
use crate::{attempts, improve, lacam, prioritised, retime};

/// The work for one search, and for shortening LaCAM's routes, as multiples of the work of building a model.
const SEARCHING: u64 = 200;
const SHORTENING: u64 = 50;
/// How many robots are tried for one part of a trip.
const CARRIERS: usize = 2;

/// The robots between two steps. Its times leave lanes and zones out, so they are estimates.
#[derive(Clone)]
pub(crate) struct Situation {
    pub places: Vec<usize>,
    charges: Vec<f64>,
    /// For each robot: when its last step ends.
    pub ready: Vec<Time>,
    /// For each place: when a robot last left it.
    vacated: Vec<Time>,
    /// The time of all moves so far.
    pub driving: Time,
}

impl Situation {
    pub(crate) fn at_start(model: &Model<'_>) -> Self {
        let starts = || (0..model.robots.len()).map(|robot| model.start(robot));
        Situation {
            places: starts().map(|start| start.place).collect(),
            charges: starts().map(|start| start.charge).collect(),
            ready: starts().map(|start| start.time).collect(),
            vacated: vec![0; model.zones.len()],
            driving: 0,
        }
    }

    fn follow(&mut self, model: &Model<'_>, robot: usize, link: &Link, earliest: Time) {
        let mut start = self.ready[robot].max(earliest);
        if link.to != link.from {
            if model.capacity[link.to] != UNLIMITED {
                start = start.max(self.vacated[link.to]);
            }
            self.vacated[link.from] = start + link.vacates;
            self.driving += link.duration;
        }
        self.places[robot] = link.to;
        self.charges[robot] -= link.energy;
        self.ready[robot] = start + link.duration;
    }

    pub fn makespan(&self) -> Time {
        self.ready.iter().copied().max().unwrap_or(0)
    }
}

/// The steps for one trip, with the moves of those who make way.
#[derive(Clone)]
pub(crate) struct Turn {
    /// Each with its robot. They are valid one after the other.
    pub steps: Vec<(usize, Step)>,
    /// For each stop among the steps.
    pub visits: Vec<Visit>,
    /// When the last stop ends.
    pub end: Time,
    pub after: Situation,
}

impl Turn {
    fn empty(now: &Situation) -> Self {
        Turn { steps: Vec::new(), visits: Vec::new(), end: 0, after: now.clone() }
    }

    fn extend(&mut self, model: &Model<'_>, routes: &[Route<'_>]) {
        for (robot, action) in retime::in_order(routes) {
            let stop = action.stop().map(|index| &model.robots[robot].stops[index]);
            self.after.follow(model, robot, action.link, stop.map_or(0, |stop| stop.earliest));
            if stop.is_some() {
                self.end = self.after.ready[robot];
            }
            self.steps.push((robot, action.step()));
        }
    }
}

pub(crate) struct Router<'a> {
    problem: &'a Problem,
    model: &'a Model<'a>,
    can_hand_over: CanHandOver<'a>,
    work: &'a Work<'a>,
    /// The problem of one robot's part of a trip. Its map is reused.
    part: Problem,
}

impl<'a> Router<'a> {
    pub fn new(
        problem: &'a Problem,
        model: &'a Model<'a>,
        can_hand_over: CanHandOver<'a>,
        work: &'a Work,
    ) -> Self {
        Router { problem, model, can_hand_over, work, part: problem.clone() }
    }

    /// A trip by some of these robots. Each pushes so many others aside at most, and then hands the load over if it can.
    pub(crate) fn trip(
        &mut self,
        now: &Situation,
        trip: &Trip,
        robots: &[usize],
        pushes: usize,
        random: &mut Random,
    ) -> Option<Turn> {
        let mut turn = Turn::empty(now);
        let mut first = trip.visit(trip.stops.start, None);
        loop {
            let carriers = self.carriers(trip, first, &turn.after, robots, random);
            let last = carriers
                .into_iter()
                .find_map(|robot| self.carry(&mut turn, trip, first, robot, pushes, random))?;
            if last.elsewhere.is_none() {
                return Some(turn);
            }
            first.elsewhere = last.elsewhere;
        }
    }

    /// The robots that are nearest to the load. After a hand-over, they are the next on its way.
    fn carriers(
        &self,
        trip: &Trip,
        first: Visit,
        now: &Situation,
        robots: &[usize],
        random: &mut Random,
    ) -> Vec<usize> {
        let mut carriers = robots.to_vec();
        // The sort is stable, so this breaks its ties.
        random.shuffle(&mut carriers);
        if let Some(place) = first.elsewhere {
            let way = self.way(trip, place);
            carriers.sort_by_key(|&robot| {
                way.iter().position(|&at| at == now.places[robot]).unwrap_or(usize::MAX)
            });
        } else {
            let leg = &self.model.legs[trip.robot][trip.stops.start];
            carriers.sort_by_key(|&robot| leg.time_from(now.places[robot]));
        }
        carriers.truncate(CARRIERS);
        carriers
    }

    /// Has a robot fetch the load and take it as far as it gets. Returns the visit at which it leaves the load.
    fn carry(
        &mut self,
        turn: &mut Turn,
        trip: &Trip,
        first: Visit,
        robot: usize,
        pushes: usize,
        random: &mut Random,
    ) -> Option<Visit> {
        let from = first.as_stop(self.problem).place;
        let places = self.hand_over_places(trip, from, &turn.after, robot, pushes);
        if places.is_empty() {
            let mut visits = Vec::from_iter(trip.stops.clone().map(|stop| trip.visit(stop, None)));
            visits[0] = first;
            return self.part(turn, robot, &visits, true, random).then(|| visits[visits.len() - 1]);
        }
        let mut lasts = places.into_iter().map(|place| trip.visit(trip.stops.end - 1, place));
        lasts.find(|&last| self.part(turn, robot, &[first, last], false, random))
    }

    /// The places on a shortest way from one to the trip's last stop, without the first.
    fn way(&self, trip: &Trip, from: Place) -> Vec<usize> {
        let leg = &self.model.legs[trip.robot][trip.stops.end - 1];
        let next = |&place: &usize| {
            let nearer = self
                .model
                .moves(trip.robot, place)
                .iter()
                .filter(|link| leg.time_from(link.to) < leg.time_from(place));
            nearer.min_by_key(|link| link.duration + leg.time_from(link.to)).map(|link| link.to)
        };
        let way = Vec::from_iter(std::iter::successors(Some(from), next).skip(1));
        self.work.spend(way.len());
        way
    }

    /// Where a robot may leave the load, the farthest first; `None` stands for the trip's last stop. It is empty if the
    /// load cannot be handed over.
    fn hand_over_places(
        &self,
        trip: &Trip,
        from: Place,
        now: &Situation,
        robot: usize,
        pushes: usize,
    ) -> Vec<Option<Place>> {
        if trip.stops.len() != 2 || trip.candidates.len() < 2 {
            return Vec::new();
        }
        let way = self.way(trip, from);
        let is_taken = |place: usize| {
            self.model.capacity[place] != UNLIMITED
                && place != now.places[robot]
                && now.places.contains(&place)
        };
        let blockers = (0..way.len()).filter(|&index| is_taken(way[index]));
        let mut places = Vec::new();
        let mut reaches_end = true;
        for (pushed, index) in blockers.enumerate().take(pushes + 1) {
            // Before the robot in the way, or at its place if it is next to the load.
            let place_before = way[index.saturating_sub(1)];
            if way.last() != Some(&place_before) && (self.can_hand_over)(trip, place_before) {
                places.push(Some(place_before));
                reaches_end = pushed < pushes;
            }
        }
        places.dedup();
        places.extend((reaches_end && !places.is_empty()).then_some(None));
        places.reverse();
        places
    }

    /// Extends the turn by one robot's visits. Says whether routes were found, with LaCAM too if they are needed.
    fn part(
        &mut self,
        turn: &mut Turn,
        robot: usize,
        visits: &[Visit],
        is_needed: bool,
        random: &mut Random,
    ) -> bool {
        self.place_robots(&turn.after);
        let stops = &mut self.part.robots[robot].stops;
        stops.extend(visits.iter().map(|visit| visit.as_stop(self.problem)));
        stops[0].earliest = stops[0].earliest.max(turn.end);
        let work = self.work;
        let Ok(model) = Model::new(&self.part, work) else { return false };
        let size = self.model.size() as u64;
        let head_starts = Vec::from_iter(model.legs.iter().map(|legs| vec![0; legs.len()]));
        work.allow(SEARCHING * size);
        let mut routes = prioritised::plan(&model, &head_starts, work, random).ok();
        // LaCAM's routes are long. Where the load can be left earlier instead, that is tried first.
        if routes.is_none() && is_needed {
            work.allow(SEARCHING * size);
            let long = lacam::plan(&model, work, random);
            routes = long.map(|long| improve::improve(&model, long, SHORTENING * size, work, random));
        }
        let Some(routes) = routes else { return false };
        turn.extend(&model, &routes);
        turn.visits.extend(visits);
        true
    }

    /// The ways of all robots to their ends.
    pub(crate) fn homeward(&mut self, now: &Situation, random: &mut Random) -> Option<Turn> {
        self.place_robots(now);
        for (robot, own) in self.part.robots.iter_mut().zip(&self.problem.robots) {
            robot.end = own.end;
        }
        let model = Model::new(&self.part, self.work).ok()?;
        let mut turn = Turn::empty(now);
        turn.extend(&model, &attempts::first(&model, self.work, random)?);
        Some(turn)
    }

    /// Makes the robots of the partial problem idle, as they are in this situation.
    fn place_robots(&mut self, now: &Situation) {
        self.work.spend(self.model.size());
        for (index, robot) in self.part.robots.iter_mut().enumerate() {
            robot.start = now.places[index];
            robot.charge = now.charges[index];
            robot.ready = now.ready[index];
            robot.end = None;
            robot.stops.clear();
        }
    }
}
