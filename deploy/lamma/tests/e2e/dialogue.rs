//! Read-backs, questions with readings, answers, and follow-ups. The sentences are model-written and model-labelled.

mod executors;
mod rules;
mod submissions;

use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex};

use serde_json::{Value, json};

use crate::endpoint::{last_said, model};
use crate::team::Team;
use crate::tools::{Folder, HANG, eventually, finish, json, output};

const QUICK: [&str; 5] = ["--bus", "inproc", "--no-improve", "--format", "json"];
const KITCHEN: [&str; 4] = ["--scene", "FloorPlan6", "--team", "robot1"];

/// Ordinary PDDL with durations. Only a crane lifts, and only `k1` reaches `berth3`.
const DOMAIN: &str = "(define (domain quay) (:requirements :typing :durative-actions)
  (:types crane crate berth)
  (:predicates (stands ?c - crate ?b - berth) (reaches ?k - crane ?b - berth) (idle ?k - crane))
  (:durative-action shift :parameters (?k - crane ?c - crate ?from ?to - berth) :duration (= ?duration 2)
    :condition (and (at start (stands ?c ?from)) (at start (idle ?k)) (at start (reaches ?k ?to)))
    :effect (and (at start (not (stands ?c ?from))) (at start (not (idle ?k)))
                 (at end (stands ?c ?to)) (at end (idle ?k)))))";

/// A folder with the worlds `warehouse` and `quay`.
fn worlds(name: &str, crates: usize) -> Folder {
    let folder = Folder::new(name);
    assert!(output(&folder, &["new", "--world", "warehouse"]).status.success());
    std::fs::create_dir(folder.0.join("quay")).unwrap();
    let names: String = (1..=crates).map(|n| format!("crate{n} ")).collect();
    let places: String = (1..=crates).map(|n| format!("(stands crate{n} berth1)")).collect();
    let problem = format!(
        "(define (problem day) (:domain quay) (:objects k1 k2 - crane {names} - crate berth1 berth2 berth3 - berth)
           (:init {places} (idle k1) (idle k2) (reaches k1 berth3) (reaches k1 berth2) (reaches k2 berth2)
                  (reaches k2 berth1)) (:goal (and)))"
    );
    folder.file("quay/domain.pddl", DOMAIN);
    folder.file("quay/problem.pddl", &problem);
    folder.file("quay/world.toml", "version = 1\nagent_types = [\"crane\"]\n");
    folder
}

fn run(folder: &Folder, args: &[&str]) -> (i32, Value) {
    json(&output(folder, &[args, &QUICK].concat()))
}

fn goals(result: &Value) -> Vec<&str> {
    let subtasks = result["understood"]["subtasks"].as_array().unwrap();
    subtasks.iter().map(|subtask| subtask["goal"][0].as_str().unwrap()).collect()
}

/// A text in which "tote 1" and "tote1" are the same.
fn squashed(text: &Value) -> String {
    text.as_str().unwrap_or_default().to_lowercase().replace(' ', "")
}

/// A chat model's answer.
fn answer(goal: &str, never: &Value) -> String {
    json!({"steps": [{"text": "as you wish", "goal": [{"pddl": goal}]}], "never": never}).to_string()
}

/// A chat model that answers by the last message, and the requests that it has got.
fn chat(reply: impl Fn(&str) -> String + Send + Sync + 'static) -> (String, Arc<Mutex<Vec<Value>>>) {
    let asked = Arc::new(Mutex::new(Vec::new()));
    let log = asked.clone();
    let url = model(move |_, body| {
        log.lock().unwrap().push(body.clone());
        reply(last_said(body))
    });
    (url, asked)
}

/// The mission once it is read, or has an outcome with `--wait`.
fn say(folder: &Folder, args: &[&str]) -> Value {
    json(&output(folder, &[args, &["--run", "run", "--format", "json"]].concat())).1
}

fn submit(folder: &Folder, id: &str, text: &str) -> Value {
    say(folder, &["submit", "--id", id, text, "--wait"])
}

/// Whether a fact holds in a standing team: a mission for it needs no robot.
fn holds(team: &Team<'_>, fact: &str) -> bool {
    let mission = team.achieve(fact);
    mission["state"] == "done" && mission["robots"] == json!([])
}

#[test]
#[ignore = "long"]
fn the_read_back_comes_from_the_mission_and_is_shown_everywhere() {
    let folder = worlds("read-back", 2);
    let (url, _) = chat(|_| answer("(stands crate2 berth2)", &json!([])));
    let args =
        ["run", "the second one over yonder", "--world", "quay", "--lm-url", &url, "--lm-model", "tiny"];
    let (code, result) = run(&folder, &[&args[..], &["--run-dir", "one", "--report"]].concat());
    let read_back = &result["understood"]["read_back"];
    assert_eq!(code, 0, "{result}");
    assert!(
        squashed(read_back).contains("crate2") && !squashed(read_back).contains("asyouwish"),
        "{read_back}"
    );
    let record = std::fs::read_to_string(folder.0.join("one/record.jsonl")).unwrap();
    assert!(
        record.lines().any(|line| line.contains("\"read_back\"") && line.contains(&read_back.to_string()))
    );

    let said = ["solve", "slice the bread, then switch off the light", "--bus", "inproc"];
    let text = String::from_utf8(output(&folder, &[&said[..], &KITCHEN].concat()).stdout).unwrap();
    let expected = "understood: Make sure that Bread is sliced. Then make sure that LightSwitch is off.";
    assert!(text.contains(expected), "{text}");
}

#[test]
#[ignore = "long"]
fn a_reading_is_carried_out_by_its_number() {
    let folder = Folder::new("reading");
    let args = [&["solve", "slice the bread and mop the floor"][..], &KITCHEN].concat();
    let (code, asked) = run(&folder, &args);
    let offered = &asked["understood"]["readings"][0];
    assert_eq!((code, &offered["text"]), (12, &json!("Make sure that Bread is sliced.")), "{asked}");
    let (code, chosen) = run(&folder, &[&args[..], &["--reading", "1"]].concat());
    assert_eq!((code, &json!(goals(&chosen))), (0, &offered["goal"]), "{chosen}");
    let refused = output(&folder, &[&args[..], &["--reading", "3", "--bus", "inproc"]].concat());
    assert_eq!(refused.status.code(), Some(20));
    assert!(String::from_utf8_lossy(&refused.stderr).contains("no such reading"), "{refused:?}");
}

#[test]
#[ignore = "long"]
fn a_chat_answer_that_passes_over_a_name_or_a_negation_is_sent_back_and_then_only_offered() {
    let folder = worlds("coverage", 3);
    let solve = |said: &str, url: &str, more: &[&str]| {
        run(
            &folder,
            &[&["solve", said, "--world", "quay", "--lm-url", url, "--lm-model", "tiny"], more].concat(),
        )
    };
    let (url, asked) = chat(|_| answer("(stands crate2 berth2)", &json!([])));
    for (said, omitted) in [
        ("crate 1 to berth 2", "names crate1"),
        ("k2 is down. crate 2 to berth 2", "names k2"),
        ("crate 2 to berth 2 without tilting it", "without tilting it"),
        ("don't move crate 2 to berth 2", "move crate 2 to berth 2"),
        ("don't forget to schlep crate 2 to berth 2", "don't forget"),
    ] {
        let (code, result) = solve(said, &url, &[]);
        assert_eq!(code, 12, "{said}: {result}");
        assert!(result["reason"].as_str().unwrap().contains(omitted), "{said}: {result}");
        assert!(last_said(asked.lock().unwrap().last().unwrap()).contains(omitted), "the model is told");
        assert_eq!(result["understood"]["readings"][0]["goal"], json!(["(stands crate2 berth2)"]));
    }
    for said in [
        "take crate 2 from berth 1 to berth 2",
        "crate 2 or crate 3 to berth 2",
        "don't forget to take crate 2 to berth 2",
    ] {
        assert_eq!(solve(said, &url, &[]).0, 0, "{said}");
    }
    let (_, chosen) = solve("crate 1 to berth 2", &url, &["--reading", "1"]);
    assert!(chosen["understood"]["ignored"][0].as_str().unwrap().contains("crate1"), "{chosen}");

    let (url, _) = chat(|said| {
        let never = json!([{"robots": ["k2"], "actions": [{"action": "*", "args": []}]}]);
        answer("(stands crate2 berth2)", &if said.contains("cannot be used") { never } else { json!([]) })
    });
    let (code, mended) = solve("crate 2 to berth 2, but not with k2", &url, &[]);
    assert_eq!((code, &mended["plan"]["actions"][0]["robot"]), (0, &json!("k1")), "{mended}");
}

/// An instruction with the answer that was given on a terminal.
fn answered(instruction: &str, answer: &str) -> String {
    format!("{instruction}\nAnswer to your question: {answer}")
}

#[test]
#[ignore = "long"]
fn an_answer_to_a_question_leaves_the_rest_of_the_instruction_checked() {
    let folder = worlds("answered-coverage", 3);
    let (url, _) = chat(|_| answer("(stands crate2 berth2)", &json!([])));
    for (instruction, words, code) in [
        ("move it to berth 2 without tilting it", "crate 2", 12),
        ("move it to berth 3", "crate 2", 12),
        ("crate 1 to berth 2", "now", 12),
        ("crate 1 to berth 2", "crate 2", 0),
        ("move it to berth 3 without tilting it", "move crate 2 to berth 2", 0),
    ] {
        let said = answered(instruction, words);
        let (exit, result) =
            run(&folder, &["solve", &said, "--world", "quay", "--lm-url", &url, "--lm-model", "tiny"]);
        assert_eq!(exit, code, "{said}: {result}");
    }
}

#[test]
#[ignore = "long"]
fn words_that_fit_in_two_places_of_a_household_instruction_are_a_question() {
    let folder = Folder::new("household-answer");
    let said = answered("slice the tomato and wash the lettuce", "the apple");
    let (code, result) = run(&folder, &[&["solve", said.as_str()][..], &KITCHEN].concat());
    assert_eq!((code, &result["reason"]), (12, &json!("Where does \"the apple\" belong?")), "{result}");
    assert!(result["understood"]["readings"][1].is_object(), "{result}");
}

#[test]
#[ignore = "long"]
fn an_incomplete_answer_about_the_household_is_only_offered() {
    let folder = Folder::new("household-coverage");
    let url = model(|asked, _| match asked {
        "parts" => json!({"parts": [{"text": "put the tomato in the fridge"}]}).to_string(),
        _ => json!({"1": [{"put": "Tomato", "in": "Fridge"}]}).to_string(),
    });
    for (said, code, omitted) in [
        ("put the tomato in the fridge", 0, ""),
        ("put the tomato and the apple in the fridge", 12, "apple"),
        ("put the tomato in the fridge without opening the microwave", 12, "Microwave"),
    ] {
        let args = ["solve", said, "--lm-url", &url, "--lm-model", "tiny"];
        let (exit, result) = run(&folder, &[&args[..], &KITCHEN].concat());
        assert_eq!((exit, &result["model"]["answered"]), (code, &json!(true)), "{result}");
        assert!(result["reason"].as_str().unwrap_or_default().contains(omitted), "{result}");
    }
}

#[test]
#[ignore = "long"]
fn the_trained_model_proposes_and_only_a_choice_acts() {
    let folder = worlds("proposals", 3);
    let args = [
        "solve",
        "the stevedores yonder fancy you hoicking crate 2 over to berth 3, chop chop",
        "--world",
        "quay",
    ];
    let (code, asked) = run(&folder, &args);
    assert_eq!((code, &asked["plan"]["length"]), (12, &json!(0)), "{asked}");
    let readings = asked["understood"]["readings"].as_array().unwrap();
    let at = readings.iter().position(|reading| reading["goal"] == json!(["(stands crate2 berth3)"]));
    let number = (at.unwrap_or_else(|| panic!("{asked}")) + 1).to_string();
    let (code, chosen) = run(&folder, &[&args[..], &["--reading", &number]].concat());
    assert_eq!((code, goals(&chosen)), (0, vec!["(stands crate2 berth3)"]), "{chosen}");
    for said in ["why did crate 2 go to berth 3?", "we already took crate 2 to berth 3"] {
        let request = ["solve", said, "--world", "quay"];
        let (code, result) = run(&folder, &request);
        assert_eq!((code, &result["understood"]["readings"]), (12, &json!([])), "{result}");
    }
}

#[test]
#[ignore = "long"]
fn a_small_models_prompt_has_the_relevant_facts_behind_what_is_constant() {
    let folder = worlds("relevance", 600);
    let (url, asked) = chat(|_| json!({"steps": [], "unclear": ["all of it"]}).to_string());
    for said in ["swap crate 598 and crate 599", "what is k2 doing?"] {
        let args = ["solve", said, "--world", "quay", "--lm-url", &url, "--lm-model", "tiny"];
        crate::tools::output_for_small_model(&folder, &[&args[..], &QUICK].concat());
    }
    let asked = asked.lock().unwrap();
    let [first, second] = [&asked[0], &asked[1]].map(|body| body["messages"].as_array().unwrap());
    assert_eq!(first[..first.len() - 1], second[..second.len() - 1]);
    let said = last_said(&asked[0]);
    for fact in ["(stands crate598 berth1)", "(stands crate599 berth1)"] {
        assert!(said.contains(fact), "{fact}: {said}");
    }
    assert!(said.starts_with("True now") && last_said(&asked[1]).contains("(idle k2)"), "{said}");
}

/// "The far end" is berth3, until the model hears that this has become impossible.
fn far_end(said: &str) -> String {
    let berth = if said.contains("has become impossible") { "berth2" } else { "berth3" };
    answer(&format!("(stands crate1 {berth})"), &json!([]))
}

#[test]
#[ignore = "long"]
fn in_mid_run_a_chat_model_is_told_why_and_its_other_reading_is_only_offered() {
    let folder = worlds("mid-run", 2);
    let (url, asked) = chat(far_end);
    let args = ["run", "crate 1 to the far end", "--world", "quay", "--lm-url", &url, "--lm-model", "tiny"];
    let args = [&args[..], &["--fault", "kill k1 before 1"]].concat();
    let (code, result) = run(&folder, &args);
    assert_eq!((code, &result["plan"]["length"]), (10, &json!(0)), "{result}");
    assert_eq!(result["understood"]["readings"][0]["goal"], json!(["(stands crate1 berth2)"]), "{result}");
    assert!(last_said(&asked.lock().unwrap()[1]).contains("k1"), "the reason names the lost robot");
    let (code, result) = run(&folder, &[&args[..], &["--reading", "1"]].concat());
    assert_eq!((code, &result["plan"]["length"]), (10, &json!(0)), "a choice is for a question: {result}");
}

#[test]
fn a_question_after_a_refinement_offers_nothing_that_cannot_be_chosen() {
    let folder = worlds("refined", 2);
    let (url, _) = chat(|said| {
        // Without k1 the first answer is impossible. The later ones pass over crate 1.
        let never = json!([{"robots": ["k1"], "actions": [{"action": "*", "args": []}]}]);
        let is_first = said.ends_with("far end");
        answer(if is_first { "(stands crate1 berth3)" } else { "(stands crate2 berth2)" }, &never)
    });
    let args = ["solve", "crate 1 to the far end", "--world", "quay", "--lm-url", &url, "--lm-model", "tiny"];
    let (code, result) = run(&folder, &args);
    assert_eq!((code, &result["understood"]["readings"]), (12, &json!([])), "{result}");
    assert!(result["reason"].as_str().unwrap().contains("names crate1"), "{result}");
}

#[test]
fn a_blocked_mission_offers_another_reading() {
    let folder = worlds("blocked-reading", 2);
    let (url, _) = chat(far_end);
    let team = Team::up(&folder, &["--world", "quay", "--lm-url", &url, "--lm-model", "tiny"]);
    team.ok(&["observe", "(not (reaches k1 berth3))"]);
    team.ok(&["submit", "--id", "far", "crate 1 to the far end"]);
    let offer = eventually(HANG / 10, "a reading", || {
        Some(team.mission("far")).filter(|it| it["readings"].is_array())
    });
    assert_eq!(
        (&offer["state"], &offer["readings"][0]["goal"][0]),
        (&json!("blocked"), &json!("(stands crate1 berth2)"))
    );
    assert_eq!(team.ok(&["answer", "far", "yes", "--wait"])["state"], "done");
    assert!(holds(&team, "(stands crate1 berth2)"));
}

#[test]
#[ignore = "long"]
fn a_question_survives_a_restart_and_its_mission_keeps_its_id() {
    let folder = worlds("answers", 2);
    let team = Team::up(&folder, &["--world", "warehouse"]);
    assert_eq!(submit(&folder, "rule", "nobody enter bay 6")["state"], "needs_clarification");
    assert_eq!(submit(&folder, "which", "take it to bay 3")["state"], "needs_clarification");
    assert_eq!(submit(&folder, "never", "tote 99 to bay 4")["state"], "needs_clarification");
    drop(team);
    let team = Team::resume(&folder, "run");
    assert!(squashed(&team.mission("rule")["readings"][0]["text"]).starts_with("fromnowon"));
    assert!(team.refused(&["answer", "rule", "2"]).contains("offers one reading"));
    assert!(team.refused(&["answer", "nobody", "1"]).contains("no recent mission"));
    assert_eq!(team.ok(&["answer", "rule", "1", "--wait"])["state"], "done");
    assert_eq!(team.ok(&["rule", "list"])["rules"][0]["id"], "rule");
    let done = team.ok(&["answer", "which", "tote 2", "--wait"]);
    assert!(done["state"] == "done" && squashed(&done["read_back"]).contains("tote2"), "{done}");
    assert!(holds(&team, "(tote-at tote2 bay3)"));
    assert_eq!(team.ok(&["answer", "which", "tote 2"])["state"], "done", "a repeated answer changes nothing");
    assert!(team.refused(&["answer", "which", "tote 3"]).contains("no open question"));
    assert_eq!(team.ok(&["answer", "never", "no"])["state"], "cancelled");
    drop(team);
    let team = Team::resume(&folder, "run");
    let listed = team.ok(&["status"]);
    assert_eq!(listed["missions"].as_array().unwrap().iter().filter(|it| it["id"] == "which").count(), 1);
    assert_eq!(
        submit(&folder, "which", "take it to bay 3")["state"],
        "done",
        "the archive has its last state"
    );
}

#[test]
fn a_mission_with_a_question_is_cancelled_as_any_other() {
    let folder = worlds("cancelled-questions", 2);
    let team = Team::up(&folder, &["--world", "warehouse"]);
    for id in ["first", "second"] {
        assert_eq!(submit(&folder, id, "tote 99 to bay 4")["state"], "needs_clarification");
    }
    assert_eq!(submit(&folder, "stop", "cancel that")["state"], "done");
    for _ in 0..2 {
        assert_eq!(team.ok(&["cancel", "first"])["missions"][0]["state"], "cancelled");
    }
    drop(team);
    let team = Team::resume(&folder, "run");
    for id in ["first", "second"] {
        assert!(team.refused(&["answer", id, "tote 1"]).contains("it is cancelled"));
    }
    assert_eq!(team.ok(&["status"])["missions"].as_array().unwrap().len(), 3);
}

#[test]
#[ignore = "long"]
fn a_team_remembers_its_last_mission() {
    let folder = worlds("follow-ups", 3);
    let team = Team::up(&folder, &["--world", "quay"]);
    assert_eq!(submit(&folder, "early", "put it back")["state"], "needs_clarification");
    let trip = submit(&folder, "trip", "take the gizmo to berth 2 and come back");
    assert!(!trip["reason"].as_str().unwrap().contains("early"), "it is no follow-up: {trip}");
    assert_eq!(submit(&folder, "first", "move crate 1 to berth 2")["state"], "done");
    assert_eq!(submit(&folder, "same", "same for crate 2")["state"], "done");
    assert!(holds(&team, "(stands crate2 berth2)"));
    assert_eq!(team.achieve("(stands crate3 berth3)")["state"], "done");
    drop(team);
    let team = Team::resume(&folder, "run");
    assert_eq!(submit(&folder, "back", "put it back")["state"], "done");
    assert!(holds(&team, "(stands crate3 berth1)"));

    team.ok(&["submit", "--id", "later", "in 2 hours, move crate 1 to berth 3"]);
    let later = eventually(HANG / 10, "the delay", || {
        Some(team.mission("later")).filter(|it| it["after_ms"] == 7_200_000)
    });
    assert_eq!((&later["state"], &later["robots"]), (&json!("queued"), &json!([])));
    assert_eq!(submit(&folder, "stop", "cancel that")["state"], "done");
    assert_eq!(team.mission("later")["state"], "cancelled");
    assert_eq!(submit(&folder, "soon", "move crate 1 to berth 3 after 1 second")["after_ms"], 1_000);
    assert!(holds(&team, "(stands crate1 berth3)"));

    assert_eq!(submit(&folder, "asked", "move it to berth 1")["state"], "needs_clarification");
    assert_eq!(submit(&folder, "word", "crate 2")["state"], "done");
    assert!(holds(&team, "(stands crate2 berth1)"));
    assert!(team.refused(&["answer", "asked", "crate 3"]).contains("it is cancelled"));
}

#[test]
fn a_correction_of_an_open_mission_is_asked_about() {
    let folder = worlds("corrections", 2);
    let team = Team::up(&folder, &["--world", "quay"]);
    team.ok(&["submit", "--id", "old", "in 2 hours, move crate 1 to berth 3"]);
    let asked = submit(&folder, "new", "Actually, move crate 2 to berth 2");
    assert_eq!(asked["state"], "needs_clarification", "{asked}");
    assert!(squashed(&asked["readings"][0]["text"]).starts_with("cancelthemissionold"), "{asked}");
    assert!(squashed(&asked["readings"][1]["text"]).contains("crate2"), "{asked}");
    assert_eq!(team.mission("old")["state"], "queued");
    assert_eq!(team.ok(&["answer", "new", "1", "--wait"])["state"], "done");
    assert_eq!(team.mission("old")["state"], "cancelled");
    assert_eq!(submit(&folder, "after", "Actually, move crate 2 to berth 1")["state"], "done");
}

#[test]
fn a_follow_up_drops_no_object_and_no_prohibition() {
    let folder = worlds("follow-up-parts", 3);
    let team = Team::up(&folder, &["--world", "quay"]);
    assert_eq!(submit(&folder, "first", "move crate 1 to berth 2")["state"], "done");
    let both = submit(&folder, "both", "same for crates 1 and 2");
    assert!(both["read_back"].as_str().unwrap().contains('1'), "{both}");
    for (id, follow_up) in [("same", "same for crate 2"), ("back", "put it back")] {
        assert_eq!(team.achieve("(stands crate3 berth1)")["state"], "done");
        let banned =
            submit(&folder, &format!("before-{id}"), "Move crate 3 to berth 2. k2 must not shift crate 3");
        assert_eq!(banned["state"], "done", "{banned}");
        let asked = submit(&folder, id, follow_up);
        assert_eq!(asked["state"], "needs_clarification", "{asked}");
        assert!(squashed(&asked["readings"][0]["text"]).contains("k2"), "{asked}");
    }
}

#[test]
#[ignore = "long"]
fn a_time_at_the_end_is_a_deadline_before_it_is_a_later_start() {
    let folder = worlds("in-seconds", 2);
    let team = Team::up(&folder, &["--world", "quay"]);
    let assumed = say(&folder, &["submit", "move crate 1 to berth 2 in 30 seconds", "--assume", "--wait"]);
    assert_eq!((&assumed["deadline_ms"], &assumed["after_ms"]), (&json!(30_000), &Value::Null), "{assumed}");
    let asked = submit(&folder, "asked", "move crate 2 to berth 2 in 30 seconds");
    assert!(squashed(&asked["readings"][1]["text"]).starts_with("wait30"), "{asked}");
    for _ in 0..2 {
        let again = say(&folder, &["answer", "asked", "whatever", "--wait"]);
        assert_eq!(again["answers"], json!(["whatever"]), "a repeated answer changes nothing: {again}");
    }
    let done = team.ok(&["answer", "asked", "move crate 2 to berth 2 now", "--wait"]);
    assert_eq!((&done["state"], &done["after_ms"]), (&json!("done"), &Value::Null), "{done}");
}

#[test]
fn from_now_on_binds_later_missions() {
    let folder = worlds("from-now-on", 2);
    let team = Team::up(&folder, &["--world", "warehouse"]);
    assert_eq!(submit(&folder, "shut", "From now on nobody enter bay 6. Tote 2 to bay 3")["state"], "done");
    let kept = submit(&folder, "lift", "cancel that");
    assert!(kept["reason"].as_str().unwrap().contains("lamma rule remove shut"), "{kept}");
    assert!(holds(&team, "(tote-at tote2 bay3)"));
    let barred = team.achieve("(tote-at tote2 bay6)");
    assert!(barred["state"] == "blocked" && barred["reason"].as_str().unwrap().contains("shut"), "{barred}");
    let goal = submit(&folder, "goal", "from now on tote 1 to bay 4");
    assert_eq!(goal["state"], "needs_clarification", "{goal}");
    assert_eq!(team.ok(&["rule", "list"])["rules"].as_array().unwrap().len(), 1);
}

/// Runs a command on a pseudo-terminal, types a line at each prompt, and then answers a mission from Python.
const TERMINAL: &str = r#"
import os, pty, signal, sys
import lamma

def converse(answers, *args):
    pid, terminal = pty.fork()
    if pid == 0:
        os.execv(os.environ["LAMMA"], ["lamma", *args])
    seen = b""
    while True:
        try:
            text = os.read(terminal, 4096)
        except OSError:
            break
        seen += text
        if seen.endswith(b"Enter to skip): "):
            answer = answers.pop(0)
            if isinstance(answer, str):
                os.write(terminal, answer.encode() + b"\n")
            else:
                os.kill(pid, answer)
    assert not answers, seen
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), seen.decode()

code, seen = converse(["7", "crate 2"], "solve", "move it to berth 2", "--world=quay", "--bus=inproc", "--run-dir=one")
assert code == 0 and "not one of the readings" in seen and "shift(crate2" in seen, seen
assert os.path.exists("one/result.json") and os.path.exists("one/question-1/result.json")
assert converse([""], "solve", "move it to berth 2", "--world=quay", "--bus=inproc")[0] == 12
assert converse([signal.SIGTERM], "run", "move it to berth 2", "--world=quay")[0] == -signal.SIGTERM
kitchen = ["--scene=FloorPlan6", "--team=robot1", "--bus=inproc"]
code, seen = converse(["yes"], "solve", "slice the tomato and mop the floor", *kitchen)
assert code == 0 and "SliceObject(Tomato" in seen, seen
code, seen = converse(["the apple"], "solve", "put the banana in the fridge", *kitchen)
assert code == 0 and "Fridge contains Apple" in seen, seen
with lamma.Team.up("warehouse", run_dir="run") as team:
    code, seen = converse(["tote 1"], "submit", "take it to bay 3", "--wait", "--run=run")
    assert code == 0 and "understood: " in seen, seen
    asked = team.submit("nobody enter bay 6").wait()
    assert asked.readings[0].text.startswith("From now on"), asked
    done = asked.answer(1).wait()
    assert (done.id, done.state, done.read_back) == (asked.id, "done", asked.readings[0].text), done
"#;

#[test]
#[ignore = "needs Python"]
fn questions_are_answered_on_a_terminal_and_from_python() {
    let folder = worlds("terminal", 2);
    let _team = Team::at(&folder, "run");
    let mut python = Command::new("python3");
    python.args(["-B", "-c", TERMINAL]).current_dir(&folder.0).stdout(Stdio::piped()).stderr(Stdio::piped());
    python.env("PYTHONPATH", concat!(env!("CARGO_MANIFEST_DIR"), "/../python"));
    let child = python.env("LAMMA", env!("CARGO_BIN_EXE_lamma")).spawn().unwrap();
    let ended = finish(child, HANG / 4);
    assert!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));
}
