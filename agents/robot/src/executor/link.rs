//! The robot's account of its executor and of its one open attempt.
//!
//! The robot keeps no journal. The arbiter binds each attempt to the session that asked for it, and only that session
//! starts it, on first sight. Any later session can only ask what became of it.

use std::collections::VecDeque;

use lamma_pddl::multi_agent::own_name;
use lamma_protocol::attempt::{AttemptState, Ending, ExecutorReport};
use lamma_protocol::record::{Entry, StepEntry};
use lamma_protocol::status::{Attempt, Session};
use lamma_protocol::{AgentId, Frame, Tick};

use super::wire::{Assignment, FromExecutor, Hello, LinkEvent, ToExecutor, VERSION};

/// Unacknowledged observations beyond which the executor's messages are left unread.
const MAX_OBSERVATIONS: usize = 16;
/// Missed heartbeats after which a step is in doubt.
const MISSED_HEARTBEATS: f64 = 3.0;
/// The shortest time between two progress entries in the record, in milliseconds.
const PROGRESS_MS: u64 = 200;

#[derive(Debug, Default)]
struct Connection {
    hello: Hello,
    heard_at: Tick,
    told: Told,
}

/// What has been said about the open attempt on this connection.
#[derive(Debug, Default)]
struct Told {
    /// `start` or `recover` was sent.
    introduced: bool,
    stop: bool,
    /// The attempt is in doubt only because heartbeats are missing.
    silent: bool,
    next_progress: Tick,
}

#[derive(Debug)]
pub(super) struct Link {
    agent: AgentId,
    session: Session,
    connection: Option<Connection>,
    /// The version of the newest frame: an older one could show an attempt again that is over.
    version: u64,
    open: Option<(Attempt, AttemptState)>,
    /// The id of the last attempt whose end the executor reported.
    ended: String,
    observations: Vec<(u64, Vec<String>)>,
    observed: u64,
    /// Why the robot cannot work.
    pub broken: Option<String>,
    pub commands: VecDeque<ToExecutor>,
    pub entries: Vec<Entry>,
}

impl Link {
    pub fn new(agent: AgentId, session: Session) -> Self {
        Link {
            agent,
            session,
            connection: None,
            version: 0,
            open: None,
            ended: String::new(),
            observations: Vec::new(),
            observed: 0,
            broken: None,
            commands: VecDeque::new(),
            entries: Vec::new(),
        }
    }

    /// Whether a step could be started now.
    pub fn is_free(&self) -> bool {
        self.connection.is_some() && self.open.is_none() && self.broken.is_none()
    }

    /// The arbiter applies a report's observations before its outcome, so what follows an `end` has to wait.
    pub fn is_congested(&self) -> bool {
        self.observations.len() >= MAX_OBSERVATIONS || matches!(self.open, Some((_, AttemptState::Ended(_))))
    }

    pub fn report(&self) -> ExecutorReport {
        let attempt = self.open.as_ref().map(|(attempt, state)| (attempt.id.clone(), state.clone()));
        ExecutorReport { session: self.session, attempt, observations: self.observations.clone() }
    }

    pub fn see(&mut self, now: Tick, frame: &Frame<'_>) {
        if frame.version() <= self.version {
            return;
        }
        self.version = frame.version();
        let status = frame.status();
        if let Some((.., last)) =
            status.observed.iter().find(|(a, s, _)| (*a, *s) == (self.agent, self.session))
        {
            self.observations.retain(|(number, _)| number > last);
        }
        let known = self.open.take();
        let Some(attempt) = status.attempts.into_iter().find(|a| a.agent == self.agent) else { return };
        let state = match known {
            Some((known, state)) if known.id == attempt.id => state,
            _ => self.first_sight(now, &attempt),
        };
        self.open = Some((attempt, state));
        self.instruct();
    }

    fn first_sight(&mut self, now: Tick, attempt: &Attempt) -> AttemptState {
        self.connection.iter_mut().for_each(|connection| connection.told = Told::default());
        if attempt.session != self.session {
            return AttemptState::InDoubt("the robot's process was restarted during the step".into());
        }
        match &mut self.connection {
            Some(connection) if attempt.doubt.is_none() && !attempt.stop => {
                (connection.told.introduced, connection.heard_at) = (true, now);
                self.commands.push_back(ToExecutor::Start(assignment(attempt)));
                AttemptState::Running
            }
            _ => {
                AttemptState::Ended(Ending { failure: Some("it was never started".into()), observed: vec![] })
            }
        }
    }

    /// Sends `recover` and `stop`, once on each connection and only to an executor that has announced them.
    fn instruct(&mut self) {
        let (Some(Connection { hello, told, .. }), Some((attempt, state))) =
            (&mut self.connection, &self.open)
        else {
            return;
        };
        if matches!(state, AttemptState::Ended(_)) {
            return;
        }
        if hello.recover && !std::mem::replace(&mut told.introduced, true) {
            self.commands.push_back(ToExecutor::Recover(assignment(attempt)));
        }
        if hello.stop && attempt.stop && !std::mem::replace(&mut told.stop, true) {
            self.commands.push_back(ToExecutor::Stop { id: attempt.id.clone() });
        }
    }

    /// The run is over.
    pub fn leave(&mut self) {
        self.open.iter_mut().for_each(|(attempt, _)| attempt.stop = true);
        self.instruct();
    }

    pub fn event(&mut self, now: Tick, event: LinkEvent) {
        match event {
            LinkEvent::Connected => {
                self.connection = Some(Connection { heard_at: now, ..Connection::default() });
                self.broken = None;
            }
            LinkEvent::Message(message) => self.message(now, message),
            LinkEvent::Malformed(why) => {
                self.entries.push(Entry::Fault { text: why.clone() });
                self.update(AttemptState::InDoubt(why));
            }
            LinkEvent::Closed(why) => {
                self.connection = None;
                self.commands.clear();
                self.entries.push(Entry::Fault { text: why.clone() });
                self.update(AttemptState::InDoubt(why));
            }
            LinkEvent::Unavailable(why) => self.broken = Some(why),
        }
        self.instruct();
    }

    fn message(&mut self, now: Tick, message: FromExecutor) {
        let Some(mut connection) = self.connection.take() else { return };
        connection.heard_at = now;
        if std::mem::take(&mut connection.told.silent) {
            self.update(AttemptState::Running);
        }
        let is_open = |id: &str| self.open.as_ref().is_some_and(|(attempt, _)| attempt.id == id);
        match message {
            FromExecutor::Hello(Hello { version: Some(other), .. }) if other != VERSION => {
                self.broken =
                    Some(format!("its executor uses protocol version {other}; this program uses {VERSION}"));
            }
            FromExecutor::Hello(hello) => connection.hello = hello,
            FromExecutor::Observe { observations } => {
                self.observed += 1;
                self.observations.push((self.observed, observations));
            }
            FromExecutor::Progress { id, text, fraction } if is_open(&id) => {
                self.update(AttemptState::Running);
                let words: Vec<String> =
                    fraction.map(|f| format!("{:.0} %", f * 100.0)).into_iter().chain(text).collect();
                if !words.is_empty() && now >= connection.told.next_progress {
                    connection.told.next_progress = now.after_ms(PROGRESS_MS);
                    self.entries
                        .push(Entry::extension(&StepEntry::Progress { attempt: id, text: words.join(" ") }));
                }
            }
            FromExecutor::Unknown { id, reason } if is_open(&id) => {
                self.update(AttemptState::InDoubt(
                    reason.unwrap_or("the executor does not know its outcome".into()),
                ));
            }
            FromExecutor::End { id, ok, reason, observations } if is_open(&id) => {
                let failure = (!ok).then(|| reason.unwrap_or("the executor gave no reason".into()));
                self.update(AttemptState::Ended(Ending { failure, observed: observations }));
                self.ended = id;
            }
            FromExecutor::End { id, ok, .. } if id != self.ended => {
                let text = format!(
                    "the executor ended `{id}` (ok: {ok}), which is not open; if it was resolved otherwise, correct the \
                     world state with `lamma observe`"
                );
                self.entries.push(Entry::Fault { text });
            }
            _ => {}
        }
        self.connection = Some(connection);
    }

    /// An outcome, once reported, is final.
    fn update(&mut self, new: AttemptState) {
        if let Some((_, state @ (AttemptState::Running | AttemptState::InDoubt(_)))) = &mut self.open {
            *state = new;
        }
    }

    /// When the running attempt falls into doubt, unless the executor says something.
    pub fn deadline(&self) -> Option<Tick> {
        let running = matches!(self.open, Some((_, AttemptState::Running)));
        let connection = self.connection.as_ref().filter(|_| running)?;
        let seconds = connection.hello.heartbeat.filter(|seconds| *seconds > 0.0)?;
        Some(connection.heard_at.after_us((seconds * MISSED_HEARTBEATS * 1e6) as u64))
    }

    pub fn timeout(&mut self, now: Tick) {
        if self.deadline().is_some_and(|deadline| deadline <= now) {
            self.connection.iter_mut().for_each(|connection| connection.told.silent = true);
            self.update(AttemptState::InDoubt(format!("the executor missed {MISSED_HEARTBEATS} heartbeats")));
        }
    }
}

fn assignment(attempt: &Attempt) -> Assignment {
    let robot = attempt.act.args.first().cloned().unwrap_or_default();
    let own = |name: &String| own_name(name, &robot).to_string();
    let (action, args) = (own(&attempt.act.action), attempt.act.args.iter().skip(1).map(own).collect());
    Assignment { id: attempt.id.clone(), robot, action, args, duration: attempt.duration }
}
