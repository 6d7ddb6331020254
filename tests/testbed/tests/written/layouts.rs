//! Teams on imported layouts.

use std::collections::BTreeMap;

use lamma_layout::{Options, import};
use lamma_standing::State;
use lamma_testbed::{Conduct, Execution, Setup};
use lamma_world::{Disconnected, World};

use crate::map::names;
use crate::operator::Team;

const PANTRY: &str = include_str!("layouts/pantry.yaml");

/// What `lamma new --map` makes of a file. With equipment, its doors and lifts are controlled.
pub fn imported(text: &str, robots: Option<usize>, totes: usize, execution: Execution) -> Setup {
    let folder = tempfile::tempdir().unwrap();
    let (file, world) = (folder.path().join("layout"), folder.path().join("world"));
    std::fs::write(&file, text).unwrap();
    let options = Options {
        robots,
        jobs: Some(totes),
        seed: 0,
        robot_size: None,
        fleets: Vec::new(),
        is_controlled: execution == Execution::RobotsAndEquipment,
        disconnected: Disconnected::Refuse,
    };
    import(&file, &world, &options).unwrap();
    Setup { execution, unit_us: 10_000, ..Setup::of_world(World::load(world).unwrap()) }
}

/// Four robots on three floors. The kitchen, the laundry and the reception are on the ground floor.
pub fn care_home() -> Team {
    Team::up(imported(include_str!("layouts/care-home.yaml"), Some(4), 9, Execution::RobotsAndEquipment))
}

fn up(text: &str, execution: Execution) -> Team {
    Team::up(imported(text, None, 0, execution))
}

#[track_caller]
fn deliver(team: &mut Team, trips: &[&str]) {
    let mut goals = Vec::new();
    for (n, (from, to)) in trips.iter().map(|trip| trip.split_once(' ').unwrap()).enumerate() {
        team.add_tote(&format!("k{n}"), &format!("(tote-at k{n} {from})"));
        goals.push(format!("(tote-at k{n} {to})"));
    }
    let missions = team.at_once(goals);
    team.done(&missions);
}

#[test]
#[ignore = "long"]
fn robots_do_not_shuffle_at_a_junction() {
    let mut team = up(include_str!("layouts/cross.yaml"), Execution::Simulated);
    let trips = [
        "west east",
        "north east",
        "west east",
        "south east",
        "south west",
        "east south",
        "east west",
        "east north",
    ];
    deliver(&mut team, &trips);
    // No two places are more than 8 moves apart, so one robot alone needs at most 18 steps for a delivery.
    assert!(team.applied().count() <= 18 * trips.len() * 3 / 2);
}

#[test]
#[ignore = "long"]
fn robots_pass_at_the_bay_and_not_by_the_slow_lane() {
    let mut team = up(include_str!("layouts/slow-lane.yaml"), Execution::Simulated);
    deliver(&mut team, &["west east", "east west", "west east", "east west"]);
    assert!(!team.applied().any(|step| names(step, "bench")));
}

#[test]
#[ignore = "long"]
fn robots_park_and_recharge_without_a_round() {
    let mut team = up(include_str!("layouts/ward.yaml"), Execution::Simulated);
    team.observe(&["(= (charge r1) 10)"]);
    deliver(&mut team, &["pharmacy nurses"; 4]);
    team.until(|team| {
        let places = BTreeMap::from_iter(team.applied().map(|step| (&step.robot, step.args.last().unwrap())));
        let has_recharged = team.applied().any(|step| step.action == "recharge" && step.robot == "r1");
        has_recharged && places.values().all(|place| place.starts_with("nook"))
    });
    team.assert_no_round();
}

#[test]
#[ignore = "long"]
fn nobody_waits_for_a_robot_that_recharges() {
    let mut team = up(include_str!("layouts/hall.yaml"), Execution::Robots);
    team.set_fault("recharge", Conduct::Hangs);
    team.observe(&["(= (charge r1) 10)"]);
    team.until(|team| !team.taken("recharge").is_empty());
    deliver(&mut team, &["inbound outbound"; 3]);
    assert!(team.missions().flat_map(|mission| &mission.robots).all(|robot| robot != "r1"));
}

/// The pantry only hands totes out.
fn cancel_on_the_way(layout: &str) -> Team {
    let mut team = up(layout, Execution::Robots);
    team.set_fault("hall1", Conduct::Hangs);
    team.order("box", "pantry", "office");
    team.hangs_within(20);
    team.cancel("box");
    team.wait(10);
    team.repair();
    team.until(|team| team.missions().count() == 2);
    team
}

#[test]
#[ignore = "long"]
fn a_cancelled_load_that_cannot_go_back_goes_to_a_place_that_takes_it() {
    let mut team = cancel_on_the_way(&PANTRY.replace("{name: home,", "{name: home, dropoff_ingestor: bin,"));
    team.done_within(20, &["box/return"]);
    assert_eq!(team.taken("unload"), ["r1 unload box home"]);
}

#[test]
#[ignore = "long"]
fn a_load_goes_to_the_cancelled_destination_only_if_it_is_asked_to() {
    let mut team = cancel_on_the_way(PANTRY);
    team.until(|team| team.reason("box/return").contains("submit a mission for it"));
    team.order("crate", "pantry", "office");
    team.until(|team| team.is("crate", State::Blocked));
    assert_eq!(team.loads(), ["box"]);
    team.submit("asked", "(tote-at box office)");
    team.done(&["asked"]);
    team.until(|team| team.missions().all(|it| matches!(it.state, State::Done | State::Cancelled)));
    assert_eq!(team.taken("unload"), ["r1 unload box office", "r1 unload crate office"]);
}
