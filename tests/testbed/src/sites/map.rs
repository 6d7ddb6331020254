//! Draws the map of a testbed's random site: floors that are trees, have loops or run one way round, with doors, lifts
//! and zones. Places are numbered from 0.

use std::collections::VecDeque;
use std::ops::Range;

use crate::rng::Rng;

/// A lane to a remote place takes so many times as long as the shortest one.
const VERY_SLOW: u64 = 1_000;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Passage {
    Lane,
    /// With the number of the door or lift.
    Door(usize),
    Lift(usize),
}

/// One direction of a way between two places.
#[derive(Clone, Copy, Debug)]
pub(super) struct Way {
    pub from: usize,
    pub to: usize,
    pub time: u64,
    pub passage: Passage,
}

/// A map on which each place can be reached from every other.
#[derive(Debug, Default)]
pub(super) struct Map {
    pub places: usize,
    pub ways: Vec<Way>,
    pub doors: usize,
    /// For each lift: its lobby on each floor.
    pub lifts: Vec<Vec<usize>>,
    /// Pairs of neighbours that hold one robot together.
    pub zones: Vec<[usize; 2]>,
    /// Dead ends behind very slow lanes.
    pub remote: Vec<usize>,
}

fn pick(rng: &mut Rng, places: &Range<usize>) -> usize {
    rng.range(places.start as u64, places.end as u64) as usize
}

impl Map {
    pub(crate) fn draw(rng: &mut Rng, places: usize) -> Map {
        let mut map = Map::default();
        let count = if places >= 24 && rng.chance(0.4) { rng.range(2, 4) as usize } else { 1 };
        let longest = if rng.chance(0.5) { 1 } else { 5 };
        let floors = Vec::from_iter((0..count).map(|_| map.add_floor(rng, places / count, longest)));
        if rng.chance(0.4) {
            map.add_doors(rng);
        }
        for lift in 0..if count > 1 { rng.range(1, 3) as usize } else { 0 } {
            let lobbies = Vec::from_iter(floors.iter().map(|floor| pick(rng, floor)));
            for (index, &lobby) in lobbies.iter().enumerate() {
                lobbies[..index].iter().for_each(|&other| map.join(lobby, other, 4, Passage::Lift(lift)));
            }
            map.lifts.push(lobbies);
        }
        if rng.chance(0.3) {
            let remote = map.add_dead_end(pick(rng, &floors[0]), VERY_SLOW);
            map.remote.push(remote);
        }
        if rng.chance(0.3) {
            map.add_zones(rng);
        }
        map
    }

    /// Adds a dead end beside a place, and gives its number.
    pub(crate) fn add_dead_end(&mut self, beside: usize, time: u64) -> usize {
        self.places += 1;
        self.join(beside, self.places - 1, time, Passage::Lane);
        self.places - 1
    }

    fn join(&mut self, a: usize, b: usize, time: u64, passage: Passage) {
        if a != b && self.ways.iter().all(|way| ![(a, b), (b, a)].contains(&(way.from, way.to))) {
            self.ways.extend([Way { from: a, to: b, time, passage }, Way { from: b, to: a, time, passage }]);
        }
    }

    /// Adds branching corridors, which may hang from a one-way ring and may have further lanes that close loops.
    fn add_floor(&mut self, rng: &mut Rng, size: usize, longest: u64) -> Range<usize> {
        let floor = self.places..self.places + size;
        self.places = floor.end;
        let ring = if rng.chance(0.25) { size / 2 } else { 1 };
        for index in (0..ring).filter(|_| ring > 1) {
            let (from, to) = (floor.start + index, floor.start + (index + 1) % ring);
            self.ways.push(Way { from, to, time: rng.range(1, longest + 1), passage: Passage::Lane });
        }
        for place in floor.start + ring..floor.end {
            let parent = if rng.chance(0.55) { place - 1 } else { pick(rng, &(floor.start..place)) };
            self.join(parent, place, rng.range(1, longest + 1), Passage::Lane);
        }
        for _ in 0..if rng.chance(0.5) { rng.range(1, 2 + size as u64 / 5) } else { 0 } {
            self.join(pick(rng, &floor), pick(rng, &floor), rng.range(1, longest + 1), Passage::Lane);
        }
        floor
    }

    fn add_doors(&mut self, rng: &mut Rng) {
        for _ in 0..1 + self.places / 12 {
            let Way { from, to, .. } = self.ways[pick(rng, &(0..self.ways.len()))];
            for way in
                self.ways.iter_mut().filter(|way| [(from, to), (to, from)].contains(&(way.from, way.to)))
            {
                way.passage = Passage::Door(self.doors);
            }
            self.doors += 1;
        }
    }

    /// Only plain lanes lead into a zone, and none from another zone.
    fn add_zones(&mut self, rng: &mut Rng) {
        for _ in 0..1 + self.places / 15 {
            let Way { from, to, .. } = self.ways[pick(rng, &(0..self.ways.len()))];
            let mut adjacent =
                self.ways.iter().filter(|way| [from, to].iter().any(|it| [way.from, way.to].contains(it)));
            let is_plain = |way: &Way| {
                way.passage == Passage::Lane
                    && self.zone_of(way.from).is_none()
                    && self.zone_of(way.to).is_none()
            };
            if adjacent.all(is_plain) {
                self.zones.push([from, to]);
            }
        }
    }

    pub(crate) fn zone_of(&self, place: usize) -> Option<usize> {
        self.zones.iter().position(|zone| zone.contains(&place))
    }

    pub(crate) fn is_dead_end(&self, place: usize) -> bool {
        let mut neighbours = self.ways.iter().filter_map(|way| match way {
            Way { from, to, .. } if *from == place => Some(to),
            Way { from, to, .. } => (*to == place).then_some(from),
        });
        let first = neighbours.next();
        neighbours.all(|other| Some(other) == first)
    }

    /// The fewest moves from one place to another; `usize::MAX` if there is no way.
    pub(crate) fn moves_between(&self, from: usize, to: usize) -> usize {
        let mut moves = vec![usize::MAX; self.places];
        moves[from] = 0;
        let mut open = VecDeque::from([from]);
        while let Some(place) = open.pop_front() {
            for way in self.ways.iter().filter(|way| way.from == place) {
                if moves[way.to] == usize::MAX {
                    moves[way.to] = moves[place] + 1;
                    open.push_back(way.to);
                }
            }
        }
        moves[to]
    }
}
