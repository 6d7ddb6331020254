//! The units of the search. They follow the task's own durations and costs, so that its choices do not depend on whether
//! time is given in hours or in milliseconds.

use super::Grounder;
use crate::task::Task;
use crate::value::{NEVER, Ticks};

/// The least time between dependent happenings of a temporal plan.
pub(crate) const SEPARATION: f64 = 0.001;
/// The ticks of the shortest kind of step.
const RESOLUTION: f64 = 1_000.0;
/// Under a metric without time, a step's cost weighs so many times its duration.
const COST_OVER_TIME: f64 = 100.0;
/// Times and costs are cut off here, so that their sums stay far below `NEVER`.
const LARGEST: Ticks = NEVER >> 22;
/// How many instances of each action are looked at.
const SAMPLES: usize = 16;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Scale {
    /// Otherwise each step takes one tick, and is a single happening.
    pub is_temporal: bool,
    /// In the domain's unit of time.
    tick: f64,
    /// The ticks of makespan that weigh as much as one unit of the objective.
    ticks_per_cost: f64,
}

impl Scale {
    /// The scale of printed plans.
    pub(crate) fn exact(is_temporal: bool) -> Self {
        Scale { is_temporal, tick: if is_temporal { SEPARATION } else { 1.0 }, ticks_per_cost: 0.0 }
    }

    /// Rounded up, so that a plan only gains when it gets its exact times.
    pub(crate) fn ticks(self, time: f64) -> Ticks {
        ((time / self.tick - 1e-6).ceil() as Ticks).min(LARGEST)
    }

    /// The last tick that is not after this time.
    pub(crate) fn tick_before(self, time: f64) -> Ticks {
        ((time / self.tick + 1e-6).floor() as Ticks).min(LARGEST)
    }

    pub fn time(self, ticks: Ticks) -> f64 {
        (ticks as f64 * self.tick / SEPARATION).round() / SEPARATION.recip()
    }

    pub(crate) fn cost(self, amount: f64) -> Ticks {
        ((amount * self.ticks_per_cost).round() as Ticks).clamp(0, LARGEST)
    }
}

impl Grounder {
    pub(super) fn choose_scale(&mut self, task: &Task) -> Scale {
        let mut scale = self.scale;
        let mut shortest = f64::INFINITY;
        let mut total_time = 0.0;
        let mut total_cost = 0.0;
        for schema in self.schemas.ids() {
            let samples = self.instances(schema, SAMPLES);
            let time: f64 = samples.iter().map(|operator| operator.time).sum();
            if time > 0.0 {
                shortest = shortest.min(time / samples.len() as f64);
            }
            total_time += if scale.is_temporal { time } else { samples.len() as f64 };
            total_cost += samples.iter().map(|operator| operator.price).sum::<f64>();
        }
        if scale.is_temporal && shortest.is_finite() {
            scale.tick = SEPARATION.max(shortest / RESOLUTION);
        }
        let total_ticks = (total_time / scale.tick).max(1.0);
        let penalties = task.goals.iter().filter_map(|goal| goal.penalty).filter(|penalty| *penalty > 0.0);
        scale.ticks_per_cost = if task.prices.time > 0.0 {
            (task.prices.time * scale.tick).recip()
        } else if total_cost > 0.0 {
            COST_OVER_TIME * total_ticks / total_cost
        } else {
            COST_OVER_TIME * total_ticks / penalties.fold(f64::MAX, f64::min)
        };
        scale
    }
}
