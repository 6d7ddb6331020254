use super::*;
use crate::codec::{self, CodecError};
use crate::id::{PackageId, StepIndex};
use crate::status::Session;
use crate::timing::{Slot, Time};
use crate::waits::{Awaited, Waits};

fn samples() -> Vec<Message> {
    let agent = AgentId(1);
    let epoch = Epoch(3);
    let step = StepIndex(1);
    let time = Time::from_units(1.5);
    let slot = Slot { rank: 2, start: time, duration: time, next: None, overlapped: false, flexible: true };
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
        Message::Stop(liveness.clone()),
        Message::Liveness(liveness),
        Message::Control { grant: grant.clone(), carry_over: false, inputs: Vec::new() },
        Message::Control { grant, carry_over: true, inputs: vec![(9, add)] },
        Message::Directive(agent, Directive { epoch, order }),
        Message::Report(
            agent,
            Report { epoch, pid: 7, plans, done: step, refused, broken: None, share: None },
        ),
        Message::Request(agent, request.clone()),
        Message::ExecutorReport { agent, report: report.clone(), step: None, after: None, readiness: None },
        Message::ExecutorReport { agent, report, step: Some(request), after: None, readiness: None },
        Message::Ack(agent, Ack { epoch, step, verdict: Verdict::Refused(refusal) }),
        Message::FactTable { facts: vec!["(lit)".into()], numbering: 0, objects: ObjectChanges::default() },
        Message::FactTable { facts: vec!["(lit)".into()], numbering: 2, objects },
    ]
}

fn envelope(message: Message) -> Envelope {
    Envelope { revision: Revision { incarnation: 1, number: 300 }, message }
}

#[test]
fn every_message_arrives_as_it_was_sent_and_none_holds_text_in_place_of_a_field() {
    for envelope in samples().into_iter().map(envelope) {
        let bytes = codec::encode(&envelope).unwrap();
        let text = String::from_utf8_lossy(&bytes);
        assert!(["{\"", FAILED, "cut-short"].iter().all(|it| !text.contains(it)), "{text}");
        assert_eq!(codec::decode(envelope.message.topic(), &bytes), Ok(envelope));
    }
}

#[test]
fn a_message_in_the_name_of_another_robot_is_refused() {
    for message in samples() {
        let bytes = codec::encode(&envelope(message)).unwrap();
        assert!(matches!(codec::decode(Topic::Request(AgentId(0)), &bytes), Err(CodecError::Malformed(_))));
    }
}

/// A report of what an executor takes.
fn with_readiness() -> Message {
    Message::ExecutorReport {
        agent: AgentId(1),
        report: ExecutorReport { session: Session(7), attempt: None, observations: Vec::new() },
        step: None,
        after: Some("a1".into()),
        readiness: Some(Readiness::default()),
    }
}

/// If this fails the wire format has changed: raise `WIRE_VERSION` if it is released, and pin the new bytes.
#[test]
fn the_bytes_of_messages_are_pinned() {
    let hex = |message| -> String {
        codec::encode(&envelope(message)).unwrap().iter().map(|byte| format!("{byte:02x}")).collect()
    };
    let messages = samples().into_iter().chain([with_readiness()]);
    insta::assert_snapshot!(Vec::from_iter(messages.map(hex)).join("\n"));
}
