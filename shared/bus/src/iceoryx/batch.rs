//! Several messages in one sample. A publisher that speaks to or for many robots sends those of a turn together, since a
//! sample costs both sides more than a small message does.
//!
//! Each message follows a prefix: its topic's kind, its robot and its length, as 16-bit little-endian numbers.

use lamma_protocol::Topic;

use super::head::Head;

/// The largest batch, in bytes. Every sample of a publisher has room for its largest, so batches stay as small as a
/// robot's usual directive.
const MAX_BYTES: usize = 2000;
const PREFIX: usize = 6;

#[derive(Default)]
pub(super) struct Batch {
    bytes: Vec<u8>,
    /// The topic of the first message, to speak of the batch.
    first: Option<Topic>,
}

impl Batch {
    /// Adds a message, unless it does not fit.
    pub(super) fn add(&mut self, topic: Topic, message: &[u8]) -> bool {
        if self.bytes.len() + PREFIX + message.len() > MAX_BYTES {
            return false;
        }
        let Head { kind, agent, .. } = Head::new(topic, 0);
        self.bytes
            .extend([kind as u16, agent as u16, message.len() as u16].map(u16::to_le_bytes).as_flattened());
        self.bytes.extend_from_slice(message);
        self.first.get_or_insert(topic);
        true
    }

    /// The topic of its first message and all its bytes, unless it is empty.
    pub(super) fn content(&self) -> Option<(Topic, &[u8])> {
        Some((self.first?, &self.bytes))
    }

    pub(super) fn clear(&mut self) {
        self.bytes.clear();
        self.first = None;
    }
}

/// The messages in a sample, each with its head. They end with a `None` if a batch is damaged.
pub(super) fn messages(head: Head, sample: &[u8]) -> impl Iterator<Item = Option<(Head, &[u8])>> {
    let mut rest = if head.is_batch() { sample } else { &[] };
    let batched = std::iter::from_fn(move || {
        (!rest.is_empty()).then(|| {
            let (prefix, later) = std::mem::take(&mut rest).split_first_chunk::<PREFIX>()?;
            let [kind, agent, length] = [0, 2, 4].map(|at| u16::from_le_bytes([prefix[at], prefix[at + 1]]));
            let (message, later) = later.split_at_checked(length.into())?;
            rest = later;
            Some((Head { kind: kind.into(), agent: agent.into(), ..head }, message))
        })
    });
    (!head.is_batch()).then_some(Some((head, sample))).into_iter().chain(batched)
}

#[test]
fn a_batch_gives_back_its_messages_and_a_cut_one_says_so() {
    let topic = |agent| Topic::Report(lamma_protocol::AgentId(agent));
    let mut batch = Batch::default();
    assert!(batch.add(topic(3), b"one") && batch.add(topic(700), b""));
    assert!(!batch.add(topic(4), &[0; MAX_BYTES - PREFIX]));
    let (_, bytes) = batch.content().unwrap();
    let read = |bytes| {
        Vec::from_iter(messages(Head::of_batch(1), bytes).map(|it| it.map(|(head, it)| (head.agent, it))))
    };
    assert_eq!(read(bytes), [Some((3, &b"one"[..])), Some((700, &b""[..]))]);
    assert_eq!(read(&bytes[..bytes.len() - 1]), [Some((3, &b"one"[..])), None]);
}
