//! Proofs that a job cannot keep its deadline.

use super::bound::critical_path::critical_path_of;
use crate::plan::job_index::Deadline;
use crate::plan::lots::Lot;
use crate::plan::task::DecomposedTask;

/// Why a lot that does not hold is too late, even if its last step began now.
pub(crate) fn is_overdue(task: &DecomposedTask<'_>, lot: &Lot) -> Option<String> {
    let (now, jobs) = (task.request.now, task.jobs());
    let Deadline { time, work } = task.deadline(lot).filter(|it| now + it.work > it.time)?;
    let why = if now >= time {
        "that time has passed".to_owned()
    } else {
        format!("it takes {}, and only {} remain", jobs.time_text(work), jobs.time_text(time - now))
    };
    let (name, due) = (task.job_name(lot), jobs.time_text(time));
    (!lot.holds(task.model, &task.model.start))
        .then(|| format!("{name} cannot end by its deadline of {due}: {why}"))
}

/// Whether the longest chain of steps that a lot needs ends after its deadline.
pub(crate) fn cannot_end_in_time(task: &DecomposedTask<'_>, lot: &Lot, deadline: Deadline) -> bool {
    critical_path_of(task, lot).is_some_and(|length| task.request.now + length > deadline.time)
}
