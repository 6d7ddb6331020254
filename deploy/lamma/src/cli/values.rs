//! Command-line names and help for the libraries' enums, which know nothing of clap.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use lamma_experiments::bench::method::MethodKind;
use lamma_experiments::scale::member::RallyRole;
use lamma_report::export::ExportTo;
use lamma_report::look::words::Level;
use lamma_team::Transport;
use lamma_team::run::spec::Allocator;
use lamma_team::run::world::Privacy;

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

pub fn allocator() -> impl TypedValueParser<Value = Allocator> {
    one_of(&[
        ("shortest", Allocator::Shortest, "Minimise the makespan"),
        ("lm", Allocator::Lm, "Follow the language model's assignment"),
    ])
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
        ("warn", Level::Warn, "Faults, refusals, losses, deaths"),
        ("info", Level::Info, "What was understood, decided and done"),
        ("debug", Level::Debug, "Every directive, request and report"),
    ])
}

pub fn export() -> impl TypedValueParser<Value = ExportTo> {
    one_of(&[
        ("perfetto", ExportTo::Perfetto, "A trace for ui.perfetto.dev: who did what when, in real time"),
        ("mcap", ExportTo::Mcap, "A recording for Foxglove, Lichtblick or PlotJuggler"),
        ("dot", ExportTo::Dot, "A graph of the plan for Graphviz: what had to wait for what"),
        (
            "ai2thor",
            ExportTo::Ai2thor,
            "Python for AI2-THOR, in the shape of LaMMA-P's generated code: a thread for each robot",
        ),
        ("bt", ExportTo::Bt, "A behaviour tree for BehaviorTree.CPP 4 and Groot2"),
        (
            "mapddl",
            ExportTo::Mapddl,
            "The task as multi-agent PDDL: a domain and a problem, which `lamma run --pddl` takes",
        ),
    ])
}

pub fn method() -> impl TypedValueParser<Value = MethodKind> {
    one_of(&[
        (
            "lamma-p",
            MethodKind::LammaP,
            "Sub-tasks by the language model, allocation, and a PDDL planner in every robot",
        ),
        (
            "smart-llm",
            MethodKind::SmartLlm,
            "Sub-tasks, allocation and steps by the language model; no planner (after SMART-LLM, 2023)",
        ),
        ("cot", MethodKind::Cot, "The whole plan by the language model in one answer, thinking step by step"),
    ])
}

pub fn role() -> impl TypedValueParser<Value = RallyRole> {
    one_of(&[
        ("coordinator", RallyRole::Coordinator, "The coordinator"),
        ("simulator", RallyRole::Simulator, "The simulator"),
        ("robots", RallyRole::Robots, "One robot, or all that share a process"),
    ])
}
