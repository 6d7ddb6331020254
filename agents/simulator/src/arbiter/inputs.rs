//! What changes the world beside steps and grants, in the form in which it is journalled.

use std::collections::BTreeSet;

use lamma_protocol::attempt::AttemptState;
use lamma_protocol::message::{Act, OperatorInput, Request};
use lamma_protocol::status::Session;
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Holdup, Readiness};
use serde::{Deserialize, Serialize};

use super::outages::Onset;

/// An input from an executor, the operator or the wall clock.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Outside {
    Attempt {
        id: String,
        state: AttemptState,
    },
    /// What one member says of the crew's attempt with this id.
    Member {
        id: String,
        agent: AgentId,
        session: Option<Session>,
        state: AttemptState,
    },
    Observed {
        agent: AgentId,
        session: Session,
        number: u64,
        texts: Vec<String>,
    },
    Intervention {
        number: u64,
        what: OperatorInput,
    },
    Readiness {
        agent: AgentId,
        readiness: Readiness,
    },
    /// The wall clock has reached the next timed literal.
    TimedLiteral,
}

/// What an experiment does to the arbiter.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Injection {
    /// An action that is nobody's, before a step of this robot.
    Act(AgentId, Act),
    /// The robot's next step fails.
    Failure(AgentId),
    /// The robot's steps take so many times as long from now on.
    Slowdown(AgentId, f64),
    /// The robot's next step does this task, and takes so many times as long.
    Draw(AgentId, String, f64),
    /// No step begins from this logical time on, until the coordinator has decided.
    Pause(Time),
    /// The clock runs on to this time, at which a goal arrives, and pauses there.
    Arrival(Time),
    KeepClock,
    /// Simulated steps continue through arrivals and faults from now on.
    Continue,
    /// In such a run, the clock runs on to this time.
    Advance(Time),
    /// A doomed step fails before its end, since this step would use its start effects.
    Reveal(Request),
    /// The robot's next step, which begins at this time, fails because of a rate.
    FailureAtRate(AgentId, f64),
    /// These robots die now.
    Kill(Vec<AgentId>),
    /// The run has outages or noise, so the start of each step follows from the real times before it.
    ExpectOutages,
    /// An outage begins now.
    Outage(Onset),
    /// These robots count as lost for their silence, and no others.
    Absent(BTreeSet<AgentId>),
    /// The coordinator is silent, and decides on the news so far when it is back.
    Postpone,
    /// Robots wait for an outage that does not concern them.
    HeldUp(Holdup),
}
