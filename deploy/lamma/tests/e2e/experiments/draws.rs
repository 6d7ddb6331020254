//! Each task of a file draws its own faults, unless the experiment was stored with shared draws.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::tools::{Folder, output};

const STUDY: &str = "seeds = 1
task = { tasks = 'tasks.jsonl', goals_given = true }
factors = { faults = 'kill any at time 1', bus = 'inproc', effort = 'quick' }";

/// Here `any` would prefer the one robot that has work.
const CAMPAIGN: &str = "tasks = 'tasks.jsonl'
goals_given = true
faults = ['kill 30% at time 1']
options = ['--bus=inproc', '--effort=quick']";

fn with_tasks() -> Folder {
    let folder = Folder::new("draws");
    let task = |number: u32| {
        json!({
            "id": format!("t{number}"), "scene": format!("FloorPlan{number}"), "instruction": "Open the fridge",
            "team": ["robot1", "robot2", "robot3"], "goal": [{"object": "Fridge", "is": {"isOpen": true}}],
        })
    };
    folder.file("tasks.jsonl", &String::from_iter((2..=3).map(|number| format!("{}\n", task(number)))));
    folder
}

/// Makes an experiment, and counts the robots that it has killed.
fn victims(folder: &Folder, command: &str, out: &str) -> usize {
    let ended = output(folder, &Vec::from_iter(command.split(' ').chain(["--out", out])));
    let table = std::fs::read_to_string(folder.0.join(out).join("runs.csv")).unwrap_or_default();
    let killed =
        Vec::from_iter(table.lines().filter_map(|line| line.rsplit_once(",kill ")?.1.split(' ').next()));
    assert_eq!(killed.len(), 2, "{ended:?}");
    BTreeSet::from_iter(killed).len()
}

/// Gives a file the form that it had in release 0.2.0.
fn forget_draws(folder: &Folder, file: &str) {
    let mut stored: Value = serde_json::from_slice(&std::fs::read(folder.0.join(file)).unwrap()).unwrap();
    assert_eq!(stored.as_object_mut().unwrap().remove("draws_by_task"), Some(true.into()));
    folder.file(file, &stored.to_string());
}

#[test]
#[ignore = "long"]
fn the_tasks_of_a_study_lose_different_robots() {
    let folder = with_tasks();
    folder.file("own.toml", STUDY);
    assert!(victims(&folder, "study own.toml", "first") > 1);
    forget_draws(&folder, "first/study-history.json");
    assert_eq!(victims(&folder, "study first/study.toml", "again"), 1);
    assert!(std::fs::read_to_string(folder.0.join("again/report.html")).unwrap().contains("drew alike"));
}

#[test]
#[ignore = "long"]
fn the_tasks_of_a_campaign_lose_different_robots() {
    let folder = with_tasks();
    folder.file("own.toml", CAMPAIGN);
    assert!(victims(&folder, "fault run own.toml", "first") > 1);
    forget_draws(&folder, "first/results.json");
    assert_eq!(victims(&folder, "fault run first/campaign.toml", "again"), 1);
}
