//! What nobody may do on the way: "without opening the drawer", "do not use the microwave".
//!
//! A ban is a pattern over ground actions, or a constraint on states. [`restrict`] compiles bans into preconditions, so
//! that a goal which needs a forbidden action is infeasible.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use lamma_pddl::ast::{Condition, Domain};
use lamma_pddl::{all, preserves};
use lamma_protocol::message::Act;

use super::action_ban::ActionBan;
use super::constraints::MissionConstraint;
use super::patterns::{Pattern, excluding};

/// What rules out some plans for a mission.
#[derive(Clone, Debug, PartialEq)]
pub enum Ban {
    Action(ActionBan),
    Constraint(Box<MissionConstraint>),
}

impl From<MissionConstraint> for Ban {
    fn from(constraint: MissionConstraint) -> Self {
        Ban::Constraint(Box::new(constraint))
    }
}

impl fmt::Display for Ban {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ban::Constraint(constraint) => constraint.fmt(f),
            Ban::Action(ActionBan { skill, object, item: Some(item) }) => {
                write!(f, "{skill} {item} {object}")
            }
            Ban::Action(ActionBan { skill, object, item: None }) => write!(f, "{skill} {object}"),
        }
    }
}

impl Ban {
    /// See [`ActionBan::matching`].
    pub fn matching(action: &str, args: &[Option<impl AsRef<str>>]) -> Self {
        Ban::Action(ActionBan::matching(action, args))
    }

    pub fn action(&self) -> Option<&ActionBan> {
        if let Ban::Action(action) = self { Some(action) } else { None }
    }

    pub fn constraint(&self) -> Option<&MissionConstraint> {
        if let Ban::Constraint(constraint) = self { Some(constraint) } else { None }
    }

    /// What no step may make false.
    pub fn invariant(&self) -> Option<&Condition> {
        if let MissionConstraint::Always { condition } = self.constraint()? { Some(condition) } else { None }
    }

    /// An earliest time, and the goal whose work waits for it.
    pub fn earliest(&self) -> Option<(f64, &Condition)> {
        let MissionConstraint::NotBefore { time, goal } = self.constraint()? else { return None };
        Some((*time, goal))
    }

    pub fn is_deadline(&self) -> bool {
        matches!(self.constraint(), Some(MissionConstraint::Within { .. }))
    }

    /// Whether a ground action is forbidden in every state.
    pub fn forbids(&self, act: &Act) -> bool {
        self.action().is_some_and(|action| action.forbids(act))
    }
}

/// The deadlines among the bans, as pairs of a logical time and the goal that is due by then.
pub fn deadlines(bans: &[Ban]) -> Vec<(f64, Condition)> {
    let deadline = |ban: &Ban| match ban.constraint()? {
        MissionConstraint::Within { time, goal } => Some((*time, goal.clone())),
        _ => None,
    };
    bans.iter().filter_map(deadline).collect()
}

/// The robots to which every action is forbidden.
fn unused_robots<'a>(bans: &'a [Ban], domain: &Domain) -> BTreeSet<&'a str> {
    let mut skills: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for ban in bans.iter().filter_map(Ban::action) {
        if let [Some(robot), others @ ..] = &ban.pattern()[..]
            && others.iter().all(Option::is_none)
        {
            skills.entry(robot).or_default().push(&ban.skill);
        }
    }
    skills.retain(|_, own| domain.actions.iter().all(|action| own.iter().any(|skill| action.name == *skill)));
    skills.into_keys().collect()
}

/// The patterns of the forbidden steps, with one entry for all of a robot that is not used.
pub fn forbidden_steps(bans: &[Ban], domain: &Domain) -> BTreeSet<String> {
    let (unused, mut texts) = (unused_robots(bans, domain), BTreeSet::new());
    for ban in bans {
        let Some(action) = ban.action() else { continue };
        texts.insert(match action.pattern().into_iter().flatten().find(|arg| unused.contains(arg)) {
            Some(robot) => format!("every step with {robot}"),
            None => ban.to_string(),
        });
    }
    texts
}

/// The bans for a person: a line for each constraint, and one for each robot that has prohibitions.
pub fn in_words(bans: &[Ban], domain: &Domain) -> Vec<String> {
    const SHOWN: usize = 8;
    let unused = unused_robots(bans, domain);
    let mut by_robot: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for ban in bans.iter().filter_map(Ban::action) {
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
            _ if unused.contains(robot) => format!("{robot} is not used"),
            _ => format!("{robot} may not {shown}{more}"),
        }
    };
    let constraints = bans.iter().filter(|ban| ban.constraint().is_some()).map(Ban::to_string);
    constraints.chain(by_robot.into_iter().map(line)).collect()
}

/// The domain in which forbidden actions are inapplicable. Its preconditions name objects of the problem.
pub fn restrict(domain: &Domain, bans: &[Ban]) -> Domain {
    let invariants = Vec::from_iter(bans.iter().filter_map(Ban::invariant));
    let mut domain = domain.clone();
    for action in &mut domain.actions {
        let own = bans.iter().filter_map(Ban::action).filter(|ban| action.name == ban.skill.as_str());
        let mut patterns: Vec<Pattern<'_>> = Vec::new();
        for objects in own.map(ActionBan::pattern).filter(|objects| objects.len() <= action.params.len()) {
            let arguments = action.params.iter().zip(objects);
            patterns
                .push(arguments.filter_map(|(parameter, object)| Some((&parameter.name, object?))).collect());
        }
        let mut parts = excluding(patterns);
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
