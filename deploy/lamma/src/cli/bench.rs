//! Arguments of `lamma bench` and `lamma compare`.

use std::ops::Deref;
use std::path::PathBuf;

use clap::parser::ValueSource;
use clap::{ArgMatches, Args, Command, FromArgMatches};
use lamma_experiments::bench::method::{MethodKind, Switch, Switches};
use lamma_team::run::spec::Allocator;
use lamma_team::run::world::Privacy;

use super::choice::{CombinerArg, Format};
use super::own_methods::AllocatorArg;
use super::run::CommonArgs;
use super::values;

/// The arguments of `lamma bench`, with the defaults that depend on others.
#[derive(Debug)]
pub struct BenchArgs(BenchOptions);

impl Deref for BenchArgs {
    type Target = BenchOptions;

    fn deref(&self) -> &BenchOptions {
        &self.0
    }
}

impl FromArgMatches for BenchArgs {
    /// In the paper's tables the chat model does the work of all its modules, so it also allocates and combines.
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let mut options = BenchOptions::from_arg_matches(matches)?;
        let lacks_domains = options.without.iter().any(|row| row.0.contains(&Switch::Domains));
        let is_papers_table = lacks_domains || options.method.len() > 1;
        let is_open =
            |id: &str| is_papers_table && matches.value_source(id) == Some(ValueSource::DefaultValue);
        if is_open("allocator") {
            options.common.allocator = AllocatorArg::BuiltIn(Allocator::Lm);
        }
        if is_open("combiner") {
            options.common.combiner = CombinerArg::Lm;
        }
        Ok(BenchArgs(options))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        self.0.update_from_arg_matches(matches)
    }
}

impl Args for BenchArgs {
    fn augment_args(command: Command) -> Command {
        BenchOptions::augment_args(command)
    }

    fn augment_args_for_update(command: Command) -> Command {
        BenchOptions::augment_args_for_update(command)
    }
}

// The arguments of `lamma bench`, as they are given.
#[derive(Debug, Args)]
pub struct BenchOptions {
    /// File of tasks, with one JSON object per task, as JSON Lines or a JSON array.
    #[arg(long, conflicts_with_all = ["mat_thor", "codmap"], required_unless_present_any = ["mat_thor", "generated", "codmap"])]
    pub tasks: Option<PathBuf>,
    /// Folder of multi-agent PDDL tasks in the CoDMAP layout: unfactored/DOMAIN/PROBLEM/, factored/DOMAIN/PROBLEM/ and
    /// an optional reference_values.json.
    #[arg(long, value_name = "DIR", conflicts_with = "mat_thor")]
    pub codmap: Option<PathBuf>,
    /// Execute the factored tasks, one process per agent, instead of solving the unfactored ones.
    #[arg(long, requires = "codmap")]
    pub factored: bool,
    /// With --factored: what the agents disclose to the coordinator.
    #[arg(long, value_parser = values::privacy(), default_value = "trusted", requires = "factored")]
    pub privacy: Privacy,
    /// Folder of MAT-THOR or MAT2-THOR task files, in their original format.
    #[arg(long)]
    pub mat_thor: Option<PathBuf>,
    /// Robots that the MAT-THOR files refer to [default: the built-in catalogue].
    #[arg(long, requires = "mat_thor")]
    pub robots: Option<PathBuf>,
    /// Generate N random tasks for each of the 120 scenes, using --seed.
    #[arg(long, value_name = "N", conflicts_with_all = ["tasks", "mat_thor"], value_parser = clap::value_parser!(u16).range(1..=1000))]
    pub generated: Option<u16>,
    /// Run only the tasks whose id contains this text.
    #[arg(long)]
    pub only: Option<String>,
    /// Run only the tasks in these scenes, such as FloorPlan15,FloorPlan414.
    #[arg(long, value_delimiter = ',', value_name = "SCENES", conflicts_with_all = ["codmap", "write_references"])]
    pub scene: Vec<String>,
    /// Number of tasks to run in parallel.
    #[arg(long, default_value_t = 1)]
    pub jobs: usize,
    /// Write results.json, results.csv, timings.json, and tables in Markdown and LaTeX to this folder. The same seed
    /// produces the same tables.
    #[arg(long)]
    pub out: Option<PathBuf>,
    /// Planning method: LaMMA-P, or a baseline. Baselines require a chat model (--lm). `cot,smart-llm,lamma-p` prints
    /// the paper's main table. If you list several methods, --allocator and --combiner default to lm.
    #[arg(long, value_parser = values::method(), value_delimiter = ',', default_value = "lamma-p")]
    pub method: Vec<MethodKind>,
    /// Run an ablation: repeat the suite without these LaMMA-P modules, and compare the results. The modules are P
    /// (precondition identifier), V (PDDL validator), G (problem generator), D (the robots' domains) and S (sub-tasks).
    /// `P,V` removes each module in a separate run, and `PV` removes both in one run. With D, --allocator and
    /// --combiner default to lm.
    #[arg(long, value_delimiter = ',', value_name = "MODULES")]
    pub without: Vec<Switches>,
    /// Use the built-in model when the chat model gives no usable answer. Otherwise such tasks count as failures.
    #[arg(long)]
    pub fall_back: bool,
    /// Plan for the tasks' labelled goals and skip the language model.
    #[arg(long)]
    pub goals_given: bool,
    /// Also print the metrics of the released MAT-THOR evaluator, for comparison only.
    #[arg(long)]
    pub compat: bool,
    /// Instead of running the tasks, compute each task's reference schedule and lower bound, and write them to the task
    /// file. With FILE, write a new task file, which `lamma study` and `lamma fault` can read.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["goals_given", "compat", "only", "codmap"])]
    pub write_references: Option<Option<PathBuf>>,
    /// Options shared with other commands.
    #[command(flatten)]
    pub common: CommonArgs,
}

// The arguments of `lamma compare`.
#[derive(Debug, Args)]
pub struct CompareArgs {
    /// Result folders of `lamma bench --out` or `lamma fault --out`; the first is the baseline.
    #[arg(required = true, value_name = "DIR")]
    pub results: Vec<PathBuf>,
    /// Compare the baseline only with the results that were produced with this `--allocator`.
    #[arg(long, value_name = "command:COMMAND")]
    pub allocator: Option<String>,
    /// Compare the baseline only with the results that were produced with this `--planner`; may be repeated.
    #[arg(long, value_name = "COMMAND")]
    pub planner: Vec<String>,
    /// Also write the tables to this folder, as Markdown and LaTeX.
    #[arg(long)]
    pub out: Option<PathBuf>,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}
