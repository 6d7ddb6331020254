//! A team that parks by estimates, on a map that is too large for a table to each stop.

use lamma_roadmap::{Distances, Random};

use super::builders::{robot, stop, undirected};
use super::checker::check;
use crate::model::Model;
use crate::work::Work;
use crate::{Problem, Robot, action, attempts};

const SIDE: usize = 78;

/// Robots with two stops each, on a grid with walls that have gaps.
fn crowded_grid(robots: usize) -> Problem {
    let is_wall = |place: usize| place % SIDE % 6 == 3 && !(place / SIDE).is_multiple_of(8);
    let east = (0..SIDE * SIDE).filter(|place| place % SIDE + 1 < SIDE).map(|place| (place, place + 1));
    let south = (0..SIDE * (SIDE - 1)).map(|place| (place, place + SIDE));
    let pairs = Vec::from_iter(east.chain(south).filter(|&(a, b)| !is_wall(a) && !is_wall(b)));
    let mut places = Vec::from_iter((0..SIDE * SIDE).filter(|&place| !is_wall(place)));
    Random::new(0).shuffle(&mut places);
    let worker = |own: &[usize]| Robot { stops: vec![stop(own[1]), stop(own[2])], ..robot(own[0], None) };
    undirected(&pairs, places.chunks_exact(3).take(robots).map(worker).collect())
}

#[test]
#[ignore = "long"]
fn a_large_team_gets_valid_routes_for_little_work() {
    let problem = crowded_grid(700);
    assert!(Distances::is_large(problem.capacity.len()));
    let work = Work::new(&|| false);
    let model = Model::new(&problem, &work).unwrap();
    let before = work.spent();
    let routes = action::to_routes(&attempts::first(&model, &work, &mut Random::new(0)).unwrap());
    check(&problem, &routes);
    let (steps, bound) = (routes.steps.iter().map(Vec::len).sum::<usize>(), model.timing.lower_bound);
    let work_per_step = (work.spent() - before) / steps as u64;
    println!(
        "{work_per_step} units of work for each of {steps} steps, makespan {} of at least {bound}",
        routes.makespan
    );
    assert!(work_per_step < 1000, "{work_per_step} units of work for each step");
    assert!(routes.makespan < 2 * bound, "makespan {} of at least {bound}", routes.makespan);
}
