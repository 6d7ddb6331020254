//! Writes when robots work, and how they move, recharge and change tools.

use std::collections::{BTreeMap, BTreeSet};

use super::pddl::{Action, Pddl, at_end, at_start};
use super::symbols::robot_type;
use crate::moves::{Moves, Network};
use crate::site::Site;

pub(super) fn write_travel(pddl: &mut Pddl, site: &Site, network: &Network) {
    pddl.predicate("robot-at", "?r - robot ?p - place");
    pddl.predicate("robot-free", "?r - robot");
    pddl.function("speed", "?r - robot");
    for (robot, kind) in site.team() {
        pddl.fact("robot-at", &[&robot.label.name, site.place_name(robot.at)]);
        pddl.fact("robot-free", &[&robot.label.name]);
        pddl.value("speed", &[&robot.label.name], kind.speed);
    }
    if pddl.has_shifts {
        pddl.predicate("on-shift", "?r - robot");
        for robot in &site.robots {
            let opens = robot.shift.map(|[start, _]| start).filter(|start| *start > 0.0);
            pddl.window("on-shift", &robot.label.name, opens, robot.shift.map(|[_, end]| end));
        }
    }
    let draining =
        BTreeSet::from_iter(site.team().filter(|(_, it)| it.battery.is_some()).map(|(_, it)| it.flies));
    let mut lengths = BTreeMap::new();
    for flies in [false, true] {
        let Some(moves) = network.moves(flies) else { continue };
        // A table may give a lane another length than the straight line.
        let differs = flies && moves.is_straight && !site.distances.is_empty() && network.ground.is_some();
        let function = if differs { "air-distance" } else { "distance" };
        pddl.function(function, "?from ?to - place");
        write_move(pddl, site, moves, function, flies, draining.contains(&flies));
        lengths.extend(moves.lanes.iter().map(|lane| ((function, lane.from, lane.to), lane.length)));
    }
    for ((function, from, to), length) in lengths {
        pddl.value(function, &[site.place_name(from), site.place_name(to)], length);
    }
    if !draining.is_empty() {
        write_batteries(pddl, site, &draining);
    }
}

/// `distance` is the function for the lengths of the moves.
fn write_move(pddl: &mut Pddl, site: &Site, moves: &Moves, distance: &str, flies: bool, drains: bool) {
    let (name, link) = if flies { ("fly", "airway") } else { ("drive", "lane") };
    let mut conditions = vec![at_start("(robot-at ?r ?from)")];
    let mut effects = vec![at_start("(not (robot-at ?r ?from))"), at_end("(robot-at ?r ?to)")];
    let comment = if moves.is_complete {
        pddl.require(&[":negative-preconditions", ":equality"]);
        conditions.push(at_start("(not (= ?from ?to))"));
        format!(
            "Move {} to any other place.",
            if moves.is_straight { "in a straight line" } else { "directly" }
        )
    } else {
        pddl.predicate(link, "?from ?to - place");
        for lane in &moves.lanes {
            pddl.fact(link, &[site.place_name(lane.from), site.place_name(lane.to)]);
        }
        conditions.push(at_start(format!("({link} ?from ?to)")));
        format!("Move along one {link}.")
    };
    if drains {
        let used = format!("(* ({distance} ?from ?to) (drain ?r))");
        conditions.push(at_start(format!("(>= (charge ?r) {used})")));
        effects.push(at_end(format!("(decrease (charge ?r) {used})")));
    }
    let parameters = format!("?r - {} ?from ?to - place", robot_type(flies));
    let duration = format!("(/ ({distance} ?from ?to) (speed ?r))");
    pddl.action(Action { comment, name: name.into(), parameters, duration, conditions, effects }, &["?r"]);
}

/// `draining` says for which values of `flies` some robot has a range.
fn write_batteries(pddl: &mut Pddl, site: &Site, draining: &BTreeSet<bool>) {
    for function in ["charge", "drain", "recharge-time"] {
        pddl.function(function, "?r - robot");
    }
    for (robot, kind) in site.team().filter(|(_, kind)| draining.contains(&kind.flies)) {
        let robot = [robot.label.name.as_str()];
        // Rounding down lets a robot travel its whole range.
        let drain = kind.battery.map_or(0.0, |battery| (1e11 / battery.range).floor() / 1e9);
        pddl.value("charge", &robot, 100.0);
        pddl.value("drain", &robot, drain);
        pddl.value("recharge-time", &robot, kind.battery.map_or(1.0, |battery| battery.recharge));
    }
    pddl.predicate("charger-free", "?p - place");
    for &place in &site.chargers {
        pddl.fact("charger-free", &[site.place_name(place)]);
    }
    let robots = if draining.len() > 1 { "robot" } else { robot_type(draining.contains(&true)) };
    let recharge = Action {
        comment:
            "The charge is a percentage, and the drain is per metre. A charger serves one robot at a time."
                .into(),
        name: "recharge".into(),
        parameters: format!("?r - {robots} ?p - place"),
        duration: "(recharge-time ?r)".into(),
        conditions: vec![at_start("(charger-free ?p)")],
        effects: vec![
            at_start("(not (charger-free ?p))"),
            at_end("(charger-free ?p)"),
            at_end("(assign (charge ?r) 100)"),
        ],
    };
    pddl.stationary_action(recharge, &["?r"]);
}

pub(super) fn write_tools(pddl: &mut Pddl, site: &Site, used: &BTreeSet<usize>) {
    pddl.predicate("has-tool", "?r - robot ?k - tool");
    pddl.predicate("rack-at", "?k - tool ?p - place");
    pddl.function("change-time", "?k - tool");
    for robot in &site.robots {
        pddl.fact("has-tool", &[&robot.label.name, "no-tool"]);
    }
    for tool in used.iter().map(|&tool| &site.tools[tool]) {
        pddl.fact("rack-at", &[&tool.label.name, site.place_name(tool.rack)]);
        pddl.value("change-time", &[&tool.label.name], tool.takes);
        pddl.constants.insert(tool.label.name.clone());
    }
    let change = Action {
        comment: "Swap the robot's tool for one from a rack. Racks never run out.".into(),
        name: "change-tool".into(),
        parameters: "?r - robot ?old ?new - tool ?p - place".into(),
        duration: "(change-time ?new)".into(),
        conditions: vec![at_start("(rack-at ?new ?p)"), at_start("(has-tool ?r ?old)")],
        effects: vec![at_start("(not (has-tool ?r ?old))"), at_end("(has-tool ?r ?new)")],
    };
    pddl.stationary_action(change, &["?r"]);
}
