//! The map of suite 3: aisles of one robot's width around six blocks of shelves.

use std::collections::{BTreeMap, VecDeque};
use std::fmt;

use lamma_domains::seed::Seed;

const WIDTH: u8 = 10;
const DEPTH: u8 = 7;
/// Every third row and column is an aisle.
const SPACING: u8 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    pub x: u8,
    pub y: u8,
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "p{}-{}", self.x, self.y)
    }
}

/// Two neighbouring places, the smaller first. Robots drive it both ways.
pub type Lane = (Place, Place);

pub fn places() -> Vec<Place> {
    let grid = (0..WIDTH).flat_map(|x| (0..DEPTH).map(move |y| Place { x, y }));
    grid.filter(|place| place.x % SPACING == 0 || place.y % SPACING == 0).collect()
}

pub fn lanes() -> Vec<Lane> {
    let places = places();
    let pairs = places.iter().flat_map(|a| places.iter().map(move |b| (*a, *b)));
    pairs.filter(|(a, b)| a < b && a.x.abs_diff(b.x) + a.y.abs_diff(b.y) == 1).collect()
}

/// The moves from `start` to each place that the lanes lead to.
pub fn distances(start: Place, lanes: &[Lane]) -> BTreeMap<Place, usize> {
    let (mut found, mut open) = (BTreeMap::from([(start, 0)]), VecDeque::from([(start, 0)]));
    while let Some((here, moves)) = open.pop_front() {
        for (from, to) in lanes.iter().flat_map(|&(a, b)| [(a, b), (b, a)]) {
            if from == here && !found.contains_key(&to) {
                found.insert(to, moves + 1);
                open.push_back((to, moves + 1));
            }
        }
    }
    found
}

/// So many different places.
pub fn draw_places(random: &mut Seed, count: usize) -> Vec<Place> {
    let mut left = places();
    (0..count).map(|_| left.swap_remove(random.below(left.len()))).collect()
}

/// So many lanes without which every place can still be reached.
pub fn draw_closures(random: &mut Seed, count: usize) -> Vec<Lane> {
    let (mut open, mut closed) = (lanes(), Vec::new());
    while closed.len() < count {
        let lane = open.swap_remove(random.below(open.len()));
        if distances(lane.0, &open).contains_key(&lane.1) { closed.push(lane) } else { open.push(lane) }
    }
    closed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn closed_lanes_cut_no_place_off() {
        for seed in 0..50 {
            let closed = draw_closures(&mut Seed::from(seed), 3);
            let open = Vec::from_iter(lanes().into_iter().filter(|lane| !closed.contains(lane)));
            assert_eq!(open.len(), lanes().len() - 3);
            assert_eq!(distances(places()[0], &open).len(), places().len());
        }
    }
}
