//! Large neighbourhood search: replans a few robots at a time, and keeps the result unless it is worse (Li et al.,
//! IJCAI 2021).

use lamma_roadmap::Random;

use crate::action::{self, Action, FOREVER, Route};
use crate::model::Model;
use crate::problem::{Objective, Time};
use crate::reservations::{Hold, Reservations, holds};
use crate::search::{Criterion, Goal, Query, Search, Window};
use crate::work::Work;
use crate::{neighbourhood, retime, service};

const LARGEST_NEIGHBOURHOOD: usize = 8;
/// The search has stalled after so many neighbourhoods for each robot without a gain.
const PATIENCE: usize = 40;
/// Relative differences below this are rounding.
const TOLERANCE: f64 = 1e-6;

/// Improves the objective's first criterion with most of the effort, then its second.
pub(crate) fn improve<'m>(
    model: &'m Model,
    routes: Vec<Route<'m>>,
    effort: u64,
    work: &Work,
    random: &mut Random,
) -> Vec<Route<'m>> {
    let everybody = vec![true; routes.len()];
    improve_concerned(model, routes, everybody, effort, work, random)
}

/// The same after a repair. For service, only the `concerned` robots are improved, and those that make way for them.
pub(crate) fn improve_concerned<'m>(
    model: &'m Model,
    routes: Vec<Route<'m>>,
    concerned: Vec<bool>,
    effort: u64,
    work: &Work,
    random: &mut Random,
) -> Vec<Route<'m>> {
    let mut improver = Improver::new(model, routes, concerned, work, random);
    let (first, second) = match model.objective {
        Objective::Service => {
            work.allow(effort);
            improver.run(Criterion::Time, random);
            work.allow(effort);
            improver.drop_needless_parking();
            improver.compact();
            return improver.routes;
        }
        Objective::Makespan => (Criterion::Time, Criterion::Cost),
        Objective::Arrivals => (Criterion::Time, Criterion::Time),
        Objective::Cost => (Criterion::Cost, Criterion::Time),
    };
    for (criterion, effort) in [(first, effort - effort / 5), (second, effort / 5)] {
        work.allow(effort);
        improver.run(criterion, random);
        improver.compact();
        improver.counts_all = model.objective == Objective::Arrivals;
    }
    improver.routes
}

struct Improver<'m, 'w> {
    model: &'m Model<'m>,
    work: &'w Work<'w>,
    search: Search<'m, 'w>,
    routes: Vec<Route<'m>>,
    /// By robot and stop. A robot that awaits replanning keeps its old ones.
    stop_starts: Vec<Vec<Time>>,
    reserved: Reservations<'w>,
    /// For time, an early robot's finish counts as much as a late one's.
    counts_all: bool,
    /// By robot. Under the service objective, the others keep their routes unless a change is a gain.
    concerned: Vec<bool>,
}

impl<'m, 'w> Improver<'m, 'w> {
    fn new(
        model: &'m Model,
        routes: Vec<Route<'m>>,
        concerned: Vec<bool>,
        work: &'w Work,
        random: &mut Random,
    ) -> Self {
        let mut improver = Improver {
            model,
            work,
            search: Search::new(model, work, random),
            routes: vec![Vec::new(); routes.len()],
            stop_starts: vec![Vec::new(); routes.len()],
            reserved: Reservations::new(model, work),
            counts_all: false,
            concerned,
        };
        routes.into_iter().enumerate().for_each(|(robot, route)| improver.put(robot, route));
        improver
    }

    fn run(&mut self, criterion: Criterion, random: &mut Random) {
        let robots = self.routes.len();
        let seeds = match self.model.objective {
            Objective::Service => self.concerned.iter().filter(|&&is_concerned| is_concerned).count(),
            _ => robots,
        };
        let mut stalled = 0;
        for round in 1.. {
            if self.work.is_over() || stalled > PATIENCE * seeds {
                break;
            }
            let Some(first) = self.choose(criterion, random) else { break };
            let size = 1 + random.below(LARGEST_NEIGHBOURHOOD);
            let mut group = neighbourhood::around(
                self.model,
                &self.routes,
                &self.reserved,
                (first, size),
                criterion,
                random,
            );
            let fixed = usize::from(!random.one_in(4));
            random.shuffle(&mut group[fixed..]);
            stalled = if self.replan(&group, criterion) { 0 } else { stalled + 1 };
            if criterion == Criterion::Time && round % (4 * robots) == 0 {
                self.compact();
            }
        }
    }

    /// A robot may still be making way for a route that has changed since.
    fn drop_needless_parking(&mut self) {
        for robot in 0..self.routes.len() {
            if self.routes[robot].last().is_some_and(|action| action.stop().is_none()) {
                self.replan(&[robot], Criterion::Time);
            }
        }
    }

    /// A robot to improve, more likely one with much to gain. `None` at the lower bound.
    fn choose(&self, criterion: Criterion, random: &mut Random) -> Option<usize> {
        let makespan = action::makespan(&self.routes);
        let is_service = self.model.objective == Objective::Service;
        let is_for_makespan = criterion == Criterion::Time && !self.counts_all && !is_service;
        if is_for_makespan && makespan <= self.model.timing.lower_bound {
            return None;
        }
        let weight = |robot: usize| {
            if is_service && !self.concerned[robot] {
                return 0.0;
            }
            let penalty = self.penalty(robot, criterion, makespan);
            match criterion {
                Criterion::Time if is_service => {
                    penalty - service::least(self.model, robot) * (1.0 + TOLERANCE)
                }
                Criterion::Time if self.counts_all => penalty,
                Criterion::Time => penalty * penalty,
                Criterion::Cost => penalty - self.model.least_cost(robot) * (1.0 + TOLERANCE),
            }
        };
        self.work.spend(self.routes.len());
        let weights = (0..self.routes.len()).map(|robot| (robot, weight(robot)));
        let mut total = 0.0;
        let mut chosen = None;
        for (robot, weight) in weights.filter(|&(_, weight)| weight > 0.0) {
            total += weight;
            if random.unit() * total <= weight {
                chosen = Some(robot);
            }
        }
        chosen
    }

    /// What a neighbourhood's sum must not exceed. For time it grows steeply towards the makespan, so that early
    /// robots yield to late ones. A stop that others wait for counts with the makespan that it implies.
    fn penalty(&self, robot: usize, criterion: Criterion, makespan: Time) -> f64 {
        if criterion == Criterion::Cost {
            return action::cost(&self.routes[robot]);
        }
        if self.model.objective == Objective::Service {
            return service::of_route(&self.routes[robot]);
        }
        if self.counts_all {
            return action::finish(&self.routes[robot]) as f64;
        }
        let steep = |time: Time| (0..3).fold(time as f64 / makespan as f64, |power, _| power * power);
        let awaited = |&(stop, _): &(usize, &Time)| !self.model.legs[robot][stop].successors.is_empty();
        let stops = self.stop_starts[robot].iter().enumerate().filter(awaited);
        let implied = stops.map(|(stop, start)| start + self.model.timing.remaining[robot][stop]);
        implied.chain([action::finish(&self.routes[robot])]).map(steep).sum()
    }

    /// Replans the robots in this order. Returns whether that was a gain.
    fn replan(&mut self, group: &[usize], criterion: Criterion) -> bool {
        let model = self.model;
        let makespan = action::makespan(&self.routes);
        let total =
            |this: &Self| group.iter().map(|&robot| this.penalty(robot, criterion, makespan)).sum::<f64>();
        let before = total(self);
        let for_cost = model.objective == Objective::Cost;
        let for_service = model.objective == Objective::Service;
        let deadline =
            if for_cost && criterion == Criterion::Cost || for_service { FOREVER } else { makespan };
        let mut spare_cost = f64::INFINITY;
        if for_cost || criterion == Criterion::Cost {
            let costs =
                group.iter().map(|&robot| (action::cost(&self.routes[robot]), model.least_cost(robot)));
            spare_cost = costs.map(|(cost, least)| cost * (1.0 + 1e-12) - least).sum();
        }

        let departure = |robot: usize| Hold::departure(model, robot, &model.start(robot));
        let old: Vec<Route> = group.iter().map(|&robot| self.take(robot)).collect();
        group.iter().for_each(|&robot| self.reserved.add(robot, &departure(robot)));
        let mut planned = 0;
        for &robot in group {
            self.reserved.remove(robot, &departure(robot));
            let windows = self.windows(robot);
            let cost_limit = model.least_cost(robot) + spare_cost;
            let from = model.start(robot);
            let query =
                Query { robot, from, windows: &windows, goal: Goal::End, criterion, deadline, cost_limit };
            let Some(route) = self.search.run(&self.reserved, &query) else { break };
            spare_cost = cost_limit - action::cost(&route);
            self.put(robot, route);
            planned += 1;
        }
        if planned == group.len() && total(self) <= before {
            let is_gain = total(self) < before * (1.0 - TOLERANCE);
            if is_gain || !for_service || group.iter().all(|&robot| self.concerned[robot]) {
                group.iter().for_each(|&robot| self.concerned[robot] = true);
                return is_gain;
            }
        }
        group[planned..].iter().for_each(|&robot| self.reserved.remove(robot, &departure(robot)));
        group[..planned].iter().for_each(|&robot| drop(self.take(robot)));
        group.iter().zip(old).for_each(|(&robot, route)| self.put(robot, route));
        false
    }

    /// When the robot's stops may start, if all other robots' stops stay where they are.
    fn windows(&self, robot: usize) -> Vec<Window> {
        let robots = self.model.robots;
        let stops = robots[robot].stops.iter().zip(&self.model.legs[robot]);
        let windows = stops.map(|(stop, leg)| {
            let before = stop.after.iter().filter(|id| id.robot != robot);
            let ends = before
                .map(|id| self.stop_starts[id.robot][id.stop] + robots[id.robot].stops[id.stop].duration);
            let after = leg.successors.iter().filter(|id| id.robot != robot);
            let starts = after.map(|id| self.stop_starts[id.robot][id.stop] - stop.duration);
            Window {
                earliest: ends.fold(stop.earliest, Time::max),
                latest: starts.fold(stop.latest, Time::min),
            }
        });
        windows.collect()
    }

    /// Passes each gain on to the robots that wait for it.
    fn compact(&mut self) {
        self.work.spend(self.model.capacity.len() + self.routes.iter().map(Vec::len).sum::<usize>());
        let compacted = retime::compact(self.model, &self.routes).unwrap_or_default();
        for (robot, route) in compacted.into_iter().enumerate() {
            self.take(robot);
            self.put(robot, route);
        }
    }

    fn take(&mut self, robot: usize) -> Route<'m> {
        self.reserved
            .remove(robot, &holds(self.model, &self.model.start(robot), &self.routes[robot], FOREVER));
        std::mem::take(&mut self.routes[robot])
    }

    fn put(&mut self, robot: usize, route: Route<'m>) {
        self.reserved.add(robot, &holds(self.model, &self.model.start(robot), &route, FOREVER));
        let start = |action: &Action| action.stop().map(|_| action.start);
        self.stop_starts[robot] = route.iter().filter_map(start).collect();
        self.routes[robot] = route;
    }
}
