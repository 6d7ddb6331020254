//! `--executor`: a program of the user's carries out the steps.

mod batteries;

use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixListener;
use std::time::Duration;

use serde_json::{Value, json};

use crate::timed_property::carried_out;
use crate::timed_teams::{alone, case, entries, team};
use crate::tools::{Folder, HANG, eventually, finish, output, pid_of, signal, start};

fn with_script(name: &str, test: &str) -> Folder {
    let folder = case(name, test);
    folder.file("executor.sh", include_str!("../cases/executor.sh"));
    folder
}

/// r1 and r2 each add two tins to a shelf of their own; r2 is simulated.
fn restock(mode: &str, more: &[&str]) -> (Folder, i32, Value) {
    let folder = with_script("run-number-goal", mode);
    let (code, result) =
        team(&folder, "run", &[&["--executor", &format!("R1=sh executor.sh {mode}")], more].concat());
    (folder, code, result)
}

/// One key of every message that a robot's executor received.
fn received(folder: &Folder, robot: &str, key: &str) -> Vec<Value> {
    let log = std::fs::read_to_string(folder.0.join(format!("{robot}.log"))).unwrap_or_default();
    log.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()[key].take()).collect()
}

#[test]
#[ignore = "long"]
fn real_and_simulated_robots_mix_on_every_bus_and_stray_output_does_no_harm() {
    let zenoh = cfg!(feature = "zenoh").then_some(["--bus", "zenoh"]);
    for options in [["--bus", "iceoryx2"], ["--bus", "inproc"], ["--workers", "1"]].into_iter().chain(zenoh) {
        let (folder, code, result) = restock("noisy", &options);
        assert_eq!(code, 0, "{options:?}: {result}");
        assert_eq!(received(&folder, "r1", "action"), ["add-tin", "add-tin"]);
        assert_eq!(received(&folder, "r1", "args"), [json!(["top"]), json!(["top"])]);
        assert!(received(&folder, "r2", "type").is_empty());
    }
}

#[test]
#[ignore = "long"]
fn a_step_may_outlast_the_stall_limit() {
    let (folder, code, result) = restock("slow", &["--stall-limit", "3"]);
    assert!(code == 0 && entries(&folder, &result, "lost").is_empty(), "{result}");
}

#[test]
fn a_failure_is_replanned_from_its_observations() {
    let (folder, code, result) = restock("fail", &[]);
    assert_eq!(code, 0, "{result}");
    assert_eq!(entries(&folder, &result, "aborted")[0]["reason"], "the action has failed: slipped");
    assert_eq!(received(&folder, "r1", "type"), ["start", "start"], "one tin was observed to be there");
}

#[test]
fn after_a_crash_the_ledger_settles_the_step() {
    let (folder, code, result) = restock("ledger", &[]);
    assert_eq!(code, 0, "{result}");
    assert_eq!(received(&folder, "r1", "type"), ["start", "recover", "start"]);
    let ids = received(&folder, "r1", "id");
    assert!(ids[0] == ids[1] && ids[1] != ids[2], "{ids:?}");
}

#[test]
#[ignore = "long"]
fn without_a_ledger_the_step_stays_in_doubt_and_is_not_started_again() {
    let (folder, code, result) = restock("crash", &["--return-limit", "1"]);
    let ids = received(&folder, "r1", "id");
    assert_eq!((code, ids.len()), (11, 1), "{result}");
    assert_eq!(entries(&folder, &result, "in_doubt")[0]["attempt"], ids[0]);
    assert!(result["reason"].as_str().unwrap().contains(ids[0].as_str().unwrap()), "{result}");
}

#[test]
#[ignore = "long"]
fn a_run_that_ends_at_its_time_limit_names_the_step_in_doubt() {
    let (_folder, code, result) = restock("crash", &["--stall-limit", "600", "--time-limit", "5"]);
    let reason = result["reason"].as_str().unwrap();
    assert!(code == 11 && reason.starts_with("out of time") && reason.contains("is in doubt"), "{result}");
    let fault = result["faults"][0]["text"].as_str().unwrap();
    assert!(fault.contains("add-tin r1 top") && reason.ends_with(fault), "{result}");
}

#[test]
#[ignore = "long"]
fn executors_carry_out_temporal_plans() {
    for name in ["run-needs-overlap", "durative-not-spread"] {
        let folder = with_script(name, "temporal-executors");
        let (code, result) = team(&folder, "run", &["--executor", "sh executor.sh"]);
        assert_eq!(code, 0, "{result}");
        assert!(entries(&folder, &result, "begun").iter().all(|step| step["attempt"].is_string()));
        folder.file("run.plan", &carried_out(&folder, &result));
        assert_eq!(alone(&folder, "validate", &["run.plan"]).0, 0);
    }
}

#[test]
fn one_program_serves_several_robots_at_once() {
    let folder = case("run-number-goal", "socket");
    let listener = UnixListener::bind(folder.0.join("s")).unwrap();
    // It answers only when both robots have a step open.
    std::thread::spawn(move || {
        let mut robots = [(); 2].map(|()| BufReader::new(listener.accept().unwrap().0));
        for _ in 0..2 {
            let starts = robots.each_mut().map(|robot| robot.lines().next().unwrap().unwrap());
            for (robot, start) in robots.iter_mut().zip(starts) {
                let start: Value = serde_json::from_str(&start).unwrap();
                writeln!(robot.get_mut(), "{}", json!({"type": "end", "id": start["id"], "ok": true}))
                    .unwrap();
            }
        }
    });
    let (code, result) = team(&folder, "run", &["--executor", "unix:s", "--time-limit", "30"]);
    assert_eq!((code, entries(&folder, &result, "begun").len()), (0, 4), "{result}");
}

#[test]
fn wrong_values_are_refused_before_anything_starts() {
    let folder = case("run-number-goal", "wrong-executors");
    for (value, message) in
        [("r9=cat", "the robots are r1, r2"), ("r1=", "needs a command"), ("r1,r1=cat", "twice")]
    {
        let output = output(&folder, &["run", "--pddl", "domain.pddl", "problem.pddl", "--executor", value]);
        let errors = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(20) && errors.contains(message), "{errors}");
    }
}

#[test]
fn what_an_executor_has_forked_dies_with_its_robot() {
    let folder = case("run-number-goal", "forked-executor");
    let executor = "r1=sleep 100 & echo $! > forked; wait";
    let mut run = start(&folder, &["run", "--pddl", "domain.pddl", "problem.pddl", "--executor", executor]);
    let read = |path: &std::path::Path| std::fs::read_to_string(path).ok();
    let forked: u32 =
        eventually(HANG, "the executor", || read(&folder.0.join("forked"))?.trim().parse().ok());
    signal(pid_of(&folder, "robot", Some(0)).unwrap(), "KILL");
    // A zombie has no command line.
    let is_gone = || read(format!("/proc/{forked}/cmdline").as_ref()).unwrap_or_default().is_empty();
    eventually(Duration::from_secs(60), "the end of the forked process", || is_gone().then_some(()));
    if run.try_wait().unwrap().is_none() {
        signal(run.id(), "INT");
    }
    finish(run, HANG);
}
