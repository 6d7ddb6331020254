//! `lamma mcp`.

use std::io::IsTerminal;

use lamma_mcp::{Subject, serve, solve};
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::user_world::UserWorld;
use lamma_team::standing::{TeamDir, recall_permissions};

use crate::cli::McpArgs;
use crate::request::world::folder_of;

/// Serves an agent on the standard streams.
pub fn mcp(args: &McpArgs) -> Result<u8, Failure> {
    if let Some(folder) = &args.solve {
        return solve(folder).map(|()| exit::SUCCESS);
    }
    let subject = match &args.world {
        Some(world) => {
            let world = UserWorld::folder(&folder_of(world)?)?
                .with_agent_types(&args.agent_type)
                .revealing(args.reveal);
            // Mistakes in the files show at the start.
            world.load()?;
            Subject::World(world)
        }
        None => {
            let team = TeamDir::find(args.run.as_deref())?;
            // The tool `plan` uses the team's model and the user's programs.
            recall_permissions(&team)?;
            Subject::Team(team)
        }
    };
    if std::io::stdin().is_terminal() {
        eprintln!("this is an MCP server, which is meant to be started by an agent; press Ctrl-C to exit");
    }
    serve(subject, args.read_only).map(|()| exit::SUCCESS)
}
