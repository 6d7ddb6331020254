//! The matcher's readings as utterances.

use std::collections::BTreeSet;

use lamma_pddl::ast::GroundAtom;

use super::utterance::{Earlier, Heard, Question, Utterance};
use super::{Interpretation, Meaning, Vocabulary, WorldRequest, matcher};

/// Reads an instruction.
pub fn read(request: &WorldRequest<'_>, _earlier: Option<&Earlier>) -> Heard {
    match matcher::interpret(request) {
        Interpretation::Understood(mission) => Heard::Sure(Utterance { mission, ..Utterance::default() }),
        Interpretation::Clarify(clarification) => {
            Heard::Unsure(Question { clarification, ..Question::default() })
        }
    }
}

/// Reads the answer to a question about an instruction.
pub fn read_answer(request: &WorldRequest<'_>, answer: &str, earlier: Option<&Earlier>) -> Heard {
    match read(&WorldRequest { instruction: answer, ..*request }, earlier) {
        Heard::Unsure(_) => {
            let completed = format!("{} {answer}", request.instruction);
            read(&WorldRequest { instruction: &completed, ..*request }, earlier)
        }
        sure => sure,
    }
}

/// The mission in words.
pub fn read_back(mission: &Meaning, _vocabulary: &Vocabulary, _facts: &BTreeSet<GroundAtom>) -> String {
    let goals = mission.steps.iter().map(|step| format!("Make `{}` hold.", step.goal));
    goals.collect::<Vec<_>>().join(" ")
}
