//! Processes that are killed in real runs and started again.

use serde_json::Value;

use crate::faults::slow_run;
use crate::tools::{
    Folder, README, SLOW_STEP, SOON, eventually, finish, json, output, pid_of, processes_of, run_args,
    signal, start,
};

/// How often the process of that name was started again.
fn restarts(result: &Value, name: &str) -> u64 {
    let processes = result["processes"].as_array().unwrap();
    processes.iter().find(|p| p["name"] == name).unwrap()["restarts"].as_u64().unwrap()
}

/// Waits until so many steps were applied, as the simulator's journal tells.
pub fn after_steps(folder: &Folder, steps: usize) {
    let journal = folder.0.join("run/journal/simulator.jsonl");
    eventually(SOON, "the team acts", || {
        let text = std::fs::read_to_string(&journal).unwrap_or_default();
        (text.matches("judged").count() >= steps).then_some(())
    });
}

/// As often as it was asked for, and no action twice.
pub fn no_action_twice(result: &Value) {
    let actions = result["plan"]["actions"].as_array().unwrap();
    let did = |a: &Value| (a["robot"].to_string(), a["action"].to_string(), a["args"].to_string());
    let mut seen: Vec<_> =
        actions.iter().map(did).filter(|(_, action, _)| !action.contains("GoTo")).collect();
    let all = seen.len();
    seen.sort();
    seen.dedup();
    assert_eq!(seen.len(), all, "{actions:#?}");
}

#[test]
#[ignore = "long"]
fn a_killed_simulator_goes_on_from_its_journal() {
    let folder = Folder::new("back-simulator");
    let child = slow_run(&folder, "robot1,robot17,robot24", SLOW_STEP);
    let mut killed = None;
    for steps in [2, 5] {
        after_steps(&folder, steps);
        // If the first kill came late, these steps were done before it.
        let successor = || pid_of(&folder, "simulator", None).filter(|pid| Some(*pid) != killed);
        let pid = eventually(SOON, "the simulator runs", successor);
        signal(pid, "KILL");
        killed = Some(pid);
    }
    let (code, result) = json(&finish(child, SOON));
    assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{result:#}");
    assert_eq!(restarts(&result, "simulator"), 2);
    assert_eq!(result["metrics"]["exe"], 1.0);
    no_action_twice(&result);
    assert_eq!(processes_of(&folder), []);
}

#[test]
#[ignore = "long"]
fn a_killed_coordinator_goes_on_with_the_plan_it_had() {
    let folder = Folder::new("back-coordinator");
    let child = slow_run(&folder, "robot1,robot17,robot24", SLOW_STEP);
    let journal = folder.0.join("run/journal/coordinator.jsonl");
    for (steps, returns) in [(1, 1), (4, 2)] {
        after_steps(&folder, steps);
        signal(pid_of(&folder, "coordinator", None).unwrap(), "KILL");
        eventually(SOON, "the coordinator is back", || {
            let text = std::fs::read_to_string(&journal).unwrap_or_default();
            text.lines().any(|line| line.matches("was restarted").count() == returns).then_some(())
        });
    }
    let (code, result) = json(&finish(child, SOON));
    assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{result:#}");
    assert_eq!(restarts(&result, "coordinator"), 2);
    assert_eq!(result["recoveries"].as_array().unwrap().len(), 2, "{result:#}");
    let journal = std::fs::read_to_string(folder.0.join("run/journal/simulator.jsonl")).unwrap();
    assert_eq!(journal.matches("granted").count(), 1, "no epoch without need");
    no_action_twice(&result);
}

#[test]
#[ignore = "long"]
fn a_robot_that_comes_back_at_once_goes_on_where_it_was() {
    let folder = Folder::new("back-robot");
    let run_dir = folder.0.join("run").display().to_string();
    let more = ["--step-ms", SLOW_STEP, "--run-dir", &run_dir, "--back", "0.2"];
    let child = start(&folder, &run_args(README, "robot1,robot17,robot24", &more));
    after_steps(&folder, 3);
    signal(pid_of(&folder, "robot", Some(1)).unwrap(), "KILL");
    let (code, result) = json(&finish(child, SOON));
    assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{result:#}");
    assert_eq!(restarts(&result, "robot17"), 1);
    assert_eq!(result["faults"], Value::Array(vec![]), "nobody else had to take over");
    no_action_twice(&result);
}

#[test]
#[ignore = "long"]
fn a_damaged_journal_ends_the_run_with_the_reason() {
    let folder = Folder::new("damaged-journal");
    let child = slow_run(&folder, "robot1,robot17,robot24", SLOW_STEP);
    after_steps(&folder, 2);
    let journal = folder.0.join("run/journal/simulator.jsonl");
    signal(pid_of(&folder, "simulator", None).unwrap(), "STOP");
    let damaged = std::fs::read_to_string(&journal).unwrap().replacen("judged", "jugded", 1);
    std::fs::write(&journal, damaged).unwrap();
    signal(pid_of(&folder, "simulator", None).unwrap(), "KILL");
    let (code, result) = json(&finish(child, SOON));
    assert_eq!((code, &result["outcome"]), (30, &"error".into()), "{result:#}");
    assert!(result["reason"].as_str().unwrap().contains("simulator"), "{result:#}");
    let log = std::fs::read_to_string(folder.0.join("run/logs/simulator.log")).unwrap();
    assert!(log.contains("simulator.jsonl: line 3 (byte "), "{log}");
    assert_eq!(processes_of(&folder), []);
}

#[test]
#[ignore = "long"]
fn drawn_faults_are_repeated_by_their_seed() {
    let folder = Folder::new("sim");
    let sim = |more: &[&str]| {
        let args = [&["fault", "sim", "--format", "json"], more].concat();
        json(&output(&folder, &args))
    };
    let (code, all) = sim(&["--seeds", "0..200"]);
    assert_eq!(
        (code, &all["runs"], all["violations"].as_array().unwrap().len()),
        (0, &200.into(), 0),
        "{all:#}"
    );
    assert_eq!(sim(&["--seeds", "0..200", "--jobs", "1"]).1["hash"], all["hash"], "however many threads");
    assert_ne!(sim(&["--seeds", "7"]).1["hash"], sim(&["--seeds", "8"]).1["hash"]);
    let story = output(&folder, &["fault", "sim", "--seeds", "7", "--story"]);
    let story = String::from_utf8_lossy(&story.stdout).into_owned();
    assert!(story.contains("simulator: hears grant") && story.contains("no violation"), "{story}");
    for wrong in ["9..3", "x", "..", "3..3"] {
        let out = output(&folder, &["fault", "sim", "--seeds", wrong]);
        assert_eq!(out.status.code(), Some(20), "{wrong}");
    }
}
