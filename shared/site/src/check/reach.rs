//! Where robots can go, given the lanes, their range and the chargers.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::moves::Moves;
use crate::site::Site;

/// The distances of one way of travelling.
pub(super) struct Reach {
    /// The ends and the length of each connection.
    links: Vec<(usize, usize, f64)>,
    /// For each place, the distance to the nearest charger. It is infinite if no path leads to one.
    pub to_charger: Vec<f64>,
}

impl Reach {
    pub fn of(site: &Site, moves: &Moves) -> Reach {
        // The shorter direction counts for both, so that no site is refused wrongly.
        let links = Vec::from_iter(moves.lanes.iter().map(|lane| (lane.from, lane.to, lane.length)));
        let mut neighbours = vec![Vec::new(); site.places.len()];
        for &(a, b, length) in &links {
            neighbours[a].push((b, length));
            neighbours[b].push((a, length));
        }
        // Dijkstra's algorithm from all chargers at once. Non-negative floats are ordered like their bits.
        let mut to_charger = vec![f64::INFINITY; site.places.len()];
        let mut queue = BinaryHeap::from_iter(site.chargers.iter().map(|&place| Reverse((0, place))));
        while let Some(Reverse((bits, place))) = queue.pop() {
            if to_charger[place].is_infinite() {
                to_charger[place] = f64::from_bits(bits);
                for &(next, length) in &neighbours[place] {
                    queue.push(Reverse(((to_charger[place] + length).to_bits(), next)));
                }
            }
        }
        Reach { links, to_charger }
    }

    /// Numbers each place by its region. A robot with this range can travel between the chargers of a region, and
    /// each place belongs to the region of its nearest charger. With an infinite range, regions are connected parts.
    pub(crate) fn regions(&self, range: f64) -> Vec<usize> {
        let mut parent = Vec::from_iter(0..self.to_charger.len());
        for &(a, b, length) in &self.links {
            let (near, far) =
                (self.to_charger[a].min(self.to_charger[b]), self.to_charger[a].max(self.to_charger[b]));
            let joins_chargers = near + length + far <= range;
            // Only the far end's own path to a charger counts. On a tie, both paths do, which refuses less.
            let leads_to_charger = near + length <= far && far <= range;
            if joins_chargers || leads_to_charger {
                let (a, b) = (root(&mut parent, a), root(&mut parent, b));
                parent[a] = b;
            }
        }
        (0..parent.len()).map(|place| root(&mut parent, place)).collect()
    }
}

/// The representative of a place in a union-find forest, with path halving.
pub(super) fn root(parent: &mut [usize], mut place: usize) -> usize {
    while parent[place] != place {
        parent[place] = parent[parent[place]];
        place = parent[place];
    }
    place
}
