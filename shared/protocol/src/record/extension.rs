//! Record entries whose types are defined outside [`Entry`].
//!
//! `Entry` is exhaustive and public, so it cannot grow. An extension travels in memory inside a variant that no state
//! machine emits, and is written as an ordinary line of its own kind.

use serde::de::DeserializeOwned;
use serde::ser::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value};

use super::Entry;

/// The role of no process.
const CARRIER: &str = ";extension";

impl Entry {
    /// The entry that is written as `value`, which must serialise to an object with a `kind`.
    ///
    /// A [`Line`](super::Line) reads it back as [`Entry::Unknown`]; deserialise the line as the type of `value` instead.
    pub fn extension(value: &impl Serialize) -> Entry {
        match serde_json::to_string(value) {
            Ok(json) => Entry::Started { role: CARRIER.into(), name: json, pid: 0, restarts: 0 },
            Err(error) => Entry::Fault { text: format!("an entry cannot be recorded: {error}") },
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
    use super::super::{Line, StepEntry};
    use super::*;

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
