//! Finds what the words of an instruction ask for and a chat model's mission does not keep: an order, a time, a robot, a
//! count, a group or a kind of work. The grammar need not understand the instruction.

mod groups;
mod timing;

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom};

use super::commands::Kind;
use super::coverage::{reasons, texts_in_force};
use super::cues;
use super::prompt::Prompt;
use super::wording::objects;
use crate::text::language::foreign;
use crate::text::quotations;
use crate::world::built_in::grammar::mentions::{Mention, Sense};
use crate::world::completeness::negations::Negation;
use crate::world::completeness::{not_requested, not_stated, occurrences};
use crate::world::effects::{Literal, effects, literals};
use crate::world::extent::Extent;
use crate::world::words::{stems, words};
use crate::world::{Meaning, Step, WorldRequest};

const AND: &str = "und y et e i oraz ve и";
const NOT: &str = "nicht kein keine keinen nie ohne pas jamais sans sin nunca non senza não sem niet geen zonder bez inte не без";

struct Check<'a> {
    prompt: &'a Prompt<'a>,
    meaning: &'a Meaning,
    text: &'a str,
    mentions: &'a [Mention],
    /// The goals by their predicates.
    alike: BTreeMap<&'a Name, Vec<&'a Condition>>,
}

/// A sentence for each thing that is not kept. The answer lists the words `unused`, and `is_conditional` if it has a goal
/// that depends on the state.
pub fn unkept(
    prompt: &Prompt<'_>,
    meaning: &Meaning,
    unused: &[String],
    is_conditional: bool,
) -> Vec<String> {
    // The user's answers may take any part of the instruction back.
    let text = prompt.request.instruction;
    if texts_in_force(prompt.request) != [text] {
        return Vec::new();
    }
    let mut alike: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for step in &meaning.steps {
        for (atom, _) in literals(&step.goal) {
            alike.entry(&atom.predicate).or_default().push(&step.goal);
        }
    }
    let check = Check { prompt, meaning, text, mentions: &prompt.mentions, alike };
    let mut lost = vec![check.time()];
    // A condition may rule out any of the work.
    if !is_conditional {
        lost.extend([
            cues::condition(text).map(|word| &text[word.span]),
            check.exception(),
            check.avoided(),
            check.order(),
            check.count(),
            check.group(),
            check.work(),
            check.declined(),
            check.conjunct(),
            check.foreign_negation(),
        ]);
    }
    // Only a true quotation is read back.
    let quoted = Vec::from_iter(unused.iter().filter(|it| !occurrences(it, text).is_empty()));
    let lost =
        lost.into_iter().flatten().filter(|words| quoted.iter().all(|it| occurrences(words, it).is_empty()));
    lost.map(not_stated)
        .chain(check.robot())
        .chain(check.trip())
        .chain(check.surplus())
        .chain(check.repeated_choice())
        .chain(check.unfinished())
        .chain(check.nothing_to_do().filter(|_| !is_conditional))
        .collect()
}

impl<'a> Check<'a> {
    /// The names that follow one of some words, each with that word.
    fn names_after(&self, list: &str) -> Vec<(&'a str, BTreeSet<Name>)> {
        let all = self.prompt.names_after(list).into_iter();
        all.map(|(word, names)| (&self.text[word], names)).collect()
    }

    /// A prohibition uses a name too, but not that of a robot that is addressed, or of a place to go by.
    fn avoided(&self) -> Option<&'a str> {
        let banned =
            BTreeSet::from_iter(self.meaning.forbidden.iter().flat_map(|it| it.args.iter().flatten()));
        let mut wanted = self.names_after("via use using have let want ask");
        if let [name, comma, ..] = self.mentions
            && comma.word.is(", :")
        {
            let words = &self.text[name.bytes.clone()];
            wanted.push((words, &self.prompt.names_in(words) & &self.prompt.request.vocabulary.robots));
        }
        let is_banned =
            |names: &BTreeSet<Name>| banned.len() == 1 && names.iter().any(|it| banned.contains(it));
        wanted
            .into_iter()
            .find(|(_, names)| is_banned(names) && self.prompt.negations.is_empty())
            .map(|(word, _)| word)
    }

    /// A robot that is named for some work is meant for the rest of its sentence too.
    fn robot(&self) -> Option<String> {
        let (request, steps) = (self.prompt.request, &self.meaning.steps);
        let is_open = self.mentions.iter().any(|it| matches!(it.sense, Sense::Pronoun(_)));
        let is_free = |step: &&Step| {
            step.robots.is_empty() && objects(&step.goal).all(|it| !request.vocabulary.robots.contains(it))
        };
        let mut clauses =
            BTreeSet::from_iter(steps.iter().filter(is_free).map(|step| step.text.as_str())).into_iter();
        let lost = clauses.find_map(|clause| {
            let start = self.text.find(clause)?;
            let sentence = cues::sentence(self.text, start).start;
            let named =
                request.vocabulary.objects_named(request.facts, &self.text[sentence..start + clause.len()]);
            let robot = steps.iter().flat_map(|step| &step.robots).find(|it| named.contains(*it))?;
            Some(format!("{robot} may be intended to do all of \"{clause}\""))
        });
        lost.filter(|_| !is_open)
    }

    /// A verb of the world's own, at the beginning of a clause, for which there is no goal.
    fn work(&self) -> Option<&'a str> {
        let begins = |at: usize| {
            self.mentions[..at].last().is_none_or(|last| last.word.is(", . : and then please needs need"))
        };
        let is_lost = |(at, verb): &(usize, &Mention)| {
            let times =
                (0..=*at).filter(|&it| begins(it) && self.mentions[it].word.text == verb.word.text).count();
            let commands = self.prompt.goals.commands.iter().map(|(command, _)| command);
            let own = Vec::from_iter(commands.filter(|it| {
                it.kind == Kind::Work
                    && (stems(&it.verb).first() == Some(&verb.word.stem)
                        || it.synonyms.contains(&verb.word.text))
            }));
            let is_plain = verb.is_verb
                && !verb.word.is_a("light")
                && !matches!(verb.sense, Sense::Name | Sense::Kind(_));
            begins(*at)
                && is_plain
                && !own.is_empty()
                && own.iter().filter_map(|it| self.alike.get(&it.atom.predicate)).flatten().count() < times
        };
        self.mentions.iter().enumerate().find(is_lost).map(|(_, verb)| &self.text[verb.bytes.clone()])
    }

    /// "Don't sweep the barn". The goal of that work is a negative literal, which would pass for the negation.
    fn declined(&self) -> Option<&'a str> {
        let excused = reasons(self.prompt, self.meaning);
        let is_done = |negation: &Negation| {
            let said = stems(&self.text[negation.bytes.clone()]);
            let commands = self.prompt.goals.commands.iter().map(|(command, _)| command);
            let negated =
                commands.filter(|it| !it.value && stems(&it.verb).iter().all(|stem| said.contains(stem)));
            let mut goals = negated.filter_map(|it| self.alike.get(&it.atom.predicate)).flatten();
            goals.any(|goal| {
                matches!(goal, Condition::Not(_)) && objects(goal).any(|it| negation.about.contains(it))
            })
        };
        let mut lost =
            self.prompt.negations.iter().filter(|it| is_done(it)).map(|it| &self.text[it.bytes.clone()]);
        lost.find(|words| !excused.iter().any(|it| it == words)).filter(|_| cues::order(self.text).is_none())
    }

    /// In another language, a lost clause leaves no name unused. So each "and" needs a further goal or prohibition.
    fn conjunct(&self) -> Option<&'a str> {
        let is_foreign = foreign(self.text).is_some();
        let parts = self.meaning.steps.len() + self.meaning.forbidden.len() + self.meaning.invariants.len();
        let lost = words(self.text)
            .into_iter()
            .filter(|word| is_foreign && word.is(AND))
            .nth(parts.checked_sub(1)?)?;
        Some(&self.text[lost.span.start..])
    }

    fn foreign_negation(&self) -> Option<&'a str> {
        let restricts = !self.meaning.forbidden.is_empty() || !self.meaning.invariants.is_empty();
        let word =
            words(self.text).into_iter().find(|it| self.prompt.is_foreign && !restricts && it.is(NOT))?;
        Some(&self.text[word.span])
    }

    /// An unknown verb stands for one kind of work. A small model pieces what the world lacks together from several.
    fn surplus(&self) -> Option<String> {
        let unsaid = self.prompt.wanted(self.meaning).filter(|it| self.prompt.is_unsaid_work(it));
        let verbs = BTreeSet::from_iter(unsaid.map(|it| it.verb.as_str()));
        let verb = verbs.into_iter().nth(quotations::clauses(self.text).len())?;
        (!self.prompt.is_foreign).then(|| format!("nothing in the instruction asks for \"{verb}\""))
    }

    /// Beside work, a small model sends a robot to where that is done.
    fn trip(&self) -> Option<String> {
        let (steps, robots) = (&self.meaning.steps, &self.prompt.request.vocabulary.robots);
        let (trips, work): (Vec<_>, Vec<_>) =
            steps.iter().partition(|step| objects(&step.goal).any(|it| robots.contains(it)));
        let is_described = self.prompt.named.describes_robots || foreign(self.text).is_some();
        let stray = trips.into_iter().find(|step| objects(&step.goal).any(|it| !self.prompt.is_named(it)))?;
        (!work.is_empty() && !is_described).then(|| not_requested(&stray.text, &stray.goal))
    }

    /// A command stands for one effect of its action. If `mop` makes wet and not dirty, a wet floor may still need it.
    fn unfinished(&self) -> Option<String> {
        let WorldRequest { vocabulary, facts, .. } = *self.prompt.request;
        let state = vocabulary.state(facts);
        let ground = self.meaning.steps.iter().filter(|step| !matches!(step.goal, Condition::Exists(..)));
        ground.filter(|step| state.holds(&step.goal)).find_map(|step| {
            let [goal] = literals(&step.goal)[..] else { return None };
            let mut commands = self.prompt.goals.commands.iter().map(|(command, _)| command);
            let command = commands.find(|it| it.kind == Kind::Work && it.asks_for(goal))?;
            let action = vocabulary.domain.actions.iter().find(|it| it.name == command.source)?;
            let is_open = |(atom, value): Literal<'_>| {
                let fact = GroundAtom::new(atom.predicate.clone(), objects(&step.goal).cloned());
                let mut others = self.alike.get(&atom.predicate).into_iter().flatten();
                let is_wanted = others.any(|it| objects(it).eq(&fact.args));
                !is_wanted && atom.args == command.atom.args && facts.contains(&fact) != value
            };
            let is_unfinished = effects(&action.effect).into_iter().any(is_open);
            is_unfinished.then(|| {
                format!(
                    "{} is already true, but \"{}\" also has other \
                    effects",
                    step.goal, command.verb
                )
            })
        })
    }

    /// A small model takes "the box is still on the dock" for a goal.
    fn nothing_to_do(&self) -> Option<String> {
        let (request, steps) = (self.prompt.request, &self.meaning.steps);
        let state = request.vocabulary.state(request.facts);
        let is_statement = self.mentions.iter().any(|it| it.word.is_a("finite"));
        let holds =
            steps.iter().all(|step| state.holds(&step.goal)) && self.meaning.extent == Extent::default();
        steps.first().filter(|_| is_statement && holds).map(|step| format!("{} holds already", step.goal))
    }
}
