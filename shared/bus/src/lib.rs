//! Transports under one trait, and the driver that runs a machine on one.
//!
//! A [`Bus`] is the endpoint of one node of a run. Messages are state snapshots: on every topic the newest wins, and a
//! late joiner still gets it. A *frame* is the snapshot of the world state. Everything that knows clocks, threads,
//! shared memory or file descriptors is in this crate; the state machines know none of it.
//!
//! ```
//! use lamma_bus::{Bus, inproc::Hub};
//! use lamma_protocol::{Envelope, Message, Node, Revision, Topic};
//!
//! let hub = Hub::new(1);
//! let mut supervisor = hub.open(Node::Supervisor).unwrap();
//! let mut coordinator = hub.open(Node::Coordinator).unwrap();
//! let revision = Revision { incarnation: 0, number: 1 };
//! supervisor.publish(Topic::Command, &Envelope { revision, message: Message::Liveness(Default::default()) })?;
//! assert_eq!(coordinator.receive(&mut |_| {}), 1);
//! # Ok::<(), lamma_bus::PublishError>(())
//! ```
//!
//! | module | what |
//! |---|---|
//! | [`inproc`] | many endpoints in one process, for tests and single-process runs |
//! | [`iceoryx`] | processes of one host over shared memory (iceoryx2); nothing big is copied |
//! | `zenoh` | processes of one host or of many, over a network (feature `zenoh`) |
//! | [`bridge`] | between the shared memory of two hosts, everything in few messages |
//! | [`faulty`] | a bad network in front of any of them, for experiments |
//! | [`driver`] | feeds a [`Machine`](lamma_protocol::Machine) from a bus, a clock and its worker threads |
//! | [`journal`] | what a machine must not forget, in a file |
//! | [`process`] | what the processes of a run need from the operating system |

pub mod bridge;
pub mod content;
pub mod disk;
pub mod driver;
mod error;
pub mod faulty;
pub mod iceoryx;
mod inbox;
pub mod inproc;
pub mod journal;
pub mod process;
#[cfg(feature = "zenoh")]
pub mod zenoh;

use std::task::Waker;
use std::time::Duration;

use lamma_protocol::{AgentId, Awaits, Envelope, Frame, Interest, Node, Topic, codec};

pub use error::{PublishError, WaitError};
pub(crate) use inbox::Inbox;
pub use inbox::Stats;

/// The endpoint of one node of a run.
///
/// What every implementation keeps, and `tests/conformance.rs` checks for each of them:
///
/// - On one topic the newest wins: a reader may miss what was replaced, never what is newest.
/// - Who joins late gets the newest of every topic whose publisher lives.
/// - Either side may end, be killed or start again; the other goes on.
/// - Nothing here waits for a peer: a reader that never reads, is stopped or is dead delays nobody.
/// - Only the topic's own publisher writes to it, only its readers read it.
/// - Bytes that are not a message of this wire version are counted in [`Stats`], logged and dropped.
pub trait Bus {
    /// Whose endpoint this is.
    fn node(&self) -> Node;

    /// Publishes bytes as they are: the primitive below [`Bus::publish`], also for what injects faults.
    fn publish_bytes(&mut self, topic: Topic, bytes: &[u8]) -> Result<(), PublishError>;

    /// As [`Bus::publish_bytes`], for a message whose content a frame will show anyway: a transport need not wake its
    /// readers before that frame.
    fn publish_quietly(&mut self, topic: Topic, bytes: &[u8]) -> Result<(), PublishError> {
        self.publish_bytes(topic, bytes)
    }

    /// Publishes the words of a world frame; one copy, into memory that all readers share.
    fn publish_frame(&mut self, words: &[u64]) -> Result<(), PublishError>;

    /// Lets the transport hold messages back until [`Bus::end_batch`], to send them together and wake each reader once.
    /// What injects faults does not pass this on, so each of its faults still hits one message.
    fn begin_batch(&mut self) {}

    /// Sends what was held back.
    fn end_batch(&mut self) -> Result<(), PublishError> {
        Ok(())
    }

    /// Hands over the newest of each topic that has something new, in the order of [`Topic::all`], and returns how many
    /// items it has handed over.
    fn receive(&mut self, sink: &mut dyn FnMut(Received<'_>)) -> usize;

    /// Sleeps until something may have arrived, [`Bus::waker`] is used, or the time is over (`None`:
    /// without limit). False if it was the time. May return early for no reason.
    fn wait(&mut self, timeout: Option<Duration>) -> Result<bool, WaitError>;

    /// Sets which frames must end a [`Bus::wait`] from now on. It is a hint: other frames may end a wait too, and the
    /// newest frame is always received.
    fn await_frames(&mut self, awaits: Awaits) {
        let _ = awaits;
    }

    /// Lets a robot's endpoint hand over only those frames, and only those parts of them, that meet its interest. A
    /// transport that gains nothing by it does not call `interest`.
    fn follow(&mut self, interest: &dyn Fn() -> Option<Interest>) {
        let _ = interest;
    }

    /// Ends a [`Bus::wait`], now or the next one, from any thread.
    fn waker(&self) -> Waker;

    /// What this endpoint has seen.
    fn stats(&self) -> &Stats;

    /// Publishes a message, replacing what was said on the topic before.
    fn publish(&mut self, topic: Topic, envelope: &Envelope) -> Result<(), PublishError> {
        let encoded = codec::encode(envelope);
        let bytes = encoded.map_err(|source| PublishError::Encode { topic, source })?;
        if envelope.message.is_shown_by_a_frame() {
            self.publish_quietly(topic, &bytes)
        } else {
            self.publish_bytes(topic, &bytes)
        }
    }
}

impl<B: Bus + ?Sized> Bus for Box<B> {
    fn node(&self) -> Node {
        (**self).node()
    }

    fn publish_bytes(&mut self, topic: Topic, bytes: &[u8]) -> Result<(), PublishError> {
        (**self).publish_bytes(topic, bytes)
    }

    fn publish_frame(&mut self, words: &[u64]) -> Result<(), PublishError> {
        (**self).publish_frame(words)
    }

    fn publish_quietly(&mut self, topic: Topic, bytes: &[u8]) -> Result<(), PublishError> {
        (**self).publish_quietly(topic, bytes)
    }

    fn begin_batch(&mut self) {
        (**self).begin_batch();
    }

    fn end_batch(&mut self) -> Result<(), PublishError> {
        (**self).end_batch()
    }

    fn await_frames(&mut self, awaits: Awaits) {
        (**self).await_frames(awaits);
    }

    fn follow(&mut self, interest: &dyn Fn() -> Option<Interest>) {
        (**self).follow(interest);
    }

    fn publish(&mut self, topic: Topic, envelope: &Envelope) -> Result<(), PublishError> {
        (**self).publish(topic, envelope)
    }

    fn receive(&mut self, sink: &mut dyn FnMut(Received<'_>)) -> usize {
        (**self).receive(sink)
    }

    fn wait(&mut self, timeout: Option<Duration>) -> Result<bool, WaitError> {
        (**self).wait(timeout)
    }

    fn waker(&self) -> Waker {
        (**self).waker()
    }

    fn stats(&self) -> &Stats {
        (**self).stats()
    }
}

/// Something new on a topic.
#[derive(Debug)]
#[expect(clippy::large_enum_variant, reason = "most values are messages, which a box would only slow down")]
pub enum Received<'a> {
    /// A message.
    Message(Topic, Envelope),
    /// The world, read where the publisher wrote it; gone when the sink returns.
    Frame(Frame<'a>),
    /// The transport believes that a member has gone. A hint: certainty comes from the supervisor.
    PeerHint(AgentId),
}

/// Checks that `node` may publish `topic` in a team of `agents`.
fn check_publisher(node: Node, topic: Topic, agents: u16) -> Result<(), PublishError> {
    let known = match topic {
        Topic::Directive(a) | Topic::Report(a) | Topic::Request(a) | Topic::Ack(a) => a.0 < agents,
        Topic::Command | Topic::Outcome | Topic::Grant | Topic::Vocabulary | Topic::Frame => true,
    };
    match () {
        () if !known => Err(PublishError::NoSuchTopic { topic, agents }),
        () if topic.publisher() != node => {
            Err(PublishError::NotPublisher { node, topic, publisher: topic.publisher() })
        }
        () => Ok(()),
    }
}

/// As [`check_publisher`], for bytes of a message.
fn check_bytes(node: Node, topic: Topic, agents: u16, bytes: &[u8]) -> Result<(), PublishError> {
    check_publisher(node, topic, agents)?;
    if topic == Topic::Frame {
        return Err(PublishError::BytesOnFrame);
    }
    if bytes.len() > codec::max_bytes(topic) {
        let source = codec::CodecError::TooLarge(bytes.len());
        return Err(PublishError::Encode { topic, source });
    }
    Ok(())
}

/// Checks that `node` may publish the frame, and that others would take one so large.
fn check_frame(node: Node, agents: u16, words: &[u64]) -> Result<(), PublishError> {
    check_publisher(node, Topic::Frame, agents)?;
    let bytes = size_of_val(words);
    if bytes > codec::MAX_MESSAGE_BYTES {
        let source = codec::CodecError::TooLarge(bytes);
        return Err(PublishError::Encode { topic: Topic::Frame, source });
    }
    Ok(())
}

/// The topics that `node` reads in a team of `agents`, in the order of [`Topic::all`].
fn topics_read_by(node: Node, agents: u16) -> Vec<Topic> {
    Topic::all(agents).into_iter().filter(|t| t.read_by(node)).collect()
}
