//! What lamma makes of a chat model's right answers. Sentences and answers are model-written and model-labelled.

use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex};

use serde_json::{Value, json};

use crate::endpoint::{last_said, model};
use crate::team::Team;
use crate::tools::{Folder, HANG, finish, json, output, output_for_small_model, workspace_data};

/// Runs a script of `tests/chat`, which has to succeed.
fn script(name: &str, args: &[&str]) {
    let programs = Path::new(env!("CARGO_BIN_EXE_lamma")).parent().unwrap();
    let path = format!("{}:{}", programs.display(), std::env::var("PATH").unwrap_or_default());
    let mut python = Command::new("python3");
    python.arg("-B").arg(format!("{}/../../tests/chat/{name}", env!("CARGO_MANIFEST_DIR"))).args(args);
    python.env("PATH", path).env_remove("LAMMA").stdout(Stdio::piped()).stderr(Stdio::piped());
    let child = python.spawn().unwrap();
    let ended = finish(child, HANG);
    assert!(ended.status.success(), "{}", String::from_utf8_lossy(&[ended.stdout, ended.stderr].concat()));
}

#[test]
#[ignore = "needs Python"]
fn right_answers_are_carried_out() {
    script("cases/check.py", &["-v", "chat", "x01"]);
}

#[test]
#[ignore = "needs Python"]
fn prompts_have_the_facts_and_answers_can_state_constraints_in_any_language() {
    script("cases/check.py", &["-v", "facts"]);
}

#[test]
#[ignore = "needs Python"]
fn what_lamma_has_inferred_proves_nothing_infeasible() {
    script("cases/check.py", &["-v", "inferred"]);
}

#[test]
#[ignore = "needs Python"]
fn the_six_modules_pass_complex_tasks_with_answers_from_the_labels() {
    script("ceiling.py", &["--only", "complex-0", "--no-built-in"]);
}

/// The result of `solve`, and the requests that the model has got.
fn solve(
    folder: &Folder,
    args: &[&str],
    reply: impl Fn(&str, &str) -> Value + Send + Sync + 'static,
) -> (Value, Vec<Value>) {
    let asked = Arc::new(Mutex::new(Vec::new()));
    let log = asked.clone();
    let url = model(move |question, body| {
        log.lock().unwrap().push(body.clone());
        reply(question, last_said(body)).to_string()
    });
    let common = [
        "solve",
        "--lm-url",
        &url,
        "--lm-model",
        "tiny",
        "--bus",
        "inproc",
        "--no-improve",
        "--format",
        "json",
    ];
    let result = json(&output(folder, &[&common[..], args].concat())).1;
    (result, std::mem::take(&mut *asked.lock().unwrap()))
}

#[test]
#[ignore = "long"]
fn the_allocator_is_told_the_plans_skills_and_loads_and_why_its_crew_fails() {
    let args = [
        "Egg on the counter",
        "--scene",
        "FloorPlan6",
        "--team",
        "robot23,robot24,robot25,robot1",
        "--allocator",
        "lm",
    ];
    let (result, asked) = solve(&Folder::new("crews"), &args, |question, said| match question {
        "parts" => json!({"parts": [{"text": said}]}),
        "facts" => json!({"1": [{"put": "Egg", "in": "CounterTop"}]}),
        _ if said.contains("robot25 cannot do OpenObject") => json!({"1": ["robot25", "robot23"]}),
        _ => json!({"1": ["robot25"]}),
    });
    assert_eq!((&result["outcome"], asked.len()), (&json!("success"), 4), "{result}");
    let said = last_said(&asked[2]);
    assert!(said.contains("OpenObject") && said.contains("lifts Egg_1 0.") && said.contains(" kg"), "{said}");
    let robots = &asked[2]["response_format"]["json_schema"]["schema"]["properties"]["1"]["items"]["enum"];
    assert_eq!(*robots, json!(["robot1", "robot23 + robot25"]));
}

const WAREHOUSE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/chat/cases/worlds/warehouse");

/// Only a strong robot loads tote 4, which the check of an answer does not see. Told so, the model names one. With
/// "fickle" in the instruction, it changes the goal as well.
fn allocation(said: &str) -> Value {
    let is_told = said.contains("was assigned to r2");
    let goal =
        if is_told && said.contains("fickle") { "(tote-at tote4 bay2)" } else { "(tote-at tote4 bay3)" };
    let robot = if is_told { "r1" } else { "r2" };
    json!({"steps": [{"text": "a", "goal": [{"pddl": goal}], "allocated": [robot]}], "unused": ["bay3"]})
}

#[test]
#[ignore = "long"]
fn a_robot_without_a_bid_is_not_offered_and_an_answer_that_names_it_goes_back() {
    let args = ["Whisk tote 4 off to bay 3", "--world", WAREHOUSE, "--allocator", "lm"];
    let (result, asked) = solve(&Folder::new("reallocated"), &args, |question, said| match question {
        "robots" if said.contains("choose exactly one of") => json!({"1": ["r1"]}),
        "robots" => json!({"1": ["r2"]}),
        _ => {
            json!({"steps": [{"text": "a", "goal": [{"pddl": "(tote-at tote4 bay3)"}]}], "unused": ["bay3"]})
        }
    });
    assert_eq!((&result["plan"]["actions"][0]["robot"], asked.len()), (&json!("r1"), 3), "{result}");
    assert!(!last_said(&asked[1]).contains("r2 "), "{}", last_said(&asked[1]));
}

#[test]
#[ignore = "long"]
fn a_standing_team_sends_an_allocation_back_and_keeps_the_confirmed_reading() {
    let folder = Folder::new("standing-reallocated");
    let url = model(|_, body| allocation(last_said(body)).to_string());
    let team = Team::up(
        &folder,
        &["--world", WAREHOUSE, "--allocator", "lm", "--lm-url", &url, "--lm-model", "tiny"],
    );
    let say = |args: &[&str]| {
        json(&output(&folder, &[args, &["--run", "run", "--wait", "--format", "json"]].concat()))
    };
    let (code, failed) = say(&["submit", "Whisk the fickle tote 4 off to bay 3"]);
    assert!(code == 11 && failed["reason"].to_string().contains("was assigned to r2"), "{failed}");
    assert_eq!(say(&["submit", "--id", "a", "--confirm", "Whisk tote 4 off to bay 3"]).0, 12);
    let done = team.ok(&["answer", "a", "yes", "--wait"]);
    assert_eq!((&done["state"], &done["robots"]), (&json!("done"), &json!(["r1"])), "{done}");
}

#[test]
#[ignore = "long"]
fn a_standing_team_takes_no_inferred_restriction_for_a_proof() {
    let warehouse = [
        ("Bring tote 2 or tote 3 to bay 3 without entering bay 6", 11),
        ("Bring tote 2 to bay 3 but don't enter bay 6 for long", 11),
        ("Bring tote 2 to bay 3 without entering bay 6", 10),
    ];
    let kitchen = [
        ("Put the tomato in the fridge, but don't use the fridge for the egg", 11),
        ("Put the tomato in the fridge without opening the fridge", 10),
    ];
    for (world, cases, flags) in [
        (&["--world", WAREHOUSE][..], &warehouse[..], &[][..]),
        // The built-in model doubts its reading of the first sentence.
        (&["--scene", "FloorPlan6", "--team", "robot1"], &kitchen, &["--assume"]),
    ] {
        let folder = Folder::new("standing-inferred");
        let team = Team::up(&folder, world);
        for (said, expected) in cases {
            let submit = ["submit", said, "--run", "run", "--wait", "--format", "json"];
            let (code, mission) = json(&output(&folder, &[&submit[..], flags].concat()));
            assert_eq!(code, *expected, "{mission}");
            team.ok(&["cancel", mission["id"].as_str().unwrap()]);
        }
    }
}

#[test]
#[ignore = "long"]
fn a_household_answer_goes_back_until_it_lists_what_it_leaves_out_and_the_read_back_shows_that() {
    // The built-in model cannot confirm an answer to this.
    let args = [
        "Statt der tomato bitte die potato mit dem Messer schneiden",
        "--scene",
        "FloorPlan6",
        "--team",
        "robot1",
    ];
    let (result, asked) = solve(&Folder::new("unused"), &args, |question, said| match question {
        "parts" => json!({"parts": [{"text": "slice the potato"}]}),
        _ => {
            let unused = Vec::from_iter(said.contains("names \"tomato\"").then_some("Tomato"));
            json!({"1": [{"make": "Potato", "be": "sliced"}], "unused": unused})
        }
    });
    let read_back = json!("Make sure that Potato is sliced. Not used: Tomato.");
    assert_eq!((&result["understood"]["read_back"], asked.len()), (&read_back, 3), "{result}");
}

/// All messages of the first request to a small model.
fn prompt(folder: &Folder, world: &str, said: &str) -> String {
    let asked = Arc::new(Mutex::new(Vec::<Value>::new()));
    let log = asked.clone();
    let url = model(move |_, body| {
        log.lock().unwrap().push(body.clone());
        json!({"steps": [], "unclear": ["all"]}).to_string()
    });
    let args = ["solve", said, "--world", world, "--lm-url", &url, "--lm-model", "tiny", "--bus=inproc"];
    output_for_small_model(folder, &args);
    let first = asked.lock().unwrap().remove(0);
    String::from_iter(first["messages"].as_array().unwrap().iter().map(|it| it["content"].as_str().unwrap()))
}

#[test]
#[ignore = "long"]
fn a_prompt_does_not_grow_with_the_waypoints() {
    let folder = Folder::new("waypoints");
    let [small, large] = [12, 30].map(|side| {
        let rows = format!("{}\n", ".".repeat(side)).repeat(side);
        let map = folder
            .file(&format!("{side}.map"), &format!("type octile\nheight {side}\nwidth {side}\nmap\n{rows}"));
        let world = format!("grid{side}");
        let made =
            output(&folder, &["new", "--world", &world, "--map", &map, "--robots", "2", "--goals", "2"]);
        assert!(made.status.success(), "{made:?}");
        prompt(&folder, &world, "Tote 1 goes to whatever lies farthest from it")
    });
    assert!(large.len() * 10 < small.len() * 11 && large.contains("Distance from tote1"), "{small}\n{large}");
}

#[test]
#[ignore = "needs third-party data"]
fn the_prompt_for_the_hotel_has_every_room_and_no_travel_time() {
    let data = workspace_data();
    let (folder, map) = (Folder::new("hotel"), data.join("layouts/hotel.building.yaml"));
    assert!(output(&folder, &["new", "--world", "hotel", "--map", map.to_str().unwrap()]).status.success());
    let prompt = prompt(&folder, "hotel", "Bring tote1 to the nearest station");
    println!("the prompt has {} characters", prompt.len());
    // Half of what it had with the lanes.
    assert!(
        prompt.len() <= 7_000 && prompt.contains("l3_room15") && !prompt.contains("(= (travel-time"),
        "{prompt}"
    );
}
