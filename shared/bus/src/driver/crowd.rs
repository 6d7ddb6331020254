//! The state machines that one event loop (the *driver*) runs: routes inputs to them, keeps their timers, and collects
//! their outputs.
//!
//! A driver has one machine, or many robots in one process. A *seat* is one machine with its bookkeeping, and a *frame*
//! is one published version of the world state.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use lamma_protocol::record::Entry;
use lamma_protocol::{
    AgentId, Awaits, Envelope, Frame, Input, Interest, Machine, Node, Output, Revision, Tick, Topic,
};

use super::{Port, Settings, Sink, Stop};
use crate::journal::{Journal, JournalError};

/// In a crowd that gathers its inputs, timers are due at multiples of this many microseconds, so that many share a turn.
const TIMER_GRID_US: u64 = 50_000;

/// The machines of a driver.
pub(super) struct Crowd<'a, M: Machine> {
    seats: Vec<Seat<'a, M>>,
    places: BTreeMap<Node, usize>,
    /// The frames that each machine waits for. A frame is compared with these, and not shown to every machine.
    awaited: Vec<Awaits>,
    /// When which machine wants its timeout.
    timers: BTreeSet<(Tick, usize)>,
    /// The outputs that have not been carried out yet, each with its machine's index.
    pub(super) pending: VecDeque<(usize, Output<M::Job>)>,
    /// The newest frame they want published: it replaces the one before it, and readers need only the last.
    pub(super) newest_frame: Option<(usize, Vec<u64>)>,
    /// The records that wait to be appended to the journal.
    records: Vec<String>,
    journal: Option<Journal>,
    /// With several machines: the newest frame without its facts, and how many frames have arrived.
    frame: Vec<u64>,
    frames: u64,
    unfinished: usize,
    /// The machines that have had input since the last flush.
    unflushed: BTreeSet<usize>,
    /// How many machines wait for some frame.
    watching: usize,
    start: Instant,
    shortest_turn: Duration,
    sink: Option<Sink<'a>>,
    /// The entries that wait to be written to the event log.
    entries: Vec<(Tick, Node, Box<Entry>)>,
    /// When the last input came.
    fed: Tick,
    pub(super) stop: Stop,
}

/// One machine.
struct Seat<'a, M> {
    machine: &'a mut M,
    node: Node,
    revision: Revision,
    timer: Option<Tick>,
    finished: bool,
    /// The value of `frames` when this machine was last shown a frame.
    shown: u64,
}

impl<'a, M: Machine> Crowd<'a, M> {
    pub(super) fn new(machines: impl IntoIterator<Item = (Node, &'a mut M)>, settings: Settings<'a>) -> Self {
        let revision = Revision { incarnation: settings.incarnation, number: settings.number };
        let seat = |(node, machine)| Seat { machine, node, revision, timer: None, finished: false, shown: 0 };
        let seats: Vec<_> = machines.into_iter().map(seat).collect();
        Crowd {
            places: seats.iter().enumerate().map(|(i, seat)| (seat.node, i)).collect(),
            awaited: vec![Awaits::NoFrame; seats.len()],
            timers: BTreeSet::new(),
            pending: VecDeque::new(),
            newest_frame: None,
            records: Vec::new(),
            journal: settings.journal,
            frame: Vec::new(),
            frames: 0,
            unfinished: seats.len(),
            unflushed: BTreeSet::new(),
            watching: 0,
            seats,
            start: settings.start,
            shortest_turn: settings.shortest_turn,
            sink: settings.sink,
            entries: Vec::new(),
            fed: Tick(0),
            stop: settings.stop,
        }
    }

    pub(super) fn node(&self, machine: usize) -> Node {
        self.seats[machine].node
    }

    fn now(&self) -> Tick {
        Tick(u64::try_from(self.start.elapsed().as_micros()).unwrap_or(u64::MAX))
    }

    /// Collects the outputs that the machines have before any input.
    pub(super) fn begin(&mut self) {
        self.fed = self.now();
        (0..self.seats.len()).for_each(|machine| self.drain(machine));
    }

    /// Gives one input to one machine, and collects its outputs. If the machine now waits for a frame that has already
    /// arrived, it is shown that frame, so that machines need not keep frames themselves.
    pub(super) fn handle(&mut self, machine: usize, input: Input<'_, M::Done>) {
        let was_watching = self.awaited[machine] != Awaits::NoFrame;
        // An order may be the first of an epoch whose frame has come before it.
        let is_order = matches!(input, Input::Message(Topic::Directive(_), _));
        self.feed(machine, input);
        let is_news =
            self.seats[machine].shown < self.frames || (is_order || !was_watching) && self.frames > 0;
        if is_news && Frame::new(&self.frame).is_ok_and(|frame| is_awaited(self.awaited[machine], &frame)) {
            self.show(machine);
        }
    }

    fn feed(&mut self, machine: usize, input: Input<'_, M::Done>) {
        let now = self.now();
        self.fed = now;
        let seat = &mut self.seats[machine];
        if seat.finished {
            return;
        }
        seat.machine.handle(now, input);
        self.drain(machine);
    }

    fn drain(&mut self, machine: usize) {
        self.unflushed.insert(machine);
        let seat = &mut self.seats[machine];
        while let Some(output) = seat.machine.poll_output() {
            match output {
                Output::PublishFrame(words) => self.newest_frame = Some((machine, words)),
                Output::Persist(record) if self.journal.is_some() => self.records.push(record),
                Output::Persist(_) => {}
                Output::Record(entry) if self.sink.is_some() => {
                    self.entries.push((self.fed, seat.node, entry));
                }
                Output::Record(_) => {}
                output => self.pending.push_back((machine, output)),
            }
        }
        self.watching -= usize::from(self.awaited[machine] != Awaits::NoFrame);
        self.awaited[machine] = seat.machine.awaits();
        self.watching += usize::from(self.awaited[machine] != Awaits::NoFrame);
        self.set_timer(machine);
    }

    /// Appends the waiting records to the journal.
    pub(super) fn keep_records(&mut self) -> Result<(), JournalError> {
        match &mut self.journal {
            Some(journal) if !self.records.is_empty() => journal.append(self.records.drain(..)),
            _ => Ok(()),
        }
    }

    /// Closes the journal: there is nothing left to go on with.
    pub(super) fn end_journal(&mut self) -> Result<(), JournalError> {
        self.journal.as_mut().map_or(Ok(()), Journal::end)
    }

    fn set_timer(&mut self, machine: usize) {
        let grid_us = if self.seats.len() > 1 && !self.shortest_turn.is_zero() { TIMER_GRID_US } else { 1 };
        let seat = &mut self.seats[machine];
        let wanted = seat.machine.poll_timeout().filter(|_| !seat.finished);
        let wanted = wanted.map(|tick| Tick(tick.0.checked_next_multiple_of(grid_us).unwrap_or(tick.0)));
        if wanted == seat.timer {
            return;
        }
        if let Some(old) = std::mem::replace(&mut seat.timer, wanted) {
            self.timers.remove(&(old, machine));
        }
        self.timers.extend(wanted.map(|tick| (tick, machine)));
    }

    /// Delivers a message to the machines that read its topic. A single machine gets all that the bus hands over.
    pub(super) fn message(&mut self, topic: Topic, envelope: Envelope) {
        match topic {
            _ if self.seats.len() == 1 => self.handle(0, Input::Message(topic, envelope)),
            Topic::Directive(a) | Topic::Ack(a) => {
                if let Some(&machine) = self.places.get(&Node::Robot(a)) {
                    self.handle(machine, Input::Message(topic, envelope));
                }
            }
            _ => {
                for machine in 0..self.seats.len() {
                    if topic.read_by(self.seats[machine].node) {
                        self.handle(machine, Input::Message(topic, envelope.clone()));
                    }
                }
            }
        }
    }

    /// Delivers a frame. A single machine gets every frame, and of several only those that wait for it: a team of
    /// thousands makes thousands of frames, and most concern few robots.
    pub(super) fn frame(&mut self, frame: Frame<'_>) {
        if self.seats.len() == 1 {
            return self.handle(0, Input::Frame(frame));
        }
        self.frame = frame.without_facts();
        self.frames += 1;
        for machine in 0..self.seats.len() {
            if is_awaited(self.awaited[machine], &frame) {
                self.seats[machine].shown = self.frames;
                self.feed(machine, Input::Frame(frame));
            }
        }
    }

    fn show(&mut self, machine: usize) {
        self.seats[machine].shown = self.frames;
        let words = std::mem::take(&mut self.frame);
        if let Ok(frame) = Frame::new(&words) {
            self.feed(machine, Input::Frame(frame));
        }
        self.frame = words;
    }

    /// Feeds the machine of `node`, if it is one of these.
    pub(super) fn deliver(&mut self, node: Node, input: Input<'_, M::Done>) {
        if let Some(&machine) = self.places.get(&node) {
            self.handle(machine, input);
        }
    }

    pub(super) fn flush(&mut self, port: &mut dyn Port<M>) {
        // The port of a single machine may have work of its own.
        self.unflushed.extend((self.seats.len() == 1).then_some(0));
        while let Some(machine) = self.unflushed.pop_first() {
            let seat = &mut self.seats[machine];
            port.flush(seat.node, seat.machine);
        }
    }

    pub(super) fn hint(&mut self, agent: AgentId) {
        (0..self.seats.len()).for_each(|machine| self.handle(machine, Input::PeerHint(agent)));
    }

    /// Feeds a timeout to each machine that is due; false if none was.
    pub(super) fn handle_timeouts(&mut self) -> bool {
        let now = self.now();
        let due: Vec<usize> = self.timers.range(..=(now, usize::MAX)).map(|(_, machine)| *machine).collect();
        due.iter().for_each(|machine| self.handle(*machine, Input::Timeout));
        !due.is_empty()
    }

    /// The time until the next timer; `None` if there is none.
    pub(super) fn idle_time(&self) -> Option<Duration> {
        self.timers.first().map(|(tick, _)| Duration::from_micros(tick.since_us(self.now())))
    }

    /// How long to gather inputs after a turn that began at `since`. The next timer ends that time.
    pub(super) fn rest_of_turn(&self, since: Instant) -> Option<Duration> {
        let rest = self.shortest_turn.checked_sub(since.elapsed())?;
        Some(self.idle_time().map_or(rest, |idle| idle.min(rest)))
    }

    /// Which frames are worth waking up for.
    pub(super) fn awaits(&self) -> Awaits {
        match &self.seats[..] {
            [one] => one.machine.awaits(),
            _ if self.watching == 0 => Awaits::NoFrame,
            _ => Awaits::AnyFrame,
        }
    }

    /// Several machines share whole frames.
    pub(super) fn interest(&self) -> Option<Interest> {
        let [one] = &self.seats[..] else { return None };
        one.machine.interest()
    }

    /// Writes the waiting entries to the event log. Called after all messages are published, so that it delays none.
    pub(super) fn write_down(&mut self) {
        if let Some(sink) = &mut self.sink
            && !self.entries.is_empty()
        {
            sink(&self.entries);
            self.entries.clear();
        }
    }

    pub(super) fn next_revision(&mut self, machine: usize) -> Revision {
        let seat = &mut self.seats[machine];
        seat.revision = seat.revision.next();
        seat.revision
    }

    pub(super) fn finish(&mut self, machine: usize) {
        let seat = &mut self.seats[machine];
        if !std::mem::replace(&mut seat.finished, true) {
            self.unfinished -= 1;
            self.set_timer(machine);
        }
    }

    /// Whether all machines have finished.
    pub(super) fn finished(&self) -> bool {
        self.unfinished == 0
    }
}

fn is_awaited(awaits: Awaits, frame: &Frame<'_>) -> bool {
    match awaits {
        Awaits::AnyFrame => true,
        Awaits::Opening(gate) => frame.open(gate),
        Awaits::NoFrame => false,
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use lamma_protocol::frame::write_frame;
    use lamma_protocol::message::Gate;
    use lamma_protocol::{FrameHeader, Message, StepIndex};

    use super::*;

    /// Waits for its own first step, and counts all calls.
    struct Counting<'a>(AgentId, &'a Cell<usize>);

    impl Counting<'_> {
        fn called<T>(&self, result: T) -> T {
            self.1.set(self.1.get() + 1);
            result
        }
    }

    impl Machine for Counting<'_> {
        type Job = ();
        type Done = ();

        fn handle(&mut self, _: Tick, _: lamma_protocol::Input<'_, ()>) {
            self.called(());
        }

        fn poll_output(&mut self) -> Option<lamma_protocol::Output<()>> {
            self.called(None)
        }

        fn poll_timeout(&self) -> Option<Tick> {
            self.called(Some(Tick(u64::MAX)))
        }

        fn awaits(&self) -> Awaits {
            self.called(Awaits::Opening(Gate { agent: self.0, done: StepIndex(1) }))
        }
    }

    #[test]
    fn a_step_takes_as_many_calls_in_a_large_worker() {
        let [small, large] = [10, 1000].map(|robots| {
            let (calls, own) = (Cell::new(0), AgentId(7));
            let mut machines = Vec::from_iter((0..robots).map(|agent| Counting(AgentId(agent), &calls)));
            let mut crowd =
                Crowd::new(machines.iter_mut().map(|it| (Node::Robot(it.0), it)), Settings::default());
            crowd.begin();
            calls.set(0);
            let progress = (0..robots).map(|agent| StepIndex((agent == own.0).into())).collect();
            let words = write_frame(&FrameHeader { progress, ..FrameHeader::default() }, &[]);
            crowd.frame(Frame::new(&words).unwrap());
            crowd.message(
                Topic::Ack(own),
                Envelope { revision: Revision::default(), message: Message::Wake(own, 0) },
            );
            assert!(!crowd.handle_timeouts());
            assert_eq!(crowd.awaits(), Awaits::AnyFrame);
            calls.get()
        });
        assert!(small > 0 && small == large, "{small} and {large}");
    }
}
