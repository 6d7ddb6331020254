//! Which readings of an instruction are only offered, until the user accepts them.
//!
//! No check finds a reading that is plausible but wrong, and what a real robot has done cannot be taken back. So
//! executors get no step for a reading that rests on a trained model, a chat model or an assumption.

use std::fmt::Display;

/// The question about a reading that the user has to confirm.
pub(crate) const CONFIRMATION: &str = "Should this be done?";

/// The readings that are confirmed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Confirmation {
    Never,
    /// All but those of which the grammar has read every word, and which assume nothing.
    Guesses,
    Always,
}

impl Confirmation {
    /// `wish` is what the user has said, if anything.
    pub fn of(wish: Option<bool>, has_executors: bool) -> Self {
        match wish {
            Some(true) => Confirmation::Always,
            None if has_executors => Confirmation::Guesses,
            Some(false) | None => Confirmation::Never,
        }
    }

    /// What the user is asked about a reading; `None` if it is acted on. `is_parsed`: the grammar has read every word.
    pub(crate) fn question(self, is_parsed: bool, assumptions: &[impl Display]) -> Option<String> {
        let guess = match self {
            Confirmation::Never => return None,
            Confirmation::Always => return Some(CONFIRMATION.to_owned()),
            Confirmation::Guesses if !assumptions.is_empty() => {
                let listed = Vec::from_iter(assumptions.iter().map(ToString::to_string)).join("; ");
                format!("rests on assumptions ({listed})")
            }
            Confirmation::Guesses if !is_parsed => {
                "is a guess, since the grammar alone did not make it".into()
            }
            Confirmation::Guesses => return None,
        };
        Some(format!(
            "Executors would act on this reading, which {guess}. {CONFIRMATION} To skip this question, pass \
             --no-confirm (`confirm: false` in a request)."
        ))
    }
}
