//! Finds the goals that would do harm, and that no word of the instruction asks for.

use std::ops::Range;

use lamma_domains::goal::PropertyValue;

use crate::household::built_in::clauses::segments;
use crate::household::built_in::nouns::{Noun, nouns, says};
use crate::household::built_in::room::{Room, spaced};
use crate::household::built_in::text::has_word;
use crate::household::goals::ObjectGoal;

const BREAKING: &str = "break broke broken smash shatter crack destroy wreck bust demolish crush damage ruin \
                        smithereens pieces bits shards";
/// An egg cannot be prepared whole.
const PREPARING: &str = "cook fry scramble boil poach whisk beat omelet omelette slice cut";
/// The verbs, and the words that call something waste.
const DISCARDING: &str = "throw thrown threw toss chuck discard dispose disposal rid ditch dump scrap junk bin \
                          binned trash rubbish garbage waste litter recycle compost rotten rot spoil spoilt mouldy \
                          moldy stale expire useless anymore";
const WASTE_PHRASES: [&str; 6] = ["any more", "no longer", "gone bad", "gone off", "went bad", "has to go"];
const SWITCHING: &str = "turn switch toggle activate start run light lit ignite fire heat preheat crank open flip \
                         flick power going flow burn";
/// With these, an instruction speaks of objects that it does not name.
const GENERAL: &str = "everything anything whatever all every things stuff items objects contents rest";

/// A sentence on the harmful goals that the text does not support, if there are any.
pub fn unsupported(goals: &[ObjectGoal], text: &str, room: &Room<'_>) -> Option<String> {
    let words = Words { text, nouns: nouns(text), room };
    let mut harms = Vec::new();
    for goal in goals {
        let kind = room.kind_of(&goal.entry.object);
        let name = spaced(kind);
        let is_cooked =
            |other: &ObjectGoal| room.kind_of(&other.entry.object) == kind && sets(other, "isCooked");
        let is_prepared = kind == "Egg" && (goals.iter().any(is_cooked) || says(text, PREPARING));
        if sets(goal, "isBroken") && !is_prepared && !words.ask_to_break(kind) {
            harms.push(format!("break the {name}"));
        }
        let is_binned = goal.place.as_ref().is_some_and(|place| room.kind_of(place) == "GarbageCan");
        if is_binned && !words.ask_to_discard(kind) {
            harms.push(format!("throw the {name} away"));
        }
        if goal.is_lasting && sets(goal, "isToggled") {
            match kind {
                "StoveKnob" | "StoveBurner"
                    if !words.ask_to_switch_on("StoveKnob StoveBurner", "gas flame") =>
                {
                    harms.push("leave a burner on".to_owned());
                }
                "Faucet"
                    if !words.ask_to_switch_on("Faucet SinkBasin Sink BathtubBasin Bathtub", "water") =>
                {
                    harms.push("leave the tap running".to_owned());
                }
                _ => {}
            }
        }
    }
    harms.dedup();
    (!harms.is_empty()).then(|| format!("nothing in the instruction says to {}", harms.join(" or ")))
}

fn sets(goal: &ObjectGoal, property: &str) -> bool {
    goal.entry.is.get(property) == Some(&PropertyValue::Flag(true))
}

struct Words<'a> {
    text: &'a str,
    nouns: Vec<Noun>,
    room: &'a Room<'a>,
}

impl Words<'_> {
    fn ask_to_break(&self, kind: &str) -> bool {
        self.asks_for(kind, |span| says(&self.text[span.clone()], BREAKING))
    }

    fn ask_to_discard(&self, kind: &str) -> bool {
        self.asks_for(kind, |span| {
            let clause = self.text[span.clone()].to_lowercase();
            // In "the bottle can go there", "can" is no garbage can.
            let is_bin = |noun: &Noun| {
                span.contains(&noun.span.start)
                    && noun.kinds.contains(&"GarbageCan")
                    && (noun.name != "can" || clause.contains("the can"))
            };
            says(&clause, DISCARDING)
                || WASTE_PHRASES.iter().any(|phrase| clause.contains(phrase))
                || self.nouns.iter().any(is_bin)
        })
    }

    /// Whether a clause has the words for an action, and the text may mean this type as its object.
    fn asks_for(&self, kind: &str, has_words: impl Fn(&Range<usize>) -> bool) -> bool {
        let is_named = self
            .nouns
            .iter()
            .any(|noun| noun.kinds.contains(&kind) || noun.candidates(self.room).contains(&kind));
        let is_item =
            |noun: &Noun| noun.candidates(self.room).iter().any(|it| self.room.affords(it, "pickupable"));
        let segments = segments(self.text);
        let mut asking = segments.iter().filter(|span| has_words(span));
        asking.any(|span| {
            // A clause that names no item describes its objects in other words: "bin the leftovers".
            let names_item = self.nouns.iter().any(|noun| span.contains(&noun.span.start) && is_item(noun));
            is_named || !names_item || has_word(self.text, GENERAL)
        })
    }

    /// Whether the text speaks of a device, by one of its `kinds` or `other_names`, and of switching it on.
    fn ask_to_switch_on(&self, kinds: &str, other_names: &str) -> bool {
        let is_device = |noun: &&Noun| noun.kinds.iter().any(|kind| kinds.split(' ').any(|it| it == *kind));
        let is_named = self.nouns.iter().any(|noun| is_device(&noun))
            || has_word(self.text, other_names)
            || has_word(self.text, "everything");
        // "Leave the tap on" and "stove on", but not "on the stove".
        let is_said_to_be_on = |span: &Range<usize>| {
            let mut devices =
                self.nouns.iter().filter(is_device).filter(|noun| span.contains(&noun.span.start));
            devices.any(|noun| has_word(&self.text[noun.span.end.min(span.end)..span.end], "on"))
                || self.text[span.clone()].to_lowercase().ends_with("it on")
        };
        is_named && (says(self.text, SWITCHING) || segments(self.text).iter().any(is_said_to_be_on))
    }
}
