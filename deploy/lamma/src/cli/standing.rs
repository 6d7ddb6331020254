//! Arguments of `lamma up`, which starts a standing team, and of its clients, such as `lamma submit` and
//! `lamma status`.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;

use clap::builder::Resettable;
use clap::{Arg, Args, Subcommand, ValueEnum};
use lamma_team::standing::Stay;

use super::choice::{Format, seconds};
use super::run::RunArgs;
use super::tidy::TidyArgs;

/// Parses seconds, and accepts 0 too, since a script that computes a delay may arrive at 0.
fn delay(text: &str) -> Result<f64, String> {
    if text.parse() == Ok(0.0) { Ok(0.0) } else { seconds(text) }
}

fn stay(text: &str) -> Result<Stay, String> {
    if text.eq_ignore_ascii_case("forever") {
        return Ok(Stay::Forever);
    }
    let seconds = delay(text).map_err(|_| "expected a number of seconds or `forever`")?;
    Ok(Stay::For((seconds * 1e3) as u64))
}

// What `run` takes, without a task.
#[derive(Debug, Args)]
#[command(mut_args = for_up)]
pub struct UpArgs {
    /// The world and the team's settings.
    #[command(flatten)]
    pub run: RunArgs,
    /// Run in the foreground until the team shuts down, for example under a service manager.
    #[arg(long)]
    pub foreground: bool,
    /// Assign robots to another host, as HOST=ROBOT+ROBOT, where `lamma host` starts them; may be repeated.
    #[arg(long, value_name = "HOST=ROBOTS", requires = "listen")]
    pub away: Vec<String>,
    /// Endpoint to which the other hosts connect, such as tls/0.0.0.0:7447.
    #[arg(long, value_name = "ENDPOINT")]
    pub listen: Option<String>,
    /// Folder of TLS certificates and keys from `lamma new --secure`, for a tls/ endpoint.
    #[arg(long, value_name = "DIR", requires = "listen")]
    pub identity: Option<PathBuf>,
    /// Resume from damaged or truncated journals, using the records that remain. All robots start off duty.
    #[arg(long)]
    pub repair: bool,
    /// Its HTTP interface.
    #[command(flatten)]
    pub http: HttpArgs,
}

#[derive(Debug, Args)]
pub struct HttpArgs {
    /// Serve the HTTP API. It listens on the loopback interface unless you give an IP address, and port 0 selects a
    /// free port. The URL and the tokens are written to http.json in the team's folder, and are reused when the team is
    /// resumed.
    #[arg(long, value_name = "[ADDRESS:]PORT", value_parser = listen_address, help_heading = "HTTP")]
    pub http: Option<SocketAddr>,
    /// The server's certificate chain, in PEM format. Required for any address other than loopback.
    #[arg(long, value_name = "FILE", requires_all = ["http", "http_key"], help_heading = "HTTP")]
    pub http_cert: Option<PathBuf>,
    /// The certificate's private key, in PEM format.
    #[arg(long, value_name = "FILE", requires = "http_cert", help_heading = "HTTP")]
    pub http_key: Option<PathBuf>,
    /// Resume a team without its HTTP API, and delete its tokens.
    #[arg(long, conflicts_with = "http", help_heading = "HTTP")]
    pub no_http: bool,
}

fn listen_address(text: &str) -> Result<SocketAddr, &'static str> {
    let text = text.trim().to_lowercase();
    let port = text.strip_prefix("localhost:").unwrap_or(&text).parse::<u16>();
    let address = port.map(|port| (Ipv4Addr::LOCALHOST, port).into()).or_else(|_| text.parse());
    address
        .map_err(|_| "expected a port, or an IP address and a port, such as 8080, 0.0.0.0:8443 or [::1]:8080")
}

/// Adapts an option of `lamma run` to `lamma up`. None is required, since a resumed team has its settings in its
/// folder.
fn for_up(arg: Arg) -> Arg {
    let arg = arg.required_unless_present(Resettable::Reset);
    match arg.get_id().as_str() {
        "arrivals" => arg.hide(true).value_parser(|_: &str| {
            Err::<String, _>("this option only applies to `lamma run`; with a standing team, use `lamma submit --after`")
        }),
        "execute_plan" => arg.hide(true).value_parser(|_: &str| {
            Err::<PathBuf, _>("this option only applies to `lamma run`; a standing team plans its own missions")
        }),
        // A switch that is not given has the value "false".
        "no_confirm" => arg.hide(true).value_parser(|value: &str| match value {
            "false" => Ok(false),
            _ => Err("this option applies to a single instruction: pass it to `lamma submit` or `lamma run`"),
        }),
        "instruction" | "reading" | "goal" | "codmap" | "privacy" | "fault" | "report" | "best_effort"
        | "plan_file" | "confirm" | "effort" | "no_improve" | "makespan_limit" => arg.hide(true),
        "time_limit" => arg.help("Time limit for computing one plan, in seconds"),
        "back" => arg.help("Restart a robot this many seconds after its process has died [default: 1]"),
        "run_dir" => {
            arg.help("The team's folder. If it already contains a team, that team is resumed [default: .lamma/runs/<id>]")
        }
        _ => arg,
    }
}

// What every client of a team takes.
#[derive(Debug, Args)]
pub struct ClientArgs {
    /// The team's folder or run id [default: the only running team that was started from this folder].
    #[arg(long, alias = "run-dir", value_name = "RUN")]
    pub run: Option<String>,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

#[derive(Debug, Args)]
pub struct SubmitArgs {
    /// The instruction, in plain English.
    #[arg(required_unless_present_any = ["goal", "jobs"], conflicts_with = "goal")]
    pub instruction: Option<String>,
    /// A PDDL goal instead of an instruction.
    #[arg(long)]
    pub goal: Option<String>,
    /// Hand in jobs or shifts as rows of a site file, from a TOML, JSON or CSV file. Without a file, hand in the site's own
    /// jobs.
    #[arg(long, value_name = "FILE", conflicts_with_all = [
        "instruction", "goal", "priority", "assume", "confirm", "no_confirm", "time_limit", "deadline", "after", "every",
        "times", "stay", "TidyArgs",
    ])]
    pub jobs: Option<Option<PathBuf>>,
    /// Mission id. Submitting the same id and text again returns the existing mission; reusing the id with a different
    /// text is an error [default: random].
    #[arg(long)]
    pub id: Option<String>,
    /// Priority: a higher value preempts lower-priority missions between steps.
    #[arg(long, value_name = "N", default_value_t = 0, allow_negative_numbers = true)]
    pub priority: i32,
    /// Wait for the mission to finish, and exit with the same codes as `lamma run`.
    #[arg(long)]
    pub wait: bool,
    /// Use the most likely interpretation of an ambiguous instruction instead of asking.
    #[arg(long)]
    pub assume: bool,
    /// Show how the instruction was understood, and execute it only after you confirm with `lamma answer ID yes`.
    /// With executors, this is the default unless the grammar has read every word and assumed nothing.
    #[arg(long, conflicts_with = "no_confirm")]
    pub confirm: bool,
    /// Let executors act on a reading without confirmation, even if it is a model's guess or rests on assumptions.
    #[arg(long)]
    pub no_confirm: bool,
    /// Fail the mission if it has not finished this many seconds after submission.
    #[arg(long, value_name = "SECONDS", value_parser = seconds)]
    pub time_limit: Option<f64>,
    /// Deadline, in seconds after submission. The team plans to meet it, but continues the mission if it is missed.
    #[arg(long, value_name = "SECONDS", value_parser = seconds)]
    pub deadline: Option<f64>,
    /// Start the mission this many seconds from now. Its deadline and time limit count from that start.
    #[arg(long, value_name = "SECONDS", value_parser = delay)]
    pub after: Option<f64>,
    /// Repeat the mission at this interval until it is cancelled. The repetitions are named ID/1, ID/2 and so on.
    #[arg(long, value_name = "SECONDS", value_parser = seconds)]
    pub every: Option<f64>,
    /// Run the mission N times, one after another. With --every, stop after N repetitions.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    pub times: Option<u64>,
    /// Repeat work that is already done. This first resets the goal facts that actions can add but never delete, such
    /// as `watered`.
    #[arg(long)]
    pub again: bool,
    /// Keep the robots at the goal for this many seconds. With `forever`, they stay until the mission is cancelled.
    #[arg(long, value_name = "SECONDS", value_parser = stay)]
    pub stay: Option<Stay>,
    /// Whether robots put things back after this mission.
    #[command(flatten)]
    pub tidy: TidyArgs,
}

/// What became of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum StepOutcome {
    /// The action was completed, and its effects apply.
    Done,
    /// The action had no effect.
    Failed,
}

#[derive(Debug, Subcommand)]
pub enum RuleCommand {
    /// Add a rule. The rule is rejected if the current state or a running step violates it.
    Add {
        /// A prohibition in plain English, such as "No robot may enter bay3".
        #[arg(required_unless_present = "constraint", conflicts_with = "constraint")]
        instruction: Option<String>,
        /// A PDDL 3 constraint instead, such as "(always (not (tote-at tote1 bay3)))".
        #[arg(long)]
        constraint: Option<String>,
        /// Rule id. Adding the same rule again has no effect [default: random].
        #[arg(long)]
        id: Option<String>,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// List the rules, and how each was understood.
    List {
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Remove a rule. Missions that the rule was blocking continue.
    Remove {
        /// Rule id.
        id: String,
        #[command(flatten)]
        client: ClientArgs,
    },
}

// The commands that speak to a team that is up.
#[derive(Debug, Subcommand)]
pub enum ClientCommand {
    /// Submit a mission to a standing team.
    Submit {
        #[command(flatten)]
        mission: SubmitArgs,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Answer the team's question about a mission. The mission then continues with the same id.
    Answer {
        /// Mission id.
        id: String,
        /// The number of a reading, the missing words, a new instruction, or "no".
        #[arg(required = true)]
        answer: Vec<String>,
        /// Wait for the mission to finish, and exit with the same codes as `lamma run`.
        #[arg(long)]
        wait: bool,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// List a standing team's missions and robots.
    Status {
        /// Show only this mission.
        id: Option<String>,
        /// Show the table of jobs instead.
        #[arg(long, conflicts_with = "id")]
        jobs: bool,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Cancel a mission. A load that is being carried is returned, but nothing else is undone. This is not an emergency
    /// stop.
    Cancel {
        /// Mission id.
        id: String,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Update a standing team's world state with observed facts.
    Observe {
        /// Observed facts, such as "(door-open d1)", "(not (free lift))" or "(= (charge r1) 40)".
        #[arg(required = true)]
        observations: Vec<String>,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Record the outcome of a step that is overdue or whose result is unknown.
    Resolve {
        /// The attempt id, as shown by `lamma status`.
        attempt: String,
        /// The step's actual outcome.
        #[arg(value_enum, ignore_case = true)]
        outcome: StepOutcome,
        /// Corrections to the world state, in the same form as for `lamma observe`.
        observations: Vec<String>,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Take a robot off duty after it finishes its assigned steps.
    Leave {
        /// The robot's name.
        robot: String,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Put a robot back on duty.
    Join {
        /// The robot's name.
        robot: String,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Add an object or a robot to a standing team's world.
    Add {
        /// The object's name.
        name: String,
        /// The object's PDDL type. An object of an agent type becomes a robot with its own process.
        #[arg(value_name = "TYPE")]
        object_type: String,
        /// Facts about the object, in the same form as for `lamma observe`.
        #[arg(value_name = "FACT")]
        facts: Vec<String>,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Remove an object or a robot, with its facts, from a standing team's world.
    Remove {
        /// The object's name.
        name: String,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Add, list or remove rules that apply to all missions of a standing team.
    #[command(subcommand)]
    Rule(RuleCommand),
    /// Stop the robots from starting new steps. This is not an emergency stop.
    Pause {
        /// Pause only these robots, while the others keep working [default: the whole team].
        #[arg(value_name = "ROBOT")]
        robots: Vec<String>,
        /// Also ask the robots to hold their running steps immediately.
        #[arg(long)]
        now: bool,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Resume a paused team.
    Resume {
        /// Resume only these robots [default: all].
        #[arg(value_name = "ROBOT")]
        robots: Vec<String>,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Print a standing team's events as JSON lines.
    Events {
        /// Print only events after this cursor [default: all stored events].
        #[arg(long, value_name = "CURSOR")]
        after: Option<u64>,
        /// Keep printing new events until the team shuts down.
        #[arg(long)]
        follow: bool,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Shut down a standing team. Its open missions continue when it is resumed.
    Down {
        #[command(flatten)]
        client: ClientArgs,
    },
}

impl ClientCommand {
    pub fn client(&self) -> &ClientArgs {
        let (Self::Submit { client, .. }
        | Self::Answer { client, .. }
        | Self::Status { client, .. }
        | Self::Cancel { client, .. }
        | Self::Observe { client, .. }
        | Self::Resolve { client, .. }
        | Self::Leave { client, .. }
        | Self::Join { client, .. }
        | Self::Add { client, .. }
        | Self::Remove { client, .. }
        | Self::Rule(
            RuleCommand::Add { client, .. }
            | RuleCommand::List { client }
            | RuleCommand::Remove { client, .. },
        )
        | Self::Pause { client, .. }
        | Self::Resume { client, .. }
        | Self::Events { client, .. }
        | Self::Down { client }) = self;
        client
    }
}
