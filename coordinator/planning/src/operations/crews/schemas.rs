//! A world's actions other than travel, by their effects. Each robot parameter of an action is a *seat*.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Action, Condition, Effect, Term, TypedName};
use lamma_pddl::durative::Moment;
use lamma_pddl::{DurativeAction, Name, reads};

use crate::plan::model::Model;

pub(super) struct Schema<'a> {
    pub action: &'a Action,
    pub durative: Option<&'a DurativeAction>,
    /// The positions of its robots among the parameters. The equipment's actor is none of them.
    pub seats: Vec<usize>,
    /// Whether it leaves a robot in a state in which no robot starts.
    pub occupies: bool,
    pub achievers: Vec<Achiever>,
}

/// One effect of an action, with all that it depends on at the action's start.
#[derive(Clone)]
pub(super) struct Achiever {
    /// The action's parameters, and then the variables of the effect's quantifiers.
    pub params: Vec<TypedName>,
    pub conditions: Vec<Condition>,
    pub effect: Effect,
    /// Whether the step has to go on while its effect is used, since its end undoes the effect or waits for others.
    pub is_held: bool,
}

/// The predicate or function that an effect changes, its arguments, and a fact's new value.
pub(super) fn target(effect: &Effect) -> Option<(&Name, &[Term], Option<bool>)> {
    match effect {
        Effect::Add(atom) => Some((&atom.predicate, &atom.args, Some(true))),
        Effect::Delete(atom) => Some((&atom.predicate, &atom.args, Some(false))),
        Effect::Assign(_, number, _) => Some((&number.function, &number.args, None)),
        Effect::And(_) | Effect::Forall(..) | Effect::When(..) => None,
    }
}

impl<'a> Schema<'a> {
    /// `stated` has the predicates of the initial facts about robots.
    pub fn new(model: &'a Model, action: &'a Action, stated: &BTreeSet<&Name>) -> Self {
        let seats = model.seats(action);
        let durative = model.timing.durative.iter().find(|durative| durative.name == action.name);
        let mut schema =
            Schema { action, durative, seats, occupies: false, achievers: achievers(action, durative) };
        let effects = Vec::from_iter(action.effect.conjuncts().into_iter().filter_map(target));
        schema.occupies = effects.iter().any(|&(symbol, terms, value)| {
            let is_undone = value == Some(false) && effects.contains(&(symbol, terms, Some(true)));
            schema.has_seat_among(terms) && value != Some(stated.contains(symbol)) && !is_undone
        });
        schema
    }

    pub(crate) fn has_seat_among(&self, terms: &[Term]) -> bool {
        self.seats.iter().any(|&seat| terms.contains(&Term::Variable(self.action.params[seat].name.clone())))
    }

    /// Whether its condition reads what another action provides only while that runs.
    pub(crate) fn runs_within(&self, other: &Schema<'_>) -> bool {
        let held = other.achievers.iter().filter(|it| it.is_held).filter_map(|it| target(&it.effect));
        let provided = Vec::from_iter(held.filter(|it| it.2 != Some(false)).map(|(symbol, ..)| symbol));
        let mut read = self.action.precondition.leaves().into_iter().flat_map(reads);
        self.action.name != other.action.name && read.any(|(symbol, _)| provided.contains(&symbol))
    }
}

fn achievers(action: &Action, durative: Option<&DurativeAction>) -> Vec<Achiever> {
    let of = |condition: &Condition, effects: Vec<Effect>| {
        let conditions = condition.conjuncts().into_iter().cloned().collect();
        leaves(Achiever {
            params: action.params.clone(),
            conditions,
            effect: Effect::And(effects),
            is_held: false,
        })
    };
    let Some(durative) = durative else { return of(&action.precondition, vec![action.effect.clone()]) };
    let start = DurativeAction { at_end: Condition::TRUE, ..durative.clone() }.flat().precondition;
    let [mut first, last] = [Moment::Start, Moment::End].map(|at| {
        let timed = durative.effects.iter().filter(|timed| timed.at == at);
        let effects =
            timed.map(|it| it.around.iter().rfold(it.effect.clone(), |inner, around| around.wrap(inner)));
        of(&start, effects.collect())
    });
    for achiever in &mut first {
        let Some((symbol, terms, _)) = target(&achiever.effect) else { continue };
        let is_undone =
            last.iter().filter_map(|it| target(&it.effect)).any(|it| (it.0, it.1) == (symbol, terms));
        achiever.is_held = is_undone || durative.at_end != Condition::TRUE;
    }
    first.extend(last);
    // What a step borrows and gives back, it does not bring about.
    first.retain(|achiever| match &achiever.effect {
        Effect::Add(atom) => !achiever.conditions.contains(&Condition::Atom(atom.clone())),
        Effect::Delete(atom) => {
            !achiever.conditions.contains(&Condition::Not(Box::new(Condition::Atom(atom.clone()))))
        }
        _ => true,
    });
    first
}

/// Splits a compound effect into adds, deletes and assignments.
fn leaves(mut whole: Achiever) -> Vec<Achiever> {
    match std::mem::replace(&mut whole.effect, Effect::And(Vec::new())) {
        Effect::And(parts) => {
            parts.into_iter().flat_map(|effect| leaves(Achiever { effect, ..whole.clone() })).collect()
        }
        Effect::Forall(variables, inner) => {
            whole.params.extend(variables);
            leaves(Achiever { effect: *inner, ..whole })
        }
        Effect::When(condition, inner) => {
            whole.conditions.extend(condition.conjuncts().into_iter().cloned());
            leaves(Achiever { effect: *inner, ..whole })
        }
        effect => vec![Achiever { effect, ..whole }],
    }
}
