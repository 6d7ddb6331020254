//! Translates a schedule into a problem for the router (`lamma_traffic`), and its routes back into timed steps. It is
//! used where places, lanes or zones hold only so many robots, or where robots have to turn.
//!
//! A *stop* is a robot's work at one place. A *cell* is the router's place; several of the map's places may be one
//! cell. A robot's *reserve* is the charge to reach a charger, and is *binding* if it must be kept at every step.

use lamma_planner::GroundAct;
use lamma_schedule::NEVER;
use lamma_structure::{Edge, Place, RobotId};
use lamma_traffic as traffic;

use super::analysis::Analysis;
use super::problem::Frame;
use super::reserve::TOLERANCE;
use super::stops::{Doing, Start, Stop};
use super::trips::{can_hand_over, relocated};
use super::unfit::Unfit;
use crate::plan::team_plan::ground_act;

/// The router's problem for a schedule, and what its numbers stand for.
pub(super) struct Traffic<'a> {
    analysis: &'a Analysis<'a>,
    problem: traffic::Problem,
    /// For each place of the map, its cell.
    cells: Vec<traffic::Place>,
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
        let (mut capacity, zones) = map.capacities(&cells);
        capacity.push(traffic::UNLIMITED);
        let objective = match analysis.model.objective.is_makespan() {
            true if analysis.model.minimises_service => traffic::Objective::Service,
            true if analysis.delays.is_empty() => traffic::Objective::Makespan,
            true => traffic::Objective::Arrivals,
            false => traffic::Objective::Cost,
        };
        let problem = traffic::Problem { capacity, zones, graphs: Vec::new(), robots: Vec::new(), objective };
        let mut this = Traffic { analysis, problem, cells };
        this.problem.graphs = this.graphs(frame);
        let routed = RobotId::each(robots).map(|(robot, spec)| this.robot(robot, spec, &stops[robot], frame));
        this.problem.robots = routed.collect();
        for robot in analysis.all_robots() {
            this.block_running_move(robot);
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
        match traffic::reroute(&self.problem, &self.kept_steps(stops), effort, cancelled) {
            Ok(routes) => Ok(self.starts(stops, &routes)),
            Err(traffic::NoRoutes::Unreachable { robot }) if robot < stops.len() => {
                Err(Unfit::Unreachable { robot: self.analysis.name(RobotId(robot)).clone() })
            }
            Err(_) => Err(Unfit::NoRoutes),
        }
    }

    /// Lets the router choose who does which trip, to beat a `known` makespan. Gives each robot's new stops, and the
    /// routes through them.
    pub(crate) fn reassign(
        &self,
        stops: &[Vec<Stop>],
        trips: &[traffic::Trip],
        hands_over: bool,
        known: traffic::Time,
        effort: u64,
        cancelled: &(dyn Fn() -> bool + Sync),
    ) -> Option<(Vec<Vec<Stop>>, traffic::Routes)> {
        if self.problem.objective != traffic::Objective::Makespan || self.analysis.map.has_poses() {
            return None;
        }
        let place = |robot: usize, cell| Some(self.edge(RobotId(robot), cell, 0)?.from);
        let is_possible = |trip: &traffic::Trip, cell| {
            hands_over
                && place(trip.robot, cell)
                    .is_some_and(|place| can_hand_over(self.analysis, stops, trip, place))
        };
        let reassigned = traffic::reassign(&self.problem, trips, &is_possible, known, effort, cancelled)?;
        let stop = |visit: &traffic::Visit| {
            let stop = &stops[visit.stop.robot][visit.stop.stop];
            let elsewhere = visit.elsewhere.and_then(|cell| place(visit.stop.robot, cell));
            elsewhere.map_or_else(|| stop.clone(), |place| relocated(self.analysis, stop, place))
        };
        let stops = reassigned.visits.iter().map(|visits| visits.iter().map(stop).collect());
        Some((stops.collect(), reassigned.routes))
    }

    /// The steps of routes through these stops.
    pub fn starts<'s>(&self, stops: &'s [Vec<Stop>], routes: &traffic::Routes) -> Vec<Start<'s>>
    where
        'a: 's,
    {
        let mut starts = Vec::new();
        for (robot, (stops, steps)) in RobotId::each(stops.iter().zip(&routes.steps)) {
            starts.extend(steps.iter().filter_map(|step| match *step {
                traffic::Step::Move { from, edge, start } => {
                    Some(Start { time: start, robot, what: Doing::Move(self.edge(robot, from, edge)?) })
                }
                traffic::Step::Stop { index, start } => {
                    Some(Start { time: start, robot, what: Doing::Stop(&stops[index]) })
                }
            }));
        }
        starts
    }

    /// The last plan's steps, as moves and as those of the `stops` that still come in the same order.
    fn kept_steps(&self, stops: &[Vec<Stop>]) -> Vec<(usize, traffic::KeptStep)> {
        let analysis = self.analysis;
        if analysis.routed.is_empty() {
            return Vec::new();
        }
        let stand_ins = self.problem.robots.iter().enumerate().skip(stops.len());
        let mut kept = Vec::from_iter(
            stand_ins.map(|(at, it)| (at, traffic::KeptStep::Move { from: it.start, edge: 0 })),
        );
        let mut cells = Vec::from_iter(self.problem.robots.iter().map(|robot| robot.start));
        // For each robot: its next stop, and how many acts of the stop before are still to come.
        let mut progress = vec![(0, 0); stops.len()];
        for step in analysis.routed {
            let Some(robot) = analysis.robot_of(step.member) else { continue };
            let (act, from) = (ground_act(&step.act), cells[robot.0]);
            let (next, acts_left) = &mut progress[robot.0];
            let is_it = |other: &GroundAct| other.action == act.action && analysis.by(other, robot) == act;
            let edges = &self.problem.graphs[analysis.map.graph_of[robot]].edges[from];
            let is_edge = |edge: &traffic::Edge| is_it(&analysis.map.graph(robot).edges[edge.id].act);
            if *acts_left > 0 {
                *acts_left -= 1;
            } else if let Some(stop) = stops[robot].get(*next).filter(|it| it.acts.first().is_some_and(is_it))
            {
                cells[robot.0] = self.problem.robots[robot.0].stops[*next].exit;
                (*next, *acts_left) = (*next + 1, stop.acts.len() - 1);
                kept.push((robot.0, traffic::KeptStep::Stop));
            } else if let Some(edge) = edges.iter().position(is_edge) {
                cells[robot.0] = edges[edge].to;
                kept.push((robot.0, traffic::KeptStep::Move { from, edge }));
            } else if !analysis.is_turn(&act) && !analysis.map.roles.enablers.contains(&act.action) {
                kept.push((robot.0, traffic::KeptStep::OtherWork));
            }
        }
        kept
    }

    /// The cell of a place. Robots without a place share an extra cell.
    fn cell(&self, place: Option<Place>) -> traffic::Place {
        place.map_or(self.cells.len(), |place| self.cells[place])
    }

    /// The map's edge for one of the moves that a robot has from a cell.
    fn edge(&self, robot: RobotId, from: traffic::Place, index: usize) -> Option<&'a Edge> {
        let map = &self.analysis.map;
        let id = self.problem.graphs[map.graph_of[robot]].edges[from].get(index)?.id;
        Some(&map.graph(robot).edges[id])
    }

    /// A robot whose reserve is binding is routed with the charge that it has beyond its reserve, on a copy of its graph.
    fn graphs(&self, frame: &Frame) -> Vec<traffic::Graph> {
        let map = &self.analysis.map;
        let graph = |graph: usize, reserve: &dyn Fn(Place) -> f64| {
            // Rides are stops instead, so that vehicles serve robots in the planned order.
            let moves = map.moves(graph, &self.cells, |ticks| ticks).filter(|(edge, _)| edge.ride.is_none());
            let moves = moves.map(|(edge, it)| traffic::Edge {
                energy: it.energy + reserve(edge.to) - reserve(edge.from),
                ..it
            });
            let turns = map.turns(graph, |ticks| ticks);
            traffic::Graph { turns, ..traffic::Graph::new(self.problem.capacity.len(), moves) }
        };
        let count = map.graphs.len();
        let mut graphs = Vec::from_iter((0..count).map(|at| graph(at, &|_| 0.0)));
        if frame.reserves.robots.iter().any(|reserve| reserve.is_binding) {
            graphs.extend((0..count).map(|at| graph(at, &|place| map.reserve(at, Some(place)))));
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
        // Where a refill adds to the remaining charge, the charge spent on earlier detours is still missing after it.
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
            graph: if is_binding { map.graphs.len() + graph } else { graph },
            start: self.cell(map.starts[robot]),
            pose: map.pose(map.graph(robot), self.analysis.name(robot), self.analysis.world.state),
            ready: spec.ready,
            stops: stops.iter().map(stop).collect(),
            end: frame.ends[robot].map(|end| self.cell(Some(end))),
            charge: (spec.charge - reserve(map.starts[robot])).max(0.0) + rounding,
        }
    }

    fn block_running_move(&mut self, robot: RobotId) {
        let analysis = self.analysis;
        let Some((act, left)) = analysis.running(robot) else { return };
        let is_it = |edge: &&Edge| analysis.by(&edge.act, robot) == *act;
        let (graph, Some(here)) = (analysis.map.graph(robot), analysis.map.starts[robot]) else { return };
        if let Some(edge) = graph.incoming[here].iter().map(|&edge| &graph.edges[edge]).find(is_it) {
            let origin = self.cell(Some(edge.from));
            block(&mut self.problem, origin, edge.lane, left);
        }
    }
}

/// Keeps the origin and the lane of a move that still runs taken for a while, by a stand-in that drives off the map.
fn block(problem: &mut traffic::Problem, origin: traffic::Place, lane: Option<u32>, duration: traffic::Time) {
    let places = problem.capacity.len();
    let to = places - 1;
    // A move that frees its origin at once may have let another robot in.
    let starters = problem.robots.iter().filter(|robot| robot.start == origin).count();
    if starters >= problem.capacity[origin] as usize {
        return;
    }
    let away = traffic::Edge { from: origin, to, duration, vacates: duration, lane, ..Default::default() };
    problem.robots.push(traffic::Robot {
        graph: problem.graphs.len(),
        start: origin,
        pose: traffic::ANY_POSE,
        ready: 0,
        stops: Vec::new(),
        end: Some(to),
        charge: f64::INFINITY,
    });
    problem.graphs.push(traffic::Graph::new(places, [away]));
}
