//! Missions that need a planner, while the other robots drive on.

use std::collections::BTreeSet;

use lamma_protocol::record::Applied;
use lamma_testbed::{Conduct, Execution};

use crate::map::{Lane, Map, grid, handling, lane, movement, names, of_action, wrap};
use crate::operator::{Team, strings};
use crate::pddl::{action, numbered};

/// Runs until a mission is done. Errands follow each other, so there is always one that a round would stop.
#[track_caller]
fn among_errands(mut map: Map, wanted: &str, prepare: impl FnOnce(&mut Team)) -> Team {
    let ends = [map.places.len() - 1, 0].map(|at| format!("(tote-at spare {})", map.places[at]));
    map.objects += " spare - tote";
    map.facts.push(ends[1].clone());
    let mut team = map.up();
    prepare(&mut team);
    let missions = team.at_once([wanted.to_owned()].into_iter().chain(ends.into_iter().cycle().take(200)));
    team.done(&missions[..1]);
    team.assert_no_round();
    team
}

fn grid_with(totes: usize, facts: &str) -> Map {
    Map { facts: vec![facts.into()], ..Map::new(grid(), 5, totes) }
}

/// The steps of all robots from the first with t0 to the last.
fn while_carried(team: &Team) -> Vec<&Applied> {
    let mut steps = Vec::from_iter(team.applied().skip_while(|step| !names(step, "t0")));
    steps.truncate(steps.iter().rposition(|step| names(step, "t0")).unwrap() + 1);
    steps
}

fn is_carried_through(team: &Team, place: &str) -> bool {
    let steps = while_carried(team);
    steps.iter().any(|step| step.robot == steps[0].robot && names(step, place))
}

fn deliveries(team: &Team) -> Vec<String> {
    of_action(team, "put-down")
        .iter()
        .filter(|step| !names(step, "spare"))
        .map(|step| step.args.join(" "))
        .collect()
}

/// Its bids do not know that the rule wants the tote wrapped first.
#[test]
#[ignore = "long"]
fn a_rule_that_asks_for_a_further_step_before() {
    let mut map = Map::new(grid(), 5, 1);
    map.actions += &wrap(3);
    map.facts.push("(wrapper p0-3)".into());
    let goal = map.goals[0].clone();
    let team =
        among_errands(map, &goal, |team| team.add_rule(&format!("(sometime-before {goal} (wrapped t0))")));
    assert!(!of_action(&team, "wrap").is_empty());
}

#[test]
#[ignore = "long"]
fn a_mission_with_a_prohibition_of_its_own() {
    let team =
        among_errands(grid_with(1, "(tote-at t0 p0-2)"), "Bring t0 to p6-2 without driving to p4-2", |_| {});
    assert!(!is_carried_through(&team, "p4-2"));
}

#[test]
#[ignore = "long"]
fn a_mission_with_an_order_and_a_prohibition() {
    let map = grid_with(2, "(tote-at t0 p0-2) (tote-at t1 p6-0)");
    let team = among_errands(map, "Bring t0 to p6-2, then bring t1 to p6-1. Do not drive to p4-2", |_| {});
    assert!(!is_carried_through(&team, "p4-2"));
    assert_eq!(deliveries(&team), ["t0 p6-2", "t1 p6-1"]);
}

#[test]
#[ignore = "long"]
fn an_invariant_of_a_mission_binds_the_other_robots_too() {
    let map = grid_with(1, "(tote-at t0 p0-2)");
    let team = among_errands(map, "Bring t0 to p6-2 and keep `(free p3-3)` true at all times", |_| {});
    assert!(!while_carried(&team).iter().any(|step| names(step, "p3-3")));
}

#[test]
#[ignore = "long"]
fn a_constraint_that_asks_for_a_further_step_afterwards() {
    let mut map = Map::new(grid(), 5, 2);
    let (goal, further) = (map.goals[0].clone(), format!("t1 {}", map.trips[1].1));
    map.constraint = Some(format!("(sometime-after {goal} (tote-at {further}))"));
    assert!(deliveries(&among_errands(map, &goal, |_| {})).contains(&further));
}

#[test]
#[ignore = "long"]
fn work_that_moves_its_robot() {
    let mut map = grid_with(1, "(on-cart t0 p0-2)");
    map.actions += &movement("push", "?t - tote", 2)
        .needs("(lane ?a ?b)")
        .takes("(on-cart ?t ?a)")
        .gives("(on-cart ?t ?b)");
    among_errands(map, "(on-cart t0 p4-2)", |_| {});
}

#[test]
#[ignore = "long"]
fn a_step_of_three_moving_robots() {
    let mut map = Map::new(grid(), 5, 1);
    map.actions += &action("wrap", "?r ?s ?u - carrier ?t - tote ?a ?b ?c - place", 3)
        .needs("(posts ?a ?b ?c)")
        .keeps("(robot-at ?r ?a) (robot-at ?s ?b) (robot-at ?u ?c)")
        .gives("(wrapped ?t)");
    map.facts.push("(posts p2-2 p3-2 p4-2)".into());
    among_errands(map, "(wrapped t0)", |_| {});
}

#[test]
#[ignore = "long"]
fn a_fact_that_has_to_be_looked_for() {
    let mut map = Map::new(grid(), 5, 1);
    map.actions += &handling("inspect", 1).needs("(tote-at ?t ?p)").gives("(on-cart ?t ?p)");
    map.actions += &handling("wrap", 3).needs("(tote-at ?t ?p) (sound ?t)").gives("(wrapped ?t)");
    map.facts.push("(sound t0)".into());
    map.settings = "[hidden.sound]\nassume = true\nseen_when = \"(on-cart ?t ?p)\"";
    let team = among_errands(map, "(wrapped t0)", |_| {});
    let actions = team.applied().filter(|step| names(step, "t0")).map(|step| &step.action);
    assert_eq!(Vec::from_iter(actions), ["inspect", "wrap"]);
}

#[test]
#[ignore = "long"]
fn errands_go_on_while_a_mission_waits_for_a_timed_literal() {
    let mut map = grid_with(1, "(tote-at t0 p0-2) (at 300 (wrapper p6-2)) (at 9000 (not (wrapper p6-2)))");
    map.actions += &wrap(3);
    let team = among_errands(map, "(wrapped t0)", |_| {});
    assert!(matches!(of_action(&team, "wrap")[..], [only] if only.start >= 300.0));
    assert!(of_action(&team, "put-down").iter().filter(|step| step.end < 300.0).count() > 10);
}

#[test]
#[ignore = "long"]
fn a_mission_alone_waits_for_a_timed_literal() {
    let mut map = Map::new(grid(), 3, 2);
    map.actions += &wrap(3);
    map.facts.push("(at 400 (wrapper p6-2)) (at 405 (not (wrapper p6-2)))".into());
    let mut team = map.up();
    let missions = team.at_once(strings(&[
        "(wrapped t0)",
        &format!("(and (wrapped t0) {})", map.goals[0]),
        &map.goals[1],
    ]));
    team.done(&missions);
    assert_eq!(Vec::from_iter(of_action(&team, "wrap").iter().map(|step| step.start)), [400.001]);
    team.assert_no_round();
}

#[test]
#[ignore = "long"]
fn of_two_missions_that_wait_the_one_that_is_due_first_goes_first() {
    let mut map = Map::new(grid(), 3, 2);
    map.actions +=
        &handling("wrap", 3).needs("(wrapper ?p)").keeps("(carries ?r ?t) (sound ?t)").gives("(wrapped ?t)");
    map.facts.push("(wrapper p6-2) (at 400 (sound t0)) (at 420 (not (sound t0))) (at 900 (sound t1))".into());
    let mut team = map.up();
    let missions = team.at_once(numbered(0..2, "(wrapped t#)"));
    team.done(&missions);
}

fn wrap_while_held(lanes: Vec<Lane>, robots: usize, wrapper: &str) {
    let mut map = Map::new(lanes, robots, 1);
    map.actions +=
        "(:durative-action hold :parameters (?r - carrier ?t - tote ?p - place) :duration (= ?duration 5)
        :condition (and (over all (robot-at ?r ?p)) (over all (on-cart ?t ?p)))
        :effect (and (at start (sound ?t)) (at end (not (sound ?t)))))";
    map.actions += &handling("wrap", 3).needs("(wrapper ?p)").keeps("(sound ?t)").gives("(wrapped ?t)");
    map.facts = vec![format!("(on-cart t0 p0-2) (wrapper {wrapper})")];
    among_errands(map, "(wrapped t0)", |_| {});
}

#[test]
#[ignore = "long"]
fn steps_that_have_to_overlap() {
    wrap_while_held(grid(), 3, "p1-2");
}

#[test]
#[ignore = "long"]
fn a_robots_own_steps_that_have_to_overlap() {
    wrap_while_held(vec![lane("p0-2", "p1-2")], 1, "p0-2");
}

#[test]
#[ignore = "long"]
fn a_move_that_keeps_failing() {
    let map = Map { execution: Execution::Robots, ..grid_with(1, "(tote-at t0 p0-2)") };
    among_errands(map, "(tote-at t0 p6-2)", |team| {
        team.set_fault_where(Conduct::Fails, |step| step.args == ["p3-2", "p4-2"])
    });
}

#[test]
#[ignore = "long"]
fn a_mission_of_many_parts_that_has_the_team_to_itself() {
    let map = Map::new(grid(), 5, 10);
    let mut team = map.up();
    team.submit("all", &format!("(and {})", map.goals.concat()));
    team.done(&["all"]);
    assert_eq!(BTreeSet::from_iter(of_action(&team, "put-down").iter().map(|step| &step.robot)).len(), 5);
    team.assert_no_round();
}

#[test]
#[ignore = "long"]
fn all_robots_are_at_their_places_at_once() {
    let goal = format!("(and {})", numbered(0..5, "(robot-at r# p3-#)").concat());
    among_errands(Map::new(grid(), 5, 0), &goal, |_| {});
}
