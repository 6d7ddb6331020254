//! The numbers of a description, with their units.

use std::ops::Range;

use crate::world::words::{Word, words};

/// The words for each unit, the unit of a site file that measures the same, and the size in that.
const UNITS: [(&str, &str, f64); 15] = [
    ("s sec secs second seconds", "s", 1.0),
    ("min mins minute minutes", "s", 60.0),
    ("h hr hrs hour hours", "s", 3600.0),
    ("day days", "s", 86_400.0),
    ("cm centimetre centimetres centimeter centimeters", "m", 0.01),
    ("ft foot feet", "m", 0.3048),
    ("m metre metres meter meters", "m", 1.0),
    ("km kilometre kilometres kilometer kilometers", "m", 1000.0),
    ("mile miles", "m", 1609.344),
    ("kmh kph", "m/s", 1.0 / 3.6),
    ("mph", "m/s", 0.44704),
    ("g gram grams", "kg", 0.001),
    ("lb lbs", "kg", 0.4536),
    ("kg kilo kilos kilogram kilograms", "kg", 1.0),
    ("t ton tons tonne tonnes", "kg", 1000.0),
];
/// A model rounds what it converts.
const TOLERANCE: f64 = 0.01;

/// A number in a text.
pub(super) struct Amount {
    /// Where it stands, with its unit.
    pub span: Range<usize>,
    /// The number as it was written, without its sign.
    written: f64,
    /// The site file's unit for it, if it has a unit.
    pub unit: Option<&'static str>,
    /// What may stand for it in a site file.
    values: Vec<f64>,
    /// Whether a site file should have it. A count, such as "two robots", shows only in the number of rows.
    pub is_needed: bool,
}

impl Amount {
    /// Whether a number of a site file can be this one.
    pub fn fits(&self, value: f64, unit: &str) -> bool {
        self.unit.is_none_or(|own| own == unit)
            && self.values.iter().any(|own| (own - value.abs()).abs() <= TOLERANCE * own)
    }

    /// Whether another text repeats it.
    pub fn is_among(&self, others: &[Amount]) -> bool {
        others.iter().any(|other| other.unit == self.unit && other.written == self.written)
    }

    pub(super) fn is_zero(&self) -> bool {
        self.fits(0.0, self.unit.unwrap_or_default())
    }
}

pub(super) fn amounts(text: &str) -> Vec<Amount> {
    let reader = Reader { text, words: words(text) };
    let (mut found, mut times_of_day, mut at) = (Vec::<Amount>::new(), Vec::new(), 0);
    let (mut sizes, mut open) = (Vec::new(), Vec::new());
    while at < reader.words.len() {
        let start = reader.words[at].span.start;
        let span = |end: usize| start..reader.words[end - 1].span.end;
        if let Some((seconds, end)) = reader.time_of_day(at) {
            times_of_day.push(found.len());
            found.push(Amount {
                span: span(end),
                written: seconds,
                unit: Some("s"),
                values: vec![seconds],
                is_needed: true,
            });
            at = end;
        } else if let Some((written, end)) = reader.number(at) {
            let mut amount =
                Amount { span: span(end), written, unit: None, values: vec![written], is_needed: true };
            if let Some((unit, size, end)) = reader.unit(end) {
                let (rest, end) = reader.smaller_parts(unit, size, end);
                sizes.push((unit, size));
                // "Five minutes and 30 seconds" may also be two durations.
                let values = vec![written * size + rest, written * size];
                let values = values.into_iter().chain((rest > 0.0).then_some(rest)).collect();
                amount = Amount { span: span(end), unit: Some(unit), values, ..amount };
                at = end;
            } else {
                let next = reader.words.get(end);
                let is_count = next.is_some_and(|next| next.is_plural() && !next.is("points"));
                amount.is_needed = reader.is_in_digits(at) && !is_count && !reader.is_item_number(at);
                if next.is_none_or(|next| {
                    !next.text.starts_with(char::is_alphabetic) || next.is("and or to by each")
                }) {
                    open.push(found.len());
                }
                at = end;
            }
            found.push(amount);
        } else {
            at += 1;
        }
    }
    // A unit is often said once, as in "5 or 6 minutes".
    for index in open {
        let written = found[index].written;
        found[index].values.extend(sizes.iter().map(|(_, size)| written * size));
    }
    // Weights may be in any unit, as long as all are in the same.
    let weights = Vec::from_iter(sizes.iter().filter(|(unit, _)| *unit == "kg"));
    if weights.windows(2).all(|pair| pair[0] == pair[1]) {
        for amount in found.iter_mut().filter(|amount| amount.unit == Some("kg")) {
            amount.values.push(amount.written);
        }
    }
    // A site's times count from its start, which is one of the times of day.
    let starts = Vec::from_iter(times_of_day.iter().map(|&index| found[index].written));
    for index in times_of_day {
        let own = found[index].written;
        let since = starts.iter().map(|start| (own - start).abs());
        found[index].values.extend(since.filter(|since| *since > 0.0));
    }
    found
}

/// Each method reads at the index of a word, and also gives the index after what it has read.
struct Reader<'a> {
    text: &'a str,
    words: Vec<Word>,
}

impl Reader<'_> {
    fn is(&self, at: usize, list: &str) -> bool {
        self.words.get(at).is_some_and(|word| word.is(list))
    }

    fn are(&self, at: usize, lists: &[&str]) -> bool {
        lists.iter().enumerate().all(|(offset, list)| self.is(at + offset, list))
    }

    fn is_in_digits(&self, at: usize) -> bool {
        self.text[self.words[at].span.clone()].ends_with(|it: char| it.is_ascii_digit())
    }

    /// Whether it numbers an item of a list.
    fn is_item_number(&self, at: usize) -> bool {
        let span = &self.words[at].span;
        let line = self.text[..span.start].rsplit('\n').next().unwrap_or_default();
        line.trim().is_empty() && self.text[span.end..].starts_with(['.', ')'])
    }

    /// What stands between a word and the one before it.
    fn gap(&self, at: usize) -> Option<&str> {
        self.text.get(self.words.get(at.checked_sub(1)?)?.span.end..self.words.get(at)?.span.start)
    }

    fn number(&self, at: usize) -> Option<(f64, usize)> {
        if let Some(value) = self.words.get(at)?.value() {
            return Some(match () {
                () if self.are(at + 1, &["and", "a", "half"]) => (value.abs() + 0.5, at + 4),
                () if self.are(at + 1, &["quarter quarters", "of", "a an"]) => (value.abs() / 4.0, at + 4),
                () if self.is(at + 1, "thousand") => (value.abs() * 1000.0, at + 2),
                () => (value.abs(), at + 1),
            });
        }
        let (value, end) = match () {
            () if self.are(at, &["half", "a an"]) || self.are(at, &["a", "half"]) => (0.5, at + 2),
            () if self.are(at, &["quarter", "of", "a an"]) => (0.25, at + 3),
            // "A second robot" and "the working day" are no durations.
            () if self.is(at, "a an") && !self.is(at + 1, "second day") => (1.0, at + 1),
            () if self.are(at, &["the", "hour"]) => (1.0, at + 1),
            () => return None,
        };
        // After "a", a single letter is a name.
        self.unit(end).filter(|_| self.words[end].text.len() > 1).map(|_| (value, end))
    }

    /// The site file's unit, and the size of the written one.
    fn unit(&self, at: usize) -> Option<(&'static str, f64, usize)> {
        let plain = |at: usize| {
            UNITS.iter().find(|(list, ..)| self.is(at, list)).map(|&(_, unit, size)| (unit, size))
        };
        // The "s" of "bus 1's" is no unit.
        let (unit, size) =
            plain(at).filter(|_| self.gap(at).is_some_and(|gap| !gap.contains(['\'', '’'])))?;
        let divisor = match self.gap(at + 1) {
            Some(gap) if gap.trim() == "/" => Some(at + 1),
            _ => self.is(at + 1, "per a an each every").then_some(at + 2),
        };
        match divisor.and_then(|at| Some((plain(at)?, at))) {
            Some((("s", time), at)) if unit == "m" => Some(("m/s", size / time, at + 1)),
            _ => Some((unit, size, at + 1)),
        }
    }

    /// The rest of "1 hour 30 minutes", or of "an hour and a half".
    fn smaller_parts(&self, unit: &str, size: f64, at: usize) -> (f64, usize) {
        if self.are(at, &["and", "a", "half"]) {
            return (size / 2.0, at + 3);
        }
        let part = self.number(at + usize::from(self.is(at, "and")));
        match part.and_then(|(value, end)| Some((value, self.unit(end)?))) {
            Some((value, ("s", smaller, end))) if unit == "s" && value * smaller < size => {
                (value * smaller, end)
            }
            _ => (0.0, at),
        }
    }

    /// The seconds of "8:30", "8:30:00" or "2 pm".
    fn time_of_day(&self, at: usize) -> Option<(f64, usize)> {
        let (mut seconds, mut end) = (self.words[at].value()? * 3600.0, at + 1);
        for size in [60.0, 1.0] {
            let is_joined = self.is(end, ":") && self.gap(end) == Some("") && self.gap(end + 1) == Some("");
            let Some(part) = self.words.get(end + 1).and_then(Word::value).filter(|_| is_joined) else {
                break;
            };
            (seconds, end) = (seconds + part * size, end + 2);
        }
        if self.is(end, "am pm") {
            let half = 12.0 * 3600.0;
            return Some((seconds % half + if self.is(end, "pm") { half } else { 0.0 }, end + 1));
        }
        (end > at + 1).then_some((seconds, end))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_amount_fits_only_its_converted_value() {
        for (text, value, unit) in [
            ("It takes 20 minutes.", 1200.0, "s"),
            ("a 20-minute job", 1200.0, "s"),
            ("7min", 420.0, "s"),
            ("within an hour and a half", 5400.0, "s"),
            ("two and a half hours", 9000.0, "s"),
            ("1 hour 30 minutes", 5400.0, "s"),
            ("a quarter of an hour", 900.0, "s"),
            ("by 2:30 pm", 52_200.0, "s"),
            ("at 6 km/h", 1.67, "m/s"),
            ("half a metre per second", 0.5, "m/s"),
            ("0.8 metres a second", 0.8, "m/s"),
            ("1.2 km away", 1200.0, "m"),
        ] {
            let [amount] = &amounts(text)[..] else { panic!("{text}") };
            assert!(amount.is_needed && amount.fits(value, unit), "{text}");
            assert!(!amount.fits(20.0, unit) && !amount.fits(value, "kg"), "{text}");
        }
    }

    #[test]
    fn counts_and_the_numbers_of_a_list_are_not_needed() {
        let text =
            "1. We have 3 robots and two racks, and a second shed.\n2. Bus 7's wash is worth 80 points.";
        let needed = amounts(text).into_iter().filter(|it| it.is_needed).map(|it| &text[it.span]);
        assert_eq!(Vec::from_iter(needed), ["7", "80"]);
    }
}
