//! The kinds of assumption that decisions rest on, and their stored form.
//!
//! A mission holds each assumption as a typed [`Note`]. Journals and released types, which include the answer of every
//! reader, hold it as one string. There, its kind is a tag before its text, and only this module converts between the
//! two forms. The tags are a file format, and never change.

use std::fmt::{self, Display};

use serde::{Deserialize, Serialize};

use crate::reading::answer::LEFT_OUT;

/// How a mission differs from its instruction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Assumption {
    /// A part of the instruction is ignored.
    LeftOut,
    /// Objects were chosen where the instruction leaves the choice open.
    OpenChoice,
    /// An action is forbidden as a whole, because of an effect that it may have.
    Widened,
    /// A restriction that the words may not mean.
    Guessed,
    /// Goals that the instruction only hints at.
    Hint,
    /// Objects that the instruction names are in no goal.
    Unused,
}

impl Assumption {
    const ALL: [Self; 6] =
        [Self::LeftOut, Self::OpenChoice, Self::Widened, Self::Guessed, Self::Hint, Self::Unused];

    fn tag(self) -> &'static str {
        match self {
            Self::LeftOut => LEFT_OUT,
            Self::OpenChoice => "the choice was left open: ",
            Self::Widened => "more is forbidden than was said: ",
            Self::Guessed => "this is a guess: ",
            Self::Hint => "the instruction is a hint: ",
            Self::Unused => "nothing is done with the ",
        }
    }

    /// An assumption of this kind.
    pub fn note(self, text: impl Into<String>) -> Note {
        Note { kind: Some(self), text: text.into() }
    }

    /// The stored form of an assumption of this kind.
    pub fn encode(self, text: impl Display) -> String {
        format!("{}{text}", self.tag())
    }

    /// The kind and the text of a stored assumption. None for a mere remark.
    pub fn decode(stored: &str) -> Option<(Self, &str)> {
        Self::ALL.into_iter().find_map(|kind| Some((kind, stored.strip_prefix(kind.tag())?)))
    }

    /// The kind of a stored assumption.
    pub fn of(stored: &str) -> Option<Self> {
        Self::decode(stored).map(|(kind, _)| kind)
    }

    /// Whether the mission may be narrower than its instruction, so that a proof about it is none about the instruction.
    pub fn narrows(self) -> bool {
        match self {
            Self::LeftOut | Self::Unused => false,
            Self::OpenChoice | Self::Widened | Self::Guessed | Self::Hint => true,
        }
    }
}

/// One assumption of a mission. It is displayed and serialised in its stored form.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
#[non_exhaustive]
pub struct Note {
    /// None for a mere remark, on which no decision rests.
    pub kind: Option<Assumption>,
    /// The text, without the tag of its kind.
    pub text: String,
}

impl Note {
    /// A note that only informs the user.
    pub fn remark(text: impl Into<String>) -> Self {
        Note { kind: None, text: text.into() }
    }

    /// The note as a line of a run's output.
    #[doc(hidden)]
    pub fn in_words(&self) -> String {
        match (self.kind, self.text.strip_suffix(" taken")) {
            (Some(Assumption::OpenChoice), Some(chosen)) => {
                format!("the instruction leaves a choice, and lamma chose {chosen}")
            }
            _ => format!("assumption: {self}"),
        }
    }

    /// See [`Assumption::narrows`].
    pub fn narrows(&self) -> bool {
        self.kind.is_some_and(Assumption::narrows)
    }

    /// Reads the assumptions of a released type.
    pub fn decode_all(stored: &[String]) -> Vec<Note> {
        stored.iter().cloned().map(Note::from).collect()
    }

    /// Writes the assumptions of a released type.
    pub fn encode_all(notes: &[Note]) -> Vec<String> {
        notes.iter().map(Note::to_string).collect()
    }
}

impl Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.kind.map_or("", Assumption::tag), self.text)
    }
}

impl From<String> for Note {
    fn from(stored: String) -> Self {
        match Assumption::decode(&stored) {
            Some((kind, text)) => kind.note(text),
            None => Note::remark(stored),
        }
    }
}

impl From<Note> for String {
    fn from(note: Note) -> Self {
        note.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn assumptions_in_released_journals_keep_their_kinds() {
        let released = [
            "this can be left out: x",
            "the choice was left open: x",
            "more is forbidden than was said: x",
            "this is a guess: x",
            "the instruction is a hint: x",
            "nothing is done with the x",
        ];
        assert_eq!(released.map(Assumption::decode), Assumption::ALL.map(|kind| Some((kind, "x"))));
        assert_eq!(Assumption::ALL.map(|kind| kind.encode("x")), released);
        assert_eq!(Assumption::of("\"this is a guess: x\" asks for nothing"), None);
    }

    #[test]
    fn notes_are_stored_as_tagged_strings() {
        let notes = vec![Assumption::Guessed.note("x"), Note::remark("y")];
        let stored = serde_json::json!(["this is a guess: x", "y"]);
        assert_eq!(serde_json::json!(notes), stored);
        assert_eq!(serde_json::from_value::<Vec<Note>>(stored).unwrap(), notes);
    }
}
