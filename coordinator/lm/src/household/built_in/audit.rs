//! Holds the network's reading against the words that it was given. It passes over negations, exceptions, robots and
//! the words for an order, so the reading has to account for them; otherwise they are asked about.

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_domains::goal::PropertyValue;

use super::clauses::{Clause, clauses, is_remark, segments};
use super::commands::states_named;
use super::nouns::nouns;
use super::reading::{Reading, Wish};
use super::robots::CALLED;
use super::room::Room;
use super::states::states_of;
use super::text::{follows, has_word, words};
use crate::world::built_in::grammar::caveats::{Caveat, caveats};

const FORBIDS: &str = "I cannot tell what that forbids";
const REPORTS: &str = "it describes completed work: say what is left to do";

/// Adds a gap for whatever the reading of `text` does not account for. The text names so many `robots`.
pub fn audit(reading: &mut Reading, text: &str, robots: usize, room: &Room<'_>) {
    if reading.plain || reading.wishes.is_empty() || !reading.gaps.is_empty() {
        return;
    }
    let segments = segments(text);
    for (caveat, bytes) in caveats(text) {
        let Some(clause) = segments.iter().find(|it| it.end > bytes.start) else { continue };
        let clause = clause.start.min(bytes.start)..clause.end.max(bytes.end);
        let is_reason = text[..clause.start].trim_end().ends_with("so")
            || has_word(&text[clause.start..bytes.start], "so because since where");
        let found = Found { caveat, bytes, clause: clause.clone(), text };
        if let Some(why) = found.objection(reading, room).filter(|_| !is_reason) {
            reading.gaps.push(format!("\"{}\" ({why})", text[clause].trim_start_matches([',', ' '])));
        }
    }
    if !reading.hint {
        prefer_named(reading, text, room);
        let clauses = clauses(text);
        order(reading, &clauses);
        (0..robots).for_each(|robot| assign(reading, robot, robot + 1 == robots, &clauses, text));
    }
}

/// A caveat with its bytes and those of its clause.
struct Found<'a> {
    caveat: Caveat,
    bytes: Range<usize>,
    clause: Range<usize>,
    text: &'a str,
}

impl Found<'_> {
    fn objection(&self, reading: &Reading, room: &Room<'_>) -> Option<&'static str> {
        let said = &self.text[self.clause.clone()];
        let before = self.text[self.clause.start..self.bytes.start].trim().to_lowercase();
        // A hint is full of negations: "I can't see a thing".
        let is_command = !reading.hint || ["", "do", "please do"].contains(&before.as_str());
        let later = self.bytes.end..self.clause.end;
        // The network does not tell drawer 1 from the others.
        let names_one = || nouns(&self.text[later.clone()]).iter().any(|noun| !noun.numbers.is_empty());
        Some(match self.caveat {
            Caveat::Restricted if is_command && is_unheeded(said, reading, room) => FORBIDS,
            Caveat::Contrasted
                if !reading.hint
                    && (has_word(said, "robot") || is_wished(&later, reading) || names_one()) =>
            {
                FORBIDS
            }
            // "With no knife" forbids something, and "with no fuss" does not.
            Caveat::Contrasted
                if is_command
                    && follows(self.text, self.bytes.start, "with")
                    && is_unheeded(&self.text[later.clone()], reading, room) =>
            {
                FORBIDS
            }
            Caveat::Excepted if !reading.hint || has_word(said, "except excluding") => {
                "I cannot tell what that leaves out"
            }
            Caveat::Reported if is_wished(&self.clause, reading) => REPORTS,
            Caveat::Timed => "say it as \"within 12 steps\"",
            Caveat::Counted if !reading.hint => "name the objects, or say how many",
            Caveat::Unordered if reading.wishes.len() > 1 => {
                "say the parts in their order, with \"then\" between them"
            }
            Caveat::Distributed => "name each place, such as drawer 1 and drawer 2",
            _ => return None,
        })
    }
}

/// Whether the grammar's reading is to be taken: if the network is unsure, or has the same goals. Otherwise the network
/// has found what a command takes for granted.
pub fn is_better(parsed: &Reading, network: &Reading) -> bool {
    let goals = |reading: &Reading| {
        let of = |wish: &Wish| {
            let states = wish.states.iter().chain(&wish.first).map(|state| format!("{state:?}"));
            Vec::from_iter(states.chain(wish.place.clone()).map(|goal| (wish.kind.clone(), goal)))
        };
        BTreeSet::from_iter(reading.wishes.iter().flat_map(of))
    };
    !network.is_clear() || !parsed.order.is_empty() && goals(parsed) == goals(network)
}

/// Whether the text names none of a reading's states and places, as when "make the bed" is taken for a clean bed.
pub fn is_inferred(reading: &Reading, text: &str, room: &Room<'_>) -> bool {
    let said = Vec::from_iter(words(text).into_iter().map(|(from, to)| text[from..to].to_lowercase()));
    let states = Vec::from_iter(states_named(&said).flat_map(states_of));
    let kinds = Vec::from_iter(nouns(text).iter().flat_map(|noun| noun.candidates(room)));
    let is_stated = |wish: &Wish| {
        states.iter().any(|(property, value)| wish.states.get(property) == Some(value))
            || wish.place.as_ref().is_some_and(|place| kinds.contains(&room.kind_of(place)))
    };
    !reading.plain && !reading.defined && !reading.wishes.iter().any(is_stated)
}

/// Asks if a goal only repeats what a report says was done. A hint goes beyond its report.
pub fn reports(reading: &mut Reading, reports: &[Range<usize>], text: &str) {
    for report in reports {
        let said = &text[report.clone()];
        let is_settled =
            !reading.hint || has_word(said, "already earlier yesterday ago") && !nouns(said).is_empty();
        if is_settled && reading.wishes.iter().any(|wish| is_in(wish, report)) {
            reading.gaps.push(format!("\"{said}\" ({REPORTS})"));
        }
    }
}

/// Whether a restriction is about an object or a robot, and the reading forbids nothing of it.
fn is_unheeded(clause: &str, reading: &Reading, room: &Room<'_>) -> bool {
    let kinds = Vec::from_iter(nouns(clause).iter().flat_map(|noun| noun.candidates(room)));
    let is_banned = reading.bans.iter().any(|ban| kinds.contains(&room.kind_of(&ban.object)));
    // "The tap must not be on" is a goal.
    let is_wished = |wish: &Wish| {
        wish.states.values().any(|it| *it == PropertyValue::Flag(false))
            && kinds.contains(&room.kind_of(&wish.kind))
    };
    let is_state = !has_word(clause, "while throughout times")
        && has_word(clause, "is are be stay stays remain remains left")
        && reading.wishes.iter().any(is_wished);
    has_word(clause, "robot")
        || !is_banned && !is_state && (!kinds.is_empty() || has_word(clause, "it them anything else"))
}

/// Whether some words have led to a wish that is not for the end of a state.
fn is_wished(span: &Range<usize>, reading: &Reading) -> bool {
    let is_positive = |wish: &Wish| {
        wish.place.is_some() || wish.states.values().any(|it| *it != PropertyValue::Flag(false))
    };
    reading.wishes.iter().any(|wish| is_in(wish, span) && is_positive(wish))
}

fn is_in(wish: &Wish, span: &Range<usize>) -> bool {
    wish.said.first().is_some_and(|at| span.contains(at))
}

/// "The bottle" is not the wine bottle where there is a plain one.
fn prefer_named(reading: &mut Reading, text: &str, room: &Room<'_>) {
    let nouns = nouns(text);
    let named = Vec::from_iter(nouns.iter().filter_map(|noun| noun.kind(room)));
    for noun in nouns.iter().filter(|noun| noun.is_exact() && !noun.plural) {
        let Some(kind) = noun.kind(room).filter(|kind| reading.wishes.iter().all(|wish| wish.kind != *kind))
        else {
            continue;
        };
        let is_mistaken = |wish: &&mut Wish| {
            is_in(wish, &noun.span) && wish.kind.ends_with(kind) && !named.contains(&wish.kind.as_str())
        };
        reading.wishes.iter_mut().filter(is_mistaken).for_each(|wish| wish.kind = kind.to_owned());
    }
}

/// Gives the wishes the order that "then", "before" and "after" state.
fn order(reading: &mut Reading, clauses: &[Clause]) {
    let own = |clause: &Clause| {
        let wishes = reading.wishes.iter().enumerate();
        // A wish that a later clause goes on with is not done before that one.
        let is_own = |wish: &Wish| {
            is_in(wish, &clause.span) && usize::from(wish.place.is_some()) + wish.states.len() == 1
        };
        Vec::from_iter(wishes.filter(|(_, wish)| is_own(wish)).map(|(at, _)| at))
    };
    let mut stated = Vec::new();
    for pair in clauses.windows(2).filter(|pair| pair[1].then) {
        stated.extend(
            own(&pair[0])
                .into_iter()
                .flat_map(|one| own(&pair[1]).into_iter().map(move |other| (one, other))),
        );
    }
    reading.order.retain(|&(one, other)| !stated.contains(&(other, one)) && !stated.contains(&(one, other)));
    reading.order.extend(stated);
}

/// Gives a robot that has no wish those of its clauses, or asks.
fn assign(reading: &mut Reading, robot: usize, is_last: bool, clauses: &[Clause], text: &str) {
    let has_work = |reading: &Reading| reading.wishes.iter().any(|wish| wish.robots.contains(&robot));
    let is_described = |clause: &&Range<usize>| {
        let said = &text[(*clause).clone()];
        said.starts_with(CALLED[robot])
            && is_remark(said)
            && !has_word(said, "to job task turn responsible charge duty on")
    };
    if let Some(clause) = segments(text).iter().find(is_described) {
        return reading
            .gaps
            .push(format!("\"{}\" (say what that robot is to do, or must not do)", &text[clause.clone()]));
    }
    let is_replaced = !is_last && has_word(text, "no sorry actually");
    if has_work(reading) || is_replaced || has_word(text, "otherwise if") {
        return;
    }
    let own = clauses
        .iter()
        .filter(|clause| clause.robots.contains(&robot) && !is_remark(&text[clause.span.clone()]));
    for clause in own {
        let open =
            reading.wishes.iter_mut().filter(|wish| wish.robots.is_empty() && is_in(wish, &clause.span));
        open.for_each(|wish| wish.robots.push(robot));
    }
    if !has_work(reading) {
        reading.gaps.push(format!("\"{}\" (I cannot tell what that robot is to do)", CALLED[robot]));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A reading that slices whatever begins at these bytes.
    fn slicing(said: &[(&str, usize)]) -> Reading {
        let wish = |&(kind, at): &(&str, usize)| Wish {
            states: states_of("sliced"),
            said: vec![at],
            ..Wish::new(kind)
        };
        Reading { wishes: said.iter().map(wish).collect(), ..Reading::default() }
    }

    fn audited(text: &str, mut reading: Reading) -> Reading {
        audit(&mut reading, text, 0, &Room::new(&[]));
        reading
    }

    #[test]
    fn a_contrast_is_asked_about_only_if_it_led_to_a_wish() {
        let text = "dice bread instead of apples";
        assert!(audited(text, slicing(&[("Bread", 5)])).gaps.is_empty());
        assert_eq!(audited(text, slicing(&[("Bread", 5), ("Apple", 22)])).gaps.len(), 1);
    }

    #[test]
    fn a_stated_order_replaces_the_networks() {
        let reading = Reading { order: vec![(1, 0)], ..slicing(&[("Bread", 9), ("Apple", 30)]) };
        assert_eq!(audited("dice the bread, then dice the apple", reading).order, [(0, 1)]);
    }

    #[test]
    fn the_grammar_does_not_overrule_a_sure_network_with_other_goals() {
        let parsed = Reading { order: vec![(0, 1)], ..slicing(&[("Bread", 0), ("Apple", 0)]) };
        assert!(is_better(&parsed, &slicing(&[("Apple", 0), ("Bread", 0)])));
        assert!(!is_better(&parsed, &slicing(&[("Apple", 0)])));
        assert!(is_better(&parsed, &Reading { sure: -5.0, ..slicing(&[("Apple", 0)]) }));
    }
}
