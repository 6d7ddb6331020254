//! Follows a fact that never holds back to its cause, such as a fact or number that `:init` lacks.
//!
//! No effect ever makes a fact true if each effect that could needs something that never holds. While the search shows
//! this of a fact, it assumes it. So facts that only follow from each other, like the places behind a missing lane, count as
//! never made: they are an unfounded set (Van Gelder, Ross and Schlipf, JACM 38, 1991).
//!
//! The task is not grounded, and so a cause may be missed. What is said holds.
//!
//! An *achiever* is one effect with the conditions that it needs, and a *pattern* is a fact in which some arguments are
//! any object of a type.

use std::collections::BTreeSet;
use std::fmt;
use std::rc::Rc;

use lamma_pddl::ast::{Atom, Condition, Domain, Effect, GroundAtom, Problem, Term};
use lamma_pddl::{Name, Timing, normalised};

use super::achievers::{Achiever, achievers};
use super::bounds::Bounds;
use super::initial::Initial;
use super::pattern::{Pattern, Scope, Value};

/// How many facts are looked at in all. More finds causes on larger maps, and delays the answer where there is none.
const MOST_WORK: usize = 3_000_000;
/// How long a chain of causes may be, such as the places behind a missing lane. Each link takes room on the stack.
const MOST_DEPTH: usize = 150;
/// Into how many cases an action is split by the initial facts that match one of its conditions.
const MOST_CASES: usize = 12;
/// Beyond this many bytes, a text leaves out further causes and the middle of a chain.
const LONGEST_TEXT: usize = 400;
/// How many other facts of an unfounded set are named.
const MOST_NAMED: usize = 3;

/// Why a condition never holds.
#[derive(Clone)]
enum Why {
    /// The end of a chain of causes.
    Root(String),
    /// For each action that could make it true, what that action needs.
    Needs(Vec<String>),
    /// It follows only from facts that are assumed never to be made.
    Circular {
        /// The index of the oldest such assumption.
        oldest: usize,
        /// The static predicate that says which of the facts follows from which, such as the lanes of a map.
        link: Option<Name>,
    },
}

impl Why {
    /// The reason that all of several cases fail.
    fn and(self, other: Why) -> Why {
        match (self, other) {
            (Why::Circular { oldest, link }, Why::Circular { oldest: other, link: other_link }) => {
                Why::Circular { oldest: oldest.min(other), link: link.or(other_link) }
            }
            (Why::Needs(mut causes), Why::Needs(others)) => {
                for cause in others {
                    if !causes.contains(&cause) && length(&causes) < LONGEST_TEXT {
                        causes.push(cause);
                    }
                }
                Why::Needs(causes)
            }
            (Why::Circular { .. }, why) | (why, _) => why,
        }
    }
}

impl fmt::Display for Why {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Why::Root(text) => f.write_str(text),
            Why::Needs(causes) => f.write_str(&causes.join("; ")),
            Why::Circular { .. } => f.write_str("it depends on facts that are never true"),
        }
    }
}

fn length(causes: &[String]) -> usize {
    causes.iter().map(String::len).sum()
}

/// The claim that no effect ever gives a fact of the pattern this truth value.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Claim {
    pattern: Pattern,
    holds: bool,
}

struct Assumption {
    claim: Claim,
    text: String,
    why: Why,
}

/// Finds why facts of one task never hold.
pub struct Explainer<'a> {
    domain: &'a Domain,
    initial: Initial<'a>,
    achievers: Rc<[Achiever]>,
    /// The claims that are being shown, and those that were shown with their help. The oldest is first.
    assumed: Vec<Assumption>,
    /// The claims that could not be shown.
    failed: BTreeSet<Claim>,
    depth: usize,
}

impl<'a> Explainer<'a> {
    /// For a task with the durative actions and timed literals of `timing`.
    pub fn new(domain: &'a Domain, problem: &'a Problem, timing: &'a Timing) -> Self {
        Explainer {
            domain,
            initial: Initial::new(domain, problem, timing),
            achievers: achievers(domain, timing).into(),
            assumed: Vec::new(),
            failed: BTreeSet::new(),
            depth: 0,
        }
    }

    /// The cause of a fact's never becoming true, as a clause to stand behind the fact.
    pub fn why_never(&mut self, fact: &GroundAtom) -> Option<String> {
        let args = fact.args.iter().cloned().map(Term::Constant).collect();
        self.cause(&Condition::Atom(Atom { predicate: fact.predicate.clone(), args }))
    }

    /// The first part of a goal that never holds, with the cause.
    pub fn unreachable_part(&mut self, goal: &Condition) -> Option<String> {
        normalised(goal).conjuncts().into_iter().find_map(|part| {
            let cause = self.cause(part)?;
            Some(format!("{} never holds: {cause}", Scope::default().condition_text(part)))
        })
    }

    /// Finds an action that changes this predicate or function and is never applicable, and says what it lacks.
    pub(super) fn unusable_change(&mut self, name: &Name) -> Option<String> {
        let achievers = Rc::clone(&self.achievers);
        let changes = |achiever: &&Achiever| match &achiever.effect {
            Effect::Add(atom) | Effect::Delete(atom) => atom.predicate == *name,
            _ => achiever.changing(name).is_some(),
        };
        achievers.iter().filter(changes).find_map(|achiever| {
            self.assumed.clear();
            Some(self.obstacle(achiever, &Scope::default().with(&achiever.variables))?.to_string())
        })
    }

    fn cause(&mut self, condition: &Condition) -> Option<String> {
        // A circle is put into words at its oldest assumption, which must therefore belong to this condition.
        self.assumed.clear();
        Some(self.why_false(condition, &Scope::default())?.to_string())
    }

    fn is_exhausted(&self) -> bool {
        self.depth > MOST_DEPTH || self.initial.work() > MOST_WORK
    }

    fn bounds(&self) -> Bounds<'_> {
        Bounds { initial: &self.initial, achievers: &self.achievers }
    }

    /// Why a condition in negation normal form never holds, for any objects that its variables stand for.
    fn why_false(&mut self, condition: &Condition, scope: &Scope) -> Option<Why> {
        if self.is_exhausted() {
            return None;
        }
        match condition {
            Condition::Atom(atom) => {
                let pattern = scope.pattern(&atom.predicate, &atom.args);
                let is_stated = self.initial.facts(&pattern).next().is_some();
                if is_stated { None } else { self.never_made(atom, true, scope) }
            }
            Condition::Not(inner) => {
                let Condition::Atom(atom) = &**inner else { return None };
                let pattern = scope.pattern(&atom.predicate, &atom.args);
                let is_ground = pattern.args.iter().all(|value| matches!(value, Value::Object(_)));
                let holds = is_ground
                    && !self.initial.is_timed(&atom.predicate)
                    && self.initial.facts(&pattern).next().is_some();
                if holds { self.never_made(atom, false, scope) } else { None }
            }
            Condition::Compare(op, left, right) => {
                self.bounds().why_false(*op, left, right, scope).map(Why::Root)
            }
            Condition::Exists(variables, inner) => self.why_false(inner, &scope.with(variables)),
            Condition::And(parts) => parts.iter().find_map(|part| self.why_part_is_false(part, scope)),
            Condition::Or(parts) => {
                let reasons = parts.iter().map(|part| self.why_part_is_false(part, scope));
                reasons.collect::<Option<Vec<Why>>>()?.into_iter().reduce(Why::and)
            }
            Condition::Imply(..) | Condition::Forall(..) | Condition::Equal(..) => None,
        }
    }

    /// Why a part of a condition never holds, with the part's text before the reason.
    fn why_part_is_false(&mut self, part: &Condition, scope: &Scope) -> Option<Why> {
        Some(match self.why_false(part, scope)? {
            circular @ Why::Circular { .. } => circular,
            why => Why::Needs(vec![format!("{}: {why}", scope.condition_text(part))]),
        })
    }

    /// Why no effect ever gives the atom this truth value.
    fn never_made(&mut self, atom: &Atom, holds: bool, scope: &Scope) -> Option<Why> {
        let claim = Claim { pattern: scope.pattern(&atom.predicate, &atom.args), holds };
        self.initial.add_work(self.assumed.len() + self.achievers.len());
        if let Some(known) = self.assumed.iter().find(|assumption| assumption.claim == claim) {
            return Some(known.why.clone());
        }
        if self.failed.contains(&claim) {
            return None;
        }
        let index = self.assumed.len();
        let text = scope.term_text(&atom.predicate, &atom.args);
        let why = Why::Circular { oldest: index, link: None };
        self.assumed.push(Assumption { claim: claim.clone(), text, why });
        self.depth += 1;
        let found = self.obstacles(&claim);
        self.depth -= 1;
        let why = match found {
            Some(Why::Circular { oldest, link }) if oldest >= index => Why::Root(self.circle(index, link)),
            Some(why) => why,
            None => {
                // What was shown with the help of this claim falls with it.
                self.assumed.truncate(index);
                self.failed.insert(claim);
                return None;
            }
        };
        self.assumed[index].why = why.clone();
        Some(why)
    }

    /// The unfounded set that begins with this assumption, in words.
    fn circle(&self, index: usize, link: Option<Name>) -> String {
        let own = &self.assumed[index];
        let is_member = |other: &&Assumption| {
            matches!(other.why, Why::Circular { .. })
                && self.initial.facts(&other.claim.pattern).next().is_none()
        };
        let others = Vec::from_iter(self.assumed[index + 1..].iter().filter(is_member));
        if !own.claim.holds {
            return "every action that deletes it requires it to be false already".to_owned();
        }
        if others.is_empty() {
            return "it is not in `:init`, and every action that adds it already requires it".to_owned();
        }
        let mut named = Vec::from_iter(others.iter().take(MOST_NAMED).map(|other| other.text.clone()));
        named.extend((others.len() > MOST_NAMED).then(|| format!("{} more", others.len() - MOST_NAMED)));
        let rest = match link {
            Some(link) => format!("no `{link}` leads there from elsewhere"),
            None => "each of these facts depends on another of them".to_owned(),
        };
        format!("`:init` contains neither this fact nor {}, and {rest}", named.join(" nor "))
    }

    /// What stands in the way of each effect that could refute the claim.
    fn obstacles(&mut self, claim: &Claim) -> Option<Why> {
        let achievers = Rc::clone(&self.achievers);
        let mut all: Option<Why> = None;
        let mut misfits: BTreeSet<String> = BTreeSet::new();
        let mut is_changed = false;
        for achiever in achievers.iter() {
            let Some(head) =
                achiever.setting(claim.holds).filter(|head| head.predicate == claim.pattern.name)
            else {
                continue;
            };
            is_changed = true;
            match self.unify(achiever, head, &claim.pattern) {
                Ok(scope) => {
                    let why = self.obstacle(achiever, &scope)?;
                    all = Some(all.map_or(why.clone(), |all| all.and(why)));
                }
                Err(misfit) => misfits.extend(misfit),
            }
        }
        let is_declared = self.domain.predicates.iter().any(|declared| declared.name == claim.pattern.name);
        let root = match (claim.holds, is_changed) {
            (false, _) => "it is initially true, and no action deletes it",
            (true, true) => "no action adds it for these objects",
            (true, false) if is_declared => "no action adds it and it is not in `:init`",
            (true, false) => "the domain does not declare this predicate",
        };
        let root = match Vec::from_iter(misfits).join(" and ") {
            misfits if misfits.is_empty() => root.to_owned(),
            misfits => format!("{root}, since {misfits}"),
        };
        all.or(Some(Why::Root(root)))
    }

    /// What the achiever's variables stand for when its effect is about the pattern. An error names an object of the wrong type.
    fn unify(&self, achiever: &Achiever, head: &Atom, wanted: &Pattern) -> Result<Scope, Option<String>> {
        let mut scope = Scope::default().with(&achiever.variables);
        for (term, value) in head.args.iter().zip(&wanted.args) {
            match (scope.value(term), value) {
                (Value::Object(own), Value::Object(other)) if own != *other => return Err(None),
                (Value::Object(own), Value::Any(types)) if !self.initial.is_of(&own, types) => {
                    return Err(None);
                }
                (Value::Object(_), _) => {}
                (Value::Any(types), Value::Object(object)) if !self.initial.is_of(object, &types) => {
                    return Err(Some(format!("{object} is not of type {}", either(&types))));
                }
                (Value::Any(own), Value::Any(other)) if !self.initial.overlap(&own, other) => {
                    return Err(None);
                }
                (Value::Any(own), Value::Any(other)) if !self.initial.is_within(other, &own) => {}
                (Value::Any(_), _) => scope.bind(term, value.clone()),
            }
        }
        Ok(scope)
    }

    /// What the achiever needs and never gets.
    fn obstacle(&mut self, achiever: &Achiever, scope: &Scope) -> Option<Why> {
        if self.is_exhausted() {
            return None;
        }
        let needs = |what: String| Some(Why::Needs(vec![format!("`{}` needs {what}", achiever.name)]));
        if let Some(unfilled) = achiever.variables.iter().find(|it| !self.initial.overlap(&it.types, &[])) {
            let types = either(&unfilled.types);
            return needs(format!("an object of type {types} for ?{}, but there is none", unfilled.name));
        }
        if let Some(term) = achiever.numbers.iter().find(|term| !self.bounds().has_value(term, scope)) {
            let term = scope.term_text(&term.function, &term.args);
            return needs(format!("{term}, which has no value in `:init` and is never assigned one"));
        }
        let made = achiever.setting(true).map(|head| &head.predicate);
        let mut circle = None;
        for condition in &achiever.conditions {
            // A condition on the predicate that the effect adds, as in a move, is left out of the text. Otherwise the
            // places on the way to a locked door would fill it.
            let is_move = matches!(condition, Condition::Atom(atom) if Some(&atom.predicate) == made);
            match self.why_false(condition, scope) {
                None => {}
                Some(circular @ Why::Circular { .. }) => circle = circle.or(Some(circular)),
                Some(Why::Needs(causes)) if is_move || length(&causes) > LONGEST_TEXT => {
                    return Some(Why::Needs(causes));
                }
                Some(why) => return needs(format!("{} ({why})", scope.condition_text(condition))),
            }
        }
        circle.or_else(|| self.obstacle_in_each_case(achiever, scope))
    }

    /// Each condition may hold by itself, but for other objects than the rest. So a condition that only initial facts can
    /// meet is replaced by each of those facts.
    fn obstacle_in_each_case(&mut self, achiever: &Achiever, scope: &Scope) -> Option<Why> {
        let mut choices = Vec::new();
        for condition in &achiever.conditions {
            let Condition::Atom(atom) = condition else { continue };
            let pattern = scope.pattern(&atom.predicate, &atom.args);
            let open = pattern.args.iter().filter(|value| matches!(value, Value::Any(_))).count();
            let cases = Vec::from_iter(self.initial.facts(&pattern).take(MOST_CASES + 1));
            if open > 0 && (1..=MOST_CASES).contains(&cases.len()) {
                choices.push((open == pattern.args.len(), atom, cases));
            }
        }
        // A condition that names an object is the more likely to matter.
        choices.sort_by_key(|(is_all_open, _, cases)| (*is_all_open, cases.len()));
        let (_, atom, cases) =
            choices.into_iter().find(|(_, atom, _)| self.never_made(atom, true, scope).is_some())?;
        let mut all: Option<Why> = None;
        for fact in cases {
            let mut case = scope.clone();
            for (term, object) in atom.args.iter().zip(&fact.args) {
                case.bind(term, Value::Object(object.clone()));
            }
            let why = self.obstacle(achiever, &case)?;
            all = Some(all.map_or(why.clone(), |all| all.and(why)));
        }
        let is_static =
            self.achievers.iter().filter_map(|it| it.setting(true)).all(|it| it.predicate != atom.predicate);
        let link = (is_static && atom.args.len() > 1).then(|| atom.predicate.clone());
        Some(all?.and(Why::Circular { oldest: usize::MAX, link }))
    }
}

fn either(types: &[Name]) -> String {
    Vec::from_iter(types.iter().map(Name::as_str)).join(" or ")
}
