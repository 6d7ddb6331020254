//! Tests on the current state: what an adjective, a relative clause or a condition says of an object.

use lamma_pddl::Name;
use lamma_pddl::ast::{GroundAtom, Signature, Term};

use super::binding::only;
use super::clauses::Clause;
use super::context::Matcher;
use super::frames::{Fit, Frame, Source};
use super::items::{Item, Mention, Quantity, Unread, is_at};
use super::lexicon::{PRONOUNS, STATIVE, is_akin, is_content};
use super::measures::direction;
use crate::world::words::{Word, words};

/// The subject is the place, not the thing in it.
const CONTAINING: &str = "with has have contain hold house";

impl Matcher<'_> {
    /// The objects of which a phrase is true.
    pub fn select(&self, objects: &[Name], phrase: &[Item]) -> Result<Vec<Name>, Unread> {
        if let Some(at) = phrase.iter().position(|item| item.is("and or but")) {
            let (one, other) =
                (self.select(objects, &phrase[..at])?, self.select(objects, &phrase[at + 1..])?);
            let both = phrase[at].is("and but");
            if phrase[at + 1..].iter().any(|item| item.is(if both { "or" } else { "and" })) {
                return Err("it has both \"and\" and \"or\"".to_owned());
            }
            // "Not wet or dirty" is neither.
            let is_neither = !both && phrase[..at].iter().any(|item| item.is("not"));
            let is_meant = |it: &&Name| match (one.contains(it), other.contains(it)) {
                (one, other) if is_neither => one && !other,
                (one, other) if both => one && other,
                (one, other) => one || other,
            };
            return Ok(objects.iter().filter(is_meant).cloned().collect());
        }
        let property = Property::new(self, phrase)?;
        let tested = Vec::from_iter(objects.iter().map(|object| property.holds(Some(object))));
        // Of objects of several types, it may apply to some only.
        if let Some(Err(why)) = tested.first().filter(|_| tested.iter().all(Result::is_err)) {
            return Err(why.clone());
        }
        Ok(objects
            .iter()
            .zip(tested)
            .filter(|(_, holds)| *holds == Ok(true))
            .map(|(it, _)| it.clone())
            .collect())
    }

    /// The same for objects that `noun` names. In "the gates that are open", it may be a word of the predicate.
    pub fn select_as(&self, objects: &[Name], phrase: &[Item], noun: &Item) -> Result<Vec<Name>, Unread> {
        let noun = noun.as_word(&noun.word.stem);
        self.select(objects, phrase).or_else(|why| {
            match self.index.is_own(&noun.word) && !self.index.has(&noun.word.stem) {
                true => self.select(objects, &[std::slice::from_ref(&noun), phrase].concat()),
                false => Err(why),
            }
        })
    }

    /// Whether a condition holds. `topic` is what a pronoun stands for, and becomes what the condition is about.
    pub fn truth(&self, items: &[Item], topic: &mut Option<Mention>) -> Result<bool, Unread> {
        if let Some(at) = items.iter().rposition(|item| item.is("and or")) {
            let both = items[at].is("and");
            if items[..at].iter().any(|item| item.is(if both { "or" } else { "and" })) {
                return Err("it has both \"and\" and \"or\"".to_owned());
            }
            let one = self.truth(&items[..at], topic)?;
            let own = &items[at + 1..];
            let shared = [&[items[at].as_word("it")], own].concat();
            // In "if it is heavy and sealed" the second part is not about any object that is sealed.
            let has_subject = own.iter().any(|item| item.mention().is_some() || item.is(PRONOUNS));
            let (likelier, other) = if has_subject { (own, &shared[..]) } else { (&shared[..], own) };
            let other = self
                .truth(likelier, &mut topic.clone())
                .or_else(|_| self.truth(other, &mut topic.clone()))?;
            return Ok(if both { one && other } else { one || other });
        }
        let Some(at) = items.iter().position(|item| item.mention().is_some() || item.is(PRONOUNS)) else {
            return Property::new(self, items)?.holds(None);
        };
        let subject = items[at].mention().or(topic.as_ref()).ok_or("it is not clear what \"it\" is")?.clone();
        let phrase = [&items[..at], &items[at + 1..]].concat();
        let exists = items[..at].iter().any(|item| item.is("there"));
        let is_bare = !phrase
            .iter()
            .any(|item| item.word.text.is_empty() || is_content(&item.word) && !item.is(STATIVE));
        let such = if exists && is_bare {
            subject.objects.clone()
        } else {
            self.select_as(&subject.objects, &phrase, &items[at])?
        };
        let (count, all) = (such.len(), subject.objects.len());
        let holds = match subject.quantity {
            Quantity::No => count == 0,
            Quantity::Any(least) => count >= least,
            _ if exists => count > 0,
            Quantity::The(meant) if meant != all => return Err("say which one".to_owned()),
            Quantity::Each | Quantity::The(_) if items[at].mention().is_some() || count == 0 => count == all,
            _ if count == all => true,
            _ => return Err("it holds of some of them only".to_owned()),
        };
        let is_witness = count > 0 && (exists || matches!(subject.quantity, Quantity::Any(_)));
        *topic = Some(Mention::new(if is_witness { such } else { subject.objects }, Quantity::Each));
        Ok(holds)
    }

    /// "The heaviest crate", "the two robots with the lowest charge".
    pub fn extremes(&self, mention: &Mention) -> Result<Vec<Name>, Unread> {
        let said = &mention.superlative;
        // The least cold is the warmest.
        let quality = said.iter().filter(|word| !word.is("most least")).find_map(direction).unwrap_or(true);
        let sign = if quality != said.iter().any(|word| word.is("least")) { -1.0 } else { 1.0 };
        let value =
            |object: &Name| Ok((sign * self.value(&self.term(said, &[object], true)?)?, object.clone()));
        let mut ranked = mention.objects.iter().map(value).collect::<Result<Vec<_>, Unread>>()?;
        ranked.sort_by(|a, b| a.0.total_cmp(&b.0));
        let (Quantity::The(count) | Quantity::Any(count)) = mention.quantity else {
            return Err("say how many are meant".to_owned());
        };
        match ranked.get(count.saturating_sub(1)..=count) {
            Some([last, next]) if last.0 == next.0 => {
                Err(format!("{} and {} are equal in that", last.1, next.1))
            }
            _ => Ok(ranked.into_iter().take(count).map(|(_, object)| object).collect()),
        }
    }
}

/// A phrase without its subject.
struct Property<'m> {
    matcher: &'m Matcher<'m>,
    clause: Clause,
    fits: Vec<Fit<'m>>,
}

impl<'m> Property<'m> {
    fn new(matcher: &'m Matcher<'m>, phrase: &[Item]) -> Result<Self, Unread> {
        // "That has a tote in it"
        let ends_in_pronoun = phrase.len() > 2
            && is_at(phrase, phrase.len() - 1, "it them her him")
            && is_at(phrase, phrase.len() - 2, "in on inside");
        let mut clause = Clause::of(&phrase[..phrase.len() - 2 * usize::from(ends_in_pronoun)])?;
        // "Where there is a tote"
        if clause.has("where that") && phrase.windows(2).any(|two| two[0].is("there") && two[1].is("is are"))
        {
            clause.words.push(Word::new("has", clause.span.clone()));
        }
        let is_idle = |word: &Word| word.is(STATIVE) && !matcher.is_verb(word);
        clause.words.retain(|word| !is_idle(word));
        // What needs washing is not washed.
        clause.negated ^= clause.has("need needs must require requires") && clause.amount.is_none();
        if clause.arguments.len() > 1 || clause.deadline.is_some() {
            return Err("the description names too much".to_owned());
        }
        let is_participle = clause.words.iter().any(|word| word.is_past() || word.text.ends_with("ing"));
        let names_effect = |frame: &Frame| {
            words(frame.literals[0].0.predicate.as_str())
                .iter()
                .any(|own| clause.words.iter().any(|word| is_akin(own, word)))
        };
        let frames = matcher.frames.iter().filter(|frame| !frame.is_place() && frame.literals.len() == 1);
        let frames = frames.filter(|frame| {
            frame.literals[0].0.predicate == frame.name
                || frame.source == Source::Action && (is_participle || names_effect(frame))
        });
        let fits = frames.filter_map(|frame| frame.fit(&clause, &|word| matcher.is_verb(word))).collect();
        Ok(Property { matcher, clause, fits })
    }

    fn holds(&self, subject: Option<&Name>) -> Result<bool, Unread> {
        let Some(other) = self.clause.arguments.first().map(|argument| &argument.mention) else {
            return Ok(self.test(&Vec::from_iter(subject))? != self.clause.negated);
        };
        let related = Vec::from_iter(
            other.objects.iter().map(|it| self.test(&Vec::from_iter(subject.into_iter().chain([it])))),
        );
        if let Some(Err(why)) = related.first().filter(|_| related.iter().all(Result::is_err)) {
            return Err(why.clone());
        }
        let least = match other.quantity {
            Quantity::Any(count) => count,
            Quantity::The(count) if count != other.objects.len() => return Err("say which one".to_owned()),
            _ => 1,
        };
        Ok((related.iter().filter(|holds| **holds == Ok(true)).count() >= least) != self.clause.negated)
    }

    fn test(&self, objects: &[&Name]) -> Result<bool, Unread> {
        let Self { matcher, clause, fits } = self;
        if let Some(amount) = &clause.amount {
            return matcher.amounts_to(clause, amount, objects);
        }
        let mut readings = Vec::new();
        for fit in fits {
            let (atom, set) = &fit.frame.literals[0];
            for places in matcher.bindings(&fit.frame.params, objects) {
                let bound = |term: &_| {
                    let is_it = |at: &usize| *term == Term::Variable(fit.frame.params[*at].name.clone());
                    places.iter().position(is_it).map(|n| objects[n])
                };
                let pattern: Vec<Option<&Name>> = atom.args.iter().map(bound).collect();
                let open = pattern.iter().filter(|object| object.is_none()).count();
                if pattern.len() - open == objects.len() {
                    let rank = (fit.loose, open, fit.frame.source, places.is_sorted() == clause.has("by"));
                    readings.push((rank, &atom.predicate, pattern, *set == fit.wanted));
                }
            }
        }
        readings.sort_by_key(|reading| reading.0);
        match &readings[..] {
            [one, other, ..] if one.0 == other.0 && one.1 != other.1 => {
                Err(format!("it may be about `{}` or `{}`", one.1, other.1))
            }
            [(_, predicate, pattern, wanted), ..] => Ok(self.matches(predicate, pattern)? == *wanted),
            [] => self.relation(objects).or_else(|why| matcher.has_some(clause, objects).ok_or(why)),
        }
    }

    fn matches(&self, predicate: &Name, pattern: &[Option<&Name>]) -> Result<bool, Unread> {
        if self.matcher.vocabulary.domain.axioms.iter().any(|axiom| axiom.head.name == *predicate) {
            return Err(format!("`{predicate}` is derived, and is not evaluated in descriptions"));
        }
        if let Some(args) = pattern.iter().map(|object| object.cloned()).collect() {
            return Ok(self.matcher.facts.contains(&GroundAtom { predicate: predicate.clone(), args }));
        }
        let agrees = |fact: &GroundAtom| {
            fact.args.iter().zip(pattern).all(|(own, meant)| meant.is_none_or(|it| it == own))
        };
        Ok(self.matcher.facts_of(predicate).any(agrees))
    }

    /// "In bay 2", "with a tote", "for ward 3": the relation follows from the types.
    fn relation(&self, objects: &[&Name]) -> Result<bool, Unread> {
        let Self { matcher, clause, .. } = self;
        let is_plain = |word: &Word| {
            !is_content(word) || word.is(STATIVE) || word.is_form_of(CONTAINING) || word.is("off")
        };
        if let Some(word) = clause.words.iter().find(|word| !is_plain(word)) {
            return Err(format!("nothing in this world matches \"{}\" here", word.text));
        }
        let contains = clause.words.iter().any(|word| word.is_form_of(CONTAINING));
        let &[subject, other] = objects else { return Err("the description says nothing".to_owned()) };
        let has_preposition =
            clause.arguments.iter().any(|it| !it.preposition.is_empty()) || clause.has("in on at");
        // "Is a heavy tote"
        if !contains
            && !has_preposition
            && clause.has("is are")
            && clause.arguments.iter().all(|it| it.mention.by_type)
        {
            return Ok(subject == other);
        }
        if !contains && !clause.has("in on at inside aboard from off of for") {
            return Err("the description has no preposition".to_owned());
        }
        let fits = |p: &Signature, pair: [&Name; 2]| {
            p.params.len() == 2
                && pair.iter().zip(&p.params).all(|(it, param)| matcher.vocabulary.fits(it, param))
        };
        let is_location =
            |p: &Signature| matcher.frames.iter().any(|f| f.name == p.name && f.source == Source::Location);
        let predicates = || matcher.vocabulary.domain.predicates.iter();
        let pair = if contains { [other, subject] } else { [subject, other] };
        let locations = Vec::from_iter(predicates().filter(|p| is_location(p) && fits(p, pair)));
        if !locations.is_empty() && !clause.has("for") {
            let holds = locations.iter().map(|p| self.matches(&p.name, &pair.map(Some)));
            return Ok(holds.collect::<Result<Vec<_>, _>>()?.contains(&true));
        }
        // Between objects of one type, only words can tell the relation and its direction.
        let ways = predicates().filter(|p| !is_location(p) || !clause.has("for")).filter_map(|p| {
            only([[subject, other], [other, subject]].into_iter().filter(|pair| fits(p, *pair)))
                .map(|pair| (p, pair))
        });
        let (predicate, pair) =
            only(ways).ok_or_else(|| format!("no single predicate relates {subject} and {other}"))?;
        self.matches(&predicate.name, &pair.map(Some))
    }
}
