//! Completes any model's reading of an instruction with its *extent*: how often the mission is done, and how
//! long its robots stay. Words of that kind which cannot be honoured are *shortfalls*, and the user is told
//! of them. The coordinator calls [`Interpretation::extended`] on a model's result.

use super::Interpretation;
use super::answers::split;
use super::reader::understood;
use crate::Clarification;
use crate::Note;
use crate::reading::assumption::Assumption;
use crate::world::built_in::grammar::extent::{Shortfalls, extend};
use crate::world::{Meaning, WorldRequest};

impl Interpretation {
    /// Gives each meaning its extent, and lists the shortfalls among its assumptions. A meaning with a
    /// shortfall that needs the user's consent becomes a question that offers it, and so does one that fails
    /// the checks of `vetting.rs`.
    #[must_use]
    pub fn extended(self, request: &WorldRequest<'_>) -> Interpretation {
        let (_, answers) = split(request.instruction);
        // An answer that is a new instruction takes the words before it back.
        let new = answers.last().copied().filter(|answer| understood(request, answer).is_some());
        let request = &WorldRequest { instruction: new.unwrap_or(request.instruction), ..*request };
        match self.vetted(request) {
            Interpretation::Understood(mut meaning) => {
                let gaps = note(&mut meaning, request);
                if gaps.is_empty() || request.assume {
                    return Interpretation::Understood(meaning);
                }
                let question = format!("I cannot act on {}. What should be done?", gaps.join("; "));
                let asked = Clarification { question, not_understood: gaps, ..Clarification::default() };
                Interpretation::Clarify(asked, vec![meaning])
            }
            Interpretation::Clarify(question, mut readings) => {
                for reading in &mut readings {
                    note(reading, request);
                }
                Interpretation::Clarify(question, readings)
            }
        }
    }
}

/// Adds the extent and the shortfalls that a meaning does not list yet, and gives those that need the user's consent.
fn note(meaning: &mut Meaning, request: &WorldRequest<'_>) -> Vec<String> {
    let Shortfalls { mut gaps, notes } = extend(request, meaning);
    meaning.extent.drop_single_turn();
    gaps.retain(|gap| !meaning.assumptions.iter().any(|known| known.text.ends_with(gap)));
    meaning.assumptions.extend(
        gaps.iter().map(|gap| Assumption::LeftOut.note(gap)).chain(notes.into_iter().map(Note::remark)),
    );
    gaps
}
