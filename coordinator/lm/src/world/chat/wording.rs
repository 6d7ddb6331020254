//! Holds a chat model's goals against the single words of an instruction that the grammar cannot read.
//!
//! A schema offers only what the world has. So a model that is asked for a piano, or for a tote 77, may take any tote.
//! Hence each object of a goal needs words that lead to it, and what a command is about must be in the world.

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_pddl::ast::{Condition, Term, TypedName};
use lamma_pddl::{Name, terms};

use super::arguments::numbers;
use super::prompt::Prompt;
use crate::world::WorldRequest;
use crate::world::built_in::grammar::mentions::{Mention, Sense};
use crate::world::words::words;

const DEFINITE: &str = "the this that these those my our your its their his her";
/// With these, any object of a kind will do.
const INDEFINITE: &str = "a an any some another all every each both either whichever whatever";
/// These tell one object from the others of its kind, like the words of a predicate.
const SELECTING: &str = "nearest closest nearer closer farthest furthest far near nearby next other same last \
                         most least more less own free which whose where";
/// These may follow a noun phrase that is no subject.
const AFTER_OBJECT: &str = "to into onto in on at from over with for off out up down back away please now too \
                            and or then but first before after , . :";
/// A command's verb may come after these.
const BEFORE_VERB: &str = ", . : and then but now first next also please kindly just you go";
/// What follows these tells why or when, and may speak of anything.
const REASONS: &str = "so because since as cos before after when while until if for";
const MODALS: &str = "need needs should must belong belongs";
const CONDITIONS: &str = "if unless once when";

/// A phrase for which the world has nothing.
pub struct Absent {
    pub bytes: Range<usize>,
    /// It is surely what work is about, and no remark, adverb or idiom.
    pub is_certain: bool,
}

pub struct Wording<'a> {
    request: &'a WorldRequest<'a>,
    named: &'a BTreeSet<Name>,
    mentions: &'a [Mention],
    /// In another language, only names and numbers can be checked.
    is_foreign: bool,
}

pub fn objects(goal: &Condition) -> impl Iterator<Item = &Name> {
    terms(goal).filter_map(|term| if let Term::Constant(name) = term { Some(name) } else { None })
}

fn selects(mention: &Mention) -> bool {
    mention.word.is(SELECTING) || mention.word.is_degree() || mention.word.rank().is_some()
}

impl<'a> Wording<'a> {
    pub fn new(prompt: &'a Prompt<'a>) -> Self {
        let (request, named, mentions) = (prompt.request, &prompt.named.objects, &prompt.mentions[..]);
        Wording { request, named, mentions, is_foreign: prompt.is_foreign }
    }

    /// The phrases that name nothing here. The answer has the `quantities`, which are therefore no labels.
    pub(crate) fn absent(&self, quantities: &BTreeSet<usize>) -> Vec<Absent> {
        let (mut found, mut is_reason) = (Vec::<Absent>::new(), false);
        for (at, mention) in self.mentions.iter().enumerate() {
            found.extend(self.absent_condition(at));
            is_reason = mention.word.is(REASONS) || is_reason && !mention.word.is(", .");
            if !is_reason && found.last().is_none_or(|last| last.bytes.end <= mention.bytes.start) {
                found.extend(self.absent_label(at, quantities).or_else(|| self.absent_noun(at, quantities)));
            }
        }
        found
    }

    /// "If it starts snowing". A condition about the listener is only polite.
    fn absent_condition(&self, at: usize) -> Option<Absent> {
        let first = Some(&self.mentions[at]).filter(|it| it.word.is(CONDITIONS) && !self.is_foreign)?;
        let rest = &self.mentions[at + 1..];
        let clause = &rest[..rest.iter().position(|it| it.word.is(", . then"))?];
        let is_unrelated = |it: &Mention| {
            matches!(it.sense, Sense::Known | Sense::Unknown)
                && !it.word.is("you ready possible convenient necessary")
        };
        // The lexicon has words for the weather and for guests.
        let tells_event = |it: &Mention| {
            it.sense == Sense::Unknown
                || it.word.is_a("harmless")
                || it.word.is_participle() && !it.word.is_past()
        };
        let is_absent = clause.iter().all(is_unrelated) && clause.iter().any(tells_event);
        let bytes = first.bytes.start..clause.last()?.bytes.end;
        is_absent.then_some(Absent { bytes, is_certain: true })
    }

    /// "Tote 77", and the end of "totes 1 and 77".
    fn absent_label(&self, at: usize, quantities: &BTreeSet<usize>) -> Option<Absent> {
        let is_label = |number: &Mention, next: &Mention| {
            number.word.number().is_some_and(|it| !quantities.contains(&it)) && next.word.is(AFTER_OBJECT)
        };
        let bytes = match &self.mentions[at..] {
            [
                kind @ Mention { sense: Sense::Kind(all), .. },
                number @ Mention { sense: Sense::Label(own), .. },
                next,
                ..,
            ] if is_label(number, next) && !own.iter().any(|it| all.contains(it)) => {
                kind.bytes.start..number.bytes.end
            }
            [
                Mention { sense: Sense::Name, .. },
                and,
                number @ Mention { sense: Sense::Label(own), .. },
                next,
                ..,
            ] if and.word.is(", and or") && is_label(number, next) && own.is_empty() => number.bytes.clone(),
            _ => return None,
        };
        Some(Absent { bytes, is_certain: true })
    }

    /// "The grand piano", "pallet 2", "champagne".
    fn absent_noun(&self, at: usize, quantities: &BTreeSet<usize>) -> Option<Absent> {
        let first = &self.mentions[at];
        let is_determined =
            first.word.is(DEFINITE) || first.word.is(INDEFINITE) || first.word.number().is_some();
        let is_object = self.is_object(at);
        if self.is_foreign || first.sense == Sense::Name || !is_determined && !is_object {
            return None;
        }
        let start = at + usize::from(is_determined);
        let is_inside = |it: &&Mention| {
            !it.word.is(AFTER_OBJECT) && !it.word.is_a("function") && !it.word.is_a("boundary")
        };
        let length = self.mentions[start..].iter().take_while(is_inside).count();
        // A subject ends at its verb.
        let is_verb = |it: &Mention| it.is_verb && it.sense == Sense::Known || it.word.is(MODALS);
        let length = (1..length).find(|at| is_verb(&self.mentions[start + at])).unwrap_or(length);
        let phrase = &self.mentions[start..start + length];
        let (head, is_labelled) = match phrase {
            [.., head, last] if last.word.number().is_some_and(|it| !quantities.contains(&it)) => {
                (head, !last.word.is_one())
            }
            _ => (phrase.last()?, false),
        };
        let is_of_world = |it: &Mention| match it.sense {
            Sense::Name | Sense::Kind(_) | Sense::Pronoun(_) => true,
            Sense::Label(_) => it.word.number().is_none(),
            _ => it.word.is_one(),
        };
        let next = self.mentions.get(start + length)?;
        // In "a couple of totes", the noun is yet to come.
        let is_measure = next.word.is("of")
            && self.mentions[start + length..]
                .iter()
                .skip(1)
                .find(|it| !it.word.is(DEFINITE))
                .is_some_and(is_of_world);
        let is_adverb = !is_determined && head.word.text.ends_with("ly");
        if head.sense != Sense::Unknown || phrase.iter().any(is_of_world) || is_measure || is_adverb {
            return None;
        }
        let is_certain =
            is_object && (is_determined || is_labelled) && (next.word.is(AFTER_OBJECT) || next.word.is("of"));
        Some(Absent { bytes: first.bytes.start..phrase[length - 1].bytes.end, is_certain })
    }

    /// Whether the object or the destination of a command may begin here.
    fn is_object(&self, at: usize) -> bool {
        let (is_thing, own) =
            (|it: &Mention| matches!(it.sense, Sense::Name | Sense::Kind(_)), &self.mentions[at]);
        match &self.mentions[..at] {
            [] => false,
            // A verb may follow "and" or "to" too.
            [.., last]
                if last.word.is("and to") && own.sense == Sense::Unknown && !self.is_before_number(at) =>
            {
                self.mentions.get(at + 1).is_some_and(|next| next.word.is(", . to")) && last.word.is("to")
            }
            [.., last] if last.word.is("to into onto") => true,
            // "Put the owl in a cage"
            [before @ .., thing, last] if last.word.is("in on") && is_thing(thing) => {
                before.iter().rfind(|it| !it.word.is(DEFINITE)).is_some_and(|verb| verb.word.is_a("move"))
            }
            [.., thing, and] if and.word.is("and") => is_thing(thing),
            [.., verb, particle] if particle.word.is("up out off") => verb.is_verb,
            [.., last] => last.is_verb || self.is_first_word(at - 1) && last.sense == Sense::Unknown,
        }
    }

    fn is_before_number(&self, at: usize) -> bool {
        self.mentions
            .get(at + 1)
            .is_some_and(|next| matches!(next.sense, Sense::Label(_)) && next.word.number().is_some())
    }

    /// Whether a clause begins like a command, perhaps with an unknown verb: "nourish the goat".
    pub(crate) fn has_imperative(&self) -> bool {
        self.mentions.windows(2).enumerate().any(|(at, pair)| {
            let next = &pair[1];
            let has_object = next.word.is(DEFINITE)
                || next.word.is(INDEFINITE)
                || next.word.is_a("particle")
                || next.sense == Sense::Name;
            let is_verb = pair[0].is_verb
                || pair[0].word.is("do no")
                || pair[0].sense == Sense::Unknown && has_object && !next.word.is("all");
            is_verb && self.is_first_word(at)
        })
    }

    /// Whether a word stands where a command has its verb.
    fn is_first_word(&self, at: usize) -> bool {
        self.mentions[..at].last().is_none_or(|last| last.word.is(BEFORE_VERB))
    }

    /// The first goal with an object that no words lead to. Objects are taken as implied only if `may_imply`: beside an
    /// absent one, they may stand in for that.
    pub(crate) fn unsupported<'g>(&self, goals: &[&'g Condition], may_imply: bool) -> Option<&'g Condition> {
        // "Do the same with the other one"
        if !self.is_foreign && self.mentions.iter().all(|it| it.sense == Sense::Known) {
            return goals.iter().copied().find(|goal| objects(goal).any(|it| !self.is_alone(it)));
        }
        let all = BTreeSet::from_iter(goals.iter().flat_map(|goal| objects(goal)));
        let mut meant = self.labelled(&all);
        meant.extend(self.named);
        let covered = self.covered();
        let is_said =
            |object: &Name| meant.contains(object) || covered.contains(object) || self.is_translated(object);
        let anchors = BTreeSet::from_iter(all.into_iter().filter(|it| is_said(it)).chain(self.named));
        let implied =
            if may_imply && !self.is_foreign { self.implied(&anchors, goals) } else { BTreeSet::new() };
        let is_supported = |object: &Name| is_said(object) || implied.contains(object);
        let has_support = |goal: &Condition| {
            let variables = if let Condition::Exists(variables, _) = goal { &variables[..] } else { &[] };
            let has_value = |variable: &TypedName| {
                let mut values = self.request.vocabulary.values(variable);
                // "Bring tote 2" names no tote but that.
                values.any(|it| is_supported(it) && (!self.named.contains(it) || self.is_alone(it)))
            };
            objects(goal).all(is_supported) && variables.iter().all(has_value)
        };
        goals.iter().copied().find(|goal| !has_support(goal))
    }

    /// Whether unknown words may stand for the objects of a single goal that are not named: "the big pot" for a cauldron. An
    /// object that is only numbered has no other words.
    pub(crate) fn may_paraphrase(&self, goals: &[&Condition]) -> bool {
        let [goal @ (Condition::Atom(_) | Condition::Not(_))] = goals else { return false };
        let all = BTreeSet::from_iter(objects(goal));
        let labelled = self.labelled(&all);
        let unnamed =
            Vec::from_iter(all.into_iter().filter(|it| !self.named.contains(*it) && !labelled.contains(it)));
        let has_other_names = |object: &&Name| {
            // "The prop" is any of several.
            let has_kind =
                self.mentions.iter().any(|it| matches!(&it.sense, Sense::Kind(all) if all.contains(object)));
            !has_kind && self.request.vocabulary.spellings(object).any(|it| numbers(it).is_empty())
        };
        let mut absent = self.absent(&BTreeSet::new());
        absent.retain(|it| it.is_certain);
        let is_noun = |it: &Absent| {
            words(&self.request.instruction[it.bytes.clone()])
                .iter()
                .all(|word| word.number().is_none() && !word.is(CONDITIONS))
        };
        let unknown = self.mentions.iter().skip(1).filter(|it| it.sense == Sense::Unknown).count();
        // "… and polish the statue" is further work.
        let joint = self.mentions.iter().find(|it| it.word.is("and then also , ."));
        absent.len() <= unnamed.len()
            && unnamed.len() <= unknown
            && absent.iter().all(|it| joint.is_none_or(|joint| it.bytes.start < joint.bytes.start))
            && unnamed.iter().all(has_other_names)
            && absent.iter().all(is_noun)
    }

    /// Those of some objects whose number or word is said. One number stands for one object.
    fn labelled<'o>(&self, objects: &BTreeSet<&'o Name>) -> BTreeSet<&'o Name> {
        let mut found = BTreeSet::new();
        for (at, mention) in self.mentions.iter().enumerate() {
            let Sense::Label(own) = &mention.sense else { continue };
            let mut fitting =
                objects.iter().copied().filter(|it| own.contains(it) && !self.named.contains(*it));
            if mention.word.number().is_none() {
                found.extend(fitting);
                continue;
            }
            let kind = self.mentions[..at].last().map(|last| &last.sense);
            let fits = |it: &&Name| match kind {
                Some(Sense::Kind(all)) => all.contains(it),
                Some(Sense::Unknown) => self.is_foreign || self.is_first_word(at - 1),
                _ => true,
            };
            let object = fitting.find(|it| fits(it) && !found.contains(it));
            found.extend(object);
        }
        found
    }

    /// The objects that are meant by their kind or by a description: "a tote", "the totes", "the heavy one".
    fn covered(&self) -> BTreeSet<&Name> {
        let vocabulary = self.request.vocabulary;
        let is_selected = self.mentions.iter().any(selects);
        let mut found = BTreeSet::new();
        for (at, mention) in self.mentions.iter().enumerate() {
            match &mention.sense {
                Sense::Pronoun(objects) => found.extend(objects),
                Sense::Kind(objects) if is_selected || self.is_open(at) => found.extend(objects),
                Sense::Property(params) if !self.is_first_word(at) => {
                    found.extend(params.iter().flat_map(|it| vocabulary.values(it)))
                }
                _ if is_selected && mention.word.is_one() => found.extend(vocabulary.objects.types.keys()),
                _ => {}
            }
        }
        found
    }

    /// Whether a kind stands for any of its objects, or for all. "The tote" and "a red tote" do not.
    fn is_open(&self, at: usize) -> bool {
        let is_determiner =
            |it: &Mention| it.word.is(DEFINITE) || it.word.is(INDEFINITE) || it.word.number().is_some();
        let is_plural = self.mentions[at].word.is_plural() || self.mentions[at].word.is_a("invariant");
        match &self.mentions[..at] {
            _ if self.is_before_number(at) && !is_plural => false,
            [.., first, last] if last.sense == Sense::Unknown && is_determiner(first) => false,
            before => {
                let determiner = before.iter().rev().take(3).find(|it| is_determiner(it));
                is_plural || determiner.is_none_or(|it| !it.word.is(DEFINITE))
            }
        }
    }

    /// What is left unsaid because it goes without saying: the robots, the only object of a type, and what a fact
    /// connects with the `anchors`, such as the totes in a bay. A goal that holds already connects nothing.
    fn implied(&self, anchors: &BTreeSet<&Name>, goals: &[&Condition]) -> BTreeSet<&'a Name> {
        let WorldRequest { vocabulary, facts, .. } = self.request;
        // "The far end" may be anything.
        if self.mentions.windows(2).any(|pair| pair[0].word.is(DEFINITE) && selects(&pair[1])) {
            return vocabulary.objects.types.keys().collect();
        }
        let wanted = BTreeSet::from_iter(goals.iter().map(ToString::to_string));
        let connecting = facts.iter().filter(|fact| {
            fact.args.iter().any(|it| anchors.contains(it)) && !wanted.contains(&fact.to_string())
        });
        let single = goals.iter().flat_map(|goal| objects(goal)).filter(|it| self.is_alone(it));
        let single = single.filter_map(|it| Some(vocabulary.objects.types.get_key_value(it)?.0));
        connecting.flat_map(|fact| &fact.args).chain(&vocabulary.robots).chain(single).collect()
    }

    fn is_alone(&self, object: &Name) -> bool {
        let types = &self.request.vocabulary.objects.types;
        types.values().filter(|own| Some(*own) == types.get(object)).nth(1).is_none()
    }

    /// A name that is a word has another one in another language, which only the model knows.
    fn is_translated(&self, object: &Name) -> bool {
        self.is_foreign && self.request.vocabulary.spellings(object).any(|it| numbers(it).is_empty())
    }
}
