//! Small cases whose best routes are known.

use std::sync::atomic::{AtomicUsize, Ordering};

use lamma_roadmap::{Turn, Turns};

use super::builders::{robot, solve, stop, undirected};
use super::checker::check;
use crate::{NoRoutes, Objective, Place, Problem, Robot, Stop, StopId, UNLIMITED, route};

const EFFORT: u64 = 200_000;
const LINE: [(Place, Place); 4] = [(0, 1), (1, 2), (2, 3), (3, 4)];
/// The line, with a bay beside its middle.
const BAY: [(Place, Place); 5] = [(0, 1), (1, 2), (2, 3), (3, 4), (2, 5)];

fn makespan(problem: &Problem) -> i64 {
    solve(problem, EFFORT).unwrap().makespan
}

#[test]
fn no_robots_need_no_time() {
    assert_eq!(makespan(&undirected(&LINE, Vec::new())), 0);
}

#[test]
fn a_robot_follows_another_once_the_place_is_vacated() {
    let mut problem = undirected(&LINE, vec![robot(0, Some(3)), robot(1, Some(4))]);
    assert_eq!(makespan(&problem), 4);
    problem.graphs[0].edges.iter_mut().flatten().for_each(|edge| (edge.duration, edge.vacates) = (10, 2));
    assert_eq!(makespan(&problem), 32);
}

#[test]
fn robots_pass_each_other_at_a_bay_or_a_wider_place() {
    let robots = vec![robot(0, Some(4)), robot(4, Some(0))];
    assert_eq!(makespan(&undirected(&BAY, robots.clone())), 8);
    let mut line = undirected(&LINE, robots);
    assert_eq!(solve(&line, EFFORT), Err(NoRoutes::GaveUp));
    line.capacity[2] = 2;
    assert_eq!(makespan(&line), 4);
}

#[test]
fn a_lane_holds_one_robot() {
    let mut problem = undirected(&[(0, 1)], vec![robot(0, Some(1)), robot(1, Some(0)), robot(0, Some(1))]);
    problem.capacity.fill(UNLIMITED);
    assert_eq!(makespan(&problem), 1);
    problem.graphs[0].edges.iter_mut().flatten().for_each(|edge| edge.lane = Some(7));
    assert_eq!(makespan(&problem), 3);
}

#[test]
fn an_idle_robot_makes_way_and_returns_only_if_it_must() {
    for (end, moves) in [(None, 1), (Some(2), 2)] {
        let routes = solve(&undirected(&BAY, vec![robot(0, Some(4)), robot(2, end)]), EFFORT).unwrap();
        assert_eq!((routes.makespan, routes.steps[1].len()), (4, moves));
    }
}

#[test]
fn parked_robots_leave_a_dead_end_for_a_delivery() {
    let ring_with_spur = [(0, 1), (1, 2), (2, 3), (3, 4), (4, 5), (5, 0), (0, 6), (6, 7), (7, 8), (8, 9)];
    let courier = Robot { stops: vec![stop(9)], ..robot(3, Some(3)) };
    let robots = vec![courier, robot(7, Some(7)), robot(8, Some(8)), robot(9, Some(9))];
    assert!(solve(&undirected(&ring_with_spur, robots), EFFORT).is_ok());
}

#[test]
fn a_chain_of_rides_runs_without_gaps() {
    let rider = |index: usize| {
        let after = index.checked_sub(1).map(|robot| StopId { robot, stop: 0 }).into_iter().collect();
        Robot { stops: vec![Stop { exit: 3, duration: 10, after, ..stop(2) }], ..robot(0, Some(5)) }
    };
    let mut problem = undirected(&[(0, 1), (1, 2), (3, 4), (4, 5)], (0..20).map(rider).collect());
    problem.capacity = vec![UNLIMITED, 1, UNLIMITED, UNLIMITED, 1, UNLIMITED];
    assert_eq!(makespan(&problem), 2 + 20 * 10 + 2);
}

#[test]
fn the_robot_with_charge_to_spare_takes_the_detour() {
    for weak in 0..2 {
        let mut robots = vec![robot(0, Some(4)), robot(4, Some(0))];
        robots[weak].charge = 4.0;
        assert_eq!(solve(&undirected(&BAY, robots), EFFORT).unwrap().steps[weak].len(), 4);
    }
}

#[test]
fn the_objective_chooses_between_a_fast_and_a_cheap_way() {
    let mut problem = undirected(&[(0, 2), (0, 1), (1, 2)], vec![robot(0, Some(2))]);
    problem.graphs[0].edges[0][0].cost = 5.0;
    assert_eq!(makespan(&problem), 1);
    problem.objective = Objective::Cost;
    assert_eq!(check(&problem, &solve(&problem, EFFORT).unwrap()), 2.0);
}

#[test]
fn a_robot_that_lacks_a_path_charge_or_time_is_named() {
    let with = |second: Robot| undirected(&BAY, vec![robot(5, None), second]);
    let mut blocked = with(robot(0, Some(4)));
    blocked.capacity[3] = 0;
    let flat = with(Robot { charge: 3.0, ..robot(0, Some(4)) });
    let late = with(Robot { stops: vec![Stop { latest: 3, ..stop(4) }], ..robot(0, None) });
    for problem in [blocked, flat, late] {
        assert_eq!(solve(&problem, EFFORT), Err(NoRoutes::Unreachable { robot: 1 }));
    }
    let refill = Stop { refill: Some(3.0), ..stop(1) };
    assert_eq!(makespan(&with(Robot { charge: 1.0, stops: vec![refill], ..robot(0, Some(4)) })), 5);
}

#[test]
fn robots_may_leave_an_overfull_start() {
    assert_eq!(makespan(&undirected(&LINE, vec![robot(2, Some(0)), robot(2, Some(4))])), 2);
}

#[test]
fn a_search_ends_at_the_first_poll_that_cancels_it() {
    let line: Vec<_> = (0..200).map(|place| (place, place + 1)).collect();
    let hopeless = undirected(&line, vec![robot(0, Some(200)), robot(200, Some(0))]);
    let polls = AtomicUsize::new(0);
    let cancelled = || polls.fetch_add(1, Ordering::Relaxed) == 3;
    assert_eq!(route(&hopeless, EFFORT, &cancelled), Err(NoRoutes::Cancelled));
    assert_eq!(polls.into_inner(), 4);
}

/// The line, on which each move that leads away from place 0 needs a turn with this energy, and the others need no pose.
fn line_with_turns(energy: f64, robot: Robot) -> Problem {
    let mut problem = undirected(&LINE, vec![Robot { pose: 0, ..robot }]);
    let graph = &mut problem.graphs[0];
    graph.edges.iter_mut().flatten().for_each(|edge| edge.id = usize::from(edge.to > edge.from));
    let turn: Turn<i64> = Turn { duration: 1, cost: 0.0, energy, arrival: 0 };
    graph.turns = vec![Turns::default(), Turns::from([Some(turn)])];
    problem
}

#[test]
fn a_move_that_needs_no_pose_stays_open_beside_one_that_does() {
    assert_eq!(makespan(&line_with_turns(0.0, robot(2, Some(0)))), 2);
}

#[test]
fn the_charge_has_to_last_for_the_turns_of_later_legs() {
    let with =
        |charge: f64| line_with_turns(1.0, Robot { stops: vec![stop(1)], charge, ..robot(0, Some(3)) });
    assert_eq!(solve(&with(6.0), EFFORT).map(|routes| routes.steps[0].len()), Ok(4));
    assert_eq!(solve(&with(5.0), EFFORT), Err(NoRoutes::Unreachable { robot: 0 }));
}
