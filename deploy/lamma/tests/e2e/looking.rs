//! Looking before a run: scenes, robots, and teams of one's own.

use std::collections::BTreeSet;

use serde_json::json as value;

use crate::team::Team;
use crate::tools::{Folder, json, output};

fn text(folder: &Folder, args: &[&str]) -> String {
    let out = output(folder, args);
    assert!(out.status.success(), "{args:?}: {}", String::from_utf8_lossy(&out.stderr));
    String::from_utf8(out.stdout).unwrap()
}

#[test]
fn a_scene_is_shown_as_the_contract_has_it() {
    let folder = Folder::new("show");
    let (code, room) = json(&output(&folder, &["show", "floorplan6", "--format", "json"]));
    assert_eq!((code, &room["scene"], &room["room"]), (0, &value!("FloorPlan6"), &value!("kitchen")));
    let objects = room["objects"].as_array().unwrap();
    let apple = objects.iter().find(|object| object["name"] == "Apple_1").unwrap();
    assert_eq!(
        (&apple["type"], &apple["in"], &apple["is"]),
        (&value!("Apple"), &value!("CounterTop_1"), &value!({}))
    );
    let egg = objects.iter().find(|object| object["name"] == "Egg_1").unwrap();
    assert_eq!(egg["is"], value!({"temperature": "Cold"}));
    let shown = text(&folder, &["show", "FloorPlan6"]);
    for wanted in ["kitchen", "Fridge_1 (closed)", "Egg_1 (cold)", "LightSwitch_1 (on)"] {
        assert!(shown.contains(wanted), "{wanted}: {shown}");
    }
    for object in objects {
        // Neighbours that differ in nothing are named by the first and the last.
        let kind = object["type"].as_str().unwrap();
        assert!(shown.contains(&format!("{kind}_")), "{object} is missing: {shown}");
    }
}

#[test]
fn a_robot_is_shown_with_its_own_domain() {
    let folder = Folder::new("show-robot");
    let (_, robot) = json(&output(&folder, &["show", "Robot24", "--format", "json"]));
    let skills = value!(["GoToObject", "SwitchOn", "SwitchOff"]);
    assert_eq!(
        (&robot["robot"], &robot["skills"], &robot["hands"]),
        (&value!("robot24"), &skills, &value!(1))
    );
    assert!(text(&folder, &["show", "robot24"]).contains("can"), "in words");
    let domain = folder.file("domain.pddl", &text(&folder, &["show", "robot24", "--domain"]));
    let problem = folder.file(
        "problem.pddl",
        "(define (problem p) (:domain household) (:objects r - robot s - LightSwitch f - Floor)
           (:init (at r f) (has r GoToObject) (mobile r) (placed s) (exposed s) (toggleable s) (toggled s) (fixed s)) (:goal (at r s)))",
    );
    assert!(
        text(&folder, &["plan", &domain, &problem]).contains("(GoToObject r s)"),
        "the domain is one to plan with"
    );
}

#[test]
#[ignore = "long"]
fn lists_begin_with_the_name_and_misses_get_a_hint() {
    let folder = Folder::new("list");
    let scenes = text(&folder, &["list"]);
    let names: BTreeSet<&str> = scenes.lines().filter_map(|line| line.split_whitespace().next()).collect();
    assert_eq!((scenes.lines().count(), names.len()), (120, 120));
    assert!(names.contains("FloorPlan430") && scenes.lines().next().unwrap().contains("kitchen"));
    assert!(
        text(&folder, &["list", "robots"])
            .lines()
            .all(|line| line.starts_with("robot") && line.contains(" kg "))
    );
    let (_, robots) = json(&output(&folder, &["list", "robots", "--format", "json"]));
    assert_eq!(robots.as_array().unwrap().len(), 28);
    for (name, hint) in [("FlorPlan6", "FloorPlan6"), ("robt7", "robot7"), ("kitchen", "lamma list scenes")] {
        let out = output(&folder, &["show", name]);
        let says = String::from_utf8_lossy(&out.stderr);
        assert!(out.status.code() == Some(20) && says.contains(hint), "{name}: {says}");
    }
}

/// Everywhere a team is taken it may be one's own: by words, by file, by number.
#[test]
#[ignore = "long"]
fn teams_of_ones_own_are_taken() {
    let folder = Folder::new("own-team");
    let toml = "team = [\"robot24\"]\r\n";
    let tables = "[[robot]]\nname = \"lifter\"\nskills = \"all\"\ncapacity_kg = 5\n\n[[robot]]\nname = \"lamp\"\nskills = [\"GoTo\", \"switchoff\"]\ncapacity_kg = 0\n";
    let list = "\u{feff}[\n  \"robot1\",\n  {\"name\": \"r2\", \"skills\": [\"GoToObject\"], \"capacity_kg\": 0.9, \"hands\": 1}\n]\n";
    folder.file("one.toml", toml);
    folder.file("two, mine.toml", tables);
    folder.file("list.json", list);
    let cases: &[(&[&str], &[&str])] = &[
        (&["--robot", "lamp:GoTo+SwitchOff:0"], &["lamp"]),
        (&["--team", "Robot1, robot24", "--robot", "x:all:3:2"], &["robot1", "robot24", "x"]),
        (&["--team", "one.toml"], &["robot24"]),
        (&["--team", "two, mine.toml"], &["lifter", "lamp"]),
        (&["--team", "list.json"], &["robot1", "r2"]),
        (&["--team", "3"], &["robot1", "robot2", "robot3"]),
    ];
    for (team, names) in cases {
        let mut args = vec![
            "solve",
            "Switch off the light",
            "--scene",
            "floorplan6",
            "--format",
            "json",
            "--bus",
            "inproc",
        ];
        args.extend(*team);
        let (code, result) = json(&output(&folder, &args));
        assert_eq!(code, 0, "{team:?}: {result:#}");
        let robots = result["processes"].as_array().unwrap().iter().filter(|p| p["role"] == "robot");
        let robots: Vec<&str> = robots.filter_map(|p| p["name"].as_str()).collect();
        assert_eq!(robots, *names, "{team:?}");
    }
}

#[test]
fn a_wrong_team_is_told_with_place_and_cure() {
    let folder = Folder::new("wrong-team");
    folder.file("bad.toml", "[[robot]]\nname = \"r\"\nskils = \"all\"\ncapacity_kg = 5\n");
    folder.file("bad.json", "[\"robot1\",\n {\"name\": \"r\", \"skills\": [\"Fly\"], \"capacity_kg\": 5}]");
    for (team, says) in [
        (["--team", "bad.toml"], ["bad.toml", "skils"]),
        (["--team", "bad.json"], ["line 2", "Fly"]),
        (["--team", "gone.json"], ["cannot read", "gone.json"]),
        (["--team", "0"], ["0 robots", "1 to"]),
        (["--team", "99999"], ["99999 robots", "1 to"]),
        (["--team", " , "], ["the team is empty", "at least one"]),
        (["--robot", "r:Pikup:1"], ["Pikup", "PickupObject"]),
        (["--robot", "r"], ["name:skills:capacity", "helper"]),
    ] {
        let mut args = vec!["run", "Switch off the light", "--scene", "FloorPlan6"];
        args.extend(team);
        let out = output(&folder, &args);
        let text = String::from_utf8_lossy(&out.stderr);
        assert_eq!(out.status.code(), Some(20), "{team:?}: {text}");
        says.iter().for_each(|says| assert!(text.contains(says), "{team:?}: {says} is not in: {text}"));
    }
}

#[test]
fn json_has_no_control_character_that_a_terminal_obeys() {
    let folder = Folder::new("controls");
    text(&folder, &["new", "--world=w", "--robots=1"]);
    let _team = Team::up(&folder, &["--world=w"]);
    output(&folder, &["submit", "Bring tote1 to bay3 \u{9b}2\u{7f}J", "--run=run"]);
    for command in ["events --run=run", "logs run --format=json", "status --run=run --format=json"] {
        let printed = text(&folder, &Vec::from_iter(command.split(' ')));
        assert!(printed.contains(r"bay3 \u009b2\u007fJ"), "{command}: {printed}");
        assert!(!printed.contains(['\u{9b}', '\u{7f}']), "{command}: {printed}");
    }
}
