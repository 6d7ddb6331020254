//! Between typed messages and the released [`Message`] and [`Entry`], which are exhaustive and cannot grow.
//!
//! No other file knows how a released type carries what it has no field for:
//!
//! | What | Where |
//! |---|---|
//! | a paused robot | listed twice in [`Command::lost`] |
//! | operator input | JSON in the one package of a directive on [`Topic::Grant`] |
//! | a time slot, an executor's report | JSON in a trailing argument of an [`Act`] |
//! | added and removed objects | JSON in a trailing fact of the [`Vocabulary`] |
//! | a failed step | a refusal whose reason begins with [`FAILED`] |
//! | a further kind of record entry | [`Entry::Started`] with the role of no process |
//!
//! Trailing JSON follows a `;`, which starts a comment in PDDL and so no name.

use serde::de::DeserializeOwned;
use serde::ser::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value};

use crate::attempt::{ExecutorReport, FAILED};
use crate::control::Control;
use crate::id::{AgentId, Epoch, PackageId, StepIndex};
use crate::liveness::Liveness;
use crate::machine::Output;
use crate::message::{
    Act, Command, Directive, Grant, Message, Order, Package, Refusal, RefusalKind, Request, Vocabulary,
};
use crate::payload::{Cause, ObjectChanges, Payload};
use crate::record::Entry;
use crate::timing::Slot;
use crate::topic::Topic;
use crate::waits::Waits;

/// The role of no process.
const CARRIER: &str = ";extension";

impl Payload {
    /// What a message means; `None` if it does not belong on the topic.
    pub fn decode(topic: Topic, message: Message) -> Option<Payload> {
        Some(match (topic, message) {
            (Topic::Command, Message::Command(command)) if command.stop => Payload::Stop,
            (Topic::Command, Message::Command(command)) => Payload::Liveness(Liveness::of(&command)),
            (Topic::Outcome, Message::Outcome(outcome)) => Payload::Outcome(outcome),
            (Topic::Grant, message) => {
                let Carried { grant, carry_over, interventions } = Carried::decode(message)?;
                Payload::Control { grant, carry_over, inputs: interventions }
            }
            (Topic::Directive(agent), Message::Directive(directive)) => Payload::Directive(agent, directive),
            (Topic::Report(agent), Message::Report(report)) => Payload::Report(agent, report),
            (Topic::Request(agent), Message::Request(request)) => match ExecutorReport::detach(request) {
                (Some(report), step) => Payload::ExecutorReport { agent, report, step },
                (None, step) => Payload::Request(agent, step?),
            },
            (Topic::Ack(agent), Message::Ack(ack)) => Payload::Ack(agent, ack),
            (Topic::Vocabulary, Message::Vocabulary(Vocabulary { mut facts })) => {
                let objects = match facts.pop_if(|last| last.starts_with(';')) {
                    Some(trailer) => serde_json::from_str(&trailer[1..]).ok()?,
                    None => ObjectChanges::default(),
                };
                Payload::FactTable { facts, objects }
            }
            _ => return None,
        })
    }

    /// The inverse of [`Payload::decode`].
    pub fn encode(self) -> (Topic, Message) {
        let command = |lost, stop| (Topic::Command, Message::Command(Command { lost, stop }));
        match self {
            Payload::Stop => command(Vec::new(), true),
            Payload::Liveness(liveness) => command(liveness.lost(), false),
            Payload::Outcome(outcome) => (Topic::Outcome, Message::Outcome(outcome)),
            Payload::Control { grant, carry_over, inputs } => {
                (Topic::Grant, Carried { grant, carry_over, interventions: inputs }.encode())
            }
            Payload::Directive(agent, directive) => (Topic::Directive(agent), Message::Directive(directive)),
            Payload::Report(agent, report) => (Topic::Report(agent), Message::Report(report)),
            Payload::Request(agent, request) => (Topic::Request(agent), Message::Request(request)),
            Payload::ExecutorReport { agent, report, step } => {
                (Topic::Request(agent), Message::Request(report.attach(step)))
            }
            Payload::Ack(agent, ack) => (Topic::Ack(agent), Message::Ack(ack)),
            Payload::FactTable { mut facts, objects } => {
                if objects != ObjectChanges::default() {
                    facts.push(format!(";{}", json(&objects)));
                }
                (Topic::Vocabulary, Message::Vocabulary(Vocabulary { facts }))
            }
        }
    }

    /// The output that publishes it.
    pub fn publish<Job>(self) -> Output<Job> {
        let (topic, message) = self.encode();
        Output::Publish(topic, message)
    }
}

fn json(value: &impl Serialize) -> String {
    // Names and numbers do encode.
    serde_json::to_string(value).unwrap_or_default()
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

impl Cause {
    /// Why the step was refused.
    pub fn of(refusal: &Refusal) -> Cause {
        match refusal.kind {
            RefusalKind::StaleEpoch => Cause::StaleEpoch,
            RefusalKind::TooEarly => Cause::TooEarly,
            RefusalKind::NotAllowed => Cause::NotAllowed,
            RefusalKind::Precondition if refusal.is_failure() => Cause::Failed,
            RefusalKind::Precondition => Cause::Precondition,
        }
    }

    /// The reason in words, given the details.
    pub fn reason(self, details: &str) -> String {
        if self == Cause::Failed { format!("{FAILED}: {details}") } else { details.to_owned() }
    }

    /// The refusal of a step for this cause.
    pub fn refusal(self, request: &Request, details: &str) -> Refusal {
        let kind = match self {
            Cause::StaleEpoch => RefusalKind::StaleEpoch,
            Cause::TooEarly => RefusalKind::TooEarly,
            Cause::NotAllowed => RefusalKind::NotAllowed,
            Cause::Precondition | Cause::Failed => RefusalKind::Precondition,
        };
        Refusal { step: request.step, act: request.act.plain(), kind, reason: self.reason(details) }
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

impl Act {
    /// The ground action without the protocol's annotations.
    pub fn plain(&self) -> Act {
        Act::new(&self.action, self.args.iter().take_while(|arg| !arg.starts_with(';')))
    }

    fn annotate(&mut self, key: &str, value: &impl Serialize) {
        self.args.push(format!(";{key}{}", json(value)));
    }

    fn annotation<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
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
    use crate::control::Intervention;
    use crate::payload::{Object, OperatorInput};
    use crate::record::{Line, StepEntry};
    use crate::status::Session;

    fn request() -> Request {
        Request { epoch: Epoch(2), step: StepIndex(1), act: Act::new("go", ["r1", "a"]), gates: Vec::new() }
    }

    #[test]
    fn a_payload_is_decoded_as_it_was_encoded() {
        let (agent, grant) = (AgentId(1), Grant { epoch: Epoch(3), lost: Vec::new() });
        let object = Object { name: "c9".into(), object_type: "crate".into() };
        let objects = ObjectChanges { generation: 4, added: vec![object.clone()], ..Default::default() };
        let report = ExecutorReport { session: Session(7), attempt: None, observations: Vec::new() };
        let add = OperatorInput::Add { object, facts: vec!["(lies c9 a)".into()] };
        for payload in [
            Payload::Stop,
            Payload::Liveness(Liveness { dead: [AgentId(0)].into(), paused: [agent].into() }),
            Payload::Control { grant: grant.clone(), carry_over: false, inputs: Vec::new() },
            Payload::Control { grant, carry_over: true, inputs: vec![(9, add)] },
            Payload::Request(agent, request()),
            Payload::ExecutorReport { agent, report: report.clone(), step: None },
            Payload::ExecutorReport { agent, report, step: Some(request()) },
            Payload::FactTable { facts: vec!["(lit)".into()], objects: ObjectChanges::default() },
            Payload::FactTable { facts: vec!["(lit)".into()], objects },
        ] {
            let (topic, message) = payload.clone().encode();
            assert_eq!(Payload::decode(Topic::Frame, message.clone()), None);
            assert_eq!(Payload::decode(topic, message), Some(payload));
        }
    }

    #[test]
    fn released_interventions_are_operator_inputs() {
        let grant = Grant { epoch: Epoch(3), lost: Vec::new() };
        let interventions = vec![(1, Intervention::Stop { attempt: "a".into() })];
        let message = Control { grant: grant.clone(), carry_over: false, interventions }.into_message();
        let inputs = vec![(1, OperatorInput::Stop { attempt: "a".into() })];
        let expected = Payload::Control { grant, carry_over: false, inputs };
        assert_eq!(Payload::decode(Topic::Grant, message), Some(expected));
    }

    #[test]
    fn a_refusal_keeps_its_cause() {
        use Cause::{Failed, NotAllowed, Precondition, StaleEpoch, TooEarly};
        for cause in [StaleEpoch, TooEarly, NotAllowed, Precondition, Failed] {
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
