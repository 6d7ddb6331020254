use lamma_pddl::ast::TypedName;
use lamma_pddl::{Source, parse_constraint, parse_domain, parse_ground_atom};

use super::*;

const DOMAIN: &str = "(define (domain d) (:requirements :adl :derived-predicates) (:types robot room)
  (:predicates (in ?r - robot ?x - room) (narrow ?x - room) (used ?x - room))
  (:derived (used ?x - room) (exists (?r - robot) (in ?r ?x))))";
const ALONE: &str =
    "(always (forall (?a ?b - robot ?x - room) (imply (and (narrow ?x) (in ?a ?x) (in ?b ?x)) (= ?a ?b))))";

struct World {
    interpreter: Interpreter,
    state: WorldState,
    monitors: Monitors,
}

fn interpreter(robots: usize, rooms: usize) -> Interpreter {
    let domain = parse_domain(&Source::new("d", DOMAIN)).unwrap().value;
    let robots = (0..robots).map(|at| TypedName::new(format!("r{at}"), "robot"));
    let rooms = (0..rooms).map(|at| TypedName::new(format!("x{at}"), "room"));
    Interpreter::new(&domain, &Vec::from_iter(robots.chain(rooms))).unwrap()
}

impl World {
    fn new(robots: usize, rooms: usize, constraint: &str) -> Self {
        let mut world = World {
            interpreter: interpreter(robots, rooms),
            state: WorldState::default(),
            monitors: Monitors::default(),
        };
        let now = Snapshot { interpreter: &world.interpreter, state: &world.state, time: 0.0 };
        assert_eq!(
            world.monitors.add(PROBLEM, &[parse_constraint(constraint).unwrap()], now),
            Ok(Vec::new())
        );
        world
    }

    /// Turns a fact round, and gives what that breaks.
    fn flip(&mut self, fact: &str) -> Vec<String> {
        let fact = parse_ground_atom(fact).unwrap();
        if !self.state.facts.remove(&fact) {
            self.state.facts.insert(fact.clone());
        }
        let now = Snapshot { interpreter: &self.interpreter, state: &self.state, time: 1.0 };
        self.monitors.advance_over(now, &[&fact]).iter().map(ToString::to_string).collect()
    }

    fn with_robots(&mut self, robots: usize) {
        self.interpreter = interpreter(robots, 2);
        self.monitors
            .reread(Snapshot { interpreter: &self.interpreter, state: &self.state, time: 1.0 })
            .unwrap();
    }
}

#[test]
fn an_invariant_over_millions_of_instances_is_not_written_out() {
    let mut world = World::new(200, 500, ALONE);
    for fact in ["(narrow x7)", "(in r1 x7)", "(in r2 x8)", "(in r3 x8)"] {
        assert_eq!(world.flip(fact), [""; 0]);
    }
    let breaches = world.flip("(in r4 x7)");
    assert!(breaches[0].ends_with("is violated at time 1, with ?a = r1, ?b = r4, ?x = x7"), "{breaches:?}");
    assert_eq!(world.flip("(narrow x8)").len(), 2, "a broken instance excuses no other");
}

#[test]
fn constraints_follow_the_objects_that_exist() {
    let mut world = World::new(1, 2, "(forall (?r - robot) (at-most-once (in ?r x0)))");
    world.with_robots(2);
    world.flip("(in r1 x0)");
    world.flip("(in r1 x0)");
    assert_eq!(world.flip("(in r1 x0)"), ["the constraint (at-most-once (in r1 x0)) is violated at time 1"]);
    world.flip("(in r1 x0)");
    world.with_robots(1);
    world.with_robots(2);
    assert_eq!(world.flip("(in r1 x0)"), [""; 0], "it is another robot of the same name");
}

#[test]
fn a_derived_fact_is_watched_through_its_premises() {
    let mut world = World::new(2, 2, "(always (not (used x1)))");
    assert_eq!((world.flip("(in r0 x0)").len(), world.flip("(in r0 x1)").len()), (0, 1));
}

#[test]
fn a_monitor_goes_on_from_what_another_remembers() {
    let mut world = World::new(2, 2, "(sometime-before (in r0 x1) (narrow x1))");
    world.flip("(narrow x1)");
    world.flip("(narrow x1)");
    let old = world.monitors.remove(PROBLEM).unwrap();
    let mut new = Monitor::new(PROBLEM, old.formulas(), 0.0, &world.interpreter).unwrap();
    new.remember(old.memory());
    world.monitors.insert(new);
    assert_eq!(world.flip("(in r0 x1)"), [""; 0]);
}

#[test]
fn a_preference_is_violated_once_however_many_of_its_parts_are() {
    let mut world = World::new(
        3,
        2,
        "(and (preference all (forall (?r - robot) (sometime (in ?r x0))))
              (forall (?r - robot) (preference each (always (forall (?x - room) (not (in ?r ?x)))))))",
    );
    world.flip("(in r0 x0)");
    world.flip("(in r0 x1)");
    world.flip("(in r1 x1)");
    let now = Snapshot { interpreter: &world.interpreter, state: &world.state, time: 1.0 };
    assert_eq!(world.monitors.violated_preferences(now), ["all", "each", "each"]);
}
