//! What a team spends on missions that cannot be done. Effort is counted, not timed.

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_standing::State;
use lamma_testbed::worlds::lab;
use lamma_testbed::{Conduct, Execution, Setup};

use crate::layouts::{care_home, imported};
use crate::operator::Team;

/// Waits until each mission has named one of the causes, and a while longer. No planner may be asked.
#[track_caller]
fn names_without_search(team: &mut Team, missions: &[String], causes: &[&str]) {
    let mut named = BTreeSet::new();
    team.within(600, |team| {
        assert_eq!(team.searches, 0);
        named.extend(missions.iter().filter(|id| causes.iter().any(|cause| team.reason(id).contains(cause))));
        named.len() == missions.len()
    });
    team.wait(10_000);
    assert_eq!(team.searches, 0);
}

#[test]
#[ignore = "long"]
fn orders_behind_a_broken_door_name_it() {
    for conduct in [Conduct::Fails, Conduct::Hangs] {
        let mut team = care_home();
        team.set_fault("open-door laundrydoor", conduct);
        let orders =
            [team.order("inward", "reception", "laundry"), team.order("outward", "laundry", "kitchen")];
        names_without_search(&mut team, &orders, &["laundrydoor"]);
    }
}

#[test]
#[ignore = "long"]
fn orders_for_other_floors_name_the_failing_lifts() {
    let mut team = care_home();
    team.set_fault_where(Conduct::Fails, |step| {
        step.robot == "equipment" && (step.has("west") || step.has("east"))
    });
    let rooms = ["pharmacy", "lounge", "office", "chapel", "gym", "terrace", "office", "gym"];
    let orders = Vec::from_iter((0..8).map(|n| team.order(&format!("box{n}"), "reception", rooms[n])));
    names_without_search(&mut team, &orders, &["west", "east"]);
}

fn large_hall() -> Team {
    let map =
        format!("type octile\nheight 40\nwidth 40\nmap\n{}", format!("{}\n", ".".repeat(40)).repeat(40));
    Team::up(Setup { time_limit_ms: 100, ..imported(&map, Some(30), 30, Execution::Simulated) })
}

#[track_caller]
fn is_refuted_at_once(mut team: Team, goal: &str) {
    team.submit("slip", goal);
    team.within(0, |team| team.mission("slip").outcome.is_some());
    assert!(team.is("slip", State::Blocked) && team.reason("slip").contains("mutually exclusive"));
    assert!(team.effort < Duration::from_millis(200));
}

#[test]
#[ignore = "long"]
fn one_tote_for_two_cells_needs_no_search() {
    is_refuted_at_once(large_hall(), "(and (tote-at tote1 c3-3) (tote-at tote1 c30-30))");
}

#[test]
#[ignore = "long"]
fn two_plates_for_one_nest_need_no_search() {
    is_refuted_at_once(Team::up(lab(6)), "(and (on plate1 out1) (on plate2 out1))");
}

#[test]
#[ignore = "long"]
fn a_search_in_a_large_world_keeps_its_limit() {
    let mut team = large_hall();
    team.submit("slip", "(and (tote-at tote1 c3-3) (or (tote-at tote1 c30-30) (tote-at tote1 c9-9)))");
    team.until(|team| team.mission("slip").outcome.is_some());
    assert!(team.reason("slip").contains("no plan was found within the time limit"));
    // Each call for bids after the limit still reads the clock.
    assert!(team.effort < Duration::from_millis(500));
}
