//! Large messages in parts, for a router that cannot pass them on whole.
//!
//! The Zenoh endpoint labels each part with the message's *stamp*, its sender's session and sequence number. A reader
//! keeps the parts of the newest message of a topic, so repetitions of that message fill the gaps that losses have
//! left.

use std::collections::BTreeMap;

use lamma_protocol::{Topic, codec};

use super::keys::Stamp;

/// The size of a part: a small share of a link's queue.
pub(super) const PART_BYTES: usize = 128 << 10;

/// Which part of which message a sample is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Label {
    pub stamp: Stamp,
    pub index: u16,
    pub count: u16,
}

impl Label {
    /// As the bytes of an attachment.
    pub(crate) fn to_bytes(self) -> Vec<u8> {
        [&self.stamp.to_bytes()[..], &self.index.to_le_bytes(), &self.count.to_le_bytes()].concat()
    }

    /// None unless the attachment is that of a part of a message within the size limit.
    pub(crate) fn from_bytes(bytes: &[u8]) -> Option<Label> {
        let (rest, count) = bytes.split_last_chunk()?;
        let (stamp, index) = rest.split_last_chunk()?;
        let (index, count) = (u16::from_le_bytes(*index), u16::from_le_bytes(*count));
        let fits = index < count && usize::from(count) <= codec::MAX_FACT_TABLE_BYTES.div_ceil(PART_BYTES);
        Stamp::from_bytes(stamp).filter(|_| fits).map(|stamp| Label { stamp, index, count })
    }
}

/// The incomplete message of each topic.
#[derive(Default)]
pub(super) struct Reassembly(BTreeMap<Topic, Incomplete>);

struct Incomplete {
    stamp: Stamp,
    parts: BTreeMap<u16, Vec<u8>>,
}

impl Reassembly {
    /// Takes a part in, and gives the message if that completes it.
    pub fn add(&mut self, topic: Topic, label: Label, part: &[u8]) -> Option<Vec<u8>> {
        let empty = || Incomplete { stamp: label.stamp, parts: BTreeMap::new() };
        let message = self.0.entry(topic).or_insert_with(empty);
        if label.stamp < message.stamp || part.len() > PART_BYTES {
            return None;
        }
        if label.stamp > message.stamp {
            *message = empty();
        }
        message.parts.insert(label.index, part.to_vec());
        let complete = message.parts.keys().copied().eq(0..label.count);
        complete.then(|| Vec::from_iter(std::mem::take(&mut message.parts).into_values()).concat())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn label(number: u64, index: u16, count: u16) -> Label {
        Label { stamp: Stamp { session: 1, number }, index, count }
    }

    #[test]
    fn parts_join_in_any_order_and_never_across_messages() {
        let mut parts = Reassembly::default();
        let mut add =
            |number, index, part: &str| parts.add(Topic::Outcome, label(number, index, 2), part.as_bytes());
        assert_eq!(
            [add(1, 0, "a"), add(2, 1, "D"), add(1, 0, "a"), add(2, 1, "D")],
            [None, None, None, None]
        );
        assert_eq!(add(2, 0, "C"), Some(b"CD".to_vec()));
    }

    #[test]
    fn only_a_label_within_the_limit_is_read() {
        assert_eq!(Label::from_bytes(&label(7, 1, 2).to_bytes()), Some(label(7, 1, 2)));
        for wrong in [label(7, 2, 2).to_bytes(), label(7, 0, u16::MAX).to_bytes(), vec![0; 16], vec![]] {
            assert_eq!(Label::from_bytes(&wrong), None);
        }
    }
}
