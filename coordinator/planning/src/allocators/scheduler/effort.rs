//! What the scheduler may spend on a repair, as shares of a first plan's effort.

use crate::plan::uncertainty::Uncertainty;

/// Each new job earns so many times its share of a first plan's effort. A series of arrivals then costs a small
/// multiple of one plan for all of them.
const EFFORT_PER_JOB: f64 = 2.0;
/// The share of the effort that is spent where most of the plan is kept, or the next arrival will change it.
pub(crate) const REPAIR: f64 = 0.1;
/// While facts are unknown, the next discovery will replace a repair. So beyond this many jobs, the repair's share of
/// the effort shrinks with the square of their number.
const PROVISIONAL_JOBS: f64 = 12.0;
/// Under hidden state, a repair keeps at least this part of [`REPAIR`].
const LEAST_PROVISIONAL: f64 = 0.1;

/// The share for improving a plan of so many open jobs, of which some are new.
pub(crate) fn earned_effort(new: usize, open: usize) -> f64 {
    (EFFORT_PER_JOB * new.max(1) as f64 / open.max(1) as f64).min(1.0)
}

/// The share of the effort that the repair of a plan for so many jobs gets.
pub(super) fn repair_share(uncertainty: Option<&Uncertainty>, jobs: usize) -> f64 {
    if uncertainty.is_none_or(|uncertainty| uncertainty.unknown.is_empty()) {
        return REPAIR;
    }
    // The scheduler's rounds grow with the square of the jobs.
    REPAIR * (PROVISIONAL_JOBS / jobs as f64).powi(2).clamp(LEAST_PROVISIONAL, 1.0)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use lamma_pddl::ast::GroundAtom;

    use super::*;

    fn uncertainty(unknown: &[GroundAtom]) -> Uncertainty {
        Uncertainty {
            hidden: Arc::default(),
            unknown: unknown.iter().cloned().collect(),
            not_found: Vec::new(),
            may_prove: false,
            may_search: true,
        }
    }

    #[test]
    fn a_repair_gets_its_whole_share_where_nothing_is_unknown() {
        assert_eq!(repair_share(None, 100), REPAIR);
        assert_eq!(repair_share(Some(&uncertainty(&[])), 100), REPAIR);
    }

    #[test]
    fn a_repair_that_a_discovery_will_replace_gets_less_beyond_twelve_jobs() {
        let uncertainty = uncertainty(&[GroundAtom::new("at", ["tote1", "bay1"])]);
        let shares = [0, 12, 24, 100].map(|jobs| repair_share(Some(&uncertainty), jobs));
        assert_eq!(shares, [REPAIR, REPAIR, REPAIR / 4.0, REPAIR * LEAST_PROVISIONAL]);
    }
}
