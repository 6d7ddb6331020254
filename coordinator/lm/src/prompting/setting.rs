//! What a run changes in a chat model after it is made.

use crate::prompting::transcript::Observer;

/// A change of how a chat model is asked. The built-in model ignores it.
#[derive(Clone)]
pub enum Setting {
    /// This observer too is told of each prompt and answer.
    Observer(Observer),
    /// The model is not told the robots' domains: their skills, their payloads and the preconditions of their actions.
    WithoutDomains,
    /// The user has set no limit on an answer, so a model whose thoughts use up the default gets more tokens.
    LongerAnswers,
    /// The sampling temperature.
    Temperature(f64),
    /// The model is being scored, so the built-in model's readings count neither for nor against its own.
    WithoutSecondReader,
    /// A plan for a whole instruction is written in SMART-LLM's three stages.
    SmartLlm,
}
