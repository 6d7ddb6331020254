//! What [`Act`], [`Refusal`] and [`Entry`] hold in memory without a field for it. They are released, and cannot grow.
//!
//! | What | Where |
//! |---|---|
//! | a time slot, and what a step waits for | JSON in trailing arguments of an [`Act`] |
//! | a failed step, or one that meets hidden state | a refusal whose reason begins with [`FAILED`], or the like |
//! | a further kind of record entry | [`Entry::Started`] with the role of no process |
//!
//! Trailing JSON follows a `;`, which starts a comment in PDDL and so no name. Journals store acts and refusals in this
//! form. On the wire and in the record, each of these is a field or a kind of its own.

use serde::de::DeserializeOwned;
use serde::ser::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value};

use crate::attempt::FAILED;
use crate::cause::Cause;
use crate::message::{Act, Refusal, RefusalKind, Request};
use crate::record::Entry;
use crate::timing::Slot;
use crate::waits::Waits;

/// The role of no process.
const CARRIER: &str = ";extension";
/// What the reasons of two causes begin with.
const ASSUMPTION: &str = "an assumption was wrong";
const UNSEEN: &str = "nobody has seen this yet";

pub(crate) fn json(value: &impl Serialize) -> String {
    // Names and numbers do encode.
    serde_json::to_string(value).unwrap_or_default()
}

impl Cause {
    /// Why the step was refused.
    pub fn of(refusal: &Refusal) -> Cause {
        match refusal.kind {
            RefusalKind::StaleEpoch => Cause::StaleEpoch,
            RefusalKind::TooEarly => Cause::TooEarly,
            RefusalKind::NotAllowed => Cause::NotAllowed,
            RefusalKind::Precondition if refusal.is_failure() => Cause::Failed,
            RefusalKind::Precondition if refusal.reason.starts_with(ASSUMPTION) => Cause::Assumption,
            RefusalKind::Precondition if refusal.reason.starts_with(UNSEEN) => Cause::Unseen,
            RefusalKind::Precondition => Cause::Precondition,
        }
    }

    /// The reason in words, given the details.
    pub fn reason(self, details: &str) -> String {
        match self {
            Cause::Failed => format!("{FAILED}: {details}"),
            Cause::Assumption => format!("{ASSUMPTION}: {details}"),
            Cause::Unseen => format!("{UNSEEN}: {details}"),
            _ => details.to_owned(),
        }
    }

    /// The refusal of a step for this cause.
    pub fn refusal(self, request: &Request, details: &str) -> Refusal {
        Refusal {
            step: request.step,
            act: request.act.plain(),
            kind: self.kind(),
            reason: self.reason(details),
        }
    }

    pub(crate) fn kind(self) -> RefusalKind {
        match self {
            Cause::StaleEpoch => RefusalKind::StaleEpoch,
            Cause::TooEarly => RefusalKind::TooEarly,
            Cause::NotAllowed => RefusalKind::NotAllowed,
            Cause::Precondition | Cause::Failed | Cause::Assumption | Cause::Unseen => {
                RefusalKind::Precondition
            }
        }
    }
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

    /// The same action, with what it waits for beyond its gates.
    #[doc(hidden)]
    pub fn with_waits(mut self, waits: &Waits) -> Act {
        if *waits != Waits::default() {
            self.annotate("waits", waits);
        }
        self
    }

    /// What it waits for beyond its gates.
    #[doc(hidden)]
    pub fn waits(&self) -> Waits {
        self.annotation("waits").unwrap_or_default()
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
    use super::*;
    use crate::id::{Epoch, StepIndex};
    use crate::record::{Line, StepEntry};

    fn request() -> Request {
        Request { epoch: Epoch(2), step: StepIndex(1), act: Act::new("go", ["r1", "a"]), gates: Vec::new() }
    }

    #[test]
    fn a_refusal_keeps_its_cause() {
        use Cause::{Assumption, Failed, NotAllowed, Precondition, StaleEpoch, TooEarly, Unseen};
        for cause in [StaleEpoch, TooEarly, NotAllowed, Precondition, Failed, Assumption, Unseen] {
            assert_eq!(Cause::of(&cause.refusal(&request(), "why")), cause);
        }
    }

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
