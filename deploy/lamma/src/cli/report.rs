//! Arguments of `lamma report`.

use std::path::PathBuf;

use clap::Args;

use super::look::RunArg;

// See `Command::Report`.
#[derive(Debug, Args)]
pub struct ReportArgs {
    /// Which run; or a folder that `--out` of `bench` or `fault` has made.
    #[command(flatten)]
    pub run: RunArg,
    /// Output file [default: report.html in that folder].
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Open the report in a browser.
    #[arg(long)]
    pub open: bool,
}
