//! Steps without a robot, where they meet deadlines, ordered missions, faults and exports.

use serde_json::{Value, json};

use crate::team::Team;
use crate::timed_teams::entries;
use crate::tools::{Folder, HANG, eventually, output};
use crate::verdicts::column;
use crate::worlds::in_world;

const QUICK: &str = "--effort=quick";

fn world(domain: &str, problem: &str, agent_types: &str) -> Folder {
    let folder = Folder::new("equipment");
    std::fs::create_dir(folder.0.join("w")).unwrap();
    folder.file("w/domain.pddl", domain);
    folder.file("w/problem.pddl", problem);
    folder.file("w/world.toml", &format!("agent_types = {agent_types}"));
    folder
}

const BAKERY: &str = include_str!("../cases/equipment/bakery/domain.pddl");
const MORNING: &str = include_str!("../cases/equipment/bakery/problem.pddl");

fn bakery() -> Folder {
    world(BAKERY, MORNING, r#"["robot"]"#)
}

/// Each section has its machines, and cools before the other's paver can be there.
fn paving() -> Folder {
    let problem = "(define (problem p) (:domain paving) (:objects p1 p2 - paver r1 r2 - roller s1 s2 - section)
        (:init (at p1 s1) (at r1 s1) (at p2 s2) (at r2 s2) (ordered s1) (ordered s2) (= (area s1) 12) (= (area s2) 5)
          (road s2 s1) (= (road-time s2 s1) 40))
        (:goal (and (compacted s1) (compacted s2))))";
    world(include_str!("../cases/equipment/paving/domain.pddl"), problem, r#"["paver", "roller"]"#)
}

/// The equipment lights a lamp that a robot has wired.
pub fn lamps() -> Folder {
    world(
        "(define (domain lamps) (:requirements :typing) (:types robot lamp switch)
          (:predicates (wired ?l - lamp) (lit ?l - lamp))
          (:action wire :parameters (?r - robot ?l - lamp) :effect (wired ?l))
          (:action light :parameters (?l - lamp ?s - switch) :precondition (wired ?l) :effect (lit ?l)))",
        "(define (problem p) (:domain lamps) (:objects r1 - robot l1 - lamp s1 - switch) (:init))",
        r#"["robot"]"#,
    )
}

fn has_step(result: &Value, action: &str, object: &str) -> bool {
    let steps = result["plan"]["actions"].as_array().unwrap();
    steps.iter().any(|step| step["action"] == action && step["args"] == json!([object]))
}

#[test]
#[ignore = "long"]
fn a_late_step_of_the_equipment_misses_no_other_goals_deadline() {
    let (code, result) = in_world(&bakery(), "run", &["Bring l1 to the shop by time 10. Bake l2.", QUICK]);
    assert_eq!(code, 0, "{result}");
}

#[test]
#[ignore = "long"]
fn an_open_envelope_does_not_undo_the_order_of_a_mission() {
    let folder = world(
        "(define (domain shop) (:requirements :typing :durative-actions) (:types robot part - object)
          (:predicates (off) (powered) (painter ?r - robot) (welder ?r - robot) (painted ?p - part) (welded ?p - part))
          (:durative-action power :parameters () :duration (= ?duration 30)
            :condition (at start (off)) :effect (and (at start (not (off))) (at start (powered)) (at end (not (powered)))))
          (:durative-action paint :parameters (?r - robot ?p - part) :duration (= ?duration 10)
            :condition (at start (painter ?r)) :effect (at end (painted ?p)))
          (:durative-action weld :parameters (?r - robot ?p - part) :duration (= ?duration 3)
            :condition (and (at start (welder ?r)) (over all (powered))) :effect (at end (welded ?p))))",
        "(define (problem p) (:domain shop) (:objects r1 r2 r3 - robot frame pipe door lid - part)
          (:init (off) (painter r1) (painter r2) (welder r3)) (:goal (and)))",
        r#"["robot"]"#,
    );
    let mission = "Weld the frame. Weld the pipe. Paint the door, then weld the lid.";
    let (code, result) = in_world(&folder, "run", &[mission, "--fault", "kill r2 at time 2", QUICK]);
    // The power is off before the other painter has painted the door.
    assert!(code != 0 && has_step(&result, "weld", "frame") && !has_step(&result, "weld", "lid"), "{result}");
}

#[test]
#[ignore = "long"]
fn a_step_that_is_carried_over_and_then_aborted_is_not_in_the_result() {
    let folder = paving();
    for second in ["kill p1 at time 8", "disturb r1 at time 8 set (not (hot s1))"] {
        let (_, result) =
            in_world(&folder, "run", &["--fault", "kill p2 at time 6", "--fault", second, QUICK]);
        assert_eq!(entries(&folder, &result, "aborted")[0]["robot"], "p1");
        assert!(has_step(&result, "lay", "s2") && !has_step(&result, "lay", "s1"), "{second}: {result}");
    }
}

#[test]
#[ignore = "long"]
fn the_judge_lets_the_equipment_go_on_and_counts_the_robots_steps() {
    let faults = ["--fault", "kill p1 at time 2", "--fault", "kill p2 at time 7", QUICK];
    let (_, result) = in_world(&paving(), "fault", &faults);
    assert_eq!(column(&result, "verdict"), ["impossible", "unharmed"], "{result}");
    assert_eq!(result["cases"][1]["extra_steps"], 0);
}

#[test]
#[ignore = "long"]
fn the_equipment_works_for_a_robot_that_still_has_its_action() {
    let problem =
        MORNING.replace("r1 - robot", "r1 r2 - robot").replace("(:init", "(:init (at r2 bench) (empty r2)");
    let folder = world(BAKERY, &problem, r#"["robot"]"#);
    let more = ["--goal", "(baked l1)", "--fault", "unable r1 bake at time 0", QUICK];
    let (_, result) = in_world(&folder, "fault", &more);
    assert_eq!(column(&result, "verdict"), ["unharmed"], "{result}");
}

#[test]
#[ignore = "needs Python"]
fn a_step_that_an_executor_repeats_breaks_no_invariant() {
    let folder = paving();
    let script = folder.file(
        "executor.py",
        r#"import json, sys
failures = ["lay"]
for line in sys.stdin:
    step = json.loads(line)
    print(json.dumps({"type": "end", "id": step["id"], "ok": step["action"] not in failures}), flush=True)
    failures.clear()
"#,
    );
    let executor = format!("python3 {script}");
    let more = ["--executor", &executor, "--equipment", &executor, "--fault", "kill r1 before 1", QUICK];
    let (_, result) = in_world(&folder, "fault", &more);
    assert_ne!(column(&result, "verdict")[0], "unsafe", "{result}");
}

#[test]
#[ignore = "long"]
fn channels_are_no_robots_in_the_record_or_in_an_export() {
    let folder = bakery();
    let (_, result) = in_world(&folder, "run", &["--goal", "(baked l1)", "--run-dir", "run", QUICK]);
    assert_eq!(entries(&folder, &result, "task")[0]["team"], json!([{"name": "r1"}]));
    assert!(output(&folder, &["export", "run", "--to", "mapddl", "--out", "out"]).status.success());
    let domain = std::fs::read_to_string(folder.0.join("out/domain.pddl")).unwrap();
    assert!(domain.contains("bake") && !domain.contains("has-action"), "{domain}");
}

#[test]
fn an_object_that_the_equipment_is_to_use_cannot_be_removed() {
    let folder = lamps();
    let team = Team::up(&folder, &["--world", "w", "--step-ms", "60000"]);
    team.ok(&["submit", "--goal", "(lit l1)"]);
    eventually(HANG, "r1 wires", || team.ok(&["status"])["robots"][0]["step"].is_string().then_some(()));
    assert!(team.refused(&["remove", "s1"]).contains("is planned"));
}
