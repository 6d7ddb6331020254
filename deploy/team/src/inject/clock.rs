//! Which clock each fault of a run follows: the logical one, by way of the sequencer, or the wall clock.

use std::path::Path;

use lamma_planning::mission::method::Steps;

use crate::error::Failure;
use crate::fault::grammar::{Blow, Fault, Point, Trigger, Whom};
use crate::manifest::is_standing;
use crate::run::project::is_project;
use crate::run::spec::RunSpec;

/// The faults of a run, and the clock that they follow.
pub(crate) struct Clock<'a> {
    spec: &'a RunSpec,
    pub faults: Vec<Fault>,
    /// Executors and standing teams keep to the wall clock.
    is_simulated: bool,
    /// It is a simulated standing team, which has the common logical clock if it plans a project.
    is_simulated_team: bool,
    /// The sequencer brings about the faults [at steps](is_at_step).
    sequences_steps: bool,
}

/// How the simulator orders the steps of a run.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Sequencing {
    /// As they are asked for: on the wall clock, or where nothing can depart from a validated plan and its times.
    None,
    /// By logical time. A new plan starts when all running steps have ended.
    Halting,
    /// By logical time. Steps continue through faults and arrivals.
    Continuing,
}

/// Whether a fault can have a logical time that a step decides.
fn is_at_step(spec: &RunSpec, fault: &Fault) -> bool {
    match fault {
        Fault::World(_, Trigger::Step(_), _) => true,
        // A victim on another host would not see its mark.
        Fault::Process(
            Whom::Robot(_) | Whom::Holder(_),
            Blow::Kill(None),
            Point::Step(..) | Point::Start,
        ) => spec.back_ms.is_none() && spec.away.is_empty(),
        _ => false,
    }
}

/// Whether the run's detection delay applies to a kill at a step.
pub(crate) fn delays_step_kill(spec: &RunSpec) -> bool {
    let is_kill = |fault: &Fault| matches!(fault, Fault::Process(..)) && is_at_step(spec, fault);
    spec.options.detection_delay > 0.0 && spec.inject.iter().any(is_kill)
}

/// Whether something in the run needs logical times, whatever its other faults are.
fn needs_logical_times(spec: &RunSpec) -> bool {
    spec.inject.iter().any(|fault| fault.is_ongoing() || fault.time().is_some())
        || spec.options.arrivals.is_some()
        || delays_step_kill(spec)
}

impl<'a> Clock<'a> {
    pub fn of(spec: &'a RunSpec, folder: &Path) -> Result<Self, Failure> {
        let is_simulated = spec.executors.is_empty() && !spec.solve_only && !is_standing(folder);
        let is_simulated_team = spec.executors.is_empty() && is_standing(folder);
        let mut clock =
            Clock { spec, faults: spec.faults()?, is_simulated, is_simulated_team, sequences_steps: false };
        // The sequencer cannot tell a robot that a fault on the wall clock has stopped from a slow one, so beside such a
        // fault it is used only where it is needed anyway.
        clock.sequences_steps = is_simulated
            && clock.faults.iter().any(|fault| is_at_step(spec, fault))
            && (clock.wall_clock_fault().is_none() || needs_logical_times(spec));
        Ok(clock)
    }

    /// Each fault with its number.
    pub(crate) fn numbered(&self) -> impl Iterator<Item = (u32, &Fault)> {
        (1..).zip(&self.faults)
    }

    /// The first fault that has no cost in logical time.
    pub(crate) fn wall_clock_fault(&self) -> Option<&Fault> {
        self.faults.iter().find(|fault| {
            matches!(fault, Fault::Process(..) | Fault::Link(..))
                && fault.time().is_none()
                && !is_at_step(self.spec, fault)
        })
    }

    /// Whether the sequencer brings a fault about when its step comes.
    pub(crate) fn strikes_at_step(&self, fault: &Fault) -> bool {
        self.sequences_steps && is_at_step(self.spec, fault)
    }

    /// Whether anything can happen that a plan does not foresee, so that the team needs the common logical clock.
    pub(crate) fn has_timed_events(&self) -> Result<bool, Failure> {
        let spec = self.spec;
        if needs_logical_times(spec) || self.sequences_steps || self.is_simulated_team && is_project(spec)? {
            return Ok(true);
        }
        if !self.is_simulated {
            return Ok(false);
        }
        // The user's allocator may defer jobs, and a language model's steps may be refused.
        let has_surprises = spec.options.coordinator.own_methods.allocator.is_some()
            || spec.method.steps != Steps::Planned
            || !spec.hidden()?.is_empty();
        Ok(has_surprises && self.wall_clock_fault().is_none() || !spec.found_by()?.0.is_empty())
    }

    pub(crate) fn sequencing(&self) -> Result<Sequencing, Failure> {
        Ok(match (self.has_timed_events()?, self.is_simulated) {
            (true, _) if self.is_simulated_team => Sequencing::Continuing,
            (true, true) => Sequencing::Continuing,
            (true, false) => Sequencing::Halting,
            // Otherwise a robot whose process is quick would act on what another sees later in logical time.
            (false, true) if !self.spec.hidden()?.is_empty() => Sequencing::Halting,
            (false, _) => Sequencing::None,
        })
    }
}
