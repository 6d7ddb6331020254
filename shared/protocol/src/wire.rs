//! Steps and refusals as the machines and the wire have them, and the messages that carry them. A time slot and a cause are
//! fields here. The released types of the same names in [`crate::message`] have no room for those.
//!
//! The coordinator sends a robot a `Directive` and gets its `Report`. The robot sends the arbiter a `Request` and gets
//! an `Ack`. A *gate* is a precedence constraint, a *package* is a call for a bid, and a *frame* is one version of the
//! world state.

use serde::{Deserialize, Serialize};

use crate::answer::PackageReport;
use crate::cause::Cause;
use crate::id::{Epoch, StepIndex};
use crate::message::{Act, Gate, Package, Share};
use crate::timing::Slot;
use crate::waits::Waits;

/// One step of a robot's part of the team's plan.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub struct Step {
    /// What to do.
    pub act: Act,
    /// Its place in a temporal plan.
    pub slot: Option<Slot>,
    /// What it waits for beyond its gates.
    pub waits: Waits,
    /// When it may be done.
    pub gates: Vec<Gate>,
}

impl Step {
    /// A step that only its gates order.
    pub fn new(act: Act, gates: Vec<Gate>) -> Step {
        Step { act, slot: None, waits: Waits::default(), gates }
    }
}

/// What one robot shall do. Whatever an earlier epoch said is void.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Directive {
    /// The epoch it belongs to.
    pub epoch: Epoch,
    /// What to do.
    pub order: Order,
}

/// The kinds of [`Directive`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// Nothing, for now.
    Stand,
    /// Plan for each of these. One that is no longer listed is forgotten, and steps that are being carried out go on.
    Plan(Vec<Package>),
    /// Carry these out in order, each when its gates are open. Within an epoch the list only grows.
    Execute(Vec<Step>),
    /// The run is over.
    Leave,
    /// [`Order::Execute`] without the start of the list, which a frame has shown to be done.
    Continue {
        /// How many steps are left out.
        first: StepIndex,
        /// The others.
        steps: Vec<Step>,
    },
}

/// A robot asks for a step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub struct Request {
    /// The epoch of its plan.
    pub epoch: Epoch,
    /// Which of its steps.
    pub step: StepIndex,
    /// What it wants to do.
    pub act: Act,
    /// The step's place in a temporal plan.
    pub slot: Option<Slot>,
    /// What the step waits for beyond its gates.
    pub waits: Waits,
    /// The step's gates, which the arbiter checks again.
    pub gates: Vec<Gate>,
}

impl Request {
    /// The request for a robot's step with this index.
    pub fn new(epoch: Epoch, index: StepIndex, Step { act, slot, waits, gates }: Step) -> Request {
        Request { epoch, step: index, act, slot, waits, gates }
    }
}

/// Why a step was refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub struct Refusal {
    /// The step.
    pub step: StepIndex,
    /// What was asked.
    pub act: Act,
    /// The kind of reason.
    pub cause: Cause,
    /// The rest of the reason, such as the missing facts.
    pub details: String,
}

impl Refusal {
    /// The refusal of a request.
    pub fn new(request: &Request, cause: Cause, details: &str) -> Refusal {
        Refusal { step: request.step, act: request.act.clone(), cause, details: details.into() }
    }

    /// The reason in words.
    pub fn reason(&self) -> String {
        self.cause.reason(&self.details)
    }
}

/// The arbiter's answer to a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ack {
    /// The epoch of the request.
    pub epoch: Epoch,
    /// Its step.
    pub step: StepIndex,
    /// What became of it.
    pub verdict: Verdict,
}

/// What became of a request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    /// The world has changed.
    Applied {
        /// The version of the world after it.
        version: u64,
    },
    /// The world has not changed.
    Refused(Refusal),
}

/// How far a robot is.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Report {
    /// The epoch of the directive that it follows; 0 while it joins.
    pub epoch: Epoch,
    /// Its process, for the record.
    pub pid: u32,
    /// What became of each package of this epoch so far, in order of completion.
    pub plans: Vec<PackageReport>,
    /// The steps of this epoch that it knows to be applied.
    pub done: StepIndex,
    /// Set when a step was refused: the robot stands still until the next epoch.
    pub refused: Option<Refusal>,
    /// Set when the robot cannot work at all, such as when its domain does not parse.
    pub broken: Option<String>,
    /// What it tells the coordinator of its own task while it joins.
    pub share: Option<Share>,
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::answer::Answer;
    use crate::attempt::{ExecutorReport, FAILED};
    use crate::codec::{self, CodecError, packets};
    use crate::id::{AgentId, PackageId, Revision};
    use crate::liveness::Liveness;
    use crate::look_ahead::Readiness;
    use crate::message::{Grant, PlanResult};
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
        let planned = Step { act: Act::new("go", ["r1", "a"]), slot: Some(slot), waits, gates: Vec::new() };
        let request =
            Request::new(epoch, step, Step { gates: vec![Gate { agent, done: step }], ..planned.clone() });
        let refusal = Refusal::new(&request, Cause::Failed, "it slipped");
        let grant = Grant { epoch, lost: Vec::new() };
        let object = Object { name: "c9".into(), object_type: "crate".into() };
        let objects = ObjectChanges { generation: 4, added: vec![object.clone()], ..Default::default() };
        let report = ExecutorReport { session: Session(7), attempt: None, observations: Vec::new() };
        let add = OperatorInput::Add { object, facts: vec!["(lies c9 a)".into()] };
        let liveness = Liveness { dead: [AgentId(0)].into(), paused: [agent].into() };
        let plan = Answer { slots: vec![slot], ..Answer::new(PlanResult::Found(vec![planned.act.clone()])) };
        let plans = vec![PackageReport { id: PackageId(5), answer: plan.cut_short(), elapsed_us: 9 }];
        let order = Order::Execute(vec![planned]);
        let refused = Some(refusal.clone());
        vec![
            Payload::Stop(liveness.clone()),
            Payload::Liveness(liveness),
            Payload::Control { grant: grant.clone(), carry_over: false, inputs: Vec::new() },
            Payload::Control { grant, carry_over: true, inputs: vec![(9, add)] },
            Payload::Directive(agent, Directive { epoch, order }),
            Payload::Report(
                agent,
                Report { epoch, pid: 7, plans, done: step, refused, broken: None, share: None },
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
            assert!(["{\"", FAILED, "cut-short"].iter().all(|it| !text.contains(it)), "{text}");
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
    fn steps_keep_their_positions_in_an_envelope() {
        let steps = vec![Step::new(Act::new("go", ["r1", "a"]), Vec::new())];
        let order = Order::Continue { first: StepIndex(2), steps };
        let directive = Directive { epoch: Epoch(3), order };
        let released = crate::message::Directive::from(directive.clone());
        let crate::message::Order::Execute(all) = &released.order else { panic!("{released:?}") };
        assert_eq!(Vec::from_iter(all.iter().map(|step| step.act.action.as_str())), ["", "", "go"]);
        assert_eq!(Directive::from(released), directive);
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
