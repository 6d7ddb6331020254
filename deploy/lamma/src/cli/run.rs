//! Arguments of the commands that run teams.

use std::path::PathBuf;

use clap::builder::ArgPredicate;
use clap::{Arg, Args};
use lamma_team::Transport;
use lamma_team::fault::LONGEST_OUTAGE;
use lamma_team::run::model_usage::Price;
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

fn detection_delay(text: &str) -> Result<f64, String> {
    let delay = text.parse().ok().filter(|delay| (0.0..=LONGEST_OUTAGE).contains(delay));
    delay.ok_or_else(|| format!("expected a logical time from 0 to {LONGEST_OUTAGE}, without a unit"))
}

/// The options of execution are accepted, so that one command line serves both `run` and `solve`.
fn for_solve(arg: Arg) -> Arg {
    match arg.get_id().as_str() {
        "executor" | "equipment" | "step_ms" | "events" | "random_events" | "recovery" | "stall_limit"
        | "arrivals" | "execute_plan" | "detection_delay" => arg.hide(true),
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
    /// A site file, or the folder of your own world, which contains problem.pddl and either domain.pddl or
    /// robots/NAME.pddl. See `lamma new --world`.
    #[arg(long, value_name = "DIR", conflicts_with_all = ["pddl", "codmap"], help_heading = "Task")]
    pub world: Option<PathBuf>,
    /// PDDL goal, such as "(tote-at tote1 bay3)", to use instead of an instruction or the problem's goal.
    #[arg(long, value_name = "PDDL", conflicts_with = "codmap", help_heading = "Task")]
    pub goal: Option<String>,
    /// PDDL types whose objects are robots, separated by commas, or `auto` to infer them.
    #[arg(long, value_name = "TYPES", value_delimiter = ',', conflicts_with_all = ["scene", "codmap"])]
    #[arg(help_heading = "Task")]
    pub agent_type: Vec<String>,
    /// Reveal the world's hidden facts to the team from the start.
    #[arg(long, conflicts_with_all = ["scene", "codmap"], help_heading = "Task")]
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
    /// If lamma offers several readings of the instruction, execute reading N. Readings are numbered from 1.
    #[arg(long, value_name = "N", requires = "instruction", help_heading = "Language model")]
    #[arg(value_parser = clap::value_parser!(u8).range(1..=3))]
    pub reading: Option<u8>,
    /// Show how the instruction was understood, and execute it only after you confirm, either at the prompt or with
    /// --reading 1. With executors, this is the default unless the grammar has read every word and assumed nothing.
    #[arg(long, conflicts_with = "no_confirm", help_heading = "Language model")]
    pub confirm: bool,
    /// Release the goals over logical time instead of all at the start. "at 0 4 4 17" sets one time per goal, in the
    /// problem's order. "poisson 0.5" (goals per time unit), "5 every 20" and "all at 0" release the goals in a random
    /// order.
    #[arg(long, value_name = "PROCESS", help_heading = "Task")]
    pub arrivals: Option<String>,
    /// Execute this plan, in any format that `lamma validate` accepts. The team plans only if it has to repair the
    /// plan.
    #[arg(long, value_name = "FILE", conflicts_with = "tidy", help_heading = "Planning")]
    pub execute_plan: Option<PathBuf>,
    /// Inject a fault, such as "kill robot2 before 3", "pause robot2 at time 5 for 20" or "loss 30%"; may be repeated.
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
    /// Name of the chat model [env: LAMMA_LM_MODEL] [default: the server's only model].
    #[arg(long, help_heading = "Language model")]
    pub lm_model: Option<String>,
    /// Timeout of the chat model per instruction [default: half of --time-limit].
    #[arg(long, value_name = "SECONDS", value_parser = seconds, help_heading = "Language model")]
    pub lm_timeout: Option<f64>,
    /// Maximum output tokens per response, reasoning included [default: 4096].
    #[arg(long, value_name = "TOKENS", value_parser = clap::value_parser!(u32).range(1..))]
    #[arg(help_heading = "Language model")]
    pub lm_max_tokens: Option<u32>,
    /// Sampling temperature of the chat model, from 0 to 2 [default: 0].
    #[arg(long, value_name = "NUMBER", value_parser = values::temperature, help_heading = "Language model")]
    pub lm_temperature: Option<f64>,
    /// JSON object whose fields are added to each chat request, such as '{"enable_thinking": false}'.
    #[arg(long, value_name = "JSON", value_parser = values::ExtraFields, help_heading = "Language model")]
    pub lm_extra: Option<lamma_lm::Extra>,
    /// Maximum number of input and output tokens for all tasks together. Tasks that exceed the budget count as
    /// unanswered.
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
    /// Do not write the event log (record.jsonl). The report, top, logs and export commands require this log.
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
    /// Let executors act on a reading without confirmation, even if it is a model's guess or rests on assumptions.
    #[arg(long, help_heading = "Language model")]
    pub no_confirm: bool,
    /// How jobs are assigned: shortest (minimise the makespan), lm (follow the language model), or command:COMMAND (run
    /// your own program, which exchanges JSON lines on standard input and output).
    #[arg(long, default_value = "shortest", help_heading = "Planning")]
    pub allocator: AllocatorArg,
    /// External PDDL planner that the robots use to compute their bids: a command with the placeholders {domain},
    /// {problem} and {plan}. Prefix it with `ROBOT[,ROBOT]=` to use it only for those robots; may be repeated.
    #[arg(long, value_name = "[ROBOT=]COMMAND", help_heading = "Planning")]
    pub planner: Vec<String>,
    /// Method that merges the robots' plans.
    #[arg(long, value_enum, default_value = "shortest", help_heading = "Planning")]
    pub combiner: CombinerArg,
    /// Time limit for the whole run, in seconds.
    #[arg(long, default_value_t = 120.0, value_parser = seconds, help_heading = "Execution")]
    pub time_limit: f64,
    /// Planning effort: quick, normal or thorough. Effort is measured in search work rather than time, so you get the
    /// same plan on every host unless a time limit stops a search [default: normal; thorough for `bench --codmap`].
    #[arg(long, value_name = "LEVEL", help_heading = "Planning")]
    pub effort: Option<lamma_planning::plan::request::Effort>,
    /// Time to spend on improving the plan and computing a lower bound, in seconds. The scheduler's effort also grows
    /// in proportion [default: a fixed amount of work, up to several seconds].
    #[arg(long, value_parser = seconds, help_heading = "Planning")]
    pub makespan_limit: Option<f64>,
    /// Use the first plan found, without improving it or computing a lower bound.
    #[arg(long, conflicts_with = "makespan_limit", help_heading = "Planning")]
    pub no_improve: bool,
    /// What to minimise: metric (the problem's `:metric` first, then the makespan) or makespan. If you use --arrivals
    /// and the problem has no metric, the default minimises the mean service time.
    #[arg(long, default_value = "metric", help_heading = "Planning")]
    pub objective: lamma_machine::machine::Objective,
    /// Execute the reachable part of an infeasible goal. After a fault this is the default.
    #[arg(long, help_heading = "Planning")]
    pub best_effort: bool,
    /// Whether robots put things back.
    #[command(flatten)]
    pub tidy: TidyArgs,
    /// Recovery policy: none (drop the affected jobs), retry (like none, but retry failed steps), replan (reallocate
    /// all remaining jobs) or repair (reallocate only the affected jobs).
    #[arg(long, value_name = "POLICY", default_value = "repair", help_heading = "Faults and recovery")]
    pub recovery: lamma_machine::machine::Recovery,
    /// Number of worker processes that host the robots, or `auto` for one per core [default: one per robot].
    #[arg(long, value_name = "N|auto", value_parser = values::workers, help_heading = "Execution")]
    pub workers: Option<u16>,
    /// Execute steps with an external program instead of the simulator. Pass a shell command, which is started once per
    /// robot; `unix:PATH` to connect to a running program; or `vda5050:mqtt://HOST:PORT` to control vehicles through an
    /// MQTT broker. Prefix the value with `ROBOT[,ROBOT]=` to use it only for those robots; may be repeated.
    #[arg(long, value_name = "[ROBOT=]COMMAND", help_heading = "Execution")]
    pub executor: Vec<String>,
    /// Program that executes the actions that have no robot, for example those of doors, lifts and ovens. Pass a shell
    /// command, which is started once, or `unix:PATH`.
    #[arg(long, value_name = "COMMAND", help_heading = "Execution")]
    pub equipment: Option<String>,
    /// Wall-clock milliseconds that each step of a simulated robot takes, whatever its duration in the domain.
    #[arg(long, default_value_t = 0, value_parser = clap::value_parser!(u64).range(..=60_000))]
    #[arg(help_heading = "Execution")]
    pub step_ms: u64,
    /// Make navigation take one time step per 0.25 m, instead of one time step for any distance.
    #[arg(long, help_heading = "Task")]
    pub travel: bool,
    /// Hide the locations of a scene's items until a robot sees them. The team searches the most likely places first.
    #[arg(long, help_heading = "Task")]
    pub hide: bool,
    /// Script of external events, in JSON Lines, such as `{"robot": "robot1", "before_step": 3, "fail": true}`. Instead
    /// of `fail`, an event can contain `"move": "Apple_1", "to": "DiningTable_1"` or `"close": "Fridge_1"`.
    #[arg(long, value_name = "FILE", help_heading = "Faults and recovery")]
    pub events: Option<PathBuf>,
    /// Number of random external events to inject.
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u32).range(..=100))]
    #[arg(help_heading = "Faults and recovery")]
    pub random_events: u32,
    /// Stall timeout in seconds. If the run makes no progress for this long, robots that could start an action are
    /// marked as lost.
    #[arg(long, default_value_t = 4.0, value_parser = seconds, help_heading = "Faults and recovery")]
    pub stall_limit: f64,
    /// How long a simulated robot may be silent before it is treated as lost, in logical time. Applies to kills and
    /// outages in logical time, such as "pause r1 at time 5 for 20".
    #[arg(long, value_name = "TIME", default_value_t = 0.0, value_parser = detection_delay, allow_negative_numbers = true)]
    #[arg(help_heading = "Faults and recovery")]
    pub detection_delay: f64,
    /// How long to wait for a paused or unreachable robot that no other robot can replace, in seconds.
    #[arg(long, default_value_t = 10.0, value_parser = seconds, help_heading = "Faults and recovery")]
    pub return_limit: f64,
    /// Timeout for all processes to join, in seconds.
    #[arg(long, default_value_t = 15.0, value_parser = seconds, help_heading = "Execution")]
    pub join_limit: f64,
    /// Restart a crashed robot after this delay. Without this option, its work is reallocated.
    #[arg(long, value_name = "SECONDS", value_parser = seconds, help_heading = "Faults and recovery")]
    pub back: Option<f64>,
    /// Network faults: loss=0.1,dup=0.1,reorder=0.1,corrupt=0.01,delay=20ms,partition=robot2@2s+5s.
    #[arg(long, value_name = "FAULTS", value_parser = lamma_team::fault::bus_faults::checked_bus)]
    #[arg(help_heading = "Faults and recovery")]
    pub fault_bus: Option<String>,
}
