//! Steps and refusals as journals store them.
//!
//! A step's slot and what it waits for are JSON in trailing arguments of its act. Each follows a `;`, which starts a
//! comment in PDDL and so cannot start a name. A refusal's cause is a prefix of its reason.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::to_string;

use super::cause::Cause;
use super::steps::{Refusal, Request, Step};
use crate::act::{Act, Gate};
use crate::id::{Epoch, StepIndex};
use crate::waits::Waits;

/// Serialises a type with its own fields in binary formats, and in its stored form in text.
macro_rules! stored_in_text {
    ($($name:ident as $stored:ident),*) => {$(
        // `#[serde(remote = "Self")]` derives inherent functions, which take precedence over those of the traits.
        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                if serializer.is_human_readable() {
                    $stored::from(self.clone()).serialize(serializer)
                } else {
                    $name::serialize(self, serializer)
                }
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                if deserializer.is_human_readable() {
                    $stored::deserialize(deserializer).map($name::from)
                } else {
                    $name::deserialize(deserializer)
                }
            }
        }
    )*};
}

stored_in_text!(Step as StoredStep, Request as StoredRequest, Refusal as StoredRefusal);

#[derive(Serialize, Deserialize)]
struct StoredStep {
    act: Act,
    gates: Vec<Gate>,
}

#[derive(Serialize, Deserialize)]
struct StoredRequest {
    epoch: Epoch,
    step: StepIndex,
    act: Act,
    gates: Vec<Gate>,
}

#[derive(Serialize, Deserialize)]
struct StoredRefusal {
    step: StepIndex,
    act: Act,
    kind: RefusalKind,
    reason: String,
}

#[derive(Serialize, Deserialize)]
enum RefusalKind {
    StaleEpoch,
    TooEarly,
    NotAllowed,
    Precondition,
}

fn annotate(act: &mut Act, key: &str, value: &impl Serialize) {
    // Serialising names and numbers cannot fail.
    act.args.push(format!(";{key}{}", to_string(value).unwrap_or_default()));
}

fn annotation<T: DeserializeOwned>(act: &Act, key: &str) -> Option<T> {
    let json = act.args.iter().find_map(|arg| arg.strip_prefix(';')?.strip_prefix(key))?;
    serde_json::from_str(json).ok()
}

impl From<StoredStep> for Step {
    fn from(StoredStep { mut act, gates }: StoredStep) -> Step {
        let (slot, waits) = (annotation(&act, "slot"), annotation(&act, "waits").unwrap_or_default());
        act.args.retain(|arg| !arg.starts_with(';'));
        Step { act, slot, waits, gates }
    }
}

impl From<Step> for StoredStep {
    fn from(Step { mut act, slot, waits, gates }: Step) -> StoredStep {
        if let Some(slot) = slot {
            annotate(&mut act, "slot", &slot);
        }
        if waits != Waits::default() {
            annotate(&mut act, "waits", &waits);
        }
        StoredStep { act, gates }
    }
}

impl From<StoredRequest> for Request {
    fn from(StoredRequest { epoch, step, act, gates }: StoredRequest) -> Request {
        Request::new(epoch, step, StoredStep { act, gates }.into())
    }
}

impl From<Request> for StoredRequest {
    fn from(Request { epoch, step, act, slot, waits, gates }: Request) -> StoredRequest {
        let StoredStep { act, gates } = Step { act, slot, waits, gates }.into();
        StoredRequest { epoch, step, act, gates }
    }
}

impl From<StoredRefusal> for Refusal {
    fn from(StoredRefusal { step, act, kind, reason }: StoredRefusal) -> Refusal {
        let by_prefix = |cause: Cause| {
            let rest = reason.strip_prefix(cause.prefix()?)?;
            // Early releases put a comma after the prefix.
            Some((cause, rest.strip_prefix(": ").or(rest.strip_prefix(", ")).unwrap_or(rest)))
        };
        let (cause, details) = match kind {
            RefusalKind::StaleEpoch => (Cause::StaleEpoch, reason.as_str()),
            RefusalKind::TooEarly => (Cause::TooEarly, reason.as_str()),
            RefusalKind::NotAllowed => (Cause::NotAllowed, reason.as_str()),
            RefusalKind::Precondition => {
                let named = [Cause::Failed, Cause::Assumption, Cause::Unseen, Cause::TooLate]
                    .into_iter()
                    .find_map(by_prefix);
                named.unwrap_or((Cause::Precondition, reason.as_str()))
            }
        };
        Refusal { step, act, cause, details: details.into() }
    }
}

impl From<Refusal> for StoredRefusal {
    fn from(refusal: Refusal) -> StoredRefusal {
        let kind = match refusal.cause {
            Cause::StaleEpoch => RefusalKind::StaleEpoch,
            Cause::TooEarly => RefusalKind::TooEarly,
            Cause::NotAllowed => RefusalKind::NotAllowed,
            Cause::Precondition | Cause::Failed | Cause::Assumption | Cause::Unseen | Cause::TooLate => {
                RefusalKind::Precondition
            }
        };
        StoredRefusal { step: refusal.step, kind, reason: refusal.reason(), act: refusal.act }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::timing::{Slot, Time};
    use crate::waits::Awaited;

    fn request() -> Request {
        let time = Time::from_units(1.0);
        let slot =
            Slot { rank: 2, start: time, duration: time, next: None, overlapped: false, flexible: true };
        let waits = Waits { begin: vec![Awaited::Literal(0)], end: Vec::new() };
        let step = Step { act: Act::new("go", ["r1"]), slot: Some(slot), waits, gates: Vec::new() };
        Request::new(Epoch(2), StepIndex(1), step)
    }

    #[test]
    fn a_request_is_stored_as_releases_have_stored_it() {
        let slot = r#";slot{"rank":2,"start":1000000,"duration":1000000,"next":null,"overlapped":false,"flexible":true}"#;
        let args = ["r1", slot, r#";waits{"begin":[{"literal":0}],"end":[]}"#];
        let stored =
            serde_json::json!({"epoch": 2, "step": 1, "act": {"action": "go", "args": args}, "gates": []});
        assert_eq!(serde_json::to_value(request()).unwrap(), stored);
        assert_eq!(serde_json::from_value::<Request>(stored).unwrap(), request());
    }

    #[test]
    fn a_stored_refusal_keeps_its_cause() {
        use Cause::{Assumption, Failed, NotAllowed, Precondition, StaleEpoch, TooEarly, Unseen};
        for cause in [StaleEpoch, TooEarly, NotAllowed, Precondition, Failed, Assumption, Unseen] {
            let refusal = Refusal::new(&request(), cause, "why");
            let stored = serde_json::to_string(&refusal).unwrap();
            assert_eq!(serde_json::from_str::<Refusal>(&stored).unwrap(), refusal);
        }
    }

    #[test]
    fn a_failure_in_the_words_of_early_releases_is_a_failure() {
        let expected = Refusal::new(&request(), Cause::Failed, "by no fault of the plan");
        let reason = "the action has failed, by no fault of the plan".into();
        let stored = StoredRefusal { reason, ..StoredRefusal::from(expected.clone()) };
        assert_eq!(Refusal::from(stored), expected);
    }
}
