//! The MCP tools that are requests to a standing team's control socket, such as `submit` and `status`. Their answers
//! are shortened for a language model, and say what it should do next.

use std::collections::BTreeMap;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use lamma_planning::mission::result::Reading;
use lamma_team::error::Failure;
use lamma_team::job_totals::JobTotals;
use lamma_team::standing::{
    Answer, JobResult, JobState, MissionStatus, Request, RobotState, State, Stay, fresh_id, request_of,
};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::call::{Call, Refusal, first};
use crate::subject::Subject;

const POLL: Duration = Duration::from_millis(50);
/// The default wait after `submit` and `answer`. As a rule an instruction is read in this time, so that a question
/// about it is in the first answer.
const READING_MS: u64 = 2_000;
/// The most missions, robots and rules in the overview. More would fill the model's context.
const LISTED: usize = 20;
/// The longest text or reason of an entry in the overview.
const MAX_LISTED_CHARS: usize = 200;

/// This process serves one connection, whose follow-ups refer to its own missions.
static CLIENT: LazyLock<String> = LazyLock::new(|| format!("mcp {}", fresh_id()));

#[derive(Deserialize, JsonSchema)]
pub struct Waiting {
    /// Wait up to this long for the mission's outcome.
    #[schemars(range(max = 50_000))]
    wait_ms: Option<u64>,
}

/// Sends the call as a request of this type, and gives the mission that it is about or else an overview.
pub fn request(kind: &str, subject: &Subject, call: &Call<'_>) -> Result<Value, Refusal> {
    let mut fields = call.arguments.clone();
    fields.insert("type".into(), kind.into());
    let mut request = request_of(fields)?;
    if let Request::Submit(submission) = &mut request {
        submission.client = Some(CLIENT.clone());
    }
    let is_read = matches!(request, Request::Submit(_) | Request::Answer { .. });
    let wait_ms = call.parse::<Waiting>()?.wait_ms.unwrap_or(if is_read { READING_MS } else { 0 });
    let end = Instant::now() + Duration::from_millis(wait_ms);

    let mut client = subject.client()?;
    let mut answer = client.call(&request)?;
    if request == (Request::Status { id: None }) {
        return Ok(overview(&answer));
    }
    if let Some(receipt) = answer.receipt {
        let mut receipt = json!(receipt);
        receipt["next"] = json!("Call `jobs` to follow them. A job's name here is the id of its mission.");
        return Ok(receipt);
    }
    if let Some(jobs) = answer.jobs {
        return Ok(table(jobs));
    }
    if matches!(kind, "pause" | "resume") {
        return Ok(overview(&client.call(&Request::Status { id: None })?));
    }
    loop {
        let mission =
            answer.missions.pop().ok_or_else(|| Failure::fault("the team's response contains no mission"))?;
        if mission.outcome.is_some() || Instant::now() >= end || (call.is_cancelled)() {
            return Ok(in_full(&mission));
        }
        std::thread::sleep(POLL);
        answer = client.call(&Request::Status { id: Some(mission.submission.id) })?;
    }
}

pub fn numbered(readings: &[Reading]) -> Value {
    let one = |(number, it): (usize, &Reading)| json!({"number": number, "text": it.text, "goal": it.goal});
    (1..).zip(readings).map(one).collect()
}

fn in_full(mission: &MissionStatus) -> Value {
    let mut answer = json!(mission);
    answer["readings"] = numbered(&mission.readings);
    answer["next"] = json!(match mission.state {
        State::NeedsClarification => {
            Some(
                "The `reason` field contains a question. Call `answer` with this id and either a reading \
                 number or the missing details.",
            )
        }
        State::Blocked if mission.outcome.is_some() => {
            Some(
                "The mission remains open, and may start if the world or the team changes. Call `cancel` if \
                 you no longer want it to run.",
            )
        }
        state if state.is_final() => None,
        _ if mission.submission.stay_ms == Some(Stay::Forever) => {
            Some(
                "The robots will stay at the mission's destination until you call `cancel`. Call `status` \
                 with this id to see whether they have arrived.",
            )
        }
        _ => Some("Call `status` with this id and `wait_ms` to wait for its outcome."),
    });
    answer
}

/// What needs attention comes first, then the open jobs, and then the others from the newest, since the list is cut.
fn table(mut jobs: Vec<JobResult>) -> Value {
    let totals = JobTotals::of(&jobs).to_string();
    jobs.reverse();
    jobs.sort_by_key(|job| (job.reason.is_none(), job.state != JobState::Open));
    json!({"done": totals, "jobs": jobs})
}

fn beginning(text: &str) -> String {
    text.char_indices()
        .nth(MAX_LISTED_CHARS)
        .map_or_else(|| text.into(), |(end, _)| format!("{}…", &text[..end]))
}

/// A summary of the team's status. What needs attention comes first, since the lists are cut.
fn overview(status: &Answer) -> Value {
    let mut missions = Vec::from_iter(status.missions.iter().rev());
    missions.sort_by_key(|mission| match mission.state {
        State::Blocked | State::NeedsClarification => 0,
        State::Running | State::Cancelling => 1,
        State::Queued => 2,
        _ => 3,
    });
    let mission = |it: &MissionStatus| {
        let (text, reason) = (beginning(it.submission.objective.text()), it.reason.as_deref().map(beginning));
        json!({"id": it.submission.id, "state": it.state, "text": text, "reason": reason})
    };
    let mut robots = Vec::from_iter(&status.robots);
    robots.sort_by_key(|robot| {
        (matches!(robot.state, RobotState::Idle | RobotState::Busy), robot.step.is_none())
    });
    let robots = robots.into_iter().map(|it| {
        let reason = it.reason.as_deref().map(beginning);
        let mut robot = json!({"name": it.name, "state": it.state, "step": it.step, "load": it.load, "hold": it.hold, "reason": reason});
let last_error = it.last_error.as_deref().map(beginning);
let gauges = [("place", json!(it.place)), ("charge", json!(it.charge)), ("reserve", json!(it.reserve)), ("overdue_ms", json!(it.overdue_ms)), ("last_error", json!(last_error))];
for (key, value) in gauges.into_iter().filter(|(_, value)| !value.is_null()) {
robot[key] = value;
}
robot
    });
    let rules = status.rules.iter().map(|rule| {
        json!({"id": rule.id, "text": rule.instruction.as_deref().or(rule.constraint.as_deref()).map(beginning)})
    });
    let mut overview = json!({
        "paused": status.paused,
        "missions_by_state": counted(status.missions.iter().map(|mission| mission.state.to_string())),
        "missions": first(missions.into_iter().map(mission).collect(), LISTED),
        "robots_by_state": counted(status.robots.iter().map(|robot| robot.state.to_string())),
        "robots": first(robots.collect(), LISTED),
        "rules": first(rules.collect(), LISTED),
    });
    if !status.alarms.is_empty() {
        overview["alarms"] =
            json!(first(status.alarms.iter().map(|it| json!(beginning(&it.reason))).collect(), LISTED));
    }
    if let Some(overload) = &status.overload {
        overview["overload"] = json!(overload.reason);
    }
    overview
}

fn counted(states: impl Iterator<Item = String>) -> BTreeMap<String, usize> {
    let mut counts = BTreeMap::new();
    for state in states {
        *counts.entry(state).or_default() += 1;
    }
    counts
}
