//! A team beside something that hangs, fails or is closed.

use std::collections::{BTreeMap, BTreeSet};

use lamma_standing::{Pause, Request, Resume, State};
use lamma_testbed::Conduct::{Fails, Hangs};
use lamma_testbed::Setup;

use crate::operator::{Team, strings};
use crate::pddl::{action, both_ways, numbered};

const PREDICATES: &str = "(robot-at ?r - robot ?p - place) (lane ?a ?b - place) (free ?p - place)
    (tote-at ?t - tote ?p - place) (empty ?r - robot) (carries ?r - robot ?t - tote) (station ?p - place)
    (doorway ?d - door ?a ?b - place) (open ?d - door) (machine-at ?m - machine ?p - place) (vacant ?m - machine)
    (in ?t - tote ?m - machine) (ready ?t - tote ?m - machine) (machined ?t - tote) (new ?t - tote) (stored ?t - tote)
    (reach ?r - robot ?m - machine) (spare ?t - tote) (bench ?p - place) (built ?m - machine)";
const HANDLING: &str = "?r - robot ?t - tote ?p - place";
const HERE: &str = "(robot-at ?r ?p)";
const HALL: [&str; 6] = [" s s s s ", ".........", ". h h h .", ".       .", ".........", " s s s s "];
const STATIONS: [&str; 8] = ["p1-0", "p3-0", "p5-0", "p7-0", "p1-5", "p3-5", "p5-5", "p7-5"];

fn world(actions: &[String], objects: &str, facts: &str) -> Setup {
    let domain = format!(
        "(define (domain site) (:requirements :typing :durative-actions :negative-preconditions)
         (:types robot tote place door machine) (:predicates {PREDICATES}) {})",
        actions.concat()
    );
    let problem = format!("(define (problem day) (:domain site) (:objects {objects}) (:init {facts}))");
    Setup::of_texts(&domain, &problem, r#"agent_types = ["robot"]"#)
}

/// In a plan, h is a robot's start, s a station, m a machine and . a corridor.
fn floor(plan: &[&str], actions: &[String], objects: &str, facts: &str) -> Setup {
    let mut marks = BTreeMap::new();
    for (y, line) in (0..).zip(plan) {
        marks
            .extend((0..).zip(line.chars()).filter(|(_, mark)| *mark != ' ').map(|(x, mark)| ((y, x), mark)));
    }
    let (mut objects, mut facts) = (objects.to_owned(), facts.to_owned());
    let (mut robots, mut machines) = (0, 0);
    for (&(y, x), &mark) in &marks {
        let place = format!("p{x}-{y}");
        objects += &format!(" {place} - place");
        for (y, x) in [(y + 1, x), (y, x + 1)].into_iter().filter(|near| marks.contains_key(near)) {
            facts += &both_ways("lane", &place, &format!("p{x}-{y}"));
        }
        facts += &match mark {
            'h' => {
                robots += 1;
                objects += &format!(" r{robots} - robot");
                format!(" (robot-at r{robots} {place}) (empty r{robots})")
            }
            'm' => {
                machines += 1;
                objects += &format!(" m{machines} - machine");
                format!(" (free {place}) (machine-at m{machines} {place}) (vacant m{machines})")
            }
            's' => format!(" (free {place}) (station {place})"),
            _ => format!(" (free {place})"),
        };
    }
    let handling = |name| action(name, HANDLING, 2).needs("(station ?p)").keeps(HERE);
    let delivery = [
        action("drive", "?r - robot ?a ?b - place", 1).needs("(lane ?a ?b)").moves().gives(""),
        handling("load").takes("(tote-at ?t ?p) (empty ?r)").gives("(carries ?r ?t)"),
        handling("unload").takes("(carries ?r ?t)").gives("(tote-at ?t ?p) (empty ?r)"),
    ];
    world(&[&delivery[..], actions].concat(), &objects, &facts)
}

fn door() -> [String; 2] {
    let pass = action("pass", "?r - robot ?a ?b - place ?d - door", 1);
    [
        pass.needs("(doorway ?d ?a ?b) (open ?d)").moves().gives("(not (open ?d))"),
        action("open-door", "?d - door", 2).needs("(not (open ?d))").gives("(open ?d)"),
    ]
}

fn machine() -> [String; 3] {
    let tending = |name| {
        action(name, "?r - robot ?t - tote ?m - machine ?p - place", 3)
            .needs("(machine-at ?m ?p)")
            .keeps(HERE)
    };
    [
        tending("feed").takes("(carries ?r ?t) (vacant ?m)").gives("(in ?t ?m) (empty ?r)"),
        action("cycle", "?m - machine ?t - tote", 7200)
            .takes("(in ?t ?m)")
            .gives("(ready ?t ?m) (machined ?t)"),
        tending("take").takes("(ready ?t ?m) (empty ?r)").gives("(carries ?r ?t) (vacant ?m)"),
    ]
}

fn hall_with_gate() -> Team {
    let ways = both_ways("lane", "p8-1", "porch") + &both_ways("doorway gate", "porch", "store");
    let facts = ways + "(free porch) (free store) (station store)";
    Team::up(floor(&HALL, &door(), "porch store - place gate - door", &facts).with_equipment())
}

#[test]
#[ignore = "long"]
fn a_hung_door_stops_only_the_orders_that_pass_it() {
    let mut team = hall_with_gate();
    team.set_fault("open-door", Hangs);
    let waiting = Vec::from_iter((0..5).map(|n| team.order(&format!("store{n}"), STATIONS[n], "store")));
    team.hangs_within(150);
    let others =
        Vec::from_iter((0..6).map(|n| team.order(&format!("hall{n}"), STATIONS[n], STATIONS[7 - n])));
    team.done_within(600, &others);
    team.until(|team| waiting.iter().all(|id| team.reason(id).contains("gate")));
    team.repair();
    team.done_within(600, &waiting);
}

#[test]
#[ignore = "long"]
fn a_robot_comes_to_rest_before_a_hung_door() {
    let mut team = hall_with_gate();
    team.set_fault("open-door", Hangs);
    team.order("crate", STATIONS[0], "store");
    team.hangs_within(100);
    team.rests_within(60);
}

#[test]
#[ignore = "long"]
fn a_hung_door_closes_no_place_that_its_step_names() {
    let open = action("open-door", "?d - door ?a ?b - place", 2).needs("(doorway ?d ?a ?b) (not (open ?d))");
    let [pass, _] = door();
    let facts = both_ways("doorway gate", "p3-1", "store") + "(free store) (station store)";
    let mut team = Team::up(
        floor(&HALL, &[pass, open.gives("(open ?d)")], "store - place gate - door", &facts).with_equipment(),
    );
    team.set_fault("open-door", Hangs);
    team.order("crate", STATIONS[0], "store");
    team.hangs_within(60);
    team.rests_within(60);
    team.order("box", STATIONS[7], "p3-0");
    team.done_within(60, &["box"]);
}

#[test]
#[ignore = "long"]
fn no_robot_keeps_the_load_for_a_door_that_fails() {
    let mut team = hall_with_gate();
    team.set_fault("open-door", Fails);
    team.order("crate", STATIONS[0], "store");
    team.within(400, |team| team.is("crate", State::Failed));
    assert!(team.reason("crate").contains("gate"));
    team.within(100, |team| team.loads().is_empty());
}

#[test]
#[ignore = "long"]
fn a_mission_goes_on_when_either_of_two_hung_doors_is_back() {
    let doors = both_ways("doorway west", "p0-1", "store") + &both_ways("doorway east", "p8-1", "store");
    let facts = doors + "(free store) (station store)";
    let mut team = Team::up(floor(&HALL, &door(), "store - place east west - door", &facts).with_equipment());
    team.set_fault("open-door", Hangs);
    team.order("crate", STATIONS[0], "store");
    team.within(150, |team| ["east", "west"].iter().all(|door| team.hung().any(|step| step.has(door))));
    // Its load is set down once it counts as cut off.
    team.within(50, |team| {
        team.reason("crate").contains("waits for something that is unavailable") && team.loads().is_empty()
    });
    let named = if team.reason("crate").contains("east") { "open-door east" } else { "open-door west" };
    team.set_fault(named, Hangs);
    team.done_within(60, &["crate"]);
}

#[test]
#[ignore = "long"]
fn a_reason_names_the_closed_lane() {
    let lanes = both_ways("lane", "p8-4", "porch") + &both_ways("lane", "porch", "store");
    let mut team = Team::up(floor(
        &HALL,
        &[],
        "porch store - place",
        &(lanes + "(free porch) (free store) (station store)"),
    ));
    team.observe(&["(not (lane p8-4 porch))"]);
    team.order("crate", STATIONS[0], "store");
    team.until(|team| team.mission("crate").outcome.is_some());
    assert!(team.is("crate", State::Blocked));
    assert!(
        team.reason("crate").contains("lane between p8-4 and porch") && !team.reason("crate").contains('(')
    );
    team.observe(&["(lane p8-4 porch)"]);
    team.done_within(60, &["crate"]);
}

#[test]
#[ignore = "long"]
fn a_return_without_a_plan_is_not_searched_for_again_and_again() {
    // With the robots in the hall, there are too many states to prove that r1 cannot pass another in its corridor.
    let plan = ["s.h..s", "", ".........", ".h.h.h.h.", ".........", ".h.h.h.h."];
    // The router seldom reads the clock, so even this limit takes seconds. A search still outlasts the 20 ms between two looks.
    let mut team = Team::up(Setup { time_limit_ms: 30, ..floor(&plan, &[], "", "") });
    team.set_fault("drive p4-0", Hangs);
    team.order("crate", "p0-0", "p5-0");
    team.hangs_within(20);
    team.cancel("crate");
    team.observe(&["(not (robot-at r2 p1-3))", "(free p1-3)", "(robot-at r2 p0-0)", "(not (free p0-0))"]);
    team.repair();
    let mut since = team.now();
    team.until(|team| {
        if !team.is("crate/return", State::Blocked) {
            since = team.now();
        }
        team.now() > since.after_ms(2_000)
    });
    assert!(team.reason("crate/return").contains("past r2"));
}

#[test]
fn the_load_of_a_cancelled_round_trip_goes_back_after_a_pause() {
    let mut team = Team::up(floor(&["s.h..s.m"], &machine(), "", "").with_equipment());
    team.set_fault("drive p3-0", Hangs);
    team.add_tote("part", "(tote-at part p0-0)");
    team.submit("trip", "(and (machined part) (tote-at part p0-0))");
    team.hangs_within(20);
    let (mut pause, mut resume) = (Pause::default(), Resume::default());
    (pause.robots, resume.robots) = (strings(&["r1"]), strings(&["r1"]));
    team.request(Request::PauseRobots(pause));
    team.cancel("trip");
    team.repair();
    team.until(|team| team.missions().count() == 2 && team.reason("trip/return").contains("r1 is paused"));
    team.request(Request::ResumeRobots(resume));
    team.done_within(20, &["trip/return"]);
    assert_eq!(team.taken("unload"), ["r1 unload part p0-0"]);
}

#[test]
#[ignore = "long"]
fn robots_do_other_work_during_a_cycle() {
    let plan = [" s s s   m ", "...........", ". h h     .", ".         .", "...........", " s s s   m "];
    let stations = ["p1-0", "p3-0", "p5-0", "p1-5", "p3-5", "p5-5"];
    let mut team = Team::up(floor(&plan, &machine(), "", "").with_equipment());
    team.set_fault("cycle", Hangs);
    for (n, part) in numbered(0..6, "part#").iter().enumerate() {
        team.add_tote(part, &format!("(tote-at {part} {})", stations[n]));
        team.submit(part, &format!("(and (machined {part}) (tote-at {part} {}))", stations[5 - n % 3]));
    }
    team.within(200, |team| !team.taken("cycle").is_empty());
    team.rests_within(200);
    let boxes = Vec::from_iter((0..3).map(|n| team.order(&format!("box{n}"), stations[n], stations[n + 1])));
    team.done_within(300, &boxes);
}

#[test]
#[ignore = "long"]
fn an_order_is_done_when_another_robot_has_delivered_it() {
    let plan = ["h         h", ".         .", "...........", ". s s s s .", ".         .", "..........."];
    let mut team = Team::up(floor(&plan, &[], "", ""));
    team.order("first", "p2-3", "p4-3");
    team.done_within(40, &["first"]);
    team.submit("home", "(and (robot-at r1 p0-0) (robot-at r2 p10-0))");
    team.done_within(40, &["home"]);
    team.set_fault("r1", Hangs);
    team.order("crate", "p2-3", "p8-3");
    team.done_within(60, &["crate"]);
    assert_eq!(team.hung().count(), 1);
}

#[test]
#[ignore = "long"]
fn work_that_moves_its_robot_is_spread_over_the_robots() {
    let actions = [
        action("drive", "?r - robot ?a ?b - place", 4).takes("(robot-at ?r ?a)").gives("(robot-at ?r ?b)"),
        action("haul", "?r - robot ?a ?b - place ?t - tote", 6)
            .takes("(robot-at ?r ?a) (tote-at ?t ?a)")
            .gives("(robot-at ?r ?b) (tote-at ?t ?b)"),
        action("build", "?r - robot ?m - machine ?t ?u - tote ?p - place", 5)
            .needs("(bench ?p) (new ?t) (stored ?u) (tote-at ?t ?p) (tote-at ?u ?p)")
            .keeps(HERE)
            .takes("(spare ?t) (spare ?u)")
            .gives("(built ?m)"),
    ];
    let objects = numbered(0..6, "frame# wheels# - tote b# - machine ").concat()
        + "shop frames rims - place r0 r1 r2 - robot";
    let facts = [
        numbered(0..6, "(tote-at frame# frames) (new frame#) (spare frame#)").concat(),
        numbered(0..6, "(tote-at wheels# rims) (stored wheels#) (spare wheels#)").concat(),
        numbered(0..3, "(robot-at r# shop)").concat(),
    ];
    let mut team = Team::up(world(&actions, &objects, &(facts.concat() + "(bench shop)")));
    // No step ends before three orders have robots.
    team.set_fault("", Hangs);
    let missions = team.submit_all(numbered(0..6, "(built b#)"));
    team.until(|team| team.missions().filter(|mission| !mission.robots.is_empty()).count() >= 3);
    team.repair();
    team.done_within(60, &missions);
    let builders = team.steps.iter().filter(|step| step.has("build")).map(|step| &step.robot);
    assert_eq!(BTreeSet::from_iter(builders).len(), 3);
}

#[test]
fn arms_without_a_map_work_on_beside_one_that_hangs() {
    let actions = [
        action("fetch", "?r - robot ?t - tote", 2).takes("(new ?t) (empty ?r)").gives("(carries ?r ?t)"),
        action("store", "?r - robot ?t - tote", 2).takes("(carries ?r ?t)").gives("(stored ?t) (empty ?r)"),
    ];
    let objects = numbered(0..9, "plate# - tote ").concat() + "r0 r1 r2 - robot";
    let facts = numbered(0..9, "(new plate#)").concat() + "(empty r0) (empty r1) (empty r2)";
    let mut team = Team::up(world(&actions, &objects, &facts));
    team.set_fault("store plate0", Hangs);
    team.submit("first", "(stored plate0)");
    team.hangs_within(2);
    team.until(|team| team.reason("first").contains("overdue"));
    let others = team.submit_all(numbered(1..9, "(stored plate#)"));
    team.done_within(16, &others);
    assert_eq!(team.status().rounds, None);
    team.repair();
    team.done_within(0, &["first"]);
}

#[test]
fn an_arm_without_a_map_sets_down_a_load_that_it_cannot_deliver() {
    let actions = [
        action("load", HANDLING, 2).takes("(tote-at ?t ?p) (empty ?r)").gives("(carries ?r ?t)"),
        action("unload", HANDLING, 2)
            .needs("(station ?p)")
            .takes("(carries ?r ?t)")
            .gives("(tote-at ?t ?p) (empty ?r)"),
    ];
    let mut team = Team::up(world(
        &actions,
        "r1 - robot crate - tote far near - place",
        "(carries r1 crate) (station near)",
    ));
    team.submit("crate", "(tote-at crate far)");
    team.until(|team| team.mission("crate").outcome.is_some());
    assert!(team.is("crate", State::Blocked));
    team.within(1, |team| !team.steps.is_empty() && team.loads().is_empty());
    assert_eq!(team.taken(""), ["r1 unload crate near"]);
}

#[test]
#[ignore = "long"]
fn no_mission_fails_for_lack_of_equipment_channels() {
    let at_slot = |name| action(name, "?r - robot ?t - tote ?m - machine", 2).needs("(reach ?r ?m)");
    let actions = [
        at_slot("fetch").takes("(new ?t) (vacant ?m)").gives("(in ?t ?m)"),
        at_slot("store").takes("(in ?t ?m)").gives("(stored ?t) (vacant ?m)"),
        action("measure", "?m - machine ?t - tote", 30).keeps("(in ?t ?m)").gives("(machined ?t)"),
    ];
    let objects = numbered(0..6, "r# - robot reader# - machine ").concat();
    let facts = numbered(0..6, "(reach r# reader#) (vacant reader#)").concat();
    let mut team = Team::up(world(&actions, &objects, &facts).with_equipment());
    for plate in numbered(0..6, "plate#") {
        team.add_tote(&plate, &format!("(new {plate})"));
    }
    let missions = team.at_once(numbered(0..6, "(and (machined plate#) (stored plate#))"));
    team.done(&missions);
    assert_eq!(team.steps.len(), 18);
}
