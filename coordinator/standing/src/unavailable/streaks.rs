//! Failures in a row of one step, by whichever robots.
//!
//! The coordinator counts each robot's failures apart. In a fleet, every robot would then have to fail three times at a broken
//! door before the others keep away from it.

use std::collections::BTreeMap;

use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::Tick;
use lamma_protocol::message::Act;
use lamma_rolling::FailingStep;

/// After so many failures in a row by several robots, a step is taken to fail for all.
const FAILURES: usize = 3;
/// How long a failure counts.
const MEMORY_MS: u64 = 60_000;

#[derive(Debug, Default)]
pub(crate) struct Streaks(BTreeMap<FailingStep, Streak>);

#[derive(Debug, Default)]
struct Streak {
    acts: Vec<Act>,
    last_at: Tick,
}

impl Streaks {
    /// Counts a failure. Gives the last failed steps if they show that the step fails for all, and else none.
    pub fn failed(&mut self, act: &Act, now: Tick) -> Vec<Act> {
        self.0.retain(|_, streak| now < streak.last_at.after_ms(MEMORY_MS));
        // A step that names nothing but its robot says nothing about the others.
        if act.args.len() < 2 {
            return Vec::new();
        }
        let Streak { acts, last_at } = self.0.entry(FailingStep::by_anyone(&ground_act(act))).or_default();
        *last_at = now;
        acts.push(act.clone());
        if acts.len() > FAILURES {
            acts.remove(0);
        }
        let fails_for_all = acts.len() == FAILURES && acts.iter().any(|other| other != act);
        if fails_for_all { std::mem::take(acts) } else { Vec::new() }
    }

    pub(crate) fn succeeded(&mut self, act: &Act) {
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
        assert!((0..5).all(|_| streaks.failed(&open("r1"), Tick(0)).is_empty()));
        assert_eq!(streaks.failed(&open("r2"), Tick(0)), ["r1", "r1", "r2"].map(open));
    }

    #[test]
    fn neither_old_failures_count_nor_those_of_a_robot_by_itself() {
        let mut streaks = Streaks::default();
        for (robot, ms) in [("r1", 0), ("r1", 1), ("r2", 1 + MEMORY_MS)] {
            assert!(streaks.failed(&open(robot), Tick(0).after_ms(ms)).is_empty());
        }
        for robot in ["r1", "r2", "r3"] {
            assert!(streaks.failed(&Act::new("calibrate", [robot]), Tick(0)).is_empty());
        }
    }

    #[test]
    fn a_success_of_any_robot_ends_the_streak() {
        let mut streaks = Streaks::default();
        assert!(["r1", "r2"].iter().all(|robot| streaks.failed(&open(robot), Tick(0)).is_empty()));
        streaks.succeeded(&open("r3"));
        assert!(["r1", "r2"].iter().all(|robot| streaks.failed(&open(robot), Tick(0)).is_empty()));
        assert!(streaks.failed(&Act::new("open", ["r3", "hatch"]), Tick(0)).is_empty());
        assert_eq!(streaks.failed(&open("r3"), Tick(0)), ["r1", "r2", "r3"].map(open));
    }
}
