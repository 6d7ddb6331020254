//! Preconditions that rule out patterns of an action's arguments.
//!
//! `bans::restrict` uses them to compile prohibitions into a domain.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Term};

/// Up to this many patterns each get a condition of their own, which reads better in a reason but costs more to ground.
const FEW: usize = 8;

/// Parameters, each with its object. A step matches if it has all of them.
pub(super) type Pattern<'a> = Vec<(&'a Name, &'a str)>;

/// Conditions that hold together unless a step matches one of the patterns.
///
/// A planner tests each disjunction for every instance. Therefore patterns with one argument in common, such as totes
/// that must not get to one bay, share a disjunction.
pub(super) fn excluding(patterns: Vec<Pattern<'_>>) -> Vec<Condition> {
    if patterns.len() <= FEW {
        return patterns.iter().map(differs).collect();
    }
    let (short, long): (Vec<_>, Vec<_>) = patterns.into_iter().partition(|pattern| pattern.len() < 2);
    let mut counts: BTreeMap<(&Name, &str), usize> = BTreeMap::new();
    for &argument in long.iter().flatten() {
        *counts.entry(argument).or_default() += 1;
    }
    let mut groups: BTreeMap<(&Name, &str), Vec<Pattern<'_>>> = BTreeMap::new();
    for mut pattern in long {
        pattern.sort_by_key(|argument| counts[argument]);
        if let Some(commonest) = pattern.pop() {
            groups.entry(commonest).or_default().push(pattern);
        }
    }
    let shared = |(argument, rests)| Condition::Or(vec![is_not(argument), Condition::And(excluding(rests))]);
    short.iter().map(differs).chain(groups.into_iter().map(shared)).collect()
}

fn differs(pattern: &Pattern<'_>) -> Condition {
    match pattern[..] {
        [only] => is_not(only),
        _ => Condition::Or(pattern.iter().copied().map(is_not).collect()),
    }
}

fn is_not((parameter, object): (&Name, &str)) -> Condition {
    let equal = Condition::Equal(Term::Variable(parameter.clone()), Term::Constant(object.into()));
    Condition::Not(Box::new(equal))
}

/// Simplifies a precondition for a problem that has only the `declared` objects: no step can match a pattern that names
/// another object.
pub(crate) fn among(condition: &Condition, declared: &BTreeSet<&Name>) -> Condition {
    match condition {
        Condition::And(parts) => {
            let parts = parts.iter().map(|part| among(part, declared));
            Condition::And(parts.filter(|part| *part != Condition::TRUE).collect())
        }
        Condition::Or(parts) => {
            let parts = Vec::from_iter(parts.iter().map(|part| among(part, declared)));
            if parts.contains(&Condition::TRUE) { Condition::TRUE } else { Condition::Or(parts) }
        }
        Condition::Not(inner) => match &**inner {
            Condition::Equal(Term::Variable(_), Term::Constant(object)) if !declared.contains(object) => {
                Condition::TRUE
            }
            _ => condition.clone(),
        },
        _ => condition.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The conditions that keep t0 to t89 out of the bay `far`.
    fn conditions() -> Condition {
        let [tote, bay] = ["t", "b"].map(Name::new);
        let totes = Vec::from_iter((0..90).map(|number| format!("t{number}")));
        Condition::And(excluding(
            totes.iter().map(|name| vec![(&tote, name.as_str()), (&bay, "far")]).collect(),
        ))
    }

    fn for_objects(objects: &[&str]) -> Condition {
        let objects = Vec::from_iter(objects.iter().map(Name::new));
        among(&conditions(), &objects.iter().collect())
    }

    #[test]
    fn patterns_with_a_common_argument_share_one_disjunction() {
        assert_eq!((conditions().conjuncts().len(), conditions().leaves().len()), (1, 91));
    }

    #[test]
    fn a_problem_gets_only_the_patterns_that_its_objects_can_match() {
        assert_eq!(for_objects(&["t7", "near"]), Condition::TRUE);
        assert_eq!(for_objects(&["t95", "far"]), Condition::TRUE);
        let expected =
            lamma_pddl::parse_condition("(and (or (not (= b far)) (and (not (= t t7)))))").unwrap();
        assert_eq!(for_objects(&["t7", "t95", "far"]).to_string().replace('?', ""), expected.to_string());
    }
}
