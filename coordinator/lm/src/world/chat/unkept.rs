//! Finds what the words of an instruction ask for and a chat model's mission does not keep: an order, a time, a robot, a
//! count, a group or a kind of work. The grammar need not understand the instruction.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use super::arguments::Meant;
use super::commands::Kind;
use super::coverage::{reasons, texts_in_force};
use super::cues;
use super::prompt::Prompt;
use super::wording::objects;
use crate::language::foreign;
use crate::quotations;
use crate::world::completeness::negations::{self, Negation};
use crate::world::completeness::{not_requested, not_stated};
use crate::world::effects::literals;
use crate::world::extent::Extent;
use crate::world::grammar::mentions::{Mention, Sense, mentions};
use crate::world::words::{stems, words};
use crate::world::{Meaning, Step};

const AND: &str = "und y et e i oraz ve и";
const QUANTIFIERS: &str = "all every each both everything";

struct Check<'a> {
    prompt: &'a Prompt<'a>,
    meaning: &'a Meaning,
    text: &'a str,
    mentions: Vec<Mention>,
    /// The goals by their predicates.
    alike: BTreeMap<&'a Name, Vec<&'a Condition>>,
}

/// A sentence for each thing that is not kept. The answer lists the words `unused`.
pub fn unkept(prompt: &Prompt<'_>, meaning: &Meaning, unused: &[String]) -> Vec<String> {
    // The user's answers may take any part of the instruction back, and a condition may rule any out.
    let text = prompt.request.instruction;
    if texts_in_force(prompt.request) != [text] || cues::has_condition(text) {
        return Vec::new();
    }
    let mut alike: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for step in &meaning.steps {
        for (atom, _) in literals(&step.goal) {
            alike.entry(&atom.predicate).or_default().push(&step.goal);
        }
    }
    let check = Check { prompt, meaning, text, mentions: mentions(prompt.request), alike };
    let lost = [
        check.order(),
        check.time(),
        check.count(),
        check.group(),
        check.work(),
        check.declined(),
        check.conjunct(),
    ];
    let lost = lost.into_iter().flatten().filter(|words| !unused.iter().any(|it| it.contains(words)));
    lost.map(not_stated).chain(check.robot()).chain(check.trip()).chain(check.nothing_to_do()).collect()
}

impl<'a> Check<'a> {
    fn order(&self) -> Option<&'a str> {
        let (word, steps) = (cues::order(self.text)?, &self.meaning.steps);
        let is_awaited = |at: usize| steps.iter().any(|step| step.after.contains(&at));
        // A small model keeps the order in which the clauses are said.
        let is_reversed = |(at, step): (usize, &Step)| {
            let is_clause = step.text.len() + 1 < self.text.trim().len();
            let said = Vec::from_iter(words(&step.text).into_iter().skip_while(|it| it.is("but only")));
            match &said[..] {
                _ if !is_clause => false,
                [first, second, ..]
                    if first.is("after once") || second.is("until before") && first.is("not") =>
                {
                    !second.is("that this")
                        && !is_awaited(at)
                        && steps.iter().all(|it| it.text != step.text || !it.after.is_empty())
                }
                [first, second, ..] if first.is("before") && !second.is("that this anything") => {
                    step.after.is_empty()
                }
                _ => false,
            }
        };
        // "Bind the thesis and the handbooks, handbooks first"
        let is_not_first = |clause: &str| {
            let named = self.prompt.request.vocabulary.objects_named(self.prompt.request.facts, clause);
            let is_meant = |step: &&Step| objects(&step.goal).any(|it| named.contains(it));
            !named.is_empty() && steps.iter().filter(is_meant).all(|step| !step.after.is_empty())
        };
        let clauses = quotations::clauses(self.text).into_iter().map(|bytes| &self.text[bytes]);
        let is_lost = clauses.filter(|it| words(it).iter().any(|word| word.is("first"))).any(is_not_first)
            || steps.iter().all(|step| step.after.is_empty())
            || steps.iter().enumerate().any(is_reversed);
        (steps.len() > 1 && is_lost).then(|| &self.text[word.span])
    }

    /// A deadline binds some goal, and each about what its own sentence names.
    fn time(&self) -> Option<&'a str> {
        let (request, steps) = (self.prompt.request, &self.meaning.steps);
        let is_lost = |time: &cues::Time| {
            let start = self.text[..time.bytes.start].rfind(['.', ';', '!']).map_or(0, |at| at + 1);
            let sentence = self.text[start..].split(['.', ';', '!']).next().unwrap_or_default();
            let mut named = request.vocabulary.objects_named(request.facts, sentence);
            let (due, free): (Vec<_>, Vec<_>) = steps.iter().partition(|step| step.deadline.is_some());
            named.retain(|name| due.iter().all(|step| objects(&step.goal).all(|it| it != name)));
            let is_meant = |step: &&Step| {
                let is_awaited = due.iter().any(|it| it.after.iter().any(|at| steps[*at] == **step));
                !is_awaited && objects(&step.goal).any(|it| named.contains(it))
            };
            due.is_empty() || free.iter().any(is_meant)
        };
        let lost = cues::times(request)
            .into_iter()
            .find(is_lost)
            .filter(|_| self.meaning.extent == Extent::default());
        Some(&self.text[lost?.bytes])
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
            let sentence = self.text[..start].rfind(['.', ';', '!']).map_or(0, |at| at + 1);
            let named =
                request.vocabulary.objects_named(request.facts, &self.text[sentence..start + clause.len()]);
            let robot = steps.iter().flat_map(|step| &step.robots).find(|it| named.contains(*it))?;
            Some(format!("{robot} may be meant for all of \"{clause}\""))
        });
        lost.filter(|_| !is_open)
    }

    fn count(&self) -> Option<&'a str> {
        let is_kept = |count: usize| {
            let mut by_clause: BTreeMap<&str, usize> = BTreeMap::new();
            self.meaning.steps.iter().for_each(|step| *by_clause.entry(&step.text).or_default() += 1);
            self.alike.values().map(Vec::len).chain(by_clause.into_values()).any(|goals| goals == count)
        };
        // A choice or an amount is one goal.
        let is_plain = self.meaning.steps.iter().all(|step| literals(&step.goal).len() == 1);
        cues::count(&self.mentions, self.text)
            .filter(|(count, _)| is_plain && !is_kept(*count))
            .map(|(_, words)| words)
    }

    /// Objects that are not named make up a whole type, or the group that the words select. A small model guesses at members.
    fn group(&self) -> Option<&'a str> {
        let is_several = |it: &&Mention| {
            it.word.is(QUANTIFIERS)
                || matches!(it.sense, Sense::Kind(_) | Sense::Property(_)) && it.word.is_plural()
        };
        let word = self.mentions.iter().find(is_several)?;
        let Prompt { request, goals, .. } = self.prompt;
        let is_unnamed = |object: &&Name| !self.is_named(object);
        let is_counted = cues::count(&self.mentions, self.text).is_some();
        for (command, slots) in &goals.commands {
            let own = self.alike.get(&command.atom.predicate).into_iter().flatten();
            let used = BTreeSet::from_iter(own.flat_map(|goal| objects(goal)));
            // For such an object the work is done already.
            let facts = request.facts.iter().filter(|fact| fact.predicate == command.atom.predicate);
            let present = BTreeSet::from_iter(
                facts
                    .filter(|it| it.args.iter().filter(|arg| !used.contains(arg)).count() == 1)
                    .flat_map(|it| &it.args),
            );
            let is_done = |object: &Name| present.contains(object) == command.value;
            for ((_, param), arguments) in command.slots.iter().zip(slots) {
                let taken =
                    used.iter().copied().filter(|it| goals.vocabulary.fits(it, param)).filter(is_unnamed);
                let (taken, mut types, mut selected) = (BTreeSet::from_iter(taken), Vec::new(), Vec::new());
                for argument in arguments {
                    match &argument.meant {
                        Meant::Every(all) => types.push(BTreeSet::from_iter(all)),
                        Meant::Selected { by, objects }
                            if argument.rank == 1 && !used.contains(by) && *by != command.atom.predicate =>
                        {
                            selected.push(BTreeSet::from_iter(objects))
                        }
                        _ => {}
                    }
                }
                // Objects with a common word in their names are a kind too: "both bales".
                let kinds = self
                    .mentions
                    .iter()
                    .filter_map(|it| if let Sense::Kind(all) = &it.sense { Some(all) } else { None });
                types.extend(kinds.map(BTreeSet::from_iter));
                let common = selected.iter().cloned().reduce(|one, other| &one & &other);
                if cues::has_exception(self.text) {
                    let others = types.iter().flat_map(|all| selected.iter().map(move |group| all - group));
                    selected.extend(Vec::from_iter(others));
                }
                let groups = if selected.is_empty() { types } else { selected };
                let is_taken = |group: &BTreeSet<&Name>| {
                    taken.is_subset(group)
                        && (is_counted || group.difference(&taken).copied().filter(is_unnamed).all(is_done))
                };
                if !taken.is_empty() && !groups.is_empty() && !groups.iter().chain(&common).any(is_taken) {
                    return Some(&self.text[word.bytes.clone()]);
                }
            }
        }
        None
    }

    /// A verb of the world's own, at the beginning of a clause, for which there is no goal.
    fn work(&self) -> Option<&'a str> {
        let is_lost = |(at, verb): &(usize, &Mention)| {
            let begins = self.mentions[..*at]
                .last()
                .is_none_or(|last| last.word.is(", . : and then please needs need"));
            let commands = self.prompt.goals.commands.iter().map(|(command, _)| command);
            let own = Vec::from_iter(
                commands
                    .filter(|it| it.kind == Kind::Work && stems(&it.verb).first() == Some(&verb.word.stem)),
            );
            let is_plain = verb.is_verb
                && !verb.word.is_a("light")
                && !matches!(verb.sense, Sense::Name | Sense::Kind(_));
            begins
                && is_plain
                && !own.is_empty()
                && own.iter().all(|it| !self.alike.contains_key(&it.atom.predicate))
        };
        self.mentions.iter().enumerate().find(is_lost).map(|(_, verb)| &self.text[verb.bytes.clone()])
    }

    /// "Don't sweep the barn". The goal of that work is a negative literal, which would pass for the negation.
    fn declined(&self) -> Option<&'a str> {
        let request = self.prompt.request;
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
        let all = negations::find(self.text, &|text| request.vocabulary.objects_named(request.facts, text));
        let mut lost = all.into_iter().filter(is_done).map(|it| &self.text[it.bytes]);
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

    /// Beside work, a small model sends a robot to where that is done.
    fn trip(&self) -> Option<String> {
        let (steps, robots) = (&self.meaning.steps, &self.prompt.request.vocabulary.robots);
        let (trips, work): (Vec<_>, Vec<_>) =
            steps.iter().partition(|step| objects(&step.goal).any(|it| robots.contains(it)));
        let is_described = self.prompt.named.describes_robots || foreign(self.text).is_some();
        let stray = trips.into_iter().find(|step| objects(&step.goal).any(|it| !self.is_named(it)))?;
        (!work.is_empty() && !is_described).then(|| not_requested(&stray.text, &stray.goal))
    }

    /// Whether the instruction has an object's name, or a part of it.
    fn is_named(&self, object: &Name) -> bool {
        self.prompt.named.objects.contains(object)
            || self.mentions.iter().any(|it| matches!(&it.sense, Sense::Label(all) if all.contains(object)))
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
