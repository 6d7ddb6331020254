//! Faults in the shipped worlds and in large teams.

use serde_json::{Value, json};

use crate::timed_teams::entries;
use crate::tools::{Folder, json, output, run_args};
use crate::verdicts::column;
use crate::worlds::{in_world, shipped};

/// For tests of many runs that do not depend on how short a plan is.
const QUICK: &str = "--effort=quick";

fn all_survived(result: &Value) -> bool {
    let count = |verdict: &str| result["verdicts"][verdict].as_u64().unwrap();
    count("recovered") > 0 && count("recovered") + count("unharmed") == result["runs"]
}

#[test]
#[ignore = "long"]
fn a_new_world_survives_every_kill_and_has_a_report() {
    let folder = shipped("first-steps", "warehouse", 4, 4);
    let (code, result) = in_world(&folder, "fault", &[]);
    assert!(code == 0 && all_survived(&result), "{result}");
    assert!(output(&folder, &["report", "--out", "page.html"]).status.success());
    let again = output(&folder, &["fault", "replay", result["out"].as_str().unwrap(), "2", "--format=json"]);
    assert_eq!(column(&json(&again).1, "fault"), column(&result, "fault")[1..2]);
}

#[test]
#[ignore = "long"]
fn the_hospital_survives_every_single_kill_and_failed_step() {
    let folder = shipped("every-fault", "hospital", 3, 3);
    let faults = ["--fault", "kill each at time every", "--fault", "fail each at time every", QUICK];
    let (code, result) = in_world(&folder, "fault", &faults);
    assert!(code == 0 && all_survived(&result), "{result}");
}

#[test]
#[ignore = "long"]
fn robots_with_domains_of_their_own_are_replaced_and_judged() {
    let folder = shipped("own-domains", "assembly", 10, 4);
    let (code, result) = in_world(&folder, "fault", &["--fault", "kill each at time 4", QUICK]);
    let count = |verdict: &str| result["verdicts"][verdict].as_u64().unwrap();
    assert!(code == 0 && count("recovered") > 0 && count("impossible") == 0, "{result}");
}

#[test]
#[ignore = "long"]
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
#[ignore = "long"]
fn the_quick_repair_auctions_only_the_work_of_a_lost_robot_again() {
    let folder = shipped("local", "warehouse", 30, 60);
    let replanned = |policy: &str| {
        let args = ["--fault", "kill r7 at time 3", "--recovery", policy, "--no-improve"];
        let (code, result) = in_world(&folder, "fault", &args);
        assert!(code == 0 && result["cases"][0]["recovery"] == policy, "{result}");
        result["cases"][0]["replanned_robots"].as_u64().unwrap()
    };
    let (repair, replan) = (replanned("repair"), replanned("replan"));
    assert!((1..=3).contains(&repair) && replan > 10, "{repair}, {replan}");
}

#[test]
#[ignore = "long"]
fn steps_that_fail_at_the_same_time_all_count_whoever_reports_first() {
    let folder = shipped("same-time", "warehouse", 8, 8);
    let (_, clean) = in_world(&folder, "run", &[]);
    let steps = clean["plan"]["actions"].as_array().unwrap();
    let first: Vec<&Value> = steps.iter().filter(|step| step["start"] == 0.0).collect();
    assert!(first.len() > 3, "{clean}");
    let fail = |step: &&Value| format!("--fault=fail {} at time 0", step["robot"].as_str().unwrap());
    let faults: Vec<String> = first.iter().map(fail).chain(["--recovery=none".into()]).collect();
    let (_, result) = in_world(&folder, "run", &faults.iter().map(String::as_str).collect::<Vec<_>>());
    let is_spared = |step: &&Value| first.iter().all(|failed| failed["robot"] != step["robot"]);
    let delivered = steps.iter().filter(is_spared).filter(|step| step["action"] == "unload").count();
    assert_eq!(result["goal"]["reached"], delivered, "{result}");
}

#[test]
#[ignore = "long"]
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
#[ignore = "long"]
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
#[ignore = "long"]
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

/// Two robots each check a room of their own and return, in three steps. Steps take 2 units if `durative`.
fn rounds(test: &str, durative: bool) -> Folder {
    let folder = Folder::new(test);
    std::fs::create_dir(folder.0.join("w")).unwrap();
    let action = |name: &str, rooms: &str, needs: &str, effect: &str| match durative {
        true => format!(
            "(:durative-action {name} :parameters (?r - robot {rooms} - room) :duration (= ?duration 2)
              :condition (at start (and {needs})) :effect (at end (and {effect})))"
        ),
        false => format!(
            "(:action {name} :parameters (?r - robot {rooms} - room) :precondition (and {needs}) :effect (and {effect}))"
        ),
    };
    let domain = format!(
        "(define (domain rounds) (:types robot room)
          (:predicates (in ?r - robot ?x - room) (door ?a ?b - room) (checked ?x - room)) {} {})",
        action("enter", "?a ?b", "(in ?r ?a) (door ?a ?b)", "(not (in ?r ?a)) (in ?r ?b)"),
        action("check", "?x", "(in ?r ?x)", "(checked ?x)")
    );
    folder.file("w/domain.pddl", &domain);
    folder.file(
        "w/problem.pddl",
        "(define (problem night) (:domain rounds) (:objects r1 r2 - robot lobby east west - room)
          (:init (in r1 lobby) (in r2 lobby) (door lobby east) (door east lobby) (door lobby west) (door west lobby))
          (:goal (and (checked east) (checked west) (in r1 lobby) (in r2 lobby))))",
    );
    folder
}

#[test]
#[ignore = "long"]
fn a_slow_robot_delays_its_own_steps_and_no_others() {
    for (durative, fault, ends) in [
        (false, "slow r1 at time 1 by 5", [11.0, 3.0]),
        (false, "slow r1 at time 1 by 5 for 2", [7.0, 3.0]),
        (true, "slow r2 at time 0 by 2.5 for 1", [6.0, 9.0]),
    ] {
        let folder = rounds("slow-robot", durative);
        // Under `repair`, the others might take over the slow robot's jobs.
        let (code, result) = in_world(&folder, "run", &["--fault", fault, "--recovery=retry"]);
        assert_eq!((code, &result["injected"][0]["landed"]), (0, &json!(true)), "{result}");
        let applied = entries(&folder, &result, "applied");
        let end =
            |robot| applied.iter().rfind(|step| step["robot"] == robot).unwrap()["end"].as_f64().unwrap();
        assert_eq!(["r1", "r2"].map(|robot| end(robot).round()), ends, "{fault}: {applied:?}");
        assert_eq!(result["plan"]["makespan"].as_f64().unwrap().round(), ends[0].max(ends[1]));
    }
}

#[test]
#[ignore = "long"]
fn a_campaign_slows_shares_of_the_team_beside_other_faults() {
    let folder = shipped("slow-shares", "hospital", 4, 4);
    folder.file(
        "slow.toml",
        r#"world = "w"
        faults = ["slow [0%, 50%, 100%] at time 0 by 3", ["slow any at time random by 4", "kill any at time 2"]]"#,
    );
    let (code, result) =
        json(&output(&folder, &["fault", "run", "slow.toml", "--out", "out", "--format=json"]));
    assert!(code == 0 && all_survived(&result), "{result}");
    let slowdown = |run: usize| {
        let figure = |key: &str| result["cases"][run][key].as_f64().unwrap();
        figure("makespan") / figure("clean_makespan")
    };
    assert!(slowdown(0) == 1.0 && slowdown(1) <= slowdown(2) && (slowdown(2) - 3.0).abs() < 0.1, "{result}");
    let again = json(&output(&folder, &["fault", "replay", "out", "4", "--format=json"])).1;
    assert_eq!(again["cases"][0]["makespan"], result["cases"][3]["makespan"]);
}

#[test]
#[ignore = "long"]
fn runs_that_leave_only_a_lost_robots_parking_are_counted_apart() {
    let folder = rounds("must-park", false);
    let faults =
        ["--fault", "kill r1 at time 1", "--fault", "disturb r1 at time 0 set (not (door lobby east))"];
    let (code, result) = in_world(&folder, "fault", &[&faults[..], &["--out", "out"]].concat());
    assert_eq!((code, &result["verdicts"]["impossible"]), (0, &json!(2)), "{result}");
    assert_eq!([0, 1].map(|run| &result["cases"][run]["only_lost_goals_open"]), [true, false]);
    assert!(std::fs::read_to_string(folder.0.join("out/tables.txt")).unwrap().contains("work done"));
}

#[test]
fn a_small_run_with_a_kill_fits_on_one_screen_and_only_verbose_output_has_the_steps() {
    let folder = shipped("one-screen", "warehouse", 4, 4);
    let printed = |more: &[&str]| {
        let out =
            output(&folder, &[&["run", "--world=w", "--fault=kill r2 at time 3", QUICK], more].concat());
        assert!(out.status.success(), "{out:?}");
        String::from_utf8_lossy(&[out.stdout, out.stderr].concat()).into_owned()
    };
    let (brief, verbose) = (printed(&[]), printed(&["-v"]));
    assert!(brief.lines().count() <= 35, "{brief}");
    for part in ["sub-task s1 goes to r", ": (tote-at tote1 ", "! r2 ", "\nsuccess\n", "4 of 4 facts hold"] {
        assert!(brief.contains(part), "{part}: {brief}");
    }
    for detail in ["drive", "executing", "GCR: share of goal facts reached"] {
        assert!(verbose.contains(detail) && !brief.contains(detail), "{detail}: {brief}{verbose}");
    }
}
