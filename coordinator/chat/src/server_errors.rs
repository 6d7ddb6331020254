//! What the text of a server's error means. Servers share no codes for these cases, and each has its own words.

use serde_json::Value;

fn mentions(body: &str, phrases: &[&str]) -> bool {
    let body = body.to_ascii_lowercase();
    phrases.iter().any(|phrase| body.contains(phrase))
}

/// It speaks of the form that the answer was asked for in.
pub fn names_the_form(body: &str) -> bool {
    mentions(body, &["response_format", "schema", "json_object", "grammar", "structured"])
}

/// It refuses the upper bounds in a schema, or the size of the automaton that they make.
pub fn names_bounds(body: &str) -> bool {
    mentions(body, &["maxitems", "max_items", "maxlength", "max_length", "too many states", "too complex"])
}

/// It refuses a reasoning effort, which Ollama calls "think".
pub fn names_reasoning(body: &str) -> bool {
    mentions(body, &["think", "reasoning"])
}

/// It objects to greedy sampling, which is what a temperature of 0 asks for.
pub fn names_greedy_sampling(body: &str) -> bool {
    mentions(body, &["greedy"])
}

/// The context is full: no other form of answer helps.
pub fn is_too_long(body: &str) -> bool {
    mentions(
        body,
        &[
            "context_length_exceeded",
            "exceed_context_size",
            "context length",
            "context size",
            "context window",
        ],
    )
}

/// Requests that share a context have filled it. llama.cpp gives status 400 to a prompt that is too long by itself.
pub fn is_overloaded(status: u16, body: &str) -> bool {
    status >= 500 && is_too_long(body)
}

/// The answer's tokens were used up before it began, which OpenAI may report as a bad request.
pub fn is_out_of_tokens(body: &str) -> bool {
    mentions(body, &["output limit was reached"])
}

/// The service's moderation has rejected the prompt. Azure says `content_filter`, OpenAI's reasoning models say
/// `invalid_prompt`, and OpenRouter lists its reasons under a status that otherwise means a wrong key.
pub fn is_flagged(status: u16, error: &Value) -> bool {
    match status {
        400 => error["code"] == "content_filter" || error["code"] == "invalid_prompt",
        403 => error["metadata"]["reasons"].is_array(),
        _ => false,
    }
}
