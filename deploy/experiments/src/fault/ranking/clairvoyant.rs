//! The team that knows the hidden state and the faults beforehand: a reference, not a proved optimum.
//!
//! It runs with nothing hidden, and keeps the better of two runs. In one it avoids the faults: changes of the world are
//! there from time 0, no step fails, and robots that will be slow or lost are left out. In the other it uses all robots,
//! and repairs as the faults come.

use lamma_team::fault::Robots;
use lamma_team::fault::grammar::{Blow, Fault, Point, Whom};

use super::mark::Mark;
use crate::fault::experiment::from_the_start;

/// The faults of the run that avoids these.
pub fn foreseen(faults: &[Fault], team: &Robots<'_>, seed: u64) -> Vec<Fault> {
    let left_out =
        |robot: &str| Fault::Process(Whom::Robot(robot.into()), Blow::Kill(None), Point::Time(0.0));
    let slow = faults.iter().flat_map(|fault| match fault {
        Fault::Slowdown(slowdown) => slowdown.robots(team, seed),
        _ => Vec::new(),
    });
    let mut known = Vec::new();
    for fault in faults.iter().filter_map(from_the_start).chain(slow.map(left_out)) {
        if !known.contains(&fault) {
            known.push(fault);
        }
    }
    known
}

/// The run that completed the mission sooner, or else met more goals in time. A broken run is never hidden by a good one.
pub fn better(first: Mark, second: Mark) -> Mark {
    let key = |mark: &Mark| (!mark.is_broken(), mark.makespan.unwrap_or(f64::INFINITY), -mark.share());
    if key(&second) < key(&first) { second } else { first }
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn it_leaves_out_slow_and_lost_robots_and_knows_changes_from_the_start() {
        let faults = [
            "kill r1 at time 7",
            "fail r2 at time 3",
            "disturb r3 at time 5 set (not (open d1))",
            "slow r1 at time 2 by 4",
            "slow r2 at time 9 by 2",
        ];
        let faults = faults.map(|fault| fault.parse().unwrap());
        let known = foreseen(&faults, &Robots::named(&["r1", "r2", "r3"]), 0);
        assert_eq!(
            Vec::from_iter(known.iter().map(Fault::to_string)),
            ["kill r1 at time 0", "disturb r3 at time 0 set (not (open d1))", "kill r2 at time 0"]
        );
    }

    #[test]
    fn it_keeps_the_better_run_but_shows_an_unsafe_one() {
        assert_eq!(better(Mark::with(8, Some(38.0)), Mark::with(8, Some(31.0))).makespan, Some(31.0));
        assert_eq!(better(Mark::with(5, Some(60.0)), Mark::with(7, None)).makespan, Some(60.0));
        assert_eq!(better(Mark::with(5, None), Mark::with(7, None)).goals_in_time, 7);
        assert!(better(Mark::with(8, Some(30.0)), Mark { is_unsafe: true, ..Mark::with(0, None) }).is_unsafe);
    }
}
