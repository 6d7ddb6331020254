//! The subcommands that need the feature `experiments`.

use clap::Subcommand;

#[cfg(not(feature = "experiments"))]
use self::{
    Unread as BenchArgs, Unread as CompareArgs, Unread as FaultArgs, Unread as RallyArgs,
    Unread as ScaleArgs, Unread as StudyArgs,
};
#[cfg(feature = "experiments")]
use super::{
    bench::{BenchArgs, CompareArgs},
    choice::Format,
    fault::{FaultArgs, FaultCommand},
    scale::{RallyArgs, ScaleArgs},
    study::StudyArgs,
};

// Without the feature, any arguments lead to the message that says how to get it.
#[cfg(not(feature = "experiments"))]
#[derive(Debug, clap::Args)]
#[command(disable_help_flag = true)]
pub struct Unread {
    #[arg(trailing_var_arg = true, allow_hyphen_values = true, hide = true)]
    words: Vec<std::ffi::OsString>,
}

// Only the flags of the command that is asked for are built.
#[derive(Debug, Subcommand)]
#[command(defer = true)]
pub enum ExperimentCommand {
    /// Compare methods on randomly generated cases, with statistics and figures.
    Study(StudyArgs),
    /// Run a suite of tasks and print a table of metrics.
    Bench(Box<BenchArgs>),
    /// Compare benchmark results, with paired significance tests.
    Compare(CompareArgs),
    /// Inject faults into a task. By default, each robot is killed before each of its steps, one kill per run.
    Fault(Box<FaultArgs>),
    /// Measure how time, memory and latency grow with team size.
    Scale(ScaleArgs),
    /// A process of `lamma scale`.
    #[command(hide = true)]
    Rally(RallyArgs),
    /// A process of `lamma study`.
    #[command(hide = true)]
    StudyWorker,
}

#[cfg(feature = "experiments")]
impl ExperimentCommand {
    pub(crate) fn format(&self) -> Format {
        match self {
            ExperimentCommand::Bench(args) => args.common.format,
            ExperimentCommand::Fault(args) => match &args.what {
                None => args.common.format,
                Some(FaultCommand::Run(args)) => args.format,
                Some(FaultCommand::Rank(args)) => args.format,
                Some(FaultCommand::Replay(args)) => args.format,
                Some(FaultCommand::Suite(args)) => args.format,
                Some(FaultCommand::Sim(args)) => args.format,
            },
            ExperimentCommand::Scale(args) => args.format,
            ExperimentCommand::Study(args) => args.format,
            ExperimentCommand::Compare(args) => args.format,
            ExperimentCommand::Rally(_) | ExperimentCommand::StudyWorker => Format::Text,
        }
    }

    /// Whether the arguments ask for Zenoh as the transport.
    #[cfg(not(feature = "zenoh"))]
    pub(crate) fn is_over_a_network(&self) -> bool {
        use lamma_team::Transport;

        match self {
            ExperimentCommand::Bench(args) => args.common.bus == Transport::Zenoh,
            ExperimentCommand::Fault(args) => match &args.what {
                None => args.common.bus == Transport::Zenoh,
                Some(FaultCommand::Suite(args)) => args.bus == Transport::Zenoh,
                Some(_) => false,
            },
            ExperimentCommand::Scale(args) => args.bus == Transport::Zenoh,
            ExperimentCommand::Rally(args) => args.child.bus == Transport::Zenoh,
            _ => false,
        }
    }
}
