//! What the world state says of simulated steps that run on from one epoch into the next.

use serde::{Deserialize, Serialize};

use crate::act::Act;
use crate::id::{AgentId, Epoch, StepIndex};
use crate::message::steps::Refusal;
use crate::outage::Outages;
use crate::timing::Time;

/// A step of an earlier epoch that the steps of this epoch may have to wait for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RunningStep {
    /// Whose step.
    pub agent: AgentId,
    /// The epoch in which it began.
    pub epoch: Epoch,
    /// Which step of that epoch.
    pub step: StepIndex,
    /// The ground action.
    pub act: Act,
    /// When it began.
    pub start: Time,
    /// Its planned duration.
    pub duration: Time,
    /// When it ends.
    pub end: Time,
    /// Whether its end effects are still to come. A step without a duration takes effect when it begins.
    pub is_open: bool,
}

impl RunningStep {
    /// Identifies the step in the whole run.
    pub fn id(&self) -> (AgentId, Epoch, StepIndex) {
        (self.agent, self.epoch, self.step)
    }

    /// The step as the team knows it at `now`. Nobody can tell how long a slow step will still take.
    pub fn as_known_at(&self, now: Time) -> RunningStep {
        let end = if self.end <= now { self.end } else { now.max(self.start + self.duration) };
        RunningStep { end, ..self.clone() }
    }
}

/// A step that was refused or aborted.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Setback {
    /// Whose step.
    pub agent: AgentId,
    /// The epoch of the step, which may be earlier than that of the setback.
    pub epoch: Epoch,
    /// The step and the reason.
    pub refusal: Refusal,
}

impl Setback {
    /// The [`RunningStep::id`] of its step.
    pub fn id(&self) -> (AgentId, Epoch, StepIndex) {
        (self.agent, self.epoch, self.refusal.step)
    }
}

/// The part of the status that only a run has whose steps continue through arrivals and faults.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Continuity {
    /// The steps that were running when this epoch opened, or had only just ended. They are listed until the epoch's
    /// plan starts. [`Awaited::Earlier`](crate::message::Awaited::Earlier) refers to their positions.
    pub running: Vec<RunningStep>,
    /// Whether any step ends after the present time.
    pub is_busy: bool,
    /// What has stopped the clock in this epoch.
    pub setbacks: Vec<Setback>,
    /// The setbacks of the last closed epoch, with the steps that its closing has aborted.
    pub closed_setbacks: Vec<Setback>,
    /// How many failed steps were repeated at once, because the equipment could not wait.
    pub instant_failures: u32,
    /// For each robot, how many of its steps began or were refused in earlier epochs.
    pub earlier_steps: Vec<u64>,
    /// Present in a run with outages.
    pub outages: Option<Outages>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_real_end_of_a_slow_step_is_known_only_once_it_has_come() {
        let [start, duration, end] = [1.0, 4.0, 13.0].map(Time::from_units);
        let (agent, epoch, step, act) = (AgentId(0), Epoch(1), StepIndex(0), Act::new("go", ["r1"]));
        let slow = RunningStep { agent, epoch, step, act, start, duration, end, is_open: true };
        let ends = [2.0, 7.0, 13.0, 14.0].map(|now| slow.as_known_at(Time::from_units(now)).end.units());
        assert_eq!(ends, [5.0, 7.0, 13.0, 13.0]);
    }
}
