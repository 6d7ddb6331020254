//! Faults in the shipped worlds and in large teams.

use serde_json::{Value, json};

use crate::timed_teams::entries;
use crate::tools::{Folder, json, output, run_args};
use crate::verdicts::column;
use crate::worlds::{in_world, shipped};

fn all_survived(result: &Value) -> bool {
    let count = |verdict: &str| result["verdicts"][verdict].as_u64().unwrap();
    count("recovered") > 0 && count("recovered") + count("unharmed") == result["runs"]
}

#[test]
fn a_new_world_survives_every_kill_and_has_a_report() {
    let folder = shipped("first-steps", "warehouse", 4, 4);
    let (code, result) = in_world(&folder, "fault", &[]);
    assert!(code == 0 && all_survived(&result), "{result}");
    assert!(output(&folder, &["report", "--out", "page.html"]).status.success());
    let again = output(&folder, &["fault", "replay", result["out"].as_str().unwrap(), "2", "--format=json"]);
    assert_eq!(column(&json(&again).1, "fault"), column(&result, "fault")[1..2]);
}

#[test]
fn the_hospital_survives_every_single_kill_and_failed_step() {
    let folder = shipped("every-fault", "hospital", 3, 3);
    let faults = ["--fault", "kill each at time every", "--fault", "fail each at time every"];
    let (code, result) = in_world(&folder, "fault", &faults);
    assert!(code == 0 && all_survived(&result), "{result}");
}

#[test]
fn robots_with_domains_of_their_own_are_replaced_and_judged() {
    let folder = shipped("own-domains", "assembly", 10, 4);
    let (code, result) = in_world(&folder, "fault", &["--fault", "kill each at time 4"]);
    let count = |verdict: &str| result["verdicts"][verdict].as_u64().unwrap();
    assert!(code == 0 && count("recovered") > 0 && count("impossible") == 0, "{result}");
}

#[test]
fn a_step_whose_invariant_is_broken_from_outside_is_aborted() {
    let folder = Folder::new("invariant");
    std::fs::create_dir(folder.0.join("w")).unwrap();
    folder.file(
        "w/domain.pddl",
        "(define (domain lab) (:requirements :typing :durative-actions) (:types robot)
         (:predicates (powered) (baker ?r - robot) (baked) (ticked) (tocked))
         (:durative-action bake :parameters (?r - robot) :duration (= ?duration 10)
           :condition (and (at start (baker ?r)) (over all (powered))) :effect (at end (baked)))
         (:durative-action tick :parameters (?r - robot) :duration (= ?duration 3) :condition () :effect (at end (ticked)))
         (:durative-action tock :parameters (?r - robot) :duration (= ?duration 3)
           :condition (at start (ticked)) :effect (at end (tocked))))",
    );
    folder.file(
        "w/problem.pddl",
        "(define (problem p) (:domain lab) (:objects a b - robot) (:init (powered) (baker a)) (:goal (and (baked) (tocked))))",
    );
    let fault = ["--fault", "disturb b at time 3 set (not (powered))"];
    let (code, result) = in_world(&folder, "run", &fault);
    assert_eq!((code, &result["goal"]["missing"]), (10, &json!(["(baked)"])), "{result}");
    assert_eq!(entries(&folder, &result, "aborted")[0]["action"], "bake");
    assert_eq!(column(&in_world(&folder, "fault", &fault).1, "verdict"), ["impossible"]);
}

#[test]
fn only_the_work_of_a_lost_robot_is_auctioned_again() {
    let folder = shipped("local", "warehouse", 30, 60);
    let replanned = |policy: &str| {
        let (code, result) =
            in_world(&folder, "fault", &["--fault", "kill r7 at time 3", "--recovery", policy]);
        assert!(code == 0 && result["cases"][0]["recovery"] == policy, "{result}");
        result["cases"][0]["replanned_robots"].as_u64().unwrap()
    };
    let (repair, replan) = (replanned("repair"), replanned("replan"));
    assert!((1..=3).contains(&repair) && replan > 10, "{repair}, {replan}");
}

#[test]
fn steps_that_fail_at_the_same_time_all_count_whoever_reports_first() {
    let folder = shipped("same-time", "warehouse", 8, 8);
    let (_, clean) = in_world(&folder, "run", &[]);
    let steps = clean["plan"]["actions"].as_array().unwrap();
    let first: Vec<&Value> = steps.iter().filter(|step| step["start"] == 0.0).collect();
    assert!(first.len() > 3, "{clean}");
    let fail = |step: &&Value| format!("--fault=fail {} at time 0", step["robot"].as_str().unwrap());
    let faults: Vec<String> = first.iter().map(fail).chain(["--recovery=none".into()]).collect();
    let (_, result) = in_world(&folder, "run", &faults.iter().map(String::as_str).collect::<Vec<_>>());
    assert_eq!(result["goal"]["reached"], 8 - first.len(), "{result}");
}

#[test]
fn the_holders_death_is_survived_in_teams_of_every_size() {
    let folder = Folder::new("holder");
    for team in ["2", "16", "100"] {
        let task = ["fault", "Put the tomato in the fridge", "--scene=6", "--team", team, "--format=json"];
        let (code, result) =
            json(&output(&folder, &[&task[..], &["--fault", "kill holder of Tomato_1"]].concat()));
        assert!(code == 0 && all_survived(&result), "{team}: {result}");
    }
}

#[test]
fn survivors_do_the_reachable_part() {
    let folder = Folder::new("reachable");
    let task = "Put the tomato and the lettuce in the fridge and switch off the light";
    let (code, result) =
        json(&output(&folder, &run_args(task, "robot17,robot24", &["--fault", "kill robot24 at time 0"])));
    assert_eq!(
        (code, &result["goal"]["reached"], &result["goal"]["total"]),
        (10, &json!(2), &json!(3)),
        "{result}"
    );
    assert!(result["reason"].as_str().unwrap().contains("robot24"), "{result}");
}

#[test]
fn suite_2_separates_the_recovery_policies() {
    let folder = Folder::new("suite-2");
    let (_, result) =
        json(&output(&folder, &["fault", "suite", "2", "--only=warehouse-4", "--out=out", "--format=json"]));
    assert_eq!(result["verdicts"]["unsafe"], 0, "{result}");
    let (_, compared) = json(&output(&folder, &["compare", "out", "--format=json"]));
    let kept: Vec<u64> =
        compared["rows"].as_array().unwrap().iter().map(|row| row["kept"].as_u64().unwrap()).collect();
    let possible = compared["rows"][3]["possible"].as_u64().unwrap();
    assert!(kept[0] < kept[1] && kept[1] < kept[2] && kept[2..] == [possible; 2], "{compared}");
}
