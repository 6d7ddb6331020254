//! Acts on a reading, or asks: which of both depends on how likely the reading is.

use std::collections::BTreeSet;

use lamma_domains::kinds::Kinds;

use super::nouns::nouns;
use super::reading::{Count, Reading, THRESHOLD, Wish};
use super::room::{Room, spaced};
use super::subtasks::{in_short, subtasks};
use super::text::{listed, shortened};
use crate::Note;
use crate::reading::assumption::Assumption;
use crate::{Answer, Clarification, Decomposition, Request, Subtask};

/// The answer that a reading makes. `notes` are assumptions already made, `called` the robots that are named.
pub fn answer(
    mut reading: Reading,
    notes: Vec<Note>,
    request: &Request,
    called: &[String],
    room: &Room<'_>,
) -> Answer {
    let others = std::mem::take(&mut reading.others);
    let doubted = reading.doubted.take();
    let mut gaps = std::mem::take(&mut reading.gaps);
    gaps.dedup();
    let decomposed = |reading: Reading| decomposed(reading, notes.clone(), request, called, room);
    let mut best = decomposed(reading);
    if request.assume && best.subtasks.is_empty() && gaps.is_empty() {
        let mut all = others.iter().map(|other| decomposed(Reading { hint: true, ..other.clone() }));
        best = all.find(|other| !other.subtasks.is_empty()).unwrap_or(best);
    }
    best.assumptions.extend(gaps.iter().map(|gap| Assumption::LeftOut.note(gap)));
    if !best.subtasks.is_empty() && (best.confidence >= THRESHOLD && gaps.is_empty() || request.assume) {
        return Answer::Understood(best);
    }
    let said = shortened(&request.instruction);
    let understood = best.subtasks.iter().map(|subtask| subtask.text.clone()).collect();
    if !gaps.is_empty() {
        let mut readings = if best.subtasks.is_empty() { Vec::new() } else { vec![best] };
        let advice = if readings.is_empty() { "" } else { " Use --assume to carry out the rest." };
        readings.extend(doubted.map(|reading| decomposed(*reading)));
        let question = format!("I cannot act on {}. What should be done?{advice}", gaps.join("; "));
        return Answer::Clarify(Clarification { question, understood, not_understood: gaps, readings });
    }
    let readings: Vec<Decomposition> = std::iter::once(best)
        .chain(others.into_iter().map(decomposed))
        .filter(|r| !r.subtasks.is_empty())
        .collect();
    let missing = missing(&request.instruction, room);
    let offered: Vec<String> = readings.iter().map(|reading| in_short(&reading.subtasks)).collect();
    let question = match (&missing, offered.is_empty()) {
        (Some(problem), _) => format!("I cannot act on this yet: {problem}. What should be done?"),
        (None, false) if offered.len() == 1 => format!("Do you mean: {}?", offered[0]),
        (None, false) => format!("Which of these do you mean: {}?", offered.join(" – or: ")),
        (None, true) => format!("I found nothing to do in \"{said}\". What should the end result be?"),
    };
    Answer::Clarify(Clarification {
        question,
        understood,
        not_understood: vec![missing.unwrap_or(said)],
        readings,
    })
}

fn decomposed(
    mut reading: Reading,
    notes: Vec<Note>,
    request: &Request,
    called: &[String],
    room: &Room<'_>,
) -> Decomposition {
    super::instruments::enforce(&mut reading, room);
    reading.bans.sort();
    reading.bans.dedup();
    let mut assumptions = notes;
    assumptions.append(&mut reading.notes);
    let left = if reading.plain { Vec::new() } else { left_alone(&request.instruction, &reading, room) };
    let mut subtasks = subtasks(&reading, &request.instruction, called, room);
    for subtask in &mut subtasks {
        let there =
            |robot: &String| request.robots.is_empty() || request.robots.iter().any(|r| r.name == *robot);
        for absent in subtask.robots.iter().filter(|robot| !there(robot)) {
            assumptions.push(Note::remark(format!(
                "there is no {absent} in the team, so any robot may \
                do \"{}\"",
                subtask.text
            )));
        }
        subtask.robots.retain(there);
    }
    assumptions.extend(open_choice(&reading, &subtasks, room));
    assumptions.extend(unseen(&request.instruction).filter(|_| !subtasks.is_empty()).map(Note::remark));
    if reading.hint && !subtasks.is_empty() {
        assumptions.push(Assumption::Hint.note(format!("took it as {}", in_short(&subtasks))));
    }
    if !left.is_empty() && !subtasks.is_empty() {
        assumptions.push(Assumption::Unused.note(left.join(" and the ")));
    }
    let confidence = if subtasks.is_empty() { 0.0 } else { reading.confidence() };
    Decomposition { subtasks, assumptions, confidence, bans: reading.bans, ..Decomposition::default() }
}

/// The note on the colours by which an instruction describes objects.
fn unseen(said: &str) -> Option<String> {
    const COLOURS: &str =
        "red orange yellow green blue purple pink brown black white grey gray silver gold golden beige";
    let described = nouns(said).into_iter().filter_map(|noun| {
        let colour = said[..noun.span.start].split_whitespace().next_back()?;
        listed(COLOURS, &colour.to_lowercase()).then(|| format!("\"{colour} {}\"", &said[noun.span]))
    });
    let described = Vec::from_iter(described);
    (!described.is_empty()).then(|| {
        format!(
            "the scene has no colour information, \
                     so the colour is ignored in {}",
            described.join(", ")
        )
    })
}

/// The note on the objects that sub-tasks name, where the instruction would accept others of their type.
fn open_choice(reading: &Reading, subtasks: &[Subtask], room: &Room<'_>) -> Option<Note> {
    let is_open =
        |wish: &&Wish| matches!(wish.count, Count::Some(count) if count < room.all(&wish.kind).len());
    let is_chosen = |name: &&str| {
        reading
            .wishes
            .iter()
            .filter(is_open)
            .any(|wish| *name != wish.kind && room.kind_of(name) == wish.kind)
    };
    let objects = subtasks.iter().flat_map(|subtask| &subtask.goal).map(|entry| entry.object.as_str());
    let chosen = Vec::from_iter(BTreeSet::from_iter(objects.filter(is_chosen)));
    (!chosen.is_empty()).then(|| Assumption::OpenChoice.note(format!("{} taken", chosen.join(", "))))
}

/// The note on the places of a reading that `said` does not name: "put it away" would accept others.
pub fn chosen_places(reading: &Reading, said: &str, room: &Room<'_>) -> Option<Note> {
    let nouns = nouns(said);
    let is_named = |place: &str| {
        let is_it = |kind: &str| kind.trim_end_matches("Basin") == place.trim_end_matches("Basin");
        // Which of several tables is taken matters only beside a prohibition.
        nouns.iter().any(|noun| {
            noun.kind(room).is_some_and(is_it)
                || reading.bans.is_empty() && noun.candidates(room).into_iter().any(is_it)
        })
    };
    let places = reading.wishes.iter().filter_map(|wish| Some(room.kind_of(wish.place.as_ref()?)));
    // What is thrown away has no other place.
    let chosen = BTreeSet::from_iter(places.filter(|place| *place != "GarbageCan" && !is_named(place)));
    (!chosen.is_empty() && !reading.hint)
        .then(|| Assumption::OpenChoice.note(format!("{} taken", Vec::from_iter(chosen).join(", "))))
}

/// Whether a text has the name of a type in it.
fn names(said: &str, kind: &str) -> bool {
    has_words(said, &spaced(kind))
}

fn has_words(said: &str, words: &str) -> bool {
    let said = format!(" {} ", said.to_lowercase().replace(|c: char| !c.is_alphanumeric(), " "));
    said.contains(&format!(" {words} "))
}

/// Whether a text speaks of what a type switches: the stove of "stove knob".
fn names_machine(said: &str, kind: &str) -> bool {
    let name = spaced(kind);
    let machine = name.strip_suffix(" knob").or_else(|| name.strip_suffix(" switch"));
    machine.is_some_and(|machine| has_words(said, &format!("the {machine}")))
}

/// Things that are spoken of and that no wish is about: whoever meant something by it can see that it was passed over.
fn left_alone(said: &str, reading: &Reading, room: &Room<'_>) -> Vec<String> {
    let is_used = |kind: &str| {
        let in_wish = |wish: &Wish| {
            wish.place.iter().chain(&wish.tool).chain([&wish.kind]).any(|name| room.kind_of(name) == kind)
        };
        let mut banned = reading.bans.iter().flat_map(|ban| ban.item.iter().chain([&ban.object]));
        reading.wishes.iter().any(in_wish) || banned.any(|name| room.kind_of(name) == kind)
    };
    // What a used thing is called besides: the mug of "coffee mug", the table of "coffee table".
    let is_part = |kind: &str| {
        room.kinds().any(|other| other != kind && names(&spaced(other), kind) && names(said, other))
    };
    // Furniture is spoken of to say where things are.
    let is_place =
        |kind: &str| room.affords(kind, "receptacle") && !room.affords(kind, "pickupable") || kind == "Sink";
    // "The keys", "my card": a word of its name that no other type here has.
    let is_called = |kind: &str| {
        let is_own = |word: &str| room.kinds().all(|other| other == kind || !has_words(&spaced(other), word));
        let forms = |word: &str| ["the", "my"].map(|the| [format!("{the} {word}"), format!("{the} {word}s")]);
        let is_said = |word: &str| forms(word).as_flattened().iter().any(|form| has_words(said, form));
        room.affords(kind, "pickupable") && spaced(kind).split(' ').any(|word| is_said(word) && is_own(word))
    };
    let is_named =
        |kind: &str| names(said, kind) && !is_part(kind) || names_machine(said, kind) || is_called(kind);
    let left = |kind: &&str| is_named(kind) && !is_used(kind) && !is_place(kind);
    room.kinds().filter(left).map(spaced).collect()
}

/// Something that is named and not here.
fn missing(said: &str, room: &Room<'_>) -> Option<String> {
    let absent =
        Kinds::get().names().filter(|kind| room.all(kind).is_empty()).find(|kind| names(said, kind))?;
    // "table" is part of "coffee table": what is here goes by many names.
    let here = room
        .kinds()
        .any(|kind| spaced(kind).split(' ').any(|word| spaced(absent).split(' ').any(|w| w == word)));
    (!here).then(|| format!("there is no {} here", spaced(absent)))
}
