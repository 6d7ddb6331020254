//! The orders and deadlines that a mission does not keep.

use std::collections::BTreeSet;

use lamma_pddl::ast::Condition;

use super::Check;
use crate::quotations;
use crate::world::Step;
use crate::world::chat::cues;
use crate::world::chat::wording::objects;
use crate::world::extent::Extent;
use crate::world::words::words;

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
                [first, second, ..] if first.is(cues::LATER) && !second.is("that this anything") => {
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
            !due.iter().any(has_value) || steps.iter().enumerate().any(is_meant)
        };
        let lost = cues::times(request)
            .into_iter()
            .find(is_lost)
            .filter(|_| self.meaning.extent == Extent::default() && !self.has_no_work());
        Some(&self.text[lost?.bytes])
    }

    fn has_no_work(&self) -> bool {
        self.meaning.steps.iter().all(|step| step.goal == Condition::TRUE)
    }
}
