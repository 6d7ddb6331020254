//! Converts between the typed steps, refusals and directives of `wire` and the released types of `message`, which
//! journals, the world state's status and released envelopes use.
//!
//! A released step has its slot as an annotation among its arguments, and a released refusal has its cause as a prefix
//! of the reason.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::cause::Cause;
use crate::id::StepIndex;
use crate::message::{self, RefusalKind};
use crate::waits::Waits;
use crate::wire::{self, Refusal, Request, Step};

/// Far more steps than a robot has in an epoch. It bounds what a wrong count in a message can allocate.
const MOST_LEFT_OUT: usize = 1 << 20;

/// Serialises a type with its own fields in binary formats, and in its released form in text, so that stored files stay
/// as they are.
macro_rules! released_in_text {
    ($($name:ident),*) => {$(
        // `#[serde(remote = "Self")]` derives inherent functions, which take precedence over those of the traits.
        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                if serializer.is_human_readable() {
                    message::$name::from(self.clone()).serialize(serializer)
                } else {
                    $name::serialize(self, serializer)
                }
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                if deserializer.is_human_readable() {
                    message::$name::deserialize(deserializer).map($name::from)
                } else {
                    $name::deserialize(deserializer)
                }
            }
        }
    )*};
}

released_in_text!(Step, Request, Refusal);

#[doc(hidden)]
impl From<message::Step> for Step {
    fn from(message::Step { act, gates }: message::Step) -> Step {
        Step { act: act.plain(), slot: act.slot(), waits: act.annotation("waits").unwrap_or_default(), gates }
    }
}

#[doc(hidden)]
impl From<Step> for message::Step {
    fn from(Step { mut act, slot, waits, gates }: Step) -> message::Step {
        if let Some(slot) = slot {
            act = act.in_slot(slot);
        }
        if waits != Waits::default() {
            act.annotate("waits", &waits);
        }
        message::Step { act, gates }
    }
}

#[doc(hidden)]
impl From<message::Request> for Request {
    fn from(message::Request { epoch, step, act, gates }: message::Request) -> Request {
        Request::new(epoch, step, message::Step { act, gates }.into())
    }
}

#[doc(hidden)]
impl From<Request> for message::Request {
    fn from(Request { epoch, step, act, slot, waits, gates }: Request) -> message::Request {
        let message::Step { act, gates } = Step { act, slot, waits, gates }.into();
        message::Request { epoch, step, act, gates }
    }
}

#[doc(hidden)]
impl From<message::Refusal> for Refusal {
    fn from(message::Refusal { step, act, kind, reason }: message::Refusal) -> Refusal {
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
                let named = [Cause::Failed, Cause::Assumption, Cause::Unseen].into_iter().find_map(by_prefix);
                named.unwrap_or((Cause::Precondition, reason.as_str()))
            }
        };
        Refusal { step, act, cause, details: details.into() }
    }
}

#[doc(hidden)]
impl From<Refusal> for message::Refusal {
    fn from(refusal: Refusal) -> message::Refusal {
        let kind = match refusal.cause {
            Cause::StaleEpoch => RefusalKind::StaleEpoch,
            Cause::TooEarly => RefusalKind::TooEarly,
            Cause::NotAllowed => RefusalKind::NotAllowed,
            Cause::Precondition | Cause::Failed | Cause::Assumption | Cause::Unseen => {
                RefusalKind::Precondition
            }
        };
        message::Refusal { step: refusal.step, kind, reason: refusal.reason(), act: refusal.act }
    }
}

#[doc(hidden)]
impl From<wire::Directive> for message::Directive {
    fn from(directive: wire::Directive) -> Self {
        let execute = |first: usize, steps: Vec<Step>| {
            let left_out = Step::new(message::Act { action: String::new(), args: Vec::new() }, Vec::new());
            let all = std::iter::repeat_n(left_out, first).chain(steps);
            message::Order::Execute(all.map(message::Step::from).collect())
        };
        let order = match directive.order {
            wire::Order::Stand => message::Order::Stand,
            wire::Order::Plan(packages) => message::Order::Plan(packages),
            wire::Order::Execute(steps) => execute(0, steps),
            wire::Order::Continue { first, steps } => execute(first.index().min(MOST_LEFT_OUT), steps),
            wire::Order::Leave => message::Order::Leave,
        };
        Self { epoch: directive.epoch, order }
    }
}

#[doc(hidden)]
impl From<message::Directive> for wire::Directive {
    fn from(directive: message::Directive) -> Self {
        let order = match directive.order {
            message::Order::Stand => wire::Order::Stand,
            message::Order::Plan(packages) => wire::Order::Plan(packages),
            message::Order::Execute(all) => {
                let first = all.iter().take_while(|step| step.act.action.is_empty()).count();
                let steps = all.into_iter().skip(first).map(Step::from).collect();
                match first {
                    0 => wire::Order::Execute(steps),
                    _ => wire::Order::Continue { first: StepIndex(first as u32), steps },
                }
            }
            message::Order::Leave => wire::Order::Leave,
        };
        Self { epoch: directive.epoch, order }
    }
}

/// Converts the messages that carry refusals, from the types of one module to those of the other.
macro_rules! convert_messages {
    ($from:ident => $to:ident) => {
        #[doc(hidden)]
        impl From<$from::Ack> for $to::Ack {
            fn from(ack: $from::Ack) -> Self {
                let verdict = match ack.verdict {
                    $from::Verdict::Applied { version } => $to::Verdict::Applied { version },
                    $from::Verdict::Refused(refusal) => $to::Verdict::Refused(refusal.into()),
                };
                Self { epoch: ack.epoch, step: ack.step, verdict }
            }
        }

        #[doc(hidden)]
        impl From<$from::Report> for $to::Report {
            fn from(report: $from::Report) -> Self {
                let $from::Report { epoch, pid, plans, done, refused, broken, share } = report;
                let plans = plans.into_iter().map(Into::into).collect();
                Self { epoch, pid, plans, done, refused: refused.map(Into::into), broken, share }
            }
        }
    };
}

convert_messages!(message => wire);
convert_messages!(wire => message);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::Epoch;
    use crate::message::Act;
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
            let released: message::Refusal = serde_json::from_str(&stored).unwrap();
            assert_eq!(released.is_failure(), cause == Failed);
        }
    }

    #[test]
    fn a_failure_in_the_words_of_early_releases_is_a_failure() {
        let expected = Refusal::new(&request(), Cause::Failed, "by no fault of the plan");
        let reason = "the action has failed, by no fault of the plan".into();
        let released = message::Refusal { reason, ..message::Refusal::from(expected.clone()) };
        assert_eq!(Refusal::from(released), expected);
    }
}
