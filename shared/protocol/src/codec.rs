//! Messages as bytes, for the transports, and values as the words of a frame (the published world state). The
//! only file that names the encoding library.
//!
//! Layout: magic `LAMM`, wire version (u16, little endian), CRC-32 of the rest (u32), then the envelope.
//! Decoding is strict: other magic, version, checksum, trailing bytes or a length beyond the limit are
//! errors, never panics.

use serde::de::DeserializeOwned;
use thiserror::Error;

use crate::id::Revision;
use crate::message::Envelope;
use crate::topic::Topic;

const MAGIC: [u8; 4] = *b"LAMM";
const HEAD: usize = 10;
/// Most requests, reports and acks fit into this.
const USUAL_BYTES: usize = 128;

/// The version of the wire format. Both ends must agree.
pub const WIRE_VERSION: u16 = 11;

/// The largest message, in bytes; larger ones are refused on both sides. Only the simulator's list of facts may be larger.
pub const MAX_MESSAGE_BYTES: usize = 8 << 20;

/// The largest list of facts, in bytes: twice what the largest grid map needs. It has a limit of its own because shared
/// memory takes address space for the largest message of each topic, and most topics exist for each robot.
pub const MAX_FACT_TABLE_BYTES: usize = 32 << 20;

/// The largest message on a topic, in bytes.
pub fn max_bytes(topic: Topic) -> usize {
    if topic == Topic::Vocabulary { MAX_FACT_TABLE_BYTES } else { MAX_MESSAGE_BYTES }
}

/// Bytes that are not a message, or a message that is too large.
#[derive(Debug, Error, PartialEq, Eq)]
pub enum CodecError {
    /// The first bytes are not ours.
    #[error("unrecognised data ({0} bytes): missing `LAMM` header")]
    Foreign(usize),
    /// The other end speaks another version.
    #[error(
        "the sender uses wire version {found}, but this program uses {WIRE_VERSION}: use the same build on \
         both sides"
    )]
    Version {
        /// The sender's version.
        found: u16,
    },
    /// The checksum does not match.
    #[error("corrupt message: checksum mismatch")]
    Corrupt,
    /// The content does not decode.
    #[error("malformed message: {0}")]
    Malformed(String),
    /// Larger than [`MAX_MESSAGE_BYTES`], or than the limit of the list of facts.
    #[error(
        "message of {0} bytes exceeds the limit of {MAX_MESSAGE_BYTES} ({MAX_FACT_TABLE_BYTES} for the list of facts)"
    )]
    TooLarge(usize),
}

/// What a message of the largest size may claim while it is read: the library counts each number as wide as it is in
/// memory, at most eight bytes, though most take one on the wire. It bounds what a hostile length can allocate.
const MAX_CLAIM: usize = 8 * MAX_FACT_TABLE_BYTES;

fn config() -> impl bincode::config::Config {
    bincode::config::standard().with_limit::<MAX_CLAIM>()
}

/// An envelope as bytes.
pub fn encode(envelope: &Envelope) -> Result<Vec<u8>, CodecError> {
    write(envelope, max_bytes(envelope.message.topic()))
}

/// Whether two encoded envelopes differ at most in their revisions.
pub fn is_same_message(one: &[u8], other: &[u8]) -> bool {
    fn message(bytes: &[u8]) -> Option<&[u8]> {
        let body = bytes.get(HEAD..)?;
        let (_, used) = bincode::serde::decode_from_slice::<Revision, _>(body, config()).ok()?;
        body.get(used..)
    }
    message(one).is_some_and(|one| Some(one) == message(other))
}

/// Appends a value that is no message, such as a transport's own header, to `bytes`.
pub fn encode_value(value: &impl serde::Serialize, bytes: &mut Vec<u8>) {
    // Serialising names and numbers cannot fail.
    let _ = bincode::serde::encode_into_std_write(value, bytes, config());
}

/// The inverse of [`encode_value`].
pub fn decode_value<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    let (value, used) = bincode::serde::decode_from_slice(bytes, config()).ok()?;
    (used == bytes.len()).then_some(value)
}

/// The envelope that has arrived on `topic`. Access rules apply to topics, so it must belong there.
pub fn decode(topic: Topic, bytes: &[u8]) -> Result<Envelope, CodecError> {
    let envelope = read(bytes, max_bytes(topic))?;
    match envelope.message.topic() {
        own if own == topic => Ok(envelope),
        own => Err(CodecError::Malformed(format!("it belongs on {own}"))),
    }
}

fn write(envelope: &Envelope, limit: usize) -> Result<Vec<u8>, CodecError> {
    let mut bytes = Vec::with_capacity(USUAL_BYTES);
    bytes.extend_from_slice(&MAGIC);
    bytes.extend_from_slice(&WIRE_VERSION.to_le_bytes());
    bytes.resize(HEAD, 0);
    bincode::serde::encode_into_std_write(envelope, &mut bytes, config())
        .map_err(|e| CodecError::Malformed(e.to_string()))?;
    if bytes.len() > limit {
        return Err(CodecError::TooLarge(bytes.len()));
    }
    let sum = crc32fast::hash(&bytes[HEAD..]).to_le_bytes();
    bytes[HEAD - sum.len()..HEAD].copy_from_slice(&sum);
    Ok(bytes)
}

/// Appends a value to the words of a frame, padded with zeros.
pub(crate) fn append_words(value: &impl serde::Serialize, buffer: &mut Vec<u8>, frame: &mut Vec<u64>) {
    buffer.clear();
    // Serialising names and numbers cannot fail.
    let _ = bincode::serde::encode_into_std_write(value, buffer, config());
    buffer.resize(buffer.len().next_multiple_of(8), 0);
    let (words, _) = buffer.as_chunks();
    frame.extend(words.iter().copied().map(u64::from_le_bytes));
}

/// The inverse of [`append_words`].
pub(crate) fn from_words<T: DeserializeOwned>(words: &[u64]) -> Option<T> {
    take(&mut bytes_of(words).as_flattened())
}

/// The first `most` items of a list that [`append_words`] has written.
pub(crate) fn first_items<T: DeserializeOwned>(words: &[u64], most: usize) -> Option<Vec<T>> {
    let bytes = bytes_of(words);
    let mut rest = bytes.as_flattened();
    let count: usize = take(&mut rest)?;
    (0..count.min(most)).map(|_| take(&mut rest)).collect()
}

fn bytes_of(words: &[u64]) -> Vec<[u8; 8]> {
    words.iter().map(|word| word.to_le_bytes()).collect()
}

/// Takes a value from the start of `bytes`.
fn take<T: DeserializeOwned>(bytes: &mut &[u8]) -> Option<T> {
    let (value, used) = bincode::serde::decode_from_slice(bytes, config()).ok()?;
    *bytes = bytes.get(used..)?;
    Some(value)
}

fn read(bytes: &[u8], limit: usize) -> Result<Envelope, CodecError> {
    if bytes.len() > limit {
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
    let (envelope, used) = bincode::serde::decode_from_slice(body, config())
        .map_err(|e| CodecError::Malformed(e.to_string()))?;
    if used != body.len() {
        return Err(CodecError::Malformed(format!("{} bytes left over", body.len() - used)));
    }
    Ok(envelope)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::{AgentId, Epoch, Revision, StepIndex};
    use crate::message::{Act, Gate, Message, Request, Step};
    use proptest::prelude::*;

    const TOPIC: Topic = Topic::Request(AgentId(1));

    fn sample() -> Envelope {
        let gates = vec![Gate { agent: AgentId(3), done: StepIndex(1) }];
        let step = Step::new(Act::new("PutObject", ["r", "Apple_1"]), gates);
        Envelope {
            revision: Revision { incarnation: 1, number: 300 },
            message: Message::Request(AgentId(1), Request::new(Epoch(2), StepIndex(5), step)),
        }
    }

    #[test]
    fn another_version_is_refused_by_name() {
        let mut bytes = encode(&sample()).unwrap();
        bytes[4] = 99;
        assert_eq!(decode(TOPIC, &bytes).unwrap_err(), CodecError::Version { found: 99 });
    }

    /// Short words are the worst case: beside each stands its length.
    #[test]
    #[ignore = "long"]
    fn whatever_can_be_sent_can_be_read() {
        let words = |count: usize| Envelope {
            revision: Revision { incarnation: 0, number: 1 },
            message: Message::FactTable {
                facts: vec!["on".into(); count],
                numbering: 0,
                objects: Default::default(),
            },
        };
        let each = (encode(&words(2_000)).unwrap().len() - encode(&words(1_000)).unwrap().len()) / 1_000;
        let most = (MAX_FACT_TABLE_BYTES - 100) / each;
        let bytes = encode(&words(most)).unwrap();
        assert!(bytes.len() > MAX_FACT_TABLE_BYTES - 200 && bytes.len() <= MAX_FACT_TABLE_BYTES);
        assert_eq!(decode(Topic::Vocabulary, &bytes).unwrap(), words(most));
        assert!(matches!(encode(&words(most + 200)), Err(CodecError::TooLarge(_))));
    }

    #[test]
    fn only_the_list_of_facts_may_be_larger_than_other_messages() {
        let table = |bytes: usize| Envelope {
            revision: Revision { incarnation: 0, number: 1 },
            message: Message::FactTable {
                facts: vec!["x".repeat(bytes)],
                numbering: 0,
                objects: Default::default(),
            },
        };
        let large = table(MAX_FACT_TABLE_BYTES - 100);
        let bytes = encode(&large).unwrap();
        assert!(decode(Topic::Vocabulary, &bytes).is_ok_and(|read| read == large));
        assert!(matches!(decode(Topic::Grant, &bytes), Err(CodecError::TooLarge(_))));
        assert!(matches!(encode(&table(MAX_FACT_TABLE_BYTES)), Err(CodecError::TooLarge(_))));
    }

    #[test]
    fn a_hostile_length_is_an_error_not_an_allocation() {
        // The revision, the variant `FactTable`, and a list that claims 2^63 entries.
        let mut body = vec![0, 0, 9, 253];
        body.extend((1u64 << 63).to_le_bytes());
        let mut bytes = Vec::from(MAGIC);
        bytes.extend(WIRE_VERSION.to_le_bytes());
        bytes.extend(crc32fast::hash(&body).to_le_bytes());
        bytes.extend(body);
        assert!(matches!(decode(TOPIC, &bytes), Err(CodecError::Malformed(_))));
    }

    proptest! {
        #[test]
        fn random_bytes_never_panic(bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
            let _ = decode(TOPIC, &bytes);
        }

        #[test]
        fn any_flipped_bit_is_noticed(at in 0usize..1000, bit in 0u8..8) {
            let mut bytes = encode(&sample()).unwrap();
            let at = at % bytes.len();
            bytes[at] ^= 1 << bit;
            prop_assert!(decode(TOPIC, &bytes).is_err());
        }
    }
}
