//! The start, invariant and end of ground durative actions, on the lifted interpreter.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{
    Action, Comparison, Condition, Domain, Effect, GroundAtom, NumericExpr, Signature, TypedName,
};
use lamma_pddl::durative::{DURATION, DurativeAction, ELAPSED, Moment, TimedEffect};
use lamma_pddl::{Name, TimedLiteral, Timing};

use super::clock::SEPARATION;
use super::halves::cut;
use super::verdict::Fault;
use crate::interpreter::{
    ActError, Change, GroundAction, GroundCondition, GroundExpr, InterpretError, Interpreter, Violation,
    WorldState,
};
use crate::plan::GroundAct;

/// The temporal semantics of a domain and its objects, shared by the validator, the scheduler and team runs.
#[derive(Clone, Debug)]
pub struct TimedInterpreter {
    interpreter: Interpreter,
    schemas: BTreeMap<Name, Schema>,
    literals: Vec<TimedLiteral>,
    pub(super) derived: BTreeSet<Name>,
    /// The predicates and functions that axioms read.
    pub(super) premises: BTreeSet<Name>,
    /// The predicates that actions or timed literals change.
    pub(super) changing: BTreeSet<Name>,
}

/// The names under which the interpreter knows the parts of a durative action.
#[derive(Clone, Debug)]
struct Schema {
    during: Name,
    end: Name,
    bounds: Vec<(Moment, Comparison, Name)>,
    reads_duration: bool,
}

/// A ground action, durative or instantaneous.
#[derive(Clone, Debug, PartialEq)]
pub struct TimedAction {
    start: GroundAction,
    end: Option<GroundAction>,
    /// Its precondition is the invariant; its effects are the continuous ones.
    pub(super) during: Option<GroundAction>,
    pub(super) bounds: Vec<(Moment, Comparison, GroundExpr)>,
    /// Whether an effect depends on the duration.
    pub(super) reads_duration: bool,
}

impl TimedAction {
    /// Its name and arguments.
    pub fn act(&self) -> &GroundAct {
        &self.start.act
    }

    /// Whether it has an end apart from its start.
    pub fn is_durative(&self) -> bool {
        self.end.is_some()
    }

    /// Whether it has continuous effects.
    pub fn is_continuous(&self) -> bool {
        self.during.as_ref().is_some_and(|during| !during.effects.is_empty())
    }

    /// The conditions and discrete effects of its start or end.
    pub fn half(&self, at: Moment) -> Option<&GroundAction> {
        if at == Moment::Start { Some(&self.start) } else { self.end.as_ref() }
    }

    /// Its `over all` condition.
    pub fn invariant(&self) -> Option<&GroundCondition> {
        self.during.as_ref().map(|during| &during.precondition)
    }

    /// Whether a plan chooses its duration.
    pub(super) fn is_flexible(&self) -> bool {
        self.is_durative() && self.bounds.iter().all(|(_, is, _)| *is != Comparison::Equal)
    }
}

impl TimedInterpreter {
    /// The flat `domain` with its actions replaced by those of `timing`.
    pub fn new(domain: &Domain, objects: &[TypedName], timing: &Timing) -> Result<Self, InterpretError> {
        let mut parts = domain.clone();
        parts.actions.retain(|flat| timing.durative.iter().all(|action| action.name != flat.name));
        for name in [DURATION, ELAPSED] {
            parts.functions.push(Signature { name: Name::new(name), params: Vec::new(), private_to: None });
        }
        let schemas = timing
            .actions_of(domain)
            .map(|action| (action.name.clone(), declare(action, &mut parts)))
            .collect();
        let effects = parts.actions.iter().flat_map(|action| action.effect.leaves());
        let written = effects.filter_map(|effect| match effect {
            Effect::Add(atom) | Effect::Delete(atom) => Some(&atom.predicate),
            _ => None,
        });
        let changing = written.cloned().collect();
        let mut timed = TimedInterpreter {
            interpreter: Interpreter::new(&parts, objects)?,
            schemas,
            literals: Vec::new(),
            derived: domain.axioms.iter().map(|axiom| axiom.head.name.clone()).collect(),
            premises: domain.axioms.iter().flat_map(|axiom| symbols(&axiom.body)).cloned().collect(),
            changing,
        };
        timed.set_literals(timing.literals.clone());
        Ok(timed)
    }

    /// Replaces the timed literals.
    pub fn set_literals(&mut self, mut literals: Vec<TimedLiteral>) {
        literals.sort_by(|a, b| a.time.total_cmp(&b.time));
        self.changing.extend(literals.iter().map(|literal| literal.atom.predicate.clone()));
        self.literals = literals;
    }

    /// See [`Interpreter::change_objects`].
    pub fn change_objects(
        &mut self,
        domain: &Domain,
        removed: &[Name],
        added: &[TypedName],
    ) -> Result<(), InterpretError> {
        self.interpreter.change_objects(domain, removed, added)
    }

    /// For states and goals.
    pub fn interpreter(&self) -> &Interpreter {
        &self.interpreter
    }

    /// The timed initial literals, sorted by time.
    pub fn literals(&self) -> &[TimedLiteral] {
        &self.literals
    }

    /// The index of the first timed literal that a state at `now` does not reflect yet.
    pub(super) fn first_pending(&self, now: f64) -> usize {
        self.literals.partition_point(|literal| literal.time < now)
    }

    /// The ground action that `act` names.
    pub fn action(&self, act: &GroundAct) -> Result<TimedAction, ActError> {
        let start = self.interpreter.instantiate(act)?;
        let Some(schema) = self.schemas.get(&act.action) else {
            return Ok(TimedAction {
                start,
                end: None,
                during: None,
                bounds: Vec::new(),
                reads_duration: false,
            });
        };
        let part = |name: &Name| -> Result<GroundAction, ActError> {
            let mut part =
                self.interpreter.instantiate(&GroundAct { action: name.clone(), args: act.args.clone() })?;
            part.act.action = act.action.clone();
            Ok(part)
        };
        let bounds = schema.bounds.iter().map(|(at, is, name)| Ok((*at, *is, part(name)?.duration)));
        Ok(TimedAction {
            start,
            end: Some(part(&schema.end)?),
            during: Some(part(&schema.during)?),
            bounds: bounds.collect::<Result<_, ActError>>()?,
            reads_duration: schema.reads_duration,
        })
    }

    /// The default duration of an action that starts in `state`: its greatest lower bound, or else its least upper
    /// bound, or else 1. An instantaneous action takes 0.
    pub fn duration(&self, state: &WorldState, action: &TimedAction) -> Result<f64, Violation> {
        let (mut lower, mut upper) = (None::<f64>, None::<f64>);
        for (_, is, value) in &action.bounds {
            let value = value.value(&state.values);
            let value = value.map_err(|unmet| Violation { act: action.act().clone(), unmet: vec![unmet] })?
                + margin(*is);
            match is {
                Comparison::Less | Comparison::LessEqual => upper = Some(value.min(upper.unwrap_or(value))),
                _ => lower = Some(value.max(lower.unwrap_or(0.0))),
            }
        }
        Ok(lower.or(upper).unwrap_or(if action.is_durative() { 1.0 } else { 0.0 }))
    }

    /// Checks a duration against the bounds that are evaluated at this end of the action.
    pub fn check_duration(
        &self,
        state: &WorldState,
        action: &TimedAction,
        at: Moment,
        given: f64,
        tolerance: f64,
    ) -> Result<(), Fault> {
        for (_, is, value) in action.bounds.iter().filter(|bound| bound.0 == at) {
            let value = value.value(&state.values).map_err(|unmet| Fault::Unmet(at.into(), vec![unmet]))?;
            let near =
                is.holds(value, value) && Comparison::LessEqual.holds((given - value).abs(), tolerance);
            if !near && !is.holds(given, value) {
                return Err(Fault::Duration { given, is: *is, value });
            }
        }
        Ok(())
    }

    /// Checks the conditions of a start or end and applies its discrete effects. On a violation the state is unchanged.
    pub fn apply(
        &self,
        state: &mut WorldState,
        action: &TimedAction,
        at: Moment,
        duration: f64,
    ) -> Result<Change, Violation> {
        match action.half(at) {
            None => Ok(Change::default()),
            Some(half) if !action.reads_duration => self.interpreter.apply(state, half),
            Some(half) => with_value(state, DURATION, duration, |state| self.interpreter.apply(state, half)),
        }
    }

    /// Applies the discrete effects whatever the conditions say, for what a real robot has already done.
    pub fn force(
        &self,
        state: &mut WorldState,
        action: &TimedAction,
        at: Moment,
        duration: f64,
    ) -> Result<Change, Violation> {
        let Some(mut half) = action.half(at).cloned() else { return Ok(Change::default()) };
        half.precondition = GroundCondition::TRUE;
        with_value(state, DURATION, duration, |state| self.interpreter.apply(state, &half))
    }

    /// Checks the `over all` condition.
    pub fn invariant(&self, state: &WorldState, action: &TimedAction) -> Result<(), Violation> {
        action.during.as_ref().map_or(Ok(()), |during| self.interpreter.check(state, during))
    }
}

/// What to add to a bound to get a duration that satisfies it.
pub(super) fn margin(is: Comparison) -> f64 {
    match is {
        Comparison::Greater => SEPARATION,
        Comparison::Less => -SEPARATION,
        _ => 0.0,
    }
}

/// Adds the parts of a durative action to the domain as ordinary actions.
fn declare(action: &DurativeAction, domain: &mut Domain) -> Schema {
    let (continuous, effects): (Vec<_>, Vec<_>) =
        action.effects.iter().cloned().partition(|effect| effect.continuous().is_some());
    let (start, end) = cut(&DurativeAction { effects, ..action.clone() }, &mut domain.predicates);
    let mut part = |what: String, precondition, effects, duration: Option<NumericExpr>| {
        let name = Name::new(format!("{} {what}", action.name));
        let effect = Effect::And(effects);
        domain.actions.push(Action { name: name.clone(), precondition, effect, duration, ..start.clone() });
        name
    };
    let quantified =
        |timed: TimedEffect| timed.around.iter().rev().fold(timed.effect, |inner, around| around.wrap(inner));
    let during = part(
        "over all".into(),
        action.over_all.clone(),
        continuous.into_iter().map(quantified).collect(),
        None,
    );
    let bounds = action.durations.iter().enumerate().map(|(number, bound)| {
        let name = part(format!("bound {number}"), Condition::TRUE, Vec::new(), Some(bound.value.clone()));
        (bound.at, bound.is, name)
    });
    let schema = Schema {
        during,
        end: end.name.clone(),
        bounds: bounds.collect(),
        reads_duration: reads_duration(action),
    };
    domain.actions.extend([start, end]);
    schema
}

/// Whether an effect mentions `?duration` or `#t`.
pub(super) fn reads_duration(action: &DurativeAction) -> bool {
    action.with_planned_duration() != *action
}

/// The predicates and functions in a condition.
pub(super) fn symbols(condition: &Condition) -> impl Iterator<Item = &Name> {
    condition.leaves().into_iter().flat_map(|leaf| match leaf {
        Condition::Atom(atom) => vec![&atom.predicate],
        Condition::Compare(_, left, right) => {
            left.functions().into_iter().chain(right.functions()).map(|term| &term.function).collect()
        }
        _ => Vec::new(),
    })
}

/// Gives `?duration` or `#t` a value during `work`.
pub(super) fn with_value<T>(
    state: &mut WorldState,
    name: &str,
    value: f64,
    work: impl FnOnce(&mut WorldState) -> T,
) -> T {
    let key = GroundAtom { predicate: Name::new(name), args: Vec::new() };
    state.values.insert(key.clone(), value);
    let result = work(state);
    state.values.remove(&key);
    result
}

pub(super) fn set_fact(state: &mut WorldState, atom: &GroundAtom, holds: bool) {
    if holds {
        state.facts.insert(atom.clone());
    } else {
        state.facts.remove(atom);
    }
}
