//! `[on_request]` and `[restore]`: in the household, and in a workshop with a map and long, unequal steps.

use serde_json::{Value, json};

use crate::team::Team;
use crate::tools::{Folder, README, SOON, eventually, json, output};

const WORKSHOP: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cases/conduct/workshop");
const APPLE: &str = "Put the apple in the fridge";
const FRIDGE_CLOSED: &str = "(not (open Fridge_1))";

fn call(args: &[&str]) -> (i32, Value) {
    let folder = Folder::new("conduct");
    json(&output(&folder, &[args, &["--format", "json"]].concat()))
}

/// The result of a command that succeeds in the kitchen.
fn kitchen(command: &str, team: &str, more: &[&str]) -> Value {
    let (code, result) = call(&[&[command, "--scene", "FloorPlan6", "--team", team], more].concat());
    assert_eq!(code, 0, "{result}");
    result
}

/// The steps in the order of their starts, each as its action and arguments.
fn steps(result: &Value) -> Vec<String> {
    let words = |step: &Value| {
        let args = step["args"].as_array().unwrap().iter();
        Vec::from_iter([&step["action"]].into_iter().chain(args).map(|it| it.as_str().unwrap())).join(" ")
    };
    result["plan"]["actions"].as_array().unwrap().iter().map(words).collect()
}

fn count(result: &Value, beginning: &str) -> usize {
    steps(result).iter().filter(|step| step.starts_with(beginning)).count()
}

#[test]
fn the_television_is_not_smashed_to_switch_it_off() {
    let run = |team, more: &[&str]| {
        let said = "Switch the TV on, then switch it off";
        call(&[&["run", said, "--scene", "FloorPlan207", "--team", team], more].concat())
    };
    let (code, result) = run("robot1", &["--bus", "inproc", "--no-tidy"]);
    assert_eq!((code, &steps(&result)[2..]), (0, &["SwitchOff Television_1".to_owned()][..]), "{result}");
    // robot17 can break things, and cannot switch them.
    let (code, result) = run("robot24,robot17", &["--fault", "kill robot24 before 3"]);
    assert_eq!((code, count(&result, "BreakObject")), (10, 0), "{result}");
    assert!(result["reason"].as_str().unwrap().contains("BreakObject robot17 Television_1"), "{result}");
}

#[test]
fn the_first_command_closes_the_fridge_unless_it_is_to_be_literal() {
    let team = "robot1,robot17,robot24";
    let tidy = kitchen("run", team, &[README, "--bus", "inproc"]);
    assert_eq!(tidy["tidy"], json!({"restored": [FRIDGE_CLOSED], "left": []}));
    assert_eq!((count(&tidy, "CloseObject Fridge_1"), &tidy["goal"]["total"]), (1, &json!(3)));
    let literal = kitchen("solve", team, &[README, "--bus", "inproc", "--no-tidy"]);
    assert_eq!((count(&literal, "CloseObject"), literal.get("tidy")), (0, None));
}

#[test]
#[ignore = "long"]
fn a_goal_in_pddl_and_an_experiment_are_literal_by_default() {
    let task = concat!(env!("CARGO_MANIFEST_DIR"), "/../../domains/tasks/mat-thor.jsonl");
    for (flags, closings) in [(&["--no-improve"], 0), (&["--tidy"], 1)] {
        let goal = [&["--goal", "(in Apple_1 Fridge_1)", "--bus", "inproc"][..], flags].concat();
        assert_eq!(count(&kitchen("solve", "robot1", &goal), "CloseObject"), closings);
        let bench =
            [&["bench", "--tasks", task, "--only", "compound-01", "--bus", "inproc"][..], flags].concat();
        assert_eq!(count(&call(&bench).1["tasks"][0], "CloseObject"), closings);
    }
}

#[test]
#[ignore = "long"]
fn the_instruction_wins() {
    for said in ["Put the apple in the fridge and leave the door open", "Put the knife in the sink"] {
        let result = kitchen("solve", "robot1", &[said, "--bus", "inproc", "--no-improve"]);
        assert_eq!(result["tidy"], json!({"restored": [], "left": []}), "{said}");
    }
    let said = "Put the apple in the fridge, but do not close the fridge";
    let result = kitchen("solve", "robot1", &[said, "--bus", "inproc", "--no-improve"]);
    assert_eq!(
        (count(&result, "CloseObject"), &result["tidy"]["left"][0]["fact"]),
        (0, &json!(FRIDGE_CLOSED))
    );
}

#[test]
#[ignore = "long"]
fn things_are_put_back_after_their_last_use_and_not_in_a_final_tour() {
    let said = "Slice the tomato, then put the apple in the fridge, then switch off the light";
    let steps = steps(&kitchen("solve", "robot1", &[said, "--bus", "inproc", "--no-improve"]));
    let at = |beginning: &str| steps.iter().position(|step| step.starts_with(beginning)).unwrap();
    assert_eq!(at("CloseObject Fridge_1"), at("PutObject Apple_1") + 1, "{steps:?}");
    assert_eq!(at("SwitchOff LightSwitch_1"), steps.len() - 1, "{steps:?}");
    let knife =
        Vec::from_iter(steps.iter().filter(|step| step.contains("Knife") && !step.starts_with("GoTo")));
    assert_eq!([&knife[0].replace("Pickup", "Put")], knife[1..], "{steps:?}");
}

#[test]
#[ignore = "long"]
fn the_knife_goes_to_a_robot_that_can_put_it_back() {
    // robot26 cannot put things down.
    let slice = ["Slice the apple", "--bus", "inproc", "--no-improve"];
    assert_eq!(kitchen("solve", "robot26,robot28", &slice)["tidy"]["left"], json!([]));
    let left = &kitchen("solve", "robot26,robot25", &slice)["tidy"]["left"][0];
    assert!(left["reason"].as_str().unwrap().starts_with("robot26 cannot restore it"), "{left}");
}

#[test]
#[ignore = "long"]
fn after_a_kill_another_robot_restores_or_the_run_succeeds_and_says_what_is_left() {
    let kill = |team, fault| kitchen("run", team, &[APPLE, "--fault", fault]);
    // robot23 opens and closes, and robot25 carries.
    for (team, fault) in [("robot23,robot25", "kill robot23 before 3"), ("robot1", "kill robot1 before 6")] {
        let result = kill(team, fault);
        assert_eq!(
            (&result["tidy"]["left"][0]["fact"], &result["deviations"]),
            (&json!(FRIDGE_CLOSED), &json!([]))
        );
        assert_eq!(result["plan"]["makespan_lower_bound"], 0.0);
    }
    let said = "robot1, slice the bread";
    let result = kitchen("run", "robot1,robot2", &[said, "--no-improve", "--fault", "kill robot1 before 3"]);
    let steps = steps(&result);
    assert!(steps.iter().any(|step| step.ends_with("Knife_1 Floor_1")), "{steps:?}");
    assert_eq!(
        steps.last(),
        Some(&steps[steps.iter().position(|it| it.starts_with("Pickup")).unwrap()].replace("Pickup", "Put"))
    );
}

#[test]
#[ignore = "long"]
fn a_search_for_a_hidden_item_leaves_nothing_open() {
    let result = kitchen("run", "robot1", &["Put the pot on the counter", "--hide", "--bus", "inproc"]);
    assert!(count(&result, "OpenObject") > 1, "{result}");
    assert_eq!(count(&result, "OpenObject"), count(&result, "CloseObject"), "{result}");
    assert_eq!(result["tidy"]["left"], json!([]));
}

#[test]
fn a_workshop_uses_both_tables() {
    let run = |more: &[&str]| call(&[&["run", "--world", WORKSHOP, "--bus", "inproc"], more].concat());
    let (code, result) = run(&[]);
    assert_eq!((code, count(&result, "pry"), count(&result, "close-locker")), (0, 0, 2), "{result}");
    assert_eq!(result["tidy"], json!({"restored": ["(not (open blue))", "(not (open red))"], "left": []}));
    // The robot that has taken the part closes the locker, and no other drives there for that.
    let (_, result) = run(&["--goal", "(delivered bolt bench)"]);
    assert_eq!(
        (steps(&result)[3].as_str(), &result["plan"]["length"]),
        ("close-locker red store", &json!(7))
    );

    let (code, result) = run(&["--goal", "(delivered key bench)"]);
    assert!(code == 10 && result["reason"].as_str().unwrap().contains("such as pry"), "{result}");
    let (code, result) =
        run(&["--goal", "(and (wrecked safe) (delivered key bench) (delivered gear bench))"]);
    assert_eq!((code, count(&result, "pry"), count(&result, "pry safe")), (0, 1, 1), "{result}");
}

#[test]
fn a_mistake_in_a_table_names_the_file_and_the_entry() {
    let folder = Folder::new("conduct");
    for file in ["domain.pddl", "problem.pddl"] {
        std::fs::copy(format!("{WORKSHOP}/{file}"), folder.0.join(file)).unwrap();
    }
    folder.file("world.toml", "[on_request]\n\"(pry ?l)\" = [\"(wrecked ?l)\"]");
    let out = output(&folder, &["solve", "--world", "."]);
    let said = String::from_utf8_lossy(&out.stderr);
    assert_eq!(out.status.code(), Some(20), "{said}");
    assert!(
        said.contains("world.toml: [on_request] \"(pry ?l)\"") && said.contains("(pry ?l ?p ?r)"),
        "{said}"
    );
}

#[test]
fn a_dispatching_team_restores_within_each_mission_and_refuses_damage() {
    let folder = Folder::new("conduct");
    let team = Team::up(&folder, &["--world", WORKSHOP]);
    let done = team.achieve("(delivered bolt bench)");
    assert_eq!(done["tidy"], json!({"restored": ["(not (open red))"], "left": []}), "{done}");
    let refused = team.achieve("(delivered key bench)");
    assert_eq!((&refused["outcome"], &refused["steps"]), (&json!("infeasible"), &json!(0)), "{refused}");
    let literal = team.ok(&["submit", "--goal", "(delivered gear bench)", "--no-tidy", "--wait"]);
    assert_eq!(literal.get("tidy"), None);
    assert_eq!(team.achieve("(and (wrecked safe) (delivered key bench))")["outcome"], "success");
    assert_eq!(team.achieve("(open blue)")["steps"], 0, "the literal mission has left it open");
}

#[test]
#[ignore = "long"]
fn what_a_cancelled_mission_has_left_is_restored_by_a_chore_after_a_restart() {
    let folder = Folder::new("conduct");
    let log = || std::fs::read_to_string(folder.0.join("run/record.jsonl")).unwrap();
    let until_applied = |action: &str| {
        let is_it = |line: &str| line.contains("\"applied\"") && line.contains(action);
        eventually(SOON, action, || log().lines().any(is_it).then_some(()));
    };
    let team = Team::up(&folder, &["--scene", "FloorPlan6", "--team", "robot23,robot25", "--step-ms", "200"]);
    // Without the only robot that can close it, the fridge stays open whenever the mission ends.
    team.ok(&["submit", "Put the apple, the potato and the tomato in the fridge", "--id", "m"]);
    until_applied("OpenObject");
    team.ok(&["pause", "robot23"]);
    team.ok(&["cancel", "m"]);
    let ended =
        eventually(SOON, "its end", || Some(team.mission("m")).filter(|it| it["total_ms"].is_number()));
    assert_eq!(ended["tidy"]["left"][0]["fact"], FRIDGE_CLOSED, "{ended}");
    drop(team);
    let team = Team::resume(&folder, "run");
    team.ok(&["resume", "robot23"]);
    until_applied("CloseObject");
    // What a mission asks for stays, also through the next one.
    team.ok(&["submit", "Open the fridge", "--wait"]);
    assert_eq!(
        team.ok(&["submit", "Put the lettuce in the fridge", "--wait"])["tidy"]["restored"],
        json!([])
    );
    assert_eq!(team.achieve("(open Fridge_1)")["steps"], 0);
}

#[test]
#[ignore = "long"]
fn missions_that_interrupt_each_other_end_only_after_their_own_restoring_steps() {
    let folder = Folder::new("conduct");
    let team = Team::up(&folder, &["--scene", "FloorPlan6", "--team", "robot23,robot25", "--step-ms", "100"]);
    let missions = [("a", APPLE), ("b", "Put the spoon in a drawer"), ("c", "Put the mug in the microwave")];
    for (id, said) in missions {
        team.ok(&["submit", said, "--id", id]);
    }
    for (id, _) in missions {
        let tidy = team.until_done(id)["tidy"].take();
        assert_eq!(
            (tidy["restored"].as_array().unwrap().len(), &tidy["left"]),
            (1, &json!([])),
            "{id}: {tidy}"
        );
    }
}
