//! How fast simulated robots are found to be.

use serde::{Deserialize, Serialize};

use crate::id::{AgentId, Epoch, StepIndex};
use crate::timing::Time;

/// From one of its steps on, a robot takes another multiple of the planned durations.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Pace {
    /// The robot.
    pub agent: AgentId,
    /// The first step at this pace.
    pub from: (Epoch, StepIndex),
    /// The multiple.
    pub factor: f64,
    /// When that step ends. Nobody could tell the pace before.
    pub known_at: Time,
    /// The other robot in that step whose slowness this is.
    #[serde(default)]
    pub partner: Option<AgentId>,
}

impl Pace {
    /// The robot that this tells of: a crew works at the pace of its slowest member.
    pub fn slowest(&self) -> AgentId {
        self.partner.unwrap_or(self.agent)
    }

    /// The factor of a robot's step, by changes that are listed in their order.
    pub fn of(changes: &[Pace], agent: AgentId, step: (Epoch, StepIndex)) -> f64 {
        let last = changes.iter().rfind(|pace| pace.agent == agent && pace.from <= step);
        last.map_or(1.0, |pace| pace.factor)
    }
}
