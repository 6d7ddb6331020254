//! The built-in reader of other worlds.

use super::Interpretation;
use super::answers::{completions, split};
use crate::world::built_in::grammar::Question;
use crate::world::built_in::proposer::{Proposal, propose};
use crate::world::{Meaning, WorldRequest};
use crate::{Heard, read};

/// Reads an instruction, with the answers to questions about it.
pub fn interpret(request: &WorldRequest<'_>) -> Interpretation {
    let (instruction, answers) = split(request.instruction);
    let Some(last) = answers.last() else { return interpret_alone(request) };
    let is_named = |text: &str| !request.vocabulary.objects_named(request.facts, text).is_empty();
    for group in completions(request.instruction, &is_named) {
        let readings = group.iter().filter_map(|text| understood(request, text)).collect();
        match Interpretation::asking(format!("Where does \"{last}\" belong?"), readings) {
            Interpretation::Clarify(_, readings) if readings.is_empty() => {}
            Interpretation::Clarify(_, mut readings) if readings.len() == 1 || request.assume => {
                return Interpretation::Understood(readings.remove(0));
            }
            question => return question,
        }
    }
    // A long answer is taken for a new instruction, and a short one for a part that has not helped.
    let is_new = 2 * last.len() > instruction.len();
    let mut interpretation =
        interpret(&WorldRequest { instruction: if is_new { last } else { instruction }, ..*request });
    if !is_new {
        interpretation.note(format!("the answer \"{last}\" is not enough to complete the instruction"));
    }
    interpretation
}

fn interpret_alone(request: &WorldRequest<'_>) -> Interpretation {
    match read(request) {
        Heard::Sure(mission) => Interpretation::Understood(mission),
        Heard::Unsure(question) => with_proposals(request, question),
    }
}

/// The grammar's question, in which its own readings and those of the trained model take turns.
fn with_proposals(request: &WorldRequest<'_>, question: Question) -> Interpretation {
    let Question { clarification: question, readings: own, is_no_command, stand_ins, .. } = question;
    if is_no_command || request.vocabulary.is_for_rule {
        return Interpretation::offering(question, own);
    }
    let mut proposals = propose(request, &|text| understood(request, text).filter(|it| stand_ins.admit(it)));
    if request.assume && proposals.first().is_some_and(Proposal::may_be_assumed) {
        return Interpretation::Understood(proposals.remove(0).meaning);
    }
    let ranks = own.into_iter().enumerate().chain(proposals.into_iter().map(|it| it.meaning).enumerate());
    let mut readings = Vec::from_iter(ranks);
    readings.sort_by_key(|(rank, _)| *rank);
    Interpretation::offering(question, readings.into_iter().map(|(_, reading)| reading))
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
