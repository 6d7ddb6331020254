//! Which robots a clause is for: those that it names, inherits or excludes.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_pddl::internal::substitute;

use super::{Exclusion, Reading, Scope};
use crate::world::effects::{is_feasible, literals};
use crate::world::matcher::clauses::Clause;
use crate::world::matcher::context::Matcher;
use crate::world::matcher::goals::{Goal, candidates, is_different};
use crate::world::matcher::items::{Mention, Quantity, Unread};
use crate::world::matcher::lexicon::{MODALS, is_motion};
use crate::world::matcher::order::Link;
use crate::world::matcher::parts::{Part, Role};
use crate::world::words::listed;

impl Reading {
    /// The clause with the robots that it inherits. "Only r1 may …" becomes a prohibition for the others.
    pub(super) fn with_robots(
        &self,
        matcher: &Matcher<'_>,
        part: &Part,
        scope: &mut Scope,
    ) -> Result<Clause, Unread> {
        let mut clause = part.clause.clone();
        let permits = clause.has("may can") || clause.words.iter().any(|word| word.is_form_of("touch"));
        let limits = clause.words.iter().skip_while(|word| !word.is(MODALS)).any(|word| word.is("only"));
        let has_site = clause.arguments.last().is_some_and(|last| listed("in at on", &last.preposition));
        let is_confined =
            limits && has_site && !clause.words.iter().any(|word| is_motion(word) || word.is("be"));
        if !is_confined && (limits || clause.has("may") && !clause.robots_only && !clause.negated) {
            return Err("say what is forbidden, not what is allowed".to_owned());
        }
        clause = clause.without("only");
        match &clause.robots {
            Some(robots) if clause.robots_only && permits && !clause.negated => {
                let others = Mention::of_type(matcher.other_robots(&robots.objects), Quantity::Each);
                (clause.robots, clause.negated) = (Some(others), true);
            }
            // They are given out when the goals are known.
            Some(robots)
                if is_different(robots)
                    && clause.arguments.first().is_some_and(|it| it.preposition.is_empty()) =>
            {
                clause.robots = None
            }
            Some(robots) if clause.robots_lead => {
                scope.subjects += usize::from(scope.robots.as_ref() != Some(robots));
                // "R1's charge" and "r1 should be in bay 2" give no work to r1, and "nobody" ends with its clause.
                let is_worker = !(clause.has("s be is are") || clause.negated && robots.by_type);
                scope.robots = Some(robots.clone()).filter(|_| is_worker);
            }
            Some(_) => {}
            None if clause.negated && scope.subjects > 1 && !part.is_without && part.node.follows_comma => {}
            None if clause.declarative => {}
            None => clause.robots.clone_from(&scope.robots),
        }
        Ok(clause)
    }

    pub(super) fn assign(&mut self, goals: &[usize], robots: &[Name]) {
        for goal in goals {
            let Goal { robots: own, condition, .. } = &mut self.entries[*goal].goal;
            if own.is_empty() {
                own.extend_from_slice(robots);
                // "Go to the hall, r1": a goal's one variable is its actor.
                if let (Condition::Exists(actors, body), [robot]) = (&*condition, robots)
                    && let [actor] = &actors[..]
                {
                    *condition = substitute(body, &actor.name, robot);
                }
            }
        }
    }

    /// Gives each goal a robot of its own that may be able to reach it.
    pub(super) fn distribute(
        &mut self,
        matcher: &Matcher<'_>,
        goals: &[usize],
        robots: &[Name],
    ) -> Result<(), Unread> {
        let is_able = |goal: &Goal, robot: &Name| {
            let mut all = literals(&goal.condition).into_iter();
            (goal.robots.is_empty() || goal.robots.contains(robot))
                && all.all(|it| is_feasible(matcher.vocabulary, matcher.facts, it, Some(robot)))
        };
        let able = |at: &usize| {
            Vec::from_iter(robots.iter().filter(|robot| is_able(&self.entries[*at].goal, robot)))
        };
        let mut options = Vec::from_iter(goals.iter().map(|at| (able(at), *at)));
        options.sort_by_key(|(able, _)| able.len());
        let mut taken = BTreeSet::new();
        for (able, at) in options {
            let robot = able.into_iter().find(|robot| taken.insert(*robot)).filter(|_| goals.len() > 1);
            self.entries[at].goal.robots =
                vec![robot.ok_or("it is not clear which robot is to do what")?.clone()];
        }
        if taken.is_empty() { Err("it is not clear what the robots are to do".to_owned()) } else { Ok(()) }
    }

    /// "R1,", "use only r2", "but not with r1".
    pub(super) fn about_robots(
        &mut self,
        matcher: &Matcher<'_>,
        parts: &[Part],
        at: usize,
        scope: &mut Scope,
    ) -> Result<(), Unread> {
        let clause = &parts[at].clause;
        let mention = clause.robots.as_ref().ok_or("it names no robot")?;
        let robots = if is_different(mention) {
            mention.objects.clone()
        } else {
            candidates(mention, &self.named, true)?.objects
        };
        if clause.negated {
            self.exclusions.push(Exclusion { robots, goals: scope.goals.clone() });
            return Ok(());
        }
        let next = parts[at + 1..].iter().find(|next| next.role == Role::Request);
        if mention.by_type
            && self.entries.is_empty()
            && !clause.has("use using with")
            && !clause.robots_only
            && next.is_some_and(|next| next.is_apart)
        {
            return Err("it is not clear what the robots are to do".to_owned());
        }
        // "Weigh tote 1 (r1) and label tote 2"
        let trails = !scope.goals.is_empty()
            && parts[at].node.link == Link::Comma
            && next.is_some_and(|next| next.node.link != Link::Comma);
        let leads = !trails && next.is_some_and(|next| !next.is_without && !next.is_apart);
        if trails && parts[at + 1..].iter().all(|later| later.role != Role::Robots) {
            scope.robots = Some(mention.clone()).filter(|_| !is_different(mention));
        }
        self.named.extend(robots.iter().filter(|_| !mention.by_type).cloned());
        let earlier =
            if scope.goals.is_empty() { (0..self.entries.len()).collect() } else { scope.goals.clone() };
        if leads
            && !is_different(mention)
            && (scope.goals.is_empty() || !clause.has("use using with do handle"))
        {
            scope.subjects += 1;
            scope.robots = Some(mention.clone());
        } else if is_different(mention) {
            self.distribute(matcher, &earlier, &robots)?;
        } else if earlier.is_empty() {
            self.robots = Some(mention.clone());
        } else {
            self.assign(&earlier, &robots);
        }
        if clause.robots_only || !mention.excepted.is_empty() {
            let goals = if leads { Vec::new() } else { scope.goals.clone() };
            let robots =
                if clause.robots_only { matcher.other_robots(&robots) } else { mention.excepted.clone() };
            self.exclusions.push(Exclusion { robots, goals });
        }
        Ok(())
    }
}
