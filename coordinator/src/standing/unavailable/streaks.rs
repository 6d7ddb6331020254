//! Failures in a row of one step, by whichever robots.
//!
//! The coordinator counts each robot's failures apart. In a fleet, every robot would then have to fail three times at a broken
//! door before the others keep away from it.

use std::collections::BTreeMap;

use lamma_protocol::message::Act;

use crate::dispatch::FailingStep;
use crate::plan::team_plan::ground_act;

/// After so many failures in a row by several robots, a step is taken to fail for all.
const FAILURES: usize = 3;
/// The most steps that are remembered. One that nobody tries again would stay for ever.
const MOST_STEPS: usize = 4096;

#[derive(Debug, Default)]
pub(crate) struct Streaks(BTreeMap<FailingStep, Vec<Act>>);

impl Streaks {
    /// Counts a failure. Gives the last failed steps if they show that the step fails for all, and else none.
    pub fn failed(&mut self, act: &Act) -> Vec<Act> {
        if self.0.len() >= MOST_STEPS {
            self.0.clear();
        }
        let streak = self.0.entry(FailingStep::by_anyone(&ground_act(act))).or_default();
        streak.push(act.clone());
        if streak.len() > FAILURES {
            streak.remove(0);
        }
        let fails_for_all = streak.len() == FAILURES && streak.iter().any(|other| other != act);
        if fails_for_all { std::mem::take(streak) } else { Vec::new() }
    }

    pub fn succeeded(&mut self, act: &Act) {
        if !self.0.is_empty() {
            self.0.remove(&FailingStep::by_anyone(&ground_act(act)));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn open(robot: &str) -> Act {
        Act::new("open", [robot, "gate"])
    }

    #[test]
    fn one_robot_alone_says_nothing_about_the_others() {
        let mut streaks = Streaks::default();
        assert!((0..5).all(|_| streaks.failed(&open("r1")).is_empty()));
        assert_eq!(streaks.failed(&open("r2")), ["r1", "r1", "r2"].map(open));
    }

    #[test]
    fn a_success_of_any_robot_ends_the_streak() {
        let mut streaks = Streaks::default();
        assert!(["r1", "r2"].iter().all(|robot| streaks.failed(&open(robot)).is_empty()));
        streaks.succeeded(&open("r3"));
        assert!(["r1", "r2"].iter().all(|robot| streaks.failed(&open(robot)).is_empty()));
        assert!(streaks.failed(&Act::new("open", ["r3", "hatch"])).is_empty());
        assert_eq!(streaks.failed(&open("r3")), ["r1", "r2", "r3"].map(open));
    }
}
