//! The meaning of an instruction, sentence by sentence: how far robots, deadlines and exclusions reach.

mod conclusion;
mod robots;

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_pddl::Name;

use super::clauses::Clause;
use super::context::Matcher;
use super::goals::{Goal, candidates, is_different, listing};
use super::items::{Mention, Quantity, Unread};
use super::lexicon::is_content;
use super::order::{Link, Node, Order};
use super::parts::{Discourse, Gap, Part, Role};
use super::prohibitions::{Prohibition, restricts};
use crate::world::effects::{self, literals};

/// With only these words, a clause points to the goals of an earlier one: "tote 2 must arrive first".
pub const POINTING: &str = "arrive come finish complete happen handle deliver";

#[derive(Clone, Debug)]
struct Entry {
    text: String,
    goal: Goal,
    deadline: Option<f64>,
    span: Range<usize>,
    origin: Origin,
    /// It was said with "whenever you can", and shares no other clause's deadline.
    is_unhurried: bool,
}

/// How a goal came by its objects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Origin {
    Named,
    /// They are of a plural or a description.
    Selected,
    /// A count left a choice.
    Chosen,
}

/// An object that a count in a clause must not choose.
pub struct Avoided {
    pub clause: Range<usize>,
    pub object: Name,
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
    /// Those to whom the last sentence was said.
    addressed: Option<Mention>,
    /// The objects that clauses have been about.
    named: BTreeSet<Name>,
    /// Those that clauses have named one by one, in goals, prohibitions or as robots.
    singled: BTreeSet<Name>,
    /// The last request, and whether its condition did not hold.
    last: Option<Clause>,
    was_skipped: bool,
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
        // "R1, weigh tote 1. Then label it."
        let goes_on =
            parts.first().is_some_and(|first| first.node.link == Link::Then || first.clause.has("also too"));
        let addressed = self.addressed.take().filter(|_| goes_on);
        let mut scope = Scope { robots: addressed.or(self.robots.clone()), ..Scope::default() };
        // The link of a clause without goals passes to the next.
        let (mut link, mut in_order) = (Link::And, None);
        for (at, part) in parts.iter().enumerate() {
            if matches!(link, Link::And | Link::Comma) || !matches!(part.node.link, Link::And | Link::Comma) {
                link = part.node.link;
            }
            let mentions =
                part.clause.arguments.iter().map(|argument| &argument.mention).chain(&part.clause.robots);
            let is_single = |mention: &&Mention| {
                !mention.by_type || mention.objects.len() == 1 || restricts(&part.clause)
            };
            self.singled.extend(mentions.filter(is_single).flat_map(|mention| mention.objects.clone()));
            let read = match part.role {
                Role::Request => self.request(matcher, parts, at, &mut scope, text),
                _ if !part.applies => Ok(Vec::new()),
                // "If it is heavy, have r1 move it, otherwise let r2 do it"
                Role::Robots if self.is_handed_over(part) => {
                    let again =
                        self.last.clone().map(|last| Clause { robots: part.clause.robots.clone(), ..last });
                    let part = Part { clause: again.unwrap_or_default(), ..part.clone() };
                    self.request(matcher, &[part], 0, &mut scope, text)
                }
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
        self.addressed =
            scope.robots.filter(|_| parts.first().is_some_and(|first| first.role == Role::Robots) || goes_on);
        if let Some(at) = in_order {
            // The list after "in this order:", or else all before it.
            let listed = if at < nodes.len() { &nodes[at..] } else { &nodes[..] };
            let goals = Vec::from_iter(listed.iter().flat_map(|node| node.goals.clone()));
            goals.windows(2).for_each(|pair| self.order.precede(&pair[..1], &pair[1..]));
        }
    }

    /// Whether a clause gives other robots the work of the one before it, whose condition did not hold.
    fn is_handed_over(&self, part: &Part) -> bool {
        self.was_skipped
            && part.clause.has("do does")
            && !part.clause.negated
            && self.last.as_ref().is_some_and(|last| !last.negated)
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
        // "Fill it to 1,5"
        let is_bare =
            !part.clause.has_verb() && part.clause.arguments.is_empty() && part.clause.robots.is_none();
        if is_bare
            && part.clause.amount.is_some()
            && part.node.link == Link::Comma
            && scope.last.as_ref().is_some_and(|last| last.amount.is_some())
        {
            return Err("it has too many numbers".to_owned());
        }
        if part.is_apart && !restricts(&part.clause) {
            scope.goals.clear();
        }
        if let Some(goals) = self.pointed_to(parts, at, scope) {
            goals.iter().for_each(|goal| self.limit(*goal, part.clause.deadline));
            scope.last = None;
            return Ok(goals);
        }
        if let Some(untouched) = self.excepted(part) {
            self.prohibitions.push(Prohibition { untouched, ..Prohibition::default() });
            return Ok(Vec::new());
        }
        let clause = self.with_robots(matcher, part, scope)?;
        let later = parts[at + 1..].iter().map(|part| &part.clause);
        // "Vacuum the lobby. The lounge too."
        let is_elliptic = at == 0
            && !clause.has_verb()
            && !clause.arguments.is_empty()
            && (clause.has("too also well") || clause.arguments.iter().all(|it| !it.preposition.is_empty()));
        let earlier = self.last.iter().filter(|last| is_elliptic && !last.negated);
        let repeats = !clause.has_verb() && !clause.arguments.is_empty() && clause.has("too also well");
        if repeats && self.last.as_ref().is_some_and(|last| self.was_subject_before(last)) {
            return Err("it is not clear how much is to be done again: say it in full".to_owned());
        }
        let earlier = Vec::from_iter(earlier.flat_map(|last| clause.ellipses(last)));
        // A robot or a place of its own makes the clause whole: "R2 to bay 3 too."
        let (likely, unlikely) = if clause.robots.is_none() && clause.arguments.len() == 1 {
            (earlier, Vec::new())
        } else {
            (Vec::new(), earlier)
        };
        let completions = likely
            .into_iter()
            .chain(clause.completions(scope.last.as_ref().filter(|_| !part.is_without), later))
            .chain(clause.in_context(part.context.subject.as_ref(), &part.context.nouns))
            .chain(unlikely);
        let completions = Vec::from_iter(completions);
        let confined = completions
            .iter()
            .map(|clause| matcher.confined(clause, &self.named).map(|read| (read, clause.clone())));
        let mut readings = completions.iter().map(|clause| {
            let read = match restricts(clause) {
                true => matcher.prohibition(clause, &self.named),
                false => matcher.goals(clause, &self.named).map(|goals| matcher.wanted(goals, &part.clause)),
            };
            read.map(|read| (read, clause.clone()))
        });
        let first = readings.next().ok_or("it says nothing")?;
        let (mut read, clause) =
            first.or_else(|why| readings.chain(confined).find_map(Result::ok).ok_or(why))?;
        if clause.deadline.is_some() && read.goals.is_empty() && scope.goals.is_empty() {
            return Err("a prohibition cannot have a deadline".to_owned());
        }
        self.singled.extend(
            clause
                .arguments
                .iter()
                .filter(|it| !it.mention.by_type)
                .flat_map(|it| it.mention.objects.clone()),
        );
        scope.last = Some(clause.clone());
        self.last.clone_from(&scope.last);
        self.was_skipped = !part.applies;
        if !part.applies {
            self.skipped = true;
            return Ok(Vec::new());
        }
        let said = &text[clause.span.clone()];
        let known = self.entries.len();
        let goals = self.add_goals(std::mem::take(&mut read.goals), &clause, said);
        // "Weigh totes 1 and 2, with tote 2 done by step 5"
        let singles_out = !goals.is_empty() && self.entries.len() == known;
        self.prohibitions.push(read);
        let is_last =
            parts[at + 1..].iter().all(|part| part.role != Role::Request || restricts(&part.clause));
        scope.goals.extend(&goals);
        // At the end of a sentence, a deadline or a robot may be meant for all of it. That is the stricter reading.
        // After "A, and B" it is for B alone, unless the comma is one of a list.
        let is_set_off = part.node.follows_comma
            && part.node.link == Link::And
            && (part.clause.has_verb() || part.clause.has("have want need"))
            && parts[..at]
                .windows(2)
                .all(|two| two[0].role != Role::Request || two[1].node.link != Link::Comma);
        let shared = if is_last && !singles_out && !is_set_off { scope.goals.clone() } else { goals.clone() };
        if clause.deadline_leads {
            scope.deadline = clause.deadline;
        }
        let inherited = scope.deadline.filter(|_| !clause.has("anytime"));
        goals.iter().for_each(|goal| self.limit(*goal, clause.deadline.or(inherited)));
        for goal in shared
            .iter()
            .filter(|goal| self.entries[**goal].deadline.is_none() && !self.entries[**goal].is_unhurried)
            .copied()
            .collect::<Vec<_>>()
        {
            self.limit(goal, clause.deadline);
        }
        if let Some(robots) = part.clause.robots.as_ref().filter(|_| !clause.negated) {
            if is_different(robots) && clause.robots.is_none() {
                self.distribute(matcher, &shared, &robots.objects)?;
            } else if !clause.robots_lead {
                self.assign(&shared, &robots.objects);
            }
            if clause.robots_only || !robots.excepted.is_empty() {
                let goals = if clause.robots_lead { goals.clone() } else { shared };
                let robots = if clause.robots_only {
                    matcher.other_robots(&robots.objects)
                } else {
                    robots.excepted.clone()
                };
                self.exclusions.push(Exclusion { robots, goals });
            }
        }
        Ok(goals)
    }

    /// Whether an earlier clause than this one has a goal about its first object.
    fn was_subject_before(&self, clause: &Clause) -> bool {
        let subjects = clause.arguments.first().map_or(&[][..], |first| &first.mention.objects);
        let is_about_it = |entry: &Entry| entry.goal.objects.first().is_some_and(|it| subjects.contains(it));
        self.entries.iter().any(|entry| entry.span != clause.span && is_about_it(entry))
    }

    /// "Skip keg 4": the objects that a clause only takes out of an earlier plural.
    fn excepted(&self, part: &Part) -> Option<Vec<Name>> {
        let (clause, [argument]) = (&part.clause, &part.clause.arguments[..]) else { return None };
        let is_selected = |object: &Name| {
            self.entries
                .iter()
                .any(|it| it.origin == Origin::Selected && it.goal.objects.first() == Some(object))
        };
        let is_bare = (clause.negated && !clause.has_verb() || clause.has("excepted"))
            && clause.amount.is_none()
            && clause.robots.is_none()
            && argument.preposition.is_empty();
        let objects = candidates(&argument.mention, &self.named, true).ok()?.objects;
        (is_bare && part.applies && !part.is_without && objects.iter().any(is_selected)).then_some(objects)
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
        let origin = |mention: &Mention| match mention.quantity {
            Quantity::Any(_) | Quantity::Different(_) if mention.own_by.is_none() => Origin::Chosen,
            _ if mention.by_type => Origin::Selected,
            _ => Origin::Named,
        };
        let is_about_robots =
            goals.iter().all(|goal| goal.robots.iter().any(|it| effects::mentions(&goal.condition, it)));
        let robots = clause.robots.iter().filter(|_| is_about_robots);
        let (origin, earlier) =
            (mentions().chain(robots).map(origin).max().unwrap_or(Origin::Named), self.entries.len());
        let add = |goal: Goal| {
            // A goal that is said again is the same goal, unless its object has had another since.
            let subject = |goal: &Goal| {
                literals(&goal.condition).first().and_then(|(atom, _)| atom.args.first().cloned())
            };
            let latest =
                self.entries[..earlier].iter().rposition(|entry| subject(&entry.goal) == subject(&goal));
            if let Some(at) = latest.filter(|at| self.entries[*at].goal.condition == goal.condition) {
                let known = &mut self.entries[at];
                known.origin = known.origin.min(origin);
                if !goal.robots.is_empty() {
                    known.goal.robots = goal.robots;
                }
                return at;
            }
            self.order.add_goal();
            self.entries.push(Entry {
                text: said.to_owned(),
                goal,
                deadline: None,
                span: clause.span.clone(),
                origin,
                is_unhurried: clause.has("anytime"),
            });
            self.entries.len() - 1
        };
        goals.into_iter().map(add).collect()
    }

    fn limit(&mut self, goal: usize, deadline: Option<f64>) {
        let known = &mut self.entries[goal].deadline;
        *known = known.iter().copied().chain(deadline).reduce(f64::min);
    }

    /// "Within 60 seconds, …", "…, all by time 40", "You have 2 minutes."
    fn about_deadline(&mut self, parts: &[Part], at: usize, scope: &mut Scope) -> Vec<usize> {
        let clause = &parts[at].clause;
        // "…, and, within 5 steps, …"
        let opens_clause = parts[at].node.link != Link::Comma
            && parts.get(at + 1).is_some_and(|next| next.node.link == Link::Comma);
        let leads = (scope.goals.is_empty() || opens_clause)
            && parts[at + 1..].iter().any(|part| part.role == Role::Request);
        if leads {
            scope.deadline = clause.deadline;
        } else if scope.goals.is_empty() || clause.has("all whole") {
            self.deadline = self.deadline.into_iter().chain(clause.deadline).reduce(f64::min);
        } else {
            let open =
                scope.goals.iter().copied().filter(|goal| {
                    self.entries[*goal].deadline.is_none() && !self.entries[*goal].is_unhurried
                });
            let open = Vec::from_iter(open);
            if open.is_empty() { &scope.goals } else { &open }
                .iter()
                .for_each(|goal| self.limit(*goal, clause.deadline));
        }
        Vec::new()
    }
}
