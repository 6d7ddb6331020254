//! `lamma report --live`: serves a page that follows a run.

use std::ffi::OsStr;
use std::time::{Duration, Instant};

use lamma_http::LiveReport;
use lamma_report::look::find;
use lamma_team::error::Failure;
use lamma_team::{exit, record};

use crate::cli::ReportArgs;
use crate::out::say;

/// `--live` may be started together with its run, and waits this long for the event log.
const STARTUP: Duration = Duration::from_secs(3);

/// `open` shows a file in a browser.
pub fn live(args: &ReportArgs, open: fn(&OsStr)) -> Result<u8, Failure> {
    let given = args.run.run.as_deref();
    let find = || find::going_on(given).or_else(|_| find::folder(given));
    let started = Instant::now();
    while !find().is_ok_and(|folder| folder.join(record::FILE).is_file()) && started.elapsed() < STARTUP {
        std::thread::sleep(Duration::from_millis(50));
    }
    let folder = find()?;
    let server = LiveReport::bind(&folder, args.port.unwrap_or(0))?;
    say(server.url());
    eprintln!("following {}; press Ctrl-C to stop (the team keeps running)", folder.display());
    if args.open {
        match server.write_link() {
            Ok(link) => open(link.as_os_str()),
            Err(failure) => eprintln!("note: open the URL yourself: {failure}"),
        }
    }
    server.serve().map(|()| exit::SUCCESS)
}
