//! What steps read and write.

use lamma_pddl::ast::AssignOp;
use lamma_planner::interpreter::{GroundExpr, Outcome};
use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundCondition, WorldState};

use super::model::Model;
pub(crate) use super::resource::{Accesses, Mode, Resource};

/// The members that a step keeps busy. One of the equipment keeps none until it has its channel.
pub(crate) fn occupied(model: &Model, step: &TeamStep) -> Accesses {
    let (team, act) = (&model.team, &step.action.act);
    let partners = model.members_in(team.participants(act)).filter(|_| model.partners_are_busy);
    let actor = (team.is_channel(step.agent) || !team.is_equipment_action(&act.action)).then_some(step.agent);
    partners.chain(actor).map(|member| (Resource::Robot(member), Mode::Exclusive)).collect()
}

/// What a step relies on and really changes when it is done in this state.
pub(crate) fn accesses(model: &Model, state: &WorldState, step: &TeamStep) -> Accesses {
    let (action, mut all) = (&step.action, occupied(model, step));
    reads(model, &action.precondition, Some(state), &mut all);
    reads_number(&action.duration, &mut all);
    for effect in &action.effects {
        let is_idle =
            matches!(&effect.outcome, Outcome::Literal(l) if state.facts.contains(&l.atom) == l.holds);
        if !is_idle && (effect.condition.is_true() || model.interpreter.holds(state, &effect.condition)) {
            reads(model, &effect.condition, Some(state), &mut all);
            writes(model, &effect.outcome, &mut all);
        }
    }
    all
}

/// Adds what an effect writes, and the numbers that it reads for that.
pub(crate) fn writes(model: &Model, outcome: &Outcome, into: &mut Accesses) {
    let (atom, mode) = match outcome {
        Outcome::Literal(literal) => (&literal.atom, if literal.holds { Mode::Add } else { Mode::Delete }),
        Outcome::Assign(op, function, value) => {
            reads_number(value, into);
            let shifts = matches!(op, AssignOp::Increase | AssignOp::Decrease);
            (function, if shifts { Mode::Shift } else { Mode::Exclusive })
        }
    };
    into.insert((Resource::Atom(atom.clone()), mode));
    if model.premises.contains(&atom.predicate) {
        into.insert((Resource::Derived, Mode::Shift));
    }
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

pub(crate) fn reads_number(expression: &GroundExpr, into: &mut Accesses) {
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
