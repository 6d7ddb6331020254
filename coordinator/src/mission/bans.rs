//! What nobody may do on the way: "without opening the drawer", "do not use the microwave".
//!
//! A ban is a pattern over ground actions. [`restrict`] compiles bans into preconditions, so that a goal which needs a
//! forbidden action is infeasible.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Domain, Term};
use lamma_pddl::internal::{Constraint, Formula, all, parse_constraint, preserves};
use lamma_protocol::message::Act;
use serde::{Deserialize, Serialize};

use super::constraints::MissionConstraint;

/// The skill of a ban that carries a constraint. No action can have this name. `Understanding` is a released struct
/// that cannot gain a field, so in memory a mission's constraints travel among its prohibitions.
const CARRIER: &str = ":constraints";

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
        if let Some(constraint) = self.constraint() {
            return constraint.fmt(f);
        }
        write!(f, "{}", self.skill)?;
        self.item.iter().try_for_each(|item| write!(f, " {item}"))?;
        write!(f, " {}", self.object)
    }
}

impl Ban {
    pub(crate) fn carrying(constraint: &MissionConstraint) -> Self {
        Ban { skill: CARRIER.to_owned(), object: constraint.formula().to_string(), item: None }
    }

    pub(crate) fn constraint(&self) -> Option<MissionConstraint> {
        Some(match (self.skill == CARRIER).then(|| parse_constraint(&self.object))?.ok()? {
            Formula::Is(Constraint::Within(time, goal)) => MissionConstraint::Within { time, goal },
            Formula::Is(Constraint::Always(condition)) => MissionConstraint::Always { condition },
            Formula::Preference(name, body) => {
                MissionConstraint::Preference { name: name.to_string(), constraint: *body }
            }
            _ => return None,
        })
    }

    /// Forbids an action with these arguments, the actor first. `None` and missing arguments match any object.
    pub fn matching(action: &str, args: &[Option<impl AsRef<str>>]) -> Self {
        let args: Vec<&str> = args.iter().map(|arg| arg.as_ref().map_or("*", AsRef::as_ref)).collect();
        Self { skill: action.to_owned(), object: format!("({})", args.join(" ")), item: None }
    }

    /// Whether it forbids nothing.
    pub(crate) fn is_preference(&self) -> bool {
        matches!(self.constraint(), Some(MissionConstraint::Preference { .. }))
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
}

/// Each goal that has a deadline, after the logical time by which it is to be reached.
pub(crate) fn deadlines(bans: &[Ban]) -> Vec<(f64, Condition)> {
    let deadline = |ban: &Ban| match ban.constraint()? {
        MissionConstraint::Within { time, goal } => Some((time, goal)),
        _ => None,
    };
    bans.iter().filter_map(deadline).collect()
}

/// Each preference that is planned for.
pub(crate) fn preferences(bans: &[Ban]) -> Vec<(Name, Formula)> {
    let preference = |ban: &Ban| match ban.constraint()? {
        MissionConstraint::Preference { name, constraint } => Some((Name::new(name), constraint)),
        _ => None,
    };
    bans.iter().filter_map(preference).collect()
}

/// The bans for a person: a line for each constraint, and one for each robot that has prohibitions.
pub(crate) fn in_words(bans: &[Ban], domain: &Domain) -> Vec<String> {
    const SHOWN: usize = 8;
    let mut by_robot: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for ban in bans.iter().filter(|ban| ban.constraint().is_none()) {
        let pattern = ban.pattern();
        let args = Vec::from_iter(pattern.iter().skip(1).map(|arg| arg.unwrap_or("any")));
        let step = if args.iter().all(|arg| *arg == "any") {
            ban.skill.clone()
        } else {
            format!("{} ({})", ban.skill, args.join(", "))
        };
        by_robot.entry(pattern.first().copied().flatten().unwrap_or_default()).or_default().push(step);
    }
    let line = |(robot, steps): (&str, Vec<String>)| {
        let more = steps
            .len()
            .checked_sub(SHOWN + 1)
            .map(|more| format!(" and {} more", more + 1))
            .unwrap_or_default();
        let shown = steps[..steps.len().min(SHOWN)].join(", ");
        match robot {
            "" => format!("no robot may {shown}{more}"),
            _ if domain
                .actions
                .iter()
                .all(|action| steps.iter().any(|step| action.name == step.as_str())) =>
            {
                format!("{robot} is not used")
            }
            _ => format!("{robot} may not {shown}{more}"),
        }
    };
    let constraints =
        bans.iter().filter(|ban| ban.constraint().is_some() && !ban.is_preference()).map(Ban::to_string);
    constraints.chain(by_robot.into_iter().map(line)).collect()
}

/// The domain in which forbidden actions are inapplicable. Its preconditions name objects of the problem.
pub fn restrict(domain: &Domain, bans: &[Ban]) -> Domain {
    let invariant = |constraint| {
        if let MissionConstraint::Always { condition } = constraint { Some(condition) } else { None }
    };
    let invariants = Vec::from_iter(bans.iter().filter_map(Ban::constraint).filter_map(invariant));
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
        // An action whose effect on an invariant cannot be told is not used.
        let kept = invariants
            .iter()
            .map(|condition| preserves(condition, &action.effect).unwrap_or(Condition::Or(Vec::new())));
        parts.extend(all(kept).conjuncts().into_iter().cloned());
        match &mut action.precondition {
            _ if parts.is_empty() => {}
            Condition::And(known) => known.extend(parts),
            other => *other = Condition::And([vec![other.clone()], parts].concat()),
        }
    }
    domain
}
