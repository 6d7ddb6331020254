//! Work that is done again, stays and patrols.

use lamma_robot::executor::wire::FromExecutor;
use lamma_standing::{Objective, Request, RobotState, State, Stay, Submission};
use lamma_testbed::worlds::ColdStore;
use lamma_testbed::{Conduct, Setup};

use crate::layouts::care_home;
use crate::operator::Team;

/// One robot in a hall, from which a gate leads to a yard with a meter.
pub fn watch() -> Team {
    let problem =
        "(define (problem night) (:domain watch) (:objects r1 - robot hall gate yard - place gas - meter)
        (:init (at r1 hall) (free gate) (free yard) (hangs gas yard)
          (way hall gate) (way gate hall) (way gate yard) (way yard gate)))";
    let settings = "agent_types = ['robot']\non_lost = 'be-lost'";
    Team::up(Setup::of_texts(include_str!("../../domains/watch.pddl"), problem, settings))
}

fn again(team: &mut Team, id: &str, instruction: &str) {
    let mut submission = Submission::new(id, Objective::Instruction(instruction.into()));
    submission.again = true;
    team.request(Request::Submit(submission));
}

fn stay(team: &mut Team, goal: &str) {
    let mut submission = Submission::new("stay", Objective::Goal(goal.into()));
    submission.stay_ms = Some(Stay::For(2_000));
    team.request(Request::Submit(submission));
}

#[test]
#[ignore = "long"]
fn bread_is_still_sliced_after_a_cancelled_order_to_slice_it_again() {
    let mut team = Team::up(Setup::of_household("FloorPlan6", &["robot1"]));
    team.submit("first", "Slice the bread");
    team.done(&["first"]);
    team.set_fault("SliceObject", Conduct::Fails);
    again(&mut team, "second", "Slice the bread");
    team.until(|team| team.taken("SliceObject").len() == 2);
    team.cancel("second");
    team.until(|team| team.is("second", State::Cancelled));
    team.submit("third", "Slice the bread");
    team.until(|team| team.is("third", State::NeedsClarification));
}

#[test]
fn work_is_remembered_after_its_repetition_has_failed_across_a_restart() {
    let mut team = watch();
    team.observe(&["(inspected gas)"]);
    team.set_fault("inspect", Conduct::Fails);
    again(&mut team, "second", "Inspect the gas");
    team.until(|team| !team.taken("inspect").is_empty());
    team.restart_coordinator();
    team.until(|team| team.is("second", State::Failed));
    team.request(Request::Join { robot: "r1".into() });
    team.submit("third", "(inspected gas)");
    team.done_within(0, &["third"]);
}

#[test]
fn a_fact_that_anyone_has_denied_is_not_restored() {
    const DENIAL: &str = "(not  (Inspected Gas))";
    for is_by_executor in [false, true] {
        let mut team = watch();
        team.observe(&["(inspected gas)"]);
        team.set_fault("hall", Conduct::Hangs);
        again(&mut team, "second", "Inspect the gas");
        team.hangs_within(2);
        if is_by_executor {
            team.report("r1", FromExecutor::Observe { observations: vec![DENIAL.into()] });
        } else {
            team.observe(&[DENIAL]);
        }
        team.wait(100);
        team.cancel("second");
        team.wait(100);
        team.repair();
        team.until(|team| team.is("second", State::Cancelled));
        team.submit("third", "Inspect the gas");
        team.done(&["third"]);
        assert_eq!(team.taken("inspect").len(), 1);
    }
}

#[test]
fn a_restored_fact_does_not_pass_for_the_work_of_the_next_repetition() {
    let mut team = watch();
    team.observe(&["(inspected gas)"]);
    team.set_fault("hall", Conduct::Hangs);
    for id in ["second", "third"] {
        again(&mut team, id, "Inspect the gas");
    }
    team.hangs_within(2);
    team.cancel("second");
    team.wait(100);
    team.repair();
    team.done(&["third"]);
    assert_eq!(team.taken("inspect").len(), 1);
}

fn staying_in_manual_mode() -> Team {
    let mut team = watch();
    stay(&mut team, "(at r1 yard)");
    team.until(|team| team.status().robots[0].state == RobotState::Staying);
    team.report("r1", FromExecutor::Available { ok: false, reason: Some("manual mode".into()) });
    team.wait(200);
    team
}

#[test]
fn a_stay_fails_if_its_robot_was_away_for_a_while() {
    let mut team = staying_in_manual_mode();
    team.observe(&["(not (at r1 yard))"]);
    team.wait(1_000);
    team.observe(&["(at r1 yard)"]);
    team.report("r1", FromExecutor::Available { ok: true, reason: None });
    team.wait(3_000);
    assert!(team.is("stay", State::Failed) && team.reason("stay").starts_with("r1 did not stay"));
}

#[test]
fn a_stay_is_not_done_while_its_robot_is_in_manual_mode() {
    let mut team = staying_in_manual_mode();
    team.wait(2_000);
    assert!(team.is("stay", State::Running) && team.reason("stay").ends_with("manual mode"));
    team.report("r1", FromExecutor::Available { ok: true, reason: None });
    team.done_within(0, &["stay"]);
}

#[test]
fn a_stay_fails_if_its_robot_does_not_come_back_to_confirm_it() {
    let mut team = staying_in_manual_mode();
    team.wait(60_000);
    team.until(|team| team.is("stay", State::Failed));
    assert!(team.reason("stay").contains("has not confirmed"));
}

#[test]
#[ignore = "long"]
fn no_robot_stays_for_the_work_of_a_door() {
    let mut team = care_home();
    stay(&mut team, "(open chapeldoor)");
    team.until(|team| team.mission("stay").outcome.is_some());
    assert!(team.is("stay", State::Failed) && team.reason("stay").contains("no robot can be told to stay"));
}

#[test]
fn a_patrol_is_running_also_between_its_turns() {
    let mut team = watch();
    team.submit("patrol", "Patrol the yard and the hall");
    team.within(2, |team| team.is("patrol", State::Running));
    team.until(|team| {
        assert!(team.is("patrol", State::Running));
        team.mission("patrol").turns == Some(3)
    });
}

#[test]
fn a_patrol_outlasts_a_failed_turn() {
    let mut team = watch();
    team.set_fault("yard", Conduct::Fails);
    team.submit("patrol", "Patrol the yard and the hall");
    team.until(|team| team.is("patrol/1", State::Failed));
    team.restart_coordinator();
    team.wait(1_000);
    assert!(team.is("patrol", State::Blocked) && team.reason("patrol").contains("patrol/1 has failed"));
    team.repair();
    team.until(|team| team.mission("patrol").turns == Some(2));
}

#[test]
#[ignore = "long"]
fn one_robot_patrols_whatever_its_place_is_called() {
    let shuttles = &[("a2", 0), ("e2", 0)];
    let mut team =
        Team::up(ColdStore { shuttles, pallets: &["f5"], turn_energy: 0, has_idle_rule: false }.setup());
    team.submit("patrol", "Patrol a5 and c5");
    team.until(|team| team.mission("patrol").turns == Some(2));
    assert_eq!(team.mission("patrol").robots.len(), 1);
    assert!(team.taken("a5").len() >= 3 && team.taken("c5").len() >= 3);
}
