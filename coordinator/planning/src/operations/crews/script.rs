//! The steps of one task as they were tried in the interpreter, with the means to take them back.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::rc::Rc;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::interpreter::Outcome;
use lamma_planner::{GroundAction, Interpreter, WorldState};
use lamma_structure::RobotId;

use super::actions::Step;
use super::declined::{Cause, Declined};

/// A time in a plan, which has three decimals.
pub(super) type Thousandths = i64;

#[derive(Default)]
pub(super) struct Script {
    pub events: Vec<Event>,
    /// In the order in which they were needed.
    pub roles: Vec<Role>,
}

/// One robot of a crew.
pub(super) struct Role {
    pub robot: RobotId,
    /// The robots that could take its steps instead, and itself.
    pub qualified: BTreeSet<RobotId>,
    /// Where it must be.
    pub position: Option<GroundAtom>,
}

/// The start or the end of a step.
#[derive(Clone)]
pub(super) struct Event {
    pub step: Rc<Step>,
    /// The robots that the step occupies.
    pub robots: Vec<RobotId>,
    pub duration: RangeInclusive<Thousandths>,
    /// For an end, the index of its start.
    pub start: Option<usize>,
    /// What it has changed, each with the value before.
    pub changed: BTreeMap<GroundAtom, Value>,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Value {
    Fact(bool),
    Number(Option<f64>),
}

impl Value {
    fn is_in(self, state: &WorldState, fluent: &GroundAtom) -> bool {
        match self {
            Value::Fact(holds) => state.facts.contains(fluent) == holds,
            Value::Number(value) => state.values.get(fluent).copied() == value,
        }
    }
}

impl Event {
    pub fn action(&self) -> &GroundAction {
        self.start.and(self.step.end.as_ref()).unwrap_or(&self.step.start)
    }
}

impl Script {
    pub(crate) fn role(&self, robot: RobotId) -> Option<&Role> {
        self.roles.iter().find(|role| role.robot == robot)
    }

    pub fn steps(&self) -> impl Iterator<Item = &Step> {
        self.events.iter().filter(|event| event.start.is_none()).map(|event| &*event.step)
    }

    /// The first event that has changed a fact or number.
    pub(crate) fn writer(&self, fluent: &GroundAtom) -> Option<&Event> {
        self.events.iter().find(|event| event.changed.contains_key(fluent))
    }

    /// What differs in `state` from the state before the script, each with the value then.
    pub(crate) fn net_changes(&self, state: &WorldState) -> BTreeMap<&GroundAtom, Value> {
        let mut before = BTreeMap::new();
        for (fluent, value) in self.events.iter().flat_map(|event| &event.changed) {
            before.entry(fluent).or_insert(*value);
        }
        before.retain(|fluent, value| !value.is_in(state, fluent));
        before
    }

    /// Applies an event, and records what it changes.
    pub(crate) fn push(
        &mut self,
        interpreter: &Interpreter,
        state: &mut WorldState,
        event: Event,
    ) -> Result<(), Declined> {
        let mut numbers = BTreeMap::new();
        for effect in &event.action().effects {
            if let Outcome::Assign(_, number, _) = &effect.outcome {
                numbers.insert(number.clone(), Value::Number(state.values.get(number).copied()));
            }
        }
        let change = interpreter.apply(state, event.action());
        let change = change.map_err(|why| Cause::Invalid(why.to_string()).of(event.step.name()))?;
        let mut changed = numbers;
        changed.retain(|number, value| !value.is_in(state, number));
        changed.extend(change.added.into_iter().map(|fact| (fact, Value::Fact(false))));
        changed.extend(change.deleted.into_iter().map(|fact| (fact, Value::Fact(true))));
        self.events.push(Event { changed, ..event });
        Ok(())
    }

    /// Takes back all but the first `length` events.
    pub(crate) fn truncate(&mut self, length: usize, state: &mut WorldState) {
        for (fluent, value) in self.events.drain(length..).rev().flat_map(|event| event.changed) {
            match value {
                Value::Fact(true) => drop(state.facts.insert(fluent)),
                Value::Fact(false) => drop(state.facts.remove(&fluent)),
                Value::Number(Some(value)) => drop(state.values.insert(fluent, value)),
                Value::Number(None) => drop(state.values.remove(&fluent)),
            }
        }
    }
}
