//! The paper's modules, each asked by a question of its own, before a server that plays the model.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_domains::goal::{Content, PropertyValue};
use lamma_lm::http::Http;
use lamma_lm::{Answer, ChatModel, Decomposition, LanguageModel, ObjectView, Request, RobotView, Wording};
use serde_json::{Value, json};

use crate::server::decompose;
use crate::server::{Act, Server, refuses, says};

fn kitchen(instruction: &str) -> Request {
    let object = |name: &str, affordances: &[&str], place: Option<&str>, states: &[&str]| ObjectView {
        name: name.to_owned(),
        kind: name.split('_').next().unwrap_or_default().to_owned(),
        affordances: affordances.iter().map(|a| (*a).to_owned()).collect(),
        parents: place.map(str::to_owned).into_iter().collect(),
        states: states.iter().map(|s| (*s).to_owned()).collect(),
        ..ObjectView::default()
    };
    let robot = |name: &str, skills: &[&str]| RobotView {
        name: name.to_owned(),
        skills: skills.iter().map(|s| (*s).to_owned()).collect(),
        capacity_kg: 5.0,
    };
    Request {
        instruction: instruction.to_owned(),
        objects: vec![
            object("Apple_1", &["pickupable", "sliceable"], Some("CounterTop_1"), &[]),
            object("Apple_2", &["pickupable", "sliceable"], Some("CounterTop_1"), &[]),
            object("CounterTop_1", &["receptacle"], None, &[]),
            object("Fridge_1", &["receptacle", "openable"], None, &["isOpen"]),
            object("LightSwitch_1", &["toggleable"], None, &["isToggled"]),
        ],
        robots: vec![
            robot("robot1", &["PickupObject", "PutObject"]),
            robot("robot2", &["SwitchOn", "SwitchOff"]),
        ],
        assume: false,
        deadline: Duration::from_secs(20),
    }
}

/// A model that answers each question by its name; what it was asked can be looked at afterwards.
fn server(answer: impl Fn(&str, usize) -> String + Send + 'static) -> Server {
    Server::start(Box::new(move |n, body| {
        let asked = body["response_format"]["json_schema"]["name"].as_str().unwrap_or_default();
        says(&answer(asked, n))
    }))
}

fn model(server: &Server, wording: Wording) -> ChatModel<Http> {
    server.model(0).worded(wording)
}

fn understood(model: &mut dyn LanguageModel, request: &Request) -> Decomposition {
    match decompose(model, request, &AtomicBool::new(false)) {
        Ok(Answer::Understood(told)) => told,
        other => panic!("not understood: {other:?}"),
    }
}

const PARTS: &str =
    r#"{"parts": [{"text": "Put the apples in the fridge"}, {"text": "turn off the light", "then": true}]}"#;
const FACTS: &str = r#"{"1": [{"put": "Apple", "in": "Fridge", "many": "all"}], "2": [{"make": "LightSwitch", "be": "off"}]}"#;

#[test]
fn the_item_of_a_ban_is_not_passed_over() {
    let parts = r#"{"parts": [{"text": "light off"}, {"text": "no apple in the fridge"}]}"#;
    let facts = r#"{"1": [{"make": "LightSwitch", "be": "off"}], "2": [{"never": "put", "object": "Fridge", "item": "Apple"}]}"#;
    let server = server(move |asked, _| if asked == "parts" { parts.into() } else { facts.into() });
    let told =
        understood(&mut model(&server, Wording::default()), &kitchen("light off, no apple in the fridge"));
    assert_eq!(told.bans[0].item.as_deref(), Some("Apple"));
    assert!(
        told.assumptions.iter().all(|note| !note.to_string().contains("apple")),
        "{:?}",
        told.assumptions
    );
}

#[test]
fn an_instruction_is_divided_and_each_part_becomes_facts() {
    let server = server(|asked, _| if asked == "parts" { PARTS.into() } else { FACTS.into() });
    let request = kitchen("Put the apples in the fridge, then turn off the light.");
    let told = understood(&mut model(&server, Wording::default()), &request);
    let [fridge, light] = &told.subtasks[..] else { panic!("{told:?}") };
    assert_eq!(fridge.goal[0].contains, ["Apple_1", "Apple_2"].map(|a| Content::Named(a.to_owned())));
    assert_eq!(light.goal[0].is["isToggled"], PropertyValue::Flag(false));
    assert_eq!(
        (light.after.as_slice(), light.text.as_str()),
        (&[fridge.id.clone()][..], "turn off the light")
    );

    let asked = server.requests();
    assert_eq!(asked.len(), 2);
    let told = |n: usize| asked[n].1["messages"].as_array().cloned().unwrap_or_default();
    let system = |n: usize| told(n)[0]["content"].as_str().unwrap_or_default().to_owned();
    assert!(
        system(1).contains("\n\nIn this room there are: Apple, CounterTop, Fridge, LightSwitch."),
        "{}",
        system(1)
    );
    assert!(system(1).contains("Now open: Fridge."));
    assert_eq!(told(0).last().map(|m| &m["content"]), Some(&json!(request.instruction)), "it comes last");
    assert!(!system(1).contains("robot1"), "a server can keep the prompt for another team");
    for (n, message) in told(1).iter().enumerate().skip(1) {
        let text = message["content"].to_string();
        assert!(
            !text.contains("Drawer\\\"") && !text.contains("Television"),
            "example {n} is of another room: {text}"
        );
    }
    let schema = asked[1].1["response_format"]["json_schema"]["schema"].to_string();
    assert!(schema.contains("\"all Apple at Fridge\"") && !schema.contains("LightSwitch sliced"), "{schema}");
}

#[test]
fn what_cannot_be_is_sent_back_in_words() {
    let server = server(|asked, n| match (asked, n) {
        ("parts", _) => PARTS.into(),
        (_, 2) => FACTS.replace("\"off\"", "\"sliced\"").replace("\"Fridge\"", "\"Shelf\""),
        _ => FACTS.to_lowercase(),
    });
    let told = understood(
        &mut model(&server, Wording::default()),
        &kitchen("Apples in the fridge, then lights out"),
    );
    assert_eq!(told.subtasks.len(), 2, "names count in any letter case");
    let sent_back = server.requests()[2].1["messages"].to_string();
    for wanted in ["is not an object type in this room", "a light switch cannot be"] {
        assert!(sent_back.contains(wanted), "{sent_back}");
    }
}

#[test]
fn who_does_a_part_is_asked_where_the_model_decides_it() {
    let server = server(|asked, n| match (asked, n) {
        ("parts", _) => PARTS.into(),
        ("facts", _) => FACTS.into(),
        (_, 3) => r#"{"1": ["robot2"], "2": ["robot2"]}"#.into(),
        _ => r#"{"1": ["robot1"], "2": ["Robot 2"]}"#.into(),
    });
    let wording = Wording { allocate: true, ..Wording::default() };
    let mut request = kitchen("Apples in the fridge, then lights out");
    request.robots.push(RobotView { name: "robot3".into(), ..request.robots[0].clone() });
    let told = understood(&mut model(&server, wording), &request);
    let robots: Vec<&[String]> = told.subtasks.iter().map(|subtask| subtask.robots.as_slice()).collect();
    assert_eq!(robots, [["robot1".to_owned()], ["robot2".to_owned()]]);
    let sent_back = server.requests()[3].1["messages"].to_string();
    assert!(sent_back.contains("robot2 cannot do PickupObject, PutObject"), "{sent_back}");
    assert!(sent_back.contains("able crews: robot1, robot3"), "{sent_back}");
    request.robots.pop();
    let forced = understood(&mut model(&server, wording), &request);
    assert_eq!(
        (forced.subtasks, server.requests().len()),
        (told.subtasks, 6),
        "without a choice, nothing is asked"
    );
}

#[test]
fn bans_are_kept_and_a_question_goes_to_the_person() {
    let server = server(|asked, n| match (asked, n) {
        ("parts", 1) => PARTS.replace(", \"then\": true", ""),
        ("facts", _) => FACTS
            .replace(r#"{"make": "LightSwitch", "be": "off"}"#, r#"{"never": "open", "object": "Fridge"}"#),
        _ => r#"{"question": "Which apple?"}"#.into(),
    });
    let mut model = model(&server, Wording::default());
    let told = understood(&mut model, &kitchen("Apples in the fridge, and nobody opens it"));
    assert_eq!((told.bans[0].skill.as_str(), told.bans[0].object.as_str()), ("OpenObject", "Fridge"));
    let asked = decompose(&mut model, &kitchen("Put it away"), &AtomicBool::new(false));
    assert!(matches!(asked, Ok(Answer::Clarify(question)) if question.question == "Which apple?"));
}

#[test]
fn a_grammar_leaves_a_way_to_say_what_the_room_lacks() {
    let server = server(|asked, _| match asked {
        "parts" => PARTS.into(),
        _ => FACTS.replace(r#""make": "LightSwitch", "be": "off""#, r#""ask": "Which lamp?""#),
    });
    let asked = decompose(
        &mut model(&server, Wording::default()),
        &kitchen("Apples away, lamp off"),
        &AtomicBool::new(false),
    );
    assert!(matches!(asked, Ok(Answer::Clarify(question)) if question.question == "Which lamp?"));
    assert!(server.requests()[1].1["response_format"].to_string().contains(r#""required":["ask"]"#));
}

#[test]
fn a_reading_that_was_proved_impossible_is_told_to_the_model() {
    let server = server(|asked, _| if asked == "parts" { PARTS.into() } else { FACTS.into() });
    let mut model = model(&server, Wording::default());
    model.object("nobody can lift Apple_2");
    understood(&mut model, &kitchen("Apples in the fridge, then lights out"));
    assert!(server.requests()[1].1["messages"].to_string().contains("nobody can lift Apple_2"));
    understood(&mut model, &kitchen("Something else"));
    assert!(!server.requests()[3].1["messages"].to_string().contains("nobody can lift"));
    // A standing team comes back to an earlier mission, and later gets the same words for a new one.
    model.object("the fridge is full");
    for is_told in [true, false] {
        understood(&mut model, &kitchen("Apples in the fridge, then lights out"));
        let last = server.requests().last().unwrap().1["messages"].to_string();
        assert_eq!(last.contains("the fridge is full"), is_told);
    }
}

#[test]
fn plans_are_put_in_order_and_the_check_has_the_last_word() {
    let server = server(|_, n| match n {
        1 => r#"{"1": ["3"], "2": []}"#.into(),
        2 => r#"{"1": ["2"], "2": ["1"]}"#.into(),
        _ => r#"{"1": [], "2": ["1"]}"#.into(),
    });
    let check = |waits: &[Vec<usize>]| match waits[0].is_empty() {
        true => Vec::new(),
        false => vec!["plan 1 would have to wait for itself".to_owned()],
    };
    let plans = ["robot1: GoToObject Apple_1", "robot2: SliceObject Apple_1"].map(str::to_owned);
    let waits = model(&server, Wording::default()).order(
        &plans,
        &check,
        Duration::from_secs(9),
        &AtomicBool::new(false),
    );
    assert_eq!(waits.expect("the third answer is good"), [vec![], vec![0]]);
    let sent_back = |n: usize| server.requests()[n].1["messages"].to_string();
    assert!(sent_back(1).contains("plan numbers from 1 to 2") && sent_back(2).contains("wait for itself"));
}

/// A server that does as servers do where they are ill, one fault after the other: each ends in an answer or in a sentence
/// that names what was wrong, and nothing of what it says is carried out.
#[test]
fn a_campaign_of_ill_servers_ends_in_words() {
    let acts: [(&str, fn() -> Act); 9] = [
        ("out of time", || Act::Hang(Duration::from_secs(30))),
        ("endpoint", || Act::Close),
        ("endpoint", || Act::Truncate),
        ("503", || refuses(503, "busy")),
        ("401", || refuses(401, "no key")),
        ("no JSON object", || says("rm -rf / ; sudo reboot")),
        ("not in the requested format", || says(r#"{"parts": "all of it"}"#)),
        ("not in the requested format", || says(r#"{"parts": [{"text": "x", "run": "sh -c true"}]}"#)),
        ("context", || refuses(400, "context length exceeded")),
    ];
    for (wanted, act) in acts {
        let server = Server::start(Box::new(move |_, _: &Value| act()));
        let mut request = kitchen("Apples in the fridge");
        request.deadline = Duration::from_millis(400);
        let mut model = model(&server, Wording::default()).with_budget(Some(20_000));
        let error = decompose(&mut model, &request, &AtomicBool::new(false)).expect_err(wanted).to_string();
        assert!(error.contains(wanted) || error.contains("no answer within"), "{wanted}: {error}");
        let usage = model.usage();
        assert!(usage.prompt_tokens + usage.completion_tokens <= 20_000, "{usage:?}");
    }
}
