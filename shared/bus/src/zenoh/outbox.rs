//! The last message of each topic that an endpoint publishes, and when it is sent.
//!
//! A topic between one of lamma's robots and the coordinator or the simulator has a `Link`, which sends until a receipt
//! comes. Any other topic may have readers that give no receipts, so it is repeated at growing intervals.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::codec::is_same_message;
use lamma_protocol::{Link, LinkHeader, Node, Tick, Topic};
use zenoh::bytes::ZBytes;

/// The first and the longest pause before a message without a link is repeated. Shorter pauses recover sooner from a
/// loss, but add traffic.
const FIRST_PAUSE_US: u64 = 100_000;
const LAST_PAUSE_US: u64 = 2_000_000;

/// How a message is treated. State machines repeat theirs for transports that do not, so the kinds differ mainly in what
/// becomes of a repetition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// Its reader needs it once.
    State,
    /// The same, and it is not urgent, since a frame says the same.
    Quiet,
    /// Its reader takes a repetition as a sign of life, or may have use for it only later.
    Recurring,
    /// Bytes from a layer above that may lose them after their delivery, as injected faults do.
    Opaque,
}

#[derive(Clone)]
pub(super) struct Message {
    pub number: u64,
    pub bytes: ZBytes,
}

/// What is to be sent now.
pub(super) struct Outgoing {
    pub topic: Topic,
    pub message: Option<Message>,
    pub header: Option<LinkHeader>,
}

/// The schedule of a topic without a link.
#[derive(Default)]
struct Backoff {
    due: Tick,
    /// The pause after that.
    pause_us: u64,
    welcomed: Option<Tick>,
}

enum Schedule {
    Backoff(Backoff),
    Link(Box<Link>),
}

struct Channel {
    message: Option<Message>,
    schedule: Schedule,
}

impl Channel {
    fn due(&self) -> Option<Tick> {
        match &self.schedule {
            Schedule::Backoff(backoff) => self.message.as_ref().map(|_| backoff.due),
            Schedule::Link(link) => link.due(),
        }
    }
}

/// The topic in the other direction between the same robot and the same central process.
pub(super) fn reverse(topic: Topic) -> Option<Topic> {
    match topic {
        Topic::Directive(agent) => Some(Topic::Report(agent)),
        Topic::Report(agent) => Some(Topic::Directive(agent)),
        Topic::Request(agent) => Some(Topic::Ack(agent)),
        Topic::Ack(agent) => Some(Topic::Request(agent)),
        Topic::Command | Topic::Outcome | Topic::Grant | Topic::Vocabulary | Topic::Frame => None,
    }
}

#[derive(Default)]
pub(super) struct Outbox {
    channels: BTreeMap<Topic, Channel>,
    timers: BTreeSet<(Tick, Topic)>,
}

impl Outbox {
    /// The only way to change a channel, so that its timer follows.
    fn update<T>(&mut self, topic: Topic, change: impl FnOnce(&mut Channel) -> T) -> T {
        let new = || Channel { message: None, schedule: Schedule::Backoff(Backoff::default()) };
        let channel = self.channels.entry(topic).or_insert_with(new);
        let before = channel.due();
        let result = change(channel);
        let after = channel.due();
        if before != after {
            if let Some(due) = before {
                self.timers.remove(&(due, topic));
            }
            self.timers.extend(after.map(|due| (due, topic)));
        }
        result
    }

    /// Replaces the topic's message. Gives it back if it is to leave at once; a link's waits for [`Outbox::take_due`], so
    /// that one sample carries all that a turn of the event loop has for a peer.
    pub fn publish(&mut self, now: Tick, topic: Topic, message: Message, kind: Kind) -> Option<Outgoing> {
        let leaves_now = self.update(topic, |channel| {
            let is_repeated = channel.message.as_ref().is_some_and(|last| {
                let (last, new) = (last.bytes.to_bytes(), message.bytes.to_bytes());
                if topic == Topic::Frame { last == new } else { is_same_message(&last, &new) }
            });
            let number = channel.message.insert(message).number;
            match (&mut channel.schedule, is_repeated, kind) {
                (Schedule::Link(link), false, Kind::Quiet) => link.send_later(now, number),
                (Schedule::Link(link), false, _) => link.send(now, number),
                (_, true, Kind::State | Kind::Quiet) => {}
                (Schedule::Link(link), true, Kind::Recurring) => link.heartbeat(),
                (Schedule::Link(link), true, Kind::Opaque) => link.refresh(now),
                (Schedule::Backoff(backoff), ..) => {
                    // While the owner's repetitions are sent, this layer adds none.
                    backoff.pause_us = if is_repeated { LAST_PAUSE_US } else { FIRST_PAUSE_US };
                    return true;
                }
            }
            false
        });
        leaves_now.then(|| self.take(now, topic))
    }

    /// Gives the topic a link, unless it has one.
    pub(crate) fn open_link(&mut self, now: Tick, topic: Topic, session: u64) {
        if self.link(topic).is_some() {
            return;
        }
        self.update(topic, |channel| {
            let mut link = Link::new(session);
            if let Some(message) = &channel.message {
                link.send(now, message.number);
            }
            channel.schedule = Schedule::Link(Box::new(link));
        });
    }

    pub(crate) fn close_link(&mut self, topic: Topic) {
        self.update(topic, |channel| channel.schedule = Schedule::Backoff(Backoff::default()));
    }

    pub(crate) fn link(&self, topic: Topic) -> Option<&Link> {
        match &self.channels.get(&topic)?.schedule {
            Schedule::Link(link) => Some(link),
            Schedule::Backoff(_) => None,
        }
    }

    /// Changes the topic's link, if it has one.
    pub(crate) fn with_link<T>(&mut self, topic: Topic, change: impl FnOnce(&mut Link) -> T) -> Option<T> {
        self.update(topic, |channel| match &mut channel.schedule {
            Schedule::Link(link) => Some(change(link)),
            Schedule::Backoff(_) => None,
        })
    }

    /// Sends again what a node reads that has just joined.
    pub(crate) fn welcome(&mut self, now: Tick, node: Node, session: u64) {
        for topic in Vec::from_iter(self.channels.keys().copied().filter(|topic| topic.read_by(node))) {
            self.update(topic, |channel| match &mut channel.schedule {
                Schedule::Link(link) => link.welcome(now, session),
                // Robots read frames until they have their links. While a team joins, each further frame would go to
                // all of them and delay just that, so they wait for the usual repetition.
                Schedule::Backoff(Backoff { welcomed: Some(last), .. })
                    if topic == Topic::Frame
                        && node != Node::Coordinator
                        && now < last.after_us(LAST_PAUSE_US) =>
                {
                    *last = now;
                }
                Schedule::Backoff(backoff) => {
                    // All readers get the sample, so those who join together share one.
                    let at = backoff.welcomed.map_or(now, |last| last.after_us(FIRST_PAUSE_US).max(now));
                    *backoff =
                        Backoff { due: backoff.due.min(at), pause_us: FIRST_PAUSE_US, welcomed: Some(now) };
                }
            });
        }
    }

    pub(crate) fn next_due(&self) -> Option<Tick> {
        self.timers.first().map(|(due, _)| *due)
    }

    pub(crate) fn take_due(&mut self, now: Tick) -> Option<Outgoing> {
        let (_, topic) = *self.timers.first().filter(|(due, _)| *due <= now)?;
        Some(self.take(now, topic))
    }

    fn take(&mut self, now: Tick, topic: Topic) -> Outgoing {
        self.update(topic, |channel| match &mut channel.schedule {
            Schedule::Link(link) => {
                let (header, has_message) = link.take(now);
                Outgoing {
                    topic,
                    message: channel.message.clone().filter(|_| has_message),
                    header: Some(header),
                }
            }
            Schedule::Backoff(backoff) => {
                let pause_us = backoff.pause_us.clamp(FIRST_PAUSE_US, LAST_PAUSE_US);
                (backoff.due, backoff.pause_us) = (now.after_us(pause_us), 2 * pause_us);
                Outgoing { topic, message: channel.message.clone(), header: None }
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use lamma_protocol::codec::encode;
    use lamma_protocol::{AgentId, Envelope, Revision};

    use super::*;

    const TOPIC: Topic = Topic::Ack(AgentId(0));

    fn message(number: u64) -> Message {
        let envelope = Envelope {
            revision: Revision { incarnation: 0, number },
            message: lamma_protocol::Message::Wake(AgentId(0), 1),
        };
        Message { number, bytes: encode(&envelope).unwrap().into() }
    }

    /// The samples for a message that its machine repeats 300 times in 30 s.
    fn samples(has_link: bool, kind: Kind) -> usize {
        let (mut outbox, mut peer, mut count) = (Outbox::default(), Link::new(2), 0);
        if has_link {
            outbox.open_link(Tick(0), TOPIC, 1);
        }
        for number in 1..=300 {
            let now = Tick(number * 100_000);
            count += usize::from(outbox.publish(now, TOPIC, message(number), kind).is_some());
            while let Some(outgoing) = outbox.take_due(now) {
                count += 1;
                peer.receive_message(now, 1, outgoing.message.unwrap().number);
                outbox.with_link(TOPIC, |link| link.receive_header(now, 2, peer.take(now).0));
            }
        }
        count
    }

    #[test]
    fn only_one_layers_repetitions_are_sent() {
        let kinds = [Kind::State, Kind::Quiet, Kind::Recurring, Kind::Opaque];
        assert_eq!(kinds.map(|kind| samples(true, kind)), [1, 1, 15, 300]);
        assert_eq!(kinds.map(|kind| samples(false, kind)), [19, 19, 300, 300]);
    }

    #[test]
    fn robots_that_join_together_share_a_repetition() {
        for (topic, expected) in [(Topic::Command, 10), (Topic::Frame, 4)] {
            let (mut outbox, mut count) = (Outbox::default(), 0);
            outbox.publish(Tick(0), topic, message(1), Kind::State);
            for agent in 0..1000 {
                let now = Tick(0).after_ms(agent.into());
                outbox.welcome(now, Node::Robot(AgentId(agent)), 1);
                count += usize::from(outbox.take_due(now).is_some());
            }
            assert_eq!(count, expected, "{topic}");
        }
    }
}
