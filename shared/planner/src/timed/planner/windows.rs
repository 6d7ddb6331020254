//! Time windows: when a literal that only timed literals change is true.

use crate::timed::clock::{FOREVER, Ticks};

/// When during an action a condition must hold.
#[derive(Clone, Copy, Debug)]
pub(super) enum Span {
    Start,
    OverAll,
    End,
}

/// A condition of an action that holds only at certain times.
#[derive(Clone, Debug)]
pub(super) struct Window {
    span: Span,
    /// When it becomes true and false again, ascending.
    intervals: Vec<(Ticks, Ticks)>,
}

impl Window {
    /// From the condition's truth at first and after each change.
    pub fn new(span: Span, initially: bool, changes: impl Iterator<Item = (Ticks, bool)>) -> Window {
        let mut open = initially.then_some(-FOREVER);
        let mut intervals = Vec::new();
        for (time, holds) in changes.chain([(FOREVER, false)]) {
            if holds && open.is_some() && matches!(span, Span::OverAll) {
                continue;
            }
            intervals.extend(open.map(|from| (from, time)));
            open = holds.then_some(time);
        }
        Window { span, intervals }
    }

    /// The first possible start from `start` on, or by how much the last interval is missed.
    fn fit(&self, start: Ticks, length: Ticks) -> Result<Ticks, Ticks> {
        let (first, last) = match self.span {
            Span::Start => (-1, 1),
            Span::OverAll => (0, length),
            Span::End => (length - 1, length + 1),
        };
        let mut missed = FOREVER >> 12;
        for &(from, until) in &self.intervals {
            let start = start.max(from - first);
            missed = start + last - until;
            if missed <= 0 {
                return Ok(start);
            }
        }
        Err(missed)
    }
}

/// The first start within all windows that can still be met, and the total lateness for the others.
#[inline]
pub(super) fn fit(windows: &[Window], mut start: Ticks, length: Ticks) -> (Ticks, Ticks) {
    loop {
        let (before, mut late) = (start, 0);
        for window in windows {
            match window.fit(start, length) {
                Ok(time) => start = time,
                Err(missed) => late += missed,
            }
        }
        if start == before {
            return (start, late);
        }
    }
}
