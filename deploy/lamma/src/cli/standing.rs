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
    let seconds = delay(text).map_err(|_| "a number of seconds or `forever` is expected")?;
    Ok(Stay::For((seconds * 1e3) as u64))
}

// What `run` takes, without a task.
#[derive(Debug, Args)]
#[command(mut_args = for_up)]
pub struct UpArgs {
    /// The world and the team's settings.
    #[command(flatten)]
    pub run: RunArgs,
    /// Stay in the foreground until the team is down, as a service manager expects.
    #[arg(long)]
    pub foreground: bool,
    /// Robots that run on another host, which starts them with `lamma host`: HOST=ROBOT+ROBOT; may be repeated.
    #[cfg(feature = "zenoh")]
    #[arg(long, value_name = "HOST=ROBOTS", requires = "listen")]
    pub away: Vec<String>,
    /// Endpoint to which the other hosts connect, such as tcp/0.0.0.0:7447.
    #[cfg(feature = "zenoh")]
    #[arg(long, value_name = "ENDPOINT")]
    pub listen: Option<String>,
    /// Folder of TLS certificates and keys from `lamma new --secure`, for a tls/ endpoint.
    #[cfg(feature = "zenoh")]
    #[arg(long, value_name = "DIR", requires = "listen")]
    pub identity: Option<PathBuf>,
    /// Resume from what is left of damaged or shortened journals, with every robot off duty.
    #[arg(long)]
    pub repair: bool,
    /// Its HTTP interface.
    #[command(flatten)]
    pub http: HttpArgs,
}

#[derive(Debug, Args)]
pub struct HttpArgs {
    /// Serve the HTTP API, on loopback unless an IP address is given; port 0 picks one. The URL and the tokens are
    /// written to http.json in the team's folder. A resumed team keeps them.
    #[arg(long, value_name = "[ADDRESS:]PORT", value_parser = listen_address, help_heading = "HTTP")]
    pub http: Option<SocketAddr>,
    /// The server's certificate chain, as PEM. An address off loopback requires it.
    #[arg(long, value_name = "FILE", requires_all = ["http", "http_key"], help_heading = "HTTP")]
    pub http_cert: Option<PathBuf>,
    /// The private key of that certificate, as PEM.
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
    address.map_err(|_| "give a port, or an IP address and a port, such as 8080, 0.0.0.0:8443 or [::1]:8080")
}

/// Adapts an option of `lamma run` to `lamma up`. None is required, since a resumed team has its settings in its
/// folder.
fn for_up(arg: Arg) -> Arg {
    let arg = arg.required_unless_present(Resettable::Reset);
    match arg.get_id().as_str() {
        "arrivals" => arg.hide(true).value_parser(|_: &str| {
            Err::<String, _>("it is for `lamma run`; a standing team has `lamma submit --after`")
        }),
        "execute_plan" => arg.hide(true).value_parser(|_: &str| {
            Err::<PathBuf, _>("it is for `lamma run`; a standing team plans its missions itself")
        }),
        "instruction" | "reading" | "goal" | "codmap" | "privacy" | "fault" | "report" | "best_effort"
        | "plan_file" | "confirm" | "effort" | "no_improve" | "makespan_limit" => arg.hide(true),
        "time_limit" => arg.help("Time limit for making one plan, in seconds"),
        "back" => arg.help("Restart a robot this many seconds after its process has died [default: 1]"),
        "run_dir" => {
            arg.help("The team's folder; one that holds a team is resumed [default: .lamma/runs/<id>]")
        }
        _ => arg,
    }
}

// What every client of a team takes.
#[derive(Debug, Args)]
pub struct ClientArgs {
    /// The team's folder or run id [default: the only team that was started here and is up].
    #[arg(long, alias = "run-dir", value_name = "RUN")]
    pub run: Option<String>,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

#[derive(Debug, Args)]
pub struct SubmitArgs {
    /// The instruction, in plain English.
    #[arg(required_unless_present = "goal", conflicts_with = "goal")]
    pub instruction: Option<String>,
    /// A PDDL goal instead of an instruction.
    #[arg(long)]
    pub goal: Option<String>,
    /// Mission id; the same id and text again return that mission, and another text is refused [default: a random one].
    #[arg(long)]
    pub id: Option<String>,
    /// Priority: a higher value preempts lower-priority missions between steps.
    #[arg(long, value_name = "N", default_value_t = 0, allow_negative_numbers = true)]
    pub priority: i32,
    /// Wait for the outcome, and exit as `lamma run` would.
    #[arg(long)]
    pub wait: bool,
    /// Use the most likely interpretation of an ambiguous instruction instead of asking.
    #[arg(long)]
    pub assume: bool,
    /// Only offer the reading of the instruction: nothing is done until `lamma answer ID yes` accepts it.
    #[arg(long)]
    pub confirm: bool,
    /// Fail the mission if it is not done this many seconds after its submission.
    #[arg(long, value_name = "SECONDS", value_parser = seconds)]
    pub time_limit: Option<f64>,
    /// Deadline, in seconds after the submission: the mission is planned to meet it, and goes on if it cannot.
    #[arg(long, value_name = "SECONDS", value_parser = seconds)]
    pub deadline: Option<f64>,
    /// Start the mission this many seconds from now; its deadline and time limit count from then.
    #[arg(long, value_name = "SECONDS", value_parser = delay)]
    pub after: Option<f64>,
    /// Repeat the mission with this period until it is cancelled, as the missions ID/1, ID/2 and so on.
    #[arg(long, value_name = "SECONDS", value_parser = seconds)]
    pub every: Option<f64>,
    /// Do the mission N times, each when the last has ended; with --every, end that series after N.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    pub times: Option<u64>,
    /// Do the work anew: first withdraw the goal's facts that some action adds and none deletes, such as `watered`.
    #[arg(long)]
    pub again: bool,
    /// The robots that reach the goal stay there this many seconds, or with `forever` until the mission is cancelled.
    #[arg(long, value_name = "SECONDS", value_parser = stay)]
    pub stay: Option<Stay>,
    /// Whether robots put things back after this mission.
    #[command(flatten)]
    pub tidy: TidyArgs,
}

/// What became of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum StepOutcome {
    /// The action had its effects.
    Done,
    /// The action had no effect.
    Failed,
}

#[derive(Debug, Subcommand)]
pub enum RuleCommand {
    /// Add a rule. It is refused if the state or a running step breaks it.
    Add {
        /// A prohibition in plain English, such as "No robot may enter bay3".
        #[arg(required_unless_present = "constraint", conflicts_with = "constraint")]
        instruction: Option<String>,
        /// A PDDL 3 constraint instead, such as "(always (not (tote-at tote1 bay3)))".
        #[arg(long)]
        constraint: Option<String>,
        /// Rule id; the same rule again changes nothing [default: a random one].
        #[arg(long)]
        id: Option<String>,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// List the rules, each as it was understood.
    List {
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Remove a rule. The missions that it has blocked go on.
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
    /// Answer a question about a mission, which goes on under its id.
    Answer {
        /// Mission id.
        id: String,
        /// The number of a reading, the missing words, a new instruction, or "no".
        #[arg(required = true)]
        answer: Vec<String>,
        /// Wait for the outcome, and exit as `lamma run` would.
        #[arg(long)]
        wait: bool,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// List a standing team's missions and robots.
    Status {
        /// Only this mission.
        id: Option<String>,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Cancel a mission. Only a carried load is taken back; this is not an emergency stop.
    Cancel {
        /// Mission id.
        id: String,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Update a standing team's world state with observed facts.
    Observe {
        /// Such as "(door-open d1)", "(not (free lift))" or "(= (charge r1) 40)".
        #[arg(required = true)]
        observations: Vec<String>,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Record the outcome of a step that is in doubt or overdue.
    Resolve {
        /// The attempt, as `lamma status` names it.
        attempt: String,
        /// The step's actual outcome.
        #[arg(value_enum, ignore_case = true)]
        outcome: StepOutcome,
        /// Corrections of the world state, as for `lamma observe`.
        observations: Vec<String>,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Take a robot off duty once it has done the steps it was given.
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
        /// Its PDDL type; an object of an agent type becomes a robot with its own process.
        #[arg(value_name = "TYPE")]
        object_type: String,
        /// Its facts, as for `lamma observe`.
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
    /// Add, list or remove rules that bind every mission of a standing team.
    #[command(subcommand)]
    Rule(RuleCommand),
    /// Let no new step begin. This is not an emergency stop.
    Pause {
        /// Only these robots; the others work on [default: the whole team].
        #[arg(value_name = "ROBOT")]
        robots: Vec<String>,
        /// Also ask running steps to hold where they are.
        #[arg(long)]
        now: bool,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Let a paused team go on.
    Resume {
        /// Only these robots [default: all].
        #[arg(value_name = "ROBOT")]
        robots: Vec<String>,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Print a standing team's events as JSON lines.
    Events {
        /// Only events after this cursor [default: all that are kept].
        #[arg(long, value_name = "CURSOR")]
        after: Option<u64>,
        /// Keep printing new events until the team goes down.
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
