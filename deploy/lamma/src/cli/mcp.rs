//! Arguments of `lamma mcp`.

use std::path::PathBuf;

use clap::Args;

// See `Command::Mcp`.
#[derive(Debug, Args)]
pub struct McpArgs {
    /// A world's folder, to describe and plan in.
    #[arg(long, value_name = "DIR", conflicts_with = "run")]
    pub world: Option<PathBuf>,
    /// The types whose objects are robots, separated by commas [default: those of the world].
    #[arg(long, value_name = "TYPES", value_delimiter = ',', requires = "world")]
    pub agent_type: Vec<String>,
    /// Let the team see what the world hides.
    #[arg(long, requires = "world")]
    pub reveal: bool,
    /// A standing team's folder or run id, which also takes missions [default: the only team that was started here and
    /// is up].
    #[arg(long, alias = "run-dir", value_name = "RUN")]
    pub run: Option<String>,
    /// Offer no tool that acts.
    #[arg(long)]
    pub read_only: bool,
    /// Be the child process that plans one call.
    #[arg(long, value_name = "FOLDER", hide = true, exclusive = true)]
    pub solve: Option<PathBuf>,
}
