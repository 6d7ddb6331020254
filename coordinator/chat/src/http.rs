//! Chat completions over HTTP, for any OpenAI-compatible endpoint: retries, back-off, deadline.
//!
//! This is the [`Transport`] through which a chat model reaches a real server.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};
use serde::de::IgnoredAny;
use serde_json::Value;

use crate::json::{has_begun, json_part};
use crate::order;
use crate::probability::Probabilities;
use crate::secret::Secret;
use crate::transport::{Reply, Transport, TransportError};
use crate::{endpoint, retry_after, server_errors};

/// The longest response body that is read, in bytes.
const LONGEST_BODY: u64 = 1024 * 1024;
/// The probability of each token, thoughts included, takes some hundred bytes.
const LONGEST_WITH_LOGPROBS: u64 = 16 * LONGEST_BODY;
/// How often a waiting request looks for cancellation.
const POLL: Duration = Duration::from_millis(20);
/// The pause between tries while a server is still loading its model.
const LOADING: Duration = Duration::from_secs(2);
/// The first and the longest pause between tries.
const PAUSE: (Duration, Duration) = (Duration::from_millis(500), Duration::from_secs(8));

/// A server that asks for a wait of at least this length knows when it will answer, so its refusal counts as
/// no try. Shorter waits count, or a server that always says 0 would be asked without a pause until the
/// deadline.
const MEANT_WAIT: Duration = Duration::from_secs(1);

/// The keys of a message under which servers keep a model's thoughts apart.
const REASONING: [&str; 2] = ["reasoning_content", "reasoning"];

/// An endpoint.
pub struct Http {
    /// It may have a login.
    url: Secret,
    key: Option<Secret>,
    retries: u32,
    random: SplitMix64,
    key_order: &'static [&'static str],
    pause: (Duration, Duration),
    agent: ureq::Agent,
    cut_off: Option<String>,
    probabilities: Probabilities,
}

/// One try's failure: what it was, whether another may help, and how long the server asks to wait.
struct Failure {
    error: TransportError,
    again: bool,
    /// The server is there and reads its model from the disk: this passes, and counts as no try.
    loading: bool,
    wait: Option<Duration>,
    /// The text of an answer that has reached its limit of tokens.
    cut_off: Option<String>,
}

impl Http {
    /// An endpoint by its base URL (`https://host/v1`); `seed` draws the pauses between tries.
    pub fn new(base_url: &str, key: Option<String>, retries: u32, seed: u64) -> Self {
        let config = endpoint::config(base_url).build();
        Self {
            url: Secret::new(endpoint::url(base_url, "chat/completions")),
            // A key that was read from a file may end in a line break.
            key: key.map(|key| Secret::new(key.trim())),
            retries,
            random: SplitMix64::seed_from_u64(seed),
            key_order: &[],
            pause: PAUSE,
            agent: config.into(),
            cut_off: None,
            probabilities: Probabilities::default(),
        }
    }

    /// Sets the keys that come first in the objects of a request. See [`order`].
    pub fn with_key_order(mut self, keys: &'static [&'static str]) -> Self {
        self.key_order = keys;
        self
    }

    /// Sets the first and the longest pause between tries.
    pub fn with_pauses(mut self, first: Duration, longest: Duration) -> Self {
        self.pause = (first, longest);
        self
    }

    /// One try in a thread of its own, so that cancellation and deadline end the wait at once.
    fn once(
        &self,
        body: &str,
        deadline: Instant,
        cancel: &AtomicBool,
    ) -> Result<(Reply, Probabilities), Failure> {
        let left = deadline.saturating_duration_since(Instant::now());
        if left.is_zero() {
            return Err(last(TransportError::Deadline));
        }
        let (agent, url, key, body) =
            (self.agent.clone(), self.url.clone(), self.key.clone(), body.to_owned());
        let (sender, receiver) = mpsc::channel();
        std::thread::Builder::new()
            .name("lm-request".to_owned())
            .spawn(move || {
                // The receiver may be gone by then; the answer is of no use to anyone.
                let _ = sender.send(exchange(
                    &agent,
                    url.expose(),
                    key.as_ref().map(Secret::expose),
                    &body,
                    left,
                ));
            })
            .map_err(|error| {
                last(TransportError::Connection(format!("cannot start a thread for the request: {error}")))
            })?;
        loop {
            let left = deadline.saturating_duration_since(Instant::now());
            match receiver.recv_timeout(POLL.min(left.max(Duration::from_millis(1)))) {
                Ok(result) => return result,
                Err(RecvTimeoutError::Disconnected) => {
                    return Err(last(TransportError::Connection(
                        "the request thread exited unexpectedly".to_owned(),
                    )));
                }
                Err(RecvTimeoutError::Timeout) if cancel.load(Ordering::Relaxed) => {
                    return Err(last(TransportError::Cancelled));
                }
                Err(RecvTimeoutError::Timeout) if left.is_zero() => {
                    return Err(last(TransportError::Deadline));
                }
                Err(RecvTimeoutError::Timeout) => {}
            }
        }
    }

    /// The pause before the next try: what the server has `asked` for, or else exponential back-off with full
    /// jitter.
    fn pause(&mut self, tries: u32, asked: Option<Duration>) -> Duration {
        let (first, longest) = self.pause;
        let ceiling = first.saturating_mul(1 << tries.min(16)).min(longest);
        let share = (self.random.next_u64() >> 11) as f64 / (1u64 << 53) as f64;
        asked.unwrap_or_else(|| ceiling.mul_f64(share))
    }
}

/// A failure after which no further try is made.
fn last(error: TransportError) -> Failure {
    Failure { error, again: false, loading: false, wait: None, cut_off: None }
}

/// A failure that another try may mend.
fn passing(error: TransportError) -> Failure {
    Failure { again: true, ..last(error) }
}

impl Transport for Http {
    fn send(
        &mut self,
        body: &Value,
        deadline: Instant,
        cancel: &AtomicBool,
    ) -> Result<Reply, TransportError> {
        let body = order::text(body, self.key_order);
        let mut tries = 0;
        (self.cut_off, self.probabilities) = Default::default();
        loop {
            let failure = match self.once(&body, deadline, cancel) {
                Ok((reply, probabilities)) => {
                    self.probabilities = probabilities;
                    return Ok(reply);
                }
                Err(failure) => failure,
            };
            let counts = !failure.loading && failure.wait.is_none_or(|wait| wait < MEANT_WAIT);
            if !failure.again || tries >= self.retries && counts {
                self.cut_off = failure.cut_off;
                return Err(failure.error);
            }
            let wait =
                if failure.loading { failure.wait.or(Some(self.pause.1.min(LOADING))) } else { failure.wait };
            let until = Instant::now() + self.pause(tries, wait);
            if until >= deadline {
                return Err(too_late(failure));
            }
            while Instant::now() < until {
                if cancel.load(Ordering::Relaxed) {
                    return Err(TransportError::Cancelled);
                }
                std::thread::sleep(POLL.min(until.saturating_duration_since(Instant::now())));
            }
            tries += u32::from(counts);
        }
    }

    fn cut_off(&self) -> Option<&str> {
        self.cut_off.as_deref()
    }

    fn probabilities(&self) -> Probabilities {
        self.probabilities.clone()
    }
}

/// The error of a try after which no time is left for another.
fn too_late(failure: Failure) -> TransportError {
    match (failure.error, failure.wait) {
        (TransportError::Status { status, body }, Some(wait)) => {
            let seconds = wait.as_secs_f64().ceil();
            let body = format!("the server's retry delay of {seconds} s would exceed --lm-timeout: {body}");
            TransportError::Status { status, body }
        }
        (error, _) => error,
    }
}

fn exchange(
    agent: &ureq::Agent,
    url: &str,
    key: Option<&str>,
    body: &str,
    left: Duration,
) -> Result<(Reply, Probabilities), Failure> {
    let mut request = agent.post(url).header("content-type", "application/json");
    if let Some(key) = key {
        for (name, value) in endpoint::credentials(url, key) {
            request = request.header(name, value);
        }
    }
    let sent = request.config().timeout_global(Some(left)).build().send(body);
    let mut response = sent.map_err(|error| connection(&error))?;
    let status = response.status().as_u16();
    let header = |name: &str| response.headers().get(name).and_then(|value| value.to_str().ok());
    let wait = retry_after::wait(header("retry-after-ms"), header("retry-after"), header("date"));
    let longest = if body.contains("\"logprobs\":true") { LONGEST_WITH_LOGPROBS } else { LONGEST_BODY };
    let read = response.body_mut().with_config().limit(longest).read_to_vec();
    if !(200..300).contains(&status) {
        let text = endpoint::without_key(read.as_deref().unwrap_or_default(), key);
        if serde_json::from_str::<Value>(&text)
            .is_ok_and(|body| server_errors::is_flagged(status, &body["error"]))
        {
            return Err(last(flagged()));
        }
        if status == 400 && server_errors::is_out_of_tokens(&text) {
            return Err(Failure { cut_off: Some(String::new()), ..last(broke_off("")) });
        }
        let loading = status == 503 && text.to_ascii_lowercase().contains("loading");
        let error = TransportError::Status { status, body: excerpt(&text) };
        let wait = wait.or_else(|| retry_after::in_body(&text));
        return Err(Failure { again: may_pass(status), loading, wait, ..last(error) });
    }
    let text = endpoint::without_key(&read.map_err(|error| connection(&error))?, key);
    let response: Value = serde_json::from_str(&text)
        .map_err(|error| Failure { wait, ..passing(no_completion(&error.to_string())) })?;
    reply(&response).map(|reply| (reply, Probabilities::of(&response))).map_err(|error| match error {
        TransportError::Refused(_) => last(error),
        TransportError::Cut(_) => Failure { cut_off: cut_off(&response), ..last(error) },
        TransportError::Status { status, .. } if !may_pass(status) => last(error),
        other => Failure { wait: wait.or_else(|| retry_after::in_body(&text)), ..passing(other) },
    })
}

/// Whether another try may get another status.
fn may_pass(status: u16) -> bool {
    matches!(status, 408 | 409 | 425 | 429) || status >= 500 && status != 501
}

fn excerpt(body: &str) -> String {
    body.chars().take(500).collect()
}

/// An error in a response with status 200. Gateways that have sent their head already put the real status into `code`.
fn embedded_error(response: &Value) -> Option<TransportError> {
    let is_error = |error: &&Value| match error {
        Value::Object(fields) => !fields.is_empty(),
        Value::String(text) => !text.is_empty(),
        _ => false,
    };
    let error = [&response["error"], &response["choices"][0]["error"]].into_iter().find(is_error)?;
    let code = error["code"].as_u64().or_else(|| error["code"].as_str()?.parse().ok());
    let status = code.filter(|code| (400..600).contains(code)).map_or(200, |code| code as u16);
    if server_errors::is_flagged(status, error) {
        return Some(flagged());
    }
    Some(TransportError::Status { status, body: excerpt(&error.to_string()) })
}

/// A message's `content` is text, or a list of chunks of which those of one type, `text` or `refusal`, are joined.
fn text_of(content: &Value, kind: &str) -> String {
    match content {
        Value::String(text) if kind == "text" => text.clone(),
        Value::Array(chunks) => chunks.iter().map(|chunk| text_of(chunk, kind)).collect(),
        Value::Object(_) if content["type"] == kind => content[kind].as_str().unwrap_or_default().to_owned(),
        _ => String::new(),
    }
}

fn connection(error: &ureq::Error) -> Failure {
    match error {
        ureq::Error::Timeout(_) => last(TransportError::Deadline),
        ureq::Error::BodyExceedsLimit(limit) => {
            last(TransportError::Connection(format!("the response is longer than {limit} bytes")))
        }
        // This error repeats the URL.
        ureq::Error::BadUri(_) => last(TransportError::Connection("the base URL is malformed".into())),
        other => passing(TransportError::Connection(other.to_string())),
    }
}

fn flagged() -> TransportError {
    TransportError::Refused("the service's content filter rejected the prompt".to_owned())
}

fn no_completion(why: &str) -> TransportError {
    TransportError::Connection(format!("not a chat-completions response: {why}"))
}

fn broke_off(when: &str) -> TransportError {
    TransportError::Cut(format!(
        "the answer was truncated{when}: raise --lm-max-tokens or the server's context length (reasoning \
         counts towards both limits)"
    ))
}

/// The text of a response that has reached its limit of tokens. Thoughts that the server keeps apart leave their marks.
fn cut_off(response: &Value) -> Option<String> {
    let choice = &response["choices"][0];
    let has_text = |key: &&str| choice["message"][key].as_str().is_some_and(|text| !text.trim().is_empty());
    let has_thought = REASONING.iter().any(has_text)
        || response["usage"]["completion_tokens_details"]["reasoning_tokens"].as_u64() > Some(0);
    let marks = if has_thought { "<think></think>" } else { "" };
    (choice["finish_reason"] == "length")
        .then(|| format!("{marks}{}", text_of(&choice["message"]["content"], "text")))
}

/// Given a schema, some versions of LM Studio and vLLM take the whole answer for thoughts. An object that further
/// thoughts follow is only a draft.
fn answer_in_reasoning(message: &Value) -> Option<&str> {
    let thoughts = REASONING.iter().find_map(|key| message[key].as_str().filter(|text| !text.is_empty()))?;
    let end = thoughts.trim_end_matches(|c: char| c.is_whitespace() || c == '`');
    json_part(thoughts).filter(|object| end.ends_with(object))
}

/// The answer's text in a chat-completions response. It is empty if the model has said nothing.
fn reply(value: &Value) -> Result<Reply, TransportError> {
    let choice = &value["choices"][0];
    let message = &choice["message"];
    let usage = value["usage"]["prompt_tokens"].as_u64().zip(value["usage"]["completion_tokens"].as_u64());
    // Some services count thoughts in the total only.
    let total = value["usage"]["total_tokens"].as_u64().unwrap_or(0);
    let usage = usage.map(|(sent, received)| (sent, received.max(total.saturating_sub(sent))));
    let content = text_of(&message["content"], "text");
    let finish = choice["finish_reason"].as_str().unwrap_or_default();
    let refusal =
        message["refusal"].as_str().unwrap_or_default().to_owned() + &text_of(&message["content"], "refusal");
    if !refusal.trim().is_empty() {
        return Err(TransportError::Refused(refusal));
    }
    // Gemini adds the cause: "content_filter: PROHIBITED_CONTENT".
    if finish.to_ascii_lowercase().starts_with("content_filter") {
        return Err(TransportError::Refused("the service's content filter blocked the answer".to_owned()));
    }
    let whole = || json_part(&content).is_some_and(|part| serde_json::from_str::<IgnoredAny>(part).is_ok());
    if let Some(error) = embedded_error(value).filter(|_| !whole()) {
        return Err(error);
    }
    // A whole object among unfinished thoughts is only a draft.
    if finish == "length" && !(whole() && has_begun(&content)) {
        let spent = usage.map(|(_, received)| format!(" after {received} tokens")).unwrap_or_default();
        return Err(broke_off(&spent));
    }
    if content.trim().is_empty()
        && let Some(answer) = answer_in_reasoning(message)
    {
        return Ok(Reply { content: answer.to_owned(), usage });
    }
    if message.get("content").is_none() {
        return Err(no_completion("choices[0].message.content is missing"));
    }
    Ok(Reply { content, usage })
}
