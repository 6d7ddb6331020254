//! The chat-completions client against a server that also answers with errors, delays and nonsense.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use lamma_lm::Profile;
use lamma_lm::Prompts;
use lamma_lm::cassette::{Record, Replay};
use lamma_lm::{Answer, ChatModel, Fallback, LanguageModel, LmError, Offline, Options, from_spec};

use crate::server::decompose;
use crate::server::{Act, GOOD, Server, ask, assert_understood, refuses, request, says};

#[test]
fn a_good_answer_is_taken_and_accounted_for() {
    let server = Server::start(Box::new(|_, _| says(GOOD)));
    let mut model = server.model(0);
    assert_understood(ask(&mut model));
    let usage = model.usage();
    assert_eq!(
        (usage.requests, usage.prompt_tokens, usage.completion_tokens, usage.estimated),
        (1, 100, 20, false)
    );
    let (head, body) = &server.requests()[0];
    assert!(head.starts_with("post /v1/chat/completions"), "{head}");
    assert!(head.contains("authorization: bearer secret"), "the key goes into the header");
    assert_eq!(body["response_format"]["type"], "json_schema");
    assert!(!body.to_string().contains("secret"), "the key goes nowhere else");
    assert_eq!((usage.questions, usage.answered), (1, 1));
}

#[test]
fn a_server_without_schemas_is_asked_for_less_and_it_is_remembered() {
    let server = Server::start(Box::new(|_, body| match body["response_format"]["type"].as_str() {
        Some("json_schema") => refuses(500, "Input should be 'text' or 'json_object'"),
        Some("json_object") => refuses(400, "response_format is not supported"),
        _ => says(&format!("Here you are:\n```json\n{GOOD}\n```\nAnything else?")),
    }));
    let mut model = server.model(0);
    assert_understood(ask(&mut model));
    assert_understood(ask(&mut model));
    assert_eq!(server.requests().len(), 4, "three rungs the first time, the last at once the second time");
}

#[test]
fn a_refused_parameter_is_left_out() {
    let server = Server::start(Box::new(|_, body| {
        if body.get("temperature").is_some() {
            refuses(400, "Unsupported parameter: 'temperature'")
        } else {
            says(GOOD)
        }
    }));
    assert_understood(ask(&mut server.model(0)));
    assert_eq!(server.requests()[1].1["response_format"]["type"], "json_schema", "the form stays");
}

#[test]
fn passing_errors_are_tried_again_as_the_server_asks() {
    let server = Server::start(Box::new(|n, _| match n {
        1 => Act::Answer(429, vec![("retry-after", "0.01".to_owned())], b"slow down".to_vec()),
        2 => Act::Answer(503, Vec::new(), b"busy".to_vec()),
        3 => Act::Truncate,
        4 => Act::Close,
        _ => says(GOOD),
    }));
    assert_understood(ask(&mut server.model(4)));
    assert_eq!(server.requests().len(), 5);
}

#[test]
fn lasting_errors_are_not_tried_again() {
    let server = Server::start(Box::new(|_, _| refuses(401, "no key")));
    let error = ask(&mut server.model(3)).unwrap_err();
    assert!(error.to_string().contains("key"), "{error}");
    assert_eq!(server.requests().len(), 1);
}

#[test]
fn a_wait_that_is_longer_than_the_deadline_ends_at_once() {
    let server = Server::start(Box::new(|_, _| {
        Act::Answer(429, vec![("retry-after", "3600".to_owned())], Vec::new())
    }));
    let started = Instant::now();
    assert!(matches!(ask(&mut server.model(3)), Err(LmError::Endpoint(_))));
    assert!(started.elapsed() < Duration::from_secs(15));
}

#[test]
fn the_deadline_is_kept_by_a_server_that_never_answers() {
    let server = Server::start(Box::new(|_, _| Act::Hang(Duration::from_secs(30))));
    let mut request = request();
    request.deadline = Duration::from_millis(200);
    let started = Instant::now();
    let result = decompose(&mut server.model(5), &request, &AtomicBool::new(false));
    assert!(matches!(result, Err(LmError::Deadline(_))), "{result:?}");
    assert!(started.elapsed() < Duration::from_secs(15), "it must not wait for the server");
}

#[test]
fn cancelling_ends_a_request_under_way() {
    let server = Server::start(Box::new(|_, _| Act::Hang(Duration::from_secs(30))));
    let cancel = Arc::new(AtomicBool::new(false));
    let setter = Arc::clone(&cancel);
    std::thread::spawn(move || {
        std::thread::sleep(Duration::from_millis(100));
        setter.store(true, Ordering::Relaxed);
    });
    assert!(matches!(decompose(&mut server.model(0), &request(), &cancel), Err(LmError::Cancelled)));
}

#[test]
fn what_is_wrong_is_sent_back_and_the_tries_are_bounded() {
    let unknown = GOOD.replace("Apple", "Aple");
    let answer = unknown.clone();
    let server = Server::start(Box::new(move |n, _| if n == 1 { says(&answer) } else { says(GOOD) }));
    assert_understood(ask(&mut server.model(0)));
    let sent_back = server.requests()[1].1["messages"].to_string();
    assert!(
        sent_back.contains("did you mean \\\\\\\"Apple\\\\\\\"?") || sent_back.contains("did you mean"),
        "{sent_back}"
    );

    let server = Server::start(Box::new(move |_, _| says(&unknown)));
    match ask(&mut server.model(0)) {
        Err(LmError::Unusable { tries: 3, last }) => assert!(last.contains("Aple"), "{last}"),
        other => panic!("{other:?}"),
    }
    assert_eq!(server.requests().len(), 3);
}

#[test]
fn nonsense_and_floods_are_refused_by_name() {
    let deep = "[".repeat(600_000);
    let cases: Vec<(String, &str)> = vec![
        ("no".to_owned(), "no JSON object"),
        ("{\"subtasks\": 3}".to_owned(), "not in the requested format"),
        ("{\"subtasks\": [], \"extra\": 1}".to_owned(), "extra"),
        (format!("{{\"subtasks\": {deep}"), "bytes"),
        (format!("{{\"subtasks\": {}}}", "[".repeat(1000)), "not in the requested format"),
        (GOOD.replace("\"after\":[]", "\"after\":[\"s1\"]"), "before itself"),
        (GOOD.replace("\"after\":[]", "\"after\":[\"s9\"]"), "s9"),
        (GOOD.replace("\"after\":[]", "\"robots\":[\"robot7\"]"), "robot7"),
        (GOOD.replace("\"contains\":[\"Apple\"]", "\"is\":{\"isOpn\":true}"), "isOpn"),
        (GOOD.replace("\"contains\":[\"Apple\"]", "\"is\":{\"isOpen\":\"Hot\"}"), "true or false"),
        (GOOD.replace("0.9", "7"), "confidence"),
    ];
    for (content, expected) in cases {
        let errors = lamma_lm::decode(&content, &request()).unwrap_err().join("; ");
        assert!(errors.contains(expected), "{expected:?} is not in {errors:?}");
    }
}

#[test]
fn what_nobody_may_do_is_taken_if_it_can_be_done() {
    let forbidding = |skill: &str, object: &str| {
        let bans = format!("\"bans\":[{{\"skill\":\"{skill}\",\"object\":\"{object}\"}}],\"subtasks\"");
        GOOD.replacen("\"subtasks\"", &bans, 1)
    };
    let good = forbidding("SliceObject", "Apple");
    let server = Server::start(Box::new(move |_, _| says(&good)));
    match ask(&mut server.model(0)) {
        Ok(Answer::Understood(decomposition)) => {
            let bans: Vec<_> = decomposition.bans.iter().map(|ban| (&*ban.skill, &*ban.object)).collect();
            assert_eq!(bans, [("SliceObject", "Apple")]);
        }
        other => panic!("not understood: {other:?}"),
    }
    for (skill, object, what) in [("SlisceObject", "Apple", "SliceObject"), ("SliceObject", "Sink", "Sink")] {
        let bad = forbidding(skill, object);
        let server = Server::start(Box::new(move |_, _| says(&bad)));
        let error = ask(&mut server.model(0)).expect_err("it cannot be done").to_string();
        assert!(error.contains("bans[0]") && error.contains(what), "{error}");
    }
}

#[test]
fn a_huge_body_is_not_read() {
    let server = Server::start(Box::new(|_, _| Act::Answer(200, Vec::new(), vec![b'x'; 3 << 20])));
    assert!(matches!(ask(&mut server.model(0)), Err(LmError::Endpoint(_))));
}

#[test]
fn a_question_is_handed_on() {
    let server = Server::start(Box::new(|_, _| says("{\"question\":\"which apple?\"}")));
    assert!(matches!(ask(&mut server.model(0)), Ok(Answer::Clarify(c)) if c.question == "which apple?"));
}

#[test]
fn the_embedded_default_steps_in_and_says_so() {
    let server = Server::start(Box::new(|_, _| says("Sure thing, the apple is in good hands.")));
    let mut model = Fallback::new(server.model(0), Offline::new().unwrap());
    match ask(&mut model) {
        Ok(Answer::Understood(decomposition)) => {
            assert!(
                decomposition.assumptions[0].text.contains("built-in model"),
                "{:?}",
                decomposition.assumptions
            );
            assert_eq!(decomposition.subtasks.len(), 1);
        }
        other => panic!("{other:?}"),
    }
    assert_eq!(model.usage().requests, 3, "what the model used is accounted for");
}

#[test]
fn a_cassette_plays_back_what_was_recorded() {
    let path = std::env::temp_dir().join(format!("lamma-cassette-{}.jsonl", std::process::id()));
    let _ = std::fs::remove_file(&path);
    let server = Server::start(Box::new(|_, _| says(GOOD)));
    let record = Record::new(server.http(0), &path).unwrap();
    let recorded =
        ask(&mut ChatModel::new(record, "tiny".to_owned(), 2, 1, Prompts::built_in(Profile::Large))).unwrap();
    let text = std::fs::read_to_string(&path).unwrap();
    assert!(
        !text.contains("secret") && !text.contains("127.0.0.1"),
        "neither key nor endpoint is written down"
    );

    let replay = Replay::read(&path).unwrap();
    let mut model = ChatModel::new(replay, "tiny".to_owned(), 2, 1, Prompts::built_in(Profile::Large));
    assert_eq!(ask(&mut model).unwrap(), recorded);
    let mut other = request();
    other.instruction = "slice the apple".to_owned();
    let error = decompose(&mut model, &other, &AtomicBool::new(false)).unwrap_err();
    assert!(matches!(&error, LmError::Configuration(text) if text.contains("record")), "{error}");

    let options = Options { seed: 1, ..Options::default() };
    let mut named = from_spec(&format!("replay:{}", path.display()), &options).unwrap();
    assert_eq!(ask(named.as_mut()).unwrap(), recorded, "the model's name comes from the cassette");
    let _ = std::fs::remove_file(&path);
}

#[test]
fn a_question_that_came_twice_gets_its_answers_in_their_order() {
    let path = std::env::temp_dir().join(format!("lamma-twice-{}.jsonl", std::process::id()));
    let _ = std::fs::remove_file(&path);
    // The same wrong answer makes the same repair.
    let server = Server::start(Box::new(|number, _| says(if number <= 2 { "{}" } else { GOOD })));
    let mut recording = ChatModel::new(
        Record::new(server.http(0), &path).unwrap(),
        "tiny".to_owned(),
        2,
        1,
        Prompts::built_in(Profile::Small),
    );
    let recorded = ask(&mut recording).unwrap();
    let mut replaying = ChatModel::new(
        Replay::read(&path).unwrap(),
        "tiny".to_owned(),
        2,
        1,
        Prompts::built_in(Profile::Small),
    );
    assert_eq!(ask(&mut replaying).unwrap(), recorded);
    assert_eq!((recording.usage().requests, replaying.usage().requests), (3, 3));
    let _ = std::fs::remove_file(&path);
}

#[test]
fn wrong_settings_say_what_to_do() {
    let options = Options { base_url: Some("localhost:8080".to_owned()), ..Options::default() };
    for (spec, options, expected) in [
        ("gpt", Options::default(), "offline"),
        ("replay:/no/such/file", Options::default(), "record"),
        ("openai", options, "http://"),
    ] {
        let error = from_spec(spec, &options).err().map(|error| error.to_string()).unwrap_or_default();
        assert!(error.contains(expected), "{spec}: {error}");
    }
    assert_eq!(from_spec("offline", &Options::default()).unwrap().name(), "offline");
}

#[test]
fn a_small_context_gets_a_smaller_allowance_for_the_answer() {
    let server =
        Server::start(Box::new(|_, body| match body["response_format"]["json_schema"]["name"].as_str() {
            _ if body["max_tokens"].as_u64() > Some(2000) => {
                refuses(400, "This model's maximum context length is 4096 tokens")
            }
            Some("parts") => says(r#"{"parts": [{"text": "apple"}]}"#),
            _ => says(r#"{"1": [{"put": "Apple", "in": "Fridge"}]}"#),
        }));
    let answer = ask(&mut server.model_of(Profile::Large, 0));
    assert!(matches!(answer, Ok(Answer::Understood(_))), "{answer:?}");
    let allowed: Vec<_> = server.requests().iter().map(|(_, body)| body["max_tokens"].clone()).collect();
    assert_eq!(allowed, [4096, 2048, 1024, 1024]);
}

#[test]
fn an_azure_deployment_gets_its_query_and_key_and_a_filtered_prompt_is_sent_once() {
    let server = Server::start(Box::new(|_, _| {
        Act::Answer(400, Vec::new(), br#"{"error": {"code": "content_filter"}}"#.into())
    }));
    let http =
        lamma_lm::http::Http::new(&format!("{}?api-version=1", server.url), Some("secret".into()), 2, 1);
    let answer = ask(&mut ChatModel::new(http, "tiny".into(), 2, 1, Prompts::built_in(Profile::Small)));
    assert!(matches!(answer, Ok(Answer::Clarify(_))), "{answer:?}");
    let [(head, _)] = &server.requests()[..] else { panic!("one request") };
    assert!(
        head.contains("/v1/chat/completions?api-version=1 ") && head.contains("api-key: secret"),
        "{head}"
    );
}

fn answers(body: serde_json::Value) -> Act {
    Act::Answer(200, Vec::new(), body.to_string().into_bytes())
}

#[test]
fn the_text_chunks_of_an_answer_are_read_and_its_thoughts_are_not() {
    let (head, tail) = GOOD.split_at(20);
    let content = serde_json::json!([
        {"type": "thinking", "thinking": [{"type": "text", "text": "{\"subtasks\": []}"}]},
        {"type": "text", "text": head},
        {"type": "text", "text": tail},
    ]);
    let body = serde_json::json!({"choices": [{"message": {"content": content}}]});
    let server = Server::start(Box::new(move |_, _| answers(body.clone())));
    assert_understood(ask(&mut server.model(0)));
    assert_eq!(server.requests().len(), 1);
}

#[test]
fn an_error_under_status_200_is_shown_and_tried_again_only_if_it_may_pass() {
    for (body, requests) in [
        (serde_json::json!({"error": {"code": 402, "message": "No credits"}}), 1),
        (serde_json::json!({"error": "No credits"}), 1),
        (serde_json::json!({"choices": [{"error": {"code": "429", "message": "No credits"}}]}), 3),
    ] {
        let server = Server::start(Box::new(move |_, _| answers(body.clone())));
        let error = ask(&mut server.model(2)).unwrap_err().to_string();
        assert!(error.contains("No credits"), "{error}");
        assert_eq!(server.requests().len(), requests, "{error}");
    }
}

#[test]
fn a_server_that_counts_too_few_prompt_tokens_is_suspected_of_cutting() {
    for (characters_per_token, is_cut) in [(4, false), (20, true)] {
        let server = Server::start(Box::new(move |_, request| {
            let tokens = request["messages"].to_string().len() / characters_per_token;
            let usage = serde_json::json!({"prompt_tokens": tokens, "completion_tokens": 20});
            answers(serde_json::json!({"choices": [{"message": {"content": GOOD}}], "usage": usage}))
        }));
        let Ok(Answer::Understood(answer)) = ask(&mut server.model(0)) else { panic!("not understood") };
        assert_eq!(
            answer.assumptions.iter().any(|note| note.to_string().contains("may have truncated")),
            is_cut
        );
    }
}
