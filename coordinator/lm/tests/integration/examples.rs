//! Every example that a chat model is shown fits the schema that it is then held to.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

use crate::server::decompose;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use lamma_domains::robots::SKILLS;
use lamma_lm::Profile;
use lamma_lm::chat::{Reply, Transport, TransportError};
use lamma_lm::{ChatModel, LanguageModel, Prompts, Request, RobotView, ScriptRequest};
use serde_json::{Value, json};

/// Keeps each request. It answers only the first prompt, which the second needs.
#[derive(Default)]
struct Listener(Vec<Value>);

impl Transport for Listener {
    fn send(&mut self, body: &Value, _: Instant, _: &AtomicBool) -> Result<Reply, TransportError> {
        self.0.push(body.clone());
        if body["response_format"]["json_schema"]["name"] != "parts" {
            return Err(TransportError::Cancelled);
        }
        Ok(Reply { content: json!({"parts": [{"text": "one"}, {"text": "two"}]}).to_string(), usage: None })
    }
}

fn model(prompts: Prompts) -> ChatModel<Listener> {
    ChatModel::new(Listener::default(), "tiny".into(), 0, 0, prompts)
}

fn conforms(value: &Value, schema: &Value, root: &Value) -> bool {
    if let Some(path) = schema["$ref"].as_str() {
        return conforms(value, root.pointer(&path[1..]).unwrap(), root);
    }
    if let Some(choices) = schema["anyOf"].as_array() {
        return choices.iter().any(|choice| conforms(value, choice, root));
    }
    match (schema["type"].as_str().unwrap(), value) {
        ("object", Value::Object(given)) => {
            let keys = schema["properties"].as_object().unwrap();
            given.keys().eq(keys.keys()) && keys.iter().all(|(key, of)| conforms(&given[key], of, root))
        }
        ("array", Value::Array(items)) => items.iter().all(|item| conforms(item, &schema["items"], root)),
        ("string", Value::String(_)) => schema["enum"].as_array().is_none_or(|all| all.contains(value)),
        ("integer", Value::Number(number)) => number.is_i64(),
        ("boolean", Value::Bool(_)) | ("null", Value::Null) => true,
        _ => false,
    }
}

/// The schema with a numbered key for each numbered line of an example's own question.
fn for_question(schema: &Value, question: &str) -> Value {
    let mut own = schema.clone();
    // An example quotes its own instruction.
    if let Some(text) = own.pointer_mut("/properties/parts/items/properties/text") {
        *text = json!({"type": "string"});
    }
    let keys = own["properties"].as_object_mut().unwrap();
    if let Some(of_part) = keys.get("1").cloned() {
        keys.retain(|key, _| key.parse::<u32>().is_err());
        let numbers = question.lines().filter_map(|line| line.split_once(". ")?.0.parse::<u32>().ok());
        keys.extend(numbers.map(|number| (number.to_string(), of_part.clone())));
    }
    own
}

#[test]
#[ignore = "long"]
fn in_every_scene_each_example_fits_its_schema() {
    let go_on = AtomicBool::new(false);
    let robot = |name: &str| RobotView {
        name: name.into(),
        skills: SKILLS.map(String::from).into(),
        capacity_kg: 9.0,
    };
    for number in [0, 200, 300, 400].into_iter().flat_map(|room| room + 1..=room + 30) {
        let world = lamma_domains::setup(&format!("FloorPlan{number}"), &[], None, 0).unwrap();
        let request = Request {
            // The schema of the parts has the key `robots` only where the instruction names one.
            instruction: if number % 2 == 0 { "robot2, tidy up" } else { "Tidy up" }.into(),
            objects: lamma_domains::view::views(&world, world.facts()),
            robots: vec![robot("robot1"), robot("robot2")],
            assume: false,
            deadline: Duration::from_secs(600),
        };
        let prompts = if number % 4 < 2 {
            Prompts::built_in(Profile::Large)
        } else {
            Prompts::built_in(Profile::Small)
        };
        let mut model = model(prompts);
        drop(decompose(&mut model, &request, &go_on));
        drop(model.order(&["a".into(), "b".into(), "c".into()], &|_| Vec::new(), request.deadline, &go_on));
        drop(model.write(&ScriptRequest { request, parts: Vec::new() }, &|_| Vec::new(), &go_on));
        for body in &model.transport().0 {
            let (format, messages) =
                (&body["response_format"]["json_schema"], body["messages"].as_array().unwrap());
            let examples = messages[1..].as_chunks::<2>().0.iter();
            assert!(examples.len() >= 2, "FloorPlan{number}: {} has too few examples", format["name"]);
            assert!(enum_values(&format["schema"]) <= 1000, "FloorPlan{number}: {}", format["name"]);
            for example in examples {
                let [question, answer] = [0, 1].map(|turn| example[turn]["content"].as_str().unwrap());
                let schema = for_question(&format["schema"], question);
                let fits = conforms(&serde_json::from_str(answer).unwrap(), &schema, &schema);
                assert!(fits, "FloorPlan{number}: {answer} does not fit {schema}");
            }
        }
    }
}

fn enum_values(schema: &Value) -> usize {
    match schema {
        Value::Object(keys) => {
            schema["enum"].as_array().map_or(0, Vec::len) + keys.values().map(enum_values).sum::<usize>()
        }
        Value::Array(choices) => choices.iter().map(enum_values).sum(),
        _ => 0,
    }
}

#[test]
fn the_schema_for_many_plans_keeps_within_what_services_take() {
    for (plans, values) in [(3, 9), (40, 40), (400, 0)] {
        let mut model = model(Prompts::built_in(Profile::Large));
        drop(model.order(
            &vec![String::new(); plans],
            &|_| Vec::new(),
            Duration::from_secs(600),
            &false.into(),
        ));
        let schema = &model.transport().0[0]["response_format"]["json_schema"]["schema"];
        assert_eq!(enum_values(schema), values);
        let answer = Value::from_iter((1..=plans).map(|number| (number.to_string(), json!(["1"]))));
        assert!(conforms(&answer, schema, schema));
    }
}
