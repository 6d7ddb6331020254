//! `--insecure` and `--pass-env`, which every command takes.

use clap::Args;
use lamma_team::permissions::Permissions;

#[derive(Debug, Args)]
pub struct PermissionArgs {
    /// Allow connections to other hosts without TLS. Anyone on the network can then control the team, or read the keys
    /// and passwords that lamma sends.
    #[arg(long, global = true, help_heading = "Security")]
    insecure: bool,
    /// Pass a secret environment variable, such as OPENAI_API_KEY, to your own programs (planners, allocators,
    /// executors and generators); may be repeated.
    #[arg(long, global = true, value_name = "NAME", value_parser = variable_name, help_heading = "Security")]
    pass_env: Vec<String>,
}

impl PermissionArgs {
    pub fn permissions(&self) -> Permissions {
        let mut pass_env = self.pass_env.clone();
        pass_env.sort();
        pass_env.dedup();
        Permissions { insecure: self.insecure, pass_env }
    }
}

fn variable_name(text: &str) -> Result<String, &'static str> {
    if text.is_empty() || !text.chars().all(|c| c.is_ascii_alphanumeric() || c == '_') {
        return Err("expected the name of one environment variable, such as OPENAI_API_KEY");
    }
    Ok(text.to_owned())
}
