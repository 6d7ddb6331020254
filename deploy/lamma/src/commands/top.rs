//! `lamma top`: a run while it goes on, as a table that is written anew in its place.

use std::collections::BTreeMap;
use std::io::{IsTerminal, Write};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use anstyle::{AnsiColor, Style};
use lamma_report::look::find;
use lamma_report::look::reader::Reader;
use lamma_report::look::team::{Member, State, Team};
use lamma_report::look::wording::describe;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::standing::{Alarm, Answer, Client, Overload, Request, RobotState, RobotStatus, TeamDir};
use lamma_team::text::plain;
use rustix::termios::tcgetwinsize;

use super::client::{describe_alarm, describe_overload, details_of};
use crate::cli::{Format, TopArgs};
use crate::out::print_line;

const HEAD: Style = Style::new().bold();
const BUSY: Style = AnsiColor::Green.on_default();
const BAD: Style = AnsiColor::Red.on_default().bold();
const DIM: Style = Style::new().dimmed();

/// What the event log tells of a run, and what a standing team says of its robots.
#[derive(serde::Serialize)]
struct Shown<'a> {
    #[serde(flatten)]
    team: &'a Team,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    robots: &'a [RobotStatus],
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    alarms: &'a [Alarm],
    #[serde(skip_serializing_if = "Option::is_none")]
    overload: Option<&'a Overload>,
}

/// Looks at the run until it is over, or once.
pub fn top(args: &TopArgs) -> Result<u8, Failure> {
    let folder = find::going_on(args.run.run.as_deref())?;
    let mut reader = Reader::open(&folder)?;
    let mut team = Team::new(&reader.begin.run);
    let mut client = TeamDir::at(&folder).map(Client::new);
    let (mut before, mut height): (Option<Instant>, usize) = (None, 0);
    loop {
        team.catch_up(&mut reader);
        let over = !team.goes_on(&reader.begin);
        if !over {
            team.elapsed_ms = since(reader.begin.clock.unix_us);
        }
        let now = Instant::now();
        team.measure(before.map(|before| now - before));
        before = Some(now);
        let status = client
            .as_mut()
            .filter(|_| !over)
            .and_then(|client| client.call(&Request::Status { id: None }).ok());
        if !show(&team, &status.unwrap_or_default(), args.format, &mut height) || over || args.once {
            return Ok(exit::SUCCESS);
        }
        std::thread::sleep(Duration::from_secs_f64(args.every));
    }
}

/// Milliseconds since a time of the day.
fn since(unix_us: u64) -> f64 {
    let then = UNIX_EPOCH + Duration::from_micros(unix_us);
    SystemTime::now().duration_since(then).unwrap_or_default().as_secs_f64() * 1e3
}

/// Prints the run as it is, on a terminal over what was there; false if nobody reads.
fn show(team: &Team, status: &Answer, format: Format, height: &mut usize) -> bool {
    let mut out = anstream::stdout();
    if format == Format::Json {
        let json = serde_json::to_string(&Shown {
            team,
            robots: &status.robots,
            alarms: &status.alarms,
            overload: status.overload.as_ref(),
        })
        .unwrap_or_default();
        return print_line(json);
    }
    let size = std::io::stdout().is_terminal().then(|| tcgetwinsize(rustix::stdio::stdout()).ok()).flatten();
    let mut lines = table(team, status, size.map_or(usize::MAX, |size| usize::from(size.ws_col).max(40)));
    let Some(size) = size else {
        lines.push(String::new());
        return writeln!(out, "{}", lines.join("\n")).is_ok();
    };
    // What has scrolled away could not be written over.
    let rows = usize::from(size.ws_row).max(4) - 1;
    if lines.len() > rows {
        let left_out = lines.len() - rows + 1;
        lines.truncate(rows - 1);
        lines.push(format!(
            "{DIM}… {left_out} more: enlarge the window, or run `lamma top --once | \
            less`{DIM:#}"
        ));
    }
    let up = if *height > 0 { format!("\x1b[{height}A\r\x1b[J") } else { String::new() };
    *height = lines.len();
    writeln!(out, "{up}{}", lines.join("\n")).is_ok() && out.flush().is_ok()
}

/// The table, its lines cut to the width.
fn table(team: &Team, status: &Answer, width: usize) -> Vec<String> {
    let cut = |text: &str, width: usize| console::truncate_str(text, width, "…").into_owned();
    let state = team.outcome.as_ref().map_or(team.phase.clone(), |outcome| outcome.replace('_', " "));
    let state = if state.is_empty() { "starting".to_string() } else { state };
    let head = format!("run {}  {state}  {:.1} s", team.run, team.elapsed_ms / 1e3);
    let names = team.members.iter().map(|member| member.name.chars().count()).max().unwrap_or(0).max(5);
    let columns = format!(
        "{:names$}  {:8}  {:>7}  {:>5}  {:>8}  {:>8}  {:>8}  {}",
        "ROBOT", "STATE", "STEP", "CPU", "MEMORY", "MESSAGES", "RESTARTS", "DOING OR WAITING FOR"
    );
    let mut lines = vec![format!("{HEAD}{}{HEAD:#}", cut(&head, width)), cut(&team.task, width)];
    // The advice gets a line of its own, which a narrow window would cut off otherwise.
    let overload = status.overload.iter().map(describe_overload).collect::<String>();
    let troubles =
        overload.split_terminator("; ").map(String::from).chain(status.alarms.iter().map(describe_alarm));
    lines.extend(troubles.map(|text| format!("{BAD}{}{BAD:#}", cut(&text, width))));
    lines.push(format!("{DIM}{}{DIM:#}", cut(&columns, width)));
    let mut seen = Vec::new();
    let statuses = BTreeMap::from_iter(status.robots.iter().map(|robot| (&robot.name, robot)));
    for member in &team.members {
        // Robots that share a process share what it uses.
        let shared = member.pid.is_some() && seen.contains(&member.pid);
        seen.push(member.pid);
        let robot = statuses.get(&member.name);
        let is_stranded = robot.is_some_and(|robot| robot.state == RobotState::Stranded);
        let state = if is_stranded { "stranded" } else { member.state.name() };
        let details = robot.map(|robot| details_of(robot)).unwrap_or_default();
        let text = cut(&row(member, state, details, names, shared), width);
        let style = match member.state {
            _ if is_stranded => BAD,
            State::Acting | State::Planning => BUSY,
            State::Lost => BAD,
            _ => Style::new(),
        };
        lines.push(format!("{style}{text}{style:#}"));
    }
    lines.extend(team.missions.iter().map(|mission| cut(&describe(mission), width)));
    lines
}

fn row(member: &Member, state: &str, mut details: Vec<String>, names: usize, shared: bool) -> String {
    details.splice(..0, (!member.what.is_empty()).then(|| plain(&member.what)));
    let step = if member.steps > 0 { format!("{}/{}", member.step, member.steps) } else { "-".into() };
    let used =
        |value: Option<String>| if shared { "\"".to_string() } else { value.unwrap_or_else(|| "-".into()) };
    let cpu = used(member.cpu_percent.map(|percent| format!("{percent:.0} %")));
    let memory = used(member.memory.map(|bytes| format!("{:.1} MB", bytes as f64 / 1e6)));
    format!(
        "{:names$}  {:8}  {step:>7}  {cpu:>5}  {memory:>8}  {:>8}  {:>8}  {}",
        member.name,
        state,
        member.messages,
        member.restarts,
        details.join("; ")
    )
}
