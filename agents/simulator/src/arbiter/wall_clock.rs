//! Timed literals that follow the wall clock, for real robots. Tick 0 is logical time 0.

use lamma_protocol::timing::{Slot, Time};

use super::Arbiter;
use super::inputs::Outside;

impl Arbiter {
    /// The logical time, if it follows the wall clock.
    pub(super) fn wall_time(&self) -> Option<Time> {
        self.time_unit_us.map(|unit| Time::from_units(self.now.0 as f64 / unit as f64))
    }

    /// The time of the next timed literal, if the wall clock brings it about.
    pub(super) fn next_wall_literal(&self) -> Option<Time> {
        self.time_unit_us?;
        self.timed.literals().get(self.steps.literals).map(|literal| Time::from_units(literal.time))
    }

    /// A step that ends before the next literal may begin early. Any other keeps its planned time.
    pub(super) fn is_early(&self, slot: Slot) -> bool {
        let meets_literal = self.next_wall_literal().is_some_and(|time| time <= slot.start + slot.duration);
        meets_literal && self.wall_time() < Some(slot.start)
    }

    pub(super) fn follow_wall_clock(&mut self) {
        while self.next_wall_literal().is_some_and(|time| Some(time) <= self.wall_time()) {
            self.accept(Outside::TimedLiteral);
        }
    }
}
