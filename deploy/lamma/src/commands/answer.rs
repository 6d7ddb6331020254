//! Passes on the user's answer when an instruction is ambiguous or is to be confirmed: from `--reading`, from
//! `lamma answer`, or typed on the terminal. A single run is launched again with the answer; a standing team gets it as
//! a request.
//!
//! A *reading* is one interpretation of an instruction, and the *read-back* says in words what was understood.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::Path;
use std::time::{Duration, Instant};

use lamma_lm::{Response, with_answer};
use lamma_planning::mission::reading::Choice;
use lamma_planning::mission::result::{OutcomeKind, Reading};
use lamma_protocol::shell_operand;
use lamma_team::error::Failure;
use lamma_team::launch::Launched;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::{Task, WorldSource};
use lamma_team::standing::{Client, ClientError, MissionStatus, Objective, Rejection, Request, State};
use lamma_team::text::plain;

use crate::cli::{Format, RunArgs};
use crate::console::question;

/// How long `submit` waits for its instruction to be read, to print the read-back.
const READ_WAIT: Duration = Duration::from_secs(3);

/// Launches a run, and launches it again with each answer that is given on the terminal. A question comes before any step.
pub fn until_settled<T>(
    mut spec: RunSpec,
    args: &RunArgs,
    launch: impl Fn(RunSpec) -> Result<(Launched, T), Failure>,
) -> Result<(Launched, T), Failure> {
    spec.options.coordinator.choice = args.reading.map(|number| Choice { number: number.into(), text: None });
    loop {
        let before = args.common.run_dir.as_deref().map(entries);
        let (launched, more) = launch(spec.clone())?;
        let result = &launched.result;
        let readings = &result.understood.details.readings;
        let question = result.reason.as_deref().unwrap_or_default();
        if result.outcome != OutcomeKind::NeedsClarification {
            return Ok((launched, more));
        }
        if let Some(number) = args.reading.filter(|number| usize::from(*number) > readings.len()) {
            let offered: String = question::numbered(readings).map(|line| format!("; {line}")).collect();
            let why = format!("--reading {number}: there is no such reading. {question}{offered}");
            return Err(Failure::bad_input(plain(&why)));
        }
        if !question::is_attended(args.common.format) {
            return Ok((launched, more));
        }
        question::show(question, readings);
        if !take_answer(&mut spec, readings) {
            return Ok((launched, more));
        }
        if let Some(before) = before {
            set_aside(&launched.folder, &before)?;
        }
    }
}

/// Puts the user's answer into the spec; false if there is none.
fn take_answer(spec: &mut RunSpec, readings: &[Reading]) -> bool {
    while let Some(words) = question::answer(readings) {
        let number = match Response::of(&words) {
            Response::No => return false,
            Response::Reading(number) => number,
            Response::Yes => usize::from(readings.len() == 1),
            Response::Words => {
                let task = match &mut spec.source {
                    WorldSource::Household(household) => Some(&mut household.task),
                    WorldSource::Pddl(files) => files.task.as_mut(),
                    WorldSource::Factored(_) => None,
                };
                let Some(Task::Instruction { text, .. }) = task else { return false };
                *text = with_answer(text, &words);
                spec.options.coordinator.choice = None;
                return true;
            }
        };
        if let Some(reading) = number.checked_sub(1).and_then(|at| readings.get(at)) {
            spec.options.coordinator.choice = Some(Choice { number, text: Some(reading.text.clone()) });
            return true;
        }
        eprintln!("That is not one of the readings.");
    }
    false
}

fn entries(folder: &Path) -> BTreeSet<OsString> {
    std::fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.file_name()).collect()
}

/// Moves what a run has added to `--run-dir` into `question-N`, so that the next run finds the folder free.
fn set_aside(folder: &Path, before: &BTreeSet<OsString>) -> Result<(), Failure> {
    let added = Vec::from_iter(entries(folder).into_iter().filter(|name| !before.contains(name)));
    let mut number = 1;
    while folder.join(format!("question-{number}")).exists() {
        number += 1;
    }
    let aside = folder.join(format!("question-{number}"));
    std::fs::create_dir(&aside).map_err(|error| Failure::io("create", &aside, &error))?;
    added.iter().try_for_each(|name| {
        let from = folder.join(name);
        std::fs::rename(&from, aside.join(name)).map_err(|error| Failure::io("move", &from, &error))
    })
}

/// Sends an answer to a standing team.
pub fn send(client: &mut Client, id: String, answer: String) -> Result<MissionStatus, Failure> {
    let answered = client.call(&Request::Answer { id, answer }).map_err(ClientError::failure)?.missions.pop();
    answered.ok_or_else(|| Failure::fault("the team's response does not contain a mission"))
}

/// The mission once its instruction is read, or once it is clear that this takes a while. A reading that is to be confirmed
/// is waited for: nothing is done without the answer, and the team ends each reading by `--lm-timeout`.
pub fn once_read(client: &mut Client, mut mission: MissionStatus) -> Result<MissionStatus, ClientError> {
    let start = Instant::now();
    let status = Request::Status { id: Some(mission.submission.id.clone()) };
    let is_unread = |mission: &MissionStatus| {
        let submission = &mission.submission;
        // An instruction for later is read when its time has come. A series that recurs already says so in its reason.
        let is_due =
            submission.after_ms.is_none() && (submission.every_ms.is_none() || mission.reason.is_none());
        let is_instruction = matches!(submission.objective, Objective::Instruction(_));
        is_instruction && is_due && mission.state == State::Queued && mission.read_back.is_none()
    };
    let mut is_slow = false;
    while is_unread(&mission) {
        if !is_slow && start.elapsed() >= READ_WAIT {
            if mission.submission.confirm != Some(true) {
                break;
            }
            is_slow = true;
            eprintln!(
                "the team is interpreting mission {}; if you interrupt this command, run `lamma status` to see \
                 whether the team needs clarification",
                plain(&mission.submission.id)
            );
        }
        std::thread::sleep(Duration::from_millis(if is_slow { 200 } else { 10 }));
        mission = client.call(&status)?.missions.pop().unwrap_or(mission);
    }
    Ok(mission)
}

/// The mission after the answer that the user gives on the terminal, if it has a question and they give one.
pub fn in_place(
    client: &mut Client,
    mission: &MissionStatus,
    format: Format,
) -> Result<Option<MissionStatus>, Failure> {
    if mission.state != State::NeedsClarification || !question::is_attended(format) {
        return Ok(None);
    }
    question::show(mission.reason.as_deref().unwrap_or_default(), &mission.readings);
    while let Some(answer) = question::answer(&mission.readings) {
        match client.call(&Request::Answer { id: mission.submission.id.clone(), answer }) {
            Err(ClientError::Rejected(Rejection::BadRequest(why))) => eprintln!("{}", plain(&why)),
            answered => return Ok(answered.map_err(ClientError::failure)?.missions.pop()),
        }
    }
    Ok(None)
}

/// The lines that say how a mission's question is answered.
pub fn offer(mission: &MissionStatus) -> Vec<String> {
    let is_blocked = mission.state == State::Blocked;
    let how = match mission.readings.len() {
        0 if mission.state == State::NeedsClarification => "\"WORDS\"",
        1.. if is_blocked || mission.state == State::NeedsClarification => "N, or with words",
        _ => return Vec::new(),
    };
    let hint = format!("(to answer, run: lamma answer {} {how})", shell_operand(&mission.submission.id));
    question::numbered(&mission.readings).chain([hint]).collect()
}
