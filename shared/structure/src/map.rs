//! Places, and for each kind of robot the moves between them.
//!
//! A graph is the domain transition graph (Helmert, "The Fast Downward planning system", JAIR 26, 2006) of the robot's
//! position.
//!
//! The scheduler, the router and the dispatcher all read this [`Map`], which `mapping` builds. An *anonymous* fact has
//! an empty name in place of its robot. *Room* is the capacity for robots that is left. An *enabler* is a step that
//! prepares a move, such as opening a door, and a *cabin* is a lift that the domain models as a place.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundAct, Literal, WorldState};
use lamma_roadmap::Turns;

use crate::battery::Battery;
use crate::clock::{Clock, Time};
use crate::enablers::Enablers;
use crate::ids::{Place, RobotId};
use crate::roles::Roles;
use crate::turns::Poses;
use crate::windows::Interval;

/// How the robots of a world get around. It has no places if they do not.
#[derive(Clone, Debug, Default)]
pub struct Map {
    /// The roles that it was built on.
    pub roles: Roles,
    /// The length of its ticks.
    pub clock: Clock,
    /// For each place, the anonymous fact that says that a robot is there.
    pub places: Vec<GroundAtom>,
    pub(crate) numbers: BTreeMap<GroundAtom, Place>,
    /// For each place with limited room: what counts the room, and for how many more robots there is some now.
    pub room: BTreeMap<Place, (GroundAtom, u32)>,
    /// Sets of places with limited room.
    pub zones: Vec<Zone>,
    /// One graph for each set of robots that move and recharge alike. Copies of the map share them.
    pub graphs: Vec<Arc<Graph>>,
    /// For each robot, its index into [`Map::graphs`].
    pub graph_of: Vec<usize>,
    /// For each robot, its place if it has one.
    pub starts: Vec<Option<Place>>,
    /// For each robot: the first tick at which it may set out, and the last at which a move may end, with its gap.
    pub shifts: Vec<Interval>,
    /// The shared vehicles.
    pub vehicles: Vec<Vehicle>,
    /// For each function: the first of its numbers that a move needs and that has no value.
    pub(crate) missing_numbers: BTreeMap<Name, GroundAtom>,
}

/// A set of places with limited room.
#[derive(Clone, Debug)]
pub struct Zone {
    /// Its places.
    pub places: BTreeSet<Place>,
    /// For how many more robots there is room now.
    pub room: u32,
    /// If it holds one robot: the literal that holds while it is empty.
    pub vacancy: Option<Literal>,
}

/// The moves of some robots.
#[derive(Clone, Debug, Default)]
pub struct Graph {
    /// In no order.
    pub edges: Vec<Edge>,
    /// For each place: the edges that end there.
    pub incoming: Vec<Vec<usize>>,
    /// What makes moves possible.
    pub enablers: Enablers,
    /// The turns that the graph's robots can make on the spot.
    pub(crate) poses: Arc<Poses>,
    /// The battery that the graph's robots use up.
    pub battery: Option<Battery>,
    /// The anonymous literals that all moves require, such as being on shift.
    pub(crate) gates: Vec<Literal>,
}

/// A move.
#[derive(Clone, Debug)]
pub struct Edge {
    /// Its origin.
    pub from: Place,
    /// Its target.
    pub to: Place,
    /// The move's step, with any robot of the graph as its actor.
    pub act: GroundAct,
    /// Where `act` boards a cabin: the step that leaves it after the ride.
    pub leaving: Option<GroundAct>,
    /// The ticks of the move itself.
    pub time: Time,
    /// The ticks that opening a door or calling a vehicle is expected to take before it.
    pub preparation: Time,
    /// Whether the origin is free for others as soon as it starts.
    pub vacates_at_start: bool,
    /// What it adds to the objective.
    pub cost: f64,
    /// What it uses of the battery.
    pub energy: f64,
    /// A number for the lane that it holds meanwhile, the same in both directions.
    pub lane: Option<u32>,
    /// The shared vehicle that it uses.
    pub ride: Option<Ride>,
    /// The anonymous literals that it requires of its robot and that only work changes, such as being empty.
    pub restrictions: Vec<Literal>,
    /// An index into the graph's posture rules: what the move needs of its robot's posture, and does to it.
    pub(crate) rule: usize,
    /// What has to be done on the spot before it.
    pub turns: Turns<Time>,
}

impl Edge {
    /// Its steps, without those that prepare them.
    pub fn acts(&self) -> impl Iterator<Item = &GroundAct> {
        [&self.act].into_iter().chain(&self.leaving)
    }
}

/// The use of a vehicle by a move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ride {
    /// An index into [`Map::vehicles`].
    pub vehicle: usize,
    /// Its state before.
    pub from: usize,
    /// Its state after.
    pub to: usize,
}

/// Something that carries one robot at a time, and has to come to it first: a lift, a ferry.
#[derive(Clone, Debug, Default)]
pub struct Vehicle {
    /// Where it can be.
    pub states: Vec<Literal>,
    /// Where it is now.
    pub state: usize,
    /// The ticks that it takes to come from each state to each.
    pub setup: Vec<Vec<Time>>,
}

impl Map {
    /// The place that a fact puts a robot at.
    pub fn place_of(&self, fact: &GroundAtom, robot: &Name) -> Option<Place> {
        self.roles
            .locates(fact, robot)
            .then(|| self.numbers.get(&crate::world::anonymous(fact, robot)).copied())?
    }

    /// The place of an anonymous fact.
    pub fn place(&self, fact: &GroundAtom) -> Option<Place> {
        self.numbers.get(fact).copied()
    }

    /// All places, ascending.
    pub fn all_places(&self) -> impl Iterator<Item = Place> + Clone + use<> {
        Place::all(self.places.len())
    }

    /// The objects that name a place.
    pub fn objects(&self, place: Place) -> impl Iterator<Item = &Name> {
        self.places[place].args.iter().filter(|arg| !arg.as_str().is_empty())
    }

    /// Where each of these robots is in a state.
    pub fn locate(&self, robots: &[&Name], state: &WorldState) -> Vec<Option<Place>> {
        let mut places = BTreeMap::new();
        for (predicate, &at) in &self.roles.positions {
            let first = GroundAtom { predicate: predicate.clone(), args: Vec::new() };
            for fact in state.facts.range(first..).take_while(|fact| fact.predicate == *predicate) {
                places.extend(fact.args.get(at).and_then(|robot| Some((robot, self.place_of(fact, robot)?))));
            }
        }
        robots.iter().map(|robot| places.get(robot).copied()).collect()
    }

    /// The step with the objects of the place `from` replaced by those of `to`.
    pub fn relocated(&self, act: &GroundAct, from: Place, to: Place) -> GroundAct {
        let renamed = |arg| {
            self.objects(from).zip(self.objects(to)).find(|(old, _)| *old == arg).map_or(arg, |it| it.1)
        };
        GroundAct { action: act.action.clone(), args: act.args.iter().map(renamed).cloned().collect() }
    }

    /// The graph of a robot.
    pub fn graph(&self, robot: RobotId) -> &Graph {
        &self.graphs[self.graph_of[robot]]
    }

    /// See [`Battery::reserves`]; 0 without a battery or a place.
    pub fn reserve(&self, graph: usize, place: Option<Place>) -> f64 {
        let reserves = self.graphs[graph].battery.as_ref().map(|battery| &battery.reserves);
        reserves.zip(place).and_then(|(reserves, place)| reserves.get(place.0).copied()).unwrap_or(0.0)
    }

    /// Whether a robot is at a place and has moves.
    pub fn is_mobile(&self, robot: RobotId) -> bool {
        self.starts[robot].is_some() && !self.graph(robot).edges.is_empty()
    }

    /// The places whose room is taken by something that cannot move, such as a lost robot.
    pub(crate) fn obstacles(&self) -> BTreeSet<Place> {
        let occupied: BTreeSet<&GroundAtom> =
            self.starts.iter().filter_map(|start| Some(&self.room.get(&(*start)?)?.0)).collect();
        let full = self.room.iter().filter(|(_, (counter, room))| *room == 0 && !occupied.contains(counter));
        let closed = self.zones.iter().filter(|zone| zone.room == 0 && self.robots_in(zone) == 0);
        full.map(|(place, _)| place).chain(closed.flat_map(|zone| &zone.places)).copied().collect()
    }

    /// How many robots start in a zone.
    pub fn robots_in(&self, zone: &Zone) -> u32 {
        self.starts.iter().flatten().filter(|start| zone.places.contains(start)).count() as u32
    }

    /// The map without some edges.
    #[must_use]
    pub fn without(mut self, is_dropped: impl Fn(&Edge) -> bool) -> Map {
        for graph in self.graphs.iter_mut().map(Arc::make_mut) {
            graph.edges.retain(|edge| !is_dropped(edge));
        }
        self.link();
        self
    }

    /// Puts the robots into this order of their present numbers.
    pub fn reorder_robots(&mut self, order: &[RobotId]) {
        self.graph_of = order.iter().map(|&robot| self.graph_of[robot]).collect();
        self.starts = order.iter().map(|&robot| self.starts[robot]).collect();
        self.shifts = order.iter().map(|&robot| self.shifts[robot]).collect();
    }

    pub(crate) fn link(&mut self) {
        for graph in self.graphs.iter_mut().map(Arc::make_mut) {
            graph.incoming = vec![Vec::new(); self.places.len()];
            for (at, edge) in graph.edges.iter().enumerate() {
                graph.incoming[edge.to].push(at);
            }
        }
    }

    /// Whether robots can be in each other's way.
    pub fn has_traffic(&self) -> bool {
        !self.room.is_empty()
            || !self.zones.is_empty()
            || self.graphs.iter().flat_map(|graph| &graph.edges).any(|edge| edge.lane.is_some())
    }
}
