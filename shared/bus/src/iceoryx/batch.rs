//! Several messages in one sample. A publisher that speaks to or for many robots sends those of a turn together, since a
//! sample costs both sides more than a small message does.
//!
//! Each message follows a prefix: its topic's kind, its robot and its length, as 32-bit little-endian numbers.

use lamma_protocol::Topic;

use super::head::Head;

/// A batch that has its least number of messages takes more up to this size, in bytes. Every sample of a publisher has room
/// for its largest, so batches stay small.
const USUAL_BYTES: usize = 2000;
/// The memory that a batch keeps between its uses, in bytes.
const KEPT_BYTES: usize = 64 << 10;
const PREFIX: usize = 12;

/// How many messages each batch of a turn has at least, but for the last. A reader's buffer is shorter by this factor, and
/// iceoryx2's tables take 14 kB of a publisher's memory for each place in that buffer.
pub(super) fn least_messages(topics: usize) -> usize {
    (topics / 32).clamp(1, 16)
}

pub(super) struct Batch {
    least: usize,
    bytes: Vec<u8>,
    messages: usize,
    /// The topic of the first message, to speak of the batch.
    first: Option<Topic>,
}

impl Batch {
    /// For a publisher with so many topics.
    pub(super) fn new(topics: usize) -> Batch {
        Batch { least: least_messages(topics), bytes: Vec::new(), messages: 0, first: None }
    }

    /// Whether it must be sent before this message is added.
    pub(super) fn is_full_for(&self, message: &[u8]) -> bool {
        self.messages >= self.least && self.bytes.len() + PREFIX + message.len() > USUAL_BYTES
    }

    pub(super) fn add(&mut self, topic: Topic, message: &[u8]) {
        let Head { kind, agent, .. } = Head::new(topic, 0);
        self.bytes.extend([kind, agent, message.len() as u32].map(u32::to_le_bytes).as_flattened());
        self.bytes.extend_from_slice(message);
        self.messages += 1;
        self.first.get_or_insert(topic);
    }

    /// The topic of its first message and all its bytes, unless it is empty.
    pub(super) fn content(&self) -> Option<(Topic, &[u8])> {
        Some((self.first?, &self.bytes))
    }

    pub(super) fn clear(&mut self) {
        self.bytes.clear();
        self.bytes.shrink_to(KEPT_BYTES);
        (self.messages, self.first) = (0, None);
    }
}

/// The messages in a sample, each with its head. They end with a `None` if a batch is damaged.
pub(super) fn messages(head: Head, sample: &[u8]) -> impl Iterator<Item = Option<(Head, &[u8])>> {
    let mut rest = if head.is_batch() { sample } else { &[] };
    let batched = std::iter::from_fn(move || {
        (!rest.is_empty()).then(|| {
            let (prefix, later) = std::mem::take(&mut rest).split_first_chunk::<PREFIX>()?;
            let [kind, agent, length] = [0, 1, 2].map(|at| u32::from_le_bytes(prefix.as_chunks().0[at]));
            let (message, later) = later.split_at_checked(length as usize)?;
            rest = later;
            Some((Head { kind, agent, ..head }, message))
        })
    });
    (!head.is_batch()).then_some(Some((head, sample))).into_iter().chain(batched)
}

#[test]
fn a_batch_gives_back_its_messages_and_a_cut_one_says_so() {
    let topic = |agent| Topic::Report(lamma_protocol::AgentId(agent));
    let mut batch = Batch::new(64);
    batch.add(topic(3), b"one");
    assert!(!batch.is_full_for(&[0; USUAL_BYTES]), "it lacks its least number of messages");
    batch.add(topic(700), b"");
    assert!(batch.is_full_for(&[0; USUAL_BYTES]) && !batch.is_full_for(b"small"));
    let (_, bytes) = batch.content().unwrap();
    let read = |bytes| {
        Vec::from_iter(messages(Head::of_batch(1), bytes).map(|it| it.map(|(head, it)| (head.agent, it))))
    };
    assert_eq!(read(bytes), [Some((3, &b"one"[..])), Some((700, &b""[..]))]);
    assert_eq!(read(&bytes[..bytes.len() - 1]), [Some((3, &b"one"[..])), None]);
}
