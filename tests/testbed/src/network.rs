//! The network of the testbed: it loses, doubles, delays, reorders and corrupts, and cuts processes off.

use std::rc::Rc;

use lamma_protocol::codec::{decode, encode};
use lamma_protocol::{Envelope, Frame, Message, Node, Revision, Tick, Topic};

use crate::faults::FaultPlan;
use crate::rng::Rng;

/// What travels. Copies share it.
#[derive(Clone)]
pub(crate) enum Content {
    Message(Topic, Rc<Envelope>),
    Frame(Rc<[u64]>),
}

impl Content {
    pub(crate) fn topic(&self) -> Topic {
        match self {
            Content::Message(topic, _) => *topic,
            Content::Frame(_) => Topic::Frame,
        }
    }
}

impl std::fmt::Display for Content {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Content::Message(topic, envelope) => {
                let Revision { incarnation, number } = envelope.revision;
                let text = match &envelope.message {
                    Message::Outcome(outcome) => format!("{} {:?}", outcome.phase, outcome.result),
                    message => format!("{message:?}"),
                };
                let end = text.char_indices().nth(240).map_or(text.len(), |(at, _)| at);
                write!(f, "{topic} {incarnation}.{number} {}", &text[..end])
            }
            Content::Frame(words) => {
                let agents = (words[5] & 0xffff_ffff) as usize;
                write!(
                    f,
                    "frame of epoch {}, version {}, steps {:?}",
                    words[1],
                    words[2],
                    &words[7..7 + agents]
                )
            }
        }
    }
}

/// When something sent now arrives: never, once or twice.
pub(crate) fn arrivals(faults: &FaultPlan, rng: &mut Rng, (from, to): (Node, Node), sent: Tick) -> Vec<Tick> {
    let faulty = sent.0 < faults.quiet_us;
    if faulty && faults.cuts(from, to, sent.0) {
        return Vec::new();
    }
    let mut arrivals = Vec::new();
    let copies = if faulty && rng.chance(faults.duplication) { 2 } else { 1 };
    for _ in 0..copies {
        if faulty && rng.chance(faults.loss) {
            continue;
        }
        let extra = if faulty { rng.range(0, 2 * faults.delay_us_mean + 1) } else { 0 };
        arrivals.push(sent.after_us(50 + rng.range(0, 20) + extra));
    }
    arrivals
}

/// Turns a bit over, and tells whether the reader notices.
pub(crate) fn corruption_is_noticed(content: &Content, rng: &mut Rng) -> bool {
    match content {
        Content::Message(topic, envelope) => {
            let Ok(mut bytes) = encode(envelope) else { return true };
            let at = rng.range(0, bytes.len() as u64) as usize;
            bytes[at] ^= 1 << rng.range(0, 8);
            decode(*topic, &bytes).is_err()
        }
        // What lies in shared memory has no checksum: only its first word can be hit, as in `lamma_bus::faulty`.
        Content::Frame(words) => {
            let mut words = words.to_vec();
            words[0] ^= 1 << rng.range(0, 64);
            Frame::new(&words).is_err()
        }
    }
}
