//! What arrives on a bus, with typed messages. lamma's own transports and drivers use this.

use lamma_protocol::internal::Packet;
use lamma_protocol::{AgentId, Frame, Topic};

use crate::{Bus, Received};

/// Something new on a topic. The variants are those of [`Received`].
#[derive(Debug)]
#[allow(missing_docs)]
#[expect(clippy::large_enum_variant, reason = "most values are messages, which a box would only slow down")]
pub enum Arrival<'a> {
    Message(Topic, Packet),
    Frame(Frame<'a>),
    PeerHint(AgentId),
}

/// [`Bus::receive`] for a bus that has its own `receive_typed`.
pub fn receive_released(bus: &mut impl Bus, sink: &mut dyn FnMut(Received<'_>)) -> usize {
    bus.receive_typed(&mut |arrival| match arrival {
        Arrival::Message(topic, packet) => {
            if let Some(envelope) = packet.into_envelope() {
                sink(Received::Message(topic, envelope));
            }
        }
        Arrival::Frame(frame) => sink(Received::Frame(frame)),
        Arrival::PeerHint(agent) => sink(Received::PeerHint(agent)),
    })
}
