//! Each world in `domains/patterns` is recognised as the pattern that it shows.

mod docking;
mod turning;

use lamma_pddl::Name;
use lamma_planner::{Interpreter, Literal};

use crate::*;

const PATTERNS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../domains/patterns");

fn load(name: &str) -> lamma_world::World {
    lamma_world::World::load(format!("{PATTERNS}/{name}")).unwrap()
}

fn analyse<T>(world: &lamma_world::World, read: impl FnOnce(&World<'_>) -> T) -> T {
    let task = &world.task;
    let state = Interpreter::new(&task.domain, &task.objects).unwrap().initial(&task.init).unwrap();
    let robot = |agent: &lamma_pddl::multi_agent::TeamAgent| Robot {
        name: agent.name.clone(),
        skills: agent.actions.iter().cloned().collect(),
    };
    let robots = task.agents.iter().map(robot).collect();
    World::at_start(&task.domain, &world.timing, &task.objects, &state, robots, read).unwrap()
}

fn structure_of(world: &lamma_world::World) -> Result<Structure, Unfit> {
    analyse(world, Structure::at_start)
}

fn map(name: &str) -> Map {
    let map = structure_of(&load(name)).unwrap().map;
    assert_eq!(map.roles.unfit, [], "{name}");
    map
}

fn place(map: &Map, name: &str) -> Place {
    map.all_places().find(|&place| map.objects(place).any(|object| object == name)).unwrap()
}

fn edge<'a>(map: &'a Map, from: &str, to: &str) -> &'a Edge {
    let way = (place(map, from), place(map, to));
    map.graphs[0].edges.iter().find(|edge| (edge.from, edge.to) == way).unwrap()
}

/// A pattern with more effects of one action, as written after flattening.
fn with_effect(name: &str, action: &str, parameters: &str, effect: &str) -> lamma_world::World {
    let mut world = load(name);
    let text = format!("(define (domain d) (:action a :parameters ({parameters}) :effect {effect}))");
    let other = lamma_pddl::parse_domain(&lamma_pddl::Source::new("d", text)).unwrap().value;
    let action = world.task.domain.actions.iter_mut().find(|own| own.name == action).unwrap();
    let mut effects = Vec::from_iter(action.effect.conjuncts().into_iter().cloned());
    effects.push(other.actions[0].effect.clone());
    action.effect = lamma_pddl::ast::Effect::And(effects);
    world
}

#[test]
fn a_map_has_one_way_lanes_with_their_times() {
    let map = map("map");
    assert_eq!((map.places.len(), map.graphs[0].edges.len(), map.has_traffic()), (3, 5, false));
    let mut paths = Paths::new(&map, &Objective::default());
    let mut time = |from, to| paths.to(0, place(&map, to))(place(&map, from)).unwrap().time;
    // Each move takes a tick more, which separates it from the next.
    assert_eq!((time("dock", "shelf"), time("shelf", "dock")), (7_002, 5_001));
}

#[test]
fn a_map_outlasts_a_new_job_but_no_change_of_its_lanes() {
    let (recogniser, mut world) = (Recogniser::default(), load("map"));
    let graph = |world: &lamma_world::World| {
        analyse(world, |world| {
            let windows = Windows::new(world.timing, world.state, 0.0, world.clock);
            recogniser.structure_of(world, windows, &Objective::default()).unwrap().map.graphs[0].clone()
        })
    };
    let first = graph(&world);
    world.task.objects.push(lamma_pddl::ast::TypedName::new("tote3", "tote"));
    assert!(std::sync::Arc::ptr_eq(&first, &graph(&world)));
    world.task.init.retain(|element| element.to_string() != "(lane shelf dock)");
    assert_eq!(graph(&world).edges.len(), first.edges.len() - 1);
}

#[test]
fn a_travel_time_or_a_charge_without_a_value_is_named() {
    let missing = |world: &lamma_world::World| {
        let findings = analyse(world, |world| Structure::at_start(world).unwrap().findings(world));
        findings.into_iter().find(|finding| finding.kind == "missing numbers").map(|finding| finding.text)
    };
    for (pattern, number) in [("map", "(travel-time shelf hall)"), ("charger", "(charge r2)")] {
        let mut world = load(pattern);
        assert_eq!(missing(&world), None, "{pattern}");
        world.task.init.retain(|element| !element.to_string().contains(number));
        assert!(missing(&world).is_some_and(|text| text.ends_with(number)), "{pattern}");
    }
}

#[test]
fn places_of_a_narrow_aisle_have_room_for_one() {
    let map = map("narrow-aisle");
    let room = |name| map.room[&place(&map, name)].1;
    assert_eq!((map.room.len(), room("west"), room("bay")), (5, 0, 1));
}

#[test]
fn opening_a_door_is_part_of_the_move_through_it() {
    let map = map("door");
    assert!(map.roles.enablers.contains(&Name::new("open-door")));
    assert_eq!((edge(&map, "hall", "store").preparation, edge(&map, "hall", "dock").preparation), (3_001, 0));
}

#[test]
fn a_lift_is_a_vehicle_that_has_to_come_first() {
    let map = map("lift");
    let ride = edge(&map, "lower-lobby", "upper-lobby").ride.unwrap();
    let lift = &map.vehicles[ride.vehicle];
    assert_eq!((lift.state, lift.setup[ride.to][ride.from]), (ride.to, 5_001));
}

#[test]
fn a_battery_has_its_charger_and_the_energy_to_get_there() {
    let map = map("charger");
    let battery = map.graphs[0].battery.as_ref().unwrap();
    assert_eq!((battery.refills.len(), battery.refills[0].level), (1, (100.0, 0.0)));
    assert_eq!(battery.refills[0].holds[0].to_string(), "(charger-free hall)");
    assert_eq!(["hall", "dock"].map(|name| battery.reserves[place(&map, name)]), [0.0, 10.0]);
}

#[test]
fn a_load_is_no_battery() {
    assert!(map("loads").roles.batteries.is_empty());
    let domain = DomainStructure::of(&load("loads").task.domain);
    assert!(domain.consumables.is_empty());
}

#[test]
fn a_station_is_taken_and_given_back() {
    let layout = analyse(&load("station"), Layout::of);
    assert_eq!(Vec::from_iter(layout.resources), [Name::new("idle")]);
}

#[test]
fn the_picker_of_a_hand_over_has_a_place_and_no_moves() {
    let world = load("hand-over");
    let map = map("hand-over");
    for (robot, agent) in RobotId::each(&world.task.agents) {
        assert!(map.starts[robot].is_some());
        assert_eq!(map.is_mobile(robot), agent.name != "arm");
    }
}

#[test]
fn timed_literals_are_windows() {
    let windows = structure_of(&load("deadline")).unwrap().windows;
    let holding =
        |fact| windows.holding(&Literal { atom: lamma_pddl::parse_ground_atom(fact).unwrap(), holds: true });
    assert_eq!(holding("(accepted urgent)"), [Interval { from: 0, until: 11_999 }]);
    assert_eq!(holding("(accepted late)"), [Interval { from: 22_001, until: 29_999 }]);
}

#[test]
fn a_door_that_closes_again_is_opened_before_each_move() {
    let world = with_effect("door", "pass", "?d", "(not (open ?d))");
    let map = structure_of(&world).unwrap().map;
    assert_eq!(map.roles.unfit, []);
    let passes = Vec::from_iter(map.graphs[0].edges.iter().filter(|edge| edge.act.action == "pass"));
    assert!(!passes.is_empty() && passes.iter().all(|edge| edge.preparation > 0));
}

#[test]
fn a_move_that_changes_something_else_is_named_with_its_action() {
    let world = with_effect("door", "pass", "?r", "(not (empty ?r))");
    let expected = Unfit::MoveWithSideEffect { action: Name::new("pass"), predicate: Name::new("empty") };
    assert_eq!(structure_of(&world).unwrap().map.roles.unfit, [expected]);
}

#[test]
fn a_quantified_move_leaves_no_map() {
    let effect = "(forall (?t) (when (carries ?r ?t) (tote-at ?t ?to)))";
    let unfit = structure_of(&with_effect("map", "drive", "?r ?to", effect)).unwrap_err();
    assert_eq!(unfit.to_string(), "`drive` has a `forall` effect");
}

#[test]
fn a_move_may_take_its_loads_along() {
    let effect = "(forall (?t) (when (carries ?r ?t) (and (not (tote-at ?t ?from)) (tote-at ?t ?to))))";
    let map = structure_of(&with_effect("map", "drive", "?r ?from ?to", effect)).unwrap().map;
    assert_eq!((map.graphs[0].edges.len(), map.roles.unfit.len()), (5, 0));
    assert_eq!(Vec::from_iter(map.roles.load_positions), [Name::new("tote-at")]);
}

#[test]
fn a_move_that_shifts_what_it_does_not_carry_leaves_no_map() {
    for (condition, from, to) in [("(tote-at ?t ?from)", "?from", "?to"), ("(carries ?r ?t)", "?to", "?from")]
    {
        let effect =
            format!("(forall (?t) (when {condition} (and (not (tote-at ?t {from})) (tote-at ?t {to}))))");
        assert!(structure_of(&with_effect("map", "drive", "?r ?from ?to", &effect)).is_err(), "{effect}");
    }
}

#[test]
fn a_lift_alone_is_a_state_variable() {
    let invariants = invariants(&load("lift").task.domain);
    assert!(invariants.contains(&[(Name::new("lift-at"), vec![0])].into()));
    assert!(invariants.contains(&[(Name::new("lift-at"), Vec::new())].into()));
}
