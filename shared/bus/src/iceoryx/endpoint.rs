//! The endpoint of one process.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::task::Waker;
use std::time::Duration;

use lamma_protocol::{Awaits, Frame, Node as Member, Topic};

use super::bell::{Bell, Bells, Woken};
use super::layout::{Layout, Line, Party};
use super::reader::Reader;
use super::services::{Handle, check_open_files};
use super::sweep::is_owned;
use super::writer::{Content, Writer};
use super::{OpenError, Scope};
use crate::{Bus, Inbox, PublishError, Received, Stats, WaitError};

/// The endpoint of one node, or of all robots of one seat, over shared memory. It stays in the thread that
/// opened it.
pub struct Endpoint {
    node: Member,
    party: Party,
    layout: Layout,
    writers: BTreeMap<Line, Writer>,
    readers: Vec<Reader>,
    /// The seats whose services it has opened, as far as it needs them.
    seats: u16,
    bells: Arc<Bells>,
    bell: Bell,
    inbox: Inbox,
    /// While a batch is open: the lines that have messages in it, and whether their readers are to be woken.
    batched: Option<BTreeMap<Line, bool>>,
    // Last, so that it goes last: ports tell the node of their end.
    handle: Handle,
}

impl Endpoint {
    /// Joins the run of `scope` as `node`. In a run whose robots share seats, the endpoint of a robot is the
    /// one of its seat: it publishes and hears for all of them.
    pub fn open(scope: &Scope, node: Member) -> Result<Endpoint, OpenError> {
        let layout = scope.layout();
        let party = layout.party(node).ok_or(OpenError::NoSuchNode { node, agents: layout.agents })?;
        check_open_files(node, layout)?;
        if !is_owned(scope) {
            return Err(OpenError::Ended { tag: scope.tag().to_owned() });
        }
        let handle = Handle::new(scope, party)?;
        let bells = Arc::new(Bells::open(scope).map_err(|e| handle.error("the notifiers", e))?);
        let bell = Bell::new(Arc::clone(&bells), layout, party);
        let is_hub = matches!(party, Party::Coordinator | Party::Simulator);
        let seats = if is_hub { layout.at_start().seats() } else { layout.seats() };
        let is_there = |line: &Line| !is_hub || layout.starts_with(*line);
        let readers = layout.read_by(party).into_iter().filter(is_there);
        let readers = readers.map(|l| Reader::open(&handle, layout, l)).collect::<Result<_, _>>()?;
        let writers = layout.published_by(party).into_iter().filter(is_there);
        let writers = writers.map(|l| Ok((l, Writer::open(&handle, layout, l)?)));
        let writers = writers.collect::<Result<_, OpenError>>()?;
        let inbox = Inbox::default();
        let mut endpoint = Endpoint {
            node,
            party,
            layout,
            writers,
            readers,
            seats,
            bells,
            bell,
            inbox,
            batched: None,
            handle,
        };
        endpoint.open_spare_seats();
        layout.peers(party).into_iter().for_each(|peer| endpoint.tell_joined(peer));
        Ok(endpoint)
    }

    /// Opens the services of the spare seats that the owner of the run has admitted since the last call.
    fn open_spare_seats(&mut self) {
        while self.seats < self.layout.seats()
            && self.handle.line::<u8>(Line::Orders(self.seats), false).is_ok()
        {
            if let Err(error) = self.open_seat(self.seats) {
                return tracing::warn!("cannot reach a newly added robot: {error}");
            }
            self.seats += 1;
        }
    }

    fn open_seat(&mut self, seat: u16) -> Result<(), OpenError> {
        for line in Line::new_with(seat) {
            if self.layout.publishes(self.party, line) {
                self.writers.insert(line, Writer::open(&self.handle, self.layout, line)?);
            } else if self.layout.news(self.party, line) == Some(self.readers.len()) {
                self.readers.push(Reader::open(&self.handle, self.layout, line)?);
            }
        }
        Ok(())
    }

    /// Tells `peer` that this endpoint wants to hear all that `peer` said last.
    fn tell_joined(&self, peer: Party) {
        if let Some(id) = self.layout.joined(peer, self.party) {
            self.bells.ring(peer, id);
        }
    }

    fn send(&mut self, topic: Topic, content: Content<'_>, ring: Ring<'_>) -> Result<(), PublishError> {
        // The callers have checked that the topic is one of this endpoint's own.
        let line = self.layout.line(topic);
        if !self.writers.contains_key(&line) {
            self.open_spare_seats();
        }
        let Some(writer) = self.writers.get_mut(&line) else {
            return Err(PublishError::Transport {
                topic,
                reason: "the robot's process has not started yet".into(),
            });
        };
        self.inbox.stats.published += 1;
        let sent = writer.send(topic, content);
        match self.batched.as_mut().filter(|_| writer.batches()) {
            Some(batched) => {
                *batched.entry(line).or_default() |= !matches!(ring, Ring::Quietly);
                sent
            }
            None => sent.and(self.flush(line, ring)),
        }
    }

    /// Sends what waits on a line, and tells its readers.
    fn flush(&mut self, line: Line, ring: Ring<'_>) -> Result<(), PublishError> {
        let Some((sent, readers)) = self.writers.get_mut(&line).map(Writer::flush) else { return Ok(()) };
        let is_open =
            |(party, _): &&(Party, usize)| !matches!(party, Party::Seat(seat) if *seat >= self.seats);
        for &(party, event) in readers.iter().take_while(is_open) {
            match ring {
                Ring::Loudly => self.bells.ring(party, event),
                Ring::Quietly => self.bells.ring_quietly(party, event),
                Ring::For(frame) => self.bells.ring_for_frame(party, event, &frame),
            }
        }
        sent
    }

    /// The member of this endpoint that may publish the topic, or the one it is named after.
    fn speaker(&self, topic: Topic) -> Member {
        let publisher = topic.publisher();
        if self.layout.party(publisher) == Some(self.party) { publisher } else { self.node }
    }

    /// Takes the rings so far: news, and peers that have joined.
    fn hear(&mut self) {
        let (readers, party, lines) = (&mut self.readers, self.party, self.layout.lines_read_by(self.party));
        let mut joined = Vec::new();
        self.bell.hear(|event| match readers.get_mut(event) {
            Some(reader) => reader.news = true,
            None => joined.extend(event.checked_sub(lines).and_then(|place| peer_of(party, place))),
        });
        if !joined.is_empty() {
            self.welcome(&joined);
        }
    }

    /// Peers have joined, perhaps again: let them have what was said, and look for what they say.
    fn welcome(&mut self, joined: &[Party]) {
        if joined.iter().any(|party| matches!(party, Party::Seat(seat) if *seat >= self.seats)) {
            self.open_spare_seats();
        }
        for reader in &mut self.readers {
            reader.news |= joined.iter().any(|p| self.layout.publishes(*p, reader.line));
        }
        let mut lines: BTreeMap<Line, Vec<Party>> = BTreeMap::new();
        for party in joined {
            for line in self.layout.read_by(*party).into_iter().filter(|l| self.writers.contains_key(l)) {
                lines.entry(line).or_default().push(*party);
            }
        }
        for (line, parties) in lines {
            let Some(writer) = self.writers.get_mut(&line) else { continue };
            let said = writer.welcome().unwrap_or_else(|reason| {
                tracing::warn!(%line, "{parties:?} have joined but cannot be reached: {reason}");
                false
            });
            if said {
                let news = |party| Some((party, self.layout.news(party, line)?));
                parties.into_iter().filter_map(news).for_each(|(party, id)| self.bells.ring(party, id));
            }
        }
    }
}

/// How the readers of a statement are told of it.
#[derive(Clone, Copy)]
enum Ring<'a> {
    /// Now.
    Loudly,
    /// When they next wake.
    Quietly,
    /// Now, those for whom this frame is worth it.
    For(Frame<'a>),
}

/// Who it is that has joined, by its place among the events of `party`'s bell after its news.
fn peer_of(party: Party, place: usize) -> Option<Party> {
    match (place, party) {
        (0, _) => Some(Party::Supervisor),
        (1, _) => Some(Party::Coordinator),
        (2, _) => Some(Party::Simulator),
        (_, Party::Seat(_)) => None,
        (seat, _) => u16::try_from(seat - 3).ok().map(Party::Seat),
    }
}

impl Bus for Endpoint {
    fn node(&self) -> Member {
        self.node
    }

    fn publish_bytes(&mut self, topic: Topic, bytes: &[u8]) -> Result<(), PublishError> {
        crate::check_bytes(self.speaker(topic), topic, self.layout.agents, bytes)?;
        self.send(topic, Content::Bytes(bytes), Ring::Loudly)
    }

    fn publish_quietly(&mut self, topic: Topic, bytes: &[u8]) -> Result<(), PublishError> {
        crate::check_bytes(self.speaker(topic), topic, self.layout.agents, bytes)?;
        self.send(topic, Content::Bytes(bytes), Ring::Quietly)
    }

    fn publish_frame(&mut self, words: &[u64]) -> Result<(), PublishError> {
        crate::check_frame(self.node, self.layout.agents, words)?;
        // What is no frame is the readers' affair, who refuse it.
        let ring = Frame::new(words).map_or(Ring::Loudly, Ring::For);
        self.send(Topic::Frame, Content::Words(words), ring)
    }

    fn begin_batch(&mut self) {
        self.batched.get_or_insert_default();
    }

    fn end_batch(&mut self) -> Result<(), PublishError> {
        let mut result = Ok(());
        for (line, wakes) in self.batched.take().unwrap_or_default() {
            result = result.and(self.flush(line, if wakes { Ring::Loudly } else { Ring::Quietly }));
        }
        result
    }

    fn receive(&mut self, sink: &mut dyn FnMut(Received<'_>)) -> usize {
        // For who looks without waiting.
        self.hear();
        let mut lost = Vec::new();
        let readers = self.readers.iter_mut().filter(|r| r.news);
        let count = readers.map(|r| r.receive(&mut self.inbox, sink, &mut lost)).sum();
        lost.sort_unstable();
        lost.dedup();
        lost.into_iter().for_each(|peer| self.tell_joined(peer));
        count
    }

    fn wait(&mut self, timeout: Option<Duration>) -> Result<bool, WaitError> {
        let woken = self.bell.wait(timeout)?;
        self.hear();
        if woken == Woken::TimedOut {
            // A bell that was not rung (its owner may have died between sending and ringing) costs time,
            // not news.
            self.readers.iter_mut().for_each(|r| r.news = true);
        }
        Ok(woken == Woken::Rung)
    }

    fn await_frames(&mut self, awaits: Awaits) {
        self.bell.await_frames(awaits);
    }

    fn waker(&self) -> Waker {
        self.bell.waker()
    }

    fn stats(&self) -> &Stats {
        &self.inbox.stats
    }
}

#[cfg(test)]
mod tests {
    use lamma_protocol::{AgentId, Envelope, Message, Revision};

    use super::*;
    use crate::iceoryx::Run;

    const ROBOTS: u16 = 200;

    fn wake(simulator: &mut Endpoint, agent: u16, version: u64) {
        let message = Message::Wake(AgentId(agent), version);
        let envelope = Envelope { revision: Revision { incarnation: 0, number: version }, message };
        simulator.publish(envelope.message.topic(), &envelope).unwrap();
    }

    fn versions(worker: &mut Endpoint) -> Vec<u64> {
        let mut versions = Vec::new();
        worker.receive(&mut |arrival| {
            if let Received::Message(_, Envelope { message: Message::Wake(_, version), .. }) = arrival {
                versions.push(version);
            }
        });
        versions
    }

    #[test]
    fn a_turn_reaches_a_worker_in_few_samples_and_again_after_a_loss() {
        let run = Run::create_seated(ROBOTS, ROBOTS).unwrap();
        let mut worker = run.open(Member::Robot(AgentId(0))).unwrap();
        let mut simulator = run.open(Member::Simulator).unwrap();
        simulator.receive(&mut |_| {});
        assert!(versions(&mut worker).is_empty());
        simulator.begin_batch();
        (0..ROBOTS).for_each(|agent| wake(&mut simulator, agent, 1));
        assert!(versions(&mut worker).is_empty(), "the bell rings once, at the end");
        simulator.end_batch().unwrap();
        assert_eq!(versions(&mut worker), [1; ROBOTS as usize]);
        assert!(simulator.writers[&Line::Orders(0)].samples() < u64::from(ROBOTS / 20));

        // The worker's buffer overflows, and it asks for all last messages.
        wake(&mut simulator, 1, 2);
        (3..1000).for_each(|version| wake(&mut simulator, 0, version));
        assert_eq!(versions(&mut worker), [999]);
        simulator.receive(&mut |_| {});
        assert_eq!(versions(&mut worker)[..3], [999, 2, 1]);
    }
}
