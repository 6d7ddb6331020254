//! Records a model's answers and plays them back, keyed by what was asked. [`lamma_chat::cassette`] describes the file.
//!
//! A replay also finds the answers that earlier releases recorded for prompts whose wording has changed since.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::time::Instant;

pub use lamma_chat::cassette::Record;
use lamma_chat::cassette::{Asked, FORMAT, Line, key, unpacked};
use lamma_chat::format::Format;
use lamma_chat::probability::Probabilities;
use lamma_chat::transport::{Reply, Transport, TransportError};
use lamma_domains::records::{decode, records};
use serde_json::Value;

use crate::prompting::objections::without_wording;

/// What came of a request.
#[derive(Clone)]
struct Recorded {
    result: Result<Reply, TransportError>,
    cut_off: Option<String>,
    probabilities: Probabilities,
}

/// A prompt about a PDDL world other than the household. Its wording depends on the release that wrote it, so
/// an older recording is found by its instruction and its facts, and not by its hash.
struct WorldPrompt {
    /// The instruction, and how many messages of repair follow it.
    key: (String, usize),
    /// The facts that it shows, without their parentheses.
    facts: BTreeSet<String>,
    /// The request's settings and the answer that it sends back, which tell the tries of one question apart.
    attempt: Value,
}

impl WorldPrompt {
    fn of(body: &Value) -> Option<Self> {
        body["messages"].as_array()?.iter().rev().enumerate().find_map(|(later, message)| {
            let text = message["content"].as_str()?;
            // Releases up to adcfa98 began it with the named objects.
            let is_about_world = text.starts_with("True now") || text.starts_with("Named: ");
            let (state, instruction) = text.split_once("\nInstruction: ")?;
            let facts =
                state.split('(').filter_map(|part| Some(part.split_once(')')?.0.to_owned())).collect();
            let key = (instruction.to_owned(), later);
            is_about_world.then(|| WorldPrompt { key, facts, attempt: Self::attempt(body, later) })
        })
    }

    fn attempt(body: &Value, later: usize) -> Value {
        let mut attempt = body.clone();
        let repair = body["messages"].as_array().into_iter().flatten().rev().take(later);
        attempt["messages"] = repair.filter(|it| it["role"] == "assistant").cloned().collect();
        attempt["response_format"] = body["response_format"]["type"].clone();
        attempt
    }
}

/// [`Replay::read`] reports a cassette that cannot be read.
fn last_line(path: &Path) -> Option<Line> {
    let text = decode(&unpacked(path).ok()?).ok()?;
    records(&text).last()?.read().ok()
}

/// Whether a cassette was last written by a release up to 0.1.6.
pub(crate) fn is_legacy(path: &Path) -> bool {
    last_line(path).is_some_and(|line| line.lamma.is_none())
}

/// Whether a cassette was last written in a format up to 6.
pub(crate) fn is_before_format_7(path: &Path) -> bool {
    last_line(path).is_some_and(|line| line.format < Some(7))
}

/// Answers from a cassette alone.
pub struct Replay {
    path: PathBuf,
    /// The answers to each question, in their order.
    lines: BTreeMap<String, Vec<Recorded>>,
    /// The answers to prompts that contain objections, by a key that leaves out their wording.
    objected: BTreeMap<String, Vec<Recorded>>,
    /// What earlier releases have asked about worlds other than the household, by the instruction. Each prompt has its
    /// key in `lines`.
    earlier: BTreeMap<(String, usize), Vec<(WorldPrompt, String)>>,
    asked: Asked,
    model: Option<String>,
    /// The format of its last request.
    pub(crate) format: Format,
    /// The profile of its last request.
    pub(crate) profile: Option<String>,
    pub(crate) reasoning_effort: Option<String>,
    prompts: Option<String>,
    cut_off: Option<String>,
    probabilities: Probabilities,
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
        let mut lines: BTreeMap<String, Vec<_>> = BTreeMap::new();
        let (mut model, mut prompts, mut format) = (None, None, Format::V4);
        let mut earlier: BTreeMap<_, Vec<_>> = BTreeMap::new();
        let mut objected: BTreeMap<String, Vec<_>> = BTreeMap::new();
        let (mut reasoning_effort, mut profile) = (None, None);
        for record in records(&text) {
            let mut line: Line = record.read().map_err(|flaw| unread(&flaw.to_string()))?;
            let result = match (line.reply, line.error) {
                (Some(reply), None) => Ok(reply),
                (None, Some(error)) => Err(error),
                _ => {
                    let what = format!("line {}: needs either \"reply\" or \"error\"", record.line);
                    return Err(unread(&what));
                }
            };
            format = match (line.format, line.request["response_format"]["json_schema"]["strict"].as_bool()) {
                (Some(FORMAT..), _) => Format::Current,
                (Some(7), _) => Format::V7,
                (Some(6), _) => Format::V6,
                (Some(_), _) => Format::V5,
                (None, Some(true)) => Format::V4,
                (None, Some(false)) => Format::V3,
                (None, None) => format,
            };
            let shortened = without_wording(&line.request);
            if let Some(asked) = WorldPrompt::of(shortened.as_ref().unwrap_or(&line.request))
                && line.format < Some(7)
            {
                earlier.entry(asked.key.clone()).or_default().push((asked, line.key.clone()));
            }
            prompts = line.prompts.or(prompts);
            profile = line.profile;
            line.probabilities.distortion = line.distortion;
            model = line.request["model"].as_str().map(str::to_owned).or(model);
            reasoning_effort =
                line.request["reasoning_effort"].as_str().map(str::to_owned).or(reasoning_effort);
            let recorded = Recorded { result, cut_off: line.cut_off, probabilities: line.probabilities };
            let by_objections = shortened.map(|request| objected.entry(key(&request)).or_default());
            for answers in by_objections.into_iter().chain([lines.entry(line.key).or_default()]) {
                answers.truncate(line.again.unwrap_or(0) as usize);
                answers.push(recorded.clone());
            }
        }
        let (path, asked) = (path.to_owned(), Asked::default());
        Ok(Self {
            path,
            lines,
            objected,
            earlier,
            asked,
            model,
            format,
            profile,
            reasoning_effort,
            prompts,
            cut_off: None,
            probabilities: Probabilities::default(),
        })
    }

    /// The version of the questions that were recorded; `None` for a cassette of an early release, which
    /// named no version.
    pub fn prompts(&self) -> Option<&str> {
        self.prompts.as_deref()
    }

    /// The model that was recorded.
    pub fn model(&self) -> Option<&str> {
        self.model.as_deref()
    }

    /// What an earlier release has recorded for the same instruction in the most similar state, in which a standing team may
    /// have read it several times. An error counts only for the same attempt: another may be the way around it.
    fn earlier_answers(&self, body: &Value) -> Option<&Vec<Recorded>> {
        let asked = WorldPrompt::of(body)?;
        let recorded =
            self.earlier.get(&asked.key)?.iter().filter_map(|(old, key)| Some((old, self.lines.get(key)?)));
        let usable = recorded.filter(|(old, answers)| {
            old.attempt == asked.attempt || answers.iter().all(|it| it.result.is_ok())
        });
        let likeness =
            |old: &WorldPrompt| (old.facts.intersection(&asked.facts).count(), old.attempt == asked.attempt);
        usable.max_by_key(|(old, _)| likeness(old)).map(|(_, answers)| answers)
    }
}

impl Transport for Replay {
    fn send(&mut self, body: &Value, _: Instant, _: &AtomicBool) -> Result<Reply, TransportError> {
        let shortened = without_wording(body);
        let by_objections = shortened.as_ref().and_then(|request| self.objected.get(&key(request)));
        let key = key(body);
        let again = self.asked.before(&key) as usize;
        let earlier = || self.earlier_answers(shortened.as_ref().unwrap_or(body));
        let answers = self.lines.get(&key).or(by_objections).or_else(earlier);
        let answer = answers.and_then(|answers| answers.get(again).or(answers.last())).cloned();
        self.cut_off = answer.as_ref().and_then(|answer| answer.cut_off.clone());
        self.probabilities = answer.as_ref().map(|answer| answer.probabilities.clone()).unwrap_or_default();
        answer.map(|answer| answer.result).unwrap_or_else(|| {
            Err(TransportError::Cassette(format!(
                "{}: none of its {} answers matches this prompt ({key}): the instruction, the scene, the team, the \
                 model, the token limit (--lm-max-tokens) or the prompts (version {}) have changed; record it again \
                 with --lm record:FILE",
                self.path.display(),
                self.lines.len(),
                self.prompts().unwrap_or("of an earlier release"),
            )))
        })
    }

    fn cut_off(&self) -> Option<&str> {
        self.cut_off.as_deref()
    }

    fn probabilities(&self) -> Probabilities {
        self.probabilities.clone()
    }
}
