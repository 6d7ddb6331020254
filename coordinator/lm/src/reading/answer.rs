//! What a language model answers to an instruction in the household, once it has been checked against the
//! scene: sub-tasks, a question or an error.

pub use lamma_chat::error::LmError;
use lamma_domains::goal::GoalEntry;
use serde::{Deserialize, Serialize};

use super::assumption::Note;
use super::restrictions::{Ban, Restrictions};
use super::risk::Risk;

/// The longest instruction that is read without a chat model, in bytes.
const LONGEST_INSTRUCTION: usize = 16 * 1024;

/// The refusal of an instruction that is too long to be read in full.
pub(crate) fn too_long(said: &str) -> Option<Clarification> {
    (said.len() > LONGEST_INSTRUCTION).then(|| Clarification {
question: format!(
            "The instruction is too long: it has {} bytes, and the limit is {LONGEST_INSTRUCTION}. What should be done \
             first? Submit the rest in separate runs.", said.len()),
not_understood: vec![said.chars().take(200).chain(" …".chars()).collect()],
..Clarification::default()
})
}

/// One sub-task.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Subtask {
    /// `s1`, `s2`, …
    pub id: String,
    /// The part of the instruction it stands for, in words.
    pub text: String,
    /// What holds when it is done.
    pub goal: Vec<GoalEntry>,
    /// Sub-tasks that must be done before it starts.
    #[serde(default)]
    pub after: Vec<String>,
    /// Robots the model would give it to; advice only.
    #[serde(default)]
    pub robots: Vec<String>,
    /// False when a later sub-task undoes it ("open the blinds, then close them"): its goal is reached on
    /// the way but is not part of the final goal.
    #[serde(default = "yes")]
    pub lasting: bool,
    /// Words of the instruction that speak of it, where they are known.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub words: Vec<String>,
}

fn yes() -> bool {
    true
}

/// A reading of the instruction.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Decomposition {
    /// In the order of the instruction.
    pub subtasks: Vec<Subtask>,
    /// What was taken for granted.
    #[serde(default)]
    pub assumptions: Vec<Note>,
    /// From 0 to 1.
    #[serde(default)]
    pub confidence: f64,
    /// What must not be done on the way.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bans: Vec<Ban>,
    #[serde(skip)]
    pub restrictions: Restrictions,
    #[serde(skip)]
    pub provenance: Provenance,
}

/// Why no reading is good enough to act on.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Clarification {
    /// One question for the person.
    pub question: String,
    /// What was understood.
    pub understood: Vec<String>,
    /// What was not understood.
    pub not_understood: Vec<String>,
    /// Up to three readings, best first.
    pub readings: Vec<Decomposition>,
}

/// An answer.
#[derive(Clone, Debug, PartialEq)]
pub enum Answer {
    /// Act on this.
    Understood(Decomposition),
    /// Ask first.
    Clarify(Clarification),
}

impl Answer {
    /// The reading that is understood, or else those that are offered.
    pub fn readings(&self) -> &[Decomposition] {
        match self {
            Answer::Understood(reading) => std::slice::from_ref(reading),
            Answer::Clarify(question) => &question.readings,
        }
    }

    pub(crate) fn readings_mut(&mut self) -> &mut [Decomposition] {
        match self {
            Answer::Understood(reading) => std::slice::from_mut(reading),
            Answer::Clarify(question) => &mut question.readings,
        }
    }
}

/// How a reading was made.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Provenance {
    /// The instruction names none of the goals, and the built-in model has inferred them.
    pub is_inferred: bool,
    /// The signs of a misreading, if the built-in model's network has read the instruction.
    pub risk: Option<Risk>,
    /// The goals are those of a situation in the user's lexicon.
    pub is_defined: bool,
    /// Every word was read by the grammar or as a plain command, and none by the network.
    pub is_parsed: bool,
    /// A chat model is scored alone, so its doubtful goals are carried out and counted.
    pub is_scored: bool,
    /// The instruction without its restrictions, as the built-in model has corrected and reworded it.
    pub wording: Option<String>,
    /// What a chat model says leads to no goal.
    pub unused: Vec<String>,
    /// The grammar has added a restriction that a chat model's answer lacks.
    pub is_completed_by_grammar: bool,
}
