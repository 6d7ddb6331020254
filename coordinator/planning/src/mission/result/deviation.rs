//! The ways in which a run has not gone as it was asked for.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The kind of a [`Deviation`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DeviationCode {
    /// The built-in model or the coordinator did what a chat model was to do.
    ModelReplaced,
    /// A limit on the clock ended a search, or the run.
    CutShort,
    /// A process was lost or restarted, and no injected fault explains it.
    MemberLost,
    /// A user's allocator, planner or chat model crashed, hung or answered nonsense.
    MethodFailed,
    /// The host lacked disk, memory or another resource.
    Host,
    /// The team waited for steps that did not concern it, or a failed step took no time.
    TeamWaited,
    /// An answer from a cassette was recorded for another prompt.
    PromptChanged,
    /// An answer from a cassette was used despite an objection, to which the cassette has no reply.
    ObjectionWaived,
    /// A fault followed the wall clock, so the run's logical times do not show its cost.
    WallClockFault,
    /// A chat model's server refused a parameter that the user had set, so it was omitted.
    ParameterRefused,
}

impl DeviationCode {
    /// What it says of a run, as a clause.
    pub fn meaning(self) -> &'static str {
        match self {
            Self::ModelReplaced => "the built-in model or the coordinator was used in place of a chat model",
            Self::CutShort => "a search or the run was cut short by a time limit",
            Self::MemberLost => "a process was lost, and no injected fault explains the loss",
            Self::MethodFailed => {
                "an allocator, planner or chat model crashed, hung or gave an invalid answer"
            }
            Self::PromptChanged => "an answer from a cassette was recorded for a different prompt",
            Self::ObjectionWaived => "an answer from a cassette was used despite an objection",
            Self::WallClockFault => "a fault followed the wall clock, and has no cost in logical time",
            Self::ParameterRefused => "a chat model's server refused a parameter, which was omitted",
            Self::Host => "the host ran out of disk space, memory or another resource",
            Self::TeamWaited => {
                "the whole team waited after an arrival or a fault, or a step failed instantly"
            }
        }
    }
}

impl fmt::Display for DeviationCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

/// How a member was lost, with its name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MemberLoss {
    /// Its process has ended, or was stopped.
    Process(String),
    /// It has not answered, which may be due to a link or to another member.
    Silence(String),
}

/// Something that has happened in a run although nobody asked for it, and that may have changed the result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deviation {
    /// Its kind.
    pub code: DeviationCode,
    /// What has happened, for people.
    pub text: String,
    /// Set until the launcher has compared it with the injected faults, of which the coordinator knows nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loss: Option<MemberLoss>,
}

impl Deviation {
    pub fn new(code: DeviationCode, text: impl Into<String>) -> Self {
        Deviation { code, text: text.into(), loss: None }
    }

    /// A loss that an injected fault may yet explain.
    pub fn of_loss(loss: MemberLoss, text: impl Into<String>) -> Self {
        Deviation { loss: Some(loss), ..Deviation::new(DeviationCode::MemberLost, text) }
    }

    /// Whether it is the host's doing rather than the method's, so that the run is no result of an experiment.
    pub fn is_external(&self) -> bool {
        matches!(self.code, DeviationCode::MemberLost | DeviationCode::Host)
    }
}

impl fmt::Display for Deviation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.code, self.text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_and_json_have_the_same_code() {
        let deviation = Deviation::new(DeviationCode::CutShort, "late");
        assert_eq!(deviation.to_string(), "cut-short: late");
        assert_eq!(serde_json::to_string(&deviation).unwrap(), r#"{"code":"cut-short","text":"late"}"#);
    }
}
