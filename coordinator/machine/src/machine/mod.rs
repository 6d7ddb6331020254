//! The coordinator's state machine. The event loop feeds it messages, frames (published versions of the world state),
//! timeouts and the results of long work. This file has its state and routes those inputs; `phases` has each phase.
//!
//! Every input first changes what is known (roster, world view); then [`Coordinator::advance`] looks at
//! what is known and takes every transition that has become possible. Nothing depends on having seen a
//! message at the right moment, which is what makes lost and repeated messages harmless.

mod absence;
mod arrivals;
mod attempts;
mod backlog;
mod book;
mod causes;
mod conduct;
mod constraints;
mod deadline;
mod delays;
mod deviations;
mod discoveries;
mod drift;
mod drive;
mod final_places;
mod found_by;
mod given;
mod jobs;
mod loss;
mod memory;
mod milestones;
mod model_allocator;
mod objects;
mod options;
mod outages;
pub mod phase;
mod phases;
mod projection;
mod publish;
mod record;
mod returning;
mod running;
pub mod service;
pub(crate) mod state;
mod stopwatch;
mod stored;
pub mod tally;
mod terms;
mod withheld;
pub mod work;

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_pddl::ast::{GroundAtom, Metric};
use lamma_pddl::{Hidden, TaskConstraints, Timing};
use lamma_planner::MakespanLimits;
use lamma_planner::interpreter::Interpreter;
use lamma_planner::timed::TimedInterpreter;
use lamma_planning::mission::Mission;
use lamma_planning::mission::method::Method;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::mission::understand::{MissionSpec, ScoreGoal};
use lamma_planning::plan::allocation::AllocationRule;
use lamma_planning::plan::given::GivenPlan;
use lamma_planning::plan::own_methods::OwnAllocator;
use lamma_planning::team::Team;
use lamma_protocol::liveness::Liveness;
use lamma_protocol::message::{EventKind, Report};
use lamma_protocol::{AgentId, Envelope, Input, JobId, Message, Output, Revision, Tick};

use crate::fleet::Fleet;
use crate::fleet::patience::Patience;
use crate::language::question::Reply;
use crate::machine::phase::Phase;
use crate::machine::state::MissionState;
use crate::machine::work::Done;

pub use drive::map_job;
pub use found_by::separate_hidden_jobs;
use memory::Journalling;
pub use model_allocator::ModelAllocator;
pub use options::{Objective, Options, PlanFile, Recovery, Tidy};
use publish::Outbox;

/// The settings with which a coordinator starts.
#[derive(Clone, Debug)]
pub struct CoordinatorConfig {
    /// The team.
    pub team: Arc<Team>,
    /// What is wanted, and the way to a plan for it.
    pub mission: Mission,
    /// What the outcome is judged by, when it is not what was understood (a benchmark's own goal).
    pub score: Option<ScoreGoal>,
    /// The best makespan known for the task and the robot-steps it needs, for the scores of efficiency (Eff) and robot
    /// utilisation (RU). Without it the first plan is the reference.
    pub reference: Option<(f64, f64)>,
    /// The way from the instruction to a plan.
    pub method: Method,
    /// Who decides which robot gets a sub-task.
    pub rule: AllocationRule,
    /// Stop when the plan is combined.
    pub solve_only: bool,
    /// Bound of each of the coordinator's searches, in expanded states.
    pub expansions: u64,
    /// What may be spent on a shorter plan and on the proof of how short it can be.
    pub makespan: MakespanLimits,
    /// When to give up.
    pub time_limit_ms: u64,
    /// How long the simulator takes for a time step, in milliseconds: nobody is late before that.
    pub step_ms: u64,
    /// How long the others are waited for.
    pub patience: Patience,
}

/// The coordinator.
pub struct Coordinator {
    config: CoordinatorConfig,
    options: Options,
    allocator: Option<Arc<dyn OwnAllocator>>,
    model: Option<ModelAllocator>,
    /// Set if the last auction has that model as its allocator.
    questions: Option<Arc<model_allocator::Questions>>,
    given_plan: Option<Arc<GivenPlan>>,
    interpreter: Interpreter,
    timing: Arc<Timing>,
    /// Set once rows have changed the timing, the constraints and the relations.
    unamended: Option<book::Unamended>,
    /// Built when it is first needed.
    timed: OnceLock<Option<TimedInterpreter>>,
    metric: Option<Metric>,
    constraints: Arc<TaskConstraints>,
    hidden: Arc<Hidden>,
    /// By robot.
    final_places: BTreeMap<Name, Condition>,
    arrivals: arrivals::Arrivals,
    /// For the fact of each hidden job of the world: that of the job which finds it.
    finders: BTreeMap<GroundAtom, GroundAtom>,
    /// The same for the jobs of the mission.
    found_by: BTreeMap<GroundAtom, GroundAtom>,
    /// Whether the task was generated from a site file.
    is_site: bool,
    /// Of the last plan that noise has made the coordinator look at.
    stakes: Option<drift::Stakes>,
    /// Keeps the map from one repair to the next.
    recogniser: Arc<lamma_structure::Recogniser>,
    care: conduct::Care,
    objects: objects::Objects,
    fleet: Fleet,
    mission: MissionState,
    phase: Phase,
    outbox: Outbox,
    journal: Journalling,
    now: Tick,
}

impl CoordinatorConfig {
    /// What is known to be wanted from the start.
    fn understanding(&self) -> Option<MissionSpec> {
        let given = self.mission.understanding();
        if self.method.divide { given } else { given.map(MissionSpec::undivided) }
    }
}

impl Coordinator {
    /// A coordinator that waits for its team. Errors if the team's domain does not make sense.
    pub fn new(config: CoordinatorConfig) -> Result<Self, String> {
        let interpreter = config.team.interpreter().map_err(|e| e.to_string())?;
        let members = config.team.members.len();
        Ok(Coordinator {
            interpreter,
            options: Options::default(),
            allocator: None,
            model: None,
            questions: None,
            given_plan: None,
            timing: Arc::default(),
            unamended: None,
            timed: OnceLock::new(),
            metric: None,
            constraints: Arc::default(),
            hidden: Arc::default(),
            final_places: BTreeMap::new(),
            arrivals: arrivals::Arrivals::default(),
            finders: BTreeMap::new(),
            found_by: BTreeMap::new(),
            is_site: false,
            stakes: None,
            recogniser: Arc::default(),
            care: conduct::Care::default(),
            objects: objects::Objects::default(),
            fleet: Fleet::new(members),
            mission: MissionState::new(config.understanding()),
            phase: Phase::Joining,
            outbox: Outbox::new(members),
            journal: Journalling::default(),
            now: Tick(0),
            config,
        })
    }

    /// Sets the options, after [`Coordinator::new`] or [`Coordinator::resume`] and before the first input.
    #[must_use]
    pub fn with_options(self, options: Options) -> Self {
        Coordinator { options, ..self }
    }

    /// Sets the allocator that its options name, before the first input.
    #[must_use]
    pub fn with_allocator(self, allocator: Option<Arc<dyn OwnAllocator>>) -> Self {
        Coordinator { allocator, ..self }
    }

    /// Sets the durative actions and timed literals of the team's task, before the first input.
    #[must_use]
    pub fn with_timing(self, timing: Timing) -> Self {
        Coordinator { timing: Arc::new(timing), ..self }
    }

    /// Sets the problem's metric, before the first input.
    #[must_use]
    pub fn with_metric(self, metric: Option<Metric>) -> Self {
        Coordinator { metric, ..self }
    }

    /// The result as JSON, once the run is over.
    pub fn result(&self) -> Option<&str> {
        self.mission.result.as_deref()
    }

    /// The phase, for people and tests.
    pub fn phase(&self) -> &'static str {
        self.phase.label()
    }

    pub(crate) fn name_of(&self, agent: AgentId) -> String {
        self.config
            .team
            .members
            .get(agent.index())
            .map_or_else(|| agent.0.to_string(), |m| m.name.to_string())
    }

    /// Takes the phase out to work on it; [`Coordinator::put_phase`] must follow.
    pub(crate) fn take_phase(&mut self) -> Phase {
        std::mem::replace(&mut self.phase, Phase::Finished)
    }

    pub(crate) fn put_phase(&mut self, phase: Phase) {
        self.phase = phase;
    }
}

impl Coordinator {
    pub(crate) fn enter(&mut self, phase: Phase) {
        self.cancel_job();
        self.mission.stopwatch.enter(self.now, &phase);
        if let Phase::Executing(following) = std::mem::replace(&mut self.phase, phase) {
            self.mission.closing = Some(following.plan);
        }
        self.journal.dirty = true;
        if !matches!(self.phase, Phase::Granting) {
            self.event(EventKind::Phase, self.phase.label());
        }
    }

    pub(crate) fn cancel_job(&mut self) {
        if let Phase::Decomposing(job) | Phase::Combining(job, _) | Phase::Writing(job, _) = &self.phase {
            self.outbox.outputs.push_back(Output::Cancel(*job));
        }
    }

    /// Takes every transition that what is known allows.
    pub(crate) fn advance(&mut self) {
        self.attribute_stored_steps();
        if self.fleet.awaits_last_state {
            self.after_loss();
        }
        loop {
            let before = std::mem::discriminant(&self.phase);
            let epoch = self.fleet.epoch;
            match &self.phase {
                Phase::Joining => self.try_leave_joining(),
                Phase::Granting => self.try_leave_granting(),
                Phase::Bidding(_) => self.collect_bids(),
                Phase::Executing(_) => self.follow(),
                Phase::Dispatching(_) => self.watch_dispatched_steps(),
                Phase::Decomposing(_)
                | Phase::Combining(..)
                | Phase::Writing(..)
                | Phase::Waiting
                | Phase::Idle
                | Phase::Finished => return,
            }
            if before == std::mem::discriminant(&self.phase) && epoch == self.fleet.epoch {
                return;
            }
        }
    }

    fn message(&mut self, revision: Revision, message: Message) {
        if matches!(message, Message::Stop(_) | Message::Liveness(_)) {
            if self.fleet.commanded.is_some_and(|seen| revision <= seen) {
                return;
            }
            self.fleet.commanded = Some(revision);
        }
        match message {
            Message::Stop(_) => self.stop(),
            Message::Liveness(liveness) => self.liveness(liveness),
            Message::Report(agent, report) => self.report(agent, revision, report),
            Message::FactTable { facts, numbering, objects } => {
                if self.fleet.view.learn(facts, numbering, objects) {
                    self.follow_objects();
                    // The last frame may speak of an added robot that was not known then.
                    self.follow_availability();
                }
            }
            _ => self
                .outbox
                .outputs
                .push_back(Output::Log("received a message that is not meant for the coordinator".into())),
        }
    }

    fn stop(&mut self) {
        // A standing team's missions stay open.
        if self.fleet.policy.gives_result {
            if !matches!(self.phase, Phase::Finished) {
                self.finish(OutcomeKind::GaveUp, Some("interrupted".into()));
            }
            self.say_outcome();
        }
        self.outbox.outputs.push_back(Output::Finish);
    }

    fn liveness(&mut self, Liveness { dead, paused, .. }: Liveness) {
        let dead: Vec<AgentId> = dead.into_iter().collect();
        self.fleet.roster.declare_dead(&dead);
        let mut news = false;
        for agent in dead {
            news |= self.lose(agent, "went offline");
        }
        for agent in self.fleet.roster.declare_paused(paused) {
            news |= self.lose(agent, "is paused");
        }
        if news {
            self.after_loss();
        }
    }

    pub(crate) fn report(&mut self, agent: AgentId, revision: Revision, report: Report) {
        if let Phase::Bidding(bidding) = &mut self.phase {
            bidding.asked.entry(agent).and_modify(|heard| *heard = self.now);
        }
        self.fleet.heard_at.insert(agent, self.now);
        let news = self.fleet.roster.report(agent) != Some(&report);
        if self.fleet.roster.hear(agent, revision, report.clone()) && news {
            self.write_heard(self.name_of(agent), &report);
        }
        let broken = self.fleet.roster.report(agent).and_then(|report| report.broken.clone());
        if let Some(why) = broken.filter(|_| self.fleet.policy.watches_idle_members)
            && self.lose(agent, format!("cannot work: {why}"))
        {
            self.after_loss();
        }
    }

    pub(crate) fn done(&mut self, job: JobId, done: Reply) {
        match (&self.phase, done) {
            (Phase::Decomposing(id), Reply::Understood(understood)) if *id == job => {
                self.understood(*understood);
            }

            (Phase::Combining(id, _), Reply::Combined(plan)) if *id == job => self.combined(plan),

            (Phase::Writing(id, _), Reply::Written(plan)) if *id == job => {
                self.plan_written(plan.map(|plan| *plan));
            }
            // The answer to a question that is no longer asked.
            (_, Reply::Understood(_) | Reply::Combined(_) | Reply::Written(_)) => {}
        }
    }
}

impl Coordinator {
    pub(crate) fn input(&mut self, now: Tick, input: Input<'_, Done>) {
        self.set_now(now);
        if self.running_attempts().next().is_some() || self.awaits_timed_literal() {
            self.fleet.active_at = now;
        }
        // Most inputs of a large team are routine reports. Work per report that grows with the team would be quadratic.
        let is_routine = match &input {
            Input::Message(_, Envelope { message: Message::Report(agent, report), .. }) => {
                report.refused.is_none()
                    && report.broken.is_none()
                    && self.fleet.roster.lost_reason(*agent).is_none()
            }
            _ => false,
        };
        match input {
            Input::Message(_, envelope) => self.message(envelope.revision, envelope.message),
            Input::Frame(frame) => {
                let generation = self.fleet.view.generation();
                let is_new = self.fleet.view.see(&frame).unwrap_or_else(|error| {
                    self.reject_frame(&error.to_string());
                    false
                });
                if is_new {
                    if self.fleet.view.generation() != generation {
                        self.follow_objects();
                    }
                    self.fleet.seen_at = now;
                    self.fleet.tempo.follow(self.fleet.view.status(), now);
                    self.forget_failed_steps();
                    self.tell_doubts();
                    self.follow_availability();
                    self.follow_outages();
                }
                self.fleet.roster.in_doubt = self.fleet.view.in_doubt().collect();
            }
            Input::Done(job, Done::Replied(done)) => self.done(job, done),
            Input::Done(job, Done::Resumed(progress)) => self.auction_stopped(job, progress),
            // Only a standing team asks for this work, and it takes the results itself.
            Input::Done(
                _,
                Done::Alone(_)
                | Done::Enquired(_)
                | Done::Examined(_)
                | Done::RuleRead(_)
                | Done::TurnRead(_),
            ) => {}
            Input::Timeout => self.timeout(),
            // A hint that a peer is gone is ignored: only the supervisor's word or a lack of progress counts.
            Input::PeerHint(_) => {}
        }
        if !is_routine {
            self.welcome_back();
        }
        let waits_for_more = match self.phase {
            // A plan's progress is read from frames.
            Phase::Executing(_) | Phase::Dispatching(_) => true,
            Phase::Joining => self.fleet.roster.lacks_reports(),
            _ => false,
        };
        if !(is_routine && waits_for_more) {
            self.advance();
        }
        self.tell_return();
        if self.outbox.untold {
            self.say_outcome();
        }
        self.keep();
    }

    pub(crate) fn next_timeout(&self) -> Option<Tick> {
        // This is asked after each bid. The bidders' deadlines are many and far off, and are checked with each repetition.
        let phase = if matches!(self.phase, Phase::Bidding(_)) { None } else { self.phase_deadline() };
        [Some(self.outbox.repeat_at), phase, self.time_limit()].into_iter().flatten().min()
    }
}
