//! Trips that change hands on crowded maps.

use lamma_roadmap::Random;
use lamma_tiers::{Tier, in_both_tiers};

use super::builders::{robot, solve, stop, undirected};
use super::checker::check;
use crate::{Place, Problem, Reassigned, Robot, Step, Time, Trip, Visit, reassign};

/// A corridor of eight places with two dead ends of four.
#[rustfmt::skip]
const DEAD_ENDS: [(Place, Place); 15] = [
    (0, 1), (1, 2), (2, 3), (3, 4), (4, 5), (5, 6), (6, 7),
    (2, 8), (8, 9), (9, 10), (10, 11), (5, 12), (12, 13), (13, 14), (14, 15),
];

/// Gives the deliveries to the robots in turn, each as a trip that anybody can do.
fn deliveries(problem: &mut Problem, ways: &[(Place, Place)]) -> Vec<Trip> {
    let count = problem.robots.len();
    let trip = |(index, &(from, to)): (usize, &(Place, Place))| {
        let stops = &mut problem.robots[index % count].stops;
        stops.extend([stop(from), stop(to)]);
        Trip { robot: index % count, stops: stops.len() - 2..stops.len(), candidates: (0..count).collect() }
    };
    ways.iter().enumerate().map(trip).collect()
}

/// The result, checked: its routes keep the rules, and each load gets from its first stop to its last, by candidates.
fn reassigned(problem: &Problem, trips: &[Trip], hands_over: bool, effort: u64) -> Reassigned {
    let result = reassign(problem, trips, &|_, _| hands_over, Time::MAX, effort, &|| false).unwrap();
    let mut changed = problem.clone();
    let mut timed = Vec::new();
    for (robot, visits) in result.visits.iter().enumerate() {
        changed.robots[robot].stops = visits.iter().map(|visit| visit.as_stop(problem)).collect();
        for step in &result.routes.steps[robot] {
            if let Step::Stop { index, start } = *step {
                timed.push((start, robot, index, visits[index]));
            }
        }
    }
    check(&changed, &result.routes);
    timed.sort_by_key(|visit| visit.0);
    for trip in trips {
        let is_own = |visit: &Visit| visit.stop.robot == trip.robot && trip.stops.contains(&visit.stop.stop);
        let own = Vec::from_iter(timed.iter().filter(|(.., visit)| is_own(visit)));
        let mut lies = None;
        for pair in own.chunks(2) {
            let &[&(_, robot, index, taken), &(_, other, next, left)] = pair else { panic!("{own:?}") };
            assert!(trip.candidates.contains(&robot) && (other, next) == (robot, index + 1), "{own:?}");
            assert_eq!(
                (taken.stop.stop, taken.elsewhere, left.stop.stop),
                (trip.stops.start, lies, trip.stops.end - 1)
            );
            lies = left.elsewhere;
        }
        assert!(!own.is_empty() && lies.is_none(), "{own:?}");
    }
    result
}

#[test]
fn the_robot_in_the_way_does_the_trip_itself() {
    let mut problem = undirected(&[(0, 1), (1, 2), (2, 3)], vec![robot(0, None), robot(1, None)]);
    let trips = deliveries(&mut problem, &[(2, 3)]);
    assert!(solve(&problem, 0).is_err());
    assert_eq!(reassigned(&problem, &trips, false, 100_000).routes.makespan, 4);
}

#[test]
fn a_load_is_handed_to_the_robot_that_cannot_make_way() {
    let line = [(0, 1), (1, 2), (2, 3), (3, 4)];
    let mut problem = undirected(&line, vec![robot(0, None), robot(3, None)]);
    let trips = deliveries(&mut problem, &[(0, 4)]);
    assert_eq!(reassign(&problem, &trips, &|_, _| false, Time::MAX, 100_000, &|| false), None);
    let result = reassigned(&problem, &trips, true, 100_000);
    assert_eq!(Vec::from_iter(result.visits.iter().map(Vec::len)), [2, 2]);
}

#[test]
fn a_robot_finishes_its_own_trip_first_and_reaches_its_end() {
    let mut problem = undirected(&DEAD_ENDS, vec![robot(0, Some(11)), Robot { ready: 50, ..robot(7, None) }]);
    let mut trips = deliveries(&mut problem, &[(4, 3), (0, 1)]);
    trips[0].candidates = vec![0];
    let result = reassigned(&problem, &trips, false, 100_000);
    assert_eq!(Vec::from_iter(result.visits[0].iter().map(|visit| visit.stop.robot)), [0, 0, 1, 1]);
}

in_both_tiers!(crowded_dead_ends_take_less_time_than_with_fixed_robots);
fn crowded_dead_ends_take_less_time_than_with_fixed_robots(tier: Tier) {
    for seed in 0..tier.pick(1, 3) {
        let mut random = Random::new(seed);
        let mut places = Vec::from_iter(0..16);
        random.shuffle(&mut places);
        let mut problem = undirected(&DEAD_ENDS, places[..7].iter().map(|&at| robot(at, None)).collect());
        let ways = Vec::from_iter((0..10).map(|_| (random.below(16), random.below(16))));
        let trips = deliveries(&mut problem, &ways);
        let fixed = solve(&problem, 300_000).unwrap().makespan;
        for hands_over in [false, true] {
            let makespan = reassigned(&problem, &trips, hands_over, 300_000).routes.makespan;
            assert!(4 * makespan <= 3 * fixed, "seed {seed}: {makespan} against {fixed}");
        }
    }
}
