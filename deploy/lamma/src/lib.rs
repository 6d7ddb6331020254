//! The `lamma` command: argument parsing and output over `lamma-team`, `lamma-experiments` and `lamma-report`.
//! Every process of a team is this binary, too, and begins in `programs`.

/// Replaces the standard macro, which panics if the log is on a full disk.
macro_rules! eprintln {
    ($($word:tt)*) => { lamma_team::stderr::log_line(format_args!($($word)*)) };
}

mod cli;
mod commands;
mod console;
mod doctor;
#[cfg(not(all(feature = "extras", feature = "zenoh")))]
mod features;
mod heap;
mod help;
mod out;
mod programs;
mod request;
#[cfg(feature = "zenoh")]
mod tls;

pub use heap::Heap;

use std::process::ExitCode;

use anstream::{AutoStream, ColorChoice};
use clap::{CommandFactory, Parser};
use lamma_team::error::Failure;
use lamma_team::stale_world::refuse_stale;
use lamma_team::text::plain;
use lamma_team::{exit, json};
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;

use cli::{Cli, Command, Format};

/// The environment variable with which benchmarks switch off stages of planning, and checks of a chat model's answers.
/// A team's processes inherit it.
const WITHOUT: &str = "LAMMA_WITHOUT";

/// The whole command, with the arguments of the process.
pub fn main() -> ExitCode {
    let stages = lamma_lm::switch_off_checks(&std::env::var(WITHOUT).unwrap_or_default());
    if let Err(why) = lamma_planning::plan::stages::switch_off(&stages) {
        eprintln!("error: {WITHOUT}: {why}");
        return ExitCode::from(exit::BAD_INPUT);
    }
    let cli = match Cli::try_parse() {
        Ok(cli) => cli,
        Err(error) => {
            // Only a command line that leads to a message pays for building the grouped help.
            let error = help::grouped(Cli::command()).try_get_matches().err().unwrap_or(error);
            let error = help::naming_all_worlds(error);
            let code = if error.use_stderr() { exit::BAD_INPUT } else { exit::SUCCESS };
            // Nothing is left to do if not even this can be printed.
            let _ = error.print();
            return ExitCode::from(code);
        }
    };
    cli.permissions.permissions().install();
    if cli.command.logs() {
        log_to_stderr(cli.verbose, cli.command.is_member());
    }
    let format = format_of(&cli.command);
    if !cli.command.is_member() {
        commands::clean::after_memory_fault(format);
    }
    ExitCode::from(dispatch(cli.command).unwrap_or_else(|failure| report(&failure, format)))
}

fn dispatch(command: Command) -> Result<u8, Failure> {
    #[cfg(not(feature = "zenoh"))]
    if command.is_over_a_network() {
        return Err(features::missing("zenoh"));
    }
    #[cfg(feature = "zenoh")]
    if command.uses_tls() {
        tls::use_one_io_thread()?;
    }
    command.world_of_new_work().map_or(Ok(()), refuse_stale)?;
    match command {
        Command::Run(args) => commands::run::run(&args, false),
        Command::Solve(args) => commands::run::run(&args.run, true),
        Command::Up(args) => commands::up::up(args),
        Command::Client(command) => commands::client::client(command),
        #[cfg(feature = "mcp")]
        Command::Mcp(args) => commands::mcp::mcp(&args),
        #[cfg(not(feature = "mcp"))]
        Command::Mcp(_) => Err(features::missing("mcp")),
        Command::Plan(args) => commands::plan::plan(&args),
        Command::Validate(args) => commands::validate::validate(&args),
        #[cfg(feature = "experiments")]
        Command::Experiment(command) => experiment(command),
        #[cfg(not(feature = "experiments"))]
        Command::Experiment(_) => Err(features::missing("experiments")),
        Command::Report(args) => commands::report::report(&args),
        Command::Clean(args) => commands::clean::clean(&args),
        Command::Doctor(args) => commands::doctor::doctor(&args),
        Command::Explain { code } => commands::explain::explain(&code),
        Command::List(args) => commands::list::list(&args),
        Command::Show(args) => commands::show_world::show(&args),
        Command::Top(args) => commands::top::top(&args),
        Command::Logs(args) => commands::logs::logs(&args),
        Command::Export(args) => commands::export::export(&args),
        Command::Completions { shell } => {
            clap_complete::generate(shell, &mut Cli::command(), "lamma", &mut std::io::stdout());
            Ok(exit::SUCCESS)
        }
        Command::Prepare(args) => commands::prepare::prepare(&args),
        #[cfg(feature = "zenoh")]
        Command::Host(args) => commands::host::host(&args),
        #[cfg(feature = "zenoh")]
        Command::Bridge(args) => commands::bridge::bridge(&args),
        Command::New(args) => commands::new::new(&args),
        #[cfg(feature = "zenoh")]
        Command::Router(args) => commands::router::router(&args),
        #[cfg(not(feature = "zenoh"))]
        Command::Host(_) | Command::Bridge(_) | Command::Router(_) => Err(features::missing("zenoh")),
        Command::Robot(args) => programs::robot::main(&args),
        Command::Coordinator(args) => programs::coordinator::main(&args),
        Command::Simulator(args) => programs::simulator::main(&args),
    }
}

#[cfg(feature = "experiments")]
fn experiment(command: cli::ExperimentCommand) -> Result<u8, Failure> {
    use cli::ExperimentCommand;

    match command {
        ExperimentCommand::Study(args) => commands::study::study(&args),
        ExperimentCommand::StudyWorker => lamma_experiments::serve_order(request::campaign::resolve),
        ExperimentCommand::Bench(args) => commands::bench::bench(&args),
        ExperimentCommand::Compare(args) => commands::compare::compare(&args),
        ExperimentCommand::Fault(args) => commands::fault::fault(&args),
        ExperimentCommand::Scale(args) => commands::scale::scale(&args),
        ExperimentCommand::Rally(args) => lamma_experiments::scale::member::member(&args.process()),
    }
}

fn format_of(command: &Command) -> Format {
    match command {
        Command::Run(args) | Command::Solve(cli::SolveArgs { run: args }) => args.common.format,
        Command::Up(args) => args.run.common.format,
        Command::Client(command) => command.client().format,
        Command::Host(args) => args.format,
        Command::Clean(args) => args.format,
        Command::Doctor(args) => args.format,
        Command::Coordinator(args) => args.format,
        #[cfg(feature = "experiments")]
        Command::Experiment(command) => command.format(),
        Command::Plan(args) => args.format,
        Command::Validate(args) => args.format,
        Command::List(args) => args.format,
        Command::Show(args) => args.format,
        Command::Top(args) => args.format,
        Command::Logs(args) => args.format,
        _ => Format::Text,
    }
}

/// Tells what went wrong; where JSON was asked for, standard output still gets its one object.
fn report(failure: &Failure, format: Format) -> u8 {
    eprintln!("error: {failure}");
    for deviation in failure.deviations.clone().iter().filter(|it| !failure.text.contains(&it.text)) {
        eprintln!("deviation {}", plain(&deviation.to_string()));
    }
    if format == Format::Json {
        out::say(json::failure(failure));
    }
    failure.code
}

fn log_to_stderr(verbose: u8, is_member: bool) {
    let default = match verbose {
        // Zenoh warns of every client whose Unix socket has no name, and no client's socket has one.
        0 => "warn,zenoh_link_unixsock_stream=error",
        // A member logs to its file. The terminal has the same events in words.
        1 if !is_member => "info,lamma_team::record::pen=warn",
        1 => "info",
        2 => "debug",
        _ => "trace",
    };
    let asked = std::env::var("LAMMA_LOG").ok().and_then(|text| text.parse::<Targets>().ok());
    let filter = asked.or_else(|| default.parse().ok()).unwrap_or_default();
    // A log file is read by people and by `lamma logs`: colours are for terminals.
    let colours = AutoStream::choice(&std::io::stderr()) != ColorChoice::Never;
    let lines = tracing_subscriber::fmt::layer().with_writer(std::io::stderr).with_ansi(colours);
    // It would report a full disk by a print that panics.
    let lines = lines.log_internal_errors(false);
    // Fails only if a logger is there already.
    let _ = tracing_subscriber::registry().with(lines).with(filter).try_init();
}
