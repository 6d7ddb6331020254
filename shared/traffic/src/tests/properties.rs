//! Random problems that use every feature.

use super::{edge, robot, solve, stop, undirected};
use crate::random::Random;
use crate::{Edge, Objective, Place, Problem, Stop, StopId, Time, UNLIMITED};

/// A random walk of all robots, one step at a time, written down as a problem. So it has a solution.
fn solvable(seed: u64) -> Problem {
    let mut random = Random::new(seed);
    let places = 4 + random.below(20);
    let mut pairs: Vec<(Place, Place)> =
        (1..places).map(|to| (random.below(to) as Place, to as Place)).collect();
    pairs.extend(
        (0..random.below(places)).map(|_| (random.below(places) as Place, random.below(places) as Place)),
    );
    let mut problem = undirected(&pairs, Vec::new());
    problem.objective = if random.one_in(3) { Objective::Cost } else { Objective::Makespan };
    problem.capacity.fill_with(|| [1, 1, 1, 1, 1, 1, 2, 3, UNLIMITED][random.below(9)]);
    problem.graphs.push(problem.graphs[0].clone());
    let unit = [1, 1001][random.below(2)];
    for edges in problem.graphs.iter_mut().flat_map(|graph| &mut graph.edges) {
        edges.retain(|_| !random.one_in(12));
        for old in edges {
            let duration = unit + random.below(2 * unit as usize) as Time;
            *old = Edge {
                vacates: if random.one_in(2) {
                    duration
                } else {
                    1 + random.below(duration as usize) as Time
                },
                lane: random.one_in(4).then(|| u32::MAX - random.below(3) as u32),
                cost: random.below(4) as f64 * 0.7,
                ..edge(old.to, duration)
            };
        }
    }
    let mut at: Vec<Place> = (0..places as Place).collect();
    random.shuffle(&mut at);
    at.truncate(1 + random.below(places / 2));
    for &start in &at {
        let ready = random.below(3) as Time * unit;
        problem.robots.push(crate::Robot { graph: random.below(2), ready, ..robot(start, None) });
    }

    let mut used = vec![0.0; at.len()];
    let mut done: Vec<StopId> = Vec::new();
    let mut now = 2 * unit;
    for _ in 0..30 * at.len() {
        let index = random.below(at.len());
        let robot = &mut problem.robots[index];
        let has_room = |to: Place| {
            at.iter().filter(|&&place| place == to).count() < problem.capacity[to as usize] as usize
        };
        let edges = &problem.graphs[robot.graph].edges[at[index] as usize];
        if random.one_in(12) {
            let exit = Some(random.below(places) as Place).filter(|&exit| random.one_in(4) && has_room(exit));
            let before = done.get(random.below(3 * done.len())).filter(|id| id.robot != index);
            robot.stops.push(Stop {
                exit: exit.unwrap_or(at[index]),
                duration: unit,
                earliest: if random.one_in(6) { now / 8 } else { 0 },
                latest: if random.one_in(6) { now } else { Time::MAX },
                after: before.into_iter().copied().collect(),
                planned: now,
                refill: random.one_in(8).then_some(60.0),
                ..stop(at[index])
            });
            done.push(StopId { robot: index, stop: robot.stops.len() - 1 });
            at[index] = exit.unwrap_or(at[index]);
            now += unit;
        } else if let Some(edge) = edges.get(random.below(edges.len())).filter(|edge| has_room(edge.to)) {
            at[index] = edge.to;
            used[index] += edge.energy;
            now += edge.duration;
        }
    }
    for (index, robot) in problem.robots.iter_mut().enumerate() {
        robot.end = (!random.one_in(3)).then_some(at[index]);
        if random.one_in(3) {
            robot.charge = used[index];
        }
    }
    problem
}

#[test]
fn solvable_problems_get_valid_routes() {
    let failed: Vec<_> =
        (0..300).filter_map(|seed| Some((seed, solve(&solvable(seed), 20_000).err()?))).collect();
    assert!(failed.len() < 15, "{failed:?}");
    println!("{failed:?}");
}
