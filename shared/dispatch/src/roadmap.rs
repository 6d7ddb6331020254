//! Places, the moves between them, and distances.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::ids::Place;
use crate::pockets::Pockets;

/// In the world's own unit.
pub type Time = f32;

/// The most entries in all tables of distances that are kept.
const CACHED_ENTRIES: usize = 1 << 23;

/// A move.
#[derive(Clone, Copy, Debug)]
pub struct Link {
    /// Its origin.
    pub from: Place,
    /// Its target.
    pub to: Place,
    /// How long it takes.
    pub duration: Time,
    /// What it uses of the battery.
    pub energy: f64,
    /// The caller's number for it.
    pub id: usize,
}

/// Where some robots recharge.
#[derive(Clone, Debug, Default)]
pub struct Battery {
    /// The places; `None` for anywhere.
    pub chargers: Vec<Option<Place>>,
    /// For each place: the least energy that takes a robot to a charger.
    pub reserves: Vec<f64>,
    /// The energy of a full battery.
    pub range: f64,
    /// How long recharging takes.
    pub duration: Time,
}

/// Places that together hold only so many robots.
#[derive(Clone, Debug)]
pub struct Zone {
    /// The places.
    pub places: BTreeSet<Place>,
    /// The robots.
    pub capacity: usize,
}

/// Places that admit only so many robots, by number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Area {
    /// The world sets the limit.
    Zone(usize),
    /// The dispatcher sets it, and may exceed it.
    Pocket(usize),
    /// One place, which a robot can leave only the way that another one comes.
    Place(Place),
}

/// The moves of some robots.
#[derive(Debug)]
pub struct Graph {
    outgoing: Vec<Vec<Link>>,
    incoming: Vec<Vec<Link>>,
    pub(crate) battery: Option<Battery>,
    /// The most energy that a unit of time of driving uses.
    pub(crate) power: f64,
}

impl Graph {
    /// The graph of these moves among so many places.
    pub fn new(places: usize, links: &[Link], battery: Option<Battery>) -> Graph {
        let mut outgoing = vec![Vec::new(); places];
        let mut incoming = vec![Vec::new(); places];
        for link in links {
            outgoing[link.from].push(*link);
            incoming[link.to].push(*link);
        }
        let power = links.iter().map(|link| link.energy / f64::from(link.duration)).fold(0.0, f64::max);
        Graph { outgoing, incoming, battery, power }
    }
}

/// For each place, a time or cost to one target; infinite if there is no way.
pub(crate) type Table = Arc<[Time]>;

/// The map of all robots.
#[derive(Debug)]
pub struct Roadmap {
    capacity: Vec<u32>,
    pub(crate) graphs: Vec<Graph>,
    pub(crate) zones: Vec<Zone>,
    /// By place.
    zone_of: Vec<Option<usize>>,
    pub(crate) pockets: Pockets,
    /// The mean duration of a move.
    pub(crate) step: Time,
    /// Places that no robot may enter for now.
    closed: BTreeSet<Place>,
    /// By graph and target. The mutex keeps a coordinator `Sync`.
    tables: Mutex<BTreeMap<(usize, Place), Table>>,
}

impl Roadmap {
    /// `capacity` says for each place how many robots it holds.
    pub fn new(capacity: Vec<u32>, graphs: Vec<Graph>) -> Roadmap {
        let links = || graphs.iter().flat_map(|graph| graph.outgoing.iter().flatten());
        let total: Time = links().map(|link| link.duration).sum();
        let step = if total > 0.0 { total / links().count() as Time } else { 1.0 };
        let mut neighbours = vec![Vec::new(); capacity.len()];
        for link in links() {
            neighbours[link.from].push(link.to);
            neighbours[link.to].push(link.from);
        }
        for own in &mut neighbours {
            own.sort_unstable();
            own.dedup();
        }
        let pockets = Pockets::of(&neighbours, &capacity);
        let zone_of = vec![None; capacity.len()];
        Roadmap {
            capacity,
            graphs,
            zones: Vec::new(),
            zone_of,
            pockets,
            step,
            closed: BTreeSet::new(),
            tables: Mutex::default(),
        }
    }

    /// The same map with zones, which do not overlap.
    #[must_use]
    pub fn with_zones(mut self, zones: Vec<Zone>) -> Roadmap {
        for (index, zone) in zones.iter().enumerate() {
            zone.places.iter().for_each(|&place| self.zone_of[place] = Some(index));
        }
        Roadmap { zones, ..self }
    }

    pub(crate) fn places(&self) -> usize {
        self.capacity.len()
    }

    pub(crate) fn capacity(&self, place: Place) -> usize {
        self.capacity[place] as usize
    }

    /// The areas that a place lies in.
    pub(crate) fn areas(&self, place: Place) -> impl Iterator<Item = Area> {
        self.zone_of[place].map(Area::Zone).into_iter().chain(self.pockets.around(place).map(Area::Pocket))
    }

    pub(crate) fn contains(&self, area: Area, place: Place) -> bool {
        area == Area::Place(place) || self.areas(place).any(|other| other == area)
    }

    /// The areas that the second place lies in, and the first does not.
    pub(crate) fn entered(&self, from: Place, to: Place) -> impl Iterator<Item = Area> {
        self.areas(to).filter(move |&area| !self.contains(area, from))
    }

    /// How many robots an area admits.
    pub(crate) fn room(&self, area: Area) -> usize {
        match area {
            Area::Zone(zone) => self.zones[zone].capacity,
            Area::Place(place) => self.capacity(place),
            Area::Pocket(pocket) => self.pockets.capacity(pocket),
        }
    }

    /// Says whether that is a change.
    pub(crate) fn close(&mut self, places: BTreeSet<Place>) -> bool {
        if places == self.closed {
            return false;
        }
        self.closed = places;
        self.tables().clear();
        true
    }

    pub(crate) fn moves(&self, graph: usize, place: Place) -> impl Iterator<Item = &Link> {
        self.graphs[graph].outgoing[place].iter().filter(|link| !self.closed.contains(&link.to))
    }

    /// The time from one place to another without traffic. Without a target it is 0.
    pub(crate) fn distance(&self, graph: usize, from: Option<Place>, to: Option<Place>) -> Time {
        match (from, to) {
            (_, None) => 0.0,
            (None, Some(_)) => Time::INFINITY,
            (Some(from), Some(to)) => self.distances(graph, to)[from],
        }
    }

    fn tables(&self) -> MutexGuard<'_, BTreeMap<(usize, Place), Table>> {
        self.tables.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn distances(&self, graph: usize, to: Place) -> Table {
        let mut tables = self.tables();
        if tables.len() * self.places() > CACHED_ENTRIES && !tables.contains_key(&(graph, to)) {
            tables.clear();
        }
        tables.entry((graph, to)).or_insert_with(|| self.costs(graph, to, |link| link.duration)).clone()
    }

    /// Whether there is a way through the places that are closed now. False if none is.
    pub(crate) fn connects_when_open(&self, graph: usize, from: Place, to: Place) -> bool {
        if self.closed.is_empty() {
            return false;
        }
        // These tables are kept beside the others, under the numbers of further graphs.
        let mut tables = self.tables();
        let table = tables.entry((self.graphs.len() + graph, to));
        table.or_insert_with(|| self.search(graph, to, &BTreeSet::new(), |link| link.duration))[from]
            .is_finite()
    }

    /// Forgets the distances to places that are of no interest any more.
    pub(crate) fn keep_distances(&mut self, targets: &BTreeSet<Place>) {
        self.tables().retain(|(_, target), _| targets.contains(target));
    }

    /// The costs of the cheapest ways to a target.
    pub(crate) fn costs(&self, graph: usize, to: Place, cost: impl Fn(&Link) -> Time) -> Table {
        self.search(graph, to, &self.closed, cost)
    }

    /// Dijkstra's algorithm, backwards from the target.
    fn search(
        &self,
        graph: usize,
        to: Place,
        closed: &BTreeSet<Place>,
        cost: impl Fn(&Link) -> Time,
    ) -> Table {
        let mut best = vec![Time::INFINITY; self.places()];
        best[to] = 0.0;
        // The bits of numbers that are not negative are ordered as the numbers are.
        let mut open = BinaryHeap::from([Reverse((0_u32, to))]);
        while let Some(Reverse((bits, place))) = open.pop() {
            if bits != best[place].to_bits() || closed.contains(&place) {
                continue;
            }
            for link in &self.graphs[graph].incoming[place] {
                let total = best[place] + cost(link);
                if total < best[link.from] {
                    best[link.from] = total;
                    open.push(Reverse((total.to_bits(), link.from)));
                }
            }
        }
        best.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_closed_place_can_be_left_but_not_entered() {
        let link = |from, to| Link { from, to, duration: 2.0, energy: 0.0, id: 0 };
        let graph = Graph::new(3, &[link(0, 1), link(1, 2)], None);
        let mut roadmap = Roadmap::new(vec![1; 3], vec![graph]);
        assert_eq!(*roadmap.distances(0, 2), [4.0, 2.0, 0.0]);
        assert!(roadmap.close([1].into()));
        assert_eq!(*roadmap.distances(0, 2), [Time::INFINITY, 2.0, 0.0]);
    }
}
