//! All long work of the coordinator: its jobs, and the auction between two rounds of bids.

use std::sync::atomic::AtomicBool;

use lamma_bidding::Bidder;
use lamma_protocol::message::PlanResult;

use crate::auction::{Auction, Planned, Progress, Request};
use crate::job::{Author, CoordinatorDone, CoordinatorJob};
use crate::mission::understand::Understood;
use crate::plan::allocation::NoAllocation;

/// What a coordinator hands to a worker thread.
#[derive(Debug)]
pub struct Work(pub(crate) Task);

#[derive(Debug)]
pub(crate) enum Task {
    Job(CoordinatorJob),
    Resume(Auction<'static>, Vec<PlanResult>),
    /// A whole auction, whose bids the worker computes itself, so that no robot is held up.
    Alone(Box<Request>),
}

/// What comes back from [`Work`].
#[derive(Debug)]
pub struct WorkDone(pub(crate) Done);

#[derive(Debug)]
pub(crate) enum Done {
    Job(CoordinatorDone),
    Resumed(Progress<'static>),
    Alone(Result<Box<Planned>, NoAllocation>),
}

impl Work {
    /// Does it; `author` answers for the language model.
    pub fn run(self, author: &mut dyn Author, cancel: &AtomicBool) -> WorkDone {
        WorkDone(match self.0 {
            Task::Job(job) => Done::Job(job.run(author, cancel)),
            Task::Resume(auction, bids) => Done::Resumed(auction.resume(bids)),
            Task::Alone(request) => Done::Alone(plan_alone(*request, cancel)),
        })
    }
}

/// Does work that needs no language model, and gives any other back.
pub fn run_without_model(work: Work, cancel: &AtomicBool) -> Result<WorkDone, Box<Work>> {
    match work.0 {
        Task::Job(_) => Err(Box::new(work)),
        Task::Resume(auction, bids) => Ok(WorkDone(Done::Resumed(auction.resume(bids)))),
        Task::Alone(request) => Ok(WorkDone(Done::Alone(plan_alone(*request, cancel)))),
    }
}

fn plan_alone(request: Request, cancel: &AtomicBool) -> Result<Box<Planned>, NoAllocation> {
    let (team, expansions) = (request.team.clone(), request.expansions);
    let mut bidder = Bidder::default();
    let mut progress = Auction::new(request, cancel).resume(Vec::new());
    loop {
        progress = match progress {
            Progress::Calls(auction, calls) => {
                let bids = calls.iter().map(|(member, call)| {
                    bidder.bid(&team.members[*member].domain, call, expansions, cancel)
                });
                auction.resume(bids.collect())
            }
            Progress::Stage(auction, _) => auction.resume(Vec::new()),
            Progress::Done(planned) => return planned,
        };
    }
}

impl WorkDone {
    /// What the language model has answered, if it was asked to decompose.
    pub fn understood(&self) -> Option<&Understood> {
        match &self.0 {
            Done::Job(CoordinatorDone::Understood(understood)) => Some(understood),
            Done::Job(_) | Done::Resumed(_) | Done::Alone(_) => None,
        }
    }
}
