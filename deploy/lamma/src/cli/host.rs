//! Arguments of the commands that look after a host.

use clap::Args;

use super::choice::{Format, seconds};
use super::values;

// See `Command::Clean`.
#[derive(Debug, Args)]
pub struct CleanArgs {
    /// This process was a launcher that has run out of shared memory.
    #[arg(long, hide = true)]
    pub memory_fault: bool,
    /// How that launcher was to print its result.
    #[arg(long, value_enum, default_value = "text", hide = true)]
    pub format: Format,
}

// See `Command::Doctor`.
#[derive(Debug, Args)]
pub struct DoctorArgs {
    /// Also test the chat-completions endpoint at this base URL, such as http://127.0.0.1:8080/v1.
    #[arg(long, alias = "lm-url", value_name = "URL")]
    pub lm: Option<String>,
    /// Model that receives a short test prompt and five sentences [default: LAMMA_LM_MODEL, or the server's only model].
    #[arg(long, requires = "lm")]
    pub lm_model: Option<String>,
    /// JSON object whose fields are added to each chat request, such as '{"enable_thinking": false}'.
    #[arg(long, value_name = "JSON", value_parser = values::ExtraFields, requires = "lm")]
    pub lm_extra: Option<lamma_lm::Extra>,
    /// Timeout for the test prompt. Each sentence may take ten times as long.
    #[arg(long, value_name = "SECONDS", default_value_t = 60.0, value_parser = seconds)]
    pub lm_timeout: f64,
    /// Output format.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}
