//! Separates lamma's objections from the rest of a request: the errors in an answer that is sent back, and the planner's
//! reasons why an earlier answer cannot be achieved. Users read the same texts, and their wording changes between releases.
//! A replay therefore looks up a cassette's answer without it.

use lamma_chat::repair;
use serde_json::Value;

/// How the prompts begin an objection of the planner. Objections come last in their message.
const OPENINGS: [&str; 3] = [
    "\nYour last answer cannot be brought about, so take it otherwise: ",
    "\nYour last answer cannot be achieved: ",
    "\nAllocate otherwise, since ",
];

/// The messages of a request, without the wording of their objections.
#[derive(Debug, Default, PartialEq)]
pub struct Dialogue {
    /// The system message and the examples.
    pub preamble: Vec<String>,
    /// The message that asks.
    pub said: String,
    /// How many objections of the planner follow it.
    pub objections: usize,
    /// The faulty answer, if the request is a repair. It tells one repair from another.
    pub sent_back: Option<String>,
}

impl Dialogue {
    pub fn of(request: &Value) -> Self {
        let messages = request["messages"].as_array().into_iter().flatten();
        let mut preamble = Vec::from_iter(
            messages.map(|message| message["content"].as_str().unwrap_or_default().to_owned()),
        );
        let mut sent_back = None;
        while preamble.len() > 2 && preamble.last().is_some_and(|text| text.starts_with(repair::OPENING)) {
            preamble.pop();
            let answer = preamble.pop();
            sent_back = sent_back.or(answer);
        }
        let mut said = preamble.pop().unwrap_or_default();
        let objections = OPENINGS.iter().map(|opening| said.matches(opening).count()).sum();
        if let Some(first) = OPENINGS.iter().filter_map(|opening| said.find(opening)).min() {
            said.truncate(first);
        }
        Dialogue { preamble, said, objections, sent_back }
    }

    /// The system message.
    pub fn system(&self) -> &str {
        self.preamble.first().map_or("", String::as_str)
    }

    /// The lines of the system message and of the message that asks.
    pub(crate) fn lines(&self) -> impl Iterator<Item = &str> {
        self.system().lines().chain(self.said.lines())
    }
}
