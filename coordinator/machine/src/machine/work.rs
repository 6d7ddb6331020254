//! The long work that the coordinator hands to worker threads, and the functions that run it: questions for the
//! language model, the auction between two rounds of bids, and a standing team's checks and readings.

use std::sync::atomic::AtomicBool;

use lamma_planning::auction::{Auction, Offers, Planned, Progress, Request, Undispatchable, plan_alone};
use lamma_planning::mission::understand::Understood;
use lamma_planning::plan::allocation::NoAllocation;
use lamma_planning::proof::culprits::{Examination, Finding};
use lamma_protocol::message::Answer;

use crate::language::author::Author;
use crate::language::question::{Question, Reply};
use crate::language::reference::ReadTurn;
use crate::language::rule::{NoRule, RuleMeaning, RuleReading};
use crate::language::turn::TurnReading;

/// What a coordinator hands to a worker thread.
#[derive(Debug)]
pub enum Work {
    Ask(Question),
    Resume(Auction<'static>, Vec<Answer>),
    /// A standing team's call for bids on new missions.
    Enquire(Auction<'static, Result<Offers, Undispatchable>>, Vec<Answer>),
    /// A whole auction, whose bids the worker computes itself, so that no robot is held up.
    Alone(Box<Request>),
    /// A standing team's check whether a mission is possible, and what is in its way.
    Examine(Box<Examination>),
    /// The reading of a standing team's rule in English.
    ReadRule(RuleReading),
    /// The reading of an instruction to a standing team.
    ReadTurn(Box<TurnReading>),
}

/// What comes back from [`Work`].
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
    /// Does the work; `author` answers for the language model. A standing team's worker does the readings itself.
    pub fn run(self, author: &mut dyn Author, cancel: &AtomicBool) -> Done {
        self.run_without_model(cancel).unwrap_or_else(|question| Done::Replied(question.ask(author, cancel)))
    }

    /// Does the work, unless it is a question for the language model, which is given back.
    pub fn run_without_model(self, cancel: &AtomicBool) -> Result<Done, Box<Question>> {
        Ok(match self {
            Work::Ask(question) => return Err(Box::new(question)),
            Work::Resume(auction, bids) => Done::Resumed(auction.resume(bids)),
            Work::Enquire(auction, bids) => Done::Enquired(auction.resume(bids)),
            Work::Alone(request) => Done::Alone(plan_alone(*request, cancel)),
            Work::Examine(examination) => Done::Examined(examination.run(cancel)),
            Work::ReadRule(_) => Done::RuleRead(Err(NoRule::Unsupported)),
            Work::ReadTurn(_) => {
                Done::TurnRead(Understood::Failed("this team cannot interpret instructions".into()).into())
            }
        })
    }
}

impl Done {
    /// What the language model has answered, if it was asked to decompose.
    pub fn understood(&self) -> Option<&Understood> {
        match self {
            Done::Replied(Reply::Understood(interpreted)) => Some(&interpreted.understood),
            _ => None,
        }
    }
}
