//! One mission holds up no other.

use std::collections::BTreeMap;

use lamma_standing::State;
use lamma_testbed::Conduct::Hangs;
use lamma_testbed::Setup;
use lamma_testbed::worlds::{assay, lab};

use crate::layouts::care_home;
use crate::operator::Team;

#[track_caller]
fn in_household(hung: &str, stuck: &str, other: &str) {
    // Before the step is overdue, and after.
    for delay_ms in [0, 3_000] {
        let mut team = Team::up(Setup::of_household("FloorPlan6", &["robot1", "robot2", "robot3"]));
        team.set_fault(hung, Hangs);
        team.submit("stuck", stuck);
        team.hangs_within(20);
        team.wait(delay_ms);
        team.submit("other", other);
        team.done_within(20, &["other"]);
        team.until(|team| team.reason("stuck").contains("overdue"));
        team.repair();
        team.done_within(20, &["stuck"]);
    }
}

/// Only the second mission needs the microwave.
#[test]
#[ignore = "long"]
fn a_mission_that_waits_for_a_hung_step_gives_its_robot_up() {
    let mut team = Team::up(Setup::of_household("FloorPlan6", &["robot1", "robot2"]));
    team.set_fault("SwitchOn Microwave_1", Hangs);
    team.submit("potato", "Heat the potato in the microwave");
    team.hangs_within(20);
    team.submit("again", "Open the microwave");
    team.submit("sponge", "Throw away the sponge");
    team.done_within(20, &["sponge"]);
    team.repair();
    team.done_within(30, &["potato", "again"]);
}

#[test]
#[ignore = "long"]
fn a_hung_microwave_stops_no_mission_with_other_prohibitions() {
    in_household("SwitchOn", "Heat the potato in the microwave", "Switch off the light");
}

/// Sliced bread would be cooked by the microwave's step, if it lay in there.
#[test]
#[ignore = "long"]
fn a_hung_microwave_stops_no_work_on_what_is_not_in_it() {
    in_household("SwitchOn", "Heat the potato in the microwave", "Slice the bread");
}

#[test]
#[ignore = "long"]
fn a_hung_fridge_stops_no_mission_that_does_not_need_it() {
    in_household("OpenObject Fridge_1", "Put the tomato in the fridge", "Throw away the sponge");
}

#[test]
#[ignore = "long"]
fn calls_for_any_robot_do_not_wait_for_each_other() {
    let mut team = care_home();
    team.set_fault("open-door kitchendoor", Hangs);
    team.submit("first", "Send a robot to the kitchen");
    team.hangs_within(30);
    team.submit("second", "Send a robot to the reception");
    team.done_within(40, &["second"]);
    team.repair();
    team.done_within(40, &["first"]);
}

#[test]
#[ignore = "long"]
fn the_spare_of_a_hung_machine_is_used() {
    for seed in 0..2 {
        let mut team = Team::up(Setup { seed, ..lab(8) });
        team.submit("plate1", &assay(1));
        team.done(&["plate1"]);
        let rotor = team.steps.iter().find(|step| step.has("spin")).unwrap().args[1].clone();
        team.set_fault(&format!("spin {rotor}"), Hangs);
        for plate in 2..=8 {
            team.submit(&format!("plate{plate}"), &assay(plate));
        }
        team.within(300, |team| {
            team.missions()
                .all(|it| it.state == State::Done || team.hung().any(|step| step.has(&it.submission.id)))
        });
        assert_eq!(team.hung().count(), 1);
    }
}

/// The time for the executor's steps if each begins as soon as its robot and its objects are free.
fn makespan(team: &Team) -> f64 {
    let mut free_at = BTreeMap::new();
    for step in &team.steps {
        let used = Vec::from_iter(step.args.iter().chain([&step.robot]).filter(|it| *it != "equipment"));
        let start = used.iter().filter_map(|it| free_at.get(it).copied()).fold(0.0, f64::max);
        free_at.extend(used.into_iter().map(|it| (it, start + step.duration)));
    }
    free_at.into_values().fold(0.0, f64::max)
}

#[test]
#[ignore = "long"]
fn orders_overlap_without_a_map() {
    /// Of `lamma solve`, for all six plates as one goal.
    const MAKESPAN: f64 = 104.0;
    for gap_ms in [0, 500] {
        let mut team = Team::up(Setup { unit_us: 200_000, ..lab(6) });
        for plate in 1..=6 {
            team.submit(&format!("plate{plate}"), &assay(plate));
            team.wait(gap_ms);
        }
        team.within(200, |team| team.missions().all(|it| it.state == State::Done));
        println!("makespan {} with {} steps", makespan(&team), team.steps.len());
        assert!(makespan(&team) <= 1.25 * MAKESPAN);
    }
}
