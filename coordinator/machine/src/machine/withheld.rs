//! Jobs that the user's allocator defers or declines.
//!
//! Every new plan offers the deferred jobs again. So that one is made when a robot has finished its list, the simulator
//! pauses there in a run with such an allocator.

use std::collections::BTreeSet;

use lamma_planning::mission::result::DeviationCode;
use lamma_planning::plan::own_methods::Withheld;
use lamma_planning::plan::request::LeftOut;
use lamma_protocol::message::EventKind;

use crate::machine::Coordinator;

impl Coordinator {
    /// Tells the user what a plan leaves out. A job may be deferred many times, and is declined only once.
    pub(crate) fn note_left_out(&mut self, left_out: &[LeftOut], withheld: Vec<(String, Withheld)>) {
        let deferred = withheld.iter().filter(|(_, how)| *how == Withheld::Deferred).count();
        self.mission.has_deferred = deferred > 0;
        let mut untold = BTreeSet::new();
        for (goal, how) in withheld {
            let reason = how.reason(&goal);
            if how == Withheld::Deferred || !self.mission.declined_goals.insert(goal) {
                untold.insert(reason);
            }
        }
        // Several parts may have the same reason, which is told once. The result lists the optional ones.
        for part in left_out.iter().filter(|part| !part.is_optional && untold.insert(part.why.clone())) {
            self.event(EventKind::Note, format!("left out: {}", part.why));
        }
        if deferred > 0 {
            let plural = if deferred == 1 { "" } else { "s" };
            self.event(EventKind::Note, format!("the allocator deferred {deferred} job{plural}"));
        }
    }

    /// Whether the simulator has paused while jobs are deferred.
    pub(crate) fn are_deferred_jobs_due(&self) -> bool {
        self.mission.has_deferred && self.undecided_pause().is_some()
    }

    /// Offers the deferred jobs again, when all robots have finished their lists.
    pub(crate) fn offer_deferred_jobs(&mut self) {
        if self.continuity().is_none() {
            let why = "deferred jobs were offered again only after all robots had finished, since this run \
                       has no common clock";
            self.deviate(DeviationCode::TeamWaited, why);
        }
        self.begin_epoch();
    }
}
