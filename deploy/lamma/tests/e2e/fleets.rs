//! Fleets with batteries, loads, metrics and traffic: the tasks in `tests/cases/fleets`, each with its known result.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::timed_teams::{alone, team};
use crate::tools::{Folder, json, output};

/// A folder with the files of a case.
fn case(name: &str, test: &str) -> Folder {
    let folder = Folder::new(&format!("fleets-{test}"));
    for file in ["domain.pddl", "problem.pddl"] {
        let source = format!("{}/tests/cases/fleets/{name}/{file}", env!("CARGO_MANIFEST_DIR"));
        std::fs::copy(source, folder.0.join(file)).unwrap();
    }
    folder
}

/// The `plan` of a run that succeeds, and whose steps the validator accepts.
fn valid_plan(folder: &Folder, more: &[&str]) -> Value {
    let options = [&["--agent-type", "auto", "--plan-file", "team.plan"], more].concat();
    let (code, result) = team(folder, "run", &options);
    assert_eq!(code, 0, "{result}");
    let (code, message) = alone(folder, "validate", &["team.plan"]);
    assert_eq!(code, 0, "{message}");
    result["plan"].clone()
}

/// The validator's price of the plan that [`valid_plan`] left.
fn validated_cost(folder: &Folder) -> f64 {
    let args = ["validate", "domain.pddl", "problem.pddl", "team.plan", "--format", "json"];
    json(&output(folder, &args)).1["cost"].as_f64().unwrap()
}

fn makespan(plan: &Value) -> f64 {
    plan["makespan"].as_f64().unwrap()
}

fn working_robots(plan: &Value) -> usize {
    let actions = plan["actions"].as_array().unwrap();
    actions.iter().map(|action| action["robot"].as_str()).collect::<BTreeSet<_>>().len()
}

#[test]
#[ignore = "long"]
fn no_battery_is_drained_to_allow_a_recharge() {
    let plan = valid_plan(&case("battery-burnt", "battery"), &[]);
    assert!(makespan(&plan) < 42.5, "{plan}");
    assert!(plan["actions"].as_array().unwrap().iter().all(|step| step["action"] != "top-up"), "{plan}");
}

#[test]
#[ignore = "long"]
fn a_lift_that_robots_board_and_leave_is_shared_well() {
    // If the lift is only a place in the way, all sixteen robots queue for it, which takes 88 steps.
    let plan = valid_plan(&case("boarded-lift", "boarded-lift"), &[]);
    assert!(makespan(&plan) <= 56.0, "{plan}");
}

#[test]
#[ignore = "long"]
fn a_counter_of_bays_serves_as_many_robots_at_once() {
    // Twelve washes of ten units take 40 in three bays, and 120 in one.
    let plan = valid_plan(&case("counted-bays", "counted-bays"), &[]);
    assert!(makespan(&plan) < 56.0, "{plan}");
}

#[test]
#[ignore = "long"]
fn robots_carry_as_much_as_they_have_room_for() {
    // Each robot stows ten bags, drives once and hands them in.
    let plan = valid_plan(&case("capacity-unused", "capacity"), &[]);
    assert!(makespan(&plan) < 50.1, "{plan}");
}

#[test]
#[ignore = "long"]
fn fuel_that_never_runs_out_costs_no_plan() {
    // 181.425 is known to be possible.
    let plan = valid_plan(&case("numeric-bids-slow", "fuel"), &["--time-limit", "28"]);
    assert!(makespan(&plan) < 181.5, "{plan}");
}

#[test]
#[ignore = "long"]
fn a_derived_goal_is_shared_among_all_robots() {
    let plan = valid_plan(&case("derived-goal-one-robot", "derived"), &[]);
    assert!(makespan(&plan) <= 12.0, "{plan}");
    assert!(working_robots(&plan) > 8, "{plan}");
}

#[test]
#[ignore = "long"]
fn a_plan_at_hand_is_not_lost_to_the_search_for_a_better_one() {
    let plan = valid_plan(&case("plan-lost-while-improving", "at-hand"), &["--time-limit", "15"]);
    assert!(working_robots(&plan) > 10, "{plan}");
}

#[test]
#[ignore = "long"]
fn the_metric_is_the_objective() {
    let folder = case("metric-ignored", "metric");
    let plan = valid_plan(&folder, &[]);
    assert_eq!((plan["cost"].as_f64(), validated_cost(&folder)), (Some(34.0), 34.0), "{plan}");
    assert_eq!(makespan(&plan), 5.0, "both robots work at once: {plan}");
}

#[test]
fn the_makespan_is_the_objective_on_request() {
    // Both robots take the long lanes, which save a step.
    let folder = case("metric-ignored", "objective");
    let plan = valid_plan(&folder, &["--objective", "makespan"]);
    assert_eq!(makespan(&plan), 4.0, "{plan}");
    assert_eq!((plan["cost"].as_f64(), validated_cost(&folder)), (Some(814.0), 814.0), "{plan}");
}

#[test]
#[ignore = "long"]
fn only_the_own_goal_of_a_lost_robot_stays_open() {
    let folder = case("dead-robot-must-park", "park");
    let (code, result) = team(&folder, "run", &["--agent-type", "auto", "--fault", "kill r1 at time 1"]);
    assert_eq!(code, 10, "{result}");
    assert_eq!(result["goal"]["missing"], serde_json::json!(["(in r1 lobby)"]), "{result}");
    let reason = result["reason"].as_str().unwrap();
    assert!(reason.contains("r1") && reason.contains("lost"), "{reason}");
    assert!(!reason.contains("has-skill"), "{reason}");
}

#[test]
#[ignore = "long"]
fn robots_whose_routes_cross_drive_at_the_same_time() {
    let plan = valid_plan(&case("traffic-serialised", "traffic"), &[]);
    assert!(makespan(&plan) <= 22.0, "{plan}");
}
