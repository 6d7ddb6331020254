//! Holds any reader's goals against the descriptions of the instruction.

use lamma_domains::goal::{Content, GoalEntry};

use super::{Description, Head, RESERVATIONS, descriptions};
use crate::household::built_in::nouns::nouns;
use crate::household::built_in::reading::Count;
use crate::household::built_in::room::{Room, spaced};
use crate::household::built_in::text::{follows, has_word};
use crate::household::goals::{ObjectGoal, goals};
use crate::{Decomposition, ObjectView};

/// After these, objects are only a landmark or a tool.
const LANDMARKS: &str = "to with using use beside by near as where like behind under of";

/// Where a goal leaves open which object of a type is meant, and the text says where that is, names the object.
pub fn select(reading: &mut Decomposition, text: &str, room: &Room<'_>) {
    for description in descriptions(text, room) {
        let [object] = description.objects() else { continue };
        if room.all(&object.kind).len() > 1 && !is_named_elsewhere(&object.kind, &description, text, room) {
            for entry in reading.subtasks.iter_mut().flat_map(|subtask| &mut subtask.goal) {
                rename(entry, object);
            }
        }
    }
}

fn rename(entry: &mut GoalEntry, object: &ObjectView) {
    if entry.object == object.kind {
        (entry.object, entry.all) = (object.name.clone(), false);
    }
    for content in &mut entry.contains {
        match content {
            Content::Named(name) if *name == object.kind => name.clone_from(&object.name),
            Content::Named(_) => {}
            Content::With(inner) => rename(inner, object),
        }
    }
}

/// A sentence for each description that the room or the reading contradicts.
pub fn contradictions(reading: &Decomposition, text: &str, room: &Room<'_>) -> Vec<String> {
    // A condition may well be about what is not there.
    if has_word(text, "if unless otherwise whether") {
        return Vec::new();
    }
    let (goals, all) = (goals(reading), descriptions(text, room));
    all.iter().filter_map(|description| contradiction(description, &all, &goals, text, room)).collect()
}

fn contradiction(
    description: &Description<'_>,
    all: &[Description<'_>],
    goals: &[ObjectGoal],
    text: &str,
    room: &Room<'_>,
) -> Option<String> {
    let (what, said) = (&description.what, &text[description.span()]);
    if what.objects.is_empty() {
        return Some(format!("nothing in the room fits \"{said}\"{}", whereabouts(description, room)));
    }
    let may_mean =
        |goal: &ObjectGoal, object: &ObjectView| [&object.kind, &object.name].contains(&&goal.entry.object);
    let (used, left): (Vec<&ObjectView>, Vec<&ObjectView>) =
        what.objects.iter().partition(|object| goals.iter().any(|goal| may_mean(goal, object)));
    let is_stray = |goal: &ObjectGoal| {
        let kind = room.kind_of(&goal.entry.object);
        what.head != Head::Anything
            && what.kinds.contains(&kind)
            && goal.place.is_some()
            && !all.iter().flat_map(Description::objects).any(|object| may_mean(goal, object))
            && !is_named_elsewhere(kind, description, text, room)
    };
    // Readers may differ on what belongs to a class, and "slice everything" is only about what can be sliced.
    let means_all = what.count == Count::All
        && what.head != Head::Class
        && !what.is_qualified
        && !description.is_ambiguous(text)
        && !has_word(text, RESERVATIONS)
        && goals.iter().any(|goal| goal.place.is_some() && used.iter().any(|object| may_mean(goal, object)));
    let is_landmark =
        follows(text, what.span.start, LANDMARKS) && !text[..what.span.start].ends_with("rid of ");
    let is_missed = description.is_certain && used.is_empty() || means_all && !left.is_empty();
    (goals.iter().any(is_stray) || is_missed && !is_landmark).then(|| {
        let names = Vec::from_iter(what.objects.iter().map(|object| object.name.as_str()));
        format!("\"{said}\" fits {}, but the goals are about other objects", names.join(", "))
    })
}

/// ": the apple is at CounterTop_1", if a noun can mean only one object.
fn whereabouts(description: &Description<'_>, room: &Room<'_>) -> String {
    let mut objects = description.what.kinds.iter().flat_map(|kind| room.all(kind));
    match (objects.next(), objects.next()) {
        (Some(object), None) => object
            .parents
            .first()
            .map_or_else(String::new, |place| format!(" (the {} is at {place})", spaced(&object.kind))),
        _ => String::new(),
    }
}

fn is_named_elsewhere(kind: &str, description: &Description<'_>, text: &str, room: &Room<'_>) -> bool {
    let mut others = nouns(text).into_iter().filter(|noun| !description.what.span.contains(&noun.span.start));
    others.any(|noun| noun.candidates(room).contains(&kind))
}
