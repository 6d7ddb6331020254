//! The built-in reader of other worlds.

use super::Ranked;
use super::answers::{completions, split};
use crate::internal::{Heard, read};
use crate::world::{Meaning, WorldRequest};

/// Reads an instruction, with the answers to questions about it.
pub fn rank(request: &WorldRequest<'_>) -> Ranked {
    let (instruction, answers) = split(request.instruction);
    let Some(last) = answers.last() else { return rank_alone(request) };
    let is_named = |text: &str| !request.vocabulary.objects_named(request.facts, text).is_empty();
    for group in completions(request.instruction, &is_named) {
        let readings = group.iter().filter_map(|text| understood(request, text)).collect();
        match Ranked::asking(format!("Where does \"{last}\" belong?"), readings) {
            Ranked::Clarify(_, readings) if readings.is_empty() => {}
            Ranked::Clarify(_, mut readings) if readings.len() == 1 || request.assume => {
                return Ranked::Understood(readings.remove(0));
            }
            question => return question,
        }
    }
    // A long answer is taken for a new instruction, and a short one for a part that has not helped.
    let is_new = 2 * last.len() > instruction.len();
    let mut ranked = rank(&WorldRequest { instruction: if is_new { last } else { instruction }, ..*request });
    if !is_new {
        ranked.note(format!("\"{last}\" does not complete the instruction"));
    }
    ranked
}

fn rank_alone(request: &WorldRequest<'_>) -> Ranked {
    match read(request) {
        Heard::Sure(mission) => Ranked::Understood(mission),
        Heard::Unsure(question) => Ranked::offering(question.clarification, question.readings),
    }
}

/// The meaning of another text, if the grammar is sure of it.
pub fn understood(request: &WorldRequest<'_>, text: &str) -> Option<Meaning> {
    match read(&WorldRequest { instruction: text, assume: false, ..*request }) {
        Heard::Sure(mission) => Some(mission),
        Heard::Unsure(_) => None,
    }
}

/// Whether a text only forbids, and so could be a standing rule.
pub fn is_prohibition(request: &WorldRequest<'_>, text: &str) -> bool {
    let vocabulary = request.vocabulary.clone().for_rule();
    understood(&WorldRequest { vocabulary: &vocabulary, ..*request }, text)
        .is_some_and(|it| it.steps.is_empty())
}
