//! Counts the work of a standing team's coordinator, for the tests that compare two sizes of team. A unit is a visit to
//! one item of a collection, or whatever a test's allocator adds. An optimised build without assertions counts nothing.

use std::cell::Cell;

thread_local! {
    static IS_COUNTING: Cell<bool> = const { Cell::new(false) };
    static UNITS: Cell<u64> = const { Cell::new(0) };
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
pub fn add(units: u64) {
    if cfg!(debug_assertions) && IS_COUNTING.get() {
        UNITS.set(UNITS.get() + units);
    }
}

/// Counts one visit, and passes the item on.
#[inline]
pub fn visit<T>(item: T) -> T {
    add(1);
    item
}

/// The units of this thread since the last call.
pub fn take() -> u64 {
    UNITS.take()
}
