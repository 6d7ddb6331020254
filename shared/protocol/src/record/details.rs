//! The contents of the coordinator's larger events.

use std::collections::BTreeSet;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// A stage of planning that has finished.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct StageEntry {
    /// Its name.
    pub stage: String,
    /// Its time on the wall clock, in microseconds.
    pub us: u64,
    /// The plan's makespan after it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub makespan: Option<f64>,
    /// The lower bound after it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bound: Option<f64>,
    /// The share by which an improver has lowered the objective.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub gain: Option<f64>,
    /// Which processes have planned, in words. Set only if this stage has produced the current plan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub who: Option<String>,
    /// Why an allocator has no plan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
}

/// Something that keeps a standing team from work.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Restriction {
    /// Its kind.
    pub cause: RestrictionCause,
    /// What it is, for people.
    pub text: String,
    /// The robot that it stops.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub robot: Option<String>,
    /// What it names, such as a door or the ends of a lane.
    #[serde(default)]
    pub objects: BTreeSet<String>,
}

/// The kinds of [`Restriction`], in the order in which a report lists them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RestrictionCause {
    Closed,
    Failing,
    Held,
    InDoubt,
    NotHeld,
    OffDuty,
    Overdue,
    Paused,
    Resting,
    Rule,
    Staying,
    Stranded,
    Unavailable,
    /// A cause of a later version.
    #[serde(other)]
    Other,
}

/// An object of a standing team's API, which an event repeats. Its type is defined with that API, above this crate.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(from = "Map<String, Value>")]
pub struct ApiObject(Value);

impl ApiObject {
    /// `object` is a struct with named fields.
    pub fn of(object: &impl Serialize) -> ApiObject {
        ApiObject(serde_json::json!(object))
    }

    /// The object, if it is a `T`.
    pub fn read<T: DeserializeOwned>(&self) -> Option<T> {
        T::deserialize(&self.0).ok()
    }
}

impl From<Map<String, Value>> for ApiObject {
    fn from(mut line: Map<String, Value>) -> Self {
        for shared in ["t", "by", "kind"] {
            line.remove(shared);
        }
        ApiObject(line.into())
    }
}
