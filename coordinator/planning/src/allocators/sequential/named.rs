//! Work for named robots that they cannot do alone. They bring about the facts of the lot, and other robots prepare.

use std::collections::BTreeSet;

use lamma_bidding::schema::effects;
use lamma_pddl::ast::{Atom, Condition, Domain, Effect, Term};
use lamma_pddl::{Name, all, any, not};
use lamma_planner::{GroundAct, Literal, WorldState};

use crate::plan::draft::Draft;
use crate::plan::lots::Lot;
use crate::plan::model::Model;

/// The facts of a lot that only the named robots may bring about.
pub(crate) struct Reservation {
    pub members: BTreeSet<usize>,
    literals: BTreeSet<Literal>,
}

/// The fact that an effect changes, and its new value.
fn outcome(effect: &Effect) -> Option<(&Atom, bool)> {
    match effect {
        Effect::Add(atom) => Some((atom, true)),
        Effect::Delete(atom) => Some((atom, false)),
        _ => None,
    }
}

fn may_achieve(effect: &Effect, literal: &Literal) -> bool {
    outcome(effect)
        .is_some_and(|(atom, holds)| holds == literal.holds && atom.predicate == literal.atom.predicate)
}

impl Reservation {
    /// It has the facts that are open in `state`, and for which a named robot has an action. `None` if there are none.
    pub fn new(model: &Model, lot: &Lot, state: &WorldState, members: &BTreeSet<usize>) -> Option<Self> {
        let skills = members.iter().flat_map(|&member| model.skills(member));
        let own = Vec::from_iter(skills.flat_map(|action| effects(&action.effect)));
        let mut literals = BTreeSet::from_iter(lot.ground.literals().into_iter().cloned());
        literals.retain(|literal| {
            state.facts.contains(&literal.atom) != literal.holds
                && own.iter().any(|effect| may_achieve(effect, literal))
        });
        (!literals.is_empty()).then(|| Reservation { members: members.clone(), literals })
    }

    /// Takes the reserved effects from the other robots among the `members` that plan in this domain.
    pub(crate) fn restrict(&self, model: &Model, domain: &mut Domain, members: &[usize]) {
        let named = members.iter().filter(|member| self.members.contains(member));
        let named = Vec::from_iter(named.map(|&member| model.name(member)));
        for action in &mut domain.actions {
            let Some(actor) = action.params.first() else { continue };
            let is_robot = |robot: &&Name| {
                Condition::Equal(Term::Variable(actor.name.clone()), Term::Constant((*robot).clone()))
            };
            self.guard(&mut action.effect, &any(named.iter().map(is_robot)));
        }
    }

    fn guard(&self, effect: &mut Effect, is_named: &Condition) {
        match effect {
            Effect::And(parts) => parts.iter_mut().for_each(|part| self.guard(part, is_named)),
            Effect::Forall(_, inner) | Effect::When(_, inner) => self.guard(inner, is_named),
            _ => {
                let Some((atom, _)) = outcome(effect) else { return };
                let is_other_fact = |literal: &Literal| {
                    let pairs = atom.args.iter().zip(&literal.atom.args);
                    not(all(pairs.map(|(term, object)| {
                        Condition::Equal(term.clone(), Term::Constant(object.clone()))
                    })))
                };
                let reserved = Vec::from_iter(self.literals.iter().filter(|it| may_achieve(effect, it)));
                if !reserved.is_empty() {
                    let allowed = any([is_named.clone(), all(reserved.into_iter().map(is_other_fact))]);
                    *effect = Effect::When(allowed, Box::new(effect.clone()));
                }
            }
        }
    }
}

/// A step of a trial from `start` with which a robot that is not named brings about a fact of the lot for good.
pub(super) fn step_of_other<'t>(
    model: &Model,
    lot: &Lot,
    (start, trial): (&WorldState, &'t Draft),
    named: &BTreeSet<usize>,
) -> Option<&'t GroundAct> {
    let mut state = start.clone();
    let changes = trial.steps.iter().map(|step| model.interpreter.apply(&mut state, &step.action));
    let changes = Vec::from_iter(changes.map(Result::unwrap_or_default));
    lot.ground.witness(&trial.state)?.iter().find_map(|Literal { atom, holds }| {
        let at =
            changes.iter().rposition(|it| if *holds { &it.added } else { &it.deleted }.contains(atom))?;
        Some(&trial.steps[at]).filter(|step| !named.contains(&step.agent)).map(|step| &step.action.act)
    })
}
