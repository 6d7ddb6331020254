//! A check of a world: warns if the goal needs an action (`Schema`) that is never possible, because no object has the
//! type of one of its parameters. A robot that is declared with a supertype of its own type is the usual cause.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Term, TypedName};
use lamma_world::Check;

use crate::schema::Schema;
use crate::site::Site;
use crate::warning::Warnings;

pub(super) fn check(site: &Site<'_>, found: &mut Warnings<'_>) {
    // Each predicate of which some step must change a fact, with the truth value that it must get.
    let mut needed = Vec::new();
    for (atom, holds) in site.goal.conjuncts().into_iter().rev().filter_map(|goal| literal(goal, true)) {
        // One unmet fact of a predicate is enough, which spares a large goal a search of the facts for each.
        if !needed.contains(&(&atom.predicate, holds)) && is_stated(site, atom) != holds {
            needed.insert(0, (&atom.predicate, holds));
        }
    }
    let mut seen = BTreeSet::new();
    while let Some((predicate, holds)) = needed.pop() {
        if !seen.insert((predicate, holds)) || site.is_timed(predicate) {
            continue;
        }
        let (possible, impossible): (Vec<&Schema<'_>>, Vec<&Schema<'_>>) = site
            .schemas
            .iter()
            .filter(|schema| schema.written(holds).any(|atom| atom.predicate == *predicate))
            .partition(|schema| unfilled(site, schema).is_none());
        if let [only] = possible[..] {
            let missing = only.required(true).filter(|atom| site.facts_of(&atom.predicate).is_empty());
            needed.extend(missing.map(|atom| (&atom.predicate, true)));
        } else if possible.is_empty()
            && let Some(schema) = impossible.first()
            && let Some(param) = unfilled(site, schema)
            && let Some(of_type) = param.types.first()
        {
            let problem = format!("the goal needs `{}`, but no object has the type `{of_type}`", schema.name);
            let remedy = format!("declare one in `:objects`, as in `NAME - {of_type}`");
            found.add(Check::NeverPossible, schema.at(&param.name), problem, remedy);
        }
    }
}

/// The fact and the wanted truth value, if the goal is a fact or its negation.
fn literal(goal: &Condition, holds: bool) -> Option<(&Atom, bool)> {
    match goal {
        Condition::Not(inner) => literal(inner, !holds),
        Condition::Atom(atom) => Some((atom, holds)),
        _ => None,
    }
}

fn is_stated(site: &Site<'_>, atom: &Atom) -> bool {
    let is_same = |(object, term): (&Name, &Term)| matches!(term, Term::Constant(name) if name == object);
    site.facts_of(&atom.predicate).iter().any(|fact| fact.args.iter().zip(&atom.args).all(is_same))
}

/// A parameter of the action for which there is no object.
fn unfilled<'w>(site: &Site<'_>, schema: &Schema<'w>) -> Option<&'w TypedName> {
    schema.params.iter().find(|param| site.kinds.of_variable(param, &[], &[]).is_empty())
}
