//! The dispatcher on a simulated floor.

mod effort;
mod scale;
mod simulation;
mod traffic;

use std::collections::BTreeSet;

use lamma_roadmap::Random;
use lamma_tiers::{Tier, in_both_tiers};
use simulation::{Deed, Simulation, grid, grid_links, grid_with};

use crate::{
    Battery, Duty, Graph, Job, JobId, Obstruction, Place, Prospect, Roadmap, RobotId, Stop, Time, Urgency,
    Zone,
};

const ORDINARY: Urgency = Urgency { priority: 0, is_pressed: false, time_left: None };

fn with_zones(mut roadmap: Roadmap, zones: &[Zone]) -> Roadmap {
    zones.iter().for_each(|zone| roadmap.add_zone(zone));
    roadmap
}

fn count(simulation: &Simulation, wanted: impl Fn(&Deed) -> bool) -> usize {
    simulation.site.log.iter().filter(|(_, deed, _)| wanted(deed)).count()
}

/// Two robots, each five moves into a delivery of 39, and an order that lies three moves ahead.
fn laden_with(urgency: Urgency) -> Simulation {
    let mut simulation = Simulation::new(grid(&[&".".repeat(40) as &str; 3]), &[0, 80]);
    simulation.order(0, 0, 39, ORDINARY);
    simulation.order(1, 80, 119, ORDINARY);
    simulation.run_until(6.0);
    simulation.order(2, 12, 14, urgency);
    simulation.run_until(Time::INFINITY);
    simulation
}

#[test]
fn a_load_is_set_down_for_a_higher_priority_or_a_deadline_that_would_be_missed() {
    for urgency in [Urgency { priority: 1, ..ORDINARY }, Urgency { time_left: Some(20.0), ..ORDINARY }] {
        let simulation = laden_with(urgency);
        assert!(simulation.delivered(2).is_some_and(|time| time < 20.0), "{urgency:?}");
        assert_eq!(count(&simulation, |deed| matches!(deed, Deed::SetDown(..))), 1);
        assert_eq!(count(&simulation, |deed| *deed == Deed::SetDown(JobId(0), 12)), 1);
    }
}

#[test]
fn a_load_is_set_down_for_a_deadline_even_if_that_gains_only_a_few_moves() {
    let mut simulation = Simulation::new(grid(&["........"; 2]), &[0]);
    simulation.order(0, 0, 7, ORDINARY);
    simulation.run_until(1.0);
    simulation.order(1, 5, 6, Urgency { time_left: Some(10.0), ..ORDINARY });
    simulation.run_until(Time::INFINITY);
    assert!(simulation.delivered(1).is_some_and(|time| time <= 11.0), "{:?}", simulation.site.log);
}

#[test]
fn no_load_is_set_down_for_an_order_that_can_wait() {
    for urgency in
        [ORDINARY, Urgency { time_left: Some(200.0), ..ORDINARY }, Urgency { is_pressed: true, ..ORDINARY }]
    {
        let simulation = laden_with(urgency);
        assert!(simulation.delivered(2).is_some());
        assert_eq!(count(&simulation, |deed| matches!(deed, Deed::SetDown(..))), 0, "{urgency:?}");
    }
}

#[test]
fn a_pressed_job_goes_before_nearer_ones() {
    let mut simulation = Simulation::new(grid(&[&".".repeat(30) as &str; 2]), &[0]);
    simulation.order(0, 25, 26, Urgency { is_pressed: true, ..ORDINARY });
    simulation.order(1, 1, 2, ORDINARY);
    simulation.run_until(Time::INFINITY);
    assert!(simulation.delivered(0) < simulation.delivered(1));
}

#[test]
fn a_robot_with_room_takes_loads_along_but_not_in_the_other_direction() {
    let mut simulation = Simulation::new(grid(&[&".".repeat(40) as &str; 2]), &[19]);
    simulation.site.room = 3;
    for (id, from, to) in [(0, 20, 39), (1, 24, 35), (2, 22, 37), (3, 0, 10)] {
        simulation.order(id, from, to, ORDINARY);
    }
    simulation.run_until(Time::INFINITY);
    assert_eq!(simulation.delivered(0), Some(26.0));
    assert!(simulation.delivered(3) > simulation.delivered(0));
}

#[test]
fn jobs_behind_a_closed_place_wait_and_leave_the_robots_to_the_others() {
    let mut simulation = Simulation::new(grid(&[".....", "##.##", "##.##"]), &[0]);
    simulation.dispatcher.close(crate::Closures { places: [7].into(), ..Default::default() });
    simulation.order(0, 12, 0, ORDINARY);
    simulation.order(1, 4, 3, ORDINARY);
    simulation.run_until(Time::INFINITY);
    assert!(simulation.delivered(1).is_some());
    assert_eq!(simulation.dispatcher.prospect(JobId(0)), Prospect::Closed);
    assert_eq!(simulation.dispatcher.stalled(true), []);
    simulation.dispatcher.close(crate::Closures::default());
    simulation.run_until(Time::INFINITY);
    assert!(simulation.delivered(0).is_some());
}

#[test]
fn robots_that_cannot_pass_each_other_are_reported_as_stalled() {
    let mut simulation = Simulation::new(grid(&["......"]), &[0, 5]);
    simulation.dispatcher.set_duty(RobotId(1), Duty::Leaving, 1.0);
    simulation.order(0, 0, 5, ORDINARY);
    while simulation.tick() && simulation.dispatcher.stalled(true).is_empty() {}
    assert_eq!(simulation.dispatcher.stalled(true), [JobId(0)]);
    let obstruction = Obstruction { robot: RobotId(0), target: 5, blockers: vec![(RobotId(1), 5)] };
    assert_eq!(simulation.dispatcher.obstruction(JobId(0)), Some(&obstruction));
}

#[test]
fn an_idle_robot_leaves_an_aisle_for_one() {
    let rows = [".......", ".#####.", "......."];
    let aisle = Zone { places: (1..6).collect(), capacity: 1 };
    let mut simulation = Simulation::new(with_zones(grid(&rows), &[aisle]), &[14, 5]);
    simulation.order(0, 14, 1, ORDINARY);
    simulation.run_until(Time::INFINITY);
    let position = |wanted| simulation.site.log.iter().position(|(_, deed, _)| *deed == wanted).unwrap();
    assert!(position(Deed::Drive(5, 6)) < position(Deed::Drive(0, 1)));
    assert!(simulation.delivered(0).is_some());
}

#[test]
fn robots_take_turns_at_a_dead_end_behind_a_zone() {
    let rows = [".....", ".###.", ".....", "##.##", "##.##"];
    for seed in 0..10 {
        let zones = vec![Zone { places: [12, 13].into(), capacity: 1 }];
        let mut simulation = Simulation::new(with_zones(grid(&rows), &zones), &[0, 4]);
        simulation.site.zones = zones;
        assert_eq!(serve(&mut simulation, &[0, 10, 22], 20, &mut Random::new(seed)), Ok(()), "seed {seed}");
    }
}

#[test]
fn a_laden_robot_drives_round_a_lane_for_empty_ones() {
    let graphs = [["...", "..."], [".#.", "..."]].map(|rows| Graph::new(6, &grid_links(&rows), None));
    let mut simulation = Simulation::new(Roadmap::new(vec![1; 6], graphs.into()), &[2]);
    simulation.site.laden_graph = Some(1);
    simulation.order(0, 0, 2, ORDINARY);
    simulation.run_until(Time::INFINITY);
    let targets = simulation.site.log.iter().filter_map(|(_, deed, _)| match deed {
        Deed::Drive(_, to) => Some(*to),
        _ => None,
    });
    assert_eq!(Vec::from_iter(targets), [1, 0, 3, 4, 5, 2]);
}

/// Keeps two orders open for each robot until so many are delivered.
fn serve(
    simulation: &mut Simulation,
    places: &[Place],
    orders: usize,
    random: &mut Random,
) -> Result<(), String> {
    let mut issued = 0;
    loop {
        let delivered = count(simulation, |deed| matches!(deed, Deed::Unload(_)));
        if delivered == orders {
            return Ok(());
        }
        while issued < orders.min(delivered + 2 * simulation.site.robots.len()) {
            let [from, to] = [(); 2].map(|()| places[random.below(places.len())]);
            simulation.order(issued as u64, from, to, ORDINARY);
            issued += 1;
        }
        let is_moving = simulation.tick();
        let stalled = simulation.dispatcher.stalled(true);
        if !is_moving || !stalled.is_empty() {
            return Err(format!("{stalled:?} stalled after {delivered} orders"));
        }
    }
}

in_both_tiers!(robots_share_a_charger_and_none_is_stranded);
fn robots_share_a_charger_and_none_is_stranded(tier: Tier) {
    let reserves = (0..48).map(|place| f64::from(place % 12 + place / 12)).collect();
    let battery = Battery { chargers: vec![Some(0)], reserves, range: 80.0, duration: 3.0 };
    for seed in 0..tier.pick(1, 20) {
        let mut simulation =
            Simulation::new(grid_with(&["............"; 4], Some(battery.clone())), &[5, 17, 29, 41]);
        simulation.site.full_charge = 80.0;
        simulation.site.robots.iter_mut().for_each(|robot| robot.charge = 40.0);
        assert_eq!(
            serve(&mut simulation, &Vec::from_iter(0..48), 40, &mut Random::new(seed)),
            Ok(()),
            "seed {seed}"
        );
        assert!(count(&simulation, |deed| *deed == Deed::Recharge) >= 4);
    }
}

#[test]
fn a_robot_without_work_recharges_while_it_can_still_make_way() {
    let rows = ["........", ".#.##.#."];
    let reserves = (0..16).map(|place| f64::from(place % 8 + place / 8)).collect();
    let battery = Battery { chargers: vec![Some(0)], reserves, range: 80.0, duration: 3.0 };
    let mut simulation = Simulation::new(grid_with(&rows, Some(battery)), &[1, 5]);
    simulation.site.full_charge = 80.0;
    simulation.site.robots[1].charge = 9.0;
    // Only the first robot gets jobs, and they lead through every bay.
    for (id, places) in (0..).zip([[7, 13], [10, 15], [13, 8], [15, 10], [8, 13], [10, 15]]) {
        let stops = places.map(|place| Stop { place: Some(place), duration: 1.0, energy: 0.0 });
        let job = Job {
            recipes: vec![stops.into()],
            robots: Some(BTreeSet::from([RobotId(0)]).into()),
            urgency: ORDINARY,
        };
        simulation.dispatcher.insert(JobId(id), job, None);
        simulation.run_until(1e4);
        assert!(simulation.delivered(id).is_some(), "job {id}");
    }
    assert!(count(&simulation, |deed| *deed == Deed::Recharge) > 0);
}

#[test]
fn a_robot_keeps_to_its_charger_when_a_detour_brings_it_nearer_to_another() {
    let end_after_a_start_at = |start: Place| {
        let reserves = (0..12).map(|place| f64::from(place.min(11 - place))).collect();
        let battery = Battery { chargers: vec![Some(0), Some(11)], reserves, range: 80.0, duration: 3.0 };
        let mut simulation = Simulation::new(grid_with(&["............"], Some(battery)), &[start]);
        (simulation.site.full_charge, simulation.site.robots[0].charge, simulation.horizon) = (80.0, 10.0, 1);
        simulation.tick();
        simulation.open_epoch();
        simulation.site.robots[0].place = 7;
        simulation.dispatcher.locate(&[Some(7)]);
        simulation.run_until(1e3);
        simulation.site.robots[0].place
    };
    assert_eq!([5, 8].map(end_after_a_start_at), [0, 11]);
}

#[test]
fn a_job_that_is_longer_than_a_battery_gets_a_recharge_on_the_way() {
    let reserves = Vec::from_iter((0..12_u32).map(|place| f64::from(place.abs_diff(6))));
    let battery = Battery { chargers: vec![Some(6)], reserves, range: 14.0, duration: 3.0 };
    let mut simulation = Simulation::new(grid_with(&["............"], Some(battery)), &[6]);
    (simulation.site.full_charge, simulation.site.robots[0].charge) = (14.0, 14.0);
    simulation.order(0, 1, 11, ORDINARY);
    simulation.run_until(1e3);
    assert!(simulation.delivered(0).is_some());
}

#[test]
fn a_robot_without_a_way_to_a_charger_gets_no_job_beyond_its_charge() {
    let battery = Battery { chargers: vec![Some(0)], reserves: vec![0.0; 12], range: 80.0, duration: 3.0 };
    let mut simulation = Simulation::new(grid_with(&[".#.........."], Some(battery)), &[2]);
    simulation.site.robots[0].charge = 5.0;
    simulation.order(0, 3, 11, ORDINARY);
    simulation.order(1, 3, 4, ORDINARY);
    simulation.run_until(1e3);
    assert!(simulation.delivered(1).is_some());
    assert_eq!(simulation.dispatcher.prospect(JobId(0)), Prospect::OutOfRange);
    assert_eq!(simulation.site.robots[0].charge, 3.0);
}

#[test]
fn a_charger_that_gives_less_than_is_wanted_is_used_once_for_a_job() {
    let reserves = (0..24).map(|place| f64::from(place % 12 + place / 12)).collect();
    let battery = Battery { chargers: vec![Some(0)], reserves, range: 80.0, duration: 3.0 };
    let mut simulation = Simulation::new(grid_with(&["............"; 2], Some(battery)), &[1, 23]);
    simulation.site.full_charge = 26.0;
    simulation.site.robots[0].charge = 2.0;
    simulation.site.robots[1].charge = 0.0;
    simulation.dispatcher.set_duty(RobotId(1), Duty::Out, 1.0);
    simulation.order(0, 2, 11, ORDINARY);
    assert!((0..100).any(|_| !simulation.tick()), "the robot never comes to rest");
    // Once for the job, and once since the job has left it below its working level.
    assert_eq!(count(&simulation, |deed| *deed == Deed::Recharge), 2);
    assert_eq!(count(&simulation, |deed| matches!(deed, Deed::Unload(_))), 1);
}

/// Walls at random leave dead ends, corridors and rooms. Gives the map, and the places of its largest part in any order.
fn random_map(random: &mut Random) -> (Roadmap, Vec<Place>) {
    let mut row = |_| String::from_iter((0..12).map(|_| if random.unit() < 0.25 { '#' } else { '.' }));
    let rows = Vec::from_iter((0..10).map(&mut row));
    let roadmap = grid(&Vec::from_iter(rows.iter().map(String::as_str)));
    let part =
        |target| Vec::from_iter((0..120).filter(|&place| roadmap.distances(0, target)[place].is_finite()));
    let mut places = (0..120).map(part).max_by_key(Vec::len).unwrap();
    random.shuffle(&mut places);
    (roadmap, places)
}

in_both_tiers!(streams_of_orders_on_random_maps_are_delivered);
fn streams_of_orders_on_random_maps_are_delivered(tier: Tier) {
    let mut stalled = Vec::new();
    for seed in 0..tier.pick(2, 100) {
        let mut random = Random::new(seed);
        let (roadmap, places) = random_map(&mut random);
        let mut simulation = Simulation::new(roadmap, &places[..places.len() / 8]);
        if let Err(why) = serve(&mut simulation, &places, 60, &mut random) {
            stalled.push(format!("seed {seed}: {why}"));
        }
    }
    assert!(stalled.is_empty(), "{stalled:#?}");
}

in_both_tiers!(streams_of_orders_through_zones_for_one_robot_are_delivered);
/// Each zone is a place with its neighbours, as where nodes are closer than a robot's size.
fn streams_of_orders_through_zones_for_one_robot_are_delivered(tier: Tier) {
    let mut stalled = Vec::new();
    for seed in 0..tier.pick(2, 100) {
        let mut random = Random::new(seed);
        let (roadmap, places) = random_map(&mut random);
        let (starts, others) = places.split_at(places.len() / 16);
        let mut taken = BTreeSet::from_iter(starts.iter().copied());
        let mut zones = Vec::new();
        for &centre in others.iter().take(places.len() / 10) {
            let around = roadmap.moves(0, centre).map(|link| link.to).take(1 + random.below(2));
            let zone = BTreeSet::from_iter(around.chain([centre]));
            if zone.is_disjoint(&taken) {
                taken.extend(&zone);
                zones.push(Zone { places: zone, capacity: 1 });
            }
        }
        let mut simulation = Simulation::new(with_zones(roadmap, &zones), starts);
        simulation.site.zones = zones;
        if let Err(why) = serve(&mut simulation, &places, 60, &mut random) {
            stalled.push(format!("seed {seed}: {why}"));
        }
    }
    assert!(stalled.is_empty(), "{stalled:#?}");
}
