//! `lamma logs`: what has happened in a run, and what its processes say.

use std::time::Duration;

use anstyle::{AnsiColor, Style};
use lamma_domains::nearest;
use lamma_report::look::find;
use lamma_report::look::journal::{Journal, Said};
use lamma_report::look::wording::Level;
use lamma_team::error::Failure;
use lamma_team::exit;

use crate::cli::{Format, LogsArgs};
use crate::out::print_line;

const DIM: Style = Style::new().dimmed();
const BAD: Style = AnsiColor::Yellow.on_default().bold();

/// How often a run that goes on is looked at.
const PULSE: Duration = Duration::from_millis(100);

/// Prints what the choice leaves.
pub fn logs(args: &LogsArgs) -> Result<u8, Failure> {
    let folder = if args.follow {
        find::going_on(args.run.run.as_deref()).or_else(|_| find::folder(args.run.run.as_deref()))
    } else {
        find::folder(args.run.run.as_deref())
    }?;
    let mut journal = Journal::open(&folder)?;
    let mut said = journal.more();
    let robots = names(args, &journal.names)?;
    let width = journal.names.iter().map(String::len).max().unwrap_or(0);
    let since = args.since.map_or(0, |since| u64::try_from(since.as_micros()).unwrap_or(u64::MAX));
    let wanted = |said: &Said| {
        said.t >= since
            && said.level <= args.level
            && (robots.is_empty()
                || robots.iter().any(|robot| said.by == *robot || said.about.contains(robot)))
    };
    said.retain(wanted);
    said.drain(..said.len().saturating_sub(args.tail.unwrap_or(usize::MAX)));
    loop {
        // A reader that has gone has seen what it wanted.
        if !said.iter().all(|said| print_line(line(said, args.format, width))) {
            return Ok(exit::SUCCESS);
        }
        let last = !journal.goes_on();
        if !args.follow {
            return Ok(exit::SUCCESS);
        }
        std::thread::sleep(PULSE);
        said = journal.more();
        if last && said.is_empty() {
            return Ok(exit::SUCCESS);
        }
        said.retain(wanted);
    }
}

/// The names of `--robot` as the run has them.
fn names(args: &LogsArgs, known: &[String]) -> Result<Vec<String>, Failure> {
    let find = |name: &String| {
        known.iter().find(|known| nearest::same(known, name)).cloned().ok_or_else(|| {
            let hint = nearest::hint(name, known.iter().map(String::as_str));
            Failure::bad_input(format!(
                "this run has no robot or process called `{name}`{hint}; choose from {}",
                known.join(", ")
            ))
        })
    };
    args.robot.iter().map(find).collect()
}

fn line(said: &Said, format: Format, width: usize) -> String {
    if format == Format::Json {
        return said.json.to_string();
    }
    let (ms, by, text) = (said.t as f64 / 1e3, &said.by, &said.text);
    let style = if said.level == Level::Warn { BAD } else { Style::new() };
    format!("{DIM}{ms:>10.1} ms{DIM:#}  {by:width$}  {style}{text}{style:#}")
}
