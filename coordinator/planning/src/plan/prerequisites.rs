//! The parts of jobs that different robots can do, and their order, as a user's allocator is offered them.
//!
//! A *prerequisite* of a fact is another fact that every action which achieves it requires, as washing a panel requires
//! its inspection. It becomes a lot of its own if it stays true and is not about a load: any robot can then go on.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::schema::{conjuncts, effects};
use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Effect, GroundAtom, Term};
use lamma_pddl::internal::substitute;
use lamma_planner::{GroundCondition, Literal};
use lamma_structure::requirements;

use super::lots::Lot;
use super::model::Model;
use crate::mission::understand::Subgoal;

/// How many conditions about the robot are followed backwards: putting a load down requires holding it, which requires
/// picking it up.
const DEPTH: usize = 2;

/// For each lot, the lots that must be reached before it. Empty if there is no such order.
pub(crate) type Order = Vec<BTreeSet<usize>>;

/// The lots, divided into their parts, and the order among them.
pub(crate) fn divided(model: &Model, subgoals: &[Subgoal], lots: Vec<Lot>) -> (Vec<Lot>, Order) {
    let mut analysis = Prerequisites::new(model);
    let wanted = BTreeSet::from_iter(lots.iter().flat_map(facts_of));
    let (mut parts, mut added) = (Vec::new(), BTreeSet::new());
    for lot in lots {
        let own = facts_of(&lot);
        let is_divisible = subgoals[lot.subgoal].meant_for.is_empty()
            && own.len() == lot.goal.conjuncts().len()
            && own.iter().all(|fact| analysis.can_be_handed_over(fact));
        let mut open = if is_divisible { own.clone() } else { Vec::new() };
        let (mut has_order, mut implied) = (false, Vec::new());
        while let Some(fact) = open.pop() {
            for earlier in analysis.of(&fact) {
                has_order |= own.contains(&earlier);
                if !wanted.contains(&earlier)
                    && analysis.can_be_handed_over(&earlier)
                    && added.insert(earlier.clone())
                {
                    implied.push(earlier.clone());
                    open.push(earlier);
                }
            }
        }
        let part = |atom: GroundAtom| {
            Lot::new(model, lot.subgoal, GroundCondition::Literal(Literal { atom, holds: true }))
        };
        parts.extend(implied.into_iter().rev().map(part));
        if has_order {
            parts.extend(own.into_iter().map(part));
        } else {
            parts.push(lot);
        }
    }
    let mut lot_of = BTreeMap::new();
    for (index, lot) in parts.iter().enumerate() {
        lot_of.extend(facts_of(lot).into_iter().map(|fact| (fact, index)));
    }
    let mut order = Order::new();
    for (index, lot) in parts.iter().enumerate() {
        let earlier = facts_of(lot).into_iter().flat_map(|fact| analysis.of(&fact));
        order.push(
            earlier.filter_map(|fact| lot_of.get(&fact).copied()).filter(|&other| other != index).collect(),
        );
    }
    if order.iter().all(BTreeSet::is_empty) {
        order.clear();
    }
    (parts, order)
}

/// The facts that a lot requires.
pub(crate) fn facts_of(lot: &Lot) -> Vec<GroundAtom> {
    requirements(&lot.ground).into_iter().filter(|it| it.holds).map(|it| it.atom.clone()).collect()
}

/// An atom's arguments as far as they are known.
type Pattern = Vec<Option<Name>>;

struct Prerequisites<'a> {
    model: &'a Model,
    /// The predicates that some action deletes.
    deleted: BTreeSet<&'a Name>,
    /// The objects whose place or holder changes.
    loads: BTreeSet<&'a Name>,
    known: BTreeMap<GroundAtom, BTreeSet<GroundAtom>>,
}

impl<'a> Prerequisites<'a> {
    fn new(model: &'a Model) -> Self {
        let (mut added, mut deleted) = (BTreeSet::new(), BTreeSet::new());
        for effect in model.team.domain.actions.iter().flat_map(|action| effects(&action.effect)) {
            match effect {
                Effect::Add(atom) => added.extend([&atom.predicate]),
                Effect::Delete(atom) => deleted.extend([&atom.predicate]),
                _ => {}
            }
        }
        let is_moved = |fact: &&GroundAtom| {
            let predicate = &fact.predicate;
            added.contains(predicate) && deleted.contains(predicate) && !model.roles.is_position(predicate)
        };
        let loads = model.start.facts.iter().filter(is_moved).flat_map(|fact| &fact.args).collect();
        Prerequisites { model, deleted, loads, known: BTreeMap::new() }
    }

    /// Whether one robot can achieve a fact and leave the next step to another.
    fn can_be_handed_over(&self, fact: &GroundAtom) -> bool {
        !self.deleted.contains(&fact.predicate)
            && self.achievers(&fact.predicate).next().is_some()
            && fact.args.iter().all(|arg| !self.loads.contains(arg) && self.model.member(arg).is_none())
    }

    /// The prerequisites that do not hold yet. A fact that holds has none.
    fn of(&mut self, fact: &GroundAtom) -> BTreeSet<GroundAtom> {
        if !self.known.contains_key(fact) {
            let pattern = Vec::from_iter(fact.args.iter().cloned().map(Some));
            let mut all = self.of_pattern(&fact.predicate, &pattern, DEPTH);
            all.remove(fact);
            self.known.insert(fact.clone(), all);
        }
        self.known[fact].clone()
    }

    fn achievers(&self, predicate: &Name) -> impl Iterator<Item = (&'a Action, &'a Atom)> {
        self.model.team.domain.actions.iter().flat_map(move |action| {
            effects(&action.effect).into_iter().filter_map(move |effect| match effect {
                Effect::Add(atom) if atom.predicate == *predicate => Some((action, atom)),
                _ => None,
            })
        })
    }

    fn of_pattern(&self, predicate: &Name, pattern: &Pattern, depth: usize) -> BTreeSet<GroundAtom> {
        let matches = |fact: &&GroundAtom| {
            fact.args.iter().zip(pattern).all(|(arg, known)| known.as_ref().is_none_or(|known| known == arg))
        };
        let first = GroundAtom { predicate: predicate.clone(), args: Vec::new() };
        let mut facts = self.model.start.facts.range(first..).take_while(|fact| fact.predicate == *predicate);
        if facts.any(|fact| matches(&fact)) {
            return BTreeSet::new();
        }
        let each = self
            .achievers(predicate)
            .filter_map(|(action, atom)| self.required(action, atom, pattern, depth));
        each.reduce(|common, next| &common & &next).unwrap_or_default()
    }

    /// What an action requires where its effect `added` fits the pattern. `None` if it cannot fit.
    fn required(
        &self,
        action: &Action,
        added: &Atom,
        pattern: &Pattern,
        depth: usize,
    ) -> Option<BTreeSet<GroundAtom>> {
        let mut precondition = action.precondition.clone();
        for (term, known) in added.args.iter().zip(pattern) {
            match (term, known) {
                (Term::Variable(variable), Some(object)) => {
                    precondition = substitute(&precondition, variable, object)
                }
                (Term::Constant(constant), Some(object)) if constant != object => return None,
                _ => {}
            }
        }
        let mut required = BTreeSet::new();
        for conjunct in conjuncts(&precondition) {
            // Grounding fails for a condition on a parameter that is still open.
            if let Ok(mut ground) = self.model.interpreter.ground_condition(conjunct) {
                self.model.statics().fold(&mut ground);
                if ground == GroundCondition::FALSE {
                    return None;
                }
                let is_open = |it: &&Literal| it.holds && !self.model.start.facts.contains(&it.atom);
                required.extend(requirements(&ground).into_iter().filter(is_open).map(|it| it.atom.clone()));
            } else if let Condition::Atom(atom) = conjunct
                && depth > 0
                && !self.model.roles.is_position(&atom.predicate)
            {
                let known = |term: &Term| match term {
                    Term::Constant(object) => Some(object.clone()),
                    Term::Variable(_) => None,
                };
                required.extend(self.of_pattern(
                    &atom.predicate,
                    &atom.args.iter().map(known).collect(),
                    depth - 1,
                ));
            }
        }
        Some(required)
    }
}
