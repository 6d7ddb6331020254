//! Has what is to be rinsed put under the tap. A reading only asks that it be clean, which a scene's objects are already.

use std::collections::BTreeSet;

use lamma_domains::goal::{Content, GoalEntry, PropertyValue};
use lamma_domains::world::{Thing, WorldSetup};
use lamma_lm::{Decomposition, Subtask};
use lamma_pddl::ast::GroundAtom;

const WORDS: [&str; 4] = ["rinse", "rinses", "rinsed", "rinsing"];

/// The reading with intermediate sub-tasks that run the tap over each clean item that it wants clean.
pub(super) fn with_rinsing(
    world: &WorldSetup,
    facts: &BTreeSet<GroundAtom>,
    instruction: &str,
    reading: &Decomposition,
) -> Decomposition {
    let is_said =
        instruction.split(|c: char| !c.is_alphabetic()).any(|it| WORDS.contains(&&*it.to_lowercase()));
    let Some((tap, basin)) = sink(world).filter(|_| is_said && reading.bans.is_empty()) else {
        return reading.clone();
    };
    let can = |skills: &[&str], mass_kg: f64| {
        let mut team = world.members.iter().filter(|robot| robot.capacity_kg >= mass_kg);
        team.any(|robot| skills.iter().all(|skill| robot.skills.iter().any(|own| own == skill)))
    };
    let needs_stage = |item: &&Thing| {
        let fits = GroundAtom::new("accepts", [basin.name.as_str(), item.name.as_str()]);
        !facts.contains(&GroundAtom::new("dirty", [item.name.as_str()]))
            && world.facts().any(|fact| *fact == fits)
            && can(&["PickupObject", "PutObject"], item.mass_kg)
            && can(&["SwitchOn"], 0.0)
            && can(&["SwitchOff"], 0.0)
    };
    let (mut subtasks, mut rinsed) = (Vec::new(), BTreeSet::new());
    // One rinse follows the other, since they share the tap.
    let mut last: Option<String> = None;
    for subtask in &reading.subtasks {
        let items = subtask.goal.iter().flat_map(to_be_clean).filter_map(|name| only(world, name));
        let items = items.filter(needs_stage).filter(|item| rinsed.insert(&item.name));
        let contains = Vec::from_iter(items.map(|item| Content::Named(item.name.clone())));
        let mut after = subtask.after.clone();
        if !contains.is_empty() {
            let loaded = GoalEntry { object: basin.name.clone(), contains, ..GoalEntry::default() };
            let stages = [
                ("sink", "put it in the sink", vec![loaded.clone()]),
                ("rinse", "run the tap over it", vec![loaded, switched(tap, true)]),
                ("tap", "turn the tap off", vec![switched(tap, false)]),
            ];
            for (name, text, goal) in stages {
                let id = format!("{}-{name}", subtask.id);
                let after = subtask.after.iter().cloned().chain(last.replace(id.clone())).collect();
                let (text, words) = (text.to_owned(), Vec::new());
                subtasks.push(Subtask { id, text, goal, after, lasting: false, words, ..subtask.clone() });
            }
            after.extend(last.clone());
        }
        subtasks.push(Subtask { after, ..subtask.clone() });
    }
    Decomposition { subtasks, ..reading.clone() }
}

/// A sink's basin and its tap.
fn sink(world: &WorldSetup) -> Option<(&Thing, &Thing)> {
    world.things.iter().find_map(|tap| {
        let mut basins = tap.fills.iter().filter_map(|name| world.thing(name));
        Some((tap, basins.find(|basin| basin.kind == "SinkBasin")?))
    })
}

fn switched(tap: &Thing, is_on: bool) -> GoalEntry {
    let is = [("isToggled".to_owned(), PropertyValue::Flag(is_on))].into();
    GoalEntry { object: tap.name.clone(), is, ..GoalEntry::default() }
}

fn to_be_clean(entry: &GoalEntry) -> Vec<&str> {
    let inner = entry.contains.iter().flat_map(|content| match content {
        Content::With(inner) => to_be_clean(inner),
        Content::Named(_) => Vec::new(),
    });
    let is_asked = entry.is.get("isDirty") == Some(&PropertyValue::Flag(false));
    inner.chain(is_asked.then_some(entry.object.as_str())).collect()
}

/// The object of that name, or the only one of that type.
pub(super) fn only<'a>(world: &'a WorldSetup, name: &str) -> Option<&'a Thing> {
    let mut all = world.things.iter().filter(|thing| thing.name == name || thing.kind == name);
    all.next().filter(|_| all.next().is_none())
}
