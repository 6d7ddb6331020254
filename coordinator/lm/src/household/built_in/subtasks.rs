//! From wishes to sub-tasks: what belongs together, what comes first, and which things are meant.

use std::collections::{BTreeMap, BTreeSet};

use lamma_domains::goal::{Content, GoalEntry, PropertyValue};

use super::reading::{Count, Reading, Wish};
use super::room::Room;
use super::states::{States, holds, in_words};
use super::text::words;
use crate::{Ban, ObjectView, Subtask};

/// What divides a sentence for the eye.
const JOINTS: [&str; 8] = [", ", ". ", "; ", ": ", "! ", "? ", " and ", " then "];

/// Words that lead over from what was said before.
const LEADING: [&str; 6] = ["and ", "then ", "also ", "but ", "after that ", "finally "];

/// Wishes of one sub-task, by their numbers.
struct Part {
    /// How many sub-tasks have to be done one after the other before it.
    rank: usize,
    wishes: Vec<usize>,
    /// It was so on the way.
    passing: bool,
}

/// The parts of a reading, one for each sub-task.
fn ordered_parts(reading: &Reading, room: &Room<'_>) -> Vec<Part> {
    let wishes = &reading.wishes;
    let ranks = ranks(wishes.len(), &reading.order);
    let mut parts = parts(wishes, &ranks, room);
    // Plain commands keep the order in which they were given, if none then waits for a later one.
    let last: Vec<_> =
        (0..wishes.len()).map(|wish| parts.iter().rposition(|part| part.wishes.contains(&wish))).collect();
    let first: Vec<_> =
        (0..wishes.len()).map(|wish| parts.iter().position(|part| part.wishes.contains(&wish))).collect();
    if !reading.plain || reading.order.iter().any(|&(earlier, later)| last[earlier] >= first[later]) {
        parts.sort_by_key(|part| part.rank);
    }
    parts
}

/// The deadline of each sub-task of a reading.
pub fn deadlines(reading: &Reading, room: &Room<'_>) -> Vec<Option<u32>> {
    ordered_parts(reading, room).iter().map(|part| reading.wishes[part.wishes[0]].deadline).collect()
}

/// Makes the sub-tasks of a reading. `text` is what the person said, `names` are the robots in it.
pub fn subtasks(reading: &Reading, text: &str, names: &[String], room: &Room<'_>) -> Vec<Subtask> {
    let (wishes, parts) = (&reading.wishes, ordered_parts(reading, room));
    let begins: Vec<usize> = parts.iter().map(|part| begin(text, wishes, part)).collect();
    let part_of = |wish: usize| parts.iter().rposition(|part| part.wishes.contains(&wish));
    let mut subtasks: Vec<Subtask> = Vec::new();
    for (number, part) in parts.iter().enumerate() {
        let before = reading.order.iter().filter(|(_, later)| part.wishes.contains(later));
        let mut after: Vec<usize> = before.filter_map(|&(earlier, _)| part_of(earlier)).collect();
        // "off and on again": it was off before it is on.
        after.extend(
            (0..number)
                .filter(|&n| parts[n].passing && parts[n].wishes.iter().any(|w| part.wishes.contains(w))),
        );
        after.retain(|&earlier| earlier < number);
        after.sort_unstable();
        after.dedup();
        let end = begins.iter().copied().filter(|&begin| begin > begins[number]).min().unwrap_or(text.len());
        subtasks.push(Subtask {
            id: format!("s{}", number + 1),
            text: trimmed(&text[begins[number]..end]).to_owned(),
            goal: goal(part, reading, room),
            after: after.into_iter().map(|earlier| format!("s{}", earlier + 1)).collect(),
            robots: wishes[part.wishes[0]]
                .robots
                .iter()
                .filter_map(|&robot| names.get(robot).cloned())
                .collect(),
            lasting: !part.passing && !wishes[part.wishes[0]].intermediate,
            words: spoken(text, part.wishes.iter().flat_map(|&wish| &wishes[wish].said)),
        });
    }
    subtasks
}

/// How many wishes have to be fulfilled before each, one after the other. What would come before itself does not.
fn ranks(count: usize, order: &[(usize, usize)]) -> Vec<usize> {
    let mut ranks = vec![0; count];
    for _ in 0..count {
        let before = ranks.clone();
        for &(one, other) in order {
            if ranks[other] <= ranks[one] && ranks[one] + 1 < count {
                ranks[other] = ranks[one] + 1;
            }
        }
        if ranks == before {
            break;
        }
    }
    ranks
}

/// Groups wishes that have the same place or the same states, the same robots and the same rank.
fn parts(wishes: &[Wish], ranks: &[usize], room: &Room<'_>) -> Vec<Part> {
    let mut parts: Vec<Part> = Vec::new();
    for (number, wish) in wishes.iter().enumerate() {
        if !wish.first.is_empty() || !undone(wish, room).is_empty() {
            parts.push(Part { rank: ranks[number], wishes: vec![number], passing: true });
        }
        let goes_with = |part: &&mut Part| {
            let other = &wishes[part.wishes[0]];
            // An appliance that runs only for a while is loaded first, and switched on afterwards.
            let is_run = |wish: &Wish| wish.intermediate && wish.states.contains_key("isToggled");
            let about = |a: &Wish, b: &Wish| a.place.as_ref() == Some(&b.kind) && !is_run(b);
            // Stages stay apart, unless they have to end in the same one of several places.
            let is_apart = (wish.is_stage || other.is_stage)
                && wish.place.as_ref().is_none_or(|place| room.all(place).len() == 1);
            let alike = !is_apart
                && wish.place == other.place
                && (wish.place.is_some() || wish.states == other.states)
                || part.wishes.iter().any(|&w| about(wish, &wishes[w]) || about(&wishes[w], wish));
            !part.passing
                && wish.intermediate == other.intermediate
                && part.rank == ranks[number]
                && wish.robots == other.robots
                && wish.deadline == other.deadline
                && alike
        };
        match parts.iter_mut().find(goes_with) {
            Some(part) => part.wishes.push(number),
            None => parts.push(Part { rank: ranks[number], wishes: vec![number], passing: false }),
        }
    }
    parts
}

/// States that the place undoes, so that they come about before: what was heated and goes in the fridge.
fn undone(wish: &Wish, room: &Room<'_>) -> States {
    let against = |property: &str, value: &PropertyValue| {
        let place = wish.place.as_deref().unwrap_or_default();
        match value {
            PropertyValue::Word(word) if property == "temperature" => {
                room.affords(place, if word == "Hot" { "isColdSource" } else { "isHeatSource" })
            }
            _ => property == "isPickedUp" && !place.is_empty(),
        }
    };
    wish.states.iter().filter(|(p, v)| against(p, v)).map(|(p, v)| (p.clone(), v.clone())).collect()
}

/// The goal of a part: what goes into one place in one entry, with what is in it.
fn goal(part: &Part, reading: &Reading, room: &Room<'_>) -> Vec<GoalEntry> {
    let wishes = &reading.wishes;
    if part.passing {
        let wish = &wishes[part.wishes[0]];
        let states = wish.first.clone().into_iter().chain(undone(wish, room)).collect();
        let same = mark(wish, part, wishes, room);
        let objects =
            if same.is_some() { vec![wish.kind.clone()] } else { things(wish, &states, &reading.bans, room) };
        let entry =
            |object| GoalEntry { object, is: states.clone(), same: same.clone(), ..GoalEntry::default() };
        return objects.into_iter().map(entry).collect();
    }
    let mine = || part.wishes.iter().map(|&wish| &wishes[wish]);
    let is_here = |kind: &str| mine().any(|wish| wish.kind == kind);
    let mut entries: Vec<GoalEntry> = Vec::new();
    let mut places: Vec<&str> = Vec::new();
    for wish in mine() {
        match wish.place.as_deref() {
            // What lies in something that is spoken of itself is told with that.
            Some(place) if is_here(place) => {}
            Some(place) if !places.contains(&place) => {
                places.push(place);
                let contains = contents(place, part, wishes, room, 0);
                let same =
                    wishes.iter().find(|of| of.kind == place).and_then(|of| mark(of, part, wishes, room));
                entries.push(GoalEntry { object: place.to_owned(), contains, same, ..GoalEntry::default() });
            }
            Some(_) => {}
            None => entries.extend(alone(wish, part, reading, room)),
        }
    }
    entries
}

/// Things that go nowhere.
fn alone(wish: &Wish, part: &Part, reading: &Reading, room: &Room<'_>) -> Vec<GoalEntry> {
    let wishes = &reading.wishes;
    let (contains, same) = (contents(&wish.kind, part, wishes, room, 0), mark(wish, part, wishes, room));
    let entry = |object: String, all: bool| GoalEntry {
        object,
        all,
        is: wish.states.clone(),
        contains: contains.clone(),
        at_least: None,
        same: same.clone(),
    };
    if same.is_some() {
        return vec![entry(wish.kind.clone(), false)];
    }
    if wish.count == Count::All && contains.is_empty() && room.all(&wish.kind).len() > 1 {
        return vec![entry(wish.kind.clone(), true)];
    }
    things(wish, &wish.states, &reading.bans, room).into_iter().map(|object| entry(object, false)).collect()
}

/// Contents within contents go no deeper than this.
const DEEPEST: usize = 4;

/// What is to be in a place.
fn contents(place: &str, part: &Part, wishes: &[Wish], room: &Room<'_>, depth: usize) -> Vec<Content> {
    let mut found = Vec::new();
    let inside =
        part.wishes.iter().map(|&wish| &wishes[wish]).filter(|wish| wish.place.as_deref() == Some(place));
    for wish in inside.take(if depth < DEEPEST { usize::MAX } else { 0 }) {
        let mut states = wish.states.clone();
        undone(wish, room).keys().for_each(|property| drop(states.remove(property)));
        let (contains, same) =
            (contents(&wish.kind, part, wishes, room, depth + 1), mark(wish, part, wishes, room));
        let plain = states.is_empty() && contains.is_empty() && same.is_none();
        let there = room.all(&wish.kind);
        let names = match wish.count {
            Count::All if there.len() > 1 => there.iter().map(|object| object.name.clone()).collect(),
            Count::Some(count) => vec![wish.kind.clone(); count.max(1)],
            Count::All => vec![wish.kind.clone()],
        };
        found.extend(names.into_iter().map(|object| {
            if plain {
                Content::Named(object)
            } else {
                let (is, contains, same) = (states.clone(), contains.clone(), same.clone());
                Content::With(Box::new(GoalEntry { object, is, contains, same, ..GoalEntry::default() }))
            }
        }));
    }
    found
}

/// What ties the sub-tasks of one thing together, where there are several of its type: what was heated is what goes in the
/// fridge, and the drawer that was filled is the one to be closed.
fn mark(wish: &Wish, part: &Part, wishes: &[Wish], room: &Room<'_>) -> Option<String> {
    let passes = !wish.first.is_empty() || !undone(wish, room).is_empty();
    let one_of_several = wish.count == Count::Some(1) && room.all(&wish.kind).len() > 1;
    let is_here = |wish: &Wish| part.wishes.iter().any(|&number| wishes[number] == *wish);
    let filled_apart = wishes
        .iter()
        .any(|other| other.place.as_ref() == Some(&wish.kind) && is_here(other) != is_here(wish));
    ((passes || filled_apart) && one_of_several).then(|| format!("{}-1", wish.kind.to_lowercase()))
}

/// The things that a wish is about: of several, those that are not so yet, and that the team can get at.
pub fn things(wish: &Wish, states: &States, bans: &[Ban], room: &Room<'_>) -> Vec<String> {
    let there = room.all(&wish.kind);
    let Count::Some(count) = wish.count else {
        return there.iter().map(|object| object.name.clone()).collect();
    };
    if there.len() < 2 {
        return vec![wish.kind.clone()];
    }
    let (mut other, so): (Vec<&ObjectView>, Vec<&ObjectView>) =
        there.iter().partition(|object| !holds(object, states));
    other.sort_by_key(|object| room.is_obstructed(object, wish.is_carried(), bans));
    other.into_iter().chain(so).take(count).map(|object| object.name.clone()).collect()
}

/// Where the words of a part begin: at the joint before the first that speaks of it.
fn begin(text: &str, wishes: &[Wish], part: &Part) -> usize {
    let at = part.wishes.iter().filter_map(|&wish| wishes[wish].said.first()).min().copied().unwrap_or(0);
    let before = text.get(..at).unwrap_or_default();
    JOINTS.iter().filter_map(|joint| before.rfind(joint).map(|at| at + joint.len())).max().unwrap_or(0)
}

/// The words that some letters belong to, each once, in their order.
fn spoken<'w>(text: &str, letters: impl Iterator<Item = &'w usize>) -> Vec<String> {
    let letters: BTreeSet<usize> = letters.copied().collect();
    let is_said = |&(from, to): &(usize, usize)| letters.range(from..to).next().is_some();
    let mut found: Vec<String> = Vec::new();
    for (from, to) in words(text).into_iter().filter(is_said) {
        if !found.iter().any(|word| *word == text[from..to]) {
            found.push(text[from..to].to_owned());
        }
    }
    found
}

/// Without the marks and words that join it to others.
fn trimmed(text: &str) -> &str {
    let marks = |c: char| c.is_whitespace() || ",.;:!?".contains(c);
    let mut text = text.trim_matches(marks);
    while let Some(rest) = LEADING.iter().find_map(|word| text.strip_prefix(word)) {
        text = rest.trim_start();
    }
    while let Some(rest) = text.strip_suffix(" and").or_else(|| text.strip_suffix(" then")) {
        text = rest.trim_end_matches(marks);
    }
    text
}

/// What a reading comes to, in a few words: "Mug clean; Apple in Fridge".
pub fn in_short(subtasks: &[Subtask]) -> String {
    let entries = subtasks.iter().filter(|subtask| subtask.lasting).flat_map(|subtask| &subtask.goal);
    entries.map(entry_in_short).collect::<Vec<_>>().join("; ")
}

/// "Fridge with Apple"
pub fn entry_in_short(entry: &GoalEntry) -> String {
    let shown = entry
        .is
        .iter()
        .filter(|(property, _)| *property != "isFilledWithLiquid" || !entry.is.contains_key("fillLiquid"));
    let states = shown.map(|(property, value)| in_words(property, value));
    let mut parts: Vec<String> = states.collect();
    let inside: BTreeMap<String, usize> =
        entry.contains.iter().fold(BTreeMap::new(), |mut found, content| {
            let text = match content {
                Content::Named(name) => name.clone(),
                Content::With(inner) => entry_in_short(inner),
            };
            *found.entry(text).or_default() += 1;
            found
        });
    if !inside.is_empty() {
        let list =
            inside.into_iter().map(|(text, count)| if count > 1 { format!("{count} {text}") } else { text });
        parts.push(format!("with {}", list.collect::<Vec<_>>().join(", ")));
    }
    format!("{} {}", entry.object, parts.join(", "))
}
