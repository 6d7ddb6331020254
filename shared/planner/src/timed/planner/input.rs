//! The task as every part of the temporal planner sees it.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Domain, Problem};
use lamma_pddl::{Name, TimedLiteral, Timing};

use super::syntax::{as_literal, written};
use crate::ground::GroundError;
use crate::interpreter::{InterpretError, MAX_PARTS, WorldState};
use crate::timed::action::{TimedInterpreter, symbols};
use crate::timed::schedule::Constraints;

pub(super) struct Input<'a> {
    pub domain: &'a Domain,
    pub problem: &'a Problem,
    pub timing: &'a Timing,
    pub constraints: Constraints<'a>,
    pub now: f64,
    pub timed: TimedInterpreter,
    pub state: WorldState,
    /// Predicates that only timed literals change and that are only read as conjuncts. They are left out of the
    /// search states and become time windows.
    pub windowed: BTreeSet<Name>,
}

impl<'a> Input<'a> {
    pub fn new(
        domain: &'a Domain,
        problem: &'a Problem,
        timing: &'a Timing,
        constraints: Constraints<'a>,
        now: f64,
    ) -> Result<Self, InterpretError> {
        let timed = TimedInterpreter::new(domain, &problem.objects, timing)?;
        let state = timed.interpreter().initial(&problem.init)?;
        let pending = &timed.literals()[timed.first_pending(now)..];
        let mut windowed: BTreeSet<Name> =
            pending.iter().map(|literal| literal.atom.predicate.clone()).collect();
        let conditions = domain.actions.iter().map(|action| &action.precondition).chain([&problem.goal]);
        let nested = conditions.flat_map(|whole| whole.conjuncts()).filter(|part| as_literal(part).is_none());
        let of_effects = domain.actions.iter().flat_map(|action| action.effect.conditions());
        for name in nested.chain(of_effects).flat_map(symbols).chain(&timed.premises).chain(&written(domain))
        {
            windowed.remove(name);
        }
        Ok(Input { domain, problem, timing, constraints, now, timed, state, windowed })
    }

    /// The timed literals that are still to come, sorted by time.
    pub(crate) fn literals(&self) -> &[TimedLiteral] {
        &self.timed.literals()[self.timed.first_pending(self.now)..]
    }
}

pub(super) fn interpreter_error(error: InterpretError) -> GroundError {
    match error {
        InterpretError::TooLarge => {
            GroundError::TooLarge { what: "parts of one condition or action", limit: MAX_PARTS as u64 }
        }
        other => GroundError::Malformed(other.to_string()),
    }
}
