//! Injects faults and arrivals at logical times. A sequencer wraps the arbiter, and holds robots' requests back so that
//! they reach it in the order of their logical times, however fast the robots' processes are.
//!
//! This is conservative discrete-event simulation. A loss, an arrival or a refused step stops time until the next epoch,
//! and a newly slow robot until the coordinator has decided. Replanning therefore takes no logical time.
//!
//! There are two algorithms: running steps continue under the [`Sequencer`], and end before the next plan under the
//! [`HaltingSequencer`].
//!
//! Neither has a journal of its own. What it has done is in the arbiter's journal, the robots repeat their requests, and
//! its owner tells it each epoch's schedule again.

mod continuing;
mod faults;
mod halting;
mod noise;
mod outages;
mod schedule;
mod timetable;
mod triggers;

use lamma_protocol::{Epoch, Input, Machine, Node, Output, ScheduledSteps, Tick};

use crate::arbiter::Arbiter;
pub use continuing::Sequencer;
pub use faults::{OneOffFault, SlowSpell, TimedFaults};
pub use halting::HaltingSequencer;
pub use noise::Noise;
pub use outages::{FaultTimes, Outage};
pub use triggers::{StepFault, StepMoment, StepTrigger};

/// The arbiter, behind the sequencer that its run needs.
pub enum Simulator {
    /// Requests reach the arbiter as they come.
    Unsequenced(Box<Arbiter>),
    /// Running steps continue, and a failed step uses up its duration.
    Continuing(Box<Sequencer>),
    /// The next plan starts when all running steps have ended.
    Halting(Box<HaltingSequencer>),
}

impl Simulator {
    /// For a run in which nothing can depart from the plan, so that the order of the requests changes no logical time.
    pub fn unsequenced(arbiter: Arbiter) -> Self {
        Simulator::Unsequenced(Box::new(arbiter))
    }

    /// For a simulated run with arrivals, discoveries or faults.
    pub fn continuing(arbiter: Arbiter, faults: TimedFaults) -> Self {
        Simulator::Continuing(Box::new(Sequencer::new(arbiter, faults)))
    }

    /// For executors, whose steps take real time, and for hidden state beside a fault on the wall clock. A journal in
    /// which steps have continued goes on in that way.
    pub fn halting(arbiter: Arbiter, faults: TimedFaults) -> Self {
        if arbiter.steps_continue() {
            return Simulator::continuing(arbiter, faults);
        }
        Simulator::Halting(Box::new(HaltingSequencer::new(arbiter, faults)))
    }

    /// The arbiter, for checkers.
    pub fn arbiter(&self) -> &Arbiter {
        match self {
            Simulator::Unsequenced(arbiter) => arbiter,
            Simulator::Continuing(sequencer) => &sequencer.arbiter,
            Simulator::Halting(sequencer) => &sequencer.arbiter,
        }
    }

    /// The epoch whose schedule is needed and missing. Only the schedule tells a slow robot from one without work.
    pub fn missing_schedule(&self) -> Option<Epoch> {
        let schedule = match self {
            Simulator::Unsequenced(_) => return None,
            Simulator::Continuing(sequencer) => &sequencer.schedule,
            Simulator::Halting(sequencer) => &sequencer.schedule,
        };
        let arbiter = self.arbiter();
        let is_needed = || {
            self.holds_requests() || schedule.arrival.is_some() || arbiter.is_busy() || arbiter.has_outages()
        };
        schedule.epoch.filter(|_| schedule.steps.is_none() && is_needed())
    }

    /// Whether any request is held back.
    pub fn holds_requests(&self) -> bool {
        match self {
            Simulator::Unsequenced(_) => false,
            Simulator::Continuing(sequencer) => sequencer.holds_requests(),
            Simulator::Halting(sequencer) => sequencer.holds_requests(),
        }
    }

    /// Takes the [missing schedule](Self::missing_schedule), and lets the steps begin that have waited for it.
    pub fn set_schedule(&mut self, steps: ScheduledSteps) {
        match self {
            Simulator::Unsequenced(_) => {}
            Simulator::Continuing(sequencer) => sequencer.set_schedule(steps),
            Simulator::Halting(sequencer) => sequencer.set_schedule(steps),
        }
    }

    /// The processes that are to die now, each with its fault. They must be told only after the outputs so far are
    /// journalled.
    pub fn take_kills(&mut self) -> Vec<(u32, Node)> {
        match self {
            Simulator::Unsequenced(_) => Vec::new(),
            Simulator::Continuing(sequencer) => std::mem::take(&mut sequencer.faults.kills),
            Simulator::Halting(sequencer) => std::mem::take(&mut sequencer.faults.kills),
        }
    }
}

impl Machine for Simulator {
    type Job = ();
    type Done = ();
    fn handle(&mut self, now: Tick, input: Input<'_, ()>) {
        match self {
            Simulator::Unsequenced(arbiter) => arbiter.handle(now, input),
            Simulator::Continuing(sequencer) => sequencer.handle(now, input),
            Simulator::Halting(sequencer) => sequencer.handle(now, input),
        }
    }

    fn poll_output(&mut self) -> Option<Output<()>> {
        match self {
            Simulator::Unsequenced(arbiter) => arbiter.poll_output(),
            Simulator::Continuing(sequencer) => sequencer.arbiter.poll_output(),
            Simulator::Halting(sequencer) => sequencer.arbiter.poll_output(),
        }
    }

    fn poll_timeout(&self) -> Option<Tick> {
        let own = if let Simulator::Continuing(sequencer) = self { sequencer.wakes_at() } else { None };
        self.arbiter().poll_timeout().into_iter().chain(own).min()
    }
}
