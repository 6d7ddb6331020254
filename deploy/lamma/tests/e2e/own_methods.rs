//! The user's own allocator and planner, and what becomes of commands that fail.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use crate::team::Team;
use crate::tools::{Folder, HANG, README, eventually, json, output, processes_of, run_args};

/// Gives every job to its bidder with the last name, which no built-in method would, and keeps both lines.
pub const LAST_BIDDER: &str = r#"
import json, sys
for line in sys.stdin:
    robots = {}
    for job in json.loads(line)["jobs"]:
        robots.setdefault(max(job["bids"]), []).append(job["id"])
    answer = json.dumps({"type": "assignment", "robots": robots})
    with open("lines.jsonl", "a") as log:
        log.write(f"[{line.strip()}, {answer}]\n")
    print(answer)
"#;
const LAST: &str = "command:python3 last.py";

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").canonicalize().unwrap()
}

/// A folder with the world `site` and the allocator `last.py`.
fn site(example: &str, robots: usize, goals: usize) -> Folder {
    let folder = Folder::new("own-methods");
    let size = [format!("--robots={robots}"), format!("--goals={goals}")];
    assert!(
        output(&folder, &["new", "--world", "site", "--example", example, &size[0], &size[1]])
            .status
            .success()
    );
    folder.file("last.py", LAST_BIDDER);
    folder
}

fn run(folder: &Folder, more: &[&str]) -> (i32, Value) {
    json(&output(folder, &[&["run", "--world", "site", "--format", "json"], more].concat()))
}

fn example(name: &str) -> String {
    let package = root().join("deploy/python").display().to_string();
    format!("command:PYTHONPATH='{package}' python3 -B '{package}/examples/{name}_allocator.py'")
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().unwrap().iter()
}

fn text(value: &Value) -> String {
    value.as_str().unwrap().to_owned()
}

/// Each request that `last.py` got, with its answer.
fn exchanges(folder: &Folder) -> Vec<(Value, Value)> {
    let lines = fs::read_to_string(folder.0.join("lines.jsonl")).unwrap();
    lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// For the first object of each job's goal: the robot of its latest assignment.
fn assigned(folder: &Folder) -> BTreeMap<String, String> {
    let mut robots = BTreeMap::new();
    for (request, answer) in exchanges(folder) {
        for (robot, ids) in answer["robots"].as_object().unwrap() {
            for job in items(&request["jobs"]).filter(|job| items(ids).any(|id| *id == job["id"])) {
                robots.insert(text(&job["goal"][0]).split([' ', ')']).nth(1).unwrap().into(), robot.clone());
            }
        }
    }
    robots
}

/// The robots of the steps that name an object, in their order.
fn handlers(result: &Value, object: &str) -> Vec<String> {
    let names_it = |step: &&Value| items(&step["args"]).any(|arg| arg == object);
    items(&result["plan"]["actions"]).filter(names_it).map(|step| text(&step["robot"])).collect()
}

fn assert_assignment_is_kept(folder: &Folder, result: &Value, jobs: usize) {
    let assigned = assigned(folder);
    assert_eq!(assigned.len(), jobs);
    for (object, robot) in assigned {
        assert_eq!(BTreeSet::from_iter(handlers(result, &object)), [robot].into(), "{object}");
    }
}

fn assert_gives_up((code, result): (i32, Value), command: &str, why: &str) {
    let reason = result["reason"].as_str().unwrap_or_default();
    assert_eq!((code, &result["plan"]["length"]), (11, &0.into()), "{command}: {result}");
    assert!(reason.contains(command) && reason.contains(why), "{reason:?} lacks {command:?} or {why:?}");
}

fn assert_no_process_is_left(folder: &Folder) {
    eventually(HANG / 60, "the end of all processes", || processes_of(folder).is_empty().then_some(()));
}

#[test]
#[ignore = "needs Python"]
fn the_assignment_is_kept_with_traffic_and_with_durations() {
    for example in ["warehouse", "traffic", "hospital"] {
        let folder = site(example, 4, 5);
        let (code, result) = run(&folder, &["--allocator", LAST]);
        assert_eq!((code, &result["plan"]["allocator"]), (0, &LAST.into()), "{example}: {result}");
        assert_assignment_is_kept(&folder, &result, 5);
    }
}

#[test]
#[ignore = "long"]
fn the_assignment_is_kept_where_the_scheduler_knows_no_structure() {
    let folder = Folder::new("own-methods");
    folder.file("last.py", LAST_BIDDER);
    let (code, result) = json(&output(&folder, &run_args(README, "3", &["--allocator", LAST])));
    assert_eq!(code, 0, "{result}");
    let workers = BTreeSet::from_iter(items(&result["plan"]["actions"]).map(|step| text(&step["robot"])));
    assert_eq!(workers, assigned(&folder).into_values().collect());
}

#[test]
#[ignore = "needs Python"]
fn the_allocator_is_asked_again_after_a_fault() {
    let folder = site("traffic", 3, 3);
    let (code, result) = run(&folder, &["--allocator", LAST, "--fault", "kill r3 before 2"]);
    assert_eq!(code, 0, "{result}");
    let offered = |(request, _): &(Value, Value)| items(&request["robots"]).count();
    assert_eq!(Vec::from_iter(exchanges(&folder).iter().map(offered)), [3, 2]);
    for (tote, robot) in assigned(&folder) {
        assert_eq!((handlers(&result, &tote).last(), robot.as_str()), (Some(&robot), "r2"));
    }
}

#[test]
#[ignore = "needs Python"]
fn both_examples_share_the_work_of_fifty_robots() {
    let folder = site("warehouse", 50, 60);
    for name in ["greedy", "hungarian"] {
        let args =
            ["solve", "--world", "site", "--format=json", "--workers=2", "--allocator", &example(name)];
        let (code, result) = json(&output(&folder, &args));
        assert_eq!(code, 0, "{name}: {result}");
        let workers = BTreeSet::from_iter(items(&result["plan"]["actions"]).map(|step| text(&step["robot"])));
        assert!(workers.len() >= 25, "{name}: {workers:?}");
    }
}

#[test]
#[ignore = "needs Python"]
fn the_hungarian_example_finds_the_cheapest_matching() {
    let check = "
from itertools import permutations
from random import Random
from hungarian_allocator import match
for seed in range(500):
    random = Random(seed)
    cost = [[random.randint(0, 9) for _ in range(5)] for _ in range(random.randint(1, 5))]
    least = min(sum(map(list.__getitem__, cost, columns)) for columns in permutations(range(5), len(cost)))
    matched = match(cost)
    assert sorted(matched.values()) == list(range(len(cost))), cost
    assert sum(cost[row][column] for column, row in matched.items()) == least, cost
";
    let mut python = Command::new("python3");
    python
        .args(["-B", "-c", check])
        .env("PYTHONPATH", "..")
        .current_dir(root().join("deploy/python/examples"));
    let out = python.output().unwrap();
    assert!(out.status.success(), "{out:?}");
}

#[test]
#[ignore = "needs Python"]
fn an_allocator_that_fails_is_named_and_nothing_stands_in_for_it() {
    let folder = site("warehouse", 2, 2);
    let answer = |lists: &str| format!(r#"read x; echo '{{"type": "assignment", "robots": {lists}}}'"#);
    let cases = [
        ("no-such-allocator".into(), "command not found"),
        ("python3 -c '1 / 0'".into(), "ZeroDivisionError"),
        ("echo hello".into(), "answered `hello`"),
        ("cat /dev/zero".into(), "a line of more than"),
        (answer(r#"{"r9": ["j1", "j2"]}"#), "the robot `r9`"),
        (answer(r#"{"r1": ["j1", "j2", "j3"]}"#), "the job `j3`"),
        (answer(r#"{"r1": ["j1", "j2", "j1"]}"#), "twice"),
        (answer(r#"{"r1": ["j1"]}"#), "to any robot"),
    ];
    for (command, why) in cases {
        assert_gives_up(run(&folder, &["--allocator", &format!("command:{command}")]), &command, why);
    }
    assert_eq!(
        output(&folder, &["run", "--world", "site", "--allocator", "command:"]).status.code(),
        Some(20)
    );
}

#[test]
fn a_job_for_a_robot_without_a_bid_is_refused() {
    // Only the cart can move a unit.
    let folder = site("assembly", 4, 1);
    let command = r#"read x; echo '{"type": "assignment", "robots": {"arm1": ["j1"]}}'"#;
    assert_gives_up(run(&folder, &["--allocator", &format!("command:{command}")]), command, "did not bid");
}

#[test]
#[ignore = "long"]
fn commands_that_hang_are_ended_with_their_children() {
    let folder = site("warehouse", 2, 2);
    let script = folder.file("hang.sh", "tail -f \"$0\" >/dev/null & wait");
    let allocator = format!("command:sh {script}");
    assert_gives_up(
        run(&folder, &["--time-limit=12", "--allocator", &allocator]),
        &script,
        "not answer within",
    );
    let planner = "sh hang.sh {domain} {problem} {plan}";
    assert_gives_up(run(&folder, &["--time-limit=12", "--planner", planner]), planner, "not answer within");
    assert_no_process_is_left(&folder);
}

#[test]
#[ignore = "needs Python"]
fn a_standing_team_keeps_both_commands_when_it_is_resumed() {
    let folder = site("warehouse", 2, 2);
    let planner = built_in_planner(&folder);
    let problem = fs::read_to_string(folder.0.join("site/problem.pddl")).unwrap();
    let goals = problem.split("(:goal").nth(1).unwrap().split("(tote-at ").skip(1);
    let goals = Vec::from_iter(goals.map(|rest| format!("(tote-at {})", rest.split(')').next().unwrap())));
    let team = Team::up(&folder, &["--world", "site", "--allocator", LAST, "--planner", &planner]);
    assert_eq!(team.achieve(&goals[0])["state"], "done");
    drop(team);
    fs::remove_file(folder.0.join("lines.jsonl")).unwrap();
    fs::remove_file(folder.0.join("plans.txt")).unwrap();
    let team = Team::resume(&folder, "run");
    let mission = team.achieve(&goals[1]);
    assert_eq!(mission["state"], "done");
    assert_eq!(
        Vec::from_iter(items(&mission["robots"]).map(text)),
        Vec::from_iter(assigned(&folder).into_values())
    );
    assert!(!planned_steps(&folder).is_empty());
}

#[test]
#[ignore = "needs Python"]
fn experiments_take_and_record_both_options() {
    let folder = site("warehouse", 2, 2);
    let planner = built_in_planner(&folder);
    let own = ["--allocator", LAST, "--planner", &planner];
    let recorded = serde_json::json!([format!("--allocator {LAST}"), format!("--planner {planner}")]);
    let results = |args: &[&str], out: &str| -> Value {
        let done = output(&folder, &[args, &own, &["--out", out]].concat());
        assert!(done.status.success(), "{done:?}");
        assert!(fs::remove_file(folder.0.join("lines.jsonl")).is_ok(), "{out}: the allocator was not asked");
        serde_json::from_slice(&fs::read(folder.0.join(out).join("results.json")).unwrap()).unwrap()
    };
    let faults = results(&["fault", "--world", "site", "--fault", "kill r2 before 2"], "faults");
    assert_eq!(
        (&faults["subjects"][0]["options"], &faults["cases"][0]["verdict"]),
        (&recorded, &"recovered".into())
    );
    assert!(output(&folder, &["fault", "replay", "faults", "1"]).status.success());
    assert!(fs::remove_file(folder.0.join("lines.jsonl")).is_ok(), "the replay has not asked the allocator");
    let scale = results(&["scale", "--world", "site", "--agents=2", "--repeats=1"], "scale");
    assert_eq!(scale["options"][0], format!("--allocator={LAST}"));
    let bench = results(&["bench", "--generated=1", "--scene=FloorPlan6", "--goals-given"], "bench");
    assert_eq!(bench["tasks"][0]["plan"]["allocator"], LAST);
    let table = output(&folder, &["compare", "bench"]).stdout;
    assert!(String::from_utf8_lossy(&table).contains(LAST));
    let compared = |more: &[&str]| output(&folder, &[&["compare", "faults", "--format=json"], more].concat());
    assert_eq!(crate::tools::json(&compared(&own)).1["own_methods"]["faults"], recorded);
    assert_eq!(compared(&["--allocator", "command:other"]).status.code(), Some(20));
}

/// A planner that is `lamma plan`, and adds each of its plans to `plans.txt`.
fn built_in_planner(folder: &Folder) -> String {
    let (lamma, log) = (env!("CARGO_BIN_EXE_lamma"), folder.0.join("plans.txt"));
    let script = format!("'{lamma}' plan \"$1\" \"$2\" | grep '^(' | tee -a '{}' >\"$3\"", log.display());
    folder.file("plan.sh", &script);
    "sh plan.sh {domain} {problem} {plan}".into()
}

fn planned_steps(folder: &Folder) -> BTreeSet<String> {
    fs::read_to_string(folder.0.join("plans.txt")).unwrap().lines().map(String::from).collect()
}

fn steps(result: &Value) -> Vec<String> {
    let step = |step: &Value| {
        let words = [&step["action"], &step["robot"]].into_iter().chain(items(&step["args"]));
        format!("({})", Vec::from_iter(words.map(text)).join(" "))
    };
    items(&result["plan"]["actions"]).map(step).collect()
}

#[test]
fn every_step_is_one_that_the_planner_wrote() {
    let folder = site("warehouse", 2, 3);
    let planner = built_in_planner(&folder);
    // A path with such characters must reach the planner as it is.
    let (code, result) = run(&folder, &["--planner", &planner, "--run-dir", "a b;$(c) '{plan}"]);
    assert_eq!((code, &result["plan"]["planners"][0]), (0, &planner.into()), "{result}");
    assert!(BTreeSet::from_iter(steps(&result)).is_subset(&planned_steps(&folder)), "{result}");
}

#[test]
#[ignore = "long"]
fn no_plan_is_no_proof_and_concerns_only_that_robot() {
    let folder = site("warehouse", 2, 2);
    let nothing = "true {domain} {problem} {plan}";
    assert_gives_up(run(&folder, &["--planner", nothing]), nothing, "found no plan");
    let (code, result) = run(&folder, &["--planner", &format!("r2={nothing}")]);
    assert_eq!(code, 0, "{result}");
    assert!(items(&result["plan"]["actions"]).all(|step| step["robot"] == "r1"), "{result}");
}

#[test]
#[ignore = "long"]
fn fast_downwards_statuses_for_no_plan_cost_only_that_robots_bid() {
    let folder = site("warehouse", 2, 2);
    let ending = |status: u8| format!("r1=sh -c 'exit {status}' sh {{domain}} {{problem}} {{plan}}");
    for status in [13, 23] {
        let (code, result) = run(&folder, &["--planner", &ending(status)]);
        assert_eq!(code, 0, "{result}");
    }
    assert_gives_up(run(&folder, &["--planner", &ending(33)]), "exit 33", "status 33 without a plan");
}

#[test]
fn an_anytime_planner_is_ended_and_its_last_complete_plan_is_the_bid() {
    let folder = Folder::new("own-methods-anytime");
    fs::create_dir(folder.0.join("site")).unwrap();
    folder.file(
        "site/domain.pddl",
        "(define (domain lamp) (:requirements :typing) (:types robot) (:predicates (lit))
           (:action switch :parameters (?r - robot) :effect (lit)))",
    );
    folder.file(
        "site/problem.pddl",
        "(define (problem p) (:domain lamp) (:objects r1 - robot) (:init) (:goal (lit)))",
    );
    folder.file("anytime.sh", r#"echo "(switch r1)" >"$3.1"; printf "(swi" >"$3.2"; exec sleep 600"#);
    let (code, result) =
        run(&folder, &["--time-limit=12", "--planner", "sh anytime.sh {domain} {problem} {plan}"]);
    assert_eq!(code, 0, "{result}");
    assert_no_process_is_left(&folder);
}

#[test]
#[ignore = "long"]
fn compared_allocators_have_one_reference_for_each_case() {
    let folder = site("warehouse", 3, 6);
    let mut makespans = Vec::new();
    for (out, options) in [("built-in", &[][..]), ("last", &["--allocator", LAST])] {
        let args =
            ["fault", "--world", "site", "--fault", "kill r1 at time 3", "--out", out, "--format", "json"];
        let (code, result) = json(&output(&folder, &[&args, options].concat()));
        assert_eq!(code, 0, "{result}");
        makespans.push(result["cases"][0]["makespan"].as_f64().unwrap());
    }
    let (_, compared) = json(&output(&folder, &["compare", "built-in", "last", "--format", "json"]));
    let shown =
        |row: usize| compared["rows"][row]["scores"]["makespan_by_clairvoyant"]["mean"].as_f64().unwrap();
    let ratio = makespans[1] / makespans[0];
    assert!(ratio > 1.3 && (shown(1) / shown(0) - ratio).abs() < 0.01, "{makespans:?}: {compared}");
}

#[test]
#[ignore = "long"]
fn a_planner_that_fails_is_named_and_nothing_stands_in_for_it() {
    let folder = site("warehouse", 2, 2);
    let script = |text: &str| format!("sh -c '{text}' sh {{domain}} {{problem}} {{plan}}");
    let cases = [
        ("no-such-planner {domain} {problem} {plan}".into(), "could not be started"),
        (script("echo sorry; exit 3"), "status 3 without a plan; its last message: sorry"),
        (script("kill -KILL $$"), "killed by signal 9"),
        (script(r#"echo "((" >"$3""#), "not a plan"),
        (script(r#"echo "(fly r1)" >"$3""#), "not valid"),
        (script(r#"head -c 2000000 /dev/zero >"$3""#), "a plan of more than"),
    ];
    for (command, why) in cases {
        assert_gives_up(run(&folder, &["--planner", &format!("r1={command}")]), &command, why);
    }
    for (value, why) in
        [("p {domain} {problem}", "is missing {plan}"), ("r9=p {domain} {problem} {plan}", "no robot `r9`")]
    {
        let out = output(&folder, &["run", "--world", "site", "--planner", value]);
        assert!(
            out.status.code() == Some(20) && String::from_utf8_lossy(&out.stderr).contains(why),
            "{out:?}"
        );
    }
}

/// The command of Fast Downward.
fn fast_downward() -> String {
    // Importing the package would need Unified Planning.
    let find = "from importlib.util import find_spec; print(find_spec('up_fast_downward').submodule_search_locations[0])";
    let found = Command::new("python3").args(["-c", find]).output().unwrap();
    assert!(found.status.success(), "{found:?}");
    let driver = Path::new(String::from_utf8_lossy(&found.stdout).trim()).join("downward/fast-downward.py");
    let driver = driver.display();
    format!("python3 '{driver}' --alias lama-first --plan-file {{plan}} {{domain}} {{problem}}")
}

#[test]
#[ignore = "needs python:up_fast_downward"]
fn robots_bid_with_fast_downward() {
    let planner = fast_downward();
    let folder = site("warehouse", 2, 2);
    let (code, result) = run(&folder, &["--planner", &planner, "--fault", "kill r1 before 2"]);
    assert_eq!((code, &result["plan"]["planners"][0]), (0, &planner.as_str().into()), "{result}");
    let args = run_args("Put the tomato in the fridge", "1", &["--planner", &planner, "--run-dir", "house"]);
    let (code, result) = json(&output(&folder, &args));
    assert_eq!(code, 0, "{result}");
    let messages = fs::read_to_string(folder.0.join("house/planners/robot1/output.txt")).unwrap();
    assert!(messages.contains("Solution found"), "{messages}");
}
