//! An endpoint's Zenoh sessions: joining the router, sending samples, and passing those that arrive to the `Mailbox`.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use lamma_protocol::{AgentId, Node, Topic, codec};
use zenoh::bytes::ZBytes;
use zenoh::key_expr::KeyExpr;
use zenoh::liveliness::LivelinessToken;
use zenoh::pubsub::{Publisher, Subscriber};
use zenoh::qos::CongestionControl;
use zenoh::sample::{Sample, SampleKind};
use zenoh::{Session, Wait};

use super::attachment::{Attachment, Unreadable};
use super::config::Room;
use super::keys::{Keys, Stamp};
use super::mailbox::Mailbox;
use super::outbox::{Message, Outgoing};
use super::parts::{Label, PART_BYTES, Reassembly};
use super::{Join, OpenError, config};

/// How long the router may take to answer a session that joins. It is asked again while [`Join::patience`] lasts.
const PATIENCE: Duration = Duration::from_secs(10);
/// The same when a session leaves, and between the parts of a message.
const LAST_PATIENCE: Duration = Duration::from_secs(1);
const ASK_AGAIN: Duration = Duration::from_millis(100);

/// A router that starts takes sessions before it answers them, which looks like a refusal for at most so long.
const ROUTER_START: Duration = Duration::from_secs(3);

/// The nodes to which robots have links.
const CENTRAL: [Node; 2] = [Node::Coordinator, Node::Simulator];

pub(super) struct Connection {
    node: Node,
    join: Join,
    keys: Keys,
    /// The `session` of its stamps and its token.
    opened: u64,
    session: Session,
    /// A second session, opened for the first large message. It waits for room in the queue, where `session` drops.
    large: Option<Session>,
    /// With a declared publisher the router caches the key's route. Otherwise it would work that out for each message.
    publishers: BTreeMap<(Topic, Room), Publisher<'static>>,
    /// How often each topic has been sent in parts.
    sent_in_parts: BTreeMap<Topic, usize>,
    // These end when they are dropped.
    subscribers: BTreeMap<String, Subscriber<()>>,
    _tokens: Vec<LivelinessToken>,
    _robots_keys: Vec<KeyExpr<'static>>,
}

impl Connection {
    /// Returns when the router knows what this node reads.
    pub fn open(
        join: &Join,
        node: Node,
        opened: u64,
        mailbox: &Arc<Mailbox>,
    ) -> Result<Connection, OpenError> {
        let fail = |reason: String| OpenError::Connect { node, at: join.connect.clone(), reason };
        let session =
            zenoh::open(config::client(join, Room::AtOnce)?).wait().map_err(|e| fail(e.to_string()))?;
        let keys = Keys::new(&join.run);
        let robots_keys = declare_robots_keys(&session, &keys, node, join.agents)?;
        let mut subscribers = BTreeMap::new();
        for key in keys.read_by(node) {
            let take = deliver(keys.clone(), Arc::clone(mailbox));
            let declared = session.declare_subscriber(key.clone()).callback(take).wait();
            subscribers.insert(key.clone(), declared.map_err(|e| refused(node, key, &e))?);
        }
        for key in keys.live_readers_of(node) {
            let take = meet(node, keys.clone(), Arc::clone(mailbox));
            let watch = session.liveliness().declare_subscriber(key.clone()).history(true).callback(take);
            subscribers.insert(key.clone(), watch.wait().map_err(|e| refused(node, key, &e))?);
        }
        let offer = CENTRAL.contains(&node).then(|| keys.offer_of_links(node));
        let mut tokens = Vec::new();
        for key in offer.into_iter().chain([keys.live(node, opened)]) {
            let token = session.liveliness().declare_token(key.clone()).wait();
            tokens.push(token.map_err(|e| refused(node, key, &e))?);
        }
        let asked = Instant::now();
        let may_answer_yet = |heard| match heard {
            Heard::Answered => false,
            Heard::Ended => join.identity.is_some() && asked.elapsed() < ROUTER_START,
            Heard::Nothing => asked.elapsed() < join.patience,
        };
        let mut heard = sync(&session, &keys, node, PATIENCE);
        while may_answer_yet(heard) {
            std::thread::sleep(ASK_AGAIN);
            heard = sync(&session, &keys, node, PATIENCE);
        }
        match (heard, &join.identity) {
            (Heard::Answered, _) | (Heard::Ended, None) => {}
            (_, Some(identity)) => return Err(OpenError::NotItself { node, name: identity.name.clone() }),
            (Heard::Nothing, None) => return Err(fail("the router is not responding".into())),
        }
        Ok(Connection {
            node,
            join: join.clone(),
            keys,
            opened,
            session,
            large: None,
            publishers: BTreeMap::new(),
            sent_in_parts: BTreeMap::new(),
            subscribers,
            _tokens: tokens,
            _robots_keys: robots_keys,
        })
    }

    /// Another connection of the same node. Its peers see no difference.
    pub(crate) fn reopen(&self, mailbox: &Arc<Mailbox>) -> Result<Connection, OpenError> {
        // The node's event loop stands still meanwhile.
        let join = Join { patience: PATIENCE, ..self.join.clone() };
        let mut new = Connection::open(&join, self.node, self.opened, mailbox)?;
        new.subscribers.retain(|key, _| self.subscribers.contains_key(key));
        Ok(new)
    }

    pub(crate) fn unsubscribe(&mut self, topic: Topic) {
        self.subscribers.remove(&self.keys.topic(topic));
    }

    pub fn send(&mut self, Outgoing { topic, mut message, header }: Outgoing) -> zenoh::Result<()> {
        // A header must not wait behind a large message in the other session, so it goes by itself.
        let large = message.take_if(|message| message.bytes.len() >= config::LARGE);
        if message.is_some() || header.is_some() {
            let Message { number, bytes } = message.unwrap_or(Message { number: 0, bytes: ZBytes::new() });
            let stamp = Stamp { session: self.opened, number };
            let attachment =
                header.map_or(Attachment::Plain(stamp), |header| Attachment::Linked(stamp, header));
            self.put(topic, Room::AtOnce, bytes, &attachment)?;
        }
        large.map_or(Ok(()), |message| self.send_large(topic, message))
    }

    fn send_large(&mut self, topic: Topic, Message { number, bytes }: Message) -> zenoh::Result<()> {
        if self.large.is_none() {
            self.large = Some(zenoh::open(config::client(&self.join, Room::Awaited)?).wait()?);
        }
        let stamp = Stamp { session: self.opened, number };
        // A TLS router has one thread and cannot send while it routes, so it drops what exceeds a link's queue. The
        // longest messages would seldom get through any router whole.
        if self.join.identity.is_none() && bytes.len() <= codec::MAX_MESSAGE_BYTES {
            return self.put(topic, Room::Awaited, bytes, &Attachment::Plain(stamp));
        }
        let bytes = bytes.to_bytes();
        let mut parts: Vec<(u16, &[u8])> = (0..).zip(bytes.chunks(PART_BYTES)).collect();
        let (count, times) = (parts.len(), self.sent_in_parts.entry(topic).or_default());
        // Each time another part leads, so that a slow link does not always lose the same parts.
        parts.rotate_left(*times % count);
        *times += 1;
        for (index, part) in parts {
            let label = Label { stamp, index, count: count as u16 };
            self.put(topic, Room::Awaited, part.into(), &Attachment::Part(label))?;
            // If the router does not answer, the rest is left to a repetition.
            let heard = self.large.as_ref().map(|large| sync(large, &self.keys, self.node, LAST_PATIENCE));
            if heard != Some(Heard::Answered) {
                break;
            }
        }
        Ok(())
    }

    fn put(&mut self, topic: Topic, room: Room, bytes: ZBytes, attachment: &Attachment) -> zenoh::Result<()> {
        let publisher = match self.publishers.entry((topic, room)) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => {
                let session = self.large.as_ref().filter(|_| room == Room::Awaited).unwrap_or(&self.session);
                let builder = session
                    .declare_publisher(self.keys.topic(topic))
                    .congestion_control(CongestionControl::Drop);
                new.insert(builder.express(config::at_once(self.join.agents)).wait()?)
            }
        };
        publisher.put(bytes).attachment(attachment.to_bytes(topic)).wait()
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        // Waits until the router has the last messages, before the session ends.
        for session in [Some(&self.session), self.large.as_ref()].into_iter().flatten() {
            let _ = sync(session, &self.keys, self.node, LAST_PATIENCE);
            if let Err(error) = session.close().wait() {
                tracing::debug!("{} did not close its session cleanly: {error}", self.node);
            }
        }
    }
}

/// Declares the keys that a node reads through a wildcard. A session caches the route only of a declared key, and compares
/// any other with the keys of all robots, for each sample that arrives.
fn declare_robots_keys(
    session: &Session,
    keys: &Keys,
    node: Node,
    agents: u16,
) -> Result<Vec<KeyExpr<'static>>, OpenError> {
    let topics = (0..agents).map(AgentId).flat_map(|agent| [Topic::Report(agent), Topic::Request(agent)]);
    let declare =
        |key: String| session.declare_keyexpr(key.clone()).wait().map_err(|e| refused(node, key, &e));
    topics.filter(|topic| topic.read_by(node)).map(|topic| declare(keys.topic(topic))).collect()
}

fn refused(node: Node, key: String, reason: &zenoh::Error) -> OpenError {
    OpenError::Declare { node, key, reason: reason.to_string() }
}

/// What a subscription does with what arrives, in a thread of Zenoh's.
fn deliver(keys: Keys, mailbox: Arc<Mailbox>) -> impl Fn(Sample) + Send + Sync + 'static {
    let reassembly = Mutex::new(Reassembly::default());
    move |sample| {
        let Some(topic) = keys.topic_of(sample.key_expr()) else { return };
        if sample.kind() != SampleKind::Put {
            return;
        }
        let (attachment, payload) =
            (sample.attachment().map(ZBytes::to_bytes).unwrap_or_default(), sample.payload());
        let copy = |to: &mut Vec<u8>| payload.slices().for_each(|slice| to.extend_from_slice(slice));
        match Attachment::from_bytes(topic, &attachment) {
            Ok(Attachment::Plain(stamp)) => mailbox.deliver(topic, Some(stamp), payload.len(), copy),
            Ok(Attachment::Linked(stamp, header)) => {
                mailbox.deliver_linked(topic, stamp, header, payload.len(), copy)
            }
            Ok(Attachment::Part(label)) => {
                let mut reassembly = reassembly.lock().unwrap_or_else(PoisonError::into_inner);
                if let Some(whole) = reassembly.add(topic, label, &payload.to_bytes()) {
                    mailbox.deliver(topic, Some(label.stamp), whole.len(), |to| *to = whole);
                }
            }
            Err(Unreadable::Foreign) => mailbox.deliver(topic, None, payload.len(), copy),
            Err(Unreadable::OtherTopic) => mailbox.misdelivered(topic),
        }
    }
}

/// The callback for liveliness tokens: tells the mailbox of nodes that join and leave.
fn meet(own: Node, keys: Keys, mailbox: Arc<Mailbox>) -> impl Fn(Sample) + Send + Sync + 'static {
    move |sample| {
        let token = keys.node_of_token(sample.key_expr()).filter(|(node, _)| *node != own);
        match (token, sample.kind()) {
            (Some((node, session)), SampleKind::Put) => mailbox.joined(node, session),
            (Some((node, session)), SampleKind::Delete) => mailbox.left(node, session),
            (None, SampleKind::Put) => {
                let key = sample.key_expr().as_str();
                if let Some(node) = CENTRAL.into_iter().find(|node| keys.offer_of_links(*node) == key) {
                    mailbox.offered_links(node);
                }
            }
            (None, SampleKind::Delete) => {}
        }
    }
}

/// What came of asking the router whether it has seen all that this session sent before.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Heard {
    /// The router has seen everything, and accepts this session's identity.
    Answered,
    /// The question has ended without an answer: the router is one that gives none, or its rules have dropped it.
    Ended,
    /// Nothing came in time.
    Nothing,
}

/// Waits until the router has seen all that this session sent before.
fn sync(session: &Session, keys: &Keys, node: Node, patience: Duration) -> Heard {
    let (tell, told) = std::sync::mpsc::channel::<bool>();
    // The query ends when its callback, which holds the sender, is dropped. When its time is over it is answered by
    // an error.
    let ask = session.get(keys.sync(node)).timeout(patience);
    let asked = ask.congestion_control(CongestionControl::Block).callback(move |reply| {
        let _ = tell.send(reply.result().is_ok());
    });
    match asked.wait().map(|()| told.recv_timeout(patience)) {
        Ok(Ok(true)) => Heard::Answered,
        Ok(Err(std::sync::mpsc::RecvTimeoutError::Disconnected)) => Heard::Ended,
        Ok(Ok(false) | Err(std::sync::mpsc::RecvTimeoutError::Timeout)) | Err(_) => Heard::Nothing,
    }
}
