//! Negated facts as facts of their own, so that `(not (occupied ?p))` can be a value of a state variable as
//! `(free ?p)` can.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Domain, Effect, GroundAtom, Signature};
use lamma_structure::actions::{conjuncts, effects};

/// It starts a comment in PDDL, and so no name.
const MARK: char = ';';

/// The complement of a predicate, and the predicate of a complement.
pub(crate) fn opposite(predicate: &Name) -> Name {
    match predicate.as_str().strip_prefix(MARK) {
        Some(plain) => Name::new(plain),
        None => Name::new(format!("{MARK}{predicate}")),
    }
}

pub(crate) fn is_complement(predicate: &Name) -> bool {
    predicate.as_str().starts_with(MARK)
}

/// The fact that holds exactly if this one does not.
pub(crate) fn negation(fact: &GroundAtom) -> GroundAtom {
    GroundAtom { predicate: opposite(&fact.predicate), args: fact.args.clone() }
}

/// The fact in PDDL.
pub(crate) fn written(fact: &GroundAtom) -> String {
    if is_complement(&fact.predicate) { format!("(not {})", negation(fact)) } else { fact.to_string() }
}

/// The domain with a complement for each predicate that a precondition negates.
pub(crate) fn with_complements(domain: &Domain) -> Domain {
    let complement = |atom: &Atom| Atom { predicate: opposite(&atom.predicate), args: atom.args.clone() };
    let tested = domain.actions.iter().flat_map(|action| negated(&action.precondition));
    let tested: BTreeSet<&Name> = tested.map(|atom| &atom.predicate).collect();
    let mut extended = domain.clone();
    for predicate in domain.predicates.iter().filter(|predicate| tested.contains(&predicate.name)) {
        extended.predicates.push(Signature { name: opposite(&predicate.name), ..predicate.clone() });
    }
    for action in &mut extended.actions {
        let mirrored = effects(&action.effect).into_iter().filter_map(|effect| match effect {
            Effect::Add(atom) if tested.contains(&atom.predicate) => Some(Effect::Delete(complement(atom))),
            Effect::Delete(atom) if tested.contains(&atom.predicate) => Some(Effect::Add(complement(atom))),
            _ => None,
        });
        action.effect = Effect::And(mirrored.chain([action.effect.clone()]).collect());
        let required = negated(&action.precondition).map(|atom| Condition::Atom(complement(atom)));
        action.precondition = Condition::And(required.chain([action.precondition.clone()]).collect());
    }
    extended
}

fn negated(condition: &Condition) -> impl Iterator<Item = &Atom> {
    conjuncts(condition).into_iter().filter_map(|part| match part {
        Condition::Not(inner) => match &**inner {
            Condition::Atom(atom) => Some(atom),
            _ => None,
        },
        _ => None,
    })
}
