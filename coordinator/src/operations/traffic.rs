//! The moves between the stops, where places, lanes or zones hold only so many robots.

use std::collections::BTreeSet;

use lamma_schedule::NEVER;
use lamma_structure::{Edge, Place, RobotId, Zone};
use lamma_traffic as traffic;

use super::analysis::Analysis;
use super::problem::Frame;
use super::reserve::TOLERANCE;
use super::stops::{Doing, Start, Stop};
use super::trips::{can_hand_over, relocated};
use super::unfit::Unfit;

/// The router's problem for a schedule, and what its numbers stand for.
pub(super) struct Traffic<'a> {
    analysis: &'a Analysis<'a>,
    problem: traffic::Problem,
    /// For each place: the router's.
    cells: Vec<Place>,
    /// By graph and cell. Rides are stops instead, so that vehicles serve robots in the planned order.
    leaving: Vec<Vec<Vec<&'a Edge>>>,
}

impl<'a> Traffic<'a> {
    pub fn new(
        analysis: &'a Analysis<'a>,
        robots: &[lamma_schedule::Robot],
        stops: &[Vec<Stop>],
        frame: &Frame,
    ) -> Self {
        let map = &analysis.map;
        let cells = map.cells();
        let leaving = map.graphs.iter().map(|graph| {
            let mut leaving: Vec<Vec<&Edge>> = vec![Vec::new(); cells.len() + 1];
            let edges =
                graph.edges.iter().filter(|edge| edge.ride.is_none() && cells[edge.from] != cells[edge.to]);
            for edge in edges {
                leaving[cells[edge.from]].push(edge);
            }
            leaving
        });
        let objective = match analysis.model.objective.is_makespan() {
            true if analysis.delays.is_empty() => traffic::Objective::Makespan,
            true => traffic::Objective::Arrivals,
            false => traffic::Objective::Cost,
        };
        let problem = traffic::Problem {
            capacity: Vec::new(),
            zones: Vec::new(),
            graphs: Vec::new(),
            robots: Vec::new(),
            objective,
        };
        let mut this = Traffic { analysis, problem, leaving: leaving.collect(), cells };
        this.problem.capacity = this.capacity();
        this.problem.zones = map.zones.iter().map(|zone| this.zone(zone)).collect();
        this.problem.graphs = this.graphs(frame);
        let routed = RobotId::each(robots).map(|(robot, spec)| this.robot(robot, spec, &stops[robot], frame));
        this.problem.robots = routed.collect();
        for robot in analysis.all_robots() {
            this.block_overdue_move(robot);
        }
        this
    }

    /// The stops and moves of all robots without a collision.
    pub fn route<'s>(
        &self,
        stops: &'s [Vec<Stop>],
        effort: u64,
        cancelled: &(dyn Fn() -> bool + Sync),
    ) -> Result<Vec<Start<'s>>, Unfit>
    where
        'a: 's,
    {
        match traffic::route(&self.problem, effort, cancelled) {
            Ok(routes) => Ok(self.starts(stops, &routes)),
            Err(traffic::NoRoutes::Unreachable { robot }) if robot < stops.len() => {
                Err(Unfit::Unreachable { robot: self.analysis.name(RobotId(robot)).clone() })
            }
            Err(_) => Err(Unfit::NoRoutes),
        }
    }

    /// Lets the router choose who does which trip, to beat a `known` makespan. Gives each robot's new stops, and the
    /// routes through them.
    pub fn dispatch(
        &self,
        stops: &[Vec<Stop>],
        trips: &[traffic::Trip],
        hands_over: bool,
        known: traffic::Time,
        effort: u64,
        cancelled: &(dyn Fn() -> bool + Sync),
    ) -> Option<(Vec<Vec<Stop>>, traffic::Routes)> {
        if self.problem.objective != traffic::Objective::Makespan {
            return None;
        }
        let place = |robot: usize, cell: traffic::Place| {
            Some(self.leaving[self.analysis.map.graph_of[robot]][cell as usize].first()?.from)
        };
        let is_possible = |trip: &traffic::Trip, cell| {
            hands_over
                && place(trip.robot, cell)
                    .is_some_and(|place| can_hand_over(self.analysis, stops, trip, place))
        };
        let dispatched = traffic::dispatch(&self.problem, trips, &is_possible, known, effort, cancelled)?;
        let stop = |visit: &traffic::Visit| {
            let stop = &stops[visit.stop.robot][visit.stop.stop];
            let elsewhere = visit.elsewhere.and_then(|cell| place(visit.stop.robot, cell));
            elsewhere.map_or_else(|| stop.clone(), |place| relocated(self.analysis, stop, place))
        };
        let stops = dispatched.visits.iter().map(|visits| visits.iter().map(stop).collect());
        Some((stops.collect(), dispatched.routes))
    }

    /// The steps of routes through these stops.
    pub fn starts<'s>(&self, stops: &'s [Vec<Stop>], routes: &traffic::Routes) -> Vec<Start<'s>>
    where
        'a: 's,
    {
        let mut starts = Vec::new();
        for (robot, (stops, steps)) in RobotId::each(stops.iter().zip(&routes.steps)) {
            let leaving = &self.leaving[self.analysis.map.graph_of[robot]];
            starts.extend(steps.iter().map(|step| match *step {
                traffic::Step::Move { from, edge, start } => {
                    Start { time: start, robot, what: Doing::Move(leaving[from as usize][edge]) }
                }
                traffic::Step::Stop { index, start } => {
                    Start { time: start, robot, what: Doing::Stop(&stops[index]) }
                }
            }));
        }
        starts
    }

    /// Robots that have no place are at an extra one.
    fn cell(&self, place: Option<Place>) -> traffic::Place {
        place.map_or(self.cells.len(), |place| self.cells[place].0) as traffic::Place
    }

    fn capacity(&self) -> Vec<u32> {
        let map = &self.analysis.map;
        let mut capacity = vec![traffic::UNLIMITED; self.cells.len() + 1];
        for (&place, (_, room)) in &map.room {
            capacity[self.cells[place]] = *room;
        }
        for start in map.starts.iter().map(|&start| self.cell(start) as usize) {
            capacity[start] = capacity[start].saturating_add(1);
        }
        capacity
    }

    fn zone(&self, zone: &Zone) -> traffic::Zone {
        let cells = BTreeSet::from_iter(zone.places.iter().map(|&place| self.cell(Some(place))));
        traffic::Zone {
            places: Vec::from_iter(cells),
            capacity: zone.room + self.analysis.map.robots_in(zone),
        }
    }

    /// A robot whose reserve is binding is routed with the charge that it has beyond its reserve, on a copy of its graph.
    fn graphs(&self, frame: &Frame) -> Vec<traffic::Graph> {
        let edge = |edge: &Edge, reserve: &dyn Fn(Place) -> f64| traffic::Edge {
            to: self.cell(Some(edge.to)),
            duration: edge.time + edge.preparation,
            vacates: edge.preparation + if edge.vacates_at_start { 1 } else { edge.time },
            lane: edge.lane,
            cost: edge.cost,
            energy: edge.energy + reserve(edge.to) - reserve(edge.from),
        };
        let graph = |graph: usize, reserve: &dyn Fn(Place) -> f64| {
            let edges =
                self.leaving[graph].iter().map(|edges| edges.iter().map(|it| edge(it, reserve)).collect());
            traffic::Graph { edges: edges.collect() }
        };
        let count = self.leaving.len();
        let mut graphs = Vec::from_iter((0..count).map(|at| graph(at, &|_| 0.0)));
        if frame.reserves.robots.iter().any(|reserve| reserve.is_binding) {
            graphs
                .extend((0..count).map(|at| graph(at, &|place| self.analysis.map.reserve(at, Some(place)))));
        }
        graphs
    }

    fn robot(
        &self,
        robot: RobotId,
        spec: &lamma_schedule::Robot,
        stops: &[Stop],
        frame: &Frame,
    ) -> traffic::Robot {
        let map = &self.analysis.map;
        let graph = map.graph_of[robot];
        let is_binding = frame.reserves.robots[robot].is_binding;
        let reserve = |place| if is_binding { map.reserve(graph, place) } else { 0.0 };
        // Where a refill adds to what is left, the detours before it are missing afterwards.
        let mut refills = map.graph(robot).battery.iter().flat_map(|battery| &battery.refills);
        let missing = if refills.any(|refill| refill.level.1 > 0.0) { spec.spare } else { 0.0 };
        let rounding = if is_binding { TOLERANCE } else { 0.0 };
        let stop = |stop: &Stop| traffic::Stop {
            place: self.cell(stop.place.or(map.starts[robot])),
            exit: self.cell(stop.exit.or(map.starts[robot])),
            duration: stop.duration,
            earliest: stop.window.from,
            latest: if stop.window.until >= NEVER { traffic::Time::MAX } else { stop.window.until },
            after: stop
                .after
                .iter()
                .map(|other| traffic::StopId { robot: other.robot.0, stop: other.index })
                .collect(),
            planned: stop.start,
            energy: stop.energy + reserve(stop.exit) - reserve(stop.place),
            refill: stop.refill.map(|charge| charge - reserve(stop.place) - missing + rounding),
        };
        traffic::Robot {
            graph: if is_binding { self.leaving.len() + graph } else { graph },
            start: self.cell(map.starts[robot]),
            ready: spec.ready,
            stops: stops.iter().map(stop).collect(),
            end: frame.ends[robot].map(|end| self.cell(Some(end))),
            charge: (spec.charge - reserve(map.starts[robot])).max(0.0) + rounding,
        }
    }

    fn block_overdue_move(&mut self, robot: RobotId) {
        let analysis = self.analysis;
        let Some((act, left)) = analysis.overdue(robot) else { return };
        let is_it = |edge: &&Edge| analysis.by(&edge.act, robot) == *act;
        if let Some(edge) = analysis.map.graph(robot).edges.iter().find(is_it) {
            let origin = self.cell(Some(edge.from));
            block(&mut self.problem, origin, edge.lane, left);
        }
    }
}

/// Keeps the origin and the lane of a move that still runs taken for a while, by a stand-in that drives off the map.
fn block(problem: &mut traffic::Problem, origin: traffic::Place, lane: Option<u32>, duration: traffic::Time) {
    let places = problem.capacity.len();
    let to = (places - 1) as traffic::Place;
    // A move that frees its origin at once may have let another robot in.
    let starters = problem.robots.iter().filter(|robot| robot.start == origin).count();
    if starters >= problem.capacity[origin as usize] as usize {
        return;
    }
    let mut edges = vec![Vec::new(); places];
    edges[origin as usize].push(traffic::Edge {
        to,
        duration,
        vacates: duration,
        lane,
        cost: 0.0,
        energy: 0.0,
    });
    problem.robots.push(traffic::Robot {
        graph: problem.graphs.len(),
        start: origin,
        ready: 0,
        stops: Vec::new(),
        end: Some(to),
        charge: f64::INFINITY,
    });
    problem.graphs.push(traffic::Graph { edges });
}
