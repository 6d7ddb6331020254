//! Random problems that use every feature.

use std::collections::BTreeSet;

use lamma_roadmap::Random;
use lamma_tiers::{Tier, in_both_tiers};

use super::builders::{edge, robot, solve, stop, undirected};
use super::checker::check;
use crate::{
    Edge, KeptStep, Objective, Place, Problem, Robot, Routes, Step, Stop, StopId, Time, UNLIMITED, reroute,
};

/// A random walk of all robots, one step at a time, written down as a problem. So it has a solution.
fn solvable(seed: u64) -> Problem {
    let mut random = Random::new(seed);
    let places = 4 + random.below(20);
    let mut pairs: Vec<(Place, Place)> = (1..places).map(|to| (random.below(to), to)).collect();
    pairs.extend((0..random.below(places)).map(|_| (random.below(places), random.below(places))));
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
                ..edge(old.from, old.to, duration)
            };
        }
    }
    let mut at: Vec<Place> = (0..places).collect();
    random.shuffle(&mut at);
    at.truncate(1 + random.below(places / 2));
    for &start in &at {
        let ready = random.below(3) as Time * unit;
        problem.robots.push(Robot { graph: random.below(2), ready, ..robot(start, None) });
    }

    let mut used = vec![0.0; at.len()];
    let mut done: Vec<StopId> = Vec::new();
    let mut now = 2 * unit;
    for _ in 0..30 * at.len() {
        let index = random.below(at.len());
        let robot = &mut problem.robots[index];
        let has_room =
            |to: Place| at.iter().filter(|&&place| place == to).count() < problem.capacity[to] as usize;
        let edges = &problem.graphs[robot.graph].edges[at[index]];
        if random.one_in(12) {
            let exit = Some(random.below(places)).filter(|&exit| random.one_in(4) && has_room(exit));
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

in_both_tiers!(solvable_problems_get_valid_routes);
fn solvable_problems_get_valid_routes(tier: Tier) {
    for seed in 0..tier.pick(10, 500) {
        assert!(solve(&solvable(seed), 20_000).is_ok(), "seed {seed}");
    }
}

in_both_tiers!(routes_keep_to_zones);
/// A zone may leave a problem without a solution, so only some are solved.
fn routes_keep_to_zones(tier: Tier) {
    let solved = (0..tier.pick(10, 100)).filter(|&seed| {
        let mut problem = solvable(seed);
        let inside = problem.robots.iter().filter(|robot| (1..=3).contains(&robot.start)).count();
        problem.zones.push(crate::Zone { places: [1, 2, 3].into(), capacity: inside.max(2) });
        problem.robots.len() > 2 && problem.robots.len() < 6 && solve(&problem, 20_000).is_ok()
    });
    assert!(solved.count() >= tier.pick(1, 10));
}

#[test]
fn effort_never_makes_routes_worse() {
    let mut gains = 0;
    for seed in 0..100 {
        let problem = solvable(seed);
        let [first, improved] = [0, 50_000].map(|effort| {
            let routes = solve(&problem, effort).unwrap();
            match problem.objective {
                Objective::Makespan | Objective::Arrivals | Objective::Service => routes.makespan as f64,
                Objective::Cost => check(&problem, &routes),
            }
        });
        assert!(improved <= first + 1e-6, "seed {seed}");
        gains += usize::from(improved < first - 1e-6);
    }
    assert!(gains >= 20, "only {gains} were improved");
}

#[test]
fn the_same_problem_gets_the_same_routes() {
    for seed in 0..20 {
        assert_eq!(solve(&solvable(seed), 20_000), solve(&solvable(seed), 20_000));
    }
}

/// By exhaustive search, one move at a time.
fn has_solution(problem: &Problem) -> bool {
    let mut open = vec![problem.robots.iter().map(|robot| robot.start).collect::<Vec<_>>()];
    let mut seen = BTreeSet::new();
    while let Some(at) = open.pop() {
        if problem.robots.iter().zip(&at).all(|(robot, &place)| robot.end == Some(place)) {
            return true;
        }
        for (index, &place) in at.iter().enumerate() {
            for edge in problem.graphs[0].edges[place].iter().filter(|edge| !at.contains(&edge.to)) {
                let mut next = at.clone();
                next[index] = edge.to;
                if seen.insert(next.clone()) {
                    open.push(next);
                }
            }
        }
    }
    false
}

in_both_tiers!(small_puzzles_are_solved_exactly_if_they_have_a_solution);
fn small_puzzles_are_solved_exactly_if_they_have_a_solution(tier: Tier) {
    let mut solved = 0;
    for seed in 0..tier.pick(2, 40) {
        let mut random = Random::new(seed);
        let pairs: Vec<_> = (1..7).map(|to| (random.below(to), to)).collect();
        let [mut starts, mut ends] = [[0, 1, 2, 3, 4, 5, 6]; 2];
        random.shuffle(&mut starts);
        random.shuffle(&mut ends);
        let robots = (0..3 + random.below(2)).map(|index| robot(starts[index], Some(ends[index])));
        let problem = undirected(&pairs, robots.collect());
        assert_eq!(solve(&problem, 0).is_ok(), has_solution(&problem), "seed {seed}");
        solved += usize::from(has_solution(&problem));
    }
    assert!(tier.is_quick() || (10..40).contains(&solved), "{solved} have a solution");
}

#[test]
fn extreme_values_cause_no_panic() {
    for seed in 0..300 {
        let mut problem = solvable(seed);
        let mut random = Random::new(seed);
        let time = [Time::MIN, -1, 0, 1 << 50, Time::MAX][random.below(5)];
        let number = [f64::NAN, f64::INFINITY, f64::NEG_INFINITY, -1.0, f64::MAX][random.below(5)];
        let robot = &mut problem.robots[0];
        let edges = problem.graphs[robot.graph].edges.iter_mut().flatten().step_by(3);
        let stops = robot.stops.iter_mut();
        match random.below(14) {
            0 => robot.ready = time,
            1 => robot.charge = number,
            2 => robot.end = Some(Place::MAX),
            3 => problem.capacity[robot.start] = 0,
            4 => edges.for_each(|edge| edge.duration = time),
            5 => edges.for_each(|edge| edge.vacates = time),
            6 => edges.for_each(|edge| edge.cost = number),
            7 => edges.for_each(|edge| edge.energy = number),
            8 => stops.for_each(|stop| stop.duration = time),
            9 => stops.for_each(|stop| (stop.earliest, stop.planned) = (time, time)),
            10 => stops.for_each(|stop| stop.latest = time),
            11 => stops.for_each(|stop| stop.energy = number),
            12 => stops.for_each(|stop| stop.refill = Some(number)),
            _ => stops.for_each(|stop| stop.after.push(StopId { robot: 0, stop: random.below(9) })),
        }
        if let Ok(routes) = crate::route(&problem, 5_000, &|| false) {
            assert_eq!(routes.steps.len(), problem.robots.len());
        }
    }
}

/// The steps of routes in the order of their starts. The stops of robot `changed` count as other work.
fn as_kept(routes: &Routes, changed: Option<usize>) -> Vec<(usize, KeptStep)> {
    let mut kept = Vec::new();
    for (robot, steps) in routes.steps.iter().enumerate() {
        kept.extend(steps.iter().map(|step| match *step {
            Step::Move { from, edge, start } => (start, robot, KeptStep::Move { from, edge }),
            Step::Stop { start, .. } if changed == Some(robot) => (start, robot, KeptStep::OtherWork),
            Step::Stop { start, .. } => (start, robot, KeptStep::Stop),
        }));
    }
    kept.sort_by_key(|(start, ..)| *start);
    kept.into_iter().map(|(_, robot, step)| (robot, step)).collect()
}

in_both_tiers!(a_repair_is_valid_whatever_was_kept_and_delays_no_stop_without_a_cause);
fn a_repair_is_valid_whatever_was_kept_and_delays_no_stop_without_a_cause(tier: Tier) {
    let stop_times = |routes: &Routes| -> Time {
        let start = |step: &Step| if let Step::Stop { start, .. } = step { *start } else { 0 };
        routes.steps.iter().flatten().map(start).sum()
    };
    for seed in 0..tier.pick(15, 400) {
        let problem = Problem { objective: Objective::Service, ..solvable(seed) };
        let Ok(first) = solve(&problem, 20_000) else { continue };
        let repair = |kept: &[(usize, KeptStep)], effort| {
            let routes = reroute(&problem, kept, effort, &|| false).unwrap_or_else(|_| panic!("seed {seed}"));
            check(&problem, &routes);
            routes
        };
        let all = as_kept(&first, None);
        assert!(stop_times(&repair(&all, 0)) <= stop_times(&first), "seed {seed}");
        repair(&as_kept(&first, Some(0)), 20_000);
        let with_gaps = all.iter().enumerate().filter(|(at, _)| at % 7 != 3).map(|(_, step)| *step);
        repair(&Vec::from_iter(with_gaps), 20_000);
    }
}
