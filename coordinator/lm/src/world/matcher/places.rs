//! Places that are named through an object: "where r2 is", "its destination".

use super::binding::only;
use super::context::Matcher;
use super::frames::{Frame, Source};
use super::items::{Item, Kind, Mention, Quantity, Unread, is_at, span};
use super::lexicon::{COPULAS, JOINTS, PREPOSITIONS, PRONOUNS, STATIVE, is_content};

use crate::world::effects::is_static;
use crate::world::words::Word;

/// They say only that each object has its own.
pub const OWN: &str = "own respective assigned designated proper correct intended destination destinations belongs belong where which";

impl Matcher<'_> {
    /// "Where r2 is" and "the same bay as tote 1" become the place.
    pub fn locate(&self, items: &mut Vec<Item>) -> Result<(), Unread> {
        for at in (0..items.len()).rev() {
            let is_where = is_at(items, at, "where wherever");
            let is_same =
                is_at(items, at, "same") && is_at(items, at + 2, "as") && items[at + 1].mention().is_some();
            let position = at + if is_same { 3 } else { 1 };
            let Some(mention) = items.get(position).and_then(Item::mention).filter(|_| is_where || is_same)
            else {
                continue;
            };
            let is_verb =
                |item: &&Item| item.is(COPULAS) || item.is(STATIVE) || item.is("now currently right");
            let end = position + 1 + items[position + 1..].iter().take_while(is_verb).count();
            let [object] = &mention.objects[..] else { return Err("say whose place is meant".to_owned()) };
            let [fact] = self.places_of(object)[..] else {
                return Err(format!("it is not clear where {object} is"));
            };
            let span = items[at].word.span.start..items[end - 1].word.span.end;
            let place =
                Item::new(Kind::Objects(Mention::new(fact.args[1..].to_vec(), Quantity::Each)), "", span);
            // "The bay where r2 is"
            let has_noun = at > 0
                && items[at - 1]
                    .mention()
                    .is_some_and(|noun| noun.by_type && noun.objects.contains(&fact.args[1]));
            let start = at - usize::from(has_noun || is_same && at > 0 && items[at - 1].is("the"));
            let lacks_preposition = is_where && !has_noun && !(at > 0 && items[at - 1].is(PREPOSITIONS));
            // "Must" stands for "is to".
            let to = (end < items.len() && items[end].is("must") && end == position + 1)
                .then(|| items[end].as_word("to"));
            let new = lacks_preposition.then(|| items[at].as_word("at")).into_iter().chain([place]);
            let end = end + usize::from(to.is_some());
            items.splice(start..end, Vec::from_iter(new.chain(to)));
        }
        Ok(())
    }

    /// "To its destination", "to the bay that it is ordered for": a static relation gives each object its own.
    pub fn own_places(&self, items: &mut Vec<Item>) {
        for at in (1..items.len()).rev() {
            let is_own = |item: &&Item| {
                item.mention().is_none_or(|m| m.by_type)
                    && !item.is(JOINTS)
                    && !item.is("except")
                    && !matches!(item.kind, Kind::Amount(_) | Kind::Deadline(_))
            };
            let Some(rest) = items.get(at..).filter(|_| items[at - 1].is("to into in at on")) else {
                continue;
            };
            let phrase = &rest[..rest.iter().take_while(is_own).count()];
            let nouns = Vec::from_iter(phrase.iter().filter_map(Item::mention));
            let refers = is_at(phrase, 0, "its their her his")
                || nouns.len() == 1 && phrase.iter().skip(1).any(|item| item.is("it they she he"));
            let is_plain = |word: &&Word| is_content(word) && !word.is(PRONOUNS) && !word.is(OWN);
            let said = Vec::from_iter(phrase.iter().map(|item| &item.word).filter(is_plain));
            let fits = |frame: &&Frame| {
                let [one, other] = &frame.params[..] else { return false };
                let is_place =
                    nouns.iter().all(|noun| noun.objects.iter().any(|it| self.vocabulary.fits(it, other)));
                let thing = items[..at].iter().filter_map(Item::mention).rfind(|it| !self.are_robots(it));
                let is_place = is_place
                    && thing.is_none_or(|thing| thing.objects.iter().any(|it| self.vocabulary.fits(it, one)));
                let is_fixed =
                    frame.source == Source::Predicate && is_static(&self.vocabulary.domain, &frame.name);
                is_fixed
                    && one.types != other.types
                    && is_place
                    && said.iter().all(|word| frame.knows(word) || frame.context.contains(&word.stem))
            };
            let frames = Vec::from_iter(self.frames.iter().filter(fits));
            // Of several, a fixed location is not where something is to go.
            let frame = only(frames.iter()).or_else(|| {
                only(
                    frames
                        .iter()
                        .filter(|frame| !self.frames.iter().any(|it| it.is_place() && it.name == frame.name)),
                )
            });
            let Some(frame) = frame.filter(|_| refers && nouns.len() < 2) else { continue };
            let objects = nouns.first().map_or_else(
                || self.vocabulary.values(&frame.params[1]).cloned().collect(),
                |noun| noun.objects.clone(),
            );
            let mention =
                Mention { own_by: Some(frame.name.clone()), ..Mention::new(objects, Quantity::Any(1)) };
            let item = Item::new(Kind::Objects(mention), "its", span(phrase));
            items.splice(at..at + phrase.len(), [item]);
        }
    }
}
