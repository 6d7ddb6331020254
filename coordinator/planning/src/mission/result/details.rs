//! The keys of a run's JSON result that [`RunResult`] has no fields for. `RunResult` is released and cannot grow, so
//! later keys are kept here and merged into the same JSON object.

use std::ops::{Deref, DerefMut};

use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};
use serde_json::Value;

use super::RunResult;
use super::deviation::Deviation;
use super::tidy::TidyResult;
use crate::mission::reading::Reading;

/// A [`RunResult`] and its [`Details`], flattened into one JSON object at every level.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct FullResult {
    /// The result.
    pub result: RunResult,
    /// Its further keys.
    pub details: Details,
}

/// Further keys of a result, nested as in its JSON.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Details {
    /// Under `plan`.
    pub plan: PlanDetails,
    /// Under `understood`.
    pub understood: UnderstoodDetails,
    /// Empty if the run went as it was asked for.
    pub deviations: Vec<Deviation>,
    /// What was put back, if the run tidies and its world has something to restore.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tidy: Option<TidyResult>,
    /// A signal to the launcher has ended the run.
    #[doc(hidden)]
    #[serde(skip)]
    pub is_interrupted: bool,
}

/// See [`Details::plan`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct PlanDetails {
    /// Who made the plan, if a planner did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub origin: Option<Origin>,
    /// The value of the problem's metric, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cost: Option<f64>,
    /// The name of what made the first plan, if a planner did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allocator: Option<String>,
    /// Set with `allocator`: the allocators that were tried before it, and the scheduler if it left some jobs out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub declined: Option<Vec<Declined>>,
    /// The values of `--planner` that robots have bid with.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub planners: Vec<String>,
    /// Whether a time limit has ended a search, for the first plan or a later one. The result then depends on the host.
    pub cut_short: bool,
}

/// Why an allocator did not make the plan.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Declined {
    /// Its name.
    pub allocator: String,
    /// In words.
    pub reason: String,
}

impl Declined {
    pub(crate) fn new(allocator: &str, reason: String) -> Self {
        Declined { allocator: allocator.to_owned(), reason }
    }
}

/// Who made a plan, from the least central to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Origin {
    /// The robots, each in its own process.
    Robots,
    /// The robots; the coordinator then found a shorter plan.
    Improved,
    /// The coordinator, for several robots at once.
    Joint,
}

/// See [`Details::understood`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct UnderstoodDetails {
    /// Parts of the instruction that led to nothing.
    pub ignored: Vec<String>,
    /// The mission in English, generated from the mission itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub read_back: Option<String>,
    /// The readings that a question offers, or that a chat model proposes for a mission that has become impossible.
    pub readings: Vec<Reading>,
    /// The number of the reading that the user has chosen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reading: Option<usize>,
    /// The goals of the reading that the task's own goal lacks. `None` without such a goal, or without a reading.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unrequested: Option<Vec<String>>,
}

impl From<RunResult> for FullResult {
    fn from(result: RunResult) -> Self {
        FullResult { result, details: Details::default() }
    }
}

impl Deref for FullResult {
    type Target = RunResult;

    fn deref(&self) -> &RunResult {
        &self.result
    }
}

impl DerefMut for FullResult {
    fn deref_mut(&mut self) -> &mut RunResult {
        &mut self.result
    }
}

// `#[serde(flatten)]` would write `plan` twice instead of merging the two objects.
impl Serialize for FullResult {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut whole = serde_json::to_value(&self.result).map_err(ser::Error::custom)?;
        merge(&mut whole, serde_json::to_value(&self.details).map_err(ser::Error::custom)?);
        whole.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for FullResult {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let whole = Value::deserialize(deserializer)?;
        Ok(FullResult {
            result: RunResult::deserialize(&whole).map_err(de::Error::custom)?,
            details: Details::deserialize(&whole).map_err(de::Error::custom)?,
        })
    }
}

fn merge(into: &mut Value, from: Value) {
    match (into, from) {
        (Value::Object(into), Value::Object(from)) => {
            for (key, value) in from {
                merge(into.entry(key).or_insert(Value::Null), value);
            }
        }
        (into, from) => *into = from,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mission::result::OutcomeKind;

    #[test]
    fn details_are_nested_among_the_keys_of_the_result() {
        let mut full = FullResult::from(RunResult::unfinished(OutcomeKind::GaveUp, "why"));
        full.details.plan.origin = Some(Origin::Joint);
        let json = serde_json::to_value(&full).unwrap();
        assert_eq!((&json["plan"]["origin"], &json["plan"]["length"]), (&"joint".into(), &0.into()));
        assert_eq!(json["plan"]["cut_short"], false);
        assert_eq!(RunResult::deserialize(&json).unwrap(), full.result);
        assert_eq!(FullResult::deserialize(&json).unwrap(), full);
    }
}
