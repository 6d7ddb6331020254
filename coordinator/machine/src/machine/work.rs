//! The long work that the coordinator hands to worker threads, and the functions that run it: questions for the
//! language model, the auction between two rounds of bids, and a standing team's checks and readings.

use std::sync::atomic::AtomicBool;

use lamma_planning::auction::{Auction, Offers, Planned, Progress, Request, Undispatchable, plan_alone};
use lamma_planning::mission::released::Understood;
use lamma_planning::plan::allocation::NoAllocation;
use lamma_planning::proof::culprits::{Examination, Finding};
use lamma_protocol::internal::Answer;

use crate::language::author::Author;
use crate::language::question::{Question, Reply};
use crate::language::reference::ReadTurn;
use crate::language::rule::{NoRule, RuleMeaning, RuleReading};
use crate::language::turn::TurnReading;

/// What a coordinator hands to a worker thread.
#[derive(Debug)]
pub struct Work(#[doc(hidden)] pub WorkKind);

#[derive(Debug)]
pub enum WorkKind {
    Ask(Question),
    Resume(Auction<'static>, Vec<Answer>),
    /// A standing team's call for bids on new missions.
    Enquire(Auction<'static, Result<Offers, Undispatchable>>, Vec<Answer>),
    /// A whole auction, whose bids the worker computes itself, so that no robot is held up.
    Alone(Box<Request>),
    /// A standing team's check whether a mission is possible, and what is in its way.
    Examine(Box<Examination>),
    /// The reading of a standing team's rule in English; see [`run_rule_reading`].
    ReadRule(RuleReading),
    /// The reading of an instruction to a standing team; see [`run_turn_reading`].
    ReadTurn(Box<TurnReading>),
}

/// What comes back from [`Work`].
#[derive(Debug)]
pub struct WorkDone(#[doc(hidden)] pub Done);

#[derive(Debug)]
pub enum Done {
    Replied(Reply),
    Resumed(Progress<'static>),
    Enquired(Progress<'static, Result<Offers, Undispatchable>>),
    Alone(Result<Box<Planned>, NoAllocation>),
    Examined(Finding),
    RuleRead(Result<RuleMeaning, NoRule>),
    TurnRead(ReadTurn),
}

impl Work {
    /// Does the work; `author` answers for the language model.
    pub fn run(self, author: &mut dyn Author, cancel: &AtomicBool) -> WorkDone {
        WorkDone(match self.0 {
            WorkKind::Ask(question) => Done::Replied(question.ask(author, cancel)),
            WorkKind::Resume(auction, bids) => Done::Resumed(auction.resume(bids)),
            WorkKind::Enquire(auction, bids) => Done::Enquired(auction.resume(bids)),
            WorkKind::Alone(request) => Done::Alone(plan_alone(*request, cancel)),
            WorkKind::Examine(examination) => Done::Examined(examination.run(cancel)),
            WorkKind::ReadRule(_) => Done::RuleRead(Err(NoRule::Unsupported)),
            WorkKind::ReadTurn(_) => {
                Done::TurnRead(Understood::Failed("this team cannot interpret instructions".into()).into())
            }
        })
    }
}

/// Does work that needs no language model, and gives any other back.
pub fn run_without_model(work: Work, cancel: &AtomicBool) -> Result<WorkDone, Box<Work>> {
    match work.0 {
        WorkKind::Ask(_) | WorkKind::ReadRule(_) | WorkKind::ReadTurn(_) => Err(Box::new(work)),
        WorkKind::Resume(auction, bids) => Ok(WorkDone(Done::Resumed(auction.resume(bids)))),
        WorkKind::Enquire(auction, bids) => Ok(WorkDone(Done::Enquired(auction.resume(bids)))),
        WorkKind::Alone(request) => Ok(WorkDone(Done::Alone(plan_alone(*request, cancel)))),
        WorkKind::Examine(examination) => Ok(WorkDone(Done::Examined(examination.run(cancel)))),
    }
}

/// Has `read` do the work if it is the reading of a rule, and gives any other back.
pub fn run_rule_reading(
    work: Work,
    read: impl FnOnce(&RuleReading) -> Result<RuleMeaning, NoRule>,
) -> Result<WorkDone, Box<Work>> {
    match &work.0 {
        WorkKind::ReadRule(reading) => Ok(WorkDone(Done::RuleRead(read(reading)))),
        _ => Err(Box::new(work)),
    }
}

/// Has `read` do the work if it is the reading of a standing team's instruction, and gives any other back.
pub fn run_turn_reading(
    work: Work,
    read: impl FnOnce(&TurnReading) -> ReadTurn,
) -> Result<WorkDone, Box<Work>> {
    match &work.0 {
        WorkKind::ReadTurn(reading) => Ok(WorkDone(Done::TurnRead(read(reading)))),
        _ => Err(Box::new(work)),
    }
}

impl WorkDone {
    /// What the language model has answered, if it was asked to decompose.
    pub fn understood(&self) -> Option<&Understood> {
        match &self.0 {
            Done::Replied(Reply::Understood(interpreted)) => Some(&interpreted.understood),
            _ => None,
        }
    }
}
