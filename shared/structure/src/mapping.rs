//! Builds the map from the instances of the move actions.
//!
//! [`Roles`] says which actions are moves. They are grounded once for each class of robots that move alike, and each
//! instance becomes an edge. Here a *gate* is a changing literal that a move needs, such as an open door, and an
//! *enabler* is a step that opens a gate. *Room* is the capacity for robots that is left at a place. A *cabin* is a
//! lift that the domain models as a place. An *anonymous* fact has an empty name in place of its robot.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, AssignOp, Condition, Effect, GroundAtom};
use lamma_pddl::durative::Moment;
use lamma_planner::interpreter::{Outcome, Unmet};
use lamma_planner::{GroundAction, Interpreter, Literal};
use lamma_roadmap::Turns;

use crate::actions::{objects_in, symbols};
use crate::battery::Battery;
use crate::cabins::{Gated, Trip, trips};
use crate::clock::Time;
use crate::enablers::Enablers;
use crate::ids::Place;
use crate::join::Join;
use crate::linear::{Linear, compared, margins, repetitions, shift};
use crate::loads::without_loads;
use crate::map::{Edge, Graph, Map, Ride, Vehicle};
use crate::objective::Objective;
use crate::reserves::{add_turns, reserves};
use crate::roles::Roles;
use crate::turns::{Grounding, Poses};
use crate::unfit::Unfit;
use crate::windows::Windows;
use crate::world::{Robot, World, anonymous, personal, requirements};
use crate::zones::{Borders, Change};

/// The most instances of one move action.
const MOST_EDGES: usize = 2_000_000;
/// The set-up time of a vehicle that cannot come.
const NO_SETUP: Time = 1 << 43;

impl Map {
    /// The map of a world.
    pub(crate) fn new(world: &World<'_>, windows: &Windows, objective: &Objective) -> Result<Map, Unfit> {
        let mut excluded = BTreeSet::new();
        let mut has_postures = true;
        loop {
            let roles = Roles::find(world, &excluded, has_postures);
            let map = Mapper::new(world, windows, objective, roles).map()?;
            // If no robot can ever come back to a position, these positions are stages of its work and not places. So
            // other predicates are tried.
            if !map.roles.positions.is_empty() && !map.graphs.iter().any(|graph| has_cycle(graph)) {
                excluded.extend(map.roles.positions.into_keys());
                continue;
            }
            let blocked = map.obstacles();
            let map = map.without(|edge| blocked.contains(&edge.to));
            let mut map = if map.has_traffic() { map.renumbered() } else { map };
            if map.find_poses(world, objective).is_some() || !std::mem::take(&mut has_postures) {
                add_turns(&mut map);
                return Ok(map);
            }
        }
    }
}

/// What a move needs beside its robot's position.
struct Needs {
    /// Changing literals, such as an open door.
    gates: Vec<Literal>,
    /// The predicates, functions and objects that identify the lane which the move holds while it runs.
    lane: BTreeSet<Name>,
    /// Where its vehicle is before and after.
    boarded: Option<(Literal, Literal)>,
    /// What counts the room at its target, and for how many more robots there is some.
    room: Option<(GroundAtom, u32)>,
    /// Where the target's room is counted by objects, such as `n0` and `n1`: the fact that the move deletes, and the
    /// one that it adds.
    level: Option<(GroundAtom, GroundAtom)>,
}

struct Mapper<'a> {
    world: &'a World<'a>,
    windows: &'a Windows,
    objective: &'a Objective,
    map: Map,
    lanes: BTreeMap<BTreeSet<Name>, u32>,
    /// Each vehicle's number, by its predicate and the arguments that stay the same.
    vehicles: BTreeMap<GroundAtom, usize>,
    /// Where a counter is made of objects: for each of its facts, the one that an entering robot replaces it by.
    levels: BTreeMap<Place, BTreeMap<GroundAtom, GroundAtom>>,
    borders: Borders,
}

impl<'a> Mapper<'a> {
    fn new(world: &'a World<'a>, windows: &'a Windows, objective: &'a Objective, roles: Roles) -> Self {
        let map = Map { roles, clock: world.clock, ..Map::default() };
        let (lanes, vehicles, levels, borders) = Default::default();
        Mapper { world, windows, objective, map, lanes, vehicles, levels, borders }
    }

    fn map(mut self) -> Result<Map, Unfit> {
        let world = self.world;
        // A quantifier over all robots or loads would be expanded for every move.
        let loads = &self.map.roles.load_positions;
        let mut domain = world.domain.clone();
        let mut crowded = BTreeSet::new();
        for action in domain.actions.iter_mut().filter(|action| self.map.roles.moves.contains(&action.name)) {
            let (room, rest): (Vec<_>, Vec<_>) = action
                .precondition
                .conjuncts()
                .into_iter()
                .partition(|part| self.map.roles.asks_for_room(world, part));
            crowded.extend((!room.is_empty()).then(|| action.name.clone()));
            action.precondition = Condition::And(rest.into_iter().cloned().collect());
            *action = without_loads(action, loads);
        }
        let is_same = crowded.is_empty() && loads.is_empty();
        let simpler = if is_same { None } else { Interpreter::new(&domain, world.objects).ok() };
        let interpreter = simpler.as_ref().unwrap_or(world.interpreter);
        let (graph_of, representatives) = self.classes();
        for robot in representatives {
            let graph = self.graph(&world.robots[robot], interpreter, &crowded)?;
            self.map.graphs.push(graph.into());
        }
        for (&place, levels) in &self.levels {
            let Some(mut counter) = levels.keys().next().cloned() else { continue };
            counter.args.retain(|arg| self.map.places[place].args.contains(arg));
            let now = levels.keys().find(|level| world.state.facts.contains(level));
            let higher = std::iter::successors(now, |level| levels.get(level)).skip(1).take(levels.len());
            self.map.room.insert(place, (counter, higher.count() as u32));
        }
        self.map.share_room();
        let robots: BTreeMap<&Name, usize> =
            world.robots.iter().enumerate().map(|(at, robot)| (&robot.name, at)).collect();
        self.map.starts = vec![None; robots.len()];
        for fact in &world.state.facts {
            let Some(object) =
                self.map.roles.positions.get(&fact.predicate).and_then(|&at| fact.args.get(at))
            else {
                continue;
            };
            let position = anonymous(fact, object);
            // Where a quantifier asks for room, whoever is there takes it.
            let counted = self.map.place(&position).and_then(|place| self.map.room.get_mut(&place));
            for room in counted.into_iter().filter(|room| room.0 == position) {
                room.1 = 0;
            }
            if let Some(&robot) = robots.get(object) {
                self.map.starts[robot] = Some(self.place(position));
            }
        }
        self.map.link();
        for at in 0..self.map.graphs.len() {
            let reserves = reserves(&self.map, &self.map.graphs[at]);
            if let Some(battery) = &mut Arc::make_mut(&mut self.map.graphs[at]).battery {
                battery.reserves = reserves;
            }
        }
        self.map.zones = self.borders.zones(&self.map);
        self.map.graph_of = graph_of;
        self.map.find_shifts(world, self.windows);
        Ok(self.map)
    }

    /// For each robot the number of its graph, and for each graph its first robot. Robots share a graph if they have the
    /// same pace and actions for getting around, and the same static facts, numbers and prices that those read.
    fn classes(&self) -> (Vec<usize>, Vec<usize>) {
        let world = self.world;
        let roles = &self.map.roles;
        let actions = world.domain.actions.iter().filter(|action| !roles.is_work(&action.name));
        let read: BTreeSet<&Name> = actions.flat_map(symbols).collect();
        let mut traits: BTreeMap<&Name, Vec<(GroundAtom, u64)>> =
            world.robots.iter().map(|robot| (&robot.name, Vec::new())).collect();
        let statics = world.statics.state;
        let numbers = statics
            .values
            .iter()
            .chain(&self.objective.prices)
            .map(|(function, value)| (function, value.to_bits()));
        let batteries =
            world.state.values.keys().filter(|function| roles.batteries.contains_key(&function.predicate));
        let all = statics.facts.iter().chain(batteries).map(|fact| (fact, 0)).chain(numbers);
        for (atom, value) in all.filter(|(atom, _)| read.contains(&atom.predicate)) {
            for arg in &atom.args {
                if let Some(own) = traits.get_mut(arg) {
                    own.push((anonymous(atom, arg), value));
                }
            }
        }
        let named = objects_in(world.domain);
        let mut numbers = BTreeMap::new();
        let mut representatives = Vec::new();
        let graph_of = world.robots.iter().enumerate().map(|(at, robot)| {
            let skills: Vec<&Name> = robot.skills.iter().filter(|skill| !roles.is_work(skill)).collect();
            let mut own = traits.remove(&robot.name).unwrap_or_default();
            own.sort();
            let pace = world.paces.get(&robot.name).map(|pace| pace.to_bits());
            *numbers.entry((skills, own, pace, named.get(&robot.name))).or_insert_with(|| {
                representatives.push(at);
                representatives.len() - 1
            })
        });
        (graph_of.collect(), representatives)
    }

    fn place(&mut self, fact: GroundAtom) -> Place {
        let places = &mut self.map.places;
        *self.map.numbers.entry(fact).or_insert_with_key(|fact| {
            places.push(fact.clone());
            Place(places.len() - 1)
        })
    }

    fn graph(
        &mut self,
        robot: &Robot,
        interpreter: &Interpreter,
        crowded: &BTreeSet<Name>,
    ) -> Result<Graph, Unfit> {
        let world = self.world;
        let roles = self.map.roles.clone();
        let enablers = Enablers::new(world, &roles, robot);
        let mut battery = Battery::of(world, &roles, self.objective, robot);
        let mut poses = Poses::new(
            Grounding { world, roles: &roles, objective: self.objective, battery: battery.as_ref() },
            robot,
        );
        let mut gated: Vec<Gated> = Vec::new();
        for schema in roles.moves.intersection(&robot.skills).filter_map(|name| world.action(name)) {
            let join =
                Join { world, action: schema, state: None, positions: &roles.positions, most: MOST_EDGES };
            let vacates_at_start = self.vacates_at_start(schema);
            let too_many = || Unfit::TooManyMoves { action: schema.name.clone(), most: MOST_EDGES };
            for act in join.acts_of(&robot.name).ok_or_else(too_many)? {
                let action = world
                    .statics
                    .instantiate(interpreter, &act)
                    .filter(|action| !action.precondition.is_false());
                let Some(action) = action else { continue };
                if let Err(Unmet::Undefined(number)) = action.duration.value(&world.state.values) {
                    self.note_missing(number);
                }
                let Some((mut edge, gates)) = self.edge(&action) else { continue };
                if let Some(battery) = &mut battery {
                    let (energy, least) = battery.demand(&robot.name, &action, world.state);
                    edge.energy = energy;
                    let certain = battery.certain_use(&robot.name, &action, world.state);
                    battery.floor = battery.floor.max(least - certain);
                } else if !roles.batteries.is_empty() {
                    self.note_missing_charge(&action);
                }
                if crowded.contains(&schema.name) {
                    self.map.room.entry(edge.to).or_insert((self.map.places[edge.to].clone(), 1));
                }
                gated.push((Edge { vacates_at_start, rule: poses.add_rule(&roles, &action), ..edge }, gates));
            }
        }
        if let Some(battery) = &mut battery
            && battery.floor.is_infinite()
        {
            battery.floor = battery.floor_of_work(world, &roles, robot);
        }
        if let Some(battery) = &mut battery {
            battery.floor = battery.floor.max(battery.level_for_docking(world, &robot.name));
        }
        let mut everywhere = gated.first().map(|first| first.1.clone()).unwrap_or_default();
        everywhere.retain(|gate| gated.iter().all(|(_, gates)| gates.contains(gate)));
        self.ride_through_cabins(&mut gated, &enablers);
        let mut edges = self.passable(gated, &enablers);
        self.time_setups(&mut edges, &enablers);
        Ok(Graph {
            edges,
            incoming: Vec::new(),
            enablers,
            poses: Arc::new(poses),
            battery,
            gates: everywhere,
        })
    }

    fn note_missing(&mut self, number: GroundAtom) {
        self.map.missing_numbers.entry(number.predicate.clone()).or_insert(number);
    }

    /// Records the battery of a move as a missing number, for a robot that has no charge in the state.
    fn note_missing_charge(&mut self, action: &GroundAction) {
        for number in compared(&action.precondition) {
            if self.map.roles.batteries.contains_key(&number.predicate) {
                self.note_missing(number);
            }
        }
    }

    /// Replaces the moves into each cabin by trips through it. A cabin with a robot in it stays a place.
    fn ride_through_cabins(&mut self, gated: &mut Vec<Gated>, enablers: &Enablers) {
        let mut trips = trips(gated, &self.map.places, enablers);
        let state = self.world.state;
        let robots = &self.world.robots;
        trips.retain(|Trip { cabin, .. }| {
            let is_inside =
                |robot: &Robot| state.facts.contains(&personal(&self.map.places[*cabin], &robot.name));
            self.map.room.get(cabin).is_none_or(|(_, room)| *room > 0) && !robots.iter().any(is_inside)
        });
        let cabins: BTreeSet<Place> = trips.iter().map(|trip| trip.cabin).collect();
        gated.retain(|(edge, _)| !cabins.contains(&edge.to));
        self.map.room.retain(|place, _| !cabins.contains(place));
        for Trip { edge: (edge, gates), from, to, .. } in trips {
            gated.push((Edge { ride: Some(self.ride(from, to)), ..edge }, gates));
        }
    }

    fn vacates_at_start(&self, action: &Action) -> bool {
        let durative = self.world.timing.durative.iter().find(|durative| durative.name == action.name);
        let late =
            durative.iter().flat_map(|durative| &durative.effects).filter(|timed| timed.at == Moment::End);
        let mut symbols = late.flat_map(|timed| timed.effect.leaves()).filter_map(|effect| match effect {
            Effect::Add(atom) | Effect::Delete(atom) => Some(&atom.predicate),
            Effect::Assign(_, term, _) => Some(&term.function),
            _ => None,
        });
        let occupancy = &self.map.roles.occupancy;
        durative.is_some() && !occupancy.is_empty() && !symbols.any(|symbol| occupancy.contains(symbol))
    }

    fn edge(&mut self, action: &GroundAction) -> Option<Gated> {
        let robot = action.act.args.first()?;
        let roles = &self.map.roles;
        let required = requirements(&action.precondition);
        let made: Vec<&Literal> = action.literal_effects().map(|(_, literal)| literal).collect();
        let position = |literals: &[&Literal]| {
            let own = literals.iter().find(|literal| literal.holds && roles.locates(&literal.atom, robot))?;
            Some(anonymous(&own.atom, robot))
        };
        let from = position(&required)?;
        let to = position(&made)?;
        let time = self.world.ticks(action, self.world.state).filter(|_| from != to)?;
        let Needs { gates, lane, boarded, room, level } = self.needs(action, &from, &to)?;
        let changes = self.zone_changes(action, &required);
        let from = self.place(from);
        let to = self.place(to);
        for (change, limit) in changes {
            self.borders.add((from, to), change, limit);
        }
        self.map.room.extend(room.map(|room| (to, room)));
        if let Some((level, next)) = level {
            self.levels.entry(to).or_default().insert(level, next);
        }
        let next = self.lanes.len() as u32;
        let edge = Edge {
            from,
            to,
            act: action.act.clone(),
            leaving: None,
            time,
            preparation: 0,
            vacates_at_start: false,
            cost: self.objective.cost(action),
            energy: 0.0,
            lane: (!lane.is_empty()).then(|| *self.lanes.entry(lane).or_insert(next)),
            ride: boarded.map(|(before, after)| self.ride(before, after)),
            restrictions: Vec::new(),
            rule: 0,
            turns: Turns::default(),
        };
        Some((edge, gates))
    }

    /// What a move between these anonymous positions needs.
    fn needs(&self, action: &GroundAction, from: &GroundAtom, to: &GroundAtom) -> Option<Needs> {
        let robot = action.act.args.first()?;
        let roles = &self.map.roles;
        let required = requirements(&action.precondition);
        let made: Vec<&Literal> = action.literal_effects().map(|(_, literal)| literal).collect();
        let is_reversed = |literal: &Literal| {
            made.iter().any(|other| other.atom == literal.atom && other.holds != literal.holds)
        };
        let names_target =
            |atom: &GroundAtom| atom.args.iter().any(|arg| to.args.contains(arg) && !from.args.contains(arg));
        let mut gates = Vec::new();
        let mut lane = BTreeSet::new();
        let mut boarded = None;
        let mut room = None;
        let mut level = None;
        for &literal in required.iter().filter(|literal| !roles.locates(&literal.atom, robot)) {
            let predicate = &literal.atom.predicate;
            if made.contains(&literal)
                && !literal.atom.args.contains(robot)
                && !roles.occupancy.contains(predicate)
            {
                lane.extend(literal.atom.args.iter().chain([predicate]).cloned());
            } else if roles.occupancy.contains(predicate) {
                if is_reversed(literal) && names_target(&literal.atom) && room.is_none() {
                    let is_free = self.world.state.facts.contains(&literal.atom) == literal.holds;
                    room = Some((literal.atom.clone(), u32::from(is_free)));
                    let is_next = |other: &&&Literal| {
                        literal.holds
                            && other.holds
                            && other.atom.predicate == *predicate
                            && names_target(&other.atom)
                    };
                    level = made.iter().find(is_next).map(|next| (literal.atom.clone(), next.atom.clone()));
                }
            } else if roles.vehicles.contains(predicate) && is_reversed(literal) {
                let arrives = made
                    .iter()
                    .find(|other| other.atom.predicate == *predicate && other.holds == literal.holds);
                boarded = Some((literal.clone(), (*arrives?).clone()));
            } else if !roles.zones.contains(predicate)
                && !roles.postures.has(predicate)
                && !roles.docking.has(predicate)
            {
                gates.push(Literal { atom: anonymous(&literal.atom, robot), holds: literal.holds });
            }
        }
        for effect in &action.effects {
            let Outcome::Assign(op, counter, _) = &effect.outcome else { continue };
            if roles.occupancy.contains(&counter.predicate) {
                let left = names_target(counter).then(|| self.room_left(action, counter)).flatten();
                room = room.or(left.map(|left| (counter.clone(), left)));
            } else if *op == AssignOp::Decrease
                && !counter.args.contains(robot)
                && shift(action, counter)?.constant == 0.0
            {
                lane.extend(counter.args.iter().chain([&counter.predicate]).cloned());
            }
        }
        Some(Needs { gates, lane, boarded, room, level })
    }

    /// What a move changes that may count the robots in a zone, each with how often it could be done now.
    fn zone_changes(&self, action: &GroundAction, required: &[&Literal]) -> Vec<(Change, Option<u32>)> {
        let roles = &self.map.roles;
        let robot = &action.act.args[0];
        let changes = action.effects.iter().filter_map(|effect| match &effect.outcome {
            Outcome::Literal(Literal { atom, holds }) if roles.zones.contains(&atom.predicate) => {
                let is_taken = required.iter().any(|needed| needed.atom == *atom && needed.holds != *holds);
                let limit = is_taken.then(|| u32::from(self.world.state.facts.contains(atom) != *holds));
                Some(((atom.clone(), *holds), limit))
            }
            Outcome::Assign(_, counter, _) if !counter.args.contains(robot) => {
                let is_other =
                    [&roles.occupancy, &roles.tallies].iter().any(|own| own.contains(&counter.predicate));
                let amount = (!is_other).then(|| shift(action, counter))??.constant;
                (amount != 0.0).then(|| ((counter.clone(), amount > 0.0), self.room_left(action, counter)))
            }
            Outcome::Literal(_) | Outcome::Assign(..) => None,
        });
        changes.collect()
    }

    /// How many more robots a counter lets in; `None` if the move does not ask it.
    fn room_left(&self, action: &GroundAction, counter: &GroundAtom) -> Option<u32> {
        let change = shift(action, counter)?;
        let values = &self.world.state.values;
        if change.factor(counter) != 0.0 {
            // A number that is assigned is a flag.
            let mut bounds = margins(&action.precondition);
            bounds.retain(|margin| margin.factor(counter) != 0.0);
            let is_kept = |margin: &Linear| margin.value(values).is_some_and(|value| value > -1e-9);
            return (!bounds.is_empty()).then(|| u32::from(bounds.iter().all(is_kept)));
        }
        repetitions(action, counter, change.value(values)?, values)
    }

    fn ride(&mut self, before: Literal, after: Literal) -> Ride {
        let same =
            before.atom.args.iter().zip(&after.atom.args).filter(|(a, b)| a == b).map(|(arg, _)| arg.clone());
        let key = GroundAtom { predicate: before.atom.predicate.clone(), args: same.collect() };
        let next = self.vehicles.len();
        let vehicle = *self.vehicles.entry(key).or_insert(next);
        self.map.vehicles.resize_with(self.vehicles.len(), Vehicle::default);
        let own = &mut self.map.vehicles[vehicle];
        let [from, to] = [before, after].map(|literal| {
            own.states.iter().position(|state| *state == literal).unwrap_or_else(|| {
                if self.world.state.facts.contains(&literal.atom) == literal.holds {
                    own.state = own.states.len();
                }
                own.states.push(literal);
                own.states.len() - 1
            })
        });
        Ride { vehicle, from, to }
    }

    /// The edges whose gates are open, or can be opened on the spot.
    fn passable(&self, gated: Vec<Gated>, enablers: &Enablers) -> Vec<Edge> {
        let holds = |literal: &Literal| self.world.state.facts.contains(&literal.atom) == literal.holds;
        let opening = |edge: &Edge, gate: &Literal| {
            enablers.steps(&self.map.places[edge.from], gate, holds).map(|found| found.1)
        };
        let mut opened: BTreeSet<(Place, &Literal)> = BTreeSet::new();
        for (edge, gates) in &gated {
            opened.extend(
                gates
                    .iter()
                    .filter(|gate| enablers.can_make(gate) && opening(edge, gate).is_some())
                    .map(|gate| (edge.to, gate)),
            );
        }
        let open = |(edge, gates): &Gated| {
            let mut edge = edge.clone();
            for gate in gates {
                let is_own = gate.atom.args.iter().any(|arg| arg.as_str().is_empty());
                if is_own && !enablers.can_make(gate) {
                    edge.restrictions.push(gate.clone());
                } else if self.map.roles.shutting.contains(&gate.atom.predicate) && !is_own {
                    // This door shuts behind each robot, so every passage includes opening it. A robot that cannot open
                    // it gets no edge, since it would pass once at most.
                    let is_so = |literal: &Literal| literal != gate && holds(literal);
                    edge.preparation += enablers.steps(&self.map.places[edge.from], gate, is_so)?.1;
                } else if !is_own && !self.windows.changes(&gate.atom) && !holds(gate) {
                    // A robot that has come in through a door finds it open.
                    edge.preparation +=
                        opening(&edge, gate).or(opened.contains(&(edge.from, gate)).then_some(0))?;
                }
            }
            Some(edge)
        };
        gated.iter().filter_map(open).collect()
    }

    /// Finds how long vehicles take to come, and gives each ride the mean.
    fn time_setups(&mut self, edges: &mut [Edge], enablers: &Enablers) {
        let mut means: BTreeMap<(usize, usize), Time> = BTreeMap::new();
        for edge in edges {
            let Some(ride) = edge.ride else { continue };
            let vehicle = &mut self.map.vehicles[ride.vehicle];
            edge.preparation += *means.entry((ride.vehicle, ride.from)).or_insert_with(|| {
                let count = vehicle.states.len();
                vehicle.setup.resize(count, Vec::new());
                let times = enablers.times(&self.map.places[edge.from], &vehicle.states[ride.from]);
                for (row, state) in vehicle.setup.iter_mut().zip(&vehicle.states) {
                    row.resize(count, NO_SETUP);
                    let time = times.get(&Some(state.clone())).into_iter().chain(times.get(&None)).min();
                    row[ride.from] = row[ride.from].min(time.copied().unwrap_or(NO_SETUP));
                }
                times.values().sum::<Time>() / times.len().max(1) as Time
            });
        }
    }
}

/// Whether a robot can come back to a place.
fn has_cycle(graph: &Graph) -> bool {
    let mut outgoing = vec![0_usize; graph.incoming.len()];
    for edge in &graph.edges {
        outgoing[edge.from] += 1;
    }
    let mut dead_ends: Vec<Place> =
        Place::all(outgoing.len()).filter(|&place| outgoing[place] == 0).collect();
    while let Some(place) = dead_ends.pop() {
        for from in graph.incoming[place].iter().map(|&edge| graph.edges[edge].from) {
            outgoing[from] -= 1;
            dead_ends.extend((outgoing[from] == 0).then_some(from));
        }
    }
    outgoing.iter().any(|&count| count > 0)
}
