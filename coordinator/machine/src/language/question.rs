//! What a coordinator asks of whoever owns the language model. It may wait for a network.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_pddl::ast::GroundAtom;
use lamma_planning::mission::reading::Choice;

use super::author::Author;
use super::confirmation::Confirmation;
use super::interpreted::Interpreted;
use crate::baselines::combiner::{Combination, Plans};
use crate::baselines::written::{NotWritten, WriteInput, WrittenPlan};

#[derive(Debug)]
pub enum Question {
    /// What the instruction means where these facts hold. A reading that has to be confirmed becomes the
    /// mission only by a choice.
    Understand { facts: BTreeSet<GroundAtom>, choice: Option<Choice>, confirmation: Confirmation },
    /// The same, after a planner has proved that what was understood is out of reach.
    UnderstandAnew { facts: BTreeSet<GroundAtom>, why: String },
    /// Which of the robots' plans waits for which. A repair comes with its cause.
    Combine(Box<Plans>, Option<String>),
    /// A plan of the model's own.
    Write(Box<WriteInput>),
}

#[derive(Debug)]
pub enum Reply {
    Understood(Box<Interpreted>),
    Combined(Result<Box<Combination>, String>),
    Written(Result<Box<WrittenPlan>, NotWritten>),
}

impl Question {
    /// What has happened, if it is asked for a repair.
    pub fn cause(&self) -> Option<&str> {
        match self {
            Question::Combine(_, why) => why.as_deref(),
            Question::Write(input) => input.why.as_deref(),
            Question::Understand { .. } | Question::UnderstandAnew { .. } => None,
        }
    }

    pub(crate) fn ask(self, author: &mut dyn Author, cancel: &AtomicBool) -> Reply {
        match self {
            Question::Understand { facts, choice, confirmation } => {
                let read = author.interpret(facts, None, cancel);
                let stand_in = read.stand_in.clone();
                let read = read.unconfirmed(confirmation);
                Reply::Understood(Box::new(Interpreted { stand_in, ..read.choose(choice.as_ref()) }))
            }
            Question::UnderstandAnew { facts, why } => {
                Reply::Understood(Box::new(author.interpret(facts, Some(&why), cancel)))
            }
            Question::Combine(plans, _) => Reply::Combined(
                plans.as_told(|plans, check| author.order(plans, check, cancel)).map(Box::new),
            ),
            Question::Write(input) => {
                Reply::Written(input.run(|input, check| author.write(input, check, cancel)).map(Box::new))
            }
        }
    }
}

/// What a model is told of a mission that has become impossible.
pub fn objection(read_back: Option<&str>, why: &str) -> String {
    let mission = read_back.map(|text| format!(" (\"{text}\")")).unwrap_or_default();
    format!(
        "the mission{mission} has become impossible during execution: {why}. If the instruction has another \
         reading, answer with that reading; otherwise, repeat your answer."
    )
}
