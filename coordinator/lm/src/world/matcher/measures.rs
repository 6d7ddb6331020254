//! Reads the numbers that are left once names are read: deadlines and amounts.

use lamma_pddl::ast::Comparison;

use super::items::{Amount, Item, Kind, Unread, is_at, span};
use super::lexicon::{is_content, is_function_word};
use crate::world::vocabulary::Vocabulary;
use crate::world::words::Word;

const STEPS: &str = "step steps tick ticks timestep timesteps turns";
const TIME_UNITS: [(&str, f64); 3] =
    [("s sec secs second seconds", 1.0), ("min mins minute minutes", 60.0), ("h hour hours", 3600.0)];
/// One of these stands before the time of a deadline, and the others may.
const LIMITS: &str =
    "within inside in by before under below atmost deadline limit have has got get give budget allow";
const BEFORE_TIME: &str =
    "the next first time step tick t second is of : i will you take takes taking a minute clock";
pub const UNITS: &str = "percent unit point litre liter l ml gallon kg kilo kilogram g gram tonne ton pound lb degree c \
    celsius kwh wh watt bar psi ppm metre meter m cm mm km";

/// Units that convert into each other, each with its size.
const SCALES: [&[(&str, f64)]; 3] = [
    &[("g gram", 0.001), ("kg kilo kilogram", 1.0), ("tonne ton", 1000.0), ("pound lb", 0.4536)],
    &[("ml millilitre", 0.001), ("l litre liter", 1.0)],
    &[("mm millimetre", 0.001), ("cm centimetre", 0.01), ("m metre meter", 1.0), ("km kilometre", 1000.0)],
];

/// Measures: their nouns, the words for more, and the words for less. The first two suit any function.
pub const MEASURES: &[(&str, &str, &str)] = &[
    (
        "",
        "raise increase boost add higher highest most greatest rise climb up more best",
        "lower reduce decrease cut lowest least fewest drop fall dip down remove less fewer sink",
    ),
    ("", "fill refill top replenish restock full fuller fullest", "drain empty emptier emptiest"),
    ("charge battery energy power", "charge recharge", "discharge flatter flattest weaker weakest"),
    ("weight mass load kg kilo kilogram gram tonne weigh", "heavy heavier heaviest", "lighter lightest"),
    (
        "temperature temp degree celsius thermostat hot cold",
        "heat warm preheat hotter hottest warmer warmest",
        "cool chill colder coldest cooler coolest",
    ),
    ("moisture humidity", "water irrigate wetter wettest", "dry drier driest"),
    (
        "size volume capacity length",
        "larger largest bigger biggest long longer longest",
        "smaller smallest shorter shortest",
    ),
    ("fuel diesel petrol gas", "refuel", ""),
    ("volume loudness noise", "louder loudest", "quieter quietest"),
    ("power wattage watt", "powerful", ""),
    ("height", "high tall taller tallest", "shorter shortest"),
    ("width", "wide wider widest", "narrower narrowest"),
    ("depth", "deep deeper deepest", "shallower shallowest"),
    ("thickness", "thick thicker thickest", "thinner thinnest"),
    ("age year", "old older oldest", "younger youngest newer newest"),
    ("price cost value worth", "dearer dearest pricier priciest expensive valuable", "cheaper cheapest"),
    ("speed", "faster fastest", "slower slowest"),
    (
        "level volume amount litre liter stock water",
        "fill refill top replenish restock fullest",
        "drain empty emptiest",
    ),
];

/// True for a word that asks for more of something, false for less.
pub fn direction(word: &Word) -> Option<bool> {
    let says = |(_, more, less): &(&str, &str, &str)| {
        word.is_form_of(more).then_some(true).or(word.is_form_of(less).then_some(false))
    };
    MEASURES.iter().find_map(says)
}

/// Whether a word is a unit of an amount or of time.
pub fn is_unit(word: &Word) -> bool {
    word.is_form_of(UNITS) || word.is(STEPS) || TIME_UNITS.iter().any(|(names, _)| word.is(names))
}

/// The factor from the unit that was said to the one in which a function is described; `None` if there is none.
pub fn conversion(said: &[Word], described: &[Word]) -> Option<f64> {
    let unit = |words: &[Word]| {
        let size = |scale: &[(&str, f64)]| {
            scale
                .iter()
                .find(|(names, _)| words.iter().any(|word| word.is_form_of(names)))
                .map(|(_, size)| *size)
        };
        SCALES.iter().enumerate().find_map(|(at, scale)| Some((at, size(scale)?)))
    };
    let is_share = |words: &[Word]| words.iter().any(|word| word.is("percent"));
    match (unit(said), unit(described)) {
        (Some((scale, size)), Some((own, own_size))) => (scale == own).then_some(size / own_size),
        _ if is_share(said)
            && !is_share(described)
            && described.iter().any(|word| word.is_form_of(UNITS)) =>
        {
            None
        }
        _ => Some(1.0),
    }
}

/// Whether a word points to one kind of measure.
pub fn is_measure(word: &Word) -> bool {
    MEASURES[2..]
        .iter()
        .any(|(nouns, more, less)| [nouns, more, less].iter().any(|list| word.is_form_of(list)))
}

pub fn is_comparative(word: &Word) -> bool {
    (word.text.ends_with("er") && !word.is("water") || word.is("more less")) && direction(word).is_some()
}

pub fn is_superlative(word: &Word) -> bool {
    word.text.ends_with("st") && !word.is("boost cost") && direction(word).is_some()
}

/// Every word of this file.
pub fn measure_words() -> impl Iterator<Item = &'static str> {
    let measures = MEASURES.iter().flat_map(|(nouns, more, less)| [*nouns, *more, *less]);
    let lists = [STEPS, LIMITS, BEFORE_TIME, UNITS, "between exactly precisely than mark max maximum tops"];
    lists
        .into_iter()
        .chain(TIME_UNITS.map(|(names, _)| names))
        .chain(measures)
        .flat_map(str::split_whitespace)
}

fn comparison(word: &Word) -> Option<Comparison> {
    Some(match word.text.as_str() {
        "atleast" | "ormore" | "minimum" => Comparison::GreaterEqual,
        "atmost" | "orless" | "maximum" | "max" | "tops" => Comparison::LessEqual,
        "above" | "over" | "past" => Comparison::Greater,
        "below" | "under" => Comparison::Less,
        "exactly" | "precisely" => Comparison::Equal,
        _ => return None,
    })
}

/// Replaces numbers, with the words that belong to them, by deadlines and amounts.
pub fn read_measures(items: &mut Vec<Item>, vocabulary: &Vocabulary) -> Result<(), Unread> {
    let mut at = 0;
    while at < items.len() {
        if let Some(value) = items[at].word.value() {
            let value = value + take_half(items, at);
            let (range, kind) = match deadline(items, at, value, vocabulary)? {
                Some(found) => found,
                None => amount(items, at, value),
            };
            at = range.start;
            let item = Item::new(kind, "", span(&items[range.clone()]));
            items.splice(range, [item]);
        }
        at += 1;
    }
    Ok(())
}

/// Removes the "and a half" of "two and a half minutes" or "a minute and a half".
fn take_half(items: &mut Vec<Item>, at: usize) -> f64 {
    let half = (at + 1..at + 3).find(|at| is_at(items, *at, "half"));
    half.map(|at| items.remove(at)).map_or(0.0, |_| 0.5)
}

type Found = (std::ops::Range<usize>, Kind);

fn deadline(items: &[Item], at: usize, value: f64, vocabulary: &Vocabulary) -> Result<Option<Found>, Unread> {
    let start =
        at - items[..at].iter().rev().take_while(|item| item.is(LIMITS) || item.is(BEFORE_TIME)).count();
    let has = |list: &str| items[start..at].iter().any(|item| item.is(list));
    let unit = at + 1 + usize::from(is_at(items, at + 1, "time"));
    let seconds = TIME_UNITS
        .iter()
        .find(|(names, _)| is_at(items, unit, names) || has("second") && *names == TIME_UNITS[0].0);
    let seconds = seconds.or(has("minute").then_some(&TIME_UNITS[1]));
    let steps = is_at(items, unit, STEPS) || has(STEPS);
    if seconds.is_none() && !steps && unit == at + 1 && !has("time t within deadline") {
        return Ok(None);
    }
    let is_alone = at > 0 && items[at - 1].is(", :") && items.get(unit + 1).is_none();
    if !has(LIMITS) && !is_alone && !is_at(items, unit + 1, "orless atmost max maximum tops") || value < 0.0 {
        return Err("of times, only a deadline is understood: \"within 60 seconds\"".to_owned());
    }

    let has_durations = vocabulary.domain.actions.iter().any(|action| action.duration.is_some());
    let time = match (seconds, vocabulary.time_unit.or(vocabulary.commented_unit.filter(|_| has_durations))) {
        (Some((_, seconds)), Some(unit)) => value * seconds / unit.as_secs_f64(),
        (Some((_, 1.0)), None) if has_durations => value,
        // The durations may be minutes themselves.
        (Some(_), None) if has_durations => {
            return Err("the unit of the durations is not known: say \"time units\", or set `time_unit` in world.toml".to_owned());
        }
        (Some(_), None) => {
            return Err(
                "this world counts time in steps: say steps, or set `time_unit` in world.toml".to_owned()
            );
        }
        (None, _) if steps && has_durations => {
            return Err("actions have durations here: give the deadline as a time".to_owned());
        }
        (None, _) if has("before under below") && !has_durations => value - 1.0,
        (None, _) => value,
    };
    let is_unit = |item: &&Item| {
        item.is(STEPS)
            || item.is("time unit units mark orless atmost max maximum tops")
            || TIME_UNITS.iter().any(|(names, _)| item.is(names))
    };
    let end = at + 1 + items[at + 1..].iter().take_while(is_unit).count();
    Ok(Some((start..end, Kind::Deadline(time))))
}

/// "Sheets" in "200 sheets".
fn is_counted(word: &Word) -> bool {
    word.is_plural() && !word.is("times") && !word.is_form_of("stay remain") && !is_function_word(word)
}

fn amount(items: &[Item], at: usize, value: f64) -> Found {
    let word = |back: usize| Some(&items[at.checked_sub(back)?].word);
    let (mut start, mut end, mut hints) = (at, at + 1, Vec::new());
    let mut bounds = vec![(word(1).and_then(comparison), value)];
    let second = items.get(at + 2).and_then(|item| item.word.value()).filter(|_| is_at(items, at + 1, "and"));
    let upper = items.get(at + 2).and_then(|item| item.word.value()).filter(|_| is_at(items, at + 1, "to"));
    let range = (at + 3..at + 5).find(|at| is_at(items, *at, "range region band"));
    if let Some((upper, last)) = upper.zip(range) {
        let bounds = vec![(Some(Comparison::GreaterEqual), value), (Some(Comparison::LessEqual), upper)];
        let hints = items[at + 3..last].iter().map(|item| item.word.clone()).collect();
        return (at..last + 1, Kind::Amount(Amount { bounds, hints, preposition: "to".to_owned() }));
    }
    match (word(2), word(1), second) {
        _ if bounds[0].0.is_some() => start -= 1,
        (_, Some(between), Some(upper)) if between.is("between") => {
            bounds = vec![(Some(Comparison::GreaterEqual), value), (Some(Comparison::LessEqual), upper)];
            (start, end) = (at - 1, at + 3);
        }
        (Some(comparative), Some(than), _) if than.is("than") && direction(comparative).is_some() => {
            let more = direction(comparative) == Some(true);
            bounds[0].0 = Some(if more { Comparison::Greater } else { Comparison::Less });
            hints.push(comparative.clone());
            start -= 2;
        }
        _ => {}
    }
    while let Some(next) = items.get(end).map(|item| &item.word) {
        if next.is("ormore orless atleast atmost exactly minimum maximum max tops") && bounds[0].0.is_none() {
            bounds[0].0 = comparison(next);
        } else if is_content(next) && (next.is_form_of(UNITS) || is_counted(next))
            || next.is("per") && items.get(end + 1).is_some_and(|unit| is_unit(&unit.word))
            || next.is("long tall high wide deep old thick")
        {
            hints.push(next.clone());
        } else {
            break;
        }
        end += 1;
    }
    // "60 litres of fuel or more"
    if bounds[0].0.is_none()
        && is_at(items, end, "of")
        && is_at(items, end + 2, "ormore orless atleast atmost")
    {
        bounds[0].0 = comparison(&items[end + 2].word);
        hints.push(items[end + 1].word.clone());
        end += 3;
    }
    // "Over 6 but under 12"
    let other =
        items.get(end + 1).and_then(|item| comparison(&item.word)).filter(|_| is_at(items, end, "and but"));
    if let ([(Some(_), _)], Some(by), Some(value)) =
        (&bounds[..], other, items.get(end + 2).and_then(|item| item.word.value()))
    {
        bounds.push((Some(by), value));
        end += 3 + usize::from(
            items.get(end + 3).is_some_and(|unit| hints.iter().any(|it| it.stem == unit.word.stem)),
        );
    }
    let before = items[..start].iter().rev().find(|item| !item.is("just the"));
    let preposition = before.map(|item| item.word.text.clone()).unwrap_or_default();
    (start..end, Kind::Amount(Amount { bounds, hints, preposition }))
}
