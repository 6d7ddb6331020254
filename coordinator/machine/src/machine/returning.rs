//! Members that were given up and are here again.

use crate::machine::Coordinator;
use crate::machine::phase::Phase;

impl Coordinator {
    /// Counts in again who is back, and plans with it.
    pub(crate) fn welcome_back(&mut self) {
        if matches!(self.phase, Phase::Finished) {
            return;
        }
        let waiting = matches!(self.phase, Phase::Waiting);
        let mut back = self.fleet.roster.take_returned();
        if self.fleet.policy.always_readmits {
            self.fleet.roster.forget_returns();
        }
        if waiting || self.fleet.policy.always_readmits {
            back.extend(self.fleet.roster.take_woken());
        }
        for agent in &back {
            self.fleet.heard_at.insert(*agent, self.now);
            if !self.fleet.roster.is_further_channel(*agent) {
                self.recovery(format!("{} is back", self.name_of(*agent)));
                self.note_cause(format!("{} came back", self.name_of(*agent)));
            }
        }
        // The other phases look at who is there when they end.
        if !back.is_empty() && (waiting || self.phase.has_plan()) {
            self.begin_epoch();
        } else if waiting && self.fleet.roster.awaited().is_empty() {
            self.give_up_absent();
        }
    }
}
