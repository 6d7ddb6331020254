//! One call of a tool: its arguments, why it may be refused, and the bounds of its answer.

use lamma_team::error::Failure;
use lamma_team::standing::{ClientError, Rejection};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

/// A longer list is cut. Tools with long lists give them in pages of this size.
pub const MAX_ITEMS: usize = 100;
const MAX_CHARS: usize = 1_000;

pub struct Call<'a> {
    pub arguments: Map<String, Value>,
    /// Whether the client has withdrawn the call, or has gone.
    pub is_cancelled: &'a dyn Fn() -> bool,
}

impl Call<'_> {
    pub(crate) fn parse<T: DeserializeOwned>(&self) -> Result<T, Refusal> {
        let arguments = serde_json::from_value(self.arguments.clone().into());
        Ok(arguments.map_err(|error| Rejection::BadRequest(error.to_string()))?)
    }
}

/// Why a tool has no answer.
#[derive(Debug, thiserror::Error)]
pub enum Refusal {
    #[error(transparent)]
    Rejected(#[from] Rejection),
    #[error(transparent)]
    Team(#[from] ClientError),
    #[error(transparent)]
    Failed(#[from] Failure),
    #[error("this server has no standing team: start it with `lamma mcp --run RUN`")]
    NoTeam,
    #[error("{0} calls are already in progress: wait for one to finish, then try again")]
    Busy(usize),
    #[error("the call was cancelled")]
    Cancelled,
}

impl Refusal {
    /// A model has tools where a person has commands.
    pub(crate) fn in_words(&self) -> String {
        cut(&self.to_string().replace("`lamma status`", "the tool `status`"))
    }
}

fn cut(text: &str) -> String {
    match text.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{}… ({} more characters)", &text[..end], text[end..].chars().count()),
        None => text.into(),
    }
}

/// The first items, and a last one that counts the others.
pub fn first(mut items: Vec<Value>, most: usize) -> Vec<Value> {
    if items.len() > most {
        let others = items.split_off(most).len();
        items.push(format!("… and {others} more").into());
    }
    items
}

/// Adds a page of a list to an answer, with the offset of the next one if there is one.
pub fn add_page(answer: &mut Value, key: &str, items: Vec<String>, offset: usize) {
    let end = offset.saturating_add(MAX_ITEMS);
    if end < items.len() {
        answer["next_offset"] = end.into();
    }
    answer[key] = items.into_iter().skip(offset).take(MAX_ITEMS).collect();
}

/// Without keys that are null or empty, and with long texts and lists cut: a model pays for every word.
pub fn compact(value: Value) -> Value {
    let says_something =
        |value: &Value| !value.is_null() && value.as_array().is_none_or(|items| !items.is_empty());
    match value {
        Value::String(text) => cut(&text).into(),
        Value::Array(items) => first(items, MAX_ITEMS).into_iter().map(compact).collect(),
        Value::Object(keys) => {
            let kept = keys.into_iter().filter(|(_, value)| says_something(value));
            Value::Object(kept.map(|(key, value)| (key, compact(value))).collect())
        }
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn what_is_cut_is_counted() {
        let answer =
            compact(json!({"none": null, "empty": [], "text": "é".repeat(1_003), "list": vec![1; 105]}));
        assert_eq!(answer.as_object().unwrap().len(), 2);
        assert!(answer["text"].as_str().unwrap().ends_with("é… (3 more characters)"));
        assert_eq!((&answer["list"][99], &answer["list"][100]), (&json!(1), &json!("… and 5 more")));
    }
}
