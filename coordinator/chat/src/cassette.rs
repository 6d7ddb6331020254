//! Records a model's answers, so that they can be played back, keyed by what was asked.
//!
//! A cassette is JSON Lines: `{"key", "question", "prompts", "format", "request", "reply" | "error"}`. The key is a hash
//! of the request's body; neither the endpoint nor any key of an account is part of it. Answers are found by
//! the key or else by the [question](crate::question), not by their order, so a replay may ask in parallel or in part.
//! A cassette may be packed by gzip: each line repeats much of the prompt.
//!
//! Servers answer one question differently even at temperature 0, and a repair may repeat the one before it. So `again` counts
//! how often a run has had an answer to the question before.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::time::Instant;

use flate2::Compression;
use flate2::read::MultiGzDecoder;
use flate2::write::GzEncoder;
use serde::{Deserialize, Serialize};
use serde_json::Value;

pub use crate::key::key;
use crate::probability::{Distortion, Probabilities};
use crate::question::{Question, Subject};
use crate::transport::{Reply, Transport, TransportError};
use crate::usage::PromptSize;

/// One request with its outcome.
#[derive(Serialize, Deserialize)]
pub struct Line {
    /// The hash of the request.
    pub key: String,
    /// How often the run had an answer to this request before.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub again: Option<u32>,
    /// What the request asks. Older formats lack it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<Question>,
    /// The version of the prompts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prompts: Option<String>,
    /// The version of the answers and of their checks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub format: Option<u32>,
    /// The profile for which the request was built, unless it is the default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub profile: Option<String>,
    /// The release that recorded it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lamma: Option<String>,
    /// The body that was sent.
    pub request: Value,
    /// The answer, unless there is an error.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reply: Option<Reply>,
    /// Why there is no answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<TransportError>,
    /// With the error of an answer that was cut off: its text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cut_off: Option<String>,
    /// How likely the entries of the answer were.
    #[serde(default, skip_serializing_if = "Probabilities::is_empty")]
    pub probabilities: Probabilities,
    /// Why those are too high.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub distortion: Option<Distortion>,
}

/// The format that is written. Cassettes name theirs from 5 on.
pub const FORMAT: u32 = 8;

/// How often each question of a run was answered.
#[derive(Default)]
pub struct Asked(BTreeMap<String, u32>);

impl Asked {
    /// Counts a question, and says how often it came before.
    pub fn before(&mut self, key: &str) -> u32 {
        *self.0.entry(key.to_owned()).and_modify(|times| *times += 1).or_default()
    }
}

/// The largest unpacked size of a cassette, in bytes: some 50,000 questions.
const LARGEST: u64 = 1 << 30;

/// The bytes of a file, unpacked if they begin as gzip's do.
pub fn unpacked(path: &Path) -> io::Result<Vec<u8>> {
    let bytes = std::fs::read(path)?;
    if !bytes.starts_with(&[0x1f, 0x8b]) {
        return Ok(bytes);
    }
    let mut plain = Vec::new();
    match MultiGzDecoder::new(bytes.as_slice()).take(LARGEST).read_to_end(&mut plain)? as u64 {
        LARGEST => Err(io::Error::other("the file is too large: its uncompressed size must be under 1 GiB")),
        _ => Ok(plain),
    }
}

/// The bytes to append for a line: packed if `path` ends in `.gz`. Each line is packed by itself, since the
/// runs of a suite append side by side.
fn stored(line: String, path: &Path) -> io::Result<Vec<u8>> {
    if !path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("gz")) {
        return Ok(line.into_bytes());
    }
    let mut packer = GzEncoder::new(Vec::new(), Compression::best());
    packer.write_all(line.as_bytes())?;
    packer.finish()
}

/// Passes requests on and writes down what came back.
pub struct Record<T> {
    inner: T,
    prompts: Option<String>,
    profile: Option<String>,
    path: PathBuf,
    file: File,
    asked: Asked,
    question: Option<Question>,
}

impl<T> Record<T> {
    /// Appends to the file, which is made if need be.
    pub fn new(inner: T, path: &Path) -> Result<Self, std::io::Error> {
        let file = OpenOptions::new().create(true).append(true).open(path)?;
        Ok(Self {
            inner,
            prompts: None,
            profile: None,
            path: path.to_owned(),
            file,
            asked: Asked::default(),
            question: None,
        })
    }

    /// Writes this version of the prompts into each line.
    pub fn of_prompts(mut self, version: String) -> Self {
        self.prompts = Some(version);
        self
    }

    /// Writes this profile into each line.
    pub fn of_profile(mut self, profile: Option<String>) -> Self {
        self.profile = profile;
        self
    }
}

impl<T: Transport> Transport for Record<T> {
    fn send(
        &mut self,
        body: &Value,
        deadline: Instant,
        cancel: &AtomicBool,
    ) -> Result<Reply, TransportError> {
        let result = self.inner.send(body, deadline, cancel);
        // A cancellation, a timeout or a failed connection is no answer of the model's, and is not recorded.
        use TransportError::{Cancelled, Connection, Deadline};
        if matches!(result, Err(Cancelled | Deadline | Connection(_))) {
            return result;
        }
        let (reply, error) = (result.as_ref().ok().cloned(), result.as_ref().err().cloned());
        let key = key(body);
        let again = Some(self.asked.before(&key)).filter(|&times| times > 0);
        let (prompts, format) = (self.prompts.clone(), Some(FORMAT));
        let cut_off = self.inner.cut_off().map(String::from);
        let lamma = Some(env!("CARGO_PKG_VERSION").to_owned());
        let (request, probabilities) = (body.clone(), self.inner.probabilities());
        let (profile, distortion) = (self.profile.clone(), probabilities.distortion);
        let line = Line {
            key,
            again,
            question: self.question.clone(),
            prompts,
            format,
            profile,
            lamma,
            request,
            reply,
            error,
            cut_off,
            probabilities,
            distortion,
        };
        let failed = |error: String| TransportError::Cassette(format!("{}: {error}", self.path.display()));
        let mut text = serde_json::to_string(&line).map_err(|error| failed(error.to_string()))?;
        text.push('\n');
        stored(text, &self.path)
            .and_then(|bytes| self.file.write_all(&bytes))
            .map_err(|error| failed(error.to_string()))?;
        result
    }

    fn cut_off(&self) -> Option<&str> {
        self.inner.cut_off()
    }

    fn probabilities(&self) -> Probabilities {
        self.inner.probabilities()
    }

    fn set_subject(&mut self, module: &'static str, subject: &Subject) {
        self.question = Some(Question::new(module, subject));
        self.inner.set_subject(module, subject);
    }

    fn other_prompt(&self) -> Option<PromptSize> {
        self.inner.other_prompt()
    }
}
