//! Files and names as people save and type them.

mod replacing;

use serde_json::{Value, json};

use crate::tools::{Folder, json, output};

const TASK: &str = r#"{"id": "ID", "category": "mine", "scene": "floorplan6", "instruction": "Switch off the light",
    "team": ["Robot 1"], "goal": [{"object": "lightswitch", "is": {"istoggled": false}}]}"#;

fn task(id: &str) -> String {
    TASK.replace("ID", id)
}

fn ids(folder: &Folder, name: &str, text: &str) -> (Vec<String>, Value) {
    let file = folder.file(name, text);
    let (code, result) =
        json(&output(folder, &["bench", "--tasks", &file, "--bus", "inproc", "--format", "json"]));
    assert_eq!((code, &result["table"]["all"]["sr"]), (0, &json!(1.0)), "{name}: {result:#}");
    let tasks = result["tasks"].as_array().unwrap();
    (tasks.iter().map(|task| task["id"].as_str().unwrap().to_string()).collect(), result["not_read"].clone())
}

#[test]
#[ignore = "long"]
fn task_files_run_however_they_are_laid_out() {
    let folder = Folder::new("layouts");
    let both = [task("a"), task("b")];
    let lines = both.each_ref().map(|task| task.replace('\n', " "));
    for (name, text) in [
        ("pretty.json", both.join("\n")),
        ("list.json", format!("[\n{}\n]\n", both.join(",\n"))),
        ("windows.jsonl", format!("\u{feff}{}\r\n\r\n{}\r\n", lines[0], lines[1])),
    ] {
        assert_eq!(ids(&folder, name, &text), (vec!["a".into(), "b".into()], Value::Null), "{name}");
    }
}

#[test]
#[ignore = "long"]
fn a_bad_task_does_not_cost_the_good_ones() {
    let folder = Folder::new("one-bad");
    let [a, b, c] = ["a", "b", "c"].map(|id| task(id).replace('\n', " "));
    let text = [a.as_str(), &b.replace("\"scene\"", "\"secne\""), &b[..40], &c].join("\n");
    let (ran, unread) = ids(&folder, "tasks.jsonl", &text);
    assert_eq!(ran, ["a", "c"]);
    let unread = unread.as_array().unwrap();
    assert_eq!(unread.iter().map(|u| u["line"].as_u64()).collect::<Vec<_>>(), [Some(2), Some(3)]);
    assert!(unread[0]["what"].as_str().unwrap().contains("did you mean `scene`"), "{unread:?}");
}

#[test]
#[ignore = "long"]
fn names_and_lists_are_taken_as_they_are_typed() {
    let folder = Folder::new("typed");
    let events = folder.file(
        "events.json",
        "[\n  {\"robot\": \"Robot 1\", \"before_step\": 1,\n   \"fail\": true},\n  {\"robot\": \"robot1\", \"before_step\": 9, \"close\": \"fridge_1\"}\n]",
    );
    for (scene, team) in
        [("floorplan6", "Robot 1"), ("Floor Plan 6", "robot1,robot2,"), ("6", "robot1, ROBOT2")]
    {
        let args = [
            "run",
            "Switch off the light",
            "--scene",
            scene,
            "--team",
            team,
            "--events",
            &events,
            "--bus",
            "inproc",
            "--format",
            "json",
        ];
        let (code, result) = json(&output(&folder, &args));
        assert_eq!(code, 0, "{scene} {team}: {result:#}");
        assert!(result["metrics"]["exe"].as_f64() < Some(1.0), "the first step fails: {result:#}");
    }
}

/// Lines of our own in the form of MAT2-THOR.
#[test]
#[ignore = "long"]
fn any_two_of_several_things_are_enough() {
    let folder = Folder::new("mat2");
    let line = |task: &str, truth: Value| {
        json!({"task": task, "robot list": [1, 2], "object_states": truth, "trans": 0, "max_trans": 0})
            .to_string()
    };
    // There is no pillow in a kitchen.
    let two = json!([{"name": "fridge", "contains": ["lettuce", "Tomato", "Apple", "Pillow"], "num_contains": 2, "state": null}]);
    let kitchen = [
        line("Put the apple and the tomato in the fridge", two.clone()),
        line("Put the tomato in the fridge", two),
        line(
            "Cook the potato and wash the mug",
            json!([{"name": "Potato", "state": "COOKED"}, {"name": "mug", "state": "CLEANED"}]),
        ),
    ];
    for below in ["complex", "simple"] {
        std::fs::create_dir_all(folder.0.join("set").join(below)).unwrap();
    }
    folder.file("set/complex/floorplan6.json", &kitchen.join("\n"));
    let tv = json!([{"name": "TV", "contains": [], "num_contains": 0, "state": "ON"}]);
    folder.file("set/simple/FloorPlan201.json", &line("Switch on the TV", tv));
    let args = ["bench", "--mat-thor", "set", "--bus", "inproc"];
    let run = |more: &[&str]| json(&output(&folder, &[&args[..], &["--format", "json"], more].concat())).1;
    let each = |result: &Value, what: &str| -> Value {
        result["tasks"].as_array().unwrap().iter().map(|task| task.pointer(what).cloned()).collect()
    };
    let read = run(&[]);
    assert_eq!(each(&read, "/metrics/gcr"), json!([1.0, 0.5, 1.0, 1.0]), "{read:#}");
    assert_eq!(each(&read, "/category"), json!(["complex", "complex", "complex", "compound"]));
    let given = run(&["--goals-given", "--scene", "floorplan6"]);
    assert_eq!(each(&given, "/metrics/sr"), json!([1.0, 1.0, 1.0]), "{given:#}");
    let actions = given["tasks"][0]["plan"]["actions"].as_array().unwrap();
    assert_eq!(actions.iter().filter(|step| step["action"] == "PutObject").count(), 2, "{actions:?}");
    let text =
        String::from_utf8(output(&folder, &[&args[..], &["--scene", "201", "-v"]].concat()).stdout).unwrap();
    assert!(text.contains("MAT2-THOR") && text.contains("0.59"), "{text}");
    assert_eq!(output(&folder, &[&args[..], &["--scene", "FloorPlan7"]].concat()).status.code(), Some(20));
}

#[test]
#[ignore = "long"]
fn a_mat_thor_file_may_be_an_array_and_an_empty_one_is_refused() {
    let folder = Folder::new("mat-array");
    let task = json!({"task": "Switch off the light", "robot list": ["1"], "object_states": [{"name": "LightSwitch", "state": "OFF"}]});
    let run = |text: &str| {
        let file = folder.file("FloorPlan6.json", text);
        output(&folder, &["bench", "--mat-thor", &file, "--bus", "inproc", "--format", "json"])
    };
    let (code, result) = json(&run(&format!("{:#}", json!([task, task]))));
    let all = &result["table"]["all"];
    assert_eq!((code, &all["n"], &all["sr"]), (0, &json!(2), &json!(1.0)), "{result:#}");
    assert_eq!(["", "[]", "junk"].map(|text| run(text).status.code()), [Some(20); 3]);
}
