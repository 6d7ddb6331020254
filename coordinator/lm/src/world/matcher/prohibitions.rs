//! What a clause forbids: an effect, an action, the use of an object, or a change of what is to be kept.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Comparison, Condition, Term};
use lamma_pddl::internal::not;

use super::clauses::{Argument, Clause};
use super::context::Matcher;
use super::frames::{Frame, Source};
use super::goals::{Goal, candidates};
use super::items::{Mention, Quantity, Unread};
use super::lexicon::{agreement, is_content, is_motion};
use crate::world::effects::{effects, literals};
use crate::world::forbidden::{Forbidden, against_effects, for_robots};
use crate::world::meaning::MOST_GOALS;
use crate::world::words::{Word, listed, words};

pub const KEEPING: &str = "keep stay remain maintain always";
pub const USING: &str =
    "use using touch handle disturb involve avoid alone untouched leave keep stay remain take";

pub const WAYS: &str =
    "between bothways door doorway gate track path route road lane link passage way shortcut direct";

/// What a negated clause, or one about keeping something, comes to.
#[derive(Clone, Debug, Default)]
pub struct Prohibition {
    pub forbidden: Vec<Forbidden>,
    /// They hold now, and have to at all times.
    pub invariants: Vec<Condition>,
    /// What has to be undone or brought about for it.
    pub goals: Vec<Goal>,
    /// Goals that a description or a plural must not be taken to include: these, and those about these objects.
    pub unwanted: Vec<Condition>,
    pub untouched: Vec<Name>,
}

/// Whether a clause restricts what robots do.
pub fn restricts(clause: &Clause) -> bool {
    clause.negated
        || clause.has("alone untouched")
        || clause.words.iter().any(|word| word.is_form_of(KEEPING))
}

impl Matcher<'_> {
    pub fn prohibition(&self, clause: &Clause, named: &BTreeSet<Name>) -> Result<Prohibition, Unread> {
        if let Some(routes) = self.routes(clause, named)? {
            return Ok(routes);
        }
        let mut clause = clause.clone();
        if let Some(place) = clause.arguments.last_mut().filter(|last| last.preposition == "from") {
            // "Keep r1 out of bay 2", "r1 is banned from bay 2"
            (place.preposition, clause.negated) = ("in".to_owned(), true);
            clause = clause.without(KEEPING);
            clause.words.push(Word::new("avoid", clause.span.clone()));
        }
        let only_leaves = clause.has("leave leaves leaving")
            && !clause.has("on off")
            && clause.words.iter().all(|word| !is_content(word) || word.is_form_of("leave"));
        if let Some(place) = clause
            .arguments
            .last_mut()
            .filter(|last| only_leaves && last.preposition.is_empty() && self.are_places(&last.mention))
            && clause.negated
        {
            // "R1 must not leave bay 2"
            (place.preposition, clause.negated) = ("in".to_owned(), false);
            clause = clause.without("leave");
            clause.words.extend(["always", "be", "in"].map(|word| Word::new(word, 0..0)));
        }
        let content = || clause.words.iter().filter(|word| is_content(word));
        let stays = clause.has("alone untouched");
        if !clause.negated && !stays {
            return self.kept(&clause, named);
        }
        let is_use = content().all(|word| word.is_form_of(USING))
            && clause.amount.is_none()
            && (!clause.declarative || content().next().is_some());
        let has_place = clause.arguments.iter().any(|argument| !argument.preposition.is_empty());
        if is_use && !has_place && (stays || !clause.has("leave avoid take")) && !clause.arguments.is_empty()
        {
            return self.unused(&clause, named);
        }
        let by_effect = if stays {
            Err("it is not clear what is to stay".to_owned())
        } else {
            self.by_effect(&clause, named)
        };
        by_effect.or_else(|why| {
            let moves = content().all(|word| is_motion(word) || word.is_form_of(USING));
            let other = match (moves && !has_place && clause.amount.is_none(), clause.arguments.len()) {
                (true, 0 | 1) if clause.has("avoid") && !content().any(is_motion) => {
                    self.unused(&clause, named)
                }
                (true, 0 | 1) => self.unmoved(&clause, named),
                _ => Err(String::new()),
            };
            other.or_else(|_| self.by_action(&clause, named)).map_err(|_| why)
        })
    }

    /// "Don't drive from bay 1 to bay 2", "never use the door between the hall and the yard".
    fn routes(&self, clause: &Clause, named: &BTreeSet<Name>) -> Result<Option<Prohibition>, Unread> {
        let objects =
            |argument: &Argument| candidates(&argument.mention, named, true).map(|found| found.objects);
        let (from, to) = match &clause.arguments[..] {
            [from, to] if from.preposition == "from" && listed("to into onto", &to.preposition) => {
                (objects(from)?, objects(to)?)
            }
            [both] if clause.has("between") && both.mention.objects.len() == 2 => {
                (objects(both)?, objects(both)?)
            }
            _ => return Ok(None),
        };
        let is_plain = |word: &Word| {
            let is_link = |frame: &Frame| {
                frame.knows(word) && frame.params.len() == 2 && frame.params[0].types == frame.params[1].types
            };
            !is_content(word)
                || is_motion(word)
                || word.is_form_of(USING)
                || word.is(WAYS)
                || self.frames.iter().any(is_link)
        };
        if !clause.negated || !clause.words.iter().all(is_plain) {
            return Ok(None);
        }
        let pairs =
            from.iter().flat_map(|from| to.iter().map(move |to| (from, to))).filter(|(from, to)| from != to);
        let pairs = Vec::from_iter(
            pairs
                .flat_map(|(from, to)| [Some((from, to)), clause.has("bothways").then_some((to, from))])
                .flatten(),
        );
        let (robots, mut found) = (self.robots_of(clause, named)?, Prohibition::default());
        for action in &self.vocabulary.domain.actions {
            let Some((start, end)) = ends(action) else { continue };
            for (from, to) in &pairs {
                let mut args = vec![None; action.params.len()];
                (args[start], args[end]) = (Some((*from).clone()), Some((*to).clone()));
                found.forbidden.extend(for_robots(Forbidden { action: action.name.clone(), args }, &robots));
            }
        }
        Ok(Some(found).filter(|found| !found.forbidden.is_empty()))
    }

    /// "Scrub it at the quay", "recharge only in the laundry": the action is forbidden everywhere else.
    pub fn confined(&self, clause: &Clause, named: &BTreeSet<Name>) -> Result<Prohibition, Unread> {
        let is_site = |last: &&Argument| {
            listed("in at on", &last.preposition) && self.are_places(&last.mention) && !clause.negated
        };
        let site = clause.arguments.last().filter(is_site).ok_or("it names no place")?;
        let allowed = candidates(&site.mention, named, true)?.objects;
        let others = self.index.places.iter().filter(|place| !allowed.contains(place)).cloned().collect();
        let mut work = clause.clone();
        work.arguments.pop();
        // In "label the kegs in the yard", the yard is where they are.
        if work.arguments.iter().any(|it| it.mention.by_type && !it.head.is_empty()) {
            return Err("it is not clear which are meant".to_owned());
        }
        let is_rule = work.arguments.is_empty() && (work.amount.is_none() || clause.is_exclusive);
        let goals = if is_rule { Vec::new() } else { self.goals(&work, named)? };
        let mut ban =
            Clause { amount: None, robots: work.robots.clone().filter(|_| is_rule), ..work.without(KEEPING) };
        ban.words.retain(|word| self.is_verb(word) && !is_motion(word));
        if is_rule
            && (!clause.is_exclusive
                || ban.words.len() < work.words.iter().filter(|word| is_content(word)).count())
        {
            return Err("it names no object".to_owned());
        }
        ban.arguments.push(Argument::plain(Mention::new(others, Quantity::Each)));
        Ok(Prohibition { goals, ..self.by_action(&ban, named)? })
    }

    /// The goals of a clause that forbids nothing. What it says to leave as it is, no plural may change: "close all gates,
    /// but leave gate A open".
    pub fn wanted(&self, goals: Vec<Goal>, clause: &Clause) -> Prohibition {
        let is_left = |goal: &&Goal| clause.has("leave leaving") && self.state().holds(&goal.condition);
        let unwanted = goals.iter().filter(is_left).map(|goal| opposite(goal.condition.clone())).collect();
        Prohibition { goals, unwanted, ..Prohibition::default() }
    }

    /// "Keep gate A closed", "r1's charge must stay above 20".
    fn kept(&self, clause: &Clause, named: &BTreeSet<Name>) -> Result<Prohibition, Unread> {
        let state = Clause { declarative: true, ..clause.without(KEEPING) };
        let mut found = Prohibition::default();
        for goal in self.goals(&state, named)? {
            match (self.state().holds(&goal.condition), state.amount.is_some()) {
                (true, true) => found.invariants.push(goal.condition),
                (true, false) => {
                    let ended = opposite(goal.condition);
                    found.forbidden.extend(against_effects(&ended, &[], self.vocabulary));
                    found.unwanted.push(ended);
                }
                (false, _) if clause.has("always") => {
                    return Err(format!("{} does not hold now", goal.condition));
                }
                (false, _) => found.goals.push(goal),
            }
        }
        Ok(found)
    }

    /// "Don't enter bay 2", "tote 1 must not be in bay 3", "never let the charge drop below 20".
    fn by_effect(&self, clause: &Clause, named: &BTreeSet<Name>) -> Result<Prohibition, Unread> {
        let is_state = clause.declarative
            || clause.has("remain stay")
            || !clause.has_verb()
            || clause.has("leave")
                && clause
                    .words
                    .iter()
                    .any(|word| !word.is("leave") && (is_content(word) || word.is("in on at")));
        let is_state = is_state && !clause.has("avoid through");
        let mut plain = clause.without(KEEPING);
        if plain.words.iter().any(|word| is_content(word) && !word.is("avoid")) {
            plain = plain.without("avoid");
        }
        let goals = self
            .goals(&plain, named)
            .or_else(|why| if is_state { self.goals(&plain.without("leave"), named) } else { Err(why) });
        // What no action brings about can still be asked to end.
        let goals = match goals {
            Err(why) if is_state && clause.amount.is_none() => {
                let inverted = Clause { negated: false, inverted: true, ..plain.without("leave") };
                return Ok(Prohibition {
                    goals: self.goals(&inverted, named).map_err(|_| why)?,
                    ..Prohibition::default()
                });
            }
            goals => goals?,
        };
        let mut found = Prohibition::default();
        for goal in goals {
            let (holds, opposite) = (self.state().holds(&goal.condition), opposite(goal.condition.clone()));
            let can_end =
                clause.amount.is_some() || !against_effects(&opposite, &[], self.vocabulary).is_empty();
            if holds && can_end && (is_state || clause.amount.is_some()) {
                found.goals.push(Goal { condition: opposite, robots: Vec::new(), ..goal });
            } else if clause.amount.is_some() {
                found.invariants.push(opposite);
            } else {
                found.forbidden.extend(against_effects(&goal.condition, &goal.robots, self.vocabulary));
                found.unwanted.extend(goal.robots.is_empty().then_some(goal.condition));
            }
        }
        if found.forbidden.is_empty() && found.invariants.is_empty() && found.goals.is_empty() {
            return Err("no action has that effect".to_owned());
        }
        Ok(found)
    }

    fn robots_of(&self, clause: &Clause, named: &BTreeSet<Name>) -> Result<Vec<Name>, Unread> {
        let robots = clause.robots.as_ref().map(|mention| candidates(mention, named, true)).transpose()?;
        Ok(robots
            .map(|robots| robots.objects)
            .filter(|robots| robots.len() < self.vocabulary.robots.len())
            .unwrap_or_default())
    }

    fn objects_of(clause: &Clause, named: &BTreeSet<Name>) -> Result<Vec<Name>, Unread> {
        match &clause.arguments[..] {
            [only] => Ok(candidates(&only.mention, named, true)?.objects),
            _ => Err("say of which object that is meant".to_owned()),
        }
    }

    /// "Don't touch tote 1", "without using dock 2": no action has it as an argument, except to leave it.
    fn unused(&self, clause: &Clause, named: &BTreeSet<Name>) -> Result<Prohibition, Unread> {
        let (objects, robots) = (Self::objects_of(clause, named)?, self.robots_of(clause, named)?);
        let mut found = Prohibition::default();
        for action in &self.vocabulary.domain.actions {
            for (at, param) in action.params.iter().enumerate().filter(|(at, _)| !leaves(action, *at)) {
                for object in objects.iter().filter(|object| self.vocabulary.fits(object, param)) {
                    let args =
                        (0..action.params.len()).map(|own| (own == at).then(|| object.clone())).collect();
                    found
                        .forbidden
                        .extend(for_robots(Forbidden { action: action.name.clone(), args }, &robots));
                }
            }
        }
        found.untouched = if robots.is_empty() { objects } else { Vec::new() };
        Ok(found)
    }

    /// "Don't move tote 1", "r1 must stay where it is".
    fn unmoved(&self, clause: &Clause, named: &BTreeSet<Name>) -> Result<Prohibition, Unread> {
        let robots = self.robots_of(clause, named)?;
        let objects =
            if clause.arguments.is_empty() { robots.clone() } else { Self::objects_of(clause, named)? };
        let mut found = Prohibition::default();
        for object in &objects {
            // What is in no place now, as in a robot's hand, gets to none.
            let places = self
                .frames
                .iter()
                .filter(|frame| frame.is_place() && self.vocabulary.fits(object, &frame.params[0]));
            for frame in places.filter(|frame| frame.source == Source::Location) {
                let args = vec![Term::Constant(object.clone()), Term::Variable(frame.params[1].name.clone())];
                let placed = Condition::Atom(Atom { predicate: frame.name.clone(), args });
                for change in [not(placed.clone()), placed] {
                    found.forbidden.extend(against_effects(&change, &robots, self.vocabulary));
                }
            }
        }
        found.untouched = if robots.is_empty() && clause.has("untouched") { objects } else { Vec::new() };
        let moved = |object: &Name| {
            self.frames.iter().any(|frame| frame.is_place() && self.vocabulary.fits(object, &frame.params[0]))
        };
        let is_understood = !found.forbidden.is_empty() && found.untouched.iter().all(moved);
        if is_understood { Ok(found) } else { Err("no action moves that".to_owned()) }
    }

    /// "Without using the lift", "r1 must not recharge": the actions that have these words in their names.
    fn by_action(&self, clause: &Clause, named: &BTreeSet<Name>) -> Result<Prohibition, Unread> {
        let said = Vec::from_iter(
            clause.words.iter().filter(|word| is_content(word) && !word.is_form_of(USING) && !word.is("any")),
        );
        let robots = self.robots_of(clause, named)?;
        let lists =
            clause.arguments.iter().map(|it| candidates(&it.mention, named, true).map(|found| found.objects));
        let lists: Vec<Vec<Name>> = lists.collect::<Result<_, _>>()?;
        let is_use = clause.words.iter().any(|word| word.is_form_of(USING) || word.is("the"));
        let is_named = |action: &&Action| {
            let own = words(action.name.as_str());
            // What is used is a noun, so the lift is no picking up.
            let akin = &own[usize::from(is_use).min(own.len())..];
            let is_own = |word: &&Word| {
                own.iter().any(|own| own.stem == word.stem)
                    || akin.iter().any(|own| agreement(own, word) == Some(true))
            };
            let is_other_way = own.iter().any(|own| own.is("off")) && clause.has("on");
            !said.is_empty() && !is_other_way && clause.amount.is_none() && said.iter().all(is_own)
        };
        let mut found = Prohibition::default();
        for action in self.vocabulary.domain.actions.iter().filter(is_named) {
            let any = Forbidden { action: action.name.clone(), args: vec![None; action.params.len()] };
            let mut patterns = vec![any];
            for objects in &lists {
                let with = |pattern: &Forbidden, object: &Name| {
                    let fits = |at: &usize| {
                        pattern.args[*at].is_none() && self.vocabulary.fits(object, &action.params[*at])
                    };
                    let (at, mut pattern) =
                        (super::binding::only((0..action.params.len()).filter(fits))?, pattern.clone());
                    pattern.args[at] = Some(object.clone());
                    Some(pattern)
                };
                patterns = patterns
                    .iter()
                    .flat_map(|pattern| objects.iter().filter_map(|it| with(pattern, it)))
                    .take(MOST_GOALS + 1)
                    .collect();
            }
            if patterns.len() > MOST_GOALS {
                return Err("it is about too many objects".to_owned());
            }
            found.forbidden.extend(patterns.into_iter().flat_map(|pattern| for_robots(pattern, &robots)));
        }
        if found.forbidden.is_empty() { Err("no action has that name".to_owned()) } else { Ok(found) }
    }
}

fn opposite(condition: Condition) -> Condition {
    match condition {
        Condition::Compare(Comparison::Less, left, right) => {
            Condition::Compare(Comparison::GreaterEqual, left, right)
        }
        Condition::Compare(Comparison::LessEqual, left, right) => {
            Condition::Compare(Comparison::Greater, left, right)
        }
        Condition::Compare(Comparison::Greater, left, right) => {
            Condition::Compare(Comparison::LessEqual, left, right)
        }
        Condition::Compare(Comparison::GreaterEqual, left, right) => {
            Condition::Compare(Comparison::Less, left, right)
        }
        other => not(other),
    }
}

/// Whether the parameter is the place that the actor leaves.
fn leaves(action: &Action, at: usize) -> bool {
    let pair = [0, at].map(|at| Term::Variable(action.params[at].name.clone()));
    let all = effects(&action.effect);
    let is_replaced = |old: &Atom| all.iter().any(|(new, set)| *set && new.predicate == old.predicate);
    let is_required = |old: &Atom| literals(&action.precondition).contains(&(old, true));
    all.iter().any(|(old, set)| !set && old.args == pair && is_replaced(old) && is_required(old))
}

/// The parameters from which and to which an action moves its actor.
fn ends(action: &Action) -> Option<(usize, usize)> {
    let start = (1..action.params.len()).find(|at| leaves(action, *at))?;
    let pair = |at: usize| [0, at].map(|at| Term::Variable(action.params[at].name.clone()));
    let all = effects(&action.effect);
    let is_end = |at: &usize| {
        action.params[*at].types == action.params[start].types
            && all.iter().any(|(atom, set)| *set && atom.args == pair(*at))
    };
    Some((start, (1..action.params.len()).find(is_end)?))
}
