//! From sub-goals to the team's plan, in any world: robots bid with plans of their own.
//!
//! Lots go to the scheduler all at once (`allocators/scheduler`) or, where it recognises no structure, through a sequential single-item
//! auction (`allocators/sequential`; Lagoudakis et al., "Auction-based multi-robot routing", RSS 2005). `pipeline` lists the allocators and
//! the improvers.
//!
//! A *lot* is one job's part of the goal. The coordinator drives an `Auction` as a coroutine: `resume`
//! runs it until it needs further bids, enters another stage or is done.

pub mod alone;
mod given;
pub mod inspect;
mod offers;
pub mod reach;

use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, Waker};

pub use crate::bidding::exchange::{Addressed, Stage};
use crate::bidding::exchange::{Course, Exchange, Round};
pub use crate::bidding::stage_log::StageLog;
use crate::plan::allocation::NoAllocation;
pub use crate::plan::left_out::LeftOut;
pub use crate::plan::request::{KeptStep, Planned, Request, Scope, Sequel};
pub use alone::plan_alone;
use lamma_protocol::message::Answer;
pub use lamma_schedule::{margin, typical_step};
pub use offers::{Enquiry, Offers, Undispatchable};

/// An auction between two rounds.
pub struct Auction<'a, T = Outcome> {
    exchange: Exchange,
    /// Never locked: the mutex makes the future, and so the coordinator, `Sync`.
    course: Mutex<Course<'a, T>>,
}

type Outcome = Result<Box<Planned>, NoAllocation>;

/// Where an auction has stopped.
#[derive(Debug)]
pub enum Progress<'a, T = Outcome> {
    /// It needs the answers to these calls.
    Calls(Auction<'a, T>, Vec<Addressed>),
    Stage(Auction<'a, T>, Stage),
    Done(T),
}

impl<'a> Auction<'a> {
    /// Its searches stop soon after `cancel` is set.
    pub fn new(
        mut request: Request,
        cancel: impl std::ops::Deref<Target = AtomicBool> + Send + Sync + 'a,
    ) -> Self {
        let keeps_jobs =
            request.asks_model() || request.scope == Scope::KeptOnly || !request.settled.is_empty();
        if request.allocator.is_some() && !keeps_jobs {
            // The user's allocator can only balance the robots' work if it sees all that is left.
            request.kept.clear();
        }
        let exchange = Exchange::default();
        request.cut_short = exchange.stage_log().cut_short;
        let inner = exchange.clone();
        let course = async move {
            let planned = crate::pipeline::sorted::plan(request, &inner, &cancel).await;
            match (inner.failure(), planned) {
                (Some(why), _) => Err(NoAllocation::GaveUp(why)),
                (None, Err(NoAllocation::GaveUp(why))) if inner.is_ordered() => {
                    Err(NoAllocation::GaveUp(format!("{why}; the job order was set by the allocator")))
                }
                (None, planned) => planned.map(Box::new),
            }
        };
        Auction { exchange, course: Mutex::new(Box::pin(course)) }
    }
}

impl Auction<'static, Result<Offers, Undispatchable>> {
    /// An auction that only collects bids, for the dispatcher. It fails, with the reason, in a world that the
    /// dispatcher cannot handle.
    pub fn for_offers(enquiry: Enquiry, cancel: Arc<AtomicBool>) -> Self {
        let exchange = Exchange::default();
        let inner = exchange.clone();
        let course = async move { offers::collect(enquiry, &inner, &cancel).await };
        Auction { exchange, course: Mutex::new(Box::pin(course)) }
    }
}

impl<'a, T> Auction<'a, T> {
    pub fn stage_log(&self) -> StageLog {
        self.exchange.stage_log()
    }

    /// Goes on with the answers to its last calls. This may take long.
    pub fn resume(mut self, bids: Vec<Answer>) -> Progress<'a, T> {
        self.exchange.replace(Some(Round::Bids(bids)));
        let course = self.course.get_mut().unwrap_or_else(PoisonError::into_inner);
        if let Poll::Ready(result) = course.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            return Progress::Done(result);
        }
        match self.exchange.replace(None) {
            Some(Round::Calls(calls)) => Progress::Calls(self, calls),
            Some(Round::Stage(stage)) => Progress::Stage(self, stage),
            Some(Round::Bids(_)) | None => Progress::Calls(self, Vec::new()),
        }
    }
}

impl<T> std::fmt::Debug for Auction<'_, T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Auction").finish_non_exhaustive()
    }
}
