//! The only place where a standing team opens an epoch. The coordinator beneath it opens one by itself when a robot is lost or
//! back, when a step is refused, and when a round's plan has ended.
//!
//! A new epoch takes back every step that has not begun. That would end an *envelope*, a step of the equipment during
//! which others have to run, without the steps inside it. So each [`Cause`] says how long it can wait.

use std::collections::BTreeSet;

use lamma_machine::machine::service::{Envelopes, Service, ServiceView};
use lamma_protocol::{Epoch, Tick};

/// Why steps have to be taken back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Cause {
    /// The team is paused, or goes down.
    Halt,
    /// A mission with steps is withdrawn, or may no longer have robots.
    Withdrawal,
    /// The rules or the missions' invariants have changed.
    Rules,
    /// Other robots are available, or one is being removed.
    Team,
    /// A step is in doubt, or has failed after its epoch.
    Outcome,
    /// An observation has made a committed step impossible.
    Observation,
    /// No mission is left to dispatch.
    NoWork,
    /// A round holds up the other missions, or its new plan misses a deadline.
    Round,
    /// A step hangs, and would hold up the robots behind it.
    HungStep,
    /// A mission can join the round, or needs robots that others have.
    Admission,
    /// A way has opened, so a plan with all its travel may be a detour.
    NewWay,
    /// A chore has ended before its steps.
    Chore,
    /// A timed literal has happened.
    TimedLiteral,
    /// A robot has as many steps as one epoch holds.
    Full,
}

impl Cause {
    /// The most advanced state of the envelopes in which this cause may still open an epoch.
    fn cuts(self) -> Envelopes {
        match self {
            Cause::HungStep => Envelopes::Ahead,
            Cause::Admission | Cause::NewWay | Cause::Chore | Cause::TimedLiteral | Cause::Full => {
                Envelopes::None
            }
            Cause::Halt
            | Cause::Withdrawal
            | Cause::Rules
            | Cause::Team
            | Cause::Outcome
            | Cause::Observation
            | Cause::NoWork
            | Cause::Round => Envelopes::Running,
        }
    }
}

/// What epochs need of the coordinator.
pub(super) trait Fence {
    /// The epoch last requested.
    fn epoch(&self) -> Epoch;
    /// Whether steps are handed out in the epoch last requested, or are being planned.
    fn has_plan(&self) -> bool;
    fn envelopes(&self) -> Envelopes;
    /// Whether the epoch last requested names exactly the robots that are lost.
    fn has_granted_losses(&self) -> bool;
    fn begin_epoch(&mut self);
}

impl Fence for Service {
    fn epoch(&self) -> Epoch {
        ServiceView::epoch(self)
    }

    fn has_plan(&self) -> bool {
        self.activity().has_plan()
    }

    fn envelopes(&self) -> Envelopes {
        ServiceView::envelopes(self)
    }

    fn has_granted_losses(&self) -> bool {
        ServiceView::has_granted_losses(self)
    }

    fn begin_epoch(&mut self) {
        Service::begin_epoch(self);
    }
}

#[derive(Debug, Default)]
pub(super) struct Epochs {
    /// The last epoch that is spent: steps were handed out in it, or it was fenced.
    used: Epoch,
    /// The causes that wait for envelopes, and the epoch that they are to end.
    owed: BTreeSet<Cause>,
    owed_in: Epoch,
    /// A round's plan runs at least as long as it took to make, so that a stream of missions cannot keep the robots planning.
    protected_until: Tick,
    /// Missions wait to be admitted to the round.
    has_applicants: bool,
}

impl Epochs {
    /// Whether a request for this cause would be met at once.
    pub(crate) fn allows(&self, core: &impl Fence, cause: Cause) -> bool {
        cause.cuts() == Envelopes::Running || core.envelopes() <= cause.cuts()
    }

    /// Ends the present plan or its making, at once or when its envelopes allow. Steps in flight go on. Says whether no plan
    /// is left.
    pub fn request(&mut self, core: &mut impl Fence, cause: Cause) -> bool {
        if !core.has_plan() {
            return true;
        }
        if self.allows(core, cause) {
            core.begin_epoch();
            return true;
        }
        if std::mem::replace(&mut self.owed_in, core.epoch()) != core.epoch() {
            self.owed.clear();
        }
        self.owed.insert(cause);
        false
    }

    /// Ends the present plan, and lets no further step begin before the arbiter has the input that was sent so far.
    pub fn fence(&mut self, core: &mut impl Fence, cause: Cause) {
        debug_assert_eq!(cause.cuts(), Envelopes::Running);
        self.spend(core);
        self.request(core, cause);
    }

    /// Opens an epoch at once if the round that is being planned avoids a failing step which has tries left, and lets the
    /// next round use that step. False if there is none.
    pub(crate) fn retry_failing_steps(&mut self, core: &mut Service) -> bool {
        core.retry_avoided()
    }

    /// Whether a request for this cause waits for envelopes.
    pub(crate) fn owes(&self, core: &impl Fence, cause: Cause) -> bool {
        self.owed_in == core.epoch() && self.owed.contains(&cause)
    }

    /// Opens the next epoch unless steps may be handed out in the open one. Says whether they may.
    pub fn prepare(&mut self, core: &mut impl Fence) -> bool {
        let is_fresh = core.epoch() != self.used && core.has_granted_losses();
        if !is_fresh {
            core.begin_epoch();
        }
        is_fresh
    }

    /// Takes the open epoch for a plan. Robots may hold its calls and steps from now on, so no second plan fits into it.
    pub fn spend(&mut self, core: &impl Fence) {
        self.used = core.epoch();
    }

    /// Keeps the missions that wait to join a round from ending a new plan before this time.
    pub fn protect(&mut self, until: Tick) {
        self.protected_until = until;
    }

    pub(crate) fn set_applicants(&mut self, has_applicants: bool) {
        self.has_applicants = has_applicants;
    }

    /// When [`Epochs::poll`] opens an epoch for the applicants.
    pub(crate) fn due_at(&self) -> Option<Tick> {
        self.has_applicants.then_some(self.protected_until)
    }

    /// Opens the epoch that has been waited for, if its time has come.
    pub fn poll(&mut self, core: &mut impl Fence, now: Tick) {
        if self.due_at().is_some_and(|at| at <= now) {
            self.has_applicants = false;
            self.request(core, Cause::Admission);
        }
        if self.owed_in != core.epoch() {
            self.owed.clear();
        }
        if core.has_plan() && self.owed.iter().any(|&cause| self.allows(core, cause)) {
            core.begin_epoch();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Core {
        epoch: Epoch,
        has_plan: bool,
        envelopes: Envelopes,
    }

    impl Fence for Core {
        fn epoch(&self) -> Epoch {
            self.epoch
        }

        fn has_plan(&self) -> bool {
            self.has_plan
        }

        fn envelopes(&self) -> Envelopes {
            self.envelopes
        }

        fn has_granted_losses(&self) -> bool {
            true
        }

        fn begin_epoch(&mut self) {
            *self = Core { epoch: self.epoch.next(), has_plan: false, envelopes: Envelopes::None };
        }
    }

    fn at_work(envelopes: Envelopes) -> (Epochs, Core) {
        let (mut epochs, core) = (Epochs::default(), Core { epoch: Epoch(1), has_plan: true, envelopes });
        epochs.spend(&core);
        (epochs, core)
    }

    #[test]
    fn each_cause_waits_for_envelopes_as_long_as_it_can() {
        let opens = |cause, envelopes| {
            let (mut epochs, mut core) = at_work(envelopes);
            epochs.request(&mut core, cause)
        };
        let all = [Envelopes::None, Envelopes::Ahead, Envelopes::Running];
        assert_eq!(all.map(|it| opens(Cause::Halt, it)), [true, true, true]);
        assert_eq!(all.map(|it| opens(Cause::HungStep, it)), [true, true, false]);
        assert_eq!(all.map(|it| opens(Cause::Admission, it)), [true, false, false]);
    }

    #[test]
    fn a_request_that_has_waited_is_met_once() {
        let (mut epochs, mut core) = at_work(Envelopes::Running);
        epochs.request(&mut core, Cause::Full);
        epochs.poll(&mut core, Tick(0));
        assert!(epochs.owes(&core, Cause::Full) && core.epoch == Epoch(1));
        core.envelopes = Envelopes::None;
        epochs.poll(&mut core, Tick(0));
        core.has_plan = true;
        epochs.poll(&mut core, Tick(0));
        assert!(!epochs.owes(&core, Cause::Full) && core.epoch == Epoch(2));
    }

    #[test]
    fn a_protected_plan_is_ended_for_applicants_only_after_its_time() {
        let (mut epochs, mut core) = at_work(Envelopes::None);
        epochs.protect(Tick(50));
        epochs.set_applicants(true);
        epochs.poll(&mut core, Tick(49));
        assert_eq!((core.epoch, epochs.due_at()), (Epoch(1), Some(Tick(50))));
        epochs.poll(&mut core, Tick(50));
        assert_eq!((core.epoch, epochs.due_at()), (Epoch(2), None));
    }

    #[test]
    fn no_plan_begins_in_an_epoch_that_was_open_before_a_fence() {
        let (mut epochs, mut core) = at_work(Envelopes::None);
        epochs.request(&mut core, Cause::Withdrawal);
        assert!(epochs.prepare(&mut core));
        epochs.fence(&mut core, Cause::Rules);
        assert_eq!(core.epoch, Epoch(2), "there is no plan to end");
        assert!(!epochs.prepare(&mut core) && epochs.prepare(&mut core));
        assert_eq!(core.epoch, Epoch(3));
    }
}
