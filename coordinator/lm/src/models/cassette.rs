//! Records a model's answers and plays them back, keyed by what was asked. [`lamma_chat::cassette`] describes the file.
//!
//! A replay first looks for the very request. Otherwise it takes an answer to the same question and attempt, however the
//! prompt was worded, and says if the prompt differs.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::time::Instant;

pub use lamma_chat::cassette::Record;
use lamma_chat::cassette::{Asked, Line, key, unpacked};
use lamma_chat::extra::Extra;
use lamma_chat::probability::Probabilities;
use lamma_chat::question::{Question, Subject};
use lamma_chat::transport::{Reply, Transport, TransportError};
use lamma_chat::usage::PromptSize;
use lamma_domains::records::records;
use lamma_pddl::decode;
use serde_json::Value;

use super::stored::{self, EarlierRequest};
use crate::prompting::objections::Dialogue;

/// What came of a request.
#[derive(Clone)]
struct Recorded {
    result: Result<Reply, TransportError>,
    cut_off: Option<String>,
    probabilities: Probabilities,
}

/// A request, in the parts that a replay compares.
struct Parts {
    dialogue: Dialogue,
    /// The name and the hash of its schema, unless the server took none.
    schema: Option<(String, String)>,
    /// The model, the seed and the temperature, each unless the server refused it.
    sampling: [Value; 3],
    extra: Extra,
    token_limit: Option<u64>,
    size: PromptSize,
}

impl Parts {
    fn of(request: &Value) -> Self {
        let schema = &request["response_format"]["json_schema"];
        Parts {
            dialogue: Dialogue::of(request),
            size: PromptSize::of(request["messages"].as_array().map_or(&[], Vec::as_slice)),
            schema: schema["name"].as_str().map(|name| (name.to_owned(), key(&schema["schema"]))),
            sampling: ["model", "seed", "temperature"].map(|name| request[name].clone()),
            extra: Extra::of_request(request),
            token_limit: request["max_tokens"].as_u64().or(request["max_completion_tokens"].as_u64()),
        }
    }

    fn is_sampled_as(&self, other: &Parts) -> bool {
        self.extra == other.extra
            && self.sampling.iter().zip(&other.sampling).all(|(a, b)| a == b || a.is_null() || b.is_null())
    }

    fn has_prompt_of(&self, other: &Parts) -> bool {
        // A server that took no schema was sent none.
        let has_schema = self.schema == other.schema || self.schema.is_none() || other.schema.is_none();
        self.dialogue == other.dialogue && has_schema
    }
}

/// A recorded request.
struct Entry {
    request: Parts,
    question: Option<Question>,
    format: Option<u32>,
    /// The line on which it was last recorded.
    line: usize,
    /// In their order.
    answers: Vec<Recorded>,
}

impl Entry {
    fn earlier(&self) -> EarlierRequest<'_> {
        let module = self.request.schema.as_ref().map(|(name, _)| name.as_str());
        EarlierRequest { dialogue: &self.request.dialogue, module, format: self.format }
    }

    /// Whether it is the same attempt at the same question.
    fn matches(&self, request: &Parts, asking: Option<&Asking>) -> bool {
        if self.request.dialogue.sent_back != request.dialogue.sent_back {
            return false;
        }
        let is_sampled_alike = self.request.is_sampled_as(request);
        if is_sampled_alike && self.request.dialogue == request.dialogue {
            return true;
        }
        let Some(Asking { module, subject, question }) = asking else { return false };
        match &self.question {
            Some(own) => is_sampled_alike && own == question,
            None => {
                let earlier = self.earlier();
                (is_sampled_alike || earlier.suits_any_sampling(module)) && earlier.asks(module, subject)
            }
        }
    }

    /// Whether it is the same attempt at a question that was recorded in place of this one.
    fn stands_in(&self, request: &Parts, asking: Option<&Asking>) -> bool {
        self.question.is_none()
            && self.request.dialogue.sent_back == request.dialogue.sent_back
            && self.request.is_sampled_as(request)
            && asking.is_some_and(|asking| self.earlier().follows_up(asking.module, &asking.subject))
    }

    /// The server has rejected the request, as it does while the client finds out what the server takes.
    fn is_rejected(&self) -> bool {
        self.answers.iter().all(|answer| matches!(answer.result, Err(TransportError::Status { .. })))
    }
}

/// What the next requests are about.
struct Asking {
    module: &'static str,
    subject: Subject,
    question: Question,
}

/// How well a matching entry suits a request. The fields are compared in their order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Suitability {
    is_same_question: bool,
    objections: usize,
    shared_facts: usize,
    is_answered: bool,
    shared_lines: usize,
    /// An answer that was cut off may have been requested again with a higher limit.
    has_token_limit: bool,
    line: usize,
}

/// Answers from a cassette alone.
pub struct Replay {
    path: PathBuf,
    /// By the hash of the request.
    entries: BTreeMap<String, Entry>,
    asking: Option<Asking>,
    asked: Asked,
    model: Option<String>,
    /// The profile of its last request.
    pub(crate) profile: Option<String>,
    pub(crate) reasoning_effort: Option<String>,
    /// The temperature of its last request.
    pub(crate) temperature: f64,
    /// The user's own fields of its last request.
    pub(crate) extra: Extra,
    /// What came of the last request.
    last: Option<Recorded>,
    other_prompt: Option<PromptSize>,
    /// The last answer that was found was recorded with other checks.
    predates_checks: bool,
}

impl Replay {
    /// Reads a cassette; of two runs that asked one question the later counts.
    pub fn read(path: &Path) -> Result<Self, TransportError> {
        let unread = |what: &str| {
            TransportError::Cassette(format!(
                "{}: {what}; record it again with --lm record:FILE",
                path.display()
            ))
        };
        let bytes = unpacked(path).map_err(|error| unread(&error.to_string()))?;
        let text = decode(&bytes).map_err(|what| unread(&what))?;
        let mut replay = Self {
            path: path.to_owned(),
            entries: BTreeMap::new(),
            asking: None,
            asked: Asked::default(),
            model: None,
            profile: None,
            reasoning_effort: None,
            temperature: 0.0,
            extra: Extra::default(),
            last: None,
            other_prompt: None,
            predates_checks: false,
        };
        for record in records(&text) {
            let line = record.read().map_err(|flaw| unread(&flaw.to_string()))?;
            replay.add(line, record.line).map_err(|what| unread(&format!("line {}: {what}", record.line)))?;
        }
        Ok(replay)
    }

    fn add(&mut self, mut line: Line, number: usize) -> Result<(), &'static str> {
        stored::convert(&mut line);
        let result = match (line.reply, line.error) {
            (Some(reply), None) => Ok(reply),
            (None, Some(error)) => Err(error),
            _ => return Err("needs either \"reply\" or \"error\""),
        };
        let setting = |name: &str| line.request[name].as_str().map(str::to_owned);
        self.model = setting("model").or(self.model.take());
        self.reasoning_effort = setting("reasoning_effort").or(self.reasoning_effort.take());
        self.temperature = line.request["temperature"].as_f64().unwrap_or(self.temperature);
        self.extra = Extra::of_request(&line.request);
        self.profile = line.profile;

        let earlier = self.entries.remove(&line.key);
        let mut answers = earlier.map(|entry| entry.answers).unwrap_or_default();
        answers.truncate(line.again.unwrap_or(0) as usize);
        line.probabilities.distortion = line.distortion;
        answers.push(Recorded { result, cut_off: line.cut_off, probabilities: line.probabilities });
        let (request, question, format) = (Parts::of(&line.request), line.question, line.format);
        self.entries.insert(line.key, Entry { request, question, format, line: number, answers });
        Ok(())
    }

    /// The model that was recorded.
    pub fn model(&self) -> Option<&str> {
        self.model.as_deref()
    }

    /// The entry that best suits a request which was not recorded as it is, with its key.
    fn find_by_question(&self, request: &Parts) -> Option<(&String, &Entry)> {
        let asking = self.asking.as_ref();
        let lines = BTreeSet::from_iter(request.dialogue.lines());
        let matching = self
            .entries
            .iter()
            .filter(|(_, entry)| entry.matches(request, asking) || entry.stands_in(request, asking));
        matching.max_by_key(|(_, entry)| Suitability {
            is_same_question: entry.matches(request, asking),
            objections: entry.request.dialogue.objections,
            shared_facts: asking.map_or(0, |asking| entry.earlier().shared_facts(&asking.subject.world)),
            is_answered: !entry.is_rejected(),
            shared_lines: entry.request.dialogue.lines().filter(|line| lines.contains(line)).count(),
            has_token_limit: entry.request.token_limit == request.token_limit,
            line: entry.line,
        })
    }
}

impl Transport for Replay {
    fn send(&mut self, body: &Value, _: Instant, _: &AtomicBool) -> Result<Reply, TransportError> {
        (self.last, self.other_prompt) = (None, None);
        let (key, request) = (key(body), Parts::of(body));
        if let Some((found, _)) = self.entries.get_key_value(&key).or_else(|| self.find_by_question(&request))
        {
            let found = found.clone();
            let (again, entry) = (self.asked.before(&found) as usize, &self.entries[&found]);
            self.last = entry.answers.get(again).or(entry.answers.last()).cloned();
            self.predates_checks = stored::predates_checks(entry.format);
            if !entry.request.has_prompt_of(&request) {
                self.other_prompt = Some(entry.request.size);
            }
        }
        match &self.last {
            Some(answer) => answer.result.clone(),
            None => Err(TransportError::Cassette(format!(
                "{}: none of its {} answers matches this prompt ({key}): the instruction, the world, the team, the \
                 model, the seed, the temperature or --lm-extra has changed; record it again with --lm record:FILE",
                self.path.display(),
                self.entries.len(),
            ))),
        }
    }

    fn cut_off(&self) -> Option<&str> {
        self.last.as_ref()?.cut_off.as_deref()
    }

    fn probabilities(&self) -> Probabilities {
        self.last.as_ref().map(|answer| answer.probabilities.clone()).unwrap_or_default()
    }

    fn set_subject(&mut self, module: &'static str, subject: &Subject) {
        self.asking =
            Some(Asking { module, subject: subject.clone(), question: Question::new(module, subject) });
    }

    fn predates_checks(&self) -> bool {
        self.predates_checks
    }

    fn other_prompt(&self) -> Option<PromptSize> {
        self.other_prompt
    }
}
