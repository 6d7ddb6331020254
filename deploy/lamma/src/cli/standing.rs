//! Arguments of the commands of a standing team.

use clap::builder::Resettable;
use clap::{Arg, Args, Subcommand, ValueEnum};

use super::choice::{Format, seconds};
use super::run::RunArgs;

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
}

/// Nothing is required, since a team that is resumed has it all in its folder.
fn for_up(arg: Arg) -> Arg {
    let arg = arg.required_unless_present(Resettable::Reset);
    match arg.get_id().as_str() {
        "instruction" | "goal" | "codmap" | "privacy" | "fault" | "report" | "best_effort" | "plan_file" => {
            arg.hide(true)
        }
        "time_limit" => arg.help("Time limit of each planning round, in seconds"),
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
    /// The mission's id; the same id again returns the same mission [default: a random one].
    #[arg(long)]
    pub id: Option<String>,
    /// Greater is more urgent, and preempts less urgent missions between steps.
    #[arg(long, value_name = "N", default_value_t = 0, allow_negative_numbers = true)]
    pub priority: i32,
    /// Wait for the outcome, and exit as `lamma run` would.
    #[arg(long)]
    pub wait: bool,
    /// Take the best reading of the instruction instead of asking.
    #[arg(long)]
    pub assume: bool,
    /// Fail the mission if it is not done this many seconds after its submission.
    #[arg(long, value_name = "SECONDS", value_parser = seconds)]
    pub time_limit: Option<f64>,
}

/// What became of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum StepOutcome {
    /// The action had its effects.
    Done,
    /// It had none.
    Failed,
}

// The commands that speak to a team that is up.
#[derive(Debug, Subcommand)]
pub enum ClientCommand {
    /// Hand a mission to a standing team.
    Submit {
        #[command(flatten)]
        mission: SubmitArgs,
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
    /// Withdraw a mission. This undoes nothing and is not an emergency stop.
    Cancel {
        /// The mission.
        id: String,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Tell a standing team what is so in the world.
    Observe {
        /// Such as "(door-open d1)", "(not (free lift))" or "(= (charge r1) 40)".
        #[arg(required = true)]
        observations: Vec<String>,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Settle a step that is in doubt.
    Resolve {
        /// The attempt, as `lamma status` names it.
        attempt: String,
        /// What became of it.
        #[arg(value_enum, ignore_case = true)]
        outcome: StepOutcome,
        /// Corrections of the world state, as for `lamma observe`.
        observations: Vec<String>,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Take a robot off duty once it has done the steps it was given.
    Leave {
        /// Its name.
        robot: String,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// Put a robot back on duty.
    Join {
        /// Its name.
        robot: String,
        #[command(flatten)]
        client: ClientArgs,
    },
    /// End a standing team. Its open missions go on when it is resumed.
    Down {
        #[command(flatten)]
        client: ClientArgs,
    },
}

impl ClientCommand {
    pub fn client(&self) -> &ClientArgs {
        let (Self::Submit { client, .. }
        | Self::Status { client, .. }
        | Self::Cancel { client, .. }
        | Self::Observe { client, .. }
        | Self::Resolve { client, .. }
        | Self::Leave { client, .. }
        | Self::Join { client, .. }
        | Self::Down { client }) = self;
        client
    }
}
