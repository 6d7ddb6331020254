//! `lamma report`: a run, or a folder of runs, as one HTML file.

use std::path::Path;
use std::process::{Command, Stdio};

use lamma_report::look::find;
use lamma_report::report::{newest, write};
use lamma_team::error::Failure;
use lamma_team::exit;

use crate::cli::ReportArgs;
use crate::out::say;

/// Writes the report and says where it is.
pub fn report(args: &ReportArgs) -> Result<u8, Failure> {
    let given = args.run.run.as_deref();
    let folder = given.is_none().then(newest).flatten().map_or_else(|| find::folder(given), Ok)?;
    let file = write(&folder, args.out.as_deref())?;
    say(format_args!("report in {}", file.display()));
    if args.open {
        open(&file);
    }
    Ok(exit::SUCCESS)
}

/// Has the desktop open the file, in whatever shows web pages there. Where there is no desktop, the file is there all the
/// same.
fn open(file: &Path) {
    let opener = if cfg!(target_os = "macos") { "open" } else { "xdg-open" };
    let desktop = ["DISPLAY", "WAYLAND_DISPLAY"].iter().any(|name| std::env::var_os(name).is_some());
    let mut command = Command::new(opener);
    command.arg(file).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    if !(desktop || cfg!(target_os = "macos")) {
        eprintln!("no desktop is available to open it: copy it to a machine with a browser");
    } else if let Err(error) = command.spawn() {
        eprintln!("cannot start {opener} ({error}): open it yourself");
    }
}
