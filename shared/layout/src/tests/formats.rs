//! What each format's pitfalls become.

use lamma_world::{layout, positions};

use super::tools::{CORRIDOR, HALL, RACK, TOWER, edited, options, try_import, written};
use crate::import::Options;

#[test]
fn an_opentcs_model_keeps_its_directions_lengths_equipment_and_ids() {
    written(HALL)
        .has(&["(= (travel-time a b) 6.00)", "(= (travel-time b f) 8.49)", "(= (travel-time f g) 12.00)"])
        .has(&["(lane c e)", "(= (travel-time bay-1 g) 19.19)", "(lane-through-door e h gate-1)"])
        .lacks(&["(lane e c)", "(lane b a)", "(lane b c)", "lift", "loaded-only"])
        .has(&["(can-load d) (can-load f) (can-load h)\n", "(can-unload d) (can-unload f)\n"])
        .has(&["(charger bay-1)", "(open gate-1)", "(>= (charge ?r) 20)", "h = [\"Goods in\"]"])
        .has(&["(lane-over-crossing b f crossing1)", "(lane-over-crossing c e crossing1)"])
        .has(&[
            "(in-zone d zone1) (in-zone g zone1) (in-zone bay-1 zone1)",
            "truck-1, truck-2; 1 m across, at 1.5 m/s",
        ])
        .has(&["truck-1 = \"acme/T-1\"", "map = \"ground\"", "bay-1 = { id = \"Bay 1\" }"])
        .has(&["\"c e\" = { id = \"E --- C\", max_speed = 1.0 }", "recharge = { type = \"startCharging\" }"])
        .has(&["\"load h\" = { parameters = { height = 0.4 }, type = \"pick\" }"])
        .has(&["locked or have no velocity: B --- C", "dropping and charging: Weigh"]);
    written(&edited(HALL, &[("T-1", "T/1")]))
        .has(&["not valid in an MQTT topic: Truck 1"])
        .lacks(&["[vehicles]"]);
}

#[test]
fn a_block_of_paths_is_a_crossing_unless_a_vehicle_can_stand_in_it() {
    let with_block = |members: &[&str]| {
        let members = String::from_iter(members.iter().map(|name| format!("<member name=\"{name}\"/>")));
        written(&edited(HALL, &[("</model>", &format!("<block name=\"K\">{members}</block></model>"))]))
    };
    with_block(&["A --- B", "E --- H"]).has(&["crossing a b crossing1", "crossing e h gate-1 crossing1"]);
    with_block(&["E --- H", "H --- A", "A --- B"]).has(&["(in-zone a zone1) (in-zone h zone1)\n"]);
    with_block(&["A", "B --- F"]).has(&["(in-zone a zone1) (in-zone b zone1)\n"]);
}

#[test]
fn a_curve_excludes_what_it_passes() {
    let curve = r#""BEZIER"><controlPoint x="160" y="-120"/><controlPoint x="160" y="0"/></pathLayout>"#;
    let curved = edited(
        HALL,
        &[("\"DIRECT\"/>", curve), ("name=\"B\" positionX=\"6000\"", "name=\"B\" positionX=\"4500\"")],
    );
    written(&curved).has(&["(in-zone a zone1) (in-zone b zone1)"]);
    let drawn_elsewhere = r#""PARK_POSITION"><pointLayout positionX="0" positionY="-5000"/></point>"#;
    written(&edited(&curved, &[("\"PARK_POSITION\"/>", drawn_elsewhere)]))
        .has(&["differs from their actual position: H --- A"])
        .lacks(&["(in-zone a "]);
    let old_curve = r#"<visualLayout><modelLayoutElement visualizedObjectName="H --- A">
        <property name="CONTROL_POINTS" value="160,-120;160,0"/></modelLayoutElement></visualLayout></model>"#;
    written(&edited(HALL, &[("</model>", old_curve)])).has(&["version 0.0.4: H --- A"]);
    let through_mid =
        r#""edgeId": "Back-In", "startNodeId": "Back", "endNodeId": "In", "vehicleTypeEdgeProperties": [{"#;
    let trajectory =
        r#""trajectory": {"controlPoints": [{"x": 5, "y": 5}, {"x": 9.5, "y": 0.5}, {"x": 0, "y": 0}]}, "#;
    let bent = edited(RACK, &[(through_mid, &format!("{through_mid}{trajectory}"))]);
    written(&bent).has(&["(= (travel-time back in) 15.88)", "(in-zone mid zone1)"]);
}

#[test]
fn a_lif_file_has_stations_load_restrictions_and_levels() {
    let rack = written(RACK);
    rack.has(&[
        "read fleet Fork",
        "does not avoid their vehicles): Tug",
        "(can-load in)\n",
        "(can-unload low) (can-unload high)",
    ])
    .has(&["(loaded-only in mid)", "(empty-only low back)", "(= (travel-time in mid) 10.00)", "(charger up)"])
    .has(&["(in-zone low zone1) (in-zone high zone1)\n", "low = [\"S1\", \"the rack\"]"])
    .lacks(&["(lane mid back)", "door", "(in-zone up"]);
    let layout = layout(&rack.world.settings);
    assert_eq!(layout.actions["load in"].parameters["loadType"], "EPAL");
    assert_eq!(layout.places["up"].map.as_deref(), Some("upper"));
    assert_eq!(layout.places["up"].position, Some([5.0, 5.0]));
    assert_eq!(positions(&rack.world.settings)["up"], [15.0, 5.0]);

    let tug = try_import(RACK, &Options { fleets: vec!["tug".into()], ..options() }).unwrap();
    tug.has(&["(lane mid back)", "picked and dropped anywhere", "cannot pick, drop or charge: S1"]);
    tug.lacks(&["can-load", "(charge ?r", "[idle]"]);
}

#[test]
fn parallel_edges_become_one_lane_for_the_loads_of_both() {
    let edge = r#""edgeId": "Mid-Back", "startNodeId": "Mid", "endNodeId": "Back", "vehicleTypeEdgeProperties": [{"vehicleTypeId": "Tug""#;
    let parallel = r#""edgeId": "Twin", "startNodeId": "In", "endNodeId": "Mid", "vehicleTypeEdgeProperties": [{"vehicleTypeId": "Fork", "loadRestriction": {"loaded": false}"#;
    let twins = written(&edited(RACK, &[(edge, parallel)]));
    twins.lacks(&["-only in mid", "parallel edges"]);
    let lane = &layout(&twins.world.settings).lanes["in mid"];
    assert_eq!((&*lane.id, lane.loaded_id.as_deref(), lane.max_speed), ("Twin", Some("In-Mid"), Some(0.5)));

    written(&edited(RACK, &[(edge, &parallel.replace("false", "true"))]))
        .has(&["\"in mid\" = { id = \"Twin\", max_speed = 0.5 }", "lowest speed limit: In-Mid"])
        .lacks(&["-only in mid"]);
}

#[test]
fn a_building_is_scaled_aligned_and_joined_by_its_lift() {
    let tower = written(TOWER);
    tower
        .has(&["(robot-at porter-1 dock)", "(robot-at porter-2 bay)", "on an imported lane: Mop"])
        .has(&["(lane-through-door hall kitchen kitchen-door)", "(= (travel-time kitchen hall) 8.00)"])
        .has(&["(shaft l1-3 l2-1 lift-a)", "(= (ride-time l2-1 l1-3 lift-a) 21.00)", "(lift-at lift-a l2)"])
        .has(&["(can-load kitchen)", "(can-unload n201) (can-unload no)", "l2-1 = [\"lobby\"]"])
        .lacks(&["closet", "l1-2", "l2-0", "zone"]);
    assert_eq!(positions(&tower.world.settings)["kitchen"], [1.0, -12.0]);
    assert_eq!(layout(&tower.world.settings).places["n201"].position, Some([1.0, -12.0]));
    let crowded = written(&edited(TOWER, &[("[50, 160, 0, bay", "[90, 125, 0, bay")]));
    crowded.has(&["because another vehicle is too close: Porter 2"]).lacks(&["(robot-at porter-2 bay)"]);
    let both = Options { fleets: vec!["0".into(), "1".into()], ..options() };
    try_import(TOWER, &both).unwrap().has(&["(robot-at mop closet)"]);
}

#[test]
fn a_building_may_be_in_metres_or_degrees() {
    let building = |system: &str, vertices: &str| {
        let level = format!("{{vertices: {vertices}, lanes: [[0, 1, {{bidirectional: [4, true]}}]]}}");
        written(&format!("coordinate_system: {system}\nlevels:\n  L1: {level}"))
    };
    building("cartesian_meters", "[[1, 2, 0, a], [4, 6, 0, b]]").has(&["b = [4.0, 6.0]"]);
    building("cartesian_meters", "[[1, 2, 0], [4, 6, 0, b]]")
        .has(&["an Open-RMF building", "b = [4.0, 6.0]"]);
    // At 60 degrees north, a degree is 55.80 km of longitude and 111.41 km of latitude.
    building("wgs84", "[[10, 60, 0, a], [10.001, 60.001, 0, b]]").has(&["b = [55.8, 111.412]", "WGS 84"]);
}

#[test]
fn a_nav_graph_has_directed_lanes_with_named_doors() {
    written(CORRIDOR)
        .has(&[
            "an Open-RMF nav graph",
            "6 directed, 2 of them one-way",
            "(lane-through-door ward ground-1 gate)",
        ])
        .has(&["(can-load store) (can-load ward)", "(can-unload ward)\n", "max_speed = 0.25"])
        .lacks(&["(charge ?r", "(lane store ground-3)"]);
}

#[test]
fn a_missing_map_or_level_makes_no_level_of_its_own() {
    let mut hall = edited(HALL, &[(r#"<property name="vda5050:mapId" value="ground"/>"#, "")]);
    for x in ["6000\" positionY=\"0", "12000\" positionY=\"6000"] {
        let point = format!(r#"{x}" type="HALT_POSITION""#);
        let with_map = format!(r#"{point}><property name="vda5050:mapId" value="ground"/></point>"#);
        hall = edited(&hall, &[(&format!("{point}/>"), &with_map)]);
    }
    written(&hall).has(&["9 on 1 level", "(lane-over-crossing b f crossing1)"]);

    let without_map = edited(RACK, &[(r#""High", "mapId": "ground""#, r#""High""#)]);
    written(&without_map).has(&["6 on 2 levels", "(in-zone low zone1) (in-zone high zone1)\n"]);
    for map in [r#""mapId": "ground", "#, ""] {
        let edits = [(r#""Ground","#, r#""Ground", "layoutLevelId": "0","#), (r#""mapId": "upper", "#, map)];
        written(&edited(RACK, &edits)).has(&["6 on 1 level", "(in-zone back zone2) (in-zone up zone2)"]);
    }
}

#[test]
fn an_assumed_size_is_reported() {
    let missing = ["missing    the robots' size"];
    written(RACK).has(&missing);
    written(HALL).lacks(&missing);
    try_import(RACK, &Options { robot_size: Some(1.0), ..options() }).unwrap().lacks(&missing);
}

#[test]
fn other_spellings_give_the_same_world() {
    let lif_2 = [
        ("\"layouts\": [", "\"origins\": [{\"originId\": \"O\", \"layouts\": ["),
        ("]}]}\n", "]}]}]}\n"),
        ("vehicleTypeNode", "mobileRobotTypeNode"),
        ("vehicleTypeEdge", "mobileRobotTypeEdge"),
        ("\"vehicleTypeId\": \"Fork\"", "\"mobileRobotTypeIds\": [\"Fork\"]"),
        ("\"actions\"", "\"feasibleActions\""),
        ("maxSpeed", "maximumSpeed"),
    ];
    let cases: [(&str, &[(&str, &str)]); 6] = [
        (RACK, &lif_2),
        (RACK, &[("\"x\": 5", "\"X\": \"5.0\""), ("false", "\"False\""), ("\"pick\"", "\"Pick\"")]),
        (HALL, &[("positionX", "xPosition"), ("positionY", "yPosition"), ("positionZ", "zPosition")]),
        (TOWER, &[("coordinate_system: reference_image\n", ""), ("true", "True")]),
        (TOWER, &[("reference_floor_name: L1,", "")]),
        (CORRIDOR, &[("levels:", "\"levels\" :")]),
    ];
    for (text, edits) in cases {
        let windows = format!("\u{feff}\r\n{}", edited(text, edits).replace('\n', "\r\n"));
        assert_eq!(written(&windows).text, written(text).text, "{edits:?}");
    }
}

#[test]
fn ids_stay_text() {
    let id = "a\"b) ;\n\u{1b}[2J ü";
    let odd =
        edited(RACK, &[("\"Mid\"", &serde_json::to_string(id).unwrap()), ("\"Tug\"", "\"\\u001b[2J\"")]);
    let odd = written(&odd);
    assert_eq!(layout(&odd.world.settings).places["a-b-2j"].id, id);
    odd.lacks(&["\u{1b}"]);
}

#[test]
fn a_no_break_space_stays_in_an_id_and_is_a_space_elsewhere() {
    let json = edited(RACK, &[("\"Mid\"", "\"Mid\u{a0}1\""), ("\"nodes\": ", "\"nodes\":\u{a0}")]);
    let xml = edited(HALL, &[("\"Bay 1\"", "\"Mid\u{a0}1\""), ("<point ", "<point\u{a0}")]);
    let yaml = edited(CORRIDOR, &[("name: ward", "name:\u{a0}Mid\u{a0}1"), ("    - ", "\u{a0}   -\u{a0}")]);
    let quoted = written(&edited(RACK, &[("\"Mid\"", "\"Mid\u{a0}\\\"\\\\1\"")]));
    assert_eq!(layout(&quoted.world.settings).places["mid-1"].id, "Mid\u{a0}\"\\1");
    for text in [json, xml, yaml] {
        let utf16 = format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [text.into_bytes(), utf16] {
            let world = try_import(bytes, &options()).unwrap().world;
            assert_eq!(layout(&world.settings).places["mid-1"].id, "Mid\u{a0}1");
        }
    }
}
