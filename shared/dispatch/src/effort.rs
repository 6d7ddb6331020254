//! The dispatcher's work, counted and not timed, so that it stays deterministic.
//!
//! The caller answers nobody during a call. So each call has an allowance, and leaves the work beyond it to the next one.

use std::sync::atomic::{AtomicUsize, Ordering};

/// What each kind of work counts for: about its time beside that of one place in a table of distances.
pub(crate) const TABLE_ENTRY: usize = 1;
/// One robot, place or planned step in a pass through many.
pub(crate) const ITEM: usize = 4;
/// The cost of one job for one robot.
pub(crate) const OFFER: usize = 16;
/// A state that the search for a route expands.
pub(crate) const STATE: usize = 32;
/// A visit that the floor tries out.
pub(crate) const TRIAL: usize = 1_024;

/// [`Allowance::PER_CALL`] is for a team of up to so many robots.
const ROBOTS_PER_ALLOWANCE: usize = 1_000;

/// What is left to one call. With more, a large team needs fewer calls, and its caller answers requests later.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Allowance {
    pub matching: usize,
    pub routing: usize,
    /// How many steps may be committed. The floor judges each, and after a new epoch every robot needs several.
    pub steps: usize,
}

impl Allowance {
    pub(crate) const PER_CALL: Allowance =
        Allowance { matching: 30_000 * STATE, routing: 55_000 * STATE, steps: 1_536 };

    /// Each call also goes through the whole team. So a larger team gets more in each, and needs no more calls for a step
    /// of all its robots.
    pub(crate) fn of_team(robots: usize) -> Allowance {
        let (Allowance { matching, routing, steps }, factor) =
            (Allowance::PER_CALL, robots.div_ceil(ROBOTS_PER_ALLOWANCE).max(1));
        Allowance { matching: factor * matching, routing: factor * routing, steps: factor * steps }
    }

    pub(crate) fn is_used_up(self) -> bool {
        self.matching == 0 || self.routing == 0
    }
}

#[derive(Debug, Default)]
pub(crate) struct Effort {
    /// Searches only read the dispatcher, which has to stay `Sync`.
    spent: AtomicUsize,
    limit: usize,
}

impl Effort {
    pub fn add(&self, amount: usize) {
        self.spent.fetch_add(amount, Ordering::Relaxed);
    }

    pub(crate) fn spent(&self) -> usize {
        self.spent.load(Ordering::Relaxed)
    }

    /// Allows so much from now on.
    pub(crate) fn allow(&mut self, amount: usize) {
        self.limit = self.spent().saturating_add(amount);
    }

    pub(crate) fn is_exhausted(&self) -> bool {
        self.spent() >= self.limit
    }
}
