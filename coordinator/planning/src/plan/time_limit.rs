//! The time limit of one of a standing team's searches, for the groundings and proofs within it.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_planner::{Countdown, GroundLimits, Limits};

/// A run needs none: its coordinator cancels the search at its deadline.
#[derive(Clone, Copy, Debug)]
pub struct TimeLimit(Option<Countdown>);

impl TimeLimit {
    pub fn start(time: Option<Duration>) -> TimeLimit {
        TimeLimit(time.map(Countdown::from))
    }

    pub fn left(self) -> Option<Duration> {
        self.0?.left()
    }

    pub(crate) fn for_grounding(self, cancel: &AtomicBool) -> GroundLimits<'_> {
        Limits { time: self.left(), ..Limits::default() }.for_grounding(cancel)
    }
}

#[test]
fn only_a_limit_gives_grounding_a_deadline() {
    let has_deadline =
        |time| TimeLimit::start(time).for_grounding(&AtomicBool::new(false)).deadline.is_some();
    assert_eq!([None, Some(Duration::MAX), Some(Duration::ZERO)].map(has_deadline), [false, false, true]);
}
