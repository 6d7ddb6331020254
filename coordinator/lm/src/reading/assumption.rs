//! The kinds of assumption that decisions rest on, and their stored form.
//!
//! Files hold a [`Note`] as one string, with its kind as a tag before its text. The tags are a file format, and never change.

use std::fmt::{self, Display};

use serde::{Deserialize, Serialize};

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
            Self::LeftOut => "this can be left out: ",
            Self::OpenChoice => "the choice was left open: ",
            Self::Widened => "more is forbidden than was said: ",
            Self::Guessed => "this is a guess: ",
            Self::Hint => "the instruction is a hint: ",
            Self::Unused => "nothing is done with the ",
        }
    }

    /// An assumption of this kind.
    pub fn note(self, text: impl Display) -> Note {
        Note { kind: Some(self), text: text.to_string() }
    }

    /// Whether the mission may be narrower than its instruction, so that a proof about it is none about the instruction.
    pub(crate) fn narrows(self) -> bool {
        match self {
            Self::LeftOut | Self::Unused => false,
            Self::OpenChoice | Self::Widened | Self::Guessed | Self::Hint => true,
        }
    }
}

/// One assumption of a mission. It is displayed and serialised in its stored form.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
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
}

impl Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.kind.map_or("", Assumption::tag), self.text)
    }
}

impl From<String> for Note {
    fn from(stored: String) -> Self {
        let tagged =
            Assumption::ALL.into_iter().find_map(|kind| Some(kind.note(stored.strip_prefix(kind.tag())?)));
        tagged.unwrap_or_else(|| Note::remark(stored))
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
    fn assumptions_in_stored_journals_keep_their_kinds() {
        let stored = [
            "this can be left out: x",
            "the choice was left open: x",
            "more is forbidden than was said: x",
            "this is a guess: x",
            "the instruction is a hint: x",
            "nothing is done with the x",
        ];
        let notes = Assumption::ALL.map(|kind| kind.note("x"));
        assert_eq!(stored.map(|text| Note::from(text.to_owned())), notes);
        assert_eq!(notes.map(String::from), stored);
        assert_eq!(Note::from("\"this is a guess: x\" asks for nothing".to_owned()).kind, None);
    }

    #[test]
    fn notes_are_stored_as_tagged_strings() {
        let notes = vec![Assumption::Guessed.note("x"), Note::remark("y")];
        let stored = serde_json::json!(["this is a guess: x", "y"]);
        assert_eq!(serde_json::json!(notes), stored);
        assert_eq!(serde_json::from_value::<Vec<Note>>(stored).unwrap(), notes);
    }
}
