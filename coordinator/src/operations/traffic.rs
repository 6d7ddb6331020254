//! The moves between the stops, where places, lanes or zones hold only so many robots.

use std::collections::{BTreeMap, BTreeSet};

use lamma_schedule::NEVER;
use lamma_structure::{Edge, Place, Zone};
use lamma_traffic as traffic;

use super::analysis::Analysis;
use super::problem::Frame;
use super::reserve::TOLERANCE;
use super::stops::{Doing, Start, Stop};
use super::unfit::Unfit;

/// The stops and moves of all robots without a collision.
pub(super) fn in_traffic<'s>(
    analysis: &'s Analysis<'_>,
    robots: &[lamma_schedule::Robot],
    stops: &'s [Vec<Stop>],
    frame: &Frame,
    effort: u64,
    cancelled: &(dyn Fn() -> bool + Sync),
) -> Result<Vec<Start<'s>>, Unfit> {
    let map = &analysis.map;
    // Kinds of robot may have different facts for one place; what counts the room says that it is the same. Robots that
    // have no place are at an extra one.
    let (mut first, nowhere) = (BTreeMap::new(), map.places.len());
    let cells: Vec<usize> = (0..nowhere)
        .map(|place| {
            map.room.get(&place).map_or(place, |(counter, _)| *first.entry(counter).or_insert(place))
        })
        .collect();
    let cell = |place: Option<Place>| place.map_or(nowhere, |place| cells[place]) as traffic::Place;
    let mut capacity = vec![traffic::UNLIMITED; nowhere + 1];
    map.room.iter().for_each(|(&place, (_, room))| capacity[cells[place]] = *room);
    for start in map.starts.iter().map(|&start| cell(start) as usize) {
        capacity[start] = capacity[start].saturating_add(1);
    }
    let leaving = map.graphs.iter().map(|graph| {
        let mut leaving: Vec<Vec<&Edge>> = vec![Vec::new(); nowhere + 1];
        // Rides are stops, so that vehicles serve robots in the planned order.
        let edges =
            graph.edges.iter().filter(|edge| edge.ride.is_none() && cells[edge.from] != cells[edge.to]);
        edges.for_each(|edge| leaving[cells[edge.from]].push(edge));
        leaving
    });
    let leaving: Vec<Vec<Vec<&Edge>>> = leaving.collect();
    // A robot whose reserve is binding is routed with the charge that it has beyond its reserve, on a copy of its graph.
    let reserves = &frame.reserves;
    let edge = |edge: &Edge, reserve: &dyn Fn(Place) -> f64| traffic::Edge {
        to: cell(Some(edge.to)),
        duration: edge.time + edge.preparation,
        vacates: edge.preparation + if edge.vacates_at_start { 1 } else { edge.time },
        lane: edge.lane,
        cost: edge.cost,
        energy: edge.energy + reserve(edge.to) - reserve(edge.from),
    };
    let graph = |graph: usize, reserve: &dyn Fn(Place) -> f64| traffic::Graph {
        edges: leaving[graph]
            .iter()
            .map(|edges| edges.iter().map(|it| edge(it, reserve)).collect())
            .collect(),
    };
    let mut graphs = Vec::from_iter((0..leaving.len()).map(|at| graph(at, &|_| 0.0)));
    if reserves.robots.iter().any(|reserve| reserve.is_binding) {
        graphs.extend((0..leaving.len()).map(|at| graph(at, &|place| map.reserve(at, Some(place)))));
    }
    let robot = |(robot, spec): (usize, &lamma_schedule::Robot)| {
        let (graph, is_binding) = (map.graph_of[robot], reserves.robots[robot].is_binding);
        let reserve = |place| if is_binding { map.reserve(graph, place) } else { 0.0 };
        // Where a refill adds to what is left, the detours before it are missing afterwards.
        let mut refills = map.graph(robot).battery.iter().flat_map(|battery| &battery.refills);
        let missing = if refills.any(|refill| refill.level.1 > 0.0) { spec.spare } else { 0.0 };
        let rounding = if is_binding { TOLERANCE } else { 0.0 };
        let stop = |stop: &Stop| traffic::Stop {
            place: cell(stop.place.or(map.starts[robot])),
            exit: cell(stop.exit.or(map.starts[robot])),
            duration: stop.duration,
            earliest: stop.window.from,
            latest: if stop.window.until >= NEVER { traffic::Time::MAX } else { stop.window.until },
            after: stop
                .after
                .iter()
                .map(|other| traffic::StopId { robot: other.robot, stop: other.index })
                .collect(),
            planned: stop.start,
            energy: stop.energy + reserve(stop.exit) - reserve(stop.place),
            refill: stop.refill.map(|charge| charge - reserve(stop.place) - missing + rounding),
        };
        traffic::Robot {
            graph: if is_binding { leaving.len() + graph } else { graph },
            start: cell(map.starts[robot]),
            ready: spec.ready,
            stops: stops[robot].iter().map(stop).collect(),
            end: frame.ends[robot].map(|end| cell(Some(end))),
            charge: (spec.charge - reserve(map.starts[robot])).max(0.0) + rounding,
        }
    };
    let objective = match analysis.model.objective.is_makespan() {
        true if analysis.delays.is_empty() => traffic::Objective::Makespan,
        true => traffic::Objective::Arrivals,
        false => traffic::Objective::Cost,
    };
    let zone = |zone: &Zone| traffic::Zone {
        places: Vec::from_iter(BTreeSet::from_iter(zone.places.iter().map(|&place| cell(Some(place))))),
        capacity: zone.room + map.robots_in(zone),
    };
    let mut problem = traffic::Problem {
        capacity,
        zones: map.zones.iter().map(zone).collect(),
        graphs,
        robots: robots.iter().enumerate().map(robot).collect(),
        objective,
    };
    for robot in 0..robots.len() {
        let Some((act, left)) = analysis.overdue(robot) else { continue };
        let is_it = |edge: &&Edge| analysis.by(&edge.act, robot) == *act;
        if let Some(edge) = map.graph(robot).edges.iter().find(is_it) {
            block(&mut problem, cell(Some(edge.from)), edge.lane, left);
        }
    }
    let routes = traffic::route(&problem, effort, cancelled).map_err(|failure| match failure {
        traffic::NoRoutes::Unreachable { robot } if robot < robots.len() => {
            Unfit::Unreachable { robot: analysis.name(robot).clone() }
        }
        _ => Unfit::NoRoutes,
    })?;
    let steps = routes
        .steps
        .iter()
        .take(robots.len())
        .enumerate()
        .flat_map(|(robot, steps)| steps.iter().map(move |step| (robot, step)));
    let starts = steps.map(|(robot, step)| match *step {
        traffic::Step::Move { from, edge, start } => {
            Start { time: start, robot, what: Doing::Move(leaving[map.graph_of[robot]][from as usize][edge]) }
        }
        traffic::Step::Stop { index, start } => {
            Start { time: start, robot, what: Doing::Stop(&stops[robot][index]) }
        }
    });
    Ok(starts.collect())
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
