//! Words that show what an instruction asks for beside its goals.

use std::ops::Range;

use crate::world::WorldRequest;
use crate::world::grammar::mentions::{Mention, Sense};
use crate::world::words::{Word, words};

const ORDERS: &str = "then after afterwards before beforehand once first last lastly finally until till prior followed \
                      dann danach zuerst bevor nachdem puis ensuite avant après luego después antes poi dopo prima depois";
const EXCEPTIONS: &str =
    "except excluding but bar apart besides other save not skip außer sauf excepto menos tranne";
const CONDITIONS: &str = "if unless always throughout";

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
    let is_idiom = |at: usize| words[..at].last().is_some_and(|last| last.is("at the by"));
    (0..words.len()).find(|&at| words[at].is(ORDERS) && !is_idiom(at)).map(|at| words[at].clone())
}

/// The first number of objects, with its words: "two of the birds", "three totes", "either".
pub fn count<'t>(mentions: &[Mention], text: &'t str) -> Option<(usize, &'t str)> {
    mentions.windows(3).find_map(|run| {
        let is_kind = |it: &Mention| matches!(it.sense, Sense::Kind(_));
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
    /// In the world's unit, if that is known.
    pub value: Option<f64>,
}

pub fn times(request: &WorldRequest<'_>) -> Vec<Time> {
    let time = |pair: &[Word]| {
        let (number, (name, _, seconds)) = match pair {
            [unit, number] if unit.is("t") && unit.span.end < number.span.start => (number, UNITS[3]),
            [unit, number] if unit.is("step tick time") => (number, UNITS[3]),
            [unit, number] if unit.is("minute") => (number, UNITS[1]),
            _ => (&pair[0], UNITS.into_iter().find(|(_, all, _)| pair[1].is(all))?),
        };
        let value = request.vocabulary.in_units(number.value()?, seconds).ok();
        Some(Time {
            bytes: pair[0].span.start..pair[1].span.end,
            text: format!("{} {name}", number.text),
            value,
        })
    };
    words(request.instruction).windows(2).filter_map(time).collect()
}

/// Whether work depends on the state, or a state must be kept. "If you can" is only polite.
pub fn has_condition(text: &str) -> bool {
    words(text)
        .windows(2)
        .any(|pair| pair[0].is(CONDITIONS) && !pair[1].is("you possible someone somebody anyone"))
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
