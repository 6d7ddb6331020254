//! All that is recognised in a world, and its description for people.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::Effect;

use crate::map::Map;
use crate::objective::Objective;
use crate::unfit::{Unfit, written};
use crate::windows::Windows;
use crate::world::World;

/// The structure of a world in one state.
#[derive(Clone, Debug, Default)]
pub struct Structure {
    /// Places, moves, doors, lifts and batteries.
    pub map: Map,
    /// When timed literals allow steps.
    pub windows: Windows,
}

/// One thing that was recognised.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The pattern, as the manual calls it.
    pub kind: &'static str,
    /// Which names of the world form it.
    pub text: String,
}

impl Structure {
    /// Analyses a world. It fails if a move has too many instances, or if no move is recognised while some action has a
    /// `forall` effect, which may be how robots get around.
    pub fn of(world: &World<'_>, windows: Windows, objective: &Objective) -> Result<Structure, Unfit> {
        let map = Map::new(world, &windows, objective)?;
        let quantified = map.roles.unfit.iter().find(|unfit| matches!(unfit, Unfit::QuantifiedEffect { .. }));
        match quantified {
            Some(unfit) if map.roles.moves.is_empty() => Err(unfit.clone()),
            _ => Ok(Structure { map, windows }),
        }
    }

    /// Analyses a world at time 0, for the least makespan.
    pub fn at_start(world: &World<'_>) -> Result<Structure, Unfit> {
        Structure::of(world, Windows::new(world.timing, world.state, 0.0, world.clock), &Objective::default())
    }

    /// What was recognised in this world, in words.
    pub fn findings(&self, world: &World<'_>) -> Vec<Finding> {
        let all = [
            ("places", self.places()),
            ("exclusive places", self.exclusive_places()),
            ("zones", self.zones()),
            ("exclusive lanes", self.exclusive_lanes()),
            ("postures", self.postures()),
            ("doors", self.doors(world)),
            ("lifts", self.lifts(world)),
            ("moving loads", self.moving_loads()),
            ("batteries", self.batteries()),
            ("time windows", self.time_windows()),
            ("missing numbers", self.missing_numbers()),
        ];
        all.into_iter().filter_map(|(kind, text)| Some(Finding { kind, text: text? })).collect()
    }

    fn places(&self) -> Option<String> {
        let map = &self.map;
        let places: BTreeSet<Vec<&Name>> = map.all_places().map(|at| map.objects(at).collect()).collect();
        let edges = map.graphs.iter().flat_map(|graph| &graph.edges);
        let lanes: BTreeSet<_> = edges.map(|edge| (edge.from, edge.to)).collect();
        Some(format!(
            "{} by {}, and {} by {}",
            count(places.len(), "place"),
            quoted(map.roles.positions.keys())?,
            count(lanes.len(), "one-way lane"),
            quoted(&map.roles.moves)?
        ))
    }

    fn exclusive_places(&self) -> Option<String> {
        let counters: BTreeSet<&Name> =
            self.map.room.values().map(|(counter, _)| &counter.predicate).collect();
        Some(format!(
            "{} with limited capacity, tracked by {}",
            count(self.map.room.len(), "place"),
            quoted(counters)?
        ))
    }

    fn zones(&self) -> Option<String> {
        let zones = &self.map.zones;
        let places = zones.iter().map(|zone| zone.places.len()).sum();
        (places > 0).then(|| format!("{} with {} in all", count(zones.len(), "zone"), count(places, "place")))
    }

    fn exclusive_lanes(&self) -> Option<String> {
        let held =
            || self.map.graphs.iter().flat_map(|graph| &graph.edges).filter(|edge| edge.lane.is_some());
        let lanes: BTreeSet<_> = held().map(|edge| edge.lane).collect();
        let actions: BTreeSet<&Name> = held().map(|edge| &edge.act.action).collect();
        Some(format!("{}, held by {}", count(lanes.len(), "lane"), quoted(actions)?))
    }

    fn postures(&self) -> Option<String> {
        let postures = &self.map.roles.postures;
        let turns = quoted(&postures.turns).map(|turns| format!(", changed in place by {turns}"));
        Some(format!("{}{}", quoted(postures.symbols.keys())?, turns.unwrap_or_default()))
    }

    /// The predicates that say where a vehicle is.
    fn vehicle_predicates(&self) -> BTreeSet<&Name> {
        let states = self.map.vehicles.iter().flat_map(|vehicle| &vehicle.states);
        states.map(|state| &state.atom.predicate).collect()
    }

    /// The enabling actions that move a vehicle, and the others.
    fn calls_and_openers(&self, world: &World<'_>) -> (Vec<&Name>, Vec<&Name>) {
        let vehicles = self.vehicle_predicates();
        let moves_vehicle = |effect: &Effect| match effect {
            Effect::Add(atom) | Effect::Delete(atom) => vehicles.contains(&atom.predicate),
            _ => false,
        };
        self.map.roles.enablers.iter().partition(|name| {
            world.action(name).is_some_and(|action| action.effect.leaves().into_iter().any(moves_vehicle))
        })
    }

    fn doors(&self, world: &World<'_>) -> Option<String> {
        Some(format!("opened en route by {}", quoted(self.calls_and_openers(world).1)?))
    }

    fn lifts(&self, world: &World<'_>) -> Option<String> {
        let lifts = count(self.map.vehicles.len(), "lift");
        let called = quoted(self.calls_and_openers(world).0).map(|calls| format!(", called by {calls}"));
        Some(format!("{lifts} by {}{}", quoted(self.vehicle_predicates())?, called.unwrap_or_default()))
    }

    fn moving_loads(&self) -> Option<String> {
        Some(format!("moves also update {} for the robot's load", quoted(&self.map.roles.load_positions)?))
    }

    fn batteries(&self) -> Option<String> {
        let roles = &self.map.roles;
        let refills = quoted(&roles.refills).unwrap_or_else(|| "no dedicated action".into());
        let batteries = self.map.graphs.iter().filter_map(|graph| graph.battery.as_ref());
        let held = batteries.flat_map(|battery| &battery.refills).flat_map(|refill| &refill.holds);
        let shared = quoted(held.map(|atom| &atom.predicate)).map(|held| format!(", which holds {held}"));
        let functions = quoted(roles.batteries.keys())?;
        let docking = quoted(&roles.docking.actions).map(|actions| format!(", with docking by {actions}"));
        Some(format!(
            "{functions}, refilled by {refills}{}{}",
            shared.unwrap_or_default(),
            docking.unwrap_or_default()
        ))
    }

    fn missing_numbers(&self) -> Option<String> {
        let numbers = self.map.missing_numbers.values().map(ToString::to_string);
        let examples = numbers.reduce(|list, number| format!("{list}, {number}"))?;
        Some(format!("some moves are impossible because :init lacks values such as {examples}"))
    }

    fn time_windows(&self) -> Option<String> {
        let predicates: BTreeSet<&Name> = self.windows.facts().map(|fact| &fact.predicate).collect();
        Some(format!("{} of {}", count(self.windows.facts().count(), "timed fact"), quoted(predicates)?))
    }
}

/// Names in backticks, with commas between them; `None` if there are none.
pub fn quoted<'a>(names: impl IntoIterator<Item = &'a Name>) -> Option<String> {
    let names: BTreeSet<&str> = names.into_iter().map(written).collect();
    names.into_iter().map(|name| format!("`{name}`")).reduce(|list, name| format!("{list}, {name}"))
}

/// A number with its noun.
pub fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
