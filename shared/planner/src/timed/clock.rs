//! Time in plans: whole thousandths, so that three decimals write it exactly.

/// The time between two happenings of which one depends on the other, and the validator's default tolerance.
pub const SEPARATION: f64 = 0.001;

/// Thousandths of the unit of time.
pub(super) type Ticks = i64;

/// No action lasts longer. Sums of thousands of these do not overflow.
pub(super) const FOREVER: Ticks = 1 << 50;

pub(super) fn ticks(time: f64) -> Ticks {
    ((time * 1e3).round() as Ticks).clamp(-FOREVER, FOREVER)
}

/// Rounds up, so that charging for this long reaches the level that the duration was computed for.
pub(super) fn ticks_above(time: f64) -> Ticks {
    ticks(time + 0.000_499_999)
}

/// Rounds down, so that charging for this long does not pass that level.
pub(super) fn ticks_below(time: f64) -> Ticks {
    ticks(time - 0.000_499_999)
}

pub(super) fn seconds(ticks: Ticks) -> f64 {
    ticks as f64 / 1e3
}
