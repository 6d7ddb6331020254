//! A team that parks by estimates, on a map that is too large for a table to each stop.

use lamma_roadmap::{Distances, Random};

use super::builders::{robot, solve, stop, undirected};
use crate::{Problem, Robot};

const SIDE: usize = 78;

/// Robots with two stops each, on a grid with walls that have gaps.
fn crowded_grid(robots: usize) -> Problem {
    let is_wall = |place: usize| place % SIDE % 6 == 3 && !(place / SIDE).is_multiple_of(4);
    let east = (0..SIDE * SIDE).filter(|place| place % SIDE + 1 < SIDE).map(|place| (place, place + 1));
    let south = (0..SIDE * (SIDE - 1)).map(|place| (place, place + SIDE));
    let pairs = Vec::from_iter(east.chain(south).filter(|&(a, b)| !is_wall(a) && !is_wall(b)));
    let mut places = Vec::from_iter((0..SIDE * SIDE).filter(|&place| !is_wall(place)));
    Random::new(0).shuffle(&mut places);
    let worker = |own: &[usize; 3]| Robot { stops: vec![stop(own[1]), stop(own[2])], ..robot(own[0], None) };
    undirected(&pairs, places.as_chunks::<3>().0.iter().take(robots).map(worker).collect())
}

#[test]
#[ignore = "long"]
fn a_large_team_gets_valid_and_short_routes() {
    let problem = crowded_grid(600);
    assert!(Distances::is_large(problem.capacity.len()));
    let alone = |robot: &Robot| {
        let problem = Problem { robots: vec![robot.clone()], ..problem.clone() };
        solve(&problem, 0).unwrap().makespan
    };
    let longest = problem.robots.iter().take(30).map(alone).max().unwrap();
    let makespan = solve(&problem, 0).unwrap().makespan;
    assert!((longest..3 * longest).contains(&makespan), "{makespan}, where one robot alone needs {longest}");
}
