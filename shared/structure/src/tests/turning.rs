//! Which states of a robot are postures, and which turns lead to them.

use lamma_pddl::ast::{Action, Init};
use lamma_pddl::{Source, parse_domain, parse_ground_atom};
use lamma_planner::GroundCondition;

use super::*;

fn actions(text: &str) -> Vec<Action> {
    parse_domain(&Source::new("d", format!("(define (domain d) {text})"))).unwrap().value.actions
}

/// The pattern, with these actions in place of those of their names.
fn turning_with(text: &str) -> lamma_world::World {
    let mut world = load("turning");
    for action in actions(text) {
        let name = action.name.clone();
        *world.task.domain.actions.iter_mut().find(|own| own.name == name).unwrap() = action;
    }
    world
}

fn postures(world: &lamma_world::World) -> Vec<String> {
    let structure = structure_of(world).into_iter();
    structure.flat_map(|it| it.map.roles.postures.symbols.into_keys()).map(|it| it.to_string()).collect()
}

/// The turns of r1, which faces east, until one of these facts holds.
fn turns_until(world: &lamma_world::World, facts: &[&str]) -> Option<usize> {
    let literal = |fact: &&str| {
        GroundCondition::Literal(Literal { atom: parse_ground_atom(fact).unwrap(), holds: true })
    };
    let condition = GroundCondition::Or(facts.iter().map(literal).collect());
    analyse(world, |world| {
        let map = Structure::at_start(world).unwrap().map;
        map.turns_for(&map.graphs[0], &Name::new("r1"), &condition, world.state).map(|turns| turns.len())
    })
}

#[test]
fn a_move_has_a_turn_from_each_heading() {
    assert_eq!(postures(&load("turning")), ["faces"]);
    let map = map("turning");
    let mut times = Vec::from_iter(edge(&map, "a1", "a2").turns.iter().flatten().map(|turn| turn.duration));
    times.sort();
    assert_eq!(times, [0, 1_001, 1_001, 2_002]);
}

#[test]
fn a_robot_turns_only_if_no_alternative_holds() {
    let world = load("turning");
    assert_eq!(turns_until(&world, &["(faces r1 west)", "(empty r1)"]), Some(0));
    assert_eq!(turns_until(&world, &["(faces r1 west)", "(carries r1 tote1)"]), Some(2));
}

/// The pattern with a further action for turning, which has these parameters and needs, and takes no time.
fn with_turn(mut world: lamma_world::World, parameters: &str, need: &str) -> lamma_world::World {
    world.task.domain.actions.extend(actions(&format!(
        "(:action spin :parameters (?r - robot ?g ?h - heading {parameters})
           :precondition (and (faces ?r ?g) (beside ?g ?h) {need})
           :effect (and (not (faces ?r ?g)) (faces ?r ?h)))"
    )));
    world.task.agents.iter_mut().for_each(|agent| agent.actions.extend([Name::new("spin")]));
    world
}

const TURN_IF_EMPTY: &str = "(:action turn :parameters (?r - robot ?g ?h - heading)
    :precondition (and (faces ?r ?g) (beside ?g ?h) (empty ?r))
    :effect (and (not (faces ?r ?g)) (faces ?r ?h)))";

#[test]
fn a_route_does_not_rely_on_a_turn_whose_need_may_fail() {
    let map = structure_of(&with_turn(load("turning"), "", "(empty ?r)")).unwrap().map;
    let slowest = edge(&map, "a1", "a2").turns.iter().flatten().map(|turn| turn.duration).max();
    assert_eq!(slowest, Some(2_002));
}

#[test]
fn a_heading_is_no_posture_unless_robots_can_turn_with_and_without_a_load() {
    assert_eq!(postures(&turning_with(TURN_IF_EMPTY)), [""; 0]);
    let mut world = with_turn(turning_with(TURN_IF_EMPTY), "?t - tote", "(carries ?r ?t)");
    assert_eq!(postures(&world), ["faces"]);
    assert_eq!(turns_until(&world, &["(faces r1 north)"]), Some(1));
    world.task.init.retain(|it| *it != Init::Fact(parse_ground_atom("(empty r1)").unwrap()));
    assert_eq!(turns_until(&world, &["(faces r1 north)"]), None);
}

#[test]
fn a_quantified_condition_binds_the_places_of_a_move() {
    let world = turning_with(
        "(:action drive :parameters (?r - robot ?from ?to - place)
           :precondition (and (robot-at ?r ?from) (exists (?h - heading) (and (faces ?r ?h) (lane ?from ?to ?h))))
           :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to)))",
    );
    let acts = analyse(&world, |world| {
        let action = world.action(&Name::new("drive")).unwrap();
        let join = Join { world, action, state: None, positions: &Default::default(), most: 100 };
        join.acts_of(&Name::new("r1")).map(|acts| acts.len())
    });
    assert_eq!(acts, Some(14));
}

#[test]
fn a_change_that_needs_another_robot_is_no_turn() {
    let world = turning_with(
        "(:action turn :parameters (?r ?other - robot ?p - place ?g ?h - heading)
           :precondition (and (faces ?r ?g) (robot-at ?r ?p) (robot-at ?other ?p))
           :effect (and (not (faces ?r ?g)) (faces ?r ?h)))",
    );
    assert_eq!(postures(&world), [""; 0]);
}

#[test]
fn what_moves_use_up_and_only_some_places_restore_is_no_posture() {
    let world = turning_with(
        "(:action drive :parameters (?r - robot ?from ?to - place ?g ?h - heading)
           :precondition (and (robot-at ?r ?from) (free ?to) (faces ?r ?g) (lane ?from ?to ?h) (beside ?g ?h)
                              (not (lane a1 b1 ?g)))
           :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to) (not (free ?to)) (free ?from)
                        (not (faces ?r ?g)) (faces ?r ?h)))
         (:action turn :parameters (?r - robot ?p - place ?g ?h - heading)
           :precondition (and (faces ?r ?g) (robot-at ?r ?p) (lane ?p a1 ?h))
           :effect (and (not (faces ?r ?g)) (faces ?r ?h)))",
    );
    assert_eq!(postures(&world), [""; 0]);
}
