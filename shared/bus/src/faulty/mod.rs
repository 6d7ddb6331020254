//! A bad network for any transport: [`FaultyBus`] loses, repeats, delays, reorders and corrupts what its owner
//! publishes, and cuts it off in both directions, as a [`Plan`] says. A *statement* is one published message or frame
//! (a version of the world state). Which statement is hit follows from a seed; times are the wall clock's.
//!
//! A message is corrupted in a way that its checksum finds. A frame has no checksum (it lies in shared memory, or
//! travels over links with checksums of their own), so only its first word is hit, which every reader checks.
//!
//! [`StagedBus`] adds timing: a fault waits until its owner has reached a step, a phase or a time, and then hits the
//! link or the whole process. The faults that have happened are noted on a [`Board`].

mod board;
mod plan;
mod staged;
mod tally;
mod trap;

use std::collections::BTreeMap;
use std::fmt;
use std::task::Waker;
use std::time::{Duration, Instant};

use lamma_protocol::codec::max_bytes;
use lamma_protocol::{Awaits, Interest, Node, Topic};
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

pub use board::{Board, Landing, Toll};
pub use plan::{Partition, Plan};
pub use staged::{Life, StagedBus, Teller};
pub use trap::{Grip, Harm, Moment, Trap, When};

use crate::content::Content;
use crate::{Bus, PublishError, Received, Stats, WaitError};

/// Statements that may be held back at once; the oldest goes first when there are more.
const HELD: usize = 4_096;

/// A bus that injects the faults of a [`Plan`] into the traffic of the bus that it wraps.
pub struct FaultyBus<B> {
    inner: B,
    plan: Plan,
    random: Random,
    opened: Instant,
    /// What is held back, by when it may go and in what order it came.
    held: BTreeMap<(Instant, u64), (Topic, Content)>,
    /// What waits for the next statement of its topic.
    overtaken: BTreeMap<Topic, Content>,
    count: u64,
    faults: Faults,
    /// Whether the last statement was lost, where losses come in bursts.
    losing: bool,
}

/// How often each fault was injected.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Faults {
    /// Statements that never left.
    pub lost: u64,
    /// Statements sent twice.
    pub repeated: u64,
    /// Statements that another overtook.
    pub reordered: u64,
    /// Statements with a bit turned over.
    pub corrupted: u64,
    /// Statements held back.
    pub delayed: u64,
    /// Statements, sent or received, that a partition swallowed.
    pub cut: u64,
}

impl Faults {
    /// The faults injected since the counts were `before`.
    #[must_use]
    pub(crate) fn since(self, before: Faults) -> Faults {
        Faults {
            lost: self.lost - before.lost,
            repeated: self.repeated - before.repeated,
            reordered: self.reordered - before.reordered,
            corrupted: self.corrupted - before.corrupted,
            delayed: self.delayed - before.delayed,
            cut: self.cut - before.cut,
        }
    }

    /// How many in all.
    pub fn all(self) -> u64 {
        self.lost + self.repeated + self.reordered + self.corrupted + self.delayed + self.cut
    }
}

impl fmt::Display for Faults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kinds = [
            (self.lost, "lost"),
            (self.repeated, "repeated"),
            (self.reordered, "overtaken"),
            (self.corrupted, "corrupted"),
            (self.delayed, "delayed"),
            (self.cut, "cut off"),
        ];
        let told = kinds.iter().filter(|(n, _)| *n > 0).map(|(n, what)| format!("{n} {what}"));
        let told: Vec<String> = told.collect();
        f.write_str(if told.is_empty() { "nothing" } else { "" })?;
        f.write_str(&told.join(", "))
    }
}

struct Random(SplitMix64);

impl Random {
    fn new(seed: u64) -> Self {
        Random(SplitMix64::seed_from_u64(seed))
    }

    fn next(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// From 0 to 1, without 1.
    fn share(&mut self) -> f64 {
        (self.next() >> 11) as f64 / (1u64 << 53) as f64
    }
}

impl<B: Bus> FaultyBus<B> {
    /// Puts `plan` in front of `inner`. Every node of a run draws its own numbers from the same seed.
    pub fn new(inner: B, plan: Plan, seed: u64) -> FaultyBus<B> {
        let node = match inner.node() {
            Node::Supervisor => 0,
            Node::Coordinator => 1,
            Node::Simulator => 2,
            Node::Robot(agent) => 3 + u64::from(agent.0),
        };
        let random = Random::new(Random::new(seed).next() ^ Random::new(!node).next());
        let (held, overtaken) = (BTreeMap::new(), BTreeMap::new());
        let (opened, faults) = (Instant::now(), Faults::default());
        FaultyBus { inner, plan, random, opened, held, overtaken, count: 0, faults, losing: false }
    }

    /// The faults injected so far.
    pub fn faults(&self) -> Faults {
        self.faults
    }

    /// Another plan from now on.
    fn replan(&mut self, plan: Plan) {
        self.plan = plan;
    }

    fn is_cut(&self) -> bool {
        self.plan.cuts(self.inner.node(), self.opened.elapsed())
    }

    /// True with the probability `share`. It draws a number even if `share` is 0, so that different plans see the same
    /// random sequence.
    fn hit(&mut self, share: f64) -> bool {
        self.random.share() < share
    }

    /// Draws whether the next statement is lost: independently, or in bursts by a chain with a good and a bad state (E.
    /// Gilbert, "Capacity of a burst-noise channel", Bell System Technical Journal 39, 1960) with the same loss rate in
    /// the long run.
    fn loses(&mut self) -> bool {
        let Plan { loss, burst, .. } = self.plan;
        let share = match self.losing && burst > 1.0 {
            _ if burst <= 1.0 || loss >= 1.0 => loss,
            true => 1.0 - 1.0 / burst,
            false => (loss / (burst * (1.0 - loss))).min(1.0),
        };
        self.losing = self.hit(share);
        self.losing
    }

    fn inject(&mut self, topic: Topic, mut content: Content) -> Result<(), PublishError> {
        let lost = self.loses();
        let repeated = self.hit(self.plan.dup);
        let reordered = self.hit(self.plan.reorder);
        let corrupted = self.hit(self.plan.corrupt);
        let (place, delay) = (self.random.next(), self.plan.delay.mul_f64(self.random.share()));
        if lost {
            self.faults.lost += 1;
            return self.flush();
        }
        if corrupted {
            self.faults.corrupted += 1;
            corrupt(&mut content, place);
        }
        if repeated {
            self.faults.repeated += 1;
            self.hold(topic, content.clone(), delay + self.plan.delay);
        }
        // A statement that was held back for reordering is sent after this one.
        let overtaken = self.overtaken.remove(&topic);
        if reordered && overtaken.is_none() {
            self.faults.reordered += 1;
            self.overtaken.insert(topic, content);
            return self.flush();
        }
        self.faults.delayed += u64::from(!delay.is_zero());
        self.hold(topic, content, delay);
        if let Some(older) = overtaken {
            self.hold(topic, older, delay);
        }
        self.flush()
    }

    fn hold(&mut self, topic: Topic, content: Content, delay: Duration) {
        self.count += 1;
        self.held.insert((Instant::now() + delay, self.count), (topic, content));
    }

    /// Sends what is due.
    fn flush(&mut self) -> Result<(), PublishError> {
        let mut result = Ok(());
        while let Some(entry) = self.held.first_entry() {
            if entry.key().0 > Instant::now() && self.held.len() <= HELD {
                break;
            }
            let Some((_, (topic, content))) = self.held.pop_first() else { break };
            if self.is_cut() {
                self.faults.cut += 1;
                continue;
            }
            result = result.and(content.publish(&mut self.inner, topic));
        }
        result
    }
}

/// Turns one bit over, where a reader can notice.
fn corrupt(content: &mut Content, place: u64) {
    match content {
        Content::Bytes(bytes) => {
            let bits = 8 * bytes.len().max(1) as u64;
            let at = (place % bits) as usize;
            if let Some(byte) = bytes.get_mut(at / 8) {
                *byte ^= 1 << (at % 8);
            }
        }
        Content::Words(words) => {
            if let Some(first) = words.first_mut() {
                *first ^= 1 << (place % 64);
            }
        }
    }
}

impl<B: Bus> Bus for FaultyBus<B> {
    fn node(&self) -> Node {
        self.inner.node()
    }

    fn publish_bytes(&mut self, topic: Topic, bytes: &[u8]) -> Result<(), PublishError> {
        if topic.publisher() != self.node() || topic == Topic::Frame || bytes.len() > max_bytes(topic) {
            // The inner bus will refuse this, and the caller must get that error at once.
            return self.inner.publish_bytes(topic, bytes);
        }
        self.inject(topic, Content::Bytes(bytes.to_vec()))
    }

    fn publish_frame(&mut self, words: &[u64]) -> Result<(), PublishError> {
        if Topic::Frame.publisher() != self.node() {
            return self.inner.publish_frame(words);
        }
        self.inject(Topic::Frame, Content::Words(words.to_vec()))
    }

    fn receive(&mut self, sink: &mut dyn FnMut(Received<'_>)) -> usize {
        if self.is_cut() {
            self.faults.cut += self.inner.receive(&mut |_| {}) as u64;
            return 0;
        }
        self.inner.receive(sink)
    }

    fn wait(&mut self, timeout: Option<Duration>) -> Result<bool, WaitError> {
        let end = timeout.and_then(|t| Instant::now().checked_add(t));
        loop {
            // The publisher has already returned, so an error here can only be logged.
            if let Err(error) = self.flush() {
                tracing::debug!("a delayed message could not be published: {error}");
            }
            let due = self.held.keys().next().map(|(due, _)| *due);
            let until = [end, due].into_iter().flatten().min();
            let left = until.map(|u| u.saturating_duration_since(Instant::now()));
            if self.inner.wait(left)? {
                return Ok(true);
            }
            if end.is_some_and(|end| end <= Instant::now()) {
                return Ok(false);
            }
        }
    }

    fn follow(&mut self, interest: &dyn Fn() -> Option<Interest>) {
        // A partition discards what the transport has delivered, and only whole frames come again.
        if self.plan.partitions.is_empty() {
            self.inner.follow(interest);
        }
    }

    fn await_frames(&mut self, awaits: Awaits) {
        self.inner.await_frames(awaits);
    }

    fn waker(&self) -> Waker {
        self.inner.waker()
    }

    fn stats(&self) -> &Stats {
        self.inner.stats()
    }
}
