//! What steps read and write.

use lamma_pddl::ast::{AssignOp, GroundAtom};
use lamma_planner::interpreter::{GroundExpr, Outcome};
use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundCondition, WorldState};

use super::model::Model;
use super::numbering::AtomId;
pub(crate) use super::resource::{Accesses, Mode, Resource};

/// What identifies an atom in [`Accesses`]. Numbers are faster, but only names give an order that may matter.
pub(crate) trait Key: Ord {
    fn of(model: &Model, atom: &GroundAtom) -> Self;
}

impl Key for GroundAtom {
    fn of(_: &Model, atom: &GroundAtom) -> Self {
        atom.clone()
    }
}

impl Key for AtomId {
    fn of(model: &Model, atom: &GroundAtom) -> Self {
        model.numbering.number(atom)
    }
}

/// The same accesses, with numbered atoms.
pub(crate) fn numbered(model: &Model, accesses: &Accesses) -> Vec<(Resource<AtomId>, Mode)> {
    let numbered = |resource: &Resource| match resource {
        Resource::Atom(atom) => Resource::Atom(model.numbering.number(atom)),
        Resource::Robot(member) => Resource::Robot(*member),
        Resource::Derived => Resource::Derived,
    };
    accesses.iter().map(|(resource, mode)| (numbered(resource), *mode)).collect()
}

/// The members that a step keeps busy. One of the equipment keeps none until it has its channel.
pub(crate) fn occupied<A: Key>(model: &Model, step: &TeamStep) -> Accesses<A> {
    let (team, act) = (&model.team, &step.action.act);
    let partners = model.members_in(team.participants(act)).filter(|_| model.partners_are_busy);
    let actor = (team.is_channel(step.agent) || !team.is_equipment_action(&act.action)).then_some(step.agent);
    let mut all = Accesses::new();
    all.extend(partners.chain(actor).map(|member| (Resource::Robot(member), Mode::Exclusive)));
    all
}

/// What a step relies on and really changes when it is done in this state.
pub(crate) fn accesses<A: Key>(model: &Model, state: &WorldState, step: &TeamStep) -> Accesses<A> {
    let (action, mut all) = (&step.action, occupied(model, step));
    reads(model, &action.precondition, Some(state), &mut all);
    reads_number(model, &action.duration, &mut all);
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
pub(crate) fn writes<A: Key>(model: &Model, outcome: &Outcome, into: &mut Accesses<A>) {
    let (atom, mode) = match outcome {
        Outcome::Literal(literal) => (&literal.atom, if literal.holds { Mode::Add } else { Mode::Delete }),
        Outcome::Assign(op, function, value) => {
            reads_number(model, value, into);
            let shifts = matches!(op, AssignOp::Increase | AssignOp::Decrease);
            (function, if shifts { Mode::Shift } else { Mode::Exclusive })
        }
    };
    into.insert((Resource::Atom(A::of(model, atom)), mode));
    if model.premises.contains(&atom.predicate) {
        into.insert((Resource::Derived, Mode::Shift));
    }
}

/// Adds what a condition reads. Of a disjunction that holds in `state`, one true part is enough.
pub(crate) fn reads<A: Key>(
    model: &Model,
    condition: &GroundCondition,
    state: Option<&WorldState>,
    into: &mut Accesses<A>,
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
                if derived { Resource::Derived } else { Resource::Atom(A::of(model, &literal.atom)) },
                Mode::Read,
            ));
        }
        GroundCondition::Compare(_, left, right) => {
            [left, right].iter().for_each(|e| reads_number(model, e, into))
        }
    }
}

pub(crate) fn reads_number<A: Key>(model: &Model, expression: &GroundExpr, into: &mut Accesses<A>) {
    match expression {
        GroundExpr::Number(_) => {}
        GroundExpr::Value(function) => {
            into.insert((Resource::Atom(A::of(model, function)), Mode::Read));
        }
        GroundExpr::Operation(_, operands) => {
            operands.iter().for_each(|operand| reads_number(model, operand, into))
        }
    }
}

/// The facts and numbers that are read.
pub(crate) fn read<'a, A: 'a>(
    accesses: impl IntoIterator<Item = &'a (Resource<A>, Mode)>,
) -> impl Iterator<Item = &'a Resource<A>> {
    accesses.into_iter().filter(|(_, mode)| *mode == Mode::Read).map(|(resource, _)| resource)
}

/// The facts and numbers that are written.
pub(crate) fn written<'a, A: 'a>(
    accesses: impl IntoIterator<Item = &'a (Resource<A>, Mode)>,
) -> impl Iterator<Item = &'a Resource<A>> {
    let writes =
        accesses.into_iter().filter(|(r, mode)| *mode != Mode::Read && !matches!(r, Resource::Robot(_)));
    writes.map(|(resource, _)| resource)
}
