//! Translates the map that was recognised from the PDDL (the *survey*) into the dispatcher's roadmap, and its numbers back.
//!
//! The dispatcher's places are called *cells* here. Several places of the map share a cell if they differ only in a heading. An
//! *anonymous* fact is one with its robot's name left out.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_dispatch::{self as dispatch, Dispatcher, Link, Roadmap, RobotId, Stop};
use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundAct, WorldState};
use lamma_planning::operations::{Errand, Stage, Survey};
use lamma_planning::plan::stages::PlanningStage;
use lamma_structure::energy::EnergyPolicy;
use lamma_structure::{Battery, Edge, Graph, Map, Place, Refill, Time};

use super::restrictions::Restrictions;

pub(super) struct Site {
    pub survey: Arc<Survey>,
    pub policy: EnergyPolicy,
    /// By graph of the map: the level of a full battery.
    full_levels: Vec<f64>,
    /// By graph of the map: the greatest level at which a refill starts.
    start_levels: Vec<f64>,
    /// For each place of the map: the dispatcher's.
    cells: Vec<dispatch::Place>,
    /// By cell: how many robots were there when the map was surveyed.
    occupants: BTreeMap<dispatch::Place, usize>,
    /// By member.
    robots: BTreeMap<usize, RobotId>,
    /// By graph of the map.
    restrictions: Vec<Restrictions>,
    /// The last set of members that was translated, with its robots.
    last_set: (Arc<BTreeSet<usize>>, Arc<BTreeSet<RobotId>>),
}

fn start_level(graph: &Graph) -> f64 {
    graph
        .battery
        .iter()
        .flat_map(|it| &it.refills)
        .map(|refill| refill.most)
        .fold(f64::NEG_INFINITY, f64::max)
}

impl Site {
    pub fn new(survey: Arc<Survey>, policy: EnergyPolicy) -> Site {
        let robots = survey.robots.iter().enumerate().map(|(robot, (member, _))| (*member, RobotId(robot)));
        let map = &survey.structure.map;
        let (cells, mut occupants) = (map.cells(), BTreeMap::new());
        for &start in map.starts.iter().flatten() {
            *occupants.entry(cells[start]).or_default() += 1;
        }
        Site {
            cells,
            occupants,
            policy,
            full_levels: map
                .graphs
                .iter()
                .map(|graph| graph.battery.as_ref().map_or(0.0, Battery::full))
                .collect(),
            start_levels: map.graphs.iter().map(|graph| start_level(graph)).collect(),
            robots: robots.collect(),
            restrictions: Restrictions::of(&map.graphs),
            last_set: Default::default(),
            survey,
        }
    }

    pub(crate) fn map(&self) -> &Map {
        &self.survey.structure.map
    }

    pub fn robot(&self, member: usize) -> Option<RobotId> {
        self.robots.get(&member).copied()
    }

    /// The robots among some members. The jobs of one enquiry share their set, which may be a large part of the team.
    pub(crate) fn robots_among(&mut self, members: &Arc<BTreeSet<usize>>) -> Arc<BTreeSet<RobotId>> {
        if self.last_set.0 != *members {
            let robots = members.iter().filter_map(|&member| self.robot(member)).collect();
            self.last_set = (members.clone(), Arc::new(robots));
        }
        self.last_set.1.clone()
    }

    pub(crate) fn robot_ids(&self) -> impl Iterator<Item = RobotId> + use<> {
        (0..self.survey.robots.len()).map(RobotId)
    }

    pub(crate) fn member(&self, robot: RobotId) -> usize {
        self.survey.robots[robot.0].0
    }

    pub fn name(&self, robot: RobotId) -> &Name {
        &self.survey.robots[robot.0].1
    }

    pub(crate) fn graph(&self, robot: RobotId) -> &Graph {
        &self.map().graphs[self.map().graph_of[robot.0]]
    }

    /// The level of a robot's battery in a state.
    pub fn level(&self, robot: RobotId, state: &WorldState) -> Option<f64> {
        self.graph(robot).battery.as_ref()?.level(self.name(robot), state)
    }

    pub(crate) fn full_level(&self, robot: RobotId) -> f64 {
        self.full_levels[self.map().graph_of[robot.0]]
    }

    pub(crate) fn start_level(&self, robot: RobotId) -> f64 {
        self.start_levels[self.map().graph_of[robot.0]]
    }

    /// The refill at which a robot is docked in a state.
    pub(crate) fn dock_of(&self, robot: RobotId, state: &WorldState) -> Option<&Refill> {
        let battery =
            self.graph(robot).battery.as_ref().filter(|_| !self.map().roles.docking.actions.is_empty());
        battery?.dock_of(self.name(robot), state)
    }

    /// The dispatcher's place for an anonymous fact.
    pub(crate) fn cell(&self, fact: &GroundAtom) -> Option<dispatch::Place> {
        Some(self.cell_of(self.map().place(fact)?))
    }

    pub(crate) fn cell_of(&self, place: Place) -> dispatch::Place {
        self.cells[place]
    }

    /// The names of a cell's objects, for a message.
    pub(crate) fn name_of(&self, cell: dispatch::Place) -> String {
        Vec::from_iter(self.map().objects(Place(cell)).map(Name::as_str)).join(" ")
    }

    /// A dispatcher for this map, without jobs.
    pub(crate) fn dispatcher(&self) -> Dispatcher {
        let map = self.map();
        let (capacity, zones) = map.capacities(&self.cells);
        let mut graphs = Vec::from_iter((0..map.graphs.len()).map(|graph| self.links(graph, |_| true)));
        for (graph, restrictions) in self.restrictions.iter().enumerate() {
            graphs.extend(
                restrictions.cases().map(|case| self.links(graph, |edge| restrictions.allows(case, edge))),
            );
        }
        let mut roadmap = Roadmap::new(capacity, graphs);
        roadmap.set_policy(self.policy);
        for zone in zones {
            roadmap.add_zone(&zone);
        }
        let mut dispatcher = Dispatcher::new(roadmap, &map.graph_of);
        dispatcher.uses_pebble_motion = !PlanningStage::PebbleMotion.is_off();
        dispatcher
    }

    /// The dispatcher's graph of the moves that a robot may make in a state, if some of them depend on it.
    pub(crate) fn restricted_graph(&self, robot: RobotId, state: &WorldState) -> Option<usize> {
        self.restrictions[self.map().graph_of[robot.0]].graph(self.name(robot), state)
    }

    fn links(&self, graph: usize, is_open: impl Fn(&Edge) -> bool) -> dispatch::Graph {
        let map = self.map();
        let vehicles = map.vehicles.len() as u32;
        // A vehicle carries one robot at a time, so it counts as a lane.
        let lane = |edge: &Edge| edge.ride.map(|it| it.vehicle as u32).or(edge.lane.map(|it| vehicles + it));
        let moves = map.moves(graph, &self.cells, |ticks| self.units(ticks));
        let links = moves.filter(|(edge, _)| is_open(edge)).map(|(edge, it)| Link { lane: lane(edge), ..it });
        let battery = map.graphs[graph].battery.as_ref().map(|it| self.battery(it));
        dispatch::Graph::new(self.cells.len(), &Vec::from_iter(links), battery)
            .with_turns(map.turns(graph, |ticks| self.units(ticks)))
    }

    fn battery(&self, battery: &Battery) -> dispatch::Battery {
        let mut reserves = vec![0.0_f64; self.cells.len()];
        for (&cell, reserve) in self.cells.iter().zip(&battery.reserves) {
            reserves[cell] = reserves[cell].max(*reserve);
        }
        let place =
            |fact: &Option<GroundAtom>| fact.as_ref().map_or(Some(None), |fact| self.cell(fact).map(Some));
        let refills = || battery.refills.iter().filter(|refill| place(&refill.place).is_some());
        dispatch::Battery {
            chargers: BTreeSet::from_iter(refills().filter_map(|refill| place(&refill.place)))
                .into_iter()
                .collect(),
            reserves,
            range: battery.full() - battery.floor,
            duration: self.recharge_time(battery),
        }
    }

    /// The places at which each refill passes a test, or a step that docks for it does.
    pub(crate) fn chargers_where(&self, test: impl Fn(&GroundAct) -> bool) -> BTreeSet<dispatch::Place> {
        let mut chargers = BTreeMap::new();
        for refill in self.map().graphs.iter().flat_map(|graph| &graph.battery).flat_map(|it| &it.refills) {
            if let Some(cell) = refill.place.as_ref().and_then(|fact| self.cell(fact)) {
                *chargers.entry(cell).or_insert(true) &=
                    refill.dock.before.iter().chain([&refill.act]).any(&test);
            }
        }
        chargers.into_iter().filter_map(|(cell, passes)| passes.then_some(cell)).collect()
    }

    /// An estimate, until a recharge is committed.
    fn recharge_time(&self, battery: &Battery) -> dispatch::Time {
        battery.refills.first().map_or(1.0, |refill| self.units(refill.duration.0 as Time))
    }

    /// An instantaneous action counts as one unit, since a real robot takes its time for it.
    fn units(&self, ticks: Time) -> dispatch::Time {
        if ticks > 1 { self.map().clock.units(ticks) } else { 1.0 }
    }

    /// A stage of a job as the dispatcher's stop; `None` if its place is not on this map.
    pub(crate) fn stop(&self, stage: &Stage) -> Option<Stop> {
        let place = stage.place.as_ref().map_or(Some(None), |fact| self.cell(fact).map(Some))?;
        let batteries = self.map().graphs.iter().filter_map(|graph| graph.battery.as_ref());
        let recharge =
            batteries.filter(|_| matches!(stage.errand, Errand::Recharge)).map(|it| self.recharge_time(it));
        let duration = stage.duration.or(recharge.reduce(f64::max)).unwrap_or(1.0);
        Some(Stop { place, duration, energy: stage.energy })
    }

    /// Where each robot is in a state.
    pub(crate) fn positions(&self, state: &WorldState) -> Vec<Option<Place>> {
        self.map().locate(&Vec::from_iter(self.survey.robots.iter().map(|(_, name)| name)), state)
    }

    /// The cell of each robot in a state.
    pub(crate) fn places(&self, state: &WorldState) -> Vec<Option<dispatch::Place>> {
        self.positions(state).into_iter().map(|place| Some(self.cell_of(place?))).collect()
    }

    /// Whether a place holds one robot at most.
    pub(crate) fn is_exclusive(&self, cell: dispatch::Place) -> bool {
        let map = self.map();
        let occupants = self.occupants.get(&cell).unwrap_or(&0);
        map.room.get(&Place(cell)).is_some_and(|(_, room)| *room as usize + occupants <= 1)
    }

    /// The places that these objects name.
    pub(crate) fn cells_among(&self, objects: &BTreeSet<Name>) -> Vec<dispatch::Place> {
        let map = self.map();
        if objects.is_empty() {
            return Vec::new();
        }
        let is_named = |place: &Place| map.objects(*place).all(|it| objects.contains(it));
        map.all_places().filter(is_named).map(|place| self.cells[place]).collect()
    }
}
