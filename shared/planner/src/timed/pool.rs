//! Numbers that durative actions borrow from: free bays, spare power.
//!
//! A step takes an amount at its start and gives it back at its end. Such steps start in their order, but a later one waits
//! only until there is enough for it, not until all earlier ones have ended.

use std::collections::BTreeMap;

use lamma_pddl::ast::{AssignOp, GroundAtom};
use lamma_pddl::durative::Moment;

use super::action::{TimedAction, TimedInterpreter};
use super::clock::Ticks;
use super::footprint::{Footprint, Release, Target, Use, reads, reads_number};
use crate::interpreter::{GroundAction, GroundCondition, Outcome, WorldState};

/// What one step borrows.
pub(super) struct Loan<'a> {
    pub pool: &'a GroundAtom,
    /// What its start adds to the number.
    amount: f64,
    /// What it requires of the number at its start.
    bounds: Vec<&'a GroundCondition>,
}

/// The steps that have borrowed from one number.
#[derive(Default)]
pub(super) struct Pool {
    /// The end and the amount of those that may still run when the next one starts, by their ends.
    running: Vec<(Ticks, f64)>,
    next_start: Ticks,
    /// For steps that use the number in another way.
    pub release: Release,
}

impl<'a> Loan<'a> {
    /// The first number that an action borrows from and does nothing else with.
    pub fn of(timed: &TimedInterpreter, state: &WorldState, action: &'a TimedAction) -> Option<Self> {
        let (start, end) = (action.half(Moment::Start)?, action.half(Moment::End)?);
        if action.reads_duration || action.is_continuous() || timed.interpreter().has_axioms() {
            return None;
        }
        start.effects.iter().find_map(|effect| {
            let Outcome::Assign(_, pool, _) = &effect.outcome else { return None };
            let amount =
                shift(start, pool, state).filter(|amount| shift(end, pool, state) == Some(-amount))?;
            let (mut bounds, mut others) = (Vec::new(), Footprint::new());
            split(&start.precondition, &mut bounds, &mut others);
            for part in [Some(end), action.during.as_ref()].into_iter().flatten() {
                reads(&part.precondition, Use::Reads, &mut others);
            }
            action.bounds.iter().for_each(|(.., value)| reads_number(value, Use::Reads, &mut others));
            for effect in start.effects.iter().chain(&end.effects) {
                reads(&effect.condition, Use::Reads, &mut others);
                if let Outcome::Assign(.., value) = &effect.outcome {
                    reads_number(value, Use::Reads, &mut others);
                }
            }
            let is_read = others.contains(&(Target::Number(pool.clone()), Use::Reads));
            (!is_read).then_some(Loan { pool, amount, bounds })
        })
    }
}

/// What an action adds to a number, if that is all that it does to it.
fn shift(action: &GroundAction, number: &GroundAtom, state: &WorldState) -> Option<f64> {
    action.effects.iter().try_fold(0.0, |sum, effect| match &effect.outcome {
        Outcome::Assign(op, target, value) if target == number => {
            let value = value.value(&state.values).ok().filter(|_| effect.condition.is_true())?;
            match op {
                AssignOp::Increase => Some(sum + value),
                AssignOp::Decrease => Some(sum - value),
                AssignOp::Assign | AssignOp::ScaleUp | AssignOp::ScaleDown => None,
            }
        }
        Outcome::Assign(..) | Outcome::Literal(_) => Some(sum),
    })
}

/// Collects the comparisons among a condition's conjuncts, and what the rest reads.
fn split<'a>(condition: &'a GroundCondition, bounds: &mut Vec<&'a GroundCondition>, others: &mut Footprint) {
    match condition {
        GroundCondition::And(parts) => parts.iter().for_each(|part| split(part, bounds, others)),
        GroundCondition::Compare(..) => bounds.push(condition),
        GroundCondition::Or(_) | GroundCondition::Literal(_) => reads(condition, Use::Reads, others),
    }
}

impl Pool {
    /// The time from which there is always enough for a loan. In `state` all earlier loans are given back.
    pub(crate) fn earliest(
        &self,
        timed: &TimedInterpreter,
        state: &mut WorldState,
        loan: &Loan<'_>,
    ) -> Ticks {
        let Some(full) = state.values.get(loan.pool).copied() else { return self.next_start };
        let mut value = full;
        let blocking = self.running.iter().rev().find(|(_, amount)| {
            value += amount;
            state.values.insert(loan.pool.clone(), value);
            !loan.bounds.iter().all(|bound| timed.interpreter().holds(state, bound))
        });
        state.values.insert(loan.pool.clone(), full);
        blocking.map_or(0, |(end, _)| end + 1).max(self.next_start)
    }

    /// The first time from `start` on at which no loan ends: a number cannot be read while it changes.
    pub(crate) fn clear_of_ends(&self, start: Ticks) -> Ticks {
        self.running.iter().fold(start, |start, (end, _)| start + Ticks::from(*end == start))
    }

    pub(crate) fn lend(&mut self, loan: &Loan<'_>, start: Ticks, end: Ticks) {
        self.next_start = start + 1;
        self.running.retain(|(other, _)| *other > start);
        self.running.insert(self.running.partition_point(|(other, _)| *other <= end), (end, loan.amount));
        self.release.record(Use::Reads, start);
        self.release.record(Use::Shifts, end);
    }
}

/// By their numbers.
pub(super) type Pools = BTreeMap<GroundAtom, Pool>;
