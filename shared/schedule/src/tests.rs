//! Small problems whose best schedules are known, and random ones against a checker.

use lamma_tiers::{Tier, in_both_tiers};

use super::*;

pub(crate) fn line(sites: usize) -> Network {
    let leg = |at: usize| {
        let from = at / sites;
        let to = at % sites;
        let length = if Site(from) == ANYWHERE || Site(to) == ANYWHERE { 0 } else { from.abs_diff(to) };
        Leg { time: 10 * length as u32, cost: 0.0, energy: length as f32, journey: None }
    };
    Network { sites, legs: (0..sites * sites).map(leg).collect(), ..Network::default() }
}

pub(crate) fn problem(robots: usize, sites: usize, jobs: Vec<Vec<Operation>>) -> Problem {
    let robot = Robot::at(0, Site(1));
    let job = |operations| {
        let subjob = Subjob { modes: vec![Mode { group: 0, operations }], ..Subjob::default() };
        Job { recipes: vec![Recipe { subjobs: vec![subjob], is_crew: false }], ..Job::default() }
    };
    Problem {
        robots: vec![robot; robots],
        groups: vec![RobotId::all(robots).collect()],
        jobs: jobs.into_iter().map(job).collect(),
        networks: vec![line(sites)],
        makespan_weight: 1.0,
        ..Problem::default()
    }
}

pub(crate) fn delivery(from: usize, to: usize, capacity: f64) -> Vec<Operation> {
    let load = |amount| Load([amount, 0.0, 0.0, 0.0]);
    let pick = Operation { load: load(1.0), most_load: load(capacity - 1.0), ..Operation::at(Site(from), 1) };
    vec![pick, Operation { load: load(-1.0), ..Operation::at(Site(to), 1) }]
}

pub(crate) fn solved(problem: &Problem) -> Schedule {
    solve(problem, Effort { factor: 1.0, seed: 0, stop: &|| false }).unwrap()
}

#[test]
fn a_robot_carries_as_much_as_it_has_room_for() {
    for (capacity, trips) in [(1.0, 7), (2.0, 3), (4.0, 1)] {
        let schedule = solved(&problem(1, 3, vec![delivery(1, 2, capacity); 4]));
        assert_eq!(schedule.makespan, 10 * trips + 8);
    }
}

#[test]
fn in_a_large_team_jobs_go_to_the_idle_robots_at_their_places_and_the_rest_to_any() {
    // 600 robots at each end of the line. The last job needs a robot that has done one already.
    let jobs = [vec![delivery(1, 4, 1.0); 600], vec![delivery(4, 2, 1.0); 600], vec![delivery(2, 1, 1.0)]];
    let mut problem = problem(1200, 5, jobs.concat());
    for robot in problem.robots.iter_mut().step_by(2) {
        robot.start = Site(4);
    }
    let schedule = solve(&problem, Effort { factor: 0.0, seed: 0, stop: &|| false }).unwrap();
    assert_eq!((schedule.left_out.len(), schedule.makespan), (0, 34));
}

#[test]
fn a_full_robot_takes_a_job_after_it_has_set_its_load_down() {
    let carried = delivery(1, 2, 1.0).split_off(1);
    let mut problem = problem(1, 4, vec![delivery(1, 3, 1.0), carried]);
    problem.robots[0].load = Load([1.0, 0.0, 0.0, 0.0]);
    let schedule = solved(&problem);
    assert_eq!((schedule.left_out.len(), schedule.makespan), (0, 43));
}

#[test]
fn an_idle_robot_at_the_base_takes_the_second_trip() {
    let mut problem = problem(2, 3, vec![delivery(1, 2, 2.0); 4]);
    for robot in &mut problem.robots {
        robot.end = Site(1);
    }
    for leg in &mut problem.networks[0].legs {
        leg.cost = leg.time as f32;
    }
    problem.makespan_weight = 1e-9;
    let schedule = solved(&problem);
    assert_eq!((schedule.cost, schedule.makespan), (40.0, 24));
}

#[test]
fn hundreds_of_jobs_for_the_least_cost_share_trips_with_their_neighbours() {
    // Ten parcels for each of 21 sites, and room for ten: the best plan has one trip to each.
    let jobs = (0..210).map(|job| delivery(1, 2 + job % 21, 10.0)).collect();
    let mut problem = problem(25, 23, jobs);
    for robot in &mut problem.robots {
        robot.end = Site(1);
    }
    for leg in &mut problem.networks[0].legs {
        leg.cost = leg.time as f32;
    }
    problem.makespan_weight = 1e-9;
    let schedule = solve(&problem, Effort { factor: 0.1, seed: 0, stop: &|| false }).unwrap();
    assert!(schedule.left_out.is_empty() && schedule.cost <= 1.02 * 4620.0, "{}", schedule.cost);
}

#[test]
fn a_robot_recharges_only_where_it_must() {
    for (charge, recharges) in [(5.0, 0), (3.0, 1)] {
        let mut problem = problem(1, 7, vec![vec![Operation::at(Site(6), 1)]]);
        problem.robots[0].charge = charge;
        let fixed = |constant| OfCharge { constant, factor: 0.0 };
        let charge = fixed(10.0);
        let duration = fixed(100.0);
        let charger = Charger {
            site: Site(3),
            most_charge: f64::INFINITY,
            charge,
            duration,
            cost: 0.0,
            holds: Vec::new(),
        };
        problem.networks[0].chargers.push(charger);
        assert_eq!(solved(&problem).makespan, 51 + 100 * recharges);
    }
}

#[test]
fn a_job_whose_window_closes_too_soon_is_left_out() {
    let by = |latest| vec![Operation { latest, ..Operation::at(Site(4), 1) }];
    assert_eq!(solved(&problem(1, 5, vec![by(30), by(29)])).left_out, [JobId(1)]);
}

in_both_tiers!(random_schedules_respect_travel_loads_windows_and_resources);
fn random_schedules_respect_travel_loads_windows_and_resources(tier: Tier) {
    for seed in 0..tier.pick(2, 40) {
        let mut random = Random::new(seed);
        let mut job = |_| {
            let mut operations = delivery(1 + random.below(5), 1 + random.below(5), 2.0);
            let station = vec![random.below(2)];
            let drop = &mut operations[1];
            drop.takes = station.clone();
            drop.gives = station;
            drop.duration = 15;
            drop.earliest = random.below(100) as Time;
            operations
        };
        let mut problem = problem(3, 6, (0..6).map(&mut job).collect());
        problem.resources = vec![Resource::default(); 2];
        let schedule = solved(&problem);
        let mut uses = Vec::new();
        let mut done = 0;
        for activities in &schedule.activities {
            let mut at = Site(1);
            let mut free = 0;
            let mut load = Load::default();
            for activity in activities {
                let Kind::Operation(id) = activity.kind else { panic!("{activity:?}") };
                let operation = &problem.jobs[id.job].recipes[0].subjobs[0].modes[0].operations[id.index];
                let arrival = free + 10 * operation.site.0.abs_diff(at.0) as Time;
                assert!(activity.start >= arrival.max(operation.earliest), "seed {seed}");
                assert!(load.fits(&operation.most_load), "seed {seed}");
                at = operation.site;
                free = activity.start + activity.duration;
                load = load + operation.load;
                uses.extend(operation.takes.iter().map(|&resource| (resource, activity.start, free)));
                done += 1;
            }
            assert_eq!(load, Load::default(), "seed {seed}");
        }
        uses.sort_unstable();
        assert!(uses.windows(2).all(|pair| pair[0].0 != pair[1].0 || pair[0].2 <= pair[1].1), "seed {seed}");
        assert_eq!(done, 12, "seed {seed}");
    }
}

/// Each robot's jobs, in the order of their starts.
pub(crate) fn jobs_by_robot(schedule: &Schedule) -> Vec<Vec<usize>> {
    let first = |activity: &Activity| match activity.kind {
        Kind::Operation(id) if id.index == 0 => Some(id.job.0),
        _ => None,
    };
    schedule.activities.iter().map(|own| own.iter().filter_map(first).collect()).collect()
}

fn urgent(site: usize, duration: Time) -> Vec<Operation> {
    vec![Operation { urgency: 1.0, ..Operation::at(Site(site), duration) }]
}

#[test]
fn urgent_jobs_are_done_shortest_first() {
    let problem = problem(1, 2, [50, 5, 20, 10].map(|duration| urgent(1, duration)).into());
    let schedule = solved(&problem);
    assert_eq!((jobs_by_robot(&schedule), schedule.cost), (vec![vec![1, 3, 2, 0]], 5.0 + 15.0 + 35.0 + 85.0));
}

#[test]
fn a_new_job_moves_only_the_jobs_that_it_concerns() {
    let id = |job| OperationId { job: JobId(job), recipe: 0, subjob: 0, mode: 0, index: 0 };
    // Robot 0 is on its way to site 5 when a job turns up behind it. Robot 2, far away, has its jobs in a poor order.
    let jobs = vec![urgent(5, 1), urgent(60, 50), urgent(60, 1), urgent(1, 1)];
    let mut problem = Problem { moves_initial: true, makespan_weight: 0.01, ..problem(3, 61, jobs) };
    for (robot, (start, initial)) in problem.robots.iter_mut().zip([(3, &[0][..]), (8, &[]), (60, &[1, 2])]) {
        (robot.start, robot.initial) = (Site(start), initial.iter().copied().map(id).collect());
    }
    assert_eq!(jobs_by_robot(&solved(&problem)), [vec![3], vec![0], vec![1, 2]]);
    problem.moves_initial = false;
    assert!(jobs_by_robot(&solved(&problem))[0].contains(&0));
}
