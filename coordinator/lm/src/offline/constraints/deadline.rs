//! "Within 12 steps". The household counts time in steps.

use super::Constraints;
use super::text::Text;
use crate::offline::text::number;

const STEPS: &str = "step steps timesteps tick ticks moves turns actions rounds";
const CLOCK: &str = "second seconds sec secs minute minutes min mins hour hours pm am o";
/// The words that may stand before the number. One of the first list does, or one of the last follows the unit.
const LIMITS: &str =
    "within in by under before than most have got deadline limit budget max maximum exceed exceeding over";
const BEFORE: &str = "after no not more less fewer later longer at a the of is you ve only just time step tick t next take takes taking \
    using use and be done finish finished it this all must should needs need has to do don spend get everything with s \
    complete completed whole job thing your there we i want that make sure without hard total";
const AFTER: &str = "or less|or fewer|or under|at most|at the most|at the latest|tops|max|maximum|in total|total|limit|deadline|budget";
const LATER: [&str; 12] = [
    "eleven",
    "twelve",
    "thirteen",
    "fourteen",
    "fifteen",
    "sixteen",
    "seventeen",
    "eighteen",
    "nineteen",
    "twenty",
    "thirty",
    "forty",
];

fn count(word: &str) -> Option<usize> {
    let later =
        LATER.iter().position(|known| *known == word).map(|at| if at < 10 { 11 + at } else { 10 * (at - 7) });
    number(word).or(later)
}

pub fn read(text: &mut Text<'_>, found: &mut Constraints) {
    let clauses = text.clauses();
    for (at, clause) in clauses.iter().flat_map(|clause| clause.clone().map(move |at| (at, clause))) {
        let in_noun = text.nouns.iter().any(|(range, _)| range.contains(&at));
        let is_counted = at > 0
            && text.is(at - 1, "step tick timestep time")
            && text.has(at.saturating_sub(4)..at, "by before than deadline");
        let unit = at + 1 + usize::from(text.is(at + 1, "time"));
        // "Robot one moves the box"
        let is_name = at > 0 && text.robot_at(at - 1).is_some();
        let value = count(&text.words[at]).filter(|_| !is_name && (!in_noun || text.is(unit, STEPS)));
        let before = at.saturating_sub(3).max(clause.start)..at;
        let is_clock = (value.is_some() || text.is(at, "a an"))
            && text.is(at + 1, CLOCK)
            && text.has(before.clone(), "within in by under than before have got")
            || text.is(at, "noon midnight") && text.has(before, "by before");
        if is_clock && (text.is_request(clause) || text.has(clause.clone(), "within you")) {
            found.unread_deadline =
                Some(format!("\"{}\" (time is counted in steps here)", text.quote(clause.clone())));
        }
        let Some(value) = value.filter(|_| {
            is_counted || text.is(unit, STEPS) && text.gap(unit).len() < 2 && text.gap(unit) != ","
        }) else {
            continue;
        };
        let words =
            (clause.start..at).rev().take_while(|at| text.is(*at, LIMITS) || text.is(*at, BEFORE)).count();
        // Inside a command, the deadline begins with its preposition.
        let start = if at - words == clause.start {
            clause.start
        } else {
            (at - words..at)
                .find(|at| text.is(*at, "within in by under before using taking with"))
                .unwrap_or(at)
        };
        let unit_end = if is_counted { at + 1 } else { unit + 1 };
        let end = text.past(unit_end, AFTER).unwrap_or(unit_end);
        let is_whole = start == clause.start && text.nouns_in(clause.clone()).next().is_none();
        let asks = |other: &&std::ops::Range<usize>| {
            text.is_request(other) && text.nouns_in((*other).clone()).next().is_some()
        };
        let is_between = clauses.iter().filter(asks).any(|other| other.start < start)
            && clauses.iter().filter(asks).any(|other| other.start > at);
        let is_strict =
            text.has(start..at, "under before") || text.find(start..at, "less than|fewer than").is_some();
        let why = match () {
            () if !text.has(start..at, LIMITS) && end == unit_end || text.has(start..at, "least") => {
                "it is no deadline"
            }
            () if at > 0 && count(&text.words[at - 1]).is_some_and(|tens| tens >= 20) => {
                "write the number in digits"
            }
            () if found.deadline.is_some() || is_between => {
                "a deadline can only be for the whole instruction here"
            }
            () => {
                found.deadline = Some(value as f64 - f64::from(is_strict));
                let end = if start == clause.start { text.skip(end, "to") } else { end };
                text.remove(if is_whole { clause.clone() } else { start..end });
                continue;
            }
        };
        found.unread_deadline = Some(format!("\"{}\" ({why})", text.quote(clause.clone())));
    }
}
