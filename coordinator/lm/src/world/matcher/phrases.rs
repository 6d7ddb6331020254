//! Noun phrases: `determiner adjective* name description* [except phrase]`.

use lamma_pddl::Name;

use super::context::Matcher;
use super::descriptions::{Attachments, is_condition};
use super::frames::Frame;
use super::goals::listing;
use super::items::{Item, Kind, Mention, Quantity, Unread, is_at};
use super::lexicon::{DETERMINERS, JOINTS, PREPOSITIONS, is_common, is_content, is_motion};
use super::lists::{count_lists, subtract};
use super::measures::{is_superlative, read_measures};
use crate::world::effects::is_static;
use crate::world::words::Word;

pub const PHRASE_WORDS: &str = "everything nothing ones others rest remaining different separate distinct same where except \
    single first second third fourth fifth sixth exactly only respectively none choose select whichever wherever";
const ORDINALS: [&str; 6] = ["first", "second", "third", "fourth", "fifth", "sixth"];

impl Matcher<'_> {
    /// Names with what stands before them, and numbers. `kind` is what "the ones" and "the rest" are about.
    pub fn phrases(&self, words: &[Word], kind: &mut Vec<Name>) -> Result<Vec<Item>, Unread> {
        let named = self
            .index
            .items(words, |word| self.is_verb(word) || is_motion(word) && !self.index.has(&word.stem));
        let mut items: Vec<Item> = Vec::new();
        for (at, item) in named.iter().enumerate() {
            let Some(mut mention) = item.mention().cloned().or_else(|| self.pro_form(&named, at, kind))
            else {
                items.push(item.clone());
                continue;
            };
            let (objects, mut span) = (mention.objects.clone(), item.word.span.clone());
            let is_numbered = named
                .get(at + 1)
                .is_some_and(|next| next.word.number().is_some() && next.word.span.start <= span.end + 1);
            if is_numbered
                && mention.by_type
                && mention.quantity == Quantity::The(1)
                && items.last().is_none_or(|last| !last.is("the every each"))
            {
                return Err(format!("nothing in this world has that name: there are {}", listing(&objects)));
            }
            let is_relative = items.iter().rev().take(2).any(|earlier| earlier.is("whichever"))
                && !is_at(&named, at + 1, "that");
            span.start = self.determiners(&mut items, item, &mut mention);
            if !items.last().is_some_and(|last| last.is(PREPOSITIONS) || last.is("adjacent"))
                && !mention.generic
            {
                *kind = if mention.by_type { objects } else { self.of_same_type(&objects) };
            }
            items.push(Item::new(Kind::Objects(mention), &item.word.stem, span));
            items.extend(is_relative.then(|| item.as_word("that")));
        }
        read_measures(&mut items, self.vocabulary)?;
        self.locate(&mut items)?;
        self.own_places(&mut items);
        Ok(items)
    }

    /// Completes the noun phrases: lists, descriptions and exceptions.
    pub fn complete(&self, items: &[Item], attachments: &mut Attachments) -> Result<Vec<Item>, Unread> {
        let mut items = self.join_lists(items, true);
        count_lists(&mut items);
        // From the right, so that a description within a description is ready.
        for at in (0..items.len()).rev() {
            while items[at].mention().is_some() && self.describe(&mut items, at, attachments)? {}
            if let Some(mention) = items[at].mention_mut().filter(|mention| !mention.superlative.is_empty()) {
                *mention = Mention::new(self.extremes(mention)?, Quantity::Each);
            }
        }
        self.attach_sources(&mut items)?;
        let mut items = self.join_lists(&items, false);
        subtract(&mut items);
        Ok(items)
    }

    fn of_same_type(&self, objects: &[Name]) -> Vec<Name> {
        let types = &self.vocabulary.objects.types;
        let own = objects.first().and_then(|first| types.get(first));
        let all = self.vocabulary.objects.declared.iter().map(|object| &object.name);
        all.filter(|object| types.get(*object) == own).cloned().collect()
    }

    /// "Everything", "the one", "those", "the rest".
    fn pro_form(&self, items: &[Item], at: usize, kind: &[Name]) -> Option<Mention> {
        let word = &items[at].word;
        if word.is("everything nothing") {
            let all = self.vocabulary.objects.declared.iter().map(|object| object.name.clone());
            let objects = all.filter(|object| !self.vocabulary.robots.contains(object)).collect();
            let quantity = if word.is("nothing") { Quantity::No } else { Quantity::Each };
            return Some(Mention { generic: true, ..Mention::of_type(objects, quantity) });
        }
        // "All but tote 2"
        if let Some(next) = items
            .get(at + 2)
            .and_then(Item::mention)
            .filter(|_| word.is("all") && is_at(items, at + 1, "but except"))
        {
            return Some(Mention::of_type(self.of_same_type(&next.objects), Quantity::Each));
        }
        let has_noun = items[at + 1..]
            .iter()
            .take(3)
            .take_while(|next| !next.is(JOINTS) && (next.is("of") || !next.is(PREPOSITIONS)))
            .any(|next| next.mention().is_some());
        let is_determined = items[..at].iter().rev().take(2).any(|item| item.is("the another any"));
        let is_spelt = word.is("1") && word.span.len() > 1;
        let quantity = match word.text.as_str() {
            _ if kind.is_empty() => return None,
            "ones" | "others" => Quantity::Each,
            "those" | "rest" if !has_noun || is_at(items, at + 1, "that which adjacent") => Quantity::Each,
            "other" if !has_noun && !is_at(items, at + 1, "1 ones everything") => Quantity::The(1),
            "another" if !has_noun && !is_at(items, at + 1, "1") => Quantity::Any(1),
            "1" if is_spelt && is_determined && (!has_noun || is_at(items, at + 1, "that which")) => {
                Quantity::The(1)
            }
            _ => return None,
        };
        Some(Mention { other: word.is("others rest other"), ..Mention::of_type(kind.to_vec(), quantity) })
    }

    /// Moves the determiners and adjectives before a name into its mention. Returns where they begin.
    fn determiners(&self, items: &mut Vec<Item>, name: &Item, mention: &mut Mention) -> usize {
        let (mut start, mut is_counted, mut is_described) = (name.word.span.start, false, false);
        while let [earlier @ .., item @ Item { kind: Kind::Word, word }] = items.as_slice() {
            let is_determiner = |item: &Item| item.is(DETERMINERS) || item.word.number().is_some();
            let determined = earlier.last().is_some_and(|last| is_determiner(last) || last.is("rest none"));
            let place = ORDINALS.iter().position(|ordinal| word.is(ordinal)).filter(|_| determined);
            let ordinal = place.and_then(|at| self.index.numbered(std::slice::from_ref(&name.word), at + 1));
            let (count, mut taken) = (mention.quantity, 1);
            match (word.text.as_str(), word.number(), count) {
                ("the" | "all" | "these" | "those", _, Quantity::Any(n)) if is_counted => {
                    mention.quantity = Quantity::The(n)
                }
                ("the" | "these" | "those" | "my" | "our", ..) => {}
                ("either", ..) if !mention.by_type => {}
                ("of", ..) if !mention.by_type || is_counted => break,
                ("of" | "single", ..) if determined => {}
                ("other" | "remaining" | "rest", ..) => mention.other = true,
                ("different" | "separate" | "distinct", ..) if mention.by_type => {
                    mention.quantity = Quantity::Different(1)
                }
                ("a", _, Quantity::Different(_)) => mention.other = true,
                (_, Some(n @ 1..), Quantity::Different(_)) => mention.quantity = Quantity::Different(n),
                ("whichever", ..) => {}
                ("both", ..) if mention.by_type => mention.quantity = Quantity::The(2),
                ("all" | "every" | "each" | "both", ..) => mention.quantity = Quantity::Each,
                ("no" | "none", ..) => mention.quantity = Quantity::No,
                ("any" | "atleast" | "exactly", ..) if is_counted => {}
                ("above", _, Quantity::Any(n)) if is_counted => mention.quantity = Quantity::Any(n + 1),
                ("a" | "an" | "any" | "another" | "either", ..) => {
                    mention.other |= word.is("another");
                    mention.free_choice = word.is("any");
                    mention.quantity = if mention.free_choice
                        && is_described
                        && !is_condition(earlier)
                        && !self.are_robots(mention)
                    {
                        Quantity::Each
                    } else {
                        Quantity::Any(1)
                    };
                }
                (_, Some(n @ 1..), _) if mention.by_type && !is_counted => {
                    (mention.quantity, is_counted) = (Quantity::Any(n), true)
                }
                _ if ordinal.is_some() => {
                    *mention = Mention::new(ordinal.into_iter().collect(), Quantity::Each)
                }
                _ if !mention.by_type || is_counted => break,
                _ if is_superlative(word) => mention.superlative.push(word.clone()),
                _ => {
                    taken += usize::from(earlier.last().is_some_and(|last| last.is("non")));
                    let adjective = &items[items.len() - taken..];
                    let such = self
                        .is_adjective(item, &items[..items.len() - taken])
                        .then(|| self.select(&mention.objects, adjective));
                    let Some(Ok(such)) = such else { break };
                    mention.objects = such;
                    is_described = true;
                }
            }
            start = items[items.len() - taken].word.span.start;
            items.truncate(items.len() - taken);
        }
        start
    }

    /// "Open" is a verb in "open doors", and an adjective in "close open doors".
    fn is_adjective(&self, item: &Item, earlier: &[Item]) -> bool {
        let word = &item.word;
        let can_be_asked = |frame: &&Frame| !is_static(&self.vocabulary.domain, &frame.name);
        let is_command = self.frames.iter().filter(can_be_asked).any(|frame| frame.knows(word));
        let follows = earlier.last().is_some_and(|last| {
            last.is(DETERMINERS)
                || last.is(PREPOSITIONS) && !last.is("to")
                || last.word.number().is_some()
                || is_motion(&last.word)
                || is_content(&last.word) && self.is_verb(&last.word)
                || last.is("except")
        });
        is_content(word) && !word.is(JOINTS) && (follows || !is_command && !is_common(word))
    }
}
