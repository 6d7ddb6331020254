//! Broken and hostile files.

use lamma_world::{Disconnected, Generator};

use super::tools::{CORRIDOR, HALL, RACK, TOWER, edited, options, try_import};
use crate::import::Options;

#[track_caller]
fn is_refused(text: impl AsRef<[u8]>, options: &Options, expected: &str) {
    let error = try_import(text, options).err().unwrap_or_else(|| panic!("no error with {expected}"));
    assert!(error.contains("layout: ") && error.contains(expected), "{expected}: {error}");
}

#[test]
fn a_broken_layout_is_refused_by_the_place_that_is_wrong() {
    for (text, old, new, expected) in [
        (HALL, "positionX=\"6000\"", "positionX=\"6,0\"", "line 5: `positionX` of <point> needs a number"),
        (HALL, "name=\"C\"", "name=\"B\"", "line 6: `name` of <point>: there is already a point `B`"),
        (HALL, "link point=\"F\"", "link point=\"Z\"", "there is no point `Z`"),
        (HALL, "</model>", "", "not valid XML"),
        (HALL, "model", "robot", "begins with <robot>"),
        (HALL, "locked=\"true\"", "locked=\"maybe\"", "needs true or false"),
        (HALL, "maxReverseVelocity=\"300\"", "", "no route leads from `Bay 1` (at 16, 0.6)"),
        (
            RACK,
            "\"endNodeId\": \"Up\"",
            "\"endNodeId\": \"Down\"",
            "layouts[0].edges[6].endNodeId: there is no node",
        ),
        (HALL, "length=\"9000\"", "locked=\"true\"", "locked or have no velocity: A --- B, B --- C"),
        (RACK, "\"y\": 5", "\"y\": null", "layouts[0].nodes[4].nodePosition.y needs a number"),
        (RACK, "\"edges\"", "\"lanes\"", "no lanes"),
        (RACK, "\"loaded\": true", "\"loaded\": false", "--largest-part"),
        (RACK, "\"unloaded\": false, \"loaded\": true", "\"loaded\": false", "no robot can make a delivery"),
        (TOWER, "measurements", "rulers", "level `L1` uses pixel"),
        (TOWER, "[7, 10,", "[7, 10", "not valid YAML"),
        (TOWER, "[4, 7,", "[4, 70,", "levels.L1.lanes[4][1]: there is no vertex `70`"),
        (TOWER, "reference_image", "web_mercator", "import the building's nav graph"),
        (TOWER, ", L2: [front]", "", "reach on fewer than two levels: Lift A"),
        (
            TOWER,
            "    doors:\n",
            &format!("    doors:\n{}", "      - [8, 9]\n".repeat(8)),
            "more than 8 doors",
        ),
        (CORRIDOR, "[3, 0,", "[3, -1,", "needs a whole number"),
    ] {
        is_refused(edited(text, &[(old, new)]), &options(), expected);
    }
    let latin_1 = Vec::from_iter(HALL.bytes().map(|byte| if byte == b'G' { 0xdc } else { byte }));
    is_refused(latin_1, &options(), "line 10 is not UTF-8");
}

#[test]
fn options_that_do_not_fit_the_layout_say_what_does() {
    is_refused(TOWER, &Options { fleets: vec!["7".into()], ..options() }, "its fleets are `0`, `1`");
    is_refused(HALL, &Options { fleets: vec!["0".into()], ..options() }, "has no fleets");
    is_refused(
        HALL,
        &Options { robot_size: Some(7.0), ..options() },
        "room for 1 of the 2 robots. At a size of 7 m",
    );
    is_refused(CORRIDOR, &Options { robots: Some(4), ..options() }, "pass --robots 3 or fewer");
    is_refused(CORRIDOR, &Options { robots: Some(0), ..options() }, "1 to 10000 robots");
    is_refused("height 1\nwidth 2\nmap\n..", &Options { robot_size: Some(1.0), ..options() }, "grid");
    let cut = edited(HALL, &[("maxReverseVelocity=\"300\"", "")]);
    let part =
        try_import(cut, &Options { disconnected: Disconnected::KeepLargestPart, ..options() }).unwrap();
    part.has(&["outside the largest connected part: Bay 1"]).lacks(&["(charge ?r"]);
}

#[test]
#[ignore = "long"]
fn nesting_aliases_and_entities_are_bounded() {
    let deep = 100_000;
    is_refused(format!("levels:\n  L1: {}", "[".repeat(deep)), &options(), "YAML");
    is_refused(format!("{{\"layouts\": {}", "[".repeat(deep)), &options(), "JSON");
    is_refused(
        format!("<model>{}{}</model>", "<a>".repeat(deep), "</a>".repeat(deep)),
        &options(),
        "too deeply nested",
    );
    is_refused("<!DOCTYPE model [<!ENTITY a \"b\">]><model>&a;</model>", &options(), "XML");
    let mut laughs = format!("levels:\n  a0: &a0 [{}]\n", "x".repeat(1000));
    for level in 1..12 {
        laughs += &format!("  a{level}: &a{level} [{}]\n", format!("*a{},", level - 1).repeat(10));
    }
    is_refused(laughs, &options(), "budget");
}

fn damaged_layouts_give_a_world_or_a_message(count: usize) {
    let mut random = Generator::new(1);
    let marks = ["", "é", "0", "7", "-", "\n", "1e7", "1e99", "\"", "[", "null", " "];
    for _ in 0..count {
        let mut text = [HALL, RACK, TOWER, CORRIDOR][random.draw(4) - 1].as_bytes().to_vec();
        for _ in 0..random.draw(2) {
            let at = random.draw(text.len()) - 1;
            text.splice(at..=at, marks[random.draw(marks.len()) - 1].bytes());
        }
        let disconnected = [Disconnected::Refuse, Disconnected::KeepLargestPart][random.draw(2) - 1];
        match try_import(&text, &Options { disconnected, ..options() }) {
            Ok(written) => assert!(!written.world.task.agents.is_empty()),
            Err(error) => assert!(error.contains("layout: "), "{error}"),
        }
    }
}

#[test]
fn some_damaged_layouts_give_a_world_or_a_message() {
    damaged_layouts_give_a_world_or_a_message(200);
}

#[test]
#[ignore = "on demand: a fuzz run of about two minutes"]
fn many_damaged_layouts_give_a_world_or_a_message() {
    damaged_layouts_give_a_world_or_a_message(20_000);
}
