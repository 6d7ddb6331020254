//! One robot's route through its goals to a place of rest, by safe interval path planning (Phillips and Likhachev, ICRA
//! 2011).
//!
//! A robot needs both places for the whole of a move, and turns at its origin before it. Other robots' moves are obstacles. A
//! robot *rests* where its route ends. The route may pass a resting robot at a price, and the caller has to find that robot
//! another place. A node's *stage* is the number of goals done, and a *typical move* is the median duration of a move.

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};
use std::ops::Range;

use lamma_roadmap::{Guide, Turn};

use super::reservations::Interval;
use crate::dispatcher::{CROWD, Dispatcher};
use crate::ids::{Place, Pose, RobotId};
use crate::job::Visit;
use crate::roadmap::{Link, Resource, Time};
use crate::robot::Robot;
use crate::route::{Action, Route, Step};

/// What a unit of driving costs beside its time. A robot then rather waits than takes room from others on a detour.
pub(super) const DRIVING: f64 = 0.75;
/// What a unit of time costs once the work is done. It is low, so that a robot rather waits than drives far to its rest.
const AFTERWARDS: f64 = 0.125;
/// In typical moves: the price of resting in the busiest place, in any that is no dead end, and in one to be left clear.
const BUSIEST: Time = 4.0;
const THROUGH: Time = 1.0;
const NOT_CLEAR: Time = 50.0;
/// The weight of the estimate. Just above 1, it makes the search follow one of many equally good ways to its end, and a route
/// may cost that much more than the best.
const GREED: f64 = 1.0 + 1.0 / 64.0;
/// In a [`CROWD`] the estimate is far too low, and the search would visit the whole area between its goals. So the estimate
/// has a greater weight, and the search goes on from the first arrival at each goal: each that is left counts for many moves.
const GREED_IN_CROWD: f64 = 1.05;
const PER_GOAL_IN_CROWD: Time = 1_000.0;
/// The states that one search may expand: for each pose at each place, and at least and at most. More find routes through
/// denser traffic, and make each failure dearer.
const EXPANSIONS_PER_PLACE: usize = 8;
const EXPANSIONS: (usize, usize) = (4_000, 100_000);
/// A search begins with memory for so many nodes, which spares short ones the copying.
const USUAL_NODES: usize = 512;

pub(super) struct Query<'a> {
    pub robot: RobotId,
    pub goals: &'a [Visit],
    /// What it costs to displace a resting robot.
    pub price_of: &'a dyn Fn(RobotId) -> Time,
    /// The resources that a robot which is planned later needs.
    pub keep_clear: &'a BTreeSet<Resource>,
    /// Counts the states that are expanded.
    pub effort: &'a Cell<usize>,
}

/// When a robot can be at a place.
#[derive(Clone, Default)]
struct Availability {
    /// Its safe intervals, as positions in [`Search::intervals`].
    safe: Range<usize>,
    /// When it is there only at the expense of a resting robot, and what that costs.
    contested: Vec<Interval>,
    price: Time,
}

impl Availability {
    fn price_during(&self, (from, until): Interval) -> Time {
        if self.contested.iter().any(|it| it.0 < until && from < it.1) { self.price } else { 0.0 }
    }
}

#[derive(Clone, Copy)]
struct Node<'a> {
    place: Place,
    pose: Pose,
    /// A position in [`Search::intervals`].
    interval: usize,
    /// How many goals are done.
    stage: usize,
    time: Time,
    cost: Time,
    charge: f64,
    has_moved: bool,
    /// The node before, and the step from there.
    parent: Option<(usize, Arrival<'a>)>,
}

/// The step to a node, in less memory than a [`Step`].
#[derive(Clone, Copy)]
struct Arrival<'a> {
    /// `None` for the work of a goal.
    link: Option<&'a Link>,
    start: Time,
    turning: Time,
}

/// Lower bounds of the distances to the next goal that has a place, and the least cost from there on.
type Estimate = (Option<Guide>, Time);

struct Search<'a> {
    dispatcher: &'a Dispatcher,
    query: &'a Query<'a>,
    robot: &'a Robot,
    /// By stage.
    estimates: Vec<Estimate>,
    /// By place: a position in `availabilities`, plus 1; 0 until it has been looked at.
    looked_at: Vec<u32>,
    availabilities: Vec<Availability>,
    intervals: Vec<Interval>,
    /// Memory for the times at which one place is full.
    full: Vec<Interval>,
    /// By interval, stage and pose: the earliest time with which it has been expanded.
    expanded: Vec<Time>,
    nodes: Vec<Node<'a>>,
    /// The estimated cost as bits, the node, and whether the route ends there.
    open: BinaryHeap<(Reverse<u64>, usize, bool)>,
}

impl Dispatcher {
    /// The cheapest route that is found within a bounded effort.
    pub(super) fn find_route(&self, query: &Query<'_>) -> Option<Route> {
        let robot = &self.robots[query.robot.0];
        let estimates =
            self.estimates(robot, query.goals, |from, to| self.roadmap.guide(robot.open_graph, from, to))?;
        // By mere bounds, a move may look like a detour and is none. A robot without its margin is refused those.
        let may_mislead =
            self.margin(robot) > 0.0 && estimates.iter().flat_map(|it| &it.0).any(|it| !it.is_exact());
        self.search_route(query, estimates).or_else(|| {
            may_mislead.then_some(())?;
            let table = |_, to| Guide::exact(self.roadmap.distances(robot.open_graph, to));
            self.search_route(query, self.estimates(robot, query.goals, table)?)
        })
    }

    fn search_route(&self, query: &Query<'_>, estimates: Vec<Estimate>) -> Option<Route> {
        let search = Search {
            dispatcher: self,
            query,
            robot: &self.robots[query.robot.0],
            estimates,
            looked_at: vec![0; self.roadmap.places()],
            availabilities: Vec::with_capacity(USUAL_NODES),
            intervals: Vec::with_capacity(USUAL_NODES),
            full: Vec::new(),
            expanded: Vec::with_capacity(USUAL_NODES),
            nodes: Vec::with_capacity(USUAL_NODES),
            open: BinaryHeap::with_capacity(USUAL_NODES),
        };
        search.run()
    }

    /// By stage; `None` if there is no way to a goal. `guide` is given the two ends of each leg.
    fn estimates(
        &self,
        robot: &Robot,
        goals: &[Visit],
        guide: impl Fn(Place, Place) -> Guide,
    ) -> Option<Vec<Estimate>> {
        let mut estimates: Vec<Estimate> = vec![(None, 0.0)];
        let mut onward = 0.0;
        for (stage, goal) in goals.iter().enumerate().rev() {
            let (mut bounds, mut rest) = estimates[estimates.len() - 1].clone();
            rest += goal.stop.duration * robot.pace;
            if let Some(place) = goal.stop.place {
                let from = goals[..stage].iter().rev().find_map(|it| it.stop.place).or(robot.place)?;
                rest += onward * robot.pace * (1.0 + DRIVING);
                onward = Some(self.roadmap.distance(robot.open_graph, Some(from), Some(place)))
                    .filter(|it| it.is_finite())?;
                bounds = Some(guide(from, place));
            }
            estimates.push((bounds, rest));
        }
        estimates.reverse();
        Some(estimates)
    }

    /// What it costs that a robot which has had to move comes to rest at a place.
    pub(super) fn price_of_rest(&self, place: Place) -> Time {
        if self.roadmap.resources(place).is_empty() {
            return 0.0;
        }
        let through = if self.roadmap.neighbours(place).len() > 1 { THROUGH } else { 0.0 };
        (through + BUSIEST * self.traffic.use_of(place).sqrt()) * self.roadmap.step
    }
}

impl<'a> Search<'a> {
    fn run(mut self) -> Option<Route> {
        let Robot { place, pose, ready, charge, has_moved, .. } = *self.robot;
        let place = place?;
        let mut safe = self.availability(place).safe.clone();
        let interval = safe.find(|&at| self.intervals[at].0 <= ready && ready < self.intervals[at].1)?;
        self.push(Node {
            place,
            pose,
            interval,
            stage: 0,
            time: ready,
            cost: 0.0,
            charge,
            has_moved,
            parent: None,
        });
        let states = self.looked_at.len() * self.dispatcher.roadmap.poses;
        let mut budget = (EXPANSIONS_PER_PLACE * states).clamp(EXPANSIONS.0, EXPANSIONS.1);
        while let Some((_, index, is_end)) = self.open.pop() {
            if is_end {
                return Some(self.route_to(index));
            }
            // Nodes come in the order of their cost, so only an earlier one can lead to something new.
            let node = self.nodes[index];
            let key = self.key(&node);
            if node.time < self.expanded[key] {
                self.expanded[key] = node.time;
                budget = budget.checked_sub(1)?;
                self.query.effort.set(self.query.effort.get() + 1);
                self.expand(index);
            }
        }
        None
    }

    fn key(&self, node: &Node<'_>) -> usize {
        let poses = self.dispatcher.roadmap.poses;
        (node.interval * self.estimates.len() + node.stage) * poses + usize::from(node.pose).min(poses - 1)
    }

    fn availability(&mut self, place: Place) -> &Availability {
        if self.looked_at[place] == 0 {
            let availability = self.look_at(place);
            self.availabilities.push(availability);
            self.looked_at[place] = self.availabilities.len() as u32;
        }
        &self.availabilities[self.looked_at[place] as usize - 1]
    }

    fn look_at(&mut self, place: Place) -> Availability {
        let Dispatcher { roadmap, traffic, .. } = self.dispatcher;
        let id = self.query.robot;
        let mut availability = Availability::default();
        self.full.clear();
        for &resource in roadmap.resources(place) {
            traffic.reservations.full_times(roadmap, resource, id, false, &mut self.full);
            let prices = traffic.reservations.resting(resource, id).map(self.query.price_of);
            if let Some(price) = prices.reduce(Time::max) {
                availability.price = availability.price.max(price);
                traffic.reservations.full_times(roadmap, resource, id, true, &mut availability.contested);
            }
        }
        self.full.sort_unstable_by(|a, b| a.0.total_cmp(&b.0));
        let first = self.intervals.len();
        let mut free_from = self.robot.ready;
        for (from, until) in self.full.iter().copied().chain([(Time::INFINITY, Time::INFINITY)]) {
            if free_from < from {
                self.intervals.push((free_from, from));
            }
            free_from = free_from.max(until);
        }
        self.expanded.resize(self.intervals.len() * self.estimates.len() * roadmap.poses, Time::INFINITY);
        Availability { safe: first..self.intervals.len(), ..availability }
    }

    fn push(&mut self, node: Node<'a>) {
        let (guide, rest) = &self.estimates[node.stage];
        let way = guide.as_ref().map_or(0.0, |guide| guide.from(node.place));
        let least = way * self.robot.pace * (1.0 + DRIVING) + rest;
        let estimate = if self.dispatcher.robots.len() < CROWD {
            node.cost + GREED * least
        } else {
            let goals_left = (self.query.goals.len() - node.stage) as f64;
            node.cost + GREED_IN_CROWD * least + PER_GOAL_IN_CROWD * self.dispatcher.roadmap.step * goals_left
        };
        if estimate.is_finite() && node.time < self.expanded[self.key(&node)] {
            // The bits of numbers that are not negative are ordered as the numbers are.
            debug_assert!(estimate >= 0.0, "the heap cannot order {estimate}");
            self.open.push((Reverse(estimate.to_bits()), self.nodes.len(), false));
            self.nodes.push(node);
        }
    }

    fn expand(&mut self, index: usize) {
        let (dispatcher, robot) = (self.dispatcher, self.robot);
        let node = self.nodes[index];
        match self.query.goals.get(node.stage) {
            Some(goal) if goal.stop.place.is_none_or(|place| place == node.place) => self.work(index, goal),
            None if self.intervals[node.interval].1.is_infinite() => self.rest(index),
            _ => {}
        }
        // Pushed towards a charger that is taken, it would shut in the robot there.
        if node.stage == self.query.goals.len() && dispatcher.is_low(robot, node.place, node.charge) {
            return;
        }
        let margin = dispatcher.margin(robot);
        for link in dispatcher.roadmap.moves(robot.open_graph, node.place) {
            let way = self.estimates[node.stage].0.as_ref();
            let is_detour = || way.is_none_or(|way| way.from(link.to) >= way.from(link.from));
            let margin = if margin > 0.0 && is_detour() { margin } else { 0.0 };
            let Some(turn) = dispatcher.roadmap.turn(robot.graph, link, node.pose) else { continue };
            if robot.may_take(link) && dispatcher.keeps_reserve(robot, node.charge - margin, node.pose, link)
            {
                self.drive(index, link, turn);
            }
        }
    }

    fn work(&mut self, index: usize, goal: &Visit) {
        let node = self.nodes[index];
        let end = node.time + goal.stop.duration * self.robot.pace;
        if end <= self.intervals[node.interval].1 {
            self.push(Node {
                stage: node.stage + 1,
                time: end,
                cost: node.cost + (end - node.time),
                charge: self.dispatcher.charge_after(self.robot, node.charge, goal),
                has_moved: false,
                parent: Some((index, Arrival { link: None, start: node.time, turning: 0.0 })),
                ..node
            });
        }
    }

    fn rest(&mut self, index: usize) {
        let Node { place, time, has_moved, mut cost, .. } = self.nodes[index];
        let roadmap = &self.dispatcher.roadmap;
        // A robot that takes another's place for good has gained nothing, so that costs more than passing.
        cost += 2.0 * self.availability(place).price_during((time, Time::INFINITY));
        if has_moved {
            cost += self.dispatcher.price_of_rest(place);
        }
        if roadmap.resources(place).iter().any(|resource| self.query.keep_clear.contains(resource)) {
            cost += NOT_CLEAR * roadmap.step;
        }
        self.open.push((Reverse(cost.to_bits()), index, true));
    }

    /// Tries a move into each safe interval of its target, as early as it can be.
    fn drive(&mut self, index: usize, link: &'a Link, turn: Turn<Time>) {
        let Dispatcher { roadmap, traffic, .. } = self.dispatcher;
        let node = self.nodes[index];
        let duration = link.duration * self.robot.pace;
        let turning = turn.duration * self.robot.pace;
        let leave_by = self.intervals[node.interval].1;
        let earliest =
            roadmap.taken(link).map(|it| traffic.reservations.opens(it)).fold(node.time + turning, Time::max);
        let time_weight = if node.stage < self.query.goals.len() { 1.0 } else { AFTERWARDS };
        for interval in self.availability(link.to).safe.clone() {
            let (from, until) = self.intervals[interval];
            let start = self.free_lane(link, earliest.max(from), duration);
            let end = start + duration;
            if end > leave_by || end.is_infinite() {
                break;
            } else if end >= until {
                continue;
            }
            let price = self.availability(link.to).price_during((start, end));
            self.push(Node {
                place: link.to,
                pose: turn.arrival,
                interval,
                time: end,
                cost: node.cost + time_weight * (end - node.time) + DRIVING * duration + price,
                charge: node.charge - turn.energy - link.energy,
                has_moved: true,
                parent: Some((index, Arrival { link: Some(link), start, turning })),
                ..node
            });
        }
    }

    /// The first time from this one on at which a move has its lane for so long.
    fn free_lane(&self, link: &Link, mut start: Time, duration: Time) -> Time {
        let Dispatcher { roadmap, traffic, .. } = self.dispatcher;
        let Some(lane) = roadmap.lane(link) else { return start };
        let others = traffic.reservations.of(lane).iter().filter(|it| it.robot != Some(self.query.robot));
        while let Some(other) = others.clone().find(|it| it.from < start + duration && start < it.until) {
            start = other.until;
        }
        start
    }

    fn route_to(&self, index: usize) -> Route {
        let (mut steps, mut node) = (Vec::new(), &self.nodes[index]);
        while let Some((parent, Arrival { link, start, turning })) = node.parent {
            let action =
                link.map_or_else(|| Action::Work(self.query.goals[node.stage - 1]), |it| Action::Move(*it));
            steps.push(Step { action, start, end: node.time, turning });
            node = &self.nodes[parent];
        }
        steps.reverse();
        Route { steps }
    }
}
