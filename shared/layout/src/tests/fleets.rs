//! Several fleets in one world, and parking.

use lamma_world::{Disconnected, idle, layout};

use super::tools::{HALL, RACK, TOWER, Written, edited, options, try_import, written};
use crate::import::Options;

fn with_all(text: &str) -> Written {
    try_import(text, &Options { fleets: vec!["all".into()], ..options() }).unwrap()
}

fn actions(written: &Written, robot: &str) -> Vec<String> {
    let agent = written.world.task.agents.iter().find(|agent| agent.name == robot).unwrap();
    let names = agent.actions.iter().map(|name| name.as_str().split("--").next().unwrap().to_owned());
    names.filter(|name| name != "clear-away").collect()
}

#[test]
fn each_graph_of_a_building_is_a_kind_of_robot_with_its_own_lanes_and_actions() {
    let tower = with_all(TOWER);
    tower
        .has(&["porter-1 porter-2 - fleet-0", "mop - fleet-1", "fleet-1 (fleet 1): mop; can use 2 places"])
        .has(&[
            "(way-for-fleet-1 bay closet)",
            "(way-for-fleet-0 l1-3 l2-1)",
            "(at start (way-for-fleet-1 ?from ?to))",
        ])
        .lacks(&["(way-for-fleet-0 bay closet)", "(way-for-fleet-1 hall", "travel-time-for", "other fleets"]);
    assert_eq!(actions(&tower, "mop"), ["drive"]);
    assert!(actions(&tower, "porter-1").contains(&"ride".to_owned()));
    assert_eq!(with_all(HALL).text, written(HALL).text);
}

#[test]
fn vehicle_types_keep_their_own_speeds_stations_and_edges() {
    let shared = r#""endNodeId": "Back", "vehicleTypeEdgeProperties": [{"vehicleTypeId": "Tug"}"#;
    let both = format!(r#"{shared}, {{"vehicleTypeId": "Fork", "maxSpeed": 0.25}}"#);
    let station = r#""y": 5}, "vehicleTypeNodeProperties": [{"vehicleTypeId": "Fork"}"#;
    let drop = station.replace("\"Fork\"", r#""Fork", "actions": [{"actionType": "drop"}]"#);
    let rack = with_all(&edited(RACK, &[(shared, &both), (station, &drop)]));
    rack.has(&[
        "r1 - fork",
        "r2 - tug",
        "(= (travel-time-for-fork mid back) 20.00)",
        "(can-unload-for-fork back)",
    ])
    .has(&["(= (travel-time-for-tug mid back) 5.00)"])
    .lacks(&["(can-unload-for-tug back)"]);
    let lanes = &layout(&rack.world.settings).lanes;
    assert_eq!([lanes["mid back fork"].max_speed, lanes["mid back tug"].max_speed], [Some(0.25), None]);
}

#[test]
fn each_fleet_must_be_connected_by_itself() {
    let one_way =
        edited(TOWER, &[("[7, 10, {bidirectional: [4, true]", "[7, 10, {bidirectional: [4, false]")]);
    let error = try_import(one_way, &Options { fleets: vec!["all".into()], ..options() }).err().unwrap();
    assert!(error.contains("for the fleet `1`, the map is disconnected"), "{error}");
}

#[test]
fn idle_robots_park_if_each_has_a_place() {
    let goal = |written: &Written| idle(&written.world.settings).unwrap().goal("r1");
    let crowded = written(TOWER);
    crowded.has(&["(parking bay)", "parked = [\"park {0}\"]", "robots park only on request"]);
    assert_eq!(goal(&crowded), "(>= (charge r1) 90)");
    let alone = try_import(TOWER, &Options { robots: Some(1), ..options() }).unwrap();
    assert_eq!(goal(&alone), "(and (parked r1) (>= (charge r1) 30))");
    written(RACK).lacks(&["park"]);
}

#[test]
fn controlled_doors_and_lifts_are_actions_without_a_robot_and_start_closed() {
    let controlled = Options { is_controlled: true, fleets: vec!["all".into()], ..options() };
    let written = try_import(TOWER, &controlled).unwrap();
    let task = &written.world.task;
    assert_eq!(
        Vec::from_iter(task.agentless.iter().map(ToString::to_string)),
        ["open-door", "call-lift", "open-lift"]
    );
    assert!(task.facts().all(|fact| fact.predicate != "open" && fact.predicate != "lift-open"));
    assert!(with_all(TOWER).world.task.agentless.is_empty());
}

#[test]
fn a_cabin_whose_rides_are_outside_the_largest_part_is_left_out() {
    let one_way = edited(TOWER, &[("[0, 1, {bidirectional: [4, true]", "[0, 1, {bidirectional: [4, false]")]);
    let options = Options { is_controlled: true, disconnected: Disconnected::KeepLargestPart, ..options() };
    try_import(one_way, &options)
        .unwrap()
        .has(&["nodes in a lift cabin that connects no levels", "(lane l1-3 hall)"])
        .lacks(&["(lane l1-3 l1-2)", "at-lift"]);
}
