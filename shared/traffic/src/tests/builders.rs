//! Short ways to write and solve problems.

use super::checker;
use crate::{Edge, Graph, NoRoutes, Objective, Place, Problem, Robot, Routes, Stop, Time};

pub fn edge(from: Place, to: Place, duration: Time) -> Edge {
    Edge { id: 0, from, to, duration, vacates: duration, lane: None, cost: 1.0, energy: 1.0 }
}

pub fn robot(start: Place, end: Option<Place>) -> Robot {
    Robot { graph: 0, start, pose: crate::ANY_POSE, ready: 0, stops: Vec::new(), end, charge: f64::INFINITY }
}

pub fn stop(place: Place) -> Stop {
    Stop {
        place,
        exit: place,
        duration: 1,
        earliest: 0,
        latest: Time::MAX,
        after: Vec::new(),
        planned: 0,
        energy: 0.0,
        refill: None,
    }
}

/// The routes, checked.
pub fn solve(problem: &Problem, effort: u64) -> Result<Routes, NoRoutes> {
    crate::route(problem, effort, &|| false).inspect(|routes| {
        checker::check(problem, routes);
    })
}

/// Exclusive places, joined both ways by moves of one tick.
pub fn undirected(pairs: &[(Place, Place)], robots: Vec<Robot>) -> Problem {
    let places = pairs.iter().map(|&(a, b)| a.max(b) + 1).max().unwrap();
    let edges = pairs.iter().flat_map(|&(a, b)| [edge(a, b, 1), edge(b, a, 1)]);
    Problem {
        capacity: vec![1; places],
        graphs: vec![Graph::new(places, edges)],
        robots,
        zones: Vec::new(),
        objective: Objective::Makespan,
    }
}
