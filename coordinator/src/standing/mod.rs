//! A team that stays up and takes missions over time.
//!
//! [`Standing`] manages missions around the [`Coordinator`] of `lamma run`. Where it can, it dispatches missions while the
//! robots work. Otherwise it plans in rounds: it concatenates the running missions into one task, which the coordinator
//! plans and follows as it would any other, and changes that set only between epochs.

mod api;
mod clients;
mod dispatching;
mod metrics;
mod missions;
mod reference;
mod robots;
mod rounds;
mod schedule;
mod state;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lamma_protocol::internal::{Input, Output, released_methods};
use lamma_protocol::record::Entry;
use lamma_protocol::{AgentId, Machine, Tick};
use lamma_structure::DomainStructure;

use crate::machine::service::{Activity, Service};
use crate::machine::work::{Done, WorkDone};
use crate::machine::{Coordinator, map_job};
pub use api::{
    Answer, Event, EventKind, MissionEntry, MissionStatus, Notice, Objective, Rejection, Request, RobotState,
    RobotStatus, RuleStatus, RuleText, State, Submission, Ticket,
};
use clients::dialogue::{Dialogue, RECONSIDERING_JOB};
use clients::meter::Meter;
use clients::pause::Pause;
use clients::requests::Forwarded;
use clients::rules::UnreadRule;
use dispatching::Dispatching;
use dispatching::long_plans::LongPlans;
use internal::Rules;
pub use metrics::{Metrics, Shares, Times};
use missions::jobs::Jobs;
pub use missions::jobs::{Check, StandingDone, StandingJob};
use missions::progress::Progress;
use robots::Ranges;
use robots::failures::Failures;
use robots::idle::Setbacks;
use rounds::Rounds;
use schedule::Scheduling;
use state::journal::Journalled;
use state::lineup::Lineup;
use state::store::Store;
pub use state::store::{MAX_FINISHED, MAX_OPEN};

/// What lamma's crates share among themselves. It is no interface, and may change in any release.
#[doc(hidden)]
pub mod internal {
    use std::sync::Arc;
    use std::time::Duration;

    use lamma_protocol::AgentId;

    use super::Standing;
    pub use super::dispatching::long_plans::is_long_plan;
    pub use super::missions::deadlines::SPOKEN_UNIT;
    pub use super::reference::OpenMissions;
    pub use super::robots::idle::{IDLE_ROBOT, IdleRule};
    pub use super::state::journal::{open_missions, standstill_record};
    pub use crate::language::rule::{NoRule, RuleMeaning, RuleReading};
    pub use crate::language::turn::{TurnMeaning, TurnReader, TurnReading, Words};
    pub use crate::machine::work::{run_rule_reading, run_turn_reading, run_without_model};
    use crate::team::Team;

    /// What `world.toml` says about a standing team.
    #[derive(Clone, Debug, Default)]
    pub struct Rules {
        /// The wall time of one unit of logical time.
        pub time_unit: Option<Duration>,
        /// What a robot without work does.
        pub idle: Option<IdleRule>,
        /// Whether the workers take [`run_turn_reading`]'s work, in the place of `StandingJob::Read`.
        pub has_dialogue: bool,
        /// Whether the language model is asked for another reading of a blocked mission.
        pub reconsiders: bool,
    }

    /// Sets the rules, before the first input.
    pub fn with_rules(standing: Standing, rules: Rules) -> Standing {
        Standing { rules, ..standing }
    }

    /// Says why no mission can be stored, or that one can again.
    pub fn set_storage_fault(standing: &mut Standing, why: Option<String>) {
        standing.storage_fault = why;
    }

    /// The team with its present objects; `None` until the arbiter has said which exist.
    pub fn team(standing: &Standing) -> Option<&Arc<Team>> {
        standing.generation.map(|_| standing.core.team())
    }

    /// The members of [`team`] that have not been removed.
    pub fn robots(standing: &Standing) -> Vec<AgentId> {
        standing.agents()
    }
}

/// The state machine of a standing team's coordinator. Requests arrive as [`StandingDone::Request`].
pub struct Standing {
    core: Service,
    store: Store,
    lineup: Lineup,
    progress: Progress,
    scheduling: Scheduling,
    rounds: Rounds,
    dispatching: Dispatching,
    jobs: Jobs,
    long_plans: LongPlans,
    rules: Rules,
    /// What the domain's actions show.
    structure: DomainStructure,
    failures: Failures,
    setbacks: Setbacks,
    ranges: Ranges,
    /// When the robots without work were last looked at, and in which version of the world state.
    looked: (Tick, Option<u64>),
    /// The generation of the objects that the missions were last checked against.
    generation: Option<u64>,
    /// Requests that wait for the first one, or for the removal of a robot.
    deferred: Vec<(Ticket, Request)>,
    journalled: Journalled,
    /// Robots that go off duty when their steps are done.
    leaving: BTreeSet<AgentId>,
    /// Clients that wait for the arbiter, by the number of their intervention.
    intervening: BTreeMap<u64, (Ticket, Forwarded)>,
    unread_rule: Option<UnreadRule>,
    dialogue: Dialogue,
    pause: Pause,
    meter: Meter,
    /// Why no mission can be stored, so that none recurs.
    storage_fault: Option<String>,
    /// When the team was told to go down.
    stopping: Option<Tick>,
    notices: VecDeque<Notice>,
    outputs: VecDeque<Output<StandingJob>>,
}

impl Standing {
    /// The team that has journalled `records`, or a new one without any. `core` is a new coordinator: its own mission is
    /// ignored, and its time limit bounds each planning round.
    pub fn resume<'a>(
        core: Coordinator,
        records: impl IntoIterator<Item = &'a str>,
        now: Tick,
    ) -> Result<Self, JournalMismatch> {
        let core = Service::new(core, now);
        let domain = core.team().domain.clone();
        let mut standing = Standing {
            scheduling: Scheduling::default(),
            core,
            store: Store::default(),
            lineup: Lineup::default(),
            progress: Progress::default(),
            rounds: Rounds::default(),
            dispatching: Dispatching::default(),
            jobs: Jobs::default(),
            long_plans: LongPlans::default(),
            rules: Rules::default(),
            structure: DomainStructure::of(&domain),
            failures: Failures::default(),
            setbacks: Setbacks::new(),
            ranges: Ranges::default(),
            looked: (Tick(0), None),
            generation: None,
            deferred: Vec::new(),
            journalled: Journalled::default(),
            leaving: BTreeSet::new(),
            intervening: BTreeMap::new(),
            unread_rule: None,
            dialogue: Dialogue::default(),
            pause: Pause::default(),
            meter: Meter::default(),
            storage_fault: None,
            stopping: None,
            notices: VecDeque::new(),
            outputs: VecDeque::new(),
        };
        standing.replay(records)?;
        Ok(standing)
    }

    /// The next notice for the outside.
    pub fn poll_notice(&mut self) -> Option<Notice> {
        self.notices.pop_front()
    }

    /// The open missions and the last [`MAX_FINISHED`] finished ones.
    pub fn missions(&self) -> impl Iterator<Item = &MissionStatus> {
        self.store.all()
    }
}

/// The journal is not that of this team.
#[derive(Debug, thiserror::Error)]
#[error("the team cannot be resumed: {0}")]
pub struct JournalMismatch(String);

impl Machine for Standing {
    type Job = StandingJob;
    type Done = StandingDone;

    released_methods!();

    fn handle_typed(&mut self, now: Tick, input: Input<'_, StandingDone>) {
        self.core.set_now(now);
        match input {
            Input::Message(topic, packet) => self.core.input(Input::Message(topic, packet)),
            Input::Frame(frame) => self.core.input(Input::Frame(frame)),
            Input::PeerHint(agent) => self.core.input(Input::PeerHint(agent)),
            Input::Timeout => {
                self.core.input(Input::Timeout);
                self.enforce_time_limits();
            }
            Input::Done(job, StandingDone::Core(WorkDone(Done::Alone(planned)))) => {
                self.planned_alone(job, planned)
            }
            Input::Done(job, StandingDone::Core(WorkDone(Done::Enquired(progress)))) => {
                self.enquired(job, progress)
            }
            Input::Done(_, StandingDone::Core(WorkDone(Done::RuleRead(meaning)))) => self.rule_read(meaning),
            Input::Done(RECONSIDERING_JOB, StandingDone::Core(WorkDone(Done::TurnRead(meaning)))) => {
                self.reconsidered(meaning)
            }
            Input::Done(_, StandingDone::Core(WorkDone(Done::TurnRead(meaning)))) => self.read(meaning),
            Input::Done(job, StandingDone::Core(done)) => self.core.input(Input::Done(job, done)),
            Input::Done(_, StandingDone::Read(understood)) => self.read((*understood).into()),
            Input::Done(_, StandingDone::Checked(impossible)) => self.checked(impossible),
            Input::Done(_, StandingDone::Request(ticket, request)) => self.request(ticket, request),
        }
        self.follow_objects();
        self.answer_interventions();
        self.take_up_deferred();
        self.start_due_missions();
        self.follow();
        self.schedule();
        self.keep_pause();
        self.go_down();
        self.follow_dialogue();
        self.start_jobs();
        // The journal takes the changes, and the dispatcher may not have seen them all.
        self.scheduling.stale |= self.core.activity() == Activity::Dispatching && self.store.has_changes();
        self.persist();
        self.measure();
        for status in std::mem::take(&mut self.store.news) {
            self.core.write(Entry::extension(&MissionEntry::Mission(status.clone())));
            self.notices.push_back(Notice::Mission(status));
        }
    }

    fn poll_typed(&mut self) -> Option<Output<StandingJob>> {
        self.outputs
            .pop_front()
            .or_else(|| map_job(self.core.next_output()?, |_, work| Some(StandingJob::Core(work))))
    }

    fn poll_timeout(&self) -> Option<Tick> {
        [self.core.next_timeout(), self.scheduling.interrupt_at, self.dispatches_at()]
            .into_iter()
            .flatten()
            .min()
    }
}
