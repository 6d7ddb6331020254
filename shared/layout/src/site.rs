//! What every format is read into. Lengths are metres, and times are seconds.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::geometry::{Point, Segment, distance, length};

/// Assumed where the file has no vehicles, in metres a second.
pub(crate) const DEFAULT_SPEED: f64 = 1.0;
/// Assumed for every lift: the time for its doors, and its speed.
const LIFT_DOORS: f64 = 10.0;
const LIFT_SPEED: f64 = 1.0;
/// For a vehicle in a cabin to take up the map of the level at which it has arrived.
const CHANGE_OF_MAP: f64 = 1.0;

#[derive(Debug, Default)]
pub(crate) struct Site {
    /// With its article, for the summary.
    pub format: &'static str,
    /// The fleets that were chosen, where the format has fleets. Otherwise all vehicles are of the fleet 0.
    pub fleets: Vec<String>,
    pub levels: Vec<Level>,
    pub nodes: Vec<Node>,
    pub lanes: Vec<Lane>,
    pub doors: Vec<String>,
    pub lifts: Vec<Lift>,
    /// Doors and lifts get actions without a robot, and cabins are places.
    pub is_controlled: bool,
    pub vehicles: Vec<Vehicle>,
    /// The diameter of the largest vehicle, if the file or the user gives it.
    pub vehicle_size: Option<f64>,
    /// That of the slowest vehicle.
    pub vehicle_speed: Option<f64>,
    /// In percent: below the first an idle vehicle recharges, up to the second.
    pub charge_levels: Option<[f64; 2]>,
    /// A node that is in a block of its own is not in those of its lanes, as with Open-RMF's mutex groups.
    pub has_separate_blocks: bool,
    /// What the world lacks of the file: for each description, the ids.
    pub left_out: BTreeMap<&'static str, BTreeSet<String>>,
    /// The keys that no reader has used, each with the ids of what has it.
    pub unread: BTreeMap<String, BTreeSet<String>>,
    /// The descriptions in `left_out` of what might have joined two nodes.
    pub left_out_links: BTreeSet<&'static str>,
    /// What else the user should know about how the file was read.
    pub remarks: BTreeSet<String>,
}

/// A plane. Robots on different levels cannot collide.
#[derive(Debug)]
pub(crate) struct Level {
    pub name: String,
    pub elevation: f64,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Node {
    pub id: String,
    /// What vehicles call its map.
    pub map: Option<String>,
    pub level: usize,
    pub position: Point,
    /// What people call it or its stations.
    pub labels: Vec<String>,
    pub is_parking: bool,
    /// The controlled lift whose cabin it is in.
    pub cabin: Option<usize>,
    /// For each fleet, with the parameters of its action.
    pub services: BTreeMap<(Service, usize), Parameters>,
    /// The sets of nodes and lanes for one vehicle at a time that it belongs to.
    pub blocks: Vec<usize>,
}

pub(crate) type Parameters = BTreeMap<String, Value>;

/// What a robot can do at a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Service {
    Pick,
    Drop,
    Charge,
}

impl Service {
    pub const ALL: [Service; 3] = [Service::Pick, Service::Drop, Service::Charge];

    /// Its name in VDA 5050.
    pub(crate) fn action_type(self) -> &'static str {
        match self {
            Service::Pick => "pick",
            Service::Drop => "drop",
            Service::Charge => "startCharging",
        }
    }
}

/// A directed lane, or a ride in a lift from one lobby to another, or from its cabin on one level to that on another.
#[derive(Clone, Debug, Default)]
pub(crate) struct Lane {
    /// For each fleet that may use it.
    pub terms: BTreeMap<usize, Terms>,
    pub from: usize,
    pub to: usize,
    pub length: f64,
    /// Everywhere that a robot on it may be.
    pub shape: Vec<Segment>,
    pub doors: BTreeSet<usize>,
    /// See [`Node::blocks`].
    pub blocks: Vec<usize>,
    pub lift: Option<usize>,
}

/// How the vehicles of one fleet use a lane.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Terms {
    pub id: Option<String>,
    /// That of the parallel edge for loaded vehicles, if the other is only for empty ones.
    pub loaded_id: Option<String>,
    pub max_speed: Option<f64>,
    pub load: Load,
    /// Where the fleet may have a trajectory of its own.
    pub length: Option<f64>,
}

/// Which vehicles may use a lane.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Load {
    #[default]
    Any,
    EmptyOnly,
    LoadedOnly,
}

#[derive(Debug)]
pub(crate) struct Lift {
    pub name: String,
    /// Where it is at the start.
    pub level: Option<usize>,
}

#[derive(Debug, Default)]
pub(crate) struct Vehicle {
    pub name: String,
    pub node: Option<usize>,
    /// What sort of vehicle it is, if the file says.
    pub model: Option<String>,
    /// `manufacturer/serial` in VDA 5050.
    pub address: Option<String>,
}

impl Node {
    /// To any fleet.
    pub(crate) fn offers(&self, service: Service) -> bool {
        self.services.keys().any(|(offered, _)| *offered == service)
    }
}

impl Site {
    pub(crate) fn fleet_count(&self) -> usize {
        self.fleets.len().max(1)
    }

    pub(crate) fn leave_out(&mut self, what: &'static str, id: impl Into<String>) {
        self.left_out.entry(what).or_default().insert(id.into());
    }

    /// Leaves out something whose lack may disconnect the site.
    pub(crate) fn leave_out_link(&mut self, what: &'static str, id: impl Into<String>) {
        self.left_out_links.insert(what);
        self.leave_out(what, id);
    }

    /// Adds a node, with its position rounded to the millimetres that are written.
    pub(crate) fn add_node(&mut self, node: Node) -> usize {
        self.nodes.push(Node { position: node.position.map(millimetres), ..node });
        self.nodes.len() - 1
    }

    /// The lane through these points. Its shape includes the straight line, since a vehicle may drive either.
    pub(crate) fn lane(&self, from: usize, to: usize, through: &[Point]) -> Lane {
        let (start, end) = (&self.nodes[from], &self.nodes[to]);
        let line = [&[start.position], through, &[end.position]].concat();
        let mut pieces = Vec::from_iter(line.windows(2).map(|pair| (pair[0], pair[1])));
        if !through.is_empty() {
            pieces.retain(|&(from, to)| distance(from, to) > 0.0);
            pieces.push((start.position, end.position));
        }
        let mut shape = Vec::new();
        for level in BTreeSet::from([start.level, end.level]) {
            shape.extend(pieces.iter().map(|&(from, to)| Segment { level, from, to }));
        }
        let terms = [(0, Terms::default())].into();
        Lane { terms, from, to, length: length(&line), shape, ..Lane::default() }
    }

    /// Leaves one lane from one node to another, since a step names only its ends.
    pub(crate) fn merge_parallel_lanes(&mut self) {
        let mut lanes = std::mem::take(&mut self.lanes);
        lanes.retain(|lane| lane.from != lane.to);
        lanes
            .sort_by_key(|lane| (lane.from, lane.to, lane.lift, lane.terms.values().map(|it| it.load).min()));
        for lane in lanes {
            let is_parallel =
                |kept: &&mut Lane| (kept.from, kept.to, kept.lift) == (lane.from, lane.to, lane.lift);
            let Some(kept) = self.lanes.last_mut().filter(is_parallel) else {
                self.lanes.push(lane);
                continue;
            };
            for id in kept.absorb(lane) {
                self.leave_out(
                    "the ids of parallel edges, which were merged into one lane with the lowest speed limit",
                    id,
                );
            }
        }
    }

    /// Removes the other nodes, with their lanes and vehicles.
    pub(crate) fn keep_nodes(&mut self, is_kept: &[bool]) {
        let mut index = Vec::new();
        for (node, &is_kept) in std::mem::take(&mut self.nodes).into_iter().zip(is_kept) {
            index.push(is_kept.then_some(self.nodes.len()));
            self.nodes.extend(is_kept.then_some(node));
        }
        let moved = |lane: Lane| Some(Lane { from: index[lane.from]?, to: index[lane.to]?, ..lane });
        self.lanes = std::mem::take(&mut self.lanes).into_iter().filter_map(moved).collect();
        for vehicle in std::mem::take(&mut self.vehicles) {
            match vehicle.node.map(|node| index[node]) {
                Some(None) => self.leave_out("vehicles that do not start on an imported lane", vehicle.name),
                node => self.vehicles.push(Vehicle { node: node.flatten(), ..vehicle }),
            }
        }
    }

    /// The nodes with a service.
    pub(crate) fn offering(&self, service: Service) -> Vec<usize> {
        (0..self.nodes.len()).filter(|&node| self.nodes[node].offers(service)).collect()
    }

    pub(crate) fn offering_to(&self, fleet: usize, service: Service) -> Vec<usize> {
        (0..self.nodes.len())
            .filter(|&node| self.nodes[node].services.contains_key(&(service, fleet)))
            .collect()
    }

    pub(crate) fn lanes_of(&self, fleet: usize) -> impl Iterator<Item = (&Lane, &Terms)> {
        self.lanes.iter().filter_map(move |lane| Some((lane, lane.terms.get(&fleet)?)))
    }

    /// For each node: whether a lane of the fleet ends there.
    pub(crate) fn nodes_of(&self, fleet: usize) -> Vec<bool> {
        let mut has_lane = vec![false; self.nodes.len()];
        for (lane, _) in self.lanes_of(fleet) {
            has_lane[lane.from] = true;
            has_lane[lane.to] = true;
        }
        has_lane
    }

    pub(crate) fn has_chargers(&self) -> bool {
        self.nodes.iter().any(|node| node.offers(Service::Charge))
    }

    pub(crate) fn has_lanes_for(&self, fleet: usize, load: Load) -> bool {
        self.lanes_of(fleet).any(|(_, terms)| terms.load == load)
    }

    pub(crate) fn doors_on_lanes(&self) -> BTreeSet<usize> {
        self.lanes.iter().flat_map(|lane| &lane.doors).copied().collect()
    }

    /// The lift and the level, if a lane leads into a cabin or out of it.
    pub(crate) fn landing(&self, lane: &Lane) -> Option<(usize, usize)> {
        let ends = [lane.from, lane.to].map(|node| &self.nodes[node]);
        ends.iter().find_map(|node| Some((node.cabin?, node.level))).filter(|_| lane.lift.is_none())
    }

    /// For each lift that has rides: their ends.
    pub(crate) fn lobbies(&self) -> BTreeMap<usize, BTreeSet<usize>> {
        let mut lobbies: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
        for lane in &self.lanes {
            if let Some(lift) = lane.lift {
                lobbies.entry(lift).or_default().extend([lane.from, lane.to]);
            }
        }
        lobbies
    }

    pub(crate) fn travel_time(&self, lane: &Lane, terms: &Terms) -> f64 {
        let speed = self.vehicle_speed.unwrap_or(DEFAULT_SPEED).min(terms.max_speed.unwrap_or(f64::INFINITY));
        let riding = lane.lift.map(|_| match self.is_controlled {
            true => CHANGE_OF_MAP,
            false => self.lift_time(self.nodes[lane.from].level, self.nodes[lane.to].level),
        });
        terms.length.unwrap_or(lane.length) / speed + riding.unwrap_or(0.0)
    }

    /// From one level to another.
    pub(crate) fn lift_time(&self, from: usize, to: usize) -> f64 {
        LIFT_DOORS + (self.levels[from].elevation - self.levels[to].elevation).abs() / LIFT_SPEED
    }
}

impl Lane {
    /// Makes it stand for a parallel lane too. Gives the ids that are lost.
    fn absorb(&mut self, other: Lane) -> Vec<String> {
        if self.shape != other.shape {
            self.shape.extend(other.shape);
        }
        self.doors.extend(other.doors);
        self.blocks.extend(other.blocks);
        let mut lost = Vec::new();
        for (fleet, terms) in other.terms {
            match self.terms.get_mut(&fleet) {
                Some(own) => lost.extend(own.absorb(terms)),
                None => drop(self.terms.insert(fleet, terms)),
            }
        }
        lost
    }
}

impl Terms {
    /// Lanes come in the order of [`Load`], so the id that is kept is for all loads wherever one is.
    fn absorb(&mut self, mut other: Terms) -> Option<String> {
        other.id.take_if(|id| self.id.as_ref() == Some(id));
        if (self.load, other.load) == (Load::EmptyOnly, Load::LoadedOnly) {
            self.loaded_id = other.id.take();
        }
        if self.load != other.load {
            self.load = Load::Any;
        }
        self.max_speed = self.max_speed.into_iter().chain(other.max_speed).reduce(f64::min);
        other.id
    }
}

/// Rounds metres, and gives 0 for -0.
pub(crate) fn millimetres(metres: f64) -> f64 {
    (metres * 1e3).round() / 1e3 + 0.0
}
