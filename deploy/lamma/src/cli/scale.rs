//! Arguments of `lamma scale` and of its processes.

use std::num::NonZeroU16;
use std::path::PathBuf;

use clap::Args;
use lamma_experiments::scale::member::{RallyProcess, RallyRole};
use lamma_team::Transport;
use lamma_world::Shipped;

use super::choice::{Format, seconds};
use super::list::List;
use super::member::ChildArgs;
use super::values;

// The arguments of `lamma scale`.
#[derive(Debug, Args)]
#[command(group = clap::ArgGroup::new("mission").args(["scene", "world", "example"]))]
pub struct ScaleArgs {
    /// The instruction to run with each team size. If you give no task, only the transport is measured.
    #[arg(requires = "mission")]
    pub instruction: Option<String>,
    /// Household scene. Each team is formed as with `lamma run --team N`.
    #[arg(long)]
    pub scene: Option<String>,
    /// Folder or site file of a world. A team of size N consists of the world's first N robots.
    #[arg(long, value_name = "DIR")]
    pub world: Option<PathBuf>,
    /// Example world to generate, with one map for all team sizes: warehouse, hospital, assembly or traffic.
    #[arg(long, value_name = "NAME")]
    pub example: Option<Shipped>,
    /// Number of goals per robot in the example world.
    #[arg(long, value_name = "N", default_value_t = 2, requires = "example", value_parser = clap::value_parser!(u16).range(1..=100))]
    pub goals_per_robot: u16,
    /// PDDL goal to use instead of an instruction or the problem's goal.
    #[arg(long, value_name = "PDDL", requires = "mission", conflicts_with = "instruction")]
    pub goal: Option<String>,
    /// PDDL types whose objects are robots, separated by commas, or `auto` to infer them.
    #[arg(long, value_name = "TYPES", requires = "world")]
    pub agent_type: Option<String>,
    /// Reveal the world's hidden facts to the team from the start.
    #[arg(long, requires = "world")]
    pub reveal: bool,
    /// Number of runs per team size, with consecutive seeds.
    #[arg(long, default_value_t = 3, requires = "mission", value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub repeats: u16,
    /// How jobs are assigned; see `lamma run --help`.
    #[arg(long, requires = "mission")]
    pub allocator: Option<String>,
    /// External PDDL planner that the robots use to compute their bids; see `lamma run --help`.
    #[arg(long, value_name = "[ROBOT=]COMMAND", requires = "mission")]
    pub planner: Vec<String>,
    /// Additional `lamma run` options to pass to each run.
    #[arg(last = true, requires = "mission", value_name = "RUN_OPTIONS")]
    pub options: Vec<String>,
    /// Team sizes, separated by commas.
    #[arg(long, default_value = "2,16,64")]
    pub agents: List<NonZeroU16>,
    /// The transport between the processes.
    #[arg(long, value_parser = values::transport(), default_value = "iceoryx2")]
    pub bus: Transport,
    /// Number of worker processes that host the robots, or `auto` for one per core [default: one per robot].
    #[arg(long, value_name = "N|auto", value_parser = values::workers)]
    pub workers: Option<u16>,
    /// Number of barrier rounds of the transport benchmark [default: 2000 divided by the team size, from 20 to 200].
    #[arg(long, conflicts_with = "mission", value_parser = clap::value_parser!(u32).range(1..=1000))]
    pub rounds: Option<u32>,
    /// Random seed of the first run.
    #[arg(long, default_value_t = 0)]
    pub seed: u64,
    /// Time limit of one run, in seconds.
    #[arg(long, default_value_t = 120.0, value_parser = seconds)]
    pub time_limit: f64,
    /// Do not write the event log (record.jsonl).
    #[arg(long)]
    pub no_record: bool,
    /// Also write the plot to this file. The folder of the results always has it as scale.svg.
    #[arg(long, value_name = "FILE")]
    pub plot: Option<PathBuf>,
    /// Folder for results and logs. Use the same folder again to resume an interrupted measurement [default:
    /// .lamma/runs/<id>].
    #[arg(long, visible_alias = "out")]
    pub run_dir: Option<PathBuf>,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

impl ScaleArgs {
    /// The options that are passed on to each run.
    pub(crate) fn run_options(&self) -> Vec<String> {
        let allocator = self.allocator.iter().map(|value| format!("--allocator={value}"));
        let planners = self.planner.iter().map(|value| format!("--planner={value}"));
        allocator.chain(planners).chain(self.options.iter().cloned()).collect()
    }
}

// What a process of `lamma scale` needs to know.
#[derive(Debug, Args)]
pub struct RallyArgs {
    /// What it is.
    #[arg(long, value_parser = values::role())]
    pub role: RallyRole,
    /// As every process; a process of many robots is called by the first of them.
    #[command(flatten)]
    pub child: ChildArgs,
    /// When the coordinator gives up.
    #[arg(long, default_value_t = 120_000)]
    pub limit_ms: u64,
}

impl RallyArgs {
    pub fn process(&self) -> RallyProcess {
        RallyProcess { role: self.role, child: self.child.member(), limit_ms: self.limit_ms }
    }
}
