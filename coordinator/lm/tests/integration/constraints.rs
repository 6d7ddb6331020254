//! Household sentences with constraints are read as `data/constraints.txt` says, or asked about where it says so.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use lamma_domains::goal::{Content, GoalEntry, PropertyValue};
use lamma_lm::{Answer, Constraints, Offline, Request, RobotView, Subtask};

fn entry(goal: &GoalEntry) -> String {
    let state = |(property, value): (&String, &PropertyValue)| match value {
        PropertyValue::Flag(is) => format!(":{}{property}", if *is { "" } else { "!" }),
        PropertyValue::Word(word) => format!(":{word}"),
    };
    let inside = |content: &Content| match content {
        Content::Named(name) => name.clone(),
        Content::With(inner) => entry(inner),
    };
    let contents = Vec::from_iter(goal.contains.iter().map(inside)).join(",");
    let contents = if contents.is_empty() { contents } else { format!("[{contents}]") };
    let all = if goal.all { "all " } else { "" };
    format!("{all}{}{}{contents}", goal.object, String::from_iter(goal.is.iter().map(state)))
}

fn subtask(subtask: &Subtask) -> String {
    let after = subtask.after.iter().map(|id| format!("after {id}"));
    let words = after.chain(subtask.robots.iter().cloned()).chain(subtask.goal.iter().map(entry));
    Vec::from_iter(words).join(" ")
}

/// The sub-tasks, then who must keep off which objects, then the deadline.
fn reading(offline: &Offline, request: &Request) -> String {
    let Answer::Understood(told) = offline.read(request) else { return "?".to_owned() };
    let constraints = Constraints::of(request);
    let mut forbidden = BTreeSet::new();
    for prohibition in &constraints.prohibitions {
        let objects =
            prohibition.args.iter().flatten().next().or(prohibition.args.get(1).and_then(Option::as_ref));
        forbidden.insert(Vec::from_iter(prohibition.robots.iter().chain(objects).cloned()).join(":"));
    }
    let forbidden = (!forbidden.is_empty()).then(|| format!("not {}", Vec::from_iter(forbidden).join(",")));
    let deadline = constraints.deadline.map(|steps| format!("within {steps}"));
    Vec::from_iter(told.subtasks.iter().map(subtask).chain(forbidden).chain(deadline)).join("; ")
}

#[test]
#[ignore = "long"]
fn constraints_are_kept_or_asked_about() {
    let (offline, mut scenes, mut wrong) =
        (Offline::new().expect("it is built in"), BTreeMap::new(), String::new());
    for line in include_str!("../data/constraints.txt").lines().filter(|line| !line.starts_with('#')) {
        let [scene, sentence, meant] = Vec::from_iter(line.split(" | "))[..] else { panic!("{line}") };
        let objects = scenes.entry(scene).or_insert_with(|| {
            let world = lamma_domains::world::setup(scene, &[], None, 0).expect("the scene is built in");
            lamma_domains::view::views(&world, world.facts())
        });
        let request = Request {
            instruction: sentence.to_owned(),
            objects: objects.clone(),
            robots: ["robot1", "robot2"]
                .map(|name| RobotView { name: name.to_owned(), ..RobotView::default() })
                .into(),
            assume: false,
            deadline: Duration::from_secs(5),
        };
        let read = reading(&offline, &request);
        if read != meant {
            wrong.push_str(&format!("{scene} | {sentence} | {read}\n"));
        }
    }
    assert!(wrong.is_empty(), "read otherwise:\n{wrong}");
}
