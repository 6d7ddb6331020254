//! What an endpoint can do, found out by one short question that goes the way of all others.

use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use lamma_chat::client::{Deadline, Form, Said};
use lamma_chat::question::Subject;
use serde_json::{Value, json};

use crate::models::spec::{Options, chat, http, prompts};
use crate::prompting::query::Query;
use crate::{LanguageModel, LmError};

/// Only the schema has this word: a model that says it was held to the schema, or shown it.
const WORD: &str = "quince";

/// What a server does with the schema of an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Schemas {
    /// The answer follows it.
    Followed,
    /// It is taken, and the answer is as without it.
    Ignored,
    /// It is refused.
    Refused,
}

/// What was found.
#[derive(Clone, Debug)]
pub struct Abilities {
    /// See [`Schemas`].
    pub schemas: Schemas,
    /// Parameters that it refuses, such as `seed`.
    pub refused: Vec<&'static str>,
    /// Whether it says how many tokens were used.
    pub counts_tokens: bool,
    /// How long the answer took.
    pub took: Duration,
}

/// Asks the model that the options name, and waits so long at most.
pub fn probe(options: &Options, patience: Duration) -> Result<Abilities, LmError> {
    let mut model = chat(http(options)?, options, prompts(options)?)?;
    let messages =
        vec![json!({"role": "user", "content": "Name one fruit. Answer with JSON: {\"fruit\": NAME}"})];
    let schema = json!({
        "type": "object", "additionalProperties": false, "required": ["fruit"], "properties": {"fruit": {"enum": [WORD]}}
    });
    let follows = |text: &str| {
        let answer =
            lamma_chat::json::json_part(text).and_then(|part| serde_json::from_str::<Value>(part).ok());
        Ok(answer.is_some_and(|answer| answer["fruit"] == WORD))
    };
    let (start, deadline) = (Instant::now(), Deadline::within(patience));
    let query = Query { messages, schema: ("check", schema), subject: Subject::default() };
    let said = model.insist(query, deadline, &AtomicBool::new(false), &follows)?;
    let schemas = match (model.client.form, said) {
        (Form::Schema, Said::Answer(true)) => Schemas::Followed,
        (Form::Schema, _) => Schemas::Ignored,
        _ => Schemas::Refused,
    };
    Ok(Abilities {
        schemas,
        counts_tokens: !model.usage().estimated,
        refused: model.client.refused,
        took: start.elapsed(),
    })
}
