//! What a coordinator asks of whoever owns the language model. It may wait for a network.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_pddl::ast::GroundAtom;

use super::author::Author;
use crate::baselines::combiner::{Combination, Plans};
use crate::baselines::written::{NotWritten, WriteInput, WrittenPlan};
use crate::mission::understand::Understood;

#[derive(Debug)]
pub(crate) enum Question {
    /// What the instruction means where these facts hold.
    Understand { facts: BTreeSet<GroundAtom> },
    /// The same, after a planner has proved that what was understood is out of reach.
    UnderstandAnew { facts: BTreeSet<GroundAtom>, why: String },
    /// Which of the robots' plans waits for which.
    Combine(Box<Plans>),
    /// A plan of the model's own.
    Write(Box<WriteInput>),
}

#[derive(Debug)]
pub(crate) enum Reply {
    Understood(Box<Understood>),
    Combined(Result<Box<Combination>, String>),
    Written(Result<Box<WrittenPlan>, NotWritten>),
}

impl Question {
    pub fn ask(self, author: &mut dyn Author, cancel: &AtomicBool) -> Reply {
        match self {
            Question::Understand { facts } => Reply::Understood(Box::new(author.understand(facts, cancel))),
            Question::UnderstandAnew { facts, why } => {
                Reply::Understood(Box::new(author.understand_anew(facts, &why, cancel)))
            }
            Question::Combine(plans) => Reply::Combined(
                plans.as_told(|plans, check| author.order(plans, check, cancel)).map(Box::new),
            ),
            Question::Write(input) => {
                Reply::Written(input.run(|input, check| author.write(input, check, cancel)).map(Box::new))
            }
        }
    }
}
