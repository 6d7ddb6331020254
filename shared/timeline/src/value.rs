//! Facts and numbers alike: a fact has the value 0 or 1.

use lamma_pddl::ast::Comparison;

/// Time in the search's own unit. Dependent happenings are at least one tick apart.
pub(crate) type Ticks = i64;

/// Later than any step, and safe to add to.
pub(crate) const NEVER: Ticks = i64::MAX / 64;

/// Decimals have no exact doubles, so values this close are the same.
const SAME: f64 = 1e-9;
/// By so much a value must pass a strict bound.
const STRICT: f64 = 1e-6;

/// The values that a condition allows, both ends included.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Range {
    pub low: f64,
    pub high: f64,
}

impl Range {
    pub const TRUE: Range = Range::exactly(1.0);

    pub(crate) const fn exactly(value: f64) -> Self {
        Range { low: value, high: value }
    }

    /// The values that compare so to the bound.
    pub(crate) fn compared(by: Comparison, bound: f64) -> Self {
        match by {
            Comparison::Less => Range { low: f64::NEG_INFINITY, high: bound - STRICT },
            Comparison::LessEqual => Range { low: f64::NEG_INFINITY, high: bound },
            Comparison::Equal => Range::exactly(bound),
            Comparison::GreaterEqual => Range { low: bound, high: f64::INFINITY },
            Comparison::Greater => Range { low: bound + STRICT, high: f64::INFINITY },
        }
    }

    pub fn contains(self, value: f64) -> bool {
        self.low - SAME <= value && value <= self.high + SAME
    }

    /// Whether a value has to rise to get into the range, or to stay there for longer.
    pub(crate) fn is_above(self, value: f64) -> bool {
        if self.contains(value) { self.low > 0.0 || self.high.is_infinite() } else { value < self.low }
    }

    pub(crate) fn shifted(self, by: f64) -> Self {
        Range { low: self.low + by, high: self.high + by }
    }
}

/// What an effect does to a value.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Change {
    Set(f64),
    Shift(f64),
}

impl Change {
    pub(crate) const ADD: Change = Change::Set(1.0);
    pub const DELETE: Change = Change::Set(0.0);

    pub(crate) fn applied_to(self, value: f64) -> f64 {
        match self {
            Change::Set(new) => new,
            Change::Shift(amount) => value + amount,
        }
    }

    /// Whether two steps may make these changes at the same moment.
    pub(crate) fn commutes_with(self, other: Change) -> bool {
        matches!((self, other), (Change::Shift(_), Change::Shift(_)))
    }
}
