//! What a robot with an executor adds to its requests. The arbiter answers in the frame's [`Status`](crate::Status).

use serde::{Deserialize, Serialize};

use crate::id::{Epoch, StepIndex};
use crate::message::{Act, Refusal, Request};
use crate::status::Session;

/// How the reason of a refusal begins when the step was tried and failed.
pub const FAILED: &str = "the action has failed";

/// The robot's whole view of its executor; like every message, an idempotent snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExecutorReport {
    /// This start of the robot's process.
    pub session: Session,
    /// The id of the robot's open attempt, and what is known of it.
    pub attempt: Option<(String, AttemptState)>,
    /// Observations that no frame has acknowledged yet, numbered from 1 within the session.
    pub observations: Vec<(u64, Vec<String>)>,
}

/// What is known of an attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AttemptState {
    /// The executor is carrying it out.
    Running,
    /// Its outcome is unknown, for this reason.
    InDoubt(String),
    /// It is over.
    Ended(Ending),
}

/// How an attempt ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ending {
    /// Why it failed; `None` for a success.
    pub failure: Option<String>,
    /// PDDL literals and assignments, applied after the action's effects.
    pub observed: Vec<String>,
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
