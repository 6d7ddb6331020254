//! Guards the built-in household model against work that is not wanted now. Its neural network finds goals in
//! any text, so words that postpone, withdraw or only mention work (*caveats*) lead to a question instead.
//!
//! [`Caveats::extract`] runs on the instruction, and [`Caveats::report`] adds the findings to the network's
//! reading. A *note* is shown as an assumption, a *gap* makes the model ask, and a *hint* is an instruction
//! that only implies its goals.

use std::ops::Range;

use super::clauses::{is_remark, segments};
use super::nouns::nouns;
use super::reading::Reading;
use super::text::{blank, has_word};
use crate::Note;
use crate::world::built_in::grammar::caveats::{Caveat, caveats};
use crate::world::built_in::grammar::modifiers::{Modifier, Reach, Said, modifiers};
use crate::world::words::{Word, words};

/// A time after one of these words belongs to a reason, and postpones nothing.
const REASONS: &str = "so as because since";
/// "It should be open when I come back" says by when, so the work can start now.
const WISHES: &str = "should must want like expect sure better";

/// What was found in an instruction.
#[derive(Default)]
pub struct Caveats {
    notes: Vec<Note>,
    /// Caveats in spite of which the reading may be right, so the question offers it.
    doubts: Vec<String>,
    gaps: Vec<String>,
    /// Words that postpone the work. They count only against a command: "I hate it when I get home in the
    /// dark" is a hint.
    times: Vec<String>,
    /// Repetitions, durations and waits that the work would be done without. They count only against a command.
    shortfalls: Vec<String>,
}

impl Caveats {
    /// Finds the caveats of `text`, and blanks the words about what is not the team's work.
    pub fn extract(text: &mut String) -> Self {
        let mut found = Self::default();
        let said = text.clone();
        let segments = segments(&said);
        for (caveat, bytes) in caveats(&said) {
            let quoted =
                |why: &str| format!("\"{}\" ({why})", said[bytes.clone()].trim_start_matches([',', ' ']));
            let clause = segments.iter().find(|it| it.contains(&bytes.start)).unwrap_or(&bytes);
            let before = &said[clause.start..bytes.start];
            let is_story = is_remark(before) || has_word(before, REASONS);
            let names_object = !nouns(&said[bytes.clone()]).is_empty();
            match caveat {
                Caveat::Later if is_story || !ends_with_object(before) => {}
                Caveat::Awaited if is_story || names_object || has_word(&said, WISHES) => {}
                Caveat::Later | Caveat::Awaited => found.times.push(quoted("the work would start now")),
                Caveat::Withdrawn if nouns(&said[..bytes.start]).is_empty() => {}
                Caveat::Withdrawn => found.gaps.push(quoted(
                    "this may cancel part of the work: \
                     say what is left to do",
                )),
                Caveat::Reference => found.doubts.push(quoted("name the object that is meant")),
                Caveat::Negated => found.gaps.push(quoted("say what is wanted instead")),
                Caveat::Mentioned => found.gaps.push(quoted("it may be no command")),
                Caveat::Own => {
                    found.notes.push(Note::remark(quoted("it asks for nothing")));
                    blank(text, &bytes);
                }
                // `audit` handles the other caveats, where the grammar has not.
                _ => {}
            }
        }
        found.shortfalls = shortfalls(&said, true);
        found
    }

    /// Adds the caveats to the reading of the rest of the instruction.
    pub fn report(self, reading: &mut Reading) {
        reading.notes.extend(self.notes);
        reading.gaps.extend(self.doubts);
        if !reading.hint {
            reading.gaps.extend(self.shortfalls);
        }
        // No part of the reading is offered or assumed: any of it may be what is postponed or withdrawn.
        let times = if reading.hint { Vec::new() } else { self.times };
        if !self.gaps.is_empty() || !times.is_empty() {
            *reading = Reading { gaps: [self.gaps, times].concat(), ..Reading::default() };
        }
    }
}

/// The durations and waits of a text's commands, and its `repetitions`. The household keeps none of them.
pub fn shortfalls(text: &str, repetitions: bool) -> Vec<String> {
    let (segments, mut said) = (segments(text), modifiers(text));
    for clause in &segments {
        let is_found = said.iter().any(|it| clause.contains(&it.bytes.start));
        let duration = bare_duration(&text[clause.clone()]).filter(|_| !is_found);
        said.extend(duration.map(|bytes| Said {
            modifier: Modifier::Lasting(None),
            bytes: clause.start + bytes.start..clause.start + bytes.end,
            reach: Reach::Clause,
        }));
    }
    let shortfall = |Said { modifier, bytes, .. }: Said| {
        let clause = segments.iter().find(|it| it.contains(&bytes.start)).unwrap_or(&bytes);
        let before = &text[clause.start..bytes.start];
        let is_lost = match modifier {
            _ if is_remark(before) || has_word(before, REASONS) => false,
            Modifier::Times(Some(1.0)) => false,
            Modifier::Times(_) => repetitions,
            Modifier::Endless
            | Modifier::Period
            | Modifier::Lasting(_)
            | Modifier::Stay
            | Modifier::Forever => true,
            // A goal that holds already is reported as such, and `audit` sees to what must stay.
            Modifier::Anew | Modifier::Kept | Modifier::Round | Modifier::Manner => false,
        };
        is_lost.then(|| format!("\"{}\" ({})", &text[bytes.clone()], modifier.shortfall()))
    };
    said.into_iter().filter_map(shortfall).collect()
}

/// A duration without "for", in a clause about an object: "give the egg two minutes", "briefly open it".
fn bare_duration(clause: &str) -> Option<Range<usize>> {
    let said = words(clause);
    if is_remark(clause) || nouns(clause).is_empty() || has_word(clause, "i we") {
        return None;
    }
    let is_duration = |run: &&[Word]| {
        // After these, a time is a deadline or a delay.
        !run[0].is("in within after than under most of")
            && run[1].value().is_some()
            && run[2].is("second seconds sec secs minute minutes min mins hour hours")
    };
    let counted = said.windows(3).find(is_duration).map(|run| run[1].span.start..run[2].span.end);
    counted
        .or_else(|| Some(said.iter().find(|word| word.is("briefly momentarily temporarily"))?.span.clone()))
}

/// Whether a text ends with a noun, or a noun and a particle: "slice the tomato", "turn the TV on".
fn ends_with_object(text: &str) -> bool {
    nouns(text).last().is_some_and(|noun| ["", "on", "off", "up"].contains(&text[noun.span.end..].trim()))
}
