//! A flag that records whether a time limit has ended a search. The plan then depends on the host's speed, and may
//! differ from run to run.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// Set once a time limit of the user's has ended a search. Clones share it, so it holds for all attempts of an auction,
/// also for those without a plan.
#[derive(Clone, Debug, Default)]
pub struct CutShort(Arc<AtomicBool>);

impl CutShort {
    /// Sets it if the time is up, and returns `is_time_up`. The caller then ends its search.
    pub(crate) fn set_if(&self, is_time_up: bool) -> bool {
        self.0.fetch_or(is_time_up, Ordering::Relaxed);
        is_time_up
    }

    pub fn is_set(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_stays_set_for_all_clones() {
        let cut_short = CutShort::default();
        assert!(!cut_short.set_if(false) && !cut_short.is_set());
        assert!(cut_short.clone().set_if(true));
        assert!(!cut_short.set_if(false) && cut_short.is_set());
    }
}
