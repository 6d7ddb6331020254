//! From sub-goals to the team's plan, in any world: robots bid with plans of their own.
//!
//! Lots go to the scheduler all at once (`tender`) or, where it recognises no structure, through a sequential single-item
//! auction (`sale`; Lagoudakis et al., "Auction-based multi-robot routing", RSS 2005). `pipeline` lists the allocators.

mod allocator;
mod allocators;
pub(crate) mod alone;
mod assignment;
mod attempts;
mod award;
mod bundle;
mod classes;
mod coalition;
mod constrained;
mod delays;
mod exchange;
mod explain;
mod factored;
mod insertion;
pub(crate) mod inspect;
mod market;
mod pipeline;
pub mod reach;
mod sale;
mod survey;
mod tender;

use std::pin::Pin;
use std::sync::atomic::AtomicBool;
use std::sync::{Mutex, PoisonError};
use std::task::{Context, Poll, Waker};

use lamma_protocol::message::PlanResult;

use crate::plan::allocation::NoAllocation;
pub(crate) use crate::plan::request::{KeptStep, LeftOut, Planned, Request, Scope};
pub(crate) use alone::plan_alone;
pub(crate) use exchange::{Addressed, Stage};
use exchange::{Exchange, Round};

/// An auction between two rounds.
pub(crate) struct Auction<'a> {
    exchange: Exchange,
    /// Never locked: the mutex makes the future, and so the coordinator, `Sync`.
    course: Mutex<Course<'a>>,
}

type Course<'a> = Pin<Box<dyn Future<Output = Result<Planned, NoAllocation>> + Send + 'a>>;

/// Where an auction has stopped.
#[derive(Debug)]
pub(crate) enum Progress<'a> {
    /// It needs the answers to these calls.
    Calls(Auction<'a>, Vec<Addressed>),
    Stage(Auction<'a>, Stage),
    Done(Result<Box<Planned>, NoAllocation>),
}

impl<'a> Auction<'a> {
    /// Its searches stop soon after `cancel` is set.
    pub fn new(
        request: Request,
        cancel: impl std::ops::Deref<Target = AtomicBool> + Send + Sync + 'a,
    ) -> Self {
        let exchange = Exchange::default();
        let inner = exchange.clone();
        let course: Course<'a> = Box::pin(async move { constrained::plan(request, &inner, &cancel).await });
        Auction { exchange, course: Mutex::new(course) }
    }

    /// Goes on with the answers to its last calls. This may take long.
    pub fn resume(mut self, bids: Vec<PlanResult>) -> Progress<'a> {
        self.exchange.replace(Some(Round::Bids(bids)));
        let course = self.course.get_mut().unwrap_or_else(PoisonError::into_inner);
        if let Poll::Ready(result) = course.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            return Progress::Done(result.map(Box::new));
        }
        match self.exchange.replace(None) {
            Some(Round::Calls(calls)) => Progress::Calls(self, calls),
            Some(Round::Stage(stage)) => Progress::Stage(self, stage),
            Some(Round::Bids(_)) | None => Progress::Calls(self, Vec::new()),
        }
    }
}

impl std::fmt::Debug for Auction<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Auction").finish_non_exhaustive()
    }
}
