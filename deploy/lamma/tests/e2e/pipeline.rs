//! The stages of planning: what they log, who is said to have planned, the benchmarks' switch, repairs, and worlds that
//! are no deliveries.

use std::process::{Command, Output};

use serde_json::Value;

use crate::timed_teams::entries;
use crate::tools::{Folder, json, lamma, output};
use crate::worlds::shipped;

fn case(name: &str) -> String {
    format!("{}/tests/cases/planning/{name}", env!("CARGO_MANIFEST_DIR"))
}

fn run(folder: &Folder, world: &str, more: &[&str]) -> (i32, Value) {
    json(&output(folder, &[&["run", "--world", world, "--bus=inproc", "--format=json"], more].concat()))
}

fn solve_without(folder: &Folder, stages: &str) -> Output {
    lamma(folder, &["solve", "--world=w", "--bus=inproc", "-v"])
        .env("LAMMA_WITHOUT", stages)
        .output()
        .unwrap()
}

#[test]
#[ignore = "long"]
fn the_terminal_says_who_planned_with_each_allocator_that_is_left() {
    let folder = shipped("who-planned", "warehouse", 2, 2);
    for (without, who) in [
        ("grounding,reinsertion", "the coordinator assigned the jobs and planned the moves\n"),
        ("grounding,reinsertion,scheduler", "robots planned their own jobs in their own domains"),
        ("grounding,scheduler,sequential", "at most two robots planned for the whole team"),
        ("scheduler,sequential,insertion", "the coordinator planned for the whole team"),
    ] {
        let out = solve_without(&folder, without);
        assert!(out.status.success() && String::from_utf8_lossy(&out.stdout).contains(who), "{out:?}");
    }
    assert_eq!(solve_without(&folder, "scheduler,sequential,insertion,joint").status.code(), Some(11));
    let misspelt = solve_without(&folder, "sheduler");
    assert_eq!(misspelt.status.code(), Some(20));
    assert!(String::from_utf8_lossy(&misspelt.stderr).contains("one of scheduler,"), "{misspelt:?}");
}

/// The plan for a case, which the validator accepts, and its makespan.
fn solve(world: &str) -> (String, f64) {
    let folder = Folder::new("planning-case");
    let options =
        ["--bus=inproc", "--effort=quick", "--time-limit=600", "--format=json", "--plan-file=team.plan"];
    let (code, result) = json(&output(&folder, &[&["solve", "--world", world], &options[..]].concat()));
    assert_eq!(code, 0, "{result}");
    let [domain, problem] = ["domain", "problem"].map(|file| format!("{world}/{file}.pddl"));
    let verdict = output(&folder, &["validate", &domain, &problem, "team.plan"]);
    assert!(verdict.status.success(), "{verdict:?}");
    (
        std::fs::read_to_string(folder.0.join("team.plan")).unwrap(),
        result["plan"]["makespan"].as_f64().unwrap(),
    )
}

/// The bounds are 1.1 times the makespans of greedy list schedulers, and for the lifts one step above the best known.
#[test]
#[ignore = "long"]
fn amounts_from_the_state_crews_like_lifts_and_envelopes_are_planned_well() {
    for (name, bound) in [
        ("amount-from-state", 125.4),
        ("step-of-three-robots", 80.3),
        ("booked-lifts", 12.0),
        ("../equipment/paving", 88.0),
    ] {
        let (plan, makespan) = solve(&case(name));
        assert!(makespan <= bound, "{name} takes {makespan}: {plan}");
    }
}

#[test]
#[ignore = "long"]
fn what_must_be_gone_in_the_end_is_built_and_removed_once() {
    let (plan, makespan) = solve(&case("temporary-structure"));
    assert_eq!([plan.matches("(lay-mat").count(), plan.matches("(lift-mat").count()], [32, 32], "{plan}");
    assert!(makespan <= 173.8, "{makespan}");
}

#[test]
#[ignore = "needs Python"]
fn the_makespan_of_a_total_hardly_depends_on_the_encoding() {
    let options = ["--effort=quick", "--bus=inproc", "--time-limit=600"];
    benchmark("fresh.py", &[&["--rewritten", "mine", "--seeds=1", "--"], &options[..]].concat());
}

/// What a script of the fleets' benchmarks prints. It has to succeed.
fn benchmark(script: &str, arguments: &[&str]) -> String {
    let benchmarks = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/benchmarks");
    let mut command = Command::new("python3");
    command.args(["-B", &format!("{benchmarks}/fleets/{script}"), "--lamma", env!("CARGO_BIN_EXE_lamma")]);
    let done = command.args(arguments).env("PYTHONPATH", benchmarks).output().unwrap();
    assert!(done.status.success(), "{done:?}");
    String::from_utf8_lossy(&done.stdout).into_owned()
}

/// Jobs share batches of mortar, and three robots hoist a lintel. Insertion has no plan for that with 30 robots.
#[test]
#[ignore = "needs Python"]
fn forward_search_plans_for_a_large_team_where_bids_are_costly() {
    let world = ["masonry", "--robots=30", "--seeds=1", "--"];
    let options = ["--effort=quick", "--bus=inproc", "--time-limit=600"];
    let table = benchmark("fresh.py", &[&world[..], &options[..]].concat());
    let row = table.lines().find(|line| line.starts_with("| masonry |")).unwrap();
    let ratio: f64 = row.split('|').nth(2).unwrap().trim().parse().unwrap();
    assert!(ratio <= 1.5, "{table}");
}

/// Steps serve others by amounts that no condition asks for.
#[test]
#[ignore = "needs Python"]
fn a_failed_step_costs_little_and_never_the_goal() {
    let table = benchmark("failures.py", &["concrete", "--effort=quick", "--failures=1"]);
    assert!(table.contains("\n1 runs; 0 missed the goal"), "{table}");
}

/// The scheduler gives all of a total to one robot, in the first plan and in the repair.
#[test]
#[ignore = "long"]
fn improvers_log_their_gain_which_a_failed_step_does_not_lose() {
    let folder = Folder::new("repair-of-a-total");
    let (code, result) =
        run(&folder, &case("repair-of-a-total"), &["--time-limit=600", "--fault=fail tanker1 at time 20"]);
    assert_eq!((code, &result["injected"][0]["landed"]), (0, &Value::Bool(true)), "{result}");

    let stages = entries(&folder, &result, "stage");
    let first = |name: &str| stages.iter().find(|entry| entry["stage"] == name).unwrap();
    let number = |entry: &Value, key: &str| entry[key].as_f64().unwrap();
    let (before, after) = (number(first("scheduler"), "makespan"), number(first("reinsertion"), "makespan"));
    assert!(after < before && number(first("reinsertion"), "us") > 0.0, "{stages:?}");
    assert!((number(first("reinsertion"), "gain") - (1.0 - after / before)).abs() < 1e-6, "{stages:?}");

    // The rest of the plan still holds, so the team goes on with it.
    assert_eq!(stages.iter().filter(|entry| entry["stage"] == "reinsertion").count(), 1, "{stages:?}");
    let clean = number(&entries(&folder, &result, "plan")[0], "makespan");
    assert!(number(&result["plan"], "makespan") <= 1.25 * clean, "{clean}: {stages:?}");
}

#[test]
#[ignore = "long"]
fn a_poor_repair_of_a_total_gives_way_to_a_fresh_plan_after_a_robot_is_lost() {
    let folder = Folder::new("replanned-total");
    let options = ["--effort=quick", "--time-limit=600", "--fault=kill tanker1 at time 20"];
    let (code, result) = run(&folder, &case("repair-of-a-total"), &options);
    assert_eq!(code, 0, "{result}");
    let stages = entries(&folder, &result, "stage");
    let replanning = stages.iter().find(|entry| entry["stage"] == "replanning");
    assert!(replanning.is_some_and(|entry| entry["gain"].as_f64() > Some(0.3)), "{stages:?}");
}

#[test]
#[ignore = "long"]
fn a_deadline_that_a_fault_has_put_out_of_reach_stops_no_other_work() {
    let folder = Folder::new("missed-within");
    let options = ["--effort=quick", "--fault=disturb r1 at time 3 move urgent to store"];
    let (code, result) = run(&folder, &case("missed-within"), &options);
    assert_ne!(code, 0, "{result}");
    assert_eq!(result["goal"]["missing"], serde_json::json!(["(tote-at urgent dock)"]), "{result}");
    let reason = result["reason"].as_str().unwrap();
    assert!(reason.contains("holds by time 12") && !reason.contains("(or (within"), "{reason}");
}
