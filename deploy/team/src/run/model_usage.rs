//! A chat model's usage in a run: its answers, tokens, time and cost. The process that calls the model writes them to
//! `model.json` in the run's folder, and the launcher reads them.

use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::sync::{Arc, Mutex, PoisonError};

use lamma_lm::{Event, LanguageModel, Ledger, Overheard, Setting, Usage, refusal_note};
use lamma_planning::mission::result::{Deviation, DeviationCode};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::storage::note_failed_write;

const FILE: &str = "model.json";

/// A chat model's part in a run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ModelUsage {
    /// Its name.
    pub name: String,
    /// Answers and tokens.
    #[serde(flatten)]
    pub usage: Usage,
    /// How long it was waited for, in milliseconds.
    pub ms: f64,
    /// The usage and time for each kind of prompt.
    #[serde(default)]
    pub ledger: Ledger,
    /// What its tokens cost, where that is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub price: Option<Price>,
}

/// The content of the file.
#[derive(Serialize, Deserialize)]
struct Stored {
    #[serde(flatten)]
    account: ModelUsage,
    #[serde(flatten)]
    departures: Departures,
}

/// How the model was not asked as the user meant.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Departures {
    /// The kinds of prompt that differ from those of the cassette that is replayed.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    changed_prompts: BTreeSet<String>,
    /// The kinds of prompt whose answers were used despite an objection.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    unrepaired_prompts: BTreeSet<String>,
    /// The user's parameters that the server has refused.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    refused_parameters: BTreeSet<String>,
}

/// The deviations that a run's account shows.
pub(crate) fn deviations(folder: &Path) -> Vec<Deviation> {
    let bytes = std::fs::read(folder.join(FILE)).unwrap_or_default();
    let Departures { changed_prompts, unrepaired_prompts, refused_parameters } =
        serde_json::from_slice(&bytes).unwrap_or_default();
    let mut deviations = Vec::new();
    if !changed_prompts.is_empty() {
        let prompts = Vec::from_iter(changed_prompts).join(", ");
        let text = format!("these prompts differ from those that the cassette was recorded with: {prompts}");
        deviations.push(Deviation::new(DeviationCode::PromptChanged, text));
    }
    if !unrepaired_prompts.is_empty() {
        let prompts = Vec::from_iter(unrepaired_prompts).join(", ");
        let text = format!(
            "the cassette has no reply to an objection, so its answers to these prompts were used as they are: {prompts}"
        );
        deviations.push(Deviation::new(DeviationCode::ObjectionWaived, text));
    }
    for name in refused_parameters {
        deviations.push(Deviation::new(DeviationCode::ParameterRefused, refusal_note(&name)));
    }
    deviations
}

/// The price of a million input tokens, and of a million output tokens.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Price(f64, f64);

impl FromStr for Price {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let figure = |text: &str| text.trim().parse::<f64>().ok().filter(|p| p.is_finite() && *p >= 0.0);
        let both =
            text.split_once([',', ';']).and_then(|(asked, said)| Some(Price(figure(asked)?, figure(said)?)));
        both.ok_or_else(|| "expected the prices per million input and output tokens, such as 0.15,0.6".into())
    }
}

impl ModelUsage {
    /// The path of a run's account. The account of an earlier run in this folder is removed.
    pub(crate) fn begin(folder: &Path) -> PathBuf {
        let path = folder.join(FILE);
        // As a rule there is no such file.
        let _ = std::fs::remove_file(&path);
        path
    }

    /// The account of a run, if a chat model was asked.
    pub fn read(folder: &Path) -> Option<ModelUsage> {
        serde_json::from_slice(&std::fs::read(folder.join(FILE)).ok()?).ok()
    }

    fn add(&mut self, other: &ModelUsage) {
        self.usage += other.usage;
        self.ms += other.ms;
        for (question, spent) in &other.ledger.questions {
            self.ledger.book(question, *spent);
        }
        self.ledger.failure = self.ledger.failure.take().or_else(|| other.ledger.failure.clone());
    }

    /// Whether it answered all that it was asked.
    pub fn answered(&self) -> bool {
        self.usage.questions > 0 && self.usage.answered == self.usage.questions
    }

    /// The input and output tokens together.
    pub fn tokens(&self) -> u64 {
        self.usage.tokens()
    }

    /// What so many of its tokens cost.
    pub fn cost(&self, usage: &Usage) -> Option<f64> {
        let Price(asked, said) = self.price?;
        Some((usage.prompt_tokens as f64 * asked + usage.completion_tokens as f64 * said) / 1e6)
    }

    /// The account as results hold it. It has no times, so a repetition with the same answers gives the same JSON.
    pub fn json(&self) -> Value {
        let figures = |usage: &Usage| {
            let mut json = json!(usage);
            if let Some(cost) = self.cost(usage) {
                json["cost"] = json!(cost);
            }
            json
        };
        let mut json = figures(&self.usage);
        json["name"] = json!(self.name);
        json["answered"] = json!(self.answered());
        json["by_question"] = self
            .ledger
            .questions
            .iter()
            .map(|(name, spent)| (name.as_str(), figures(&spent.usage)))
            .collect();
        if let Some(failure) = &self.ledger.failure {
            json["failure"] = json!(failure);
        }
        json
    }
}

impl fmt::Display for ModelUsage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ModelUsage { name, usage, ms, .. } = self;
        let answered = if self.answered() { "answered" } else { "returned no usable answer" };
        let about = if usage.estimated { "about " } else { "" };
        write!(
            f,
            "{name} {answered}: {about}{} + {} tokens, {:.1} s",
            usage.prompt_tokens,
            usage.completion_tokens,
            ms / 1e3
        )?;
        self.cost(usage).map_or(Ok(()), |cost| write!(f, ", costs {cost:.4}"))
    }
}

/// Wraps the model so that its account is written to the file after each call. A restarted process adds to what is there.
pub(crate) fn accounted(
    model: Box<dyn LanguageModel>,
    file: &Path,
    price: Option<Price>,
) -> Box<dyn LanguageModel> {
    let mut joint = JointAccount::new(file, price);
    if let Ok(Stored { account, departures }) =
        serde_json::from_slice(&std::fs::read(file).unwrap_or_default())
    {
        (joint.parts, joint.departures) =
            (Arc::new(Mutex::new(vec![account])), Arc::new(Mutex::new(departures)));
    }
    joint.of(model)
}

/// One file for what several models do side by side.
pub(crate) struct JointAccount {
    file: PathBuf,
    price: Option<Price>,
    /// One for each model.
    parts: Arc<Mutex<Vec<ModelUsage>>>,
    departures: Arc<Mutex<Departures>>,
}

impl JointAccount {
    pub fn new(file: &Path, price: Option<Price>) -> JointAccount {
        JointAccount { file: file.to_path_buf(), price, parts: Arc::default(), departures: Arc::default() }
    }

    /// Wraps a model. After each of its calls, the sum over all wrapped models is written to the file.
    pub fn of(&self, mut model: Box<dyn LanguageModel>) -> Box<dyn LanguageModel> {
        let (noted, departures) = (self.departures.clone(), self.departures.clone());
        model.adjust(Setting::Observer(Arc::new(move |event: &Event<'_>| {
            let Event::Exchange(exchange) = event else { return };
            let mut noted = noted.lock().unwrap_or_else(PoisonError::into_inner);
            if exchange.is_prompt_changed {
                noted.changed_prompts.insert(exchange.prompt.to_owned());
            }
            if matches!(exchange.verdict, lamma_lm::Verdict::Unrepaired(_)) {
                noted.unrepaired_prompts.insert(exchange.prompt.to_owned());
            }
            noted.refused_parameters.extend(exchange.omitted.iter().map(|name| (*name).to_owned()));
        })));
        let (file, price, parts) = (self.file.clone(), self.price, self.parts.clone());
        let mut own = None;
        Box::new(Overheard::new(model, move |model, call| {
            let mut parts = parts.lock().unwrap_or_else(PoisonError::into_inner);
            let own = *own.get_or_insert_with(|| {
                parts.push(ModelUsage::default());
                parts.len() - 1
            });
            parts[own].ms += call.took.as_secs_f64() * 1e3;
            parts[own].usage = model.usage();
            parts[own].ledger = model.ledger();
            // `openai` is the interface, whoever serves it.
            let name = model.name().trim_start_matches("openai ").to_string();
            let mut sum = ModelUsage { name, price, ..ModelUsage::default() };
            parts.iter().for_each(|part| sum.add(part));
            let departures = departures.lock().unwrap_or_else(PoisonError::into_inner).clone();
            let stored = Stored { account: sum, departures };
            if let Err(error) = std::fs::write(&file, serde_json::to_string(&stored).unwrap_or_default()) {
                file.parent().into_iter().for_each(note_failed_write);
                tracing::warn!("cannot write {}: {error}", file.display());
            }
        }))
    }
}
