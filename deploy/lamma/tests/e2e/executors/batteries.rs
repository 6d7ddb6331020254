//! A robot whose vehicle is at its critical battery level recharges before any other work. The executor here answers as
//! the driver of such a vehicle does, and `tests/vehicles` has the case with a broker.

use lamma_protocol::attempt::LOW_BATTERY;
use serde_json::Value;

use crate::team::Team;
use crate::tools::{Folder, json, output};

const DOMAIN: &str = "(define (domain yard) (:requirements :typing :numeric-fluents) (:types cart spot)
  (:predicates (stands ?c - cart ?s - spot) (way ?a ?b - spot) (socket ?s - spot)) (:functions (energy ?c - cart))
  (:action roll :parameters (?c - cart ?a ?b - spot) :precondition (and (stands ?c ?a) (way ?a ?b) (>= (energy ?c) 1))
    :effect (and (not (stands ?c ?a)) (stands ?c ?b) (decrease (energy ?c) 1)))
  (:action plug :parameters (?c - cart ?s - spot) :precondition (and (stands ?c ?s) (socket ?s))
    :effect (assign (energy ?c) 100)))";

const OPTIONS: [&str; 2] = ["--world=w", "--executor=sh vehicle.sh"];

/// A lane from home by the gate to the field. The vehicle withholds its first step, at 15 %.
fn yard(start: &str, sockets: &str) -> Folder {
    let folder = Folder::new("critical-level");
    std::fs::create_dir(folder.0.join("w")).unwrap();
    folder.file("w/domain.pddl", DOMAIN);
    let problem = format!(
        "(define (problem day) (:domain yard) (:objects c1 - cart home gate field - spot)
          (:init (stands c1 {start}) {sockets} (= (energy c1) 100)
            (way home gate) (way gate home) (way gate field) (way field gate))
          (:goal (stands c1 field)))"
    );
    folder.file("w/problem.pddl", &problem);
    folder.file("w/world.toml", "agent_types = ['cart']");
    let vehicle = format!(
        r#"answer='"ok":false,"reason":"{LOW_BATTERY}: 15 %","observations":["(= (energy c1) 15)"]'
        while read -r line; do
            echo "$line" >> steps.log
            id=${{line#*\"id\":\"}}
            echo "{{\"type\":\"end\",\"id\":\"${{id%%\"*}}\",$answer}}"
            answer='"ok":true'
        done"#
    );
    folder.file("vehicle.sh", &vehicle);
    folder
}

/// The steps after the withheld one, each as its action and its last argument.
fn steps(folder: &Folder) -> Vec<String> {
    let log = std::fs::read_to_string(folder.0.join("steps.log")).unwrap();
    let step = |line: &str| {
        let step: Value = serde_json::from_str(line).unwrap();
        format!("{} {}", step["action"], step["args"].as_array().unwrap().last().unwrap()).replace('"', "")
    };
    log.lines().skip(1).map(step).collect()
}

const CASES: [(&str, &[&str]); 2] = [
    ("home", &["plug home", "roll gate", "roll field"]),
    ("gate", &["roll home", "plug home", "roll gate", "roll field"]),
];

fn run(folder: &Folder) -> (i32, Value) {
    json(&output(folder, &[&["run", "--bus=inproc", "--format=json"], &OPTIONS[..]].concat()))
}

#[test]
fn a_run_recharges_first() {
    for (start, expected) in CASES {
        let folder = yard(start, "(socket home)");
        let (code, result) = run(&folder);
        assert_eq!(code, 0, "{result:#}");
        assert_eq!(steps(&folder), expected);
    }
}

#[test]
fn a_run_without_a_charger_gives_up() {
    let folder = yard("home", "");
    let (code, result) = run(&folder);
    assert!(code == 11 && result["reason"].as_str().unwrap().contains("c1 must recharge"), "{result:#}");
    assert_eq!(steps(&folder), [""; 0]);
}

#[test]
fn a_standing_team_recharges_first() {
    for (start, expected) in CASES {
        let folder = yard(start, "(socket home)");
        let team = Team::up(&folder, &OPTIONS);
        assert_eq!(team.achieve("(stands c1 field)")["state"], "done");
        assert_eq!(steps(&folder), expected);
    }
}
