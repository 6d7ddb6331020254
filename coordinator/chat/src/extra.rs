//! Fields that the user adds to each request, for what only some servers know.

use std::str::FromStr;

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::secret::secret_field;

/// The fields on which the client's checks, budgets and cassettes rely, each with the option that sets it.
const RESERVED: [(&str, Option<&str>); 7] = [
    ("model", Some("--lm-model")),
    ("messages", Some("--lm-prompts")),
    ("temperature", Some("--lm-temperature")),
    ("seed", Some("--seed")),
    ("max_tokens", Some("--lm-max-tokens")),
    ("max_completion_tokens", Some("--lm-max-tokens")),
    ("response_format", None),
];

/// The fields that the client adds to some requests only.
const OCCASIONAL: [&str; 3] = ["reasoning_effort", "logprobs", "top_logprobs"];

/// Additional fields of a chat request. They are parsed from a JSON object.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Extra(Map<String, Value>);

impl Extra {
    /// The fields of a recorded request that the client does not send by itself.
    pub fn of_request(request: &Value) -> Extra {
        let mut fields = request.as_object().cloned().unwrap_or_default();
        fields.retain(|name, value| {
            let is_own = RESERVED.iter().any(|(own, _)| own == name) || OCCASIONAL.contains(&name.as_str());
            // The client states this default if a server insists on it.
            !(is_own || name == "top_p" && value.as_f64() == Some(1.0))
        });
        Extra(fields)
    }

    pub(crate) fn add_to(&self, body: &mut Value) {
        for (name, value) in &self.0 {
            body[name] = value.clone();
        }
    }
}

impl FromStr for Extra {
    type Err = String;

    fn from_str(text: &str) -> Result<Extra, String> {
        let fields: Map<String, Value> = serde_json::from_str(text)
            .map_err(|error| format!(r#"expected a JSON object, such as '{{"top_p": 0.9}}' ({error})"#))?;
        if let Some(name) = fields.iter().find_map(|(name, value)| secret_field(name, value)) {
            return Err(format!(
                "`{}` holds a key or password, which would be stored in run folders, reports and cassettes: put the key \
                 in OPENAI_API_KEY, or in the server's own configuration",
                name.escape_debug()
            ));
        }
        for (name, option) in RESERVED {
            if fields.contains_key(name) {
                let cure = option.map_or("remove it".to_owned(), |option| format!("use {option}"));
                return Err(format!("lamma sets `{name}` itself: {cure}"));
            }
        }
        if fields.get("stream").is_some_and(|stream| *stream != false) {
            return Err("lamma does not read streamed answers: remove `stream`".into());
        }
        Ok(Extra(fields))
    }
}
