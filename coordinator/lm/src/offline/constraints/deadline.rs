//! "Within 12 steps". The household counts time in steps, so each number of steps is a deadline or is asked about.

use super::Constraints;
use super::text::{Text, Words};
use crate::offline::text::number;

const STEPS: &str = "step steps timestep timesteps tick ticks";
/// Units only after a number.
const ALSO_STEPS: &str = "moves turns actions rounds units cycles";
const CLOCK: &str = "second seconds sec secs minute minutes min mins hour hours pm am o";
const ENDS: &str = "deadline limit budget cutoff cap";
/// Inside a command, the deadline begins with one of these.
const PREPOSITIONS: &str = "within in inside by under before using taking with no at";
/// The words that may stand between that and the number.
const BEFORE: &str = "not more less fewer later longer than most a the of just only time step tick timestep t next end start \
    beginning max maximum total hard strict space span about number exceeding going over past";
const AFTER: &str = "or less|or fewer|or under|or sooner|or earlier|at most|at the most|at the latest|at the very latest|\
    at the outside|tops|max|maximum|in total|in all|total|limit|deadline|budget|flat|of time|from now|of the start";
/// With these a number of steps is no upper bound.
const OTHER_BOUNDS: &str = "least|exactly|wait|waiting|every|each|per|minimum|no less|no fewer|no sooner|no earlier|not before|\
    apart|between|took|ago|than that";
const TEENS: &str = "eleven twelve thirteen fourteen fifteen sixteen seventeen eighteen nineteen";
const TENS: &str = "twenty thirty forty fifty sixty seventy eighty ninety hundred";
const ORDINALS: &str = "first second third fourth fifth sixth seventh eighth ninth tenth eleventh twelfth thirteenth \
    fourteenth fifteenth sixteenth seventeenth eighteenth nineteenth twentieth";

/// "Third", "3rd"
pub fn ordinal(word: &str) -> Option<usize> {
    let digits =
        || ["st", "nd", "rd", "th"].iter().find_map(|ending| word.strip_suffix(ending)?.parse().ok());
    ORDINALS.split(' ').position(|known| known == word).map(|at| at + 1).or_else(digits)
}

/// The number that begins here, and where it ends.
fn quantity(text: &Text<'_>, at: usize) -> Option<(usize, usize)> {
    let word = text.words.get(at)?;
    let position = |list: &str| list.split(' ').position(|known| known == word);
    if let Some(tens) = position(TENS) {
        let ones = text.words.get(at + 1).and_then(|next| number(next)).filter(|ones| *ones < 10);
        return Some((20 + 10 * tens + ones.unwrap_or(0), at + 1 + usize::from(ones.is_some())));
    }
    let phrases = [
        ("half a dozen", 6),
        ("a dozen", 12),
        ("two dozen", 24),
        ("a single", 1),
        ("a couple of", 2),
        ("zero", 0),
    ];
    let phrase = phrases.iter().find_map(|(phrase, value)| Some((*value, text.past(at, phrase)?)));
    phrase.or_else(|| {
        Some((number(word).or(position(TEENS).map(|at| 11 + at)).or_else(|| ordinal(word))?, at + 1))
    })
}

/// A number of steps whose number begins here: "six steps", "step 6", "the limit is 6". Gives its value and its words.
fn steps(text: &Text<'_>, at: usize) -> Option<(usize, Words)> {
    let (value, end) = quantity(text, at).filter(|_| at == 0 || text.robot_at(at - 1).is_none())?;
    let unit = text.skip(end, "time more");
    let is_attached = ["", "-"].contains(&text.gap(end));
    if is_attached && (text.is(unit, STEPS) || text.is(unit, ALSO_STEPS) && text.noun_at(unit + 1).is_none())
    {
        // "The first step is to …"
        let is_listed =
            ordinal(&text.words[at]).is_some() && !text.has(at.saturating_sub(5)..at, "by before than");
        return (!is_listed).then_some((value, at..unit + 1));
    }
    let label = (at.saturating_sub(4)..at).rfind(|at| !text.is(*at, "is of at s number be under to"))?;
    let is_counted = text.is(label, "step tick timestep time t")
        && text.has(label.saturating_sub(6)..label, "by before than past beyond until at after deadline");
    let is_limit = text.is(label, ENDS) || text.is(label, "steps makespan");
    ((is_counted || is_limit)
        && text.noun_of(at).is_none()
        && (text.noun_of(end).is_none() || !is_attached)
        && !text.is(end, CLOCK))
    .then_some((value, label..end))
}

/// "Within two minutes", "by noon"
fn is_clock_time(text: &Text<'_>, at: usize, clause: &Words) -> bool {
    let before = at.saturating_sub(3).max(clause.start)..at;
    let end = quantity(text, at).map(|(_, end)| end).or(text.past(at, "a few|a|an"));
    let is_time = end.is_some_and(|end| text.is(end, CLOCK)) || text.is(at, "noon midnight");
    let is_limit = text.has(before, "within in inside by under than before have got limit deadline")
        || end.is_some_and(|end| text.past(end + 1, AFTER).is_some());
    let is_order = text.is_request(clause)
        || text.has(clause.clone(), "within you tops max most limit deadline done finish finished");
    is_time && is_limit && is_order
}

pub fn read(text: &mut Text<'_>, found: &mut Constraints) {
    let mut next = 0;
    for at in text.all() {
        let clause = text.clause(at);
        if is_clock_time(text, at, &clause) {
            found.unread_deadline = Some(text.question(clause, "time is counted in steps here"));
        } else if let Some((value, words)) = steps(text, at).filter(|_| at >= next) {
            next = words.end;
            let clause = text.clause(words.start).start..text.clause(words.end - 1).end;
            match deadline(text, value, &words, &clause).and_then(|read| only_one(read, found)) {
                Ok((time, words)) => {
                    found.deadline = Some(time);
                    text.remove(words);
                }
                Err(why) => found.unread_deadline = Some(text.question(clause, why)),
            }
        }
    }
    let is_unread = |at: &usize| {
        text.is(*at, "steps timesteps")
            && !text.follows(*at, "these following the")
            && !text.has(text.clause(*at), "possible fewest can")
            || text.is(*at, "step") && text.has(at.saturating_sub(4)..*at, "within by in than")
    };
    if let Some(at) =
        text.all().find(is_unread).filter(|_| found.deadline.is_none() && found.unread_deadline.is_none())
    {
        found.unread_deadline = Some(text.question(text.clause(at), "give the number of steps in digits"));
    }
}

fn only_one(read: (f64, Words), found: &Constraints) -> Result<(f64, Words), &'static str> {
    if found.deadline.is_some_and(|known| known != read.0) { Err(FOR_THE_WHOLE) } else { Ok(read) }
}

const FOR_THE_WHOLE: &str = "a deadline can only be for the whole instruction here";

/// The last step that is in time, and all the words that say so.
fn deadline(
    text: &Text<'_>,
    value: usize,
    steps: &Words,
    clause: &Words,
) -> Result<(f64, Words), &'static str> {
    let end = text.past(steps.end, AFTER).unwrap_or(steps.end);
    let has_object = |words: Words| text.has_noun(words.clone()) || text.robots_in(words).next().is_some();
    let has_pronoun = text.is_request(clause)
        && text.has(clause.start..steps.start, "it them")
        && !text.has(clause.clone(), "do done finish finished");
    let is_leading = !has_object(clause.start..steps.start) && !has_pronoun;
    let start = if is_leading {
        clause.start
    } else {
        let is_part =
            |at: &usize| (text.is(*at, BEFORE) || text.is(*at, PREPOSITIONS)) && text.noun_of(*at).is_none();
        let first = steps.start - (clause.start..steps.start).rev().take_while(is_part).count();
        // In "put it in within five steps" the first preposition is the verb's.
        let own = (first..steps.start).filter(|at| text.is(*at, PREPOSITIONS));
        let start = own.clone().find(|at| text.is(*at, "within by")).or(own.min());
        // "Robot1 has five steps to …"
        start.or((end > steps.end).then_some(steps.start)).ok_or("say it as \"within 12 steps\"")?
    };
    let before = start..steps.start;
    let is_negated = text.has(before.clone(), "no not t never cannot without dont");
    let is_late = text.has(before.clone(), "after more longer over past beyond from") && !is_negated;
    if is_late
        || text.find(start..end, OTHER_BOUNDS).is_some()
        || text.past(end, "or more|later|after|before the").is_some()
        || is_negated && text.has(before.clone(), "until before start")
    {
        return Err("it is no deadline");
    }
    let asks = || text.requests().filter(|request| text.has_noun((*request).clone()));
    if asks().any(|other| other.start < start) && asks().any(|other| other.start > end) {
        return Err(FOR_THE_WHOLE);
    }
    let is_strict = text.has(before, "under before below less fewer start beginning");
    let end = match is_leading {
        true if !has_object(end..clause.end) && !text.has(end..clause.end, "everything") => clause.end,
        true => text.past(end, "in which to|for you to|to|for").unwrap_or(end),
        false => end,
    };
    Ok((value as f64 - f64::from(is_strict), start..end))
}
