//! A line of the record, including the kinds that [`Entry`] does not cover.

use lamma_coordinator::standing::MissionStatus;
use lamma_protocol::internal;
use lamma_protocol::record::{Entry, Line};
use serde::Deserialize;
use serde_json::Value;

pub use super::wording::describe;
use super::wording::{self, Level};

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
    pub(super) fn typed(&self) -> internal::Line {
        let entry = match &self.line.entry {
            Entry::Unknown => internal::Entry::from_json(&self.json).unwrap_or(internal::Entry::Unknown),
            known => known.clone().into(),
        };
        internal::Line { t: self.line.t, by: self.line.by.clone(), entry }
    }

    /// The mission whose state this reports.
    pub fn mission(&self) -> Option<MissionStatus> {
        let internal::Entry::Mission(status) = self.typed().entry else { return None };
        status.read()
    }

    /// Its severity and a line of text, if it is of interest to people.
    pub fn sentence(&self) -> Option<(Level, String)> {
        wording::sentence(&self.typed().entry)
    }

    /// The robots that it concerns, besides its writer.
    pub fn about(&self) -> Vec<String> {
        wording::about(&self.typed().entry)
    }
}
