//! A new epoch is asked for; nothing is planned before a frame shows it.

use lamma_protocol::message::EventKind;
use lamma_protocol::record::Entry;
use lamma_protocol::{AgentId, Epoch, StepIndex};

use crate::job::CoordinatorJob;
use crate::machine::Coordinator;
use crate::method::Steps;
use crate::phase::Phase;
use crate::result::OutcomeKind;

/// Plans that may follow the first.
const MAX_REPLANS: u32 = 24;

impl Coordinator {
    /// Opens a new epoch: the team is planned for anew, from the world as the arbiter then shows it.
    pub(crate) fn begin_epoch(&mut self) {
        self.fleet.epoch = Epoch(self.fleet.epoch.0.max(self.fleet.view.epoch().0)).next();
        self.fleet.granted_lost = self.fleet.roster.lost();
        self.mission.allocated_before = None;
        self.enter(Phase::Granting);
        self.say_grant();
    }

    pub(crate) fn try_leave_granting(&mut self) {
        if self.fleet.view.epoch() != self.fleet.epoch || self.fleet.view.state().is_none() {
            return;
        }
        if let Some(plan) = self.mission.closing.take() {
            let done: Vec<StepIndex> = (0..self.outbox.directives.agents() as u16)
                .map(|a| self.fleet.view.frame().map_or(StepIndex(0), |f| f.closed(AgentId(a))))
                .collect();
            self.record(&plan, &done);
            if let Some(written) = &mut self.mission.written {
                written.advance(&done);
            }
        }
        self.mission.plan_start = self.fleet.view.time();
        let allocated = self.mission.allocated_before.take();
        if self.fleet.roster.lost() != self.fleet.granted_lost {
            return self.begin_epoch();
        }
        if self.fleet.standing {
            return self.enter(Phase::Idle);
        }
        if let Some(allocation) = allocated {
            return self.plan_as_before(allocation);
        }
        if self.mission.written.is_some() {
            return self.carry_on_written();
        }
        if self.config.method.steps == Steps::Written {
            return self.write_plan(Vec::new(), None);
        }
        if self.mission.understanding.is_some() {
            return self.plan_for_team();
        }
        let facts = self.fleet.view.state().unwrap_or_default();
        let job = self.spawn(CoordinatorJob::Understand { facts });
        self.enter(Phase::Decomposing(job));
    }

    pub(crate) fn replan(&mut self, why: &str) {
        self.mission.replans += 1;
        if self.mission.replans > MAX_REPLANS {
            return self
                .finish(OutcomeKind::GaveUp, Some(format!("{MAX_REPLANS} plans have failed; last: {why}")));
        }
        self.write(Entry::Replanned { why: why.into() });
        self.recovery(format!("planning anew: {why}"));
        self.begin_epoch();
    }

    /// The cut has not led to a plan: the next coarser one may. Only what the coarsest finds is the outcome.
    pub(crate) fn coarsen(&mut self, kind: OutcomeKind, why: String) {
        match self.mission.cut.coarser() {
            Some(coarser) => {
                self.mission.cut = coarser;
                self.mission.excluded.clear();
                self.event(EventKind::Note, format!("planning more coarsely: {why}"));
                self.begin_epoch();
            }
            None => self.finish(kind, Some(why)),
        }
    }
}
