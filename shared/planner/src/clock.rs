//! The clock by which searches keep their time limits. A deterministic simulation replaces it by a count of effort.

use std::cell::Cell;
use std::time::{Duration, Instant};

#[derive(Clone, Copy)]
struct Count {
    now: Instant,
    per_reading: Duration,
}

thread_local! {
    static COUNT: Cell<Option<Count>> = const { Cell::new(None) };
}

pub(crate) fn now() -> Instant {
    let Some(mut count) = COUNT.get() else { return Instant::now() };
    count.now += count.per_reading;
    COUNT.set(Some(count));
    count.now
}

/// While it lives, time passes for this thread's searches only when they read the clock. They do so after fixed amounts
/// of work, so a time limit ends a search at the same point on every host.
#[must_use = "the real clock returns when this is dropped"]
pub struct VirtualClock {
    replaced: Option<Count>,
}

impl VirtualClock {
    /// Each reading takes this long.
    pub fn start(per_reading: Duration) -> VirtualClock {
        VirtualClock { replaced: COUNT.replace(Some(Count { now: now(), per_reading })) }
    }
}

impl Drop for VirtualClock {
    fn drop(&mut self) {
        COUNT.set(self.replaced);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Countdown;

    const HOUR: Duration = Duration::from_secs(3_600);

    #[test]
    fn a_limit_ends_after_a_number_of_readings() {
        let _clock = VirtualClock::start(HOUR);
        let countdown = Countdown::from(2 * HOUR);
        assert_eq!([countdown.left(), countdown.left()], [Some(HOUR), Some(Duration::ZERO)]);
    }

    #[test]
    fn the_real_clock_returns() {
        drop(VirtualClock::start(HOUR));
        assert!(now() <= Instant::now());
    }
}
