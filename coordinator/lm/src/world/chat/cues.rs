//! Words that show what an instruction asks for beside its goals.

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_pddl::Name;

use crate::world::WorldRequest;
use crate::world::built_in::grammar::mentions::{Mention, Sense};
use crate::world::words::{Word, words};

const ORDERS: &str = "then after afterwards before beforehand once first last lastly finally until till prior followed when \
                      afterward subsequently thereafter firstly secondly \
                      dann danach zuerst bevor nachdem puis ensuite avant après luego después antes poi dopo prima depois";
const EXCEPTIONS: &str =
    "except excluding but bar apart besides other save not skip außer sauf excepto menos tranne";
/// A clause that begins with one of these is done before the one that it belongs to, or after it.
pub const EARLIER: &str = "after once when nachdem sobald";
pub const LATER: &str = "before bevor avant antes";
/// A condition with one of these words is only polite.
const POLITE: &str = "you possible someone somebody anyone ok okay alright trouble needed necessary";

/// The words for units of time, with their seconds. The last are for the world's own unit.
const UNITS: [(&str, &str, Option<f64>); 4] = [
    ("seconds", "second seconds sec secs sekunden secondes segundos secondi", Some(1.0)),
    ("minutes", "minute minutes min mins minuten minutos minuti", Some(60.0)),
    ("hours", "hour hours hr hrs stunden heures horas", Some(3600.0)),
    ("steps", "step steps tick ticks moves time schritten étapes pasos passi", None),
];

/// Parts of the words with which distances are compared, in several languages.
const DISTANCES: &str = "near closer closest farth furth adjacent beside neighbo distan shortest quickest fastest \
                         näch näh weit neben cerca lej proch loin vicin lontan perto próxim dicht bliż близ ближ 近 远 遠";

/// The first word that puts work into an order.
pub fn order(text: &str) -> Option<Word> {
    let words = words(text);
    let is_idiom = |at: usize| {
        words[..at].last().is_some_and(|last| last.is("at the by"))
            || words[at].is("when") && words.get(at + 2).is_some_and(|it| it.is("can get"))
    };
    (0..words.len())
        .find(|&at| words[at].is(ORDERS) && !is_idiom(at))
        .map(|at| words[at].clone())
        .or_else(|| sequence(text))
}

/// The word that puts a whole list into an order: "in this order", "in turn".
pub fn sequence(text: &str) -> Option<Word> {
    let words = Vec::from_iter(
        words(text).into_iter().filter(|it| !it.is("the this that following exact exactly given same")),
    );
    let is_sequence = |at: &usize| {
        let is_purpose = words.get(at + 1).is_some_and(|next| next.is("to for"));
        words[at - 1].is("in") && words[*at].is("order sequence turn succession") && !is_purpose
    };
    (1..words.len()).find(is_sequence).map(|at| words[at].clone())
}

/// Whether a clause is to be done before what was said earlier: "but before that, …", "handbooks first".
pub fn comes_first(clause: &str) -> bool {
    let words = words(clause);
    // In "before that goat is fed", "that" belongs to a subject.
    let has_subject =
        |at: usize| words[at..].iter().take_while(|it| !it.is(",")).take(5).any(|it| it.is_a("finite"));
    let refers_back =
        |at: usize| words[at - 1].is("before") && words[at].is("that this anything then") && !has_subject(at);
    words.iter().any(|it| it.is("first beforehand")) || (1..words.len()).any(refers_back)
}

/// The words of a clause after the "once" or "not until" that begins it.
fn awaited(clause: &str) -> Option<Vec<Word>> {
    match &Vec::from_iter(words(clause).into_iter().skip_while(|it| it.is("and but only")))[..] {
        [first, rest @ ..] if first.is(EARLIER) => Some(rest.to_vec()),
        [first, second, rest @ ..] if first.is("not") && second.is("until before") => Some(rest.to_vec()),
        _ => None,
    }
}

/// "Once they are there, sweep the hall"
pub fn awaits_the_last(clause: &str) -> bool {
    awaited(clause).is_some_and(|rest| match &rest[..] {
        [first, ..] if first.is("that this done finished") => true,
        [first, rest @ ..] => {
            first.is("it they both you") && rest.iter().take(3).any(|it| it.is("there done finished"))
        }
        [] => false,
    })
}

/// "Not until the hall is swept"
pub fn is_prerequisite(clause: &str) -> bool {
    awaited(clause).is_some() && !awaits_the_last(clause)
}

/// Whether a clause of a text is the prerequisite of another: of one before it, or at the start of a sentence, of the next.
pub fn is_prerequisite_of(clause: &str, other: &str, text: &str) -> bool {
    let (Some(own), Some(other)) = (text.find(clause), text.find(other)) else { return false };
    is_prerequisite(clause) && (other < own || text[sentence(text, own).start..own].trim().is_empty())
}

/// The first number of objects, with its words: "two of the birds", "three totes", "either".
pub fn count<'t>(mentions: &[Mention], text: &'t str) -> Option<(usize, &'t str)> {
    mentions.windows(3).find_map(|run| {
        let is_kind = |it: &Mention| {
            matches!(it.sense, Sense::Kind(_))
                || matches!(it.sense, Sense::Property(_)) && it.word.is_plural()
        };
        let is_counted =
            run[1].word.is("of") || is_kind(&run[1]) || is_kind(&run[2]) && !run[1].word.is_a("boundary");
        let is_pronoun = run[0].word.is_one() && !run[1].word.is("of") && !is_kind(&run[1]);
        let count = run[0].word.number().filter(|_| run[0].sense != Sense::Name && is_counted && !is_pronoun);
        Some((count.or(run[0].word.is("either").then_some(1))?, &text[run[0].bytes.start..run[1].bytes.end]))
    })
}

/// A number with a unit of time.
pub struct Time {
    pub bytes: Range<usize>,
    /// "6 minutes"
    pub text: String,
    /// In the world's unit, if that is known and the time may be a deadline.
    pub value: Option<f64>,
}

impl Time {
    /// The objects that its sentence names.
    pub(crate) fn about(&self, request: &WorldRequest<'_>) -> BTreeSet<Name> {
        let text = request.instruction;
        request.vocabulary.objects_named(request.facts, &text[sentence(text, self.bytes.start)])
    }
}

pub fn times(request: &WorldRequest<'_>) -> Vec<Time> {
    let words = words(request.instruction);
    let time = |(at, pair): (usize, &[Word])| {
        let (number, (name, _, seconds)) = match pair {
            [unit, number] if unit.is("t") && unit.span.end < number.span.start => (number, UNITS[3]),
            [unit, number] if unit.is("step tick time") => (number, UNITS[3]),
            [unit, number] if unit.is("minute") => (number, UNITS[1]),
            _ => (&pair[0], UNITS.into_iter().find(|(_, all, _)| pair[1].is(all))?),
        };
        let before = &words[..at];
        let is_one = number.is("a an") && before.last().is_some_and(|it| it.is("within under"));
        let amount = number.value().or(is_one.then_some(1.0))?;
        let is_start = match before {
            [.., last] if last.is("after wait every") => true,
            [.., first, last] => first.is("earlier sooner") || first.is("not") && last.is("before until"),
            _ => false,
        };
        let value = request.vocabulary.in_units(amount, seconds).ok().filter(|_| !is_start);
        Some(Time { bytes: pair[0].span.start..pair[1].span.end, text: format!("{amount} {name}"), value })
    };
    words.windows(2).enumerate().filter_map(time).collect()
}

/// The word by which work depends on the state.
pub fn condition(text: &str) -> Option<Word> {
    let words = words(text);
    let is_polite =
        |at: usize| words[at..].iter().take_while(|it| !it.is(", .")).take(5).any(|it| it.is(POLITE));
    (0..words.len()).find(|&at| words[at].is("if unless") && !is_polite(at)).map(|at| words[at].clone())
}

/// Whether work depends on the state, or a state must be kept.
pub fn has_condition(text: &str) -> bool {
    condition(text).is_some() || words(text).iter().any(|word| word.is("always throughout"))
}

/// The bytes of the sentence that has a position.
pub fn sentence(text: &str, at: usize) -> Range<usize> {
    let ends =
        Vec::from_iter(words(text).into_iter().filter(|word| word.is(". ; ! ?")).map(|word| word.span.end));
    let next = ends.partition_point(|end| *end <= at);
    ends[..next].last().copied().unwrap_or(0)..ends.get(next).copied().unwrap_or(text.len())
}

pub fn has_exception(text: &str) -> bool {
    words(text).iter().any(|word| word.is(EXCEPTIONS))
}

pub fn speaks_of_distance(text: &str) -> bool {
    let text = text.to_lowercase();
    DISTANCES.split(' ').chain(["next to", " far "]).any(|part| text.contains(part))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn idioms_are_neither_orders_nor_conditions() {
        assert!(order("Fill the first keg at once, and be done by then").is_none());
        assert_eq!(order("Fill it, then seal it").map(|word| word.span), Some(9..13));
        assert!(has_condition("seal it if it is full") && !has_condition("seal it if you can"));
    }
}
