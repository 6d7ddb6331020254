//! The arbiter: the only linearisation point of the world.
//!
//! It takes robots' requests for steps, the coordinator's grants of epochs and outside input. It interprets
//! the lifted domain directly, so a grounding bug of a planner shows up here as a refusal, not as a wrong
//! world.
//!
//! A *frame* is one published version of the world state, with a bit for each fact. The *vocabulary*, or fact
//! table, is the list of facts that those bits refer to, and is published separately. To *say* a message is
//! to publish it.

mod amendments;
mod continuity;
mod crews;
pub(crate) mod edits;
mod epochs;
mod futile;
mod held;
mod hidden;
mod injection;
mod inputs;
mod journal;
mod look_ahead;
mod monitors;
mod objects;
mod observations;
mod outages;
mod outside;
mod paces;
mod publishing;
mod requests;
mod returning;
mod schedule;
mod snapshot;
mod steps;
mod stored;
mod suspension;
mod waits;
mod wall_clock;
mod windows;
mod withdrawal;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::OnceLock;

use lamma_pddl::ast::Domain;
use lamma_pddl::{Name, Tracked};
use lamma_planner::interpreter::{ActError, Change, InterpretError, Interpreter, WorldState};
use lamma_planner::timed::TimedInterpreter;
use lamma_planner::{GroundAct, Snapshot};
use lamma_protocol::message::{Grant, ObjectChanges, Refusal};
use lamma_protocol::record::Entry;
use lamma_protocol::status::{Attempt, Session};
use lamma_protocol::timing::Time;
use lamma_protocol::{
    AgentId, Epoch, Input, Machine, Message, Output, Readiness, Revision, Stage, StepIndex, Tick,
};
use lamma_roles::Roles;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::belief::Belief;
use crate::clock::LogicalClock;
use crate::config::{AgentSpec, WorldConfig, WorldOptions};
use crate::events::{Events, Happening};
use crate::numbers::Numbers;
use crate::observation::Observable;
use crate::open_steps::OpenSteps;
use crate::publisher::Publisher;
use crate::record;
use crate::sight::Sight;
use crate::trial::Trial;
use crate::variables::Variables;
use crate::vocabulary::FactTable;
use crate::zones::Zones;
use continuity::Continuing;
use held::HeldRequests;
pub(crate) use inputs::Injection;
pub use journal::LogEntry;
use journal::{Recording, Version};
use monitors::Watched;
use objects::Declared;
pub(crate) use outages::Onset;
use outages::OutageState;
use paces::Paces;
use requests::FromLink;
use steps::Prepared;

/// How often the arbiter checks whether a message is due to be repeated, in milliseconds.
const REPEAT_MS: u64 = 100;

/// The journalled state of the schedule and of outside input. See [`lamma_protocol::Status`] for the fields that frames show.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct StepState {
    /// The clock of temporal plans.
    time: Time,
    next_rank: u32,
    /// When the step of `next_rank` begins: the clock may run up to this time.
    horizon: Option<Time>,
    /// A step of this epoch was aborted, so the schedule is void.
    halted: bool,
    /// How many timed literals have happened.
    literals: usize,
    /// The indices of timed literals that have happened ahead of the clock, since a step needed them.
    #[serde(default)]
    literals_ahead: BTreeSet<usize>,
    /// The number of steps in a plan that does not keep to the clock, once its last step has begun. Only a
    /// world with timed literals has it.
    #[serde(default)]
    planned: Option<usize>,
    #[serde(default)]
    carried_over: Vec<AgentId>,
    /// The epoch that opens when no step is running.
    draining: Option<Grant>,
    failed: Vec<(Attempt, String)>,
    handled: u64,
    rejected: Vec<(u64, String)>,
    /// Sorted by robot.
    observed: Vec<(AgentId, Session, u64)>,
    disturbances: u64,
    #[serde(default)]
    literals_passed: u64,
    /// The final refusals of the last closed epoch.
    #[serde(default)]
    refused: Vec<(AgentId, Refusal)>,
    #[serde(default)]
    readiness: BTreeMap<AgentId, Readiness>,
    /// An executor has observed two values of a variable, such as two robots at one place. From then on, a step
    /// frees only what nothing else holds.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_contradiction: bool,
    #[serde(default)]
    discoveries: u64,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    held: BTreeSet<AgentId>,
    /// The facts that may be restored, in lower case.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    withdrawn: BTreeSet<String>,
    /// Present if simulated steps continue through arrivals and faults.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    continuing: Option<Continuing>,
    /// The robots that faults at logical times have killed.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    killed: BTreeSet<AgentId>,
    /// Those of them that the open epoch does not count as lost yet.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    dying: Vec<AgentId>,
    /// When a rate last made a step of each robot fail.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    failed_at: BTreeMap<AgentId, f64>,
    /// For each lost robot: the facts that its return restores, each with its truth before the loss.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    before_loss: BTreeMap<AgentId, BTreeMap<String, bool>>,
    /// Present in a run with outages or noise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    outages: Option<OutageState>,
}

/// The world cannot be set up from its configuration or its journal.
#[derive(Debug, Error)]
#[error("cannot set up the world: {0}")]
pub struct ArbiterError(String);

/// The arbiter.
pub struct Arbiter {
    interpreter: Interpreter,
    timed: TimedInterpreter,
    /// Whether there are durative actions or timed literals.
    temporal: bool,
    /// See [`Timing::gap_allowance`](lamma_pddl::Timing::gap_allowance).
    gap_allowance: Time,
    /// The microseconds of a unit of logical time, if that follows the wall clock.
    time_unit_us: Option<u64>,
    /// The world as its files declare it. Only a standing team has this; otherwise the objects are fixed.
    declared: Option<Declared>,
    objects: ObjectChanges,
    observable: Observable,
    domain: Domain,
    /// From the first removal on: the predicates whose facts may name an added object.
    predicates_of_added: Option<BTreeSet<Name>>,
    /// The actions behind which a step may be granted ahead.
    moves: BTreeSet<Name>,
    variables: OnceLock<Variables>,
    /// False only while the journal of a release is replayed that took observations literally.
    completes_observations: bool,
    /// False only while the journal of a release is replayed that completed them without the table of roles.
    follows_loads: bool,
    /// False only while the journal of a release is replayed that changed only an added or removed object's own facts.
    completes_objects: bool,
    /// False only while the journal of a release is replayed that left a returning robot off the map.
    undoes_losses: bool,
    /// The true world state, hidden facts included.
    state: WorldState,
    belief: Belief,
    sight: Sight,
    /// The logical time of the last change. Hidden facts that the change brings into view are seen at this
    /// time.
    changed_at: Time,
    watched: Watched,
    numbers: Numbers,
    open: OpenSteps,
    steps: StepState,
    facts: FactTable,
    /// The world at the start, for the record.
    start: record::Start,
    agents: Vec<AgentSpec>,
    ids: BTreeMap<Name, AgentId>,
    executors: BTreeSet<AgentId>,
    /// When each robot with an executor last reported.
    reported_at: BTreeMap<AgentId, Tick>,
    on_lost: Option<Name>,
    reset_on_return: BTreeSet<Name>,
    lost: BTreeSet<AgentId>,
    epoch: Epoch,
    version: Version,
    progress: Vec<StepIndex>,
    closed: Vec<StepIndex>,
    heard: Vec<Option<Revision>>,
    granted: Option<Revision>,
    requested: u64,
    applied: u64,
    clock: LogicalClock,
    paces: Paces,
    /// The actions at whose ends the clock stops for the coordinator.
    reviewed: BTreeSet<Name>,
    /// Flexible plans keep to the clock although there are executors.
    keeps_clock: bool,
    /// The actions and failures that an experiment has injected.
    injected: Vec<Injection>,
    step_ms: u64,
    held: HeldRequests,
    prepared: Option<Prepared>,
    /// When the last input came.
    now: Tick,
    repeat_at: Tick,
    /// When it next looks for silent robots.
    listen_at: Tick,
    events: Events,
    publisher: Publisher,
    /// When the waiting requests are next reconsidered, if that is still due after a change.
    release_at: Option<Tick>,
    /// The number of journal records since the last snapshot; `None` if no journal is kept.
    since_whole: Option<u32>,
    outputs: VecDeque<Output<()>>,
}

/// The state once the open steps have ended, as the team believes it, and what is left of the hard constraints then. Their times count from now.
pub fn after_open_steps(arbiter: &Arbiter) -> Result<(WorldState, Vec<Tracked>), InterpretError> {
    let (interpreter, time) = (&arbiter.interpreter, arbiter.constraint_time(arbiter.time()));
    let mut trial = Trial::new(arbiter.state.clone());
    let mut monitors = arbiter.watched.monitors.clone();
    for open in arbiter.open.iter().filter(|open| open.begun.stage != Stage::Void) {
        trial.finish(&arbiter.timed, open);
        monitors.reread(Snapshot { interpreter, state: trial.state(), time })?;
    }
    let left = monitors.tracked(Snapshot { interpreter, state: trial.state(), time });
    Ok((arbiter.believed(trial.state().clone()), left.iter().map(|tracked| tracked.delayed(-time)).collect()))
}

impl Arbiter {
    /// Sets the world up and makes its first frame ready.
    pub fn new(config: WorldConfig) -> Result<Self, ArbiterError> {
        Arbiter::with_options(config, WorldOptions::default())
    }

    /// As [`Arbiter::new`], for a world with time or executors.
    pub fn with_options(config: WorldConfig, options: WorldOptions) -> Result<Self, ArbiterError> {
        let invalid = |error: InterpretError| ArbiterError(error.to_string());
        let interpreter = Interpreter::new(&config.domain, &config.objects).map_err(invalid)?;
        let declared = options.site.map(|site| Declared::new(site, &config, &options.timing));
        let follows_wall = !options.executors.is_empty()
            && (options.timing.is_amendable || !options.timing.literals.is_empty());
        let interpreter = interpreter.with_travel(config.travel.clone());
        let timed =
            TimedInterpreter::new(&config.domain, &config.objects, &options.timing).map_err(invalid)?;
        let state = interpreter.initial(&config.init).map_err(invalid)?;
        let zones = Zones::of(&config, &options.timing, &state);
        let variables = zones.map(|zones| Variables::of(&config.domain, &state.facts, zones));
        let agents = config.agents.len();
        let publisher = Publisher::new(agents, declared.is_some());
        let mut arbiter = Arbiter {
            interpreter,
            facts: FactTable::of(&state),
            start: record::Start::new(&config.domain, timed.literals(), &state),
            timed,
            temporal: !options.timing.is_empty(),
            gap_allowance: Time::from_units(options.timing.gap_allowance),
            time_unit_us: options.time_unit_us.filter(|_| follows_wall),
            declared,
            objects: ObjectChanges::default(),
            observable: Observable::of(&config.domain),
            watched: Watched::new(options.constraints, &config.domain, &config.objects),
            moves: Roles::of(&config.domain).moves().clone(),
            domain: config.domain,
            predicates_of_added: None,
            variables: variables.map(OnceLock::from).unwrap_or_default(),
            completes_observations: true,
            follows_loads: true,
            completes_objects: true,
            undoes_losses: true,
            numbers: Numbers::of(&state),
            open: OpenSteps::default(),
            steps: StepState::default(),
            ids: config.agents.iter().map(|spec| spec.name.clone()).zip((0..).map(AgentId)).collect(),
            executors: options.executors,
            reported_at: BTreeMap::new(),
            state,
            belief: Belief::new(options.hidden),
            sight: Sight::default(),
            changed_at: Time::default(),
            agents: config.agents,
            on_lost: config.on_lost,
            reset_on_return: options.reset_on_return,
            lost: BTreeSet::new(),
            epoch: Epoch(0),
            version: Version::default(),
            progress: vec![StepIndex(0); agents],
            closed: vec![StepIndex(0); agents],
            heard: vec![None; agents],
            granted: None,
            requested: 0,
            applied: 0,
            clock: LogicalClock::new(agents),
            paces: Paces::default(),
            reviewed: options.reviewed,
            keeps_clock: false,
            injected: Vec::new(),
            step_ms: config.step_ms,
            held: HeldRequests::default(),
            prepared: None,
            now: Tick(0),
            repeat_at: Tick(0),
            listen_at: Tick(0),
            events: Events::new(config.events, agents),
            publisher,
            release_at: None,
            since_whole: None,
            outputs: VecDeque::new(),
        };
        arbiter.write(arbiter.start.tell());
        for entry in arbiter.start.tell_timing(&arbiter.state, arbiter.timed.literals()) {
            arbiter.write(entry);
        }
        arbiter.hide();
        arbiter.watch_problem().map_err(invalid)?;
        arbiter.say_vocabulary();
        Ok(arbiter.into_first_version())
    }

    /// The world as it is, for checkers.
    pub fn state(&self) -> &WorldState {
        &self.state
    }

    /// The open epoch.
    pub fn epoch(&self) -> Epoch {
        self.epoch
    }

    /// Steps of the open epoch applied so far, per agent.
    pub fn progress(&self) -> &[StepIndex] {
        &self.progress
    }

    /// The logical time of the latest happening.
    pub(crate) fn time(&self) -> Time {
        if self.steps_continue() {
            return self.steps.time;
        }
        self.wall_time().unwrap_or(self.steps.time.max(Time::from_units(self.clock.last())))
    }

    /// Lets `work` try effects, which are then taken back. Meanwhile only the trial has the state.
    fn try_out<T>(&mut self, work: impl FnOnce(&Arbiter, &mut Trial) -> T) -> T {
        let mut trial = Trial::new(std::mem::take(&mut self.state));
        let result = work(self, &mut trial);
        self.state = trial.revert();
        result
    }

    /// Applies the scripted events that are due before the agent's next step. Returns how many of them make that
    /// step fail.
    fn happen(&mut self, recording: &Recording, agent: AgentId) -> u32 {
        let mut failures = 0;
        for happening in self.events.take(agent) {
            match happening {
                Happening::Fail => failures += 1,
                Happening::Act(act) => drop(self.befall(recording, &act, Some(agent))),
            }
        }
        failures
    }

    fn write_failure(&mut self, agent: AgentId) {
        let name = &self.agents[agent.index()].name;
        self.write(record::happened("fail".into(), Some(name), &Ok(Change::default()), self.common_time()));
    }

    /// Applies an action that no robot has requested, if it is applicable. `before` is the robot whose step
    /// it precedes, for the event log.
    fn befall(&mut self, recording: &Recording, act: &GroundAct, before: Option<AgentId>) -> Option<Change> {
        let action = self.interpreter.instantiate_in(&self.state, act);
        if let Err(limit @ ActError::TooLarge { .. }) = &action {
            self.write(Entry::Fault { text: format!("the simulator cannot apply {act}: {limit}") });
        }
        let done = action
            .map_err(|e| e.to_string())
            .and_then(|a| self.interpreter.apply(&mut self.state, &a).map_err(|e| e.to_string()));
        let before = before.and_then(|a| self.agents.get(a.index())).map(|spec| &spec.name);
        self.write(record::happened(act.to_string(), before, &done, self.common_time()));
        match done {
            Ok(change) => {
                // The team knows what a lost robot lets go of.
                let is_loss = self.on_lost.as_ref() == Some(&act.action);
                if is_loss {
                    self.excuse(self.time(), &change);
                }
                self.follow_as(self.time(), self.time(), &change, is_loss);
                self.changed(recording);
                Some(change)
            }
            Err(why) => {
                self.outputs.push_back(Output::Log(format!("{act} did not happen: {why}")));
                None
            }
        }
    }

    fn write(&mut self, entry: Entry) {
        self.outputs.push_back(Output::Record(Box::new(entry)));
    }

    /// Updates what is derived from the state, which has changed between two logical times.
    fn follow(&mut self, from: Time, to: Time, change: &Change) {
        self.follow_as(from, to, change, true);
    }

    /// As `follow`. Unless the team `is_told`, it learns of a change of hidden facts only when it sees them.
    fn follow_as(&mut self, from: Time, to: Time, change: &Change, is_told: bool) {
        self.changed_at = to;
        let visible = self.hides().then(|| self.follow_hidden(change, is_told));
        self.change_facts(visible.as_ref().unwrap_or(change));
        self.publish_belief();
        self.watch(to, change);
        for sample in self.numbers.change(from, to, &change.values) {
            self.write(sample);
        }
        change.added.iter().chain(&change.deleted).for_each(|fact| self.open.keep_on_abort(fact));
    }
}

impl Machine for Arbiter {
    type Job = ();
    type Done = ();
    fn handle(&mut self, now: Tick, input: Input<'_, ()>) {
        self.set_now(now);
        let version = self.version;
        let is_timeout = matches!(input, Input::Timeout);
        self.follow_wall_clock();
        match input {
            Input::Message(topic, envelope) => match envelope.message {
                Message::Control { grant, carry_over, inputs } => {
                    self.control(envelope.revision, grant, carry_over, inputs);
                }
                Message::Request(agent, step) => self.request(agent, envelope.revision, None, Some(step)),
                Message::ExecutorReport { agent, report, step, after, readiness } => {
                    self.request(agent, envelope.revision, Some(FromLink { report, after, readiness }), step);
                }
                Message::Stop(_) => {
                    self.write(self.start.tell_end(&self.state));
                    self.outputs.push_back(Output::Finish);
                }
                Message::Liveness(_) => {}
                _ => self.outputs.push_back(Output::Log(format!("ignoring a message on {topic}"))),
            },
            Input::Timeout => {
                let is_due = self.held.next_due().is_some_and(|at| at <= now);
                if is_due || self.next_wall_literal().is_some() || self.release_at.is_some_and(|at| at <= now)
                {
                    self.release();
                }
                self.tell_new_words();
                if now >= self.repeat_at {
                    self.repeat_at = now.after_ms(REPEAT_MS);
                    self.notice_silence();
                    self.repeat();
                }
            }
            // It has no jobs, reads no frame and watches nobody.
            Input::Done(..) | Input::Frame(_) | Input::PeerHint(_) => {}
        }
        if self.version != version {
            self.release_soon();
        }
        if is_timeout {
            self.say_owed_frame();
        }
    }

    fn poll_output(&mut self) -> Option<Output<()>> {
        self.outputs.pop_front()
    }

    fn poll_timeout(&self) -> Option<Tick> {
        let due = self.held.next_due();
        [Some(self.repeat_at), due, self.release_at, self.publisher.due(&self.facts, &self.objects)]
            .into_iter()
            .flatten()
            .min()
    }
}
