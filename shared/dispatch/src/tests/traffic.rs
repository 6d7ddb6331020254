//! Routes on maps without loops, under rules, and with steps of very different lengths.

use std::collections::BTreeSet;

use lamma_roadmap::Random;
use lamma_tiers::{Tier, in_both_tiers};

use super::simulation::{Deed, Simulation, grid};
use super::{ORDINARY, count, serve};
use crate::{Battery, Duty, Graph, Job, JobId, Link, Place, Roadmap, RobotId, Stop, Time, Zone};

/// A map whose lanes go both ways, each given with its duration.
fn two_way(places: usize, lanes: &[(Place, Place, Time)]) -> Roadmap {
    two_way_with(places, lanes, None)
}

fn two_way_with(places: usize, lanes: &[(Place, Place, Time)], battery: Option<Battery>) -> Roadmap {
    let both = lanes.iter().flat_map(|&(a, b, duration)| [(a, b, duration), (b, a, duration)]);
    let link = |(id, (from, to, duration))| Link { from, to, duration, energy: 1.0, id, ..Link::default() };
    let links = Vec::from_iter(both.enumerate().map(link));
    Roadmap::new(vec![1; places], vec![Graph::new(places, &links, battery)])
}

/// Branching corridors, with so many further lanes.
fn random_tree(random: &mut Random, places: usize, loops: usize) -> Vec<(Place, Place, Time)> {
    let parent = |random: &mut Random, place| if random.one_in(2) { place - 1 } else { random.below(place) };
    let mut lanes = Vec::from_iter((1..places).map(|place| (parent(random, place), place, 1.0)));
    lanes.extend(
        (0..loops).map(|_| (random.below(places), random.below(places), 1.0)).filter(|it| it.0 != it.1),
    );
    lanes
}

fn send(simulation: &mut Simulation, job: u64, robot: usize, place: Place, duration: Time) {
    let recipes = vec![vec![Stop { place: Some(place), duration, energy: 0.0 }]];
    let job_for_robot =
        Job { recipes, robots: Some(BTreeSet::from([RobotId(robot)]).into()), urgency: ORDINARY };
    simulation.dispatcher.insert(JobId(job), job_for_robot, None);
}

/// Whether any moves take the first robot to a target, by a search through all arrangements.
fn is_possible(lanes: &[(Place, Place, Time)], starts: &[Place], target: Place) -> bool {
    let mut open = vec![(starts[0], BTreeSet::from_iter(starts.iter().copied()))];
    let mut seen = BTreeSet::from_iter(open.clone());
    while let Some((own, taken)) = open.pop() {
        if own == target {
            return true;
        }
        let moves = lanes.iter().flat_map(|&(a, b, _)| [(a, b), (b, a)]);
        for (from, to) in moves.filter(|(from, to)| taken.contains(from) && !taken.contains(to)) {
            let moved = |place: Place| if place == from { to } else { place };
            let next = (moved(own), taken.iter().copied().map(moved).collect());
            if seen.insert(next.clone()) {
                open.push(next);
            }
        }
    }
    false
}

in_both_tiers!(a_robot_gets_to_its_target_whenever_any_moves_take_it_there);
fn a_robot_gets_to_its_target_whenever_any_moves_take_it_there(tier: Tier) {
    let mut outcomes = BTreeSet::new();
    for seed in 0..tier.pick(10, 400) {
        let mut random = Random::new(seed);
        let count = 6 + random.below(6);
        let loops = random.below(3) / 2;
        let lanes = random_tree(&mut random, count, loops);
        let mut places = Vec::from_iter(0..count);
        random.shuffle(&mut places);
        let starts = &places[..count - 1 - random.below(4)];
        let target = random.below(count);
        let mut simulation = Simulation::new(two_way(count, &lanes), starts);
        send(&mut simulation, 0, 0, target, 1.0);
        simulation.run_until(Time::INFINITY);
        let has_arrived = simulation.site.log.iter().any(|(_, deed, _)| *deed == Deed::Load(JobId(0)));
        assert_eq!(has_arrived, is_possible(&lanes, starts, target), "seed {seed}");
        assert_eq!(simulation.dispatcher.stalled(true).is_empty(), has_arrived, "seed {seed}");
        outcomes.insert(has_arrived);
    }
    assert!(tier.is_quick() || outcomes.len() == 2);
}

in_both_tiers!(streams_of_orders_on_trees_take_few_moves);
fn streams_of_orders_on_trees_take_few_moves(tier: Tier) {
    for seed in 0..tier.pick(1, 20) {
        let mut random = Random::new(seed);
        let lanes = random_tree(&mut random, 40, 0);
        let mut places = Vec::from_iter(0..40);
        random.shuffle(&mut places);
        let mut simulation = Simulation::new(two_way(40, &lanes), &places[..10]);
        assert_eq!(serve(&mut simulation, &places, 30, &mut random), Ok(()), "seed {seed}");
        assert!(simulation.site.log.len() < 30 * 40, "seed {seed}: {}", simulation.site.log.len());
    }
}

#[test]
fn robots_pass_each_other_at_a_quick_bay_and_not_at_a_slow_one() {
    let mut lanes = Vec::from_iter((1..9).map(|place| (place - 1, place, 1.0)));
    lanes.extend([(4, 9, 1_000.0), (7, 10, 1.0)]);
    let mut simulation = Simulation::new(two_way(11, &lanes), &[0, 8]);
    send(&mut simulation, 0, 0, 8, 1.0);
    send(&mut simulation, 1, 1, 0, 1.0);
    simulation.run_until(Time::INFINITY);
    assert_eq!(count(&simulation, |deed| matches!(deed, Deed::Load(_))), 2);
    assert!(simulation.site.now < 30.0);
}

#[test]
fn a_robot_that_waits_for_a_long_step_keeps_out_of_the_corridor() {
    let mut simulation = Simulation::new(grid(&[".......", "#.#.#.#"]), &[10, 0, 12]);
    simulation.site.room = 9;
    send(&mut simulation, 0, 0, 10, 5_000.0);
    send(&mut simulation, 1, 1, 10, 1.0);
    simulation.dispatcher.advance(&mut simulation.site, 4);
    simulation.dispatcher.set_duty(RobotId(1), Duty::Leaving, 1.0);
    simulation.order(2, 6, 0, ORDINARY);
    simulation.run_until(Time::INFINITY);
    assert!(simulation.delivered(2).is_some_and(|time| time < 50.0), "{:?}", simulation.site.log);
    assert_eq!(count(&simulation, |deed| *deed == Deed::Load(JobId(1))), 1);
}

in_both_tiers!(a_rule_that_has_refused_a_step_is_kept_from_then_on);
fn a_rule_that_has_refused_a_step_is_kept_from_then_on(tier: Tier) {
    let rows = [".......", ".#.#.#.", "#######"];
    for seed in 0..tier.pick(1, 10) {
        let mut simulation = Simulation::new(grid(&rows), &[0, 2, 4]);
        simulation.site.rules = vec![Zone { places: [9, 11, 13].into(), capacity: 1 }];
        assert_eq!(
            serve(&mut simulation, &[7, 9, 11, 13], 20, &mut Random::new(seed)),
            Ok(()),
            "seed {seed}"
        );
    }
}

/// Whether all orders are delivered on branching corridors with chargers in dead ends. Every third battery is low.
fn delivers(seed: u64, has_batteries: bool) -> bool {
    let mut random = Random::new(seed);
    let robots = 4 + random.below(5);
    let count = 8 + robots * (2 + random.below(4));
    let loops = random.below(4) / 2;
    let mut lanes = random_tree(&mut random, count, loops);
    let longest = 1 + 4 * random.below(2);
    lanes.iter_mut().for_each(|lane| lane.2 = (1 + random.below(longest)) as Time);
    let mut places = Vec::from_iter(0..count);
    random.shuffle(&mut places);

    let is_bay = |place: &Place| lanes.iter().filter(|it| it.0 == *place || it.1 == *place).count() == 1;
    let chargers = Vec::from_iter(places.iter().copied().filter(is_bay).chain([0]).take(1 + robots / 4));
    let level = two_way(count, &Vec::from_iter(lanes.iter().map(|&(a, b, _)| (a, b, 1.0))));
    let reserve = |place| chargers.iter().map(|&to| level.distances(0, to)[place]).fold(f64::MAX, f64::min);
    let range = 4.0 * count as f64;
    let battery = has_batteries.then(|| Battery {
        chargers: chargers.iter().copied().map(Some).collect(),
        reserves: (0..count).map(reserve).collect(),
        range,
        duration: if seed.is_multiple_of(3) { 1_000.0 } else { 10.0 },
    });

    let mut simulation = Simulation::new(two_way_with(count, &lanes, battery), &places[..robots]);
    simulation.site.full_charge = range;
    for (number, robot) in simulation.site.robots.iter_mut().enumerate().filter(|_| has_batteries) {
        robot.charge = if number % 3 == 0 { range / 3.0 } else { range };
    }
    // Few orders at a time leave robots without work, which are pushed around.
    let stations = Vec::from_iter(places.iter().copied().filter(|it| seed.is_multiple_of(2) || is_bay(it)));
    (0..16).step_by(4).all(|first| {
        for job in first..first + 4 {
            let [from, to] = [(); 2].map(|()| stations[random.below(stations.len())]);
            simulation.order(job, from, to, ORDINARY);
        }
        while simulation.site.log.len() < 5_000 && (0..8).any(|_| simulation.tick()) {}
        (first..first + 4).all(|job| simulation.delivered(job).is_some())
    })
}

in_both_tiers!(batteries_stall_no_team_that_gets_through_without_them);
fn batteries_stall_no_team_that_gets_through_without_them(tier: Tier) {
    for seed in 0..tier.pick(3, 300) {
        assert!(delivers(seed, true) || !delivers(seed, false), "seed {seed}");
    }
}
