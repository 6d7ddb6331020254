//! Checks routes against the rules in the crate's documentation. It shares no code with the router.

use std::collections::BTreeMap;

use crate::{Problem, Routes, Step, Time};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Resource {
    Place(usize),
    Lane(u32),
    Zone(usize),
}

/// Panics at the first broken rule. Returns the sum of the edges' costs.
pub fn check(problem: &Problem, routes: &Routes) -> f64 {
    assert_eq!(routes.steps.len(), problem.robots.len());
    // When a resource is taken (1) or given back (-1).
    let mut events: Vec<(Time, i64, Resource)> = Vec::new();
    let mut stop_times: Vec<Vec<(Time, Time)>> = Vec::new();
    let mut load: BTreeMap<Resource, i64> = BTreeMap::new();
    let zone = |place| problem.zones.iter().position(|zone| zone.places.contains(&place)).map(Resource::Zone);
    let (mut makespan, mut cost) = (0, 0.0);
    for (robot, steps) in problem.robots.iter().zip(&routes.steps) {
        let (mut place, mut free_at, mut charge) = (robot.start, robot.ready.max(0), robot.charge);
        let mut times = Vec::new();
        for resource in zone(place).into_iter().chain([Resource::Place(place)]) {
            *load.entry(resource).or_default() += 1;
        }
        for step in steps {
            let (start, to, duration, vacates, refill) = match *step {
                Step::Move { from, edge, start } => {
                    assert_eq!(from, place, "a move starts elsewhere");
                    let edge = &problem.graphs[robot.graph].edges[from][edge];
                    if let Some(lane) = edge.lane.map(Resource::Lane) {
                        events.extend([(start, 1, lane), (start + edge.duration, -1, lane)]);
                    }
                    cost += edge.cost;
                    charge -= edge.energy;
                    (start, edge.to, edge.duration, edge.vacates, None)
                }
                Step::Stop { index, start } => {
                    let stop = &robot.stops[index];
                    assert_eq!((index, stop.place), (times.len(), place), "a stop is out of order or place");
                    assert!((stop.earliest..=stop.latest).contains(&start), "a stop misses its window");
                    times.push((start, start + stop.duration));
                    charge -= stop.energy;
                    (start, stop.exit, stop.duration, stop.duration, stop.refill)
                }
            };
            assert!(start >= free_at, "a robot's steps overlap");
            assert!(charge >= -1e-9 || charge.is_nan(), "a battery is empty");
            if to != place {
                events
                    .extend([(start, 1, Resource::Place(to)), (start + vacates, -1, Resource::Place(place))]);
            }
            if zone(to) != zone(place) {
                events.extend(zone(to).map(|entered| (start, 1, entered)));
                events.extend(zone(place).map(|left| (start + vacates, -1, left)));
            }
            (place, free_at, charge) = (to, start + duration, refill.unwrap_or(charge));
            makespan = makespan.max(free_at);
        }
        assert_eq!(times.len(), robot.stops.len(), "a stop is missing");
        assert!(robot.end.is_none_or(|end| end == place), "a robot ends elsewhere");
        stop_times.push(times);
    }
    assert_eq!(routes.makespan, makespan);

    for (robot, times) in problem.robots.iter().zip(&stop_times) {
        for (stop, (start, _)) in robot.stops.iter().zip(times) {
            assert!(stop.after.iter().all(|id| stop_times[id.robot][id.stop].1 <= *start), "a stop is early");
        }
    }
    events.sort();
    for (time, change, resource) in events {
        let load = load.entry(resource).or_default();
        *load += change;
        let capacity = match resource {
            Resource::Place(place) => i64::from(problem.capacity[place]),
            Resource::Lane(_) => 1,
            Resource::Zone(zone) => problem.zones[zone].capacity as i64,
        };
        assert!(change < 0 || *load <= capacity, "{resource:?} is overfull at {time}");
    }
    cost
}
