//! Derived facts that keep a robot out of a place, such as "some robot is there", replaced by their definitions.
//!
//! A step that reads a derived fact is ordered against all that change what any is derived from, so robots would move one
//! at a time.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Atom, Condition, Domain, Term};
use lamma_pddl::{Name, Timing};

/// Rewrites the conditions of moves. Says whether any has changed.
pub(super) fn inline_in_moves(domain: &mut Domain, timing: &mut Timing, moves: &BTreeSet<Name>) -> bool {
    if domain.axioms.is_empty() {
        return false;
    }
    let (given, mut has_changed) = (domain.clone(), false);
    let inline = |condition: &mut Condition| {
        let inlined = condition.map_leaves(true, &|leaf, positive| match leaf {
            Condition::Atom(atom) if !positive => definition(&given, atom).unwrap_or_else(|| leaf.clone()),
            _ => leaf.clone(),
        });
        std::mem::replace(condition, inlined) != *condition
    };
    for action in domain.actions.iter_mut().filter(|action| moves.contains(&action.name)) {
        has_changed |= inline(&mut action.precondition);
        for durative in timing.durative.iter_mut().filter(|durative| durative.name == action.name) {
            for condition in [&mut durative.at_start, &mut durative.over_all, &mut durative.at_end] {
                inline(condition);
            }
        }
    }
    has_changed
}

/// What a derived atom stands for, if that is one `exists` over basic facts.
fn definition(domain: &Domain, atom: &Atom) -> Option<Condition> {
    let mut axioms = domain.axioms.iter().filter(|axiom| axiom.head.name == atom.predicate);
    let axiom = axioms.next().filter(|_| axioms.next().is_none())?;
    let declared = domain.predicates.iter().find(|declared| declared.name == atom.predicate)?;
    let [Condition::Exists(variables, body)] = axiom.body.conjuncts()[..] else { return None };
    let is_basic = |part: &&Condition| matches!(part, Condition::Atom(atom) if domain.axioms.iter().all(|axiom| axiom.head.name != atom.predicate));
    let covers = axiom.head.params.iter().zip(&declared.params).all(|(own, any)| own.types == any.types);
    let captures = variables.iter().any(|variable| {
        atom.args.contains(&Term::Variable(variable.name.clone()))
            || axiom.head.params.iter().any(|param| param.name == variable.name)
    });
    if !body.conjuncts().iter().all(is_basic) || !covers || captures {
        return None;
    }
    let values: BTreeMap<&Name, &Term> =
        axiom.head.params.iter().map(|param| &param.name).zip(&atom.args).collect();
    let term = |term: &Term| match term {
        Term::Variable(name) => values.get(name).copied().unwrap_or(term).clone(),
        Term::Constant(_) => term.clone(),
    };
    let body = body.map_leaves(true, &|leaf, _| match leaf {
        Condition::Atom(Atom { predicate, args }) => {
            Condition::Atom(Atom { predicate: predicate.clone(), args: args.iter().map(term).collect() })
        }
        _ => leaf.clone(),
    });
    Some(Condition::Exists(variables.clone(), Box::new(body)))
}
