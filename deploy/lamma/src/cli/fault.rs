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

// See `ExperimentCommand::Fault`.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub struct FaultArgs {
    /// Campaigns and suites.
    #[command(subcommand)]
    pub what: Option<FaultCommand>,
    /// The instruction, in plain English.
    #[arg(required_unless_present_any = ["pddl", "codmap", "tasks", "world", "goal"], conflicts_with_all = ["codmap", "tasks", "goal"])]
    pub instruction: Option<String>,
    /// Household scene, such as FloorPlan6.
    #[arg(long, required_unless_present_any = ["pddl", "codmap", "tasks", "world"], conflicts_with_all = ["pddl", "codmap", "tasks", "world"])]
    #[arg(help_heading = "Task")]
    pub scene: Option<String>,
    /// The household robots, as for `lamma run`.
    #[arg(
        long,
        value_name = "ROBOTS",
        requires = "scene",
        required_unless_present_any = ["pddl", "codmap", "tasks", "world", "robot"],
        help_heading = "Task"
    )]
    pub team: Vec<String>,
    /// A robot that is not in the catalogue, as for `lamma run`.
    #[arg(long, value_name = "ROBOT", requires = "scene", help_heading = "Task")]
    pub robot: Vec<String>,
    /// A site file, or the folder of your own world; see `lamma new --world`.
    #[arg(long, value_name = "DIR", conflicts_with_all = ["pddl", "codmap", "tasks"], help_heading = "Task")]
    pub world: Option<PathBuf>,
    /// PDDL goal to use instead of an instruction or the problem's goal.
    #[arg(long, value_name = "PDDL", conflicts_with_all = ["codmap", "tasks"], help_heading = "Task")]
    pub goal: Option<String>,
    /// PDDL types whose objects are robots, separated by commas, or `auto` to infer them.
    #[arg(long, value_name = "TYPES", value_delimiter = ',', conflicts_with_all = ["scene", "codmap", "tasks"])]
    #[arg(help_heading = "Task")]
    pub agent_type: Vec<String>,
    /// Reveal the world's hidden facts to the team from the start.
    #[arg(long, conflicts_with_all = ["scene", "codmap", "tasks"], help_heading = "Task")]
    pub reveal: bool,
    /// PDDL domain and problem files. If no action declares an `:agent`, the task runs with a single robot, unless you
    /// pass --agent-type.
    #[arg(long, num_args = 2, value_names = ["DOMAIN", "PROBLEM"], help_heading = "Task")]
    pub pddl: Option<Vec<PathBuf>>,
    /// A factored MA-PDDL task: a folder with domain-AGENT.pddl and problem-AGENT.pddl for each agent.
    #[arg(long, value_name = "DIR", conflicts_with = "pddl", help_heading = "Task")]
    pub codmap: Option<PathBuf>,
    /// What the agents of a factored task disclose to the coordinator.
    #[arg(long, value_parser = values::privacy(), default_value = "trusted", requires = "codmap")]
    #[arg(help_heading = "Task")]
    pub privacy: Privacy,
    /// Run all household tasks in this file (JSON Lines).
    #[arg(long, value_name = "FILE", conflicts_with_all = ["pddl", "codmap"], help_heading = "Task")]
    pub tasks: Option<PathBuf>,
    /// Plan for the tasks' stored goals instead of their instructions.
    #[arg(long, requires = "tasks", help_heading = "Task")]
    pub goals_given: bool,
    /// Run only the tasks whose id contains this text.
    #[arg(long, requires = "tasks", help_heading = "Task")]
    pub only: Option<String>,
    /// Fault to inject; may be repeated. Lists and the keywords `each` (robot) and `every` (step) expand to one run per
    /// combination [default: "kill each before every"].
    #[arg(long, value_name = "FAULT", help_heading = "Faults and recovery")]
    pub fault: Vec<String>,
    /// Number of parallel runs [default: one per processor, at most 4].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=64), help_heading = "Execution")]
    pub jobs: Option<u16>,
    /// Output folder for tables, plots and evidence. Use the same folder again to resume an interrupted experiment.
    #[arg(long, value_name = "DIR", help_heading = "Output")]
    pub out: Option<PathBuf>,
    /// Options shared with other commands.
    #[command(flatten)]
    pub common: CommonArgs,
}

// The kinds of experiments beyond one line.
#[derive(Debug, Subcommand)]
pub enum FaultCommand {
    /// Run a fault campaign from a TOML file.
    Run(CampaignArgs),
    /// Rank the recovery policies, the example allocators and your own on the cases of a campaign.
    Rank(RankArgs),
    /// Reproduce one run of a campaign from its seed and faults.
    Replay(ReplayArgs),
    /// Run a built-in suite with fixed tasks, faults and seeds.
    Suite(SuiteArgs),
    /// Run a deterministic simulation that injects random faults into all processes, in virtual time. The seed
    /// determines the world, the team size and the faults.
    Sim(SimArgs),
}

// See [`FaultCommand::Sim`].
#[derive(Debug, Args)]
pub struct SimArgs {
    /// Seeds to run: a single seed, or a range FIRST..END that excludes END.
    #[arg(long, value_name = "SEEDS", default_value = "0..10000")]
    pub seeds: Seeds,
    /// Simulate a standing team with executors, add and remove objects and robots, and check the team against the true
    /// world state.
    #[arg(long)]
    pub standing: bool,
    /// Print every event of each run.
    #[arg(long)]
    pub story: bool,
    /// Number of parallel runs [default: one per processor].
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
        range.map(Seeds).ok_or_else(|| {
            "expected a seed, or a range FIRST..END where END is greater than FIRST, such as 0..10000".into()
        })
    }
}

// See [`FaultCommand::Run`].
#[derive(Debug, Args)]
pub struct CampaignArgs {
    /// The campaign, a TOML file.
    pub file: PathBuf,
    /// Output folder for tables, plots and evidence. Use the same folder again to resume an interrupted experiment.
    #[arg(long, value_name = "DIR", required_unless_present = "dry_run")]
    pub out: Option<PathBuf>,
    /// Check the campaign and print its size, without running anything.
    #[arg(long)]
    pub dry_run: bool,
    /// Number of parallel runs [default: one per processor, at most 4].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=64))]
    pub jobs: Option<u16>,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

// See [`FaultCommand::Rank`].
#[derive(Debug, Args)]
pub struct RankArgs {
    /// The campaign, a TOML file with faults at logical times.
    pub file: PathBuf,
    /// Add your own allocator to the ranking; may be repeated.
    #[arg(long, value_name = "command:COMMAND")]
    pub allocator: Vec<String>,
    /// Count goals as late if they are reached after this logical time [default: use only the task's own deadlines].
    #[arg(long, value_name = "TIME", value_parser = logical_time)]
    pub deadline: Option<f64>,
    /// Output folder for tables and runs. Use the same folder again to resume an interrupted ranking.
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Number of parallel runs [default: one per processor, at most 4].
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
    /// The number of the run in the campaign's table.
    pub run: usize,
    /// Folder for the run's logs and results [default: .lamma/runs/<id>].
    #[arg(long)]
    pub run_dir: Option<PathBuf>,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

// See [`FaultCommand::Suite`].
#[derive(Debug, Args)]
pub struct SuiteArgs {
    /// The suite to run. 1: single faults on 70 household tasks. 2: faults at logical times in four worlds with 4 to
    /// 100 robots, under each recovery policy. 3: a ranking of recovery policies and allocators, with traffic,
    /// deadlines and hidden state.
    #[arg(value_parser = clap::value_parser!(u16).range(1..=3))]
    pub number: u16,
    /// Add your own allocator to the ranking of suite 3; may be repeated.
    #[arg(long, value_name = "command:COMMAND")]
    pub allocator: Vec<String>,
    /// Planning method: LaMMA-P, or a baseline. Baselines require a chat model (--lm).
    #[arg(long, value_parser = values::method(), default_value = "lamma-p")]
    pub method: MethodKind,
    /// Language model for the baseline methods.
    #[arg(
        long,
        default_value = "offline",
        default_value_ifs = [
            ("lm_url", ArgPredicate::IsPresent, "openai"),
            ("lm_model", ArgPredicate::IsPresent, "openai"),
        ]
    )]
    pub lm: String,
    /// Base URL of the chat-completions endpoint [env: OPENAI_BASE_URL].
    #[arg(long, value_parser = values::PublicUrl)]
    pub lm_url: Option<String>,
    /// Name of the chat model [env: LAMMA_LM_MODEL].
    #[arg(long)]
    pub lm_model: Option<String>,
    /// Transport between the processes. For suite 3, the default is inproc.
    #[arg(long, value_parser = values::transport(), default_value = "iceoryx2")]
    #[arg(default_value_if("number", "3", "inproc"))]
    pub bus: Transport,
    /// Run only the tasks whose id contains this text.
    #[arg(long)]
    pub only: Option<String>,
    /// Output folder for tables, plots and evidence. Use the same folder again to resume an interrupted experiment.
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Number of parallel runs [default: one per processor, at most 4].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=64))]
    pub jobs: Option<u16>,
    /// Time limit per run, in seconds. For suite 3, the default is 600.
    #[arg(long, default_value_t = 60.0, default_value_if("number", "3", "600"), value_parser = seconds)]
    pub time_limit: f64,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

/// A positive logical time.
fn logical_time(text: &str) -> Result<f64, String> {
    seconds(text).map_err(|_| "expected a positive time, in the same unit as the makespan".into())
}
