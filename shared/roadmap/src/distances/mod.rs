//! Shortest ways on one graph, for the dispatcher, the router and the bids.
//!
//! On a small map, each target gets a *table* of the distances from all places. On a large map, the tables of all targets
//! would not fit into memory. There, single ways are found by A* with *landmarks*, and a target gets a table only once its
//! searches have cost as much. So neither a target that many robots share nor a full cache costs much more than it must.

mod landmarks;
mod network;
mod search;
mod table;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use landmarks::{Landmarks, Marks};
use network::Network;
pub use network::Segment;
use search::{Outcome, Search, Trail};
use table::Table;

use crate::graph::Place;
use crate::turn::Turns;

/// The most numbers that are kept, unless the caller sets another limit: 256 MiB.
const MOST_ENTRIES: usize = 1 << 25;
/// On a map with at most so many places, the tables of all targets fit into that limit.
const SMALL_MAP: usize = MOST_ENTRIES.isqrt();
/// Work is counted in places of a table. Expanding one place in a search takes about so many times as long.
const EXPANSION: usize = 6;
/// The bounds mislead if a search expands more than one of so many places. A search in space and time would then cost more
/// than a table.
const MISLEADING: usize = 32;
/// How many origins a target remembers.
const ORIGINS: usize = 48;
/// When moves close or open at more places than this, forgetting all ways is quicker than finding the affected ones.
const FEW_CHANGES: usize = 64;

/// The totals of a shortest way. Both are infinite if there is none.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Way {
    /// The sum of its moves' lengths.
    pub length: f64,
    /// What it uses of the battery, with its turns from the worst pose. It is 0 unless energy is counted.
    pub energy: f64,
}

impl Way {
    const NONE: Way = Way { length: f64::INFINITY, energy: f64::INFINITY };
}

/// Lower bounds of the distances to one target, as the heuristic of a search.
#[derive(Clone, Debug)]
pub struct Guide(Source);

#[derive(Clone, Debug)]
enum Source {
    Table(Arc<[f64]>),
    Landmarks(Arc<Landmarks>, Marks),
}

impl Guide {
    /// The guide of a table.
    pub fn exact(table: Arc<[f64]>) -> Guide {
        Guide(Source::Table(table))
    }

    /// At most the distance from a place, apart from rounding.
    #[inline]
    pub fn from(&self, place: Place) -> f64 {
        match &self.0 {
            Source::Table(lengths) => lengths[place],
            Source::Landmarks(landmarks, target) => landmarks.bound_to(place, target),
        }
    }

    /// Whether its bounds are the distances themselves.
    pub fn is_exact(&self) -> bool {
        matches!(self.0, Source::Table(_))
    }
}

/// What is known about the ways to one target.
#[derive(Debug, Default)]
struct Target {
    table: Option<Table>,
    /// The last ways that were found, by their origins.
    ways: Vec<(Place, Way)>,
    /// The very last one, which also answers for a robot that drives along it.
    trail: Trail,
    /// The work of its searches so far.
    work: usize,
    is_misleading: bool,
    /// The value of `Distances::uses` when it was last asked for. The oldest targets are forgotten first.
    used_at: u64,
}

impl Target {
    fn entries(&self) -> usize {
        self.table.as_ref().map_or(0, Table::entries) + 3 * self.ways.len() + self.trail.entries()
    }

    fn known(&self, from: Place) -> Option<Way> {
        match &self.table {
            Some(table) => Some(table.way(from)),
            None => self.ways.iter().find(|it| it.0 == from).map(|it| it.1).or_else(|| self.trail.way(from)),
        }
    }
}

/// The shortest ways of one graph, which are found when they are first asked for.
#[derive(Debug)]
pub struct Distances {
    network: Network,
    /// By place.
    targets: Vec<Option<Box<Target>>>,
    /// The places that have an entry in `targets`.
    known: Vec<Place>,
    /// How many numbers those hold, and may hold.
    entries: usize,
    most_entries: usize,
    uses: u64,
    tables_made: usize,
    landmarks: Option<Arc<Landmarks>>,
    search: Search,
    /// By place: whether it is in one part of the map in which every place can be reached from every other.
    connected: Option<Vec<bool>>,
    work: usize,
}

impl Distances {
    /// The ways along these moves among so many places. Of equally short ways, the order of the moves decides.
    pub fn new(places: usize, moves: impl IntoIterator<Item = Segment>) -> Distances {
        Distances {
            network: Network::new(places, &Vec::from_iter(moves)),
            targets: std::iter::repeat_with(|| None).take(places).collect(),
            known: Vec::new(),
            entries: 0,
            most_entries: MOST_ENTRIES,
            uses: 0,
            tables_made: 0,
            landmarks: None,
            search: Search::default(),
            connected: None,
            work: 0,
        }
    }

    /// Also sums the energy of each way, with the turns before its moves. `turns` is indexed by the moves' ids, and may be empty.
    #[must_use]
    pub fn counting_energy(mut self, turns: &[Turns<f64>]) -> Distances {
        self.network.count_energy(turns);
        self
    }

    /// Uses only its share of the memory, as one of so many.
    #[must_use]
    pub fn one_of(mut self, count: usize) -> Distances {
        self.most_entries = (2 * MOST_ENTRIES / count.max(1)).min(MOST_ENTRIES);
        self
    }

    /// Whether a map with so many places is too large for the tables of all targets.
    pub fn is_large(places: usize) -> bool {
        places > SMALL_MAP
    }

    /// The work since this was last asked, in places of a table.
    pub fn take_work(&mut self) -> usize {
        std::mem::take(&mut self.work)
    }

    /// A shortest way along the open moves.
    pub fn way(&mut self, from: Place, to: Place) -> Way {
        if let Some(way) = self.target(to).known(from) {
            return way;
        }
        let trail = match self.find(from, to) {
            Outcome::Found(path) => Trail::new(&self.network, &path, to),
            Outcome::NoWay => Some(Trail::default()),
            Outcome::GaveUp => None,
        };
        match trail {
            Some(trail) => self.remember(from, to, trail),
            None => self.table_of(to).way(from),
        }
    }

    /// The moves of a shortest way; empty if there is none. It may end early at a move without length.
    pub fn path(&mut self, from: Place, to: Place) -> Vec<Segment> {
        match self.find(from, to) {
            Outcome::Found(path) => path,
            Outcome::NoWay => Vec::new(),
            Outcome::GaveUp => {
                let lengths = self.table(to);
                self.network.descent(from, &lengths)
            }
        }
    }

    /// By place: the distance to a target. On a large map, this is for rare needs only.
    pub fn table(&mut self, to: Place) -> Arc<[f64]> {
        self.table_of(to).lengths.clone()
    }

    /// The guide for a search from a place to a target. It is a table if landmarks would guide that search badly.
    pub fn guide(&mut self, from: Place, to: Place) -> Guide {
        self.way(from, to);
        if self.target(to).is_misleading {
            self.table_of(to);
        }
        self.bounds(to)
    }

    /// Lower bounds of the distances to a target, without a search.
    pub fn bounds(&mut self, to: Place) -> Guide {
        match self.landmarks_for(to) {
            Some(landmarks) => {
                let target = landmarks.marks(to);
                Guide(Source::Landmarks(landmarks, target))
            }
            None => Guide::exact(self.table(to)),
        }
    }

    /// Whether there is a way. On most maps that needs neither a table nor a search.
    pub fn connects(&mut self, from: Place, to: Place) -> bool {
        if self.connected.is_none() && !self.network.is_shut(to) {
            self.work += self.targets.len();
            let (there, back) = (self.network.distances_from([to]), self.network.distances_to([to]));
            self.connected =
                Some(there.iter().zip(back).map(|(there, back)| (there + back).is_finite()).collect());
        }
        self.connected.as_ref().is_some_and(|part| part[from] && part[to])
            || self.way(from, to).length.is_finite()
    }

    /// Closes or opens the moves from some places. What is known is repaired, so that one robot that stops does not have all
    /// ways found anew.
    pub fn close(&mut self, origins: &[Place], is_closed: impl Fn(&Segment) -> bool) {
        self.network.close(origins, is_closed);
        self.connected = None;
        let Distances { network, landmarks, work, .. } = self;
        // A change matters only if a way through its place could be as short.
        let is_valid = |from: Place, to: Place, length: f64| {
            let Some(landmarks) = landmarks.as_ref().filter(|_| origins.len() <= FEW_CHANGES) else {
                return false;
            };
            let is_near = |&via: &Place| {
                landmarks.bound(from, via) + landmarks.bound(via, to) <= length + 2.0 * landmarks.tolerance
            };
            !origins.iter().any(is_near)
        };
        self.entries = 0;
        for &to in &self.known {
            let Some(target) = &mut self.targets[to] else { continue };
            target.table.take_if(|table| !table.repair(network, to, origins, work));
            target.ways.retain(|(from, way)| is_valid(*from, to, way.length));
            if target.trail.first().is_some_and(|(from, length)| !is_valid(from, to, length)) {
                target.trail = Trail::default();
            }
            self.entries += target.entries();
        }
    }

    /// Forgets the ways to the targets that are of no interest any more.
    pub fn retain(&mut self, is_wanted: impl Fn(Place) -> bool) {
        self.forget(|place, _| !is_wanted(place));
    }

    fn forget(&mut self, is_forgotten: impl Fn(Place, &Target) -> bool) {
        self.known.retain(|&place| {
            let gone = self.targets[place].take_if(|target| is_forgotten(place, target));
            self.entries -= gone.as_ref().map_or(0, |target| target.entries());
            gone.is_none()
        });
    }

    fn target(&mut self, to: Place) -> &mut Target {
        self.uses += 1;
        let target = self.targets[to].get_or_insert_with(|| {
            self.known.push(to);
            Box::default()
        });
        target.used_at = self.uses;
        target
    }

    /// Changes what is known of a target, and keeps the total within the limit.
    fn update(&mut self, to: Place, change: impl FnOnce(&mut Target)) {
        let target = self.target(to);
        let before = target.entries();
        change(target);
        let after = target.entries();
        self.entries = self.entries + after - before;
        while self.entries > self.most_entries && self.known.len() > 1 {
            let mut times =
                Vec::from_iter(self.known.iter().flat_map(|&it| &self.targets[it]).map(|it| it.used_at));
            let quarter = times.len().div_ceil(4);
            let oldest_kept = *times.select_nth_unstable(quarter).1;
            self.forget(|_, target| target.used_at < oldest_kept);
        }
    }

    fn table_of(&mut self, to: Place) -> &Table {
        if self.target(to).table.is_none() {
            self.work += self.targets.len();
            self.tables_made += 1;
            let table = Table::new(&mut self.network, to);
            self.update(to, |target| {
                *target = Target { table: Some(table), used_at: target.used_at, ..Target::default() }
            });
        }
        self.target(to).table.as_ref().unwrap_or_else(|| unreachable!("the newest target is never forgotten"))
    }

    /// The landmarks, unless a table is the better answer for a target: it has one, one fits, or the tables so far have cost less
    /// than landmarks do.
    fn landmarks_for(&mut self, to: Place) -> Option<Arc<Landmarks>> {
        let places = self.targets.len();
        let fits = !Distances::is_large(places) && self.entries + 2 * places <= self.most_entries;
        if self.target(to).table.is_some() || fits || self.tables_made < Landmarks::TABLES {
            return None;
        }
        let landmarks = self.landmarks.get_or_insert_with(|| {
            self.work += Landmarks::TABLES * places;
            Arc::new(Landmarks::new(&self.network))
        });
        landmarks.are_precise.then(|| landmarks.clone())
    }

    /// Searches for a shortest way, and gives up once the target's searches have cost as much as its table would.
    fn find(&mut self, from: Place, to: Place) -> Outcome {
        let Some(landmarks) = self.landmarks_for(to) else { return Outcome::GaveUp };
        let places = self.targets.len();
        let most = places.saturating_sub(self.target(to).work) / EXPANSION;
        let (outcome, expanded) = self.search.run(&self.network, &landmarks, from, to, most);
        self.work += EXPANSION * expanded;
        let target = self.target(to);
        target.work += EXPANSION * expanded;
        target.is_misleading |= expanded > places / MISLEADING;
        outcome
    }

    /// Keeps the result of a search.
    fn remember(&mut self, from: Place, to: Place, trail: Trail) -> Way {
        let way = trail.way(from).unwrap_or(Way::NONE);
        self.update(to, |target| {
            if target.ways.len() == ORIGINS {
                target.ways.remove(0);
            }
            target.ways.push((from, way));
            target.trail = trail;
        });
        way
    }
}
