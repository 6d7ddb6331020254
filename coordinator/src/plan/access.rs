//! What steps read and write, and the precedence that follows from it, in time linear in the plan.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{AssignOp, GroundAtom};
use lamma_planner::interpreter::{GroundExpr, Outcome};
use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundCondition, WorldState};

use super::model::Model;

/// What steps can contend for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Resource {
    /// A fact or a number.
    Atom(GroundAtom),
    Robot(usize),
    /// All derived facts together.
    Derived,
}

/// How a step uses a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Mode {
    Read,
    Add,
    Delete,
    /// Increases and decreases commute.
    Shift,
    Exclusive,
}

impl Mode {
    pub const ALL: [Mode; 5] = [Mode::Read, Mode::Add, Mode::Delete, Mode::Shift, Mode::Exclusive];

    pub fn conflicts(self, other: Mode) -> bool {
        self != other || self == Mode::Exclusive
    }
}

pub(crate) type Accesses = BTreeSet<(Resource, Mode)>;

/// Which accesses count.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Extent {
    /// What the step relies on and really changes: for estimates and explanations.
    Causal,
    /// Also what would matter in another order: safe to execute by.
    Complete,
}

/// What a step accesses when it is done in this state.
pub(crate) fn accesses(model: &Model, state: &WorldState, step: &TeamStep, extent: Extent) -> Accesses {
    let action = &step.action;
    let mut all = Accesses::from([(Resource::Robot(step.agent), Mode::Exclusive)]);
    if model.partners_are_busy {
        all.extend(model.members_in(&action.act.args).map(|m| (Resource::Robot(m), Mode::Exclusive)));
    }
    reads(model, &action.precondition, Some(state), &mut all);
    reads_number(&action.duration, &mut all);
    for effect in &action.effects {
        let fires = effect.condition.is_true() || model.interpreter.holds(state, &effect.condition);
        if extent == Extent::Complete {
            reads(model, &effect.condition, None, &mut all);
        }
        let (atom, mode) = match &effect.outcome {
            _ if !fires => continue,
            Outcome::Literal(l) if extent == Extent::Causal && state.facts.contains(&l.atom) == l.holds => {
                continue;
            }
            Outcome::Literal(l) => (&l.atom, if l.holds { Mode::Add } else { Mode::Delete }),
            Outcome::Assign(op, function, value) => {
                reads_number(value, &mut all);
                let shifts = matches!(op, AssignOp::Increase | AssignOp::Decrease);
                (function, if shifts { Mode::Shift } else { Mode::Exclusive })
            }
        };
        reads(model, &effect.condition, Some(state), &mut all);
        all.insert((Resource::Atom(atom.clone()), mode));
        if model.premises.contains(&atom.predicate) {
            all.insert((Resource::Derived, Mode::Shift));
        }
    }
    all
}

/// Adds what a condition reads. Of a disjunction that holds in `state`, one true part is enough.
pub(crate) fn reads(
    model: &Model,
    condition: &GroundCondition,
    state: Option<&WorldState>,
    into: &mut Accesses,
) {
    match condition {
        GroundCondition::And(parts) => parts.iter().for_each(|part| reads(model, part, state, into)),
        GroundCondition::Or(parts) => {
            let holding =
                state.and_then(|state| parts.iter().find(|part| model.interpreter.holds(state, part)));
            let parts = holding.map_or(&parts[..], std::slice::from_ref);
            parts.iter().for_each(|part| reads(model, part, state, into));
        }
        GroundCondition::Literal(literal) => {
            let derived = model.derived.contains(&literal.atom.predicate);
            into.insert((
                if derived { Resource::Derived } else { Resource::Atom(literal.atom.clone()) },
                Mode::Read,
            ));
        }
        GroundCondition::Compare(_, left, right) => [left, right].iter().for_each(|e| reads_number(e, into)),
    }
}

fn reads_number(expression: &GroundExpr, into: &mut Accesses) {
    match expression {
        GroundExpr::Number(_) => {}
        GroundExpr::Value(function) => drop(into.insert((Resource::Atom(function.clone()), Mode::Read))),
        GroundExpr::Operation(_, operands) => operands.iter().for_each(|operand| reads_number(operand, into)),
    }
}

/// The facts and numbers that are read.
pub(crate) fn read(accesses: &Accesses) -> impl Iterator<Item = &Resource> {
    accesses.iter().filter(|(_, mode)| *mode == Mode::Read).map(|(resource, _)| resource)
}

/// The facts and numbers that are written.
pub(crate) fn written(accesses: &Accesses) -> impl Iterator<Item = &Resource> {
    let writes = accesses.iter().filter(|(r, mode)| *mode != Mode::Read && !matches!(r, Resource::Robot(_)));
    writes.map(|(resource, _)| resource)
}

/// The steps that last used one resource in one way, and those before them: the last of each robot.
#[derive(Default)]
struct Users {
    mode: Option<Mode>,
    current: BTreeMap<usize, usize>,
    previous: BTreeMap<usize, usize>,
}

/// For each step of a valid plan, the earlier steps that it conflicts with.
pub(crate) fn precedence(
    model: &Model,
    start: &WorldState,
    steps: &[TeamStep],
    extent: Extent,
) -> Vec<BTreeSet<usize>> {
    let mut state = start.clone();
    let mut users: BTreeMap<Resource, Users> = BTreeMap::new();
    let before = |(at, step): (usize, &TeamStep)| {
        let mut before = BTreeSet::new();
        for (resource, mode) in accesses(model, &state, step, extent) {
            let users = users.entry(resource).or_default();
            if users.mode.replace(mode).is_some_and(|last| last.conflicts(mode)) {
                users.previous = std::mem::take(&mut users.current);
            }
            before.extend(users.previous.values().filter(|&&earlier| earlier != at));
            users.current.insert(step.agent, at);
        }
        let _ = model.interpreter.apply(&mut state, &step.action);
        before
    };
    steps.iter().enumerate().map(before).collect()
}
