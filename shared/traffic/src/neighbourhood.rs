//! Chooses the robots to replan together: one robot, and those in the way of a better route for it.

use lamma_roadmap::Random;

use crate::action::{Action, FOREVER, State};
use crate::model::Model;
use crate::reservations::{Hold, Reservations, holds};
use crate::search::Criterion;

/// How many direct routes are tried to fill a neighbourhood.
const WALKS: usize = 6;

/// Up to `size` robots, beginning with `first`.
pub(crate) fn around(
    model: &Model,
    routes: &[Vec<Action>],
    reserved: &Reservations,
    (first, size): (usize, usize),
    criterion: Criterion,
    random: &mut Random,
) -> Vec<usize> {
    let mut group = vec![first];
    for _ in 0..WALKS {
        if group.len() >= size {
            break;
        }
        let robot = group[random.below(group.len())];
        let route = &routes[robot];
        let kept = if random.one_in(3) { 0 } else { random.below(route.len()) };
        let state = route[..kept].iter().fold(model.start(robot), |state, action| state.after(action));
        for hold in direct_route(model, robot, route, state, criterion, random) {
            for other in reserved.blockers(&hold) {
                if group.len() < size && !group.contains(&other) {
                    group.push(other);
                }
            }
        }
    }
    group
}

/// What the robot would hold on a random best route from `from`, if it were alone.
fn direct_route(
    model: &Model,
    robot: usize,
    current: &[Action],
    from: State,
    criterion: Criterion,
    random: &mut Random,
) -> Vec<Hold> {
    let mut route = Vec::new();
    let mut state = from;
    // Links without cost could lead in circles.
    while route.len() < 2 * current.len() && !model.is_done(robot, state.leg, state.place) {
        let leg = &model.legs[robot][state.leg];
        let stop = leg.stop.as_ref().filter(|stop| stop.from == state.place);
        let lengths = model.moves(robot, state.place).iter().map(|link| {
            let length = match criterion {
                Criterion::Time => link.duration as f64 + leg.time.bound(link.to),
                Criterion::Cost => link.cost + leg.cost.bound(link.to),
            };
            ((length.to_bits(), random.bits()), link)
        });
        let Some(link) = stop.or_else(|| lengths.min_by_key(|(key, _)| *key).map(|(_, link)| link)) else {
            break;
        };
        let action = Action { link, start: state.time };
        if action.end() >= FOREVER {
            break;
        }
        state = state.after(&action);
        route.push(action);
    }
    holds(model, &from, &route, FOREVER)
}
