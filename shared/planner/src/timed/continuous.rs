//! Linear continuous change between two happenings.

use std::collections::BTreeMap;

use lamma_pddl::ast::{AssignOp, Comparison, GroundAtom};
use lamma_pddl::durative::{DURATION, ELAPSED};

use super::action::{TimedAction, TimedInterpreter, with_value};
use crate::interpreter::{Change, GroundCondition, Outcome, Unmet, Violation, WorldState};

/// For each changing number, its value at the start of the interval and its change over it.
#[derive(Default)]
struct Trajectory(BTreeMap<GroundAtom, (f64, f64)>);

impl Trajectory {
    fn add(&mut self, state: &WorldState, action: &TimedAction) -> Result<(), Unmet> {
        for effect in action.during.iter().flat_map(|during| &during.effects) {
            let Outcome::Assign(op, target, value) = &effect.outcome else { continue };
            let before = *state.values.get(target).ok_or_else(|| Unmet::Undefined(target.clone()))?;
            let sign = if *op == AssignOp::Decrease { -1.0 } else { 1.0 };
            self.0.entry(target.clone()).or_insert((before, 0.0)).1 += sign * value.value(&state.values)?;
        }
        Ok(())
    }

    fn at(&self, fraction: f64) -> impl Iterator<Item = (GroundAtom, f64)> {
        self.0.iter().map(move |(target, (before, change))| (target.clone(), before + fraction * change))
    }
}

impl TimedInterpreter {
    /// Lets `elapsed` time pass while these actions run, each given with its duration. Their continuous effects are
    /// applied and, if there are any, their invariants checked on the open interval. The error has the index of an
    /// action; the state is then unchanged.
    pub fn advance(
        &self,
        state: &mut WorldState,
        running: &[(&TimedAction, f64)],
        elapsed: f64,
    ) -> Result<Change, (usize, Violation)> {
        let mut trajectory = Trajectory::default();
        for (index, &(action, duration)) in running.iter().enumerate().filter(|(_, (a, _))| a.is_continuous())
        {
            let add = |state: &mut WorldState| {
                with_value(state, ELAPSED, elapsed, |state| trajectory.add(state, action))
            };
            with_value(state, DURATION, duration, add)
                .map_err(|unmet| (index, Violation { act: action.act().clone(), unmet: vec![unmet] }))?;
        }
        if trajectory.0.is_empty() || elapsed <= 0.0 {
            return Ok(Change::default());
        }
        for fraction in critical_points(state, running, &trajectory) {
            state.values.extend(trajectory.at(fraction));
            for (index, (action, _)) in running.iter().enumerate() {
                if let Err(violation) = self.invariant(state, action) {
                    state.values.extend(trajectory.at(0.0));
                    return Err((index, violation));
                }
            }
        }
        state.values.extend(trajectory.at(1.0));
        Ok(Change { values: trajectory.at(1.0).collect(), ..Change::default() })
    }
}

/// A linear comparison changes its truth only where its sides cross, so the crossings and one point between each two
/// decide every invariant.
fn critical_points(
    state: &mut WorldState,
    running: &[(&TimedAction, f64)],
    trajectory: &Trajectory,
) -> Vec<f64> {
    let [first, last] = [0.0, 1.0].map(|fraction| {
        state.values.extend(trajectory.at(fraction));
        let mut all = Vec::new();
        for during in running.iter().filter_map(|(action, _)| action.during.as_ref()) {
            differences(&during.precondition, state, &mut all);
        }
        all
    });
    let crossing = first.iter().zip(&last).filter(|(a, b)| *a * *b < 0.0);
    let mut points: Vec<f64> = crossing.map(|(a, b)| a / (a - b)).chain([0.0, 1.0]).collect();
    points.sort_by(f64::total_cmp);
    points.dedup();
    points.windows(2).flat_map(|pair| [pair[0], pair[0].midpoint(pair[1])]).skip(1).collect()
}

fn differences(condition: &GroundCondition, state: &WorldState, into: &mut Vec<f64>) {
    match condition {
        GroundCondition::And(parts) | GroundCondition::Or(parts) => {
            parts.iter().for_each(|part| differences(part, state, into));
        }
        GroundCondition::Literal(_) => {}
        GroundCondition::Compare(_, left, right) => {
            let [left, right] = [left, right].map(|side| side.value(&state.values).unwrap_or(f64::NAN));
            into.push(if Comparison::Equal.holds(left, right) { 0.0 } else { left - right });
        }
    }
}
