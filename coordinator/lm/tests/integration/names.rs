//! In every scene, each object's printed name with each skill that applies to it gives exactly that goal.

use std::time::Duration;

use lamma_domains::property::Property;
use lamma_lm::{Answer, Offline, Request};
use serde_json::{Value, json};

#[test]
#[ignore = "long"]
fn every_name_with_every_skill_gives_exactly_that_goal() {
    let commands = json!({
        "Open": {"isOpen": true}, "Close": {"isOpen": false}, "Switch on": {"isToggled": true}, "Switch off": {"isToggled": false},
        "Slice": {"isSliced": true}, "Break": {"isBroken": true}, "Clean": {"isDirty": false}, "Dirty": {"isDirty": true},
        "Fill": {"isFilledWithLiquid": true, "fillLiquid": "water"}, "Empty": {"isFilledWithLiquid": false},
        "Pick up": {"isPickedUp": true}, "Use up": {"isUsedUp": true},
        "Go to": {"isReached": true}, "Push": {"isMoved": true}, "Pull": {"isMoved": true}
    });
    let (offline, mut count) = (Offline::new().expect("it is built in"), 0);
    let mut wrong = std::collections::BTreeMap::new();
    for scene in lamma_domains::scene::names() {
        let world = lamma_domains::setup(&scene, &[], None, 0).expect("it is built in");
        let objects = lamma_domains::view::views(&world, world.facts());
        let mut request = Request {
            instruction: String::new(),
            objects: objects.clone(),
            robots: Vec::new(),
            assume: false,
            deadline: Duration::ZERO,
        };
        let mut check = |said: String, entry: Value| {
            request.instruction.clone_from(&said);
            let Answer::Understood(read) = offline.read(&request) else {
                wrong.insert(said, scene.to_string());
                return;
            };
            let got: Vec<_> = read.subtasks.into_iter().flat_map(|subtask| subtask.goal).collect();
            let pddl = |entries: &[_]| lamma_domains::condition(entries, &world).expect(&said).condition();
            if pddl(&got) != pddl(&[serde_json::from_value(entry).expect("an entry")]) {
                wrong.insert(said.clone(), scene.to_string());
            }
            count += 1;
        };
        for (thing, view) in world.things.iter().zip(&objects) {
            let name = &thing.name;
            let applies = |property: &String| match Property::parse(property) {
                Ok(property) => property.applies(&thing.kind, |what| thing.can(what)),
                Err(_) => property == "isReached" || thing.can("pickupable") || thing.can("moveable"),
            };
            for (verb, states) in commands.as_object().expect("a table") {
                if states.as_object().expect("a table").keys().all(applies) {
                    check(format!("{verb} {name}"), json!({"object": name, "is": states}));
                }
            }
            for verb in ["Drop", "Throw"].iter().filter(|_| thing.can("pickupable")) {
                check(format!("{verb} {name}"), json!({"object": "Floor", "contains": [name]}));
            }
            let items = world.things.iter().filter(|item| {
                item.can("pickupable") && item.name != *name && view.accepts.contains(&item.kind)
            });
            for item in items.take(if thing.kind == "GarbageCan" { usize::MAX } else { 1 }) {
                check(
                    format!("Put {} in {name}", item.name),
                    json!({"object": name, "contains": [item.name]}),
                );
            }
        }
    }
    println!("{count} commands");
    assert!(wrong.is_empty() && count > 26_000, "{wrong:?}");
}
