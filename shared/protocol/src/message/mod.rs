//! What the processes say to each other.
//!
//! Messages are levels, not edges: each states the sender's whole current view, and a receiver keeps the
//! one with the greatest [`Revision`]. Loss, duplication, reordering and overwriting in shared memory are
//! then harmless by construction, and a retransmission is a timer that says it again.
//!
//! The *supervisor* is the launcher, and a *frame* is one published version of the world state. The encoding is
//! positional, so these types cannot use serde's `skip_serializing_if`, `flatten` or `tag`.

mod answer;
mod book;
mod cause;
mod object;
pub(crate) mod operator;
mod outcome;
pub(crate) mod steps;
mod stored;

use serde::{Deserialize, Serialize};

pub use crate::act::{Act, Gate};
use crate::attempt::ExecutorReport;
use crate::id::{AgentId, Epoch, Revision};
pub use crate::liveness::Liveness;
use crate::look_ahead::Readiness;
use crate::topic::Topic;
pub use answer::{Answer, PackageReport, PlanResult, Report};
pub use book::{Amendment, Book, BookedJob, BookedShift, Guard, When, Window};
pub use cause::{Cause, FAILED};
pub use object::Object;
pub use operator::{AddedRobot, MAX_INTERVENTIONS, ObjectChanges, ObjectEdit, OperatorInput};
pub use outcome::{Event, EventKind, Outcome};
pub use steps::{Ack, Call, Directive, Order, Package, Refusal, Request, Share, Step, Verdict};

/// A message with its place in the sender's sequence.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Envelope {
    /// Orders it among the messages of its publisher.
    pub revision: Revision,
    /// The message.
    pub message: Message,
}

/// A message, with the robot that it is from or for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[allow(clippy::large_enum_variant, reason = "a box would cost each executor's report an allocation")]
pub enum Message {
    /// From the supervisor: the run is to end.
    Stop(Liveness),
    /// From the supervisor: which robots' processes do not run.
    Liveness(Liveness),
    /// From the coordinator to the supervisor.
    Outcome(Outcome),
    /// From the coordinator to the arbiter.
    Control {
        /// The epoch to open.
        grant: Grant,
        /// Open it without waiting for executors' steps, which keep their reservations.
        carry_over: bool,
        /// Numbered in increasing order, and repeated until a frame shows that they are handled.
        inputs: Vec<(u64, OperatorInput)>,
    },
    /// From the coordinator to a robot.
    Directive(AgentId, Directive),
    /// From a robot to the coordinator.
    Report(AgentId, Report),
    /// From a simulated robot to the arbiter.
    Request(AgentId, Request),
    /// From a robot with an executor to the arbiter.
    ExecutorReport {
        /// The robot.
        agent: AgentId,
        /// What it knows of its executor.
        report: ExecutorReport,
        /// The step that it wants to begin.
        step: Option<Request>,
        /// The open attempt that this step is to follow.
        after: Option<String>,
        /// What its executor takes, where the newest frame says otherwise.
        readiness: Option<Readiness>,
    },
    /// From the arbiter to a robot.
    Ack(AgentId, Ack),
    /// From the arbiter to the coordinator.
    FactTable {
        /// Bit `i` of a frame is `facts[i]`. Within a numbering the list only grows.
        facts: Vec<String>,
        /// Rises when facts that no longer hold are dropped. Each generation of objects counts from 0.
        numbering: u64,
        /// The objects that the facts are about.
        objects: ObjectChanges,
    },
    /// From the arbiter to a robot with an executor: the frame of this version has news of its attempts.
    Wake(AgentId, u64),
}

impl From<Grant> for Message {
    /// Opens an epoch, and asks nothing else of the arbiter.
    fn from(grant: Grant) -> Message {
        Message::Control { grant, carry_over: false, inputs: Vec::new() }
    }
}

impl Message {
    /// The topic that carries it.
    pub fn topic(&self) -> Topic {
        match self {
            Message::Stop(_) | Message::Liveness(_) => Topic::Command,
            Message::Outcome(_) => Topic::Outcome,
            Message::Control { .. } => Topic::Grant,
            Message::Directive(agent, _) => Topic::Directive(*agent),
            Message::Report(agent, _) => Topic::Report(*agent),
            Message::Request(agent, _) | Message::ExecutorReport { agent, .. } => Topic::Request(*agent),
            Message::Ack(agent, _) | Message::Wake(agent, _) => Topic::Ack(*agent),
            Message::FactTable { .. } => Topic::Vocabulary,
        }
    }

    /// Whether a frame with the same news comes with this message, so that its reader need not be woken twice.
    pub fn is_shown_by_a_frame(&self) -> bool {
        matches!(self, Message::Ack(_, Ack { verdict: Verdict::Applied { .. }, .. }))
    }
}

/// The coordinator asks for a new epoch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grant {
    /// The epoch to open; the arbiter takes it if it is greater than its own.
    pub epoch: Epoch,
    /// Members that are gone: what they held is put down.
    pub lost: Vec<AgentId>,
}

#[cfg(test)]
mod tests;
