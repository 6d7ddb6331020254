//! What other planners need from a bid's task, and how they answer. The texts only have the planners' layouts.

use serde_json::Value;

use crate::tools::{Folder, output};
use crate::worlds::in_world;

/// Both mowers can cut the lawn, and ivy is on it.
fn lawns() -> Folder {
    let folder = Folder::new("other-planners");
    std::fs::create_dir(folder.0.join("w")).unwrap();
    folder.file(
        "w/domain.pddl",
        "(define (domain lawns) (:requirements :typing) (:types mower lawn)
           (:predicates (on ?m - mower ?l - lawn) (cut ?l - lawn))
           (:action roll :parameters (?m - mower ?a ?b - lawn) :precondition (on ?m ?a)
             :effect (and (not (on ?m ?a)) (on ?m ?b)))
           (:action mow :parameters (?m - mower ?l - lawn) :precondition (on ?m ?l) :effect (cut ?l)))",
    );
    folder.file(
        "w/problem.pddl",
        "(define (problem p) (:domain lawns) (:objects ivy oak - mower shed pond - lawn)
           (:init (on ivy shed) (on oak pond)) (:goal (cut shed)))",
    );
    folder
}

/// Solves the task while ivy bids with this shell script.
fn solve(folder: &Folder, script: &str) -> (i32, Value) {
    folder.file("planner.sh", script);
    in_world(folder, "solve", &["--planner", "ivy=sh planner.sh {domain} {problem} {plan}"])
}

#[test]
fn output_without_a_plan_costs_only_that_robots_bid() {
    let folder = lawns();
    for script in [
        r#"printf 'Number of literals: 6\n;; Problem unsolvable!\n' >"$3""#,
        r#"printf ';; Problem unsolvable!\n; Time 0.00\n' >"$3"; exit 1"#,
        "echo ';; Problem unsolvable!'; exit 1",
    ] {
        let (code, result) = solve(&folder, script);
        assert!(code == 0 && result["plan"]["actions"][0]["robot"] == "oak", "{script}: {result}");
    }
}

#[test]
fn a_crash_is_not_taken_for_having_no_plan() {
    let folder = lawns();
    for script in ["echo Traceback; exit 1", r#"echo Traceback >"$3"; exit 3"#] {
        let (code, result) = solve(&folder, script);
        let reason = result["reason"].as_str().unwrap_or_default();
        assert!(code == 11 && reason.contains("its last message: Traceback"), "{script}: {result}");
    }
}

#[test]
fn each_type_of_a_bid_is_a_kind_of_object() {
    let folder = lawns();
    let saved = folder.file("saved.pddl", "");
    solve(&folder, &format!("cp \"$1\" '{saved}'"));
    let domain = std::fs::read_to_string(saved).unwrap();
    assert!(domain.contains("mower lawn - object)"), "{domain}");
}

#[test]
fn numbered_steps_and_a_plan_that_is_optimised_afterwards_are_read() {
    let folder = lawns();
    let timed = "0.000: (roll oak pond shed)  [0.001]\n0.001: (mow oak shed)  [0.001]\n";
    for plan in [
        "1. (MOW IVY SHED)\n".to_owned(),
        "1) (roll oak pond shed)\n2) (mow oak shed)\n".to_owned(),
        format!(";;;; Solution Found\n; Cost: 0.001\n{timed};;;; Post-hoc optimised solution\n{timed}"),
    ] {
        folder.file("plan", &plan);
        let verdict = output(&folder, &["validate", "w/domain.pddl", "w/problem.pddl", "plan"]);
        assert!(verdict.status.success(), "{plan}: {verdict:?}");
    }
}
