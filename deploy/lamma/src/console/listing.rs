//! Shortens the long lists of a result.

/// Of missing goals, of jobs that were not done, and of faults.
pub(super) const MOST_LISTED: usize = 4;

pub(super) fn first(mut items: Vec<String>) -> Vec<String> {
    if items.len() > MOST_LISTED + 1 {
        let rest = items.split_off(MOST_LISTED).len();
        items.push(format!("and {rest} more"));
    }
    items
}
