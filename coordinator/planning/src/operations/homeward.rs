//! How far a robot gets towards a final place that is out of its reach.

use lamma_structure::{Paths, Place, RobotId, Time};

use super::analysis::Analysis;
use super::problem::Frame;
use super::reserve::charge;
use super::stops::Stop;

/// Of the places that a robot can still reach after its stops, the one nearest to `home`. `None` if none is nearer than its
/// last stop. A place with limited room may be needed by others.
pub(super) fn last_place(
    analysis: &Analysis<'_>,
    paths: &mut Paths<'_>,
    frame: &Frame,
    (robot, home): (RobotId, Place),
    stops: &[Stop],
) -> Option<Place> {
    let (map, graph) = (&analysis.map, analysis.map.graph_of[robot]);
    let mut here = map.starts[robot]?;
    let mut charge = charge(analysis, robot, analysis.world.state).unwrap_or(f64::INFINITY);
    for stop in stops {
        let used = paths.to(graph, stop.place.unwrap_or(here))(here)?.energy;
        charge = stop.refill.unwrap_or(charge - f64::from(used) - stop.energy);
        here = stop.exit.unwrap_or(here);
    }
    let ready = analysis.first_start(robot, frame.ready[robot]);
    let left = map.shifts[robot].until - stops.last().map_or(ready, |stop| stop.start + stop.duration);
    let mut nearer = {
        let way_home = paths.to(graph, home);
        let own = way_home(here)?.time;
        let all = map.all_places().filter_map(|place| Some((way_home(place)?.time, place)));
        Vec::from_iter(all.filter(|(time, place)| *time < own && !map.room.contains_key(place)))
    };
    nearer.sort_unstable();
    nearer.into_iter().map(|(_, place)| place).find(|&place| {
        let reserve =
            if frame.reserves.robots[robot].is_binding { map.reserve(graph, Some(place)) } else { 0.0 };
        let way = paths.to(graph, place)(here);
        way.is_some_and(|way| Time::from(way.time) <= left && f64::from(way.energy) + reserve < charge)
    })
}
