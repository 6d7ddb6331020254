//! Earlier releases logged no `killed` event, and did not number their `injected` events. The fault's text says both.

use lamma_protocol::OutageCause;
use lamma_protocol::record::Injected;

use crate::fault::Onset;
use crate::fault::grammar::{Blow, Fault, Point};

/// Up to release 0.2.0, the `room` event did not name the household's only move.
pub(super) const HOUSEHOLD_MOVE: &str = "GoToObject";

/// The victim and the time of a kill at a logical time, if no `killed` event gives them.
pub(super) fn timed_kill(injected: &Injected) -> Option<(&str, f64)> {
    if !injected.landed || injected.number.is_some() {
        return None;
    }
    match Fault::try_from(injected.fault.clone()).ok()? {
        Fault::Process(_, Blow::Kill(None), Point::Time(time)) => Some((injected.target.as_deref()?, time)),
        _ => None,
    }
}

/// Whether an outage can be one of a fault that has no number. `target` is that of the fault's event.
pub(super) fn may_cause(
    fault: &Fault,
    target: Option<&str>,
    member: &str,
    cause: OutageCause,
    start: f64,
) -> bool {
    let is_of_kind = match fault {
        Fault::Outage(outage) => {
            outage.cause == cause && !matches!(outage.onset, Onset::Time(time) if time != start)
        }
        Fault::Process(_, Blow::Kill(None), _) => cause == OutageCause::Kill,
        _ => false,
    };
    is_of_kind && target.is_none_or(|target| target == member)
}
