//! Takes lamma's objections out of a request: the errors in an answer that is sent back, and the planner's reasons why an
//! earlier answer cannot be achieved. Users read the same texts, and their wording changes between releases. A replay
//! therefore looks up a cassette's answer without it.

use lamma_chat::repair;
use serde_json::Value;

/// How the prompts begin an objection of the planner. Objections come last in their message.
const OPENINGS: [&str; 3] = [
    "\nYour last answer cannot be brought about, so take it otherwise: ",
    "\nYour last answer cannot be achieved: ",
    "\nAllocate otherwise, since ",
];

/// A request without the wording of its objections; `None` if it has none.
pub(crate) fn without_wording(request: &Value) -> Option<Value> {
    let mut result = None;
    for (index, message) in request["messages"].as_array()?.iter().enumerate() {
        if let Some(text) = message["content"].as_str().and_then(shortened) {
            result.get_or_insert_with(|| request.clone())["messages"][index]["content"] = text.into();
        }
    }
    result
}

fn shortened(text: &str) -> Option<String> {
    // The request also contains the faulty answer, which tells one repair from another.
    if text.starts_with(repair::OPENING) {
        return Some(repair::OPENING.to_owned());
    }
    let first = OPENINGS.iter().filter_map(|opening| text.find(opening)).min()?;
    let count: usize = OPENINGS.iter().map(|opening| text.matches(opening).count()).sum();
    Some(format!("{}\n{count} objections", &text[..first]))
}
