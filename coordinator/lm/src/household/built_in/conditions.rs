//! Conditions are evaluated in the current state, and questions are answered. Neither becomes a goal.

use std::ops::Range;

use super::clauses::{Reference, clauses, segments};
use super::commands::names;
use super::nouns::nouns;
use super::reading::{Count, Reading};
use super::room::Room;
use super::states::{STATES, holds, states_of};
use super::text::{blank, listed, words};
use crate::Note;

/// What was taken out of an instruction.
#[derive(Default)]
pub struct Conditions {
    notes: Vec<Note>,
    gaps: Vec<String>,
    /// Commands whose condition does not hold.
    pub skipped: Vec<Range<usize>>,
}

impl Conditions {
    /// Blanks the questions, the conditions, and the commands that depend on one that does not hold.
    pub(crate) fn extract(text: &mut String, room: &Room<'_>) -> Self {
        let (mut found, whole, mut start, mut last_held) = (Self::default(), text.clone(), 0, None);
        for sentence in whole.split_inclusive(['.', '!', '?', ';', '\n']) {
            let span = start..start + sentence.len();
            start = span.end;
            let find = |list: &str| {
                let word = words(sentence)
                    .into_iter()
                    .find(|&(from, to)| listed(list, &sentence[from..to].to_lowercase()));
                word.map(|(from, to)| span.start + from..span.start + to)
            };
            // "Is the light on? Turn it off." needs its question.
            let leads_on = words(&whole[start..])
                .iter()
                .any(|&(from, to)| listed("it them so not", &whole[start..][from..to].to_lowercase()));
            if let Some(answer) = answer(sentence, room).filter(|_| !leads_on) {
                found.gaps.push(format!("\"{}\" (a question: {answer})", sentence.trim()));
                blank(text, &span);
                continue;
            }
            let otherwise = find("otherwise");
            if let Some(word) = find("if unless") {
                let end = otherwise
                    .as_ref()
                    .map(|other| other.start)
                    .filter(|at| *at > word.end)
                    .unwrap_or(span.end);
                last_held = found.condition(text, &whole, word, span.start..end, room);
            }
            if let (Some(word), Some(held)) = (otherwise, last_held) {
                blank(text, &(word.start..if held { span.end } else { word.end }));
            }
        }
        found.skipped.iter().for_each(|span| blank(text, span));
        found
    }

    /// Evaluates the condition that begins with `word`. Returns whether an alternative is ruled out.
    fn condition(
        &mut self,
        text: &mut String,
        whole: &str,
        word: Range<usize>,
        sentence: Range<usize>,
        room: &Room<'_>,
    ) -> Option<bool> {
        let rest = &whole[word.end..sentence.end];
        let length = [",", " then "].iter().filter_map(|end| rest.find(end)).min();
        // "If the toaster is off turn it on" has no comma.
        let is_complete = |end: &usize| {
            nouns(&whole[sentence.start..word.start]).is_empty()
                && !listed("and or", rest[*end..].split_whitespace().next().unwrap_or("and"))
                && truth(&rest[..*end].to_lowercase(), "", room).is_some()
        };
        let length = length
            .or_else(|| words(rest).into_iter().take(9).map(|(_, end)| end).rfind(is_complete))
            .unwrap_or(rest.len());
        let (span, said) = (word.start..word.end + length, rest[..length].to_lowercase());
        let has = |list: &str| words(&said).iter().any(|&(from, to)| listed(list, &said[from..to]));
        let polite = has(
            "you u ya i we someone somebody anyone anybody robot possible necessary need needed trouble bother okay ok alright right so were was had only already",
        );
        let parts = segments(&whole[..sentence.end]);
        let own = parts.iter().position(|part| part.contains(&word.start))?;
        let leads = parts[own].start == word.start && words(&rest[length..]).len() > 1;
        let before = &parts[own.saturating_sub(usize::from(parts[own].start == word.start))];
        let scope = if leads { span.end..sentence.end } else { before.start..word.start };
        let referent =
            nouns(&whole[scope.clone()]).first().map(|noun| &whole[scope.clone()][noun.span.clone()]);
        let referent = referent.or(nouns(&whole[..word.start]).last().map(|noun| &whole[noun.span.clone()]));
        let quoted = whole[span.clone()].trim_end_matches(['.', '!', '?', ';', ' ', '\n']);
        let Some(value) = truth(&said, referent.unwrap_or_default(), room) else {
            if polite
                || super::clauses::is_remark(&whole[scope.clone()])
                || whole[..word.start].ends_with(" as ")
                || whole[..word.start].ends_with("even ")
            {
                return None;
            }
            self.gaps.push(format!(
                "\"{}\" (I cannot check \"{quoted}\")",
                whole[scope.clone()].trim_matches([',', ' ', '.'])
            ));
            blank(text, &(scope.start.min(span.start)..scope.end.max(span.end)));
            return Some(true);
        };
        let applies = value == whole[word].eq_ignore_ascii_case("if");
        // A command that says "it" needs the condition's noun.
        let refers = leads
            && words(&rest[length..]).iter().any(|&(from, to)| listed("it them", &rest[length..][from..to]));
        if !refers {
            blank(text, &(span.start..span.start + quoted.len()));
        }
        self.notes
            .push(Note::remark(format!("\"{quoted}\": that is {} now", if value { "so" } else { "not so" })));
        self.skipped.extend((!applies).then_some(if refers { span.start..scope.end } else { scope }));
        Some(applies)
    }

    /// Reports them. `skipped` is what the skipped commands would have asked for: what is so already stays a goal, so
    /// that "close the fridge if it is open" succeeds either way.
    pub fn report(mut self, reading: &mut Reading, skipped: Reading, room: &Room<'_>) {
        for wish in skipped.wishes {
            let is_new =
                reading.wishes.iter().all(|known| room.kind_of(&known.kind) != room.kind_of(&wish.kind));
            if is_new
                && wish.place.is_none()
                && room.all(&wish.kind).iter().all(|object| holds(object, &wish.states))
            {
                reading.sure = if reading.wishes.is_empty() { skipped.sure } else { reading.sure };
                reading.wishes.push(wish);
            }
        }
        if reading.wishes.is_empty() && !self.skipped.is_empty() {
            self.gaps.push(format!(
                "the instruction ({})",
                Vec::from_iter(self.notes.iter().map(Note::to_string)).join("; ")
            ));
        }
        reading.notes.append(&mut self.notes);
        reading.gaps.append(&mut self.gaps);
    }
}

/// The value of "the fridge is open" or "the egg is not in the fridge"; "it" means `referent`.
fn truth(said: &str, referent: &str, room: &Room<'_>) -> Option<bool> {
    let words = words(said).into_iter().map(|(from, to)| &said[from..to]);
    let said: Vec<&str> = words
        .map(|word| match word {
            "it" | "they" => referent,
            "s" => "is",
            _ => word,
        })
        .collect();
    let [clause] = &clauses(&said.join(" "))[..] else { return None };
    let (pattern, references) = (clause.pattern(), clause.references().collect::<Vec<_>>());
    let mut words: Vec<&str> = pattern.split(' ').collect();
    let negated = words.iter().any(|word| listed("not t", word));
    let has_verb = words.iter().any(|word| listed("is are s re isn aren", word));
    words.retain(|word| !listed("is are s re isn aren not t still already yet there switched turned", word));
    let name = |reference: &Reference| names(reference, room).filter(|all| all.len() == 1 && has_verb)?.pop();
    let values: Vec<bool> = match (&words[..], &references[..]) {
        (["X", state], [thing]) => {
            let (name, states) = (name(thing)?, states_of(state));
            states.keys().next().filter(|property| room.has(&name, property))?;
            room.all(&name).iter().map(|object| holds(object, &states)).collect()
        }
        (["X", "in" | "on", "X"], [thing, place]) => {
            let place = name(place)?;
            room.all(&name(thing)?).iter().map(|object| room.lies_in(object, &place)).collect()
        }
        _ => return None,
    };
    Some(
        negated
            != if references[0].count == Count::All {
                !values.contains(&false)
            } else {
                values.contains(&true)
            },
    )
}

/// The answer to a question about an object's state or place.
fn answer(sentence: &str, room: &Room<'_>) -> Option<String> {
    const OPENINGS: &str = "is X|are X|was X|has X|did |where is X|where are X|where s X|how many X|which X|what is in X|what s in X|\
                            what is on X|what s on X|is there X|are there X|check if |check whether |tell me if |tell me whether ";
    let [clause] = &clauses(sentence)[..] else { return None };
    let pattern = clause.pattern();
    OPENINGS.split('|').find(|opening| pattern.starts_with(opening) && pattern.split(' ').count() < 8)?;
    let name = names(clause.references().next()?, room)?.pop()?;
    if pattern.starts_with("what") {
        let inside: Vec<&str> = room
            .kinds()
            .flat_map(|kind| room.all(kind))
            .filter(|o| room.lies_in(o, &name))
            .map(|o| o.name.as_str())
            .collect();
        return Some(format!(
            "it holds {}",
            if inside.is_empty() { "nothing".to_owned() } else { inside.join(", ") }
        ));
    }
    let describe = |object: &&crate::ObjectView| {
        let words =
            STATES.iter().filter(|(property, _)| room.has(&name, property)).flat_map(|(_, words)| *words);
        let states = words.filter(|word| holds(object, &states_of(word))).map(|word| (*word).to_owned());
        let place = object.parents.first().map_or("here".to_owned(), |place| format!("at {place}"));
        format!("{} is {}", object.name, states.chain([place]).collect::<Vec<_>>().join(", "))
    };
    Some(room.all(&name).iter().map(describe).collect::<Vec<_>>().join("; "))
}
