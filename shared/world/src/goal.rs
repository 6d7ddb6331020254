//! Goals that are given apart from the problem, or not at all.

use lamma_pddl::ast::{Condition, Domain, Problem, TypedName};
use lamma_pddl::{Source, check_problem, parse_condition};

use crate::error::{WorldError, checked};

/// Reads a PDDL goal and checks it against a domain and its objects.
pub fn parse_goal(text: &str, domain: &Domain, objects: &[TypedName]) -> Result<Condition, WorldError> {
    check_condition(parse_condition(text)?, &Source::new("<goal>", text), domain, objects)
}

/// The closed condition that was read from `source`, if its names and types are right.
pub(crate) fn check_condition(
    condition: Condition,
    source: &Source,
    domain: &Domain,
    objects: &[TypedName],
) -> Result<Condition, WorldError> {
    let problem = Problem {
        name: domain.name.clone(),
        domain: domain.name.clone(),
        objects: objects.to_vec(),
        init: Vec::new(),
        goal: condition,
        metric: None,
    };
    // Warnings may be about the objects, whose places are in another text.
    let mut errors = lamma_pddl::Report::new(source);
    check_problem(domain, &problem, source).errors().for_each(|error| errors.push(error.clone()));
    checked(errors)?;
    Ok(problem.goal)
}

/// The problem with an empty goal at its end if it has none, so that all places in it stay the same.
pub(crate) fn with_goal(problem: &Source) -> Source {
    let (mut last, mut offset) = (None, 0);
    for line in problem.text.split_inclusive('\n') {
        let code = line.split(';').next().unwrap_or_default();
        if code.to_ascii_lowercase().contains(":goal") {
            return problem.clone();
        }
        last = code.rfind(')').map(|at| offset + at).or(last);
        offset += line.len();
    }
    let Some((before, after)) = last.map(|at| problem.text.split_at(at)) else { return problem.clone() };
    Source::new(&problem.name, format!("{before} (:goal (and)){after}"))
}
