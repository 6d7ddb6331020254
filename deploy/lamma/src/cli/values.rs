//! Command-line names and help for the libraries' enums, which know nothing of clap.

use std::ffi::OsStr;

use clap::builder::{PossibleValue, PossibleValuesParser, StringValueParser, TypedValueParser};
use clap::error::ErrorKind;
use clap::{Arg, Command};
#[cfg(feature = "experiments")]
use lamma_experiments::bench::method::MethodKind;
#[cfg(feature = "experiments")]
use lamma_experiments::scale::member::RallyRole;
use lamma_lm::{Extra, has_secret};
use lamma_report::export::ExportTo;
use lamma_report::look::wording::Level;
use lamma_team::Transport;
use lamma_team::run::world::Privacy;
use lamma_team::standing::automatic_workers;

/// A parser from rows of name, value and help.
fn one_of<T: Copy + Send + Sync>(rows: &'static [(&str, T, &str)]) -> impl TypedValueParser<Value = T> {
    PossibleValuesParser::new(rows.iter().map(|(name, _, help)| PossibleValue::new(name).help(help)))
        .try_map(|given| rows.iter().find(|row| row.0 == given).map(|row| row.1).ok_or("unknown value"))
}

pub fn transport() -> impl TypedValueParser<Value = Transport> {
    one_of(&[
        ("iceoryx2", Transport::Iceoryx2, "Shared memory between processes on one host"),
        ("inproc", Transport::Inproc, "One process, one thread per member"),
        ("zenoh", Transport::Zenoh, "Zenoh, between hosts"),
    ])
}

/// A number of worker processes, or `auto`.
pub fn workers(text: &str) -> Result<u16, String> {
    const MOST: u16 = 1_024;
    if text.trim().eq_ignore_ascii_case("auto") {
        return Ok(automatic_workers());
    }
    let number = text.trim().parse().ok().filter(|number| (1..=MOST).contains(number));
    number.ok_or_else(|| format!("expected `auto` or a number from 1 to {MOST}"))
}

pub fn privacy() -> impl TypedValueParser<Value = Privacy> {
    one_of(&[
        ("trusted", Privacy::Trusted, "Each agent sends its domain and problem"),
        (
            "strict",
            Privacy::Strict,
            "Names of private facts, private objects and all actions are replaced by numbers",
        ),
    ])
}

pub fn level() -> impl TypedValueParser<Value = Level> {
    one_of(&[
        ("warn", Level::Warn, "Faults, rejected steps, and lost or crashed processes"),
        ("info", Level::Info, "Sub-tasks, allocation and executed steps"),
        ("debug", Level::Debug, "Every directive, request and report"),
    ])
}

pub fn export() -> impl TypedValueParser<Value = ExportTo> {
    one_of(&[
        ("perfetto", ExportTo::Perfetto, "A wall-clock trace for ui.perfetto.dev"),
        ("mcap", ExportTo::Mcap, "A recording for Foxglove, Lichtblick or PlotJuggler"),
        ("dot", ExportTo::Dot, "The plan's precedence graph, for Graphviz"),
        (
            "ai2thor",
            ExportTo::Ai2thor,
            "A Python script for LaMMA-P's AI2-THOR connector, with one thread per robot",
        ),
        ("bt", ExportTo::Bt, "A behaviour tree for BehaviorTree.CPP 4 and Groot2"),
        ("mapddl", ExportTo::Mapddl, "The task as an MA-PDDL domain and problem, for `lamma run --pddl`"),
    ])
}

#[cfg(feature = "experiments")]
pub fn method() -> impl TypedValueParser<Value = MethodKind> {
    one_of(&[
        (
            "lamma-p",
            MethodKind::LammaP,
            "The language model decomposes the task; sub-tasks are allocated, and each robot runs a PDDL planner",
        ),
        (
            "smart-llm",
            MethodKind::SmartLlm,
            "The language model decomposes the task, allocates it and writes the steps, without a planner \
             (based on SMART-LLM, 2023)",
        ),
        ("cot", MethodKind::Cot, "The language model writes the whole plan in one chain-of-thought response"),
    ])
}

#[cfg(feature = "experiments")]
pub fn role() -> impl TypedValueParser<Value = RallyRole> {
    one_of(&[
        ("coordinator", RallyRole::Coordinator, "The coordinator"),
        ("simulator", RallyRole::Simulator, "The simulator"),
        ("robots", RallyRole::Robots, "One robot, or all robots that share a process"),
    ])
}

/// A URL that may be stored and printed. Clap's own errors would repeat the value.
#[derive(Clone)]
pub struct PublicUrl;

impl TypedValueParser for PublicUrl {
    type Value = String;

    fn parse_ref(&self, command: &Command, arg: Option<&Arg>, value: &OsStr) -> Result<String, clap::Error> {
        let url = StringValueParser::new().parse_ref(command, arg, value)?;
        if has_secret(&url) {
            let why = "--lm-url contains a password or key, which would be stored in logs, tables and figures: put the URL in OPENAI_BASE_URL and pass --lm openai instead\n";
            return Err(clap::Error::raw(ErrorKind::ValueValidation, why));
        }
        Ok(url)
    }
}

/// Parses `--lm-extra`. Its errors do not repeat the value, which may hold a key.
#[derive(Clone)]
pub struct ExtraFields;

impl TypedValueParser for ExtraFields {
    type Value = Extra;

    fn parse_ref(&self, command: &Command, arg: Option<&Arg>, value: &OsStr) -> Result<Extra, clap::Error> {
        let text = StringValueParser::new().parse_ref(command, arg, value)?;
        text.parse()
            .map_err(|why| clap::Error::raw(ErrorKind::ValueValidation, format!("--lm-extra: {why}\n")))
    }
}

/// A sampling temperature, in the range of the chat-completions interface.
pub fn temperature(text: &str) -> Result<f64, String> {
    match text.trim().parse() {
        Ok(temperature) if (0.0..=2.0).contains(&temperature) => Ok(temperature),
        _ => Err("expected a number from 0 to 2".into()),
    }
}
