//! Steps, and the messages that carry them.
//!
//! The coordinator sends a robot a `Directive` and gets its `Report`. The robot sends the arbiter a `Request` and gets
//! an `Ack`. A *gate* is a precedence constraint, a *package* is a call for a bid, and a *frame* is one version of the
//! world state.

use serde::{Deserialize, Serialize};

use super::cause::Cause;
use crate::act::{Act, Gate};
use crate::id::{Epoch, PackageId, StepIndex};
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

/// A call for bids, with the number that its answer repeats.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Package {
    /// Which package of this epoch.
    pub id: PackageId,
    pub call: Call,
}

/// What a robot is asked to plan. `lamma-bidding` declares the terms, which are encoded as messages are.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Call {
    /// A PDDL problem to solve in the robot's own domain.
    Own { terms: Vec<u8>, problem: String },
    /// A plan for the whole team, in the team's PDDL domain.
    Team { terms: Vec<u8>, problem: String, domain: String },
}

impl Call {
    pub fn problem(&self) -> &str {
        let (Call::Own { problem, .. } | Call::Team { problem, .. }) = self;
        problem
    }

    fn parts(&self) -> [&[u8]; 3] {
        match self {
            Call::Own { terms, problem } => [terms, problem.as_bytes(), &[]],
            Call::Team { terms, problem, domain } => [terms, problem.as_bytes(), domain.as_bytes()],
        }
    }

    /// In bytes.
    pub fn size(&self) -> usize {
        self.parts().iter().map(|part| part.len()).sum()
    }
}

impl Package {
    /// A call is named by its content: a restarted coordinator must not take the answer to another call for this one's.
    pub fn new(call: Call, round: u32) -> Package {
        let mut hash = crc32fast::Hasher::new();
        call.parts().iter().for_each(|part| hash.update(part));
        Package { id: PackageId(hash.finalize().wrapping_add(round)), call }
    }
}

/// One agent's own part of a factored task, as PDDL text: for the coordinator, which it trusts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Share {
    /// Its domain.
    pub domain: String,
    /// Its problem.
    pub problem: String,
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
