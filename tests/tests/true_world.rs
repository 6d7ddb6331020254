//! A standing team with executors under seeded faults, judged by a true world apart from the arbiter's belief.
//!
//! `LAMMA_SEEDS=FROM..TO` chooses the schedules. A single one prints its record. `LAMMA_SITES=FROM..TO` chooses drawn
//! sites alone.

use lamma_testbed::standing::{Invariant, Schedules, SeededBug, Violation};
use lamma_tiers::{Tier, in_both_tiers};

/// A range is given up after so many violations.
const MOST_VIOLATIONS: usize = 500;

/// Runs the numbers that a variable of the environment names, or else the usual ones.
fn check(variable: &str, usual: &str, run: impl Fn(&mut Schedules, u64) -> Result<(), Violation>) {
    let seeds = std::env::var(variable).unwrap_or(usual.into());
    let range =
        seeds.split_once("..").and_then(|(from, to)| Some(from.parse().ok()?..to.parse::<u64>().ok()?));
    let range = range.expect("a range is FROM..TO");
    let mut schedules = Schedules::default();
    schedules.verbose = range.end == range.start + 1;
    let violations =
        range.filter_map(|seed| Some(format!("seed {seed}: {:?}", run(&mut schedules, seed).err()?)));
    let violations: Vec<_> = violations.take(MOST_VIOLATIONS).collect();
    println!("{:?}", schedules.totals);
    assert!(violations.is_empty(), "{}", violations.join("\n"));
}

in_both_tiers!(every_schedule_keeps_the_invariants);
fn every_schedule_keeps_the_invariants(tier: Tier) {
    check("LAMMA_SEEDS", tier.pick("0..4", "0..200"), |schedules, seed| schedules.run(seed, None));
}

/// Robots with little charge once took a job at the end of a long dead end from each other, and turned back in turn.
#[test]
#[ignore = "long"]
fn a_site_with_a_charger_in_a_long_dead_end_is_served_in_few_steps() {
    assert_eq!(Schedules::default().run(70120, None), Ok(()));
}

/// The coordinator restarts after an added robot is removed, whose executor has said that it is not available.
#[test]
fn a_removed_robot_is_not_among_the_unavailable_ones() {
    assert_eq!(Schedules::default().run(34513, None), Ok(()));
}

/// In 342 and 391 a mission has to wait for one that needs the robot. In 422 its only step is granted behind the one that
/// hangs. In 537 and 775 the robot hangs as it leaves a place that a rule is about.
#[test]
#[ignore = "long"]
fn sites_on_which_a_robot_hangs_at_an_awkward_moment_are_served() {
    let mut schedules = Schedules::default();
    for number in [342, 391, 422, 537, 775] {
        assert_eq!(schedules.run_site(number), Ok(()), "LAMMA_SITES={number}..{}", number + 1);
    }
}

/// The robot is on its way to a charger when the plan for its idle rule is ready, which leads to a dead one.
#[test]
#[ignore = "long"]
fn an_idle_rule_takes_no_robot_from_the_charger_that_it_has_chosen() {
    assert_eq!(Schedules::default().run_tight_site(356), Ok(()));
}

/// All chargers are dead, and a planner's plan would leave the robot nothing to stand on until they work again.
#[test]
#[ignore = "long"]
fn a_robot_that_awaits_a_repair_keeps_its_margin() {
    assert_eq!(Schedules::default().run_tight_site(229), Ok(()));
}

/// All chargers are dead, and an epoch begins during a recharge. The robot must not drive off when that fails.
/// In 449, a second robot must not set out for that charger meanwhile.
#[test]
#[ignore = "long"]
fn a_robot_does_not_count_on_a_recharge_of_an_earlier_epoch() {
    let mut schedules = Schedules::default();
    for number in [119, 122, 449] {
        assert_eq!(schedules.run_plain_tight_site(number), Ok(()), "plain tight site {number}");
    }
}

/// After an outage of all chargers, a robot with no charge to spare is in another's way. It can only make way into the exit of
/// an occupied charger.
#[test]
#[ignore = "long"]
fn a_flat_robot_does_not_shut_another_one_in_at_a_charger() {
    assert_eq!(Schedules::default().run_tight_site(219), Ok(()));
}

/// The same, but a planner's whole plan would move the flat robot there.
#[test]
#[ignore = "long"]
fn a_whole_plan_leaves_no_flat_robot_in_the_exit_of_a_charger() {
    assert_eq!(Schedules::default().run_tight_site(1320), Ok(()));
}

/// Full robots occupy the chargers, and an order in English has two parts. In 539, the order must not fail for another robot's
/// low charge. In 34549, a flat robot must not stop in the exit of a charger.
#[test]
#[ignore = "long"]
fn ordered_parts_are_done_beside_occupied_chargers() {
    let mut schedules = Schedules::default();
    for number in [539, 34549] {
        assert_eq!(schedules.run_tight_site(number), Ok(()), "tight site {number}");
    }
}

/// One charger is dead. In 25, the way to the other is reserved for a moment. In 1915, a plan was made before the failure.
#[test]
#[ignore = "long"]
fn a_mission_does_not_wait_for_a_dead_charger_while_another_works() {
    let mut schedules = Schedules::default();
    for number in [25, 1915] {
        assert_eq!(schedules.run_tight_site(number), Ok(()), "tight site {number}");
    }
}

/// A recharge is taken back while the robot is on its last move to the charger. That move's real drain must still count.
#[test]
#[ignore = "long"]
fn a_robot_sets_out_for_another_charger_only_with_enough_charge() {
    assert_eq!(Schedules::default().run_tight_site(2511), Ok(()));
}

/// All chargers are dead, and two robots keep trying them.
#[test]
#[ignore = "long"]
fn a_failed_retry_of_a_charger_starts_no_search() {
    assert_eq!(Schedules::default().run_tight_site(964), Ok(()));
}

/// A hung robot closes many moves at a junction. The orders across it must be refuted within the bound on effort.
#[test]
#[ignore = "long"]
fn orders_across_a_closed_junction_need_no_search() {
    assert_eq!(Schedules::default().run_site(971), Ok(()));
}

/// A robot recharges since an earlier epoch, and a rule has the others wait for it.
#[test]
#[ignore = "long"]
fn waiting_for_a_step_of_an_earlier_epoch_is_no_standstill() {
    assert_eq!(Schedules::default().run_site(356), Ok(()));
}

/// Faults send a mission to the planners, which give up in the crowded corridor.
#[test]
#[ignore = "long"]
fn a_mission_on_which_the_planners_give_up_goes_back_to_bids() {
    assert_eq!(Schedules::default().run_site(417), Ok(()));
}

/// A new epoch opens as a robot leaves a place that a rule is about, and another is about to enter one.
#[test]
#[ignore = "long"]
fn a_rule_orders_the_steps_of_two_epochs() {
    assert_eq!(Schedules::default().run_site(2303), Ok(()));
}

#[test]
#[ignore = "on demand: takes hours; the schedules above include the first few dozen sites"]
fn every_drawn_site_is_served_safely_and_in_few_steps() {
    check("LAMMA_SITES", "0..5000", Schedules::run_site);
}

#[test]
#[ignore = "on demand: the schedules above include the first few dozen"]
fn series_stays_and_holds_are_true_of_the_executors_history() {
    check("LAMMA_ROUTINES", "0..1000", Schedules::run_routine);
}

#[test]
#[ignore = "on demand: the schedules above include the first 15"]
fn dead_chargers_and_broken_machines_stop_only_what_needs_them() {
    check("LAMMA_LASTING", "0..300", Schedules::run_lasting_fault);
}

in_both_tiers!(no_robot_runs_flat_on_a_tight_site);
fn no_robot_runs_flat_on_a_tight_site(tier: Tier) {
    check("LAMMA_TIGHT", tier.pick("0..2", "0..20"), Schedules::run_charging_site);
}

/// Some of these have batteries that do not cover the allowances, which no site with a night has.
#[test]
#[ignore = "long"]
fn no_robot_runs_flat_with_the_simplest_way_of_charging() {
    check("LAMMA_SIMPLE_TIGHT", "0..30", Schedules::run_tight_site);
}

/// In 441 and 453 the coordinator dies between handing out the last step before a stay and seeing it begin.
#[test]
#[ignore = "long"]
fn series_stays_and_holds_that_once_went_wrong_are_true() {
    let mut schedules = Schedules::default();
    for number in [32, 70, 119, 271, 441, 453] {
        assert_eq!(schedules.run_routine(number), Ok(()), "LAMMA_ROUTINES={number}..{}", number + 1);
    }
}

#[test]
#[ignore = "long"]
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

#[test]
#[ignore = "long"]
fn every_seeded_stall_is_found_within_200_sites() {
    for bug in [SeededBug::ResultsLost, SeededBug::AbsenceSpreads] {
        let mut schedules = Schedules::default();
        let mut seeds = (0..200).map(|site| 16 * site + 8);
        let found = seeds.find_map(|seed| Some((seed, schedules.run(seed, Some(bug)).err()?)));
        let (seed, (invariant, how)) = found.unwrap_or_else(|| panic!("{bug:?} is not found"));
        println!("{bug:?}: seed {seed}: {how}");
        assert!(invariant == Invariant::Finishes && how.contains("a plan has"), "{bug:?}: {how}");
        assert_eq!(schedules.run(seed, None), Ok(()));
    }
}

/// A robot hangs as it calls a lift or opens a door, and missions need the place on the other side.
#[test]
#[ignore = "long"]
fn a_hung_step_closes_no_place_that_it_only_names() {
    let mut schedules = Schedules::default();
    for number in [11, 25, 28] {
        assert_eq!(schedules.run_site(number), Ok(()), "LAMMA_SITES={number}..{}", number + 1);
    }
}
