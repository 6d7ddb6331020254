//! Finds the comparisons, prepositions and groups of robots in a text that its wishes do not keep.
//!
//! A scene says what lies in or on what. It has neither sizes nor positions, and no skill takes two robots, so the network
//! passes over such words.

use std::ops::Range;

use super::clauses::{is_remark, segments};
use super::nouns::{Noun, nouns};
use super::reading::{Count, Wish};
use super::room::Room;
use super::states::REACHED;
use super::text::{has_word, listed};
use crate::world::words::{Word, words};

/// The degrees that measure nothing in any world's numbers.
const DEGREES: &str = "cleaner cleanest dirtier dirtiest sharper sharpest blunter bluntest riper ripest fresher freshest \
                       softer softest harder hardest farther farthest further furthest nicer nicest prettier prettiest";
/// Each places something at a distance from its object.
const POSITIONS: [&str; 18] = [
    "under",
    "underneath",
    "beneath",
    "below",
    "behind",
    "above",
    "between",
    "opposite",
    "outside",
    "against",
    "in front of",
    "left of",
    "right of",
    "across from",
    "far from",
    "farthest from",
    "nearest to",
    "closest to",
];
/// These also fit the surface on which their object lies.
const NEIGHBOURHOODS: [&str; 6] = ["next to", "close to", "beside", "alongside", "near", "by"];
const PLACING: &str =
    "put place move set lay bring carry take hide slide push stick tuck store stash stand drop";
/// Under these is where they work.
const SPOUTS: &str = "Faucet ShowerHead CoffeeMachine DeskLamp FloorLamp";

/// A gap for each such comparison and preposition.
pub fn unkept(wishes: &[Wish], text: &str, room: &Room<'_>) -> Vec<String> {
    let mut gaps = Vec::new();
    for bytes in segments(text) {
        let clause = &text[bytes.clone()];
        if is_remark(clause) {
            continue;
        }
        let (said, nouns) = (words(clause), nouns(clause));
        let clause = Clause { said: &said, nouns: &nouns, wishes, room };
        let why = clause.comparison().or_else(|| clause.position());
        gaps.extend(why.map(|why| format!("\"{}\" ({why})", &text[bytes])));
    }
    gaps
}

/// The gap for robots that are all to work, where one of them would do it alone.
pub fn unshared(wishes: &[Wish], text: &str, room: &Room<'_>) -> Option<String> {
    let said = words(text);
    let work = Vec::from_iter(wishes.iter().filter(|wish| !wish.states.contains_key(REACHED)));
    let is_for_all = |run: &[Word]| {
        run[0].is("both each every")
            && run[1..].iter().find(|it| !it.is("of the")).is_some_and(|it| it.is_form_of("robot"))
    };
    let names_all = (0..said.len()).any(|at| is_for_all(&said[at..]));
    let shared = Vec::from_iter(work.iter().filter(|wish| wish.robots.len() > 1));
    let robots = shared.iter().map(|wish| wish.robots.len()).max().unwrap_or(0);
    let objects =
        |wish: &&&Wish| if let Count::Some(count) = wish.count { count } else { room.all(&wish.kind).len() };
    let is_joined = robots > 1 && !has_word(text, "or either only");
    let is_short = has_word(text, "both each together") || shared.iter().map(objects).sum::<usize>() < robots;
    (names_all && work.iter().any(|wish| wish.robots.len() != 1) || is_joined && is_short).then(|| {
        format!("\"{}\" (one robot would do that alone: give each its own work, or say \"or\")", text.trim())
    })
}

struct Clause<'a> {
    said: &'a [Word],
    nouns: &'a [Noun],
    wishes: &'a [Wish],
    room: &'a Room<'a>,
}

impl Clause<'_> {
    fn is_named(&self, noun: &Noun, name: &str) -> bool {
        noun.candidates(self.room).contains(&self.room.kind_of(name))
    }

    /// Whether a wish is about a noun that fits several objects, so that words about it would have to choose.
    fn leaves_choice(&self, noun: &Noun) -> bool {
        // A basin is a part of its sink, and no second one.
        let kinds = noun.candidates(self.room).into_iter().filter(|kind| !kind.ends_with("Basin"));
        let objects: usize = kinds.map(|kind| self.room.all(kind).len()).sum();
        let mut names = self.wishes.iter().flat_map(|wish| wish.place.iter().chain([&wish.kind]));
        let is_open = |name: &String| self.is_named(noun, name) && self.room.kind_of(name) == name;
        objects > 1 && noun.numbers.is_empty() && names.any(is_open)
    }

    /// "The larger of", "whichever is heavier", "the biggest vase". "Make it warmer" chooses nothing.
    fn comparison(&self) -> Option<&'static str> {
        let is_degree =
            |word: &Word| word.is_degree() && !word.is("more less most least best") || word.is(DEGREES);
        for at in (1..self.said.len()).filter(|&at| is_degree(&self.said[at])) {
            let (before, word, next) = (&self.said[..at], &self.said[at], self.said.get(at + 1));
            let is_followed =
                |list: &str| next.is_some_and(|it| it.is(list) || it.is_one() && listed(list, "one"));
            let described =
                self.nouns.iter().find(|noun| next.is_some_and(|it| noun.span.contains(&it.span.start)));
            let chooses = before[at - 1].is("the") && is_followed("of one ones")
                || is_followed("than")
                || before.iter().any(|it| it.is("whichever whatever which"))
                || described.is_some_and(|noun| self.leaves_choice(noun));
            if chooses && !self.nouns.iter().any(|noun| noun.span.contains(&word.span.start)) {
                return Some("the objects cannot be compared: name the one that you mean");
            }
        }
        None
    }

    /// The words of each of these prepositions, with the noun that follows it.
    fn phrases(&self, prepositions: &[&str]) -> Vec<(Range<usize>, &Noun)> {
        let mut found = Vec::new();
        for preposition in prepositions {
            let length = preposition.split(' ').count();
            for (at, run) in self.said.windows(length).enumerate() {
                let mut rest = self.said[at + length..].iter().skip_while(|it| it.is("the a an my our your"));
                let start = rest.next().map(|it| it.span.start);
                let noun = self.nouns.iter().find(|noun| Some(noun.span.start) == start);
                if run.iter().map(|it| it.text.as_str()).eq(preposition.split(' ')) {
                    found.extend(noun.map(|noun| (at..at + length, noun)));
                }
            }
        }
        found
    }

    /// "Put the mug under the sink", "open the cabinet above the stove"
    fn position(&self) -> Option<&'static str> {
        let phrases = [self.phrases(&POSITIONS), self.phrases(&NEIGHBOURHOODS)];
        let places = self.phrases(&["in", "into", "inside", "on", "onto", "to"]);
        let is_other =
            |own: &Range<usize>| phrases.iter().flatten().any(|(words, _)| words.contains(&own.start));
        let has_place = places.iter().any(|(words, _)| !is_other(words));
        let is_placing = self.said.iter().any(|word| word.is_form_of(PLACING))
            && self.wishes.iter().any(|wish| wish.place.is_some());
        for (is_near, all) in [false, true].into_iter().zip(&phrases) {
            for (words, landmark) in all {
                let mut destinations = self.wishes.iter().filter_map(|wish| wish.place.as_ref());
                let objects = landmark.candidates(self.room).into_iter().flat_map(|kind| self.room.all(kind));
                let mut surfaces = Vec::from_iter(objects.flat_map(|object| object.parents.first()));
                let moves = self.wishes.iter().filter(|wish| self.is_named(landmark, &wish.kind));
                surfaces.extend(moves.filter_map(|wish| wish.place.as_ref()));
                let is_surface =
                    |place: &String| surfaces.iter().any(|it| *it == place || self.room.kind_of(it) == place);
                let is_spout = self.said[words.start].is("under underneath beneath")
                    && landmark.kinds.iter().any(|kind| listed(SPOUTS, kind));
                if is_spout || is_near && destinations.any(is_surface) {
                    continue;
                }
                if is_placing && !has_place {
                    return Some("an object can only be put in or on another: say which");
                }
                let last =
                    self.said[..words.start].iter().rfind(|word| !word.is("that which is are right just"));
                let described =
                    self.nouns.iter().find(|noun| last.is_some_and(|it| it.span.end == noun.span.end));
                if described.is_some_and(|noun| self.leaves_choice(noun)) {
                    return Some("the scene has no positions: name the one that you mean, such as cabinet 2");
                }
            }
        }
        None
    }
}
