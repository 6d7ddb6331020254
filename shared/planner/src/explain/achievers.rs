//! Each effect of a domain with the conditions that it cannot happen without.
//!
//! The explanation of a failed search follows these [`Achiever`]s backwards from a fact or number. Nothing is grounded.
//! The *flat* form of a durative action is its summary as one instantaneous action.

use std::collections::BTreeSet;

use lamma_pddl::ast::{
    Action, AssignOp, Atom, Condition, Domain, Effect, FunctionTerm, NumericExpr, Term, TypedName,
};
use lamma_pddl::durative::{Around, DurativeAction, Moment};
use lamma_pddl::{Name, Timing, normalised};

/// One add, delete or assignment of an action, or the head of a rule.
#[derive(Clone)]
pub(super) struct Achiever {
    /// The action or rule.
    pub name: String,
    /// The parameters, and the variables of the quantifiers around the effect.
    pub variables: Vec<TypedName>,
    /// Conjuncts in negation normal form.
    pub conditions: Vec<Condition>,
    /// The numbers that must have a value.
    pub numbers: Vec<FunctionTerm>,
    pub effect: Effect,
}

pub(super) fn achievers(domain: &Domain, timing: &Timing) -> Vec<Achiever> {
    let mut all = Vec::new();
    let added = added_predicates(domain, timing);
    for action in &domain.actions {
        match timing.durative.iter().find(|durative| durative.name == action.name) {
            Some(durative) => collect_timed(action, durative, &added, &mut all),
            None => {
                let achiever = Achiever::of(action).requiring(&action.precondition);
                achiever.collect(&action.effect, &mut all);
            }
        }
    }
    for axiom in &domain.axioms {
        let args = axiom.head.params.iter().map(|param| Term::Variable(param.name.clone())).collect();
        let achiever = Achiever {
            name: format!(":derived {}", axiom.head.name),
            variables: axiom.head.params.clone(),
            conditions: Vec::new(),
            numbers: Vec::new(),
            effect: Effect::Add(Atom { predicate: axiom.head.name.clone(), args }),
        };
        all.push(achiever.requiring(&axiom.body));
    }
    all
}

/// Start and end are kept apart, since others may use what holds only while an action runs.
fn collect_timed(flat: &Action, durative: &DurativeAction, added: &BTreeSet<&Name>, all: &mut Vec<Achiever>) {
    let mut start = Achiever::of(flat);
    // A team's domain has conditions on skills only in the flat action. Facts that nothing adds are needed from the start.
    for condition in flat.precondition.conjuncts() {
        if matches!(condition, Condition::Atom(atom) if !added.contains(&atom.predicate)) {
            start = start.requiring(condition);
        }
    }
    let start = start.requiring(&durative.at_start);
    let end = start.clone().requiring(&durative.over_all).requiring(&durative.at_end);
    for timed in &durative.effects {
        let wrap = |inner, around: &Around| around.wrap(inner);
        let effect = timed.around.iter().rev().fold(timed.effect.clone(), wrap);
        let half = if timed.at == Moment::Start { &start } else { &end };
        half.collect(&effect, all);
    }
}

fn added_predicates<'a>(domain: &'a Domain, timing: &'a Timing) -> BTreeSet<&'a Name> {
    let flat = domain.actions.iter().map(|action| &action.effect);
    let timed = timing.durative.iter().flat_map(|action| &action.effects).map(|timed| &timed.effect);
    let added = flat.chain(timed).flat_map(Effect::leaves).filter_map(|effect| match effect {
        Effect::Add(atom) => Some(&atom.predicate),
        _ => None,
    });
    added.chain(domain.axioms.iter().map(|axiom| &axiom.head.name)).collect()
}

impl Achiever {
    /// An achiever with the action's parameters and numbers, to which conditions and an effect are still to be added.
    fn of(action: &Action) -> Achiever {
        let mut numbers = Vec::from_iter(action.duration.iter().flat_map(NumericExpr::functions));
        for effect in action.effect.conjuncts() {
            if let Effect::Assign(op, target, value) = effect {
                numbers.extend((*op != AssignOp::Assign).then_some(target));
                numbers.extend(value.functions());
            }
        }
        Achiever {
            name: action.name.to_string(),
            variables: action.params.clone(),
            conditions: Vec::new(),
            numbers: numbers.into_iter().cloned().collect(),
            effect: Effect::And(Vec::new()),
        }
    }

    fn requiring(mut self, condition: &Condition) -> Achiever {
        for conjunct in normalised(condition).conjuncts() {
            if let Condition::Compare(_, left, right) = conjunct {
                self.numbers.extend(left.functions().into_iter().chain(right.functions()).cloned());
            }
            if !self.conditions.contains(conjunct) {
                self.conditions.push(conjunct.clone());
            }
        }
        self
    }

    fn collect(&self, effect: &Effect, all: &mut Vec<Achiever>) {
        match effect {
            Effect::And(parts) => parts.iter().for_each(|part| self.collect(part, all)),
            Effect::When(condition, inner) => self.clone().requiring(condition).collect(inner, all),
            Effect::Forall(variables, inner) => {
                let mut inside = self.clone();
                // If a quantified variable shadows an outer one, the outer conditions would be misread, so they are
                // dropped.
                if variables.iter().any(|inner| self.variables.iter().any(|outer| outer.name == inner.name)) {
                    inside.conditions.clear();
                    inside.numbers.clear();
                }
                inside.variables.extend(variables.iter().cloned());
                inside.collect(inner, all);
            }
            leaf => all.push(Achiever { effect: leaf.clone(), ..self.clone() }),
        }
    }

    /// The atom that it gives this truth value.
    pub(crate) fn setting(&self, holds: bool) -> Option<&Atom> {
        match (&self.effect, holds) {
            (Effect::Add(atom), true) | (Effect::Delete(atom), false) => Some(atom),
            _ => None,
        }
    }

    /// How it changes this function, and by what.
    pub(crate) fn changing(&self, function: &Name) -> Option<(AssignOp, &NumericExpr)> {
        match &self.effect {
            Effect::Assign(op, target, value) if target.function == *function => Some((*op, value)),
            _ => None,
        }
    }
}
