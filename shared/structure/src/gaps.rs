//! The batteries for which a standing team cannot keep a reserve, each with the reason.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, AssignOp, Effect, NumericExpr};
use lamma_roadmap::distances;

use crate::battery::Battery;
use crate::consumption::{Consumables, uses};
use crate::ids::RobotId;
use crate::map::{Graph, Map};
use crate::roles::Roles;
use crate::structure::{Structure, quoted};
use crate::unfit::{Unfit, written};
use crate::world::World;

/// Why the battery policy does not protect a battery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gap {
    /// The battery's function.
    pub function: Name,
    /// What is in the way.
    pub why: String,
    /// What to change.
    pub remedy: &'static str,
}

type Finding = (String, &'static str);

/// The first gap of each function that moves use up and some action refills. Without an idle rule, a team that has to plan in
/// rounds has one too.
pub fn gaps(world: &World<'_>, has_idle_rule: bool) -> Vec<Gap> {
    let (consumables, table) = (Consumables::of(world.domain), lamma_roles::Roles::of(world.domain));
    let moves = Vec::from_iter(world.domain.actions.iter().filter(|it| table.moves().contains(&it.name)));
    let used = moves.iter().flat_map(|action| uses(action));
    // A move that takes all of a number away, and checks nothing, has no battery.
    let is_reset = |function: &Name| {
        moves.iter().any(|action| {
            changes(action, function)
                .any(|(_, amount)| matches!(amount, NumericExpr::Function(all) if all.function == *function))
        })
    };
    let used =
        used.filter(|it| it.is_checked || consumables.sign(it.function).is_some() && !is_reset(it.function));
    let batteries = BTreeSet::from_iter(used.map(|it| (it.function, it.sign > 0.0)));
    let refilling = |&(function, counts_down): &(&Name, bool)| {
        let raises = if counts_down { AssignOp::Increase } else { AssignOp::Decrease };
        let is_refill = |action: &&Action| {
            changes(action, function).any(|(op, _)| op == raises || op == AssignOp::Assign)
        };
        let refills = world.domain.actions.iter().filter(|it| !table.moves().contains(&it.name));
        Some((function.clone(), quoted(refills.filter(is_refill).map(|action| &action.name))?))
    };
    let batteries = Vec::from_iter(batteries.iter().filter_map(refilling));
    if batteries.is_empty() {
        return Vec::new();
    }
    let structure = Structure::at_start(world);
    let gap = |(function, refills): (Name, String)| {
        let (why, remedy) = match &structure {
            Err(unfit) => unrecognised_move(unfit),
            Ok(Structure { map, .. }) => of_actions(world, &map.roles, &moves, &function, &refills)
                .or_else(|| RobotId::each(&world.robots).find_map(|it| of_robot(world, map, it.0, &function)))
                .or_else(|| of_rounds(&map.roles).filter(|_| !has_idle_rule))?,
        };
        Some(Gap { function, why, remedy })
    };
    batteries.into_iter().filter_map(gap).collect()
}

/// How an action changes a function.
fn changes<'a>(action: &'a Action, function: &'a Name) -> impl Iterator<Item = (AssignOp, &'a NumericExpr)> {
    action.effect.leaves().into_iter().filter_map(move |effect| match effect {
        Effect::Assign(op, term, amount) if term.function == *function => Some((*op, amount)),
        _ => None,
    })
}

fn unrecognised_move(unfit: &Unfit) -> Finding {
    (
        format!("the map is not recognised, because {unfit}"),
        "let a move change only its robot's place and charge",
    )
}

fn of_actions(
    world: &World<'_>,
    roles: &Roles,
    moves: &[&Action],
    function: &Name,
    refills: &str,
) -> Option<Finding> {
    let draining = || moves.iter().filter(|action| changes(action, function).next().is_some());
    if let Some(unfit) = roles.unfit.iter().find(|it| draining().any(|action| action.name == *it.action())) {
        return Some(unrecognised_move(unfit));
    }
    if !roles.batteries.contains_key(function) {
        return Some((
            "no move of the map checks it".into(),
            "make each move require the charge that it uses",
        ));
    }
    let mut own = roles.refills.iter().filter_map(|name| world.action(name));
    if !own.any(|action| changes(action, function).next().is_some()) {
        let why =
            format!("{refills} refills it, but is another robot's action or changes more than the battery");
        return Some((
            why,
            "give the robot an action that only refills it, and separate actions for docking",
        ));
    }
    draining().find_map(|action| {
        let mut read = changes(action, function).flat_map(|(_, amount)| amount.functions());
        let changing = read.find(|term| world.statics.changing.contains(&term.function))?;
        let why = format!(
            "what `{}` uses depends on `{}`, which changes",
            written(&action.name),
            changing.function
        );
        Some((why, "use a fixed amount, and add what a load takes in a conditional effect"))
    })
}

fn of_robot(world: &World<'_>, map: &Map, robot: RobotId, function: &Name) -> Option<Finding> {
    let (name, graph) = (&world.robots[robot].name, map.graph(robot));
    let battery = graph.battery.as_ref().filter(|_| map.is_mobile(robot))?;
    if battery.function.predicate != *function {
        let has_it = world.state.values.keys().any(|it| it.predicate == *function && it.args.contains(name));
        let why = format!("{name} also uses up `{}`, and only that is watched", battery.function.predicate);
        return has_it.then_some((why, "model one battery for each robot"));
    }
    if graph.edges.iter().all(|edge| edge.energy == 0.0) {
        return None;
    }
    if let Some((action, missing)) = battery.unmet.as_ref().filter(|_| battery.refills.is_empty()) {
        let missing =
            if missing.holds { missing.atom.to_string() } else { format!("(not {})", missing.atom) };
        let why =
            format!("`{}` requires {missing}, and no docking steps lead there and back", written(action));
        return Some((why, "add actions that dock and undock, and that no other work depends on"));
    }
    if battery.refills.is_empty() {
        return Some((format!("{name} has no refill that it can use"), "add a charger that suits it"));
    }
    if !reaches_charger(map, graph, battery, robot) {
        return Some((
            format!("no lane leads from {name}'s place to a charger"),
            "connect a charger to the map",
        ));
    }
    let mut restricted = graph.edges.iter().filter(|edge| !edge.restrictions.is_empty());
    let dearer = restricted.find(|edge| {
        let mut parallel = graph.incoming[edge.to].iter().map(|&other| &graph.edges[other]);
        parallel.any(|it| it.from == edge.from && !it.restrictions.is_empty() && it.energy < edge.energy)
    })?;
    let why =
        format!("`{}` uses more than the move on which the reserve is based", written(&dearer.act.action));
    Some((why, "write one move, and add what a load takes in a conditional effect"))
}

fn reaches_charger(map: &Map, graph: &Graph, battery: &Battery, robot: RobotId) -> bool {
    let Some(facts) = battery.refills.iter().map(|it| it.place.as_ref()).collect::<Option<Vec<_>>>() else {
        return true;
    };
    let chargers = Vec::from_iter(facts.into_iter().filter_map(|fact| Some(map.place(fact)?.0)));
    let incoming = |place: usize| graph.incoming[place].iter().map(|&edge| (graph.edges[edge].from.0, 1.0));
    let moves = distances(map.places.len(), chargers, incoming);
    map.starts[robot].is_none_or(|start| moves[start.0].is_finite())
}

fn of_rounds(roles: &Roles) -> Option<Finding> {
    let why =
        "its moves take loads along, so the team plans in rounds and does not send idle robots to recharge";
    (!roles.load_positions.is_empty()).then(|| (why.into(), "add an [idle] rule to world.toml"))
}
