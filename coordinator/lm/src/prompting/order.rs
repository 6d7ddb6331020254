//! The order in which a model writes the keys of its answers.

use serde_json::Value;

/// The keys of answers, in the order in which they are written. Other keys follow: numbers first, then the
/// rest by the alphabet.
pub const KEYS: [&str; 36] = [
    "parts",
    "put",
    "make",
    "in",
    "be",
    "many",
    "reasoning",
    "outline",
    "steps",
    "at",
    "robot",
    "action",
    "predicate",
    "args",
    "subtasks",
    "id",
    "text",
    "then",
    "goal",
    "never",
    "skill",
    "object",
    "item",
    "contains",
    "is",
    "all",
    "same",
    "after",
    "robots",
    "facts",
    "lasting",
    "assumptions",
    "bans",
    "confidence",
    "question",
    "type",
];

/// JSON text with its keys in that order.
pub fn text(value: &Value) -> String {
    lamma_chat::order::text(value, &KEYS)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn known_keys_come_in_the_order_in_which_they_are_written() {
        let sent = text(&json!({"after": 0, "2": 0, "then": 0, "text": 0}));
        let keys = Vec::from_iter(sent.split('"').skip(1).step_by(2));
        assert_eq!(keys, ["text", "then", "after", "2"]);
    }
}
