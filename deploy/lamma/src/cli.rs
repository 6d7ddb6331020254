//! The command line.

use std::num::NonZeroU16;
use std::path::PathBuf;

use clap::{Args, Parser, Subcommand, ValueEnum};

mod choice;
mod export;
mod fault;
mod host;
mod look;
mod member;
mod method;
mod report;
mod run;
mod team;

pub use choice::{AllocatorArg, BusArg, CombinerArg, Format, Privacy};
pub use export::*;
pub use fault::{CampaignArgs, FaultArgs, FaultCommand, ReplayArgs, SimArgs, SuiteArgs};
pub use host::*;
pub use look::*;
pub use member::*;
pub use method::{MODULES, MethodArg, Module, Without};
pub use report::ReportArgs;
pub use run::*;
pub use team::TeamArgs;

use choice::{List, seconds};

/// Teams of robots that plan, act and survive.
#[derive(Debug, Parser)]
#[command(name = "lamma", version, about, max_term_width = 100, subcommand_required = true)]
pub struct Cli {
    /// What to do.
    #[command(subcommand)]
    pub command: Command,

    /// More in the logs: -v for info, -vv for debug, -vvv for trace.
    #[arg(short, long, global = true, action = clap::ArgAction::Count)]
    pub verbose: u8,
}

/// The commands. Only the flags of the one asked for are built: a short `lamma plan` is mostly its start.
#[derive(Debug, Subcommand)]
#[command(defer = true)]
pub enum Command {
    /// Carry out an instruction with a team of robot processes.
    Run(RunArgs),
    /// Everything but execution: print the combined plan, its makespan and the lower bound.
    Solve(RunArgs),
    /// Plan one classical PDDL task and print the plan in the IPC format.
    Plan(PlanArgs),
    /// Check a plan against its task: 0 valid, 1 not, with the failing step and the missing fact.
    Validate(ValidateArgs),
    /// Run a suite of tasks and print the metric table.
    Bench(BenchArgs),
    /// Put the results of several benchmarks into one table, and say whether they differ on the same tasks.
    Compare(CompareArgs),
    /// Try faults on a task: every robot dies before each of its steps, or what you name.
    Fault(Box<FaultArgs>),
    /// Measure teams of growing size: start-up, memory, meetings of all, actions, and that nothing is left.
    Scale(ScaleArgs),
    /// Show a run, or a folder of runs, as one HTML file that needs no network.
    Report(ReportArgs),
    /// Remove what crashed runs have left behind.
    Clean(CleanArgs),
    /// Check whether this host can carry a team: memory, limits, leftovers, clock, a model's endpoint.
    Doctor(DoctorArgs),
    /// Explain a diagnostic code, such as `pddl::unknown-predicate`.
    Explain {
        /// The code.
        code: String,
    },
    /// List scenes with rooms and sizes, robots with skills, or runs. The first word of a line is the name.
    List(ListArgs),
    /// Look before you run: what is in a scene and in what state, or what a robot can do.
    Show(ShowArgs),
    /// Watch a run: what each robot does or waits for, and what its process uses.
    Top(TopArgs),
    /// Read what has happened in a run, and what its processes say, in the order of time.
    Logs(LogsArgs),
    /// Hand a run on to other tools.
    Export(ExportArgs),
    /// Print a completion script for a shell.
    Completions {
        /// Which shell.
        shell: clap_complete::Shell,
    },
    /// Write the folder of a run, to be started by hand on several hosts.
    Prepare(PrepareArgs),
    /// One host's part of a prepared run whose team is spread over several hosts.
    Host(HostArgs),
    /// What carries between hosts (started by `lamma host`).
    #[command(hide = true)]
    Bridge(BridgeArgs),
    /// Files to begin with: the identities of a team on several hosts (--secure), the questions to a chat model (--prompts).
    New(NewArgs),
    /// A Zenoh router that the processes of a run on several hosts meet at.
    Router(RouterArgs),
    /// A robot process (`lamma run` starts them; by hand with --bus zenoh).
    Robot(ChildArgs),
    /// The coordinator process (`lamma run` starts it; by hand with --bus zenoh it prints the outcome).
    Coordinator(CoordinatorArgs),
    /// The simulator process (`lamma run` starts it; by hand with --bus zenoh).
    Simulator(ChildArgs),
    /// A process of `lamma scale`.
    #[command(hide = true)]
    Rally(RallyArgs),
}

impl Command {
    /// Whether it is one process of a team, which its launcher watches over.
    pub fn is_member(&self) -> bool {
        matches!(
            self,
            Command::Robot(_)
                | Command::Coordinator(_)
                | Command::Simulator(_)
                | Command::Bridge(_)
                | Command::Rally(_)
        )
    }

    /// Whether it is to speak over Zenoh, as far as its arguments say.
    #[cfg(not(feature = "zenoh"))]
    pub fn is_over_a_network(&self) -> bool {
        match self {
            Command::Run(args) | Command::Solve(args) => args.common.bus == BusArg::Zenoh,
            Command::Bench(args) => args.common.bus == BusArg::Zenoh,
            Command::Fault(args) => match &args.what {
                None => args.common.bus == BusArg::Zenoh,
                Some(FaultCommand::Suite(args)) => args.bus == BusArg::Zenoh,
                Some(_) => false,
            },
            Command::Scale(args) => args.bus == BusArg::Zenoh,
            Command::Rally(args) => args.child.bus == BusArg::Zenoh,
            Command::Robot(child) | Command::Simulator(child) => child.bus == BusArg::Zenoh,
            Command::Coordinator(args) => args.child.bus == BusArg::Zenoh,
            _ => false,
        }
    }

    /// Whether the command has anything to log. Those that have not start faster without a logger.
    pub fn logs(&self) -> bool {
        !matches!(
            self,
            Command::Plan(_)
                | Command::Validate(_)
                | Command::Explain { .. }
                | Command::List(_)
                | Command::Show(_)
                | Command::Top(_)
                | Command::Logs(_)
                | Command::Export(_)
                | Command::Completions { .. }
        )
    }
}

// The arguments of `lamma plan`.
#[derive(Debug, Args)]
pub struct PlanArgs {
    /// The domain file.
    pub domain: PathBuf,
    /// The problem file.
    pub problem: PathBuf,
    /// The search: auto, anytime (better and better plans until the limit or Ctrl-C), or a name the planner
    /// lists when it does not know one.
    #[arg(long, default_value = "auto")]
    pub search: String,
    /// Give up after this many seconds.
    #[arg(long, value_parser = seconds)]
    pub time_limit: Option<f64>,
    /// Give up above this much memory, in MiB.
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    pub memory_limit: Option<u32>,
    /// Write the plan to this file too; with `--search anytime` each better one when it is found.
    #[arg(long)]
    pub plan_file: Option<PathBuf>,
    /// Print the grounded task instead of planning.
    #[arg(long)]
    pub sas: bool,
    /// How to print the result.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

// The arguments of `lamma validate`.
#[derive(Debug, Args)]
pub struct ValidateArgs {
    /// The domain file.
    pub domain: PathBuf,
    /// The problem file.
    pub problem: PathBuf,
    /// The plan file.
    pub plan: PathBuf,
    /// How to print the result.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

// The arguments of `lamma bench`.
#[derive(Debug, Args)]
pub struct BenchArgs {
    /// A task file: one JSON object for each task, one a line or in a list.
    #[arg(long, conflicts_with_all = ["mat_thor", "codmap"], required_unless_present_any = ["mat_thor", "generated", "codmap"])]
    pub tasks: Option<PathBuf>,
    /// A folder of multi-agent PDDL tasks, laid out as CoDMAP's: unfactored/DOMAIN/PROBLEM/ and
    /// factored/DOMAIN/PROBLEM/, with reference_values.json if there is one.
    #[arg(long, value_name = "DIR", conflicts_with = "mat_thor")]
    pub codmap: Option<PathBuf>,
    /// Carry out the factored tasks, one process per agent, instead of solving the unfactored ones.
    #[arg(long, requires = "codmap")]
    pub factored: bool,
    /// With --factored: see `lamma run --help`.
    #[arg(long, value_enum, default_value = "trusted", requires = "factored")]
    pub privacy: Privacy,
    /// A folder of MAT-THOR or MAT2-THOR task files, read as they were released.
    #[arg(long)]
    pub mat_thor: Option<PathBuf>,
    /// The robots of the MAT-THOR files [default: the catalogue].
    #[arg(long, requires = "mat_thor")]
    pub robots: Option<PathBuf>,
    /// So many tasks made up for each of the 120 floor plans, by the seed.
    #[arg(long, value_name = "N", conflicts_with_all = ["tasks", "mat_thor"], value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub generated: Option<u16>,
    /// Only tasks whose id contains this.
    #[arg(long)]
    pub only: Option<String>,
    /// Only tasks in these rooms, such as FloorPlan15,FloorPlan414.
    #[arg(long, value_delimiter = ',', value_name = "SCENES", conflicts_with_all = ["codmap", "write_references"])]
    pub scene: Vec<String>,
    /// Tasks at once.
    #[arg(long, default_value_t = 1)]
    pub jobs: usize,
    /// Write results.json, results.csv, tables in Markdown and LaTeX (the same for the same seed) and timings.json to this folder.
    #[arg(long)]
    pub out: Option<PathBuf>,
    /// The method: LaMMA-P, or one to compare it with, which needs a chat model (--lm).
    #[arg(long, value_enum, default_value = "lamma-p")]
    pub method: MethodArg,
    /// Run the suite again without some of LaMMA-P's modules, and print the table of the ablation: P (precondition
    /// identifier), V (PDDL validator), G (problem generator), D (decomposition). `P,V` is two runs, `PV` one
    /// without both.
    #[arg(long, value_delimiter = ',', value_name = "MODULES")]
    pub without: Vec<Without>,
    /// Let the embedded default read what the chat model gives no usable answer to. Without this such tasks fail: the
    /// table is the model's own.
    #[arg(long)]
    pub fall_back: bool,
    /// Plan for the tasks' own goals instead of understanding their sentences.
    #[arg(long)]
    pub goals_given: bool,
    /// Also print what the formulas of the released MAT-THOR evaluator give, for comparison only.
    #[arg(long)]
    pub compat: bool,
    /// Instead of a run: work out the best schedule and the proved bound of each task, and write them into the file.
    #[arg(long, requires = "tasks", conflicts_with_all = ["goals_given", "compat", "only"])]
    pub write_references: bool,
    /// Options shared with other commands.
    #[command(flatten)]
    pub common: CommonArgs,
}

// The arguments of `lamma compare`.
#[derive(Debug, Args)]
pub struct CompareArgs {
    /// Folders that `lamma bench --out` has written; the first is what the others are compared with.
    #[arg(required = true, value_name = "DIR")]
    pub results: Vec<PathBuf>,
    /// Write the tables to this folder, too, as Markdown and LaTeX.
    #[arg(long)]
    pub out: Option<PathBuf>,
    /// How to print them.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

// The arguments of `lamma scale`.
#[derive(Debug, Args)]
pub struct ScaleArgs {
    /// The sizes of the teams, separated by commas.
    #[arg(long, default_value = "2,16,64")]
    pub agents: List<NonZeroU16>,
    /// The transport between the processes.
    #[arg(long, value_enum, default_value = "iceoryx2")]
    pub bus: BusArg,
    /// Host the robots in so many processes instead of one each.
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=1024))]
    pub workers: Option<u16>,
    /// How often all meet [default: 2000 shared among the robots, at least 20, at most 200].
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=1000))]
    pub rounds: Option<u32>,
    /// Where the robots start is drawn from it.
    #[arg(long, default_value_t = 0)]
    pub seed: u64,
    /// Give a team up after this many seconds.
    #[arg(long, default_value_t = 120.0, value_parser = seconds)]
    pub time_limit: f64,
    /// Write no record.jsonl of what the robots do.
    #[arg(long)]
    pub no_record: bool,
    /// Write the plot to this file.
    #[arg(long, default_value = "scale.svg")]
    pub plot: PathBuf,
    /// Where logs and artefacts go [default: .lamma/runs/<id>].
    #[arg(long)]
    pub run_dir: Option<PathBuf>,
    /// How to print the result.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

// What a process of `lamma scale` needs to know.
#[derive(Debug, Args)]
pub struct RallyArgs {
    /// What it is.
    #[arg(long, value_enum)]
    pub role: RallyRole,
    /// As every process; a process of many robots is called by the first of them.
    #[command(flatten)]
    pub child: ChildArgs,
    /// When the coordinator gives up.
    #[arg(long, default_value_t = 120_000)]
    pub limit_ms: u64,
}

/// What a process of `lamma scale` is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum RallyRole {
    /// The coordinator.
    Coordinator,
    /// The simulator.
    Simulator,
    /// One robot, or all that share a process.
    Robots,
}

#[cfg(test)]
mod tests {
    use clap::{Command, CommandFactory};

    /// A command and all below it, with their names from the first word on.
    fn all<'c>(command: &'c Command, name: &str, found: &mut Vec<(String, &'c Command)>) {
        for sub in command.get_subcommands().filter(|sub| sub.get_name() != "help") {
            let name = format!("{name} {}", sub.get_name());
            found.push((name.clone(), sub));
            all(sub, &name, found);
        }
    }

    /// What of a help text speaks to those who have the source.
    fn inner(text: &str) -> Vec<&str> {
        let is_path = |word: &str| {
            let crate_path = word.split("::").count() > 1 && word.contains(|c: char| c.is_ascii_uppercase());
            let file = [".rs", ".md"].iter().any(|ending| word.ends_with(ending));
            let folder = ["domains/", "docs/", "deploy/", "coordinator/", "shared/", "tests/"];
            crate_path || file || folder.iter().any(|folder| word.starts_with(folder))
        };
        let words = text.split(|c: char| c.is_whitespace() || "()`,;".contains(c));
        words
            .map(|word| word.trim_end_matches(['.', ':']))
            .filter(|w| w.starts_with("[`") || is_path(w))
            .collect()
    }

    #[test]
    fn help_begins_with_what_a_command_does_and_is_for_users() {
        let mut cli = super::Cli::command();
        // Before the arguments are built, a command is called what the list of commands says of it.
        let said: Vec<String> = cli
            .get_subcommands()
            .map(|sub| sub.get_about().map(ToString::to_string).unwrap_or_default())
            .collect();
        cli.build();
        for (sub, said) in cli.get_subcommands().zip(said) {
            assert!(!said.is_empty(), "lamma {} does not say what it does", sub.get_name());
            let about = sub.get_long_about().or(sub.get_about()).map(ToString::to_string).unwrap_or_default();
            assert!(
                about.starts_with(&said),
                "lamma {} --help begins with {about:?}: clap takes it from the doc comment of the arguments' struct; make \
                 that a plain comment",
                sub.get_name()
            );
        }
        let mut found = vec![("lamma".to_string(), &cli)];
        all(&cli, "lamma", &mut found);
        assert!(found.len() > 15, "{}", found.len());
        for (name, command) in found {
            let text = command.clone().render_long_help().to_string();
            assert_eq!(inner(&text), Vec::<&str>::new(), "{name} --help");
        }
        assert_eq!(
            inner("see [`Command::Plan`], `run::spec`, domains/README.md."),
            ["Command::Plan", "domains/README.md"]
        );
        assert_eq!(
            inner("such as `pddl::unknown-predicate`, tcp/HOST:PORT, .lamma/runs/<id>"),
            Vec::<&str>::new()
        );
    }

    #[test]
    fn a_chat_model_is_meant_where_one_is_named() {
        use clap::Parser;
        let lm = |more: &[&str]| {
            let args = [&["lamma", "run", "x", "--scene", "6", "--team", "robot1"], more].concat();
            match super::Cli::try_parse_from(args).map(|cli| cli.command) {
                Ok(super::Command::Run(args)) => args.common.lm,
                other => panic!("{other:?}"),
            }
        };
        assert_eq!(lm(&[]), "offline");
        assert_eq!(lm(&["--lm-url", "http://127.0.0.1:1/v1"]), "openai");
        assert_eq!(lm(&["--lm-model", "tiny"]), "openai");
        assert_eq!(lm(&["--lm-model", "tiny", "--lm", "replay:x"]), "replay:x");
    }

    #[test]
    fn lists_are_taken_as_people_write_them() {
        use super::List;
        for text in ["2,8", "2, 8", " 2 ;8,", ",2,,8"] {
            assert_eq!(text.parse(), Ok(List(vec![2, 8])), "{text}");
        }
        for text in ["", " , ", "2,x", "2 8"] {
            assert!(text.parse::<List<u16>>().is_err(), "{text}");
        }
    }
}
