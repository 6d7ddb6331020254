//! Task files that name worlds, and MAT-THOR's files with references that lamma computes.

use serde_json::{Value, json};

use crate::jobs::shipped;
use crate::model_repairs::sensible;
use crate::tools::{self, Folder, output};

fn text(folder: &Folder, args: &[&str]) -> String {
    let shown = output(folder, args);
    format!("{}{}", String::from_utf8_lossy(&shown.stdout), String::from_utf8_lossy(&shown.stderr))
}

fn warehouse() -> Folder {
    let folder = shipped("warehouse");
    std::fs::create_dir(folder.0.join("suite")).unwrap();
    std::fs::rename(folder.0.join("w"), folder.0.join("suite/w")).unwrap();
    let task = json!({"id": "a", "world": "w", "instruction": "Bring the first tote to bay13", "goal": "(tote-at tote1 bay13)"});
    folder.file("suite/tasks.jsonl", &task.to_string());
    folder
}

#[test]
fn a_reading_in_a_world_is_judged_by_the_tasks_goal() {
    let folder = warehouse();
    for (tote, score) in [("tote1", 1.0), ("tote2", 0.0)] {
        let answer = json!({"steps": [{"pddl": format!("(tote-at {tote} bay13)")}], "unused": []});
        let (url, _) = sensible(move |_, _| Some(answer.clone()));
        let line =
            ["bench", "--tasks", "suite/tasks.jsonl", "--bus", "inproc", "--format", "json", "--assume"];
        let (_, result) =
            tools::json(&output(&folder, &[&line[..], &["--lm-url", &url, "--lm-model", "tiny"]].concat()));
        assert_eq!(result["table"]["all"]["sr"], score, "{result}");
        assert!(result["tasks"][0]["plan"]["length"].as_u64() > Some(0), "{result}");
    }
    folder.file(
        "suite/bad.jsonl",
        r#"{"id": "a", "world": "w", "instruction": "x", "goal": "(tote-at tote99 bay13)"}"#,
    );
    let refusal = text(&folder, &["bench", "--tasks", "suite/bad.jsonl"]);
    assert!(refusal.contains("line 1") && refusal.contains("tote99"), "{refusal}");
}

#[test]
#[ignore = "long"]
fn a_study_and_a_campaign_take_the_worlds_of_their_tasks_along() {
    let folder = warehouse();
    folder.file("s.toml", "seeds = 1\n[task]\ntasks = 'suite/tasks.jsonl'\n[factors]\nbus = 'inproc'");
    let campaign =
        ["fault", "--tasks", "suite/tasks.jsonl", "--bus", "inproc", "--fault", "kill any before 1"];
    for line in
        [&["study", "s.toml", "--out", "study"][..], &[&campaign[..], &["--out", "campaign"]].concat()]
    {
        let shown = output(&folder, line);
        assert!(shown.status.success(), "{shown:?}");
    }
    assert!(std::fs::read_to_string(folder.0.join("study/runs.csv")).unwrap().contains("success"));
    std::fs::remove_dir_all(folder.0.join("suite")).unwrap();
    let again = output(&folder, &["fault", "run", "campaign/campaign.toml", "--out", "again"]);
    assert!(again.status.success() && folder.0.join("study/suite/w/problem.pddl").is_file(), "{again:?}");
}

#[test]
fn mat_thor_is_measured_against_a_computed_reference_and_becomes_a_task_file() {
    let folder = Folder::new("mat-thor");
    let states = json!([{"name": "LightSwitch", "contains": [], "state": "OFF"}, {"name": "Toaster", "contains": [], "state": "ON"}]);
    let line = json!({"task": "Switch off the light and switch on the toaster", "robot list": [1, 2], "object_states": states});
    folder.file("FloorPlan6.json", &line.to_string());
    let bench = |more: &[&str]| {
        text(&folder, &[&["bench", "--mat-thor", "FloorPlan6.json", "--bus", "inproc"], more].concat())
    };
    let shown = bench(&["--without", "S", "--out", "out"]);
    assert!(shown.contains("no whole release of MAT-THOR (1 line") && !shown.contains("GPT-4o"), "{shown}");
    let stored = std::fs::read_to_string(folder.0.join("out/lamma-p-without-S/results.json")).unwrap();
    let metrics = &serde_json::from_str::<Value>(&stored).unwrap()["tasks"][0]["metrics"];
    assert_eq!((&metrics["eff"], &metrics["measured_against"]), (&json!(0.5), &json!("best_known")));
    assert!(bench(&["-v"]).contains("GPT-4o"));

    assert!(bench(&["--write-references"]).contains("--write-references FILE"));
    bench(&["--write-references", "tasks.jsonl"]);
    assert!(bench(&["--write-references", "tasks.jsonl"]).contains("already exists"));
    let shown = text(&folder, &["bench", "--tasks", "tasks.jsonl", "--bus", "inproc"]);
    assert!(shown.contains("the file's reference for 1 of 1 tasks"), "{shown}");
}
