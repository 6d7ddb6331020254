//! Deterministic simulation of a standing team with executors, which `lamma fault sim --standing` runs. The testbed
//! keeps the true world apart from the arbiter's belief, and compares the two. One seed's run is a *schedule*.
//!
//! The seed draws the world and its team, whether actions are durative, the missions with their priorities, which items and
//! robots are added and removed, standing rules, a pause with observations, the executors' abilities, look-ahead, failures
//! and time off duty, and the faults of [`crate::faults`]. For some seeds it draws a whole site instead of the first four
//! of these, and the team's progress is judged too, first as it is and then with a lasting fault.

mod batch;
mod breakdown;
mod changes;
mod executors;
mod handling;
mod invariants;
mod lasting;
mod model;
mod operator;
mod routine;
mod rules;
mod schedule;
mod shift;
mod tight;
mod truth;
mod verdict;

pub use batch::{Batch, run_batch};
pub use invariants::{Invariant, SeededBug, Totals, Violation};
pub use schedule::Schedules;

#[cfg(test)]
mod tests {
    use super::*;

    /// The first site, on which a fault cuts four orders off.
    const SEED: u64 = 8;

    #[test]
    #[ignore = "long"]
    fn a_working_team_is_excused_by_proofs_and_a_stalled_one_is_not() {
        let mut schedules = Schedules::default();
        assert_eq!(schedules.run(SEED, None), Ok(()));
        let Totals { judged_missions, obstructed_missions, undecided_missions, .. } = schedules.totals;
        assert_eq!((judged_missions, obstructed_missions, undecided_missions), (12, 4, 0));
        let stalled = schedules.run(SEED, Some(SeededBug::ResultsLost));
        assert!(stalled.is_err_and(|(_, how)| how.contains("where a plan has")));
    }
}
