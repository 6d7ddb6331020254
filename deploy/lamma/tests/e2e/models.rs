//! Chat models that do not answer, and whose results a table then holds.

mod settings;

use serde_json::json;

use crate::endpoint::model;
use crate::methods::{SUBTASKS, TASK};
use crate::tools::{Folder, json, output, run_args};

/// Nothing listens there: the port was free a moment ago.
fn nobody() -> String {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    format!("http://{}/v1", listener.local_addr().unwrap())
}

#[test]
#[ignore = "long"]
fn a_models_table_holds_the_models_answers_alone() {
    let folder = Folder::new("model-gone");
    let tasks = folder.file("tasks.jsonl", &TASK.replace('\n', " "));
    let url = nobody();
    let args = ["bench", "--tasks", &tasks, "--lm-url", &url, "--lm-model", "tiny"];
    let (code, result) = json(&output(&folder, &[&args[..], &["--format", "json"]].concat()));
    assert_eq!(code, 30, "the host is at fault: {result:#}");
    assert_eq!(result["table"]["all"]["sr"], 0.0, "{result:#}");
    let part = |key: &str| result["model"][key].clone();
    assert_eq!([part("name"), part("answered"), part("of")], [json!("tiny"), json!(0), json!(1)]);
    let text = String::from_utf8(output(&folder, &args).stdout).unwrap();
    assert!(text.contains("lamma-p with tiny") && text.contains("answered by the model: 0 of 1"), "{text}");
    assert!(text.contains("the other 1 count as failures"), "{text}");
    let text = String::from_utf8(output(&folder, &[&args[..], &["--fall-back"]].concat()).stdout).unwrap();
    assert!(text.contains("the other 1 were handled by the built-in model (--fall-back)"), "{text}");
    assert!(text.lines().any(|line| line.starts_with("all ") && line.contains(" 1.00")), "{text}");
}

#[test]
#[ignore = "long"]
fn what_a_model_has_answered_is_counted() {
    let folder = Folder::new("model-there");
    let tasks = folder.file("tasks.jsonl", &TASK.replace('\n', " "));
    let url = model(|_, _| SUBTASKS.into());
    let args = ["bench", "--tasks", &tasks, "--lm-url", &url, "--lm-model", "tiny", "--format", "json"];
    let (code, result) = json(&output(&folder, &args));
    assert_eq!((code, &result["table"]["all"]["sr"]), (0, &json!(1.0)), "{result:#}");
    assert_eq!((&result["model"]["answered"], &result["model"]["requests"]), (&json!(1), &json!(1)));
    assert_eq!(result["tasks"][0]["model"]["answered"], true);
    assert!(result["model"]["prompt_tokens"].as_u64() > Some(100) && result["model_ms"].is_number());
}

#[test]
#[ignore = "long"]
fn a_budget_ends_a_suite_cleanly() {
    let folder = Folder::new("model-budget");
    let task = TASK.replace('\n', " ");
    let tasks = folder.file("tasks.jsonl", &format!("{task}\n{}", task.replace("\"tomato\"", "\"again\"")));
    let url = model(|_, _| SUBTASKS.into());
    // The budget is enough for one question, not for two.
    let args = ["bench", "--tasks", &tasks, "--lm-url", &url, "--lm-model", "tiny", "--format", "json"];
    let (_, free) = json(&output(&folder, &[&args[..], &["--only", "tomato"]].concat()));
    let one = free["model"]["prompt_tokens"].as_u64().unwrap();
    // Before it is asked, a question is reckoned at twice its tokens, and its answer needs room.
    let budget = (one * 2 + 350).to_string();
    let (code, result) = json(&output(&folder, &[&args[..], &["--lm-budget", &budget]].concat()));
    assert_eq!((code, &result["model"]["answered"]), (0, &json!(1)), "{result:#}");
    let last = &result["tasks"][1];
    assert_eq!(last["outcome"], "gave_up");
    assert!(last["reason"].as_str().unwrap().contains("--lm-budget"), "{last:#}");
}

/// A run is for its person: where the model fails, the embedded default reads, and says so.
#[test]
#[ignore = "long"]
fn a_run_goes_on_without_its_model_and_says_so() {
    let folder = Folder::new("model-run");
    let url = nobody();
    let (code, result) = json(&output(
        &folder,
        &run_args("Switch off the light", "robot1", &["--lm-url", &url, "--lm-model", "tiny"]),
    ));
    assert_eq!((code, &result["outcome"]), (0, &json!("success")), "{result:#}");
    let assumed = result["understood"]["assumptions"][0].as_str().unwrap();
    assert!(assumed.contains("tiny failed") && assumed.contains("built-in model"), "{assumed}");
    assert_eq!(result["model"]["answered"], false);
}

#[test]
#[ignore = "long"]
fn people_are_asked_in_their_own_words() {
    let folder = Folder::new("asked");
    for (instruction, wanted) in [
        ("Stell den Apfel in den K\u{fc}hlschrank", "I only understand English, and this looks like German"),
        ("Pon la manzana en el refrigerador", "Spanish"),
        ("Put the pan in the mug", "a mug does not take a pan"),
    ] {
        let (code, result) = json(&output(&folder, &run_args(instruction, "robot1", &[])));
        let question = result["reason"].as_str().unwrap_or_default();
        assert_eq!(code, 12, "{instruction}: {result:#}");
        assert!(question.contains(wanted) && !question.contains("goal["), "{instruction}: {question}");
    }
}
