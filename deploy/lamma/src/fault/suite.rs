//! The frozen suites: the same tasks, faults and seeds for everybody, so that figures can be compared.
//!
//! A suite is never changed. What should be different makes the next one.

use super::campaign::{Campaign, Program};
use crate::cli::{MethodArg, SuiteArgs};
use crate::error::Failure;

/// The faults of suite 1, each for itself: every single death, one fault of each other kind drawn by the
/// seed, and bad links.
const FAULTS_1: [&str; 8] = [
    "kill each before every",
    "kill any before random back 500ms",
    "pause any before random for 1s",
    "fail any at random",
    "disturb any before random",
    "loss 10%",
    "loss 30%",
    "duplicate 50%",
];

/// The suite as a campaign.
pub fn program(args: &SuiteArgs) -> Result<Program, Failure> {
    let method = match args.method {
        MethodArg::LammaP => "lamma-p",
        MethodArg::SmartLlm => "smart-llm",
        MethodArg::Cot => "cot",
    };
    let options = [
        ("--method", method.to_string()),
        ("--lm", args.lm.clone()),
        ("--bus", args.bus.name().into()),
        ("--time-limit", args.time_limit.to_string()),
    ];
    let model = [("--lm-url", &args.lm_url), ("--lm-model", &args.lm_model)];
    let options =
        options.into_iter().chain(model.into_iter().filter_map(|(flag, value)| Some((flag, value.clone()?))));
    let campaign = Campaign {
        tasks: Some(format!("suite-{}", args.number)),
        // Other methods are about what a model makes of a sentence.
        goals_given: args.method == MethodArg::LammaP,
        only: args.only.clone(),
        options: options.flat_map(|(flag, value)| [flag.to_string(), value]).collect(),
        ..Campaign::default()
    };
    campaign.program(FAULTS_1.iter().map(|line| vec![(*line).to_string()]).collect())
}
