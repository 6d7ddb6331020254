//! The messages that send a faulty answer back to the model.

use std::fmt::{Display, Write};

use serde_json::{Value, json};

/// How the message with the errors begins.
pub const OPENING: &str = "This answer cannot be used:\n";

/// The error for an answer whose JSON does not have the requested structure.
pub fn wrong_format(why: impl Display) -> String {
    format!("the answer is not in the requested format: {why}")
}

/// The messages that send an answer back with what is wrong with it.
pub fn repair(answer: &str, errors: &[String]) -> Vec<Value> {
    let mut text = String::from(OPENING);
    for error in errors.iter().take(20) {
        let _ = writeln!(text, "- {error}");
    }
    text.push_str("Send the whole corrected JSON object and nothing else.");
    vec![
        json!({"role": "assistant", "content": shorten(answer, 8192)}),
        json!({"role": "user", "content": text}),
    ]
}

fn shorten(text: &str, limit: usize) -> &str {
    let end = text.char_indices().map(|(at, _)| at).find(|&at| at > limit).unwrap_or(text.len());
    &text[..end]
}
