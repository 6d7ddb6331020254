//! The coordinator's journal: what it records, and how a restarted coordinator resumes.
//!
//! Each record is a full snapshot, so only the last one counts. A record is written whenever a phase begins, before any
//! message of that phase is published. So every published directive, grant and outcome is journalled, the language
//! model is not asked twice, and robots that execute a plan do not notice a restart.
//!
//! A run with arrivals has a few records for each goal. So that its journal grows no faster than the run, those records
//! leave out the given mission, and the steps that earlier records have.
//!
//! Each repair adds records with a whole plan. Now and then a record is therefore marked as *whole*, and the journal drops
//! all before it.

use std::collections::BTreeMap;

use lamma_planning::mission::Mission;
use lamma_planning::mission::result::ActionResult;
use lamma_planning::plan::allocation::Allocation;
use lamma_planning::plan::team_plan::TeamPlan;
use lamma_protocol::message::{Order, Share};
use lamma_protocol::{AgentId, Epoch, Output, StepIndex, Tick};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

use crate::fleet::roster::Losses;
use crate::machine::phase::{Following, Phase};
use crate::machine::state::MissionState;
use crate::machine::{Coordinator, CoordinatorConfig};

/// A record is whole once those since the last whole one have this many bytes, and this multiple of its own.
const LEAST_DROPPED_BYTES: usize = 1 << 20;
const LEAST_DROPPED_RECORDS: usize = 4;

/// The state of the journal.
#[derive(Debug, Default)]
pub(crate) struct Journalling {
    pub enabled: bool,
    /// Something has changed since the last record.
    pub dirty: bool,
    /// The process was restarted and has not reported that yet.
    pub resumed: bool,
    /// The record that it has resumed from says nothing about the jobs.
    pub lacks_jobs: bool,
    /// So many steps of the history are left to earlier records.
    pub steps: usize,
    /// The size of the last whole record, and that of the records after it.
    whole_bytes: usize,
    later_bytes: usize,
}

/// A record. Its halves are read one by one, since serde cannot read integer keys through `flatten`.
#[derive(Serialize)]
struct Record<'a> {
    #[serde(flatten)]
    memory: Memory,
    #[serde(flatten)]
    mission: &'a MissionState,
}

/// What a record holds beside the mission's state.
#[derive(Serialize, Deserialize)]
struct Memory {
    at: Tick,
    epoch: Epoch,
    granted_lost: Vec<AgentId>,
    doing: Doing,
    shares: BTreeMap<AgentId, Share>,
    #[serde(default)]
    lacking: BTreeMap<usize, Vec<String>>,
    losses: Losses,
    /// How many events have been reported to the user.
    events: u64,
    /// See [`Journalling::steps`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    earlier_steps: Option<usize>,
    /// Only read, to tell whether the mission's state has that key.
    #[serde(default, skip_serializing)]
    jobs: Option<IgnoredAny>,
}

/// The history that a journal's records add up to.
fn history(records: &[&str]) -> serde_json::Result<Vec<ActionResult>> {
    #[derive(Deserialize)]
    struct Steps {
        earlier_steps: Option<usize>,
        history: Vec<ActionResult>,
    }
    let mut all = Vec::new();
    for record in records {
        let Steps { earlier_steps, history } = serde_json::from_str(record)?;
        all.truncate(earlier_steps.unwrap_or(0));
        all.extend(history);
    }
    Ok(all)
}

/// Where the run is.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Doing {
    Joining,
    /// An epoch is requested, or open with nothing planned in it. Holds the plan of the previous epoch.
    Opening(Option<TeamPlan>),
    /// Only read: journals of version 0.1 have it. The auction starts over.
    Planning(Allocation),
    Executing(TeamPlan),
    /// The run waits for an absent robot. Holds the plan of this epoch.
    Waiting(Option<TeamPlan>),
    Finished,
}

impl Coordinator {
    /// Restores a coordinator from its journal's records at the run's time `now`, or makes a new one if there are none.
    /// It journals its state from then on.
    pub fn resume<'a>(
        config: CoordinatorConfig,
        records: impl IntoIterator<Item = &'a str>,
        now: Tick,
    ) -> Result<Self, String> {
        let mut coordinator = Coordinator::new(config)?;
        coordinator.note_channels();
        coordinator.journal.enabled = true;
        let records = Vec::from_iter(records);
        if let Some(last) = records.last() {
            coordinator.now = now;
            coordinator.journal.later_bytes = records.iter().map(|record| record.len()).sum();
            coordinator.remember(last, &records)?;
        }
        Ok(coordinator)
    }

    /// Journals a snapshot, if anything has changed since the last record.
    pub(crate) fn keep(&mut self) {
        if !std::mem::take(&mut self.journal.dirty) || !self.journal.enabled {
            return;
        }
        let Journalling { whole_bytes, later_bytes, .. } = self.journal;
        let is_whole = later_bytes >= LEAST_DROPPED_BYTES.max(LEAST_DROPPED_RECORDS * whole_bytes);
        if is_whole {
            self.journal.steps = 0;
        }
        let mut record = if self.has_arrivals() { self.increment() } else { self.snapshot() };
        self.journal.later_bytes += record.len();
        if is_whole {
            record.replace_range(..1, "{\"whole\":true,");
            (self.journal.whole_bytes, self.journal.later_bytes) = (record.len(), 0);
        }
        self.outbox.outputs.push_back(Output::Persist(record));
    }

    /// The record of a run with arrivals.
    fn increment(&mut self) -> String {
        let new_steps = self.mission.history[self.journal.steps..].to_vec();
        let history = std::mem::replace(&mut self.mission.history, new_steps);
        let is_read = matches!(self.config.mission, Mission::Divide(None));
        let given = self.mission.understanding.take_if(|_| !is_read);
        let record = self.snapshot();
        self.journal.steps = history.len();
        (self.mission.history, self.mission.understanding) =
            (history, given.or(self.mission.understanding.take()));
        record
    }

    /// The journal record of the present state.
    pub(crate) fn snapshot(&self) -> String {
        let doing = match &self.phase {
            Phase::Joining => Doing::Joining,
            Phase::Granting
            | Phase::Idle
            | Phase::Decomposing(_)
            | Phase::Bidding(_)
            | Phase::Combining(..) => Doing::Opening(self.mission.closing.clone()),
            Phase::Writing(..) | Phase::Dispatching(_) => Doing::Opening(None),

            Phase::Executing(following) => Doing::Executing(following.plan.clone()),
            Phase::Waiting => Doing::Waiting(self.mission.closing.clone()),
            Phase::Finished => Doing::Finished,
        };
        // Dispatched steps are not journalled, so a restarted coordinator fences them with the next epoch.
        let is_dispatching = matches!(self.phase, Phase::Dispatching(_));
        let memory = Memory {
            at: self.now,
            epoch: if is_dispatching { self.fleet.epoch.next() } else { self.fleet.epoch },
            granted_lost: self.fleet.granted_lost.clone(),
            doing,
            shares: self.fleet.shares.clone(),
            lacking: self.fleet.lacking.clone(),
            losses: self.fleet.roster.losses(),
            events: self.outbox.events_dropped + self.outbox.events.len() as u64,
            earlier_steps: self.has_arrivals().then_some(self.journal.steps),
            jobs: None,
        };
        // Serialising names, numbers and texts cannot fail.
        serde_json::to_string(&Record { memory, mission: &self.mission }).unwrap_or_default()
    }

    fn remember(&mut self, record: &str, all: &[&str]) -> Result<(), String> {
        let misfit = |e| format!("the coordinator's journal does not match this run: {e}");
        let memory: Memory = serde_json::from_str(record).map_err(misfit)?;
        if !memory.shares.is_empty() {
            self.fleet.shares = memory.shares;
            self.learn_task()?;
        }
        self.mission = serde_json::from_str(record).map_err(misfit)?;
        if memory.earlier_steps.is_some() {
            self.mission.history = history(all).map_err(misfit)?;
            self.mission.understanding = self.config.understanding().or(self.mission.understanding.take());
        }
        (self.fleet.epoch, self.fleet.granted_lost) = (memory.epoch, memory.granted_lost);
        self.fleet.roster.remember(memory.losses);
        self.fleet.lacking = memory.lacking;
        self.withdraw_lacking_actions();
        self.outbox.events_dropped = memory.events;
        self.phase = match memory.doing {
            Doing::Joining => Phase::Joining,
            Doing::Opening(closing) => {
                self.mission.closing = closing;
                Phase::Granting
            }
            Doing::Planning(_) => Phase::Granting,
            Doing::Executing(plan) => self.adopt(plan),
            Doing::Waiting(closing) => {
                self.mission.closing = closing;
                Phase::Waiting
            }
            Doing::Finished => {
                self.everybody().into_iter().for_each(|agent| self.direct(agent, Order::Leave));
                Phase::Finished
            }
        };
        // The time for which the coordinator was down counts towards the resumed phase.
        self.mission.stopwatch.enter(self.now, &self.phase);
        self.journal.resumed = true;
        self.journal.lacks_jobs = memory.jobs.is_none();
        Ok(())
    }

    fn everybody(&self) -> Vec<AgentId> {
        (0..self.outbox.directives.agents() as u16).map(AgentId).collect()
    }

    /// Resumes following a plan that the team may still be carrying out. Robots that have their steps ignore the
    /// repetition.
    fn adopt(&mut self, mut plan: TeamPlan) -> Phase {
        // A standing team may have grown since.
        plan.steps.resize(plan.steps.len().max(self.config.team.members.len()), Vec::new());
        for agent in self.directed_members() {
            self.direct(agent, Order::Execute(plan.steps[agent.index()].clone()));
        }
        let told = vec![StepIndex(0); plan.steps.len()];
        Phase::Executing(Box::new(Following { plan, told, last_progress: self.now }))
    }

    /// Reports the restart to the user, once.
    pub(crate) fn tell_return(&mut self) {
        let acting = matches!(self.phase, Phase::Executing(_));
        if self.journal.resumed && (!acting || self.fleet.view.epoch() == self.fleet.epoch) {
            self.journal.resumed = false;
            self.recovery("the coordinator was restarted and has resumed");
            self.journal.dirty = true;
        }
    }
}
