//! A graph's moves in a compact form, for searches in both directions. Whole edges would not stay in the processor's cache.

use std::collections::VecDeque;

use crate::charge::PoseGraph;
use crate::dijkstra::Dijkstra;
use crate::graph::{Edge, Graph, Place};
use crate::turn::{Turn, Turns};

/// What a search needs to know of a move.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Segment {
    /// The caller's number for it.
    pub id: usize,
    /// Its origin.
    pub from: Place,
    /// Its target.
    pub to: Place,
    /// What ways are shortest by, such as a duration or a cost. A negative length counts as 0.
    pub length: f64,
    /// What it uses of the battery.
    pub energy: f64,
}

/// A move as seen from one of its ends.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Lane {
    other: u32,
    id: u32,
    pub length: f64,
    pub energy: f64,
    pub is_closed: bool,
}

impl Lane {
    /// Its other end.
    pub fn other(&self) -> Place {
        self.other as Place
    }

    /// The move, if this is an exit of a place.
    pub(crate) fn leaving(&self, from: Place) -> Segment {
        Segment { id: self.id as usize, from, to: self.other(), length: self.length, energy: self.energy }
    }
}

/// Moves by one of their ends: those of place `p` are `all[starts[p]..starts[p + 1]]`.
#[derive(Debug)]
pub(super) struct Lanes {
    all: Vec<Lane>,
    starts: Vec<u32>,
}

impl Lanes {
    fn new(places: usize, moves: &[Segment], ends: impl Fn(&Segment) -> (Place, Place)) -> Lanes {
        let mut starts = vec![0; places + 1];
        moves.iter().for_each(|it| starts[ends(it).0 + 1] += 1);
        (0..places).for_each(|place| starts[place + 1] += starts[place]);
        let (mut all, mut next) = (vec![Lane::default(); moves.len()], starts.clone());
        for segment in moves {
            let (own, other) = ends(segment);
            let (id, length, energy) = (segment.id as u32, segment.length.max(0.0), segment.energy);
            all[next[own] as usize] = Lane { other: other as u32, id, length, energy, is_closed: false };
            next[own] += 1;
        }
        Lanes { all, starts }
    }

    /// The moves at a place, open or not.
    #[inline]
    pub fn of(&self, place: Place) -> &[Lane] {
        &self.all[self.starts[place] as usize..self.starts[place + 1] as usize]
    }

    #[inline]
    pub fn open(&self, place: Place) -> impl Iterator<Item = &Lane> {
        self.of(place).iter().filter(|lane| !lane.is_closed)
    }

    fn of_mut(&mut self, place: Place) -> &mut [Lane] {
        &mut self.all[self.starts[place] as usize..self.starts[place + 1] as usize]
    }
}

#[derive(Debug)]
pub(super) struct Network {
    pub places: usize,
    pub exits: Lanes,
    pub entrances: Lanes,
    /// The length of the shortest move.
    pub shortest: f64,
    /// All moves are equally long, so that a breadth-first search finds the distances.
    is_uniform: bool,
    pub counts_energy: bool,
    /// By the moves' ids. Empty unless a turn uses energy that is counted.
    turns: Vec<Turns<f64>>,
    /// The open moves with those turns, from when they are first needed.
    poses: Option<PoseGraph>,
    /// For each of the `entrances`: its origin, or its target if it is closed. Empty until it is needed.
    origins: Vec<u32>,
}

impl Network {
    pub fn new(places: usize, moves: &[Segment]) -> Network {
        Network {
            places,
            exits: Lanes::new(places, moves, |it| (it.from, it.to)),
            entrances: Lanes::new(places, moves, |it| (it.to, it.from)),
            shortest: moves.iter().map(|it| it.length).fold(f64::INFINITY, f64::min),
            is_uniform: moves.windows(2).all(|pair| pair[0].length == pair[1].length),
            counts_energy: false,
            turns: Vec::new(),
            poses: None,
            origins: Vec::new(),
        }
    }

    pub(crate) fn count_energy(&mut self, turns: &[Turns<f64>]) {
        self.counts_energy = true;
        if turns.iter().flat_map(|it| it.iter().flatten()).any(|turn| turn.energy > 0.0) {
            self.turns = turns.to_vec();
        }
    }

    pub(crate) fn has_turns(&self) -> bool {
        !self.turns.is_empty()
    }

    pub(crate) fn turns_before(&self, segment: &Segment) -> &[Option<Turn<f64>>] {
        self.turns.get(segment.id).map_or(&[], |turns| turns)
    }

    /// `None` unless turns use energy.
    pub(crate) fn poses(&mut self) -> Option<&PoseGraph> {
        if self.has_turns() && self.poses.is_none() {
            let open =
                (0..self.places).flat_map(|from| self.exits.open(from).map(move |it| it.leaving(from)));
            let edges = open.map(|Segment { id, from, to, energy, .. }| Edge {
                id,
                from,
                to,
                energy,
                ..Edge::default()
            });
            let graph = Graph { turns: self.turns.clone(), ..Graph::new(self.places, edges) };
            self.poses = PoseGraph::new(&graph, self.places);
        }
        self.poses.as_ref()
    }

    pub fn close(&mut self, origins: &[Place], is_closed: impl Fn(&Segment) -> bool) {
        self.poses = None;
        self.origins.clear();
        for &from in origins {
            for exit in self.exits.of_mut(from) {
                exit.is_closed = is_closed(&exit.leaving(from));
                let entrances = self.entrances.of_mut(exit.other()).iter_mut();
                for entrance in entrances.filter(|it| it.other() == from && it.id == exit.id) {
                    entrance.is_closed = exit.is_closed;
                }
            }
        }
    }

    /// Whether no open move leads to a place.
    pub(crate) fn is_shut(&self, place: Place) -> bool {
        self.entrances.open(place).next().is_none()
    }

    /// By place: the distance from the nearest root, along the open moves.
    pub(crate) fn distances_from(&self, roots: impl IntoIterator<Item = Place>) -> Vec<f64> {
        self.spread(roots, |place| self.exits.open(place), |_, _| ())
    }

    /// By place: the distance to the nearest root, along the open moves.
    pub(crate) fn distances_to(&self, roots: impl IntoIterator<Item = Place>) -> Vec<f64> {
        self.spread(roots, |place| self.entrances.open(place), |_, _| ())
    }

    /// The distances from some roots along the `lanes` of each place. `improved` is told of each lane that shortens a way.
    pub(crate) fn spread<'a, L: Iterator<Item = &'a Lane>>(
        &self,
        roots: impl IntoIterator<Item = Place>,
        lanes: impl Fn(Place) -> L,
        mut improved: impl FnMut(Place, &Lane),
    ) -> Vec<f64> {
        let mut queue = VecDeque::from_iter(roots.into_iter().map(|root| (root, 0.0)));
        let mut search = Dijkstra::new(self.places, queue.iter().map(|(root, _)| *root));
        while let Some((place, distance)) = if self.is_uniform { queue.pop_front() } else { search.settle() }
        {
            for lane in lanes(place) {
                let (other, distance) = (lane.other(), distance + lane.length);
                if distance >= search.distances[other] {
                    continue;
                }
                if self.is_uniform {
                    search.distances[other] = distance;
                    queue.push_back((other, distance));
                } else {
                    search.relax(other, distance);
                }
                improved(place, lane);
            }
        }
        search.distances
    }

    /// By place: the distance to a target along the open moves, if all are equally long. It reads an eighth of the memory
    /// that [`Network::spread`] does, and so stays in the processor's cache.
    pub(crate) fn uniform_distances_to(&mut self, to: Place) -> Option<Vec<f64>> {
        if !self.is_uniform {
            return None;
        }
        if self.origins.is_empty() {
            for place in 0..self.places {
                let origin = |lane: &Lane| if lane.is_closed { place as u32 } else { lane.other };
                self.origins.extend(self.entrances.of(place).iter().map(origin));
            }
        }
        let (starts, mut distances) = (&self.entrances.starts, vec![f64::INFINITY; self.places]);
        let mut queue = VecDeque::from([to]);
        distances[to] = 0.0;
        while let Some(place) = queue.pop_front() {
            let distance = distances[place] + self.shortest;
            for &origin in &self.origins[starts[place] as usize..starts[place + 1] as usize] {
                if distance < distances[origin as usize] {
                    distances[origin as usize] = distance;
                    queue.push_back(origin as usize);
                }
            }
        }
        Some(distances)
    }

    /// The moves of a shortest way, by the distances to its target.
    pub(crate) fn descent(&self, from: Place, distances: &[f64]) -> Vec<Segment> {
        let next = |place: Place| {
            // Only a move that gets strictly closer counts, so that a path cannot run in a circle.
            let closer = self.exits.open(place).filter(|lane| distances[lane.other()] < distances[place]);
            let total = |lane: &Lane| lane.length + distances[lane.other()];
            closer.min_by(|a, b| total(a).total_cmp(&total(b))).map(|lane| lane.leaving(place))
        };
        std::iter::successors(next(from), |segment| next(segment.to)).collect()
    }
}
