//! Types for a world that declares none. Its static predicates of one argument serve as types.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, GroundAtom, Term, TypedName};

use crate::world::effects::{effects, is_static, literals};
use crate::world::vocabulary::Vocabulary;

/// The objects of each such predicate.
type Sorts<'a> = BTreeMap<&'a Name, BTreeSet<&'a Name>>;

/// The vocabulary with a type for each object and each parameter whose type follows from the state and the actions.
pub fn typed<'a>(vocabulary: &'a Vocabulary, facts: &BTreeSet<GroundAtom>) -> Cow<'a, Vocabulary> {
    let domain = &vocabulary.domain;
    let mut sorts = Sorts::new();
    for fact in facts.iter().filter(|_| domain.types.is_empty()) {
        if let [object] = &fact.args[..] {
            sorts.entry(&fact.predicate).or_default().insert(object);
        }
    }
    sorts.retain(|predicate, _| is_static(domain, predicate));
    if sorts.is_empty() {
        return Cow::Borrowed(vocabulary);
    }
    let mut typed = vocabulary.clone();
    for (object, types) in &mut typed.objects.types {
        types.extend(
            sorts.iter().filter(|(_, objects)| objects.contains(object)).map(|(sort, _)| (*sort).clone()),
        );
    }
    let places = argument_types(vocabulary, facts, &sorts);
    let of = |name: &Name, at: usize| {
        places.get(&(name.clone(), at))?.iter().cloned().collect::<Option<Vec<Name>>>()
    };
    for signature in typed.domain.predicates.iter_mut().chain(&mut typed.domain.functions) {
        for (at, param) in signature.params.iter_mut().enumerate() {
            param.types = of(&signature.name, at).unwrap_or(param.types.clone());
        }
    }
    for (action, declared) in typed.domain.actions.iter_mut().zip(&domain.actions) {
        for param in &mut action.params {
            let term = Term::Variable(param.name.clone());
            let needed = literals(&declared.precondition).into_iter().filter(|(_, set)| *set);
            let used = needed
                .filter_map(|(atom, _)| of(&atom.predicate, atom.args.iter().position(|arg| *arg == term)?));
            let guarded = guard(declared, &term, &sorts)
                .map(|sort| vec![widest_part(sort, vocabulary, &sorts).clone()]);
            param.types = guarded.or(used.min_by_key(Vec::len)).unwrap_or(param.types.clone());
        }
    }
    Cow::Owned(typed)
}

/// A goal with the inferred types of its variables written as the predicates that they are.
pub fn untyped(goal: &mut Condition) {
    match goal {
        Condition::And(parts) => parts.iter_mut().for_each(untyped),
        Condition::Exists(variables, body) => {
            let mut parts = vec![body.as_ref().clone()];
            for variable in variables {
                if let [sort] = &variable.types[..]
                    && sort != "object"
                {
                    let args = vec![Term::Variable(variable.name.clone())];
                    parts.push(Condition::Atom(Atom { predicate: sort.clone(), args }));
                }
                *variable = TypedName::new(variable.name.clone(), "object");
            }
            **body = lamma_pddl::all(parts);
        }
        _ => {}
    }
}

/// The narrowest sort that an action demands of a term.
fn guard<'a>(action: &'a Action, term: &Term, sorts: &Sorts<'_>) -> Option<&'a Name> {
    let is_guard = |(atom, set): &(&Atom, bool)| {
        *set && atom.args == std::slice::from_ref(term) && sorts.contains_key(&atom.predicate)
    };
    let guards = literals(&action.precondition).into_iter().filter(is_guard).map(|(atom, _)| &atom.predicate);
    guards.min_by_key(|sort| sorts[sort].len())
}

/// The widest sort that has these objects, unless it mixes robots with others. So `heavy` gives `crate`.
fn widest<'a>(objects: &BTreeSet<&Name>, vocabulary: &Vocabulary, sorts: &Sorts<'a>) -> Option<&'a Name> {
    let is_pure = |all: &BTreeSet<&Name>| {
        let robots = all.iter().filter(|it| vocabulary.robots.contains(**it)).count();
        robots == 0 || robots == all.len()
    };
    let wider = sorts.iter().filter(|(_, all)| objects.is_subset(all));
    wider.max_by_key(|(_, all)| (is_pure(all), all.len())).map(|(sort, _)| *sort)
}

fn widest_part<'a>(sort: &'a Name, vocabulary: &Vocabulary, sorts: &Sorts<'a>) -> &'a Name {
    widest(&sorts[sort], vocabulary, sorts).unwrap_or(sort)
}

/// For each argument of a predicate or a function, the sorts of what is there now or can get there. `None` stands for an
/// object without a sort.
fn argument_types(
    vocabulary: &Vocabulary,
    facts: &BTreeSet<GroundAtom>,
    sorts: &Sorts<'_>,
) -> BTreeMap<(Name, usize), BTreeSet<Option<Name>>> {
    let own = |object| (object, widest(&BTreeSet::from([object]), vocabulary, sorts).cloned());
    let own: BTreeMap<&Name, Option<Name>> = vocabulary.objects.types.keys().map(own).collect();
    let mut found: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for fact in facts.iter().chain(vocabulary.values.keys()) {
        for (at, object) in fact.args.iter().enumerate() {
            found.entry((fact.predicate.clone(), at)).or_default().insert(own.get(object).cloned().flatten());
        }
    }
    let now = found.clone();
    for action in &vocabulary.domain.actions {
        for (atom, _) in effects(&action.effect).into_iter().filter(|(_, set)| *set) {
            for (at, term) in atom.args.iter().enumerate() {
                let needed = literals(&action.precondition).into_iter().filter(|(_, set)| *set);
                let used = needed.filter_map(|(atom, _)| {
                    now.get(&(atom.predicate.clone(), atom.args.iter().position(|arg| arg == term)?))
                });
                let guarded = guard(action, term, sorts)
                    .map(|sort| BTreeSet::from([Some(widest_part(sort, vocabulary, sorts).clone())]));
                let known = found.entry((atom.predicate.clone(), at)).or_default();
                // A term that only comes from an earlier effect, such as what a robot holds, adds no sort of its own.
                known.extend(guarded.or(used.min_by_key(|it| it.len()).cloned()).unwrap_or_default());
            }
        }
    }
    found.retain(|_, sorts| !sorts.is_empty());
    found
}
