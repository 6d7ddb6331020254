//! Counts the work of a standing team's coordinator, for the test that compares two sizes of team. A build without debug
//! assertions counts nothing.

use std::cell::Cell;

#[derive(Clone, Copy, Debug, Default)]
pub struct Tally {
    /// To single missions, open steps, objects and facts.
    pub visits: u64,
    /// Only a test's allocator adds to them.
    pub bytes: u64,
}

thread_local! {
    static IS_COUNTING: Cell<bool> = const { Cell::new(false) };
    static TALLY: Cell<Tally> = const { Cell::new(Tally { visits: 0, bytes: 0 }) };
}

/// Does something whose work counts.
pub fn counted<T>(work: impl FnOnce() -> T) -> T {
    with(true, work)
}

/// Does something whose work does not count, such as the check of an assertion.
pub fn uncounted<T>(work: impl FnOnce() -> T) -> T {
    with(false, work)
}

fn with<T>(is_counting: bool, work: impl FnOnce() -> T) -> T {
    let before = IS_COUNTING.replace(is_counting);
    let result = work();
    IS_COUNTING.set(before);
    result
}

#[inline]
fn add(visits: u64, bytes: u64) {
    if cfg!(debug_assertions) && IS_COUNTING.get() {
        let before = TALLY.get();
        TALLY.set(Tally { visits: before.visits + visits, bytes: before.bytes + bytes });
    }
}

/// Counts one visit, and passes the item on.
#[inline]
pub fn visit<T>(item: T) -> T {
    add(1, 0);
    item
}

pub fn allocate(bytes: usize) {
    add(0, bytes as u64);
}

/// The work of this thread since the last call.
pub fn take() -> Tally {
    TALLY.take()
}
