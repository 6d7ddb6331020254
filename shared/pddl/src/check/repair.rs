//! Irregular domains that other planners accept, rewritten into regular ones.

use std::collections::{BTreeMap, BTreeSet};

use super::Checker;
use crate::ast::{Action, Condition, Domain, Term, TypedName};
use crate::codes;
use crate::diagnostic::{Diagnostic, Report};
use crate::durative::TimedDomain;
use crate::name::Name;
use crate::parse::parse_timed_problem;
use crate::rewrite::Rewrite;
use crate::source::Source;

/// Repairs a domain before it is checked, and returns a warning for each repair. `source` is the domain's text.
pub fn repair_domain(timed: &mut TimedDomain, source: &Source, problem: &Source) -> Report {
    let mut report = Report::new(source);
    separate_actions(timed, &mut report);
    adopt_objects(&mut timed.domain, source, problem, &mut report);
    report
}

/// Actions of one name become one action if they differ only in their preconditions, and are numbered otherwise.
fn separate_actions(timed: &mut TimedDomain, report: &mut Report) {
    let TimedDomain { domain, durative } = timed;
    let mut taken: BTreeSet<Name> = domain.actions.iter().map(|action| action.name.clone()).collect();
    // For each name, the index of its first action and the last number given out.
    let mut firsts: BTreeMap<Name, (usize, u32)> = BTreeMap::new();
    let mut durative = durative.iter_mut();
    for mut action in std::mem::take(&mut domain.actions) {
        let twin = action.duration.as_ref().and_then(|_| durative.next());
        let name = action.name.clone();
        let Some((index, number)) = firsts.get_mut(&name) else {
            firsts.insert(name, (domain.actions.len(), 1));
            domain.actions.push(action);
            continue;
        };
        let first = &mut domain.actions[*index];
        let message = format!("the action `{name}` is declared twice");
        let found =
            Diagnostic::warning(codes::DUPLICATE, name.span(), message).also(first.name.span(), "the first");
        if let Some(precondition) = alternative_precondition(first, &action) {
            match &mut first.precondition {
                Condition::Or(alternatives) => alternatives.push(precondition),
                only => *only = Condition::Or(vec![only.clone(), precondition]),
            }
            let needed = Name::new(":disjunctive-preconditions");
            if !domain.requirements.contains(&needed) {
                domain.requirements.push(needed);
            }
            report.push(found.help(
                "the two were merged into one action that applies when either precondition \
                    holds; rename one to keep them separate",
            ));
            continue;
        }
        while !taken.insert(action.name.clone()) {
            *number += 1;
            action.name = Name::at(format!("{name}-{number}"), name.span());
        }
        report.push(
            found.help(format!("this action is named `{}` in plans; give it a unique name", action.name)),
        );
        if let Some(twin) = twin {
            twin.name = action.name.clone();
        }
        domain.actions.push(action);
    }
}

/// The precondition of `other` over the parameters of `first`, if that is all they differ in.
fn alternative_precondition(first: &Action, other: &Action) -> Option<Condition> {
    let types = |action: &Action| Vec::from_iter(action.params.iter().map(|param| param.types.clone()));
    let instantaneous = first.duration.is_none() && other.duration.is_none();
    if !instantaneous || types(first) != types(other) || first.agent.is_some() != other.agent.is_some() {
        return None;
    }
    let mut renaming = Renaming(BTreeMap::new());
    for (from, to) in other.params.iter().zip(&first.params) {
        renaming.0.insert(from.name.clone(), to.name.clone());
    }
    // A quantifier's variable must not capture a renamed parameter.
    for param in &first.params {
        renaming.0.entry(param.name.clone()).or_insert_with(|| Name::new(format!("{}--bound", param.name)));
    }
    let renamed = renaming.body(other);
    (renamed.effect == first.effect).then_some(renamed.precondition)
}

/// New names of variables.
struct Renaming(BTreeMap<Name, Name>);

impl Renaming {
    fn of(&self, variable: &Name) -> Name {
        self.0.get(variable).unwrap_or(variable).clone()
    }
}

impl Rewrite for Renaming {
    fn term(&self, term: &Term) -> Term {
        match term {
            Term::Variable(name) => Term::Variable(self.of(name)),
            Term::Constant(_) => term.clone(),
        }
    }

    fn bound(&self, names: &[TypedName]) -> Vec<TypedName> {
        names.iter().map(|bound| TypedName { name: self.of(&bound.name), ..bound.clone() }).collect()
    }
}

/// Objects of the problem that the domain names become its constants.
fn adopt_objects(domain: &mut Domain, source: &Source, problem: &Source, report: &mut Report) {
    let mut checker = Checker::new(domain, &[], source);
    checker.actions();
    checker.axioms();
    let unknown = checker.reported.into_iter().filter(|(code, _)| *code == codes::UNKNOWN_OBJECT);
    let unknown: BTreeSet<Name> = unknown.map(|(_, name)| name).collect();
    if unknown.is_empty() {
        return;
    }
    // A problem that cannot be read is reported by whoever reads it next.
    let Ok(parsed) = parse_timed_problem(problem) else { return };
    for object in parsed.value.problem.objects.iter().filter(|object| object.private_to.is_none()) {
        let Some(name) = unknown.get(&object.name) else { continue };
        let message = format!("`{name}` is an object of the problem, not a constant of the domain");
        let found = Diagnostic::warning(codes::UNKNOWN_OBJECT, name.span(), message);
        report.push(found.help("move it to the domain's (:constants ...): other planners may refuse this"));
        // Findings about the constant point into the domain's text.
        let types = object.types.iter().map(|of| Name::at(of, name.span())).collect();
        domain.constants.push(TypedName {
            name: Name::at(&object.name, name.span()),
            types,
            private_to: None,
        });
    }
}
