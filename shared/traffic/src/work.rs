//! A budget counted in work, so that results do not depend on the machine.

use std::cell::Cell;

/// Units of work between two polls for cancellation.
const POLL_INTERVAL: u64 = 10_000;

/// One unit takes about 100 ns.
pub(crate) struct Work<'a> {
    spent: Cell<u64>,
    limit: Cell<u64>,
    next_poll: Cell<u64>,
    was_cancelled: Cell<bool>,
    cancelled: &'a dyn Fn() -> bool,
}

impl<'a> Work<'a> {
    pub fn new(cancelled: &'a dyn Fn() -> bool) -> Self {
        Work {
            spent: Cell::new(0),
            limit: Cell::new(u64::MAX),
            next_poll: Cell::new(POLL_INTERVAL),
            was_cancelled: Cell::new(cancelled()),
            cancelled,
        }
    }

    /// Replaces what is left of the budget.
    pub(crate) fn allow(&self, units: u64) {
        self.limit.set(self.spent().saturating_add(units));
    }

    pub(crate) fn spend(&self, units: usize) {
        self.spent.set(self.spent() + units as u64);
        if self.spent() >= self.next_poll.get() {
            self.next_poll.set(self.spent() + POLL_INTERVAL);
            self.was_cancelled.set(self.was_cancelled() || (self.cancelled)());
        }
    }

    pub(crate) fn spent(&self) -> u64 {
        self.spent.get()
    }

    pub(crate) fn is_over(&self) -> bool {
        self.was_cancelled() || self.spent() >= self.limit.get()
    }

    pub(crate) fn was_cancelled(&self) -> bool {
        self.was_cancelled.get()
    }
}
