//! Typed messages as the released [`Message`] and back, for programs that drive a machine or read a bus themselves.
//!
//! `Message` is exhaustive and cannot grow, so it carries these in fields that were meant for something else:
//!
//! | What | Where |
//! |---|---|
//! | a paused robot | listed twice in [`Command::lost`] |
//! | a step's time slot, and what it waits for | JSON in trailing arguments of its [`Act`] |
//! | the steps that a directive leaves out | steps with an empty action |
//! | the cause of a refusal | a prefix of its reason |
//! | operator input | JSON in the one package of a directive on [`Topic::Grant`] |
//! | an executor's report | JSON in a trailing argument of an [`Act`] |
//! | added and removed objects | JSON in a trailing fact of the [`Vocabulary`] |
//!
//! A new kind of message needs no such form: [`Payload::into_message`] may give `None`.

mod annotation;
mod entries;
mod steps;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use self::annotation::json;
use crate::attempt::ExecutorReport;
use crate::control::Control;
use crate::id::{AgentId, Epoch, PackageId, StepIndex};
use crate::liveness::Liveness;
use crate::message::{
    Act, Command, Directive, Envelope, Grant, Message, Order, Package, Request, Vocabulary,
};
use crate::payload::{ObjectChanges, Packet, Payload};
use crate::topic::Topic;
use crate::{machine, typed};

/// The trailing fact of a vocabulary.
#[derive(Default, PartialEq, Serialize, Deserialize)]
struct Trailer {
    #[serde(flatten)]
    objects: ObjectChanges,
    #[serde(default)]
    numbering: u64,
}

impl Payload {
    /// What a released message means on a topic; [`Payload::Released`] if it means nothing there.
    pub fn from_message(topic: Topic, message: Message) -> Payload {
        match (topic, message) {
            (Topic::Command, Message::Command(command)) if command.stop => {
                Payload::Stop(Liveness::of(&command))
            }
            (Topic::Command, Message::Command(command)) => Payload::Liveness(Liveness::of(&command)),
            (Topic::Outcome, Message::Outcome(outcome)) => Payload::Outcome(outcome),
            (Topic::Grant, message) => match Carried::decode(message.clone()) {
                Some(Carried { grant, carry_over, interventions }) => {
                    Payload::Control { grant, carry_over, inputs: interventions }
                }
                None => Payload::Released(message),
            },
            (Topic::Directive(agent), Message::Directive(directive)) => {
                Payload::Directive(agent, directive.into())
            }
            (Topic::Report(agent), Message::Report(report)) => Payload::Report(agent, report.into()),
            (Topic::Request(agent), Message::Request(request)) => {
                match ExecutorReport::detach(request.clone()) {
                    (Some(report), step) => {
                        let step = step.map(Into::into);
                        Payload::ExecutorReport { agent, report, step, after: None, readiness: None }
                    }
                    (None, _) => Payload::Request(agent, request.into()),
                }
            }
            (Topic::Ack(agent), Message::Ack(ack)) => Payload::Ack(agent, ack.into()),
            (Topic::Vocabulary, Message::Vocabulary(Vocabulary { mut facts })) => {
                let last = facts.last().and_then(|last| last.strip_prefix(';'));
                let trailer: Option<Trailer> = last.and_then(|json| serde_json::from_str(json).ok());
                if trailer.is_some() {
                    facts.pop();
                }
                let Trailer { objects, numbering } = trailer.unwrap_or_default();
                Payload::FactTable { facts, numbering, objects }
            }
            (_, message) => Payload::Released(message),
        }
    }

    /// The inverse of [`Payload::from_message`]; `None` for a kind that has no released form.
    pub fn into_message(self) -> Option<Message> {
        Some(match self {
            Payload::Released(message) => message,
            Payload::Stop(liveness) => Message::Command(Command { lost: liveness.lost(), stop: true }),
            Payload::Liveness(liveness) => Message::Command(Command { lost: liveness.lost(), stop: false }),
            Payload::Outcome(outcome) => Message::Outcome(outcome),
            Payload::Control { grant, carry_over, inputs } => {
                Carried { grant, carry_over, interventions: inputs }.encode()
            }
            Payload::Directive(_, directive) => Message::Directive(directive.into()),
            Payload::Report(_, report) => Message::Report(report.into()),
            Payload::Request(_, request) => Message::Request(request.into()),
            // The released form has no look-ahead: such a step is asked for again when its turn comes.
            Payload::ExecutorReport { report, step, after, .. } => {
                Message::Request(report.attach(step.filter(|_| after.is_none()).map(Into::into)))
            }
            Payload::Ack(_, ack) => Message::Ack(ack.into()),
            Payload::Wake(..) => return None,
            Payload::FactTable { mut facts, numbering, objects } => {
                let trailer = Trailer { objects, numbering };
                if trailer != Trailer::default() {
                    facts.push(format!(";{}", json(&trailer)));
                }
                Message::Vocabulary(Vocabulary { facts })
            }
        })
    }
}

impl Packet {
    /// See [`Payload::from_message`].
    pub fn from_envelope(topic: Topic, envelope: Envelope) -> Packet {
        Packet { revision: envelope.revision, payload: Payload::from_message(topic, envelope.message) }
    }

    /// See [`Payload::into_message`].
    pub fn into_envelope(self) -> Option<Envelope> {
        Some(Envelope { revision: self.revision, message: self.payload.into_message()? })
    }
}

#[doc(hidden)]
impl<'a, Done> From<machine::Input<'a, Done>> for typed::Input<'a, Done> {
    fn from(input: machine::Input<'a, Done>) -> Self {
        match input {
            machine::Input::Message(topic, envelope) => {
                Self::Message(topic, Packet::from_envelope(topic, envelope))
            }
            machine::Input::Frame(frame) => Self::Frame(frame),
            machine::Input::Done(job, done) => Self::Done(job, done),
            machine::Input::PeerHint(agent) => Self::PeerHint(agent),
            machine::Input::Timeout => Self::Timeout,
        }
    }
}

impl<'a, Done> typed::Input<'a, Done> {
    /// `None` for a message that has no released form.
    pub fn into_released(self) -> Option<machine::Input<'a, Done>> {
        Some(match self {
            Self::Message(topic, packet) => machine::Input::Message(topic, packet.into_envelope()?),
            Self::Frame(frame) => machine::Input::Frame(frame),
            Self::Done(job, done) => machine::Input::Done(job, done),
            Self::PeerHint(agent) => machine::Input::PeerHint(agent),
            Self::Timeout => machine::Input::Timeout,
        })
    }
}

#[doc(hidden)]
impl<Job> From<machine::Output<Job>> for typed::Output<Job> {
    fn from(output: machine::Output<Job>) -> Self {
        match output {
            machine::Output::Publish(topic, message) => {
                Self::Publish(topic, Payload::from_message(topic, message))
            }
            machine::Output::PublishFrame(words) => Self::PublishFrame(words),
            machine::Output::Spawn(id, job) => Self::Spawn(id, job),
            machine::Output::Cancel(id) => Self::Cancel(id),
            machine::Output::Persist(record) => Self::Persist(record),
            machine::Output::Log(line) => Self::Log(line),
            machine::Output::Record(entry) => Self::Record(Box::new((*entry).into())),
            machine::Output::Finish => Self::Finish,
        }
    }
}

impl<Job> typed::Output<Job> {
    /// `None` for a message that has no released form.
    pub fn into_released(self) -> Option<machine::Output<Job>> {
        Some(match self {
            Self::Publish(topic, payload) => machine::Output::Publish(topic, payload.into_message()?),
            Self::PublishFrame(words) => machine::Output::PublishFrame(words),
            Self::Spawn(id, job) => machine::Output::Spawn(id, job),
            Self::Cancel(id) => machine::Output::Cancel(id),
            Self::Persist(record) => machine::Output::Persist(record),
            Self::Log(line) => machine::Output::Log(line),
            Self::Record(entry) => machine::Output::Record(Box::new((*entry).into())),
            Self::Finish => machine::Output::Finish,
        })
    }
}

/// What travels on [`Topic::Grant`].
#[derive(Serialize, Deserialize)]
struct Carried<Input> {
    grant: Grant,
    carry_over: bool,
    interventions: Vec<(u64, Input)>,
}

impl<Input: Serialize + DeserializeOwned> Carried<Input> {
    fn encode(self) -> Message {
        if self.interventions.is_empty() && !self.carry_over {
            return Message::Grant(self.grant);
        }
        let package = Package { id: PackageId(0), problem: json(&self) };
        Message::Directive(Directive { epoch: self.grant.epoch, order: Order::Plan(vec![package]) })
    }

    fn decode(message: Message) -> Option<Self> {
        match message {
            Message::Grant(grant) => Some(Carried { grant, carry_over: false, interventions: Vec::new() }),
            Message::Directive(Directive { order: Order::Plan(packages), .. }) => {
                serde_json::from_str(&packages.first()?.problem).ok()
            }
            _ => None,
        }
    }
}

impl Control {
    /// The message for [`Topic::Grant`].
    pub fn into_message(self) -> Message {
        let Control { grant, carry_over, interventions } = self;
        Carried { grant, carry_over, interventions }.encode()
    }

    /// The inverse of [`Control::into_message`].
    pub fn from_message(message: Message) -> Option<Control> {
        let Carried { grant, carry_over, interventions } = Carried::decode(message)?;
        Some(Control { grant, carry_over, interventions })
    }
}

impl Liveness {
    /// Decodes a command.
    pub fn of(command: &Command) -> Self {
        let mut liveness = Liveness::default();
        for agent in &command.lost {
            if liveness.dead.remove(agent) {
                liveness.paused.insert(*agent);
            } else {
                liveness.dead.insert(*agent);
            }
        }
        liveness
    }

    /// Encodes the view for [`Command::lost`].
    pub fn lost(&self) -> Vec<AgentId> {
        let paused = self.paused.difference(&self.dead).flat_map(|agent| [agent, agent]);
        self.dead.iter().chain(paused).copied().collect()
    }
}

impl ExecutorReport {
    /// The report as a request, together with the step that the robot wants to begin, if any.
    pub fn attach(&self, step: Option<Request>) -> Request {
        let act = Act { action: String::new(), args: Vec::new() };
        let mut request =
            step.unwrap_or(Request { epoch: Epoch(0), step: StepIndex(0), act, gates: Vec::new() });
        request.act.annotate("executor", self);
        request
    }

    /// The inverse of [`ExecutorReport::attach`]. A simulated robot's request has no report.
    pub fn detach(mut request: Request) -> (Option<ExecutorReport>, Option<Request>) {
        let Some(report) = request.act.annotation("executor") else { return (None, Some(request)) };
        request.act.args.pop();
        (Some(report), (!request.act.action.is_empty()).then_some(request))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::control::Intervention;
    use crate::payload::OperatorInput;
    use crate::wire::tests::samples;

    #[test]
    fn every_payload_survives_its_released_form() {
        for payload in samples() {
            let message = payload.clone().into_message().unwrap();
            assert_eq!(
                Payload::from_message(Topic::Frame, message.clone()),
                Payload::Released(message.clone())
            );
            assert_eq!(Payload::from_message(payload.topic(), message), payload);
        }
    }

    #[test]
    fn released_interventions_are_operator_inputs() {
        let grant = Grant { epoch: Epoch(3), lost: Vec::new() };
        let interventions = vec![(1, Intervention::Stop { attempt: "a".into() })];
        let message = Control { grant: grant.clone(), carry_over: false, interventions }.into_message();
        let inputs = vec![(1, OperatorInput::Stop { attempt: "a".into() })];
        let expected = Payload::Control { grant, carry_over: false, inputs };
        assert_eq!(Payload::from_message(Topic::Grant, message), expected);
    }
}
