//! Doors, rules and hand-overs, none of which stops the fleet.

use std::collections::BTreeSet;

use lamma_protocol::record::Entry;
use lamma_standing::{Request, State};
use lamma_testbed::{Conduct, Execution};

use crate::map::{Map, grid, lane, movement, of_action, wrap};
use crate::operator::strings;
use crate::pddl::action;

#[test]
#[ignore = "long"]
fn a_door_that_closes_again() {
    let mut map = Map::new(grid(), 5, 12);
    map.actions +=
        &movement("pass", "?d - door", 1).needs("(doorway ?d ?a ?b) (open ?d)").gives("(not (open ?d))");
    map.actions += &action("open-door", "?r - carrier ?d - door ?a ?b - place", 2)
        .needs("(doorway ?d ?a ?b)")
        .keeps("(robot-at ?r ?a)")
        .gives("(open ?d)");
    for row in [0, 2, 4] {
        map.objects += &format!(" d{row} - door");
        map.replace_lane(&format!("doorway d{row}"), &format!("p3-{row}"), &format!("p4-{row}"));
    }
    let team = map.serve(map.up());
    assert_eq!(of_action(&team, "open-door").len(), of_action(&team, "pass").len());
    assert!(!of_action(&team, "pass").is_empty());
}

#[test]
#[ignore = "long"]
fn a_rule_that_no_order_comes_near() {
    let mut map = Map::new(grid(), 5, 12);
    map.places.push("vault".into());
    map.lanes.push(lane("p0-0", "vault"));
    let mut team = map.up();
    team.add_rule("(forall (?t - tote) (always (not (tote-at ?t vault))))");
    map.serve(team);
}

#[test]
#[ignore = "long"]
fn a_rule_that_every_order_has_to_wait_for() {
    let mut map = Map::new(grid(), 5, 12);
    map.places.extend(strings(&["bay0", "bay1", "bay2"]));
    map.lanes.extend([lane("bay0", "p0-0"), lane("bay1", "p3-2"), lane("bay2", "p6-4")]);
    map.goals = (0..12).map(|n| format!("(tote-at t{n} bay{})", n % 3)).collect();
    let mut team = map.up();
    let pairs = [0, 1, 2].map(|n| format!("(or (free bay{n}) (free bay{}))", (n + 1) % 3));
    team.add_rule(&format!("(always (and {}))", pairs.concat()));
    map.serve(team);
}

fn serve_with_arms(action: &str) {
    let mut map = Map::new(grid(), 5, 12);
    map.actions += action;
    for n in [1, 4, 7, 10] {
        map.objects += &format!(" a{n} - arm");
        map.facts[n] = format!("(on-shelf t{n} {0}) (mounted a{n} {0})", map.trips[n].0);
    }
    assert_eq!(map.serve(map.up()).applied().filter(|step| step.robot.starts_with('a')).count(), 4);
}

#[test]
#[ignore = "long"]
fn an_arm_that_takes_a_tote_off_its_shelf() {
    let take = action("take-off-shelf", "?s - arm ?t - tote ?p - place", 2).needs("(mounted ?s ?p)");
    serve_with_arms(&take.takes("(on-shelf ?t ?p)").gives("(tote-at ?t ?p)"));
}

#[test]
#[ignore = "long"]
fn an_arm_that_puts_a_tote_onto_the_robot() {
    let put = action("hand-over", "?s - arm ?t - tote ?p - place ?r - carrier", 2).needs("(mounted ?s ?p)");
    serve_with_arms(
        &put.keeps("(robot-at ?r ?p)").takes("(on-shelf ?t ?p) (empty ?r)").gives("(carries ?r ?t)"),
    );
}

#[test]
#[ignore = "long"]
fn a_hand_over_from_one_moving_robot_to_another() {
    let mut halves = grid();
    halves.retain(|(a, b)| (a.as_str() < "p4") == (b.as_str() < "p4"));
    halves.extend([lane("p4-0", "p4-2"), lane("p4-2", "p4-4")]);
    let mut map = Map::new(halves, 0, 8);
    map.actions += &action("hand-over", "?r ?s - carrier ?t - tote ?a ?b - place", 2)
        .needs("(hatch ?a ?b)")
        .keeps("(robot-at ?r ?a) (robot-at ?s ?b)")
        .takes("(carries ?r ?t) (empty ?s)")
        .gives("(carries ?s ?t) (empty ?r)");
    map.starts = strings(&["p0-0", "p0-4", "p6-0", "p6-4"]);
    map.facts = (0..8).map(|n| format!("(tote-at t{n} p{}-{})", n % 3, 2 * (n % 2))).collect();
    map.facts.push("(hatch p3-2 p4-2)".into());
    map.goals = (0..8).map(|n| format!("(tote-at t{n} p6-{})", n % 5)).collect();
    let team = map.serve(map.up());
    let steps = of_action(&team, "hand-over");
    assert_eq!(steps.len(), 8);
    assert_eq!(BTreeSet::from_iter(steps.iter().map(|step| step.robot.as_str())), ["r0", "r1"].into());
}

#[test]
#[ignore = "long"]
fn a_fact_that_names_the_place_first() {
    let mut map = Map::new(grid(), 5, 12);
    map.actions += &wrap(3);
    map.facts.push("(wrapper p0-3) (wrapper p6-1)".into());
    for n in (1..12).step_by(2) {
        map.goals[n] = format!("(and (wrapped t{n}) {})", map.goals[n]);
    }
    map.rewrite = |text| {
        let text = text.replace("(tote-at ?t - tote ?p - place)", "(holds ?p - place ?t - tote)");
        let mut parts = text.split("(tote-at ");
        let mut reversed = parts.next().unwrap().to_owned();
        for (arguments, rest) in parts.map(|part| part.split_once(')').unwrap()) {
            let (tote, place) = arguments.split_once(' ').unwrap();
            reversed += &format!("(holds {place} {tote}){rest}");
        }
        reversed
    };
    map.serve(map.up());
}

#[test]
#[ignore = "long"]
fn a_rule_holds_whatever_a_step_in_doubt_has_done() {
    let mut team =
        Map { starts: strings(&["p1-0", "p6-2"]), execution: Execution::Robots, ..Map::new(grid(), 0, 0) }
            .up();
    team.set_fault("r0 p0-0", Conduct::Doubts);
    team.add_rule("(always (not (and (robot-at r0 p0-0) (robot-at r1 p6-4))))");
    for (id, goal) in [("first", "(robot-at r0 p0-0)"), ("second", "(robot-at r1 p6-4)")] {
        team.submit(id, goal);
        team.until(|team| team.is(id, State::Blocked));
    }
    team.cancel("first");
    let attempt = team.status().robots[0].attempt.clone().unwrap();
    team.request(Request::Resolve { attempt, done: false, observations: Vec::new() });
    team.done(&["second"]);
    assert!(
        !team.entries().any(|entry| matches!(entry, Entry::Refused(step) if step.reason.contains("rule")))
    );
}

/// It is the short way, and closes while the orders are under way.
#[test]
#[ignore = "long"]
fn a_door_with_opening_hours() {
    let mut map = Map::new(grid(), 5, 24);
    map.actions += &movement("pass", "", 1).needs("(passable ?a ?b)").gives("");
    map.replace_lane("passable", "p3-2", "p4-2");
    map.facts.push("(at 40 (not (passable p3-2 p4-2))) (at 40 (not (passable p4-2 p3-2)))".into());
    let team = map.serve(map.up());
    let passages = of_action(&team, "pass");
    assert!(!passages.is_empty() && passages.iter().all(|step| step.end <= 40.0));
    assert!(team.applied().any(|step| step.end > 40.0));
}
