//! One shortest way by A*, with the landmarks' bounds as its heuristic.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::Way;
use super::landmarks::Landmarks;
use super::network::{Network, Segment};
use crate::graph::Place;
use crate::turn::{ANY_POSE, turn_from};

pub(super) enum Outcome {
    Found(Vec<Segment>),
    NoWay,
    GaveUp,
}

#[derive(Clone, Copy, Debug, Default)]
struct Node {
    /// The number of the search that has last reached it. For another search, the other fields mean nothing.
    search: u64,
    length: f64,
    /// The place before, and the move's position among that place's exits.
    parent: u32,
    exit: u32,
    is_expanded: bool,
}

/// The memory of the searches, which is kept so that a short search takes no time for the rest of the map.
#[derive(Debug, Default)]
pub(super) struct Search {
    count: u64,
    /// By place.
    nodes: Vec<Node>,
    /// The places whose estimates are as low as the current one. Taking the newest first follows one of many equally short
    /// ways to its end.
    level: Vec<Place>,
    /// The places with higher estimates, which are given as bits. They are only sorted if the level runs out.
    waiting: Vec<(Reverse<u64>, Place)>,
    later: BinaryHeap<(Reverse<u64>, Place)>,
}

impl Search {
    /// Also gives how many places it has expanded, up to `most`.
    pub fn run(
        &mut self,
        network: &Network,
        landmarks: &Landmarks,
        from: Place,
        to: Place,
        most: usize,
    ) -> (Outcome, usize) {
        let mut current = landmarks.bound(from, to);
        if current.is_infinite() || from != to && network.is_shut(to) {
            return (Outcome::NoWay, 0);
        }
        self.begin(network.places, from);
        let (target, tolerance, mut expanded) = (landmarks.marks(to), landmarks.tolerance, 0);
        while let Some(place) = self.next(&mut current, tolerance) {
            if place == to {
                return (Outcome::Found(self.path(network, from, to)), expanded);
            } else if std::mem::replace(&mut self.nodes[place].is_expanded, true) {
                continue;
            } else if expanded == most {
                return (Outcome::GaveUp, expanded);
            }
            expanded += 1;
            for (exit, lane) in network.exits.of(place).iter().enumerate().filter(|(_, it)| !it.is_closed) {
                let length = self.nodes[place].length + lane.length;
                let node = &mut self.nodes[lane.other()];
                if node.search == self.count && node.length <= length + tolerance {
                    continue;
                }
                *node = Node {
                    search: self.count,
                    length,
                    parent: place as u32,
                    exit: exit as u32,
                    is_expanded: false,
                };
                let estimate = length + landmarks.bound_to(lane.other(), &target);
                if estimate <= current + tolerance {
                    self.level.push(lane.other());
                } else if estimate.is_finite() {
                    self.waiting.push((Reverse(estimate.to_bits()), lane.other()));
                }
            }
        }
        (Outcome::NoWay, expanded)
    }

    fn begin(&mut self, places: usize, from: Place) {
        self.count += 1;
        self.nodes.resize(places, Node::default());
        self.nodes[from] = Node { search: self.count, ..Node::default() };
        self.level.clear();
        self.level.push(from);
        self.waiting.clear();
        self.later.clear();
    }

    /// The next place to expand. Once the level is empty, the `current` estimate rises to the next.
    fn next(&mut self, current: &mut f64, tolerance: f64) -> Option<Place> {
        if self.level.is_empty() {
            self.later.extend(self.waiting.drain(..));
            let (Reverse(bits), place) = self.later.pop()?;
            if f64::from_bits(bits) > *current + tolerance {
                *current = f64::from_bits(bits);
            }
            return Some(place);
        }
        self.level.pop()
    }

    fn path(&self, network: &Network, from: Place, to: Place) -> Vec<Segment> {
        let (mut path, mut place) = (Vec::new(), to);
        while place != from {
            let Node { parent, exit, .. } = self.nodes[place];
            place = parent as Place;
            path.push(network.exits.of(place)[exit as usize].leaving(place));
        }
        path.reverse();
        path
    }
}

/// The places of a shortest way from its target backwards, each with the totals of the rest.
#[derive(Debug, Default)]
pub(super) struct Trail {
    places: Vec<u32>,
    lengths: Vec<f64>,
    /// Empty unless energy is counted.
    energies: Vec<f64>,
}

impl Trail {
    /// `None` if one move leaves a robot in a pose from which it cannot make the next.
    pub fn new(network: &Network, path: &[Segment], to: Place) -> Option<Trail> {
        let places = path.iter().rev().map(|it| it.from as u32);
        let lengths = path.iter().rev().scan(0.0, |sum, it| {
            *sum += it.length;
            Some(*sum)
        });
        Some(Trail {
            places: [to as u32].into_iter().chain(places).collect(),
            lengths: [0.0].into_iter().chain(lengths).collect(),
            energies: if network.counts_energy { energies_along(network, path)? } else { Vec::new() },
        })
    }

    pub fn entries(&self) -> usize {
        self.places.len() / 2 + self.lengths.len() + self.energies.len()
    }

    /// Its origin and its length.
    pub fn first(&self) -> Option<(Place, f64)> {
        Some((*self.places.last()? as Place, *self.lengths.last()?))
    }

    pub fn way(&self, from: Place) -> Option<Way> {
        let at = self.places.iter().rposition(|&place| place as Place == from)?;
        Some(Way { length: self.lengths[at], energy: self.energies.get(at).copied().unwrap_or(0.0) })
    }
}

/// For each place of a path from its target backwards: the energy for the rest, from the worst pose there.
fn energies_along(network: &Network, path: &[Segment]) -> Option<Vec<f64>> {
    let (mut energies, mut rest) = (vec![0.0], 0.0);
    for (at, segment) in path.iter().enumerate().rev() {
        let turns = network.turns_before(segment);
        if let Some(next) = path.get(at + 1) {
            rest += turn_from(network.turns_before(next), turn_from(turns, ANY_POSE)?.arrival)?.energy;
        }
        rest += segment.energy;
        energies.push(rest + turns.iter().flatten().map(|turn| turn.energy).fold(0.0, f64::max));
    }
    Some(energies)
}
