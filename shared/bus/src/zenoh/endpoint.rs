//! The `Bus` of one process over Zenoh, as a client of a router.
//!
//! Zenoh may drop messages and keeps none for late joiners, so the `Outbox` keeps and repeats them. Zenoh's threads leave
//! what arrives in a `Mailbox`. A robot that states its interest opens links to the coordinator and the simulator, and
//! from then on gets views in place of frames.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::task::Waker;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use lamma_protocol::codec::encode;
use lamma_protocol::{
    Awaits, Envelope, Frame, Interest, LinkHeader, Message, Node, Note, Tick, Topic, Views,
};

use super::attachment::rank;
use super::connection::Connection;
use super::keys::Stamp;
use super::mailbox::{Content, Mail, Mailbox, words};
use super::outbox::{self, Kind, Outbox, reverse};
use super::{Join, OpenError, config, validity};
use crate::{Bus, Inbox, PublishError, Received, Stats, WaitError};

/// The least time between two new connections, in milliseconds.
const REOPEN_PAUSE_MS: u64 = 5_000;

/// The endpoint of one node, as a client of a router.
pub struct Endpoint {
    node: Node,
    agents: u16,
    /// The `session` of its stamps, and its tick 0.
    opened: u64,
    start: Instant,
    connection: Connection,
    may_reopen_at: Tick,
    failed_sends: u64,
    outbox: Outbox,
    mailbox: Arc<Mailbox>,
    inbox: Inbox,
    /// Of a robot that gets views.
    interest: Option<Interest>,
    /// Of the simulator.
    views: Views,
}

impl Endpoint {
    /// Joins a run as `node`. Returns when the router knows what this node reads: what is published through it
    /// from then on arrives here.
    pub fn open(join: &Join, node: Node) -> Result<Endpoint, OpenError> {
        let agents = join.agents;
        if !Topic::nodes(agents).contains(&node) {
            return Err(OpenError::NoSuchNode { node, agents });
        }
        if let Some(identity) = &join.identity {
            validity::check(identity)?;
        }
        let (opened, mailbox) = (now(), Arc::new(Mailbox::new(crate::topics_read_by(node, agents))));
        Ok(Endpoint {
            node,
            agents,
            opened,
            start: Instant::now(),
            connection: Connection::open(join, node, opened, &mailbox)?,
            may_reopen_at: Tick(0),
            failed_sends: 0,
            outbox: Outbox::default(),
            mailbox,
            inbox: Inbox::default(),
            interest: None,
            views: Views::default(),
        })
    }

    /// The present nodes among the readers of this node's topics.
    pub fn present(&self) -> BTreeSet<Node> {
        self.mailbox.present()
    }

    /// The readers of this node's topics that were present and are gone, and for how long. A reader may have ended, or
    /// its link may be down.
    pub fn absent(&self) -> BTreeMap<Node, Duration> {
        self.mailbox.absent()
    }

    fn tick(&self) -> Tick {
        Tick(u64::try_from(self.start.elapsed().as_micros()).unwrap_or(u64::MAX))
    }

    fn send(&mut self, topic: Topic, bytes: Vec<u8>, kind: Kind) -> Result<(), PublishError> {
        self.inbox.stats.published += 1;
        let message = outbox::Message { number: self.inbox.stats.published, bytes: bytes.into() };
        let Some(outgoing) = self.outbox.publish(self.tick(), topic, message, kind) else { return Ok(()) };
        self.connection.send(outgoing).map_err(|e| PublishError::Transport { topic, reason: e.to_string() })
    }

    /// Sends all that is due.
    fn flush(&mut self) {
        let now = self.tick();
        for (node, session) in self.mailbox.take_joined() {
            self.welcome(now, node, session);
        }
        for (agent, view) in self.views.take_due() {
            self.outbox.with_link(Topic::Ack(agent), |link| link.send_note(now, Note::View(view)));
        }
        while let Some(outgoing) = self.outbox.take_due(now) {
            let topic = outgoing.topic;
            if let Err(error) = self.connection.send(outgoing) {
                self.failed_sends += 1;
                // A lasting failure must not fill the disk.
                if self.failed_sends.is_power_of_two() {
                    tracing::warn!(%topic, "not sent: {error}");
                }
            }
        }
    }

    fn welcome(&mut self, now: Tick, node: Node, session: u64) {
        // A robot's new process may be another program, which knows no links. One of lamma's opens them again.
        if let Node::Robot(agent) = node {
            for topic in [Topic::Directive(agent), Topic::Ack(agent)] {
                if self.outbox.link(topic).is_some_and(|link| link.peer() < session) {
                    self.outbox.close_link(topic);
                    self.views.forget(agent);
                }
            }
        }
        self.outbox.welcome(now, node, session);
    }

    /// Reads the header of a link. If that has a new view, gives it as a frame.
    fn read_header(&mut self, topic: Topic, session: u64, header: LinkHeader) -> Option<Vec<u64>> {
        let (now, own) = (self.tick(), reverse(topic)?);
        if matches!(topic.publisher(), Node::Robot(_)) {
            self.outbox.open_link(now, own, self.opened);
        }
        match (topic, self.outbox.with_link(own, |link| link.receive_header(now, session, header))??) {
            (Topic::Ack(agent), Note::View(view)) => return Some(view.to_frame(agent)),
            (Topic::Request(agent), Note::Interest(interest)) => self.views.follow(agent, interest),
            _ => {}
        }
        None
    }

    /// Hands a message or a frame on, or refuses it.
    fn hand_on(
        &mut self,
        topic: Topic,
        stamp: Stamp,
        bytes: &[u8],
        sink: &mut dyn FnMut(Received<'_>),
    ) -> bool {
        let is_read = match topic {
            Topic::Frame => match words(bytes) {
                Some(words) => self.inbox.take_frame(&words, sink),
                None => self.inbox.refuse(topic, &"the length is not a multiple of 8 bytes"),
            },
            _ => self.inbox.take_bytes(topic, bytes, sink),
        };
        if !is_read {
            self.mailbox.disown(topic, stamp);
            if words(bytes).is_some_and(|words| Frame::new(&words).is_ok()) {
                self.reopen();
            }
        } else if let Some(own) = reverse(topic) {
            let now = self.tick();
            self.outbox.with_link(own, |link| {
                link.receive_message(now, stamp.session, stamp.number);
                // Its header came by itself, and may have been answered long ago.
                if bytes.len() >= config::LARGE {
                    link.owe_receipt(now);
                }
            });
        }
        is_read
    }

    /// After a reconnection, Zenoh 1.10 may deliver samples under another of the session's keys. A new session declares
    /// its keys afresh. Only robots do this, so that none of them can make a central process reconnect.
    fn reopen(&mut self) {
        if !matches!(self.node, Node::Robot(_)) || self.tick() < self.may_reopen_at {
            return;
        }
        match self.connection.reopen(&self.mailbox) {
            Ok(connection) => self.connection = connection,
            Err(error) => tracing::warn!("{error}"),
        }
        self.may_reopen_at = self.tick().after_ms(REOPEN_PAUSE_MS);
    }
}

/// Microseconds since 1970.
fn now() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_micros()).unwrap_or(u64::MAX)
}

fn kind(topic: Topic, message: &Message) -> Kind {
    match topic {
        _ if message.is_shown_by_a_frame() => Kind::Quiet,
        // A restarted robot can use a refusal only once it has its steps again.
        Topic::Report(_) | Topic::Request(_) | Topic::Ack(_) => Kind::Recurring,
        _ => Kind::State,
    }
}

impl Bus for Endpoint {
    fn node(&self) -> Node {
        self.node
    }

    fn publish_bytes(&mut self, topic: Topic, bytes: &[u8]) -> Result<(), PublishError> {
        crate::check_bytes(self.node, topic, self.agents, bytes)?;
        self.send(topic, bytes.to_vec(), Kind::Opaque)
    }

    fn publish(&mut self, topic: Topic, envelope: &Envelope) -> Result<(), PublishError> {
        let bytes = encode(envelope).map_err(|source| PublishError::Encode { topic, source })?;
        crate::check_bytes(self.node, topic, self.agents, &bytes)?;
        self.send(topic, bytes, kind(topic, &envelope.message))
    }

    fn publish_frame(&mut self, words: &[u64]) -> Result<(), PublishError> {
        crate::check_frame(self.node, self.agents, words)?;
        self.views.show(words);
        let bytes = Vec::from_iter(words.iter().map(|word| word.to_le_bytes())).into_flattened();
        self.send(Topic::Frame, bytes, Kind::Opaque)
    }

    fn follow(&mut self, interest: &dyn Fn() -> Option<Interest>) {
        let (Node::Robot(agent), Some(interest)) = (self.node, interest()) else { return };
        let now = self.tick();
        // Without an offer, the other end may be another program.
        let offers = self.mailbox.take_offers();
        if offers.contains(&Node::Coordinator) {
            self.outbox.open_link(now, Topic::Report(agent), self.opened);
        }
        if offers.contains(&Node::Simulator) {
            self.connection.unsubscribe(Topic::Frame);
            self.mailbox.close(Topic::Frame);
            self.outbox.open_link(now, Topic::Request(agent), self.opened);
        }
        if self.outbox.link(Topic::Request(agent)).is_some() && self.interest.as_ref() != Some(&interest) {
            self.interest = Some(interest.clone());
            self.outbox
                .with_link(Topic::Request(agent), |link| link.send_note(now, Note::Interest(interest)));
        }
    }

    fn receive(&mut self, sink: &mut dyn FnMut(Received<'_>)) -> usize {
        let Mail { mut news, headers, left, misdelivered } = self.mailbox.take();
        let asking =
            Vec::from_iter(headers.iter().filter(|(_, (_, it))| it.wants_receipt).map(|(topic, _)| *topic));
        let mut count = 0;
        for (topic, (session, header)) in headers {
            if let Some(frame) = self.read_header(topic, session, header) {
                count += usize::from(self.inbox.take_frame(&frame, sink));
            }
        }
        // After the receipts, so that a long turn of this process is not taken for a loss.
        self.flush();
        // The order of `Topic::all`, which is not that of the enumeration.
        news.sort_by_key(|(topic, _)| rank(*topic));
        for (topic, content) in news {
            count += usize::from(match content {
                Content::Refused(reason) => self.inbox.refuse(topic, &reason),
                Content::Bytes(stamp, bytes) => self.hand_on(topic, stamp, &bytes, sink),
            });
        }
        // Only now does a receipt cover the messages that came with the headers.
        let now = self.tick();
        for own in asking.into_iter().filter_map(reverse) {
            self.outbox.with_link(own, |link| link.owe_receipt(now));
        }
        if let Some(topic) = misdelivered {
            self.inbox.refuse(topic, &"the message was sent with a different key");
            self.reopen();
        }
        for node in left {
            if let Node::Robot(agent) = node {
                sink(Received::PeerHint(agent));
                count += 1;
            }
        }
        count
    }

    fn wait(&mut self, timeout: Option<Duration>) -> Result<bool, WaitError> {
        let end = timeout.and_then(|t| Instant::now().checked_add(t));
        loop {
            self.flush();
            let again = self.outbox.next_due().map(|due| self.start + Duration::from_micros(due.0));
            if self.mailbox.wait([end, again].into_iter().flatten().min()) {
                return Ok(true);
            }
            if end.is_some_and(|end| end <= Instant::now()) {
                return Ok(false);
            }
        }
    }

    fn await_frames(&mut self, awaits: Awaits) {
        self.mailbox.await_frames(awaits);
    }

    fn waker(&self) -> Waker {
        Waker::from(Arc::clone(&self.mailbox))
    }

    fn stats(&self) -> &Stats {
        &self.inbox.stats
    }
}

impl Drop for Endpoint {
    fn drop(&mut self) {
        self.flush();
    }
}

#[cfg(test)]
mod tests {
    use lamma_protocol::frame::write_frame;
    use lamma_protocol::message::{Directive, Order};
    use lamma_protocol::{AgentId, Epoch, FrameHeader, Revision};

    use super::*;
    use crate::zenoh::{Router, RunId};

    /// Zenoh has done this after a reconnection.
    #[test]
    fn a_frame_under_the_key_of_directives_makes_no_robot_deaf() {
        let router = Router::local().unwrap();
        let patience = Duration::from_secs(120);
        let join = Join {
            run: RunId::lossy("deaf"),
            agents: 1,
            connect: router.endpoint(),
            identity: None,
            patience,
        };
        let (agent, end) = (AgentId(0), Instant::now() + patience);
        // The simulator's session is the later one.
        let [mut robot, mut coordinator, mut simulator] =
            [Node::Robot(agent), Node::Coordinator, Node::Simulator]
                .map(|node| Endpoint::open(&join, node).unwrap());
        let mut until = |sender: &mut Endpoint, is_done: fn(&Stats) -> bool| {
            while !is_done(robot.stats()) {
                assert!(Instant::now() < end, "{:?}", robot.stats());
                sender.wait(Some(Duration::from_millis(10))).unwrap();
                robot.receive(&mut |_| {});
            }
        };
        let frame = write_frame(&FrameHeader::default(), &[]).into_iter().flat_map(u64::to_le_bytes);
        simulator.send(Topic::Directive(agent), frame.collect(), Kind::Opaque).unwrap();
        until(&mut simulator, |stats| stats.refused == 1);
        let message = Message::Directive(agent, Directive { epoch: Epoch(1), order: Order::Stand });
        coordinator.publish(message.topic(), &Envelope { revision: Revision::default(), message }).unwrap();
        until(&mut coordinator, |stats| stats.received == 1);
        assert!(robot.may_reopen_at > Tick(0), "it renews its session");
    }
}
