//! The variables of a section's condition that are no parameters of its predicate.

use lamma_pddl::ast::{Condition, Domain, Term, TypedName};
use lamma_pddl::{Name, reads, terms};

use crate::hierarchy::Hierarchy;

/// The free variables besides `params`, each with the narrowest type that its uses declare.
pub(super) fn others(condition: &Condition, params: &[TypedName], domain: &Domain) -> Vec<TypedName> {
    let hierarchy = Hierarchy::new(&domain.types);
    let mut found: Vec<TypedName> = Vec::new();
    for (name, types) in free_uses(condition, domain) {
        if params.iter().any(|param| param.name == *name) {
            continue;
        }
        match found.iter_mut().find(|known| known.name == *name) {
            Some(known) if is_within(types, &known.types, &hierarchy) => known.types = types.to_vec(),
            Some(_) => {}
            None => found.push(TypedName { name: name.clone(), types: types.to_vec(), private_to: None }),
        }
    }
    found
}

/// One of `others` that seems to stand for a parameter. Quantified, it would make every fact visible at once.
pub(super) fn misnamed<'a>(
    condition: &Condition,
    others: &'a [TypedName],
    params: &[TypedName],
    domain: &Domain,
) -> Option<&'a Name> {
    let hierarchy = Hierarchy::new(&domain.types);
    let uses = free_uses(condition, domain);
    let count = |variable: &TypedName| uses.iter().filter(|(name, _)| **name == variable.name).count();
    let unused = Vec::from_iter(params.iter().filter(|param| count(param) == 0));
    let is_typed = |variable: &TypedName| variable.types.iter().any(|name| name != "object");
    let stands_for = |other: &TypedName, param: &TypedName| {
        let overlaps =
            hierarchy.fits(&other.types, &param.types) || hierarchy.fits(&param.types, &other.types);
        // A variable that is used twice joins two facts, and so has a purpose of its own.
        let is_idle = count(other) == 1 && is_typed(other) && other.types == param.types;
        overlaps && (is_idle || unused.len() == params.len())
    };
    let found = others.iter().rfind(|other| unused.iter().any(|param| stands_for(other, param)));
    found.map(|other| &other.name)
}

fn is_within(types: &[Name], wider: &[Name], hierarchy: &Hierarchy) -> bool {
    !types.is_empty() && types.chunks(1).all(|one| hierarchy.fits(one, wider))
}

/// Each use of a free variable, with the types that are declared for its place.
fn free_uses<'a>(condition: &'a Condition, domain: &'a Domain) -> Vec<(&'a Name, &'a [Name])> {
    match condition {
        Condition::And(parts) | Condition::Or(parts) => {
            parts.iter().flat_map(|part| free_uses(part, domain)).collect()
        }
        Condition::Not(inner) => free_uses(inner, domain),
        Condition::Imply(left, right) => [free_uses(left, domain), free_uses(right, domain)].concat(),
        Condition::Exists(own, inner) | Condition::Forall(own, inner) => {
            let mut uses = free_uses(inner, domain);
            uses.retain(|(name, _)| own.iter().all(|bound| bound.name != **name));
            uses
        }
        Condition::Equal(..) => terms(condition).filter_map(variable).map(|name| (name, &[][..])).collect(),
        Condition::Atom(_) | Condition::Compare(..) => {
            reads(condition).into_iter().flat_map(|(symbol, args)| arguments(symbol, args, domain)).collect()
        }
    }
}

fn arguments<'a>(symbol: &Name, args: &'a [Term], domain: &'a Domain) -> Vec<(&'a Name, &'a [Name])> {
    let signature = domain.predicates.iter().chain(&domain.functions).find(|known| known.name == *symbol);
    let types =
        |at: usize| signature.and_then(|s| s.params.get(at)).map_or(&[][..], |param| &param.types[..]);
    args.iter().enumerate().filter_map(|(at, term)| Some((variable(term)?, types(at)))).collect()
}

fn variable(term: &Term) -> Option<&Name> {
    match term {
        Term::Variable(name) => Some(name),
        Term::Constant(_) => None,
    }
}
