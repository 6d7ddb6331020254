//! Proofs that a job cannot keep its deadline.

use super::bound::critical_path::critical_path_of;
use crate::jobs::Cause;
use crate::jobs::index::Deadline;
use crate::plan::lots::Lot;
use crate::plan::task::DecomposedTask;

/// Why a lot that does not hold is too late, even if its last step began now.
pub(crate) fn is_overdue(task: &DecomposedTask<'_>, lot: &Lot) -> Option<Cause> {
    let Deadline { time, work } = task.deadline(lot).filter(|it| task.request.now + it.work > it.time)?;
    (!lot.holds(task.model, &task.model.start)).then_some(Cause::Overdue { deadline: time, work })
}

/// Whether the longest chain of steps that a lot needs ends after its deadline.
pub(crate) fn cannot_end_in_time(task: &DecomposedTask<'_>, lot: &Lot, deadline: Deadline) -> bool {
    critical_path_of(task, lot).is_some_and(|length| task.request.now + length > deadline.time)
}
