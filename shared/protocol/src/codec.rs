//! Messages as bytes. The only file that names the encoding library.
//!
//! Layout: magic `LAMM`, wire version (u16, little endian), CRC-32 of the rest (u32), then the packet.
//! Decoding is strict: other magic, version, checksum, trailing bytes or a length beyond the limit are
//! errors, never panics.

use thiserror::Error;

use crate::frame::Frame;
use crate::message::Envelope;
use crate::payload::{Packet, Payload};
use crate::status::Status;

const MAGIC: [u8; 4] = *b"LAMM";
const HEAD: usize = 10;

/// The version of the wire format. Both ends must agree.
pub const WIRE_VERSION: u16 = 4;

/// The largest message, in bytes; larger ones are refused on both sides.
pub const MAX_MESSAGE_BYTES: usize = 8 << 20;

/// Bytes that are not a message, or a message that is too large.
#[derive(Debug, Error, PartialEq, Eq)]
pub enum CodecError {
    /// The first bytes are not ours.
    #[error("foreign bytes: no `LAMM` header in {0} bytes")]
    Foreign(usize),
    /// The other end speaks another version.
    #[error(
        "the sender speaks wire version {found}, this program {WIRE_VERSION}: use the same build on all ends"
    )]
    Version {
        /// Theirs.
        found: u16,
    },
    /// The checksum does not match.
    #[error("corrupt message: checksum mismatch")]
    Corrupt,
    /// The content does not decode.
    #[error("malformed message: {0}")]
    Malformed(String),
    /// Larger than [`MAX_MESSAGE_BYTES`].
    #[error("message of {0} bytes exceeds the limit of {MAX_MESSAGE_BYTES}")]
    TooLarge(usize),
}

/// What a message of the largest size may claim while it is read: the library counts each number as wide as it is in
/// memory, at most eight bytes, though most take one on the wire. It bounds what a hostile length can allocate.
const MAX_CLAIM: usize = 8 * MAX_MESSAGE_BYTES;

fn config() -> impl bincode::config::Config {
    bincode::config::standard().with_limit::<MAX_CLAIM>()
}

/// An envelope as bytes.
pub fn encode(envelope: &Envelope) -> Result<Vec<u8>, CodecError> {
    write(&Packet { revision: envelope.revision, payload: Payload::Released(envelope.message.clone()) })
}

/// The codec of typed messages.
pub(crate) mod packets {
    use super::{CodecError, Packet, Payload};
    use crate::topic::Topic;

    /// A packet as bytes.
    pub fn encode(packet: &Packet) -> Result<Vec<u8>, CodecError> {
        super::write(packet)
    }

    /// The packet that has arrived on `topic`. Access rules apply to topics, so it must belong there.
    pub fn decode(topic: Topic, bytes: &[u8]) -> Result<Packet, CodecError> {
        let Packet { revision, payload } = super::read(bytes)?;
        let payload = match payload {
            Payload::Released(message) => Payload::from_message(topic, message),
            typed if typed.topic() == topic => typed,
            other => return Err(CodecError::Malformed(format!("it belongs on {}", other.topic()))),
        };
        Ok(Packet { revision, payload })
    }
}

fn write(packet: &Packet) -> Result<Vec<u8>, CodecError> {
    let body =
        bincode::serde::encode_to_vec(packet, config()).map_err(|e| CodecError::Malformed(e.to_string()))?;
    if body.len() + HEAD > MAX_MESSAGE_BYTES {
        return Err(CodecError::TooLarge(body.len() + HEAD));
    }
    let mut bytes = Vec::with_capacity(HEAD + body.len());
    bytes.extend(MAGIC);
    bytes.extend(WIRE_VERSION.to_le_bytes());
    bytes.extend(crc32fast::hash(&body).to_le_bytes());
    bytes.extend(body);
    Ok(bytes)
}

impl Status {
    /// Appends the status to the words of a frame.
    pub fn append_to(&self, frame: &mut Vec<u64>) {
        frame.extend(to_words(self));
    }
}

impl Frame<'_> {
    /// Decodes the status. A frame without one has whole-numbered time and nothing else.
    pub fn status(&self) -> Status {
        let whole = self.makespan() as f64;
        from_words(self.trailer()).unwrap_or(Status { time: whole, makespan: whole, ..Status::default() })
    }
}

/// A value as the words of a frame, padded with zeros.
fn to_words(value: &impl serde::Serialize) -> Vec<u64> {
    // Names and numbers do encode.
    let bytes = bincode::serde::encode_to_vec(value, config()).unwrap_or_default();
    bytes.chunks(8).map(|chunk| chunk.iter().rfold(0, |word, byte| word << 8 | u64::from(*byte))).collect()
}

/// The inverse of [`to_words`].
fn from_words<T: serde::de::DeserializeOwned>(words: &[u64]) -> Option<T> {
    let bytes: Vec<u8> = words.iter().flat_map(|word| word.to_le_bytes()).collect();
    bincode::serde::decode_from_slice(&bytes, config()).ok().map(|(value, _)| value)
}

/// The envelope in `bytes`.
pub fn decode(bytes: &[u8]) -> Result<Envelope, CodecError> {
    read(bytes)?.into_envelope().ok_or_else(|| CodecError::Malformed("no envelope holds this kind".into()))
}

fn read(bytes: &[u8]) -> Result<Packet, CodecError> {
    if bytes.len() > MAX_MESSAGE_BYTES {
        return Err(CodecError::TooLarge(bytes.len()));
    }
    if bytes.len() < HEAD || bytes[..4] != MAGIC {
        return Err(CodecError::Foreign(bytes.len()));
    }
    let found = u16::from_le_bytes([bytes[4], bytes[5]]);
    if found != WIRE_VERSION {
        return Err(CodecError::Version { found });
    }
    let sum = u32::from_le_bytes([bytes[6], bytes[7], bytes[8], bytes[9]]);
    let body = &bytes[HEAD..];
    if crc32fast::hash(body) != sum {
        return Err(CodecError::Corrupt);
    }
    let (packet, used) = bincode::serde::decode_from_slice(body, config())
        .map_err(|e| CodecError::Malformed(e.to_string()))?;
    if used != body.len() {
        return Err(CodecError::Malformed(format!("{} bytes left over", body.len() - used)));
    }
    Ok(packet)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::{AgentId, Epoch, Revision, StepIndex};
    use crate::message::{Act, Gate, Message, Request, Vocabulary};
    use proptest::prelude::*;

    fn sample() -> Envelope {
        Envelope {
            revision: Revision { incarnation: 1, number: 300 },
            message: Message::Request(Request {
                epoch: Epoch(2),
                step: StepIndex(5),
                act: Act { action: "PutObject".into(), args: vec!["r".into(), "Apple_1".into()] },
                gates: vec![Gate { agent: AgentId(3), done: StepIndex(1) }],
            }),
        }
    }

    /// If this fails the wire format has changed: raise `WIRE_VERSION` and pin the new bytes.
    #[test]
    fn the_wire_bytes_are_pinned() {
        let bytes = encode(&sample()).unwrap();
        let hex: String = bytes.iter().map(|b| format!("{b:02x}")).collect();
        insta::assert_snapshot!(hex);
        assert_eq!(decode(&bytes).unwrap(), sample());
    }

    #[test]
    fn another_version_is_refused_by_name() {
        let mut bytes = encode(&sample()).unwrap();
        bytes[4] = 9;
        assert_eq!(decode(&bytes).unwrap_err(), CodecError::Version { found: 9 });
    }

    /// Short words are the worst case: beside each stands its length.
    #[test]
    fn whatever_can_be_sent_can_be_read() {
        let words = |count: usize| Envelope {
            revision: Revision { incarnation: 0, number: 1 },
            message: Message::Vocabulary(Vocabulary { facts: vec!["on".into(); count] }),
        };
        let each = (encode(&words(2_000)).unwrap().len() - encode(&words(1_000)).unwrap().len()) / 1_000;
        let most = (MAX_MESSAGE_BYTES - 100) / each;
        let bytes = encode(&words(most)).unwrap();
        assert!(bytes.len() > MAX_MESSAGE_BYTES - 200 && bytes.len() <= MAX_MESSAGE_BYTES);
        assert_eq!(decode(&bytes).unwrap(), words(most));
        assert!(matches!(encode(&words(most + 200)), Err(CodecError::TooLarge(_))));
    }

    #[test]
    fn a_hostile_length_is_an_error_not_an_allocation() {
        // The revision, the variants `Released` and `Vocabulary`, and a list that claims 2^63 entries.
        let mut body = vec![0, 0, 0, 7, 253];
        body.extend((1u64 << 63).to_le_bytes());
        let mut bytes = Vec::from(MAGIC);
        bytes.extend(WIRE_VERSION.to_le_bytes());
        bytes.extend(crc32fast::hash(&body).to_le_bytes());
        bytes.extend(body);
        assert!(matches!(decode(&bytes), Err(CodecError::Malformed(_))));
    }

    proptest! {
        #[test]
        fn random_bytes_never_panic(bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
            let _ = decode(&bytes);
        }

        #[test]
        fn any_flipped_bit_is_noticed(at in 0usize..1000, bit in 0u8..8) {
            let mut bytes = encode(&sample()).unwrap();
            let at = at % bytes.len();
            bytes[at] ^= 1 << bit;
            prop_assert!(decode(&bytes).is_err());
        }
    }
}
