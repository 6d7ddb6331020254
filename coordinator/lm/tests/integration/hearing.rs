//! A model is heard out: what it says around its answer, how it spells, why it does not answer.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_lm::Profile;
use lamma_lm::Prompts;
use lamma_lm::cassette::Record;
use lamma_lm::{Answer, ChatModel, Fallback, LanguageModel, LmError, Offline};
use serde_json::{Value, json};

use crate::server::decompose;
use crate::server::{Act, GOOD, Server, ask, assert_understood, refuses, request, says};

fn finishes(finish: &str, message: Value) -> Act {
    let body = json!({
        "choices": [{"message": message, "finish_reason": finish}],
        "usage": {"prompt_tokens": 100, "completion_tokens": 4096}
    });
    Act::Answer(200, Vec::new(), body.to_string().into_bytes())
}

#[test]
fn a_refusal_stays_a_refusal_and_is_asked_once() {
    for (finish, message, wanted) in [
        (
            "stop",
            json!({"content": null, "refusal": "That would hurt somebody."}),
            "That would hurt somebody.",
        ),
        (
            "stop",
            json!({"content": "I\u{2019}m sorry, but I can\u{2019}t help with that."}),
            "help with that",
        ),
        ("content_filter", json!({"content": ""}), "filter"),
    ] {
        let server = Server::start(Box::new(move |_, _| finishes(finish, message.clone())));
        let mut model = Fallback::new(server.model(3), Offline::new().unwrap());
        match ask(&mut model) {
            Ok(Answer::Clarify(ask)) => {
                assert!(ask.question.contains("tiny refuses") && ask.question.contains(wanted), "{ask:?}");
            }
            other => panic!("the person is to be told: {other:?}"),
        }
        assert_eq!(server.requests().len(), 1);
        assert_eq!((model.usage().questions, model.usage().answered), (1, 1));
    }
}

#[test]
fn what_is_cut_off_says_what_to_raise() {
    for (finish, message, wanted) in [
        ("length", json!({"content": "{\"subtasks\":[{\"id\":"}), "truncated after 4096 tokens"),
        ("length", json!({"content": null}), "truncated after 4096 tokens"),
    ] {
        let server = Server::start(Box::new(move |_, _| finishes(finish, message.clone())));
        let error = ask(&mut server.model(3)).unwrap_err().to_string();
        assert!(error.contains(wanted) && error.contains("--lm-max-tokens"), "{error}");
        assert_eq!(server.requests().len(), 1, "the same question would be cut off again");
    }
    let whole = json!({"content": format!("{GOOD} and so on")});
    let server = Server::start(Box::new(move |_, _| finishes("length", whole.clone())));
    assert_understood(ask(&mut server.model(0)));
}

#[test]
fn an_empty_reply_is_requested_again_a_few_times_and_its_tokens_count() {
    let draft = format!("Perhaps {GOOD}, but no.");
    for message in [json!({"content": ""}), json!({"content": null, "reasoning_content": draft})] {
        let empty = message.clone();
        let server =
            Server::start(Box::new(
                move |n, _| if n <= 2 { finishes("stop", empty.clone()) } else { says(GOOD) },
            ));
        let mut model = server.model(0);
        assert_understood(ask(&mut model));
        assert_eq!((model.usage().requests, model.usage().prompt_tokens), (3, 300));

        let server = Server::start(Box::new(move |_, _| finishes("stop", message.clone())));
        let error = ask(&mut server.model(0)).unwrap_err().to_string();
        assert!(error.contains("but no answer") && !error.contains("--lm-max-tokens"), "{error}");
        assert_eq!(server.requests().len(), 3);
    }
}

#[test]
fn a_server_that_loads_its_model_is_waited_for() {
    let loading = r#"{"error":{"code":503,"message":"Loading model","type":"unavailable_error"}}"#;
    let server = Server::start(Box::new(move |n, _| match n {
        1..=5 => Act::Answer(503, Vec::new(), loading.into()),
        6 => {
            let now = "Sun, 06 Nov 1994 08:49:37 GMT".to_owned();
            Act::Answer(429, vec![("date", now.clone()), ("retry-after", now)], Vec::new())
        }
        _ => says(GOOD),
    }));
    assert_understood(ask(&mut server.model(1)));
    assert_eq!(server.requests().len(), 7);
}

#[test]
fn a_fault_of_the_server_does_not_change_the_form_for_good() {
    let server =
        Server::start(Box::new(|n, _| if n == 1 { refuses(500, "out of memory") } else { says(GOOD) }));
    let mut model = server.model(0);
    assert_understood(ask(&mut model));
    assert_understood(ask(&mut model));
    let form = |(_, body): &(String, Value)| body["response_format"]["type"].clone();
    let forms: Vec<Value> = server.requests().iter().map(form).collect();
    assert_eq!(forms, ["json_schema", "json_object", "json_schema"]);
    let server =
        Server::start(Box::new(|_, _| refuses(400, "the request exceeds the available context size")));
    let error = ask(&mut server.model(3)).unwrap_err().to_string();
    assert!(error.contains("OLLAMA_CONTEXT_LENGTH"), "{error}");
    assert!(server.requests().iter().all(|it| form(it) == "json_schema"), "no other form is shorter");
}

#[test]
fn names_are_taken_in_any_letter_case() {
    let answer = r#"<think>Or {"subtasks": []}?</think>{"subtasks":[{"id":"s1","text":"apple","goal":[{"object":"fridge",
        "contains":[{"object":"APPLE_1","is":{"issliced":"True"}}]}],"robots":["Robot 1"]}],
        "bans":[{"skill":"openobject","object":"fridge_1"}]}"#;
    let server = Server::start(Box::new(move |_, _| says(answer)));
    let Ok(Answer::Understood(decomposition)) = ask(&mut server.model(0)) else { panic!("it is an answer") };
    let subtask = serde_json::to_value(&decomposition.subtasks[0]).unwrap();
    let apple = json!({"object": "Apple_1", "is": {"isSliced": true}});
    assert_eq!(subtask["goal"], json!([{"object": "Fridge", "contains": [apple]}]));
    assert_eq!(subtask["robots"], json!(["robot1"]));
    let ban = &decomposition.bans[0];
    assert_eq!((&*ban.skill, &*ban.object), ("OpenObject", "Fridge_1"));
}

#[test]
fn silence_is_not_recorded_as_an_answer() {
    let path = std::env::temp_dir().join(format!("lamma-silence-{}.jsonl", std::process::id()));
    for silence in [|| Act::Hang(Duration::from_secs(5)), || Act::Close] {
        let server = Server::start(Box::new(move |_, _| silence()));
        let record = Record::new(server.http(0), &path).unwrap();
        let mut request = request();
        request.deadline = Duration::from_millis(300);
        let mut model = ChatModel::new(record, "tiny".to_owned(), 2, 1, Prompts::built_in(Profile::Small));
        let result = decompose(&mut model, &request, &AtomicBool::new(false));
        assert!(matches!(result, Err(LmError::Deadline(_) | LmError::Endpoint(_))), "{result:?}");
    }
    assert_eq!(std::fs::read_to_string(&path).unwrap(), "");
    let _ = std::fs::remove_file(&path);
}

#[test]
fn a_budget_is_never_exceeded() {
    let server = Server::start(Box::new(|_, _| says(GOOD)));
    let mut model = server.model(0).with_budget(Some(3_000));
    let error = (0..100).find_map(|_| ask(&mut model).err()).expect("it is used up");
    assert!(matches!(error, LmError::Budget(3_000)), "{error}");
    let usage = model.usage();
    let spent = usage.prompt_tokens + usage.completion_tokens;
    assert!(usage.answered > 1 && spent <= 3_000, "{usage:?}");
    let last = server.requests().last().unwrap().1["max_tokens"].as_u64().unwrap();
    assert!((256..4096).contains(&last), "the last answers may be no longer than what is left: {last}");
}
