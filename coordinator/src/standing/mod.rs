//! A team that stays up and takes missions over time.
//!
//! [`Standing`] is a scheduler around the [`Coordinator`] of `lamma run`. It concatenates the running missions into one
//! task, which the coordinator plans and follows as it would any other. The set of running missions changes only
//! between epochs, while the coordinator is idle.

mod admission;
mod api;
mod jobs;
mod journal;
mod lineup;
mod progress;
mod requests;
mod schedule;
mod store;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lamma_protocol::record::Entry;
use lamma_protocol::{AgentId, Input, Machine, Output, Tick};

use crate::machine::Coordinator;
pub use api::{
    Answer, MissionEntry, MissionStatus, Notice, Objective, Rejection, Request, RobotState, RobotStatus,
    State, Submission, Ticket,
};
use jobs::Jobs;
pub use jobs::{Check, StandingDone, StandingJob};
use journal::Journalled;
use lineup::Lineup;
use progress::Progress;
use schedule::Scheduling;
use store::Store;
pub use store::{MAX_FINISHED, MAX_OPEN};

/// The state machine of a standing team's coordinator. Requests arrive as [`StandingDone::Request`].
pub struct Standing {
    core: Coordinator,
    store: Store,
    lineup: Lineup,
    progress: Progress,
    scheduling: Scheduling,
    jobs: Jobs,
    journalled: Journalled,
    /// Robots that go off duty when their steps are done.
    leaving: BTreeSet<AgentId>,
    /// Clients that wait for the arbiter, by the number of their intervention.
    intervening: BTreeMap<u64, Ticket>,
    /// When the team was told to go down.
    stopping: Option<Tick>,
    notices: VecDeque<Notice>,
    outputs: VecDeque<Output<StandingJob>>,
}

impl Standing {
    /// The team that has journalled `records`, or a new one without any. `core` is a new coordinator: its own mission is
    /// ignored, and its time limit bounds each planning round.
    pub fn resume<'a>(
        mut core: Coordinator,
        records: impl IntoIterator<Item = &'a str>,
        now: Tick,
    ) -> Result<Self, JournalMismatch> {
        (core.fleet.standing, core.mission.understanding, core.now) = (true, None, now);
        let mut standing = Standing {
            scheduling: Scheduling::new(core.config.time_limit_ms),
            core,
            store: Store::default(),
            lineup: Lineup::default(),
            progress: Progress::default(),
            jobs: Jobs::default(),
            journalled: Journalled::default(),
            leaving: BTreeSet::new(),
            intervening: BTreeMap::new(),
            stopping: None,
            notices: VecDeque::new(),
            outputs: VecDeque::new(),
        };
        standing.replay(records).map_err(JournalMismatch)?;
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

    fn handle(&mut self, now: Tick, input: Input<'_, StandingDone>) {
        self.core.now = now;
        match input {
            Input::Message(topic, envelope) => self.core.input(now, Input::Message(topic, envelope)),
            Input::Frame(frame) => self.core.input(now, Input::Frame(frame)),
            Input::PeerHint(agent) => self.core.input(now, Input::PeerHint(agent)),
            Input::Timeout => {
                self.core.input(now, Input::Timeout);
                self.enforce_time_limits();
            }
            Input::Done(job, StandingDone::Core(done)) => self.core.input(now, Input::Done(job, done)),
            Input::Done(_, StandingDone::Read(understood)) => self.read(*understood),
            Input::Done(_, StandingDone::Checked(impossible)) => self.checked(impossible),
            Input::Done(_, StandingDone::Request(ticket, request)) => self.request(ticket, request),
        }
        self.follow();
        self.schedule();
        self.answer_interventions();
        self.go_down();
        self.start_job();
        self.persist();
        for status in std::mem::take(&mut self.store.news) {
            self.core.write(Entry::extension(&MissionEntry::Mission(status.clone())));
            self.notices.push_back(Notice::Mission(status));
        }
    }

    fn poll_output(&mut self) -> Option<Output<StandingJob>> {
        self.outputs.pop_front().or_else(|| {
            Some(match self.core.outbox.outputs.pop_front()? {
                Output::Spawn(id, job) => Output::Spawn(id, StandingJob::Core(job)),
                Output::Publish(topic, message) => Output::Publish(topic, message),
                Output::PublishFrame(words) => Output::PublishFrame(words),
                Output::Cancel(id) => Output::Cancel(id),
                Output::Persist(record) => Output::Persist(record),
                Output::Log(line) => Output::Log(line),
                Output::Record(entry) => Output::Record(entry),
                Output::Finish => Output::Finish,
            })
        })
    }

    fn poll_timeout(&self) -> Option<Tick> {
        [self.core.next_timeout(), self.scheduling.interrupt_at].into_iter().flatten().min()
    }
}
