//! The commands that send a request to a standing team's control socket and print its answer: `lamma submit`, `status`,
//! `down` and the others.

use std::time::{Duration, Instant};

use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::labels::WrittenNames;
use lamma_team::standing::{
    Alarm, Answer, Client, ClientError, HoldState, Metrics, MissionStatus, Objective, Overload, Pause,
    Request, Resume, RobotState, RobotStatus, RuleStatus, RuleText, State, Submission, TeamDir, Times,
    fresh_id, fresh_rule_id,
};
use lamma_team::text::plain;
use serde_json::json;

use super::{answer, jobs};
use crate::cli::{ClientCommand, Format, RuleCommand, StepOutcome, SubmitArgs};
use crate::out::{padded, print_line, say};

/// The most finished missions that `lamma status` lists as text.
const RECENT: usize = 20;
/// How long `submit --deadline` waits for the plan, to say whether it meets the deadline.
const PLAN_WAIT: Duration = Duration::from_secs(3);
/// How often `events --follow` asks for more.
const EVENT_POLL: Duration = Duration::from_millis(100);

/// Sends the command's request to the team and prints the answer.
pub fn client(command: ClientCommand) -> Result<u8, Failure> {
    if let ClientCommand::Submit {
        mission: SubmitArgs { wait: true, every: Some(_), times: None, .. }, ..
    } = command
    {
        return Err(Failure::bad_input(
            "--wait cannot be used with --every, because the series never ends: add --times N",
        ));
    }
    let format = command.client().format;
    let team = TeamDir::find(command.client().run.as_deref())?;
    let names =
        &if format == Format::Text { WrittenNames::in_folder(team.path()) } else { WrittenNames::default() };
    let mut client = Client::new(team);
    let request = match command {
        ClientCommand::Submit { mission: mission @ SubmitArgs { jobs: Some(_), .. }, .. } => {
            return jobs::submit(&mut client, mission, format, names);
        }
        ClientCommand::Status { jobs: true, .. } => return jobs::list(&mut client, format, names),
        ClientCommand::Submit { mission, .. } => return submit(&mut client, mission, format, names),
        ClientCommand::Answer { id, answer, wait, .. } => {
            let mission = answer::send(&mut client, id, answer.join(" "))?;
            return follow(&mut client, mission, wait, format, names);
        }
        ClientCommand::Status { id, .. } => Request::Status { id },
        ClientCommand::Cancel { id, .. } => Request::Cancel { id },
        ClientCommand::Observe { observations, .. } => Request::Observe { observations },
        ClientCommand::Resolve { attempt, outcome, observations, .. } => {
            Request::Resolve { attempt, done: outcome == StepOutcome::Done, observations }
        }
        ClientCommand::Leave { robot, .. } => Request::Leave { robot },
        ClientCommand::Join { robot, .. } => Request::Join { robot },
        ClientCommand::Add { name, object_type, facts, .. } => Request::Add { name, object_type, facts },
        ClientCommand::Remove { name, .. } => Request::Remove { name },
        ClientCommand::Rule(RuleCommand::Add { instruction, constraint, id, .. }) => {
            let text = constraint
                .map_or(RuleText::Instruction(instruction.unwrap_or_default()), RuleText::Constraint);
            Request::AddRule { id: id.unwrap_or_else(fresh_rule_id), text }
        }
        ClientCommand::Rule(RuleCommand::List { .. }) => Request::Rules,
        ClientCommand::Rule(RuleCommand::Remove { id, .. }) => Request::RemoveRule { id },
        ClientCommand::Pause { robots, now: false, .. } if robots.is_empty() => Request::Pause,
        ClientCommand::Pause { robots, now, .. } => Request::PauseRobots(Pause { robots, now }),
        ClientCommand::Resume { robots, .. } if robots.is_empty() => Request::Resume,
        ClientCommand::Resume { robots, .. } => Request::ResumeRobots(Resume { robots }),
        ClientCommand::Events { after, follow, .. } => return events(&mut client, after, follow),
        ClientCommand::Down { .. } => Request::Down,
    };
    let answer = match request {
        Request::Down => client.down().map(|()| Answer::default()),
        _ => client.call(&request),
    }
    .map_err(ClientError::failure)?;
    match (format, request) {
        (format, Request::AddRule { id, .. }) => {
            let rule = answer.rules.iter().find(|rule| rule.id == id);
            let rule = rule.ok_or_else(|| {
                Failure::bad_input(format!(
                    "the rule {id} was removed immediately after \
                    it was added"
                ))
            })?;
            say(if format == Format::Json { json!(rule).to_string() } else { describe_rule(rule) });
        }
        (Format::Json, _) => say(json!(answer)),
        (Format::Text, Request::Rules) if answer.rules.is_empty() => say("there are no rules"),
        (Format::Text, Request::RemoveRule { id }) => {
            say(format_args!("the rule {} was removed", plain(&id)))
        }
        (Format::Text, Request::Down) => say("the team is down"),
        (Format::Text, Request::Pause) if answer.paused => {
            say("the team is paused; running steps will finish")
        }
        (Format::Text, Request::Pause | Request::Resume) => say("the team has resumed"),
        (Format::Text, Request::Resolve { .. }) => say("the world state was updated"),
        (Format::Text, Request::Observe { .. }) => {
            say("the world state was updated");
            // An observation does not end a step that hangs, which may be what the operator has meant.
            let robots =
                client.call(&Request::Status { id: None }).map(|status| status.robots).unwrap_or_default();
            robots.iter().filter_map(advice_if_overdue).for_each(say);
        }
        (Format::Text, Request::Add { name, .. }) => say(format_args!("{} was added", plain(&name))),
        (Format::Text, Request::Remove { name }) => say(format_args!("{} was removed", plain(&name))),
        (Format::Text, Request::PauseRobots(_)) => {
            if let Some(warning) = unconfirmed_holds(&answer) {
                say(plain(&names.sentence(&warning)));
            }
            print(&answer, names);
        }
        (Format::Text, _) => print(&answer, names),
    }
    Ok(exit::SUCCESS)
}

fn events(client: &mut Client, mut after: Option<u64>, follow: bool) -> Result<u8, Failure> {
    let mut was_up = false;
    loop {
        let events = match client.call(&Request::Events { after }) {
            Err(ClientError::Down(_)) if was_up && follow => return Ok(exit::SUCCESS),
            answer => answer.map_err(ClientError::failure)?.events,
        };
        was_up = true;
        for event in &events {
            let line = serde_json::to_string(event).map_err(Failure::fault)?;
            // The pipe is closed. Without this check, `--follow` would go on for ever.
            if !print_line(line) {
                return Ok(exit::SUCCESS);
            }
        }
        match events.last() {
            Some(last) => after = Some(last.cursor),
            None if follow => {
                after.get_or_insert(0);
                std::thread::sleep(EVENT_POLL);
            }
            None => return Ok(exit::SUCCESS),
        }
    }
}

fn submit(
    client: &mut Client,
    args: SubmitArgs,
    format: Format,
    names: &WrittenNames,
) -> Result<u8, Failure> {
    let objective =
        args.goal.map_or(Objective::Instruction(args.instruction.unwrap_or_default()), Objective::Goal);
    let id = args.id.unwrap_or_else(fresh_id);
    let mut submission = Submission::new(&id, objective);
    (submission.priority, submission.assume) = (args.priority, args.assume);
    submission.confirm = (args.confirm || args.no_confirm).then_some(args.confirm);
    submission.client = Some("command line".into());
    submission.time_limit_ms = args.time_limit.map(|seconds| (seconds * 1e3) as u64);
    submission.deadline_ms = args.deadline.map(|seconds| (seconds * 1e3) as u64);
    submission.after_ms = args.after.map(|seconds| (seconds * 1e3) as u64);
    submission.every_ms = args.every.map(|seconds| (seconds * 1e3) as u64);
    submission.times = args.times;
    submission.again = args.again;
    submission.stay_ms = args.stay;
    submission.tidy = args.tidy.wish();
    let accepted = client.call(&Request::Submit(submission)).map_err(ClientError::failure)?.missions.pop();
    let mut mission =
        accepted.ok_or_else(|| Failure::fault("the team's response does not contain a mission"))?;
    if args.deadline.is_some() && args.after.or(args.every).is_none() && args.times.is_none() {
        mission = once_planned(client, mission).map_err(ClientError::failure)?;
        if let Some(why) = mission.reason.as_ref().filter(|_| args.wait && mission.outcome.is_none()) {
            eprintln!("note: {}", plain(&names.sentence(why)));
        }
    }
    follow(client, mission, args.wait, format, names)
}

/// Prints a mission once its instruction is read or, with `wait`, once it has an outcome. On a terminal, questions are
/// answered in place.
fn follow(
    client: &mut Client,
    mut mission: MissionStatus,
    wait: bool,
    format: Format,
    names: &WrittenNames,
) -> Result<u8, Failure> {
    let id = mission.submission.id.clone();
    loop {
        let mut shown = String::new();
        let show = |mission: &MissionStatus| {
            if std::mem::replace(&mut shown, describe(mission, 0, names)) != shown {
                eprintln!("{shown}");
            }
        };
        let later = if wait { client.wait(&id, show) } else { answer::once_read(client, mission) };
        mission = later.map_err(ClientError::failure)?;
        match answer::in_place(client, &mission, format)? {
            Some(answered) => mission = answered,
            None => break,
        }
    }
    match format {
        Format::Json => say(json!(mission)),
        Format::Text => say(describe(&mission, 0, names)),
    }
    Ok(mission.outcome.filter(|_| wait).map_or(exit::SUCCESS, exit::of))
}

/// The mission once its plan has been compared with its deadline, or once it is clear that this takes a while.
fn once_planned(client: &mut Client, mut mission: MissionStatus) -> Result<MissionStatus, ClientError> {
    let (start, status) = (Instant::now(), Request::Status { id: Some(mission.submission.id.clone()) });
    let is_pending =
        |m: &MissionStatus| matches!(m.state, State::Queued | State::Running) && m.expected_ms.is_none();
    while is_pending(&mission) && start.elapsed() < PLAN_WAIT {
        std::thread::sleep(Duration::from_millis(20));
        mission = client.call(&status)?.missions.pop().unwrap_or(mission);
    }
    Ok(mission)
}

fn describe(mission: &MissionStatus, width: usize, names: &WrittenNames) -> String {
    let (id, state) = (&mission.submission.id, mission.state);
    let mut text =
        format!("{}  {state:10}  {}", padded(id, width), plain(mission.submission.objective.text()));
    if !mission.robots.is_empty() {
        let robots = Vec::from_iter(mission.robots.iter().map(|robot| names.name(robot)));
        text += &format!("  [{}]", plain(&robots.join(", ")));
    }
    let read_back = mission.read_back.as_ref().map(|text| format!("understood: {text}"));
    let sentences = read_back.iter().chain(&mission.reason).chain(&mission.assumptions);
    for line in sentences.map(|sentence| names.sentence(sentence)).chain(answer::offer(mission)) {
        text += &format!("\n    {}", plain(&line));
    }
    for left in mission.tidy.iter().flat_map(|tidy| &tidy.left) {
        text += &format!("\n    not restored: {}: {}", plain(&left.fact), plain(&left.reason));
    }
    text
}

fn describe_rule(rule: &RuleStatus) -> String {
    let forbids = rule.forbids.iter().map(|action| format!("forbids {action}"));
    let lines = Vec::from_iter(
        rule.instruction.iter().chain(&rule.constraint).cloned().chain(forbids).map(|line| plain(&line)),
    );
    format!("rule {}: {}", plain(&rule.id), lines.join("\n    "))
}

fn describe_metrics(metrics: &Metrics) -> String {
    let Metrics { window_ms, done, done_without_steps, failed, throughput_per_hour, shares, .. } = metrics;
    let seconds = window_ms / 1_000;
    let window = if seconds < 120 { format!("{seconds} s") } else { format!("{} min", seconds / 60) };
    let mut lines =
        vec![format!("last {window}: {done} done ({throughput_per_hour:.1} per hour), {failed} failed")];
    if metrics.late > 0 {
        lines[0] += &format!(", {} late", metrics.late);
    }
    if *done_without_steps > 0 {
        lines[0] += &format!(", {done_without_steps} done without needing any steps");
    }
    for (name, times) in [("waiting time", metrics.waiting_ms), ("service time", metrics.service_ms)] {
        let Some(Times { mean, p95, max, .. }) = times else { continue };
        let [mean, p95, max] = [mean, p95, max].map(|ms| ms / 1e3);
        lines.push(format!("{name}: mean {mean:.1} s, 95 % within {p95:.1} s, longest {max:.1} s"));
    }
    let shares = [
        ("working", shares.working),
        ("driving", shares.driving),
        ("waiting", shares.waiting),
        ("idle", shares.idle),
        ("unavailable", shares.unavailable),
    ];
    let shares = shares.map(|(name, share)| format!("{:.0} % {name}", share * 100.0));
    lines.push(format!("robots' time: {}", shares.join(", ")));
    lines.join("\n")
}

/// Names the robots that were to hold, and are not known to stand.
fn unconfirmed_holds(answer: &Answer) -> Option<String> {
    let open = answer.robots.iter().filter(|robot| robot.hold.is_some_and(|hold| hold != HoldState::Held));
    let names = Vec::from_iter(open.map(|robot| robot.name.as_str()));
    let verb = if names.len() == 1 { "has" } else { "have" };
    (!names.is_empty()).then(|| {
        format!("{} {verb} not confirmed the hold request and may still be moving", names.join(", "))
    })
}

/// What there is to say of a robot beside its step.
pub(super) fn details_of(robot: &RobotStatus) -> Vec<String> {
    let rounded = |value: f64| (value * 10.0).round() / 10.0;
    let reserve = robot.reserve.map(|it| format!(" (reserve {})", rounded(it))).unwrap_or_default();
    let details = [
        robot.overdue_ms.map(|ms| format!("overdue for {} s", ms / 1_000)),
        robot.place.as_ref().map(|place| format!("at {place}")),
        robot.charge.map(|charge| format!("charge {}{reserve}", rounded(charge))),
        (!robot.load.is_empty()).then(|| format!("carries {}", robot.load.join(", "))),
        robot.reason.clone(),
        robot
            .last_error
            .as_ref()
            .filter(|_| robot.state != RobotState::Resting)
            .map(|error| format!("last error: {error}")),
    ];
    details.into_iter().flatten().map(|detail| plain(&detail)).collect()
}

pub(super) fn describe_alarm(alarm: &Alarm) -> String {
    format!("alarm: {}", plain(&alarm.reason))
}

pub(super) fn describe_overload(overload: &Overload) -> String {
    let age = overload
        .age_ms
        .map(|ms| format!(" (the robots are shown as they were {:.0} s ago)", ms as f64 / 1e3));
    format!("overloaded{}: {}", age.unwrap_or_default(), plain(&overload.reason))
}

fn advice_if_overdue(robot: &RobotStatus) -> Option<String> {
    let (_, (step, attempt)) = robot.overdue_ms.zip(robot.step.as_ref().zip(robot.attempt.as_ref()))?;
    Some(plain(&format!(
        "{step} is overdue. If it is not going to finish, record its outcome with \
         `lamma resolve {attempt} done` (or `failed`)."
    )))
}

fn print(answer: &Answer, names: &WrittenNames) {
    if answer.paused {
        say("the team is paused");
    }
    answer.rules.iter().for_each(|rule| say(describe_rule(rule)));
    if !answer.rules.is_empty() && !answer.robots.is_empty() {
        say("");
    }
    let older =
        answer.missions.iter().filter(|mission| mission.state.is_final()).count().saturating_sub(RECENT);
    if older > 0 {
        say(format_args!("(use --format json to list {older} earlier missions)"));
    }
    let missions = &answer.missions[older..];
    let heads = missions.iter().map(|m| m.submission.id.as_str());
    let heads = heads.chain(answer.robots.iter().map(|robot| names.name(&robot.name)));
    let width = heads.map(console::measure_text_width).max().unwrap_or(0);
    missions.iter().for_each(|mission| say(describe(mission, width, names)));
    if !missions.is_empty() && !answer.robots.is_empty() {
        say("");
    }
    for robot in &answer.robots {
        let attempt = robot.attempt.as_ref().map(|id| format!("attempt {id}"));
        let step = [&robot.step, &attempt].into_iter().flatten().map(|detail| plain(detail));
        let details =
            Vec::from_iter(step.chain(details_of(robot).iter().map(|it| plain(&names.sentence(it)))));
        let name = padded(&plain(names.name(&robot.name)), width);
        say(format!("{name}  {:10}  {}", robot.state, details.join("; ")).trim_end());
    }
    answer.alarms.iter().for_each(|alarm| say(plain(&names.sentence(&describe_alarm(alarm)))));
    answer.robots.iter().filter_map(advice_if_overdue).for_each(say);
    if let Some(metrics) = answer.metrics.as_ref().filter(|_| !answer.missions.is_empty()) {
        say(format_args!("\n{}", describe_metrics(metrics)));
    }
    if let Some(why) = answer.rounds.as_ref().filter(|_| !answer.missions.is_empty()) {
        say(format_args!("The team is planning in rounds: {}", plain(why)));
    }
    answer.overload.iter().map(describe_overload).for_each(say);
}
