//! Data that [`Act`], [`Refusal`] and [`Entry`] have no field for, encoded in their existing fields. These types are
//! released, and cannot grow.
//!
//! | What | Where |
//! |---|---|
//! | a time slot, and what a step waits for | JSON in trailing arguments of an [`Act`] |
//! | a failed step, or one that meets hidden state | a refusal whose reason begins with [`FAILED`], or the like |
//! | a further kind of record entry | [`Entry::Started`] with the role of no process |
//!
//! Trailing JSON follows a `;`, which starts a comment in PDDL and so cannot start a name. Journals store steps and
//! refusals in this form, and the acts of a timed bid carry their slots in it. The state machines and the wire use the
//! typed steps and refusals of [`crate::wire`] instead, and the typed events of [`crate::event`].

use serde::de::DeserializeOwned;
use serde::ser::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value};

use crate::attempt::FAILED;
use crate::message::{Act, Refusal};
use crate::record::Entry;
use crate::timing::Slot;

/// The role that marks an [`Entry::Started`] as the carrier of another kind of entry. No process has it.
const CARRIER: &str = ";extension";

pub(crate) fn json(value: &impl Serialize) -> String {
    // Serialising names and numbers cannot fail.
    serde_json::to_string(value).unwrap_or_default()
}

impl Act {
    /// The ground action without the protocol's annotations.
    pub fn plain(&self) -> Act {
        Act::new(&self.action, self.args.iter().take_while(|arg| !arg.starts_with(';')))
    }

    pub(crate) fn annotate(&mut self, key: &str, value: &impl Serialize) {
        self.args.push(format!(";{key}{}", json(value)));
    }

    pub(crate) fn annotation<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
        let json = self.args.iter().find_map(|arg| arg.strip_prefix(';')?.strip_prefix(key))?;
        serde_json::from_str(json).ok()
    }

    /// The same action, scheduled.
    pub fn in_slot(mut self, slot: Slot) -> Act {
        self.annotate("slot", &slot);
        self
    }

    /// Its place in a temporal plan, if it has one.
    pub fn slot(&self) -> Option<Slot> {
        self.annotation("slot")
    }
}

impl Refusal {
    /// Whether the step was applicable, and failed when it was tried.
    pub fn is_failure(&self) -> bool {
        self.reason.starts_with(FAILED)
    }
}

impl Entry {
    /// The entry that is written as `value`, which must serialise to an object with a `kind`.
    ///
    /// A [`Line`](crate::record::Line) reads it back as [`Entry::Unknown`]; deserialise the line as the type of `value` instead.
    pub fn extension(value: &impl Serialize) -> Entry {
        match serde_json::to_string(value) {
            Ok(json) => Entry::Started { role: CARRIER.into(), name: json, pid: 0, restarts: 0 },
            Err(error) => Entry::Fault { text: format!("cannot record an entry: {error}") },
        }
    }

    /// The value given to [`Entry::extension`], if it is a `T`.
    pub fn as_extension<T: DeserializeOwned>(&self) -> Option<T> {
        serde_json::from_str(self.carried()?).ok()
    }

    fn carried(&self) -> Option<&str> {
        match self {
            Entry::Started { role, name, .. } if role == CARRIER => Some(name),
            _ => None,
        }
    }
}

impl Serialize for Entry {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Some(json) = self.carried() else { return Derived::serialize(self, serializer) };
        let mut fields: Map<String, Value> = serde_json::from_str(json).map_err(S::Error::custom)?;
        let kind = fields.remove_entry("kind").ok_or_else(|| S::Error::custom("an entry needs a kind"))?;
        serializer.collect_map(std::iter::once(kind).chain(fields))
    }
}

impl<'de> Deserialize<'de> for Entry {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Derived::deserialize(deserializer)
    }
}

/// `#[serde(remote = "Self")]` derives inherent functions, which take precedence over those of the traits.
type Derived = Entry;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::{Line, StepEntry};

    #[test]
    fn an_extension_is_written_as_a_line_of_its_own_kind() {
        let own = StepEntry::Progress { attempt: "a".into(), text: "half".into() };
        let entry = Entry::extension(&own);
        assert_eq!(entry.as_extension(), Some(own.clone()));
        let text = serde_json::to_string(&Line { t: 1, by: "r1".into(), entry }).unwrap();
        assert_eq!(text, r#"{"t":1,"by":"r1","kind":"progress","attempt":"a","text":"half"}"#);
        assert_eq!(serde_json::from_str::<StepEntry>(&text).unwrap(), own);
        assert_eq!(serde_json::from_str::<Line>(&text).unwrap().entry, Entry::Unknown);
    }
}
