//! Noun phrases: `determiner adjective* name description* [except phrase]`.

use super::choices::Choices;
use super::context::Matcher;
use super::descriptions::is_condition;
use super::frames::Frame;
use super::goals::listing;
use super::items::{Item, Kind, Mention, Quantity, Unread, is_at};
use super::lexicon::{DETERMINERS, FILLERS, JOINTS, PREPOSITIONS, is_common, is_content, is_motion};
use super::lists::{count_lists, subtract};
use super::measures::{is_comparative, is_superlative, read_measures};
use super::references::Antecedents;
use crate::world::effects::is_static;

pub const PHRASE_WORDS: &str = "everything nothing ones others rest remaining different separate distinct same where except \
    single first second third fourth fifth sixth exactly only respectively none choose select whichever wherever everywhere \
    anywhere neither half whole entire among per";
const ORDINALS: [&str; 6] = ["first", "second", "third", "fourth", "fifth", "sixth"];

impl Matcher<'_> {
    /// Reads what stands before names, words that refer back, and numbers.
    pub fn phrases(
        &self,
        named: &[Item],
        known: &mut Antecedents,
        choices: &mut Choices,
    ) -> Result<Vec<Item>, Unread> {
        let mut items: Vec<Item> = Vec::new();
        for (at, item) in named.iter().enumerate() {
            if item.is(JOINTS) || at == 0 {
                known.end_clause();
            }
            if let Some(referent) = self.referent(named, at, known, choices) {
                items.extend(referent);
                continue;
            }
            // "The blue one", where "blue" is a name already
            let ends = named
                .get(at + 1)
                .is_none_or(|next| [JOINTS, PREPOSITIONS, FILLERS].iter().any(|list| next.is(list)));
            if item.is("1 ones")
                && ends
                && at > 1
                && named[at - 2].is("the")
                && named[at - 1].mention().is_some()
                && item.word.span.len() > 1
            {
                continue;
            }
            // "Every booklet except 2"
            let numbered = Some(&item.word.text)
                .filter(|_| ends && at > 0 && named[at - 1].is("except but") && item.word.span.len() < 3)
                .and_then(|number| {
                    let noun = items.iter().rfind(|it| it.mention().is_some_and(|it| it.by_type))?;
                    self.index.numbered(std::slice::from_ref(&noun.word), number)
                });
            let numbered = numbered.map(|object| Mention::new(vec![object], Quantity::Each));
            let Some(mut mention) =
                item.mention().cloned().or(numbered).or_else(|| self.pro_form(named, at, &known.kind))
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
            let is_relative = (item.is("wherever")
                || items
                    .iter()
                    .rev()
                    .take(3)
                    .take_while(|it| it.mention().is_none())
                    .any(|earlier| earlier.is("whichever"))
                || item.is("everywhere anywhere") && is_at(named, at + 1, "there"))
                && !is_at(named, at + 1, "that");
            span.start = self.determiners(&mut items, item, &mut mention);
            if !items.last().is_some_and(|last| last.is(PREPOSITIONS) || last.is("adjacent"))
                && !mention.generic
            {
                known.kind = if mention.by_type { objects } else { self.of_same_type(&objects) };
            }
            self.remember(known, &mention, &items);
            items.push(Item::new(Kind::Objects(mention), &item.word.stem, span));
            items.extend(is_relative.then(|| item.as_word("that")));
        }
        for at in (0..items.len()).rev() {
            let is_state = items.get(at + 1).is_some_and(|next| {
                next.word.is_participle() || next.mention().is_none() && self.is_verb(&next.word)
            });
            if items[at].is("except")
                && is_at(&items, at + 1, "that")
                && items.get(at + 3).is_some_and(|next| !next.is(JOINTS))
            {
                return Err("name the exception after \"except\", and say in another sentence what is to be done with it".to_owned());
            } else if items[at].is("neither") {
                items[at] = items[at].as_word("not");
            } else if items[at].is("except")
                && (is_state && !is_at(&items, at + 1, "on")
                    || is_at(&items, at + 1, "in at on")
                        && at > 1
                        && items[at - 2].is("is are")
                        && !items[at - 1].word.text.is_empty())
            {
                // "Scrubbed but not painted"
                let words = [items[at].as_word("but"), items[at].as_word("not")];
                items.splice(at..=at, words);
            }
        }
        self.read_comparisons(&mut items)?;
        read_measures(&mut items, self.vocabulary)?;
        self.locate(&mut items)?;
        self.own_places(&mut items);
        Ok(items)
    }

    /// Completes the noun phrases: lists, descriptions and exceptions.
    pub fn complete(&self, items: &[Item], choices: &mut Choices) -> Result<Vec<Item>, Unread> {
        let mut items = self.join_lists(items, true);
        // "Its charge: 60"
        for at in (2..items.len()).rev() {
            let is_alone = items[at].is_amount() && items.get(at + 1).is_none_or(|next| next.is(JOINTS));
            if is_alone && items[at - 1].is(", :") && choices.next() {
                items.remove(at - 1);
            }
        }
        count_lists(&mut items);
        // From the right, so that a description within a description is ready.
        for at in (0..items.len()).rev() {
            while items[at].mention().is_some() && self.describe(&mut items, at, choices)? {}
            if let Some(mention) = items[at].mention_mut().filter(|mention| !mention.superlative.is_empty()) {
                *mention = Mention::new(self.extremes(mention)?, Quantity::Each);
            }
        }
        self.attach_sources(&mut items)?;
        let mut items = self.join_lists(&items, false);
        count_lists(&mut items);
        subtract(&mut items);
        self.attach_conditions(&mut items);
        Ok(items)
    }

    /// Moves the determiners and adjectives before a name into its mention. Returns where they begin.
    fn determiners(&self, items: &mut Vec<Item>, name: &Item, mention: &mut Mention) -> usize {
        let (mut start, mut is_counted, mut is_described) = (name.word.span.start, false, false);
        // "The kitchen trays", "bay 2's totes", "Shelly's tank"
        let owns = items.last().is_some_and(|last| last.is("s"));
        let at = items.len().saturating_sub(1 + usize::from(owns));
        let is_owner = |it: &Mention| {
            !it.by_type
                && if owns {
                    !self.are_robots(it) || self.are_places(mention)
                } else {
                    self.are_places(it) && !self.are_places(mention)
                }
        };
        if let Some(owner) = items
            .get(at)
            .filter(|it| it.mention().is_some_and(is_owner) && mention.by_type && (owns || !mention.generic))
        {
            let such = ["in", "with"]
                .into_iter()
                .filter_map(|word| self.select(&mention.objects, &[owner.as_word(word), owner.clone()]).ok());
            if let Some(such) = such.into_iter().find(|such| !such.is_empty()) {
                (mention.objects, start) = (such, owner.word.span.start);
                items.truncate(at);
            }
        }
        while let [earlier @ .., item @ Item { kind: Kind::Word, word }] = items.as_slice() {
            let is_determiner = |item: &Item| item.is(DETERMINERS) || item.word.number().is_some();
            let determined = earlier.last().is_some_and(|last| {
                is_determiner(last) || last.is("rest none neither either half whichever")
            });
            let place = ORDINALS.iter().position(|ordinal| word.is(ordinal)).filter(|_| determined);
            let ordinal = place.and_then(|at| self.index.numbered(std::slice::from_ref(&name.word), at + 1));
            let (count, mut taken) = (mention.quantity, 1);
            match (word.text.as_str(), word.number(), count) {
                ("the" | "all" | "these" | "those", _, Quantity::Any(n)) if is_counted => {
                    mention.quantity = Quantity::The(n)
                }
                ("the" | "these" | "those" | "my" | "our", ..) => {}
                ("either", ..) if !mention.by_type => {}
                // "The lighter of the two totes"
                ("of", ..)
                    if mention.by_type
                        && earlier.last().is_some_and(|last| {
                            is_superlative(&last.word) || is_comparative(&last.word) && !last.is("more less")
                        }) =>
                {
                    (mention.quantity, is_counted) = (Quantity::The(1), false);
                }
                ("but" | "except", _, Quantity::Any(n))
                    if is_counted
                        && n < mention.objects.len()
                        && earlier.last().is_some_and(|last| last.is("all")) =>
                {
                    mention.quantity = Quantity::Any(mention.objects.len() - n);
                    taken = 2;
                }
                ("of", ..) if !mention.by_type || is_counted => break,
                ("of" | "single", ..) if determined => {}
                ("other" | "remaining" | "rest" | "more", ..) => mention.other = true,
                ("different" | "separate" | "distinct", ..) if mention.by_type => {
                    mention.quantity = Quantity::Different(1)
                }
                ("a", _, Quantity::Different(_)) => mention.other = true,
                (_, Some(n @ 1..), Quantity::Different(_)) => mention.quantity = Quantity::Different(n),
                ("whichever", ..) => {}
                ("both", ..) if mention.by_type => mention.quantity = Quantity::The(2),
                ("all" | "every" | "each" | "both" | "per", ..) => {
                    mention.quantity = Quantity::Each;
                    mention.distributive = word.is("every each per");
                }
                ("neither", ..) if mention.by_type => mention.quantity = Quantity::No,
                ("half", _, Quantity::Each) if mention.objects.len().is_multiple_of(2) && !is_described => {
                    mention.quantity = Quantity::Any(mention.objects.len() / 2)
                }
                ("no" | "none", ..) => mention.quantity = Quantity::No,
                ("any" | "atleast" | "just", ..) if is_counted => {}
                ("exactly" | "precisely" | "only", ..) if is_counted => mention.exact = true,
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
                // "The heavier tote", "the most charged robot"
                _ if is_superlative(word)
                    || is_comparative(word)
                        && !self.is_verb(word)
                        && earlier.last().is_some_and(|last| last.is("the"))
                    || earlier.last().is_some_and(|last| last.is("most least")) =>
                {
                    mention.superlative.push(word.clone())
                }
                _ => {
                    taken += usize::from(earlier.last().is_some_and(|last| last.is("non")));
                    let adjective = &items[items.len() - taken..];
                    let such = self
                        .is_adjective(item, &items[..items.len() - taken])
                        .then(|| self.select_as(&mention.objects, adjective, name));
                    // "The 48-page booklet"
                    let measured = || {
                        let mut phrase = items[items.len().checked_sub(2)?..].to_vec();
                        phrase[0]
                            .word
                            .value()
                            .filter(|_| earlier.len() > 1 && earlier[earlier.len() - 2].is(DETERMINERS))?;
                        read_measures(&mut phrase, self.vocabulary).ok()?;
                        self.select(&mention.objects, &phrase).ok()
                    };
                    let Some((such, length)) = such
                        .and_then(Result::ok)
                        .map(|such| (such, taken))
                        .or_else(|| Some((measured()?, 2)))
                    else {
                        break;
                    };
                    taken = length;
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
