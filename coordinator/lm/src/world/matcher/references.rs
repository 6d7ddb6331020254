//! Words that stand for something said earlier: "there", "he", "the one", "the rest", "by then".

use lamma_pddl::Name;

use super::choices::Choices;
use super::context::Matcher;
use super::frames::Frame;
use super::items::{Item, Kind, Mention, Quantity, is_at};
use super::lexicon::{COPULAS, JOINTS, MODALS, PREPOSITIONS, STATIVE, is_motion};
use super::measures::{is_superlative, is_unit};
use crate::world::words::stems;

#[derive(Clone, Debug, Default)]
pub struct Antecedents {
    /// What "the ones" and "the rest" are about.
    pub kind: Vec<Name>,
    /// The place of the last clause that had one, and that of this clause so far.
    place: Option<Mention>,
    own_place: Option<Mention>,
    robot: Option<Mention>,
    /// This clause has named a robot already. After a second one, "he" may be either.
    has_robot: bool,
    time: Option<f64>,
}

impl Antecedents {
    pub fn end_clause(&mut self) {
        self.place = self.own_place.take().or(self.place.take());
        self.has_robot = false;
    }
}

impl Matcher<'_> {
    /// Takes note of a mention that follows these items.
    pub fn remember(&self, known: &mut Antecedents, mention: &Mention, earlier: &[Item]) {
        let follows = |list: &str| earlier.last().is_some_and(|last| last.is(list));
        let mut clause = earlier.iter().rev().take_while(|item| !item.is(JOINTS) || item.is("without"));
        let is_shunned = clause.any(|item| item.is("without except")) || follows("from through");
        if self.are_places(mention) && !is_shunned && (known.own_place.is_none() || follows("to into onto")) {
            known.own_place = Some(mention.again());
        } else if self.are_robots(mention) && (!mention.by_type || mention.objects.len() == 1) {
            known.robot = Some(mention.again()).filter(|_| !known.has_robot);
            known.has_robot = true;
        }
    }

    /// What the item at a position comes to, if it refers to a place, a robot or a time.
    pub fn referent(
        &self,
        items: &[Item],
        at: usize,
        known: &mut Antecedents,
        choices: &mut Choices,
    ) -> Option<Vec<Item>> {
        let item = &items[at];
        let follows = |list: &str| at > 0 && items[at - 1].is(list);
        let rest = || items[at + 1..].iter().take_while(|next| !next.is(JOINTS));
        let phrase = |kind| Item::new(kind, "", item.word.span.clone());
        if let Kind::Remark(remark) = &item.kind {
            remark.mentions.iter().for_each(|mention| self.remember(known, mention, &[]));
            known.time = remark.time.or(known.time);
        }
        match item.word.text.as_str() {
            "bythen" => Some(vec![phrase(Kind::Deadline(known.time?))]),
            "it" if !(follows("in on") && at > 1 && is_at(items, at - 2, "is are not")) => None,
            "there" | "it" => {
                let exists = is_at(items, at + 1, COPULAS)
                    || is_at(items, at + 1, MODALS)
                    || is_at(items, at + 1, "be")
                    || at == 2 && items[0].is("whether");
                let place = phrase(Kind::Objects(known.place.clone().filter(|_| !exists)?));
                let mut verbs = items[..at].iter().rev().take_while(|item| !item.is(JOINTS));
                let is_now = verbs.any(|item| {
                    self.is_deed(&item.word) && !is_motion(&item.word) && item.mention().is_none()
                }) || follows(COPULAS)
                    || follows(STATIVE)
                    || follows("already not")
                    || rest().any(|next| next.is("to into onto"));
                let preposition =
                    (!follows(PREPOSITIONS)).then(|| item.as_word(if is_now { "at" } else { "to" }));
                Some(preposition.into_iter().chain([place]).collect())
            }
            // "Vacuum room 1, then bring the suitcase in"
            "in" if rest().next().is_none()
                && items[..at]
                    .iter()
                    .rev()
                    .take(4)
                    .any(|it| it.is("bring take carry move put send go goes")) =>
            {
                Some(vec![item.as_word("into"), phrase(Kind::Objects(known.place.clone()?))])
            }
            "he" | "him" | "his" | "she" | "her" | "its" => {
                let robot = known.robot.clone()?;
                let acts =
                    item.is("she") && is_at(items, at + 1, MODALS) && !rest().any(|next| next.is("be have"));
                let is_robot = item.is("he him his")
                    || acts
                    || follows("without")
                    || is_at(items, at + 1, "idle")
                    || is_at(items, at + 2, "idle");
                (is_robot != choices.next()).then(|| vec![phrase(Kind::Objects(robot))])
            }
            _ => None,
        }
    }

    /// "Everything", "everywhere", "the one", "those", "the rest".
    pub fn pro_form(&self, items: &[Item], at: usize, kind: &[Name]) -> Option<Mention> {
        let word = &items[at].word;
        let names_place =
            items.get(at + 1).is_some_and(|next| next.mention().is_some()) || is_at(items, at + 1, "it they");
        if word.is("everywhere anywhere") || word.is("wherever") && !names_place {
            return Some(Mention {
                generic: true,
                ..Mention::of_type(self.index.places.clone(), Quantity::Each)
            });
        }
        if word.is("everything nothing") {
            let all = self.vocabulary.objects.declared.iter().map(|object| object.name.clone());
            let objects = all.filter(|object| !self.vocabulary.robots.contains(object)).collect();
            let quantity = if word.is("nothing") { Quantity::No } else { Quantity::Each };
            return Some(Mention { generic: true, ..Mention::of_type(objects, quantity) });
        }
        // "Nobody goes upstairs"
        let is_alone = at > 0
            && items[at - 1].is("except avoid enter go goes going to from")
            && items.get(at + 1).is_none_or(|next| next.is(JOINTS));
        if is_alone && self.is_verb(word) && !self.is_deed(word) && !word.is_participle() {
            let such =
                self.select(&self.index.places, &items[at..=at]).ok().filter(|such| !such.is_empty())?;
            return Some(Mention::of_type(such, Quantity::Each));
        }
        // "All the porcelain"
        let is_noun = at > 0
            && items[at - 1].is("the all any")
            && items.get(at + 1).is_none_or(|next| {
                [JOINTS, PREPOSITIONS, MODALS, "go goes needs need except"].iter().any(|list| next.is(list))
            });
        let is_object = || {
            !items[..at].iter().rev().take(3).any(|item| item.is("with without has have where for is are"))
        };
        if is_noun && !self.index.has(&word.stem) && self.is_verb(word) && !self.is_deed(word) && is_object()
        {
            let all =
                Vec::from_iter(self.vocabulary.objects.declared.iter().map(|object| object.name.clone()));
            let such = self.select(&all, &items[at..=at]).ok()?;
            let is_whole =
                |frame: &Frame| frame.params.len() == 1 && frame.words.len() == 1 && frame.knows(word);
            return (!such.is_empty() && self.frames.iter().any(is_whole))
                .then(|| Mention::of_type(such, Quantity::Each));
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
            .take_while(|next| {
                !next.is(JOINTS)
                    && !next.is(COPULAS)
                    && !next.is(MODALS)
                    && (next.is("of") || !next.is(PREPOSITIONS))
            })
            .any(|next| next.mention().is_some())
            || is_at(items, at + 1, "of") && word.is("1");
        let is_determined = items[..at]
            .iter()
            .rev()
            .take(2)
            .take_while(|item| item.mention().is_none() && !item.is(JOINTS))
            .any(|item| item.is("the another any each every whichever"));
        let is_spelt =
            word.is("1") && word.span.len() > 1 && !items.get(at + 1).is_some_and(|next| is_unit(&next.word));
        let is_described = is_at(items, at + 1, "that which adjacent");
        let quantity = match word.text.as_str() {
            "ones" | "others" => Quantity::Each,
            "those" | "rest" if !has_noun || is_described => Quantity::Each,
            "any" if is_described => Quantity::Each,
            "other" if !has_noun && !is_at(items, at + 1, "1 2 3 4 ones everything") => Quantity::The(1),
            "another" if !has_noun && !is_at(items, at + 1, "1") => Quantity::Any(1),
            "1" if is_spelt && is_determined && (!has_noun || is_described) => Quantity::The(1),
            _ if is_superlative(word)
                && at > 0
                && items[at - 1].is("the")
                && items.get(at + 1).is_none_or(|next| next.is(JOINTS) || next.is("to")) =>
            {
                Quantity::The(1)
            }
            _ => return None,
        };
        // "Apart from the heavy one, bring the totes"
        let later = items[at..].iter().filter_map(Item::mention).find(|mention| mention.by_type);
        let everything = || {
            let generic = items[..at].iter().position(|item| item.is("everything"))?;
            Some(self.pro_form(items, generic, kind)?.objects)
        };
        let objects = if kind.is_empty() {
            everything().or_else(|| Some(later?.objects.clone()))?
        } else {
            kind.to_vec()
        };
        let superlative = Vec::from_iter(is_superlative(word).then(|| word.clone()));
        Some(Mention {
            other: word.is("others rest other"),
            superlative,
            ..Mention::of_type(objects, quantity)
        })
    }

    /// The objects of the type that is in an object's name, as in "tray 1", or else of its widest type.
    pub fn of_same_type(&self, objects: &[Name]) -> Vec<Name> {
        let types = &self.vocabulary.objects.types;
        let Some((first, own)) = objects.first().and_then(|first| types.get_key_value(first)) else {
            return Vec::new();
        };
        let is_robot = |object: &Name| self.vocabulary.robots.contains(object);
        let all = || {
            self.vocabulary
                .objects
                .declared
                .iter()
                .map(|object| &object.name)
                .filter(|it| is_robot(it) == is_robot(first))
        };
        let of = |kind: &Name| Vec::from_iter(all().filter(|object| types[*object].contains(kind)).cloned());
        let is_named = |kind: &Name| {
            stems(kind.as_str()).last().is_some_and(|last| stems(first.as_str()).contains(last))
        };
        let kind =
            own.iter().filter(|kind| *kind != "object").max_by_key(|kind| (is_named(kind), of(kind).len()));
        kind.map_or_else(|| all().cloned().collect(), of)
    }
}
