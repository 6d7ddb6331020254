//! Words that a world does not know, in places where the construction tells what they can be: who wishes ("the skipper
//! wants …"), for whom ("… for the night shift"), a part ("Marlin's hull"), and a manner of moving ("pop it into bay 2").

use lamma_pddl::ast::{Signature, TypedName};

use super::context::Matcher;
use super::items::{Item, Kind, Mention, Quantity, is_at};
use super::lexicon::{DETERMINERS, FILLERS, JOINTS, MODALS, PREPOSITIONS, PRONOUNS, is_content, is_motion};
use super::measures::{is_superlative, is_unit};
use crate::world::effects::is_static;
use crate::world::words::{Word, stems};

const WISHING: &str = "wants want needs need like likes asks asked says said expects requires insists requests asking insisting wanting";
/// Beside the domain's name, they stand for the whole world.
const PREMISES: &str = "building site premises house fleet team place";
/// They take "to" and move nothing.
const NOT_MOVING: &str = "connect link join attach tie bolt chain weld glue fasten secure strap moor anchor plug couple \
    show compare convert change turn transform rename book sell lend rent allocate reassign point face match mention \
    introduce describe explain email text phone radio limit restrict cap confine ban forbid deny refuse cancel stop \
    prevent block close lock break smash crash ram cut split divide merge mix swap exchange copy assume pretend imagine";

impl Matcher<'_> {
    pub fn take_asides(&self, items: &mut Vec<Item>, notes: &mut Vec<String>) {
        let mut start = 0;
        while start < items.len() {
            let end = start + items[start..].iter().take_while(|item| !item.is(JOINTS)).count();
            let mut clause = items[start..end].to_vec();
            self.drop_wisher(&mut clause);
            notes.extend(self.drop_purpose(&mut clause));
            self.drop_parts(&mut clause);
            self.quantify(&mut clause);
            notes.extend(self.read_unknown_verb(&mut clause));
            let next = start + clause.len() + 1;
            items.splice(start..end, clause);
            start = next;
        }
    }

    /// "The skipper wants …", "the guest in room 2 needs …"
    fn drop_wisher(&self, clause: &mut Vec<Item>) {
        let Some(verb) = clause.iter().position(|item| item.is(WISHING)) else { return };
        let (wisher, wish) = clause.split_at(verb);
        let is_place = |item: &Item| item.mention().is_some_and(|mention| self.are_places(mention));
        let place = wisher
            .iter()
            .position(is_place)
            .filter(|at| *at > 0 && wisher[..*at].iter().any(|it| it.is("in at on")));
        let is_person = |(at, item): (usize, &Item)| {
            self.is_foreign(&item.word)
                || item.is(FILLERS)
                || item.is("the what in at on her his")
                || Some(at) == place
// "The head brewer", "the yard manager"
|| at > 0 && (is_motion(&item.word) || item.mention().is_some()) && wisher[at - 1].is("the our") && wisher.get(at + 1).is_some_and(|next| self.is_foreign(&next.word))
        };
        // In "the crate needs moving to bay 2", the unknown word is what the clause is about.
        let mut objects = wish[1..]
            .iter()
            .take_while(|item| !item.is("in at on into from") && !item.word.text.ends_with("ing"));
        let has_object = objects.any(|item| item.mention().is_some() || item.is("everything it them"))
            && (!is_at(wish, 1, "to") || wish[0].is("says said"));
        let is_unknown = wisher.iter().any(|item| self.is_foreign(&item.word) || item.is("what"));
        if is_unknown && has_object && wisher.iter().enumerate().all(is_person) {
            let place = place.filter(|_| !wish.iter().any(is_place)).map(|at| clause[at].clone());
            let wants = clause[verb].as_word("wants");
            clause.splice(..=verb, place.into_iter().chain([wants]));
        }
    }

    /// "… for the night shift". After a plural or a type it would say which are meant.
    fn drop_purpose(&self, clause: &mut Vec<Item>) -> Option<String> {
        let at = clause.iter().rposition(|item| item.is("for"))?;
        let is_part = |item: &&Item| {
            (self.is_foreign(&item.word) || is_motion(&item.word) && !item.word.is_participle())
                && !is_unit(&item.word)
                || item.is("the a an our my her his him them their this s next")
        };
        let end = at + 1 + clause[at + 1..].iter().take_while(is_part).count();
        let before = &clause[..at];
        let is_counted = before.len() > 1 && before[before.len() - 2].is("a an 1 2 3 4 5");
        let describes = before.last().is_none_or(|last| {
            last.mention().is_some_and(|it| it.by_type) && !is_counted || last.is("ones 1 everything")
        });
        let says_something =
            clause[at + 1..end].iter().any(|item| self.is_foreign(&item.word) || item.is("her him them"));
        if describes || !says_something || end < clause.len() && !is_at(clause, end, "please within by first")
        {
            return None;
        }
        let start = at
            - usize::from(is_at(clause, at - 1, "ready") && self.is_foreign(&clause[at - 1].word) && at > 2);
        let said = Vec::from_iter(clause.drain(start..end).map(|item| item.word.text));
        Some(format!("\"{}\" asks for nothing", said.join(" ")))
    }

    /// "Marlin's hull" where the domain's comments speak of hulls, "every boat in the boatyard", "the whole hotel".
    fn drop_parts(&self, clause: &mut Vec<Item>) {
        let is_commented =
            |word: &Word| self.vocabulary.comments.values().any(|text| stems(text).contains(&word.stem));
        let is_world = |item: &Item| {
            let is_it = |own: &String| own.ends_with(&item.word.stem) && item.word.stem.len() > 3;
            item.is(PREMISES)
                || self.is_foreign(&item.word)
                    && stems(self.vocabulary.domain.name.as_str()).iter().any(is_it)
        };
        for at in (0..clause.len()).rev() {
            match clause.get(at..).unwrap_or_default() {
                [owner, s, part, ..]
                    if owner.mention().is_some()
                        && s.is("s")
                        && self.is_foreign(&part.word)
                        && is_commented(&part.word) =>
                {
                    clause.drain(at + 1..at + 3);
                }
                [the, part, of, ..]
                    if the.is("the")
                        && of.is("of")
                        && self.is_foreign(&part.word)
                        && is_commented(&part.word) =>
                {
                    clause.drain(at..at + 3);
                }
                [within, the, world, ..]
                    if within.is("in of on")
                        && the.is("the this our")
                        && is_world(world)
                        && at > 0
                        && (clause[at - 1].mention().is_some_and(|it| it.by_type)
                            || clause[at - 1].is("everything")) =>
                {
                    clause.drain(at..at + 3);
                }
                [the, whole, world, ..]
                    if the.is("the")
                        && whole.is("whole entire")
                        && (is_world(world) || world.word.stem == "plac") =>
                {
                    let all = whole.as_word("everywhere");
                    clause.splice(at..at + 3, [all]);
                }
                // "Anything drawing over 400 watts"
                [noun, verb, by, number, unit, ..]
                    if (noun.mention().is_some_and(|it| it.by_type) || noun.is("that which everything"))
                        && self.is_foreign(&verb.word)
                        && (verb.word.is_plural() || verb.word.text.ends_with("ing"))
                        && !verb.word.is_form_of("lack miss lose waste")
                        && by.is("over under above below atleast atmost")
                        && number.word.value().is_some()
                        && is_unit(&unit.word) =>
                {
                    clause.remove(at + 1);
                }
                // "All commissioned work"
                [all, such, noun, ..]
                    if all.is("all any the")
                        && self.is_verb(&such.word)
                        && !self.is_deed(&such.word)
                        && noun.is("work ware goods stock kit gear")
                        && self.is_foreign(&noun.word) =>
                {
                    clause.remove(at + 2);
                }
                // "Is a heavy job"
                [is, a, such, noun]
                    if is.is("is")
                        && a.is("a an")
                        && self.is_verb(&such.word)
                        && self.is_foreign(&noun.word) =>
                {
                    clause.pop();
                }
                // "The mud" on what is `muddy`
                [the, noun, ..] if the.is("the any no of some") && self.is_foreign(&noun.word) => {
                    let text = &noun.word.text;
                    let endings = ["y".to_owned(), format!("{}y", text.chars().last().unwrap_or('y'))];
                    let mut adjectives = endings
                        .iter()
                        .map(|ending| noun.as_word(&format!("{}{ending}", text.trim_end_matches('e'))));
                    if let Some(adjective) = adjectives.find(|it| self.index.is_own(&it.word)) {
                        clause[at + 1] = adjective;
                    }
                }
                _ => {}
            }
        }
    }

    /// "All the lights", "any gate that is open", where the noun is a word of a predicate or a function: it stands for the
    /// objects that these can be about.
    fn quantify(&self, clause: &mut [Item]) {
        let end = clause.iter().position(|item| item.is("except")).unwrap_or(clause.len());
        let is_object = |item: &Item| {
            item.mention().is_some_and(|it| !self.are_robots(it)) || item.is("everywhere everything anywhere")
        };
        let is_quantified = |at: &usize| {
            let before = clause[..*at].iter().rev().take(2).any(|item| {
                item.is("all every each any both neither whichever no") || is_superlative(&item.word)
            });
            before && !clause[at - 1].is("s")
                || is_at(clause, at + 1, "that which") && clause[at - 1].is("the")
        };
        let is_noun = |at: &usize| {
            let word = &clause[*at].word;
            self.index.is_own(word)
                && !word.text.is_empty()
                && !word.is_participle()
                && clause[at - 1].mention().is_none()
                && clause.get(at + 1).is_none_or(|next| next.mention().is_none())
        };
        let Some(at) = (1..end).filter(is_noun).rfind(is_quantified) else { return };
        let is_subject = |item: &Item| item.mention().is_some() || item.is(PRONOUNS);
        let is_owned = clause[..at].iter().any(|item| item.is("with has have whose"))
            && clause[..at].iter().any(is_subject);
        if is_owned
            || clause[..end].iter().any(is_object)
            || clause[at - 1].is("no any") && clause[..at].iter().any(is_subject)
        {
            return;
        }
        let (domain, noun) = (&self.vocabulary.domain, clause[at].word.clone());
        let has_noun = |it: &&Signature| {
            let own = stems(it.name.as_str());
            it.params.len() == 1
                && own.contains(&noun.stem)
                && (own.len() > 1 || domain.functions.contains(it))
        };
        let owner = domain.predicates.iter().chain(&domain.functions).find(has_noun);
        if let Some(owner) = owner {
            let quantity = if noun.is_plural() { Quantity::Each } else { Quantity::The(1) };
            let mention =
                Mention::of_type(self.vocabulary.values(&owner.params[0]).cloned().collect(), quantity);
            clause[at] =
                Item::new(Kind::Objects(Mention { generic: true, ..mention }), &noun.stem, noun.span);
        }
    }

    /// "VERB it to a place" moves it, "VERB it to 50" changes a number, and "VERB it open" opens it, whatever the verb: in
    /// English the construction has that meaning (Goldberg, "Constructions", 1995). It counts only if the world relates the
    /// two in no other way.
    fn read_unknown_verb(&self, clause: &mut [Item]) -> Option<String> {
        let is_lead = |item: &&Item| {
            item.is(FILLERS) && !item.is(DETERMINERS)
                || item.is(MODALS)
                || item.is("to")
                || item.mention().is_some_and(|it| self.are_robots(it))
        };
        let at = clause.iter().take_while(is_lead).count();
        let (verb, rest) = clause.get(at..)?.split_first()?;
        let word = &verb.word;
        if !self.is_foreign(word)
            || word.is_form_of(NOT_MOVING)
            || word.is_participle()
            || word.text.starts_with("un")
        {
            return None;
        }
        let result = rest
            .iter()
            .position(|item| item.is("open shut closed"))
            .filter(|at| *at > 0 && !rest[at - 1].is(DETERMINERS));
        let to = result.or(rest.iter().rposition(|item| item.is("to into onto")))?;
        let first = rest.iter().find(|item| {
            is_content(&item.word)
                || item.mention().is_some()
                || item.is(DETERMINERS)
                || item.is(PREPOSITIONS)
        })?;
        let is_named = first.mention().is_some_and(|it| !it.by_type);
        if !(is_named
            || first.is(DETERMINERS)
            || first.is(PRONOUNS)
            || first.is("everything")
            || first.word.number().is_some())
        {
            return None;
        }
        let thing = rest[..to].iter().find_map(Item::mention);
        let plain = match rest[to..].iter().find_map(Item::mention) {
            _ if result.is_some() => "get",
            Some(place) => {
                let fits = |mention: &Mention, param: &TypedName| {
                    mention.objects.iter().any(|it| self.vocabulary.fits(it, param))
                };
                let relates = |p: &&Signature| matches!(&p.params[..], [one, other] if thing.is_none_or(|it| fits(it, one)) && fits(place, other) && one.types != other.types);
                let is_place = |name| self.frames.iter().any(|frame| frame.is_place() && frame.name == name);
                let mut related = self.vocabulary.domain.predicates.iter().filter(relates);
                let is_sole =
                    related.all(|p| is_place(p.name.clone()) || is_static(&self.vocabulary.domain, &p.name));
                (self.are_places(place) && is_sole).then_some("move")?
            }
            None => rest[to..].iter().any(|item| item.word.value().is_some()).then_some("bring")?,
        };
        let note = format!("\"{}\" is \"{plain}\"", word.text);
        clause[at] = verb.as_word(plain);
        Some(note)
    }
}
