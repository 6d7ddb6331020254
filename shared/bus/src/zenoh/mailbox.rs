//! What Zenoh's threads leave for the endpoint's own thread: the newest message of each topic, and which nodes have
//! joined or left. Its size is bounded by the team, whatever arrives.
//!
//! To *ring* is to wake the endpoint's thread from `wait`. A *frame* is one published version of the world state.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::task::Wake;
use std::time::{Duration, Instant};

use lamma_protocol::{Awaits, Frame, LinkHeader, Node, Topic, codec};

use super::keys::Stamp;

/// The state that Zenoh's threads share with the endpoint, and the condition variable that wakes it.
#[derive(Debug)]
pub(super) struct Mailbox {
    contents: Mutex<Contents>,
    rung: Condvar,
}

#[derive(Debug)]
struct Contents {
    rung: bool,
    /// Which frames ring.
    awaits: Awaits,
    slots: BTreeMap<Topic, Slot>,
    news: BTreeMap<Topic, Content>,
    headers: BTreeMap<Topic, (u64, LinkHeader)>,
    misdelivered: Option<Topic>,
    /// The sessions of each node that are there. More than one while a node starts again.
    present: BTreeMap<Node, BTreeSet<u64>>,
    joined: BTreeSet<Node>,
    /// Who has offered links since the last look.
    offers: BTreeSet<Node>,
    left: BTreeSet<Node>,
    /// Who was there and is not: since when.
    absent: BTreeMap<Node, Instant>,
}

/// The most sessions of one node that are tracked. With more, only the hint that the node has left may be wrong.
const SESSIONS: usize = 16;

#[derive(Debug, Default)]
struct Slot {
    newest: Option<Stamp>,
    /// The last sample that could not be read. Its repetitions are ignored.
    unreadable: Option<Stamp>,
}

/// What lies on a topic.
#[derive(Debug)]
pub(super) enum Content {
    /// Bytes that the endpoint has yet to decode.
    Bytes(Stamp, Vec<u8>),
    /// The message was not copied, for this reason.
    Refused(String),
}

impl Contents {
    /// Keeps a message if it is new. True if that is worth waking the endpoint.
    fn keep(
        &mut self,
        topic: Topic,
        stamp: Option<Stamp>,
        len: usize,
        copy: impl FnOnce(&mut Vec<u8>),
    ) -> bool {
        let Some(slot) = self.slots.get_mut(&topic) else { return false };
        if stamp.is_some() && (stamp <= slot.newest || stamp == slot.unreadable) {
            return false;
        }
        let content = match stamp {
            // It must not displace an unread message, whose repetitions would count as old.
            None if self.news.contains_key(&topic) => return false,
            None => Content::Refused("the sample has no lamma attachment".into()),
            Some(_) if len > codec::max_bytes(topic) => {
                Content::Refused(codec::CodecError::TooLarge(len).to_string())
            }
            Some(stamp) => {
                let mut bytes = Vec::new();
                copy(&mut bytes);
                Content::Bytes(stamp, bytes)
            }
        };
        slot.newest = stamp.or(slot.newest);
        let rings = match &content {
            Content::Bytes(_, bytes) if topic == Topic::Frame => is_awaited(bytes, self.awaits),
            _ => true,
        };
        self.news.insert(topic, content);
        rings
    }
}

/// All that was there at one look.
#[derive(Debug, Default)]
pub(super) struct Mail {
    /// In the order of [`Topic`]'s own.
    pub(super) news: Vec<(Topic, Content)>,
    /// The newest header of each link, with its sender's session.
    pub(super) headers: BTreeMap<Topic, (u64, LinkHeader)>,
    /// A topic under whose key a sample of another has arrived.
    pub(super) misdelivered: Option<Topic>,
    /// Who has gone.
    pub(super) left: BTreeSet<Node>,
}

impl Mailbox {
    pub(super) fn new(topics: impl IntoIterator<Item = Topic>) -> Mailbox {
        let slots = topics.into_iter().map(|t| (t, Slot::default())).collect();
        let contents = Contents {
            rung: false,
            awaits: Awaits::AnyFrame,
            slots,
            news: BTreeMap::new(),
            headers: BTreeMap::new(),
            misdelivered: None,
            present: BTreeMap::new(),
            joined: BTreeSet::new(),
            offers: BTreeSet::new(),
            left: BTreeSet::new(),
            absent: BTreeMap::new(),
        };
        Mailbox { contents: Mutex::new(contents), rung: Condvar::new() }
    }

    fn lock(&self) -> MutexGuard<'_, Contents> {
        // Nobody panics while it is held: values are replaced whole.
        self.contents.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes a publication in, unless a newer one of its topic was here. `copy` appends its bytes to a buffer.
    pub(super) fn deliver(
        &self,
        topic: Topic,
        stamp: Option<Stamp>,
        len: usize,
        copy: impl FnOnce(&mut Vec<u8>),
    ) {
        let mut contents = self.lock();
        if contents.keep(topic, stamp, len, copy) {
            self.ring(contents);
        }
    }

    /// As [`Mailbox::deliver`], for a sample of a link.
    pub(super) fn deliver_linked(
        &self,
        topic: Topic,
        stamp: Stamp,
        header: LinkHeader,
        len: usize,
        copy: impl FnOnce(&mut Vec<u8>),
    ) {
        let mut contents = self.lock();
        if !contents.slots.contains_key(&topic) {
            return;
        }
        let unread = contents.headers.get(&topic).map(|(session, header)| (*session, header.sent));
        if unread < Some((stamp.session, header.sent)) {
            contents.headers.insert(topic, (stamp.session, header));
        }
        if stamp.number > 0 {
            contents.keep(topic, Some(stamp), len, copy);
        }
        self.ring(contents);
    }

    pub(super) fn misdelivered(&self, topic: Topic) {
        let mut contents = self.lock();
        contents.misdelivered = Some(topic);
        self.ring(contents);
    }

    /// The sample with this stamp could not be read. It may be of another publisher with a later session, beside which all
    /// true messages would count as old.
    pub(super) fn disown(&self, topic: Topic, stamp: Stamp) {
        if let Some(slot) = self.lock().slots.get_mut(&topic).filter(|slot| slot.newest == Some(stamp)) {
            *slot = Slot { newest: None, unreadable: Some(stamp) };
        }
    }

    pub(super) fn offered_links(&self, node: Node) {
        let mut contents = self.lock();
        contents.offers.insert(node);
        self.ring(contents);
    }

    pub(super) fn take_offers(&self) -> BTreeSet<Node> {
        std::mem::take(&mut self.lock().offers)
    }

    /// Takes no more of this topic.
    pub(super) fn close(&self, topic: Topic) {
        let mut contents = self.lock();
        contents.slots.remove(&topic);
        contents.news.remove(&topic);
    }

    /// Sets which frames ring from now on. If an unread frame is here, the next wait ends at once, since that frame may
    /// be awaited now.
    pub(super) fn await_frames(&self, awaits: Awaits) {
        let mut contents = self.lock();
        contents.awaits = awaits;
        let here = contents.news.contains_key(&Topic::Frame);
        contents.rung |= here;
    }

    /// A session of a node is there and hears.
    pub(super) fn joined(&self, node: Node, session: u64) {
        let mut contents = self.lock();
        let sessions = contents.present.entry(node).or_default();
        if sessions.len() < SESSIONS {
            sessions.insert(session);
        }
        contents.left.remove(&node);
        contents.absent.remove(&node);
        contents.joined.insert(node);
        self.ring(contents);
    }

    /// A session of a node cannot be heard of any more.
    pub(super) fn left(&self, node: Node, session: u64) {
        let mut contents = self.lock();
        let sessions = contents.present.entry(node).or_default();
        if sessions.remove(&session) && sessions.is_empty() {
            contents.joined.remove(&node);
            contents.left.insert(node);
            contents.absent.insert(node, Instant::now());
            self.ring(contents);
        }
    }

    fn ring(&self, mut contents: MutexGuard<'_, Contents>) {
        let was_rung = std::mem::replace(&mut contents.rung, true);
        drop(contents);
        // Notifying is a system call even if nobody sleeps.
        if !was_rung {
            self.rung.notify_all();
        }
    }

    /// Takes what has arrived.
    pub(super) fn take(&self) -> Mail {
        let mut contents = self.lock();
        Mail {
            news: std::mem::take(&mut contents.news).into_iter().collect(),
            headers: std::mem::take(&mut contents.headers),
            misdelivered: contents.misdelivered.take(),
            left: std::mem::take(&mut contents.left),
        }
    }

    /// Takes who has come, each with its newest session.
    pub(super) fn take_joined(&self) -> Vec<(Node, u64)> {
        let mut contents = self.lock();
        let joined = std::mem::take(&mut contents.joined).into_iter();
        joined.filter_map(|node| Some((node, *contents.present.get(&node)?.last()?))).collect()
    }

    /// Who is there.
    pub(super) fn present(&self) -> BTreeSet<Node> {
        let contents = self.lock();
        contents.present.iter().filter(|(_, sessions)| !sessions.is_empty()).map(|(node, _)| *node).collect()
    }

    /// Who was there and is not, and for how long.
    pub(super) fn absent(&self) -> BTreeMap<Node, Duration> {
        self.lock().absent.iter().map(|(node, since)| (*node, since.elapsed())).collect()
    }

    /// Sleeps until somebody rings or the time is over; false if it was the time.
    pub(super) fn wait(&self, until: Option<Instant>) -> bool {
        let mut contents = self.lock();
        while !contents.rung {
            contents = match until.map(|u| u.saturating_duration_since(Instant::now())) {
                None => self.rung.wait(contents).unwrap_or_else(PoisonError::into_inner),
                Some(Duration::ZERO) => return false,
                Some(left) => {
                    self.rung.wait_timeout(contents, left).unwrap_or_else(PoisonError::into_inner).0
                }
            };
        }
        contents.rung = false;
        true
    }
}

fn is_awaited(frame: &[u8], awaits: Awaits) -> bool {
    match awaits {
        Awaits::AnyFrame => true,
        Awaits::NoFrame => false,
        // Bytes that are no whole number of words wake the owner, which refuses them.
        Awaits::Opening(gate) => words(frame).is_none_or(|w| Frame::new(&w).is_ok_and(|f| f.open(gate))),
    }
}

/// The words of a frame, from the bytes that they travel as.
pub(super) fn words(bytes: &[u8]) -> Option<Vec<u64>> {
    let (words, rest) = bytes.as_chunks::<8>();
    rest.is_empty().then(|| words.iter().map(|w| u64::from_le_bytes(*w)).collect())
}

impl Wake for Mailbox {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        self.ring(self.lock());
    }
}

#[cfg(test)]
mod tests {
    use lamma_protocol::frame::write_frame;
    use lamma_protocol::message::Gate;
    use lamma_protocol::{AgentId, FrameHeader, StepIndex};

    use super::*;

    fn deliver(mailbox: &Mailbox, session: u64, number: u64) {
        let bytes = [number as u8];
        mailbox.deliver(Topic::Grant, Some(Stamp { session, number }), 1, |to| to.extend(bytes));
    }

    fn taken(mailbox: &Mailbox) -> Vec<u8> {
        let news = mailbox.take().news.into_iter();
        news.map(|(_, c)| if let Content::Bytes(_, b) = c { b[0] } else { 255 }).collect()
    }

    #[test]
    fn the_newest_wins_whatever_the_order_and_however_often() {
        let mailbox = Mailbox::new([Topic::Grant]);
        for (session, number) in [(1, 2), (1, 1), (1, 2)] {
            deliver(&mailbox, session, number);
        }
        assert_eq!(taken(&mailbox), [2]);
        deliver(&mailbox, 1, 2);
        assert_eq!(taken(&mailbox), Vec::<u8>::new(), "a repeat is no news");
        deliver(&mailbox, 2, 1);
        deliver(&mailbox, 1, 3);
        assert_eq!(taken(&mailbox), [1], "a later session is newer");
    }

    #[test]
    fn a_node_has_left_when_its_last_session_has() {
        let (mailbox, node) = (Mailbox::new([]), Node::Simulator);
        mailbox.joined(node, 1);
        mailbox.joined(node, 2);
        mailbox.left(node, 1);
        mailbox.left(node, 1);
        assert!(mailbox.take().left.is_empty(), "it has started again");
        assert_eq!(mailbox.take_joined(), [(node, 2)]);
        mailbox.left(node, 2);
        assert_eq!(mailbox.take().left, [node].into());
    }

    #[test]
    fn only_an_awaited_frame_rings_and_none_is_missed() {
        let mailbox = Mailbox::new([Topic::Frame]);
        let frame = |number: u64, done: u32| {
            let progress = vec![StepIndex(done)];
            let words =
                write_frame(&FrameHeader { version: number, progress, ..FrameHeader::default() }, &[]);
            let bytes: Vec<u8> = words.iter().flat_map(|w| w.to_le_bytes()).collect();
            mailbox.deliver(Topic::Frame, Some(Stamp { session: 1, number }), bytes.len(), |to| {
                to.extend(&bytes)
            });
        };
        let rings = || mailbox.wait(Some(Instant::now()));
        mailbox.await_frames(Awaits::Opening(Gate { agent: AgentId(0), done: StepIndex(2) }));
        frame(1, 1);
        assert!(!rings(), "the gate is closed");
        frame(2, 2);
        assert!(rings(), "the gate is open");
        mailbox.take();
        mailbox.await_frames(Awaits::NoFrame);
        frame(3, 3);
        assert!(!rings(), "none is awaited");
        mailbox.await_frames(Awaits::AnyFrame);
        assert!(rings(), "one has come before it was awaited");
    }

    #[test]
    fn what_is_foreign_or_too_large_is_not_copied() {
        let mailbox = Mailbox::new([Topic::Grant]);
        let stamp = Some(Stamp { session: 1, number: 1 });
        for (stamp, len) in [(None, 1), (stamp, codec::MAX_MESSAGE_BYTES + 1)] {
            mailbox.deliver(Topic::Grant, stamp, len, |_| panic!("not to be copied"));
            assert!(matches!(&mailbox.take().news[..], [(Topic::Grant, Content::Refused(_))]));
        }
        mailbox.deliver(Topic::Command, stamp, 1, |_| panic!("not a topic of this node"));
        assert!(mailbox.take().news.is_empty());
    }
}
