//! Counts the items that the arbiter passes over, so that tests can tell when a step's cost grows with the team.

#[cfg(test)]
thread_local! {
    static ITEMS: std::cell::Cell<usize> = const { std::cell::Cell::new(0) };
}

/// Notes a pass over so many items. It does nothing outside of tests.
#[cfg_attr(not(test), expect(unused_variables))]
pub(crate) fn count(items: usize) {
    #[cfg(test)]
    ITEMS.set(ITEMS.get() + items);
}

/// The count since the last call.
#[cfg(test)]
pub(crate) fn take() -> usize {
    ITEMS.take()
}
