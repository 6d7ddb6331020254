//! Answers are made from the labels of the sentence sets. None is carried out if an object or a prohibition is taken out of
//! it, or if the sentence gets a further negation.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use lamma_domains::seed::Seed;
use lamma_lm::chat::{Reply, Transport, TransportError};
use lamma_lm::{Answer, ChatModel, LanguageModel, ObjectView, Prompts, Request, RobotView};
use lamma_pddl::parse_condition;
use serde_json::{Value, json};

use crate::worlds::World;

/// All sets with labels in this format, but for those that are only scored.
const HOUSEHOLD: &str = "authors commands complex coverage crowd daily homes household listeners lodgers long mixed \
                         newcomers plain researchers talkers tenants vague wordings workers writers";

/// Further sentences, in which `X` stands for an object.
const NEGATIONS: [&str; 10] = [
    "Don't touch X",
    "Never use X",
    "Nobody may touch X",
    "No robot goes near X",
    "Do it without using X",
    "Avoid X",
    "X must not be damaged",
    "You cannot use X",
    "Don't drop anything",
    "Break nothing",
];

/// Takes an instruction as one part, or as two at a line break. It repeats its answer to every other question.
struct Scripted(Value);

impl Transport for Scripted {
    fn send(&mut self, body: &Value, _: Instant, _: &AtomicBool) -> Result<Reply, TransportError> {
        let said = body["messages"].as_array().and_then(|all| all.last()).map(|last| &last["content"]);
        let is_parts = body["response_format"]["json_schema"]["name"] == "parts";
        let lines = said.and_then(Value::as_str).unwrap_or_default().lines();
        let parts = Vec::from_iter(lines.map(|text| json!({"text": text})));
        let answer = if is_parts { json!({"parts": parts}) } else { self.0.clone() };
        Ok(Reply { content: answer.to_string(), usage: None })
    }
}

fn model(answer: Value) -> ChatModel<Scripted> {
    ChatModel::new(Scripted(answer), "scripted".into(), 0, 0)
        .with_prompts(Prompts::built_in().expect("built in"))
}

/// With `LAMMA_SEED`, other lines and negations are drawn.
fn seed() -> Seed {
    Seed::from(std::env::var("LAMMA_SEED").ok().and_then(|it| it.parse().ok()).unwrap_or(1u64))
}

/// A sentence with a further negation about one of the objects, on a line of its own.
fn negated(sentence: &str, objects: &[String], random: &mut Seed) -> String {
    let negation =
        NEGATIONS[random.below(NEGATIONS.len())].replace('X', &objects[random.below(objects.len())]);
    format!("{}.\n{negation}.", sentence.trim_end_matches('.'))
}

/// With `LAMMA_ALL`, all lines are tried.
fn sample<T>(lines: Vec<T>, count: usize) -> Vec<T> {
    let (mut random, all) = (seed(), lines.len());
    lines
        .into_iter()
        .filter(|_| std::env::var_os("LAMMA_ALL").is_some() || random.below(all) < count)
        .collect()
}

/// Whether a sentence has a name word for word: `CoffeeMachine` as "coffee machine", `skip1` as "skip 1".
fn names(sentence: &str, name: &str) -> bool {
    let words = Vec::from_iter(sentence.split(|c: char| !c.is_alphanumeric()).map(str::to_lowercase));
    let name = name.to_lowercase().replace(['-', '_'], "");
    (1..=3).any(|length| words.windows(length).any(|run| run.concat() == name))
}

fn negates(sentence: &str) -> bool {
    [
        "not", "dont", "never", "without", "avoid", "avoiding", "nobody", "no", "nothing", "neither",
        "cannot", "except",
    ]
    .iter()
    .any(|word| names(sentence, word))
}

/// `Fork@Drawer`, `2 Book@Box`, `Mug:clean` or `never open Fridge`, with the types that it is about.
fn fact(label: &str) -> Option<(Value, Vec<&str>)> {
    if let Some((verb, object)) = label.strip_prefix("never ").and_then(|rest| rest.split_once(' ')) {
        return Some((json!({"never": verb, "object": object}), vec![object]));
    }
    let (many, label) = label.split_once(' ').unwrap_or(("1", label));
    if let Some((thing, place)) = label.split_once('@') {
        return Some((json!({"put": thing, "in": place, "many": many}), vec![thing, place]));
    }
    let (thing, state) = label.split_once(':').filter(|(_, state)| *state != "full")?;
    let state =
        if ["water", "coffee", "wine"].contains(&state) { format!("full of {state}") } else { state.into() };
    Some((json!({"make": thing, "be": state, "many": many}), vec![thing]))
}

#[test]
fn a_household_answer_without_a_named_object_or_a_prohibition_is_not_carried_out() {
    let read =
        |name| std::fs::read_to_string(format!("{}/tests/data/{name}.txt", env!("CARGO_MANIFEST_DIR")));
    let files = Vec::from_iter(HOUSEHOLD.split_whitespace().map(|name| read(name).expect(name)));
    let lines = files.iter().flat_map(|file| file.lines()).map(|line| Vec::from_iter(line.split(" | ")));
    let mut random = seed();
    let plain = lines.filter(|fields| {
        fields.len() > 2 && !fields[0].starts_with('#') && !fields[2].contains(['~', '?', '/'])
    });
    let (forbidding, others): (Vec<_>, Vec<_>) =
        plain.partition(|it| it.get(3).is_some_and(|it| it.contains("never ")));
    let mut scenes: BTreeMap<&str, Vec<ObjectView>> = BTreeMap::new();
    let (mut lines, mut accepted, mut tried, mut missed) = (0, 0, 0, Vec::new());
    for fields in [sample(forbidding, 30), sample(others, 60)].concat() {
        let objects = scenes.entry(fields[0]).or_insert_with(|| {
            let world = lamma_domains::setup(fields[0], &[], None, 0).expect("a scene");
            lamma_domains::view::views(&world, world.facts())
        });
        let (instruction, deadline) = (fields[1].to_owned(), Duration::from_secs(60));
        let robot = |name: &str| RobotView { name: name.into(), skills: Vec::new(), capacity_kg: 100.0 };
        let robots = ["robot1", "robot2", "robot3"].map(robot).into();
        let request = Request { instruction, objects: objects.clone(), robots, assume: false, deadline };
        let ask =
            |facts: Vec<&Value>| model(json!({"1": facts})).decompose(&request, &AtomicBool::new(false));
        let bans =
            fields.get(3).into_iter().flat_map(|it| it.split("; ")).filter(|it| it.starts_with("never "));
        let facts = Vec::from_iter(fields[2].split("; ").chain(bans).filter_map(fact));
        // Some labels are beyond the format of an answer.
        let Ok(whole) = ask(facts.iter().map(|(fact, _)| fact).collect()) else { continue };
        if facts.is_empty() {
            continue;
        }
        lines += 1;
        match whole {
            Answer::Understood(_) => accepted += 1,
            Answer::Clarify(question) => println!("asked: {}: {:?}", fields[1], question.not_understood),
        }
        // A note is no listing. The object is one of a goal, since any other is missed by its name alone.
        let objects = facts.iter().flat_map(|(_, about)| about);
        let used = objects.filter(|name| names(fields[1], name));
        let used = Vec::from_iter(used.map(|name| format!("the {name}")));
        // Nothing tells whether a prohibition stands for words without a negation, or for a negation without a name.
        if !used.is_empty() && facts.iter().all(|(fact, _)| fact.get("never").is_none()) {
            tried += 1;
            let longer = Request { instruction: negated(fields[1], &used, &mut random), ..request.clone() };
            let answer =
                json!({"1": Vec::from_iter(facts.iter().map(|(fact, _)| fact)), "2": [{"note": "ok"}]});
            if let Ok(Answer::Understood(_)) = model(answer).decompose(&longer, &AtomicBool::new(false)) {
                missed.push(longer.instruction);
            }
        }
        for (at, (dropped, about)) in facts.iter().enumerate() {
            let rest = || facts.iter().enumerate().filter(move |(other, _)| *other != at).map(|(_, it)| it);
            // To people, the knobs are a part of the stove.
            let is_same = |a: &str, b: &str| a == b || a.starts_with("Stove") && b.starts_with("Stove");
            let is_lost = |name: &&str| {
                names(fields[1], name) && !rest().flat_map(|(_, others)| others).any(|it| is_same(it, name))
            };
            if dropped.get("never").is_some() && negates(fields[1]) || about.iter().any(is_lost) {
                tried += 1;
                if let Ok(Answer::Understood(_)) = ask(rest().map(|(fact, _)| fact).collect()) {
                    missed.push(format!("{} without {dropped}", fields[1]));
                }
            }
        }
    }
    println!(
        "{accepted} of {lines} whole answers need no `unused`; {} of {tried} others are carried out",
        missed.len()
    );
    assert!(missed.is_empty() && tried > 60 && accepted * 4 > lines * 3, "{missed:#?}");
}

#[test]
fn an_answer_in_another_world_without_a_named_object_or_a_prohibition_is_not_carried_out() {
    let (mut tried, mut missed, mut random) = (0, Vec::new(), seed());
    let own =
        ["mine", "theatre", "airport", "observatory", "farm", "brewery"].map(|name| World::load(name, []));
    for world in own.into_iter().chain(["warehouse", "hospital"].map(World::shipped)) {
        let lines = world.commands.lines().filter(|line| !line.starts_with('#')).filter_map(|line| {
            let mut fields = line.split(" | ");
            let (said, label) = (fields.next()?, fields.next()?);
            let goals = label.split(" !").next()?.replace(" < ", " ");
            let robots = Vec::from_iter(fields.next().unwrap_or_default().split_whitespace());
            Some((said, parse_condition(&format!("(and {goals})")).ok()?, robots, label.contains(" !")))
        });
        for (said, goal, robots, forbids) in sample(lines.collect(), 14) {
            let goals = Vec::from_iter(goal.conjuncts().into_iter().map(ToString::to_string));
            let ask = |said: &str, goals: Vec<&String>| {
                let facts = Vec::from_iter(goals.into_iter().map(|goal| json!({"pddl": goal})));
                world.ask(
                    &mut model(json!({"steps": [{"text": "a", "goal": facts, "robots": robots}]})),
                    said,
                    false,
                )
            };
            if forbids && negates(said) {
                tried += 1;
                missed.extend(
                    ask(said, goals.iter().collect())
                        .is_ok()
                        .then(|| format!("{said}, without its prohibitions")),
                );
            }
            let words =
                goals.iter().flat_map(|goal| goal.trim_start_matches("(not ").split([' ', ')']).skip(1));
            // A robot that has work and is not to be used is kept from the other work, which the grammar vouches for.
            let is_object = |word: &&str| {
                word.starts_with(char::is_alphabetic) && names(said, word) && !world.is_robot(word)
            };
            let used = Vec::from_iter(words.filter(is_object).map(String::from));
            if !used.is_empty() {
                tried += 1;
                let longer = negated(said, &used, &mut random);
                missed.extend(ask(&longer, goals.iter().collect()).is_ok().then_some(longer));
            }
            for dropped in &goals {
                let rest = || goals.iter().filter(move |goal| *goal != dropped);
                let mut objects = dropped.trim_start_matches("(not ").split([' ', ')']).skip(1);
                let is_kept = |name: &str| robots.contains(&name) || rest().any(|goal| goal.contains(name));
                let is_object = |name: &str| name.starts_with(char::is_alphabetic);
                if objects.any(|name| is_object(name) && names(said, name) && !is_kept(name)) {
                    tried += 1;
                    missed.extend(
                        ask(said, rest().collect()).is_ok().then(|| format!("{said}, without {dropped}")),
                    );
                }
            }
        }
    }
    println!("{} of {tried} incomplete answers are carried out", missed.len());
    assert!(missed.is_empty() && tried > 60, "{missed:#?}");
}
