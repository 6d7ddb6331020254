//! Nothing of a file is lost in silence.

use super::tools::{CORRIDOR, HALL, RACK, TOWER, edited, options, try_import, written};

#[test]
fn a_key_that_no_reader_uses_is_listed_unless_it_only_describes_or_permits() {
    let edge = "\"maxSpeed\": 0.5";
    let with = |member: &str| written(&edited(RACK, &[(edge, &format!("{edge}, {member}"))]));
    for (key, value) in [
        ("maxHeight", "1.9"),
        ("minHeight", "0.15"),
        ("maxRotationSpeed", "0.2"),
        ("rotationAllowed", "false"),
        ("rotationAtEndNodeAllowed", "\"NONE\""),
        ("reentryAllowed", "false"),
        ("corridor", "{\"leftWidth\": 1}"),
    ] {
        with(&format!("\"{key}\": {value}")).has(&[&format!("`{key}`, which lamma does not use: In-Mid")]);
    }
    with(r#""trajectory": {"controlPoints": [{"x": 0, "y": 0}, {"x": 2, "y": 1}, {"x": 5, "y": 0}]}"#)
        .has(&["plan its own curve: In-Mid"]);
    with(r#""rotationAllowed": true, "rotationAtEndNodeAllowed": "BOTH", "edgeDescription": "x", "extras": []"#)
        .lacks(&["does not use"]);

    let bay = "\"PARK_POSITION\"/>";
    for (child, key) in [
        (r#"<property name="vda5050:deviationXY" value="0.9"/>"#, "`vda5050:deviationXY`"),
        (r#"<maxVehicleBoundingBox length="900"/>"#, "`maxVehicleBoundingBox`"),
    ] {
        written(&edited(HALL, &[(bay, &format!("\"PARK_POSITION\">{child}</point>"))])).has(&[key]);
    }
    let map = r#"<property name="vda5050:mapId" value="ground"/>"#;
    written(&edited(HALL, &[(map, &format!(r#"{map}<property name="vda5050:topicPrefix" value="a/b"/>"#))]))
        .has(&["`vda5050:topicPrefix`"]);
    written(&edited(TOWER, &[("is_charger: [4, true]", "is_cleaning_zone: [4, true], is_new: [4, false]")]))
        .has(&["`is_cleaning_zone`, which lamma does not use: dock"])
        .lacks(&["is_new"]);
    for text in [CORRIDOR, HALL, RACK, TOWER] {
        written(text).lacks(&["does not use"]);
    }
}

#[test]
fn limits_outside_nodes_and_edges_are_listed() {
    let zones = r#""zones": [{"zoneType": "BLOCKED"}]"#;
    written(&edited(RACK, &[("\"layouts\": [", &format!("{zones}, \"layouts\": ["))]))
        .has(&["`zones`, which lamma does not use: the whole file"]);
    let layout =
        r#"{"layouts": [{"layoutId": "Annex", "layoutName": "x", "layoutVersion": "1", "maxHeight": 2},"#;
    let rest = RACK.split_once("\"layouts\": [").unwrap().1;
    written(&format!("{layout}{rest}"))
        .has(&["`maxHeight`, which lamma does not use: Annex"])
        .lacks(&["`layout"]);
    written(&format!(r#"{{"origins": [{{"originId": "O", {zones}, "layouts": [{rest}]}}"#))
        .has(&["`zones`, which lamma does not use: O"]);

    let truck = "maxVelocity=\"2000\"";
    let reversing =
        |speed| written(&edited(HALL, &[(truck, &format!("{truck} maxReverseVelocity=\"{speed}\""))]));
    reversing(0).has(&["reverse speed limits: Truck 2"]);
    reversing(1000).lacks(&["reverse speed limits"]);
    written(&edited(HALL, &[("\"HALT_POSITION\"", "\"REPORT_POSITION\"")]))
        .has(&["no-waiting restrictions at points: B"]);
}

#[test]
fn rooms_with_mutex_groups_of_their_own_do_not_join_that_of_their_lanes() {
    let rooms = "levels:\n  ground:
    vertices: [[8, 0, {name: queue}], [0, 8, {name: a, mutex: a}], [6, 8, {name: b, mutex: b}], [-2, 0, {name: exit}]]
    lanes: [[0, 1, {mutex: x}], [0, 2, {mutex: x}], [1, 3, {mutex: x}], [2, 3, {mutex: x}], [3, 0, {}]]";
    written(rooms).has(&["(lane-over-crossing queue a crossing1)"]).lacks(&["zone"]);
}

#[test]
fn stations_keep_their_names_vehicles_their_starts_and_waypoints_their_positions() {
    written(TOWER).has(&["kitchen = [\"oven\"]"]);
    let map = r#"<property name="vda5050:mapId" value="ground"/>"#;
    let starting = |point: &str| {
        written(&edited(
            HALL,
            &[(map, &format!(r#"{map}<property name="loopback:initialPosition" value="{point}"/>"#))],
        ))
    };
    starting("E").has(&["(robot-at truck-1 e)"]);
    starting("Z").has(&["initial positions that do not refer to a point: Truck 1"]);
    written(
        "coordinate_system: cartesian_meters\nparameters: {offset_x: [3, 100.0], offset_y: [3, 50.0]}\nlevels:
  L1: {vertices: [[104, 52, 0, a], [110, 52, 0, b]], lanes: [[0, 1, {bidirectional: [4, true]}]]}",
    )
    .has(&["a = [104.0, 52.0]"]);
}

#[test]
fn a_file_that_cannot_be_a_layout_is_refused_with_what_it_is() {
    let zeros = format!("{{\"layouts\": [{}0]}}", "0,".repeat(5_000_000));
    for (text, expected) in [
        (" \n", "the file is empty"),
        (
            r#"{"format_version": "0.1", "levels": {"1": {}}, "navigation": {}}"#,
            "site editor, which is not supported: export",
        ),
        ("image: map.pgm\nresolution: 0.05\n", "a ROS occupancy map"),
        ("<?xml version=\"1.0\"?>\n<osm version=\"0.6\"/>", "Lanelet2"),
        ("  0\r\nSECTION\r\n", "a CAD drawing"),
        ("999\ndxfrw\n  0\nSECTION\n", "a CAD drawing"),
        ("ISO-10303-21;\nHEADER;", "a CAD drawing"),
        ("\u{fffd}\u{fffd}\0\u{10}JFIF\0", "a picture"),
        ("<svg/>", "a picture"),
        ("<graphml/>", "GraphML"),
        ("rmf_fleet:\n  name: tug\n", "fleet adapter"),
        ("\u{1f}\u{fffd}\u{8}", "gzip"),
        (&zeros, "more than 5000000 values"),
    ] {
        let error = try_import(text, &options()).err().unwrap();
        assert!(error.contains(expected), "{error}");
    }
}
