//! The wire form of steps and refusals, in which a time slot and a cause are fields. For `#[serde(with = "wire")]`.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::cause::Cause;
use crate::id::{Epoch, StepIndex};
use crate::message::{
    Ack, Act, Directive, Gate, Order, Package, PackageReport, Refusal, Report, Request, Share, Step, Verdict,
};
use crate::timing::Slot;
use crate::waits::Waits;

/// A released type that has another form on the wire.
pub(crate) trait HasWireForm: Clone {
    type Form: Serialize + DeserializeOwned;

    fn into_form(self) -> Self::Form;
    fn from_form(form: Self::Form) -> Self;
}

pub(crate) fn serialize<T: HasWireForm, S: Serializer>(value: &T, serializer: S) -> Result<S::Ok, S::Error> {
    value.clone().into_form().serialize(serializer)
}

pub(crate) fn deserialize<'de, T: HasWireForm, D: Deserializer<'de>>(deserializer: D) -> Result<T, D::Error> {
    T::Form::deserialize(deserializer).map(T::from_form)
}

impl<T: HasWireForm> HasWireForm for Option<T> {
    type Form = Option<T::Form>;

    fn into_form(self) -> Self::Form {
        self.map(T::into_form)
    }

    fn from_form(form: Self::Form) -> Self {
        form.map(T::from_form)
    }
}

#[derive(Serialize, Deserialize)]
pub(crate) struct StepForm {
    act: Act,
    slot: Option<Slot>,
    waits: Waits,
    gates: Vec<Gate>,
}

impl HasWireForm for Step {
    type Form = StepForm;

    fn into_form(self) -> StepForm {
        let Step { mut act, gates } = self;
        let slot = act.slot();
        let waits = act.waits();
        if slot.is_some() || waits != Waits::default() {
            act = act.plain();
        }
        StepForm { act, slot, waits, gates }
    }

    fn from_form(StepForm { mut act, slot, waits, gates }: StepForm) -> Step {
        if let Some(slot) = slot {
            act = act.in_slot(slot);
        }
        Step { act: act.with_waits(&waits), gates }
    }
}

#[derive(Serialize, Deserialize)]
pub(crate) enum OrderForm {
    Stand,
    Plan(Vec<Package>),
    Execute(Vec<StepForm>),
    Leave,
}

impl HasWireForm for Directive {
    type Form = (Epoch, OrderForm);

    fn into_form(self) -> Self::Form {
        let order = match self.order {
            Order::Stand => OrderForm::Stand,
            Order::Plan(packages) => OrderForm::Plan(packages),
            Order::Execute(steps) => OrderForm::Execute(steps.into_iter().map(Step::into_form).collect()),
            Order::Leave => OrderForm::Leave,
        };
        (self.epoch, order)
    }

    fn from_form((epoch, order): Self::Form) -> Directive {
        let order = match order {
            OrderForm::Stand => Order::Stand,
            OrderForm::Plan(packages) => Order::Plan(packages),
            OrderForm::Execute(steps) => Order::Execute(steps.into_iter().map(Step::from_form).collect()),
            OrderForm::Leave => Order::Leave,
        };
        Directive { epoch, order }
    }
}

impl HasWireForm for Request {
    type Form = (Epoch, StepIndex, StepForm);

    fn into_form(self) -> Self::Form {
        (self.epoch, self.step, Step { act: self.act, gates: self.gates }.into_form())
    }

    fn from_form((epoch, step, form): Self::Form) -> Request {
        let Step { act, gates } = Step::from_form(form);
        Request { epoch, step, act, gates }
    }
}

#[derive(Serialize, Deserialize)]
pub(crate) struct RefusalForm {
    step: StepIndex,
    act: Act,
    cause: Cause,
    details: String,
}

impl HasWireForm for Refusal {
    type Form = RefusalForm;

    fn into_form(self) -> RefusalForm {
        let cause = Cause::of(&self);
        let (cause, details) = match self.reason.strip_prefix(&cause.reason("")) {
            Some(details) => (cause, details.to_owned()),
            None => (Cause::Precondition, self.reason),
        };
        RefusalForm { step: self.step, act: self.act, cause, details }
    }

    fn from_form(RefusalForm { step, act, cause, details }: RefusalForm) -> Refusal {
        Refusal { step, act, kind: cause.kind(), reason: cause.reason(&details) }
    }
}

#[derive(Serialize, Deserialize)]
pub(crate) enum VerdictForm {
    Applied { version: u64 },
    Refused(RefusalForm),
}

impl HasWireForm for Ack {
    type Form = (Epoch, StepIndex, VerdictForm);

    fn into_form(self) -> Self::Form {
        let verdict = match self.verdict {
            Verdict::Applied { version } => VerdictForm::Applied { version },
            Verdict::Refused(refusal) => VerdictForm::Refused(refusal.into_form()),
        };
        (self.epoch, self.step, verdict)
    }

    fn from_form((epoch, step, verdict): Self::Form) -> Ack {
        let verdict = match verdict {
            VerdictForm::Applied { version } => Verdict::Applied { version },
            VerdictForm::Refused(refusal) => Verdict::Refused(Refusal::from_form(refusal)),
        };
        Ack { epoch, step, verdict }
    }
}

#[derive(Serialize, Deserialize)]
pub(crate) struct ReportForm {
    epoch: Epoch,
    pid: u32,
    plans: Vec<PackageReport>,
    done: StepIndex,
    refused: Option<RefusalForm>,
    broken: Option<String>,
    share: Option<Share>,
}

impl HasWireForm for Report {
    type Form = ReportForm;

    fn into_form(self) -> ReportForm {
        let Report { epoch, pid, plans, done, refused, broken, share } = self;
        ReportForm { epoch, pid, plans, done, refused: refused.into_form(), broken, share }
    }

    fn from_form(form: ReportForm) -> Report {
        let ReportForm { epoch, pid, plans, done, refused, broken, share } = form;
        Report { epoch, pid, plans, done, refused: Option::from_form(refused), broken, share }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::attempt::{ExecutorReport, FAILED};
    use crate::codec::{self, CodecError, packets};
    use crate::id::{AgentId, Revision};
    use crate::liveness::Liveness;
    use crate::look_ahead::Readiness;
    use crate::message::Grant;
    use crate::payload::{Object, ObjectChanges, OperatorInput, Packet, Payload};
    use crate::status::Session;
    use crate::timing::Time;
    use crate::topic::Topic;
    use crate::waits::Awaited;

    /// Messages with everything that [`crate::Message`] has no field for.
    pub fn samples() -> Vec<Payload> {
        let agent = AgentId(1);
        let epoch = Epoch(3);
        let step = StepIndex(1);
        let time = Time::from_units(1.5);
        let slot =
            Slot { rank: 2, start: time, duration: time, next: None, overlapped: false, flexible: true };
        let waits = Waits { begin: vec![Awaited::Literal(0)], end: Vec::new() };
        let act = Act::new("go", ["r1", "a"]).in_slot(slot).with_waits(&waits);
        let request = Request { epoch, step, act: act.clone(), gates: vec![Gate { agent, done: step }] };
        let refusal = Cause::Failed.refusal(&request, "it slipped");
        let grant = Grant { epoch, lost: Vec::new() };
        let object = Object { name: "c9".into(), object_type: "crate".into() };
        let objects = ObjectChanges { generation: 4, added: vec![object.clone()], ..Default::default() };
        let report = ExecutorReport { session: Session(7), attempt: None, observations: Vec::new() };
        let add = OperatorInput::Add { object, facts: vec!["(lies c9 a)".into()] };
        let liveness = Liveness { dead: [AgentId(0)].into(), paused: [agent].into() };
        let order = Order::Execute(vec![Step { act, gates: Vec::new() }]);
        let refused = Some(refusal.clone());
        vec![
            Payload::Stop(liveness.clone()),
            Payload::Liveness(liveness),
            Payload::Control { grant: grant.clone(), carry_over: false, inputs: Vec::new() },
            Payload::Control { grant, carry_over: true, inputs: vec![(9, add)] },
            Payload::Directive(agent, Directive { epoch, order }),
            Payload::Report(
                agent,
                Report { epoch, pid: 7, plans: Vec::new(), done: step, refused, broken: None, share: None },
            ),
            Payload::Request(agent, request.clone()),
            Payload::ExecutorReport {
                agent,
                report: report.clone(),
                step: None,
                after: None,
                readiness: None,
            },
            Payload::ExecutorReport { agent, report, step: Some(request), after: None, readiness: None },
            Payload::Ack(agent, Ack { epoch, step, verdict: Verdict::Refused(refusal) }),
            Payload::FactTable {
                facts: vec!["(lit)".into()],
                numbering: 0,
                objects: ObjectChanges::default(),
            },
            Payload::FactTable { facts: vec!["(lit)".into()], numbering: 2, objects },
        ]
    }

    fn packet(payload: Payload) -> Packet {
        Packet { revision: Revision { incarnation: 1, number: 300 }, payload }
    }

    #[test]
    fn every_message_arrives_as_it_was_sent_and_none_holds_text_in_place_of_a_field() {
        for packet in samples().into_iter().map(packet) {
            let bytes = packets::encode(&packet).unwrap();
            let text = String::from_utf8_lossy(&bytes);
            assert!(!text.contains("{\"") && !text.contains(FAILED), "{text}");
            assert_eq!(packets::decode(packet.payload.topic(), &bytes), Ok(packet));
        }
    }

    #[test]
    fn programs_that_use_envelopes_are_understood_and_understand() {
        for packet in samples().into_iter().map(packet) {
            let envelope = packet.clone().into_envelope().unwrap();
            let released = codec::encode(&envelope).unwrap();
            assert_eq!(codec::decode(&packets::encode(&packet).unwrap()), Ok(envelope));
            assert_eq!(packets::decode(packet.payload.topic(), &released), Ok(packet));
        }
    }

    #[test]
    fn a_message_in_the_name_of_another_robot_is_refused() {
        for payload in samples() {
            let bytes = packets::encode(&packet(payload)).unwrap();
            assert!(matches!(
                packets::decode(Topic::Request(AgentId(0)), &bytes),
                Err(CodecError::Malformed(_))
            ));
        }
    }

    /// A report of what an executor takes, for which [`crate::Message`] has no form.
    fn with_readiness() -> Payload {
        Payload::ExecutorReport {
            agent: AgentId(1),
            report: ExecutorReport { session: Session(7), attempt: None, observations: Vec::new() },
            step: None,
            after: Some("a1".into()),
            readiness: Some(Readiness::default()),
        }
    }

    /// If this fails the wire format has changed: raise `WIRE_VERSION` if it is released, and pin the new bytes.
    #[test]
    fn the_bytes_of_typed_messages_are_pinned() {
        let hex = |payload| -> String {
            packets::encode(&packet(payload)).unwrap().iter().map(|byte| format!("{byte:02x}")).collect()
        };
        let payloads = samples().into_iter().chain([with_readiness()]);
        insta::assert_snapshot!(Vec::from_iter(payloads.map(hex)).join("\n"));
    }
}
