//! Small projects whose best schedules are known, and random ones against a checker that shares no code with the search.

use std::collections::BTreeMap;

use lamma_tiers::{Tier, in_both_tiers};

use crate::tests::{delivery, jobs_by_robot, problem, solved};
use crate::*;

/// Has so many robots at site 1 of a line, and no jobs.
fn team(robots: usize, sites: usize) -> Problem {
    problem(robots, sites, Vec::new())
}

/// Adds a job with a seat for each list of robots.
fn add(problem: &mut Problem, operations: &[Operation], seats: &[&[usize]], after: &[usize]) {
    let mut subjobs = Vec::new();
    for robots in seats {
        problem.groups.push(robots.iter().copied().map(RobotId).collect());
        let mode = Mode { group: problem.groups.len() - 1, operations: operations.to_vec() };
        subjobs.push(Subjob { modes: vec![mode], ..Subjob::default() });
    }
    let recipe = Recipe { subjobs, is_crew: operations.len() == 1 };
    problem.jobs.push(Job {
        recipes: vec![recipe],
        after: after.iter().copied().map(JobId).collect(),
        ..Job::default()
    });
}

fn at(site: usize, duration: Time) -> [Operation; 1] {
    [Operation::at(Site(site), duration)]
}

/// State 0 has no tool, and state `k + 1` has the tool of need `k`. A change at the rack takes 5.
fn add_tools(problem: &mut Problem, tools: usize, rack: usize) {
    let changeover = |state: usize, need: usize| {
        let steps = (state != need + 1).then(|| (need, Operation::at(Site(rack), 5)));
        vec![Changeover { steps: steps.into_iter().collect(), state: need + 1 }]
    };
    let changeovers = (0..=tools).map(|state| (0..tools).map(|need| changeover(state, need)).collect());
    problem.setups = vec![Setups { network: 0, changeovers: changeovers.collect() }];
}

fn with_tool(site: usize, duration: Time, tool: usize) -> [Operation; 1] {
    [Operation { setup: Some(tool), ..Operation::at(Site(site), duration) }]
}

#[test]
fn a_robot_with_two_skills_takes_the_seat_that_only_it_can_fill() {
    let mut problem = team(3, 2);
    add(&mut problem, &at(1, 5), &[&[0, 1], &[0, 2], &[1, 2]], &[]);
    add(&mut problem, &at(1, 5), &[&[0, 1, 2], &[0, 1, 2], &[0]], &[]);
    assert_eq!(solved(&problem).makespan, 10);
}

#[test]
fn jobs_are_ordered_so_that_crews_work_side_by_side() {
    let (mut problem, all) = (team(4, 2), &[0, 1, 2, 3][..]);
    add(&mut problem, &at(1, 4), &[all; 3], &[]);
    add(&mut problem, &at(1, 3), &[all; 2], &[]);
    add(&mut problem, &at(1, 3), &[all, &[0]], &[]);
    add(&mut problem, &at(1, 4), &[&[0]], &[1]);
    assert_eq!(solved(&problem).makespan, 7);
}

#[test]
fn crews_form_where_their_robots_are() {
    let mut problem = team(4, 3);
    for (robot, site) in problem.robots.iter_mut().zip([1, 2, 1, 2]) {
        (robot.start, robot.end) = (Site(site), Site(site));
    }
    for site in [1, 2, 2, 1] {
        add(&mut problem, &at(site, 2), &[&[0, 1, 2, 3][..]; 2], &[]);
    }
    assert_eq!(solved(&problem).makespan, 4);
}

#[test]
fn a_job_without_a_crew_or_on_a_cycle_takes_only_its_dependants_with_it() {
    let mut problem = team(2, 2);
    add(&mut problem, &at(1, 1), &[&[0], &[0]], &[]);
    for after in [&[0][..], &[3], &[2], &[]] {
        add(&mut problem, &at(1, 1), &[&[0, 1]], after);
    }
    assert_eq!(solved(&problem).left_out, [0, 1, 2, 3].map(JobId));
}

#[test]
fn a_crew_keeps_its_deadline_although_one_member_has_a_job_that_opens_late() {
    let mut problem = team(2, 4);
    add(&mut problem, &[Operation { earliest: 345, ..Operation::at(Site(1), 20) }], &[&[0]], &[]);
    add(&mut problem, &[Operation { latest: 160, ..Operation::at(Site(3), 20) }], &[&[0], &[1]], &[]);
    let schedule = solved(&problem);
    assert_eq!((jobs_by_robot(&schedule), schedule.makespan), (vec![vec![1, 0], vec![1]], 365));
}

#[test]
fn a_crew_works_at_the_pace_of_its_slowest_member_within_their_working_hours() {
    let mut problem = team(3, 2);
    add(&mut problem, &at(1, 10), &[&[0], &[1]], &[]);
    problem.groups.push(vec![RobotId(2)]);
    let slow = Mode { group: problem.groups.len() - 1, operations: at(1, 30).into() };
    problem.jobs[0].recipes[0].subjobs[1].modes.push(slow);
    assert_eq!(solved(&problem).makespan, 10);
    problem.robots[1].horizon = 9;
    assert_eq!(solved(&problem).makespan, 30);
}

#[test]
fn jobs_are_grouped_by_tool_and_a_tool_is_fetched_where_the_rack_is_on_the_way() {
    let mut problem = team(1, 5);
    add_tools(&mut problem, 2, 1);
    add(&mut problem, &at(4, 1), &[&[0]], &[]);
    for tool in [0, 1, 0, 1] {
        add(&mut problem, &with_tool(2, 1, tool), &[&[0]], &[0]);
    }
    // A change at the start, 30 to the first job and 20 back, and one round trip to the rack.
    assert_eq!(solved(&problem).makespan, 5 + 50 + 25 + 5);
}

#[test]
fn a_way_that_is_longer_in_one_direction_is_taken_in_the_other() {
    let mut problem = team(1, 4);
    problem.networks[0].leg_mut(Site(2), Site(3)).time = 29;
    problem.robots[0].end = Site(1);
    for site in [2, 3] {
        add(&mut problem, &at(site, 1), &[&[0]], &[]);
    }
    assert_eq!(jobs_by_robot(&solved(&problem)), [[1, 0]]);
}

#[test]
fn of_equally_short_schedules_the_one_with_less_travel_is_taken() {
    // The first job decides the makespan. Robot 2 is nearest to the others, and either robot could do them in time.
    let jobs = [at(1, 500), at(8, 1), at(9, 1), at(7, 1)];
    let mut problem = Problem { is_polished: true, ..problem(3, 10, jobs.map(Vec::from).into()) };
    (problem.robots[1].start, problem.robots[2].start) = (Site(2), Site(7));
    assert_eq!(jobs_by_robot(&solved(&problem)), [vec![0], vec![], vec![3, 1, 2]]);
}

#[test]
fn of_equally_short_schedules_the_one_with_slack_before_a_deadline_is_taken() {
    // With the short job first, the jobs end sooner on average, and the long one only just in time.
    let mut problem = team(1, 2);
    add(&mut problem, &at(1, 30), &[&[0]], &[]);
    add(&mut problem, &[Operation { latest: 35, ..Operation::at(Site(1), 60) }], &[&[0]], &[]);
    assert_eq!(jobs_by_robot(&solved(&problem)), [[1, 0]]);
}

/// One robot and jobs at its site, which all have to end by 100: each with its duration, its reward, and the jobs before it.
fn overloaded(jobs: &[(Time, Option<f64>, &[usize])]) -> Vec<usize> {
    let mut problem = team(1, 2);
    for (job, &(duration, reward, after)) in jobs.iter().enumerate() {
        let operation = Operation { latest: 100 - duration, ..Operation::at(Site(1), duration) };
        add(&mut problem, &[operation], &[&[0]], after);
        problem.jobs[job].worth =
            Worth { is_optional: reward.is_some(), reward: reward.unwrap_or(0.0), precedence: 0.0 };
    }
    let schedule = solved(&problem);
    check(&problem, &schedule);
    schedule.left_out.iter().map(|job| job.0).collect()
}

#[test]
fn two_rewards_displace_a_denser_one_but_no_required_job() {
    let (dense, half) = ((60, Some(9.0), &[][..]), (50, Some(5.0), &[][..]));
    assert_eq!(overloaded(&[dense, half, half]), [0]);
    assert_eq!(overloaded(&[(60, None, &[]), half, half]), [1, 2]);
}

#[test]
fn a_job_fits_alone_only_together_with_its_predecessors() {
    let mut problem = team(1, 2);
    for (duration, after) in [(60, &[][..]), (60, &[]), (60, &[0]), (40, &[0])] {
        let operation = Operation { latest: 100 - duration, ..Operation::at(Site(1), duration) };
        add(&mut problem, &[operation], &[&[0]], after);
    }
    assert_eq!(fit_alone(&problem, &[0, 1, 2, 3].map(JobId)), Some(vec![true, true, false, true]));
}

#[test]
fn an_implied_job_is_done_only_for_a_reward_that_pays_for_both() {
    let jobs = |reward| [(40, Some(0.0), &[][..]), (40, Some(reward), &[0]), (70, Some(5.0), &[])];
    assert_eq!(overloaded(&jobs(4.0)), [0, 1]);
    assert_eq!(overloaded(&jobs(6.0)), [2]);
}

#[test]
fn kept_jobs_stay_with_their_robots_and_wait_for_a_new_predecessor() {
    let id = |job| OperationId { job: JobId(job), recipe: 0, subjob: 0, mode: 0, index: 0 };
    let mut problem = team(2, 2);
    for after in [&[][..], &[2], &[]] {
        add(&mut problem, &at(1, 10), &[&[0, 1]], after);
    }
    problem.initial_order = vec![id(1), id(0)];
    problem.robots[1].initial = problem.initial_order.clone();
    let jobs = jobs_by_robot(&solved(&problem));
    assert!(jobs[1].contains(&0) && jobs[1].contains(&1), "{jobs:?}");
    check(&problem, &solved(&problem));
}

#[test]
fn a_full_robot_sets_its_load_down_before_it_takes_another() {
    let mut problem = team(1, 5);
    add(&mut problem, &delivery(1, 2, 1.0), &[&[0]], &[]);
    add(&mut problem, &delivery(1, 4, 1.0)[1..], &[&[0]], &[]);
    problem.robots[0].load = Load([1.0, 0.0, 0.0, 0.0]);
    assert_eq!(jobs_by_robot(&solved(&problem)), [[1, 0]]);
}

#[test]
fn a_robot_recharges_after_a_job_that_is_due_although_the_charger_is_at_hand_before_it() {
    let mut problem = team(1, 9);
    let fixed = |constant| OfCharge { constant, factor: 0.0 };
    let (charge, duration, holds) = (fixed(6.0), fixed(25.0), Vec::new());
    let charger = Charger { site: Site(2), most_charge: f64::INFINITY, charge, duration, cost: 0.0, holds };
    problem.networks[0].chargers.push(charger);
    problem.robots[0].charge = 1.0;
    add(&mut problem, &[Operation { latest: 15, ..Operation::at(Site(2), 5) }], &[&[0]], &[]);
    add(&mut problem, &at(8, 5), &[&[0]], &[0]);
    assert_eq!(jobs_by_robot(&solved(&problem)), [[0, 1]]);
}

const RANGE: f64 = 14.0;

fn drawn(seed: u64) -> Problem {
    let (mut problem, mut random) = (team(4, 8), Random::new(seed));
    add_tools(&mut problem, 2, 3);
    problem.resources = vec![Resource::default(); 3];
    let fixed = |constant| OfCharge { constant, factor: 0.0 };
    let (charge, duration, holds) = (fixed(RANGE), fixed(25.0), vec![2]);
    let charger = Charger { site: Site(4), most_charge: f64::INFINITY, charge, duration, cost: 0.0, holds };
    problem.networks[0].chargers.push(charger);
    for robot in &mut problem.robots[..3] {
        (robot.charge, robot.ready) = (RANGE, random.below(20) as Time);
    }
    for job in 0..12 {
        let (site, all) = (1 + random.below(7), &[0, 1, 2, 3][..]);
        let after = Vec::from_iter((job > 0 && random.one_in(3)).then(|| random.below(job)));
        let mut operation = Operation::at(Site(site), 5 + random.below(30) as Time);
        if random.one_in(3) {
            operation.earliest = random.below(150) as Time;
            operation.latest = operation.earliest + 60 + random.below(150) as Time;
        }
        match random.below(4) {
            0 => add(&mut problem, &delivery(site, 1 + random.below(7), 2.0), &[&all[1..]], &after),
            1 => add(&mut problem, &[operation], &[&all[..2], &all[1..]], &after),
            2 => {
                add(&mut problem, &[Operation { setup: Some(random.below(2)), ..operation }], &[all], &after)
            }
            _ => {
                let station = vec![random.below(2)];
                add(
                    &mut problem,
                    &[Operation { takes: station.clone(), gives: station, ..operation }],
                    &[all],
                    &after,
                );
            }
        }
    }
    problem
}

/// Panics unless a schedule keeps every rule of a problem on the line.
fn check(problem: &Problem, schedule: &Schedule) {
    let (mut uses, mut steps) = (Vec::new(), BTreeMap::<JobId, Vec<(Time, Time)>>::new());
    for (robot, activities) in problem.robots.iter().zip(&schedule.activities) {
        let (mut site, mut free, mut charge) = (robot.start, robot.ready, robot.charge);
        let (mut load, mut tool) = (robot.load, None);
        for &Activity { kind, start, duration, .. } in activities {
            let operation = match kind {
                Kind::Operation(id) => {
                    steps.entry(id.job).or_default().push((start, start + duration));
                    problem.jobs[id.job].recipes[0].subjobs[id.subjob].modes[id.mode].operations[id.index]
                        .clone()
                }
                Kind::Setup(_) => Operation::at(Site(3), 5),
                Kind::Recharge { .. } => Operation { takes: vec![2], ..Operation::at(Site(4), 25) },
                Kind::Ride(_) => panic!("there are no lifts"),
            };
            let length = operation.site.0.abs_diff(site.0);
            charge -= length as f64;
            assert!(
                start >= (free + 10 * length as Time).max(operation.earliest) && start <= operation.latest
            );
            assert!(charge >= 0.0 && load.fits(&operation.most_load) && duration == operation.duration);
            assert!(operation.setup.is_none() || operation.setup == tool);
            match kind {
                Kind::Setup(new) => tool = Some(new),
                Kind::Recharge { .. } => charge = RANGE,
                Kind::Operation(_) | Kind::Ride(_) => {}
            }
            (site, free, load) = (operation.site, start + duration, load + operation.load);
            uses.extend(operation.takes.iter().map(|&resource| (resource, start, free)));
        }
        assert!(load == Load::default() && (activities.is_empty() || free <= schedule.makespan));
    }
    uses.sort_unstable();
    assert!(uses.windows(2).all(|pair| pair[0].0 != pair[1].0 || pair[0].2 <= pair[1].1));
    for (id, job) in JobId::each(&problem.jobs) {
        assert_eq!(steps.contains_key(&id), !schedule.left_out.contains(&id));
        let Some(own) = steps.get(&id) else { continue };
        let recipe = &job.recipes[0];
        assert_eq!(own.len(), recipe.subjobs.len() * recipe.subjobs[0].modes[0].operations.len());
        assert!(!recipe.is_crew || own.iter().all(|step| *step == own[0]));
        assert!(job.after.iter().flat_map(|earlier| &steps[earlier]).all(|&(_, end)| end <= own[0].0));
    }
}

in_both_tiers!(random_projects_keep_every_rule);
fn random_projects_keep_every_rule(tier: Tier) {
    let (seeds, mut left_out) = (tier.pick(6, 300), 0);
    for seed in 0..seeds {
        let problem = drawn(seed);
        let schedule = solve(&problem, Effort { factor: 0.05, seed, stop: &|| false }).unwrap();
        check(&problem, &schedule);
        left_out += schedule.left_out.len() as u64;
    }
    // Some of the windows cannot be met.
    assert!(left_out <= seeds, "{left_out} jobs were left out");
}
