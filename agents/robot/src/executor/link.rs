//! A robot's view of its executor and of its open attempts. `LinkedRobot` feeds in frames (published versions
//! of the world state) and events of the connection. It takes out commands for the executor, reports for the
//! arbiter and entries for the event log.
//!
//! The robot keeps no journal. A *session* is one start of its process. The arbiter binds each attempt to the
//! session that asked for it, and only that session starts it, when a frame first shows it. A later session
//! can only ask the executor what became of it.
//!
//! A vehicle's executor *watches* some predicates: it is sent their facts about its robot, and corrects them.
//! Its first comparison is the *survey*.

use std::collections::VecDeque;

use lamma_pddl::multi_agent::own_name;
use lamma_protocol::attempt::{AttemptState, Ending, ExecutorReport};
use lamma_protocol::record::Entry;
use lamma_protocol::status::{Attempt, Session, Share, ShareStage};
use lamma_protocol::{AgentId, Frame, Hold, MAX_AHEAD, Readiness, Tick};

use super::hold::Holding;
use super::wire::{Assignment, FromExecutor, Hello, LinkEvent, ToExecutor, VERSION};

/// Unacknowledged observations beyond which the executor's messages are left unread.
const MAX_OBSERVATIONS: usize = 16;
/// Missed heartbeats after which a step is in doubt. Fewer would notice a dead executor sooner, but take a
/// slow one for dead.
const MISSED_HEARTBEATS: f64 = 3.0;
/// The shortest time between two progress entries in the record, in milliseconds.
const PROGRESS_MS: u64 = 200;
/// On a timeout, the robot asks for a new frame if its last one is older than this, in milliseconds.
const FRESH_MS: u64 = 20;
/// Reasons why a robot is unavailable or cannot be held are cut to this length, since every frame carries
/// them.
const MAX_REASON_CHARS: usize = 200;

#[derive(Debug, Default)]
struct Connection {
    hello: Hello,
    readiness: Readiness,
    heard_at: Tick,
    /// The last message about the watched facts.
    watched: Option<ToExecutor>,
}

/// How far the first comparison of the watched facts with the robot has come.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Survey {
    Awaited,
    Reported,
    /// The world state shows its results, or there is nothing to compare.
    Complete,
}

/// What has been said about an attempt on this connection.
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
struct Open {
    attempt: Attempt,
    state: AttemptState,
    told: Told,
}

impl Open {
    fn has_ended(&self) -> bool {
        matches!(self.state, AttemptState::Ended(_))
    }

    /// Whether the attempt is running or has succeeded, so that a further step may be queued behind it.
    fn may_succeed(&self) -> bool {
        matches!(self.state, AttemptState::Running | AttemptState::Ended(Ending { failure: None, .. }))
    }

    /// An outcome, once reported, is final.
    fn update(&mut self, new: AttemptState) {
        if !self.has_ended() {
            self.state = new;
        }
    }
}

#[derive(Debug)]
pub(super) struct Link {
    agent: AgentId,
    session: Session,
    connection: Option<Connection>,
    /// The version of the newest frame: an older one could show an attempt again that is over.
    version: u64,
    /// The frame version that the robot waits for. Once it has seen that version, it sleeps through other
    /// robots' frames.
    wanted: u64,
    seen_at: Tick,
    /// The open attempts, oldest first. Only the first is reported, so the arbiter gets their ends in order.
    open: Vec<Open>,
    /// Its shares in the attempts of crews, as the newest frame shows them.
    shares: Vec<Share>,
    /// The executor's readiness for steps, as the newest frame shows it.
    shown: Readiness,
    /// See [`Readiness::watches`].
    watches: Vec<String>,
    survey: Survey,
    holding: Holding,
    /// The ids of the last attempts whose end the executor reported.
    ended: VecDeque<String>,
    observations: Vec<(u64, Vec<String>)>,
    observed: u64,
    /// Another member has the same connection, and records what happens to it.
    pub shares_executor: bool,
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
            wanted: 1,
            seen_at: Tick(0),
            open: Vec::new(),
            shares: Vec::new(),
            shown: Readiness::default(),
            watches: Vec::new(),
            survey: Survey::Complete,
            holding: Holding::default(),
            ended: VecDeque::new(),
            observations: Vec::new(),
            observed: 0,
            shares_executor: false,
            broken: None,
            commands: VecDeque::new(),
            entries: Vec::new(),
        }
    }

    pub(crate) fn watch(&mut self, predicates: Vec<String>) {
        self.watches = predicates;
        self.survey = Survey::Awaited;
    }

    pub(crate) fn is_watching(&self) -> bool {
        !self.watches.is_empty()
    }

    /// Whether the world state may still be wrong about the robot, which therefore must not join yet.
    pub(crate) fn is_surveying(&self) -> bool {
        self.survey != Survey::Complete && self.broken.is_none()
    }

    /// True at the moment at which the arbiter has all that the survey has found.
    pub(crate) fn completes_survey(&mut self) -> bool {
        let is_shown = self.observations.is_empty()
            && self.new_readiness().is_none()
            && !self.open.iter().any(Open::has_ended);
        let completes = self.survey == Survey::Reported && is_shown;
        if completes {
            self.survey = Survey::Complete;
        }
        completes
    }

    /// Whether the executor would take a step behind its open ones.
    fn has_room(&self) -> bool {
        let Some(Connection { readiness, .. }) = &self.connection else { return false };
        readiness.unavailable.is_none()
            && self.open.iter().filter(|open| !open.has_ended()).count() < readiness.ahead
            && self.open.iter().all(Open::may_succeed)
    }

    /// Whether a step could be started now.
    pub(crate) fn is_free(&self) -> bool {
        self.open.is_empty() && self.shares.is_empty() && self.has_room() && self.broken.is_none()
    }

    /// The last open attempt, if a further step may be requested behind it. Without look-ahead, that needs
    /// `with_end`, and the attempt must have ended.
    pub(crate) fn attempt_to_follow(&self, with_end: bool) -> Option<&Attempt> {
        let looks_ahead = with_end || self.connection.as_ref()?.readiness.ahead > 1;
        let last = self.open.last().filter(|_| looks_ahead && self.has_room() && self.broken.is_none())?;
        // A share may be in another robot's step.
        self.shares.is_empty().then_some(&last.attempt)
    }

    /// Whether the executor's next message must stay unread. The arbiter applies a report's observations
    /// before its outcome, so what follows an `end` has to wait.
    pub(crate) fn is_congested(&self) -> bool {
        self.observations.len() >= MAX_OBSERVATIONS || self.open.first().is_some_and(Open::has_ended)
    }

    pub fn report(&self) -> ExecutorReport {
        let attempt = self.open.first().map(|open| (open.attempt.id.clone(), open.state.clone()));
        let attempt = attempt.or_else(|| self.answer_to_call());
        ExecutorReport { session: self.session, attempt, observations: self.observations.clone() }
    }

    /// Whether it takes part in the attempt to which it is called. `None` while its executor may yet connect.
    fn answer_to_call(&self) -> Option<(String, AttemptState)> {
        let attempt = &self.shares.iter().find(|share| share.stage == ShareStage::Called)?.attempt;
        let refusal = match &self.broken {
            _ if attempt.stop => Some("it was asked to stop before it began".to_owned()),
            Some(why) => Some(why.clone()),
            None => self.connection.as_ref()?.readiness.unavailable.clone(),
        };
        let refused = |why| AttemptState::Ended(Ending { failure: Some(why), observed: Vec::new() });
        Some((attempt.id.clone(), refusal.map_or(AttemptState::Running, refused)))
    }

    /// The executor's readiness for steps, if the newest frame shows a different one.
    pub(crate) fn new_readiness(&self) -> Option<Readiness> {
        let readiness =
            Readiness { hold: self.holding.state.clone(), ..self.connection.as_ref()?.readiness.clone() };
        (readiness != self.shown).then_some(readiness)
    }

    /// Whether the newest frame shows the first open attempt as running, which is all that there is to say of it.
    pub(crate) fn is_shown_running(&self) -> bool {
        self.open
            .first()
            .is_some_and(|open| open.state == AttemptState::Running && open.attempt.doubt.is_none())
    }

    pub(crate) fn has_open_attempts(&self) -> bool {
        !self.open.is_empty()
    }

    /// Asks for the frame of this version, or else for the next one.
    pub(crate) fn want_frame(&mut self, version: Option<u64>) {
        self.wanted = self.wanted.max(version.unwrap_or(self.version + 1));
    }

    pub(crate) fn wants_frame(&self) -> bool {
        self.version < self.wanted
    }

    pub(crate) fn see(&mut self, now: Tick, frame: &Frame<'_>) {
        if frame.version() <= self.version {
            return;
        }
        self.version = frame.version();
        self.seen_at = now;
        let mut status = frame.status_of(self.agent);
        if let Some((.., last)) =
            status.observed.iter().find(|(a, s, _)| (*a, *s) == (self.agent, self.session))
        {
            self.observations.retain(|(number, _)| number > last);
        }
        self.shares = status.shares;
        for share in &self.shares {
            status.attempts.retain(|attempt| attempt.id != share.of);
            status.attempts.extend((share.stage == ShareStage::Begun).then(|| share.attempt.clone()));
        }
        self.shown = status.readiness.remove(&self.agent).unwrap_or_default();
        let watched = std::mem::take(&mut self.shown.watched);
        self.holding.see(status.held.contains(&self.agent), self.shown.hold.as_ref(), frame.epoch().0 > 0);
        // A step that was granted before the hold must not begin.
        self.pass_on_hold();
        self.tell_watched(frame, &status.attempts, watched);
        let mut known = std::mem::take(&mut self.open);
        // Heartbeats were not read while the last step's end was on its way.
        if let Some(connection) = &mut self.connection
            && known.first().map(|open| &open.attempt.id) != status.attempts.first().map(|first| &first.id)
        {
            connection.heard_at = now;
        }
        for attempt in status.attempts {
            let open = match known.iter().position(|open| open.attempt.id == attempt.id) {
                Some(index) => Open { attempt, ..known.remove(index) },
                None => self.first_sight(attempt),
            };
            self.open.push(open);
        }
        // The operator has settled these while they ran, so they must not go on.
        let can_stop = self.connection.as_ref().is_some_and(|connection| connection.hello.stop);
        for open in
            known.into_iter().filter(|it| can_stop && it.state == AttemptState::Running && !it.told.stop)
        {
            self.commands.push_front(ToExecutor::Stop { id: open.attempt.id });
        }
        self.instruct();
    }

    /// Sends the watched facts if they or the attempts are new, unless the executor's own observations are still missing.
    fn tell_watched(&mut self, frame: &Frame<'_>, attempts: &[Attempt], facts: Vec<String>) {
        let is_due =
            !self.watches.is_empty() && self.shown.watches == self.watches && self.observations.is_empty();
        let Some(connection) = self.connection.as_mut().filter(|_| is_due) else { return };
        let mut others = Vec::new();
        if connection.readiness.unavailable.is_some() || attempts.iter().any(|attempt| attempt.stop) {
            let mut all = frame.status().readiness;
            all.remove(&self.agent);
            others.extend(all.into_values().flat_map(|readiness| readiness.watched));
        }
        let attempts = attempts.iter().map(|attempt| attempt.id.clone()).collect();
        let message = ToExecutor::Watched { attempts, facts, others };
        if connection.watched.as_ref() != Some(&message) {
            connection.watched = Some(message.clone());
            self.commands.push_back(message);
        }
    }

    fn first_sight(&mut self, attempt: Attempt) -> Open {
        let mut told = Told::default();
        let state = if attempt.session != self.session {
            AttemptState::InDoubt("the robot's process was restarted during the step".into())
        } else if self.has_room() && attempt.doubt.is_none() && !attempt.stop {
            told.introduced = true;
            self.commands.push_back(ToExecutor::Start(assignment(&attempt, &self.open, &self.shares)));
            AttemptState::Running
        } else {
            AttemptState::Ended(Ending { failure: Some("it was never started".into()), observed: vec![] })
        };
        Open { attempt, state, told }
    }

    fn pass_on_hold(&mut self) {
        if let Some(Connection { hello, .. }) = &self.connection {
            self.commands.extend(self.holding.next_message(hello.hold));
        }
    }

    /// Sends `recover` and `stop`, once on each connection and only to an executor that has announced them.
    fn instruct(&mut self) {
        let Some(Connection { hello, .. }) = &self.connection else { return };
        for index in 0..self.open.len() {
            let (before, rest) = self.open.split_at_mut(index);
            let Some(Open { attempt, told, .. }) = rest.first_mut().filter(|open| !open.has_ended()) else {
                continue;
            };
            if hello.recover && !std::mem::replace(&mut told.introduced, true) {
                self.commands.push_back(ToExecutor::Recover(assignment(attempt, before, &self.shares)));
            }
            if hello.stop && attempt.stop && !std::mem::replace(&mut told.stop, true) {
                self.commands.push_back(ToExecutor::Stop { id: attempt.id.clone() });
            }
        }
    }

    /// Asks the executor to stop all open attempts, since the run is over.
    pub(crate) fn leave(&mut self) {
        self.open.iter_mut().for_each(|open| open.attempt.stop = true);
        self.instruct();
    }

    pub fn event(&mut self, now: Tick, event: LinkEvent) {
        match event {
            LinkEvent::Connected => {
                let readiness = Readiness { watches: self.watches.clone(), ..Readiness::default() };
                self.connection = Some(Connection { heard_at: now, readiness, ..Connection::default() });
                if !self.watches.is_empty() {
                    // The newest frame may stay the newest, and the executor needs its facts.
                    self.version = self.version.saturating_sub(1);
                    self.want_frame(None);
                }
                self.open.iter_mut().for_each(|open| open.told = Told::default());
                self.holding.reconnect();
                self.broken = None;
            }
            LinkEvent::Message(message) => {
                self.message(now, message);
                if self.connection.as_ref().is_some_and(|connection| !connection.hello.hold) {
                    self.holding.note_no_offer();
                }
            }
            LinkEvent::Malformed(why) => self.doubt(why),
            LinkEvent::Closed(why) => {
                self.connection = None;
                self.commands.clear();
                self.doubt(why);
            }
            LinkEvent::Unavailable(why) => self.broken = Some(why),
            LinkEvent::Surveyed if self.survey == Survey::Awaited => self.survey = Survey::Reported,
            LinkEvent::Surveyed => {}
        }
        self.pass_on_hold();
        self.instruct();
    }

    fn doubt(&mut self, why: String) {
        self.open.iter_mut().for_each(|open| open.update(AttemptState::InDoubt(why.clone())));
        if !self.shares_executor || self.has_open_attempts() {
            self.entries.push(Entry::Fault { text: why });
        }
    }

    fn message(&mut self, now: Tick, message: FromExecutor) {
        let Some(connection) = &mut self.connection else { return };
        connection.heard_at = now;
        for open in &mut self.open {
            if std::mem::take(&mut open.told.silent) {
                open.update(AttemptState::Running);
            }
        }
        match message {
            FromExecutor::Hello(Hello { version: Some(other), .. }) if other != VERSION => {
                self.broken =
                    Some(format!("its executor uses protocol version {other}; this program uses {VERSION}"));
            }
            FromExecutor::Hello(hello) => {
                connection.readiness.ahead = hello.ahead.unwrap_or(1).clamp(1, MAX_AHEAD as u64) as usize;
                connection.readiness.senses = hello.senses;
                connection.hello = hello;
            }
            FromExecutor::Available { ok, reason } => {
                connection.readiness.unavailable = (!ok).then(|| short_reason(reason));
            }
            FromExecutor::Held { ok, reason } => {
                self.holding.answer(if ok { Hold::Held } else { Hold::Unable(short_reason(reason)) });
            }
            FromExecutor::Observe { observations } => {
                self.observed += 1;
                self.observations.push((self.observed, observations));
            }
            FromExecutor::Progress { id, text, fraction } => self.progress(now, id, text, fraction),
            FromExecutor::Unknown { id, reason } => {
                let reason = reason.unwrap_or("the executor does not know the outcome of the step".into());
                if let Some(open) = self.find(&id) {
                    open.update(AttemptState::InDoubt(reason));
                }
            }
            FromExecutor::End { id, ok, reason, observations } => {
                let failure = (!ok).then(|| reason.unwrap_or("the executor gave no reason".into()));
                self.end(id, Ending { failure, observed: observations });
            }
            FromExecutor::Heartbeat => {}
        }
    }

    fn find(&mut self, id: &str) -> Option<&mut Open> {
        self.open.iter_mut().find(|open| open.attempt.id == id)
    }

    fn progress(&mut self, now: Tick, id: String, text: Option<String>, fraction: Option<f64>) {
        let Some(open) = self.find(&id) else { return };
        open.update(AttemptState::Running);
        let words: Vec<String> =
            fraction.map(|f| format!("{:.0} %", f * 100.0)).into_iter().chain(text).collect();
        if !words.is_empty() && now >= open.told.next_progress {
            open.told.next_progress = now.after_ms(PROGRESS_MS);
            self.entries.push(Entry::Progress { attempt: id, text: words.join(" ") });
        }
    }

    fn end(&mut self, id: String, ending: Ending) {
        if let Some(open) = self.find(&id) {
            open.update(AttemptState::Ended(ending));
            self.ended.push_front(id);
            self.ended.truncate(MAX_AHEAD);
        } else if !self.ended.contains(&id) {
            let text = format!(
                "the executor reported that `{id}` ended (ok: {}), but that attempt is not open; if the \
                 attempt was resolved differently, correct the world state with `lamma observe`",
                ending.failure.is_none()
            );
            self.entries.push(Entry::Fault { text });
        }
    }

    /// When the running attempts fall into doubt, unless the executor says something.
    pub fn deadline(&self) -> Option<Tick> {
        let running = self.open.first().is_some_and(|open| open.state == AttemptState::Running);
        let connection = self.connection.as_ref().filter(|_| running)?;
        let seconds = connection.hello.heartbeat.filter(|seconds| *seconds > 0.0)?;
        Some(connection.heard_at.after_us((seconds * MISSED_HEARTBEATS * 1e6) as u64))
    }

    pub(crate) fn timeout(&mut self, now: Tick) {
        // The arbiter's message that a frame has news may be lost. Most buses bring the newest frame with the
        // timeout.
        if now >= self.seen_at.after_ms(FRESH_MS) {
            self.want_frame(None);
        }
        if self.deadline().is_none_or(|deadline| now < deadline) {
            return;
        }
        for open in self.open.iter_mut().filter(|open| open.state == AttemptState::Running) {
            open.told.silent = true;
            open.state = AttemptState::InDoubt(format!("the executor missed {MISSED_HEARTBEATS} heartbeats"));
        }
    }
}

fn short_reason(reason: Option<String>) -> String {
    reason.as_deref().unwrap_or("no reason was given").chars().take(MAX_REASON_CHARS).collect()
}

/// The message about an attempt that follows the robot's open ones in `before`.
fn assignment(attempt: &Attempt, before: &[Open], shares: &[Share]) -> Assignment {
    let first = attempt.act.args.first().cloned().unwrap_or_default();
    let share = shares.iter().find(|share| share.attempt.id == attempt.id);
    let (robot, crew) =
        share.map_or_else(|| (first.clone(), Vec::new()), |it| (it.robot.clone(), it.crew.clone()));
    let own = |name: &String| own_name(name, &first).to_string();
    let (action, mut args) = (own(&attempt.act.action), Vec::from_iter(attempt.act.args.iter().map(own)));
    if let Some(at) = attempt.act.args.iter().position(|arg| arg.eq_ignore_ascii_case(&robot)) {
        args.remove(at);
    }
    let last = before.last().filter(|last| !(last.has_ended() && last.may_succeed()));
    let after = last.map(|last| last.attempt.id.clone());
    Assignment { id: attempt.id.clone(), robot, action, args, duration: attempt.duration, after, crew }
}
