//! One prompt with its answer, as an observer is told of it.

use serde_json::Value;

/// One prompt to a chat model, and what came of it.
#[derive(Clone, Debug)]
pub struct Exchange<'a> {
    /// The model's name at its server.
    pub model: &'a str,
    /// The name of the answer's schema, such as `parts`.
    pub prompt: &'static str,
    /// The prompt's messages, each with its `role` and `content`.
    pub messages: &'a [Value],
    /// The schema as it was sent, unless the server takes none.
    pub schema: Option<String>,
    /// The answer's text; partial if it was cut off, and empty if none came.
    pub answer: &'a str,
    /// What became of the answer.
    pub verdict: Verdict<'a>,
    /// Why the server may have cut the prompt, or that the answer is to another prompt.
    pub warning: Option<&'a str>,
    /// The answer is from a cassette, which has another prompt for this question.
    pub is_prompt_changed: bool,
    /// The parameters that the user has set, and that were omitted because the server refuses them.
    pub omitted: Vec<&'static str>,
}

/// What became of an answer.
#[derive(Clone, Copy, Debug)]
pub enum Verdict<'a> {
    /// It is used.
    Accepted,
    /// It goes back to the model with these objections.
    SentBack(&'a [String]),
    /// It has these objections, and no tries are left.
    Rejected(&'a [String]),
    /// It is used despite these objections, to which its cassette has no reply.
    Unrepaired(&'a [String]),
    /// It ended too early, for this reason.
    CutOff(&'a str),
    /// The model or the service's filter has refused the prompt.
    Refused,
    /// No answer came, since the server had too many requests at once.
    Overloaded(&'a str),
    /// No answer came, for this reason.
    Failed(&'a str),
}
