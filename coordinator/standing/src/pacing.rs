//! Limits how often a large standing team takes a *turn*, one pass through all its robots and missions. The inputs of
//! an interval share one turn. With a turn for each input, the work would grow with the square of the team.

use lamma_protocol::Tick;

/// The interval between two turns, in microseconds for each robot and open mission: about ten times what a turn takes.
const INTERVAL_PER_ITEM_US: u64 = 25;
/// With fewer robots and missions than this, each input gets its turn at once.
const FEW: usize = 128;

/// However long a turn has taken, requests are answered for so many intervals before the next begins: at least, and at
/// most. The longer break lets a request get to the arbiter and back, so that it waits for one turn only.
const BREAK: (f64, f64) = (0.3, 2.0);

#[derive(Debug, Default)]
pub(super) struct Turns {
    pub pacing: Pacing,
    /// When the first input after the last turn came, which tells by when that had ended.
    break_began: Option<Tick>,
}

impl Turns {
    /// Whether a team with `size` robots and open missions takes a turn now.
    pub(crate) fn admits(&mut self, now: Tick, size: usize, is_serving: bool) -> bool {
        let interval_us = if size < FEW { 0 } else { INTERVAL_PER_ITEM_US * size as u64 };
        let intervals = if is_serving { BREAK.1 } else { BREAK.0 };
        let end_of_break =
            self.break_began.get_or_insert(now).after_us((intervals * interval_us as f64) as u64);
        self.pacing.wait_until(self.pacing.not_before(end_of_break));
        let is_due = self.pacing.admits(now, interval_us);
        if is_due {
            self.break_began = None;
        }
        is_due
    }
}

#[derive(Debug, Default)]
pub(super) struct Pacing {
    /// The end of the interval after the work was last done, and whether there has been input since.
    free_at: Tick,
    is_owed: bool,
}

impl Pacing {
    /// Whether the work is to be done now, which begins an interval. Otherwise it is owed.
    pub fn admits(&mut self, now: Tick, interval_us: u64) -> bool {
        self.is_owed = now < self.free_at;
        if !self.is_owed {
            self.free_at = now.after_us(interval_us);
        }
        !self.is_owed
    }

    pub fn wait_until(&mut self, time: Tick) {
        self.free_at = time;
    }

    pub(crate) fn owed_at(&self) -> Option<Tick> {
        self.is_owed.then_some(self.free_at)
    }

    pub fn not_before(&self, wanted: Tick) -> Tick {
        wanted.max(self.free_at)
    }
}

#[test]
fn inputs_within_an_interval_share_the_turn_at_its_end() {
    let mut pacing = Pacing::default();
    assert_eq!([0, 3, 9].map(|now| pacing.admits(Tick(now), 10)), [true, false, false]);
    assert_eq!(pacing.owed_at(), Some(Tick(10)));
    assert!(pacing.admits(Tick(10), 0) && pacing.admits(Tick(10), 0) && pacing.owed_at().is_none());
}

#[test]
fn the_inputs_that_have_queued_up_behind_a_long_turn_share_the_next() {
    let turns_of = |size, is_serving| {
        let mut turns = Turns::default();
        [0, 200, 700, 701, 750, 850].map(|ms| turns.admits(Tick(0).after_ms(ms), size, is_serving))
    };
    assert_eq!(turns_of(3_000, false), [false, true, false, false, true, false]);
    assert_eq!(turns_of(3_000, true), [false, true, false, false, false, true]);
    assert_eq!(turns_of(FEW - 1, true), [true; 6]);
}
