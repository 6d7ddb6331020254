//! `lamma report`: writes a run, or a folder of runs, as one HTML file.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use lamma_report::look::find;
use lamma_report::report::{check_extension, newest, write};
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::output::OutputFile;

use crate::cli::ReportArgs;
use crate::out::say;

/// Writes the report and says where it is.
pub fn report(args: &ReportArgs) -> Result<u8, Failure> {
    if args.live {
        #[cfg(feature = "http")]
        return super::live::live(args, open);
        #[cfg(not(feature = "http"))]
        return Err(crate::features::missing("http"));
    }
    let given = args.run.run.as_deref();
    let folder = given.is_none().then(newest).flatten().map_or_else(|| find::folder(given), Ok)?;
    let file = match page_of_study(&folder, args.out.as_deref())? {
        Some(file) => file,
        None => write(&folder, args.out.as_deref())?,
    };
    say(format_args!("report in {}", file.display()));
    if args.open {
        open(file.as_os_str());
    }
    Ok(exit::SUCCESS)
}

/// A study has written its page itself, which is only copied if another place is asked for.
fn page_of_study(folder: &Path, out: Option<&Path>) -> Result<Option<PathBuf>, Failure> {
    let page = folder.join("report.html");
    if !folder.join("pairs.csv").is_file() || !page.is_file() {
        return Ok(None);
    }
    let Some(out) = out else { return Ok(Some(page)) };
    check_extension(out, false)?;
    let html = std::fs::read(&page).map_err(|e| Failure::unreadable(&page, &e))?;
    OutputFile::at(out).write(&html)?;
    Ok(Some(out.into()))
}

/// Opens the file in the desktop's browser. Without a desktop it only prints a note.
fn open(file: &OsStr) {
    let opener = if cfg!(target_os = "macos") { "open" } else { "xdg-open" };
    let desktop = ["DISPLAY", "WAYLAND_DISPLAY"].iter().any(|name| std::env::var_os(name).is_some());
    let mut command = Command::new(opener);
    command.arg(file).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    if !(desktop || cfg!(target_os = "macos")) {
        eprintln!("cannot open the report without a desktop session: copy it to a machine with a browser");
    } else if let Err(error) = command.spawn() {
        eprintln!("cannot start {opener} ({error}): open the report manually");
    }
}
