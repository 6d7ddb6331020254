//! A durative action of known duration as one classical action, or as two.
//!
//! Later conditions are regressed through the action's own unconditional effects, matching terms by their text.
//! That is exact for the usual actions; the validator rejects the plans where it is not.

use lamma_pddl::ast::{Action, Atom, Comparison, Condition, Domain, Effect, NumericExpr};
use lamma_pddl::durative::{Around, DurativeAction, Moment, TimedEffect};

use super::syntax::{all, as_literal, constant, extended, not, number};
use crate::timed::halves::cut;

/// Unconditional effects that happen together.
struct Regression<'a>(Vec<&'a Effect>);

impl<'a> Regression<'a> {
    fn of(effects: impl IntoIterator<Item = &'a TimedEffect>, at: Moment) -> Self {
        let plain = effects.into_iter().filter(|timed| timed.at == at && timed.around.is_empty());
        Regression(plain.flat_map(|timed| timed.effect.conjuncts()).collect())
    }

    fn truth(&self, atom: &Atom) -> Option<bool> {
        let values = self.0.iter().filter_map(|effect| match effect {
            Effect::Add(added) if added == atom => Some(true),
            Effect::Delete(deleted) if deleted == atom => Some(false),
            _ => None,
        });
        values.max()
    }

    fn number(&self, value: &NumericExpr) -> NumericExpr {
        value.regress(&self.0)
    }

    /// What must hold before the effects for `condition` to hold after them.
    fn condition(&self, condition: &Condition) -> Condition {
        condition.map_leaves(true, &|leaf, positive| match leaf {
            Condition::Atom(atom) => match self.truth(atom) {
                Some(holds) => constant(holds),
                None if positive => all(self.distinct(atom).chain([leaf.clone()]).collect()),
                None => leaf.clone(),
            },
            Condition::Compare(is, left, right) => {
                Condition::Compare(*is, self.number(left), self.number(right))
            }
            other => other.clone(),
        })
    }

    /// That the atom is none of the deleted ones from which it differs in one argument.
    fn distinct(&self, atom: &Atom) -> impl Iterator<Item = Condition> {
        self.0.iter().filter_map(|effect| {
            let Effect::Delete(deleted) = effect else { return None };
            let mut differing = deleted.args.iter().zip(&atom.args).filter(|(a, b)| a != b);
            let (a, b) = differing.next()?;
            let may_alias = deleted.predicate == atom.predicate && differing.next().is_none();
            may_alias.then(|| not(Condition::Equal(a.clone(), b.clone())))
        })
    }

    /// The condition with the boundaries of the comparisons that these continuous effects change: a number may be at
    /// a strict bound at either end of the open interval.
    fn closure(&self, condition: &Condition) -> Condition {
        condition.map_leaves(true, &|leaf, positive| {
            let Condition::Compare(is, left, right) = leaf else { return leaf.clone() };
            let changes = self.number(left) != *left || self.number(right) != *right;
            let is = match (is, positive) {
                _ if !changes => *is,
                (Comparison::Less, true) => Comparison::LessEqual,
                (Comparison::Greater, true) => Comparison::GreaterEqual,
                (Comparison::LessEqual, false) => Comparison::Less,
                (Comparison::GreaterEqual, false) => Comparison::Greater,
                _ => *is,
            };
            Condition::Compare(is, left.clone(), right.clone())
        })
    }

    fn effect(&self, timed: &TimedEffect) -> TimedEffect {
        let around = timed.around.iter().map(|around| match around {
            Around::When(Moment::End, condition) => Around::When(Moment::End, self.condition(condition)),
            other => other.clone(),
        });
        let effect = timed.effect.map(&|condition| self.condition(condition), &|leaf| match leaf {
            Effect::Assign(op, target, value) => Effect::Assign(*op, target.clone(), self.number(value)),
            other => other.clone(),
        });
        TimedEffect { at: timed.at, around: around.collect(), effect }
    }
}

/// The action with this duration, its continuous effects done at its end, and its invariant checked at both ends.
pub(super) fn discretise(action: &DurativeAction, duration: &NumericExpr) -> DurativeAction {
    let part = |continuous: bool| {
        let mut part = action.clone();
        part.effects.retain(|timed| timed.continuous().is_some() == continuous);
        part.with_duration(duration).effects
    };
    let (continuous, discrete) = (part(true), part(false));
    let (start, flow) = (Regression::of(&discrete, Moment::Start), Regression::of(&continuous, Moment::End));
    let after_flow =
        discrete.iter().map(|timed| if timed.at == Moment::End { flow.effect(timed) } else { timed.clone() });
    let invariant = flow.closure(&action.over_all);
    DurativeAction {
        at_start: all(vec![action.at_start.clone(), start.condition(&invariant)]),
        at_end: all(vec![flow.condition(&invariant), flow.condition(&action.at_end)]),
        effects: continuous.iter().cloned().chain(after_flow).collect(),
        ..action.clone()
    }
}

/// A discretised action during which nothing else happens.
pub(super) fn whole(action: &DurativeAction, duration: &NumericExpr) -> Action {
    let [start, end] = [Moment::Start, Moment::End].map(|at| Regression::of(&action.effects, at));
    let lasting = |leaf: &Effect| match leaf {
        Effect::Add(atom) | Effect::Delete(atom) if end.truth(atom).is_some() => Effect::And(Vec::new()),
        other => other.clone(),
    };
    let at = |at: Moment| action.effects.iter().filter(move |timed| timed.at == at);
    let first = at(Moment::Start)
        .map(|timed| TimedEffect { effect: timed.effect.map(&Condition::clone, &lasting), ..timed.clone() });
    let effects = first.chain(at(Moment::End).map(|timed| start.effect(timed)));
    let effects =
        effects.map(|timed| timed.around.iter().rev().fold(timed.effect, |inner, around| around.wrap(inner)));
    let precondition = all(vec![action.at_start.clone(), start.condition(&action.at_end)]);
    // What the action borrows and gives back is no effect; keeping it would hide mutex groups.
    let effect = Effect::And(effects.collect());
    let is_borrowed = |part: &Effect| {
        let Effect::Add(atom) = part else { return false };
        let may_delete =
            |leaf: &&Effect| matches!(leaf, Effect::Delete(other) if other.predicate == atom.predicate);
        precondition.conjuncts().contains(&&Condition::Atom(atom.clone()))
            && !effect.leaves().iter().any(may_delete)
    };
    Action {
        name: action.name.clone(),
        agent: None,
        params: action.params.clone(),
        effect: Effect::And(
            effect.conjuncts().into_iter().filter(|part| !is_borrowed(part)).cloned().collect(),
        ),
        precondition,
        duration: Some(duration.clone()),
    }
}

/// The start and the end of a discretised action. `running` holds in between.
pub(super) fn split(
    action: &DurativeAction,
    duration: &NumericExpr,
    running: &Atom,
    domain: &mut Domain,
) -> [Action; 2] {
    let (mut start, mut end) = cut(action, &mut domain.predicates);
    (start.duration, end.duration) = (Some(duration.clone()), Some(number(0.0)));
    let runs = Condition::Atom(running.clone());
    [
        extended(start, vec![not(runs.clone())], vec![Effect::Add(running.clone())]),
        extended(end, vec![runs], vec![Effect::Delete(running.clone())]),
    ]
}

/// Whether the action provides, only while it runs, a literal that some action needs.
pub(super) fn is_envelope(action: &DurativeAction, domain: &Domain) -> bool {
    let [start, end] = [Moment::Start, Moment::End].map(|at| Regression::of(&action.effects, at));
    start.0.iter().any(|effect| {
        let (Effect::Add(atom) | Effect::Delete(atom)) = effect else { return false };
        let holds = matches!(effect, Effect::Add(_));
        let others = domain.actions.iter().filter(|other| other.name != action.name);
        let mut needed = others.flat_map(|other| other.precondition.conjuncts()).filter_map(as_literal);
        end.truth(atom) == Some(!holds)
            && needed.any(|(other, wanted)| other.predicate == atom.predicate && wanted == holds)
    })
}
