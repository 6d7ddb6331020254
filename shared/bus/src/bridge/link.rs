//! The protocol between two bridges, which keeps the newest message of each topic (a *level*) in step over a lossy
//! link. Each *parcel* has all levels that have changed since the last version that the other side has acknowledged, so
//! a lost parcel costs only time. After P. S. Almeida, A. Shoker, C. Baquero, "Delta state replicated data types" (JPDC
//! 2018), section 6: delta intervals, with acknowledgements.
//!
//! No clock and no socket in here: times are given, parcels are returned.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use lamma_protocol::{Topic, codec};

use super::Parcel;
use super::parcel::{MAX_PARCEL_BYTES, OVERHEAD_BYTES, ParcelError};
use crate::content::Content;

/// The first and the longest pause before an unacknowledged parcel is followed by another. Shorter pauses recover
/// sooner from a loss, but load a slow link.
const FIRST_REPEAT: Duration = Duration::from_millis(100);
const LAST_REPEAT: Duration = Duration::from_secs(1);
/// Levels go together up to this size, and a larger one goes alone. A slow link drops long parcels more often.
const BATCH_BYTES: usize = codec::MAX_MESSAGE_BYTES;

/// One end of a link between two hosts.
#[derive(Debug)]
pub struct Link {
    session: u64,
    /// Counts the changes of `levels`.
    version: u64,
    /// The version that the other side has acknowledged.
    acked: u64,
    levels: BTreeMap<Topic, (u64, Content)>,
    /// The other side's session, and the last of its versions that has arrived.
    peer: u64,
    seen: u64,
    owes_ack: bool,
    /// When to speak again if nothing comes back.
    again: Option<Instant>,
    pause: Duration,
}

impl Link {
    /// A link that knows nothing of the other side. A later start of the same end has a greater `session`; none is 0.
    pub fn new(session: u64) -> Link {
        Link {
            session,
            version: 0,
            acked: 0,
            levels: BTreeMap::new(),
            peer: 0,
            seen: 0,
            owes_ack: false,
            again: None,
            pause: FIRST_REPEAT,
        }
    }

    /// Sets a topic's newest message; an unchanged one is ignored. A message that fits no parcel is logged and dropped,
    /// since it would hold up all that follows.
    pub(crate) fn put(&mut self, topic: Topic, content: Content) {
        let bytes = 2 * OVERHEAD_BYTES + size(&content);
        if bytes > MAX_PARCEL_BYTES {
            return tracing::warn!(%topic, "not sent to the other host: {}", ParcelError::TooLarge(bytes));
        }
        if self.levels.get(&topic).is_some_and(|(_, old)| *old == content) {
            return;
        }
        self.version += 1;
        self.levels.insert(topic, (self.version, content));
    }

    /// Takes a parcel, and returns its new messages, to be published on this host.
    pub fn receive(&mut self, parcel: Parcel) -> Vec<(Topic, Content)> {
        if parcel.session < self.peer {
            // From before the other side's last start.
            return Vec::new();
        }
        if parcel.session > self.peer {
            // The other side has restarted and has nothing.
            (self.peer, self.seen, self.acked) = (parcel.session, 0, 0);
            (self.again, self.pause) = (None, FIRST_REPEAT);
        }
        // An acknowledgement that arrives out of order only causes more to be sent again, which does no harm.
        let heard_of_this = parcel.heard_session == self.session && parcel.heard <= self.version;
        if heard_of_this && parcel.heard != self.acked {
            self.acked = parcel.heard;
            (self.again, self.pause) = (None, FIRST_REPEAT);
        }
        // An acknowledgement is owed for new levels, for a gap before this parcel, and to a peer that does not know
        // this session.
        let stranger = parcel.heard_session != self.session;
        self.owes_ack |= !parcel.levels.is_empty() || parcel.base > self.seen || stranger;
        if parcel.upto <= self.seen || parcel.base > self.seen {
            return Vec::new();
        }
        self.seen = parcel.upto;
        parcel.levels
    }

    /// What to send now. While a parcel is under way nothing is sent, so that what is said in the meantime goes
    /// together in the next.
    pub(crate) fn poll(&mut self, now: Instant) -> Option<Parcel> {
        let news = self.has_news();
        let waiting = self.again.is_some_and(|again| again > now);
        if !self.owes_ack && (!news || waiting) {
            return None;
        }
        self.owes_ack = false;
        let (mut levels, mut upto) = (Vec::<(Topic, Content)>::new(), self.acked);
        if news && !waiting {
            let mut new =
                Vec::from_iter(self.levels.iter().filter(|(_, (version, _))| *version > self.acked));
            // The oldest first: what does not fit follows in the next parcel.
            new.sort_by_key(|(_, (version, _))| *version);
            let mut bytes = OVERHEAD_BYTES;
            for (topic, (version, content)) in new {
                bytes += OVERHEAD_BYTES + size(content);
                if bytes > BATCH_BYTES && !levels.is_empty() {
                    break;
                }
                levels.push((*topic, content.clone()));
                upto = *version;
            }
            let slows_down = self.pause < LAST_REPEAT && self.pause * 2 >= LAST_REPEAT;
            if let [(topic, content)] = &levels[..]
                && size(content) > BATCH_BYTES
                && slows_down
                && self.peer != 0
            {
                tracing::warn!(%topic, "the other host has not received {} bytes: is the link too slow?", size(content));
            }
            self.again = Some(now + self.pause);
            self.pause = (self.pause * 2).min(LAST_REPEAT);
        }
        Some(Parcel {
            session: self.session,
            base: self.acked,
            upto,
            heard_session: self.peer,
            heard: self.seen,
            levels,
        })
    }

    /// Whether the other side lacks a level, or has not been heard from yet.
    fn has_news(&self) -> bool {
        self.version > self.acked || self.peer == 0
    }

    /// When to poll again if nothing happens before.
    pub(crate) fn due(&self) -> Option<Instant> {
        self.again.filter(|_| self.has_news())
    }
}

fn size(content: &Content) -> usize {
    match content {
        Content::Bytes(bytes) => bytes.len(),
        Content::Words(words) => size_of_val(words.as_slice()),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn bytes(n: u8) -> Content {
        Content::Bytes(vec![n])
    }

    /// One of two hosts: what it said, and what it has heard of the other.
    struct Host {
        link: Link,
        said: BTreeMap<Topic, Content>,
        heard: BTreeMap<Topic, Content>,
    }

    impl Host {
        fn new(session: u64) -> Host {
            Host { link: Link::new(session), said: BTreeMap::new(), heard: BTreeMap::new() }
        }

        fn say(&mut self, topic: Topic, content: Content) {
            self.said.insert(topic, content.clone());
            self.link.put(topic, content);
        }

        fn restart(&mut self, session: u64) {
            *self = Host { said: self.said.clone(), ..Host::new(session) };
            // The local bus hands a late joiner all that was said.
            self.said.iter().for_each(|(topic, content)| self.link.put(*topic, content.clone()));
        }
    }

    proptest! {
        /// Whatever is lost, repeated or overtaken, and whoever starts again: once the link is good, both sides
        /// have all that the other said last, and then it is quiet.
        #[test]
        fn both_sides_agree_in_the_end(steps in proptest::collection::vec((0u8..7, any::<bool>(), 0u8..4, any::<u8>()), 0..200)) {
            let topics = [Topic::Grant, Topic::Command, Topic::Outcome, Topic::Vocabulary];
            let mut hosts = [Host::new(1), Host::new(2)];
            let mut way: Vec<(usize, Parcel)> = Vec::new();
            let (mut now, mut sessions) = (Instant::now(), 3);
            for (kind, who, topic, n) in steps {
                let who = usize::from(who);
                match kind {
                    0 | 1 => hosts[who].say(topics[usize::from(topic)], bytes(n)),
                    2 | 3 => way.extend(hosts[who].link.poll(now).map(|p| (1 - who, p))),
                    4 if !way.is_empty() => {
                        // Delivered, out of order, and perhaps once more later.
                        let at = usize::from(n) % way.len();
                        let (to, parcel) = if topic == 0 { way[at].clone() } else { way.remove(at) };
                        let news = hosts[to].link.receive(parcel);
                        hosts[to].heard.extend(news);
                    }
                    5 => { way.pop(); }
                    6 if n < 40 => { hosts[who].restart(sessions); sessions += 1; }
                    _ => now += Duration::from_millis(u64::from(n)),
                }
            }
            // What is still under way is lost; from here on all arrives.
            let mut quiet = 0;
            for _ in 0..100 {
                now += LAST_REPEAT;
                for who in [0, 1] {
                    match hosts[who].link.poll(now) {
                        Some(parcel) => {
                            quiet = 0;
                            let news = hosts[1 - who].link.receive(parcel);
                            hosts[1 - who].heard.extend(news);
                        }
                        None => quiet += 1,
                    }
                }
            }
            prop_assert!(quiet > 20, "the link does not come to rest");
            prop_assert_eq!(&hosts[0].heard, &hosts[1].said);
            prop_assert_eq!(&hosts[1].heard, &hosts[0].said);
        }
    }

    #[test]
    fn the_largest_messages_cross_one_after_another() {
        let (mut near, mut far, now) = (Link::new(1), Link::new(2), Instant::now());
        let topics = [Topic::Outcome, Topic::Vocabulary, Topic::Grant];
        for topic in topics {
            far.put(topic, Content::Bytes(vec![0; codec::max_bytes(topic)]));
        }
        for topic in topics {
            let parcel =
                Parcel::from_bytes(&far.poll(now).expect("news").to_bytes()).expect("within the limit");
            assert_eq!(Vec::from_iter(near.receive(parcel).into_iter().map(|(topic, _)| topic)), [topic]);
            far.receive(near.poll(now).expect("an acknowledgement"));
        }
    }

    #[test]
    fn what_is_too_large_does_not_hold_up_what_follows() {
        let mut link = Link::new(1);
        link.put(Topic::Vocabulary, Content::Bytes(vec![0; MAX_PARCEL_BYTES]));
        link.put(Topic::Grant, bytes(1));
        assert_eq!(link.poll(Instant::now()).expect("news").levels, [(Topic::Grant, bytes(1))]);
    }

    #[test]
    fn a_barrier_of_many_costs_few_parcels() {
        let (mut near, mut far) = (Link::new(1), Link::new(2));
        let now = Instant::now();
        let topics = Topic::all(256).into_iter().filter(|t| matches!(t, Topic::Request(_)));
        let mut parcels = Vec::new();
        for topic in topics {
            far.put(topic, bytes(1));
            parcels.extend(far.poll(now));
        }
        assert_eq!(parcels.len(), 1, "the first goes at once, the others wait for its acknowledgement");
        near.receive(parcels.remove(0));
        far.receive(near.poll(now).expect("an acknowledgement"));
        let rest = far.poll(now).expect("the rest");
        assert_eq!(near.receive(rest).len(), 255);
    }
}
