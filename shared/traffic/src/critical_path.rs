//! Bounds on the times of stops, by the critical path method with traffic ignored.

use crate::action::FOREVER;
use crate::leg::Leg;
use crate::problem::{NoRoutes, Robot, StopId, Time};

/// The lists are by robot and leg. They refer to the start of the leg's stop, or to the arrival at the robot's end.
pub(crate) struct Timing {
    /// No routes have a smaller makespan.
    pub lower_bound: Time,
    /// The latest time that keeps all time windows.
    pub latest: Vec<Vec<Time>>,
    /// The least time from then to the end of all routes.
    pub remaining: Vec<Vec<Time>>,
}

pub(crate) fn analyse(robots: &[Robot], legs: &[Vec<Leg>]) -> Result<Timing, NoRoutes> {
    let order = topological_order(robots, legs).ok_or(NoRoutes::GaveUp)?;
    let filled = |time: Time| -> Vec<Vec<Time>> { legs.iter().map(|own| vec![time; own.len()]).collect() };

    let mut ends = filled(0);
    let mut lower_bound = 0;
    for &StopId { robot, stop: leg } in &order {
        let travel = legs[robot][leg].travel();
        let departure = if leg == 0 { robots[robot].ready.max(0) } else { ends[robot][leg - 1] };
        let mut end = departure + travel;
        if let Some(stop) = robots[robot].stops.get(leg) {
            let start =
                stop.after.iter().map(|id| ends[id.robot][id.stop]).fold(end.max(stop.earliest), Time::max);
            if start > stop.latest {
                return Err(NoRoutes::Unreachable { robot });
            }
            end = start + stop.duration;
        }
        if end >= FOREVER {
            return Err(NoRoutes::GaveUp);
        }
        ends[robot][leg] = end;
        // A robot that need not act adds nothing, however late it is ready.
        if end > departure {
            lower_bound = lower_bound.max(end);
        }
    }

    let mut latest = filled(FOREVER);
    let mut remaining = filled(0);
    for &StopId { robot, stop: leg } in order.iter().rev() {
        let Some(stop) = robots[robot].stops.get(leg) else { continue };
        let own_next = (StopId { robot, stop: leg + 1 }, legs[robot][leg + 1].travel());
        latest[robot][leg] = stop.latest.min(FOREVER);
        for (next, travel) in legs[robot][leg].successors.iter().map(|&id| (id, 0)).chain([own_next]) {
            let gap = stop.duration + travel;
            latest[robot][leg] = latest[robot][leg].min(latest[next.robot][next.stop] - gap);
            remaining[robot][leg] = remaining[robot][leg].max(remaining[next.robot][next.stop] + gap);
        }
    }
    Ok(Timing { lower_bound, latest, remaining })
}

/// All legs, each after those it depends on. `None` if they form a cycle.
fn topological_order(robots: &[Robot], legs: &[Vec<Leg>]) -> Option<Vec<StopId>> {
    let mut waiting: Vec<Vec<usize>> = Vec::new();
    let mut order = Vec::new();
    for (robot, Robot { stops, .. }) in robots.iter().enumerate() {
        let predecessors =
            |leg: usize| usize::from(leg > 0) + stops.get(leg).map_or(0, |stop| stop.after.len());
        waiting.push((0..=stops.len()).map(predecessors).collect());
        if waiting[robot][0] == 0 {
            order.push(StopId { robot, stop: 0 });
        }
    }
    let mut done = 0;
    while let Some(&StopId { robot, stop }) = order.get(done) {
        done += 1;
        let leg = &legs[robot][stop];
        let own_next = leg.stop.as_ref().map(|_| StopId { robot, stop: stop + 1 });
        for next in leg.successors.iter().copied().chain(own_next) {
            waiting[next.robot][next.stop] -= 1;
            if waiting[next.robot][next.stop] == 0 {
                order.push(next);
            }
        }
    }
    (order.len() == legs.iter().map(Vec::len).sum()).then_some(order)
}
