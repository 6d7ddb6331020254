//! Where the auction waits for robots.
//!
//! The auction is written as a coroutine. It runs until it needs bids, leaves its calls here and is resumed with all
//! their answers, so its course does not depend on who answers first. No runtime, thread or clock is involved.

use std::collections::{BTreeMap, BTreeSet};
use std::future::poll_fn;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::Poll;

use lamma_pddl::ast::Condition;
use lamma_protocol::message::{Answer, Call, PlanResult};

use super::stage_log::StageLog;
use crate::plan::lots::Lot;
use crate::plan::own_methods::{OpenJob, Withheld};

/// A part of an auction, with its state on the heap.
///
/// The future of an `async fn` contains those that it awaits, and an unoptimised build keeps several copies of each on the
/// stack for every `.await`. Over many layers that takes megabytes. So each layer returns one of these instead.
pub(crate) type Course<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// A member, and a call to it.
pub type Addressed = (usize, Call);

/// What the auction is busy with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// The first bids, and the assignment.
    Allocating,
    /// The winners' plans.
    Planning,
    /// Scheduling and central improvement.
    Combining,
}

/// What passes between the auction and whoever resumes it.
pub(crate) enum Round {
    Calls(Vec<Addressed>),
    Stage(Stage),
    Bids(Vec<Answer>),
}

/// What the user's allocator has decided about a lot.
pub(crate) type Decision = Result<Assigned, Withheld>;

/// The robot that it has chosen.
#[derive(Clone)]
pub(crate) struct Assigned {
    pub member: usize,
    /// If the order is binding: the member starts lots with lower turns first.
    pub turn: Option<usize>,
    /// If it has chosen a whole crew: the members in the further seats, each with its turn.
    pub partners: Vec<(usize, Option<usize>)>,
}

impl Assigned {
    /// Each member with its turn, in the order of the seats.
    pub fn turns(self) -> impl Iterator<Item = (usize, Option<usize>)> {
        std::iter::once((self.member, self.turn)).chain(self.partners)
    }
}

/// Holds the current round, and what the user's own methods have answered in this auction.
#[derive(Clone, Default)]
pub(crate) struct Exchange(Arc<Mutex<Shared>>);

/// A lot's sub-goal and goal, which stay the same from one allocation attempt to the next.
type LotKey = (usize, Condition);

fn key(lot: &Lot) -> LotKey {
    (lot.subgoal, lot.goal.clone())
}

#[derive(Default)]
struct Shared {
    round: Option<Round>,
    /// The member that the user's allocator has chosen for each lot.
    assigned: BTreeMap<LotKey, Decision>,
    /// The members that keep a lot from the last plan.
    held: BTreeMap<LotKey, Vec<usize>>,
    /// The lots whose assignment has been taken back.
    reopened: BTreeSet<LotKey>,
    /// During a trial auction: the jobs that the allocator would have been asked about, by lot.
    trial: Option<BTreeMap<usize, OpenJob>>,
    /// For each member of the auction, its number in the team. Empty if they are the same.
    addresses: Vec<usize>,
    stage_log: StageLog,
}

impl Exchange {
    fn shared(&self) -> MutexGuard<'_, Shared> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn replace(&self, round: Option<Round>) -> Option<Round> {
        std::mem::replace(&mut self.shared().round, round)
    }

    /// From now on, a call to a member goes to the robot with this number in the team.
    pub(crate) fn set_addresses(&self, addresses: Vec<usize>) {
        self.shared().addresses = addresses;
    }

    fn address(&self, member: usize) -> usize {
        self.shared().addresses.get(member).copied().unwrap_or(member)
    }

    pub(crate) fn assign(&self, lot: &Lot, assigned: Decision) {
        self.shared().assigned.insert(key(lot), assigned);
    }

    pub(crate) fn hold(&self, lot: &Lot, members: Vec<usize>) {
        self.shared().held.insert(key(lot), members);
    }

    pub(crate) fn holders(&self, lot: &Lot) -> Option<Vec<usize>> {
        self.shared().held.get(&key(lot)).cloned()
    }

    /// Takes a lot's assignment back. False if it has none, or has been taken back before.
    pub(crate) fn reopen(&self, lot: &Lot) -> bool {
        let (mut shared, key) = (self.shared(), key(lot));
        if !shared.assigned.get(&key).is_some_and(Result::is_ok) || !shared.reopened.insert(key.clone()) {
            return false;
        }
        shared.assigned.remove(&key);
        shared.held.remove(&key);
        true
    }

    pub(crate) fn begin_trial(&self) {
        self.shared().trial = Some(BTreeMap::new());
    }

    /// Notes the jobs, if a trial auction is under way.
    pub(crate) fn note_on_trial(&self, jobs: &BTreeMap<usize, OpenJob>) -> bool {
        self.shared().trial.as_mut().map(|trial| trial.extend(jobs.clone())).is_some()
    }

    /// Forgets the trial's assignments, and returns its jobs.
    pub(crate) fn end_trial(&self) -> BTreeMap<usize, OpenJob> {
        let mut shared = self.shared();
        shared.assigned.clear();
        shared.reopened.clear();
        shared.trial.take().unwrap_or_default()
    }

    /// Whether the user's allocator has fixed the order of any lots.
    pub(crate) fn is_ordered(&self) -> bool {
        self.shared().assigned.values().flatten().any(|assigned| assigned.turn.is_some())
    }

    pub(crate) fn assigned_count(&self) -> usize {
        self.shared().assigned.len()
    }

    pub(crate) fn assigned(&self, lot: &Lot) -> Option<Decision> {
        self.shared().assigned.get(&key(lot)).cloned()
    }

    /// Notes that a command of the user's has failed. Nobody is asked any more, and the first such reason is the outcome.
    pub fn fail(&self, why: String) {
        self.shared().stage_log.method_failure.get_or_init(|| why);
    }

    pub(crate) fn failure(&self) -> Option<String> {
        self.shared().stage_log.method_failure.get().cloned()
    }

    pub(crate) fn stage_log(&self) -> StageLog {
        self.shared().stage_log.clone()
    }

    /// The answers, in the order of the calls.
    pub(crate) async fn ask(&self, calls: Vec<Addressed>) -> Vec<Answer> {
        if calls.is_empty() {
            return Vec::new();
        } else if let Some(why) = self.failure() {
            return vec![Answer::new(PlanResult::GaveUp(why)); calls.len()];
        }
        let calls = calls.into_iter().map(|(member, call)| (self.address(member), call)).collect();
        self.pause(Round::Calls(calls)).await
    }

    /// Says what the auction does from now on.
    pub(crate) async fn enter(&self, stage: Stage) {
        self.pause(Round::Stage(stage)).await;
    }

    async fn pause(&self, round: Round) -> Vec<Answer> {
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
