//! Instructions with constraints, from the sentence to the plan.

mod common_sense;
mod crews;
mod descriptions;
mod prohibitions;

use serde_json::{Value, json};

use crate::endpoint::{last_said, model};
use crate::tools::{Folder, json, output, run_args};
use crate::worlds::{in_world, shipped};

fn solve(folder: &Folder, said: &str, more: &[&str]) -> (i32, Value) {
    in_world(folder, "solve", &[&[said, "--bus", "inproc", "--no-improve"], more].concat())
}

fn household(folder: &Folder, said: &str) -> (i32, Value) {
    let mut args = run_args(said, "robot1,robot2", &["--bus", "inproc", "--no-improve"]);
    args[0] = "solve";
    json(&output(folder, &args))
}

fn goals(result: &Value) -> String {
    let subtasks = result["understood"]["subtasks"].as_array().unwrap().iter();
    let shown = |subtask: &Value| {
        let then = if subtask["after"] == json!([]) { "" } else { "then " };
        format!("{then}{}", subtask["goal"][0].as_str().unwrap())
    };
    subtasks.map(shown).collect::<Vec<_>>().join(" ")
}

/// A folder with the world `w` of a site file.
fn site(name: &str, text: &str) -> Folder {
    let folder = Folder::new(name);
    generate(&folder, text);
    folder
}

fn generate(folder: &Folder, site: &str) {
    folder.file("site.toml", site);
    let out = output(folder, &["new", "--world", "w", "--site", "site.toml"]);
    assert!(out.status.success(), "{out:?}");
}

fn run(folder: &Folder, said: &str, more: &[&str]) -> (i32, Value) {
    in_world(folder, "run", &[&[said, "--bus", "inproc", "--no-improve", "--no-record"], more].concat())
}

/// Each as `action robot arguments`.
fn steps(result: &Value) -> Vec<String> {
    let shown = |step: &Value| {
        let args = step["args"].as_array().unwrap().iter();
        let words = [&step["action"], &step["robot"]].into_iter().chain(args);
        words.map(|word| word.as_str().unwrap()).collect::<Vec<_>>().join(" ")
    };
    result["plan"]["actions"].as_array().unwrap().iter().map(shown).collect()
}

/// A case is a sentence, its goals or a part of the question, and the beginnings and ends of steps that must not occur.
fn check(example: &str, cases: &[(&str, &str, &[(&str, &str)])]) {
    let folder = shipped("sentences", example, 4, 4);
    for (said, meant, never) in cases {
        let (code, result) = solve(&folder, said, &[]);
        if meant.starts_with('(') {
            assert_eq!((code, goals(&result).as_str()), (0, *meant), "{said}: {}", result["reason"]);
        } else {
            assert!(code == 12 && result["reason"].as_str().unwrap().contains(meant), "{said}: {result:#}");
        }
        let is_forbidden =
            |step: &String| never.iter().any(|(start, end)| step.starts_with(start) && step.ends_with(end));
        assert_eq!(steps(&result).into_iter().find(is_forbidden), None, "{said}");
    }
}

#[test]
fn only_a_stand_in_is_offered_for_an_unknown_object() {
    let folder = site(
        "unknown-object",
        r#"places = { pharmacy = [0, 0], room1 = [10, 0], room2 = [20, 0] }
           kinds = { porter = { payload = 5 } }
           robots = { p1 = { kind = "porter", at = "pharmacy" }, p2 = { kind = "porter", at = "pharmacy" } }
           [jobs]
           "carry meds1" = { from = "pharmacy", to = "room1" }
           "carry sample1" = { from = "room2", to = "room1" }"#,
    );
    for (unknown, stand_ins) in [("meds2", &["meds1"][..]), ("bandages", &["meds1", "sample1"])] {
        let (code, result) = solve(&folder, &format!("Carry {unknown} from pharmacy to room2"), &[]);
        let related = Vec::from_iter(stand_ins.iter().map(|it| json!(format!("(item-at {it} room2)"))));
        let readings = result["understood"]["readings"].as_array().into_iter().flatten();
        let mut goals = readings.flat_map(|reading| reading["goal"].as_array().unwrap());
        assert!(code == 12 && goals.all(|goal| related.contains(goal)), "{result}");
    }
}

#[test]
#[ignore = "long"]
fn warehouse_sentences_are_read_or_asked_about() {
    let light = "(tote-at tote1 bay1) (tote-at tote2 bay1) (tote-at tote3 bay1)";
    check(
        "warehouse",
        &[
            ("bring the light totes to the loading dock", light, &[]),
            ("get crate 2 over to the loading dock", "tote = [\"crate\"]", &[]),
            ("bring everything in bay 12 to bay 3", "(tote-at tote1 bay3)", &[]),
            ("take tote 3 to where r2 is", "(tote-at tote3 bay5)", &[]),
            ("totes 1 and 2 to bays 5 and 6 respectively", "(tote-at tote1 bay5) (tote-at tote2 bay6)", &[]),
            (
                "bring tote1 to bay 3 but don't use r1",
                "(tote-at tote1 bay3)",
                &[("drive r1", ""), ("load r1", "")],
            ),
            ("brnig tote3 to bay 9", "(tote-at tote3 bay9)", &[]),
            ("if tote4 is heavy, bring it to bay 9", "(tote-at tote4 bay9)", &[]),
            ("if tote1 is heavy, bring it to bay 9", "(and)", &[("", "")]),
            (
                "bring tote3 to bay 1. r1, don't enter bay 2, and nobody enter bay 3",
                "(tote-at tote3 bay1)",
                &[("drive r1", " bay2"), ("drive", " bay3")],
            ),
            (
                "bring tote1 to bay 3 before r2 goes to bay 1",
                "(tote-at tote1 bay3) then (robot-at r2 bay1)",
                &[],
            ),
            (
                "bring tote2 to bay 1 and tote3 to bay 8 after that",
                "(tote-at tote2 bay1) then (tote-at tote3 bay8)",
                &[],
            ),
            ("bring tote1 next to bay 3", "cannot act", &[]),
            ("bring tote1 back", "cannot act", &[]),
            ("move tote1 through bay 7", "a route", &[]),
            ("I have tote1 in bay 3", "a statement", &[]),
            (
                "bring tote2 to bay 1 and do not leave tote1 in bay 12",
                "(tote-at tote2 bay1) (not (tote-at tote1 bay12))",
                &[],
            ),
        ],
    );
}

#[test]
#[ignore = "long"]
fn hospital_sentences_are_read_or_asked_about() {
    check(
        "hospital",
        &[
            ("recharge r3", "(>= (charge r3) 100)", &[]),
            ("charge r3 to at least 90", "(>= (charge r3) 90)", &[]),
            ("charge every robot below 50 percent", "(>= (charge r2) 100) (>= (charge r3) 100)", &[]),
            ("deliver supply2 to ward 3 within 60 seconds", "(supply-at supply2 ward3)", &[]),
            ("take the medicine in ward 6 to ward 2", "supply = [\"medicine\"]", &[]),
            ("send the elevator to lobby 2", "(lift-at lobby2)", &[]),
            ("ward 8 needs supply 3", "(supply-at supply3 ward8)", &[]),
            (
                "deliver supply2 to ward 7 without using the lift",
                "(supply-at supply2 ward7)",
                &[("ride-lift", "")],
            ),
            ("r1 take the lift to lobby 2", "(robot-at r1 lobby2)", &[]),
        ],
    );
}

#[test]
#[ignore = "long"]
fn household_constraints_are_kept_or_asked_about() {
    let folder = Folder::new("household-constraints");
    for (said, has, lacks) in [
        ("Take the egg out of the fridge", "Egg_1 Fridge_1", "PutObject"),
        (
            "robot1 must not touch the knife; slice the bread",
            "SliceObject robot2 Bread_1",
            "PickupObject robot1",
        ),
        ("Let the second robot open the fridge", "OpenObject robot2", "robot1"),
        ("Let the first robot open the fridge", "OpenObject robot1", "robot2"),
        ("Open every cabinet but the one with the pot", "Cabinet_15", "Cabinet_12"),
        ("Open the cabinet that has the pot in it", "Cabinet_12", "Pot_1"),
        ("I already sliced the bread, so only slice the tomato", "Tomato_1", "Bread_1"),
        ("Put the apple where the potato is", "Apple_1 CounterTop_2", "Potato_1"),
        ("Put the salt and pepper in different drawers", "PepperShaker_1 Drawer_2", "SaltShaker_1 Drawer_2"),
        ("Put the fork in a drawer within 9 steps, but not in drawer 1", "Fork_1 Drawer", "Drawer_1"),
    ] {
        let (code, result) = household(&folder, said);
        let plan = steps(&result).join(", ");
        assert!(
            code == 0 && plan.contains(has) && !plan.contains(lacks),
            "{said}: {plan} {}",
            result["reason"]
        );
    }
    let (_, result) = household(&folder, "Slice the bread, but before that open the fridge");
    assert_eq!(goals(&result), "(open Fridge_1) then (sliced Bread_1)");
    for (said, codes) in [
        ("Never put the knife in the sink", &[12][..]),
        ("Slice the tomato without picking up any knife", &[10]),
        ("Slice the tomato, but nobody is to pick up a knife", &[10]),
        ("Slice the tomato using no knife", &[10]),
        ("Slice the tomato with no knife", &[10, 12]),
        ("Turn on half of the stove knobs", &[12]),
        ("Open the fridge within two minutes", &[12]),
        ("Put the fork in the drawer within 3 steps", &[10, 11]),
    ] {
        let (code, result) = household(&folder, said);
        assert!(codes.contains(&code) && steps(&result).is_empty(), "{said}: {result:#}");
    }
}

#[test]
#[ignore = "long"]
fn work_that_may_not_be_requested_is_done_only_if_it_is_chosen() {
    let folder = Folder::new("household-unrequested");
    let solved = |more: &[&str]| {
        let said = "Is it bad to put bread in the fridge? Open the microwave.";
        let mut args = run_args(said, "robot1", &["--bus", "inproc", "--no-improve"]);
        args[0] = "solve";
        let (code, result) = json(&output(&folder, &[&args, more].concat()));
        (code, (code == 0).then(|| steps(&result).join(", ").contains("Bread_1")))
    };
    assert_eq!(solved(&[]), (12, None));
    assert_eq!(solved(&["--assume"]), (0, Some(false)));
    assert_eq!(solved(&["--reading", "2"]), (0, Some(true)));
}

#[test]
#[ignore = "long"]
fn a_deadline_is_planned_for_and_judged() {
    let folder = shipped("deadline", "warehouse", 1, 3);
    let alone = solve(&folder, "bring tote1 to bay 9", &[]).1["plan"]["makespan"].as_f64().unwrap();
    let said = |time: f64| format!("bring tote1 to bay 9 within {time} steps, and tote2 to bay 2");
    let (code, result) = solve(&folder, &said(alone), &[]);
    let delivered = steps(&result).iter().position(|step| step == "unload r1 tote1 bay9");
    assert!(code == 0 && delivered.is_some_and(|at| (at as f64) < alone), "{result:#}");
    let (code, result) = solve(&folder, &said(1.0), &[]);
    assert!(code == 11 && steps(&result).is_empty(), "{result:#}");
    let slowed = [&said(alone), "--bus", "inproc", "--fault", "slow r1 at time 0 by 3"];
    let (code, result) = in_world(&folder, "run", &slowed);
    assert!(code == 1 && result["reason"].as_str().unwrap().contains("after its deadline"), "{result:#}");
}

#[test]
fn constraints_are_printed_before_acting() {
    let folder = shipped("invariant", "hospital", 4, 4);
    let said = "send r1 to ward 2 within 200 seconds, keeping r1's charge above 10. Don't use r2.";
    let done = output(&folder, &["solve", said, "--world", "w", "--bus", "inproc", "--no-improve"]);
    let text = String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned();
    for line in
        ["(robot-at r1 ward2) holds by time 200", "(> (charge r1) 10) holds at all times", "r2 is not used"]
    {
        assert!(text.contains(line), "{line}: {text}");
    }
}

#[test]
#[ignore = "long"]
fn minutes_need_the_unit_of_the_durations() {
    let folder = shipped("minutes", "hospital", 1, 1);
    let (code, result) = solve(&folder, "send r1 to ward 2 within 4 minutes", &[]);
    assert!(code == 12 && result["reason"].as_str().unwrap().contains("time_unit"), "{result:#}");
    let domain = std::fs::read_to_string(folder.0.join("w/domain.pddl")).unwrap();
    folder.file("w/domain.pddl", &format!("; Durations are minutes.\n{domain}"));
    let done =
        output(&folder, &["solve", "send r1 to ward 2 within 2 hours", "--world", "w", "--bus", "inproc"]);
    let text = String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned();
    assert!(text.contains("holds by time 120"), "{text}");
}

#[test]
fn an_invariant_on_a_number_is_kept() {
    let folder = Folder::new("invariant");
    let world = concat!(env!("CARGO_MANIFEST_DIR"), "/../../coordinator/lm/tests/data/worlds/brewery");
    let recharges = |said: &str| {
        let (code, result) =
            json(&output(&folder, &["solve", said, "--world", world, "--bus", "inproc", "--format", "json"]));
        assert_eq!(code, 0, "{result:#}");
        steps(&result).contains(&"recharge bo yard".to_owned())
    };
    assert!(!recharges("send bo to cellar 2"));
    assert!(recharges("send bo to cellar 2, and never let bo's battery drop below 25"));
}

#[test]
#[ignore = "long"]
fn a_chat_model_allocates_in_any_world_and_its_draft_is_not_executed() {
    let folder = shipped("allocator", "warehouse", 4, 4);
    let answer = |bay: &str| {
        let goal = json!([{"predicate": "tote-at", "args": {"1": "tote1", "2": bay}, "value": true}]);
        json!({"steps": [{"text": "bring it", "goal": goal}]})
    };
    for robot in ["r2", "r3"] {
        let url = model(move |asked, _| match asked {
            "robots" => format!("<thought>{:#}</thought>{}", json!({"1": ["r1"]}), json!({"1": [robot]})),
            _ => format!("<thought>{:#}</thought>{}", answer("bay9"), answer("bay3")),
        });
        let (code, result) = solve(
            &folder,
            "schlep tote 1 to bay 3",
            &["--lm-url", &url, "--lm-model", "tiny", "--allocator", "lm"],
        );
        assert_eq!(
            (code, steps(&result).pop()),
            (0, Some(format!("unload {robot} tote1 bay3"))),
            "{result:#}"
        );
    }
}

#[test]
#[ignore = "long"]
fn a_chat_models_robots_bind_where_the_instruction_only_describes_them() {
    let folder = shipped("described", "warehouse", 4, 4);
    for robot in ["r2", "r3"] {
        let goal = json!([{"predicate": "tote-at", "args": {"1": "tote1", "2": "bay3"}, "value": true}]);
        let answer = json!({"steps": [{"text": "bring it", "goal": goal, "robots": [robot]}]}).to_string();
        let url = model(move |_, _| answer.clone());
        let (code, result) = solve(
            &folder,
            "let the newest one schlep tote 1 to bay 3",
            &["--lm-url", &url, "--lm-model", "tiny"],
        );
        assert_eq!(
            (code, steps(&result).pop()),
            (0, Some(format!("unload {robot} tote1 bay3"))),
            "{result:#}"
        );
    }
}

#[test]
#[ignore = "long"]
fn static_predicates_serve_as_types_in_an_untyped_world() {
    let folder = Folder::new("untyped");
    let world = concat!(env!("CARGO_MANIFEST_DIR"), "/../../coordinator/lm/tests/data/worlds/recycling");
    let run =
        |args: &[&str]| json(&output(&folder, &[args, &["--world", world, "--format", "json"]].concat()));
    let (_, shown) = run(&["show"]);
    for group in shown["robots"].as_array().unwrap() {
        let has = |action: &str| group["actions"].to_string().to_lowercase().contains(action);
        let is_sweeper = group["names"].to_string().to_lowercase().contains("brushy");
        assert_eq!((has("sweep"), has("lift-bin")), (is_sweeper, !is_sweeper), "{shown:#}");
    }
    let examples = shown["examples"].as_array().unwrap().iter().map(|example| example.as_str().unwrap());
    for said in examples.chain(["move everything in the shed to the gate", "pick up p3"]) {
        let (code, result) = run(&["solve", said, "--bus", "inproc", "--no-improve"]);
        assert_eq!(code, 0, "{said}: {result:#}");
    }
    let (_, result) = run(&["solve", "sweep the apron", "--bus", "inproc", "--no-improve"]);
    assert_eq!(steps(&result).concat().to_lowercase(), "sweep brushy apron");
}

#[test]
#[ignore = "long"]
fn a_cassette_of_the_last_release_replays() {
    let folder = shipped("cassette", "warehouse", 4, 4);
    let cassette = concat!("replay:", env!("CARGO_MANIFEST_DIR"), "/tests/released/world-cassette.jsonl");
    let (code, result) =
        solve(&folder, "first crate to the far corner, then the second", &["--lm", cassette]);
    assert_eq!(
        (code, goals(&result).as_str()),
        (0, "(tote-at tote1 bay3) then (tote-at tote2 bay3)"),
        "{result:#}"
    );
    assert_eq!(solve(&folder, "another sentence", &["--lm", cassette]).0, 30);
}

#[test]
fn drafted_names_and_phrases_teach_the_matcher() {
    let folder = shipped("phrases", "warehouse", 4, 4);
    let url = model(|_, body| {
        let term = if last_said(body).contains("not a known object or type") { "tote" } else { "box" };
        let phrases = json!([{"term": "tote-at", "words": ["supply {1} with {0}"]}]);
        json!({"names": [{"term": term, "words": ["crate"]}], "phrases": phrases}).to_string()
    });
    let drafted =
        output(&folder, &["new", "--phrases", "--world", "w", "--lm-url", &url, "--lm-model", "tiny"]);
    let tables = String::from_utf8(drafted.stdout).unwrap();
    assert!(tables.contains("bay1 = [\"loading dock\"]"), "{tables}");
    folder.file(
        "w/world.toml",
        &format!("version = 1\nagent_types = [\"robot\"]\non_lost = \"drop-load\"\n{tables}"),
    );
    assert_eq!(goals(&solve(&folder, "supply the loading dock with crate 2", &[]).1), "(tote-at tote2 bay1)");
}

#[test]
#[ignore = "long"]
fn an_exported_task_refuses_a_plan_that_misses_the_deadline() {
    let folder = shipped("exported-deadline", "warehouse", 1, 3);
    let alone = solve(&folder, "bring tote1 to bay 9", &[]).1["plan"]["makespan"].as_f64().unwrap();
    let is_valid =
        |plan: &str| output(&folder, &["validate", "x/domain.pddl", "x/problem.pddl", plan]).status.success();
    let run = |said: &str, plan: &str| {
        let (code, result) = in_world(&folder, "run", &[said, "--bus", "inproc", "--plan-file", plan]);
        assert_eq!(code, 0, "{result:#}");
    };
    run("bring tote2 to bay 2, then tote1 to bay 9", "late");
    for (time, is_late_valid) in [(alone, false), (100.0, true)] {
        run(&format!("bring tote1 to bay 9 within {time} steps"), "punctual");
        let _ = std::fs::remove_dir_all(folder.0.join("x"));
        assert!(output(&folder, &["export", "--to", "mapddl", "--out", "x"]).status.success());
        assert_eq!((is_valid("punctual"), is_valid("late")), (true, is_late_valid), "within {time}");
    }
}

#[test]
#[ignore = "long"]
fn a_fault_that_makes_the_team_late_is_no_recovery() {
    let folder = shipped("late-verdict", "hospital", 1, 1);
    let alone = solve(&folder, "send r1 to ward 2", &[]).1["plan"]["makespan"].as_f64().unwrap();
    let verdict = |time: f64| {
        let said = format!("send r1 to ward 2 within {} seconds", time.ceil());
        let (_, result) = in_world(&folder, "fault", &[&said, "--fault", "slow r1 at time 0 by 3"]);
        result["cases"][0]["verdict"].as_str().unwrap_or_else(|| panic!("{result:#}")).to_owned()
    };
    assert!(["impossible", "undecided"].contains(&verdict(alone).as_str()));
    assert!(["unharmed", "recovered"].contains(&verdict(4.0 * alone).as_str()));
}
