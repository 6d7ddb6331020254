//! The value of routes under [`Objective::Service`](crate::Objective::Service).

use crate::action::{self, Action, Route};
use crate::model::Model;

/// What a tick of driving counts for, where a tick until a stop counts 1. It keeps robots from needless detours.
const DRIVING: f64 = 0.05;

/// Routes are poor if traffic makes their value so many times as large.
const POOR: f64 = 1.5;

/// The robot's share of the objective.
pub(crate) fn of_route(route: &[Action]) -> f64 {
    let stops = route.iter().filter(|action| action.stop().is_some());
    stops.map(|stop| stop.start as f64).sum::<f64>() + DRIVING * action::cost(route)
}

pub(crate) fn of_all(routes: &[Route]) -> f64 {
    routes.iter().map(|route| of_route(route)).sum()
}

/// The value that no routes are below.
pub(crate) fn bound(model: &Model) -> f64 {
    (0..model.robots.len()).map(|robot| least(model, robot)).sum()
}

pub(crate) fn is_poor(model: &Model, routes: &[Route]) -> bool {
    of_all(routes) > POOR * bound(model)
}

/// A robot's share if it were alone.
pub(crate) fn least(model: &Model, robot: usize) -> f64 {
    let (mut time, mut sum) = (model.start(robot).time, 0.0);
    for (stop, leg) in model.robots[robot].stops.iter().zip(&model.legs[robot]) {
        time = stop.earliest.max(time + leg.travel());
        sum += time as f64;
        time += stop.duration;
    }
    sum + DRIVING * model.least_cost(robot)
}
