//! A line of the record, including the kinds that [`Entry`] does not cover.

use lamma_coordinator::result::Deviation;
use lamma_coordinator::standing::{MissionEntry, MissionStatus, State};
use lamma_protocol::record::{Change, Entry, Line, StepEntry};
use lamma_team::text::plain;
use serde::Deserialize;
use serde_json::Value;

use super::words::{self, Level, act};

/// A parsed line together with its JSON.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "Value")]
pub struct Event {
    /// Time, writer and entry.
    pub line: Line,
    /// The line as it was written.
    pub json: Value,
}

impl TryFrom<Value> for Event {
    type Error = serde_json::Error;

    fn try_from(json: Value) -> Result<Event, Self::Error> {
        Ok(Event { line: Line::deserialize(&json)?, json })
    }
}

impl Event {
    fn extension<'e, T: Deserialize<'e>>(&'e self) -> Option<T> {
        matches!(self.line.entry, Entry::Unknown).then(|| T::deserialize(&self.json).ok())?
    }

    /// The mission whose state this reports.
    pub fn mission(&self) -> Option<MissionStatus> {
        self.extension().map(|MissionEntry::Mission(status)| status)
    }

    /// Its severity and a line of text, if it is of interest to people.
    pub fn sentence(&self) -> Option<(Level, String)> {
        if let Some(mission) = self.mission() {
            let stuck = matches!(mission.state, State::Blocked | State::Failed | State::NeedsClarification);
            return Some((if stuck { Level::Warn } else { Level::Info }, describe(&mission)));
        }
        let (level, text) = match self.extension() {
            Some(StepEntry::Begun { step, .. }) => {
                (Level::Info, format!("{} begins {}", step.robot, act(&step.action, &step.args)))
            }
            Some(StepEntry::Aborted { step, reason }) => {
                (Level::Warn, format!("{} aborted {}: {reason}", step.robot, act(&step.action, &step.args)))
            }
            Some(StepEntry::InDoubt { robot, attempt, reason }) => {
                (Level::Warn, format!("the outcome of attempt {attempt} by {robot} is in doubt: {reason}"))
            }
            Some(StepEntry::Progress { attempt, text }) => {
                (Level::Info, format!("attempt {attempt}: {text}"))
            }
            Some(StepEntry::Observed { source, change }) => {
                (Level::Info, format!("observation by {source} {}", literals(change).join(" ")))
            }
            Some(StepEntry::Belief { change, unknown, known, .. }) => {
                (Level::Debug, belief(change, unknown.len(), known.len()))
            }
            Some(StepEntry::Numbers { time, values }) => {
                let values: Vec<String> =
                    values.iter().map(|(name, value)| format!("{name} = {value}")).collect();
                (Level::Debug, format!("at {time}: {}", values.join(", ")))
            }
            _ if self.json["kind"] == "deviation" => {
                (Level::Warn, format!("deviation: {}", self.extension::<Deviation>()?))
            }
            _ if self.json["kind"] == "removed" => {
                (Level::Info, format!("{} is removed", self.json["name"].as_str()?))
            }
            _ => return words::sentence(&self.line),
        };
        Some((level, plain(&text)))
    }

    /// The robots that it concerns, besides its writer.
    pub fn about(&self) -> Vec<String> {
        let named = words::about(&self.line.entry).into_iter().chain(self.json["robot"].as_str());
        named.map(String::from).chain(self.mission().into_iter().flat_map(|mission| mission.robots)).collect()
    }
}

fn literals(change: Change) -> Vec<String> {
    let deleted = change.deleted.iter().map(|fact| format!("(not {fact})"));
    change.added.into_iter().chain(deleted).collect()
}

/// A change of the team's belief. The first may have thousands of facts.
fn belief(change: Change, unknown: usize, known: usize) -> String {
    const MOST_FACTS: usize = 6;
    let mut literals = literals(change);
    let rest = literals.split_off(MOST_FACTS.min(literals.len())).len();
    literals.extend((rest > 0).then(|| format!("and {rest} more")));
    let believed = if literals.is_empty() { "as before".into() } else { literals.join(" ") };
    format!(
        "the team believes {believed}; facts that became unknown: {unknown}; facts that became known: {known}"
    )
}

/// A mission's id, state, objective and reason on one line.
pub fn describe(mission: &MissionStatus) -> String {
    let reason = mission.reason.as_ref().map(|reason| format!(": {reason}")).unwrap_or_default();
    let submission = &mission.submission;
    plain(&format!("mission {} {}: {}{reason}", submission.id, mission.state, submission.objective.text()))
}
