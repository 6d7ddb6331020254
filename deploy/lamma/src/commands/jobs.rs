//! `lamma submit --jobs` and `lamma status --jobs`: a standing team's table of jobs.

use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::counted;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::job_totals::JobTotals;
use lamma_team::run::labels::WrittenNames;
use lamma_team::standing::{Client, ClientError, JobResult, JobState, Receipt, Request, rows_in};
use lamma_team::text::plain;
use serde_json::json;

use crate::cli::{Format, SubmitArgs};
use crate::out::{padded, say};

/// The most names in a line of a receipt.
const NAMED: usize = 5;

/// Hands in rows. With `--wait`, the exit code is 1 if a required job is not done, or any job is late.
pub(super) fn submit(
    client: &mut Client,
    args: SubmitArgs,
    format: Format,
    names: &WrittenNames,
) -> Result<u8, Failure> {
    let mut rows = rows_in(args.jobs.flatten().as_deref())?;
    (rows.again, rows.id) = (args.again, args.id.or(rows.id));
    let answer = client.call(&Request::SubmitJobs(rows)).map_err(ClientError::failure)?;
    let receipt =
        answer.receipt.ok_or_else(|| Failure::fault("the team's response does not contain a receipt"))?;
    if format == Format::Text {
        describe(&receipt).iter().for_each(|line| say(plain(&names.sentence(line))));
    }
    let mut printed = json!(receipt);
    let mut code = exit::SUCCESS;
    if args.wait {
        let (jobs, is_success) = wait(client, &receipt).map_err(ClientError::failure)?;
        code = if is_success { exit::SUCCESS } else { exit::NOT_REACHED };
        printed["jobs"] = json!(jobs);
        if format == Format::Text && !jobs.is_empty() {
            say("");
            print_table(&jobs, names);
        }
    }
    if format == Format::Json {
        say(printed);
    }
    Ok(code)
}

/// The rows of a receipt's jobs once each has an outcome, and whether all is well.
fn wait(client: &mut Client, receipt: &Receipt) -> Result<(Vec<JobResult>, bool), ClientError> {
    let Receipt { added, changed, unchanged, finished, .. } = receipt;
    let mut open = Vec::from_iter(added.iter().chain(changed).chain(unchanged).chain(finished));
    let (mut jobs, mut is_success) = (Vec::new(), true);
    // A blocked job may go on when another ends, so the blocked ones count only once nothing else ends.
    loop {
        let (mut blocked, before) = (Vec::new(), open.len());
        for id in open {
            let mission = client.wait(id, |_| {})?;
            if !mission.state.is_final() {
                blocked.push(id);
                continue;
            }
            let is_skipped = mission.jobs.iter().any(|job| job.state == JobState::Skipped);
            is_success &= is_skipped || mission.outcome == Some(OutcomeKind::Success);
            jobs.extend(mission.jobs);
        }
        open = blocked;
        if open.len() == before || open.is_empty() {
            break;
        }
    }
    if !open.is_empty() {
        let ids = std::collections::BTreeSet::from_iter(open);
        let table = client.call(&Request::Jobs)?.jobs.unwrap_or_default();
        // The last row is that of the open mission, if the job has been done before.
        for id in ids {
            jobs.extend(table.iter().rfind(|job| job.mission.as_ref() == Some(id)).cloned());
        }
    }
    jobs.sort_by(|one, other| one.end.unwrap_or(f64::MAX).total_cmp(&other.end.unwrap_or(f64::MAX)));
    is_success &= jobs.iter().all(|job| matches!(job.state, JobState::Done | JobState::Skipped));
    Ok((jobs, is_success))
}

fn describe(receipt: &Receipt) -> Vec<String> {
    let Receipt { added, changed, unchanged, finished, shifts } = receipt;
    let mut lines = Vec::new();
    for (names, noun, what) in [
        (added, "job", "added"),
        (changed, "job", "changed"),
        (unchanged, "job", "open and unchanged"),
        (finished, "job", "finished earlier, and not repeated without --again"),
        (shifts, "new shift", "for"),
    ] {
        let more =
            if names.len() > NAMED { format!(" and {} more", names.len() - NAMED) } else { String::new() };
        if !names.is_empty() {
            let first = names[..names.len().min(NAMED)].join(", ");
            lines.push(format!("{} {what}: {first}{more}", counted(names.len(), noun)));
        }
    }
    if lines.is_empty() {
        lines.push("nothing has changed".into());
    }
    lines
}

pub(super) fn list(client: &mut Client, format: Format, names: &WrittenNames) -> Result<u8, Failure> {
    let jobs = client.call(&Request::Jobs).map_err(ClientError::failure)?.jobs.unwrap_or_default();
    match format {
        Format::Json => say(json!({"jobs": jobs})),
        Format::Text if jobs.is_empty() => say("there are no jobs"),
        Format::Text => print_table(&jobs, names),
    }
    Ok(exit::SUCCESS)
}

fn cells(job: &JobResult, names: &WrittenNames) -> Vec<String> {
    let time = |time: Option<f64>| time.map_or_default(|time| format!("{time:.1}"));
    let state = json!(job.state).as_str().unwrap_or_default().to_owned();
    let robots = Vec::from_iter(job.robots.iter().map(|robot| names.name(robot)));
    let mut cells = vec![plain(&names.sentence(&job.name)), state, plain(&robots.join(", "))];
    cells.extend([job.arrived, job.start, job.end, job.expected_end, job.due, job.deadline].map(time));
    cells.push(job.reward.map_or_default(|reward| reward.to_string()));
    cells
}

/// A column without any value is left out.
fn print_table(jobs: &[JobResult], names: &WrittenNames) {
    let heads =
        ["job", "state", "robots", "arrived", "start", "end", "expected end", "due", "deadline", "reward"];
    let rows = Vec::from_iter(jobs.iter().map(|job| cells(job, names)));
    let mut columns = Vec::new();
    for (at, head) in heads.iter().enumerate() {
        let widest = rows.iter().map(|row| console::measure_text_width(&row[at])).max().unwrap_or(0);
        columns.extend((widest > 0).then_some((at, widest.max(head.len()))));
    }
    let print = |row: &[String]| {
        let cell = |&(at, width): &(usize, usize)| {
            if at < 3 { padded(&row[at], width) } else { format!("{:>width$}", row[at]) }
        };
        say(Vec::from_iter(columns.iter().map(cell)).join("  ").trim_end());
    };
    print(&heads.map(String::from));
    for (job, row) in jobs.iter().zip(&rows) {
        print(row);
        if let Some(reason) = &job.reason {
            say(format_args!("    {}", plain(&names.sentence(reason))));
        }
    }
    say(format_args!("\ndone: {}", JobTotals::of(jobs)));
}
