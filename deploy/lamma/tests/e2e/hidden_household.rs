//! The household with `--hide`: robots find what they need, and act on nothing that they have not seen.

use serde_json::{Value, json};

use crate::tools::{Folder, json, output, run_args};

const TASKS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../domains/tasks/mat-thor.jsonl");

fn run(instruction: &str, more: &[&str]) -> (i32, Value) {
    let folder = Folder::new("hide");
    let more = [&["--hide", "--bus", "inproc"], more].concat();
    json(&output(&folder, &run_args(instruction, "robot1,robot2", &more)))
}

/// The one task of a file, with its goal given.
fn run_task(objects: Value, goal: Value) -> Value {
    let folder = Folder::new("hide-task");
    let task = json!({
        "id": "t", "suite": "s", "category": "c", "scene": "FloorPlan6", "instruction": "As the goal says.",
        "team": ["robot1", "robot2"], "objects": objects, "goal": goal,
    });
    let file = folder.file("tasks.jsonl", &task.to_string());
    let args = ["bench", "--tasks", &file, "--goals-given", "--hide", "--bus", "inproc", "--format", "json"];
    let (_, mut results) = json(&output(&folder, &args));
    let result = results["tasks"][0].take();
    assert_eq!(result["outcome"], "success", "{result}");
    result
}

fn steps(result: &Value) -> &[Value] {
    result["plan"]["actions"].as_array().unwrap()
}

fn start(step: &Value) -> f64 {
    step["start"].as_f64().unwrap()
}

/// When the first step begins that names the object, of all or of one action.
fn first(result: &Value, action: Option<&str>, object: &str) -> f64 {
    let is_meant = |step: &&Value| {
        action.is_none_or(|action| step["action"] == action)
            && step["args"].as_array().unwrap().iter().any(|arg| arg == object)
    };
    start(steps(result).iter().find(is_meant).unwrap_or_else(|| panic!("no step with {object}: {result}")))
}

#[test]
#[ignore = "long"]
fn no_step_names_an_item_before_its_furniture_is_visited_or_opened() {
    let (code, result) = run("Put the egg in the sink and the apple in the fridge", &[]);
    assert_eq!(code, 0, "{result}");
    assert!(first(&result, Some("OpenObject"), "Fridge_1") < first(&result, None, "Egg_1"), "{result}");
    assert!(first(&result, Some("GoToObject"), "CounterTop_1") < first(&result, None, "Apple_1"), "{result}");
    assert_eq!(result["faults"], json!([]));
    assert_eq!(result["plan"]["makespan_lower_bound"], 0.0);
}

#[test]
#[ignore = "long"]
fn two_scenes_that_differ_in_an_unseen_place_begin_alike() {
    let with_mug_in = |place: &str| {
        let objects = json!([{"type": "Mug", "in": place}]);
        run_task(objects, json!([{"object": "CoffeeMachine", "contains": ["Mug"]}]))
    };
    let (one, other) = (with_mug_in("Cabinet_1"), with_mug_in("Fridge_1"));
    let opened =
        [first(&one, Some("OpenObject"), "Cabinet_1"), first(&other, Some("OpenObject"), "Fridge_1")];
    let until = opened[0].min(opened[1]);
    let before =
        |result: &Value| Vec::from_iter(steps(result).iter().filter(|it| start(it) <= until).cloned());
    assert_eq!(before(&one), before(&other));
    assert!(first(&one, Some("GoToObject"), "CounterTop_4") < until, "open surfaces come first: {one}");
    assert!(opened[0] < first(&one, None, "Mug_1") && opened[1] < first(&other, None, "Mug_1"));
}

#[test]
#[ignore = "long"]
fn the_content_of_a_vessel_is_found_with_it() {
    let objects = json!([{"type": "Bowl", "in": "CounterTop_4"}, {"type": "Apple", "in": "Bowl"}]);
    let result = run_task(objects, json!([{"object": "Fridge", "contains": ["Apple"]}]));
    assert!(first(&result, Some("GoToObject"), "CounterTop_4") < first(&result, None, "Apple_1"), "{result}");
}

#[test]
#[ignore = "long"]
fn a_goal_that_holds_only_by_assumption_is_looked_at() {
    let objects = json!([{"type": "Apple", "in": "CounterTop_3"}]);
    let result = run_task(objects, json!([{"object": "Apple", "is": {"temperature": "RoomTemp"}}]));
    assert!(steps(&result).iter().any(|step| step["args"] == json!(["CounterTop_3"])), "{result}");
}

#[test]
#[ignore = "long"]
fn an_instruction_that_depends_on_unseen_places_is_asked_back() {
    let (code, result) = run("Put the apple that is in the sink into the fridge", &[]);
    assert_eq!(result["outcome"], "needs_clarification", "{code} {result}");
    assert!(result["reason"].as_str().unwrap().contains("nobody has seen"), "{result}");
}

#[test]
#[ignore = "long"]
fn no_offered_reading_names_items_by_their_assumed_places() {
    let (code, result) = run("Put everything that is in the sink into the fridge", &[]);
    assert_eq!(result["outcome"], "needs_clarification", "{code} {result}");
    assert!(result["reason"].as_str().unwrap().contains("nobody has seen"), "{result}");
}

#[test]
#[ignore = "long"]
fn a_benchmark_is_measured_against_full_knowledge_and_claims_no_bound() {
    let folder = Folder::new("hide-bench");
    let args = ["bench", "--tasks", TASKS, "--only", "compound-0", "--goals-given", "--hide", "--out", "out"];
    let text = String::from_utf8(output(&folder, &args).stdout).unwrap();
    assert!(text.contains("Exe  M/full") && !text.contains("M/LB") && !text.contains("at least"), "{text}");
    let results: Value =
        serde_json::from_slice(&std::fs::read(folder.0.join("out/results.json")).unwrap()).unwrap();
    let all = &results["table"]["all"];
    assert_eq!((&all["n"], &all["sr"], &all["proved"]), (&json!(9), &json!(1.0), &Value::Null), "{text}");
    assert!(all["makespan_over_full_knowledge"].as_f64().unwrap() > 1.0, "{text}");
    assert_eq!(results["options"], json!(["--goals-given", "--hide"]));
}

#[test]
fn other_worlds_are_pointed_to_their_own_settings() {
    let folder = Folder::new("hide-refused");
    for args in [["run", "--world", "w", "--hide"], ["bench", "--codmap", "w", "--hide"]] {
        let refused = output(&folder, &args);
        let errors = String::from_utf8_lossy(&refused.stderr);
        assert!(refused.status.code() == Some(20) && errors.contains("[hidden."), "{errors}");
    }
}
