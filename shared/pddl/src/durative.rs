//! Durative actions (PDDL 2.1; Fox & Long 2003): what they ask for and do at their start and at their end, and the same
//! flattened to one step that has a duration.
//!
//! The flat step in [`crate::ast::Domain`] is an approximation: plans are validated against the actions here.

use std::collections::BTreeSet;

use crate::ast::{
    Action, Atom, Comparison, Condition, Decimal, Domain, Effect, FunctionTerm, NumericExpr, TypedName,
};
use crate::name::Name;
use crate::rewrite::Rewrite;

/// The function that `?duration` is read as. No function of a text can be called so.
pub const DURATION: &str = "?duration";

/// The function that `#t` is read as. A continuous effect is stored as its total, `at end`, with this factor.
pub const ELAPSED: &str = "#t";

/// A domain as it was written: its durative actions stand in `domain` as flat steps, and here with their times.
#[derive(Clone, Debug, PartialEq)]
pub struct TimedDomain {
    /// All of it, flat.
    pub domain: Domain,
    /// Its durative actions.
    pub durative: Vec<DurativeAction>,
}

/// One end of a durative action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Moment {
    /// `at start`
    Start,
    /// `at end`
    End,
}

/// A durative action schema.
#[derive(Clone, Debug, PartialEq)]
pub struct DurativeAction {
    /// Its name.
    pub name: Name,
    /// As of [`Action`].
    pub agent: Option<TypedName>,
    /// All parameters.
    pub params: Vec<TypedName>,
    /// What its duration must be; all of them.
    pub durations: Vec<DurationBound>,
    /// What must hold when it starts.
    pub at_start: Condition,
    /// What must hold between its start and its end.
    pub over_all: Condition,
    /// What must hold when it ends.
    pub at_end: Condition,
    /// What it does, in the order of the text.
    pub effects: Vec<TimedEffect>,
}

/// `(<= ?duration value)`
#[derive(Clone, Debug, PartialEq)]
pub struct DurationBound {
    /// When the value is looked at.
    pub at: Moment,
    /// How the duration compares to the value.
    pub is: Comparison,
    /// The value.
    pub value: NumericExpr,
}

/// An effect and when it happens.
#[derive(Clone, Debug, PartialEq)]
pub struct TimedEffect {
    /// When.
    pub at: Moment,
    /// The quantifiers and conditions around it, the outermost first.
    pub around: Vec<Around>,
    /// What happens.
    pub effect: Effect,
}

/// What stands around an effect.
#[derive(Clone, Debug, PartialEq)]
pub enum Around {
    /// For all values of the variables.
    Forall(Vec<TypedName>),
    /// Only where the condition holds at that moment, which is not after that of the effect.
    When(Moment, Condition),
}

impl TimedEffect {
    /// Of a continuous effect, the number that changes and its change in the time [`ELAPSED`].
    pub fn continuous(&self) -> Option<(&FunctionTerm, &NumericExpr)> {
        let Effect::Assign(_, target, value) = &self.effect else { return None };
        value.functions().iter().any(|term| term.function == ELAPSED).then_some((target, value))
    }
}

impl Around {
    /// The effect inside of this.
    pub fn wrap(&self, effect: Effect) -> Effect {
        match self {
            Around::Forall(params) => Effect::Forall(params.clone(), Box::new(effect)),
            Around::When(_, condition) => Effect::When(condition.clone(), Box::new(effect)),
        }
    }
}

impl DurativeAction {
    /// The duration that a plan gives it: the one it must have, or of a range the lower bound, or else the upper one.
    pub fn planned_duration(&self) -> NumericExpr {
        let is_lower = |bound: &&DurationBound| {
            matches!(bound.is, Comparison::Equal | Comparison::GreaterEqual | Comparison::Greater)
        };
        let bound = self.durations.iter().find(is_lower).or(self.durations.first());
        bound.map_or_else(|| NumericExpr::Number(Decimal("1".to_owned())), |bound| bound.value.clone())
    }

    /// The same with its planned duration wherever it says `?duration`.
    pub fn with_planned_duration(&self) -> DurativeAction {
        self.with_duration(&self.planned_duration())
    }

    /// The same with `duration` in place of `?duration` and `#t`.
    pub fn with_duration(&self, duration: &NumericExpr) -> DurativeAction {
        let known = Known(duration);
        let around = |around: &Around| match around {
            Around::Forall(params) => Around::Forall(params.clone()),
            Around::When(at, condition) => Around::When(*at, known.condition(condition)),
        };
        let effects = self.effects.iter().map(|effect| TimedEffect {
            at: effect.at,
            around: effect.around.iter().map(around).collect(),
            effect: known.effect(&effect.effect),
        });
        DurativeAction {
            at_start: known.condition(&self.at_start),
            over_all: known.condition(&self.over_all),
            at_end: known.condition(&self.at_end),
            effects: effects.collect(),
            ..self.clone()
        }
    }

    /// That the planned duration keeps the upper bounds that depend on the state, such as the room left in a tank.
    fn duration_limits(&self, planned: &NumericExpr) -> Vec<Condition> {
        let is_limit = |bound: &&DurationBound| {
            bound.at == Moment::Start
                && matches!(bound.is, Comparison::LessEqual | Comparison::Less)
                && bound.value != *planned
                && !bound.value.functions().is_empty()
        };
        let has_lower_bound = self.durations.iter().any(|bound| {
            bound.at == Moment::Start
                && bound.value == *planned
                && !matches!(bound.is, Comparison::LessEqual | Comparison::Less)
        });
        let limits = self.durations.iter().filter(is_limit).filter(|_| has_lower_bound);
        limits.map(|bound| Condition::Compare(bound.is, planned.clone(), bound.value.clone())).collect()
    }

    /// One step that has a duration. What the action achieves at its start, and how it changes numbers, counts
    /// for its later conditions, and where it takes back at its end what it achieved at its start, the end decides.
    pub fn flat(&self) -> Action {
        let duration = self.planned_duration();
        let action = self.with_planned_duration();
        let achieved = atoms(&action.effects, Moment::Start, true);
        let taken_back = atoms(&action.effects, Moment::End, false);
        // Continuous change is linear, so an invariant is checked just after the start and just before the end.
        let effects =
            || self.effects.iter().zip(&action.effects).filter(|(written, _)| written.around.is_empty());
        let at_start = || effects().filter(|(written, _)| written.at == Moment::Start);
        let continuous = effects().filter(|(written, _)| written.continuous().is_some());
        let begun = Regression(at_start().map(|(_, timed)| &timed.effect).collect());
        let ending = Regression(at_start().chain(continuous).map(|(_, timed)| &timed.effect).collect());
        let mut later = vec![begun.condition(&action.over_all), ending.condition(&action.over_all)];
        later.dedup();
        later.push(ending.condition(&action.at_end));
        let later = later.into_iter().filter_map(|c| still_needed(c, &achieved));
        let mut precondition: Vec<Condition> = std::iter::once(action.at_start).chain(later).collect();
        precondition.extend(self.duration_limits(&duration));
        precondition.retain(|condition| *condition != Condition::TRUE);
        let wrapped = |effect: TimedEffect| {
            effect.around.iter().rev().fold(effect.effect, |inner, around| around.wrap(inner))
        };
        let (start, end): (Vec<TimedEffect>, Vec<TimedEffect>) =
            action.effects.into_iter().partition(|effect| effect.at == Moment::Start);
        let start = start.into_iter().map(wrapped).filter_map(|effect| lasting(effect, &taken_back));
        let effect = start.chain(end.into_iter().map(wrapped)).collect();
        Action {
            name: action.name,
            agent: action.agent,
            params: action.params,
            precondition: join(precondition, Condition::And),
            effect: join(effect, Effect::And),
            duration: Some(duration),
        }
    }
}

/// Writes a known duration instead of `?duration`.
struct Known<'a>(&'a NumericExpr);

impl Rewrite for Known<'_> {
    fn number(&self, expression: &NumericExpr) -> NumericExpr {
        match expression {
            NumericExpr::Function(FunctionTerm { function, .. })
                if function == DURATION || function == ELAPSED =>
            {
                self.0.clone()
            }
            NumericExpr::Operation(op, operands) => {
                NumericExpr::Operation(*op, operands.iter().map(|operand| self.number(operand)).collect())
            }
            other => other.clone(),
        }
    }
}

/// Writes a number's value after these effects in terms of the values before them.
struct Regression<'a>(Vec<&'a Effect>);

impl Rewrite for Regression<'_> {
    fn number(&self, expression: &NumericExpr) -> NumericExpr {
        expression.regress(&self.0)
    }
}

/// The condition without the atoms that the action has achieved itself.
fn still_needed(condition: Condition, achieved: &BTreeSet<Atom>) -> Option<Condition> {
    match condition {
        Condition::And(parts) => {
            Some(Condition::And(parts.into_iter().filter_map(|part| still_needed(part, achieved)).collect()))
        }
        Condition::Atom(atom) if achieved.contains(&atom) => None,
        other => Some(other),
    }
}

/// The effect without the atoms that the action takes back itself.
fn lasting(effect: Effect, taken_back: &BTreeSet<Atom>) -> Option<Effect> {
    match effect {
        Effect::And(parts) => {
            Some(Effect::And(parts.into_iter().filter_map(|part| lasting(part, taken_back)).collect()))
        }
        Effect::Add(atom) if taken_back.contains(&atom) => None,
        other => Some(other),
    }
}

/// The one, or all of them joined.
pub(crate) fn join<T>(mut parts: Vec<T>, and: impl Fn(Vec<T>) -> T) -> T {
    match parts.pop() {
        Some(only) if parts.is_empty() => only,
        last => {
            parts.extend(last);
            and(parts)
        }
    }
}

/// What is added (or deleted) at that moment in any case.
fn atoms(effects: &[TimedEffect], at: Moment, added: bool) -> BTreeSet<Atom> {
    fn collect(effect: &Effect, added: bool, into: &mut BTreeSet<Atom>) {
        match effect {
            Effect::And(effects) => effects.iter().for_each(|effect| collect(effect, added, into)),
            Effect::Add(atom) if added => {
                into.insert(atom.clone());
            }
            Effect::Delete(atom) if !added => {
                into.insert(atom.clone());
            }
            _ => {}
        }
    }
    let mut found = BTreeSet::new();
    let plain = effects.iter().filter(|effect| effect.at == at && effect.around.is_empty());
    plain.for_each(|timed| collect(&timed.effect, added, &mut found));
    found
}
