//! Teams with durations, numbers and deadlines: the small tasks in `tests/cases/teams`, each with its known result.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::tools::{Folder, json, output};

/// A folder with the files of a case.
pub fn case(name: &str, test: &str) -> Folder {
    let folder = Folder::new(&format!("{test}-{name}"));
    for file in std::fs::read_dir(format!("{}/tests/cases/teams/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
    {
        let file = file.unwrap();
        std::fs::copy(file.path(), folder.0.join(file.file_name())).unwrap();
    }
    folder
}

/// `run`, `solve` or `fault` on the folder's task.
pub fn team(folder: &Folder, command: &str, more: &[&str]) -> (i32, Value) {
    json(&output(
        folder,
        &[&[command, "--pddl", "domain.pddl", "problem.pddl", "--format", "json"], more].concat(),
    ))
}

/// `plan` or `validate` on the folder's task: the exit code and all output.
pub fn alone(folder: &Folder, command: &str, more: &[&str]) -> (i32, String) {
    let output = output(folder, &[&[command, "domain.pddl", "problem.pddl"], more].concat());
    (output.status.code().unwrap(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

/// The record's entries of one kind, without transient refusals. Whether a robot's request is still on its way when an
/// epoch ends, and is then refused as stale, is a race that any run may lose.
pub fn entries(folder: &Folder, result: &Value, kind: &str) -> Vec<Value> {
    let is_transient = |line: &Value| line["cause"] == "stale_epoch" || line["cause"] == "too_early";
    let record =
        std::fs::read_to_string(folder.0.join(result["run_dir"].as_str().unwrap()).join("record.jsonl"))
            .unwrap();
    record
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).unwrap())
        .filter(|line| line["kind"] == kind && !is_transient(line))
        .collect()
}

/// Dependent happenings are a thousandth apart.
fn is_about(makespan: f64, best: f64) -> bool {
    (best..best + 0.01).contains(&makespan)
}

#[test]
#[ignore = "long"]
fn runs_reach_the_best_makespan() {
    for (name, makespan, steps, robots) in [
        ("durative-not-spread", 20.0, 8, 4),
        ("numbers-serialise-team", 2.0, 4, 2),
        ("run-missing-distance", 17.0, 2, 1),
        ("run-needs-overlap", 8.0, 2, 2),
        ("run-number-goal", 2.0, 4, 2),
        ("duration-range", 30.0, 2, 1),
        // Without `--agent-type` this is a team of one, which meets the deadline only with two steps at once.
        ("timed-literals", 10.0, 2, 1),
    ] {
        let folder = case(name, "best");
        for command in ["run", "solve"] {
            let (code, result) = team(&folder, command, &[]);
            assert_eq!(code, 0, "{command} {name}: {result}");
            assert!(is_about(result["plan"]["makespan"].as_f64().unwrap(), makespan), "{name}: {result}");
            let actions = result["plan"]["actions"].as_array().unwrap();
            let working: BTreeSet<_> = actions.iter().map(|action| action["robot"].as_str()).collect();
            assert_eq!((actions.len(), working.len()), (steps, robots), "{name}: {result}");
        }
    }
}

#[test]
fn plans_reach_the_best_makespan() {
    for (name, best) in [
        ("continuous-drain", 8.0),
        ("duration-range", 30.0),
        ("durative-not-spread", 20.0),
        ("timed-literals", 10.0),
    ] {
        let (code, plan) = alone(&case(name, "plan"), "plan", &[]);
        let end = |line: &str| {
            let (start, duration) = (line.split_once(':')?.0, line.split_once('[')?.1.strip_suffix(']')?);
            Some(start.parse::<f64>().ok()? + duration.parse::<f64>().ok()?)
        };
        assert!(
            code == 0 && is_about(plan.lines().filter_map(end).fold(0.0, f64::max), best),
            "{name}: {plan}"
        );
    }
}

#[test]
fn a_broken_invariant_is_no_success() {
    let folder = case("run-breaks-over-all", "broken");
    let (code, result) = team(&folder, "run", &[]);
    assert!([10, 11].contains(&code), "{result}");
    assert_eq!(alone(&folder, "validate", &["untimed.plan"]).0, 1);
}

#[test]
fn other_planners_spacing_and_durations_are_valid() {
    assert_eq!(alone(&case("duration-range", "valid"), "validate", &["good.plan"]).0, 0);
    let folder = case("validate-fine-spacing", "valid");
    assert_eq!(alone(&folder, "validate", &["fine.plan", "--tolerance", "0.0001"]).0, 0);
    let (code, message) = alone(&folder, "validate", &["fine.plan"]);
    assert!(code == 1 && message.contains("too close"), "{message}");
}

#[test]
fn continuous_change_is_recorded_as_samples() {
    let folder = case("continuous-drain", "samples");
    let (_, result) = team(&folder, "run", &["--agent-type", "robot"]);
    let samples = entries(&folder, &result, "numbers");
    let charge =
        samples.iter().filter_map(|sample| sample["time"].as_f64().zip(sample["values"]["(wh r1)"].as_f64()));
    assert_eq!(charge.collect::<Vec<_>>(), [(0.0, 30.0), (8.0, 14.0)]);
}

#[test]
#[ignore = "long"]
fn kills_have_their_right_verdicts() {
    for (name, verdicts) in
        [("numbers-no-recovery", &["recovered", "unharmed"][..]), ("dead-robot-helps", &["impossible"])]
    {
        let (code, result) = team(&case(name, "kills"), "fault", &[]);
        assert!(code == 0 && result["runs"] != 0, "{name}: {result}");
        assert_eq!(
            verdicts.iter().filter_map(|v| result["verdicts"][v].as_u64()).sum::<u64>(),
            result["runs"],
            "{name}: {result}"
        );
    }
}

#[test]
fn a_failed_step_is_replanned_from_the_current_numbers() {
    let folder = case("run-number-goal", "replanned");
    let (code, result) = team(&folder, "run", &["--fault", "fail r1 at 2"]);
    assert_eq!((code, entries(&folder, &result, "refused").len()), (0, 1), "{result}");
    assert_eq!(entries(&folder, &result, "applied").len(), 4);
}

#[test]
fn a_bid_allows_for_what_the_step_itself_does_to_its_invariant() {
    for drain in ["(decrease (wh ?r) (* #t 2))", "(at start (decrease (wh ?r) 16))"] {
        let folder = Folder::new("own-invariant");
        let domain = format!(
            "(define (domain ferry) (:requirements :typing :durative-actions :numeric-fluents :continuous-effects)
             (:types robot) (:predicates (ferried)) (:functions (wh ?r - robot))
             (:durative-action cross :parameters (?r - robot) :duration (= ?duration 8)
               :condition (over all (>= (wh ?r) 5)) :effect (and {drain} (at end (ferried)))))"
        );
        folder.file("domain.pddl", &domain);
        folder.file(
            "problem.pddl",
            "(define (problem p) (:domain ferry) (:objects r1 r2 - robot) (:init (= (wh r1) 20) (= (wh r2) 21)) (:goal (ferried)))",
        );
        let (code, result) = team(&folder, "run", &["--agent-type", "robot"]);
        assert_eq!(code, 0, "{result}");
        let award = &entries(&folder, &result, "awarded")[0];
        assert_eq!(award["bids"], serde_json::json!([{"robot": "r2", "cost": 8}]), "{drain}: {award}");
    }
}
