//! What can be settled only when all sentences are read: exclusions, remarks, counts that chose badly, and the order.

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use super::{Avoided, Entry, Exclusion, Origin, Reading};
use crate::world::effects::mentions;
use crate::world::forbidden::against_robots;
use crate::world::matcher::context::Matcher;
use crate::world::matcher::goals::Goal;
use crate::world::meaning::{Draft, Wanted};

impl Reading {
    /// The objects that rule a goal out: a prohibition is against it, or it is about an excluded robot.
    fn ruled_out(&self, at: usize) -> Vec<Name> {
        let Goal { condition, objects, robots } = &self.entries[at].goal;
        let is_unwanted = self.prohibitions.iter().any(|it| it.unwanted.contains(condition));
        let is_untouched = |object: &&Name| self.prohibitions.iter().any(|it| it.untouched.contains(object));
        let is_excluded = |robot: &&Name| {
            let excludes =
                |it: &Exclusion| it.robots.contains(robot) && (it.goals.is_empty() || it.goals.contains(&at));
            mentions(condition, robot) && self.exclusions.iter().any(excludes)
        };
        let is_chosen = self.entries[at].origin == Origin::Chosen;
        let counted = objects.iter().take(if is_chosen { usize::MAX } else { 1 });
        counted
            .filter(|it| is_unwanted || is_untouched(it))
            .chain(robots.iter().filter(is_excluded))
            .cloned()
            .collect()
    }

    /// What counts have chosen, although another clause rules it out.
    pub fn ill_chosen(&self) -> Vec<Avoided> {
        let chosen = self.entries.iter().enumerate().filter(|(_, entry)| entry.origin == Origin::Chosen);
        let avoided = |(at, entry): (usize, &Entry)| {
            let clause = entry.span.clone();
            // What a prohibition names is not chosen either, if there are others.
            let is_banned = |object: &&Name| {
                self.prohibitions
                    .iter()
                    .flat_map(|it| &it.forbidden)
                    .any(|ban| ban.args.iter().flatten().any(|arg| arg == *object))
            };
            let banned = entry.goal.objects.iter().take(1).filter(is_banned).cloned();
            Vec::from_iter(self.ruled_out(at).into_iter().chain(banned))
                .into_iter()
                .map(move |object| Avoided { clause: clause.clone(), object })
        };
        chosen.flat_map(avoided).collect()
    }

    pub fn into_draft(mut self, matcher: &Matcher<'_>, text: &str) -> Draft {
        let mut draft = Draft::default();
        let is_ruled_out = Vec::from_iter((0..self.entries.len()).map(|at| !self.ruled_out(at).is_empty()));
        self.gaps.extend(
            self.discourse.question.take().map(|span| (span, "a question, not a command".to_owned())),
        );
        let restricts =
            !self.exclusions.is_empty() || self.prohibitions.iter().any(|it| !it.forbidden.is_empty());
        for (span, remark) in std::mem::take(&mut self.discourse.remarks) {
            if remark.is_dealt_with(matcher, &self.singled, &self.named, restricts)
                && (self.skipped || !self.entries.is_empty())
            {
                self.discourse.notes.push(format!("\"{}\" asks for nothing", &text[span]));
            } else {
                self.gaps.push((span, "a statement, not a command".to_owned()));
            }
        }
        draft
            .gaps
            .extend(self.gaps.iter().map(|(span, why)| format!("\"{}\" ({why})", text[span.clone()].trim())));
        draft.meaning.assumptions = std::mem::take(&mut self.discourse.notes);
        for Exclusion { robots, goals } in std::mem::take(&mut self.exclusions) {
            if goals.is_empty() || goals.len() >= self.entries.len() {
                draft.meaning.forbidden.extend(against_robots(&robots, matcher.vocabulary));
            }
            let is_whole = goals.is_empty();
            for (at, entry) in
                self.entries.iter_mut().enumerate().filter(|(at, _)| is_whole || goals.contains(at))
            {
                let own = &mut entry.goal.robots;
                let was_named = !own.is_empty();
                own.retain(|robot| !robots.contains(robot));
                if was_named && own.is_empty() && !(is_ruled_out[at] && entry.origin == Origin::Selected) {
                    draft.gaps.push(format!("\"{}\" (its robot is excluded)", entry.text));
                } else if !was_named && !is_whole {
                    *own = matcher.other_robots(&robots);
                }
            }
        }
        let Some(sorted) = self.order.sorted() else {
            draft.gaps.push("the order (its goals wait for each other in a circle)".to_owned());
            return draft;
        };
        // The steps that stand for each goal. One that is left out passes on what it waits for.
        let mut steps: Vec<Vec<usize>> = vec![Vec::new(); self.entries.len()];
        for (at, after) in sorted {
            let Entry { text, goal, deadline, origin, .. } = &self.entries[at];
            if *origin == Origin::Chosen && is_ruled_out[at] {
                draft.gaps.push(format!("\"{text}\" (too few objects are left for it)"));
            }
            let after: Vec<usize> = after.iter().flat_map(|earlier| steps[*earlier].clone()).collect();
            let deadline = deadline.iter().copied().chain(self.deadline).reduce(f64::min);
            let wanted = Wanted { text, robots: &goal.robots, after: &after, deadline, ..Wanted::default() };
            steps[at] = if *origin == Origin::Selected && is_ruled_out[at] {
                after.clone()
            } else {
                draft.want(goal.condition.clone(), &wanted, matcher.vocabulary).collect()
            };
        }
        if self.skipped && draft.meaning.steps.is_empty() && draft.gaps.is_empty() {
            let wanted = Wanted { text: "nothing, as the condition does not hold", ..Wanted::default() };
            draft.want(Condition::TRUE, &wanted, matcher.vocabulary);
        }
        for prohibition in self.prohibitions {
            draft.meaning.forbidden.extend(prohibition.forbidden);
            draft.meaning.invariants.extend(prohibition.invariants);
        }
        draft
    }
}
