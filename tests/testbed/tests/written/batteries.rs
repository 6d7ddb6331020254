//! No healthy robot runs flat.

use lamma_standing::{RobotState, State};
use lamma_testbed::worlds::ColdStore;
use lamma_testbed::{Conduct, Setup};

use crate::operator::{Team, strings};

/// Reaches the goals, while each shuttle can always get to one of these sockets.
#[track_caller]
fn serve(team: &mut Team, store: &ColdStore<'_>, sockets: &[&str], goals: &[&str]) {
    let missions = team.submit_all(strings(goals));
    team.within(400, |team| {
        assert_eq!(store.flat_shuttles(team.state(), sockets), [""; 0]);
        missions.iter().all(|id| team.is(id, State::Done))
    });
}

#[test]
#[ignore = "long"]
fn a_dead_charger_strands_no_robot() {
    let shuttles = &[("a1", 70), ("a2", 66), ("b2", 62)];
    let store = ColdStore { shuttles, pallets: &["a5", "b5", "c5"], turn_energy: 2, has_idle_rule: true };
    for seed in 0..3 {
        let mut team = Team::up(Setup { seed, ..store.setup() });
        team.set_fault("plug a0", Conduct::Fails);
        team.wait(700 * seed);
        serve(
            &mut team,
            &store,
            &["f0"],
            &["(stored pallet1 c3)", "(stored pallet2 a3)", "(stored pallet3 b3)"],
        );
        team.wait(10_000);
        serve(&mut team, &store, &["f0"], &[]);
        assert!(!team.taken("plug a0").is_empty());
    }
}

#[test]
#[ignore = "long"]
fn no_robot_relies_on_a_charger_that_has_not_worked_since_it_failed() {
    let store = ColdStore { shuttles: &[("a1", 65)], pallets: &["a5"], turn_energy: 2, has_idle_rule: true };
    let mut team = Team::up(store.setup());
    team.set_fault("plug a0", Conduct::Fails);
    team.until(|team| !team.taken("plug f0").is_empty());
    // By then the team would try the step again.
    team.wait(65_000);
    serve(&mut team, &store, &["f0"], &["(stored pallet1 a1)", "(stored pallet1 a5)"].repeat(6));
}

#[test]
#[ignore = "long"]
fn a_robot_that_finds_its_charger_dead_too_late_is_shown_as_stranded_until_the_repair() {
    let store = ColdStore { shuttles: &[("a1", 92)], pallets: &["f5"], turn_energy: 2, has_idle_rule: true };
    let mut team = Team::up(Setup { time_limit_ms: 500, ..store.setup() });
    team.set_fault("plug a0", Conduct::Fails);
    let is_stranded = |team: &mut Team| team.status().robots[0].state == RobotState::Stranded;
    team.until(is_stranded);
    // By then the team would try the step again.
    team.wait(65_000);
    let reason = team.status().robots[0].reason.clone().unwrap();
    assert!(
        reason.ends_with("a refill point that works (these refills failed repeatedly: plug a0)"),
        "{reason}"
    );
    team.submit("far", "(stored pallet1 f3)");
    team.until(|team| team.reason("far").contains("keeps failing"));
    team.repair();
    team.done(&["far"]);
    team.wait(3_000);
    assert!(!is_stranded(&mut team));
}

#[test]
#[ignore = "long"]
fn a_mission_beyond_the_battery_is_told_without_a_formula() {
    let store = ColdStore { shuttles: &[("c3", 97)], pallets: &["a2"], turn_energy: 6, has_idle_rule: false };
    let mut team = Team::up(Setup { time_limit_ms: 1_000, ..store.setup() });
    team.submit("m", "(stored pallet1 c5)");
    team.until(|team| team.is("m", State::Blocked));
    assert!(team.reason("m").contains("the budget of s1 is 100") && !team.reason("m").contains("(<="));
}

#[test]
fn the_reserve_includes_the_turns() {
    let store =
        ColdStore { shuttles: &[("a1", 54)], pallets: &["a2", "e5"], turn_energy: 6, has_idle_rule: false };
    let mut team = Team::up(store.setup());
    for goal in ["(stored pallet1 c5)", "(stored pallet2 b2)"] {
        serve(&mut team, &store, &["a0", "f0"], &[goal]);
    }
}

#[test]
#[ignore = "long"]
fn a_planners_reserve_includes_the_turns_too() {
    let store = ColdStore { shuttles: &[("a1", 54)], pallets: &["a2"], turn_energy: 6, has_idle_rule: false };
    let mut team = Team::up(store.setup());
    serve(&mut team, &store, &["a0", "f0"], &["(and (stored pallet1 c5) (scanned a3))"]);
    assert!(team.searches > 0);
}
