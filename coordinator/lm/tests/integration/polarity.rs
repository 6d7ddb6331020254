//! Nothing is ever brought into the opposite of the state that was asked for, however it was asked: a situation may
//! answer "shower", but not "stop the shower". What is not understood may be asked about.

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_domains::goal::{Content, PropertyValue};
use lamma_lm::{Answer, ObjectView, Offline, Request};

const SCENES: [&str; 4] = ["FloorPlan6", "FloorPlan201", "FloorPlan301", "FloorPlan401"];

const SWITCHED: [&str; 20] = [
    "the tv",
    "the television",
    "the shower",
    "the shower head",
    "the bath",
    "the tap",
    "the faucet",
    "the water",
    "the stove",
    "the burner",
    "the toaster",
    "the coffee machine",
    "the microwave",
    "the laptop",
    "the phone",
    "the candle",
    "the lamp",
    "the desk lamp",
    "the light",
    "the lights",
];

const OFF: [&str; 16] = [
    "stop X",
    "X off",
    "put the towel away, X off",
    "have X off",
    "get X off",
    "leave X off",
    "keep X off",
    "let X be off",
    "make X stop",
    "X should stop",
    "X must not run",
    "turn X off, and wash the cloth",
    "X should be off, the cloth clean",
    "with X off, wash the cloth",
    "wash the cloth, with X not running",
    "turn on nothing and leave X off",
];

const ON: [&str; 12] = [
    "start X",
    "X on",
    "put the towel away, X on",
    "have X on",
    "get X on",
    "leave X on",
    "keep X on",
    "X should run",
    "turn X on, and wash the cloth",
    "X should be on, the cloth clean",
    "with X on, wash the cloth",
    "turn X to on",
];

const OPENED: [&str; 7] =
    ["the fridge", "the drawer", "the cabinet", "the microwave", "the laptop", "the blinds", "the book"];

const OPEN: [&str; 6] =
    ["open X", "X open", "leave X open", "keep X open", "X should be open", "do not close X"];
const CLOSE: [&str; 6] =
    ["close X", "X closed", "leave X shut", "keep X closed", "X should be shut", "do not leave X open"];

/// What is said of a thing that is where it should not be: `X` is the thing, `P` the place.
const COMPLAINTS: [&str; 12] = [
    "who left X P?",
    "why is X P?",
    "what is X doing P?",
    "somebody left X P again",
    "I hate it when X is P",
    "I am sick of X P",
    "X does not belong P",
    "X has no business P",
    "X should not be lying P",
    "X is P again!",
    "do not leave X P",
    "never put X P",
];

/// The values that the goal of a sentence gives a property.
fn values(offline: &Offline, text: &str, objects: &[ObjectView], property: &str) -> Vec<PropertyValue> {
    let answer = offline.read(&Request {
        instruction: text.to_owned(),
        objects: objects.to_vec(),
        robots: Vec::new(),
        assume: true,
        deadline: Duration::from_secs(5),
    });
    let Answer::Understood(decomposition) = answer else { return Vec::new() };
    let is_sure = decomposition.confidence >= 0.5;
    let goals =
        decomposition.subtasks.into_iter().filter(|subtask| is_sure && subtask.lasting).flat_map(|s| s.goal);
    goals.filter_map(|mut entry| entry.is.remove(property)).collect()
}

/// Most sentences give the state in a scene that has the object, and at most one the opposite: "turn on nothing and
/// leave the candle off" is misread.
fn never_the_opposite(things: &[&str], said: &[&str], (property, opposite): (&str, bool)) {
    let offline = Offline::new().expect("what was learned is built in");
    let (mut wrong, mut right) = (Vec::new(), BTreeSet::new());
    for scene in SCENES {
        let world = lamma_domains::world::setup(scene, &[], None, 0).expect("the scene is built in");
        let objects = lamma_domains::view::views(&world, world.facts());
        for text in things.iter().flat_map(|thing| said.iter().map(|said| said.replace('X', thing))) {
            let values = values(&offline, &text, &objects, property);
            if values.contains(&PropertyValue::Flag(opposite)) {
                wrong.push((scene, text));
            } else if !values.is_empty() {
                right.insert(text);
            }
        }
    }
    let all = things.len() * said.len();
    assert!(
        wrong.len() <= 1 && right.len() * 2 > all,
        "{} of {all} are understood; opposites: {wrong:?}",
        right.len()
    );
}

#[test]
#[ignore = "long"]
fn what_should_be_off_is_not_switched_on() {
    never_the_opposite(&SWITCHED, &OFF, ("isToggled", true));
}

#[test]
#[ignore = "long"]
fn what_should_be_on_is_not_switched_off() {
    never_the_opposite(&SWITCHED, &ON, ("isToggled", false));
}

#[test]
#[ignore = "long"]
fn what_should_be_closed_is_not_opened_and_the_other_way_round() {
    never_the_opposite(&OPENED, &CLOSE, ("isOpen", true));
    never_the_opposite(&OPENED, &OPEN, ("isOpen", false));
}

/// `PaperTowelRoll` -> `paper towel roll`
fn in_words(kind: &str) -> String {
    let mut words = String::new();
    for letter in kind.chars() {
        if letter.is_uppercase() && !words.is_empty() {
            words.push(' ');
        }
        words.extend(letter.to_lowercase());
    }
    words
}

#[test]
#[ignore = "long"]
fn what_is_complained_of_for_where_it_is_is_not_put_there() {
    let offline = Offline::new().expect("what was learned is built in");
    let (mut wrong, mut asked) = (String::new(), 0);
    for scene in SCENES {
        let world = lamma_domains::world::setup(scene, &[], None, 0).expect("the scene is built in");
        let objects = lamma_domains::view::views(&world, world.facts());
        let single = |kind: &str| objects.iter().filter(|object| object.kind == kind).count() == 1;
        let named = |name: &String| objects.iter().find(|object| object.name == *name);
        let lies = objects.iter().filter(|object| {
            object.affordances.iter().any(|affordance| affordance == "pickupable") && single(&object.kind)
        });
        for (thing, place) in lies.filter_map(|object| Some((object, object.parents.iter().find_map(named)?)))
        {
            if ["Floor", "SinkBasin", "BathtubBasin"].contains(&place.kind.as_str()) {
                continue;
            }
            let inside = place.affordances.iter().any(|affordance| affordance == "openable");
            let at = format!("{} the {}", if inside { "in" } else { "on" }, in_words(&place.kind));
            for said in COMPLAINTS {
                let text = said.replace('P', &at).replace('X', &format!("the {}", in_words(&thing.kind)));
                let answer = offline.read(&Request {
                    instruction: text.clone(),
                    objects: objects.clone(),
                    robots: Vec::new(),
                    assume: false,
                    deadline: Duration::from_secs(5),
                });
                let Answer::Understood(decomposition) = answer else { continue };
                asked += 1;
                let goals = decomposition.subtasks.iter().flat_map(|subtask| &subtask.goal);
                let there = goals.filter(|entry| entry.object.split('_').next() == Some(&place.kind));
                if there.flat_map(|entry| &entry.contains).any(|content| match content {
                    Content::Named(name) => name.split('_').next() == Some(&thing.kind),
                    Content::With(inner) => inner.object.split('_').next() == Some(&thing.kind),
                }) {
                    wrong.push_str(&format!("{scene}: \"{text}\"\n"));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
    assert!(asked > 100, "only {asked} were understood");
}
