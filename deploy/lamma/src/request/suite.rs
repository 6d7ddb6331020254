//! The frozen suites: the same tasks, faults and seeds for everybody, so that figures can be compared.
//!
//! A suite is never changed. What should be different makes the next one.

use lamma_experiments::bench::method::MethodKind;
use lamma_experiments::fault::campaign::{Campaign, Program, Seeds};
use lamma_experiments::fault::frozen::{FAULTS_1, FAULTS_2, SEEDS_2};
use lamma_experiments::fault::{DEADLINE_3, FrozenCase, OPTIONS_3};
use lamma_machine::machine::Recovery;
use lamma_team::error::Failure;

use super::campaign::resolve;
use super::ranking::Request;
use crate::cli::SuiteArgs;

/// Suite 1 or 2 as a campaign.
pub fn program(args: &SuiteArgs) -> Result<Program, Failure> {
    if !args.allocator.is_empty() {
        return Err(Failure::bad_input(format!(
            "suite {} does not rank allocators: --allocator only applies to suite 3 and `lamma fault rank`",
            args.number
        )));
    }
    if args.number == 1 { suite_1(args) } else { suite_2(args) }
}

/// Suite 3 as a ranking.
pub fn suite_3(args: &SuiteArgs) -> Result<Request, Failure> {
    if args.method != MethodKind::LammaP {
        return Err(Failure::bad_input(
            "--method only applies to suite 1, because suite 3 uses PDDL goals: use --allocator to add your own method",
        ));
    }
    let own = [format!("--bus={}", args.bus.name()), format!("--time-limit={}", args.time_limit)];
    let campaign = Campaign {
        tasks: Some("suite-3".into()),
        only: args.only.clone(),
        options: OPTIONS_3.map(String::from).into_iter().chain(own).collect(),
        ..Campaign::default()
    };
    let arms = FrozenCase::named(args.only.as_deref())?.iter().map(FrozenCase::faults).collect();
    Ok(Request { campaign, arms, allocators: args.allocator.clone(), deadline: Some(DEADLINE_3) })
}

fn suite_2(args: &SuiteArgs) -> Result<Program, Failure> {
    if args.method != MethodKind::LammaP {
        return Err(Failure::bad_input(
            "--method only applies to suite 1: suite 2 uses PDDL goals and compares recovery policies",
        ));
    }
    let campaign = Campaign {
        tasks: Some("suite-2".into()),
        only: args.only.clone(),
        seeds: Seeds::Count(SEEDS_2),
        recovery: Recovery::ALL.into(),
        options: vec![format!("--bus={}", args.bus.name()), format!("--time-limit={}", args.time_limit)],
        ..Campaign::default()
    };
    let arms = FAULTS_2.iter().map(|lines| lines.iter().map(ToString::to_string).collect());
    campaign.program(arms.collect(), resolve)
}

fn suite_1(args: &SuiteArgs) -> Result<Program, Failure> {
    let method = match args.method {
        MethodKind::LammaP => "lamma-p",
        MethodKind::SmartLlm => "smart-llm",
        MethodKind::Cot => "cot",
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
        tasks: Some("suite-1".into()),
        // Other methods are about what a model makes of a sentence.
        goals_given: args.method == MethodKind::LammaP,
        only: args.only.clone(),
        options: options.flat_map(|(flag, value)| [flag.to_string(), value]).collect(),
        ..Campaign::default()
    };
    campaign.program(FAULTS_1.iter().map(|line| vec![(*line).to_string()]).collect(), resolve)
}
