//! Jobs that the user's allocator defers or declines.
//!
//! Every new plan offers the deferred jobs again. So that one is made when a robot has finished its list, the simulator
//! pauses there in a run with such an allocator.

use std::collections::BTreeSet;

use lamma_pddl::ast::Condition;
use lamma_planning::mission::result::DeviationCode;
use lamma_planning::plan::own_methods::Withheld;
use lamma_protocol::message::EventKind;

use crate::machine::Coordinator;
use crate::machine::jobs::Shortfall;

impl Coordinator {
    /// Tells the user what a plan leaves out. A job may be deferred many times, and is declined only once.
    pub(crate) fn note_left_out(&mut self, left_out: &[Shortfall], withheld: Vec<(Condition, Withheld)>) {
        let deferred = withheld.iter().filter(|(_, how)| *how == Withheld::Deferred).count();
        self.mission.has_deferred = deferred > 0;
        let mut put_off = BTreeSet::new();
        for (goal, how) in withheld {
            match how {
                Withheld::Deferred => put_off.extend(goal.conjuncts().into_iter().cloned()),
                Withheld::Declined => drop(self.mission.declined_goals.insert(goal)),
            }
        }
        // Each reason is told once. The result lists the optional parts.
        let mut told = BTreeSet::from_iter(self.mission.left_out.iter().map(|part| part.why.clone()));
        let is_due =
            |part: &&Shortfall| !part.is_optional && !part.facts.iter().any(|fact| put_off.contains(fact));
        for part in left_out.iter().filter(is_due).filter(|part| told.insert(part.why.clone())) {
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
