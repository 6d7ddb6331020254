//! Arguments of `lamma study`.

use std::path::PathBuf;

use clap::Args;
use lamma_experiments::Shard;

use super::choice::Format;

// The arguments of `lamma study`.
#[derive(Debug, Args)]
pub struct StudyArgs {
    /// The study: a TOML file with the seeds, the task, the factors and the methods.
    pub file: PathBuf,
    /// Folder for the results and for copies of the inputs. Use the same folder again to resume an interrupted study.
    #[arg(long, value_name = "DIR", required_unless_present = "dry_run")]
    pub out: Option<PathBuf>,
    /// Number of parallel runs. Wall-clock times are compared only if this is 1. Studies of transports or of wall-clock
    /// faults always run sequentially.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..=64))]
    pub jobs: u16,
    /// Check the study and count its runs, without running anything. A generator command is only printed.
    #[arg(long)]
    pub dry_run: bool,
    /// Split the runs into N shards, and execute only shard I. Shards can share the output folder. Run the same command
    /// without --shard to complete and summarise the study.
    #[arg(long, value_name = "I/N")]
    pub shard: Option<Shard>,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}
