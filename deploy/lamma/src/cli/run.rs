//! Arguments of the commands that run teams.

use std::path::PathBuf;

use clap::builder::ArgPredicate;
use clap::{Arg, Args};
use lamma_team::Transport;
use lamma_team::run::account::Price;
use lamma_team::run::world::Privacy;

use super::choice::{CombinerArg, Format, seconds};
use super::own_methods::AllocatorArg;
use super::team::TeamArgs;
use super::tidy::TidyArgs;
use super::values;

#[derive(Debug, Args)]
#[command(mut_args = for_solve)]
pub struct SolveArgs {
    #[command(flatten)]
    pub run: RunArgs,
}

/// The options of execution are accepted, so that one command line serves both `run` and `solve`.
fn for_solve(arg: Arg) -> Arg {
    match arg.get_id().as_str() {
        "executor" | "equipment" | "step_ms" | "events" | "random_events" | "recovery" | "stall_limit"
        | "arrivals" | "execute_plan" => arg.hide(true),
        _ => arg,
    }
}

// What `run` and `solve` take.
#[derive(Debug, Args)]
pub struct RunArgs {
    /// The instruction, in plain English.
    #[arg(required_unless_present_any = ["pddl", "codmap", "world", "goal"], conflicts_with_all = ["codmap", "goal"])]
    pub instruction: Option<String>,
    /// Household scene, such as FloorPlan6.
    #[arg(long, required_unless_present_any = ["pddl", "codmap", "world"], conflicts_with_all = ["pddl", "codmap", "world"])]
    #[arg(help_heading = "Task")]
    pub scene: Option<String>,
    /// Who takes part.
    #[command(flatten)]
    pub team: TeamArgs,
    /// Your own world: a folder with problem.pddl, and domain.pddl or robots/NAME.pddl. See `lamma new --world`.
    #[arg(long, value_name = "DIR", conflicts_with_all = ["pddl", "codmap"], help_heading = "Task")]
    pub world: Option<PathBuf>,
    /// A PDDL goal, such as "(tote-at tote1 bay3)", instead of an instruction or the problem's goal.
    #[arg(long, value_name = "PDDL", conflicts_with = "codmap", help_heading = "Task")]
    pub goal: Option<String>,
    /// The types whose objects are robots, separated by commas, or `auto` to infer them.
    #[arg(long, value_name = "TYPES", value_delimiter = ',', conflicts_with_all = ["scene", "codmap"])]
    #[arg(help_heading = "Task")]
    pub agent_type: Vec<String>,
    /// Let the team see what the world hides.
    #[arg(long, conflicts_with_all = ["scene", "codmap"], help_heading = "Task")]
    pub reveal: bool,
    /// A PDDL task. Without `:agent` in its actions it is a team of one, unless --agent-type is given.
    #[arg(long, num_args = 2, value_names = ["DOMAIN", "PROBLEM"], help_heading = "Task")]
    pub pddl: Option<Vec<PathBuf>>,
    /// A factored MA-PDDL task: a folder with domain-AGENT.pddl and problem-AGENT.pddl for each agent.
    #[arg(long, value_name = "DIR", conflicts_with = "pddl", help_heading = "Task")]
    pub codmap: Option<PathBuf>,
    /// What the agents of a factored task disclose to the coordinator.
    #[arg(long, value_parser = values::privacy(), default_value = "trusted", requires = "codmap")]
    #[arg(help_heading = "Task")]
    pub privacy: Privacy,
    /// Carry out this reading, from 1, of those that a question about the instruction offers.
    #[arg(
        long,
        value_name = "N",
        requires = "instruction",
        conflicts_with = "assume",
        help_heading = "Language model"
    )]
    #[arg(value_parser = clap::value_parser!(u8).range(1..=3))]
    pub reading: Option<u8>,
    /// Only offer the reading of the instruction: nothing is done until it is accepted, on the terminal or with
    /// --reading 1.
    #[arg(long, help_heading = "Language model")]
    pub confirm: bool,
    /// Let the goals become known over logical time: "at 0 4 4 17" in the problem's order, or in an order that the seed
    /// draws, "poisson 0.5" (goals in a unit of time), "5 every 20" or "all at 0".
    #[arg(long, value_name = "PROCESS", help_heading = "Task")]
    pub arrivals: Option<String>,
    /// Carry out this plan, in a format that `lamma validate` reads. The team plans only to repair it.
    #[arg(long, value_name = "FILE", conflicts_with = "tidy", help_heading = "Planning")]
    pub execute_plan: Option<PathBuf>,
    /// Inject a fault, such as "kill robot2 before 3" or "loss 30%"; may be repeated.
    #[arg(long, value_name = "FAULT", help_heading = "Faults and recovery")]
    pub fault: Vec<String>,
    /// Write report.html into the run folder.
    #[arg(long, conflicts_with = "no_record", help_heading = "Output")]
    pub report: bool,
    /// Write the team's steps to this file, as a PDDL plan for `lamma validate`.
    #[arg(long, value_name = "FILE", help_heading = "Output")]
    pub plan_file: Option<PathBuf>,
    /// Options shared with other commands.
    #[command(flatten)]
    pub common: CommonArgs,
}

// Options of all commands that run teams.
#[derive(Clone, Debug, Args)]
pub struct CommonArgs {
    /// Transport between the processes.
    #[arg(long, value_parser = values::transport(), default_value = "iceoryx2")]
    #[arg(help_heading = "Execution")]
    pub bus: Transport,
    /// Language model: offline (built in), openai (any chat-completions server), record:FILE (openai, saving the
    /// responses) or replay:FILE. --lm-url and --lm-model imply openai.
    #[arg(
        long,
        default_value = "offline",
        default_value_ifs = [
            ("lm_url", ArgPredicate::IsPresent, "openai"),
            ("lm_model", ArgPredicate::IsPresent, "openai"),
        ]
    )]
    #[arg(help_heading = "Language model")]
    pub lm: String,
    /// Base URL of the chat-completions endpoint [env: OPENAI_BASE_URL].
    #[arg(long, value_parser = values::PublicUrl, help_heading = "Language model")]
    pub lm_url: Option<String>,
    /// Name of the chat model [env: LAMMA_LM_MODEL].
    #[arg(long, help_heading = "Language model")]
    pub lm_model: Option<String>,
    /// Timeout of the chat model per instruction [default: half of --time-limit].
    #[arg(long, value_name = "SECONDS", value_parser = seconds, help_heading = "Language model")]
    pub lm_timeout: Option<f64>,
    /// Maximum output tokens per response, reasoning included [default: 4096].
    #[arg(long, value_name = "TOKENS", value_parser = clap::value_parser!(u32).range(1..))]
    #[arg(help_heading = "Language model")]
    pub lm_max_tokens: Option<u32>,
    /// Total input and output tokens over all tasks. Tasks beyond the budget count as unanswered.
    #[arg(long, value_name = "TOKENS", help_heading = "Language model")]
    pub lm_budget: Option<u64>,
    /// Price per million input and output tokens, such as 0.15,0.6, to report costs.
    #[arg(long, value_name = "IN,OUT", help_heading = "Language model")]
    pub lm_price: Option<Price>,
    /// Folder of prompt templates that replace the built-in ones; see `lamma new --prompts`.
    #[arg(long, value_name = "DIR", help_heading = "Language model")]
    pub lm_prompts: Option<PathBuf>,
    /// TOML file that extends the built-in vocabulary, such as `CellPhone = ["talkie"]` under `[types]`.
    #[arg(long, help_heading = "Language model")]
    pub lexicon: Option<PathBuf>,
    /// Random seed for object placement, events and faults.
    #[arg(long, default_value_t = 0, help_heading = "Task")]
    pub seed: u64,
    /// Do not write the event log (record.jsonl), which report, top, logs and export need.
    #[arg(long, help_heading = "Output")]
    pub no_record: bool,
    /// Folder for the run's logs and results [default: .lamma/runs/<id>].
    #[arg(long, help_heading = "Output")]
    pub run_dir: Option<PathBuf>,
    /// Output format.
    #[arg(long, value_enum, default_value = "text", help_heading = "Output")]
    pub format: Format,
    /// Use the most likely interpretation of an ambiguous instruction instead of asking.
    #[arg(long, help_heading = "Language model")]
    pub assume: bool,
    /// Who assigns the jobs: shortest (minimise the makespan), lm (follow the language model), or command:COMMAND (your
    /// own program, in JSON lines on its standard streams).
    #[arg(long, default_value = "shortest", help_heading = "Planning")]
    pub allocator: AllocatorArg,
    /// PDDL planner that robots bid with: a command with {domain}, {problem} and {plan}. `ROBOT[,ROBOT]=` in front limits
    /// it to these robots. Repeatable.
    #[arg(long, value_name = "[ROBOT=]COMMAND", help_heading = "Planning")]
    pub planner: Vec<String>,
    /// Method that merges the robots' plans.
    #[arg(long, value_enum, default_value = "shortest", help_heading = "Planning")]
    pub combiner: CombinerArg,
    /// Time limit for the whole run, in seconds.
    #[arg(long, default_value_t = 120.0, value_parser = seconds, help_heading = "Execution")]
    pub time_limit: f64,
    /// Work that goes into a plan: quick, normal or thorough. It is counted, so plans do not depend on the host
    /// unless a time limit ends a search [default: normal; thorough for `bench --codmap`].
    #[arg(long, value_name = "LEVEL", help_heading = "Planning")]
    pub effort: Option<lamma_coordinator::Effort>,
    /// Time for a better plan and a lower bound, in seconds. Each second multiplies the scheduler's effort, too
    /// [default: a fixed amount of work, up to several seconds].
    #[arg(long, value_parser = seconds, help_heading = "Planning")]
    pub makespan_limit: Option<f64>,
    /// Keep the first plan: nobody looks for a better one or for a lower bound.
    #[arg(long, conflicts_with = "makespan_limit", help_heading = "Planning")]
    pub no_improve: bool,
    /// What is minimised: metric (the problem's `:metric`, then the makespan) or makespan. With --arrivals and no
    /// metric, the default minimises the mean service time.
    #[arg(long, default_value = "metric", help_heading = "Planning")]
    pub objective: lamma_coordinator::Objective,
    /// Execute the reachable part of an infeasible goal. After a fault this is the default.
    #[arg(long, help_heading = "Planning")]
    pub best_effort: bool,
    /// Whether robots put things back.
    #[command(flatten)]
    pub tidy: TidyArgs,
    /// Recovery policy: none (drop the affected jobs), retry (the same, but repeat a failed step), replan
    /// (reallocate all remaining jobs) or repair (reallocate only the affected jobs).
    #[arg(long, value_name = "POLICY", default_value = "repair", help_heading = "Faults and recovery")]
    pub recovery: lamma_coordinator::Recovery,
    /// Number of worker processes that host the robots [default: one per robot].
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=1024), help_heading = "Execution")]
    pub workers: Option<u16>,
    /// Program that executes steps instead of the simulator: a shell command, started once for each robot;
    /// `unix:PATH` of a program that listens there; or `vda5050:mqtt://HOST:PORT` for the vehicles at that broker.
    /// `ROBOT[,ROBOT]=` in front limits it to these robots. Repeatable.
    #[arg(long, value_name = "[ROBOT=]COMMAND", help_heading = "Execution")]
    pub executor: Vec<String>,
    /// Program that executes the actions without a robot, such as those of doors, lifts and ovens: a shell command,
    /// started once, or `unix:PATH`.
    #[arg(long, value_name = "COMMAND", help_heading = "Execution")]
    pub equipment: Option<String>,
    /// Wall-clock milliseconds per simulated time step.
    #[arg(long, default_value_t = 0, value_parser = clap::value_parser!(u64).range(..=60_000))]
    #[arg(help_heading = "Execution")]
    pub step_ms: u64,
    /// Navigation takes one time step per 0.25 m instead of one in total.
    #[arg(long, help_heading = "Task")]
    pub travel: bool,
    /// Where a scene's items are is unknown until a robot sees them; the team searches the likely places first.
    #[arg(long, help_heading = "Task")]
    pub hide: bool,
    /// Script of exogenous events (JSON Lines): `{"robot": "robot1", "before_step": 3, "fail": true}`, or instead
    /// of `fail`: `"move": "Apple_1", "to": "DiningTable_1"`, or `"close": "Fridge_1"`.
    #[arg(long, value_name = "FILE", help_heading = "Faults and recovery")]
    pub events: Option<PathBuf>,
    /// Number of random exogenous events.
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u32).range(..=100))]
    #[arg(help_heading = "Faults and recovery")]
    pub random_events: u32,
    /// Stall timeout in seconds: after this long without progress, robots with a ready action are marked lost.
    #[arg(long, default_value_t = 4.0, value_parser = seconds, help_heading = "Faults and recovery")]
    pub stall_limit: f64,
    /// Return timeout in seconds: how long to wait for a paused or unreachable robot that nobody can replace.
    #[arg(long, default_value_t = 10.0, value_parser = seconds, help_heading = "Faults and recovery")]
    pub return_limit: f64,
    /// Timeout for all processes to join, in seconds.
    #[arg(long, default_value_t = 15.0, value_parser = seconds, help_heading = "Execution")]
    pub join_limit: f64,
    /// Restart a crashed robot after this delay. Otherwise its work is reallocated.
    #[arg(long, value_name = "SECONDS", value_parser = seconds, help_heading = "Faults and recovery")]
    pub back: Option<f64>,
    /// Network faults: loss=0.1,dup=0.1,reorder=0.1,corrupt=0.01,delay=20ms,partition=robot2@2s+5s.
    #[arg(long, value_name = "FAULTS", value_parser = lamma_team::fault::partition::checked_bus)]
    #[arg(help_heading = "Faults and recovery")]
    pub fault_bus: Option<String>,
}
