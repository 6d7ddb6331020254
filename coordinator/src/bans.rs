//! What nobody may do on the way: "without opening the drawer", "do not use the microwave".
//!
//! A ban is a pattern over ground actions. [`restrict`] compiles bans into preconditions, so that a goal which needs a
//! forbidden action is infeasible.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Condition, Domain, GroundAtom, Term};
use lamma_protocol::message::Act;
use serde::{Deserialize, Serialize};

/// An act that nobody may do to a thing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ban {
    /// `OpenObject`
    pub skill: String,
    /// `Fridge_1`, or an argument pattern in parentheses: see [`Ban::matching`].
    pub object: String,
    /// Only with this in hand: `Egg_1` may not be put into `Microwave_1`.
    pub item: Option<String>,
}

impl std::fmt::Display for Ban {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}", self.skill)?;
        self.item.iter().try_for_each(|item| write!(f, " {item}"))?;
        write!(f, " {}", self.object)
    }
}

impl Ban {
    /// Forbids an action with these arguments, the actor first. `None` and missing arguments match any object.
    pub fn matching(action: &str, args: &[Option<impl AsRef<str>>]) -> Self {
        let args: Vec<&str> = args.iter().map(|arg| arg.as_ref().map_or("*", AsRef::as_ref)).collect();
        Self { skill: action.to_owned(), object: format!("({})", args.join(" ")), item: None }
    }

    /// The forbidden arguments, as given to [`Ban::matching`].
    pub fn pattern(&self) -> Vec<Option<&str>> {
        match self.object.strip_prefix('(').and_then(|rest| rest.strip_suffix(')')) {
            Some(args) => args.split_whitespace().map(|arg| (arg != "*").then_some(arg)).collect(),
            // In the short form, which stored records have, the object of putting is the destination.
            None if self.item.is_some() || self.skill == "PutObject" => {
                vec![None, self.item.as_deref(), Some(&self.object)]
            }
            None => vec![None, Some(&self.object)],
        }
    }

    /// Whether a ground action is forbidden.
    pub fn forbids(&self, act: &Act) -> bool {
        let matches = |(at, name): (usize, Option<&str>)| {
            name.is_none_or(|name| act.args.get(at).is_some_and(|arg| arg.eq_ignore_ascii_case(name)))
        };
        act.action.eq_ignore_ascii_case(&self.skill) && self.pattern().into_iter().enumerate().all(matches)
    }

    /// Whether the forbidden act needs a fact that planning need not know of. `holds` tells what is so now: the
    /// fact that a thing can be opened serves for closing it as well, and one of the two may be wanted.
    fn hides(&self, fact: &GroundAtom, holds: &impl Fn(&str, &str) -> bool) -> bool {
        let about = |position: usize, name: &str| {
            fact.args.get(position).is_some_and(|arg| arg.as_str().eq_ignore_ascii_case(name))
        };
        let needed = match (self.skill.as_str(), fact.predicate.as_str()) {
            ("OpenObject", "can-open") | ("SwitchOn", "can-switch-on") => true,
            ("OpenObject", "openable") => !holds("open", &self.object),
            ("CloseObject", "openable") => holds("open", &self.object),
            ("SwitchOn", "toggleable") => !holds("toggled", &self.object),
            ("SwitchOff", "toggleable") => holds("toggled", &self.object),
            ("SliceObject", "sliceable") | ("BreakObject", "breakable") => true,
            ("PickupObject", "pickupable") | ("PushObject" | "PullObject", "pushable") => true,
            ("PutObject", "accepts" | "accepts-cut") => {
                return about(0, &self.object) && self.item.as_ref().is_none_or(|item| about(1, item));
            }
            _ => false,
        };
        needed && about(0, &self.object)
    }
}

/// The domain in which forbidden actions are inapplicable. Its preconditions name objects of the problem.
pub fn restrict(domain: &Domain, bans: &[Ban]) -> Domain {
    let mut domain = domain.clone();
    for action in &mut domain.actions {
        let patterns = bans.iter().filter(|ban| action.name == ban.skill.as_str()).map(Ban::pattern);
        let mut parts = Vec::new();
        for pattern in patterns.filter(|pattern| pattern.len() <= action.params.len()) {
            let differs = action.params.iter().zip(pattern).filter_map(|(parameter, object)| {
                let equal =
                    Condition::Equal(Term::Variable(parameter.name.clone()), Term::Constant(object?.into()));
                Some(Condition::Not(Box::new(equal)))
            });
            parts.push(
                <[_; 1]>::try_from(differs.collect::<Vec<_>>()).map_or_else(Condition::Or, |[one]| one),
            );
        }
        match &mut action.precondition {
            _ if parts.is_empty() => {}
            Condition::And(known) => known.extend(parts),
            other => *other = Condition::And([vec![other.clone()], parts].concat()),
        }
    }
    domain
}

/// A household state without the facts that enable forbidden actions. [`restrict`] works in any world.
pub fn as_planned(facts: BTreeSet<GroundAtom>, bans: &[Ban]) -> BTreeSet<GroundAtom> {
    if bans.is_empty() {
        return facts;
    }
    let so: BTreeSet<(String, String)> = facts
        .iter()
        .filter(|fact| matches!(fact.predicate.as_str(), "open" | "toggled"))
        .filter_map(|fact| Some((fact.predicate.to_string(), fact.args.first()?.as_str().to_lowercase())))
        .collect();
    let holds = |predicate: &str, name: &str| so.contains(&(predicate.to_owned(), name.to_lowercase()));
    facts.into_iter().filter(|fact| !bans.iter().any(|ban| ban.hides(fact, &holds))).collect()
}
