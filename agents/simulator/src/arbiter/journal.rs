//! The arbiter's journal, and the only way to a new version of the world.
//!
//! The arbiter is a pure machine, so what has changed it is its whole state: each request that was judged for
//! good, each grant, each outside input and each injection, in order. Each is an [`Entry`], which the same
//! function applies when it happens and when it is replayed. Transient refusals (too early, another epoch)
//! have changed nothing. Now and then a snapshot is written, so that a long run need not be done again from
//! its start.

use lamma_pddl::Name;
use lamma_protocol::message::{Grant, Request};
use lamma_protocol::status::Session;
use lamma_protocol::{AgentId, Output, Tick};
use serde::{Deserialize, Serialize};

use super::inputs::{Injection, Outside};
use super::snapshot::Whole;
use super::{Arbiter, ArbiterError};
use crate::config::WorldConfig;

/// The least number of records between two snapshots. Fewer would shorten a replay, and write more. A
/// snapshot grows with the team and the world, so the interval is also at least one record for each robot and
/// for each `FACTS_PER_RECORD` facts.
const WHOLE: u32 = 500;
const FACTS_PER_RECORD: usize = 8;

/// How a snapshot's record begins.
const WHOLE_HEAD: &str = "{\"whole\":";

/// An entry of the event log, with the time at which it was made.
pub type LogEntry = (Tick, Box<lamma_protocol::record::Entry>);

/// Shows that a record is being applied. Only this module can make one, and a new version needs one.
pub(super) struct Recording(());

/// The version of the world. Only this module can change it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Version(pub(super) u64);

impl Version {
    pub(crate) fn get(self) -> u64 {
        self.0
    }
}

/// A record. `version` is the world's after it.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Entry {
    /// A robot's step began, or was refused for good.
    Judged {
        at: Tick,
        agent: AgentId,
        request: Request,
        version: u64,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        session: Option<Session>,
        /// The robot lacked the action, which is a former skill ([`Arbiter::is_former_skill`]).
        /// Replay must refuse this request again, and not lend the skill as it does for older records.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        withheld: bool,
        /// Why the step was known to end too late. Replay begins a step without this, as it was begun then.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lateness: Option<String>,
        /// The members of its crew whose executors are told.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        crew: Vec<AgentId>,
    },
    /// A step was granted ahead.
    Queued { at: Tick, agent: AgentId, request: Request, version: u64, session: Session },
    /// An epoch was granted.
    Granted {
        at: Tick,
        grant: Grant,
        version: u64,
        /// Read from older journals and never written. It acts as `at_once`, except in a temporal world.
        #[serde(default, skip_serializing)]
        carry_over: bool,
        /// The epoch opened without waiting for running steps.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        at_once: bool,
        /// A robot that returned was put back on the map.
        #[serde(default)]
        undoes_losses: bool,
    },
    /// Input came from an executor or the operator.
    Outside {
        at: Tick,
        input: Outside,
        version: u64,
        /// Observations were completed by what follows from them.
        #[serde(default)]
        completes: bool,
        /// That included what follows for the robots' loads.
        #[serde(default)]
        follows_loads: bool,
        /// An added robot was idle, and a removed object freed its place.
        #[serde(default)]
        completes_objects: bool,
    },
    /// An experiment has intervened.
    Injected { at: Tick, what: Injection, version: u64 },
    /// A snapshot of the whole state after all earlier records.
    Whole(Box<Whole>),
}

impl Entry {
    fn version(&mut self) -> &mut u64 {
        match self {
            Entry::Judged { version, .. }
            | Entry::Queued { version, .. }
            | Entry::Granted { version, .. }
            | Entry::Outside { version, .. }
            | Entry::Injected { version, .. } => version,
            Entry::Whole(whole) => &mut whole.version,
        }
    }
}

/// Changes, each with its record.
impl Arbiter {
    /// Begins or refuses the requested step, and journals that unless the refusal is transient.
    pub(crate) fn judge(&mut self, agent: AgentId, request: Request, session: Option<Session>) {
        let action = &request.act.action;
        let withheld = !self.has_skill(agent, action) && self.is_former_skill(action);
        let lateness = self.lateness(agent, &request);
        self.transact(Entry::Judged {
            crew: self.crew_to_tell(agent, &request.act),
            at: self.now,
            agent,
            request,
            version: 0,
            session,
            withheld,
            lateness,
        });
    }

    /// Grants a step behind the robot's running one, if that is safe. Returns whether it was granted.
    pub(super) fn grant_ahead(&mut self, agent: AgentId, request: &Request, session: Session) -> bool {
        self.transact(Entry::Queued { at: self.now, agent, request: request.clone(), version: 0, session })
    }

    pub(super) fn grant_epoch(&mut self, grant: Grant, at_once: bool) {
        self.transact(Entry::Granted {
            at: self.now,
            grant,
            version: 0,
            carry_over: false,
            at_once,
            undoes_losses: true,
        });
    }

    pub(super) fn accept(&mut self, input: Outside) {
        self.transact(Entry::Outside {
            at: self.now,
            input,
            version: 0,
            completes: true,
            follows_loads: true,
            completes_objects: true,
        });
    }

    pub(crate) fn submit_injection(&mut self, what: Injection) {
        self.transact(Entry::Injected { at: self.now, what, version: 0 });
    }

    /// Applies the entry, and journals it if it has changed anything. Says whether it has.
    fn transact(&mut self, mut entry: Entry) -> bool {
        let before = self.version;
        self.apply(&entry);
        // An injection may show only in later steps.
        if self.version == before && !matches!(entry, Entry::Injected { .. }) {
            return false;
        }
        *entry.version() = self.version.0;
        if let Some(since) = self.since_whole {
            self.persist(&entry);
            self.since_whole = Some(since + 1);
            if since >= WHOLE.max((self.agents.len() + self.facts.facts().len() / FACTS_PER_RECORD) as u32) {
                self.update_watched();
                self.persist(&Entry::Whole(Box::new(self.whole())));
                self.since_whole = Some(0);
            }
        }
        true
    }

    pub(super) fn apply(&mut self, entry: &Entry) {
        let recording = &Recording(());
        match entry {
            Entry::Judged { at, agent, request, session, lateness, crew, .. } => {
                self.now = *at;
                self.settle(recording, *agent, request, (*session, crew), lateness.as_deref());
            }
            Entry::Queued { at, agent, request, session, .. } => {
                self.now = *at;
                self.queue(recording, *agent, request, *session);
            }
            Entry::Granted { at, grant, carry_over, at_once, undoes_losses, .. } => {
                self.now = *at;
                self.undoes_losses = *undoes_losses;
                self.close_epoch(recording, grant.clone(), *at_once || *carry_over && !self.temporal);
            }
            Entry::Outside { at, input, completes, follows_loads, completes_objects, .. } => {
                self.now = *at;
                self.completes_observations = *completes;
                self.follows_loads = *follows_loads;
                self.completes_objects = *completes_objects;
                self.apply_outside(recording, input.clone());
            }
            Entry::Injected { at, what, .. } => {
                self.now = *at;
                self.apply_injection(recording, what);
            }
            // A snapshot is no change: see `restore`.
            Entry::Whole(_) => {}
        }
    }

    /// The world or its counters have changed: a new version, and a frame that shows it.
    pub(super) fn changed(&mut self, _: &Recording) {
        // Robots discover the hidden facts that have come into view.
        self.look();
        // Publishes the fact table, if it has changed and is due.
        self.tell_new_words();
        self.version.0 += 1;
        self.events.changed(self.now);
        self.show_change();
    }

    /// The first version needs no record, since it follows from the world's files.
    pub(super) fn into_first_version(mut self) -> Self {
        self.changed(&Recording(()));
        self
    }

    fn persist(&mut self, entry: &Entry) {
        // Serialising cannot fail: an entry has only names and numbers.
        self.outputs.push_back(Output::Persist(serde_json::to_string(entry).unwrap_or_default()));
    }

    pub(super) fn snapshot(&self) -> Result<String, String> {
        serde_json::to_string(&Entry::Whole(Box::new(self.whole()))).map_err(|e| e.to_string())
    }
}

/// Restarting from the journal.
impl Arbiter {
    /// Restores an arbiter from its journal records; without any, makes a new one. It journals all further
    /// changes.
    pub fn resume<'a>(
        config: WorldConfig,
        records: impl IntoIterator<Item = &'a str>,
    ) -> Result<Self, ArbiterError> {
        Arbiter::new(config)?.replay(records)
    }

    /// Brings a new arbiter to the end of its journal. A restarted simulator calls this; [`Arbiter::resume`] is a
    /// shorthand for an arbiter without options.
    pub fn replay<'a>(self, records: impl IntoIterator<Item = &'a str>) -> Result<Self, ArbiterError> {
        Ok(self.replay_with_log(records)?.0)
    }

    /// Like [`Arbiter::replay`]. Also returns the event log's entries for the records after the last snapshot.
    pub fn replay_with_log<'a>(
        mut self,
        records: impl IntoIterator<Item = &'a str>,
    ) -> Result<(Self, Vec<LogEntry>), ArbiterError> {
        let records: Vec<&str> = records.into_iter().collect();
        let first = records.iter().rposition(|record| Arbiter::is_snapshot(record)).unwrap_or_default();
        let log = self.replay_records(records.iter().copied().enumerate().skip(first))?;
        self.completes_observations = true;
        self.follows_loads = true;
        self.completes_objects = true;
        self.undoes_losses = true;
        if !records.is_empty() {
            self.say_vocabulary();
            self.say_frame();
        }
        self.since_whole = Some((records.len() - first) as u32);
        Ok((self, log))
    }

    /// The event log's entries for all records of a journal from which no snapshot has removed any.
    pub fn whole_log<'a>(
        mut self,
        records: impl IntoIterator<Item = &'a str>,
    ) -> Result<Vec<LogEntry>, ArbiterError> {
        self.replay_records(
            records.into_iter().enumerate().filter(|(_, record)| !Arbiter::is_snapshot(record)),
        )
    }

    fn replay_records<'a>(
        &mut self,
        records: impl Iterator<Item = (usize, &'a str)>,
    ) -> Result<Vec<LogEntry>, ArbiterError> {
        let mut log = Vec::new();
        for (index, record) in records {
            let fail = |why: String| ArbiterError(format!("record {} of its journal: {why}", index + 1));
            let entry = serde_json::from_str(record).map_err(|e| fail(e.to_string()))?;
            self.again(entry).map_err(fail)?;
            for output in self.outputs.drain(..) {
                match output {
                    Output::Record(entry) if !Arbiter::is_snapshot(record) => log.push((self.now, entry)),
                    _ => {}
                }
            }
        }
        Ok(log)
    }

    /// Whether this journal record makes all earlier ones unnecessary.
    pub fn is_snapshot(record: &str) -> bool {
        record.starts_with(WHOLE_HEAD)
    }

    /// Replays one record, which must lead to the version that it has recorded.
    fn again(&mut self, mut entry: Entry) -> Result<(), String> {
        if let Entry::Whole(whole) = entry {
            return self.restore(*whole);
        }
        let recorded = *entry.version();
        // `paces` tracks slow robots, and the pauses of logical time for them and for discoveries.
        let was_pause_due = self.paces.has_discovery && self.paces.paused_at.is_none();
        self.apply_as_recorded(&entry);
        if was_pause_due && recorded == self.version.0 + 1 {
            self.count_unrecorded_pause(&entry);
        }
        match self.version.0 {
            now if now == recorded => Ok(()),
            now => Err(format!(
                "replaying it produces world version {now}, but version {recorded} was recorded; the \
                 run's folder has been changed"
            )),
        }
    }

    pub(super) fn has_skill(&self, agent: AgentId, action: &str) -> bool {
        self.agents[agent.index()].skills.contains(&Name::new(action))
    }

    /// Takes up a snapshot.
    pub(super) fn restore(&mut self, mut whole: Whole) -> Result<(), String> {
        for robot in &mut whole.objects.robots {
            robot.skills.retain(|skill| !self.is_former_skill(skill));
        }
        self.version = Version(whole.version);
        self.become_whole(whole)
    }
}
