//! What a chat model has used, in all and question by question.

use std::collections::BTreeMap;
use std::ops::AddAssign;

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Tokens that a chat template puts around a message, at most.
const FRAME: u64 = 8;

/// The size of a prompt, from which its tokens are estimated.
#[derive(Clone, Copy, Debug)]
pub struct PromptSize {
    pub(crate) bytes: u64,
    messages: u64,
}

impl PromptSize {
    /// Of a request's messages.
    pub fn of(messages: &[Value]) -> Self {
        let texts = messages.iter().filter_map(|message| message["content"].as_str());
        PromptSize { bytes: texts.map(|text| text.len() as u64).sum(), messages: messages.len() as u64 }
    }

    /// An upper estimate: lists of names and JSON have more tokens than prose, but less than one for two bytes.
    pub(crate) fn most_tokens(self) -> u64 {
        self.bytes / 2 + FRAME * self.messages
    }
}

/// Tokens and requests used so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Usage {
    /// Answers received.
    pub requests: u64,
    /// Tokens sent.
    pub prompt_tokens: u64,
    /// Tokens received.
    pub completion_tokens: u64,
    /// Whether any of the numbers is an estimate (a token per four characters), because the server sent none.
    pub estimated: bool,
    /// Questions put to the model: an answer that was sent back for repair is no new one.
    #[serde(default)]
    pub questions: u64,
    /// Questions that it answered: with what could be used, a question of its own or a refusal.
    #[serde(default)]
    pub answered: u64,
    /// Questions whose first answer passed every check.
    #[serde(default)]
    pub first_try: u64,
}

impl Usage {
    /// Sent and received.
    pub fn tokens(&self) -> u64 {
        self.prompt_tokens.saturating_add(self.completion_tokens)
    }
}

impl AddAssign for Usage {
    fn add_assign(&mut self, more: Usage) {
        self.requests += more.requests;
        // These two are what a server says.
        self.prompt_tokens = self.prompt_tokens.saturating_add(more.prompt_tokens);
        self.completion_tokens = self.completion_tokens.saturating_add(more.completion_tokens);
        self.estimated |= more.estimated;
        self.questions += more.questions;
        self.answered += more.answered;
        self.first_try += more.first_try;
    }
}

/// What the questions of one kind took.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Spent {
    /// Answers and tokens.
    pub usage: Usage,
    /// How long the model was waited for, in milliseconds.
    pub ms: f64,
}

/// What each kind of question has used.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Ledger {
    /// By the name of the answer's schema, such as `parts` or `facts`.
    pub questions: BTreeMap<String, Spent>,
    /// Why a question has had no usable answer; of several, the last.
    pub failure: Option<String>,
}

impl Ledger {
    /// Adds what a question took.
    pub fn book(&mut self, question: &str, spent: Spent) {
        let sum = self.questions.entry(question.to_owned()).or_default();
        sum.usage += spent.usage;
        sum.ms += spent.ms;
    }

    /// All questions together.
    pub fn usage(&self) -> Usage {
        let mut sum = Usage::default();
        self.questions.values().for_each(|spent| sum += spent.usage);
        sum
    }
}
