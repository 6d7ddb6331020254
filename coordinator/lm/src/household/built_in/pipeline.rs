//! Chooses how an instruction is read: as plain commands, clause by clause, or by the network as a whole.

use std::ops::Range;

use lamma_domains::goal::PropertyValue;

use super::clauses::{Clause, Piece, Reference, clauses};
use super::commands::command;
use super::conditions::Conditions;
use super::nouns::nouns;
use super::reading::{Reading, Wish};
use super::room::Room;
use super::sequence::{Stage, join};
use super::states::REACHED;
use super::tagger::Tag;
use super::text::{blank, listed, words};
use super::{coverage, instances, instruments, lost_steps};
use crate::Note;

pub struct Pipeline<'a> {
    pub room: &'a Room<'a>,
    /// The robots that the text names, in its order.
    pub robots: &'a [String],
    pub network: &'a dyn Fn(&str) -> Reading,
    pub tagger: &'a dyn Fn(&str) -> Vec<Tag>,
}

impl Pipeline<'_> {
    pub fn read(&self, original: &str) -> Reading {
        let mut text = original.to_owned();
        let conditions = Conditions::extract(&mut text, self.room);
        let landmarks = take_landmarks(&mut text);
        let mut reading =
            self.plain(&text).or_else(|| self.means(&text)).unwrap_or_else(|| self.checked(text));
        let mut skipped = " ".repeat(original.len());
        conditions
            .skipped
            .iter()
            .for_each(|span| skipped.replace_range(span.clone(), &original[span.clone()]));
        conditions.report(&mut reading, self.goals(&skipped), self.room);
        reading.notes.extend(landmarks.into_iter().map(Note::remark));
        reading
    }

    fn command(&self, clause: &Clause) -> Option<Reading> {
        Some(Reading { wishes: command(clause, self.room, self.robots)?, ..Reading::default() })
    }

    /// The plain command inside a clause: "get the bowl dirty" for a test, "click the lamp off".
    fn core(&self, clause: &Clause) -> Option<Reading> {
        let is = |piece: &Piece, list: &str| matches!(piece, Piece::Word(word) if listed(list, word));
        let pieces = clause.pieces.split(|piece| is(piece, "for so because")).next()?;
        let pieces = match pieces {
            [verb, rest @ ..] if rest.len() == 2 && is(&rest[1], "on off") && !is(verb, "stop no never") => {
                rest
            }
            all => all,
        };
        let core = Clause { pieces: pieces.to_vec(), ..clause.clone() };
        self.command(&core).filter(|_| core.lists().count() == clause.lists().count())
    }

    /// The reading of a text that has only plain commands.
    pub(crate) fn plain(&self, text: &str) -> Option<Reading> {
        let stage = |clause: &Clause| {
            Some(Stage { reading: self.command(clause)?, then: clause.then, after: Vec::new() })
        };
        let stages = clauses(text).iter().map(stage).collect::<Option<_>>()?;
        Some(Reading { plain: true, ..join(stages, self.room) })
    }

    /// In "prepare the desk by placing …" the means are the instruction.
    fn means(&self, text: &str) -> Option<Reading> {
        let (purpose, means) = text.split_once(" by ")?;
        let (start, mut means) = (text.len() - means.len(), means.trim_end_matches(['.', ' ']).to_owned());
        if let [place] = &nouns(purpose)[..]
            && (means.ends_with(" on it") || means.ends_with(" in it"))
            && !means.contains(',')
        {
            means.replace_range(means.len() - 2.., &purpose[place.span.clone()]);
        }
        let (verb, first) =
            (purpose.split_whitespace().next()?.to_lowercase(), clauses(&means).into_iter().next()?);
        let refers = words(&means[first.span])
            .iter()
            .any(|&(from, to)| means.get(from..to).is_some_and(|word| listed("it them", word)));
        let is_means = listed("prepare set get make tidy organize organise ready create", &verb)
            && means.split(' ').next()?.ends_with("ing");
        (is_means && !refers && clauses(purpose).len() == 1 && self.plain(purpose).is_none()).then(|| {
            let text = format!("{}{means}", " ".repeat(start));
            let mut reading = self.plain(&text).unwrap_or_else(|| self.checked(text));
            reading.notes.push(Note::remark(format!(
                "\"{}\" is treated as a purpose, not as a command",
                purpose.trim()
            )));
            reading
        })
    }

    /// The goals, and what they do not cover.
    fn checked(&self, mut text: String) -> Reading {
        let (mut reading, mut tags) = (self.goals(&text), (self.tagger)(&text));
        for clause in clauses(&text).iter().filter(|clause| self.command(clause).is_some()) {
            tags.iter_mut()
                .filter(|tag| clause.span.contains(&tag.span.start))
                .for_each(|tag| (tag.impossible, tag.unknown) = (0.0, 0.0));
        }
        let impossible = coverage::impossible(&text, &tags, &reading);
        if !impossible.is_empty() {
            let gaps: Vec<_> = impossible
                .iter()
                .map(|span| format!("\"{}\" (there is no known skill for that)", &text[span.clone()]))
                .collect();
            impossible.iter().for_each(|span| blank(&mut text, span));
            reading = self.goals(&text);
            reading.gaps.extend(gaps);
        }
        coverage::check_objects(&mut reading, &text, &tags, self.room);
        reading
    }

    fn goals(&self, text: &str) -> Reading {
        if let Some(reading) = self.plain(text) {
            return reading;
        }
        let mut clauses = clauses(text);
        let mut misread = vec![false; clauses.len()];
        if !has_several_of_a_type(&clauses) && !is_handed_over(&clauses) {
            let references: Vec<_> =
                clauses.iter().flat_map(Clause::references).filter(|r| !r.implied && !r.other).collect();
            let whole = self.by_network(text, &(0..text.len()), "", &references);
            misread = (0..clauses.len()).map(|at| self.is_misread(&clauses, at, &whole)).collect();
            if !misread.contains(&true) {
                let alone =
                    |clause: &Clause| self.command(clause).unwrap_or_else(|| self.alone(text, clause));
                let stages = lost_steps::stages(&whole, &clauses, text, self.room, &alone);
                return stages.map_or(whole, |stages| join(stages, self.room));
            }
        }
        lost_steps::complete(&mut clauses);
        let stage = |(clause, misread): (&Clause, bool)| {
            let plain = if misread { self.core(clause) } else { self.command(clause) };
            let mut reading = plain.unwrap_or_else(|| self.alone(text, clause));
            if reading.hint {
                // Beside commands, a remark is a reason and no further wish.
                (reading.wishes, reading.order) = Default::default();
            }
            reading
                .wishes
                .iter_mut()
                .filter(|wish| wish.robots.is_empty())
                .for_each(|wish| wish.robots.clone_from(&clause.robots));
            Stage { reading, then: clause.then, after: Vec::new() }
        };
        join(clauses.iter().zip(misread).map(stage).collect(), self.room)
    }

    /// The network's reading of one clause.
    fn alone(&self, text: &str, clause: &Clause) -> Reading {
        self.by_network(text, &clause.span, &clause.verb, &clause.references().collect::<Vec<_>>())
    }

    fn by_network(&self, text: &str, span: &Range<usize>, verb: &str, references: &[&Reference]) -> Reading {
        let plain = instances::by_type(text, span, verb, references);
        let mut reading = (self.network)(&plain.text);
        instruments::find(&mut reading, &plain.text, self.room);
        reading.wishes.iter_mut().flat_map(|wish| &mut wish.said).for_each(|at| *at = plain.original(*at));
        instances::bind(&mut reading, text, references, self.room);
        instances::select_by_source(&mut reading, text, references, self.room);
        reading
    }

    /// Whether a plain command asks for a skill that the network does not know, or the opposite of its reading.
    fn is_misread(&self, clauses: &[Clause], at: usize, whole: &Reading) -> bool {
        let (clause, later) = (&clauses[at], &clauses[at + 1..]);
        let is_final = |r: &Reference| {
            !r.implied && later.iter().flat_map(Clause::references).all(|l| l.noun.name != r.noun.name)
        };
        let is_final = clause.references().all(is_final)
            && later.iter().all(|clause| clause.references().next().is_some());
        let misses = |wish: &Wish| {
            wish.states.iter().any(|(property, value)| {
                let read = whole
                    .wishes
                    .iter()
                    .find(|read| read.kind == wish.kind)
                    .and_then(|read| read.states.get(property));
                match (property.as_str(), value) {
                    (REACHED, _) => later
                        .iter()
                        .all(|later| later.robots != clause.robots || later.references().next().is_none()),
                    ("isMoved" | "isUsedUp", _) => true,
                    ("isDirty", PropertyValue::Flag(true)) => read != Some(value),
                    _ => is_final && read.is_some_and(|read| read != value),
                }
            })
        };
        self.core(clause).is_some_and(|reading| reading.wishes.iter().any(misses))
    }
}

/// Blanks the end of "the sink nearest to the fridge", which asks for nothing of the fridge, and gives a note for each.
fn take_landmarks(text: &mut String) -> Vec<String> {
    let mut notes = Vec::new();
    for pair in nouns(text).windows(2) {
        let span = pair[0].span.end..pair[1].span.end;
        let between = Vec::from_iter(text[span.start..pair[1].span.start].split_whitespace());
        if between.iter().any(|word| listed("nearest closest", word))
            && between.iter().all(|word| listed("that which is nearest closest to the", word))
        {
            notes.push(format!("\"{}\" is ignored: object positions are unknown", text[span.clone()].trim()));
            blank(text, &span);
        }
    }
    notes
}

/// Whether different robots are to work on one object. The network gives each type its robots only once.
fn is_handed_over(clauses: &[Clause]) -> bool {
    let subject = |clause: &Clause| Some(clause.lists().next()?.first()?.noun.kinds[0]);
    clauses.windows(2).any(|pair| {
        let are_different =
            pair.iter().all(|clause| !clause.robots.is_empty()) && pair[0].robots != pair[1].robots;
        are_different && subject(&pair[0]).is_some() && subject(&pair[0]) == subject(&pair[1])
    })
}

/// Whether different clauses speak of different objects of one type. The network gives one answer for each type.
fn has_several_of_a_type(clauses: &[Clause]) -> bool {
    clauses.iter().enumerate().any(|(at, clause)| {
        clause.references().any(|new| {
            let mut earlier = clauses[..at]
                .iter()
                .flat_map(Clause::references)
                .filter(|old| old.noun.kinds[0] == new.noun.kinds[0]);
            earlier.any(|old| {
                new.other || old.noun.numbers != new.noun.numbers || new.implied && old.count != new.count
            })
        })
    })
}
