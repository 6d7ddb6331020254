//! A standing team with executors under seeded faults, judged by a true world apart from the arbiter's belief.
//!
//! `LAMMA_SEEDS=FROM..TO` chooses the schedules. A single one prints its record.

use lamma_testbed::standing::{Invariant, Schedules, SeededBug};

#[test]
fn every_schedule_keeps_the_invariants() {
    let seeds = std::env::var("LAMMA_SEEDS").unwrap_or("0..500".into());
    let range =
        seeds.split_once("..").and_then(|(from, to)| Some(from.parse().ok()?..to.parse::<u64>().ok()?));
    let range = range.expect("LAMMA_SEEDS is FROM..TO");
    let mut schedules = Schedules::default();
    schedules.verbose = range.end == range.start + 1;
    let violations =
        range.filter_map(|seed| Some(format!("seed {seed}: {:?}", schedules.run(seed, None).err()?)));
    let violations: Vec<_> = violations.take(10).collect();
    println!("{:?}", schedules.totals);
    assert!(violations.is_empty(), "{}", violations.join("\n"));
}

#[test]
fn every_seeded_bug_breaks_its_invariant() {
    let mut schedules = Schedules::default();
    for (bug, invariant) in [
        (SeededBug::SessionReused, Invariant::StartedOnce),
        (SeededBug::ReleasedAtStart, Invariant::NoOverlap),
        (SeededBug::JournalNotSynced, Invariant::MissionKept),
        (SeededBug::DoubtMeansFailure, Invariant::BeliefIsTruth),
        (SeededBug::DeadProcessLetsGo, Invariant::BeliefIsTruth),
        (SeededBug::ObservationsDropped, Invariant::BeliefIsTruth),
        (SeededBug::RuleDropped, Invariant::RulesKept),
        (SeededBug::PauseIgnored, Invariant::PauseKept),
        (SeededBug::GoesOnAfterFailure, Invariant::BeliefIsTruth),
    ] {
        let caught =
            (0..500).any(|seed| schedules.run(seed, Some(bug)).is_err_and(|(broken, _)| broken == invariant));
        assert!(caught, "{bug:?}");
    }
}
