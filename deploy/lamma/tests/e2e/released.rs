//! Files written by the releases 849a6c6 (`tests/released`), 15a6256, adcfa98, e10efd25, c88245d5, 1bc984ad, 95b9f93c,
//! 798a39da and edec5973 (below it) keep working. Those of aeeae38f are tested in `deploy/python/tests/test_released.py`.

mod outputs;
mod prefixes;

use std::path::Path;
use std::process::Command;
use std::sync::Arc;

use lamma_protocol::record::RawLine;
use lamma_team::run::spec::RunSpec;
use lamma_team::team::journals::Kept;
use lamma_team::team::machines::{arbiter_parts, coordinator_parts};
use serde_json::Value;

use crate::team::Team;
use crate::tools::{Folder, SOON, eventually, json, lamma, output, run_args};

fn fixtures(name: &str) -> Folder {
    let folder = Folder::new(name);
    let stored = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/.");
    assert!(Command::new("cp").args(["-r", stored]).arg(&folder.0).status().unwrap().success());
    folder
}

#[test]
#[ignore = "long"]
fn stored_runs_benchmarks_and_campaigns_are_read() {
    let folder = fixtures("released-files");
    for (command, prints) in [
        ("logs run", "robot24 SwitchOff(LightSwitch_1)"),
        ("top run --once", "success"),
        ("report run", "report.html"),
        ("report bench", "report.html"),
        ("report campaign", "report.html"),
        ("export run --to bt --out -", "Fridge_1"),
        ("export run --to mapddl --out task", "problem.pddl"),
        ("bench --tasks tasks.jsonl --goals-given --out again", "2 tasks"),
        ("compare bench again", "1.00"),
        ("fault replay campaign 1", "kill robot1 before 1"),
    ] {
        let out = output(&folder, &command.split(' ').collect::<Vec<_>>());
        assert!(
            out.status.success() && String::from_utf8_lossy(&out.stdout).contains(prints),
            "{command}: {out:?}"
        );
    }
}

#[test]
#[ignore = "long"]
fn a_stored_world_its_run_and_results_of_suite_2_are_read() {
    let folder = fixtures("released-worlds");
    folder.file("15a6256/one.toml", "world = 'world'\nfaults = ['kill r1 at time 2']");
    let inside = |args: &str| {
        let args = Vec::from_iter(args.split(' '));
        lamma(&folder, &args).current_dir(folder.0.join("15a6256")).output().unwrap()
    };
    for (command, prints) in [
        ("run --world world --bus inproc", "3 of 3 facts hold"),
        ("logs run", "ended: success"),
        ("report run", "report.html"),
        ("export run --to bt --out -", "Robot_1"),
        ("report suite-2", "report.html"),
        ("compare suite-2", "suite-2 repair"),
        ("fault replay suite-2 4", "kill r3 at time 10"),
    ] {
        let out = inside(command);
        assert!(
            out.status.success() && String::from_utf8_lossy(&out.stdout).contains(prints),
            "{command}: {out:?}"
        );
    }
    let old: Value = serde_json::from_str(include_str!("../released/15a6256/suite-2/results.json")).unwrap();
    let new = json(&inside("fault run one.toml --out again --format=json")).1;
    assert_same_shape(&old["cases"][3], &new["cases"][0], "case");
}

#[test]
fn state_machines_resume_from_every_prefix_of_the_stored_journals() {
    let folder = fixtures("released-journals");
    resume_from_every_prefix(&folder.0.join("run"));
}

#[test]
fn so_do_those_of_a_run_with_discovery_a_fault_and_a_job_left_out() {
    let folder = fixtures("released-discovery-journals");
    let site = folder.0.join("edec5973");
    let settings = std::fs::read_to_string(site.join("town-run/run.json")).unwrap();
    folder.file("edec5973/town-run/run.json", &settings.replace("\"/site", &format!("\"{}", site.display())));
    resume_from_every_prefix(&site.join("town-run"));
}

fn resume_from_every_prefix(run: &Path) {
    let spec = RunSpec::read(run).unwrap();
    let world = Arc::new(spec.world().unwrap());
    for role in ["simulator", "coordinator"] {
        let text = std::fs::read_to_string(run.join(format!("journal/{role}.jsonl"))).unwrap();
        // The journal of a finished run is checked and put aside, so its records are fed in here.
        let mut kept = Kept::open(&spec, run, role).unwrap();
        for line in text.lines().skip(1).filter(|line| line.ends_with('}')) {
            kept.records.push(line.split_once(' ').unwrap().1.into());
            let resumed = match role {
                "simulator" => arbiter_parts(&spec, &world, run, Some(&kept)).map(drop),
                _ => coordinator_parts(&spec, run, Some(&kept), || Ok(world.clone())).map(drop),
            };
            assert!(resumed.is_ok(), "{line}: {resumed:?}");
        }
        assert!(kept.records.len() >= 5);
    }
}

fn assert_same_shape(old: &Value, new: &Value, path: &str) {
    assert_eq!(std::mem::discriminant(old), std::mem::discriminant(new), "{path}");
    for (key, value) in old.as_object().into_iter().flatten() {
        assert_same_shape(value, &new[key], &format!("{path}.{key}"));
    }
    if let Some(first) = old.get(0) {
        assert_same_shape(first, &new[0], path);
    }
}

#[test]
#[ignore = "long"]
fn a_result_keeps_the_released_keys() {
    let folder = Folder::new("released-keys");
    let args = run_args("Open the fridge, then switch off the light", "robot23,robot24,robot1", &[]);
    let old = serde_json::from_str(include_str!("../released/run/result.json")).unwrap();
    assert_same_shape(&old, &json(&output(&folder, &args)).1, "result");
}

#[test]
#[ignore = "long"]
fn stored_runs_with_constraints_and_deadlines_are_read() {
    let folder = fixtures("released-constraints");
    for (command, prints) in [
        ("run --world world --bus inproc", "4 of 4 facts hold"),
        ("logs run", "ended: success"),
        ("report run", "report.html"),
        ("export run --to bt --out -", "tote4"),
        ("logs ward-run", "ended: success"),
        ("top ward-run --once", "success"),
        ("report ward-run", "report.html"),
        ("export ward-run --to bt --out -", "theatre"),
        ("export ward-run --to mapddl --out task", "problem.pddl"),
        ("logs team", "tote9"),
        ("report ward-team", "report.html"),
    ] {
        let args = Vec::from_iter(command.split(' '));
        let out = lamma(&folder, &args).current_dir(folder.0.join("adcfa98")).output().unwrap();
        assert!(
            out.status.success() && String::from_utf8_lossy(&out.stdout).contains(prints),
            "{command}: {out:?}"
        );
    }
}

#[test]
fn a_stopped_team_resumes_with_its_added_robot_and_its_open_mission() {
    let folder = fixtures("released-team");
    let team = Team::resume(&folder, "adcfa98/team");
    assert_eq!(team.mission("first")["state"], "done");
    team.ok(&["join", "r5"]);
    let open = team.until_done("open");
    assert_eq!(open["robots"][0], "r5");
    assert!(team.refused(&["submit", "--goal", "(tote-at tote3 bay1)"]).contains("tote3"));
}

/// `r1` has been in the lab, which it may enter once, and in the store, which it must visit before the theatre. The journal
/// of `ward-team` has the steps that did so, that of `clinic-team` ends in a snapshot.
#[test]
#[ignore = "long"]
fn stopped_teams_keep_their_deadlines_and_what_their_constraints_have_seen() {
    let folder = fixtures("released-monitors");
    for name in ["adcfa98/ward-team", "adcfa98/clinic-team"] {
        let team = Team::resume(&folder, name);
        team.ok(&["observe", "(not (door hall store))"]);
        team.ok(&["join", "r1"]);
        team.ok(&["join", "r2"]);
        assert_eq!(team.until_done("spoken")["deadline_ms"], 30_000, "{name}");
        for forbidden in ["(in r1 lab)", "(in r2 office)"] {
            assert_eq!(team.achieve(forbidden)["state"], "blocked", "{name}: {forbidden}");
        }
        assert_eq!(team.achieve("(in r2 lab)")["state"], "done", "{name}");
    }
}

#[test]
#[ignore = "long"]
fn an_imported_world_a_run_with_hidden_state_and_a_ranking_are_read() {
    let folder = fixtures("released-hidden");
    let inside = |command: &str| {
        let args = Vec::from_iter(command.split(' '));
        lamma(&folder, &args).current_dir(folder.0.join("e10efd25")).output().unwrap()
    };
    for (command, prints) in [
        ("show --world imported", "14 places with limited capacity"),
        ("run --world imported --bus inproc", "3 of 3 facts hold"),
        ("run --world hidden --bus inproc", "2 of 2 facts hold"),
        ("logs hidden-run", "the team has seen something"),
        ("top hidden-run --once", "success"),
        ("report hidden-run", "report.html"),
        ("export hidden-run --to bt --out -", "tote2"),
        ("logs ranking/runs/run-4", "ended: success"),
        ("logs team", "mission asked needs_clarification"),
        ("report team", "report.html"),
        ("fault rank ranking/ranked-campaign.toml --deadline 12 --out again", "hungarian"),
    ] {
        let out = inside(command);
        assert!(
            out.status.success() && String::from_utf8_lossy(&out.stdout).contains(prints),
            "{command}: {out:?}"
        );
    }
    let [old, new] = ["ranking", "again"].map(|name| {
        let file = std::fs::read(folder.0.join("e10efd25").join(name).join("ranking.json")).unwrap();
        serde_json::from_slice::<Value>(&file).unwrap()
    });
    assert_same_shape(&old, &new, "ranking");
}

#[test]
fn a_stopped_team_keeps_its_pause_its_rules_its_question_and_its_series() {
    let folder = fixtures("released-paused");
    let team = Team::resume(&folder, "e10efd25/team");
    let status = team.ok(&["status"]);
    assert_eq!(status["paused"], true);
    assert_eq!([&status["rules"][0]["id"], &status["rules"][1]["id"]], ["wet-floor", "clear-bay"]);
    assert_eq!(team.mission("open")["state"], "queued");
    assert_eq!(team.mission("round/1")["state"], "done");
    assert_eq!(team.mission("round")["every_ms"], 3_600_000);
    assert_eq!(team.mission("asked")["readings"][0]["goal"][0], "(tote-at tote2 bay4)");

    team.ok(&["resume"]);
    team.until_done("open");
    team.ok(&["answer", "asked", "1"]);
    team.until_done("asked");
    team.ok(&["cancel", "round"]);
    for forbidden in ["(robot-at r1 bay9)", "(tote-at tote2 bay1)"] {
        assert_eq!(team.achieve(forbidden)["state"], "blocked", "{forbidden}");
    }
}

#[test]
fn a_stopped_team_keeps_its_series_its_stay_and_its_hold() {
    let folder = fixtures("released-held");
    let team = Team::resume(&folder, "c88245d5/team");
    eventually(SOON, "r1 stays and r2 is held", || {
        let robots = team.ok(&["status"])["robots"].take();
        (robots[0]["state"] == "staying" && robots[1]["hold"] == "held").then_some(())
    });
    assert_eq!(team.mission("round/1")["state"], "done");
    assert_eq!(team.mission("round")["times"], 2);
    assert_ne!(team.mission("open")["state"], "done");

    team.ok(&["resume", "r2"]);
    team.until_done("open");
    assert_eq!(team.mission("guard")["state"], "running");
    team.ok(&["cancel", "guard"]);
    assert_eq!(team.achieve("(at r1 bay1)")["state"], "done");
}

#[test]
fn a_stopped_household_team_keeps_its_question_and_its_mission_with_an_instrument() {
    let folder = fixtures("released-household");
    let team = Team::resume(&folder, "1bc984ad/team");
    assert_eq!(team.mission("first")["state"], "done");
    assert_eq!(team.mission("asked")["state"], "needs_clarification");
    assert_eq!(team.mission("open")["state"], "queued");

    team.ok(&["resume"]);
    team.until_done("open");
    drop(team);
    let log = std::fs::read_to_string(folder.0.join("1bc984ad/team/record.jsonl")).unwrap();
    let starts_microwave = |line: &str| {
        let entry: Value = serde_json::from_str(line).unwrap();
        entry["kind"] == "applied" && entry["action"] == "SwitchOn" && entry["args"][0] == "Microwave_1"
    };
    assert!(log.lines().any(starts_microwave));
}

#[test]
fn a_stored_study_is_read_and_keeps_its_runs_and_columns() {
    check_study("c88245d5", 8);
}

#[test]
fn a_stored_study_with_arrivals_is_read_and_keeps_its_runs_and_columns() {
    check_study("1bc984ad", 4);
}

#[test]
fn a_stored_study_with_a_deferring_allocator_is_read_and_keeps_its_runs_and_columns() {
    check_study("95b9f93c", 4);
}

#[test]
fn a_stored_study_of_a_task_file_is_read_and_keeps_its_runs_and_columns() {
    check_study("edec5973", 4);
}

#[test]
#[ignore = "long"]
fn a_run_of_a_given_plan_and_a_world_that_restores_are_read() {
    let folder = fixtures("released-given-plan");
    let inside = |command: &str| {
        let args = Vec::from_iter(command.split(' '));
        lamma(&folder, &args).current_dir(folder.0.join("95b9f93c")).output().unwrap()
    };
    for (command, prints) in [
        ("logs run", "ended: success"),
        ("top run --once", "success"),
        ("report run", "report.html"),
        ("export run --to bt --out -", "open-gate"),
        ("logs team", "mission first done"),
        ("report team", "report.html"),
    ] {
        let out = inside(command);
        assert!(
            out.status.success() && String::from_utf8_lossy(&out.stdout).contains(prints),
            "{command}: {out:?}"
        );
    }
    let stored = RunSpec::read(&folder.0.join("95b9f93c/run"))
        .unwrap()
        .options
        .coordinator
        .given_plan
        .clone()
        .unwrap();
    assert_eq!(stored.text, include_str!("../released/95b9f93c/given.plan"));
    let old: Value = serde_json::from_str(include_str!("../released/95b9f93c/run/result.json")).unwrap();
    let (code, new) = json(&inside("run --world depot --execute-plan given.plan --bus inproc --format json"));
    assert_eq!((code, &new["plan"]["actions"]), (0, &old["plan"]["actions"]));
    let (code, tidy) = json(&inside("run --world depot --bus inproc --format json"));
    assert_eq!((code, &tidy["tidy"]["restored"][0]), (0, &"(not (open cage))".into()), "{tidy:#}");
}

/// The team was stopped after `r1` had opened the gate.
#[test]
fn a_stopped_team_restores_what_its_open_mission_has_changed() {
    let folder = fixtures("released-ledger");
    let team = Team::resume(&folder, "95b9f93c/team");
    assert_eq!(team.mission("first")["state"], "done");
    team.ok(&["resume"]);
    assert_eq!(team.until_done("open")["tidy"]["restored"][0], "(not (open cage))");
}

#[test]
#[ignore = "long"]
fn a_site_file_its_generated_world_and_a_ranking_run_again() {
    let folder = fixtures("released-site");
    let inside = |command: &str| {
        let args = Vec::from_iter(command.split(' '));
        lamma(&folder, &args).current_dir(folder.0.join("798a39da")).output().unwrap()
    };
    for (command, prints) in [
        ("run --world farm --bus inproc --effort quick", "3 of 3 jobs"),
        ("new --world farm --site farm.toml", "3 places, 2 robots and 2 jobs"),
        ("run --world farm --bus inproc --effort quick", "2 of 2 jobs"),
        ("top outage-run --once", "success"),
        ("fault rank ranking/ranked-campaign.toml --deadline 12 --out again", "hungarian"),
        ("scale --world warehouse --agents 1,2 --repeats 1 --out larger -- --effort=quick", "bottleneck"),
    ] {
        let out = inside(command);
        assert!(
            out.status.success() && String::from_utf8_lossy(&out.stdout).contains(prints),
            "{command}: {out:?}"
        );
    }
    let read = |file: &str| {
        serde_json::from_slice::<Value>(&std::fs::read(folder.0.join("798a39da").join(file)).unwrap())
            .unwrap()
    };
    assert_same_shape(&read("ranking/ranking.json"), &read("again/ranking.json"), "ranking");
    assert_same_shape(&read("scale/results.json"), &read("larger/results.json"), "scale");
    let in_place = inside("fault rank ranking/ranked-campaign.toml --deadline 12 --out ranking");
    assert!(in_place.status.success(), "{in_place:?}");
}

#[test]
fn a_stopped_team_of_a_site_keeps_its_alarm_and_its_open_mission() {
    let folder = fixtures("released-alarm");
    let team = Team::resume(&folder, "798a39da/team");
    let alarm = || team.ok(&["status"])["alarms"][0].clone();
    let raised = eventually(SOON, "the alarm is shown", || Some(alarm()).filter(Value::is_object));
    assert_eq!([&raised["cause"], &raised["subject"]], ["stranded", "kite"]);
    assert_eq!(team.mission("first")["state"], "done");
    assert_eq!(team.mission("open")["state"], "queued");

    team.ok(&["resume"]);
    team.until_done("open");
    team.ok(&["observe", "(= (charge kite) 100)"]);
    eventually(SOON, "the alarm ends", || alarm().is_null().then_some(()));
}

#[test]
#[ignore = "long"]
fn a_site_with_rewards_discovery_and_written_names_runs_again() {
    let folder = fixtures("released-discovery");
    let inside =
        |args: &[&str]| lamma(&folder, args).current_dir(folder.0.join("edec5973")).output().unwrap();
    let old: Value = serde_json::from_str(include_str!("../released/edec5973/town-run/result.json")).unwrap();
    let jobs = |result: &Value| {
        let jobs = result["jobs"].as_array().unwrap().iter();
        Vec::from_iter(jobs.map(|job| ["name", "state", "reward"].map(|key| job[key].clone())))
    };
    let run = [
        "run",
        "--world=town",
        "--bus=inproc",
        "--effort=quick",
        "--format=json",
        "--fault=kill Zoë at time 40",
    ];
    for is_regenerated in [false, true] {
        if is_regenerated {
            let made = inside(&["new", "--world=town", "--site=town.toml"]);
            assert!(made.status.success(), "{made:?}");
        }
        let (code, new) = json(&inside(&run));
        assert_eq!((code, jobs(&new)), (0, jobs(&old)), "{new:#}");
    }
}

#[test]
fn a_stopped_team_with_written_names_keeps_its_rule_and_its_open_mission() {
    let folder = fixtures("released-names");
    let team = Team::resume(&folder, "edec5973/team");
    assert_eq!(team.mission("first")["state"], "done");
    assert_eq!(team.mission("open")["state"], "queued");

    team.ok(&["resume"]);
    assert_eq!(team.until_done("open")["robots"][0], "jurgen");
    assert_eq!(team.achieve("(robot-at zoe cafe-nord)")["state"], "blocked");
    let status = output(&folder, &["status", "--run=edec5973/team"]);
    assert!(String::from_utf8_lossy(&status.stdout).contains("Jürgen"), "{status:?}");
}

/// Recorded from a scripted server. Its lines do not store their question.
#[test]
#[ignore = "long"]
fn a_cassette_of_version_8_ends_as_it_did_also_with_other_prompts() {
    let folder = fixtures("released-questions");
    let replay =
        ["--bus=inproc", "--allocator=lm", "--combiner=lm", "--lm=replay:95b9f93c/cassette.jsonl.gz"];
    for prompts in [&[][..], &["--lm-prompts=1bc984ad/prompts"]] {
        let said = "Put the tomato in the fridge and switch off the light";
        let mut args = run_args(said, "robot1,robot2", &[&replay[..], prompts].concat());
        args[0] = "solve";
        let (code, result) = json(&output(&folder, &args));
        let found = (code, result["model"]["requests"].as_u64(), result["plan"]["length"].as_u64());
        assert_eq!(found, (0, Some(4), Some(7)), "{result:#}");
        assert!(prompts.is_empty() || result["deviations"][0]["code"] == "prompt-changed", "{result:#}");
    }
}

fn check_study(release: &str, runs: usize) {
    let folder = fixtures("released-study");
    let archive = format!("{release}/study.tar.gz");
    assert!(Command::new("tar").args(["xzf", &archive]).current_dir(&folder.0).status().unwrap().success());
    let table = || std::fs::read_to_string(folder.0.join("study/runs.csv")).unwrap();
    let stored = table();
    for (command, prints) in [
        ("report study", "report.html"),
        ("logs study/runs/run-3", "ended: success"),
        (&format!("study {release}/study.toml --out study"), &format!("All {runs} runs completed")),
    ] {
        let out = output(&folder, &Vec::from_iter(command.split(' ')));
        assert!(
            out.status.success() && String::from_utf8_lossy(&out.stdout).contains(prints),
            "{command}: {out:?}"
        );
    }
    // The times on the clock show that no run was made again.
    let rewritten = table();
    assert_eq!(rewritten.lines().count(), stored.lines().count());
    assert!(rewritten.lines().zip(stored.lines()).all(|(new, old)| new.starts_with(old)), "{rewritten}");
}

/// Recorded from SmolLM3-3B. Today's checks accept some answers that were sent back then. The fifth task therefore gets as
/// far as a question that was never asked, and the tenth has another sub-task than its recorded allocation.
#[test]
#[ignore = "long"]
fn a_cassette_of_version_6_is_replayed() {
    let folder = fixtures("released-cassette");
    let command = "bench --tasks c88245d5/tasks.jsonl --lm replay:c88245d5/cassette.jsonl.gz --lm-max-tokens 1000 \
                   --allocator lm --combiner lm --fall-back --format json";
    let (_, result) = json(&output(&folder, &Vec::from_iter(command.split(' '))));
    let outcomes = result["tasks"].as_array().unwrap().iter().map(|task| task["outcome"].as_str().unwrap());
    assert_eq!(
        Vec::from_iter(outcomes).join(" "),
        "success success success success error success goal_not_reached success success success success success"
    );
    assert_eq!(result["model"]["requests"], 37);
}

/// Recorded from SmolLM3-3B. The prompt files must make the very prompts that the cassette has.
#[test]
#[ignore = "long"]
fn a_cassette_and_the_prompt_files_of_version_7_end_as_they_did() {
    let folder = fixtures("released-prompts");
    let command = "bench --tasks 1bc984ad/tasks.jsonl --lm replay:1bc984ad/cassette.jsonl.gz --lm-max-tokens 1000 \
                   --lm-prompts 1bc984ad/prompts --allocator lm --combiner lm --format json";
    let (_, result) = json(&output(&folder, &Vec::from_iter(command.split(' '))));
    assert_eq!(result["table"]["all"]["sr"], 1.0, "{result:#}");
    assert_eq!(result["model"]["requests"], 36);
    assert!(!result.to_string().contains("prompt-changed"), "{result:#}");
}

/// Recorded from a scripted server, in runs with the second reader.
#[test]
#[ignore = "long"]
fn the_second_reader_accepts_what_it_accepted_in_version_7() {
    let folder = fixtures("released-second-reader");
    for instruction in ["Toast the bread", "Heat the potato in the microwave"] {
        let mut args =
            run_args(instruction, "robot1", &["--bus=inproc", "--lm=replay:1bc984ad/scripted.jsonl.gz"]);
        args[0] = "solve";
        let (code, result) = json(&output(&folder, &args));
        assert_eq!((code, &result["deviations"]), (0, &serde_json::json!([])), "{result:#}");
    }
}

/// A key that a release lacked is read as `null`.
fn without_nulls(value: &serde_json::Value) -> serde_json::Value {
    use serde_json::Value;
    match value {
        Value::Array(items) => items.iter().map(without_nulls).collect(),
        Value::Object(fields) => fields
            .iter()
            .filter(|(_, it)| !it.is_null())
            .map(|(key, it)| (key.clone(), without_nulls(it)))
            .collect(),
        other => other.clone(),
    }
}

#[test]
fn every_stored_event_is_read_with_all_its_keys() {
    let mut open = vec![Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released")];
    let mut events = 0;
    while let Some(folder) = open.pop() {
        open.extend(folder.read_dir().unwrap().map(|file| file.unwrap().path()).filter(|path| path.is_dir()));
        let Ok(log) = std::fs::read_to_string(folder.join("record.jsonl")) else { continue };
        for text in log.lines() {
            let line = RawLine::new(text).expect(text);
            let mut typed = serde_json::to_value(line.entry().expect(text)).unwrap();
            (typed["t"], typed["by"]) = (line.t.into(), line.by.as_ref().into());
            for (key, stored) in line.json().unwrap().as_object().unwrap() {
                assert_eq!(without_nulls(&typed[key]), without_nulls(stored), "{key} in {text}");
            }
            events += 1;
        }
    }
    assert!(events > 1_000, "{events}");
}
