//! One campaign with everything that servers and models do wrong, from a scripted endpoint; and what the doctor says of them.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use serde_json::{Value, json};

use crate::endpoint::{endpoint, model, response};
use crate::tools::{Folder, finish, json, output, start};

/// Each fault is a task. What the table says of it; nothing where the task succeeds all the same.
const FAULTS: [(&str, Option<&str>); 18] = [
    ("letter-case", None),
    ("thoughts", None),
    ("loading", None),
    ("retry-at-a-date", None),
    ("server-error-once", None),
    ("other-name-for-the-limit", None),
    ("cut-off", Some("raise --lm-max-tokens")),
    ("null-content", Some("but no answer")),
    ("refusal", Some("refuses: not today")),
    ("silence", Some("no answer within 8 s")),
    ("hangs-up", Some("endpoint")),
    ("no-completion", Some("not a chat-completions response")),
    ("busy", Some("HTTP 503")),
    ("no-key", Some("HTTP 401")),
    ("small-context", Some("does not fit")),
    ("shell", Some("no JSON object")),
    ("markup", Some("\\<script>")),
    ("wrong-name", Some("not an object type in this room")),
];

/// What the server does; `again` if it has been asked in this task before.
fn answer(fault: &str, again: bool, asked: &str, body: &Value, spent: &AtomicU64) -> String {
    let ends = |finish: &str, message: Value| {
        // Each answer is as long as it may be.
        let granted = body["max_tokens"].as_u64().or(body["max_completion_tokens"].as_u64()).unwrap();
        let (sent, received) =
            (body["messages"].to_string().len() as u64 / 3, if fault == "refusal" { 3 } else { granted });
        spent.fetch_add(sent + received, Ordering::Relaxed);
        let usage = json!({"prompt_tokens": sent, "completion_tokens": received});
        response(
            "200 OK",
            &json!({"choices": [{"message": message, "finish_reason": finish}], "usage": usage}),
        )
    };
    let says = |text: &str| ends("stop", json!({"content": text}));
    let fails = |status: &str, why: &str| response(status, &json!({"error": why}));
    let good = match asked {
        "facts" => json!({"1": [{"make": "LightSwitch", "be": "off"}]}).to_string(),
        _ => json!({"parts": [{"text": format!("Lights out ({fault})")}]}).to_string(),
    };
    match (fault, again) {
        ("letter-case", _) => says(&good.replace("LightSwitch", "lightswitch").replace("off", "OFF")),
        ("thoughts", _) => says(&format!("<think>{{\"no\": 1}} or }}{{</think>Here: {good} Anything else?")),
        ("loading", false) => fails("503 X", "Loading model"),
        ("retry-at-a-date", false) => fails(
            "429 X\r\ndate: Sun, 06 Nov 1994 08:49:37 GMT\r\nretry-after: Sun, 06 Nov 1994 08:49:38 GMT",
            "later",
        ),
        ("server-error-once", false) => fails("500 X", "out of memory"),
        ("other-name-for-the-limit", _) if body["max_tokens"].is_number() => {
            fails("400 X", "'max_tokens' is not supported, use 'max_completion_tokens'")
        }
        ("cut-off", _) => ends("length", json!({"content": &good[..12]})),
        ("null-content", _) => ends("stop", json!({"content": null})),
        ("refusal", false) => ends("stop", json!({"refusal": "not today"})),
        ("silence", _) => {
            std::thread::sleep(Duration::from_secs(30));
            String::new()
        }
        ("hangs-up", _) => String::new(),
        ("no-completion", _) => response("200 OK", &json!("welcome")),
        ("busy", _) => fails("503 X", "busy"),
        ("no-key", _) => fails("401 X", "who are you"),
        ("small-context", _) => fails("400 X", "context length exceeded"),
        ("shell", _) => says("$(touch executed); `touch executed`"),
        ("markup", _) => says(r#"{"<script>\\input\u001b[2J": 1}"#),
        ("wrong-name", _) => says(&good.replace("LightSwitch", "Zeppelin")),
        _ => says(&good),
    }
}

/// The results, the table, and the tokens as the server has counted them.
fn campaign(folder: &Folder, budget: u64) -> (Value, String, u64) {
    let (spent, seen) = (Arc::new(AtomicU64::new(0)), Mutex::new(BTreeSet::new()));
    let counted = spent.clone();
    let url = endpoint(move |asked, body| {
        let said = body["messages"].to_string();
        let (fault, _) = FAULTS.iter().find(|(fault, _)| said.contains(&format!("({fault})"))).unwrap();
        let again = !seen.lock().unwrap().insert(*fault);
        answer(fault, again, asked, body, &counted)
    });
    let tasks = FAULTS.map(|(fault, _)| {
        json!({"id": fault, "scene": "FloorPlan414", "instruction": format!("Lights out ({fault})"), "team": ["robot1"],
            "goal": [{"object": "LightSwitch", "is": {"isToggled": false}}]})
    });
    folder.file("tasks.json", &json!(tasks).to_string());
    let line = format!(
        "bench --tasks tasks.json --lm-url {url} --lm-model tiny --lm-timeout 8 --lm-max-tokens 500 --lm-budget {budget} \
         --lm-price 1,2 --jobs 3 --bus inproc --out out"
    );
    finish(start(folder, &line.split(' ').collect::<Vec<_>>()), Duration::from_secs(180));
    let read = |name: &str| std::fs::read_to_string(folder.0.join("out").join(name)).unwrap();
    (serde_json::from_str(&read("results.json")).unwrap(), read("table.md"), spent.load(Ordering::Relaxed))
}

#[test]
#[ignore = "long"]
fn every_fault_is_survived_or_named_in_the_table() {
    let folder = Folder::new("ill-models");
    let (results, table, _) = campaign(&folder, 1_000_000);
    println!("{table}");
    for (at, (fault, named)) in FAULTS.into_iter().enumerate() {
        let row = table.lines().find(|line| line.contains(&format!("| {fault} |")));
        assert_eq!(results["tasks"][at]["outcome"] == "success", named.is_none(), "{fault}");
        assert_eq!(row.map(|row| row.contains(named.unwrap_or_default())), named.map(|_| true), "{fault}");
    }
    let facts = &results["model"]["by_question"]["facts"];
    assert_eq!([&facts["questions"], &facts["first_try"], &facts["requests"]], [7, 6, 9]);
    assert_eq!(facts["cost"], (facts["prompt_tokens"].as_f64().unwrap() + 2.0 * 9.0 * 500.0) / 1e6);
    let latex = std::fs::read_to_string(folder.0.join("out/table.tex")).unwrap();
    assert!(!folder.0.join("executed").exists() && !latex.contains("\\input") && !table.contains('\u{1b}'));
}

#[test]
#[ignore = "long"]
fn the_budget_holds_by_the_servers_own_count() {
    let (results, table, spent) = campaign(&Folder::new("ill-budget"), 12_000);
    assert!((6_000..=12_000).contains(&spent), "{spent}");
    assert_eq!(results["tasks"].as_array().unwrap().len(), FAULTS.len());
    assert!(table.contains("raise --lm-budget"), "{table}");
}

#[test]
fn the_doctor_says_what_an_endpoint_can_do() {
    let folder = Folder::new("doctor-model");
    let held = model(|_, body| {
        json!({"fruit": body["response_format"]["json_schema"]["schema"]["properties"]["fruit"]["enum"][0]})
            .to_string()
    });
    let plain =
        endpoint(|_, body| match ["seed", "response_format"].into_iter().find(|key| !body[key].is_null()) {
            Some(key) => response("400 X", &json!({"error": format!("unknown: {key}")})),
            None => response("200 OK", &json!({"choices": [{"message": {"content": "apple"}}]})),
        });
    for (url, status, found) in [
        (held, "ok", "follows a JSON schema"),
        (model(|_, _| r#"{"fruit": "apple"}"#.into()), "warning", "ignores a JSON schema"),
        (
            plain,
            "warning",
            "refuses a JSON schema, does not report token counts (they are estimated), does not accept seed",
        ),
        (endpoint(|_, _| response("404 X", &json!({}))), "problem", "tiny does not answer"),
    ] {
        let (_, result) = json(&output(&folder, &["doctor", "--lm", &url, "--format", "json"]));
        let check =
            result["checks"].as_array().unwrap().iter().find(|it| it["name"] == "its answers").unwrap();
        assert!(check["status"] == status && check["found"].as_str().unwrap().contains(found), "{check}");
    }
}

#[test]
#[ignore = "long"]
fn a_suite_begins_with_a_look_at_the_endpoint() {
    let folder = Folder::new("check-call");
    let (tasks, url) =
        (folder.file("tasks.json", crate::methods::TASK), model(|_, _| crate::methods::SUBTASKS.into()));
    for (name, warned) in [("tiny", false), ("huge", true)] {
        let done = output(
            &folder,
            &["bench", "--tasks", &tasks, "--lm-url", &url, "--lm-model", name, "--bus", "inproc"],
        );
        let errors = String::from_utf8_lossy(&done.stderr);
        assert_eq!(errors.starts_with("warning:") && errors.contains("list of models"), warned, "{errors}");
    }
}
