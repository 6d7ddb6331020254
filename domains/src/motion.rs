//! Goal properties for going, pushing and pulling, which AI2-THOR has no object property for.

use lamma_pddl::ast::{Atom, Condition, Term, TypedName};

use crate::property::PropertyValue;
use crate::world::WorldSetup;

/// The goal on `object` in words and in PDDL, or what is wrong with the value. `None` for other properties.
pub(crate) fn goal(
    name: &str,
    value: &PropertyValue,
    object: &Term,
    setup: &WorldSetup,
) -> Option<Result<(String, Condition), String>> {
    let atom = |predicate: &str, args| Condition::Atom(Atom { predicate: predicate.into(), args });
    Some(match (name, value) {
        ("isMoved", PropertyValue::Flag(true)) => {
            Ok(("is moved".into(), atom("moved", vec![object.clone()])))
        }
        ("isMoved", _) => Err("`isMoved` can only be true".into()),
        ("isReached", PropertyValue::Flag(true)) => {
            let at = atom("at", vec![Term::Variable("visitor".into()), object.clone()]);
            Ok((
                "is reached".into(),
                Condition::Exists(vec![TypedName::new("visitor", "robot")], Box::new(at)),
            ))
        }
        ("isReached", PropertyValue::Word(robot))
            if setup.members.iter().any(|m| m.name.eq_ignore_ascii_case(robot)) =>
        {
            Ok((
                format!("is reached by {robot}"),
                atom("at", vec![Term::Constant(robot.into()), object.clone()]),
            ))
        }
        ("isReached", PropertyValue::Word(robot)) => Err(format!("the team has no robot named {robot}")),
        ("isReached", _) => Err("`isReached` must be true or a robot's name".into()),
        _ => return None,
    })
}
