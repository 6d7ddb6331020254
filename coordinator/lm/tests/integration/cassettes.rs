//! A released cassette is replayed although lamma's own words have changed.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use std::io::{BufRead, BufReader};
use std::path::Path;
use std::time::Instant;

use lamma_chat::question::Subject;
use lamma_lm::cassette::Replay;
use lamma_lm::chat::{Reply, Transport, TransportError};
use serde_json::{Value, json};

#[test]
fn an_answer_to_an_objection_is_found_whatever_its_wording() {
    for name in ["lamma-p", "ablation"] {
        let file = format!("../../deploy/lamma/tests/cassettes/v3/{name}.jsonl.gz");
        let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(file);
        let lines = BufReader::new(flate2::read::MultiGzDecoder::new(std::fs::File::open(&file).unwrap()));
        let (mut replay, mut objected) = (Replay::read(&file).unwrap(), 0);
        for line in lines.lines().map(Result::unwrap).filter(|line| line.contains("part of the goal true")) {
            let mut ask = |old: &str, new: &str| {
                let line: Value = serde_json::from_str(&line.replace(old, new)).unwrap();
                let reply = replay.send(&line["request"], Instant::now(), &false.into());
                reply.is_ok_and(|reply| json!(reply.content) == line["reply"]["content"])
            };
            assert!(ask("part of the goal true", "so"), "{line}");
            assert!(!ask("A person says", "Somebody says"), "the rest of the prompt still counts");
            objected += 1;
        }
        assert!(objected > 0);
    }
}

#[test]
fn an_answer_to_a_repair_is_found_whatever_the_wording_of_the_errors() {
    let request = |answer: &str, error: &str| {
        let question = json!({"role": "user", "content": "Slice the apple"});
        json!({"messages": ([vec![question], lamma_chat::repair::repair(answer, &[error.into()])].concat())})
    };
    let line = json!({"key": "0", "request": request("first", "no object"), "reply": {"content": "second"}});
    let file = std::env::temp_dir().join(format!("lamma-repair-cassette-{}", std::process::id()));
    std::fs::write(&file, line.to_string()).unwrap();
    let mut replay = Replay::read(&file).unwrap();
    std::fs::remove_file(&file).unwrap();
    let mut ask = |request: Value| replay.send(&request, Instant::now(), &false.into());
    assert_eq!(ask(request("first", "not an object")).unwrap().content, "second");
    assert!(ask(request("another", "no object")).is_err(), "the answer that is sent back still counts");
}

#[test]
fn a_world_prompt_with_other_examples_gets_its_answer_and_its_repairs() {
    let request = |example: &str, form: &str, sent_back: Option<&str>| {
        let mut turns = vec![("user", example), ("user", "True now: (at a p)\nInstruction: a to q")];
        turns.extend(
            sent_back
                .into_iter()
                .flat_map(|answer| [("assistant", answer), ("user", lamma_chat::repair::OPENING)]),
        );
        let messages =
            Vec::from_iter(turns.into_iter().map(|(role, it)| json!({"role": role, "content": it})));
        json!({"messages": messages, "response_format": {"type": form}})
    };
    let reply = |content: &str| Ok(Reply { content: content.into(), usage: None });
    let exchanges = [
        ("json_schema", None, Err(TransportError::Status { status: 400, body: "no schemas".into() })),
        ("json_object", None, reply("first")),
        ("json_object", Some("first"), reply("second")),
        ("json_object", Some("second"), Err(TransportError::Cut("too long".into()))),
    ];
    let mut cassette = String::new();
    for (key, (form, sent_back, result)) in exchanges.iter().enumerate() {
        let (request, error) = (request("old", form, *sent_back), result.as_ref().err());
        let line = json!({"key": key.to_string(), "format": 6, "request": request, "reply": result.as_ref().ok(), "error": error, "cut_off": error.map(|_| "{")});
        cassette += &format!("{line}\n");
    }
    let file = std::env::temp_dir().join(format!("lamma-world-cassette-{}", std::process::id()));
    std::fs::write(&file, cassette).unwrap();
    let mut replay = Replay::read(&file).unwrap();
    std::fs::remove_file(&file).unwrap();
    replay.set_subject("goals", &Subject { instruction: "a to q".into(), ..Subject::default() });
    // The server's refusal of the recorded schema says nothing about today's.
    for (_, sent_back, result) in &exchanges[1..] {
        assert_eq!(
            &replay.send(&request("new", "json_schema", *sent_back), Instant::now(), &false.into()),
            result
        );
        assert!(replay.other_prompt().is_some());
    }
    assert_eq!(replay.cut_off(), Some("{"));
    replay.set_subject("goals", &Subject { instruction: "a to".into(), ..Subject::default() });
    assert!(replay.send(&request("new", "json_schema", None), Instant::now(), &false.into()).is_err());
}
