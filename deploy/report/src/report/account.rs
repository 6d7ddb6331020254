//! The account of a run as the page's data has it. Long lists are cut short, and counted.

use lamma_protocol::record::{JobResult, JobState};
use lamma_team::account::{
    Activity, FaultAccount, FaultEvent, Member, Replan, RobotAccount, RunAccount, SIMULTANEOUS,
};
use lamma_team::job_totals::JobTotals;
use serde::Serialize;
use serde_json::{Value, json};

use super::short::{Short, spans};

const MOST_FAULTS: usize = 2_000;
const MOST_EVENTS: usize = 10_000;
/// Of a fault's strikes and of its handovers.
const MOST_PARTS: usize = 200;
const MOST_REPLANS: usize = 50;

/// In the order of `ACTIVITIES` in `page/model.js`.
const ACTIVITIES: [Activity; 6] = [
    Activity::Working,
    Activity::Driving,
    Activity::Waiting,
    Activity::Idle,
    Activity::Silent,
    Activity::Lost,
];

/// The keys of a job's row that the page gets. A row lacks none: one that is left out is null.
const JOB_KEYS: [&str; 13] = [
    "name",
    "state",
    "robots",
    "place",
    "arrived",
    "start",
    "end",
    "deadline",
    "reward",
    "reason",
    "due",
    "expected_end",
    "mission",
];

#[derive(Serialize)]
pub(super) struct ShownAccount {
    makespan: Option<Short>,
    /// Of the first plan, if the makespan can be compared with it.
    planned_end: Option<Short>,
    /// Such as `10 of 12 jobs`, and `reward 68 of 88`.
    totals: String,
    job_keys: [&'static str; JOB_KEYS.len()],
    jobs: Vec<[Value; JOB_KEYS.len()]>,
    faults: Vec<Value>,
    faults_left_out: usize,
    replans: Vec<Replan>,
}

#[derive(Serialize)]
pub(super) struct ShownRobot {
    /// The start of each interval, and the index of its activity.
    intervals: Vec<(Short, usize)>,
    present: Activity,
    /// The time in each activity.
    times: [Short; ACTIVITIES.len()],
    standstills: Vec<(Short, Option<Short>)>,
    absences: Vec<(Short, Option<Short>)>,
    has_untimed_loss: bool,
}

impl ShownAccount {
    /// With the faults' events, as lines that have their logical time as `at` and their fault's index as `card`.
    pub fn of(mut account: RunAccount) -> (ShownAccount, Vec<Value>) {
        let faults_left_out =
            account.faults.drain(..account.faults.len().saturating_sub(MOST_FAULTS)).count();
        account.replans.drain(..account.replans.len().saturating_sub(MOST_REPLANS));
        let events = account
            .faults
            .iter()
            .enumerate()
            .flat_map(|(card, it)| it.events.iter().map(move |it| line(it, card)));
        let events = events.take(MOST_EVENTS).collect();
        let shown = ShownAccount {
            makespan: account.makespan.map(Short),
            planned_end: account.comparable_end.map(Short),
            totals: JobTotals::of(&account.jobs).to_string(),
            job_keys: JOB_KEYS,
            jobs: account.jobs.iter().map(job_row).collect(),
            faults: account.faults.into_iter().map(card).collect(),
            faults_left_out,
            replans: account.replans,
        };
        (shown, events)
    }
}

fn job_row(job: &JobResult) -> [Value; JOB_KEYS.len()] {
    let row = json!(job);
    JOB_KEYS.map(|key| match key {
        "arrived" if job.state == JobState::Undiscovered => Value::Null,
        "arrived" | "start" | "end" | "deadline" | "due" | "expected_end" => {
            json!(row[key].as_f64().map(Short))
        }
        _ => row[key].clone(),
    })
}

fn line(event: &FaultEvent, card: usize) -> Value {
    let mut line = json!(event.entry);
    (line["t"], line["at"], line["card"]) = (event.t.into(), event.time.into(), card.into());
    line
}

fn card(mut fault: FaultAccount) -> Value {
    let counts = (fault.strikes.len(), fault.handovers.len());
    fault.strikes.truncate(MOST_PARTS);
    fault.handovers.truncate(MOST_PARTS);
    let mut card = json!(fault);
    (card["strike_count"], card["handover_count"]) = (counts.0.into(), counts.1.into());
    card["replanned"] = fault.replanned.into();
    card["planned_end_before"] = fault.planned_end_before.into();
    card
}

impl ShownRobot {
    pub fn of(robot: &RobotAccount, member: &Member) -> ShownRobot {
        let mut intervals: Vec<(Short, usize)> = Vec::new();
        for interval in &robot.intervals {
            // The thousandths between two steps cannot be seen.
            let is_gap = interval.state == Activity::Waiting && interval.end - interval.start <= SIMULTANEOUS;
            let state = ACTIVITIES.iter().position(|it| *it == interval.state).unwrap_or_default();
            if !is_gap && intervals.last().is_none_or(|(_, last)| *last != state) {
                intervals.push((Short(interval.start), state));
            }
        }
        ShownRobot {
            intervals,
            present: robot.present,
            times: ACTIVITIES.map(|activity| Short(robot.time(activity))),
            standstills: spans(&member.standstills),
            absences: spans(&member.absent),
            has_untimed_loss: member.has_untimed_loss,
        }
    }
}
