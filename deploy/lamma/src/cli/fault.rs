//! Arguments of `lamma fault`.

use std::ops::Range;
use std::path::PathBuf;
use std::str::FromStr;

use clap::builder::ArgPredicate;
use clap::{Args, Subcommand};
use lamma_experiments::bench::method::MethodKind;
use lamma_team::Transport;
use lamma_team::run::world::Privacy;

use super::choice::{Format, seconds};
use super::run::CommonArgs;
use super::values;

// See [`Command::Fault`](super::Command::Fault).
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub struct FaultArgs {
    /// Campaigns and suites.
    #[command(subcommand)]
    pub what: Option<FaultCommand>,
    /// The instruction, in plain English.
    #[arg(required_unless_present_any = ["pddl", "codmap", "tasks"], conflicts_with_all = ["pddl", "codmap", "tasks"])]
    pub instruction: Option<String>,
    /// The scene, such as FloorPlan6.
    #[arg(long, requires = "instruction", required_unless_present_any = ["pddl", "codmap", "tasks"])]
    pub scene: Option<String>,
    /// The robots, as `lamma run` takes them.
    #[arg(
        long,
        value_name = "ROBOTS",
        requires = "instruction",
        required_unless_present_any = ["pddl", "codmap", "tasks", "robot"]
    )]
    pub team: Vec<String>,
    /// A robot that is not in the catalogue, as `lamma run` takes it.
    #[arg(long, value_name = "ROBOT", requires = "instruction")]
    pub robot: Vec<String>,
    /// Instead of an instruction: a multi-agent PDDL task in one domain and one problem file.
    #[arg(long, num_args = 2, value_names = ["DOMAIN", "PROBLEM"])]
    pub pddl: Option<Vec<PathBuf>>,
    /// Instead of an instruction: a folder with domain-AGENT.pddl and problem-AGENT.pddl for each agent.
    #[arg(long, value_name = "DIR", conflicts_with = "pddl")]
    pub codmap: Option<PathBuf>,
    /// See `lamma run --help`.
    #[arg(long, value_parser = values::privacy(), default_value = "trusted", requires = "codmap")]
    pub privacy: Privacy,
    /// Instead of an instruction: all tasks of a file, one JSON object a line.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["pddl", "codmap"])]
    pub tasks: Option<PathBuf>,
    /// Plan for the tasks' own goals instead of understanding their sentences.
    #[arg(long, requires = "tasks")]
    pub goals_given: bool,
    /// Only tasks whose id contains this.
    #[arg(long, requires = "tasks")]
    pub only: Option<String>,
    /// What is tried, each in a run of its own: lists, `each` robot and `every` step are tried one after the other
    /// [default: "kill each before every"].
    #[arg(long, value_name = "FAULT")]
    pub fault: Vec<String>,
    /// Runs at once [default: as many as there are processors, at most 4].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=64))]
    pub jobs: Option<u16>,
    /// Write tables, plots and what really happened to this folder.
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Options shared with other commands.
    #[command(flatten)]
    pub common: CommonArgs,
}

// The kinds of experiments beyond one line.
#[derive(Debug, Subcommand)]
pub enum FaultCommand {
    /// Carry out the campaign that a file describes.
    Run(CampaignArgs),
    /// Do one run of a campaign again, from its seed and the faults that really happened.
    Replay(ReplayArgs),
    /// The frozen suite of that number: the same tasks, faults and seeds for everybody.
    Suite(SuiteArgs),
    /// Try drawn faults of every kind on all processes of a small team, in one process and under virtual time: thousands
    /// of runs a minute, each repeated by its seed.
    Sim(SimArgs),
}

// See [`FaultCommand::Sim`].
#[derive(Debug, Args)]
pub struct SimArgs {
    /// Which runs: FIRST..END, or one.
    #[arg(long, value_name = "SEEDS", default_value = "0..10000")]
    pub seeds: Seeds,
    /// Tell each of them, line by line.
    #[arg(long)]
    pub story: bool,
    /// Runs at once [default: as many as there are processors].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=1024))]
    pub jobs: Option<u16>,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

/// Seeds, from the first to the one before the end.
#[derive(Clone, Debug)]
pub struct Seeds(pub Range<u64>);

impl FromStr for Seeds {
    type Err = String;

    fn from_str(text: &str) -> Result<Seeds, String> {
        let number = |text: &str| text.trim().parse::<u64>().ok();
        let range = match text.split_once("..") {
            None => number(text).and_then(|seed| Some(seed..seed.checked_add(1)?)),
            Some((first, end)) => number(first).zip(number(end)).map(|(first, end)| first..end),
        };
        let range = range.filter(|range| !range.is_empty());
        range.map(Seeds).ok_or_else(|| "write a seed, or FIRST..END with END beyond FIRST: 0..10000".into())
    }
}

// See [`FaultCommand::Run`].
#[derive(Debug, Args)]
pub struct CampaignArgs {
    /// The campaign, a TOML file.
    pub file: PathBuf,
    /// Where tables, plots and what really happened go.
    #[arg(long, value_name = "DIR", required_unless_present = "dry_run")]
    pub out: Option<PathBuf>,
    /// Say how many runs that are and how long they will take, and whether every fault finds its target.
    #[arg(long)]
    pub dry_run: bool,
    /// Runs at once [default: as many as there are processors, at most 4].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=64))]
    pub jobs: Option<u16>,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

// See [`FaultCommand::Replay`].
#[derive(Debug, Args)]
pub struct ReplayArgs {
    /// The folder that the campaign was written to.
    pub folder: PathBuf,
    /// The number of the run in its table.
    pub run: usize,
    /// Where logs and artefacts go [default: .lamma/runs/<id>].
    #[arg(long)]
    pub run_dir: Option<PathBuf>,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

// See [`FaultCommand::Suite`].
#[derive(Debug, Args)]
pub struct SuiteArgs {
    /// Which suite.
    #[arg(value_parser = clap::value_parser!(u16).range(1..=1))]
    pub number: u16,
    /// The method: LaMMA-P, or one to compare it with, which needs a chat model (--lm).
    #[arg(long, value_parser = values::method(), default_value = "lamma-p")]
    pub method: MethodKind,
    /// The language model, for other methods than LaMMA-P.
    #[arg(
        long,
        default_value = "offline",
        default_value_ifs = [
            ("lm_url", ArgPredicate::IsPresent, "openai"),
            ("lm_model", ArgPredicate::IsPresent, "openai"),
        ]
    )]
    pub lm: String,
    /// Base URL of its chat-completions endpoint [env: OPENAI_BASE_URL].
    #[arg(long)]
    pub lm_url: Option<String>,
    /// Its name [env: LAMMA_LM_MODEL].
    #[arg(long)]
    pub lm_model: Option<String>,
    /// The transport between the processes.
    #[arg(long, value_parser = values::transport(), default_value = "iceoryx2")]
    pub bus: Transport,
    /// Only tasks whose id contains this: to try it out. The table says so.
    #[arg(long)]
    pub only: Option<String>,
    /// Where tables, plots and what really happened go.
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Runs at once [default: as many as there are processors, at most 4].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=64))]
    pub jobs: Option<u16>,
    /// Give a run up after this many seconds.
    #[arg(long, default_value_t = 60.0, value_parser = seconds)]
    pub time_limit: f64,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}
