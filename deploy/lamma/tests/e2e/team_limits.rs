//! A standing team at the limits of its messages, its host and its folder.

use std::process::{Command, Output, Stdio};

use lamma_team::standing::{Client, Request, TeamDir};

use crate::team::Team;
use crate::tools::{Folder, HANG, finish, output};

fn warehouse(name: &str, robots: &str) -> Folder {
    let folder = Folder::new(name);
    assert!(output(&folder, &["new", "--world", "world", "--robots", robots]).status.success());
    folder
}

/// Long names stand in for a large site: 9 MiB of facts hold at some time, and 56 KiB at once.
#[test]
#[ignore = "long"]
fn the_fact_table_follows_the_facts_that_hold() {
    let folder = Folder::new("fact-table");
    let names = |kind: &str| Vec::from_iter((0..68).map(|n| format!("{kind}{n}-{}", "x".repeat(1_000))));
    let totes = names("tote");
    let bays = names("bay");
    folder.file(
        "domain.pddl",
        "(define (domain site) (:requirements :typing) (:types robot tote bay)
          (:predicates (lies ?t - tote ?b - bay) (rested ?r - robot))
          (:action rest :parameters (?r - robot) :effect (rested ?r))
          (:action drop :parameters (?r - robot ?t - tote ?b - bay) :precondition (lies ?t ?b)
            :effect (not (lies ?t ?b))))",
    );
    let objects = format!("r1 - robot {} - tote {} - bay", totes.join(" "), bays.join(" "));
    folder
        .file("problem.pddl", &format!("(define (problem day) (:domain site) (:objects {objects}) (:init))"));
    let team = Team::up(&folder, &["--world", "."]);
    let mut client = Client::new(TeamDir::at(&folder.0.join("run")).unwrap());
    for (bay, group) in bays.iter().flat_map(|bay| totes.chunks(28).map(move |group| (bay, group))) {
        let facts = Vec::from_iter(group.iter().map(|tote| format!("(lies {tote} {bay})")));
        let retracted = facts.iter().map(|fact| format!("(not {fact})")).collect();
        for observations in [facts, retracted] {
            client.call(&Request::Observe { observations }).unwrap();
        }
    }
    assert_eq!(team.achieve("(rested r1)")["state"], "done");
    drop(team);
    let team = Team::resume(&folder, "run");
    team.ok(&["observe", "(not (rested r1))"]);
    assert_eq!(team.achieve("(rested r1)")["robots"][0], "r1");
}

fn in_8_gb(folder: &Folder, args: &str) -> Output {
    let mut shell = Command::new("sh");
    shell.args(["-c", &format!("ulimit -v 8000000; exec \"$0\" {args}"), env!("CARGO_BIN_EXE_lamma")]);
    shell.current_dir(&folder.0).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    finish(shell.spawn().unwrap(), HANG)
}

#[test]
fn a_limited_address_space_takes_a_small_team_and_is_named_for_a_large_one() {
    let folder = warehouse("address-space", "4");
    let team = Team::at(&folder, "run");
    let out = in_8_gb(&folder, "up --world world --run-dir run");
    assert!(out.status.success(), "{out:?}");
    team.ok(&["add", "r9", "robot", "(robot-at r9 bay1)", "(empty r9)"]);
    assert_eq!(team.achieve("(robot-at r9 bay2)")["state"], "done");
    assert!(String::from_utf8_lossy(&in_8_gb(&folder, "doctor").stdout).contains("address space: limit"));

    let out = in_8_gb(&warehouse("address-space-large", "30"), "run --world world");
    assert!(!out.status.success() && String::from_utf8_lossy(&out.stderr).contains("ulimit -v"), "{out:?}");
}

#[test]
fn a_crash_while_the_manifest_is_rewritten_loses_nothing_and_a_damaged_one_is_repaired() {
    let folder = warehouse("manifest", "1");
    Team::up(&folder, &["--world", "world"]).ok(&[
        "submit",
        "--goal",
        "(empty r1)",
        "--id",
        "kept",
        "--wait",
    ]);
    let read = || std::fs::read_to_string(folder.0.join("run/standing.json")).unwrap();
    let manifest = read();
    folder.file("run/standing-pending.json", &manifest);
    folder.file("run/standing.json", "");
    assert_eq!(Team::resume(&folder, "run").mission("kept")["state"], "done");
    assert!(read() == manifest && !folder.0.join("run/standing-pending.json").exists());

    folder.file("run/standing.json", "");
    let out = output(&folder, &["up", "--run-dir", "run"]);
    assert!(
        out.status.code() == Some(20) && String::from_utf8_lossy(&out.stderr).contains("--repair"),
        "{out:?}"
    );
    assert_eq!(Team::up(&folder, &["--repair"]).mission("kept")["state"], "done");
}

#[test]
#[ignore = "long"]
fn a_team_that_fits_the_open_files_runs_and_a_larger_one_is_told_of_workers() {
    let folder = warehouse("open-files", "80");
    let run = |limit: u32, more: &str| {
        let line = format!("ulimit -n {limit}; exec \"$0\" run --world world --no-improve {more}");
        let mut shell = Command::new("sh");
        shell.args(["-c", &line, env!("CARGO_BIN_EXE_lamma")]);
        shell.current_dir(&folder.0).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        finish(shell.spawn().unwrap(), HANG)
    };
    let refused = run(775, "");
    assert!(String::from_utf8_lossy(&refused.stderr).contains("--workers auto"), "{refused:?}");
    for out in [run(776, ""), run(775, "--workers auto")] {
        assert!(out.status.success(), "{out:?}");
    }
}
