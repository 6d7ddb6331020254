//! The problem in the form that the searches use.

use std::collections::BTreeMap;

use crate::critical_path::{self, Timing};
use crate::distances::{Distances, Metric, Table};
use crate::problem::{NoRoutes, Objective, Place, Problem, Robot, Step, StopId, Time, UNLIMITED};
use crate::work::Work;

/// Later than any step, and small enough to add to.
pub(crate) const FOREVER: Time = 1 << 60;
/// Absorbs rounding in sums of energies.
const CHARGE_TOLERANCE: f64 = 1e-9;

/// An edge or a stop.
pub(crate) struct Link {
    pub kind: Kind,
    pub from: usize,
    pub to: usize,
    pub duration: Time,
    pub vacates: Time,
    /// An index into [`Model::capacity`].
    pub lane: Option<usize>,
    /// Under [`Objective::Makespan`], the time spent driving.
    pub cost: f64,
    pub energy: f64,
}

#[derive(Clone, Copy)]
pub(crate) enum Kind {
    Move { edge: usize },
    Stop { index: usize, refill: Option<f64> },
}

/// A link at a time.
#[derive(Clone, Copy)]
pub(crate) struct Action<'m> {
    pub link: &'m Link,
    pub start: Time,
}

impl Action<'_> {
    pub fn end(&self) -> Time {
        self.start + self.link.duration
    }

    pub fn stop(&self) -> Option<usize> {
        match self.link.kind {
            Kind::Move { .. } => None,
            Kind::Stop { index, .. } => Some(index),
        }
    }

    pub fn step(&self) -> Step {
        match self.link.kind {
            Kind::Move { edge } => Step::Move { from: self.link.from as Place, edge, start: self.start },
            Kind::Stop { index, .. } => Step::Stop { index, start: self.start },
        }
    }
}

pub(crate) type Route<'m> = Vec<Action<'m>>;

pub(crate) fn finish(route: &[Action]) -> Time {
    route.last().map_or(0, Action::end)
}

pub(crate) fn makespan(routes: &[Route]) -> Time {
    routes.iter().map(|route| finish(route)).max().unwrap_or(0)
}

pub(crate) fn cost(route: &[Action]) -> f64 {
    route.iter().map(|action| action.link.cost).sum()
}

/// A robot between two actions.
#[derive(Clone, Copy)]
pub(crate) struct State {
    pub place: usize,
    pub time: Time,
    pub charge: f64,
    /// The number of stops done.
    pub leg: usize,
}

impl State {
    pub fn after(&self, action: &Action) -> State {
        let left = self.charge - action.link.energy;
        let (charge, leg) = match action.link.kind {
            Kind::Move { .. } => (left, self.leg),
            Kind::Stop { refill, .. } => (refill.unwrap_or(left), self.leg + 1),
        };
        State { place: action.link.to, time: action.end(), charge, leg }
    }
}

/// The way to a stop, or from the last stop to the robot's end.
pub(crate) struct Leg {
    /// Where it begins, if the robot is not driven away from there.
    pub origin: usize,
    /// `None` on the last leg.
    pub stop: Option<Link>,
    pub time: Table,
    pub cost: Table,
    energy: Table,
    /// The charge needed on arrival, to get to the next refill or the end.
    reserve: f64,
    /// The least cost of the legs after it.
    pub later_cost: f64,
    /// The stops that list this leg's stop in their `after`.
    pub successors: Vec<StopId>,
}

impl Leg {
    /// The time it takes without traffic.
    pub fn travel(&self) -> Time {
        self.time_from(self.origin)
    }

    pub fn time_from(&self, place: usize) -> Time {
        (self.time.from(place) as Time).min(FOREVER)
    }

    /// Whether the path and the charge suffice to go on from `state`.
    pub fn is_feasible(&self, state: &State) -> bool {
        self.time.from(state.place).is_finite()
            && state.charge + CHARGE_TOLERANCE >= self.energy.from(state.place) + self.reserve
    }
}

pub(crate) struct Model<'p> {
    pub robots: &'p [Robot],
    pub objective: Objective,
    /// The places, then the lanes. What holds all robots at once is [`UNLIMITED`].
    pub capacity: Vec<u32>,
    /// By graph and origin.
    graphs: Vec<Vec<Vec<Link>>>,
    /// By robot: one more than it has stops.
    pub legs: Vec<Vec<Leg>>,
    pub timing: Timing,
}

impl<'p> Model<'p> {
    pub fn new(problem: &'p Problem, work: &Work) -> Result<Self, NoRoutes> {
        if !problem.is_well_formed() {
            return Err(NoRoutes::GaveUp);
        }
        let places = problem.capacity.len();
        let starters = count_by_place(places, problem.robots.iter().map(|robot| robot.start));
        let open: Vec<bool> =
            (0..places).map(|place| problem.capacity[place] >= starters[place].max(1)).collect();
        let (graphs, lanes) = links(problem, &open);
        let limited = |(&capacity, &starters): (&u32, &u32)| {
            if capacity as usize >= problem.robots.len() { UNLIMITED } else { capacity.max(starters) }
        };
        let mut capacity: Vec<u32> = problem.capacity.iter().zip(&starters).map(limited).collect();
        capacity.resize(places + lanes, 1);

        let mut distances = Distances::new(&graphs, places);
        let mut legs = Vec::new();
        for (index, robot) in problem.robots.iter().enumerate() {
            if work.was_cancelled() {
                return Err(NoRoutes::Cancelled);
            }
            let own = legs_of(robot, problem.objective, &mut distances, work);
            let rides_are_open =
                robot.stops.iter().all(|stop| stop.exit == stop.place || open[stop.exit as usize]);
            if !rides_are_open || !is_feasible_alone(robot, &own) {
                return Err(NoRoutes::Unreachable { robot: index });
            }
            legs.push(own);
        }
        for (robot, Robot { stops, .. }) in problem.robots.iter().enumerate() {
            for (stop, after) in stops.iter().map(|stop| &stop.after).enumerate() {
                after.iter().for_each(|id| legs[id.robot][id.stop].successors.push(StopId { robot, stop }));
            }
        }
        let timing = critical_path::analyse(&problem.robots, &legs)?;
        let enders = count_by_place(places, problem.robots.iter().filter_map(|robot| robot.end));
        if enders.iter().zip(&capacity).any(|(enders, capacity)| enders > capacity) {
            return Err(NoRoutes::GaveUp);
        }
        Ok(Model { robots: &problem.robots, objective: problem.objective, capacity, graphs, legs, timing })
    }

    pub fn start(&self, robot: usize) -> State {
        start(&self.robots[robot])
    }

    pub fn moves(&self, robot: usize, place: usize) -> &[Link] {
        &self.graphs[self.robots[robot].graph][place]
    }

    pub fn leg_count(&self) -> usize {
        self.legs.iter().map(Vec::len).sum()
    }

    /// The cost of the robot's route without traffic.
    pub fn least_cost(&self, robot: usize) -> f64 {
        let first = &self.legs[robot][0];
        first.cost.from(first.origin) + first.later_cost
    }

    /// Whether the robot has done its stops and may stay at `place`.
    pub fn is_done(&self, robot: usize, leg: usize, place: usize) -> bool {
        let robot = &self.robots[robot];
        leg == robot.stops.len() && robot.end.is_none_or(|end| end as usize == place)
    }
}

fn start(robot: &Robot) -> State {
    State { place: robot.start as usize, time: robot.ready.max(0), charge: robot.charge.max(0.0), leg: 0 }
}

fn count_by_place(places: usize, items: impl Iterator<Item = Place>) -> Vec<u32> {
    let mut counts = vec![0; places];
    items.for_each(|place| counts[place as usize] += 1);
    counts
}

/// The edges that lead to another, open place, and the number of lanes.
fn links(problem: &Problem, open: &[bool]) -> (Vec<Vec<Vec<Link>>>, usize) {
    let mut lanes = BTreeMap::new();
    let mut graphs = Vec::new();
    for graph in &problem.graphs {
        let mut links: Vec<Vec<Link>> = open.iter().map(|_| Vec::new()).collect();
        for (from, edges) in graph.edges.iter().enumerate() {
            for (index, edge) in edges.iter().enumerate() {
                let to = edge.to as usize;
                if to == from || !open[to] {
                    continue;
                }
                let unused = open.len() + lanes.len();
                links[from].push(Link {
                    kind: Kind::Move { edge: index },
                    from,
                    to,
                    duration: edge.duration,
                    vacates: edge.vacates,
                    lane: edge.lane.map(|lane| *lanes.entry(lane).or_insert(unused)),
                    cost: match problem.objective {
                        Objective::Makespan => edge.duration as f64,
                        Objective::Cost => edge.cost.max(0.0),
                    },
                    energy: edge.energy.max(0.0),
                });
            }
        }
        graphs.push(links);
    }
    (graphs, lanes.len())
}

/// Built from the last leg to the first, since each depends on those after it.
fn legs_of(robot: &Robot, objective: Objective, distances: &mut Distances, work: &Work) -> Vec<Leg> {
    let has_battery = robot.charge != f64::INFINITY || robot.stops.iter().any(|stop| stop.refill.is_some());
    let mut legs: Vec<Leg> = Vec::new();
    for index in (0..=robot.stops.len()).rev() {
        let stop = robot.stops.get(index);
        let mut table = |metric| match stop.map(|stop| stop.place).or(robot.end) {
            Some(target) if has_battery || metric != Metric::Energy => {
                distances.to(robot.graph, metric, target as usize, work)
            }
            _ => distances.zero.clone(),
        };
        let (reserve, later_cost) = stop.zip(legs.last()).map_or((0.0, 0.0), |(stop, next)| {
            let onward =
                if stop.refill.is_some() { 0.0 } else { next.energy.from(next.origin) + next.reserve };
            ((stop.energy + onward).max(0.0), next.cost.from(next.origin) + next.later_cost)
        });
        legs.push(Leg {
            origin: robot.stops[..index].last().map_or(robot.start, |stop| stop.exit) as usize,
            stop: stop.map(|stop| Link {
                kind: Kind::Stop { index, refill: stop.refill },
                from: stop.place as usize,
                to: stop.exit as usize,
                duration: stop.duration,
                vacates: stop.duration,
                lane: None,
                cost: 0.0,
                energy: stop.energy,
            }),
            time: table(Metric::Time),
            cost: table(if objective == Objective::Cost { Metric::Cost } else { Metric::Time }),
            energy: table(Metric::Energy),
            reserve,
            later_cost,
            successors: Vec::new(),
        });
    }
    legs.reverse();
    legs
}

fn is_feasible_alone(robot: &Robot, legs: &[Leg]) -> bool {
    let mut state = start(robot);
    legs.iter().all(|leg| {
        let feasible = leg.is_feasible(&state);
        state.charge -= leg.energy.from(state.place);
        if let Some(link) = &leg.stop {
            state = state.after(&Action { link, start: 0 });
        }
        feasible
    })
}
