//! Inputs and outputs with typed messages. lamma's own machines and drivers use these.

use crate::event::Entry;
use crate::frame::Frame;
use crate::id::{AgentId, JobId};
use crate::payload::{Packet, Payload};
use crate::topic::Topic;

/// What a driver feeds to a machine. The variants are those of [`crate::Input`].
#[derive(Debug)]
#[allow(missing_docs)]
#[expect(clippy::large_enum_variant, reason = "most values are messages, which a box would only slow down")]
pub enum Input<'a, Done> {
    Message(Topic, Packet),
    Frame(Frame<'a>),
    Done(JobId, Done),
    PeerHint(AgentId),
    Timeout,
}

/// What a machine asks of its driver. The variants are those of [`crate::Output`].
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs)]
#[expect(clippy::large_enum_variant, reason = "most values are messages, which a box would only slow down")]
pub enum Output<Job> {
    Publish(Topic, Payload),
    PublishFrame(Vec<u64>),
    Spawn(JobId, Job),
    Cancel(JobId),
    Persist(String),
    Log(String),
    Record(Box<Entry>),
    Finish,
}

impl Payload {
    /// The output that publishes it.
    pub fn publish<Job>(self) -> Output<Job> {
        Output::Publish(self.topic(), self)
    }
}

/// Writes `handle` and `poll_output` of a [`Machine`](crate::Machine) that has `handle_typed` and `poll_typed`.
#[doc(hidden)]
#[macro_export]
macro_rules! released_methods {
    () => {
        fn handle(&mut self, now: $crate::Tick, input: $crate::Input<'_, Self::Done>) {
            self.handle_typed(now, input.into());
        }

        fn poll_output(&mut self) -> Option<$crate::Output<Self::Job>> {
            std::iter::from_fn(|| self.poll_typed()).find_map($crate::internal::Output::into_released)
        }
    };
}
