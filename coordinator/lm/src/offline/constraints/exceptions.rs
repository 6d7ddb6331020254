//! Takes excepted objects out of goals, which speak of types.

use std::collections::BTreeSet;

use lamma_domains::goal::{Content, GoalEntry};

use crate::offline::room::Room;
use crate::{Answer, Clarification};

pub fn apply(answer: Answer, excepted: &BTreeSet<String>, room: &Room<'_>) -> Answer {
    let Answer::Understood(mut reading) = answer else { return answer };
    let filter = Filter { excepted, room };
    let has_place =
        |entry: &GoalEntry| entry.contains.is_empty() || !filter.allowed(&entry.object).is_empty();
    let is_placed = reading.subtasks.iter().flat_map(|subtask| &subtask.goal).all(has_place);
    for subtask in &mut reading.subtasks {
        subtask.goal = filter.entries(&subtask.goal);
    }
    while let Some(at) = reading.subtasks.iter().position(|subtask| subtask.goal.is_empty()) {
        let dropped = reading.subtasks.remove(at);
        for later in reading.subtasks.iter_mut().filter(|later| later.after.contains(&dropped.id)) {
            later.after.retain(|id| *id != dropped.id);
            later.after.extend(dropped.after.iter().cloned());
        }
    }
    if is_placed && !reading.subtasks.is_empty() {
        return Answer::Understood(reading);
    }
    let names = Vec::from_iter(excepted.iter().map(String::as_str)).join(", ");
    Answer::Clarify(Clarification {
        question: format!("I found no way to read this that leaves out {names}. What shall be done?"),
        not_understood: vec![names],
        ..Clarification::default()
    })
}

struct Filter<'a> {
    excepted: &'a BTreeSet<String>,
    room: &'a Room<'a>,
}

impl Filter<'_> {
    /// The objects of a type or name that are not excepted; the name itself if none is.
    fn allowed(&self, name: &str) -> Vec<String> {
        let all = self.room.all(name);
        let allowed = Vec::from_iter(
            all.iter().map(|object| object.name.clone()).filter(|name| !self.excepted.contains(name)),
        );
        if allowed.len() == all.len() { vec![name.to_owned()] } else { allowed }
    }

    /// Another object for each time that a type is named in one list.
    fn next(&self, name: &str, used: &mut BTreeSet<String>) -> Option<String> {
        let allowed = self.allowed(name);
        if allowed == [name] {
            Some(name.to_owned())
        } else {
            allowed.into_iter().find(|object| used.insert(object.clone()))
        }
    }

    fn entries(&self, entries: &[GoalEntry]) -> Vec<GoalEntry> {
        let (mut found, mut used) = (Vec::new(), entries.iter().map(|entry| entry.object.clone()).collect());
        for entry in entries {
            let contains = self.contents(&entry.contains);
            if contains.is_empty() && entry.is.is_empty() {
                continue;
            }
            // The network picks the first of several that is not so yet, which may be the excepted one.
            let kind = self.room.kind_of(&entry.object);
            let is_choice = self.excepted.contains(&entry.object);
            let name = if is_choice { kind } else { &entry.object };
            let objects =
                if entry.all { self.allowed(name) } else { Vec::from_iter(self.next(name, &mut used)) };
            let with = |object: String| GoalEntry {
                all: entry.all && object == entry.object,
                object,
                contains: contains.clone(),
                ..entry.clone()
            };
            found.extend(objects.into_iter().map(with));
        }
        found
    }

    fn contents(&self, contents: &[Content]) -> Vec<Content> {
        let mut used = BTreeSet::new();
        let kept = |content: &Content| match content {
            Content::Named(name) => self.next(name, &mut used).map(Content::Named),
            Content::With(entry) => {
                let (object, contains) =
                    (self.next(&entry.object, &mut used)?, self.contents(&entry.contains));
                Some(Content::With(Box::new(GoalEntry { object, contains, ..GoalEntry::clone(entry) })))
            }
        };
        contents.iter().filter_map(kept).collect()
    }
}
