//! An open mission as a standing team's journal has it, and the conversions from and to `Mission`.
//!
//! The phase is not stored. It is derived from keys that every release has written, so that old journals still load.

use std::collections::BTreeSet;

use lamma_pddl::parse_ground_atom;
use lamma_planning::conduct::ledger::Ledger;
use lamma_planning::mission::understand::MissionSpec;
use lamma_protocol::{AgentId, Tick};
use serde::{Deserialize, Serialize};

use super::mission::{Ageing, Granted, History, Key, Mission};
use super::phase::{Phase, Staying};
use super::reason::Reason;
use super::retry::{Journalled, Retry};
use super::rows::Rows;
use super::turns::Turns;
use crate::api::{MissionStatus, State};

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct MissionRecord {
    key: Key,
    status: MissionStatus,
    submitted: Tick,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_dormant: bool,
    #[serde(default, skip_serializing_if = "is_zero")]
    occurrences: u64,
    #[serde(default, skip_serializing_if = "Turns::is_default")]
    turns: Turns,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    series: Option<Key>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    owes_renewal: bool,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    withdrawn: BTreeSet<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    staying: Option<Staying>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    arrived: BTreeSet<AgentId>,
    #[serde(default, skip_serializing_if = "Granted::is_empty")]
    granted: Granted,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    places: Option<Vec<String>>,
    since: Tick,
    understanding: Option<MissionSpec>,
    subjects: BTreeSet<String>,
    reached: BTreeSet<usize>,
    attempts: BTreeSet<String>,
    failures: u32,
    overtaken: u32,
    /// The mission's failed planning rounds. A blocked mission with 0 had a plan, and waits for a step to be settled.
    misfits: u32,
    behind: BTreeSet<Key>,
    needs_check: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    origins: Option<Vec<String>>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    revoked: Vec<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_diverted: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_set_down: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pressed: bool,
    #[serde(default)]
    overruns: u32,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_unproved: bool,
    /// The submission's `tidy`, whose key in the status has the result.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    tidy: Option<bool>,
    #[serde(default, skip_serializing_if = "Ledger::is_empty")]
    ledger: Ledger,
    #[serde(default, skip_serializing_if = "Rows::is_empty")]
    jobs: Rows,
}

fn is_zero(count: &u64) -> bool {
    *count == 0
}

impl MissionRecord {
    fn is_recurring(&self) -> bool {
        self.occurrences > 0 && self.status.submission.every_ms.is_none()
    }

    /// Searches, plans and the table of what is unavailable do not outlive the process, so their missions wait for robots or
    /// for a check again. A blocked mission without `misfits` is one with a step in doubt.
    fn phase(&self) -> Phase {
        if let Some(stay) = &self.staying {
            return Phase::Staying(stay.clone());
        }
        let stored = self.status.reason.clone().map(Reason::Stored);
        let why = stored.clone().unwrap_or(Reason::Stored(String::new()));
        let outcome = self.status.outcome;
        match self.status.state {
            State::Cancelling => Phase::Withdrawing(stored),
            _ if self.is_dormant && self.is_recurring() => {
                Phase::Recurring { why, outcome, is_under_way: self.status.state == State::Running }
            }
            _ if self.is_dormant => Phase::Dormant(why),
            _ if self.understanding.is_none() => Phase::Reading,
            State::Blocked if self.misfits == 0 => Phase::Unsettled { why, outcome },
            State::Blocked => {
                Phase::Blocked { why, is_proved: !self.is_unproved, outcome, is_stale: self.needs_check }
            }
            State::Running => Phase::Running(None),
            _ if self.needs_check => Phase::Checking(None),
            _ => Phase::Ready(None),
        }
    }
}

impl From<&Mission> for MissionRecord {
    fn from(mission: &Mission) -> MissionRecord {
        let counts = mission.history.retry.journalled();
        let misfits = match mission.phase {
            Phase::Unsettled { .. } => 0,
            Phase::Blocked { .. } => counts.misfits.max(1),
            _ => counts.misfits,
        };
        MissionRecord {
            key: mission.key,
            status: mission.status.clone(),
            submitted: mission.submitted,
            is_dormant: matches!(mission.phase, Phase::Dormant(_) | Phase::Recurring { .. }),
            occurrences: mission.turns.last,
            turns: mission.turns.clone(),
            series: mission.series,
            arrived: mission.arrived.clone(),
            granted: mission.granted.clone(),
            places: mission.places.as_ref().map(|facts| facts.iter().map(ToString::to_string).collect()),
            owes_renewal: mission.owes_renewal,
            withdrawn: mission.withdrawn.clone(),
            staying: mission.staying().cloned(),
            since: mission.since,
            understanding: mission.understanding.clone(),
            subjects: mission.subjects.clone(),
            reached: mission.reached.clone(),
            attempts: mission.attempts.clone(),
            failures: counts.failures,
            overtaken: mission.ageing.overtaken,
            misfits,
            behind: mission.behind.clone(),
            needs_check: mission.phase.needs_check(),
            origins: mission.origins.clone(),
            revoked: mission.revoked.clone(),
            is_diverted: mission.is_diverted,
            has_set_down: mission.has_set_down,
            pressed: mission.ageing.is_pressed,
            overruns: counts.overruns,
            is_unproved: matches!(mission.phase, Phase::Blocked { is_proved: false, .. }),
            tidy: mission.status.submission.tidy,
            ledger: mission.ledger.clone(),
            jobs: mission.jobs.clone(),
        }
    }
}

impl From<MissionRecord> for Mission {
    fn from(mut record: MissionRecord) -> Mission {
        record.status.submission.tidy = record.tidy;
        let phase = record.phase();
        let new = Mission::new(record.key, record.status.submission.clone(), record.submitted);
        Mission {
            phase,
            status: record.status,
            since: record.since,
            turns: Turns { last: record.occurrences, ..record.turns },
            series: record.series,
            arrived: record.arrived,
            granted: record.granted,
            places: record
                .places
                .map(|facts| facts.iter().filter_map(|it| parse_ground_atom(it).ok()).collect()),
            owes_renewal: record.owes_renewal,
            withdrawn: record.withdrawn,
            understanding: record.understanding,
            subjects: record.subjects,
            reached: record.reached,
            attempts: record.attempts,
            behind: record.behind,
            origins: record.origins,
            revoked: record.revoked,
            is_diverted: record.is_diverted,
            has_set_down: record.has_set_down,
            ledger: record.ledger,
            jobs: record.jobs,
            ageing: Ageing { overtaken: record.overtaken, passed: 0, is_pressed: record.pressed },
            history: History {
                retry: Retry::restored(Journalled {
                    failures: record.failures,
                    misfits: record.misfits,
                    overruns: record.overruns,
                }),
                ..History::default()
            },
            ..new
        }
    }
}
