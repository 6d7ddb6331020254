//! Which clock each fault of a run follows: the logical one, by way of the sequencer, or the wall clock.

use std::path::Path;

use crate::error::Failure;
use crate::fault::grammar::{Blow, Fault, Point, Trigger, Whom};
use crate::fault::internal::ongoing;
use crate::manifest::is_standing;
use crate::run::spec::RunSpec;

/// Whether a fault can have a logical time that a step decides.
pub(crate) fn is_at_step(spec: &RunSpec, fault: &Fault) -> bool {
    match fault {
        Fault::World(_, Trigger::Step(_), _) => true,
        // A victim on another host would not see its mark.
        Fault::Process(
            Whom::Robot(_) | Whom::Holder(_),
            Blow::Kill(None),
            Point::Step(..) | Point::Start,
        ) => spec.back_ms.is_none() && spec.away.is_empty(),
        Fault::Process(..) | Fault::Link(..) | Fault::World(..) | Fault::Model(_) => false,
    }
}

/// The first of the run's faults that has no cost in logical time, as it is written.
pub(crate) fn wall_clock_fault(spec: &RunSpec) -> Result<Option<String>, Failure> {
    let is_it = |fault: &Fault| {
        fault.time().is_none() && !is_at_step(spec, fault) && !matches!(fault, Fault::Model(_))
    };
    let fault = spec.injected()?.into_iter().find(is_it).map(|fault| fault.to_string());
    Ok(fault.or_else(|| spec.fault_bus.as_ref().map(|text| format!("--fault-bus {text}"))))
}

/// Whether the run's detection delay applies to a kill at a step.
pub(crate) fn delays_step_kill(spec: &RunSpec) -> Result<bool, Failure> {
    let is_kill = |fault: &Fault| matches!(fault, Fault::Process(..)) && is_at_step(spec, fault);
    Ok(spec.options.detection_delay > 0.0 && spec.injected()?.iter().any(is_kill))
}

/// Whether something in the run needs logical times, whatever its other faults are.
fn needs_clock(spec: &RunSpec) -> Result<bool, Failure> {
    let has_ongoing = !ongoing(&spec.inject).map_err(Failure::bad_input)?.is_empty();
    Ok(has_ongoing
        || spec.options.arrivals.is_some()
        || spec.injected()?.iter().any(|fault| fault.time().is_some())
        || delays_step_kill(spec)?)
}

/// Whether the run has faults [at steps](is_at_step), and the sequencer brings them about. It cannot tell a robot that a
/// fault on the wall clock has stopped from a slow one, so beside such a fault it is used only where it is needed anyway.
pub(crate) fn sequences_step_faults(spec: &RunSpec) -> Result<bool, Failure> {
    Ok(spec.options.sequences_step_faults
        && spec.options.steps_continue
        && spec.executors.is_empty()
        && !spec.solve_only
        && spec.injected()?.iter().any(|fault| is_at_step(spec, fault))
        && (wall_clock_fault(spec)?.is_none() || needs_clock(spec)?))
}

/// Whether a run is sequenced for its faults, its arrivals, or the jobs that its allocator may defer.
pub(crate) fn has_timed_events(spec: &RunSpec, folder: &Path) -> Result<bool, Failure> {
    let is_plain = spec.inject.is_empty() && spec.events.is_empty() && spec.random_events == 0;
    let is_simulated = spec.executors.is_empty() && !spec.solve_only && !is_standing(folder);
    let may_defer = spec.options.own_methods.allocator.is_some() && spec.options.steps_continue;
    Ok(needs_clock(spec)?
        || sequences_step_faults(spec)?
        || may_defer && is_plain && is_simulated && spec.hidden()?.is_empty())
}

/// Whether a run is sequenced for its hidden state: otherwise a robot whose process is quick would act on what another
/// sees later in logical time. Executors and standing teams keep to the wall clock instead.
pub(crate) fn orders_discoveries(spec: &RunSpec, folder: &Path) -> Result<bool, Failure> {
    Ok(spec.executors.is_empty() && !spec.solve_only && !is_standing(folder) && !spec.hidden()?.is_empty())
}
