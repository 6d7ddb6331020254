//! Situations of a person's own: what to do when some words are said.

use lamma_domains::goal::PropertyValue;
use serde::Deserialize;

use super::reading::{Count, Wish};
use super::room::Room;
use super::states::States;
use super::text::{squash, stems, words};

/// A situation, as a lexicon tells it.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Situation {
    /// For the record.
    pub name: String,
    /// Sets of words that must all be there; `a/b` is either, `!a` must not be there.
    when: Vec<String>,
    /// Words none of which may be there.
    #[serde(default)]
    unless: Vec<String>,
    goal: Vec<Template>,
    // It always goes before what the words say one by one.
    #[serde(default, rename = "strong")]
    _strong: bool,
}

/// What is wanted of whatever the room has of some types.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Template {
    /// Every object of each of these types.
    each: Vec<String>,
    /// One object of the first of these types that is there.
    one: Vec<String>,
    /// One object of each of these types that is there.
    one_of_each: Vec<String>,
    /// What the sentence names, as far as it affords this.
    said: Option<String>,
    is: States,
    /// The first of these that is there and takes it.
    into: Vec<String>,
    /// It ends where such things are kept: what fits of these.
    home: bool,
    held: bool,
    /// The situation makes no sense without it.
    needed: bool,
    /// Left out when an earlier template found something.
    otherwise: bool,
}

/// Where things are kept, the likelier first.
const HOMES: [&str; 6] = ["Drawer", "Cabinet", "Shelf", "Fridge", "CounterTop", "Desk"];

impl Situation {
    /// What is wanted if these are the words; nothing if they are others, or the room has nothing for it.
    pub(crate) fn wishes(&self, text: &str, room: &Room<'_>) -> Vec<Wish> {
        let said: Vec<String> = words(text).into_iter().map(|(from, to)| squash(&text[from..to])).collect();
        let says = |word: &str| said.iter().any(|said| said == word || stems(said).any(|stem| stem == word));
        let fits = |pattern: &String| {
            pattern.split_whitespace().all(|part| match part.strip_prefix('!') {
                Some(absent) => !absent.split('/').any(says),
                None => part.split('/').any(says),
            })
        };
        if !self.when.iter().any(fits) || self.unless.iter().any(|word| says(word)) {
            return Vec::new();
        }
        let mut wishes: Vec<Wish> = Vec::new();
        for template in &self.goal {
            if template.otherwise && !wishes.is_empty() {
                continue;
            }
            let found = template.things(&says, room);
            if found.is_empty() && template.needed {
                return Vec::new();
            }
            wishes.extend(found.into_iter().filter_map(|(kind, count)| template.wish(kind, count, room)));
        }
        wishes
    }
}

impl Template {
    fn things(&self, says: &dyn Fn(&str) -> bool, room: &Room<'_>) -> Vec<(String, Count)> {
        let here = |kinds: &[String]| -> Vec<String> {
            kinds.iter().filter(|kind| !room.all(kind).is_empty()).cloned().collect()
        };
        let each = here(&self.each).into_iter().map(|kind| (kind, Count::All));
        let one = here(&self.one)
            .into_iter()
            .take(1)
            .chain(here(&self.one_of_each))
            .map(|kind| (kind, Count::Some(1)));
        let named = self.said.iter().flat_map(|affordance| {
            room.kinds().filter(move |kind| room.affords(kind, affordance) && says(&kind.to_lowercase()))
        });
        each.chain(one).chain(named.map(|kind| (kind.to_owned(), Count::Some(1)))).collect()
    }

    fn wish(&self, kind: String, count: Count, room: &Room<'_>) -> Option<Wish> {
        let mut states: States =
            self.is.iter().filter(|(p, _)| room.has(&kind, p)).map(|(p, v)| (p.clone(), v.clone())).collect();
        if self.held {
            states.insert("isPickedUp".to_owned(), PropertyValue::Flag(true));
        }
        let homes = HOMES.iter().map(|home| (*home).to_owned()).filter(|_| self.home);
        let place = self.into.iter().cloned().chain(homes).find(|place| room.accepts(place, &kind));
        (place.is_some() || !states.is_empty()).then(|| Wish { count, states, place, ..Wish::new(&kind) })
    }
}
