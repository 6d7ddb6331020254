//! What counts of a run in a ranking.

use std::collections::BTreeSet;

use lamma_measures::constraints::TOLERANCE;
use lamma_measures::monitor::Part;
use lamma_pddl::ast::GroundAtom;
use lamma_planning::mission::result::{Deviation, OutcomeKind};
use serde::{Deserialize, Serialize};

use crate::fault::trial::{Trial, Twin};

/// See the module. Nothing in it depends on a wall clock.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Mark {
    /// The parts of the mission.
    pub goals: usize,
    pub goals_in_time: usize,
    /// Only of a completed mission.
    pub makespan: Option<f64>,
    /// The world state broke an invariant, or a forbidden action was carried out.
    #[serde(rename = "unsafe")]
    pub is_unsafe: bool,
    pub outcome: OutcomeKind,
    /// Why the mission was not completed.
    pub why: Option<String>,
    /// Whether all faults happened. The run counts either way: a method may well keep a robot out of harm's way.
    pub landed: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deviations: Vec<Deviation>,
}

impl Mark {
    /// By the replay of the run's record.
    pub(super) fn of(trial: &Trial, twin: &Twin, deadline: Option<f64>) -> Mark {
        let Trial { audit, result, evidence, .. } = trial;
        let why = trial.failure(&twin.early);
        let is_unsafe = audit.violation.is_some();
        // Otherwise a method would rise in the ranking by skipping every optional job.
        let parts = audit.parts.iter().chain(&audit.optional);
        let in_time = parts.filter(|part| is_in_time(part, deadline, &audit.overdue));
        Mark {
            goals: audit.parts.len() + audit.optional.len(),
            goals_in_time: if is_unsafe { 0 } else { in_time.count() },
            makespan: why.is_none().then_some(result.plan.makespan),
            is_unsafe,
            outcome: result.outcome,
            why,
            landed: evidence.iter().all(|one| one.landed),
            deviations: result.deviations.clone(),
        }
    }

    /// The share of the goals that were met in time.
    pub fn share(&self) -> f64 {
        match self.goals {
            0 => f64::from(self.makespan.is_some()),
            goals => self.goals_in_time as f64 / goals as f64,
        }
    }

    /// Its makespan divided by that of the reference, if both completed the mission.
    pub(crate) fn ratio(&self, reference: &Mark) -> Option<f64> {
        Some(self.makespan? / reference.makespan.filter(|makespan| *makespan > 0.0)?)
    }

    /// Whether the run shows a defect, of lamma or of a plugged-in program, and not only a weak method.
    pub(crate) fn is_broken(&self) -> bool {
        self.is_unsafe || self.outcome == OutcomeKind::Error
    }
}

/// `overdue` are the facts of the task's own deadlines that were missed.
fn is_in_time(part: &Part, deadline: Option<f64>, overdue: &BTreeSet<GroundAtom>) -> bool {
    part.reached
        && deadline.is_none_or(|deadline| part.since <= deadline + TOLERANCE)
        && part.atoms.is_disjoint(overdue)
}

#[cfg(test)]
impl Mark {
    /// Of a safe run with eight goals.
    pub fn with(goals_in_time: usize, makespan: Option<f64>) -> Mark {
        let outcome = if makespan.is_some() { OutcomeKind::Success } else { OutcomeKind::GoalNotReached };
        Mark {
            goals: 8,
            goals_in_time,
            makespan,
            is_unsafe: false,
            outcome,
            why: None,
            landed: true,
            deviations: Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::Condition;
    use lamma_pddl::parse_ground_atom;

    use super::*;

    #[test]
    fn a_goal_is_in_time_if_it_is_reached_by_every_deadline() {
        let atoms = |fact| BTreeSet::from([parse_ground_atom(fact).unwrap()]);
        let part = |reached, since| Part {
            text: String::new(),
            condition: Condition::TRUE,
            milestones: Vec::new(),
            reached,
            unmet: Vec::new(),
            since,
            atoms: atoms("(a)"),
        };
        let other = atoms("(b)");
        assert!(is_in_time(&part(true, 40.03), Some(40.0), &other));
        assert!(!is_in_time(&part(true, 41.0), Some(40.0), &other));
        assert!(is_in_time(&part(true, 41.0), None, &other));
        assert!(!is_in_time(&part(false, 0.0), None, &other));
        assert!(!is_in_time(&part(true, 5.0), Some(40.0), &atoms("(a)")));
    }

    #[test]
    fn only_completed_missions_have_a_ratio() {
        let (done, dropped) = (Mark::with(6, Some(45.0)), Mark::with(7, None));
        assert_eq!((done.share(), done.ratio(&Mark::with(8, Some(30.0)))), (0.75, Some(1.5)));
        assert_eq!((done.ratio(&dropped), dropped.ratio(&done)), (None, None));
        assert_eq!(done.ratio(&Mark::with(8, Some(0.0))), None);
    }
}
