//! The orders and deadlines that a mission does not keep.

use std::collections::BTreeSet;

use lamma_pddl::ast::Condition;

use super::Check;
use crate::text::quotations;
use crate::world::Step;
use crate::world::built_in::grammar::times::earliest_times;
use crate::world::chat::cues;
use crate::world::chat::verbs::is_said;
use crate::world::chat::wording::objects;
use crate::world::effects::literals;
use crate::world::extent::Extent;
use crate::world::words::{stems, words};

impl<'a> Check<'a> {
    pub(super) fn order(&self) -> Option<&'a str> {
        let (word, steps) = (cues::order(self.text)?, &self.meaning.steps);
        let is_awaited = |at: usize| steps.iter().any(|step| step.after.contains(&at));
        // A small model keeps the order in which the clauses are said.
        let is_reversed = |(at, step): (usize, &Step)| {
            let is_clause = step.text.len() + 1 < self.text.trim().len();
            let said = Vec::from_iter(words(&step.text).into_iter().skip_while(|it| it.is("but only")));
            match &said[..] {
                _ if !is_clause => false,
                _ if cues::is_prerequisite(&step.text) => {
                    !is_awaited(at) && steps.iter().all(|it| it.text != step.text || !it.after.is_empty())
                }
                [first, _, ..] if first.is(cues::LATER) => {
                    if cues::comes_first(&step.text) {
                        !is_awaited(at)
                    } else {
                        step.after.is_empty()
                    }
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
        let all = quotations::clauses(self.text);
        let clauses = all.iter().enumerate().map(|(at, bytes)| {
            // "But before that, …" belongs to the next clause.
            let is_bare = words(&self.text[bytes.clone()])
                .iter()
                .all(|it| it.is("but and before that this first beforehand ,"));
            &self.text[bytes.start..all.get(at + 1).filter(|_| is_bare).unwrap_or(bytes).end]
        });
        let is_lost = clauses.filter(|it| cues::comes_first(it)).any(is_not_first)
            || cues::sequence(self.text).is_some()
                && steps.windows(2).any(|pair| pair[0].after == pair[1].after)
            || steps.iter().all(|step| step.after.is_empty())
            || steps.iter().enumerate().any(is_reversed);
        (steps.len() > 1 && is_lost).then(|| &self.text[word.span])
    }

    /// A deadline binds some goal, and each about what its own sentence names.
    pub(super) fn time(&self) -> Option<&'a str> {
        let (request, steps) = (self.prompt.request, &self.meaning.steps);
        let is_lost = |time: &cues::Time| {
            let mut named = time.about(request);
            let due = Vec::from_iter(steps.iter().filter(|step| step.deadline.is_some()));
            named.retain(|name| due.iter().all(|step| objects(&step.goal).all(|it| it != name)));
            let awaited = BTreeSet::from_iter(due.iter().flat_map(|it| &it.after));
            let is_meant = |(at, step): (usize, &Step)| {
                !awaited.contains(&at) && objects(&step.goal).any(|it| named.contains(it))
            };
            // "Before step 9" may be taken for 8 or 9.
            let has_value = |step: &&Step| {
                step.deadline.zip(time.value).is_some_and(|(own, said)| (own - said).abs() <= 1.0)
            };
            let free =
                steps.iter().enumerate().filter(|(at, it)| it.deadline.is_none() && !awaited.contains(at));
            let free = Vec::from_iter(free.map(|(_, step)| step));
            !due.iter().any(has_value)
                || steps.iter().enumerate().any(is_meant)
                || !free.is_empty() && !self.tells_apart(time, &due, &free)
        };
        let starts = earliest_times(request);
        let lost = cues::times(request)
            .into_iter()
            .filter(|time| {
                !starts
                    .iter()
                    .any(|start| start.bytes.contains(&time.bytes.start) && start.is_kept(self.meaning))
            })
            .find(is_lost)
            .filter(|_| self.meaning.extent == Extent::default() && !self.has_no_work());
        Some(&self.text[lost?.bytes])
    }

    /// Whether the clause or the sentence of a time has more words for a step that is `due` than for any that is `free`.
    fn tells_apart(&self, time: &cues::Time, due: &[&Step], free: &[&Step]) -> bool {
        let clause = quotations::clauses(self.text).into_iter().find(|it| it.contains(&time.bytes.start));
        clause.into_iter().chain([cues::sentence(self.text, time.bytes.start)]).any(|bytes| {
            let text = self.text[bytes].replacen(&self.text[time.bytes.clone()], "", 1);
            let (named, said) = (self.prompt.names_in(&text), stems(&text));
            let goals = &self.prompt.goals;
            let verbs = goals.commands.iter().map(|(command, _)| command);
            let verbs = Vec::from_iter(verbs.filter(|it| is_said(it, &goals.vocabulary, &text)));
            let support = |step: &&Step| {
                let names = objects(&step.goal).chain(&step.robots).map(|it| {
                    // The words may describe an object that is not named.
                    usize::from(named.contains(it) || !self.prompt.is_named(it))
                        + stems(it.as_str()).iter().filter(|stem| said.contains(stem)).count()
                });
                let has_verb =
                    literals(&step.goal).into_iter().any(|goal| verbs.iter().any(|it| it.asks_for(goal)));
                names.sum::<usize>() + usize::from(has_verb)
            };
            due.iter().map(support).max() > free.iter().map(support).max()
        })
    }

    fn has_no_work(&self) -> bool {
        self.meaning.steps.iter().all(|step| step.goal == Condition::TRUE)
    }
}
