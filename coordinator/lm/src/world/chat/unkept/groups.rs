//! The counts, groups and exceptions that a mission does not keep.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use super::Check;
use crate::world::built_in::grammar::mentions::{Mention, Sense};
use crate::world::chat::arguments::Meant;
use crate::world::chat::cues;
use crate::world::chat::prompt::Prompt;
use crate::world::chat::verbs::is_said;
use crate::world::chat::wording::objects;
use crate::world::effects::literals;

const QUANTIFIERS: &str = "all every each both everything";

impl<'a> Check<'a> {
    pub(super) fn count(&self) -> Option<&'a str> {
        let is_kept = |count: usize| {
            let mut by_clause: BTreeMap<&str, usize> = BTreeMap::new();
            self.meaning.steps.iter().for_each(|step| *by_clause.entry(&step.text).or_default() += 1);
            self.alike.values().map(Vec::len).chain(by_clause.into_values()).any(|goals| goals == count)
        };
        // A choice or an amount is one goal.
        let is_plain = self.meaning.steps.iter().all(|step| literals(&step.goal).len() == 1);
        cues::count(self.mentions, self.text)
            // "One of the others" counts robots.
            .filter(|(_, words)| !self.text.contains(&format!("{words} the other")))
            .filter(|(count, _)| is_plain && !is_kept(*count))
            .map(|(_, words)| words)
    }

    pub(super) fn repeated_choice(&self) -> Option<String> {
        let mut seen = BTreeSet::new();
        let mut choices = self.meaning.steps.iter().filter(|it| matches!(it.goal, Condition::Exists(..)));
        let repeated = choices.find(|it| !seen.insert((it.goal.to_string(), &it.after)))?;
        Some(format!("{} appears twice, so a single object would satisfy both", repeated.goal))
    }

    /// Objects that are not named make up a whole type, or the group that the words select. A small model guesses at members.
    pub(super) fn group(&self) -> Option<&'a str> {
        let is_several = |it: &&Mention| {
            it.word.is(QUANTIFIERS)
                || matches!(it.sense, Sense::Kind(_) | Sense::Property(_)) && it.word.is_plural()
        };
        let several = self.mentions.iter().find(is_several);
        let word = several.or(self.mentions.iter().find(|it| it.word.is("whatever anything")))?;
        let Prompt { request, goals, .. } = self.prompt;
        // "All the birds and the goat"
        let is_listed = self.meaning.steps.iter().all(|step| {
            literals(&step.goal).len() == 1 && objects(&step.goal).all(|it| self.prompt.is_named(it))
        });
        let all = self.mentions.iter().filter(|it| it.word.is("all every"));
        for word in all.filter(|_| is_listed && self.meaning.forbidden.is_empty()) {
            let mut next =
                self.mentions.iter().filter(|it| it.bytes.start > word.bytes.start && !it.word.is("the of"));
            if next.next().is_some_and(|it| matches!(it.sense, Sense::Kind(_) | Sense::Property(_))) {
                return Some(&self.text[word.bytes.clone()]);
            }
        }
        let is_unnamed = |object: &&Name| !self.prompt.is_named(object);
        let is_counted = cues::count(self.mentions, self.text).is_some();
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
                if selected.is_empty()
                    && !is_counted
                    && taken.len() > 1
                    && types.contains(&taken)
                    && let Some(words) =
                        self.restriction().filter(|it| !is_said(command, &goals.vocabulary, it))
                {
                    return Some(words);
                }
                // "Whatever is about to expire" need not be a whole type.
                let groups = if selected.is_empty() && several.is_some() { types } else { selected };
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

    /// The relative clause of "everything we have borrowed", which rules out some objects of the type.
    fn restriction(&self) -> Option<&'a str> {
        let is_head = |it: &Mention| matches!(it.sense, Sense::Kind(_) | Sense::Pronoun(_));
        let begins = |it: &Mention| it.word.is("that which who whose i we they he she");
        let at = self.mentions.windows(2).position(|pair| is_head(&pair[0]) && begins(&pair[1]))? + 1;
        let last = self.mentions[at..].iter().take_while(|it| !it.word.is(", . : and")).last()?;
        (!last.word.is("have got own")).then(|| &self.text[self.mentions[at].bytes.start..last.bytes.end])
    }

    /// "All the birds bar the owl"
    pub(super) fn exception(&self) -> Option<&'a str> {
        let used = BTreeSet::from_iter(self.meaning.steps.iter().flat_map(|step| objects(&step.goal)));
        let mut all = self.names_after("bar save skip besides außer sauf excepto menos tranne").into_iter();
        all.find(|(_, names)| names.iter().any(|it| used.contains(it))).map(|(word, _)| word)
    }
}
