//! The length of a tick, which follows the world's own times so that plans do not depend on their unit.

use std::cell::LazyCell;

use lamma_pddl::Timing;
use lamma_pddl::ast::{ArithmeticOp, Domain, NumericExpr};
use lamma_planner::WorldState;

/// A point in time or a duration, in ticks.
pub type Time = i64;
/// Ticks in the greatest common divisor of a world's times, and in one unit of time at most.
pub const TICKS: f64 = 1000.0;
/// The most ticks of a move. A thousand such moves fit into the 32 bits of a way.
const LONGEST_STEP: f64 = 4e6;
/// The most ticks of any other step, beyond which it counts like a move.
const LONGEST_WORK: f64 = 1e11;
/// Longer times are cut to this, so that sums of them do not overflow.
const MOST_TICKS: f64 = 1e15;
/// How many values of each operand of a sum or product are combined.
const SAMPLE: usize = 32;

/// Converts between a world's units of time and ticks. Dependent steps of a temporal plan count as one tick apart.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Clock {
    /// The units of time in [`TICKS`] ticks; at least 1.
    scale: f64,
}

impl Default for Clock {
    fn default() -> Self {
        Clock { scale: 1.0 }
    }
}

impl Clock {
    /// The clock for a domain's durations, with the numbers of this state, for its timed literals, and for deadlines.
    pub fn of(domain: &Domain, timing: &Timing, state: &WorldState, deadlines: &[f64]) -> Clock {
        // In a temporal domain, an action without a duration takes no time. In any other it takes one unit.
        let default = if timing.is_empty() { 1.0 } else { 0.0 };
        let mut points = Vec::from_iter(timing.literals.iter().map(|literal| literal.time));
        points.extend(deadlines);
        let (roles, mut durations) = (LazyCell::new(|| lamma_roles::Roles::of(domain)), Vec::new());
        for action in &domain.actions {
            for duration in action.duration.as_ref().map_or(vec![default], |it| values(it, state)) {
                // Long work must not lengthen the tick, which stands for the gap between steps too.
                let is_long_work = (LONGEST_STEP..LONGEST_WORK).contains(&(duration * TICKS))
                    && !roles.moves().contains(&action.name);
                if is_long_work { points.push(duration) } else { durations.push(duration) }
            }
        }
        Clock::for_times(durations.into_iter(), points.into_iter())
    }

    /// The clock for steps of these durations, and for these points in time.
    pub fn for_times(durations: impl Iterator<Item = f64>, points: impl Iterator<Item = f64>) -> Clock {
        let thousandths = |time: f64| (time * TICKS).round() as u64;
        let mut divisor = points.map(thousandths).fold(0, gcd);
        let mut durations =
            Vec::from_iter(durations.filter(|duration| duration.is_finite() && *duration > 0.0));
        divisor = durations.iter().copied().map(thousandths).fold(divisor, gcd);
        let mut scale = (divisor as f64 / TICKS).max(1.0);
        let longest = durations.iter().copied().fold(0.0, f64::max);
        if longest / scale * TICKS > LONGEST_STEP {
            // One huge duration may stand for "no way", and must not make all the others look alike.
            durations.sort_by(f64::total_cmp);
            durations.dedup();
            let median = durations[(durations.len() - 1) / 2];
            while longest / scale * TICKS > LONGEST_STEP && median >= 10.0 * scale {
                scale *= 10.0;
            }
        }
        Clock { scale }
    }

    /// A time in ticks, not rounded.
    pub(crate) fn exact_ticks(self, units: f64) -> f64 {
        units / self.scale * TICKS
    }

    /// A time in whole ticks.
    pub fn ticks(self, units: f64) -> Time {
        self.exact_ticks(units).round().min(MOST_TICKS) as Time
    }

    /// Ticks in the world's units of time.
    pub fn units(self, ticks: Time) -> f64 {
        ticks as f64 * self.scale / TICKS
    }
}

fn gcd(a: u64, b: u64) -> u64 {
    if b == 0 { a } else { gcd(b, a % b) }
}

/// The values that an expression may have for any arguments. Of sums and products it is a sample.
fn values(expression: &NumericExpr, state: &WorldState) -> Vec<f64> {
    match expression {
        NumericExpr::Number(number) => vec![number.value()],
        NumericExpr::Function(term) => {
            let own = state.values.iter().filter(|(function, _)| function.predicate == term.function);
            own.map(|(_, value)| *value).collect()
        }
        NumericExpr::Operation(op, operands) => {
            let apply = |left: f64, right: f64| match op {
                ArithmeticOp::Add => left + right,
                ArithmeticOp::Subtract => left - right,
                ArithmeticOp::Multiply => left * right,
                ArithmeticOp::Divide => left / right,
            };
            let combine = |left: Vec<f64>, right: Vec<f64>| {
                sample(left.iter().flat_map(|&a| right.iter().map(move |&b| apply(a, b))).collect())
            };
            operands.iter().map(|operand| sample(values(operand, state))).reduce(combine).unwrap_or_default()
        }
    }
}

/// The least distinct values, and the greatest.
fn sample(mut values: Vec<f64>) -> Vec<f64> {
    values.retain(|value| value.is_finite());
    values.sort_by(f64::total_cmp);
    values.dedup();
    if values.len() > SAMPLE {
        values.drain(SAMPLE - 1..values.len() - 1);
    }
    values
}

#[cfg(test)]
mod tests {
    use super::*;

    fn clock(durations: &[f64], points: &[f64]) -> Clock {
        Clock::for_times(durations.iter().copied(), points.iter().copied())
    }

    #[test]
    fn a_duration_has_the_same_ticks_in_any_unit() {
        for factor in [1.0, 60.0, 100_000.0] {
            assert_eq!(clock(&[2.0 * factor, 3.0 * factor], &[]).ticks(3.0 * factor), 3_000);
        }
    }

    #[test]
    fn a_tight_window_keeps_the_ticks_short() {
        assert_eq!(clock(&[100.0], &[300.0]).units(1), 0.1);
        assert_eq!(clock(&[100.0], &[300.01]).units(1), 0.001);
    }

    #[test]
    fn one_huge_duration_leaves_the_others_their_ticks() {
        assert_eq!(clock(&[2.0, 3.0, 1e9, 1e9, 1e9], &[]).ticks(3.0), 3_000);
    }

    #[test]
    fn long_steps_without_a_common_divisor_fit_into_the_horizon() {
        let clock = clock(&[1_000_003.0, 86_400_001.0], &[]);
        assert!((400_000..=4_000_000).contains(&clock.ticks(86_400_001.0)));
    }
}
