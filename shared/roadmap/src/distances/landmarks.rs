//! Lower bounds of all distances, from the distances to and from a few *landmarks* and the triangle inequality (Goldberg and
//! Harrelson, SODA 2005). They count closed moves as open, so no closure makes them wrong.

use super::network::{Lane, Network};
use crate::graph::Place;
use crate::random::Random;

/// More give closer bounds on winding maps, and make each bound dearer. The marks of one place fill a cache line.
const LANDMARKS: usize = 8;

/// A place's distance to each landmark, and its negated distance from each. No entry falls by more than a way's length.
#[derive(Clone, Copy, Debug)]
#[repr(align(64))]
pub(super) struct Marks([f32; 2 * LANDMARKS]);

#[derive(Debug)]
pub(super) struct Landmarks {
    /// By place.
    marks: Vec<Marks>,
    /// By place: its part of the map. No move joins two parts, so each has landmarks of its own.
    parts: Vec<u32>,
    /// By how much rounding may falsify a bound.
    pub tolerance: f64,
    /// Whether that is far less than any move.
    pub are_precise: bool,
}

impl Landmarks {
    /// How many tables it takes to make them.
    pub(crate) const TABLES: usize = 3 * LANDMARKS;

    /// Each landmark is a far place to which the bounds so far are bad, as seen from a random one.
    pub fn new(network: &Network) -> Landmarks {
        let (parts, members) = parts_of(network);
        let marks = vec![Marks([0.0; 2 * LANDMARKS]); network.places];
        let mut all = Landmarks { marks, parts, tolerance: 0.0, are_precise: false };
        let from =
            |roots: &[Place]| network.spread(roots.to_vec(), |it| network.exits.of(it).iter(), |_, _| ());
        let mut random = Random::new(0);
        for slot in 0..LANDMARKS {
            let roots = Vec::from_iter(members.iter().map(|own| own[random.below(own.len())]));
            let distances = from(&roots);
            let chosen = |(&root, own): (&Place, &Vec<Place>)| {
                let gain = |place: Place| distances[place] * (distances[place] - all.bound(root, place));
                let gains = own.iter().map(|&place| (gain(place), place)).filter(|it| it.0.is_finite());
                gains.max_by(|a, b| a.0.total_cmp(&b.0)).map_or(root, |(_, place)| place)
            };
            let landmarks = Vec::from_iter(roots.iter().zip(&members).map(chosen));
            let outward = from(&landmarks);
            let inward = network.spread(landmarks, |it| network.entrances.of(it).iter(), |_, _| ());
            for (Marks(own), (to, from)) in all.marks.iter_mut().zip(inward.into_iter().zip(outward)) {
                (own[slot], own[LANDMARKS + slot]) = (to as f32, -from as f32);
            }
        }
        let lengths = all.marks.iter().flat_map(|it| it.0).map(f32::abs).filter(|it| it.is_finite());
        all.tolerance = f64::from(4.0 * f32::EPSILON * lengths.fold(0.0, f32::max));
        all.are_precise = 16.0 * all.tolerance < network.shortest;
        all
    }

    pub(crate) fn marks(&self, place: Place) -> Marks {
        self.marks[place]
    }

    pub(crate) fn bound(&self, from: Place, to: Place) -> f64 {
        if self.parts[from] == self.parts[to] { self.bound_to(from, &self.marks[to]) } else { f64::INFINITY }
    }

    /// The bound to the place with these marks.
    #[inline]
    pub(crate) fn bound_to(&self, from: Place, to: &Marks) -> f64 {
        // A landmark that neither place reaches gives NaN, which is never greater.
        let greater = |best: f32, other: f32| if other > best { other } else { best };
        // Four maxima side by side, which the processor finds at once.
        let mut best = [0.0; 4];
        for (own, target) in self.marks[from].0.as_chunks::<4>().0.iter().zip(to.0.as_chunks::<4>().0) {
            best = std::array::from_fn(|at| greater(best[at], own[at] - target[at]));
        }
        f64::from(greater(greater(best[0], best[1]), greater(best[2], best[3])))
    }
}

/// By place, the first place of its part; and the places of each part that has a move.
fn parts_of(network: &Network) -> (Vec<u32>, Vec<Vec<Place>>) {
    const NONE: u32 = u32::MAX;
    let (mut parts, mut members) = (vec![NONE; network.places], Vec::new());
    for first in 0..network.places {
        let (mut open, mut own) = (vec![first], Vec::new());
        while let Some(place) = open.pop() {
            if parts[place] == NONE {
                parts[place] = first as u32;
                own.push(place);
                open.extend(
                    network.exits.of(place).iter().chain(network.entrances.of(place)).map(Lane::other),
                );
            }
        }
        members.extend((own.len() > 1).then_some(own));
    }
    (parts, members)
}
