//! The long work that a standing team hands to worker threads, its results, and the ranges of job ids for each kind.

use std::sync::atomic::AtomicBool;

use lamma_machine::machine::work::{Done, Work};
use lamma_protocol::JobId;
use lamma_protocol::message::Amendment;

use super::api::{Request, Ticket};
use super::robots::range::RangeCheck;

// The coordinator's own jobs count up from 0, far below these.
/// Seeks another reading of an impossible mission.
pub(super) const RECONSIDERING: JobId = JobId(1 << 61);
pub(super) const RULE_READING: JobId = JobId(RECONSIDERING.0 + 1);
/// Ids count up from each `FIRST_` constant. An *enquiry* is the dispatcher's call for bids.
pub(super) const FIRST_READING: JobId = JobId(RECONSIDERING.0 + 2);
pub(super) const FIRST_ENQUIRY: JobId = JobId(1 << 62);
pub(super) const FIRST_ROUND_SEARCH: JobId = JobId(3 << 61);
pub(super) const CHECK: JobId = JobId(1 << 63);
pub(super) const FIRST_SEARCH: JobId = JobId(CHECK.0 + 1);

/// Whether a job plans one mission beside the others.
pub fn is_long_plan(job: JobId) -> bool {
    job.0 >= FIRST_SEARCH.0
}

/// Long work of a standing team. With three workers, an auction never waits for the other kinds.
#[derive(Debug)]
pub enum StandingJob {
    /// The coordinator's own work, or the planning of one mission beside it.
    Core(Work),
    /// See [`Check::run`].
    Check(Check),
}

/// What reaches a standing team from its workers and its clients.
#[derive(Debug)]
pub enum StandingDone {
    /// Of [`StandingJob::Core`].
    Core(Done),
    /// Of [`StandingJob::Check`].
    Checked(Option<String>),
    /// A client's request.
    Request(Ticket, Request),
    /// What a client's rows stand for. See [`Standing::desk`](crate::Standing::desk).
    Amendment(Ticket, Box<Amendment>),
}

/// A bounded search about one robot.
#[derive(Clone, Debug)]
pub struct Check(pub(super) Box<RangeCheck>);

impl Check {
    /// Why the robot is stranded, if that can be proved.
    pub fn run(&self, cancel: &AtomicBool) -> Option<String> {
        self.0.run(cancel)
    }
}
