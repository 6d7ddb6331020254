//! The versions of a chat model's answers.

/// How an answer is read and checked, from the oldest to the newest. An answer from an earlier release's cassette is
/// read as that release read it, since the cassette has no reply to an objection that was not raised then.
///
/// No request depends on the format, and rewording a prompt needs no new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Format {
    /// The facts of all parts are merged by type.
    V3,
    /// Parts keep their order, and an incomplete answer is only offered.
    V4,
    /// Incomplete answers are sent back.
    V5,
    /// A plan that waits for itself is no error.
    V6,
    /// Answers are short goals or commands, and the built-in model is the second reader.
    V7,
    /// The checks depend on the profile of the model.
    Current,
}
