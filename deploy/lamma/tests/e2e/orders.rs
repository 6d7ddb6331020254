//! What was asked for is what is done, by whom it was asked of, and the run says so.

use serde_json::Value;

use crate::tools::{Folder, json, output, run_args};

/// Runs an instruction in one process.
fn run(folder: &Folder, instruction: &str, team: &str) -> Value {
    let (code, result) = json(&output(folder, &run_args(instruction, team, &["--bus", "inproc"])));
    assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{instruction}: {result:#}");
    result
}

/// Who does each sub-task, as the run tells it.
fn who(result: &Value) -> Vec<Vec<&str>> {
    let subtasks = result["understood"]["subtasks"].as_array().unwrap();
    let robots = |s: &'_ Value| s["robots"].as_array().unwrap().len();
    assert!(subtasks.iter().all(|s| robots(s) > 0), "{subtasks:#?}");
    subtasks
        .iter()
        .map(|s| s["robots"].as_array().unwrap().iter().filter_map(Value::as_str).collect())
        .collect()
}

/// Who does what, as `robot action thing`.
fn acts(result: &Value) -> Vec<String> {
    let actions = result["plan"]["actions"].as_array().unwrap();
    let text = |a: &Value| {
        let words = [&a["robot"], &a["action"], &a["args"][0]].map(|w| w.as_str().unwrap_or_default());
        words.join(" ")
    };
    actions.iter().map(text).collect()
}

fn notes(result: &Value) -> String {
    result["understood"]["assumptions"].to_string()
}

#[test]
#[ignore = "long"]
fn who_is_named_for_something_does_it() {
    let folder = Folder::new("named");
    for (instruction, expected) in [
        ("robot2, switch off the light", vec!["robot2 SwitchOff LightSwitch_1"]),
        ("Switch off the light with robot 2.", vec!["robot2 SwitchOff LightSwitch_1"]),
        (
            "robot2 should open the fridge and robot1 should switch off the light",
            vec!["robot2 OpenObject Fridge_1", "robot1 SwitchOff LightSwitch_1"],
        ),
        // One alone takes longer than two would.
        (
            "robot2, open the fridge, then switch off the light.",
            vec!["robot2 OpenObject Fridge_1", "robot2 SwitchOff LightSwitch_1"],
        ),
        (
            "robot1 should put the apple in the fridge and robot2 should put the tomato in the sink",
            vec!["robot1 PutObject Apple_1", "robot2 PutObject Tomato_1"],
        ),
    ] {
        let result = run(&folder, instruction, "robot1,robot2");
        let acts = acts(&result);
        assert!(expected.iter().all(|act| acts.iter().any(|a| a == act)), "{instruction}: {acts:?}");
        for (robots, act) in who(&result).iter().zip(&expected) {
            assert!(robots.iter().all(|robot| act.starts_with(robot)), "{instruction}: {robots:?}");
        }
    }
}

#[test]
#[ignore = "long"]
fn a_named_robot_that_cannot_do_it_leads_to_a_question() {
    let folder = Folder::new("not-named");
    let args = run_args("robot24, put the apple in the fridge", "robot1,robot24", &["--bus", "inproc"]);
    let (code, result) = json(&output(&folder, &args));
    assert!(code == 12 && result["reason"].as_str().unwrap().contains("no way for robot24"), "{result:#}");
}

#[test]
#[ignore = "long"]
fn off_and_on_again_ends_on_and_has_been_off() {
    let folder = Folder::new("again");
    for instruction in ["Turn the light off and on again.", "Switch the light off, then back on."] {
        let acts = acts(&run(&folder, instruction, "robot1,robot2"));
        let at = |skill: &str| acts.iter().position(|act| act.contains(skill));
        assert!(at("SwitchOff").is_some() && at("SwitchOff") < at("SwitchOn"), "{instruction}: {acts:?}");
    }
}

#[test]
#[ignore = "long"]
fn what_is_so_already_is_said() {
    let folder = Folder::new("already");
    let result = run(&folder, "Wash the mug.", "robot1");
    assert!(notes(&result).contains("Mug is clean already"), "{result:#}");
    assert_eq!(
        (&result["metrics"]["eff"], &result["metrics"]["measured_against"]),
        (&Value::Null, &Value::Null)
    );
    let text = output(&folder, &["run", "Wash the mug.", "--scene", "FloorPlan6", "--team", "robot1"]);
    assert!(String::from_utf8_lossy(&text.stdout).contains("Mug is clean already"));
}

#[test]
#[ignore = "long"]
fn what_is_announced_and_printed_is_what_is_carried_out() {
    let folder = Folder::new("announced");
    let said = "Put the apple and the tomato in the fridge, close it and switch off the light.";
    let run =
        ["run", said, "--scene", "FloorPlan6", "--team", "robot1,robot2,robot3", "--bus", "inproc", "-v"];
    let text = String::from_utf8(output(&folder, &run).stdout).unwrap();
    let step = |words: [&str; 2]| {
        let has = |line: &&str| line.contains('/') && words.iter().all(|word| line.contains(word));
        text.lines().position(|line| has(&line)).unwrap_or_else(|| panic!("no {words:?} in {text}"))
    };
    for thing in ["Apple_1", "Tomato_1"] {
        assert!(step(["OpenObject", "Fridge_1"]) < step(["PutObject", thing]), "{text}");
        assert!(step(["PutObject", thing]) < step(["CloseObject", "Fridge_1"]), "{text}");
    }
    let switching = text.lines().find(|line| line.contains("SwitchOff")).unwrap();
    let robot = switching.split_whitespace().find(|word| word.starts_with("robot")).unwrap();
    let announced = text.lines().rfind(|line| line.contains(" goes to ")).unwrap();
    assert!(announced.ends_with(robot), "{text}");
}

#[test]
#[ignore = "long"]
fn the_last_of_many_orders_is_done_and_what_others_undo_is_done_again() {
    let folder = Folder::new("many");
    let things = ["knife", "spoon", "fork", "spatula"];
    let mut said = String::from("Open the drawer. Close the drawer. ");
    (0..8).for_each(|_| {
        said.push_str("Open the fridge. Close the fridge. Switch on the toaster. Switch off the toaster. ")
    });
    things.iter().for_each(|thing| said.push_str(&format!("Put the {thing} in the drawer. ")));
    said.push_str("Switch off the light.");
    let result = run(&folder, &said, "robot1,robot2");
    let last = result["understood"]["subtasks"].as_array().unwrap().last().unwrap();
    assert!(last["text"].as_str().unwrap().contains("light"), "{last:#}");
    let acts = acts(&result);
    assert!(acts.iter().any(|act| act.ends_with("SwitchOff LightSwitch_1")), "{acts:?}");
    let about_drawer = acts.iter().rfind(|act| act.contains("Drawer_1")).unwrap();
    assert!(about_drawer.contains("CloseObject"), "{acts:?}");
}

#[test]
#[ignore = "long"]
fn nothing_is_done_for_nothing() {
    let said = "Put the tomato in the fridge and switch off the light";
    let result = run(&Folder::new("for-nothing"), said, "robot1,robot17,robot24");
    let actions = result["plan"]["actions"].as_array().unwrap();
    let switched = actions.iter().filter(|a| a["action"].as_str().unwrap().starts_with("Switch"));
    assert_eq!(switched.count(), 1, "{actions:?}");
}
