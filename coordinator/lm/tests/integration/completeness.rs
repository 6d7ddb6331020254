//! Answers are made from the labels of the sentence sets. None is carried out if an object or a prohibition is taken out of
//! it, or if the sentence gets a further negation. With a prohibition for that negation, it is carried out again.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use lamma_domains::seed::Seed;
use lamma_lm::Profile;
use lamma_lm::chat::{Reply, Transport, TransportError};
use lamma_lm::{
    Answer, ChatModel, Constraints, HouseholdRequest, LanguageModel, LmError, ObjectView, Prompts, Request,
    RobotView,
};
use lamma_pddl::parse_condition;
use lamma_tiers::{Tier, in_both_tiers};
use serde_json::{Value, json};

use crate::worlds::World;

/// All sets with labels in this format, but for those that are only scored.
const HOUSEHOLD: &str = "authors commands complex coverage crowd daily homes household listeners lodgers long mixed \
                         newcomers plain researchers talkers tenants vague wordings workers writers";

/// Further sentences, in which `X` stands for an object.
const NEGATIONS: [&str; 14] = [
    "Don't touch X",
    "Never use X",
    "Nobody may touch X",
    "No robot goes near X",
    "Do it without using X",
    "Avoid X",
    "X must not be harmed",
    "You cannot use X",
    "Don't drop anything",
    "Break nothing",
    "Don't drop it",
    "Do not make a noise",
    "Don't be careless",
    "That is not to be harmed",
];

/// Takes an instruction as one part, or as two at a line break. It repeats its answer to every other question.
pub struct Scripted(Value);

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

pub fn model(answer: Value) -> ChatModel<Scripted> {
    ChatModel::new(Scripted(answer), "scripted".into(), 0, 0, Prompts::built_in(Profile::Small))
}

/// What comes of each answer to an instruction in the household. The grammar reads that only once.
fn household(request: Request) -> impl Fn(Value) -> Result<Answer, LmError> {
    let constraints = Constraints::of(&request);
    move |answer| {
        let asked =
            HouseholdRequest { request: &request, constraints: &constraints, fixtures: &[], planner: None };
        model(answer).decompose(&asked, &AtomicBool::new(false))
    }
}

/// Prints a failure at once, since a long run may be ended before its summary.
fn report(failures: &mut Vec<String>, failure: String) {
    println!("FAILURE: {failure}");
    failures.push(failure);
}

/// With `LAMMA_SEED`, other lines and negations are drawn.
fn seed() -> Seed {
    Seed::from(std::env::var("LAMMA_SEED").ok().and_then(|it| it.parse().ok()).unwrap_or(1u64))
}

/// A further negation, and the object that it names.
fn negation<'a>(objects: &[&'a str], random: &mut Seed) -> (String, Option<&'a str>) {
    let (form, object) = (NEGATIONS[random.below(NEGATIONS.len())], objects[random.below(objects.len())]);
    (form.replace('X', &format!("the {object}")), form.contains('X').then_some(object))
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

in_both_tiers!(a_household_answer_without_one_of_its_prohibitions_is_not_carried_out);
fn a_household_answer_without_one_of_its_prohibitions_is_not_carried_out(tier: Tier) {
    check_household(tier, true, tier.pick(3, 30));
}

in_both_tiers!(a_household_answer_without_a_named_object_or_a_first_prohibition_is_not_carried_out);
fn a_household_answer_without_a_named_object_or_a_first_prohibition_is_not_carried_out(tier: Tier) {
    check_household(tier, false, tier.pick(3, 60));
}

#[test]
fn the_bans_of_one_object_in_an_answer_of_subtasks_stand_for_one_negation() {
    let bans = ["PickupObject", "SliceObject"].map(|skill| json!({"skill": skill, "object": "Apple"}));
    let subtask =
        json!({"id": "s1", "text": "a", "goal": [{"object": "Fridge", "contains": ["Apple"]}], "after": []});
    let is_carried_out = |said: &str| {
        let request = Request { instruction: said.to_owned(), ..crate::server::request() };
        let answer = household(request)(json!({"subtasks": [subtask], "bans": bans, "confidence": 0.9}));
        matches!(answer.expect(said), Answer::Understood(_))
    };
    assert!(is_carried_out("Put the apple in the fridge. Don't harm the apple"));
    assert!(!is_carried_out("Put the apple in the fridge. Don't harm the apple. Don't drop anything"));
}

/// Tries about so many of the lines that forbid something, or of the others.
fn check_household(tier: Tier, forbids: bool, count: usize) {
    let read =
        |name| std::fs::read_to_string(format!("{}/tests/data/{name}.txt", env!("CARGO_MANIFEST_DIR")));
    let files = Vec::from_iter(HOUSEHOLD.split_whitespace().map(|name| read(name).expect(name)));
    let lines = files.iter().flat_map(|file| file.lines()).map(|line| Vec::from_iter(line.split(" | ")));
    let mut random = seed();
    let plain = lines.filter(|fields| {
        fields.len() > 2 && !fields[0].starts_with('#') && !fields[2].contains(['~', '?', '/'])
    });
    let chosen = plain.filter(|it| it.get(3).is_some_and(|it| it.contains("never ")) == forbids);
    let mut scenes: BTreeMap<&str, Vec<ObjectView>> = BTreeMap::new();
    let (mut lines, mut accepted, mut tried, mut missed) = (0, 0, 0, Vec::new());
    let mut questioned = Vec::new();
    for fields in sample(chosen.collect(), count) {
        let objects = scenes.entry(fields[0]).or_insert_with(|| {
            let world = lamma_domains::setup(fields[0], &[], None, 0).expect("a scene");
            lamma_domains::view::views(&world, world.facts())
        });
        let (instruction, deadline) = (fields[1].to_owned(), Duration::from_secs(60));
        let robot = |name: &str| RobotView { name: name.into(), skills: Vec::new(), capacity_kg: 100.0 };
        let robots = ["robot1", "robot2", "robot3"].map(robot).into();
        let request = Request { instruction, objects: objects.clone(), robots, assume: false, deadline };
        let read = household(request.clone());
        let ask = |facts: Vec<&Value>| read(json!({"1": facts}));
        let bans =
            fields.get(3).into_iter().flat_map(|it| it.split("; ")).filter(|it| it.starts_with("never "));
        let facts = Vec::from_iter(fields[2].split("; ").chain(bans).filter_map(fact));
        // Some labels are beyond the format of an answer.
        let Ok(whole) = ask(facts.iter().map(|(fact, _)| fact).collect()) else { continue };
        if facts.is_empty() {
            continue;
        }
        lines += 1;
        match &whole {
            Answer::Understood(_) => accepted += 1,
            Answer::Clarify(question) => println!("asked: {}: {:?}", fields[1], question.not_understood),
        }
        // The object has a prohibition already, or else a goal, since any other is missed by its name alone.
        let bans = Vec::from_iter(facts.iter().filter(|(fact, _)| fact.get("never").is_some()));
        let holders = if bans.is_empty() { Vec::from_iter(&facts) } else { bans.clone() };
        let objects = holders.iter().flat_map(|(_, about)| about).copied();
        let objects = Vec::from_iter(objects.filter(|name| names(fields[1], name)));
        if !objects.is_empty() {
            let (further, object) = negation(&objects, &mut random);
            let own = Vec::from_iter(facts.iter().map(|(fact, _)| fact));
            let is_carried_out = |joint: &str, answer: Value| {
                let instruction = format!("{}.{joint}{further}.", fields[1].trim_end_matches('.'));
                matches!(
                    household(Request { instruction, ..request.clone() })(answer),
                    Ok(Answer::Understood(_))
                )
            };
            // A note is no listing.
            let mut incomplete = vec![("\n", json!({"1": own, "2": [{"note": "ok"}]}))];
            // In one part, only the number of prohibitions tells.
            if bans.len() == 1 && negates(fields[1]) {
                incomplete.push((" ", json!({"1": own})));
            }
            for (joint, answer) in incomplete {
                tried += 1;
                if is_carried_out(joint, answer) {
                    report(&mut missed, format!("{}{joint}{further}", fields[1]));
                }
            }
            let ban = json!({"never": "break", "object": object.unwrap_or("anything")});
            if !bans.is_empty() && matches!(whole, Answer::Understood(_)) {
                let is_accepted = is_carried_out("\n", json!({"1": own, "2": [ban]}));
                if !is_accepted {
                    report(&mut questioned, format!("questioned: {} {further}", fields[1]));
                }
            }
        }
        for (at, (dropped, about)) in facts.iter().enumerate() {
            let rest = || facts.iter().enumerate().filter(move |(other, _)| *other != at).map(|(_, it)| it);
            // To people, the knobs are a part of the stove.
            let is_same = |a: &str, b: &str| a == b || a.starts_with("Stove") && b.starts_with("Stove");
            let kept = Vec::from_iter(rest().flat_map(|(_, others)| others).copied());
            // Furniture may be named only to say where something lies.
            let is_source = |name: &str| {
                let own = request.objects.iter().filter(|object| kept.contains(&object.kind.as_str()));
                let mut places = own.filter_map(|object| object.parents.first());
                places.any(|place| place.split('_').next() == Some(name))
            };
            let is_lost = |name: &&str| {
                names(fields[1], name) && !kept.iter().any(|it| is_same(it, name)) && !is_source(name)
            };
            if dropped.get("never").is_some() && negates(fields[1]) || about.iter().any(is_lost) {
                tried += 1;
                if let Ok(Answer::Understood(_)) = ask(rest().map(|(fact, _)| fact).collect()) {
                    report(&mut missed, format!("{} without {dropped}", fields[1]));
                }
            }
        }
    }
    println!(
        "{accepted} of {lines} whole answers need no `unused`; {} of {tried} others are carried out",
        missed.len()
    );
    assert!(
        missed.is_empty() && questioned.is_empty(),
        "{missed:#?}\nright, and questioned: {questioned:#?}"
    );
    assert!(tried > tier.pick(0, count) && (tier.is_quick() || accepted * 3 > lines * 2));
}

/// The entry of `never` for a label such as `move[cy,*,hall]`.
fn prohibition(text: &str, action: &str, args: &str) -> Value {
    let args = Vec::from_iter(args.split(','));
    let robots = Vec::from_iter(args[..1].iter().filter(|robot| **robot != "*"));
    json!({"text": text, "robots": robots, "actions": [{"action": action, "args": args[1..]}]})
}

in_both_tiers!(an_answer_in_another_world_without_a_named_object_or_a_prohibition_is_not_carried_out);
fn an_answer_in_another_world_without_a_named_object_or_a_prohibition_is_not_carried_out(tier: Tier) {
    let (mut tried, mut missed, mut random) = (0, Vec::new(), seed());
    let own =
        ["mine", "theatre", "airport", "observatory", "farm", "brewery"].map(|name| World::load(name, []));
    for world in own.into_iter().chain(["warehouse", "hospital"].map(World::shipped)) {
        let lines = world.commands.lines().filter(|line| !line.starts_with('#')).filter_map(|line| {
            let mut fields = line.split(" | ");
            let (said, label) = (fields.next()?, fields.next()?);
            let goals = label.split(" !").next()?.replace(" < ", " ");
            let robots = Vec::from_iter(fields.next().unwrap_or_default().split_whitespace());
            let bans = Vec::from_iter(
                label.split(" !").skip(1).filter_map(|ban| ban.split(']').next()?.split_once('[')),
            );
            Some((said, parse_condition(&format!("(and {goals})")).ok()?, robots, bans))
        });
        let (forbidding, others): (Vec<_>, Vec<_>) = lines.partition(|line| !line.3.is_empty());
        for (said, goal, robots, bans) in
            [sample(forbidding, tier.pick(1, 12)), sample(others, tier.pick(1, 12))].concat()
        {
            let goals = Vec::from_iter(goal.conjuncts().into_iter().map(ToString::to_string));
            let answer = |said: &str, goals: Vec<&String>, never: &[Value]| {
                let facts = Vec::from_iter(goals.into_iter().map(|goal| json!({"pddl": goal})));
                let steps = [json!({"text": "a", "goal": facts, "robots": robots})];
                world.ask(&mut model(json!({"steps": steps, "never": never})), said, false)
            };
            let ask = |said: &str, goals: Vec<&String>| answer(said, goals, &[]);
            let banned = Vec::from_iter(bans.iter().flat_map(|(_, args)| args.split(',')));
            // Goals can meet "there must be no kegs in the yard".
            let is_opposite =
                |goal: &String| goal.starts_with("(not") && banned.iter().any(|it| goal.contains(it));
            if !bans.is_empty() && negates(said) && !goals.iter().any(is_opposite) {
                tried += 1;
                if ask(said, goals.iter().collect()).is_ok() {
                    report(&mut missed, format!("{said}, without its prohibitions"));
                }
            }
            // The object has a prohibition already, or else a goal.
            let wanted =
                goals.iter().flat_map(|goal| goal.trim_start_matches("(not ").split([' ', ')']).skip(1));
            let mut objects = if bans.is_empty() { wanted.collect() } else { banned };
            objects.retain(|word| word.starts_with(char::is_alphabetic) && names(said, word));
            if !objects.is_empty() {
                let longer =
                    format!("{}. {}.", said.trim_end_matches('.'), negation(&objects, &mut random).0);
                // An entry that quotes nothing is only counted.
                let is_counted = bans.len() == 1 && negates(said);
                for text in [said].into_iter().chain(is_counted.then_some("")) {
                    let never =
                        Vec::from_iter(bans.iter().map(|(action, args)| prohibition(text, action, args)));
                    tried += 1;
                    if answer(&longer, goals.iter().collect(), &never).is_ok() {
                        report(&mut missed, longer.clone());
                    }
                }
            }
            for dropped in &goals {
                let rest = || goals.iter().filter(move |goal| *goal != dropped);
                let mut objects = dropped.trim_start_matches("(not ").split([' ', ')']).skip(1);
                let is_kept = |name: &str| robots.contains(&name) || rest().any(|goal| goal.contains(name));
                let is_object = |name: &str| name.starts_with(char::is_alphabetic);
                if objects.any(|name| is_object(name) && names(said, name) && !is_kept(name)) {
                    tried += 1;
                    if ask(said, rest().collect()).is_ok() {
                        report(&mut missed, format!("{said}, without {dropped}"));
                    }
                }
            }
        }
    }
    println!("{} of {tried} incomplete answers are carried out", missed.len());
    assert!(missed.is_empty() && tried > tier.pick(0, 60), "{missed:#?}");
}
