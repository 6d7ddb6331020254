//! `--lm offline|openai|record:FILE|replay:FILE`: which model a run uses.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use lamma_chat::exposure;
use lamma_chat::extra::Extra;
use lamma_chat::secret::without_secrets;
use lamma_pddl::decode;

use crate::chat::{ChatModel, LONGEST};
use crate::models::cassette::{Record, Replay};
use crate::models::http::Http;
use crate::prompting::profile::{self, Profile};
use crate::prompting::setting::Setting;
use crate::{Fallback, LanguageModel, LmError, Offline, Prompts, Wording};

/// Settings from flags; what is missing is looked up in the environment.
#[derive(Clone, Debug)]
pub struct Options {
    /// The endpoint (`https://host/v1`); else `OPENAI_BASE_URL`, else OpenAI's own.
    pub base_url: Option<String>,
    /// The model's name; else `LAMMA_LM_MODEL`, else the server's only model.
    pub model: Option<String>,
    /// The environment variable that holds the key. Local servers need none.
    pub key_variable: String,
    /// How often a try that may succeed later is made again.
    pub retries: u32,
    /// How many answers are sent back for repair.
    pub repairs: u32,
    /// Seeds the random pauses between tries, and is sent to the model.
    pub seed: u64,
    /// A file that adds to the embedded lexicon.
    pub lexicon: Option<PathBuf>,
    /// What a chat model is told and asked for.
    pub wording: Wording,
    /// A folder of questions that replace the built-in ones.
    pub prompts: Option<PathBuf>,
    /// Whether the built-in model checks a model's readings, and steps in when it fails.
    pub fallback: bool,
    /// Tokens of an answer, the model's thoughts included.
    pub longest: u32,
    /// Tokens of all questions and answers together; no limit if nothing is said.
    pub budget: Option<u64>,
    /// Fields that are added to each request. By default, a replay takes those of its cassette.
    pub extra: Option<Extra>,
    /// Whether a key or a password may be sent to another host unencrypted.
    pub insecure: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            base_url: None,
            model: None,
            key_variable: "OPENAI_API_KEY".to_owned(),
            retries: 2,
            repairs: 2,
            seed: 0,
            lexicon: None,
            wording: Wording::default(),
            prompts: None,
            fallback: true,
            longest: LONGEST,
            budget: None,
            extra: None,
            insecure: false,
        }
    }
}

impl Options {
    /// The base URL that is asked.
    pub fn endpoint(&self) -> String {
        self.base_url.clone().or_else(|| variable("OPENAI_BASE_URL")).unwrap_or_else(|| OPENAI.to_owned())
    }

    /// Refuses to send a key or a password to another host unencrypted, unless that is allowed.
    pub fn check_exposure(&self) -> Result<(), LmError> {
        if self.insecure {
            return Ok(());
        }
        exposure::check(&self.endpoint(), &self.key_variable).map_err(LmError::Configuration)
    }

    /// The model that is asked there.
    pub fn model_name(&self) -> Option<String> {
        self.model.clone().or_else(|| variable("LAMMA_LM_MODEL"))
    }

    /// Asks the server for the name of its only model.
    pub fn only_model(&self) -> Result<String, LmError> {
        let why = match lamma_chat::models::models(&self.endpoint(), &self.key_variable, self.insecure) {
            Ok(mut names) if names.len() == 1 => return Ok(names.remove(0)),
            Ok(names) => format!("the server lists {} models", names.len()),
            Err(why) => format!("the server's list of models cannot be read ({why})"),
        };
        Err(LmError::Configuration(format!("no model specified, and {why}: {NAME_A_MODEL}")))
    }
}

const NAME_A_MODEL: &str = "pass --lm-model, or set LAMMA_LM_MODEL";
const OPENAI: &str = "https://api.openai.com/v1";

/// The model that `--lm` names.
pub fn from_spec(spec: &str, options: &Options) -> Result<Box<dyn LanguageModel>, LmError> {
    let offline = offline(options)?;
    match spec.split_once(':') {
        None if spec == "offline" => Ok(Box::new(offline)),
        None if spec == "openai" => {
            Ok(backed(chat(http(options)?, &named(options)?, prompts(options)?)?, offline, options))
        }
        Some(("record", file)) if !file.is_empty() => {
            let prompts = prompts(options)?;
            let record = Record::new(http(options)?, Path::new(file)).map_err(|error| {
                LmError::Configuration(format!("--lm record: cannot write {file}: {error}"))
            })?;
            let record = record.of_prompts(prompts.version()).of_profile(prompts.profile.stored());
            Ok(backed(chat(record, &named(options)?, prompts)?, offline, options))
        }
        Some(("replay", file)) if !file.is_empty() => {
            let replay = Replay::read(Path::new(file))
                .map_err(|error| LmError::Configuration(format!("--lm replay: {error}")))?;
            let recorded = replay.model().map(str::to_owned);
            let extra = options.extra.clone().or_else(|| Some(replay.extra.clone()));
            let options = Options { model: options.model.clone().or(recorded), extra, ..options.clone() };
            let profile = Profile::named(replay.profile.as_deref()).map_err(|_| {
                LmError::Configuration(format!(
                    "--lm replay: {file} names an unknown profile; record it again with --lm record:FILE"
                ))
            })?;
            let (reasoning_effort, temperature) = (replay.reasoning_effort.clone(), replay.temperature);
            let mut model = chat(replay, &options, prompts_of(&options, profile)?)?;
            model.client.reasoning_effort = reasoning_effort;
            model.client.temperature = (temperature != 0.0).then_some(temperature);
            Ok(backed(model, offline, &options))
        }
        _ => Err(LmError::Configuration(format!(
            "unknown --lm value {spec:?}: expected offline, openai, record:FILE or replay:FILE"
        ))),
    }
}

/// The options with the server's only model, if they name none.
fn named(options: &Options) -> Result<Options, LmError> {
    let model = options.model_name().map_or_else(|| options.only_model(), Ok)?;
    Ok(Options { model: Some(model), ..options.clone() })
}

/// The questions, with the user's own in place of the built-in ones.
pub(crate) fn prompts(options: &Options) -> Result<Prompts, LmError> {
    let profile = Profile::named(variable(profile::VARIABLE).as_deref()).map_err(LmError::Configuration)?;
    prompts_of(options, profile)
}

pub(crate) fn prompts_of(options: &Options, profile: Profile) -> Result<Prompts, LmError> {
    let prompts = Prompts::built_in(profile);
    match &options.prompts {
        Some(folder) => prompts.with_folder(folder).map_err(LmError::Configuration),
        None => Ok(prompts),
    }
}

/// The model, with the built-in model as its fallback if the options ask for that.
fn backed<T: crate::chat::Transport + 'static>(
    model: ChatModel<T>,
    offline: Offline,
    options: &Options,
) -> Box<dyn LanguageModel> {
    if options.fallback { Box::new(Fallback::new(model, offline)) } else { Box::new(model) }
}

fn offline(options: &Options) -> Result<Offline, LmError> {
    let mut offline = Offline::new()?;
    if let Some(path) = &options.lexicon {
        let name = path.display().to_string();
        let text = std::fs::read(path).map_err(|error| error.to_string()).and_then(|bytes| decode(&bytes));
        let text =
            text.map_err(|error| LmError::Configuration(format!("cannot read the lexicon {name}: {error}")))?;
        offline.extend(&name, &text)?;
    }
    Ok(offline)
}

pub(crate) fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().map(|value| value.trim().to_owned()).filter(|value| !value.is_empty())
}

pub(crate) fn http(options: &Options) -> Result<Http, LmError> {
    let base = options.endpoint();
    if !base.starts_with("http://") && !base.starts_with("https://") {
        let base = without_secrets(&base);
        return Err(LmError::Configuration(format!(
            "the language model's base URL {base:?} is invalid: expected a URL such as http://127.0.0.1:8080/v1"
        )));
    }
    let key = variable(&options.key_variable);
    if key.is_none() && base == OPENAI {
        return Err(LmError::Configuration(format!(
            "{OPENAI} needs a key: set {}, specify another endpoint with OPENAI_BASE_URL, or use --lm offline",
            options.key_variable
        )));
    }
    if key.as_ref().is_some_and(|key| key.contains(char::is_control)) {
        return Err(LmError::Configuration(format!(
            "{} contains a line break or other control character: it must contain only the key",
            options.key_variable
        )));
    }
    options.check_exposure()?;
    Ok(Http::new(&base, key, options.retries, options.seed))
}

pub(crate) fn chat<T: crate::chat::Transport>(
    transport: T,
    options: &Options,
    prompts: Prompts,
) -> Result<ChatModel<T>, LmError> {
    let model = options
        .model_name()
        .ok_or_else(|| LmError::Configuration(format!("no model specified: {NAME_A_MODEL}")))?;
    let mut model = ChatModel::new(transport, model, options.repairs, options.seed, prompts)
        .worded(options.wording)
        .with_longest(options.longest)
        .with_budget(options.budget);
    model.client.reasoning_effort = variable("LAMMA_LM_REASONING_EFFORT");
    model.client.extra = options.extra.clone().unwrap_or_default();
    if options.fallback {
        model.built_in = Some(Arc::new(offline(options)?));
    } else {
        model.adjust(Setting::WithoutSecondReader);
    }
    Ok(model)
}
