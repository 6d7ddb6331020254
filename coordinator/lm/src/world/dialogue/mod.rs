//! What surrounds the reading of one instruction: the readings that a question offers, answers to it, and sentences that
//! refer to an earlier mission.
//!
//! A *reading* is a candidate [`Meaning`] of an instruction. This file defines [`Interpretation`], which the grammar
//! and chat models return to the coordinator.

pub mod answers;
pub mod correction;
pub mod follow_up;
mod phrases;
pub mod reader;
mod shortfalls;
pub mod turn;
mod vetting;

use crate::Note;

use super::meaning::MOST_READINGS;
use super::{Interpretation, Meaning, Step};
use crate::Clarification;

impl Interpretation {
    /// A question that offers these readings, without repetitions.
    pub(crate) fn offering(question: Clarification, readings: impl IntoIterator<Item = Meaning>) -> Self {
        let mut distinct: Vec<Meaning> = Vec::new();
        for reading in readings {
            if !distinct.iter().any(|known| known.is_same_mission(&reading)) {
                distinct.push(reading);
            }
            if distinct.len() == MOST_READINGS {
                break;
            }
        }
        Interpretation::Clarify(question, distinct)
    }

    /// A question that is not about particular words.
    pub(crate) fn asking(question: impl Into<String>, readings: Vec<Meaning>) -> Self {
        Self::offering(Clarification { question: question.into(), ..Clarification::default() }, readings)
    }

    /// Adds a remark about the language model itself, such as that it has failed.
    pub(crate) fn note(&mut self, note: String) {
        match self {
            Interpretation::Understood(meaning) => meaning.assumptions.insert(0, Note::remark(note)),
            Interpretation::Clarify(question, _) => question.not_understood.insert(0, note),
        }
    }
}

impl Meaning {
    /// Whether two meanings differ in their wording at most. `lasting` says whether a step's goal must still hold at
    /// the end, and `extent` how often the mission is carried out and how long its robots stay.
    pub(crate) fn is_same_mission(&self, other: &Meaning) -> bool {
        let is_same = |(a, b): (&Step, &Step)| {
            a.goal == b.goal
                && a.after == b.after
                && a.lasting == b.lasting
                && a.robots == b.robots
                && (a.deadline, a.earliest) == (b.deadline, b.earliest)
        };
        self.steps.len() == other.steps.len()
            && self.steps.iter().zip(&other.steps).all(is_same)
            && self.forbidden == other.forbidden
            && self.invariants == other.invariants
            && self.extent == other.extent
    }
}
