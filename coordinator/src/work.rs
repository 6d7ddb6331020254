//! All long work of the coordinator: its jobs, and the auction between two rounds of bids.

use std::sync::atomic::AtomicBool;

use lamma_protocol::message::PlanResult;

use crate::auction::{Auction, Progress};
use crate::job::{Author, CoordinatorDone, CoordinatorJob};
use crate::understand::Understood;

/// What a coordinator hands to a worker thread.
#[derive(Debug)]
pub struct Work(pub(crate) Task);

#[derive(Debug)]
pub(crate) enum Task {
    Job(CoordinatorJob),
    Resume(Auction<'static>, Vec<PlanResult>),
}

/// What comes back from [`Work`].
#[derive(Debug)]
pub struct WorkDone(pub(crate) Done);

#[derive(Debug)]
pub(crate) enum Done {
    Job(CoordinatorDone),
    Resumed(Progress<'static>),
}

impl Work {
    /// Does it; `author` answers for the language model.
    pub fn run(self, author: &mut dyn Author, cancel: &AtomicBool) -> WorkDone {
        WorkDone(match self.0 {
            Task::Job(job) => Done::Job(job.run(author, cancel)),
            Task::Resume(auction, bids) => Done::Resumed(auction.resume(bids)),
        })
    }
}

impl WorkDone {
    /// What the language model has answered, if it was asked to decompose.
    pub fn understood(&self) -> Option<&Understood> {
        match &self.0 {
            Done::Job(CoordinatorDone::Understood(understood)) => Some(understood),
            Done::Job(_) | Done::Resumed(_) => None,
        }
    }
}
