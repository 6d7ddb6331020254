//! Asks a server until it gives a usable answer.
//!
//! The client asks for a JSON schema first, and falls back to any JSON object and then to plain text if the server
//! refuses. An answer that fails its checks is sent back with the errors, a bounded number of times; that is
//! a *repair*. Tokens are counted against a budget. *Thoughts* are the reasoning text before an answer.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::error::LmError;
use crate::exchange::{Exchange, Verdict};
use crate::extra::Extra;
use crate::json::{has_begun, json_part, without_thoughts};
use crate::probability::Probabilities;
use crate::repair::repair;
use crate::schema::strict;
use crate::server_errors::{
    is_overloaded, is_too_long, names_bounds, names_greedy_sampling, names_reasoning, names_the_form,
};
use crate::transport::{Reply, Transport, TransportError};
use crate::usage::{Ledger, PromptSize, Spent, Usage};
use crate::{order, refusal, truncation};

/// The name and the JSON schema of an answer.
pub type Schema = (&'static str, Value);

/// Is told of each prompt and answer.
pub type Observer = Box<dyn Fn(&Exchange<'_>) + Send + Sync>;

/// Reads an answer, or says what is wrong with it.
pub type Reader<'a, A> = &'a dyn Fn(&str, &Probabilities) -> Result<A, Vec<String>>;

/// Reads an answer without the checks that can be waived. `None` if it is of no use even so.
pub type LenientReader<'a, A> = &'a dyn Fn(&str) -> Option<A>;

/// Until when the answers to an instruction are waited for.
#[derive(Clone, Copy, Debug)]
pub struct Deadline {
    at: Instant,
    /// How long that was from the start, in seconds.
    seconds: u64,
}

impl Deadline {
    /// The deadline that is `time` from now, or a day at most.
    pub fn within(time: Duration) -> Self {
        Self { at: Instant::now() + time.min(Duration::from_secs(24 * 3600)), seconds: time.as_secs() }
    }
}

/// What came of a question.
pub enum Said<A> {
    /// What the reader has made of the answer.
    Answer(A),
    /// The model's refusal, in its own words.
    No(String),
}

impl<A> Said<A> {
    /// The answer, for requests that cannot end in a question to the user.
    pub fn unless_refused(self) -> Result<A, LmError> {
        match self {
            Said::Answer(answer) => Ok(answer),
            Said::No(words) => {
                Err(LmError::Unusable { tries: 1, last: format!("the model refuses: {words}") })
            }
        }
    }
}

/// How strictly the answer's format is requested. The next variant is tried when a server refuses one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// A JSON schema.
    Schema,
    /// Any JSON object.
    JsonObject,
    /// Any text.
    Plain,
}

/// A model at a server, with what the server has refused and what the model has used so far.
pub struct Client<T> {
    /// Carries each request.
    pub transport: T,
    /// The model's name at its server.
    pub model: String,
    /// The firmest form that the server has not refused.
    pub form: Form,
    /// Parameters that the server has refused.
    pub refused: Vec<&'static str>,
    /// How many answers to one question are sent back.
    pub repairs: u32,
    seed: u64,
    /// The sampling temperature, if the user has chosen one. Otherwise 0 is requested.
    pub temperature: Option<f64>,
    /// The server samples greedily only if `top_p` is 1.
    needs_top_p: bool,
    /// The user's own fields of each request.
    pub extra: Extra,
    /// Tokens of an answer, thoughts included.
    pub longest: u32,
    /// Whether `longest` may still be raised for a model whose thoughts use it up.
    pub may_lengthen: bool,
    /// Tokens that may be used in all.
    pub budget: Option<u64>,
    /// What has been used.
    pub ledger: Ledger,
    /// A warning that a prompt seems to have been cut.
    cut: Option<String>,
    /// An answer was requested without its schema.
    is_schema_dropped: bool,
    /// An answer was recorded for another prompt.
    is_prompt_changed: bool,
    /// The first objection to each answer that was used unrepaired.
    waived: Vec<String>,
    /// The reasoning effort, as the server names it, such as `low`.
    pub reasoning_effort: Option<String>,
    /// Whether schemas keep their upper bounds, which stop a small model from repeating itself.
    pub is_bounded: bool,
    /// The names of the schemas for whose answers probabilities are requested.
    pub with_probabilities: &'static [&'static str],
    /// The order of the keys in the schemas that observers are shown.
    pub key_order: &'static [&'static str],
    /// They are called on the thread that asks.
    pub observers: Vec<Observer>,
}

/// The default limit on the tokens of an answer.
pub const LONGEST: u32 = 4096;

/// The limit on an answer's tokens once a model's thoughts have used up [`LONGEST`]. A higher one would waste
/// more tokens on a model that never stops.
const LONGEST_WITH_THOUGHTS: u32 = 16_384;

/// No answer has fewer tokens than this; where the budget leaves less, none is asked for.
const SHORTEST: u32 = 256;

/// Stands for all upper bounds of a schema among the parameters that a server has refused.
const BOUNDS: &str = "maxItems";

/// The parameter that asks for the probabilities of an answer's tokens.
const LOGPROBS: &str = "logprobs";

const SCHEMA_DROPPED: &str = "the server refused the JSON schema, so the model answered without one";

/// The note on a parameter that the user has set and the server has refused.
pub fn refusal_note(parameter: &str) -> String {
    format!("the server refused `{parameter}`, so the model answered with its default")
}

/// The note on an answer that was found by its question.
pub(crate) const PROMPT_CHANGED: &str =
    "the cassette has a different prompt for this question, so the model might answer differently now";

/// How often a request is repeated after an empty reply, which hosted services send now and then.
const EMPTY_RETRIES: u32 = 2;

/// What one answer has used.
fn used(prompt: PromptSize, reply: &Reply) -> Usage {
    let (prompt_tokens, completion_tokens) =
        reply.usage.unwrap_or((prompt.bytes / 4, reply.content.len() as u64 / 4));
    Usage {
        requests: 1,
        prompt_tokens,
        completion_tokens,
        estimated: reply.usage.is_none(),
        ..Usage::default()
    }
}

impl<T: Transport> Client<T> {
    /// A client for the model of that name, with at most `repairs` answers sent back for each question.
    pub fn new(transport: T, model: String, repairs: u32, seed: u64) -> Self {
        Self {
            transport,
            model,
            form: Form::Schema,
            refused: Vec::new(),
            repairs,
            seed,
            temperature: None,
            needs_top_p: false,
            extra: Extra::default(),
            longest: LONGEST,
            may_lengthen: false,
            budget: None,
            ledger: Ledger::default(),
            cut: None,
            is_schema_dropped: false,
            is_prompt_changed: false,
            waived: Vec::new(),
            reasoning_effort: None,
            is_bounded: true,
            with_probabilities: &[],
            key_order: &[],
            observers: Vec::new(),
        }
    }

    /// How many tokens the next answer may have, where earlier tries of the question have `spent` some of the
    /// budget.
    fn room(&self, messages: &[Value], mut spent: Usage) -> Result<u32, LmError> {
        let Some(budget) = self.budget else { return Ok(self.longest) };
        spent += self.ledger.usage();
        let left =
            budget.saturating_sub(spent.tokens()).saturating_sub(PromptSize::of(messages).most_tokens());
        let left = u32::try_from(left).unwrap_or(u32::MAX);
        if left >= SHORTEST { Ok(left.min(self.longest)) } else { Err(LmError::Budget(budget)) }
    }

    /// One answer in the firmest form the server takes.
    fn ask(
        &mut self,
        messages: &[Value],
        schema: &Schema,
        mut tokens: u32,
        deadline: Instant,
        cancel: &AtomicBool,
    ) -> Result<Reply, TransportError> {
        let (firmest, granted) = (self.form, tokens);
        // False after a server error (5xx) that does not name the answer's format. The weaker format is then
        // used for this request only.
        let mut about_the_form = true;
        loop {
            let body = self.body(messages, schema, tokens);
            let result = self.transport.send(&body, deadline, cancel);
            // vLLM counts the allowance for the answer against the context.
            if let Err(TransportError::Status { status, body }) = &result
                && is_too_long(body)
                && !is_overloaded(*status, body)
                && tokens / 2 >= SHORTEST
            {
                tokens /= 2;
                continue;
            }
            if result.is_ok() && tokens < granted {
                self.longest = tokens;
            }
            if let Err(TransportError::Status { status, body }) = &result
                && self.give_way(*status, body, schema)
            {
                about_the_form &= *status < 500 || names_the_form(body);
                continue;
            }
            self.is_schema_dropped |= result.is_ok() && self.form != Form::Schema;
            self.is_prompt_changed |= self.transport.other_prompt().is_some();
            if result.is_err() || !about_the_form {
                self.form = firmest;
            }
            return result;
        }
    }

    /// Whether the next request has a schema with its upper bounds.
    fn keeps_bounds(&self) -> bool {
        self.is_bounded && !self.refused.contains(&BOUNDS)
    }

    /// Takes the notes for the user on the answers since the last call.
    pub fn take_notes(&mut self) -> Vec<String> {
        let dropped = std::mem::take(&mut self.is_schema_dropped).then(|| SCHEMA_DROPPED.to_owned());
        let changed = std::mem::take(&mut self.is_prompt_changed).then(|| PROMPT_CHANGED.to_owned());
        let mut notes = Vec::from_iter(self.cut.take().into_iter().chain(dropped).chain(changed));
        for objection in self.waived.drain(..) {
            notes.push(format!("the cassette has no reply to this objection: {objection}"));
        }
        for name in self.omitted() {
            notes.push(refusal_note(name));
        }
        notes
    }

    /// The parameters that the user has set and the server has refused.
    fn omitted(&self) -> Vec<&'static str> {
        let chosen = [
            ("temperature", self.temperature.is_some()),
            ("reasoning_effort", self.reasoning_effort.is_some()),
        ];
        self.refused.iter().copied().filter(|name| chosen.contains(&(*name, true))).collect()
    }

    /// Whether the next request asks for a temperature of 0.
    fn is_greedy(&self) -> bool {
        self.temperature.unwrap_or(0.0) == 0.0 && !self.refused.contains(&"temperature")
    }

    /// Without a schema, the model still has to be told what only the schema describes.
    fn sent_messages(&self, messages: &[Value], schema: &Schema) -> Vec<Value> {
        let mut messages = messages.to_vec();
        if self.form != Form::Schema
            && let (Some(description), Some(Value::String(first))) =
                (schema.1["description"].as_str(), messages.first_mut().map(|it| &mut it["content"]))
        {
            *first = format!("{first}\n{description}");
        }
        messages
    }

    fn sent_schema(&self, schema: &Schema) -> Value {
        strict(schema.1.clone(), self.keeps_bounds())
    }

    fn body(&self, messages: &[Value], schema: &Schema, tokens: u32) -> Value {
        // Reasoning models know the limit by another name.
        let renamed = self.refused.contains(&"max_tokens");
        // The keys of cassettes have the default as a whole number.
        let temperature = if self.is_greedy() { json!(0) } else { json!(self.temperature) };
        let mut body = json!({"model": self.model, "messages": self.sent_messages(messages, schema)});
        for (name, value) in [
            ("temperature", temperature),
            ("seed", json!(self.seed % (1 << 31))),
            (if renamed { "max_completion_tokens" } else { "max_tokens" }, json!(tokens)),
        ] {
            if !self.refused.contains(&name) {
                body[name] = value;
            }
        }
        if self.needs_top_p && self.is_greedy() {
            body["top_p"] = json!(1);
        }
        if let Some(effort) = &self.reasoning_effort
            && !self.refused.contains(&"reasoning_effort")
        {
            body["reasoning_effort"] = json!(effort);
        }
        if self.with_probabilities.contains(&schema.0)
            && self.form == Form::Schema
            && !self.refused.contains(&LOGPROBS)
        {
            // The second alternative shows whether the server has masked the forbidden tokens.
            (body[LOGPROBS], body["top_logprobs"]) = (json!(true), json!(2));
        }
        match self.form {
            Form::Schema => {
                let schema = json!({"name": schema.0, "strict": true, "schema": self.sent_schema(schema)});
                body["response_format"] = json!({"type": "json_schema", "json_schema": schema});
            }
            Form::JsonObject => body["response_format"] = json!({"type": "json_object"}),
            Form::Plain => {}
        }
        self.extra.add_to(&mut body);
        body
    }

    /// Asks for less after a refusal, and remembers it; false when there is nothing less to ask for.
    fn give_way(&mut self, status: u16, body: &str, schema: &Schema) -> bool {
        // Services refuse this with various statuses, 403 among them.
        if body.to_lowercase().contains(LOGPROBS) && !self.refused.contains(&LOGPROBS) {
            self.refused.push(LOGPROBS);
            return true;
        }
        // DeepInfra refuses a schema with 405, which otherwise means a wrong URL.
        let is_about_request =
            matches!(status, 400 | 415 | 422 | 500 | 501) || status == 405 && names_the_form(body);
        if !is_about_request || is_too_long(body) {
            return false;
        }
        let objects_to_greed = self.is_greedy() && names_greedy_sampling(body);
        // This keeps the temperature, and with it repeatable answers.
        if objects_to_greed && body.contains("top_p") && !self.needs_top_p {
            self.needs_top_p = true;
            return true;
        }
        let named = ["temperature", "seed", "max_tokens", "max_completion_tokens"]
            .into_iter()
            .chain(self.reasoning_effort.is_some().then_some("reasoning_effort"))
            .find(|name| body.contains(name) && !self.refused.contains(name));
        let described = [
            ("temperature", objects_to_greed || body.contains("Temperature")),
            (BOUNDS, self.form == Form::Schema && names_bounds(body)),
            ("reasoning_effort", self.reasoning_effort.is_some() && names_reasoning(body)),
        ];
        let described =
            described.into_iter().find(|(name, is_meant)| *is_meant && !self.refused.contains(name));
        if let Some(name) = named.or(described.map(|it| it.0)) {
            self.refused.push(name);
            return true;
        }
        // Some services refuse a schema for its bounds, and name no reason.
        if self.form == Form::Schema
            && status < 500
            && self.keeps_bounds()
            && self.sent_schema(schema) != strict(schema.1.clone(), false)
        {
            self.refused.push(BOUNDS);
            return true;
        }
        self.form = match self.form {
            Form::Schema => Form::JsonObject,
            Form::JsonObject => Form::Plain,
            Form::Plain => return false,
        };
        true
    }

    /// Asks until `read` accepts an answer. An answer that it rejects is sent back with the errors. If it is from a cassette
    /// that predates the objection, `read_leniently` takes it as it is.
    pub fn insist<A>(
        &mut self,
        first: &[Value],
        schema: &Schema,
        deadline: Deadline,
        cancel: &AtomicBool,
        readers: (Reader<'_, A>, LenientReader<'_, A>),
    ) -> Result<Said<A>, LmError> {
        let (start, mut usage) = (Instant::now(), Usage { questions: 1, ..Usage::default() });
        let said = self.tries(first, schema, deadline, cancel, readers, &mut usage);
        usage.answered = u64::from(said.is_ok());
        match &said {
            Ok(Said::Answer(_)) => usage.first_try = u64::from(usage.requests == 1),
            Ok(Said::No(words)) => self.ledger.failure = Some(format!("the model refuses: {words}")),
            Err(error) => self.ledger.failure = Some(error.to_string()),
        }
        self.ledger.book(schema.0, Spent { usage, ms: start.elapsed().as_secs_f64() * 1e3 });
        said
    }

    fn tries<A>(
        &mut self,
        first: &[Value],
        schema: &Schema,
        deadline: Deadline,
        cancel: &AtomicBool,
        (read, read_leniently): (Reader<'_, A>, LenientReader<'_, A>),
        usage: &mut Usage,
    ) -> Result<Said<A>, LmError> {
        let mut messages = first.to_vec();
        let (mut last, mut probabilities) = (String::new(), Probabilities::default());
        // The server's count of the first prompt, with which each repair begins.
        let mut first_count = None;
        let mut sent_back: Option<(String, Vec<String>)> = None;
        for tries in 1..=self.repairs + 1 {
            let reply = match self.nonempty_reply(&messages, schema, deadline, cancel, usage) {
                Ok(Said::Answer(reply)) => reply,
                Ok(Said::No(words)) => return Ok(Said::No(words)),
                Err(LmError::Unusable { last, .. }) => return Err(LmError::Unusable { tries, last }),
                Err(error @ LmError::Configuration(_)) if self.transport.predates_checks() => {
                    let Some((text, errors)) = sent_back else { return Err(error) };
                    let answer = read_leniently(&text).ok_or(error)?;
                    self.report(first, schema, &text, Verdict::Unrepaired(&errors), None);
                    self.waived.extend(errors.into_iter().next());
                    return Ok(Said::Answer(answer));
                }
                Err(error) => return Err(error),
            };
            let count = reply.usage.map(|(tokens, _)| tokens);
            let warning = count.and_then(|tokens| {
                truncation::warning(self.answered_prompt(&messages).bytes, tokens, first_count)
            });
            first_count = first_count.or(count);
            self.cut = warning.clone().or(self.cut.take());
            let report = |verdict: Verdict<'_>| {
                self.report(&messages, schema, &reply.content, verdict, warning.as_deref())
            };
            probabilities.merge(&self.transport.probabilities());
            let errors = match read(&reply.content, &probabilities) {
                Ok(answer) => {
                    report(Verdict::Accepted);
                    return Ok(Said::Answer(answer));
                }
                Err(errors) => errors,
            };
            if let Some(words) = refusal_in(&reply.content) {
                report(Verdict::Refused);
                return Ok(Said::No(words));
            }
            report(if tries <= self.repairs {
                Verdict::SentBack(&errors)
            } else {
                Verdict::Rejected(&errors)
            });
            last = errors.join("; ");
            if tries <= self.repairs {
                // Only the last answer goes back: earlier ones add length and no information.
                messages = first.to_vec();
                messages.extend(repair(&reply.content, &errors));
                sent_back = Some((reply.content, errors));
            }
        }
        if let Some(warning) = self.cut.take() {
            last = format!("{last}; {warning}");
        }
        Err(LmError::Unusable { tries: self.repairs + 1, last })
    }

    /// As [`Self::reply`], but asks again after an empty one. The transport's own retries would not count its tokens.
    fn nonempty_reply(
        &mut self,
        messages: &[Value],
        schema: &Schema,
        deadline: Deadline,
        cancel: &AtomicBool,
        usage: &mut Usage,
    ) -> Result<Said<Reply>, LmError> {
        for _ in 0..=EMPTY_RETRIES {
            match self.reply(messages, schema, deadline, cancel, usage)? {
                Said::Answer(reply) if reply.content.trim().is_empty() => {
                    self.report(messages, schema, "", Verdict::Failed("the reply was empty"), None);
                }
                said => return Ok(said),
            }
        }
        let last = format!(
            "the server sent {} replies but no answer (their content was empty): try again later, or disable reasoning on the server",
            EMPTY_RETRIES + 1
        );
        Err(LmError::Unusable { tries: 1, last })
    }

    /// One whole answer to these messages. What it takes is added to `usage`.
    fn reply(
        &mut self,
        messages: &[Value],
        schema: &Schema,
        deadline: Deadline,
        cancel: &AtomicBool,
        usage: &mut Usage,
    ) -> Result<Said<Reply>, LmError> {
        if cancel.load(Ordering::Relaxed) {
            return Err(LmError::Cancelled);
        }
        let granted = self.room(messages, *usage)?;
        let result = self.ask(messages, schema, granted, deadline.at, cancel);
        let prompt = self.answered_prompt(messages);
        // What a server has worked on costs tokens, whether or not it says how many.
        let unsaid = |completion_tokens: u64| Usage {
            requests: 1,
            prompt_tokens: prompt.most_tokens(),
            completion_tokens,
            estimated: true,
            ..Usage::default()
        };
        match result {
            Ok(reply) => {
                *usage += used(prompt, &reply);
                Ok(Said::Answer(reply))
            }
            Err(TransportError::Refused(words)) => {
                *usage += unsaid(u64::from(granted).min(words.len() as u64));
                self.report(messages, schema, &words, Verdict::Refused, None);
                Ok(Said::No(words))
            }
            Err(TransportError::Cut(why)) => {
                *usage += unsaid(u64::from(granted));
                let text = self.transport.cut_off();
                self.report(messages, schema, text.unwrap_or_default(), Verdict::CutOff(&why), None);
                let has_thought = text.is_some_and(is_mostly_thoughts);
                if has_thought && granted == LONGEST && std::mem::take(&mut self.may_lengthen) {
                    self.longest = LONGEST_WITH_THOUGHTS;
                    return self.reply(messages, schema, deadline, cancel, usage);
                }
                Err(LmError::Unusable { tries: 1, last: why })
            }
            Err(error) => {
                let is_crowded =
                    matches!(&error, TransportError::Status { status, body } if is_overloaded(*status, body));
                let error = public(error, deadline);
                let why = &error.to_string();
                let verdict = if is_crowded { Verdict::Overloaded(why) } else { Verdict::Failed(why) };
                self.report(messages, schema, "", verdict, None);
                Err(error)
            }
        }
    }

    /// The size of the prompt that the last answer is to. A replay accounts for what was recorded.
    fn answered_prompt(&self, messages: &[Value]) -> PromptSize {
        self.transport.other_prompt().unwrap_or_else(|| PromptSize::of(messages))
    }

    fn report(
        &self,
        messages: &[Value],
        schema: &Schema,
        answer: &str,
        verdict: Verdict<'_>,
        warning: Option<&str>,
    ) {
        if self.observers.is_empty() {
            return;
        }
        let is_prompt_changed = self.transport.other_prompt().is_some();
        let exchange = Exchange {
            model: &self.model,
            prompt: schema.0,
            messages,
            schema: (self.form == Form::Schema)
                .then(|| order::text(&self.sent_schema(schema), self.key_order)),
            answer,
            verdict,
            warning: warning.or(is_prompt_changed.then_some(PROMPT_CHANGED)),
            is_prompt_changed,
            omitted: self.omitted(),
        };
        self.observers.iter().for_each(|observer| observer(&exchange));
    }
}

/// Whether thoughts have used up the tokens of a text that was cut off. An answer that has used them itself is a
/// loop, which more tokens would only prolong.
fn is_mostly_thoughts(text: &str) -> bool {
    !has_begun(text) || without_thoughts(text).len() < text.len().min(LONGEST as usize)
}

/// The words with which an answer that has no JSON object refuses, if it does.
fn refusal_in(answer: &str) -> Option<String> {
    refusal::in_words(without_thoughts(answer)).filter(|_| json_part(answer).is_none())
}

fn public(error: TransportError, deadline: Deadline) -> LmError {
    match error {
        TransportError::Deadline => LmError::Deadline(deadline.seconds),
        TransportError::Cancelled => LmError::Cancelled,
        TransportError::Cassette(text) => LmError::Configuration(text),
        TransportError::Status { status: status @ (401 | 403), body } => LmError::Endpoint(format!(
            "HTTP {status}: the API key is missing or was rejected; set it in the configured environment \
             variable ({body})"
        )),
        TransportError::Status { status, body } if is_overloaded(status, &body) => {
            LmError::Endpoint(format!(
                "the concurrent requests together exceed the model's context length: send one at a time (--jobs 1, \
             llama.cpp: -np 1), or increase the context length on the server ({body})"
            ))
        }
        TransportError::Status { body, .. } if is_too_long(&body) => LmError::Endpoint(format!(
            "the prompt does not fit into the model's context: increase the context length on the server \
             (Ollama: \
             OLLAMA_CONTEXT_LENGTH, llama.cpp: -c, vLLM: --max-model-len) or lower --lm-max-tokens ({body})"
        )),
        other => LmError::Endpoint(other.to_string()),
    }
}
