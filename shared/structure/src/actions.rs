//! Questions about action schemas whose first parameter is the actor.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Domain, Effect, FunctionTerm, NumericExpr, Term};

/// Whether a world's common domain has this action without an actor. Loading the world has added one under this name.
pub fn needs_no_robot(action: &Action) -> bool {
    action.params.first().is_some_and(|actor| actor.name == "lamma-actor")
}

/// The predicates and functions that an action reads or assigns.
pub fn symbols(action: &Action) -> Vec<&Name> {
    let compared = action.precondition.leaves().into_iter().flat_map(|leaf| match leaf {
        Condition::Compare(_, left, right) => vec![left, right],
        _ => Vec::new(),
    });
    let mut symbols: Vec<&Name> = atoms(&action.precondition).map(|atom| &atom.predicate).collect();
    symbols.extend(
        compared.chain(&action.duration).flat_map(|side| side.functions()).map(|term| &term.function),
    );
    for effect in action.effect.leaves() {
        if let Effect::Assign(_, target, amount) = effect {
            symbols.extend(amount.functions().into_iter().chain([target]).map(|term| &term.function));
        }
    }
    symbols
}

/// The parts of nested conjunctions.
pub fn conjuncts(condition: &Condition) -> Vec<&Condition> {
    match condition {
        Condition::And(parts) => parts.iter().flat_map(conjuncts).collect(),
        other => vec![other],
    }
}

/// The atoms, equalities and comparisons in a condition, of either polarity.
pub fn tests(condition: &Condition) -> Vec<&Condition> {
    match condition {
        Condition::And(parts) | Condition::Or(parts) => parts.iter().flat_map(tests).collect(),
        Condition::Not(inner) | Condition::Exists(_, inner) | Condition::Forall(_, inner) => tests(inner),
        Condition::Imply(left, right) => [tests(left), tests(right)].concat(),
        test => vec![test],
    }
}

/// The atoms in a condition, of either polarity.
pub fn atoms(condition: &Condition) -> impl Iterator<Item = &Atom> {
    tests(condition).into_iter().filter_map(|test| match test {
        Condition::Atom(atom) => Some(atom),
        _ => None,
    })
}

/// An effect and all effects nested in it.
pub fn effects(effect: &Effect) -> Vec<&Effect> {
    let mut all = match effect {
        Effect::And(parts) => parts.iter().flat_map(effects).collect(),
        Effect::Forall(_, inner) | Effect::When(_, inner) => effects(inner),
        Effect::Add(_) | Effect::Delete(_) | Effect::Assign(..) => Vec::new(),
    };
    all.push(effect);
    all
}

/// The functions that an expression reads.
pub fn functions(expression: &NumericExpr) -> Vec<&FunctionTerm> {
    match expression {
        NumericExpr::Number(_) => Vec::new(),
        NumericExpr::Function(term) => vec![term],
        NumericExpr::Operation(_, operands) => operands.iter().flat_map(functions).collect(),
    }
}

/// The predicates and functions that these actions change.
pub fn fluents(actions: &[Action]) -> BTreeSet<Name> {
    let changed = |effect: &Effect| match effect {
        Effect::Add(atom) | Effect::Delete(atom) => Some(atom.predicate.clone()),
        Effect::Assign(_, term, _) => Some(term.function.clone()),
        Effect::And(_) | Effect::Forall(..) | Effect::When(..) => None,
    };
    actions.iter().flat_map(|action| effects(&action.effect)).filter_map(changed).collect()
}

/// The objects that a condition names.
pub fn named_objects(condition: &Condition) -> BTreeSet<Name> {
    let terms = tests(condition).into_iter().flat_map(|test| match test {
        Condition::Atom(atom) => atom.args.iter().collect(),
        Condition::Equal(left, right) => vec![left, right],
        Condition::Compare(_, a, b) => [a, b].into_iter().flat_map(functions).flat_map(|f| &f.args).collect(),
        _ => Vec::new(),
    });
    constants(terms).collect()
}

/// The objects that the actions and axioms of a domain name.
pub fn objects_in(domain: &Domain) -> BTreeSet<Name> {
    let mut all: BTreeSet<Name> = domain.axioms.iter().flat_map(|axiom| named_objects(&axiom.body)).collect();
    for action in &domain.actions {
        all.extend(named_objects(&action.precondition));
        all.extend(constants(action.duration.iter().flat_map(functions).flat_map(|f| &f.args)));
        for effect in effects(&action.effect) {
            match effect {
                Effect::When(condition, _) => all.extend(named_objects(condition)),
                Effect::Add(atom) | Effect::Delete(atom) => all.extend(constants(&atom.args)),
                Effect::Assign(_, term, value) => {
                    all.extend(constants(functions(value).into_iter().chain([term]).flat_map(|f| &f.args)));
                }
                Effect::And(_) | Effect::Forall(..) => {}
            }
        }
    }
    all
}

fn constants<'a>(terms: impl IntoIterator<Item = &'a Term>) -> impl Iterator<Item = Name> {
    terms.into_iter().filter_map(|term| match term {
        Term::Constant(name) => Some(name.clone()),
        Term::Variable(_) => None,
    })
}

/// Whether the action's actor is among the terms.
pub fn has_actor(action: &Action, terms: &[Term]) -> bool {
    action.params.first().is_some_and(|actor| terms.contains(&Term::Variable(actor.name.clone())))
}

/// The atoms about its actor that an action may delete, and those that it may add.
pub fn own_changes(action: &Action) -> (Vec<&Atom>, Vec<&Atom>) {
    let mut deleted = Vec::new();
    let mut added = Vec::new();
    for effect in effects(&action.effect) {
        match effect {
            Effect::Delete(atom) if has_actor(action, &atom.args) => deleted.push(atom),
            Effect::Add(atom) if has_actor(action, &atom.args) => added.push(atom),
            _ => {}
        }
    }
    (deleted, added)
}

/// The atoms that an action may add, and those that it may delete.
pub(crate) fn changes(action: &Action) -> (Vec<&Atom>, Vec<&Atom>) {
    let mut added = Vec::new();
    let mut deleted = Vec::new();
    for effect in effects(&action.effect) {
        match effect {
            Effect::Add(atom) => added.push(atom),
            Effect::Delete(atom) => deleted.push(atom),
            _ => {}
        }
    }
    (added, deleted)
}
