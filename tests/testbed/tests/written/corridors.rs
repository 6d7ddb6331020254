//! Narrow maps, on which robots could drive to and fro.

use std::collections::BTreeSet;

use lamma_standing::State;

use crate::map::{Lane, Map, corridor, lane, movement, of_action};
use crate::operator::{Team, strings};
use crate::pddl::{action, both_ways};

/// In each of three trees, place n + 1 is joined to the place at position n.
const PARENTS: [usize; 13] = [0, 1, 2, 3, 4, 2, 6, 7, 8, 9, 7, 11, 12];

fn trees() -> Vec<Lane> {
    let tree = |wing| {
        (1..).zip(PARENTS).map(move |(n, parent)| (format!("w{wing}-{n}"), format!("w{wing}-{parent}")))
    };
    (0..3).flat_map(tree).collect()
}

fn distance(lanes: &[Lane], (from, to): &Lane) -> usize {
    let (mut reached, mut moves) = (BTreeSet::from([from]), 0);
    while !reached.contains(to) {
        let touching = lanes.iter().filter(|(a, b)| reached.contains(a) || reached.contains(b));
        reached = touching.flat_map(|(a, b)| [a, b]).collect();
        moves += 1;
    }
    moves
}

/// From where to where robots had to go for their work.
fn legs(map: &Map, team: &Team) -> Vec<Lane> {
    let mut last = map.robot_places();
    let work = team.applied().filter(|step| step.action == "pick-up" || step.action == "put-down");
    work.map(|step| (last.insert(step.robot.clone(), step.args[1].clone()).unwrap(), step.args[1].clone()))
        .collect()
}

#[test]
#[ignore = "long"]
fn robots_do_not_shuffle_in_dead_ends() {
    let ring = vec![lane("w0-1", "w1-0"), lane("w1-1", "w2-0"), lane("w2-1", "w0-0")];
    let map = Map::new([trees(), ring].concat(), 12, 30);
    let team = map.serve(map.up());
    let needed: usize = legs(&map, &team).iter().map(|leg| distance(&map.lanes, leg)).sum();
    let driven = of_action(&team, "drive").len();
    assert!(driven as f64 <= 2.5 * needed as f64, "{driven} moves for {needed}");
}

#[test]
#[ignore = "long"]
fn robots_seldom_take_a_lift_to_make_way() {
    let mut map = Map::new(trees(), 10, 30);
    let call = action("call", "?r - carrier ?l - lift ?a ?b - place", 3).keeps("(robot-at ?r ?b)");
    for action in [movement("ride", "?l - lift", 4), call] {
        map.actions += &action.needs("(shaft ?l ?a ?b)").takes("(lift-at ?l ?a)").gives("(lift-at ?l ?b)");
    }
    for lift in 0..2 {
        let lobby = |floor: usize| format!("w{}-{lift}", floor % 3);
        map.objects += &format!(" l{lift} - lift");
        map.facts.push(format!("(lift-at l{lift} w0-{lift})"));
        map.facts.extend(
            (0..3).map(|floor| both_ways(&format!("shaft l{lift}"), &lobby(floor), &lobby(floor + 1))),
        );
    }
    // The lift is the only way out of a lobby whose corridor is taken. How often that happens depends on the order of
    // the messages, so the limit is for several runs together.
    let (mut rides, mut needed) = (0, 0);
    for seed in 0..6 {
        map.seed = seed;
        let team = map.serve(map.up());
        rides += of_action(&team, "ride").len();
        needed += legs(&map, &team).iter().filter(|(from, to)| from[..2] != to[..2]).count();
    }
    assert!(rides as f64 <= 1.3 * needed as f64, "{rides} rides for {needed}");
}

#[test]
#[ignore = "long"]
fn a_mission_that_no_planner_can_do_names_the_robot_in_its_way() {
    let mut team = Map { starts: strings(&["c0", "c2"]), ..Map::new(corridor("c", 4), 0, 0) }.up();
    team.submit("past", "(robot-at r0 c3)");
    team.until(|team| team.is("past", State::Blocked));
    assert!(team.reason("past").contains("r0 cannot find a route to c3 past r1 at c2"));
}
