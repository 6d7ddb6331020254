//! Runs machines on a bus: messages, frames, time and the answers of jobs in, outputs out.
//!
//! Most processes have one machine; a process that hosts many robots has a crowd of them on one
//! endpoint. They are handled by one thread, the caller's. Long work goes to worker threads; their answers and
//! [`Stop`] wake the driver through the same bell as messages, so it sleeps whenever there is nothing to do.

mod crowd;
mod jobs;
mod port;
mod stop;

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use lamma_protocol::record::Entry;
use lamma_protocol::{Envelope, Input, Machine, Node, Output, Revision, Tick, Topic};
use thiserror::Error;

use crate::journal::{Journal, JournalError};
use crate::{Bus, PublishError, Received, WaitError};
use crowd::Crowd;
use jobs::Pool;
pub use jobs::Worker;
pub(crate) use port::PORT;
pub use port::Port;
pub use stop::Stop;

/// How a driver works.
pub struct Settings<'a> {
    /// Which start of this process it is, where somebody counts; see [`birth_by_clock`].
    pub incarnation: u32,
    /// What its statements are numbered from.
    pub number: u64,
    /// When tick 0 was.
    pub start: Instant,
    /// Ends the driver from elsewhere.
    pub stop: Stop,
    /// Where records go that machines want kept. Without it they are dropped.
    pub journal: Option<Journal>,
    /// Takes what the machines want to have in the record of the run.
    pub sink: Option<Sink<'a>>,
    /// The least time between the starts of two turns. The inputs of that time share one write to the journal, one to
    /// the event log, and one batch of messages.
    pub shortest_turn: Duration,
}

/// Takes entries, each with the tick and the node that it is of.
pub type Sink<'a> = Box<dyn FnMut(&[(Tick, Node, Box<Entry>)]) + Send + 'a>;

impl Default for Settings<'_> {
    fn default() -> Self {
        let (start, stop) = (Instant::now(), Stop::default());
        Settings {
            incarnation: 0,
            number: 0,
            start,
            stop,
            journal: None,
            sink: None,
            shortest_turn: Duration::ZERO,
        }
    }
}

/// A revision beyond all that an earlier start of the same process has used, where nobody counts the starts: seconds
/// since 1970, and in them nanoseconds. Nobody makes a statement each nanosecond. The clock must not run backwards from
/// one start to the next.
pub fn birth_by_clock() -> Revision {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    let incarnation = u32::try_from(now.as_secs()).unwrap_or(u32::MAX);
    Revision { incarnation, number: now.subsec_nanos().into() }
}

/// Why a driver ended in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// The machine had nothing left to do.
    Finished,
    /// It was told to stop.
    Stopped,
}

/// Why a driver cannot go on. The process should end and say so; the supervisor may start it again.
#[derive(Debug, Error)]
pub enum DriverError {
    /// See [`WaitError`].
    #[error(transparent)]
    Wait(#[from] WaitError),
    /// The machine published what it may not: a fault in the software.
    #[error("{node} cannot publish: {source}")]
    Publish {
        /// Which machine.
        node: Node,
        /// Why.
        source: PublishError,
    },
    /// What must not be forgotten could not be kept. Nothing was said that builds on it.
    #[error(transparent)]
    Journal(#[from] JournalError),
    /// A job panicked.
    #[error("{node}: job {job} panicked: {message}; this is a bug, please report it")]
    JobPanicked {
        /// Which machine's.
        node: Node,
        /// Which job.
        job: u64,
        /// The panic's message.
        message: String,
    },
    /// More jobs are waiting than any machine should have.
    #[error("{node}: {waiting} jobs are waiting; this is a bug, please report it")]
    TooManyJobs {
        /// Which machine's.
        node: Node,
        /// How many.
        waiting: usize,
    },
    /// The operating system gives no thread.
    #[error("{node}: cannot spawn a worker thread ({reason}): raise the process limit (`ulimit -u`)")]
    NoThread {
        /// Which machine's.
        node: Node,
        /// What the system said.
        reason: String,
    },
}

/// Drives `machines` on `bus` until they finish, [`Stop`] is used, or an error ends them. Each hears what its node reads,
/// counts its own revisions and finishes by itself. They share one thread for each of `workers`; jobs still running at the
/// end are cancelled, and waited for briefly.
pub fn drive<'a, M, B>(
    machines: &'a mut [(Node, M)],
    bus: &'a mut B,
    settings: Settings<'a>,
    workers: Vec<Worker<M::Job, M::Done>>,
    mut port: Option<&'a mut dyn Port<M>>,
) -> Result<End, DriverError>
where
    M: Machine,
    M::Job: Send + 'static,
    M::Done: Send + 'static,
    B: Bus + ?Sized,
{
    let crowd = Crowd::new(machines.iter_mut().map(|(node, m)| (*node, m)), settings);
    if let Some(port) = &mut port {
        port.connect(bus.waker());
    }
    let waker = bus.waker();
    crowd.stop.register(&waker);
    let jobs = Pool::start(bus.node(), workers, waker)?;
    Driver { crowd, bus, jobs, port }.run()
}

struct Driver<'a, M: Machine, B: Bus + ?Sized> {
    crowd: Crowd<'a, M>,
    bus: &'a mut B,
    jobs: Pool<M::Job, M::Done>,
    port: Option<&'a mut dyn Port<M>>,
}

impl<M, B> Driver<'_, M, B>
where
    M: Machine,
    M::Job: Send + 'static,
    M::Done: Send + 'static,
    B: Bus + ?Sized,
{
    fn run(&mut self) -> Result<End, DriverError> {
        self.crowd.begin();
        // When the turn began that has had input; `None` after one without.
        let mut busy_since = None;
        loop {
            self.act()?;
            if self.crowd.finished() {
                self.crowd.end_journal()?;
                return Ok(End::Finished);
            }
            if self.crowd.stop.is_set() {
                return Ok(End::Stopped);
            }
            // A sleeper that no bell can wake costs those who send to it no system call.
            if let Some(rest) = busy_since.and_then(|since| self.crowd.rest_of_turn(since)) {
                std::thread::sleep(rest);
            }
            let begin = Instant::now();
            busy_since = self.feed_all()?.then_some(begin);
            if busy_since.is_none() {
                self.bus.await_frames(self.crowd.awaits());
                self.bus.wait(self.crowd.idle_time())?;
            }
        }
    }

    /// Feeds what has arrived on the bus. A command, such as the news of a death, follows all that was sent before it:
    /// otherwise a run could end on a state that lacks the dead robot's last steps.
    fn receive(&mut self) -> bool {
        let (crowd, mut commands, mut count) = (&mut self.crowd, Vec::new(), 0);
        loop {
            let held = commands.len();
            count += self.bus.receive(&mut |received| match received {
                Received::Message(Topic::Command, envelope) => commands.push(envelope),
                Received::Message(topic, envelope) => crowd.message(topic, envelope),
                Received::Frame(frame) => crowd.frame(frame),
                Received::PeerHint(agent) => crowd.hint(agent),
            });
            if commands.len() == held {
                break;
            }
        }
        for envelope in commands {
            crowd.message(Topic::Command, envelope);
        }
        count > 0
    }

    /// Feeds whatever is there; false if nothing was.
    fn feed_all(&mut self) -> Result<bool, DriverError> {
        let mut some = self.receive();
        for ((machine, job), answer) in self.jobs.take_answers() {
            match answer {
                Ok(done) => self.crowd.handle(machine, Input::Done(job, done)),
                Err(message) => {
                    let node = self.crowd.node(machine);
                    return Err(DriverError::JobPanicked { node, job: job.0, message });
                }
            }
            some = true;
        }
        for (node, input) in self.port.as_mut().map(|port| port.receive()).unwrap_or_default() {
            self.crowd.deliver(node, Input::Done(PORT, input));
            some = true;
        }
        Ok(self.crowd.handle_timeouts() || some)
    }

    /// Does what the machines asked for. What is to be kept goes first, and nothing leaves if that fails. Then the frame: who is woken by it finds the rest when it looks.
    fn act(&mut self) -> Result<(), DriverError> {
        self.crowd.keep_records()?;
        self.bus.follow(&|| self.crowd.interest());
        if let Some((machine, words)) = self.crowd.newest_frame.take() {
            tolerate(self.crowd.node(machine), self.bus.publish_frame(&words))?;
        }
        self.bus.begin_batch();
        let done = self.carry_out_pending();
        done.and(tolerate(self.bus.node(), self.bus.end_batch()))?;
        self.crowd.write_down();
        if let Some(port) = &mut self.port {
            self.crowd.flush(*port);
        }
        Ok(())
    }

    fn carry_out_pending(&mut self) -> Result<(), DriverError> {
        while let Some((machine, output)) = self.crowd.pending.pop_front() {
            let node = self.crowd.node(machine);
            match output {
                Output::Publish(topic, message) => {
                    let envelope = Envelope { revision: self.crowd.next_revision(machine), message };
                    tracing::debug!(%node, "says {topic}, {}", envelope.revision.number);
                    tolerate(node, self.bus.publish(topic, &envelope))?;
                }
                // Kept apart, in `newest_frame`, `records` and `entries`.
                Output::PublishFrame(_) | Output::Persist(_) | Output::Record(_) => {}
                Output::Spawn(job, work) => self.jobs.spawn((machine, job), work)?,
                Output::Cancel(job) => self.jobs.cancel((machine, job)),
                Output::Log(line) => tracing::info!(%node, "{line}"),
                Output::Finish => self.crowd.finish(machine),
            }
        }
        Ok(())
    }
}

/// What the transport could not send now is said again by the machine's own timers; what the machine
/// may not say at all is a fault.
fn tolerate(node: Node, result: Result<(), PublishError>) -> Result<(), DriverError> {
    match result {
        Ok(()) => Ok(()),
        Err(error @ (PublishError::Memory { .. } | PublishError::Transport { .. })) => {
            tracing::warn!(%node, "{error}");
            Ok(())
        }
        Err(source) => Err(DriverError::Publish { node, source }),
    }
}
