//! Faults that a step triggers. They have a logical time as soon as that step has one.

use lamma_pddl::ast::GroundAtom;
use lamma_protocol::AgentId;
use lamma_protocol::timing::Time;

use crate::arbiter::Arbiter;
use crate::events::Happening;

/// Where in its step a fault strikes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepMoment {
    /// When it would begin.
    Before,
    /// At its midpoint.
    During,
    /// At its end.
    After,
}

/// A moment in one of a robot's steps.
#[derive(Clone, Debug)]
pub struct StepTrigger {
    /// The robot.
    pub agent: AgentId,
    /// The moment.
    pub moment: StepMoment,
    /// Counted from 1 over the whole run, with the steps that failed.
    pub step: u64,
    /// A fact that must hold then. Of the triggers of one fault that have such a fact, only the first takes effect.
    pub condition: Option<GroundAtom>,
}

/// A fault that happens once, at a step.
#[derive(Clone, Debug)]
pub struct StepFault {
    /// Its number among the run's faults.
    pub id: u32,
    /// Its moment, and the robot that it strikes.
    pub trigger: StepTrigger,
    /// `None` for a kill.
    pub happening: Option<Happening>,
}

impl StepTrigger {
    /// Its time, once that is known. `next_start` is that of the robot's next step.
    pub(super) fn time(&self, arbiter: &Arbiter, next_start: impl FnOnce() -> Option<Time>) -> Option<Time> {
        if self.condition.as_ref().is_some_and(|fact| !arbiter.state().facts.contains(fact)) {
            return None;
        }
        let judged = arbiter.steps_judged(self.agent);
        let latest = || arbiter.recent_steps(self.agent).next().map(|(_, _, span)| span);
        let time = match self.moment {
            StepMoment::Before => return (judged + 1 == self.step).then(next_start).flatten(),
            StepMoment::During if judged == self.step => {
                latest().map(|span| span.start + Time::from_units(span.duration.units() / 2.0))
            }
            StepMoment::After if judged >= self.step => latest().map(|span| span.end),
            StepMoment::During | StepMoment::After => return None,
        };
        // A step that has taken no time is over.
        Some(time.unwrap_or_default().max(arbiter.time()))
    }
}
