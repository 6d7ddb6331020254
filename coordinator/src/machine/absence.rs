//! Waiting for a robot that is paused or unreachable, when the others cannot do without it.

use lamma_protocol::message::EventKind;

use crate::machine::Coordinator;
use crate::machine::phase::Phase;

impl Coordinator {
    /// Call before settling for less than the goal. True if a lost robot may still return: the coordinator then
    /// waits, and plans again when the robot is back or the timeout has passed. Also true if a failing action gets
    /// another try.
    pub(crate) fn wait_for_absent(&mut self) -> bool {
        if self.retry_avoided() {
            return true;
        }
        let timeout = self.options.return_timeout_ms;
        let absent = self.fleet.roster.absent();
        if absent.is_empty() || timeout == 0 || self.fleet.standing {
            return false;
        }
        let names: Vec<String> = absent.iter().map(|agent| self.name_of(*agent)).collect();
        self.enter(Phase::Waiting);
        let (names, seconds) = (names.join(", "), timeout as f64 / 1e3);
        self.event(EventKind::Note, format!("no plan without {names}: waiting up to {seconds} s"));
        true
    }

    /// The timeout has passed.
    pub(crate) fn give_up_absent(&mut self) {
        self.fleet.roster.give_up_absent();
        if !self.nobody_left() {
            self.begin_epoch();
        }
    }
}
