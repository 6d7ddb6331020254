//! A check of a world: warns if `:init` lacks a value for a number that an action (`Schema`) reads, for objects that
//! the action is meant for. The action is impossible wherever it needs such a number.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{AssignOp, Atom, Condition, FunctionTerm, GroundAtom, Term};
use lamma_world::Check;

use crate::location::Location;
use crate::schema::Schema;
use crate::site::Site;
use crate::warning::{Warnings, and_more};

pub(super) fn check(site: &Site<'_>, most_facts: usize, found: &mut Warnings<'_>) {
    let mut reported = BTreeSet::new();
    for schema in &site.schemas {
        for term in needed(schema) {
            let function = &term.function;
            let valued = site.numbers.get(function).map_or(&[][..], Vec::as_slice);
            let is_declared =
                site.world.task.domain.functions.iter().any(|declared| declared.name == *function);
            let is_created = valued.is_empty() && site.schemas.iter().any(|other| creates(other, function));
            if !is_declared || *function == "total-cost" || is_created || valued.len() > most_facts {
                continue;
            }
            let valued = BTreeSet::from_iter(valued.iter().map(|number| &number.args[..]));
            let mut missing = uses(site, schema, term, most_facts);
            missing.retain(|(args, _)| !valued.contains(&args[..]));
            let Some((args, at)) = missing.first().filter(|_| reported.insert(function)) else { continue };
            let number = GroundAtom { predicate: function.clone(), args: args.clone() };
            let problem = format!(
                "{number} has no value{}, so `{}` is not applicable when it needs that value",
                and_more(missing.len()),
                schema.name
            );
            let at = at.or_else(|| site.declaration(args.first()?)).unwrap_or(schema.at(function));
            found.add(Check::MissingNumber, at, problem, format!("add (= {number} VALUE) to `:init`"));
        }
    }
}

/// Whether the action may give the function its first value. An action that changes no fact only refills an existing
/// number.
fn creates(schema: &Schema<'_>, function: &Name) -> bool {
    let assigns =
        schema.updates.iter().any(|it| it.op == AssignOp::Assign && it.target.function == *function);
    assigns && !schema.changes.is_empty()
}

/// The numbers without which the action is impossible.
fn needed<'w>(schema: &Schema<'w>) -> Vec<&'w FunctionTerm> {
    let mut all = schema.duration.map(|duration| duration.functions()).unwrap_or_default();
    for test in schema.tests.iter().filter(|test| test.is_required) {
        if let Condition::Compare(_, left, right) = test.leaf {
            all.extend(left.functions().into_iter().chain(right.functions()));
        }
    }
    for update in schema.updates.iter().filter(|update| update.is_certain) {
        all.extend((update.op != AssignOp::Assign).then_some(update.target));
        all.extend(update.value.functions());
    }
    let mut distinct = Vec::new();
    for term in all {
        if !distinct.contains(&term) {
            distinct.push(term);
        }
    }
    distinct
}

/// The arguments with which the action may read the number, each with the fact that allows them. There are none where
/// the action's static conditions do not say which objects are meant.
fn uses<'w>(
    site: &Site<'w>,
    schema: &Schema<'_>,
    term: &FunctionTerm,
    most_facts: usize,
) -> Vec<(Vec<Name>, Option<Location<'w>>)> {
    // Static facts of one argument have already narrowed the kinds.
    let restricts =
        |atom: &&Atom| site.is_static(atom) && atom.args.iter().any(|arg| term.args.contains(arg));
    let positive = Vec::from_iter(schema.tested(true).filter(restricts).filter(|atom| atom.args.len() > 1));
    let has_exceptions = schema.tested(false).any(|atom| restricts(&atom));
    match (&term.args[..], &positive[..]) {
        ([], _) => vec![(Vec::new(), None)],
        _ if has_exceptions => Vec::new(),
        ([object], []) if is_any_object(site, schema, object) => {
            site.kinds.objects(schema.kinds(object)).map(|object| (vec![object.clone()], None)).collect()
        }
        (args, [link])
            if args.iter().all(|arg| link.args.contains(arg))
                && schema.required(true).any(|it| it == *link) =>
        {
            let facts = site.facts_of(&link.predicate).iter().take(most_facts);
            let allowed = facts.filter_map(|fact| {
                let objects = BTreeMap::from_iter(link.args.iter().zip(&fact.args));
                let fits =
                    objects.iter().all(|(term, object)| site.kinds.contains(schema.kinds(term), object));
                fits.then(|| {
                    (args.iter().map(|arg| objects[arg].clone()).collect(), Some(site.at(&fact.predicate)))
                })
            });
            allowed.collect()
        }
        _ => Vec::new(),
    }
}

/// False where a fact that no action adds picks out the objects, as `(dirty ?p)` does for the places with a cleaning time.
fn is_any_object(site: &Site<'_>, schema: &Schema<'_>, object: &Term) -> bool {
    let picks_out = |atom: &Atom| {
        atom.args == [object.clone()] && !site.is_static(atom) && !site.is_written(&atom.predicate, true)
    };
    !schema.required(true).any(picks_out)
}
