//! The place of a step in a temporal plan.

use serde::{Deserialize, Serialize};

/// A point or span of logical time, in millionths of the domain's unit, so that sums and comparisons are exact.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Time(i64);

impl Time {
    /// Later than all other times. Adding to it changes nothing.
    pub const NEVER: Time = Time(i64::MAX);

    /// The nearest time to so many units.
    pub fn from_units(units: f64) -> Time {
        Time((units * 1e6).round() as i64)
    }

    /// In the domain's unit.
    pub fn units(self) -> f64 {
        self.0 as f64 / 1e6
    }
}

/// Rounds logical times for a text. In seconds, the thousandths that separate dependent steps say nothing.
#[derive(Clone, Copy, Debug, Default)]
pub struct Rounding {
    /// Whether the unit of time is the second.
    pub is_in_seconds: bool,
}

impl Rounding {
    fn parts_per_unit(self) -> f64 {
        if self.is_in_seconds { 10.0 } else { 1e3 }
    }

    /// The nearest time that a text shows.
    pub fn time(self, time: f64) -> f64 {
        (time * self.parts_per_unit()).round() / self.parts_per_unit()
    }

    /// Rounded down, so that a lower bound stays one.
    pub fn bound(self, bound: f64) -> f64 {
        (bound * self.parts_per_unit() + 1e-6).floor() / self.parts_per_unit()
    }
}

impl std::ops::Add for Time {
    type Output = Time;

    fn add(self, other: Time) -> Time {
        Time(self.0.saturating_add(other.0))
    }
}

impl std::ops::Sub for Time {
    type Output = Time;

    fn sub(self, other: Time) -> Time {
        Time(self.0.saturating_sub(other.0))
    }
}

/// When a step begins and how long it takes.
///
/// `rank` and `next` let the arbiter advance its clock without knowing the plan: no step can still arrive for an
/// earlier time (the lookahead of conservative discrete-event simulation).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Slot {
    /// How many steps of the team begin before it in this epoch.
    pub rank: u32,
    /// When it begins, on the clock of the run.
    pub start: Time,
    /// How long it takes; zero for an instantaneous action.
    pub duration: Time,
    /// When the step of the next rank begins, if there is one.
    pub next: Option<Time>,
    /// The robot's next step begins while this or an earlier one of its steps is running.
    pub overlapped: bool,
    /// What its steps wait for keeps the whole plan valid, however long they really take.
    pub flexible: bool,
}
