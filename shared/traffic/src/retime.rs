//! Starts every action as early as the order of visits to each place allows (Hönig et al., ICAPS 2016).
//!
//! The router uses this to remove needless waits from routes, and to give times to steps that were planned without
//! them. A *link* is a move or a *stop* (work at a place), and an *action* is a link with its start time.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::action::{Action, FOREVER, Link, Route};
use crate::model::Model;
use crate::problem::{Time, UNLIMITED};

/// The routes without needless waits. Valid routes stay valid, and no action starts later than before.
pub(crate) fn compact<'m>(model: &Model, routes: &[Route<'m>]) -> Option<Vec<Route<'m>>> {
    schedule(model, in_order(routes).into_iter().map(|(robot, action)| (robot, action.link)))
}

/// All actions with their robots, by start. So they are valid one after the other.
pub(crate) fn in_order<'m>(routes: &[Route<'m>]) -> Vec<(usize, Action<'m>)> {
    let mut actions = Vec::new();
    for (robot, route) in routes.iter().enumerate() {
        actions.extend(route.iter().map(|action| (robot, *action)));
    }
    actions.sort_by_key(|(_, action)| action.start);
    actions
}

/// Gives times to robots' links that are valid one after the other. `None` if a stop misses its time window.
pub(crate) fn schedule<'m>(
    model: &Model,
    sequence: impl Iterator<Item = (usize, &'m Link)>,
) -> Option<Vec<Route<'m>>> {
    let robots = model.robots.len();
    // For each place, lane and zone: since when each of its vacant slots has been vacant.
    let slots = |&capacity: &u32| (capacity != UNLIMITED).then(|| vec![Reverse(0); capacity as usize].into());
    let mut vacant: Vec<Option<BinaryHeap<Reverse<Time>>>> = model.capacity.iter().map(slots).collect();
    for robot in 0..robots {
        let place = model.start(robot).place;
        for resource in model.zones[place].into_iter().chain([place]) {
            vacant[resource].as_mut().map(BinaryHeap::pop);
        }
    }
    let mut routes: Vec<Route> = vec![Vec::new(); robots];
    let mut stop_ends: Vec<Vec<Time>> = vec![Vec::new(); robots];
    for (robot, link) in sequence {
        let ready = routes[robot].last().map_or(model.start(robot).time, Action::end);
        let mut action = Action { link, start: ready + link.turning };
        let moves = link.to != link.from;
        let (left, entered) = model.crossing(link);
        for resource in moves.then_some(link.to).into_iter().chain(link.lane).chain(entered) {
            if let Some(slots) = &mut vacant[resource] {
                action.start = action.start.max(slots.pop()?.0);
            }
        }
        if let Some(stop) = action.stop().map(|index| &model.robots[robot].stops[index]) {
            let ends = stop.after.iter().map(|id| stop_ends[id.robot][id.stop]);
            action.start = ends.fold(action.start.max(stop.earliest), Time::max);
            if action.start > stop.latest {
                return None;
            }
            stop_ends[robot].push(action.end());
        }
        if action.end() >= FOREVER {
            return None;
        }
        let origin = moves.then_some(link.from).into_iter().chain(left);
        let origin = origin.map(|resource| (resource, action.start + link.vacates));
        for (resource, time) in origin.chain(link.lane.map(|lane| (lane, action.end()))) {
            if let Some(slots) = &mut vacant[resource] {
                slots.push(Reverse(time));
            }
        }
        routes[robot].push(action);
    }
    Some(routes)
}
