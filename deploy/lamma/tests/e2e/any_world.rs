//! Worlds that the scheduler does not recognise, or plans badly.

use serde_json::Value;

use crate::team::Team;
use crate::tools::{Folder, json, output};

const CASES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cases/any-world");
const DOOR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../domains/patterns/door/domain.pddl");

/// The result of a run that succeeds, and whose plan the validator accepts.
fn run(folder: &Folder, task: &[&str], files: [&str; 2]) -> Value {
    let more = ["--bus", "inproc", "--plan-file", "team.plan", "--format", "json"];
    let (code, result) = json(&output(folder, &[&["run"], task, &more].concat()));
    assert_eq!(code, 0, "{result}");
    assert!(output(folder, &["validate", files[0], files[1], "team.plan"]).status.success(), "{result}");
    result
}

/// A figure of the plan for a case is within a tenth of the right one.
fn check(case: &str, robots: &str, figure: &str, right: f64) {
    let files = ["domain", "problem"].map(|file| format!("{CASES}/{case}/{file}.pddl"));
    let files = [files[0].as_str(), files[1].as_str()];
    let result = run(&Folder::new(case), &["--pddl", files[0], files[1], "--agent-type", robots], files);
    assert!(result["plan"][figure].as_f64().unwrap() <= 1.1 * right, "{}", result["plan"]);
}

#[test]
#[ignore = "long"]
fn spare_ferries_are_used() {
    check("spare-lifts-unused", "auto", "makespan", 26.06);
}

#[test]
#[ignore = "long"]
fn robots_work_together_up_to_a_shared_limit() {
    check("shared-limit-serialised", "auto", "makespan", 20.01);
}

#[test]
#[ignore = "long"]
fn slots_that_say_what_they_hold_are_all_filled() {
    check("slots-by-content-unused", "auto", "cost", 40.0);
}

#[test]
#[ignore = "long"]
fn chains_of_steps_are_interleaved() {
    check("chained-steps", "runner", "makespan", 113.08);
}

/// Four robots, and six totes behind a door that stays open only while a robot holds it.
fn held_door(test: &str, goal: &str) -> Folder {
    let folder = Folder::new(&format!("held-door-{test}"));
    let domain = std::fs::read_to_string(DOOR).unwrap();
    let held = domain.replace("(at end (open ?d))", "(and (at start (open ?d)) (at end (not (open ?d))))");
    assert_ne!(domain, held);
    folder.file("domain.pddl", &held);
    let robots: String = (1..=4).map(|n| format!("(robot-at r{n} hall) (empty r{n}) ")).collect();
    let totes: String = (1..=6).map(|n| format!("(tote-at t{n} store) ")).collect();
    let problem = format!(
        "(define (problem held) (:domain door)
          (:objects r1 r2 r3 r4 - robot t1 t2 t3 t4 t5 t6 - tote dock hall store - place d - door)
          (:init (lane dock hall) (lane hall dock) (doorway d hall store) (doorway d store hall) {robots} {totes})
          {goal})"
    );
    folder.file("problem.pddl", &problem);
    folder
}

fn at_dock(totes: std::ops::RangeInclusive<u32>) -> String {
    totes.map(|n| format!("(tote-at t{n} dock)")).collect()
}

const WORLD: [&str; 2] = ["--world", "."];
const FILES: [&str; 2] = ["domain.pddl", "problem.pddl"];

#[test]
#[ignore = "long"]
fn robots_hold_a_door_for_each_other_and_plan_that_themselves() {
    let folder = held_door("run", &format!("(:goal (and {}))", at_dock(1..=6)));
    let plan = &run(&folder, &WORLD, FILES)["plan"];
    assert_eq!((&plan["allocator"], &plan["origin"]), (&"insertion".into(), &"robots".into()));
    assert_eq!(plan["declined"][0]["allocator"], "scheduler");
    // One robot after the other, with a second one at the door, takes 80.
    assert!(plan["makespan"].as_f64().unwrap() < 32.0, "{plan}");
}

#[test]
#[ignore = "long"]
fn an_order_and_a_named_robot_are_kept_at_a_held_door() {
    let folder = held_door("order", "(:goal (and))");
    let words = "move t1, t2 and t3 to dock, then move t4 and t5 to hall, then r3, move t1 to hall";
    let result = run(&folder, &[words, "--world", "."], FILES);
    assert_eq!(result["plan"]["allocator"], "insertion");
    let plan = std::fs::read_to_string(folder.0.join("team.plan")).unwrap();
    let last = ["t2 dock)", "t4 hall)", "(put-down r3 t1 hall)"].map(|step| plan.rfind(step).unwrap());
    assert!(last.is_sorted() && plan.contains("t1 dock)"), "{plan}");
}

#[test]
#[ignore = "long"]
fn the_others_take_over_at_a_held_door_when_a_robot_is_killed() {
    let folder = held_door("kill", &format!("(:goal (and {}))", at_dock(1..=6)));
    let args = ["run", "--world", ".", "--fault", "kill r1 before 1", "--format", "json"];
    let (code, result) = json(&output(&folder, &args));
    assert_eq!(code, 0, "{result}");
    assert!(!result["recoveries"].as_array().unwrap().is_empty(), "{result}");
}

#[test]
#[ignore = "long"]
fn preferred_goals_are_kept_or_dropped_by_their_prices() {
    let goal = format!(
        "(:goal (and {} (preference dear {}) (preference cheap (and {}))))
         (:metric minimize (+ (total-time) (* 50 (is-violated dear)) (* 2 (is-violated cheap))))",
        at_dock(1..=2),
        at_dock(3..=3),
        at_dock(4..=6),
    );
    let plan = &run(&held_door("prefer", &goal), &WORLD, FILES)["plan"];
    let (cost, makespan) = (plan["cost"].as_f64().unwrap(), plan["makespan"].as_f64().unwrap());
    assert!((cost - makespan - 2.0).abs() < 1e-6 && makespan < 16.0, "{plan}");
}

#[test]
#[ignore = "long"]
fn a_standing_team_holds_a_door_too() {
    let folder = held_door("standing", "(:goal (and))");
    let team = Team::up(&folder, &WORLD);
    for totes in [1..=1, 2..=6] {
        assert_eq!(team.achieve(&format!("(and {})", at_dock(totes)))["state"], "done");
    }
}
