//! Arguments of `lamma mcp`.

use std::path::PathBuf;

use clap::Args;

// See `Command::Mcp`.
#[derive(Debug, Args)]
pub struct McpArgs {
    /// Folder or site file of the world that the agent can inspect and plan in.
    #[arg(long, value_name = "DIR", conflicts_with = "run")]
    pub world: Option<PathBuf>,
    /// PDDL types whose objects are robots, separated by commas [default: the world's agent types].
    #[arg(long, value_name = "TYPES", value_delimiter = ',', requires = "world")]
    pub agent_type: Vec<String>,
    /// Reveal the world's hidden facts to the team from the start.
    #[arg(long, requires = "world")]
    pub reveal: bool,
    /// Folder or run id of a standing team to which the agent can submit missions [default: the only running team that
    /// was started from this folder].
    #[arg(long, alias = "run-dir", value_name = "RUN")]
    pub run: Option<String>,
    /// Expose only the tools that do not change anything.
    #[arg(long)]
    pub read_only: bool,
    /// Be the child process that plans one call.
    #[arg(long, value_name = "FOLDER", hide = true)]
    pub solve: Option<PathBuf>,
}
