//! What a study's answer says about runs that earlier releases have made.

use lamma_team::fault::sweep::is_drawn;

use super::table::{Finished, Measurements};
use crate::study::design::Design;

/// Before release 0.1.8, an arrival or a fault held the whole team up. Such runs cannot be compared with later ones.
pub(super) fn of_halts(design: &Design, runs: &[(usize, Finished)]) -> Option<String> {
    let has_arrivals =
        |run: usize| design.options(&design.run(run).cell).iter().any(|it| it.starts_with("--arrivals"));
    let has_faults = design.faults().0.iter().any(|faults| !faults.is_empty());
    let affected = runs.iter().filter(|(run, _)| has_faults || has_arrivals(*run));
    let (continuing, halting): (Vec<_>, Vec<_>) =
        affected.partition(|(_, run)| run.provenance.as_ref().is_some_and(|it| it.steps_continue));
    (!continuing.is_empty() && !halting.is_empty()).then(|| {
        format!(
            "{} of {} runs were made by an earlier release, in which each \
             arrival or fault at a logical time paused \
             the whole team, and failed steps took no time. These runs cannot be compared with the others: \
             rerun the study in a new folder.",
            halting.len(),
            runs.len()
        )
    })
}

/// Before release 0.1.9, so did a fault that a step triggers.
pub(super) fn of_step_faults(design: &Design, runs: &[(usize, Finished)]) -> Option<String> {
    let is_old =
        |(_, run): &&(usize, Finished)| !run.provenance.as_ref().is_some_and(|it| it.sequences_step_faults);
    let (old, all) = (runs.iter().filter(is_old).count(), runs.len());
    (design.has_step_faults() && 0 < old && old < all).then(|| {
        format!(
            "{old} of {all} runs were made by an earlier release, in which each fault at a step paused the whole team. \
             These runs cannot be compared with the others: rerun the study in a new folder."
        )
    })
}

/// The cases of an earlier release, which has drawn `random` for the task without the options that make it longer.
pub fn early_draws(design: &Design, measurements: &Measurements) -> Option<String> {
    let count = measurements.cases.values().filter(|case| case.variants.is_none()).count();
    (count > 0 && !design.to_draw().variants.is_empty()).then(|| {
        format!(
            "In {count} cases, an earlier release sampled `random` without allowing for arrivals and travel \
             times, so the faults may all occur at the start: rerun the study in a new folder."
        )
    })
}

/// Up to release 0.2.0, all tasks of a seed drew the same robots.
pub fn shared_draws(design: &Design, measurements: &Measurements) -> Option<String> {
    let has_draws = design.faults().0.iter().flatten().any(|line| is_drawn(line));
    (design.has_ids() && has_draws && !measurements.draws_by_task).then(|| {
        "This study keeps the draws of an earlier release, in which all tasks of a seed drew alike, so its cases are not \
         independent: run a copy of the study file in a new folder."
            .into()
    })
}
