//! What `status` says of missions and robots that wait.

use lamma_standing::{Request, RobotState, RuleText, State};
use lamma_testbed::worlds::ColdStore;
use lamma_testbed::{Conduct, Execution, Setup};

use crate::layouts::{care_home, imported};
use crate::operator::Team;
use crate::routines::watch;

#[test]
fn the_reason_of_a_forbidden_mission_begins_with_the_rule() {
    let mut team = watch();
    let text = RuleText::Constraint("(always (not (at r1 gate)))".into());
    team.request(Request::AddRule { id: "wet".into(), text });
    team.submit("m", "(inspected gas)");
    team.until(|team| team.is("m", State::Blocked));
    assert!(team.reason("m").starts_with("with rule wet in force: "));
}

#[test]
#[ignore = "long"]
fn an_idle_job_is_told_without_a_formula() {
    let mut team = care_home();
    team.observe(&["(= (charge r1) 20)"]);
    team.until(|team| team.status().robots[0].reason.is_some());
    assert_eq!(
        team.status().robots[0].reason.as_deref(),
        Some("following the idle rule: r1 parked, charge at least 30")
    );
}

#[test]
#[ignore = "long"]
fn a_robot_in_a_hung_lift_and_its_mission_name_the_lift() {
    let home = imported(include_str!("layouts/care-home.yaml"), Some(2), 0, Execution::RobotsAndEquipment);
    let mut team = Team::up(Setup { time_limit_ms: 1_000, ..home });
    team.set_fault_where(Conduct::Hangs, |step| {
        step.has("call-lift") && step.args.last().unwrap() != "ground"
    });
    team.order("box", "reception", "terrace");
    team.hangs_within(60);
    team.until(|team| team.reason("box").contains("overdue"));
    for _ in 0..5 {
        team.wait(2_000);
        let carrier = team.status().robots.into_iter().find(|robot| robot.load == ["box"]).unwrap();
        assert!(carrier.state == RobotState::Busy && carrier.reason.is_some(), "{carrier:?}");
        assert_ne!(team.reason("box"), "");
    }
    team.until(|team| team.reason("box").contains("call-lift"));
}

#[test]
#[ignore = "long"]
fn no_suggested_sentence_hoists_a_robot_or_moves_a_lift() {
    let store = ColdStore { shuttles: &[("a2", 0)], pallets: &["f5"], turn_energy: 0, has_idle_rule: false };
    for (mut team, senseless) in
        [(Team::up(store.setup()), &["hoist s1"][..]), (care_home(), &["east", "west"])]
    {
        team.submit("m", "Frobnicate the wombat");
        team.until(|team| team.is("m", State::NeedsClarification));
        let (_, sentences) = team.reason("m").split_once("Sentences that work").unwrap();
        assert!(senseless.iter().all(|words| !sentences.contains(words)), "{sentences}");
    }
}
