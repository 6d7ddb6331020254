//! The shortest ways from all places to one target, and their repair when moves close or open.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::sync::Arc;

use super::Way;
use super::network::{Lane, Network};
use crate::graph::Place;

/// A table is dropped instead of repaired if that would look at more than one of so many places.
const PLACES_PER_REPAIR: usize = 8;
/// The work of repairing one place, in places of a new table.
const REPAIR: usize = 4;

#[derive(Debug, PartialEq)]
pub(super) struct Table {
    pub lengths: Arc<[f64]>,
    /// Empty unless energy is counted.
    energies: Vec<f64>,
}

impl Table {
    /// Searches backwards from the target.
    pub fn new(network: &mut Network, to: Place) -> Table {
        let mut energies = Vec::new();
        if network.counts_energy {
            energies.resize(network.places, f64::INFINITY);
            energies[to] = 0.0;
        } else if let Some(lengths) = network.uniform_distances_to(to) {
            return Table { lengths: lengths.into(), energies };
        }
        let note_energy = |place: Place, lane: &Lane| {
            if let Some(&onward) = energies.get(place) {
                energies[lane.other()] = onward + lane.energy;
            }
        };
        let lengths = network.spread([to], |place| network.entrances.open(place), note_energy);
        if let Some(poses) = network.poses() {
            let least = poses.least_charge(to, |_| 0.0);
            for (place, energy) in energies.iter_mut().enumerate() {
                *energy = energy.max(least.in_worst_pose(place).map_or(0.0, f64::from));
            }
        }
        Table { lengths: lengths.into(), energies }
    }

    pub(crate) fn entries(&self) -> usize {
        self.lengths.len() + self.energies.len()
    }

    #[inline]
    pub(crate) fn way(&self, from: Place) -> Way {
        let length = self.lengths[from];
        if length.is_infinite() {
            return Way::NONE;
        }
        Way { length, energy: self.energies.get(from).copied().unwrap_or(0.0) }
    }

    /// Repairs it after moves from the `origins` have closed or opened, by the method of Ramalingam and Reps. False if it has
    /// given up, which leaves the table useless.
    pub(crate) fn repair(
        &mut self,
        network: &Network,
        to: Place,
        origins: &[Place],
        work: &mut usize,
    ) -> bool {
        if network.has_turns() {
            return false;
        }
        let (lengths, energies) = (Arc::make_mut(&mut self.lengths), &mut self.energies);
        let mut left = network.places / PLACES_PER_REPAIR;
        let mut may_go_on = || {
            *work += REPAIR;
            left.checked_sub(1).map(|rest| left = rest).is_some()
        };
        // First the places lose their ways that relied on a closed move, and then they take the best that a neighbour has.
        let (mut suspects, mut changed) = (origins.to_vec(), origins.to_vec());
        while let Some(place) = suspects.pop() {
            let is_its_way = |lane: &Lane| {
                let next = lane.other();
                lengths[next] + lane.length == lengths[place]
                    && lengths[next] < lengths[place]
                    && (energies.is_empty() || energies[next] + lane.energy == energies[place])
            };
            if place != to && lengths[place].is_finite() && !network.exits.open(place).any(is_its_way) {
                if !may_go_on() {
                    return false;
                }
                lengths[place] = f64::INFINITY;
                if let Some(energy) = energies.get_mut(place) {
                    *energy = f64::INFINITY;
                }
                changed.push(place);
                suspects.extend(network.entrances.of(place).iter().map(Lane::other));
            }
        }
        let mut open = BinaryHeap::from_iter(changed.into_iter().map(|place| Reverse((0, place))));
        while let Some(Reverse((_, place))) = open.pop() {
            let length = |lane: &Lane| lengths[lane.other()] + lane.length;
            let best = network.exits.open(place).min_by(|a, b| length(a).total_cmp(&length(b)));
            let Some(lane) = best.filter(|lane| length(lane) < lengths[place]) else { continue };
            if !may_go_on() {
                return false;
            }
            lengths[place] = length(lane);
            if !energies.is_empty() {
                energies[place] = energies[lane.other()] + lane.energy;
            }
            // The bits of numbers that are not negative are ordered as the numbers are.
            let key = |it: &Lane| Reverse(((lengths[place] + it.length).to_bits(), it.other()));
            open.extend(network.entrances.of(place).iter().map(key));
        }
        true
    }
}
