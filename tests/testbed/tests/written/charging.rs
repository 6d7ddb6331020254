//! Charging as real robots do it: they dock, use charge while they stand, and stop short of full. The operator hears of trouble.

use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_robot::executor::wire::FromExecutor;
use lamma_standing::{AlarmCause, EventKind, Request, RobotState, State};
use lamma_testbed::{Conduct, Setup};

use crate::operator::Team;

const DOMAIN: &str = "(define (domain floor) (:requirements :typing :numeric-fluents) (:types robot box place)
  (:predicates (robot-at ?r - robot ?p - place) (box-at ?b - box ?p - place) (holds ?r - robot ?b - box) (empty ?r - robot)
    (lane ?a ?b - place) (free ?p - place) (charger ?p - place) (docked ?r - robot) (undocked ?r - robot))
  (:functions (battery ?r - robot))
  (:action drive :parameters (?r - robot ?a ?b - place)
    :precondition (and (robot-at ?r ?a) (lane ?a ?b) (free ?b) (undocked ?r) (>= (battery ?r) 4))
    :effect (and (not (robot-at ?r ?a)) (robot-at ?r ?b) (free ?a) (not (free ?b)) (decrease (battery ?r) 4)))
  (:action recharge :parameters (?r - robot ?p - place) :precondition (and (robot-at ?r ?p) (charger ?p))
    :effect (assign (battery ?r) 100))
  (:action load :parameters (?r - robot ?b - box ?p - place) :precondition (and (robot-at ?r ?p) (box-at ?b ?p) (empty ?r))
    :effect (and (not (box-at ?b ?p)) (not (empty ?r)) (holds ?r ?b)))
  (:action unload :parameters (?r - robot ?b - box ?p - place) :precondition (and (robot-at ?r ?p) (holds ?r ?b))
    :effect (and (box-at ?b ?p) (empty ?r) (not (holds ?r ?b)))))";

type Edit = (&'static str, &'static str);

const STARTS: &str = "(and (robot-at ?r ?p) (charger ?p))";
const DOCKING: [Edit; 2] = [
    (STARTS, "(and (robot-at ?r ?p) (charger ?p) (docked ?r))"),
    (
        "(:action load",
        "(:action dock :parameters (?r - robot ?p - place) :precondition (and (robot-at ?r ?p) (charger ?p) (undocked ?r))
           :effect (and (docked ?r) (not (undocked ?r))))
         (:action undock :parameters (?r - robot) :precondition (docked ?r) :effect (and (undocked ?r) (not (docked ?r))))
         (:action load",
    ),
];

/// A ring p1 to p6 with four rooms. The box lies in the store.
fn floor(edits: &[Edit], chargers: &[&str], robots: &[(&str, u32)]) -> Team {
    let domain = edits.iter().fold(DOMAIN.to_owned(), |domain, (old, new)| domain.replacen(old, new, 1));
    let places = ["p1", "p2", "p3", "p4", "p5", "p6", "store", "west", "bay", "east"];
    let lanes = (0..6).map(|n| (n, (n + 1) % 6)).chain([(0, 6), (1, 7), (3, 8), (4, 9)]);
    let lanes = lanes.map(|(a, b)| format!("(lane {0} {1}) (lane {1} {0})", places[a], places[b]));
    let free = places.iter().filter(|place| robots.iter().all(|(taken, _)| taken != *place));
    let own = (1..).zip(robots).map(|(n, (place, level))| {
        format!("(robot-at r{n} {place}) (empty r{n}) (undocked r{n}) (= (battery r{n}) {level})")
    });
    let facts = lanes.chain(own).chain(free.map(|place| format!("(free {place})")));
    let facts = Vec::from_iter(facts.chain(chargers.iter().map(|place| format!("(charger {place})"))));
    let problem = format!(
        "(define (problem p) (:domain floor) (:objects {} - robot box1 - box {} - place) (:init (box-at box1 store) {}))",
        Vec::from_iter((1..=robots.len()).map(|n| format!("r{n}"))).join(" "),
        places.join(" "),
        facts.join(" "),
    );
    Team::up(Setup::of_texts(&domain, &problem, ""))
}

fn level(state: &WorldState, robot: &str) -> f64 {
    state.values[&GroundAtom::new("battery", [robot])]
}

fn report(team: &mut Team, robot: &str, level: f64) {
    team.report(
        robot,
        FromExecutor::Observe { observations: vec![format!("(= (battery {robot}) {level})")] },
    );
}

fn carry_to_and_fro(team: &mut Team) {
    for (number, place) in ["bay", "store"].repeat(4).into_iter().enumerate() {
        let id = format!("order{number}");
        team.submit(&id, &format!("(box-at box1 {place})"));
        team.done(&[id]);
    }
}

fn alarms(team: &mut Team) -> Vec<(AlarmCause, String)> {
    team.status().alarms.into_iter().map(|alarm| (alarm.cause, alarm.subject)).collect()
}

/// The subject of each alarm's event, and whether it raises the alarm.
fn alarm_events(team: &mut Team) -> Vec<(String, bool)> {
    let events = team.request(Request::Events { after: None }).events.into_iter();
    let told = events.filter_map(|event| match event.kind {
        EventKind::Alarm { alarm, active, .. } => Some((alarm.subject, active)),
        _ => None,
    });
    told.collect()
}

#[test]
fn a_robot_that_has_to_dock_keeps_its_reserve() {
    let mut team = floor(&DOCKING, &["west"], &[("p1", 100)]);
    carry_to_and_fro(&mut team);
    assert!(team.taken("dock").len() > 1);
    team.assert_no_round();
}

#[test]
fn a_robot_that_starts_on_its_dock_undocks_for_its_first_job() {
    let mut team = floor(&DOCKING, &["west"], &[("west", 100)]);
    team.observe(&["(docked r1)", "(not (undocked r1))"]);
    team.submit("order", "(box-at box1 bay)");
    team.done(&["order"]);
    assert!(team.steps[0].has("undock"));
}

#[test]
fn a_charger_without_a_limit_runs_only_for_as_long_as_is_of_use() {
    let adds = ("(assign (battery ?r) 100)", "(increase (battery ?r) 30)");
    let mut team = floor(&[adds], &["west"], &[("west", 10), ("east", 100)]);
    team.submit("trip", "(robot-at r1 bay)");
    team.done(&["trip"]);
    assert!((1..=10).contains(&team.taken("recharge").len()));
}

#[test]
fn a_robot_that_charges_only_when_empty_sets_its_load_down_first() {
    let mut team =
        floor(&[(STARTS, "(and (robot-at ?r ?p) (charger ?p) (empty ?r))")], &["west"], &[("p1", 100)]);
    carry_to_and_fro(&mut team);
}

#[test]
fn idle_robots_share_one_charger_through_several_battery_lives() {
    for edits in [&[][..], &DOCKING] {
        let mut team = floor(edits, &["west"], &[("bay", 60), ("store", 50), ("west", 100)]);
        for _ in 0..150 {
            team.wait(500);
            for robot in ["r1", "r2", "r3"] {
                let left = level(team.state(), robot) - 2.0;
                assert!(left > 0.0, "{robot} is flat");
                if team.steps.iter().all(|step| step.robot != robot || step.conduct.is_some()) {
                    report(&mut team, robot, left);
                }
            }
        }
        assert_eq!(alarm_events(&mut team), []);
        team.assert_no_round();
    }
}

#[test]
fn a_battery_that_stops_short_of_full_condemns_no_charger() {
    let mut team = floor(&[], &["west", "east"], &[("p2", 50), ("p5", 14)]);
    team.set_observer(|step, _| {
        Vec::from_iter(step.has("recharge").then(|| format!("(= (battery {}) 99)", step.robot)))
    });
    team.submit("fill", "Recharge r1");
    team.until(|team| team.is("fill", State::Failed));
    assert!(team.reason("fill").contains("takes no more charge"));
    team.wait(65_000);
    assert_eq!((team.taken("r1 recharge").len(), team.taken("r2 recharge").len()), (2, 1));
    assert_eq!(alarm_events(&mut team), []);
}

#[test]
fn a_mission_for_a_full_battery_ends_although_each_recharge_makes_up_for_some_drain() {
    let mut team = floor(&DOCKING, &["west"], &[("p2", 50)]);
    team.set_observer(|step, _| {
        vec![format!("(= (battery r1) {})", if step.has("recharge") { 97 } else { 96 })]
    });
    team.submit("fill", "Recharge r1");
    team.until(|team| team.is("fill", State::Failed));
    assert!(team.reason("fill").contains("takes no more charge") && team.taken("recharge").len() == 2);
}

#[test]
fn a_mission_waits_behind_a_stranded_robot_and_an_alarm_tells_of_it() {
    let mut team = floor(&[], &["west"], &[("p1", 100), ("bay", 100)]);
    team.set_observer(|step, state| {
        let left = level(state, &step.robot) - 4.8;
        Vec::from_iter(step.has("drive").then(|| format!("(= (battery {}) {left:.1})", step.robot)))
    });
    team.observe(&["(= (battery r2) 1)"]);
    team.submit("order", "(box-at box1 bay)");
    team.wait(40_000);
    assert!(team.is("order", State::Blocked) && team.mission("order").outcome.is_some());
    assert!(team.steps.len() <= 8 && team.reason("order").contains("r2 is stranded"));
    assert_eq!(team.status().robots[1].state, RobotState::Stranded);
    team.restart_coordinator();
    team.wait(5_000);
    assert_eq!(alarms(&mut team), [(AlarmCause::Stranded, "r2".into())]);

    team.observe(&["(= (battery r2) 100)"]);
    team.done(&["order"]);
    assert_eq!(alarm_events(&mut team), [("r2".into(), true), ("r2".into(), false)]);
}

#[test]
fn a_dead_charger_is_an_alarm_until_it_works_again() {
    let mut team = floor(&[], &["west", "east"], &[("p2", 36)]);
    team.set_fault("recharge west", Conduct::Fails);
    team.submit("order", "(box-at box1 bay)");
    team.done(&["order"]);
    team.restart_coordinator();
    team.wait(1_000);
    assert_eq!(alarms(&mut team), [(AlarmCause::Charger, "recharge west".into())]);
    assert!(team.status().alarms[0].reason.contains("jammed"));

    team.repair();
    team.set_fault("recharge east", Conduct::Fails);
    carry_to_and_fro(&mut team);
    assert!(alarm_events(&mut team).contains(&("recharge west".into(), false)));
    assert!(!alarms(&mut team).contains(&(AlarmCause::Charger, "recharge west".into())));
}

#[test]
fn a_restart_does_not_reset_the_clock_of_an_overdue_step() {
    let mut team = floor(&[], &["west"], &[("p1", 100)]);
    team.set_fault("load", Conduct::Hangs);
    team.submit("order", "(box-at box1 bay)");
    team.wait(20_000);
    let before = team.status().robots[0].overdue_ms.unwrap();
    team.restart_coordinator();
    team.wait(500);
    assert!(team.status().robots[0].overdue_ms.is_some_and(|after| after >= before + 500));
    let events = team.request(Request::Events { after: None }).events;
    assert_eq!(events.iter().filter(|it| matches!(it.kind, EventKind::Overdue { .. })).count(), 1);
}
