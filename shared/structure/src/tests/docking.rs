//! Which actions are docking, and which steps surround a refill.

use lamma_planner::GroundAct;

use super::*;

const DOMAIN: &str = "(define (domain d) (:requirements :typing :numeric-fluents :negative-preconditions) (:types robot place)
  (:predicates (at ?r - robot ?p - place) (lane ?a ?b - place) (socket ?p - place) (docked ?r - robot) (live ?p - place)
    (seen ?p - place))
  (:functions (charge ?r - robot))
  (:action drive :parameters (?r - robot ?a ?b - place)
    :precondition (and (at ?r ?a) (lane ?a ?b) (not (docked ?r)) (>= (charge ?r) 5))
    :effect (and (not (at ?r ?a)) (at ?r ?b) (decrease (charge ?r) 5)))
  (:action dock :parameters (?r - robot ?p - place) :precondition (and (at ?r ?p) (socket ?p)) :effect (docked ?r))
  (:action switch-on :parameters (?r - robot ?p - place) :precondition (and (at ?r ?p) (docked ?r)) :effect (live ?p))
  (:action recharge :parameters (?r - robot ?p - place) :precondition (and (at ?r ?p) (socket ?p) (live ?p))
    :effect (assign (charge ?r) 100))
  (:action switch-off :parameters (?r - robot ?p - place) :precondition (and (at ?r ?p) (docked ?r)) :effect (not (live ?p)))
  (:action undock :parameters (?r - robot ?p - place) :precondition (and (at ?r ?p) (not (live ?p))) :effect (not (docked ?r)))
  (:action look :parameters (?r - robot ?p - place) :precondition (at ?r ?p) :effect (seen ?p)))";
const PROBLEM: &str = "(define (problem p) (:domain d) (:objects r1 - robot a b - place)
  (:init (lane a b) (lane b a) (socket a) (at r1 b) (= (charge r1) 50)) (:goal (seen a)))";

fn world(domain: &str) -> lamma_world::World {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in [("domain.pddl", domain), ("problem.pddl", PROBLEM)] {
        std::fs::write(folder.path().join(name), text).unwrap();
    }
    lamma_world::World::load(folder.path()).unwrap()
}

#[test]
fn a_refill_is_surrounded_by_the_steps_that_prepare_it_and_undo_that() {
    let world = world(DOMAIN);
    let map = structure_of(&world).unwrap().map;
    let Dock { before, after, .. } = &map.graphs[0].battery.as_ref().unwrap().refills[0].dock;
    let names = |acts: &[GroundAct]| Vec::from_iter(acts.iter().map(|act| act.action.to_string())).join(" ");
    assert_eq!([names(before), names(after)], ["dock switch-on", "switch-off undock"]);
    assert_eq!(analyse(&world, |world| gaps(world, false)), []);
}

#[test]
fn what_other_work_depends_on_is_no_docking_and_leaves_a_gap() {
    let world =
        world(&DOMAIN.replace(":precondition (at ?r ?p)", ":precondition (and (at ?r ?p) (live ?p))"));
    assert!(structure_of(&world).into_iter().all(|it| it.map.roles.docking.actions.is_empty()));
    assert_eq!(analyse(&world, |world| gaps(world, false)).len(), 1);
}
