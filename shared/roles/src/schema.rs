//! An action as lists of the atoms that it tests, adds and deletes.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Domain, Effect, Term, TypedName};

/// What a variable is known to be: its types, and in untyped PDDL the static predicates that are demanded of it.
pub(crate) type Kind<'d> = BTreeSet<&'d Name>;

pub(crate) struct Schema<'d> {
    pub action: &'d Action,
    pub actor: Term,
    /// The actor, and the other variables that stand for robots.
    robots: Vec<Term>,
    pub actor_kind: Kind<'d>,
    /// The atoms that the precondition asks to hold, and that some action changes.
    pub tested: Vec<&'d Atom>,
    /// The atoms that no action changes, and that the precondition or an effect's condition asks to hold.
    pub statics: Vec<&'d Atom>,
    /// The atoms that conditional effects ask to hold, and that some action changes.
    pub guards: Vec<&'d Atom>,
    /// The changes that last. A lock that is taken for the time of the step is in neither list.
    pub added: Vec<&'d Atom>,
    pub deleted: Vec<&'d Atom>,
}

impl<'d> Schema<'d> {
    /// The domain's actions that have a parameter.
    pub fn all(domain: &'d Domain) -> Vec<Schema<'d>> {
        let effects = domain.actions.iter().flat_map(|action| action.effect.leaves());
        let mut changing = BTreeSet::from_iter(effects.filter_map(change).map(|(atom, _)| &atom.predicate));
        changing.extend(domain.axioms.iter().map(|axiom| &axiom.head.name));
        let mut schemas = Vec::from_iter(domain.actions.iter().filter_map(|it| Schema::new(it, &changing)));
        let mut parents: BTreeMap<&Name, Vec<&Name>> = BTreeMap::new();
        for declared in &domain.types {
            parents.entry(&declared.name).or_default().extend(&declared.types);
        }
        let mut robot_kinds = BTreeSet::new();
        for schema in &mut schemas {
            schema.actor_kind = schema.kind_of(&schema.action.params[0], &parents);
            // The actor that was added to an action without one may be of any type.
            if !schema.actor_kind.is_empty() && schema.changes().any(|atom| atom.args.contains(&schema.actor))
            {
                robot_kinds.insert(schema.actor_kind.clone());
            }
        }
        for schema in &mut schemas {
            for param in schema.action.params[1..].iter().chain(quantified(&schema.action.effect)) {
                let kind = schema.kind_of(param, &parents);
                if robot_kinds.iter().any(|robot| robot.is_subset(&kind)) {
                    schema.robots.push(variable(param));
                }
            }
        }
        schemas
    }

    fn new(action: &'d Action, changing: &BTreeSet<&Name>) -> Option<Self> {
        let actor = variable(action.params.first()?);
        let is_changing = |atom: &&Atom| changing.contains(&atom.predicate);
        let (tested, mut statics): (Vec<_>, Vec<_>) =
            asked(&action.precondition).into_iter().partition(is_changing);
        let (guards, static_guards): (Vec<_>, Vec<_>) =
            action.effect.conditions().into_iter().flat_map(asked).partition(is_changing);
        statics.extend(static_guards);
        let certain = Vec::from_iter(action.effect.conjuncts().into_iter().filter_map(change));
        let lasting = |holds: bool| {
            let all = action.effect.leaves().into_iter().filter_map(change);
            let is_lock =
                |atom: &'d Atom| certain.contains(&(atom, !holds)) || holds && tested.contains(&atom);
            Vec::from_iter(all.filter(|&(atom, value)| value == holds && !is_lock(atom)).map(|it| it.0))
        };
        let (added, deleted) = (lasting(true), lasting(false));
        let robots = vec![actor.clone()];
        Some(Schema {
            action,
            actor,
            robots,
            actor_kind: Kind::new(),
            tested,
            statics,
            guards,
            added,
            deleted,
        })
    }

    fn kind_of(&self, param: &'d TypedName, parents: &BTreeMap<&'d Name, Vec<&'d Name>>) -> Kind<'d> {
        let (mut kind, mut open) = (Kind::new(), Vec::from_iter(&param.types));
        while let Some(name) = open.pop() {
            if *name != "object" && kind.insert(name) {
                open.extend(parents.get(name).into_iter().flatten());
            }
        }
        if kind.is_empty() {
            let demanded = self.statics.iter().filter(|atom| atom.args == [variable(param)]);
            kind.extend(demanded.map(|atom| &atom.predicate).filter(|name| **name != "object"));
        }
        kind
    }

    pub(crate) fn is_robot(&self, term: &Term) -> bool {
        self.robots.contains(term)
    }

    /// Whether its actor is its only robot.
    pub(crate) fn is_alone(&self) -> bool {
        self.robots.len() == 1
    }

    /// The index of a robot among the atom's arguments.
    pub(crate) fn robot_in(&self, atom: &Atom) -> Option<usize> {
        atom.args.iter().position(|term| self.is_robot(term))
    }

    /// The parameter that a term is, unless it is a constant or quantified.
    pub(crate) fn param(&self, term: &Term) -> Option<&'d TypedName> {
        self.action.params.iter().find(|param| variable(param) == *term)
    }

    pub(crate) fn changes(&self) -> impl Iterator<Item = &'d Atom> {
        self.added.iter().chain(&self.deleted).copied()
    }

    /// The pairs of a deleted fact and another added one of the same predicate, with an argument in common.
    pub(crate) fn replacements(&self) -> Vec<(&'d Atom, &'d Atom)> {
        let pairs = self.deleted.iter().flat_map(|&from| self.added.iter().map(move |&to| (from, to)));
        let is_replaced = |(from, to): &(&Atom, &Atom)| {
            from.predicate == to.predicate
                && from != to
                && from.args.iter().zip(&to.args).any(|(a, b)| a == b)
        };
        pairs.filter(is_replaced).collect()
    }
}

fn variable(declared: &TypedName) -> Term {
    Term::Variable(declared.name.clone())
}

/// The variables of `forall` effects.
fn quantified(effect: &Effect) -> Vec<&TypedName> {
    match effect {
        Effect::And(parts) => parts.iter().flat_map(quantified).collect(),
        Effect::Forall(variables, inner) => variables.iter().chain(quantified(inner)).collect(),
        Effect::When(_, inner) => quantified(inner),
        Effect::Add(_) | Effect::Delete(_) | Effect::Assign(..) => Vec::new(),
    }
}

fn change(effect: &Effect) -> Option<(&Atom, bool)> {
    match effect {
        Effect::Add(atom) => Some((atom, true)),
        Effect::Delete(atom) => Some((atom, false)),
        _ => None,
    }
}

/// The atoms that a condition asks to hold, at least as one of several choices.
fn asked(condition: &Condition) -> Vec<&Atom> {
    match condition {
        Condition::Atom(atom) => vec![atom],
        Condition::And(parts) | Condition::Or(parts) => parts.iter().flat_map(asked).collect(),
        Condition::Exists(_, inner) => asked(inner),
        _ => Vec::new(),
    }
}

/// The arguments of an atom but one.
pub(crate) fn others(atom: &Atom, subject: usize) -> impl Iterator<Item = &Term> {
    atom.args.iter().enumerate().filter(move |(at, _)| *at != subject).map(|(_, term)| term)
}

pub(crate) fn index_of(atom: &Atom, term: &Term) -> Option<usize> {
    atom.args.iter().position(|arg| arg == term)
}
