//! Where the auction waits for robots.
//!
//! The auction is written as a coroutine. It runs until it needs bids, leaves its calls here and is resumed with all
//! their answers, so its course does not depend on who answers first. No runtime, thread or clock is involved.

use std::future::poll_fn;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::Poll;

use lamma_protocol::message::PlanResult;

/// A member, and the text of a call to it.
pub(crate) type Addressed = (usize, String);

/// What the auction is busy with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// The first bids, and the assignment.
    Allocating,
    /// The winners' plans.
    Planning,
    /// Scheduling and central improvement.
    Combining,
}

/// What passes between the auction and whoever resumes it.
pub(super) enum Round {
    Calls(Vec<Addressed>),
    Stage(Stage),
    Bids(Vec<PlanResult>),
}

/// Holds the current round.
#[derive(Clone, Default)]
pub(super) struct Exchange(Arc<Mutex<Option<Round>>>);

impl Exchange {
    pub fn replace(&self, round: Option<Round>) -> Option<Round> {
        std::mem::replace(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner), round)
    }

    /// The answers, in the order of the calls.
    pub async fn ask(&self, calls: Vec<Addressed>) -> Vec<PlanResult> {
        if calls.is_empty() {
            return Vec::new();
        }
        self.pause(Round::Calls(calls)).await
    }

    /// Says what the auction does from now on.
    pub async fn enter(&self, stage: Stage) {
        self.pause(Round::Stage(stage)).await;
    }

    async fn pause(&self, round: Round) -> Vec<PlanResult> {
        self.replace(Some(round));
        poll_fn(|_| match self.replace(None) {
            Some(Round::Bids(bids)) => Poll::Ready(bids),
            unanswered => {
                self.replace(unanswered);
                Poll::Pending
            }
        })
        .await
    }
}
