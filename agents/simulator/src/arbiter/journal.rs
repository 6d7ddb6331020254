//! What the arbiter keeps, and how it comes back from that.
//!
//! It is a pure machine, so what has changed it is its whole state: each request that was judged for good, each grant and
//! each outside input, in order. Refusals that pass by themselves (too early, another epoch) have changed nothing. Now and
//! then it keeps all of itself, so that a long run need not be done again from its start.

use std::collections::BTreeSet;

use lamma_pddl::internal::{marked, marker};
use lamma_pddl::{Name, parse_ground_atom};
use lamma_planner::interpreter::WorldState;
use lamma_planner::timed::Footprint;
use lamma_protocol::internal::{MonitorRecord, ObjectChanges, Output};
use lamma_protocol::message::{Ack, Grant, Request};
use lamma_protocol::status::Session;
use lamma_protocol::{AgentId, Epoch, StepIndex, Tick};
use serde::{Deserialize, Serialize};

use super::hidden::StoredHidden;
use super::outside::Outside;
use super::{Arbiter, ArbiterError, StepState};
use crate::clock::ClockMemory;
use crate::config::WorldConfig;
use crate::open_step::{Begun, OpenStep, footprint, ground_act};
use crate::vocabulary::FactTable;

/// Records after which all of it is kept.
const WHOLE: u32 = 500;

/// How a record of the whole begins.
const WHOLE_HEAD: &str = "{\"whole\":";

/// A record. `version` is the world's after it.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Entry {
    /// A robot's step began, or was refused for good.
    Judged {
        at: Tick,
        agent: AgentId,
        request: Request,
        version: u64,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        session: Option<Session>,
    },
    /// A step was granted ahead.
    Queued { at: Tick, agent: AgentId, request: Request, version: u64, session: Session },
    /// An epoch was granted.
    Granted {
        at: Tick,
        grant: Grant,
        version: u64,
        /// Only read. Where it was written, a temporal plan waited for its steps all the same.
        #[serde(default, skip_serializing)]
        carry_over: bool,
        /// The epoch opened without waiting for running steps.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        at_once: bool,
    },
    /// Input came from an executor or the operator.
    Outside {
        at: Tick,
        input: Outside,
        version: u64,
        /// Observations were completed by what follows from them.
        #[serde(default)]
        completes: bool,
    },
    /// Everything, as it is behind the records before this one.
    Whole(Box<Whole>),
}

/// See [`Entry::Whole`]. The facts that hold are the bits of `words`.
#[derive(Debug, Serialize, Deserialize)]
struct Whole {
    at: Tick,
    version: u64,
    epoch: Epoch,
    lost: BTreeSet<AgentId>,
    progress: Vec<StepIndex>,
    closed: Vec<StepIndex>,
    acks: Vec<Option<Ack>>,
    requested: u64,
    applied: u64,
    clock: ClockMemory,
    /// Steps of each agent that were judged for good in the whole run.
    judged: Vec<u64>,
    facts: Vec<String>,
    #[serde(default)]
    numbering: u64,
    words: Vec<u64>,
    /// Numbers, to the last bit.
    values: Vec<(String, u64)>,
    #[serde(default)]
    steps: StepState,
    #[serde(default)]
    open: Vec<Begun>,
    #[serde(default)]
    objects: ObjectChanges,
    #[serde(default)]
    monitors: Option<Vec<MonitorRecord>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    hidden: Option<StoredHidden>,
}

impl Arbiter {
    /// The arbiter that has kept these records; without any, a new one. It keeps what changes it from now on.
    pub fn resume<'a>(
        config: WorldConfig,
        records: impl IntoIterator<Item = &'a str>,
    ) -> Result<Self, ArbiterError> {
        Arbiter::new(config)?.replay(records)
    }

    /// Brings a new arbiter to the end of its journal, as [`Arbiter::resume`] does.
    pub fn replay<'a>(self, records: impl IntoIterator<Item = &'a str>) -> Result<Self, ArbiterError> {
        let mut arbiter = self;
        let records: Vec<&str> = records.into_iter().collect();
        let first = records.iter().rposition(|record| record.starts_with(WHOLE_HEAD)).unwrap_or_default();
        for (index, record) in records.iter().enumerate().skip(first) {
            let fail = |why: String| ArbiterError(format!("record {} of its journal: {why}", index + 1));
            let entry = serde_json::from_str(record).map_err(|e| fail(e.to_string()))?;
            let before = arbiter.again(entry).map_err(fail)?;
            if arbiter.version != before {
                let now = arbiter.version;
                return Err(fail(format!(
                    "it leads to version {now} of the world and has led to {before}: the run's folder has been changed"
                )));
            }
        }
        arbiter.completes_observations = true;
        if !records.is_empty() {
            arbiter.say_vocabulary();
            arbiter.say_frame();
        }
        arbiter.since_whole = Some((records.len() - first) as u32);
        Ok(arbiter)
    }

    /// Whether this journal record makes all earlier ones unnecessary.
    pub fn is_snapshot(record: &str) -> bool {
        record.starts_with(WHOLE_HEAD)
    }

    /// Does again what the record tells of, without a word, and gives the version that it led to.
    fn again(&mut self, entry: Entry) -> Result<u64, String> {
        let version = match entry {
            Entry::Judged { at, agent, request, version, session } => {
                self.now = at;
                self.settle(agent, &request, session);
                version
            }
            Entry::Granted { at, grant, version, carry_over, at_once } => {
                self.now = at;
                self.close_epoch(grant, at_once || carry_over && !self.temporal);
                version
            }
            Entry::Queued { at, agent, request, version, session } => {
                self.now = at;
                self.queue(agent, &request, session);
                version
            }
            Entry::Outside { at, input, version, completes } => {
                self.now = at;
                self.completes_observations = completes;
                self.accept(input);
                version
            }
            Entry::Whole(whole) => {
                let version = whole.version;
                self.become_whole(*whole)?;
                version
            }
        };
        self.outputs.clear();
        Ok(version)
    }

    /// Keeps that a request was judged.
    pub(super) fn keep_judged(&mut self, agent: AgentId, request: &Request, session: Option<Session>) {
        let (at, version) = (self.now, self.version);
        self.keep(|| Entry::Judged { at, agent, request: request.clone(), version, session });
    }

    pub(super) fn keep_queued(&mut self, agent: AgentId, request: &Request, session: Session) {
        let (at, version) = (self.now, self.version);
        self.keep(|| Entry::Queued { at, agent, request: request.clone(), version, session });
    }

    /// Keeps that an epoch was opened.
    pub(super) fn keep_granted(&mut self, grant: Grant, at_once: bool) {
        let (at, version) = (self.now, self.version);
        self.keep(|| Entry::Granted { at, grant, version, carry_over: false, at_once });
    }

    pub(super) fn keep_outside(&mut self, input: Outside) {
        let (at, version) = (self.now, self.version);
        self.keep(|| Entry::Outside { at, input, version, completes: true });
    }

    fn keep(&mut self, entry: impl FnOnce() -> Entry) {
        let Some(since) = self.since_whole else { return };
        self.persist(&entry());
        self.since_whole = Some(since + 1);
        if since >= WHOLE {
            let whole = Entry::Whole(Box::new(self.whole()));
            self.persist(&whole);
            self.since_whole = Some(0);
        }
    }

    fn persist(&mut self, entry: &Entry) {
        // Names and numbers do encode.
        self.outputs.push_back(Output::Persist(serde_json::to_string(entry).unwrap_or_default()));
    }

    fn whole(&self) -> Whole {
        let agents = (0..self.agents.len() as u16).map(AgentId);
        Whole {
            at: self.now,
            version: self.version,
            epoch: self.epoch,
            lost: self.lost.clone(),
            progress: self.progress.clone(),
            closed: self.closed.clone(),
            acks: agents.map(|agent| self.acks.last(agent).cloned()).collect(),
            requested: self.requested,
            applied: self.applied,
            clock: self.clock.memory(),
            judged: self.events.counts().to_vec(),
            facts: self.facts.facts().to_vec(),
            numbering: self.facts.numbering(),
            words: self.facts.words().to_vec(),
            values: bits_of(&self.state),
            steps: self.steps.clone(),
            open: self.open.iter().map(|open| open.begun.clone()).collect(),
            objects: self.objects.clone(),
            monitors: Some(self.monitor_records()),
            hidden: self.stored_hidden(),
        }
    }

    /// The snapshot of this new arbiter once it has taken over from `before`, with another state and other objects.
    pub(super) fn continue_from(
        &mut self,
        before: &Arbiter,
        state: &WorldState,
        objects: ObjectChanges,
    ) -> Result<String, String> {
        let table = FactTable::of(state);
        let mut whole = before.whole();
        whole.version += 1;
        whole.steps.disturbances += 1;
        // Robots may be gone, and the others' executors will say it again.
        whole.steps.readiness.clear();
        whole.facts = table.facts().to_vec();
        whole.numbering += 1;
        whole.words = table.words().to_vec();
        whole.values = bits_of(state);
        whole.objects = objects;
        whole.monitors = Some(self.carried_records(before));
        whole.hidden = whole.hidden.map(|stored| stored.with_truth(state, &before.belief.hidden));
        self.become_whole(whole)?;
        if self.hides() {
            let objects = state.facts.iter().chain(state.values.keys()).flat_map(|atom| &atom.args);
            self.hide_new_objects(
                &objects.filter(|name| !before.interpreter.has_object(name)).cloned().collect(),
            );
            self.facts = FactTable::again(Vec::new(), self.facts.numbering(), &self.published_state());
        }
        self.snapshot()
    }

    pub(super) fn snapshot(&self) -> Result<String, String> {
        serde_json::to_string(&Entry::Whole(Box::new(self.whole()))).map_err(|e| e.to_string())
    }

    fn become_whole(&mut self, whole: Whole) -> Result<(), String> {
        if let Some(declared) = &self.declared {
            let interpreters = declared.interpreters(&whole.objects).map_err(|e| e.to_string())?;
            whole.objects.removed.iter().for_each(|name| self.numbers.forget(&Name::new(name)));
            let slots = whole.progress.len().min(declared.site.robot_slots.into());
            self.grow_roster(slots);
            self.interpreter = interpreters.flat;
            self.timed = interpreters.timed;
            self.adopt(whole.objects);
        }
        let agents = self.agents.len();
        let sizes = [whole.progress.len(), whole.closed.len(), whole.acks.len(), whole.judged.len()];
        let may_grow = self.declared.is_some();
        if sizes.iter().any(|&size| size > agents || size < agents && !may_grow) {
            return Err(format!("it is of another team than this one of {agents}"));
        }
        let atom = |text: &String| parse_ground_atom(text).map_err(|e| e.to_string());
        let entry = |text: &String| marked(text).map_or_else(|| atom(text), |fact| Ok(marker(&fact)));
        let facts = whole.facts.iter().map(entry).collect::<Result<Vec<_>, String>>()?;
        let is_fact = |bit: usize| marked(&whole.facts[bit]).is_none();
        let holds = |bit: usize| whole.words.get(bit / 64).is_some_and(|word| word >> (bit % 64) & 1 == 1);
        let values = whole.values.iter().map(|(function, bits)| Ok((atom(function)?, f64::from_bits(*bits))));
        self.state = WorldState {
            facts: facts
                .iter()
                .enumerate()
                .filter(|(bit, _)| holds(*bit) && is_fact(*bit))
                .map(|(_, f)| f.clone())
                .collect(),
            values: values.collect::<Result<_, String>>()?,
        };
        if let Some(hidden) = &whole.hidden {
            hidden.correct(&mut self.state.facts)?;
        }
        self.restore_belief(whole.hidden.as_ref())?;
        self.facts = FactTable::again(facts, whole.numbering, &self.published_state());
        (self.now, self.version, self.epoch, self.lost) = (whole.at, whole.version, whole.epoch, whole.lost);
        (self.progress, self.closed) = (whole.progress, whole.closed);
        (self.requested, self.applied) = (whole.requested, whole.applied);
        self.steps = whole.steps;
        for begun in whole.open {
            let act = ground_act(&begun.request.act);
            let action = self.timed.action(&act).map_err(|e| format!("the step {act} is open: {e}"))?;
            self.open.push(OpenStep { reserved: Footprint::new(), begun, action });
            let index = self.open.len() - 1;
            self.open[index].reserved = self.try_out(|arbiter, trial| {
                arbiter.steps_before(index).for_each(|earlier| trial.finish(&arbiter.timed, earlier));
                footprint(&arbiter.timed, trial.state(), &arbiter.open[index].action)
            });
        }
        self.clock.remember(whole.clock);
        self.restore_monitors(whole.monitors)?;
        self.numbers.restore(&self.state);
        self.events.skip_to(whole.judged);
        self.fit_roster();
        self.acks.forget();
        for (agent, ack) in (0..).map(AgentId).zip(whole.acks) {
            if let Some(ack) = ack {
                self.acks.news(agent, ack, self.now);
            }
        }
        Ok(())
    }
}

fn bits_of(state: &WorldState) -> Vec<(String, u64)> {
    state.values.iter().map(|(function, value)| (function.to_string(), value.to_bits())).collect()
}
