//! The meaning of an instruction, sentence by sentence: how far robots, deadlines and exclusions reach.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use super::clauses::Clause;
use super::context::Matcher;
use super::goals::{Goal, candidates, is_different, listing};
use super::items::{Mention, Quantity, Unread};
use super::lexicon::{MODALS, is_content};
use super::order::{Link, Node, Order};
use super::parts::{Discourse, Gap, Part, Role};
use super::prohibitions::{Prohibition, restricts};
use crate::world::effects::{is_feasible, literals};
use crate::world::forbidden::against_robots;
use crate::world::meaning::{Draft, Wanted};

/// With only these words, a clause points to the goals of an earlier one: "tote 2 must arrive first".
pub const POINTING: &str = "arrive come finish complete happen handle deliver";

#[derive(Clone, Debug)]
struct Entry {
    text: String,
    goal: Goal,
    deadline: Option<f64>,
    /// Its object was not named, but is one of a plural or a description.
    is_selected: bool,
}

/// Robots that are not to work on some goals, or on any.
#[derive(Clone, Debug)]
struct Exclusion {
    robots: Vec<Name>,
    goals: Vec<usize>,
}

#[derive(Clone, Debug, Default)]
pub struct Reading {
    entries: Vec<Entry>,
    order: Order,
    prohibitions: Vec<Prohibition>,
    exclusions: Vec<Exclusion>,
    /// Of the whole instruction.
    deadline: Option<f64>,
    /// The robots of a sentence such as "Use r2."
    robots: Option<Mention>,
    /// The objects that clauses have been about.
    named: BTreeSet<Name>,
    /// Whether a clause was left out because its condition does not hold.
    skipped: bool,
    pub discourse: Discourse,
    pub gaps: Vec<Gap>,
}

/// What reaches from one clause of a sentence to the next.
#[derive(Default)]
struct Scope {
    robots: Option<Mention>,
    /// How many different robots have led a clause.
    subjects: usize,
    /// One that stands before its clauses.
    deadline: Option<f64>,
    /// The goals since the last "but" or "meanwhile".
    goals: Vec<usize>,
    last: Option<Clause>,
}

impl Reading {
    pub fn size(&self) -> usize {
        self.entries.len()
    }

    pub fn add_sentence(&mut self, matcher: &Matcher<'_>, parts: &[Part], text: &str) {
        let (start, mut nodes) = (self.entries.len(), Vec::<Node>::new());
        let mut scope = Scope { robots: self.robots.clone(), ..Scope::default() };
        // The link of a clause without goals passes to the next.
        let (mut link, mut in_order) = (Link::And, None);
        for (at, part) in parts.iter().enumerate() {
            link = if part.node.link == Link::And { link } else { part.node.link };
            let read = match part.role {
                Role::Request => self.request(matcher, parts, at, &mut scope, text),
                _ if !part.applies => Ok(Vec::new()),
                Role::Robots => self.about_robots(matcher, parts, at, &mut scope).map(|()| Vec::new()),
                Role::Deadline => Ok(self.about_deadline(parts, at, &mut scope)),
            };
            match read {
                Ok(goals) if goals.is_empty() && part.node.subordinate.is_some() && part.applies => {
                    self.gaps.push((part.clause.span.clone(), "only goals can be put in order".to_owned()));
                }
                Ok(goals) if goals.is_empty() => {}
                Ok(goals) => {
                    self.order.first.extend(goals.iter().filter(|_| part.clause.has("first")));
                    // "At the end, tote 1 should be …" is no order.
                    let is_last =
                        part.clause.has("last") && !(part.clause.has("want") && part.clause.declarative);
                    self.order.last.extend(goals.iter().filter(|_| is_last));
                    nodes.push(Node { goals, link: std::mem::take(&mut link), ..part.node.clone() });
                }
                Err(why) => self.gaps.push((part.clause.span.clone(), why)),
            }
            if part.clause.has("inorder") {
                in_order = Some(if text[part.clause.span.end..].starts_with(':') {
                    nodes.len()
                } else {
                    usize::MAX
                });
            }
        }
        self.order.add_sentence(&nodes, start);
        if let Some(at) = in_order {
            // The list after "in this order:", or else all before it.
            let listed = if at < nodes.len() { &nodes[at..] } else { &nodes[..] };
            let goals = Vec::from_iter(listed.iter().flat_map(|node| node.goals.clone()));
            goals.windows(2).for_each(|pair| self.order.precede(&pair[..1], &pair[1..]));
        }
    }

    /// Returns the goals that the clause stands for.
    fn request(
        &mut self,
        matcher: &Matcher<'_>,
        parts: &[Part],
        at: usize,
        scope: &mut Scope,
        text: &str,
    ) -> Result<Vec<usize>, Unread> {
        let part = &parts[at];
        if !part.clause.has_verb() && part.clause.has("inorder") && part.clause.arguments.is_empty() {
            return Ok(Vec::new());
        }
        if part.is_apart && !restricts(&part.clause) {
            scope.goals.clear();
        }
        if let Some(goals) = self.pointed_to(parts, at, scope) {
            goals.iter().for_each(|goal| self.limit(*goal, part.clause.deadline));
            scope.last = None;
            return Ok(goals);
        }
        let clause = self.with_robots(matcher, part, scope)?;
        let later = parts[at + 1..].iter().map(|part| &part.clause);
        let mut readings = clause
            .completions(scope.last.as_ref().filter(|_| !part.is_without), later)
            .into_iter()
            .map(|clause| {
                let read = match restricts(&clause) {
                    true => matcher.prohibition(&clause, &self.named),
                    false => matcher
                        .goals(&clause, &self.named)
                        .map(|goals| Prohibition { goals, ..Prohibition::default() }),
                };
                read.map(|read| (read, clause))
            });
        let first = readings.next().ok_or("it says nothing")?;
        let (mut read, clause) = first.or_else(|why| readings.find_map(Result::ok).ok_or(why))?;
        if clause.deadline.is_some() && read.goals.is_empty() && scope.goals.is_empty() {
            return Err("a prohibition cannot have a deadline".to_owned());
        }
        scope.last = Some(clause.clone());
        if !part.applies {
            self.skipped = true;
            return Ok(Vec::new());
        }
        let said = &text[clause.span.clone()];
        let goals = self.add_goals(std::mem::take(&mut read.goals), &clause, said);
        self.prohibitions.push(read);
        let is_last =
            parts[at + 1..].iter().all(|part| part.role != Role::Request || restricts(&part.clause));
        scope.goals.extend(&goals);
        // At the end of a sentence, a deadline or a robot may be meant for all of it. That is the stricter reading.
        let shared = if is_last { scope.goals.clone() } else { goals.clone() };
        goals.iter().for_each(|goal| self.limit(*goal, clause.deadline.or(scope.deadline)));
        for goal in
            shared.iter().filter(|goal| self.entries[**goal].deadline.is_none()).copied().collect::<Vec<_>>()
        {
            self.limit(goal, clause.deadline);
        }
        if let Some(robots) = part.clause.robots.as_ref().filter(|_| !clause.negated) {
            if is_different(robots) && clause.robots.is_none() {
                self.distribute(matcher, &shared, &robots.objects)?;
            } else if !clause.robots_lead {
                self.assign(&shared, &robots.objects);
            }
            if clause.robots_only || robots.excepted {
                let goals = if clause.robots_lead { goals.clone() } else { shared };
                self.exclusions.push(Exclusion { robots: matcher.other_robots(&robots.objects), goals });
            }
        }
        Ok(goals)
    }

    /// The clause with the robots that it inherits. "Only r1 may …" becomes a prohibition for the others.
    fn with_robots(&self, matcher: &Matcher<'_>, part: &Part, scope: &mut Scope) -> Result<Clause, Unread> {
        let mut clause = part.clause.clone();
        let permits = clause.has("may can");
        let limits = clause.words.iter().skip_while(|word| !word.is(MODALS)).any(|word| word.is("only"));
        if limits || clause.has("may") && !clause.robots_only && !clause.negated {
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

    /// The goals of earlier clauses that this one only puts in order or gives a deadline.
    fn pointed_to(&self, parts: &[Part], at: usize, scope: &Scope) -> Option<Vec<usize>> {
        let Part { clause, node, .. } = &parts[at];
        let [argument] = &clause.arguments[..] else { return None };
        let is_bare = clause.words.iter().all(|word| !is_content(word) || word.is_form_of(POINTING));
        let is_ordered = clause.has("first last")
            || clause.deadline.is_some()
            || parts.get(at + 1).is_some_and(|next| next.node.subordinate.is_some())
            || (node.subordinate.is_some() || node.link == Link::Then) && scope.last.is_none();
        let objects = &candidates(&argument.mention, &self.named, false).ok()?.objects;
        let about = |object: &Name| {
            Vec::from_iter(
                (0..self.entries.len())
                    .filter(|goal| self.entries[*goal].goal.objects.first() == Some(object)),
            )
        };
        let is_plain = is_bare
            && is_ordered
            && argument.preposition.is_empty()
            && !clause.negated
            && clause.amount.is_none()
            && clause.robots.is_none();
        let goals = Vec::from_iter(objects.iter().filter(|_| is_plain).map(about));
        (is_plain && goals.iter().all(|goals| !goals.is_empty())).then(|| goals.concat())
    }

    fn add_goals(&mut self, goals: Vec<Goal>, clause: &Clause, said: &str) -> Vec<usize> {
        let mentions = || clause.arguments.iter().map(|argument| &argument.mention);
        let objects: BTreeSet<Name> = goals.iter().flat_map(|goal| &goal.objects).cloned().collect();
        if mentions().any(|mention| matches!(mention.quantity, Quantity::Any(_) | Quantity::Different(_))) {
            self.discourse
                .notes
                .push(format!("\"{said}\" is about {}", listing(&Vec::from_iter(objects.clone()))));
        }
        self.named.extend(objects);
        self.named
            .extend(goals.iter().filter(|goal| goal.robots.len() == 1).map(|goal| goal.robots[0].clone()));
        let (is_selected, earlier) = (mentions().any(|mention| mention.by_type), self.entries.len());
        let add = |goal: Goal| {
            // A goal that is said again is the same goal, unless its object has had another since.
            let subject = |goal: &Goal| {
                literals(&goal.condition).first().and_then(|(atom, _)| atom.args.first().cloned())
            };
            let latest =
                self.entries[..earlier].iter().rposition(|entry| subject(&entry.goal) == subject(&goal));
            if let Some(at) = latest.filter(|at| self.entries[*at].goal.condition == goal.condition) {
                let known = &mut self.entries[at];
                known.is_selected &= is_selected;
                if !goal.robots.is_empty() {
                    known.goal.robots = goal.robots;
                }
                return at;
            }
            self.order.add_goal();
            self.entries.push(Entry { text: said.to_owned(), goal, deadline: None, is_selected });
            self.entries.len() - 1
        };
        goals.into_iter().map(add).collect()
    }

    fn limit(&mut self, goal: usize, deadline: Option<f64>) {
        let known = &mut self.entries[goal].deadline;
        *known = known.iter().copied().chain(deadline).reduce(f64::min);
    }

    fn assign(&mut self, goals: &[usize], robots: &[Name]) {
        for goal in goals {
            let own = &mut self.entries[*goal].goal.robots;
            if own.is_empty() {
                own.extend_from_slice(robots);
            }
        }
    }

    /// Gives each goal a robot of its own that may be able to reach it.
    fn distribute(&mut self, matcher: &Matcher<'_>, goals: &[usize], robots: &[Name]) -> Result<(), Unread> {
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
    fn about_robots(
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
        let leads = next.is_some_and(|next| !next.is_without && !next.is_apart);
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
        if clause.robots_only || mention.excepted {
            let goals = if leads { Vec::new() } else { scope.goals.clone() };
            self.exclusions.push(Exclusion { robots: matcher.other_robots(&robots), goals });
        }
        Ok(())
    }

    /// "Within 60 seconds, …", "…, all by time 40", "You have 2 minutes."
    fn about_deadline(&mut self, parts: &[Part], at: usize, scope: &mut Scope) -> Vec<usize> {
        let clause = &parts[at].clause;
        let leads = scope.goals.is_empty() && parts[at + 1..].iter().any(|part| part.role == Role::Request);
        if leads {
            scope.deadline = clause.deadline;
        } else if scope.goals.is_empty() || clause.has("all whole") {
            self.deadline = self.deadline.into_iter().chain(clause.deadline).reduce(f64::min);
        } else {
            let open = scope.goals.iter().copied().filter(|goal| self.entries[*goal].deadline.is_none());
            let open = Vec::from_iter(open);
            if open.is_empty() { &scope.goals } else { &open }
                .iter()
                .for_each(|goal| self.limit(*goal, clause.deadline));
        }
        Vec::new()
    }

    pub fn into_draft(mut self, matcher: &Matcher<'_>, text: &str) -> Draft {
        let mut draft = Draft::default();
        draft
            .gaps
            .extend(self.gaps.iter().map(|(span, why)| format!("\"{}\" ({why})", text[span.clone()].trim())));
        draft.meaning.assumptions = std::mem::take(&mut self.discourse.notes);
        for Exclusion { robots, goals } in std::mem::take(&mut self.exclusions) {
            if goals.is_empty() || goals.len() >= self.entries.len() {
                draft.meaning.forbidden.extend(against_robots(&robots, matcher.vocabulary));
            }
            let is_whole = goals.is_empty();
            for (_, entry) in
                self.entries.iter_mut().enumerate().filter(|(at, _)| is_whole || goals.contains(at))
            {
                let own = &mut entry.goal.robots;
                let was_named = !own.is_empty();
                own.retain(|robot| !robots.contains(robot));
                if was_named && own.is_empty() {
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
        let is_unwanted = |Goal { condition, objects, .. }: &Goal| {
            self.prohibitions.iter().any(|it| {
                it.unwanted.contains(condition)
                    || objects.first().is_some_and(|object| it.untouched.contains(object))
            })
        };
        // The steps that stand for each goal. One that is left out passes on what it waits for.
        let mut steps: Vec<Vec<usize>> = vec![Vec::new(); self.entries.len()];
        for (at, after) in sorted {
            let Entry { text, goal, deadline, is_selected } = &self.entries[at];
            let after: Vec<usize> = after.iter().flat_map(|earlier| steps[*earlier].clone()).collect();
            let deadline = deadline.iter().copied().chain(self.deadline).reduce(f64::min);
            let wanted = Wanted { text, robots: &goal.robots, after: &after, deadline, ..Wanted::default() };
            steps[at] = if *is_selected && is_unwanted(goal) {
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
