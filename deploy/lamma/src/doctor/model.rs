//! Whether the endpoint of a chat model is there, and what it can do.

use std::time::Duration;

use lamma_lm::{Abilities, Extra, Options, Profile, Schemas, Trial};
use lamma_team::permissions::Permissions;
use lamma_team::text::plain;

use super::check::{Check, Status};

/// Looks at the endpoint, and tries the model that is named, or its only one.
pub fn examine(url: &str, model: Option<String>, extra: Option<Extra>, patience: Duration) -> Vec<Check> {
    let mut options = Options { extra, ..options_for(Some(url.to_owned()), model) };
    let (mut listed, mut models) = listed(&options);
    options.model = options.model_name().or_else(|| models.pop().filter(|_| models.is_empty()));
    let Some(name) = &options.model else {
        listed.cure.get_or_insert_with(|| "pass --lm-model to test a model's capabilities".into());
        return vec![listed];
    };
    const NAME: &str = "its answers";
    let answers = match lamma_lm::probe(&options, patience) {
        Ok(can) if can.schemas == Schemas::Followed => Check::ok(NAME, described(name, &can)),
        Ok(can) => Check::ok(NAME, described(name, &can)).needs(
            Status::Warning,
            "responses will need to be repaired more often; consider a server that can enforce a JSON \
             schema, such as llama.cpp, Ollama or vLLM",
        ),
        Err(error) => Check::ok(NAME, plain(&format!("{name} does not answer")))
            .needs(Status::Problem, plain(&error.to_string())),
    };
    if answers.status == Status::Problem {
        return vec![listed, answers];
    }
    vec![listed, answers, readings(&options, patience)]
}

/// Tries the model on labelled sentences, and says which profile and time limit suit it.
fn readings(options: &Options, patience: Duration) -> Check {
    const NAME: &str = "its readings";
    /// The default of `--time-limit`, in seconds.
    const DEFAULT_LIMIT: u64 = 120;
    /// A model gets half of the limit, and a real world has a longer prompt, and answers that are sent back.
    const MARGIN: u64 = 8;
    /// A sentence has a prompt of some thousand tokens, which takes a CPU minutes.
    const LONGER: u32 = 10;
    let trials = match lamma_lm::trials(options, patience.saturating_mul(LONGER)) {
        Ok(trials) => trials,
        Err(error) => {
            return Check::ok(NAME, "were not completed").needs(Status::Warning, plain(&error.to_string()));
        }
    };
    let name = |trial: &Trial| if trial.profile == Profile::Large { "large" } else { "small" };
    let score =
        |trial: &Trial| format!("{} of {} right in the profile {}", trial.right, trial.tried, name(trial));
    let Some(last) = trials.last() else { return Check::ok(NAME, "were not tried") };
    let limit = (MARGIN * last.slowest.as_secs()).next_multiple_of(60).max(DEFAULT_LIMIT);
    let found = format!(
        "{}, in up to {:.1} s each; use LAMMA_LM_PROFILE={} and --time-limit {limit}",
        Vec::from_iter(trials.iter().map(score)).join(", and "),
        last.slowest.as_secs_f64(),
        name(last)
    );
    let check = Check::ok(NAME, found);
    if last.right + 1 < last.tried {
        check.needs(
            Status::Warning,
            "this model misreads plain sentences: use a larger one, or pass --confirm",
        )
    } else {
        check
    }
}

/// Before a suite: says what is wrong with the endpoint, at no cost of tokens. The suite goes on, since a server may still be
/// loading, or answer without having a list.
#[cfg(feature = "experiments")]
pub fn warn(base_url: Option<String>, model: Option<String>) {
    if let (Check { found, cure: Some(cure), .. }, _) = listed(&options_for(base_url, model)) {
        eprintln!("warning: {found}; {cure} (run `lamma doctor --lm URL` for details)");
    }
}

fn options_for(base_url: Option<String>, model: Option<String>) -> Options {
    Options { base_url, model, insecure: Permissions::current().insecure, ..Options::default() }
}

fn described(name: &str, can: &Abilities) -> String {
    let schemas = match can.schemas {
        Schemas::Followed => "follows",
        Schemas::Ignored => "ignores",
        Schemas::Refused => "refuses",
    };
    let tokens = if can.counts_tokens {
        "reports token counts"
    } else {
        "does not report token counts (they are estimated)"
    };
    let refused: String =
        can.refused.iter().map(|parameter| format!(", does not accept {parameter}")).collect();
    format!(
        "{} answers in {:.1} s, {schemas} a JSON schema, {tokens}{refused}",
        plain(name),
        can.took.as_secs_f64()
    )
}

/// Whether it says which models it has, and those.
fn listed(options: &Options) -> (Check, Vec<String>) {
    const NAME: &str = "language model";
    let url = options.endpoint();
    let shown = lamma_lm::without_secrets(&url);
    let models = match lamma_lm::models(&url, &options.key_variable, options.insecure) {
        Ok(models) => models,
        Err(why) => {
            return (
                Check::ok(NAME, format!("{shown} cannot be used")).needs(Status::Problem, why),
                Vec::new(),
            );
        }
    };
    let has = |what: &str| Check::ok(NAME, format!("{shown} is reachable and lists {}", plain(what)));
    let first = models[..models.len().min(5)].join(", ") + if models.len() > 5 { ", …" } else { "" };
    // Ollama lists `llama3.1` as `llama3.1:latest`.
    let is_listed = |name: &String| {
        models.iter().any(|model| model == name || model.strip_suffix(":latest") == Some(name))
    };
    let check = match options.model_name() {
        _ if models.is_empty() => has("no model").needs(Status::Warning, "load a model on the server"),
        Some(name) if !is_listed(&name) => has(&first).needs(
            Status::Warning,
            format!(
                "{name} is not in the server's list of models, so the server may use a different \
                model instead"
            ),
        ),
        _ => has(&first),
    };
    (check, models)
}
