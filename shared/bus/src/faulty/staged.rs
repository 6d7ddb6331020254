//! Faults at their moment: an endpoint that watches how far its owner is, and springs its traps.

use std::task::Waker;
use std::time::{Duration, Instant};

use lamma_protocol::codec::decode;
use lamma_protocol::{Awaits, Frame, Interest, Message, Node, Topic};
use rustix::process::Signal;

use super::{Board, Faults, FaultyBus, Harm, Landing, Moment, Partition, Plan, Toll, Trap, When};
use crate::content::Content;
use crate::faulty::tally::Tally;
use crate::process::{monotonic_us, signal_self};
use crate::{Bus, PublishError, Received, Stats, WaitError};

/// How often an endpoint looks at the board for what its traps wait for.
const LOOK: Duration = Duration::from_millis(5);

/// How long the world must have been still before a robot is hit at a step. The others have then done all that does not
/// wait for it, whoever was quicker: the same fault leaves the same world whenever it is tried.
const STILL: Duration = Duration::from_millis(300);

/// The longest that a robot is held for this.
const HOLD: Duration = Duration::from_secs(30);

/// What ends or stands still when the owner of an endpoint is hit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Life {
    /// The process, by signal.
    Process,
    /// Only the machine behind this endpoint: others live in the same process.
    Machine,
}

/// See the module.
pub struct StagedBus<B: Bus> {
    inner: FaultyBus<B>,
    traps: Vec<Set>,
    board: Board,
    life: Life,
    tally: Tally,
    opened: Instant,
    phase: String,
    state: State,
    tell: Option<Teller>,
    /// How often the board is looked at.
    look_every: Duration,
}

/// Hears of a fault just before it lands.
pub type Teller = Box<dyn FnMut(&Landing) + Send>;

struct Set {
    trap: Trap,
    /// When what it follows on was first seen.
    since: Option<Instant>,
    stage: Stage,
}

#[derive(Clone, Copy)]
enum Stage {
    Waiting,
    /// A bad link: what had been done before it, and until when it lasts.
    Open(Faults, Option<Instant>),
    Over,
}

/// A machine in a process that it shares. Processes of their own end and stand still by signal.
enum State {
    Alive,
    /// Until then, if ever; with what it has said meanwhile.
    Still(Option<Instant>, Vec<(Topic, Content)>),
    Dead,
}

/// Where a trap is looked at.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Point {
    Asking(u64),
    Asked(u64),
    Other,
}

impl<B: Bus> StagedBus<B> {
    /// Puts `traps` before `inner`.
    pub fn new(inner: B, seed: u64, traps: Vec<Trap>, board: Board, life: Life) -> Self {
        let tally = Tally::of(inner.node());
        // Who was started again after its death does not die of it once more.
        let spent =
            |trap: &Trap| matches!(trap.harm, Harm::Kill | Harm::Pause(_)) && board.has_landed(trap.id);
        let stage = |trap: &Trap| if spent(trap) { Stage::Over } else { Stage::Waiting };
        let set = |trap: Trap| Set { stage: stage(&trap), trap, since: None };
        let traps = traps.into_iter().map(set).collect();
        StagedBus {
            inner: FaultyBus::new(inner, Plan::default(), seed),
            traps,
            board,
            life,
            tally,
            opened: Instant::now(),
            phase: String::new(),
            state: State::Alive,
            tell: None,
            look_every: LOOK,
        }
    }

    /// The same, and `tell` hears of each fault just before it lands.
    #[must_use]
    pub fn telling(mut self, tell: Teller) -> Self {
        self.tell = Some(tell);
        self
    }

    /// The same, but it looks at the board only this often. For traps that need not spring at once.
    #[must_use]
    pub fn looking_every(mut self, interval: Duration) -> Self {
        self.look_every = interval.max(LOOK);
        self
    }

    /// Springs what is due.
    fn look(&mut self, at: Point) {
        if let State::Still(Some(until), said) = &mut self.state
            && *until <= Instant::now()
        {
            let said = std::mem::take(said);
            self.state = State::Alive;
            for (topic, content) in said {
                // It says what it had on its lips; a refusal is told when it says it again.
                let _ = content.publish(&mut self.inner, topic);
            }
        }
        for i in 0..self.traps.len() {
            let stage = self.traps[i].stage;
            match stage {
                Stage::Waiting if matches!(self.state, State::Alive) && self.is_ripe(i, at) => self.spring(i),
                Stage::Open(before, until) => {
                    self.tell_first(i, before);
                    if until.is_some_and(|until| until <= Instant::now()) {
                        self.close(i);
                    }
                }
                Stage::Waiting | Stage::Over => {}
            }
        }
    }

    fn is_ripe(&mut self, i: usize, at: Point) -> bool {
        let team_step = |step| self.is_team_step(step, at);
        let Set { trap, since, .. } = &self.traps[i];
        let mut since = *since;
        let ripe = match &trap.when {
            When::At(time) => self.opened.elapsed() >= *time,
            When::Step(Moment::Before, step) => at == Point::Asking(*step) || team_step(*step),
            When::Step(Moment::During, step) => at == Point::Asked(*step),
            When::Step(Moment::After, step) => self.tally.done() >= *step,
            When::Phase(phase) => self.phase == *phase || self.board.entered(phase),
            When::Following(fault, delay) => {
                if since.is_none() && self.board.has_landed(*fault) {
                    since = Some(Instant::now());
                }
                since.is_some_and(|since| since.elapsed() >= *delay)
            }
        };
        let ripe = ripe && trap.holding.as_ref().is_none_or(|grip| self.tally.holds(grip));
        self.traps[i].since = since;
        ripe
    }

    /// For coordinator and simulator a step is the team's: before it, all earlier ones are done.
    fn is_team_step(&self, step: u64, at: Point) -> bool {
        let robot = matches!(self.inner.node(), Node::Robot(_));
        let begun = self.tally.is_under_way() || self.phase == "executing";
        !robot && at == Point::Other && begun && self.tally.done() + 1 >= step
    }

    /// Notes that a trap springs; false if its fault has landed before, here or elsewhere.
    fn land(&mut self, i: usize, what: String) -> bool {
        let fault = self.traps[i].trap.id;
        let node = self.inner.node().to_string();
        let landing = Landing { fault, node, pid: std::process::id(), at_us: monotonic_us(), what };
        let first = self.board.land(&landing);
        if let (true, Some(tell)) = (first, &mut self.tell) {
            tell(&landing);
        }
        first
    }

    fn spring(&mut self, i: usize) {
        let harm = self.traps[i].trap.harm.clone();
        let at_a_step = matches!(self.traps[i].trap.when, When::Step(Moment::Before | Moment::After, _))
            || self.traps[i].trap.holding.is_some();
        if at_a_step
            && matches!(self.inner.node(), Node::Robot(_))
            && matches!(harm, Harm::Kill | Harm::Pause(_))
        {
            self.await_stillness();
        }
        let when = match self.tally.done() {
            0 => "before step 1 finished".to_owned(),
            done => format!("after step {done}"),
        };
        match harm {
            Harm::Kill => {
                self.traps[i].stage = Stage::Over;
                if self.land(i, format!("was killed {when}")) {
                    self.die();
                }
            }
            Harm::Pause(length) => {
                self.traps[i].stage = Stage::Over;
                if self.land(i, format!("was paused {when}")) {
                    self.stand_still(length);
                }
            }
            Harm::Cut(length) | Harm::Link(_, length) => {
                let until = length.and_then(|length| Instant::now().checked_add(length));
                self.traps[i].stage = Stage::Open(self.inner.faults(), until);
                self.replan();
            }
        }
    }

    /// Holds a robot at its step until nothing moves any more.
    fn await_stillness(&mut self) {
        let (begun, mut changed, mut version) = (Instant::now(), Instant::now(), 0);
        while changed.elapsed() < STILL && begun.elapsed() < HOLD {
            self.inner.receive(&mut |received| {
                if let Received::Frame(frame) = received
                    && frame.version() != version
                {
                    (version, changed) = (frame.version(), Instant::now());
                }
            });
            if self.inner.wait(Some(LOOK)).is_err() {
                return;
            }
        }
    }

    fn die(&mut self) {
        self.state = State::Dead;
        if self.life == Life::Process {
            // Cannot fail: a process may always signal itself. It does not return.
            let _ = signal_self(Signal::KILL);
        }
    }

    fn stand_still(&mut self, length: Option<Duration>) {
        match self.life {
            Life::Process => {
                let _ = signal_self(Signal::STOP);
            }
            Life::Machine => {
                let until = length.and_then(|length| Instant::now().checked_add(length));
                self.state = State::Still(until, Vec::new());
            }
        }
    }

    /// The link's plan, from what is open now.
    fn replan(&mut self) {
        let open = self.traps.iter().filter(|set| matches!(set.stage, Stage::Open(..)));
        let plan = open.fold(Plan::default(), |plan, set| match &set.trap.harm {
            Harm::Link(link, _) => plan.and(link),
            Harm::Cut(_) => {
                let ever = Partition { node: None, start: Duration::ZERO, length: Duration::MAX };
                plan.and(&Plan { partitions: vec![ever], ..Plan::default() })
            }
            Harm::Kill | Harm::Pause(_) => plan,
        });
        self.inner.replan(plan);
    }

    /// A bad link has landed when it has hit the first statement.
    fn tell_first(&mut self, i: usize, before: Faults) {
        let id = self.traps[i].trap.id;
        if self.hits(i, before) > 0 && !self.board.has_landed(id) {
            let what = format!("the link is degraded: {}", self.inner.faults().since(before));
            self.land(i, what);
        }
    }

    fn hits(&self, i: usize, before: Faults) -> u64 {
        let since = self.inner.faults().since(before);
        match &self.traps[i].trap.harm {
            Harm::Cut(_) => since.cut,
            Harm::Link(..) => since.all() - since.cut,
            Harm::Kill | Harm::Pause(_) => 0,
        }
    }

    fn close(&mut self, i: usize) {
        if let Stage::Open(before, _) = self.traps[i].stage {
            self.tell_first(i, before);
            let node = self.inner.node();
            let toll = Toll {
                fault: self.traps[i].trap.id,
                node: node.to_string(),
                statements: self.hits(i, before),
            };
            self.board.count(node, &toll);
            self.traps[i].stage = Stage::Over;
            self.replan();
        }
    }

    /// Holds back what a machine says that stands still, and swallows what a dead one does. True if so.
    fn is_silent(&mut self, statement: impl FnOnce() -> (Topic, Content)) -> bool {
        match &mut self.state {
            State::Alive => false,
            State::Still(_, said) => {
                let (topic, content) = statement();
                // The newest is all that counts.
                said.retain(|(known, _)| *known != topic);
                said.push((topic, content));
                true
            }
            State::Dead => true,
        }
    }

    /// The phase that a coordinator tells, once for each.
    fn hear_phase(&mut self, bytes: &[u8]) {
        if let Ok(envelope) = decode(Topic::Outcome, bytes)
            && let Message::Outcome(outcome) = envelope.message
            && outcome.phase != self.phase
        {
            self.board.enter(&outcome.phase);
            self.phase = outcome.phase;
        }
    }

    /// The earliest time at which something may be due.
    fn next_look(&self) -> Option<Duration> {
        let left = |until: Instant| until.saturating_duration_since(Instant::now());
        let of = |set: &Set| match (&set.stage, &set.trap.when) {
            (Stage::Open(_, until), _) => until.map(left),
            (Stage::Waiting, When::At(time)) if *time > self.opened.elapsed() => {
                Some(*time - self.opened.elapsed())
            }
            (Stage::Waiting, When::Phase(_) | When::Following(..)) => Some(self.look_every),
            (Stage::Waiting | Stage::Over, _) => None,
        };
        let still = if let State::Still(until, _) = &self.state { until.map(left) } else { None };
        self.traps.iter().filter_map(of).chain(still).min()
    }
}

impl<B: Bus> Bus for StagedBus<B> {
    fn node(&self) -> Node {
        self.inner.node()
    }

    fn publish_bytes(&mut self, topic: Topic, bytes: &[u8]) -> Result<(), PublishError> {
        let asked = match topic {
            Topic::Request(_) => decode(topic, bytes).ok().and_then(|envelope| match envelope.message {
                Message::Request(_, request) => Some(request),
                Message::ExecutorReport { step, .. } => step,
                _ => None,
            }),
            _ => None,
        };
        let number = asked.as_ref().map(|request| self.tally.number(request));
        if let Some(number) = number {
            self.look(Point::Asking(number));
        }
        if self.is_silent(|| (topic, Content::Bytes(bytes.to_vec()))) {
            return Ok(());
        }
        self.inner.publish_bytes(topic, bytes)?;
        if topic == Topic::Outcome {
            self.hear_phase(bytes);
        }
        if let (Some(request), Some(number)) = (asked, number) {
            self.tally.ask(&request);
            self.look(Point::Asked(number));
        }
        Ok(())
    }

    fn publish_frame(&mut self, words: &[u64]) -> Result<(), PublishError> {
        if let Ok(frame) = Frame::new(words) {
            let known = self.tally.done();
            self.tally.see(&frame);
            // One frame may show several steps.
            (known + 1..=frame.applied()).for_each(|step| self.look(Point::Asked(step)));
        }
        if self.is_silent(|| (Topic::Frame, Content::Words(words.to_vec()))) {
            return Ok(());
        }
        self.inner.publish_frame(words)
    }

    fn receive(&mut self, sink: &mut dyn FnMut(Received<'_>)) -> usize {
        self.look(Point::Other);
        if !matches!(self.state, State::Alive) {
            return 0;
        }
        let tally = &mut self.tally;
        let received = self.inner.receive(&mut |received| {
            match &received {
                Received::Message(_, envelope) => tally.hear(&envelope.message),
                Received::Frame(frame) => tally.see(frame),
                Received::PeerHint(_) => {}
            }
            sink(received);
        });
        if received > 0 {
            self.look(Point::Other);
        }
        received
    }

    fn wait(&mut self, timeout: Option<Duration>) -> Result<bool, WaitError> {
        self.look(Point::Other);
        if matches!(self.state, State::Dead) {
            return Err(WaitError { reason: "killed by fault injection".into() });
        }
        let end = timeout.and_then(|timeout| Instant::now().checked_add(timeout));
        loop {
            let left = end.map(|end| end.saturating_duration_since(Instant::now()));
            let woken = self.inner.wait([left, self.next_look()].into_iter().flatten().min())?;
            self.look(Point::Other);
            if woken || !matches!(self.state, State::Alive) || end.is_some_and(|end| end <= Instant::now()) {
                return Ok(woken);
            }
        }
    }

    fn follow(&mut self, interest: &dyn Fn() -> Option<Interest>) {
        // A trap may cut the link later, or wait until the whole team stands still.
        let ignores_frames = |Set { trap, .. }: &Set| {
            matches!((&trap.harm, &trap.when), (Harm::Kill, When::Phase(_))) && trap.holding.is_none()
        };
        if self.traps.iter().all(ignores_frames) {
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

impl<B: Bus> Drop for StagedBus<B> {
    fn drop(&mut self) {
        (0..self.traps.len()).for_each(|i| self.close(i));
    }
}
