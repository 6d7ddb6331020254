//! The coordinator as a state machine.

use lamma_protocol::{Input, Machine, Output, Tick};

use crate::machine::Coordinator;
use crate::machine::work::{Work, WorkDone};

/// A coordinator that hands out all its long work, so that it answers and notices losses while an auction computes.
pub struct Responsive(pub Coordinator);

impl Machine for Responsive {
    type Job = Work;
    type Done = WorkDone;

    fn handle(&mut self, now: Tick, input: Input<'_, WorkDone>) {
        self.0.input(now, input);
    }

    fn poll_output(&mut self) -> Option<Output<Work>> {
        self.0.next_output()
    }

    fn poll_timeout(&self) -> Option<Tick> {
        self.0.next_timeout()
    }
}

impl Coordinator {
    pub(crate) fn next_output(&mut self) -> Option<Output<Work>> {
        self.outbox.outputs.pop_front()
    }

    /// The time of the last input.
    pub(crate) fn now(&self) -> Tick {
        self.now
    }
}
